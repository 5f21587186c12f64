"""Before a task of an apply runs, check that a changed read does not lead it anywhere else than the plan did.

The task's conditions, loop, delegate and arguments are derived twice: from the variables as they are now, and from
their planned versions (see `variables.versions`). Both are *rehearsals*, which replay the plan's lookups and run no
others. What the plan left undecided is not compared.
"""

from __future__ import annotations

from enum import Enum
from itertools import zip_longest
from typing import TYPE_CHECKING, Any, NamedTuple, TypeAlias, TypeVar

from pyplay.diagnostics.errors import AuthorError
from pyplay.planning.apply.rereads import both_values, flipped, relevant, source_of
from pyplay.planning.model.steps import WHOLE_TASK, Verdict
from pyplay.planning.model.values import differences, is_known, to_stored
from pyplay.planning.record.recording import contacts_host, replay_key_name
from pyplay.planning.render.document import SUBJECTS
from pyplay.planning.snapshot.replay_keys import Rehearsal, UnrecordedQuestion
from pyplay.playbook.action_table import traits_of
from pyplay.source.shapes import is_list, is_map
from pyplay.startup.fork_safety import cached_property
from pyplay.tasks.arguments import render_arguments
from pyplay.tasks.keywords import FalseCondition, delegate_of, first_false
from pyplay.tasks.loops import evaluate_loop, has_loop
from pyplay.templating.syntax import is_template
from pyplay.templating.views import VIEW, View, viewing
from pyplay.variables.versions import Versions

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping, Sequence

    from pyplay.planning.apply.rereads import ChangedRead, ReadTrail
    from pyplay.planning.model.approvals import Approvals
    from pyplay.playbook.model import Task
    from pyplay.source.shapes import ModuleOptions, Variables
    from pyplay.tasks.module_defaults import ModuleNames
    from pyplay.templating.templar import Templar

T = TypeVar("T")
Mask: TypeAlias = "Callable[[str], str]"

_DIFFERS = "differs from the plan"
_ONLY_REPORTING = frozenset({"assert", "debug", "pause", "set_stats", "validate_argument_spec"})
"""The actions whose conditions are not compared, because nothing depends on whether they run."""


class _Missing(Enum):
    """Why a rehearsal has no value."""

    UNRECORDED = "it needs a lookup that the plan did not record"
    ERROR = "it cannot be evaluated"


class _Item(NamedTuple):
    """What was derived for one loop item. `args` is empty if the item is skipped, or if they are compared later."""

    variables: Variables
    false_condition: FalseCondition | _Missing | None
    delegate: str | _Missing | None
    args: ModuleOptions
    continues: bool | _Missing


class Deviation(NamedTuple):
    """How a task differs from the plan. `by_condition` says whether volatile values may be the cause."""

    lines: list[str]
    by_condition: bool


class FreshVariables(dict[str, Any]):
    """Loop variables that only conditions see. They hide those that were derived from pinned values."""

    def get(self, name: str, default: Any = None, /) -> Any:
        """Return the variable `name` in the fresh view, and `default` in the others."""
        return super().get(name, default) if VIEW.get() is View.FRESH else default


