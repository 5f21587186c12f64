"""What each task reads and sets, and whether it may overlap with others. A profile holds for all hosts.

A *barrier* runs after all earlier tasks on its host and before all later ones. A *fence* does so across all hosts.
"""

from __future__ import annotations

from functools import cached_property
from operator import attrgetter
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.diagnostics.model import Origin
from pyplay.graph.expressions import PURE_LOOKUPS
from pyplay.graph.footprints import footprint_of
from pyplay.graph.preview import UNKNOWN, texts_on_any_host
from pyplay.graph.units import is_include
from pyplay.graph.variables import PlayVariables, Reads, templates_in
from pyplay.playbook.action_table import traits_of
from pyplay.playbook.arguments import RAW, VARIABLE
from pyplay.playbook.keywords import LOOP_CONTROL, TASK_FIELDS, Takes, When
from pyplay.playbook.model import Task, TaskKind
from pyplay.source import outside
from pyplay.source.shapes import is_list, is_map
from pyplay.source.text import Trusted, may_be_evaluated
from pyplay.templating.syntax import has_template

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

_keywords = attrgetter(*(
    row.field for row in TASK_FIELDS if row.when is not When.NEVER and row.takes not in (Takes.CONDITIONS, Takes.VARS)
))  # fmt: skip
_CONDITION_FIELDS = [row.field for row in TASK_FIELDS if row.takes is Takes.CONDITIONS]
_conditions = attrgetter(*dict.fromkeys(("when", "until", *_CONDITION_FIELDS)))  # the order picks an edge's origin
_OF_THE_ENGINE = (
    "hostvars", "ansible_play_hosts", "ansible_play_batch", "play_hosts",
    "ansible_failed_task", "ansible_failed_result",
)  # fmt: skip
_CONNECTION = (
    "[ansible_connection, ansible_host, ansible_ssh_host, ansible_port, ansible_user, ansible_password, "
    "ansible_ssh_pass, ansible_ssh_private_key_file, ansible_private_key_file, ansible_ssh_common_args, "
    "ansible_python_interpreter, ansible_become, ansible_become_user, ansible_become_password, ansible_become_pass]"
)
_TEMPLATE_BYTES = 1 << 20


class Profile(NamedTuple):
    """The variables that a task reads, requires and sets, and the reason, if any, that it is a barrier or fence."""

    reads: Mapping[str, Origin | None]
    required: set[str]
    sets: tuple[str, ...]
    barrier: str
    fence: str
    reads_any: bool


class Profiles(dict[Task, Profile]):
    """Task profiles, computed on demand. `changing` holds the variables that these tasks set."""

    def __init__(self, variables: PlayVariables) -> None:
        super().__init__()
        self.variables = variables
        self.changing: set[str] = set()

    def __missing__(self, task: Task) -> Profile:
        reads, sets = self._reads(task), names_set_by(task)
        fence = fence_of(task) or next((f"it reads {name}" for name in _OF_THE_ENGINE if name in reads.names), "")
        if not fence and self.steers(task):
            fence = "it sets a variable used by the connection or by vars_files"
        self.changing.update(sets)
        barrier = _barrier_of(task) or reads.opaque
        self[task] = Profile(reads.names, reads.required, sets, barrier, fence, reads.any_name)
        return self[task]

    def steers(self, task: Task) -> bool:
        """Whether `task` sets a variable that affects later tasks even if they do not name it."""
        return any(name.startswith("ansible_") or name in self._steering for name in names_set_by(task))

    @cached_property
    def _steering(self) -> Mapping[str, Origin | None]:
        reads = Reads()
        self.variables.follow(_CONNECTION, None, reads, bare=True)
        for text in templates_in(self.variables.play.vars_files):
            self.variables.follow(text, None, reads)
        return reads.names

    def _reads(self, task: Task) -> Reads:
        reads, follow = Reads(), self.variables.follow
        for each in (task, *_actions(task)):
            sure = each is task and not task.when and not task.ignore_errors and task.loop_with is None
            for text in templates_in((each.args, each.loop)):
                follow(text, each, reads, sure=sure and (task.loop is None or text is task.loop))
            for text in filter(may_be_evaluated, _expressions(each)):
                first = bool(task.when) and text is task.when[0] and not task.ignore_errors and task.loop is None
                follow(text, each, reads, bare=not has_template(text), sure=first)
                if has_template(text):
                    reads.give_up("it computes an expression")
            for text in templates_in(_other_values(each)):
                follow(text, each, reads)
            if traits_of(each.resolved_action).name == "template":
                reads.files.extend(self._sources(each))
        self._read_files(task, reads)
        return reads

    def _sources(self, task: Task) -> list[str]:
        """Return the template files that `task` renders on any host."""
        if any(option.endswith("_string") for option in task.args):  # its own delimiters
            return [UNKNOWN]
        return texts_on_any_host(self.variables, self.changing, task.args.get("src"), task)

    def _read_files(self, task: Task, reads: Reads) -> None:
        if not reads.files:
            return
        templar, seen = self.variables.templar(None, task), set[str | None]()
        while reads.files:
            name = reads.files.pop()
            path = None if UNKNOWN in name else templar.find_template(name)
            if path in seen:
                continue
            seen.add(path)
            if path is None or (text := _template_text(path)) is None:
                reads.give_up("its template cannot be read in advance")
            else:
                templar = templar.with_search_directory(str(Path(path).parent))
                self.variables.follow(Trusted(text, Origin(path)), task, reads)


