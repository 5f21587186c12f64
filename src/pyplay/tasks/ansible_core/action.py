"""The action of a task that is handed over: prepare its files, and call ansible-core.

Templates are rendered here, since the variables and lookups are pyplay's. ansible-core then copies the result.
"""

from __future__ import annotations

import hashlib
import os
import shlex
import shutil
import tempfile
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs
from pyplay.base.source.blocking import refuse_ahead, require_thread
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.vault import HEAD_SIZE, is_vault_text
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.lookups.search import find_file
from pyplay.tasks.actions import gather_facts, package, template
from pyplay.tasks.actions.base import ActionFailed, ActionRefused
from pyplay.tasks.actions.files import read_bytes, search, with_mode
from pyplay.tasks.ansible_core.remote import CONTENT, DEFAULTS
from pyplay.tasks.hand_over import own_action

if TYPE_CHECKING:
    from pyplay.base.source.shapes import Result
    from pyplay.tasks.actions.base import ActionCall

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


async def run(call: ActionCall) -> Result:
    """Let ansible-core execute the task."""
    refuse_ahead()
    with tempfile.TemporaryDirectory(prefix="pyplay-") as scratch:
        name, args, source = await call.render(_prepared, call, Path(scratch))
        result = await call.remote.module(name, args, main=True)
    diffs: Any = result.get("diff")
    for diff in filter(is_map, diffs if is_list(diffs) else [diffs]):
        if source and str(diff.get("after_header")).startswith(scratch):
            diff["after_header"] = os.path.dirname(source) + diff["after_header"].removeprefix(scratch)  # noqa: PTH120  # text
    if short_name(own_action(call.task)) == "gather_facts" and is_map(result.get("ansible_facts")):
        result["ansible_facts"][gather_facts.GATHERED_FACT] = True
    return result


def _prepared(call: ActionCall, scratch: Path) -> tuple[str, dict[str, Any], str]:
    """Return the action and arguments for ansible-core, and the file on the controller that `scratch` stands in for."""
    action, args = own_action(call.task), dict(call.args)
    name, short = str(call.task.action), traits_of(action).name
    if action in _TEMPLATES:
        return _TEMPLATES[action], *_rendered(call, scratch, is_for_windows=not short)
    if call.task.module_defaults and short in _CHOSEN:
        args[DEFAULTS] = {module: values for module in _CHOSEN[short] if (values := call.defaults(module))}
    option = "src" if short != "script" else "cmd" if "cmd" in args else "_raw_params"
    text = args.get(option)
    if not isinstance(text, str) or not text.strip():
        return name, args, ""
    if short == "synchronize":  # it looks for its source in the task's role, of which ansible-core knows nothing
        path = None if args.get("mode") == "pull" else _local(call, text)
        return name, args | {"src": path + "/" * text.endswith("/")} if path else args, ""
    is_on_host = read_boolean(args.get("remote_src")) or read_boolean(args.get("copy")) is False
    if not is_on_host and (action in _SENDS_SRC or short == "assemble") and (path := _local(call, text)):
        require_thread()
        _learn_secrets(call, path, set())
    if inputs.view().is_live or is_on_host or not (action in _SENDS_SRC or short == "script"):
        return name, args, ""
    # An apply sends the files as its plan has read them.
    first, _, rest = text.strip().partition(" ") if short == "script" else (text, "", "")
    if path := _local(call, first):
        require_thread()
        _copy(path, copy := scratch / Path(path).name, follows=read_boolean(args.get("local_follow")) is not False)
        args[option] = f"{shlex.quote(str(copy))} {rest}" if short == "script" else str(copy) + "/" * text.endswith("/")
    return name, args, path or ""


def _local(call: ActionCall, name: str) -> str | None:
    path = find_file(call.search_path, call.templar.basedir, "files", name)
    return path and path.rstrip("/")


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


def _copy(source: str, target: Path, *, follows: bool) -> None:
    """Copy a file or tree as this process sees it. Raises ActionFailed."""
    try:
        if inputs.is_dir(source):
            target.mkdir()
            for name in inputs.listdir(source):
                if inputs.is_link(path := f"{source}/{name}") and not (follows and inputs.exists(path)):
                    (target / name).symlink_to(inputs.readlink(path))
                else:
                    _copy(path, target / name, follows=follows)
        else:
            with inputs.open_bytes(source) as content, target.open("wb") as file:
                shutil.copyfileobj(content, file)
        target.chmod(inputs.stat(source).st_mode & 0o7777)
    except OSError as error:
        raise ActionFailed(f"cannot read {source}: {error.strerror}") from error


def _rendered(call: ActionCall, scratch: Path, *, is_for_windows: bool) -> tuple[dict[str, Any], str]:
    """Render the task's template into `scratch`. Return the arguments that copy it, and the template's path."""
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
    (file := scratch / Path(path).name).write_bytes(content)
    kept = {name: value for name, value in args.items() if name not in template.RENDERING_OPTIONS}
    follow = {} if is_for_windows else {"follow": False}
    return {**follow, **with_mode(kept, path), "src": str(file), CONTENT: hashlib.sha256(content).hexdigest()}, path
