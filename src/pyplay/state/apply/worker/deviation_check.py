"""Before a task of an apply runs, check that it still does what the plan showed, although a read has changed.

An apply repeats the tasks that only read. For example, `stat` found no file in the plan, and finds one now. A later
task with `when: not file.stat.exists` would then be skipped, although the user has approved its change. The task
deviates from the plan, and that stops the host.

A variable that has changed in this way has three values. `viewing(view)` selects the one that templates get:

- `View.PLANNED`: the value that the plan saw.
- `View.FRESH`: the value that was just read. The task's conditions get this one.
- `View.STORED`: the same, except that volatile values, such as the time of day, are still those of the plan. The task's
  arguments get this one.

The check evaluates the task's loop, conditions, delegate and arguments twice, without running the task: as they will be
now, and with the plan's values. Then it compares the two. Lookups return what they did in the plan, and no others run.
What the plan left undecided is not compared.

A `set_fact` passes the three values on: `DeviationCheck.versions` yields them for the variables that it sets.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from enum import Enum
from functools import cached_property
from typing import Any, NamedTuple

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import ModuleOptions, Variables, is_list, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.syntax import is_template
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.views import VIEW, View, viewing
from pyplay.language.variables.versions import Versions
from pyplay.state.apply.worker.changed_reads import (
    ChangedRead,
    ReadTracker,
    both_values,
    changed_condition_line,
    relevant,
    source_of,
)
from pyplay.state.plan.model.steps import WHOLE_TASK
from pyplay.state.plan.model.values import differences, is_known, to_stored
from pyplay.state.plan.render.arguments import SUBJECTS
from pyplay.state.plan.render.plan_text import pluralize
from pyplay.state.plan.snapshot.replay_keys import ReplayOnly, UnrecordedQuestion
from pyplay.state.recording.worker.api import contacts_host, replay_key_name
from pyplay.tasks.arguments import render_arguments
from pyplay.tasks.keywords import FalseCondition, delegate_of, first_false
from pyplay.tasks.loops import evaluate_loop, has_loop
from pyplay.tasks.task_run import TaskRun
lazy from pyplay.state.plan.model.approvals import Approvals

type Mask = Callable[[str], str]

_DIFFERS = "differs from the plan"
_ONLY_REPORTING = frozenset({"assert", "debug", "pause", "set_stats", "validate_argument_spec"})
"""The actions whose conditions are not compared, because nothing depends on whether they run."""


class Deviation(NamedTuple):
    """How a task differs from the plan. `by_condition` says that a condition does, so volatile values may be why."""

    lines: list[str]
    by_condition: bool


class _NoValue(Enum):
    """Why the check could not evaluate an expression."""

    UNRECORDED = "the expression needs a lookup that the plan did not record"
    ERROR = "the expression cannot be evaluated"


class _Item(NamedTuple):
    """One loop item, evaluated with the values of one `View`. A task without a loop has one item, without `variables`.

    Attributes:
        false_condition: The condition that skips the item, or None if it runs.
        continues: Whether the loop continues after the item, in spite of `break_when`.
        args: The rendered arguments. Empty if the item is skipped, or if `AppliedItem` compares them.
    """

    variables: Variables
    false_condition: FalseCondition | _NoValue | None
    continues: bool | _NoValue
    delegate: str | _NoValue | None
    args: ModuleOptions


class FreshVariables(dict[str, Any]):
    """Loop variables that only conditions see. They hide those that were made from the plan's volatile values."""

    def get(self, name: str, default: Any = None, /) -> Any:
        """Return the variable `name` under `View.FRESH`, and otherwise `default`."""
        return super().get(name, default) if VIEW.get() is View.FRESH else default