def names_set_by(task: Task) -> tuple[str, ...]:
    """Return the variables that `task` sets by name."""
    names: list[Any] = list(task.register) if is_map(task.register) else [task.register] if task.register else []
    if traits_of(task.resolved_action).name == "set_fact":
        names += (name for name in task.args if name != "cacheable")
    return tuple(map(str, names))


def loads_variables(task: Task) -> bool:
    """Whether the purpose of `task` is to set variables whose names are not in the playbook."""
    if traits_of(task.resolved_action).loads_variables or task.resolved_action.endswith("_facts"):
        return True
    return any(name in (RAW, VARIABLE) or has_template(name) for name in names_set_by(task))


def may_return_facts(task: Task) -> bool:
    """Whether `task` uses a third-party module, whose result may set variables."""
    return not traits_of(task.resolved_action).name


def sets_any_name(task: Task) -> bool:
    """Whether a variable of any name may be defined after `task`."""
    return is_include(task) or (loads_variables(task) and traits_of(task.resolved_action).shown != "facts")


def fence_of(task: Task) -> str:
    """Return why all hosts must synchronize at `task`, judging without variables; empty if they need not."""
    traits = traits_of(task.resolved_action)
    if task.kind is not TaskKind.TASK:
        return {TaskKind.META: "it controls the play's flow", TaskKind.HANDLER: "it is a handler"}.get(
            task.kind, "it includes"
        )
    if loads_variables(task):
        return "it may set any variable"
    if traits.name == "set_fact" and task.args.get("cacheable"):
        return "it sets facts"
    if traits.fence or has_template(task.action):
        return f"it runs {task.action}"
    if task.run_once or task.delegate_facts:
        return "its result also applies to other hosts"
    if not task.depends_on and task.delegate_to:
        return "it is delegated"
    return "it writes on the controller" if traits.writes_here and not task.depends_on else ""


def _barrier_of(task: Task) -> str:
    footprint = footprint_of(task)
    if not footprint.independent:
        return f"it runs {task.action}"
    if RAW in task.args or VARIABLE in task.args or any(_may_default(each, task) for each in task.module_defaults):
        return "its options are not known in advance"
    if task.loop_with is not None and task.loop_with not in PURE_LOOKUPS:
        return f"it calls the lookup '{task.loop_with}'"
    if task.lifecycle and task.lifecycle.replace_triggered_by:
        return "it may be replaced"
    if task.async_seconds or "validate" in task.args or _actions(task):
        return "it runs other programs or tasks"
    waits = (task.until or task.retries) and not (footprint.writes or footprint.database)
    return "it checks something" if waits or any(each is not False for each in task.failed_when) else ""


def _may_default(defaults: Any, task: Task) -> bool:
    short = task.resolved_action.rpartition(".")[2]
    return not is_map(defaults) or any(str(name).rpartition(".")[2] == short for name in defaults)


def _expressions(task: Task) -> Iterator[Any]:
    """Yield the bare expressions of `task`, such as its conditions."""
    for conditions in _conditions(task):
        yield from conditions
    yield from task.loop_control.break_when if task.loop_control else ()
    yield from task.register.values() if is_map(task.register) else ()
    written = [task.args.get(traits_of(task.resolved_action).expression)]
    if (rules := task.lifecycle) is not None:
        written += rules.conditions
    for each in written:
        yield from each if is_list(each) else (each,)


def _other_values(task: Task) -> list[Any]:
    values: list[Any] = [task.action, task.outer, task.apply, *filter(None, _keywords(task))]
    values += (each[name] for each in (task.vars, *task.block_vars) for name in each if name.startswith("ansible_"))
    if task.loop_control is not None:
        values += (getattr(task.loop_control, name) for name in LOOP_CONTROL)
    if (rules := task.lifecycle) is not None:
        values += rules.values
    return values


def _actions(task: Task) -> list[Task]:
    rules = task.lifecycle
    return [] if rules is None else rules.actions


def _template_text(path: str) -> str | None:
    """Return the text of a template file; None if it is unreadable, huge, encrypted or has its own delimiters."""
    try:
        if not outside.is_file(path) or outside.stat(path).st_size > _TEMPLATE_BYTES:
            return None
        text = outside.read_bytes(path).decode("utf-8", "replace")
    except OSError:
        return None
    first = text.partition("\n")[0]
    own_syntax = first.startswith("#jinja2:") and ("_string" in first or "_prefix" in first)
    return None if own_syntax or first.startswith("$ANSIBLE_VAULT") else text
