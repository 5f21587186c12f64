"""Find the plays and tasks that meet a documented difference from ansible-core that can change a host."""

import ast
import re
from collections.abc import Callable, Container, Iterator
from contextlib import suppress
from functools import cache
from pathlib import Path

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.text import origin_of
from pyplay.commands.doctor.plugin_imports import parse_file, source_of
from pyplay.language.inventory.model import LOCALHOST_NAMES
from pyplay.language.playbook.mentions import reference_in
from pyplay.language.playbook.model import Play, Task, TaskKind
from pyplay.language.playbook.places import search_path
from pyplay.language.templating.syntax import has_template
from pyplay.run.reachable import files_like
from pyplay.scheduler.graph.preview import loop_variables
lazy from pyplay.commands.doctor.findings import Findings
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.run.project import Project

DIFFERENCES = {
    "forks": "up to 50 hosts change at once, not 5; set `serial` or `forks` for a rolling update",
    "notify": "a `notify` that uses the loop item notifies only for the changed items, not for all",
    "run_once_block": "if this `run_once` task fails, the whole batch goes to `rescue`; ansible-core drops the others",
    "fatal_rescued": "a rescued failure under `any_errors_fatal` keeps all hosts; ansible-core drops the others",
    "fatal_unreachable": "an unreachable host under `any_errors_fatal` ends the run, not only the batch",
    "delegate": "an unreachable delegate fails the task, and can be rescued or ignored; ansible-core drops the host",
    "run_once_template": "a `run_once` that renders to the text 'no' or 'false' runs on every host, not once",
    "skip_tags": "skipping the tag `always` or `tagged` does not stop handlers, as it does in ansible-core",
    "loop_text": "a loop over a string that contains a list iterates over the list's items, as in ansible-core 2.18",
    "prompt": "a prompt without an answer or a default is undefined, not None",
    "swap": "`mount` with `path: swap` keeps an entry for each `src`; ansible-core replaces the last one",
    "handler_rescue": "`rescue` runs in a file that a handler includes; ansible-core fails the host",
    "salt": "`password_hash` uses its salt as given; ansible-core with libxcrypt encodes it, so the hash may change",
    "crlf": "`lineinfile` and `replace` keep a file's CRLF line endings; ansible-core converts the whole file to LF",
    "setuid": "`copy` with `remote_src` and no `mode` clears the setuid and setgid bits of another user's file",
    "fact_names": "a fact that a module loads from data does not override your variable of the same name",
    "cached_fact": "in `constructed`, a variable of the inventory wins over a cached fact of its name, not the reverse",
    "shared_module": "a plugin changes a module that it imports, which later tasks see; in ansible-core, they do not",
}
"""The differences that can be seen in a project."""
UNSEEN = "run-time requirements, such as each host's Python and libraries, and rarer differences (see the manual)"
_OLD_VALUES = "template results; if you are migrating from ansible-core 2.18 or older, set compat = 2.16 under [pyplay]"
_CORE_FORKS = 5
_SETUID_MODE = re.compile(r"0?[2-7][0-7]{3}$|.*[+=][rwxX]*s")
_CONSTRUCTED = re.compile(r"""(?m)^plugin: *["']?(ansible\.builtin\.)?constructed\b""")
_LOADERS = ("load", "loads", "safe_load", "from_json")
_REGISTRARS = re.compile(r"add_(multi_)?(representer|constructor)|add_implicit_resolver")

Found = tuple[str, "Origin | str | None"]


def check_compat(settings: Settings, findings: Findings) -> None:
    """Add a finding if templates may give other values than in the release that the project comes from."""
    if findings.pin is None:
        if settings.compat is None:
            findings.add("not_checked", _OLD_VALUES)
        return
    message = f"template results differ from those of ansible-core 2.{findings.pin.minor}, which the project pins"
    if findings.is_pinned_old and settings.compat is None:
        findings.add("difference", message, findings.pin.file, findings.set_compat.message)
    elif findings.is_pinned_new and settings.compat == "2.16":
        findings.add("difference", message, findings.pin.file, "remove the setting compat, or make it 2.18")


def of_project(project: Project) -> Iterator[Found]:
    """Yield the differences that the settings meet, each with its place."""
    if {"always", "tagged"} & set(project.options.skip_tags):
        yield "skip_tags", project.settings.origins.get("tags_skip")


def of_play(project: Project, play: Play, host_count: int) -> Iterator[Found]:
    """Yield the differences that the play's own keywords meet."""
    if host_count > _CORE_FORKS and not play.serial and "forks" not in project.settings.origins:
        yield "forks", play.origin
    if _may_be_set(play.any_errors_fatal) or project.settings.any_errors_fatal:
        yield "fatal_unreachable", play.origin
    for prompt in play.vars_prompt:
        if "default" not in prompt:
            yield "prompt", origin_of(prompt) or play.origin