class DeviationCheck:
    """The check of the task of `run`. `tracker` must watch its templar, to find the changed reads that it uses."""

    def __init__(self, run: TaskRun, tracker: ReadTracker, approvals: Approvals) -> None:
        self._task = run.task
        self._host = run.host
        self._base = run.base
        self._names = run.context.names
        self._tracker = tracker
        self._approvals = approvals
        self._traits = traits_of(run.task.resolved_action)
        self._is_set_fact = self._traits.name == "set_fact"
        # The loop's items under `View.FRESH`. Empty unless they differ from the real ones, and are just as many.
        self._fresh_loop: Sequence[Variables] = ()
        self._is_ahead = False  # whether `find_ahead` checks a task that has not been reached yet
        self._facts_by_view: dict[View, dict[str, Any]] = {}  # what a `set_fact` would set

    def find(self, loop: Sequence[Variables], is_hidden: Callable[[], bool]) -> Deviation | None:
        """Return how the task differs from the plan, or None. `loop` holds the variables of each of its items.

        If `is_hidden` returns true, the lines show no values. It is called late, when the task's reads are known. This
        also stores what `fresh_variables` and `versions` return later.
        """
        fresh_loop = self._loop_in(View.FRESH, loop)
        self._fresh_loop = fresh_loop if len(fresh_loop) == len(loop) and fresh_loop != loop else ()
        if self._traits.name in _ONLY_REPORTING:
            return None
        now = self._items_in(View.STORED, loop)  # this also shows the tracker which variables the task reads
        if not self._tracker.reads():
            return None
        planned = self._items_in(View.PLANNED, self._loop_in(View.PLANNED, loop))
        if self._is_set_fact:  # for `versions`
            self._items_in(View.FRESH, self._fresh_loop or loop)
        if self._is_undecided(WHOLE_TASK):
            return None
        # A loop over a volatile value still gets the plan's items. It deviates if it would now have another length.
        if len(loop) == len(planned) and len(fresh_loop) != len(planned):
            return Deviation([_resized(len(planned), len(fresh_loop))], by_condition=True)
        mask = None if is_hidden() else self._base.environment.secrets.mask
        return self._compare_loops(planned, now, mask)

    def find_ahead(self, is_hidden: Callable[[], bool]) -> Deviation | None:
        """Like `find`, before the task is reached. So its loop and its arguments are evaluated here, too."""
        self._is_ahead = True
        if not has_loop(self._task):
            return self.find([{}], is_hidden)
        loop = self._evaluate(View.STORED, None, lambda: evaluate_loop(self._task, self._base))
        return None if isinstance(loop, _NoValue) else self.find(list(loop.variables()), is_hidden)

    def fresh_variables(self, position: int) -> Variables:
        """Return the variables that the conditions of the loop item at `position` see in place of its own."""
        return FreshVariables(self._fresh_loop[position]) if 0 <= position < len(self._fresh_loop) else {}

    def versions(self, stored: Variables) -> Iterator[Versions]:
        """After a `set_fact` has set the variables `stored`, yield `Versions` for those whose three values differ."""
        if View.FRESH not in self._facts_by_view:
            return
        now = self._facts_by_view[View.STORED]
        fresh = self._facts_by_view[View.FRESH]
        planned = self._facts_by_view[View.PLANNED]
        reads = self._tracker.reads()
        if not any(read.is_hidden for read in reads):  # a hidden read must stay, so that later messages hide values
            reads = relevant(reads, source_of(self._task))
        causes = tuple(reads)
        for name, value in stored.items():
            is_as_checked = name in now and now[name] == value
            fresh_value = fresh.get(name, value)
            planned_value = planned.get(name, value)
            if is_as_checked and (fresh_value, planned_value) != (value, value):
                yield Versions("set_facts", name, stored=value, fresh=fresh_value, planned=planned_value, reads=causes)

    # -- evaluating the task with one `View` ---------------------------------------------------------------------

    def _evaluate[T](self, view: View, position: int | None, evaluate: Callable[[], T]) -> T | _NoValue:
        """Call `evaluate` with the variables of `view`, and the lookup results that the plan has for `position`."""
        replay_key = ReplayOnly(replay_key_name(self._task, self._host, position), self._base.environment.state)
        try:
            with replay_key, viewing(view):
                return evaluate()
        except UnrecordedQuestion:
            return _NoValue.UNRECORDED
        except AuthorError:
            return _NoValue.ERROR

    def _loop_in(self, view: View, real_loop: Sequence[Variables]) -> Sequence[Variables]:
        """Return the variables of the loop's items in `view`, or `real_loop` if that is not possible."""
        if not has_loop(self._task) or not self._tracker.reads():
            return real_loop
        loop = self._evaluate(view, None, lambda: evaluate_loop(self._task, self._base))
        return real_loop if isinstance(loop, _NoValue) else list(loop.variables())

    def _items_in(self, view: View, loop: Sequence[Variables]) -> list[_Item]:
        """Evaluate each item of `loop`. The items of a `set_fact` see what the earlier ones have set."""
        facts: dict[str, Any] = {}
        self._facts_by_view[view] = facts
        items: list[_Item] = []
        for position, variables in enumerate(loop):
            templar = self._base.with_vars({**facts, **variables})
            item = self._item_in(view, position, templar, variables)
            items.append(item)
            if self._is_set_fact:
                facts.update(item.args)
        return items

    def _item_in(self, view: View, position: int, templar: Templar, variables: Variables) -> _Item:
        """Evaluate the conditions of one item in `view` and, if it runs, its delegate and arguments."""
        task = self._task
        control = task.loop_control
        if fresh := self.fresh_variables(position):
            templar = templar.with_vars(fresh)
        false_condition = self._evaluate(view, position, lambda: first_false(templar, task.when, "when"))
        continues: bool | _NoValue = True
        if control is not None and control.break_when:
            continues = self._evaluate(view, None, lambda: first_false(templar, control.break_when, "") is not None)
        if false_condition is not None:
            return _Item(variables, false_condition, continues, delegate=None, args={})
        delegate = task.delegate_to and self._evaluate(view, position, lambda: delegate_of(templar, task))
        # `AppliedItem` compares the arguments of a module itself. Doing so here stops a loop before its first item.
        if contacts_host(task):
            needs_args = has_loop(task) or self._is_ahead
        else:
            needs_args = self._traits.name != "fail"  # the message of `fail` may differ
        args: ModuleOptions = {}
        if needs_args:
            rendered = self._evaluate(view, position, lambda: render_arguments(task, templar, self._names))
            if isinstance(rendered, dict):
                args = rendered
        return _Item(variables, false_condition=None, continues=continues, delegate=delegate, args=args)

    # -- comparing the planned items with the present ones -------------------------------------------------------

    def _compare_loops(self, planned: Sequence[_Item], now: Sequence[_Item], mask: Mask | None) -> Deviation | None:
        """Return the first difference. An item that only one side has counts unless it is skipped."""
        resized = [_resized(len(planned), len(now))] if len(planned) != len(now) else []
        for position, (old, new) in enumerate(zip(planned, now, strict=False)):
            if deviation := self._compare_items(position, old, new, mask):
                prefix = f"item {position + 1}: " if has_loop(self._task) else ""
                return deviation._replace(lines=resized + [prefix + line for line in deviation.lines])
            if old.continues is False:  # `break_when` ended the planned loop here
                return None
        surplus = (*planned[len(now) :], *now[len(planned) :])
        runs_surplus_item = any(item.false_condition is None for item in surplus)
        return Deviation(resized, by_condition=False) if runs_surplus_item else None

    def _compare_items(self, position: int, old: _Item, new: _Item, mask: Mask | None) -> Deviation | None:
        """Return how the item `new` differs from the planned item `old`. None if it does not, or if that is unknown."""
        was_false = old.false_condition
        is_false = new.false_condition
        # There is nothing to compare if the plan did not know the outcome, or if it would now take a new lookup.
        if self._is_undecided(position) or isinstance(was_false, _NoValue) or is_false is _NoValue.UNRECORDED:
            return None
        if is_false is _NoValue.ERROR:
            return Deviation(["the condition can no longer be evaluated"], by_condition=True)
        if was_false is not None and is_false is None:
            return Deviation([changed_condition_line(was_false.condition, holds_now=True)], by_condition=True)
        if was_false is None and is_false is not None:
            return Deviation([changed_condition_line(is_false.condition, holds_now=False)], by_condition=True)
        if {old.continues, new.continues} == {True, False}:  # both are known, and they differ
            return Deviation([changed_condition_line("break_when", holds_now=not new.continues)], by_condition=True)
        lines = list(self._differing_values(position, old, new, mask))
        return Deviation(lines, by_condition=False) if lines else None

    def _differing_values(self, position: int, old: _Item, new: _Item, mask: Mask | None) -> Iterator[str]:
        """Yield a line for the delegate, an include's item and each argument, if the plan has another value."""
        if old.delegate != new.delegate and not any(isinstance(item.delegate, _NoValue) for item in (old, new)):
            yield f"the delegate {both_values(old.delegate, new.delegate, mask) if mask else _DIFFERS}"
        if not (old.args and new.args):  # the item is skipped, or its arguments are not compared here
            return
        if self._traits.is_include_or_meta and self._is_other_item(to_stored(old.variables), to_stored(new.variables)):
            yield f"the item {_DIFFERS}"
        planned = to_stored(old.args)
        now = to_stored(new.args)
        for name in differences(planned, now):
            if self._is_set_fact and self._must_keep_variable(name, planned.get(name)):
                yield f"the value of {name} {_DIFFERS}"
            elif not self._is_set_fact and self._must_keep_argument(position, name):
                yield difference_line(name, planned.get(name), now.get(name), mask)

    # -- what the plan has promised ------------------------------------------------------------------------------

    def _is_undecided(self, position: int) -> bool:
        return any(step.is_uncertain for step in self._approvals.own_steps(self._host, self._task.address, position))

    @cached_property
    def _significant_reads(self) -> list[ChangedRead]:
        """The changed reads behind the task that count as a real difference.

        Volatile values do not count. Neither does the result of a task that manages a resource, since the plan got that
        in check mode.
        """
        return [read for read in self._tracker.reads(volatile=False) if read.only_reads]

    def _is_other_item(self, planned: Mapping[str, Any], now: Mapping[str, Any]) -> bool:
        """Whether an include's item differs.

        A mapping that comes from a third-party module is not compared, because some of it may change on every read.
        """
        loop_variable = planned.get("ansible_loop_var", "")
        has_mapping = _has_mapping(planned.get(loop_variable))
        return planned != now and any(read.is_builtin or not has_mapping for read in self._significant_reads)

    def _must_keep_variable(self, name: str, planned: Any) -> bool:
        """Whether a `set_fact` must give `name` its planned value.

        A whole mapping, such as a file's status, need not stay the same. Its values are compared where they are used.
        """
        is_known_value = not is_template(name) and self._approvals.knew_variable(self._task.address, name)
        return is_known_value and bool(self._significant_reads) and not _has_mapping(planned)

    def _must_keep_argument(self, position: int, name: str) -> bool:
        """Whether the plan knew the value of the argument `name`, which must then stay the same."""
        steps = self._approvals.own_steps(self._host, self._task.address, position)
        return all(step.arguments is not None and is_known(step.arguments.get(name)) for step in steps)


def _resized(planned: int, now: int) -> str:
    return f"the loop had {pluralize(planned, 'item')} in the plan, but now has {now}"


def _has_mapping(value: Any) -> bool:
    """Whether `value` is a mapping, or a list that contains one."""
    return is_map(value) or (is_list(value) and any(map(_has_mapping, value)))


def difference_line(name: str, planned: object, now: object, mask: Mask | None) -> str:
    """Return a line about the differing argument `name`. It has values only with a `mask`, and if plans show them."""
    subject = "the free-form argument" if name == "_raw_params" else f"the option {name}"
    if mask and name in SUBJECTS:
        return f"{subject} {both_values(planned, now, mask)}"
    return f"{subject} {_DIFFERS}"
