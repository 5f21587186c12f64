"""Profile each task: the variables that it reads and sets, and whether other tasks may run alongside it.

A *barrier* is a task that runs after all earlier tasks on its host and before all later ones. A *fence* does the same
across all hosts. A task has the same profile on every host.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import cached_property
from operator import attrgetter
from pathlib import Path
from typing import Any, NamedTuple

from pyplay.base.diagnostics.model import Origin
from pyplay.base.source import inputs
from pyplay.base.source.decoding import to_utf8
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import Trusted, may_be_evaluated
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.arguments import RAW, VARIABLE
from pyplay.language.playbook.footprints import footprint_of
from pyplay.language.playbook.keywords import LOOP_CONTROL, TASK_FIELDS, Takes, When
from pyplay.language.playbook.model import Task, TaskKind
from pyplay.language.playbook.uses import UNKNOWN
from pyplay.language.templating.effects import effects_by_name
from pyplay.language.templating.syntax import has_template
from pyplay.scheduler.graph.preview import texts_on_any_host
from pyplay.scheduler.graph.units import is_include
from pyplay.scheduler.graph.variables import PlayVariables, Reads, templates_in

_keywords = attrgetter(*(
    row.field for row in TASK_FIELDS if row.when is not When.NEVER and row.takes not in (Takes.CONDITIONS, Takes.VARS)
))  # fmt: skip
_CONDITION_FIELDS = [row.field for row in TASK_FIELDS if row.takes is Takes.CONDITIONS]
# If several conditions read a variable, the edge is reported at the first one in this order.
_conditions = attrgetter(*dict.fromkeys(("when", "until", *_CONDITION_FIELDS)))
_SCHEDULER_VARIABLES = (
    "hostvars", "ansible_play_hosts", "ansible_play_batch", "play_hosts",
    "ansible_failed_task", "ansible_failed_result",
)  # fmt: skip
_CONNECTION_EXPRESSION = (
    "[ansible_connection, ansible_host, ansible_ssh_host, ansible_port, ansible_user, ansible_password, "
    "ansible_ssh_pass, ansible_ssh_private_key_file, ansible_private_key_file, ansible_ssh_common_args, "
    "ansible_python_interpreter, ansible_become, ansible_become_user, ansible_become_password, ansible_become_pass]"
)
_MAX_TEMPLATE_BYTES = 1 << 20


class Profile(NamedTuple):
    """What the graph needs to know about one task.

    Attributes:
        reads: The variables that the task may read, each with the location that reads it.
        required: The variables without which the task is certain to fail.
        sets: The variables that the task sets by name.
        barrier: Why the task is a barrier. Empty if it is not one.
        fence: Why the task is a fence. Empty if it is not one.
        reads_any: Whether the task may read variables other than `reads`.
    """

    reads: Mapping[str, Origin | None]
    required: set[str]
    sets: tuple[str, ...]
    barrier: str
    fence: str
    reads_any: bool


class Profiles(dict[Task, Profile]):
    """Maps each task to its profile, which is computed on first access.

    The attribute `changing` holds the names of all variables that the profiled tasks set.
    """

    def __init__(self, variables: PlayVariables) -> None:
        super().__init__()
        self.variables = variables
        self.changing: set[str] = set()

    def __missing__(self, task: Task) -> Profile:
        reads, sets = self._reads(task), names_set_by(task)
        fence = fence_of(task) or next((f"it reads {name}" for name in _SCHEDULER_VARIABLES if name in reads.names), "")
        if not fence and self.steers(task):
            fence = "it sets a variable used by the connection or by vars_files"
        self.changing.update(sets)
        barrier = _barrier_of(task) or reads.opaque
        self[task] = Profile(reads.names, reads.required, sets, barrier, fence, reads.any_name)
        return self[task]

    def steers(self, task: Task) -> bool:
        """Whether `task` sets a variable that later tasks use implicitly, for their connection or in `vars_files`."""
        return any(name.startswith("ansible_") or name in self._implicitly_read for name in names_set_by(task))

    @cached_property
    def _implicitly_read(self) -> Mapping[str, Origin | None]:
        reads = Reads()
        self.variables.follow(_CONNECTION_EXPRESSION, None, reads, bare=True)
        for text in templates_in(self.variables.play.vars_files):
            self.variables.follow(text, None, reads)
        return reads.names

    def _reads(self, task: Task) -> Reads:
        reads, follow = Reads(), self.variables.follow
        for member in (task, *_actions(task)):
            always_rendered = member is task and not task.when and not task.ignore_errors and task.loop_with is None
            for text in templates_in((member.args, member.loop)):
                follow(
                    text, member, reads, always_rendered=always_rendered and (task.loop is None or text is task.loop)
                )
            for text in templates_in(member.environment if member.kind is TaskKind.HANDLER else ()):
                follow(text, member, reads, always_rendered=always_rendered and task.loop is None)
            for text in filter(may_be_evaluated, _expressions(member)):
                is_first_condition = (
                    bool(task.when) and text is task.when[0] and not task.ignore_errors and task.loop is None
                )
                follow(text, member, reads, bare=not has_template(text), always_rendered=is_first_condition)
                if has_template(text):
                    reads.mark_opaque("it computes an expression")
            for text in templates_in(_other_values(member)):
                follow(text, member, reads)
            if traits_of(member.resolved_action).name == "template":
                reads.files.extend(self._sources(member))
        self._read_files(task, reads)
        return reads

    def _sources(self, task: Task) -> list[str]:
        """Return the template files that `task` renders on any host."""
        if any(option.endswith("_string") for option in task.args):  # custom delimiters, such as variable_start_string
            return [UNKNOWN]
        return texts_on_any_host(self.variables, self.changing, task.args.get("src"), task)

    def _read_files(self, task: Task, reads: Reads) -> None:
        """Add to `reads` the variables that the template files in `reads.files` use, following their includes."""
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
                reads.mark_opaque("its template cannot be read in advance")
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
    """Whether `task` exists to set variables that the playbook does not name, as `include_vars` and `setup` do."""
    if traits_of(task.resolved_action).loads_variables or task.resolved_action.endswith("_facts"):
        return True
    return any(name in (RAW, VARIABLE) or has_template(name) for name in names_set_by(task))


def may_return_facts(task: Task) -> bool:
    """Whether `task` uses a third-party module, whose result may set variables."""
    return not traits_of(task.resolved_action).name


def sets_any_name(task: Task) -> bool:
    """Whether `task` may define variables with arbitrary names."""
    return is_include(task) or (loads_variables(task) and traits_of(task.resolved_action).shown != "facts")


def fence_of(task: Task) -> str:
    """Return why all hosts must synchronize at `task`, or "" if they need not.

    This ignores the variables that the task reads, which `Profiles` checks separately.
    """
    traits = traits_of(task.resolved_action)
    if task.kind is not TaskKind.TASK:
        return {TaskKind.META: "it controls the play's flow", TaskKind.HANDLER: "it is a handler"}.get(
            task.kind, "it includes"
        )
    if task.repeat is not None:
        return "it ends an attempt"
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
    return "it writes on the controller" if traits.writes_on_controller and not task.depends_on else ""


def _barrier_of(task: Task) -> str:
    """Return why `task` is a barrier, judging by its module and keywords, or "" if it is not one."""
    footprint = footprint_of(task)
    if not footprint.independent:
        return f"it runs {task.action}"
    if (
        RAW in task.args
        or VARIABLE in task.args
        or any(_may_set_defaults(value, task) for value in task.module_defaults)
    ):
        return "its options are not known in advance"
    if task.loop_with is not None and not effects_by_name("lookup", task.loop_with).is_fixed:
        return f"it calls the lookup '{task.loop_with}'"
    if task.lifecycle and task.lifecycle.replace_triggered_by:
        return "it may be replaced"
    if task.async_seconds or "validate" in task.args or _actions(task):
        return "it runs other programs or tasks"
    waits = (task.until or task.retries) and not (footprint.writes or footprint.database)
    return "it checks something" if waits or any(value is not False for value in task.failed_when) else ""


def _may_set_defaults(defaults: Any, task: Task) -> bool:
    short = task.resolved_action.rpartition(".")[2]
    return not is_map(defaults) or any(str(name).rpartition(".")[2] == short for name in defaults)


def _expressions(task: Task) -> Iterator[Any]:
    """Yield the bare expressions of `task`, such as its conditions."""
    for conditions in _conditions(task):
        yield from conditions
    yield from task.loop_control.break_when if task.loop_control else ()
    yield from task.register.values() if is_map(task.register) else ()
    option_values = [task.args.get(traits_of(task.resolved_action).expression)]
    if (rules := task.lifecycle) is not None:
        option_values += rules.conditions
    for value in option_values:
        yield from value if is_list(value) else (value,)


def _other_values(task: Task) -> list[Any]:
    """Return the values of `task` that may contain templates, apart from its arguments, loop and conditions."""
    values: list[Any] = [task.action, task.outer, task.apply, *filter(None, _keywords(task))]
    values += (
        variables[name]
        for variables in (task.vars, *task.block_vars)
        for name in variables
        if name.startswith("ansible_")
    )
    if task.loop_control is not None:
        values += (getattr(task.loop_control, name) for name in LOOP_CONTROL)
    if (rules := task.lifecycle) is not None:
        values += rules.values
    return values


def _actions(task: Task) -> list[Task]:
    """Return the tasks that the `lifecycle` keyword of `task` attaches to it."""
    rules = task.lifecycle
    return [] if rules is None else rules.actions


def _template_text(path: str) -> str | None:
    """Return the text of a template file.

    Return None if the file is unreadable, too big or encrypted, or if it changes Jinja's delimiters.
    """
    try:
        if not inputs.is_file(path) or inputs.stat(path).st_size > _MAX_TEMPLATE_BYTES:
            return None
        text = to_utf8(inputs.read_bytes(path)).decode("utf-8", "replace")
    except OSError:
        return None
    first = text.partition("\n")[0]
    own_syntax = first.startswith("#jinja2:") and ("_string" in first or "_prefix" in first)
    return None if own_syntax or first.startswith("$ANSIBLE_VAULT") else text