def of_task(play: Play, task: Task, templar: Callable[[], Templar], *, rescued: bool) -> Iterator[str]:
    """Yield the differences that `task` meets. `templar` returns one with the variables of the task."""
    items = [re.escape(name) for name in loop_variables(task) if name]
    met = {
        "notify": items and re.search(rf"\{{[{{%].*\b({'|'.join(items)})\b", str(task.notify)),
        "run_once_block": rescued and _may_be_set(task.run_once),
        "fatal_rescued": rescued and _may_be_set(task.any_errors_fatal),
        "fatal_unreachable": _may_be_set(task.any_errors_fatal) and not _may_be_set(play.any_errors_fatal),
        "delegate": task.delegate_to and task.delegate_to not in LOCALHOST_NAMES,
        "run_once_template": isinstance(task.run_once, str) and has_template(task.run_once),
        "loop_text": _loops_over_text(task, templar),
        "swap": task.resolved_action == "ansible.posix.mount" and "swap" in map(task.args.get, ("path", "name")),
        "handler_rescue": rescued and task.kind is TaskKind.HANDLER,
    }
    return (name for name, is_met in met.items() if is_met)


def _loops_over_text(task: Task, templar: Callable[[], Templar]) -> bool:
    """Whether the loop, or the variable that it names, is a string that contains a list."""
    value = task.loop
    if isinstance(value, str) and has_template(value):
        match reference_in(templar().environment.jinja, value):
            case [name], "":
                with suppress(AuthorError):
                    value = templar().scope.get(name)
            case _:
                pass
    return isinstance(value, str) and value.lstrip().startswith("[")


def between_tasks(project: Project, inventory_names: Container[str]) -> Iterator[Found]:
    """Yield the differences that a task meets because of another task, or of the variables `inventory_names`."""
    tasks = [(short_name(task.resolved_action), task) for task in project.loader.tasks.values()]
    writers = [task for action, task in tasks if action in ("copy", "template", "file", "get_url")]
    setuid_paths = {_path(task) for task in writers if _is_setuid(task.args.get("mode"))} - {""}
    edited_paths = {_path(task) for action, task in tasks if action in ("lineinfile", "replace")} - {""}
    crlf_paths = {_path(task) for task in writers if _path(task) in edited_paths and _writes_crlf(project, task)}
    has_cache = short_name(project.settings.fact_caching) != "memory"
    is_constructed = has_cache and any(_CONSTRUCTED.search(source_of(Path(file))) for file in project.inventory.parsed)
    for action, task in tasks:
        args = task.args
        if action in ("lineinfile", "replace") and _path(task) in crlf_paths:
            yield "crlf", task.origin
        elif action == "copy" and read_boolean(args.get("remote_src")) and args.get("mode") is None:
            if {str(args.get("src")), _path(task)} & setuid_paths:
                yield "setuid", task.origin
        elif action == "set_fact" and is_constructed and read_boolean(args.get("cacheable")):
            yield from (("cached_fact", task.origin) for name in args if name in inventory_names)


def _path(task: Task) -> str:
    """Return the path that `task` writes, with its templates."""
    return next((str(task.args[name]) for name in ("path", "dest", "destfile", "name") if name in task.args), "")


def _is_setuid(mode: object) -> bool:
    return bool(_SETUID_MODE.match(f"{mode:o}" if isinstance(mode, int) else str(mode)))


def _writes_crlf(project: Project, task: Task) -> bool:
    args = task.args
    if args.get("newline_sequence") in ("\r\n", r"\r\n") or "\r\n" in str(args.get("content")):
        return True
    if short_name(task.resolved_action) == "copy" and not read_boolean(args.get("remote_src")):
        bases = search_path(project.loader.plays[task.play_id], task)
        files = files_like(str(args.get("src", "")), [path for base in bases for path in (f"{base}/files", base)])
        with suppress(OSError):
            return any(b"\r\n" in Path(file).read_bytes() for file in files)
    return False


@cache
def module_loads_facts(path: str) -> bool:
    """Whether the module at `path` returns parsed data as its facts, whose names its code therefore lacks."""
    parts = list(ast.walk(parse_file(Path(path))))
    assigned = {ast.unparse(part.targets[0]): part.value for part in parts if isinstance(part, ast.Assign)}
    for part in parts:
        if isinstance(part, ast.keyword):
            options = {part.arg: part.value}
        elif isinstance(part, ast.Dict):
            options = {getattr(key, "value", None): value for key, value in zip(part.keys, part.values, strict=True)}
        else:
            continue
        facts = options.get("ansible_facts")
        facts = assigned.get(facts.id) if isinstance(facts, ast.Name) else facts
        if isinstance(facts, ast.Call) and ast.unparse(facts.func).rpartition(".")[2] in _LOADERS:
            return True
    return False


@cache
def plugin_changes_module(path: str) -> bool:
    """Whether a function in the plugin at `path` changes a module that it imports."""
    tree = parse_file(Path(path))
    imports = (part for part in ast.walk(tree) if isinstance(part, ast.Import))
    modules = {(alias.asname or alias.name).partition(".")[0] for part in imports for alias in part.names}
    functions = (part for part in ast.walk(tree) if isinstance(part, ast.FunctionDef))
    for part in (part for function in functions for part in ast.walk(function)):
        match part:
            case ast.Attribute(value=ast.Name(id=name), attr=attribute, ctx=context) if name in modules:
                if isinstance(context, ast.Store) or _REGISTRARS.fullmatch(attribute):
                    return True
            case _:
                pass
    return False


def _may_be_set(keyword: object) -> bool:
    return keyword is not None and read_boolean(keyword) is not False
