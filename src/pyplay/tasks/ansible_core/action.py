"""The action of a task that is handed over: prepare its files, and call ansible-core.

Templates are rendered here, since the variables and lookups are pyplay's. ansible-core then copies the result.
"""

import hashlib
import shlex
import tempfile
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

from pyplay.base.blocking import refuse_ahead, require_thread
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import Result, is_list, is_map
from pyplay.base.source.vault import HEAD_SIZE, is_vault_text
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.lookups.search import find_file
from pyplay.tasks.actions import gather_facts, package, template
from pyplay.tasks.actions.base import ActionCall, ActionFailed, ActionRefused
from pyplay.tasks.actions.files import read_bytes, search, with_mode
from pyplay.tasks.ansible_core.remote import CONTENT, DEFAULTS, CoreRemote
from pyplay.tasks.ansible_core.sources import as_planned, copy_file
from pyplay.tasks.hand_over import own_action

_CHOSEN = {
    "gather_facts": ("setup",),
    "package": tuple(package.MANAGERS),
    "service": ("systemd", "systemd_service", "sysvinit"),
}
_TEMPLATES = {
    "ansible.builtin.template": "ansible.legacy.copy",
    "ansible.windows.win_template": "ansible.windows.win_copy",
}
_SENDS_SRC = ("ansible.builtin.copy", "ansible.builtin.unarchive", "ansible.windows.win_copy")
"""The actions whose `src` an apply sends as its plan has read it. `script` names its file in its command."""


async def run(call: ActionCall, core: Callable[[], CoreRemote]) -> Result:
    """Let ansible-core execute the task."""
    refuse_ahead()
    # A file that stands in for one of the controller has the same path below `scratch`.
    with tempfile.TemporaryDirectory(dir=await core().directory(), ignore_cleanup_errors=True) as scratch:
        name, args = await call.render(_prepared, call, scratch)
        result = await call.remote.module(name, args, main=True)
    diffs: Any = result.get("diff")
    for diff in filter(is_map, diffs if is_list(diffs) else [diffs]):
        if isinstance(header := diff.get("after_header"), str):
            diff["after_header"] = header.removeprefix(scratch)
    if short_name(own_action(call.task)) == "gather_facts" and is_map(result.get("ansible_facts")):
        result["ansible_facts"][gather_facts.GATHERED_FACT] = True
    return result


def _prepared(call: ActionCall, scratch: str) -> tuple[str, dict[str, Any]]:
    """Return the action and the arguments for ansible-core."""
    action, args = own_action(call.task), dict(call.args)
    short = traits_of(action).name
    if action in _TEMPLATES:
        return _TEMPLATES[action], _rendered(call, scratch, is_for_windows=not short)
    if call.task.module_defaults and short in _CHOSEN:
        args[DEFAULTS] = {module: values for module in _CHOSEN[short] if (values := call.defaults(module))}
    if short == "script":
        args |= _script(call, scratch)
    elif isinstance(source := args.get("src"), str) and source.strip():
        args["src"] = _source(call, source, scratch) or source
    return str(call.task.action), args


def _source(call: ActionCall, name: str, scratch: str) -> str | None:
    """Return what takes the place of `name` as the task's `src`, or None if that stays."""
    action, args = own_action(call.task), call.args
    short, slash = traits_of(action).name, "/" * name.endswith("/")
    if short == "synchronize":  # it looks for its source in the task's role, of which ansible-core knows nothing
        path = None if args.get("mode") == "pull" else _local(call, name)
        return path and path + slash
    is_on_host = read_boolean(args.get("remote_src")) or read_boolean(args.get("copy")) is False
    if is_on_host or not (action in _SENDS_SRC or short == "assemble") or not (path := _local(call, name)):
        return None
    require_thread()
    _learn_secrets(call, path, set())
    if inputs.view().is_live or action not in _SENDS_SRC:
        return None
    may_follow = read_boolean(args.get("local_follow")) is not False
    return as_planned(path, scratch, with_link_targets=may_follow) + slash


def _script(call: ActionCall, scratch: str) -> dict[str, str]:
    """Return the command of `script`, with the file as the plan has read it."""
    option = "cmd" if "cmd" in call.args else "_raw_params"
    command = str(call.args.get(option) or "")
    with suppress(ValueError):  # ansible-core refuses a command that is empty or has an open quote
        name, *_ = shlex.split(command)
        if not inputs.view().is_live and (path := _local(call, name)) and inputs.is_file(path):
            require_thread()
            copy_file(path, copy := Path(scratch, Path(path).name))  # its path needs no more quotes than `name`
            return {option: command.replace(name, str(copy))}
    return {}


def _local(call: ActionCall, name: str) -> str | None:
    path = find_file(call.search_path, call.templar.basedir, "files", name)
    return path and inputs.abspath(path)


def _learn_secrets(call: ActionCall, path: str, seen: set[str]) -> None:
    """Decrypt the vault files at or below `path`, so that their text is masked in ansible-core's diff."""
    with suppress(OSError, AuthorError, ActionFailed):  # ansible-core fails on it, if it needs the file
        if inputs.is_file(path):
            with inputs.open_bytes(path) as stream:
                if is_vault_text(stream.read(HEAD_SIZE)):
                    read_bytes(call, path)
        elif (real := inputs.realpath(path)) not in seen:
            seen.add(real)
            for name in inputs.listdir(path):
                _learn_secrets(call, f"{path}/{name}", seen)


def _rendered(call: ActionCall, scratch: str, *, is_for_windows: bool) -> dict[str, Any]:
    """Render the task's template into `scratch`, and return the arguments that copy it."""
    args = {"newline_sequence": "\r\n"} | call.args if is_for_windows else call.args
    if not args.get("src") or not args.get("dest"):
        raise ActionRefused("src and dest are required")
    if "state" in args:
        raise ActionRefused("'state' cannot be specified on a template")
    try:
        path = search(call, "templates", str(args["src"]))
    except ActionRefused as error:  # as with the built-in action
        raise ActionFailed(error.msg) from error
    content = template.render_template(replace(call, args=args), path)
    file = Path(scratch + inputs.abspath(path))
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_bytes(content)
    kept = {name: value for name, value in args.items() if name not in template.RENDERING_OPTIONS}
    follow = {} if is_for_windows else {"follow": False}
    return {**follow, **with_mode(kept, path), "src": str(file), CONTENT: hashlib.sha256(content).hexdigest()}