class Rederivation:
    """The check of `task` on `host`. `base` is the task's templar, whose reads `trail` watches."""

    def __init__(
        self, task: Task, host: str, base: Templar, *, trail: ReadTrail, approvals: Approvals, names: ModuleNames
    ) -> None:
        self._task, self._host, self._base = task, host, base
        self._trail, self._approvals, self._names = trail, approvals, names
        self._traits = traits_of(task.resolved_action)
        self._sets_facts = self._traits.name == "set_fact"
        self._fresh_items: Sequence[Mapping[str, Any]] = ()
        self._set_facts: dict[View, dict[str, Any]] = {}

    def fresh_variables(self, position: int) -> Variables:
        """Return the variables that the conditions of the loop item at `position` see in place of its own."""
        return FreshVariables(self._fresh_items[position]) if 0 <= position < len(self._fresh_items) else {}

    def deviation(self, items: Sequence[Mapping[str, Any]], is_hidden: Callable[[], bool]) -> Deviation | None:
        """Return how the task differs from the plan, or None. `items` holds the variables of each loop item.

        If `is_hidden` returns true, the lines show no values.
        """
        fresh = self._items_in(View.FRESH, items)
        self._fresh_items = fresh if len(fresh) == len(items) and fresh != items else ()
        if self._traits.name in _ONLY_REPORTING:
            return None
        now = self._derive(View.STORED, items)
        if not self._trail.reads():
            return None
        planned = self._derive(View.PLANNED, self._items_in(View.PLANNED, items))
        if self._sets_facts:
            self._derive(View.FRESH, self._fresh_items or items)
        if self._is_undecided(WHOLE_TASK):
            return None
        hidden = is_hidden()
        is_longer = len(fresh) != len(items) == len(planned)
        size = f"{len(planned)} item{'s' * (len(planned) != 1)}"
        resized = f"the loop had {size} in the plan, but now has {len(fresh if is_longer else items)}"
        if is_longer:
            return Deviation([resized], by_condition=True)
        for position, (old, new) in enumerate(zip_longest(planned, now)):
            if old is None or new is None:
                if any(item is not None and item.false_condition is None for item in (old, new)):
                    return Deviation([resized], by_condition=False)
            elif found := self._compare(position, old, new, hidden=hidden):
                prefix = f"item {position + 1}: " if has_loop(self._task) else ""
                lines = [resized] * (len(planned) != len(now)) + [prefix + line for line in found.lines]
                return found._replace(lines=lines)
            elif old.continues is False:
                break
        return None

    def versions(self, stored: Mapping[str, Any]) -> Iterator[Versions]:
        """Yield the versions of the variables that a `set_fact` has set to `stored`, where they differ."""
        if len(self._set_facts) == len(View):
            now, fresh, planned = (self._set_facts[view] for view in (View.STORED, View.FRESH, View.PLANNED))
            reads = self._trail.reads()
            reads = tuple(reads if any(read.is_hidden for read in reads) else relevant(reads, source_of(self._task)))
            for name, value in stored.items():
                others = fresh.get(name, value), planned.get(name, value)
                if name in now and now[name] == value and others != (value, value):
                    yield Versions("set_facts", name, value, *others, reads)

    # -- deriving ------------------------------------------------------------------------------------------------

    def _rehearse(self, view: View, position: int | None, derive: Callable[[], T]) -> T | _Missing:
        replay_key = Rehearsal(replay_key_name(self._task, self._host, position), self._base.environment.state)
        try:
            with replay_key, viewing(view):
                return derive()
        except UnrecordedQuestion:
            return _Missing.UNRECORDED
        except AuthorError:
            return _Missing.ERROR

    def _items_in(self, view: View, items: Sequence[Mapping[str, Any]]) -> Sequence[Mapping[str, Any]]:
        """Return the variables of the loop's items in `view`, or `items` if that is not possible."""
        if not has_loop(self._task) or not self._trail.reads():
            return items
        loop = self._rehearse(view, None, lambda: evaluate_loop(self._task, self._base))
        return items if isinstance(loop, _Missing) else list(loop.variables())

    def _derive(self, view: View, items: Sequence[Mapping[str, Any]]) -> list[_Item]:
        set_so_far = self._set_facts[view] = {}
        derived: list[_Item] = []
        for position, variables in enumerate(items):
            templar = self._base.with_vars({**set_so_far, **variables})
            derived.append(self._derive_item(view, position, templar, variables))
            if self._sets_facts:
                set_so_far.update(derived[-1].args)
        return derived

    def _derive_item(self, view: View, position: int, templar: Templar, variables: Variables) -> _Item:
        task, control = self._task, self._task.loop_control
        if fresh := self.fresh_variables(position):
            templar = templar.with_vars(fresh)
        false_condition = self._rehearse(view, position, lambda: first_false(templar, task.when, "when"))
        continues: bool | _Missing = True
        if control is not None and control.break_when:
            continues = self._rehearse(view, None, lambda: first_false(templar, control.break_when, "") is not None)
        if false_condition is not None:
            return _Item(variables, false_condition, None, {}, continues)
        delegate = task.delegate_to and self._rehearse(view, position, lambda: delegate_of(templar, task))
        # The item itself compares the arguments of a module. Here that only serves to stop a loop before it begins.
        needs_args = has_loop(task) if contacts_host(task) else self._traits.name != "fail"
        args = needs_args and self._rehearse(view, position, lambda: render_arguments(task, templar, self._names))
        return _Item(variables, None, delegate, args if isinstance(args, dict) else {}, continues)

    # -- comparing -----------------------------------------------------------------------------------------------

    def _is_undecided(self, position: int) -> bool:
        steps = self._approvals.own_steps(self._host, self._task.address, position)
        return any(step.verdict in (Verdict.UNDECIDED, Verdict.CONTINGENT) for step in steps)

    def _compare(self, position: int, old: _Item, new: _Item, *, hidden: bool) -> Deviation | None:
        if self._is_undecided(position) or isinstance(old.false_condition, _Missing):
            return None
        if new.false_condition is _Missing.ERROR:
            return Deviation(["its condition can no longer be evaluated"], by_condition=True)
        if isinstance(new.false_condition, _Missing):
            return None
        if false := (old.false_condition is None) != (new.false_condition is None) and (
            old.false_condition or new.false_condition
        ):
            return Deviation([flipped(false.condition, holds_now=new.false_condition is None)], by_condition=True)
        if {old.continues, new.continues} == {True, False}:
            return Deviation([flipped("break_when", holds_now=not new.continues)], by_condition=True)
        lines = list(
            self._differing_values(position, old, new, None if hidden else self._base.environment.secrets.mask)
        )
        return Deviation(lines, by_condition=False) if lines else None

    def _differing_values(self, position: int, old: _Item, new: _Item, mask: Mask | None) -> Iterator[str]:
        if old.delegate != new.delegate and not any(isinstance(item.delegate, _Missing) for item in (old, new)):
            yield f"its delegate {both_values(old.delegate, new.delegate, mask) if mask else _DIFFERS}"
        if not (old.args and new.args):
            return
        if self._traits.statement and self._is_other_item(to_stored(old.variables), to_stored(new.variables)):
            yield f"the item {_DIFFERS}"
        planned, now = to_stored(old.args), to_stored(new.args)
        for name in differences(planned, now):
            if self._sets_facts and self._is_reviewed_variable(name, planned.get(name)):
                yield f"the value of {name} {_DIFFERS}"
            elif not self._sets_facts and self._is_reviewed_argument(position, name):
                yield difference_line(name, planned.get(name), now.get(name), mask)

    @cached_property
    def _true_reads(self) -> list[ChangedRead]:
        """The changed reads behind the task, without volatile values and the results of tasks that manage something."""
        return [read for read in self._trail.reads(volatile=False) if read.only_reads]

    def _is_other_item(self, planned: Mapping[str, Any], now: Mapping[str, Any]) -> bool:
        """Whether an include's item differs. A third party's record is not compared: part of it may always change."""
        is_record = _holds_record(planned.get(planned.get("ansible_loop_var", "")))
        return planned != now and any(read.is_builtin or not is_record for read in self._true_reads)

    def _is_reviewed_variable(self, name: str, planned: Any) -> bool:
        """Whether a `set_fact` must give `name` its planned value.

        A whole record, such as a file's status, need not stay the same. Its parts are compared where they are used.
        """
        is_known_value = not is_template(name) and self._approvals.knew_variable(self._task.address, name)
        return is_known_value and bool(self._true_reads) and not _holds_record(planned)

    def _is_reviewed_argument(self, position: int, name: str) -> bool:
        steps = self._approvals.own_steps(self._host, self._task.address, position)
        return all(step.arguments is not None and is_known(step.arguments.get(name)) for step in steps)


def _holds_record(value: Any) -> bool:
    return is_map(value) or (is_list(value) and any(map(_holds_record, value)))


def difference_line(name: str, planned: Any, now: Any, mask: Mask | None) -> str:
    """Say that the argument `name` differs. Values are shown only with a `mask`, and only where plans show them."""
    subject = "its free-form argument" if name == "_raw_params" else f"the option {name}"
    return f"{subject} {both_values(planned, now, mask) if mask and name in SUBJECTS else _DIFFERS}"
