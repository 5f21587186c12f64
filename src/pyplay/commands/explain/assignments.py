"""The variables that prompts, `vars_files` and tasks set while a play runs."""

import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.combining import key_origin
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import is_map
from pyplay.base.source.text import SourceMap, Trusted, origin_of
from pyplay.commands.explain.definitions import RANKS, Definition
from pyplay.language.playbook.model import Play, Task
from pyplay.language.playbook.places import search_path
from pyplay.language.playbook.vars_files import choices, places
from pyplay.language.templating.scope import Stage
from pyplay.language.templating.syntax import has_template
from pyplay.language.templating.unknowns.value import Unknown
from pyplay.run.reachable import files_like
from pyplay.scheduler.graph.preview import loop_variables
lazy from pyplay.commands.explain.place import Place

type Assignments = Iterator[tuple[str, Definition]]
type ReadFile = Callable[[str], Any]

PLAY_RANKS = (RANKS["vars_files"], RANKS["vars_prompt"])
"""The ranks of the definitions that end with their play."""
_SET_FACTS = RANKS["set_fact and register"]


def of_play(play: Play, place: Place, read: ReadFile) -> Assignments:
    """Yield the names that the play's prompts and `vars_files` define. Raises AuthorError."""
    for prompt in play.vars_prompt:
        name, answer = str(prompt["name"]), Unknown(f"the answer to the prompt for {prompt['name']}", defined=True)
        origin = origin_of(prompt["name"])
        yield name, Definition(label="vars_prompt", rank=PLAY_RANKS[1], origin=origin, written=answer, value=answer)
    folders = places("", play.basedir)
    for entry in play.vars_files:
        is_first = True
        for raw in choices(entry):
            paths, is_known = _files(raw, place, folders, Stage.UNCONNECTED)
            for path in paths:
                yield from _defined_in(read(path), "vars_files", PLAY_RANKS[0], certain=is_known and is_first)
            if paths and is_known:
                break
            is_first &= is_known


def of_task(play: Play, task: Task, place: Place, read: ReadFile, *, certain: bool) -> Assignments:
    """Yield the names that `task` may set."""
    action = "" if sets_for_delegate(task) else short_name(task.resolved_action)
    if action == "set_fact":
        for key, raw in task.args.items():
            name = place.value(Trusted(key)) if has_template(key) else key
            if isinstance(name, str) and name not in ("cacheable", "_raw_params"):
                origin, items = task.arg_origins.get(key) or task.origin, frozenset(loop_variables(task))
                written = Definition(
                    label="set_fact",
                    rank=_SET_FACTS,
                    origin=origin,
                    written=raw,
                    value=raw,
                    certain=certain,
                    items=items,
                )
                yield name, place.with_value(written)
    elif action == "include_vars":
        with suppress(AuthorError):  # the task fails if it reads that file
            yield from _included(play, task, place, read, certain=certain)
    for name in task.register if is_map(task.register) else filter(None, [task.register]):
        result = Unknown(f"the result of '{task.label}'", defined=True)
        origin = origin_of(task.register) or task.origin
        yield str(name), Definition(label="register", rank=_SET_FACTS, origin=origin, written=result, value=result)


def sets_for_delegate(task: Task) -> bool:
    """Whether the facts of `task` may go to its delegate."""
    return bool(task.delegate_to and task.delegate_facts and read_boolean(task.delegate_facts) is not False)


def _included(play: Play, task: Task, place: Place, read: ReadFile, *, certain: bool) -> Assignments:
    folders = [path for base in (*search_path(play, task), play.basedir) for path in (f"{base}/vars", base)]
    if "dir" in task.args:
        paths, is_known = _files(f"{task.args['dir']}/{{{{ file }}}}", place, folders)
    else:
        paths, is_known = _files(task.args.get("file") or task.args.get("_raw_params"), place, folders)
    if not paths and not is_known:  # a name from `first_found` or a loop: any file of variables that is not read anyway
        paths = [path for path in files_like("vars/{{ file }}", folders[1:2]) if not path.endswith("/main.yml")]
    for path in paths:
        values = read(path) if inputs.is_file(path) else None
        if (name := task.args.get("name")) and is_map(values):
            values = SourceMap({str(name): values}, key_origins={name: next(iter(_origins(values)), task.origin)})
        yield from _defined_in(values, "include_vars", RANKS["include_vars"], certain=certain and is_known)


def _origins(values: Mapping[str, Any]) -> Iterator[Any]:
    return filter(None, (key_origin(values, name) for name in values))


def _files(raw: Any, place: Place, folders: Sequence[str], stage: Stage = Stage.KEYWORDS) -> tuple[list[str], bool]:
    """Return the files that the name `raw` may stand for, and whether that name is known."""
    name = place.value(raw, stage)
    if isinstance(name, Unknown) or "{{" in str(name):
        return files_like(str(raw), folders), False
    paths = (os.path.join(folder, inputs.expanduser(str(name))) for folder in folders)  # noqa: PTH118  # str paths
    return [*filter(inputs.is_file, paths)][:1], True


def _defined_in(values: Any, label: str, rank: int, *, certain: bool) -> Assignments:
    for name, raw in values.items() if is_map(values) else ():
        origin = key_origin(values, name)
        yield name, Definition(label=label, rank=rank, origin=origin, written=raw, value=raw, certain=certain)
