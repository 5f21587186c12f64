"""How a task differs from its plan, once the variable `r` has another value than the plan saw."""

from types import SimpleNamespace

import pytest
from bench import make_task
from plan_steps import AfterChangedRead, step

from pyplay.base.dataclass import replace
from pyplay.state.apply.worker.changed_reads import ReadTracker
from pyplay.state.apply.worker.deviation_check import DeviationCheck
from pyplay.state.plan.model.approvals import Approvals
from pyplay.state.plan.model.steps import WHOLE_TASK, HostPlan, Plan
from pyplay.state.plan.model.values import Pending
from pyplay.tasks.loops import evaluate_loop, has_loop


def checked(text, state, *steps, unknown=(), is_hidden=False):
    """Return the check of the task `text`, and the lines of its deviation."""
    task, tracker = replace(make_task(text), address="a"), ReadTracker(state.store)
    base = tracker.watching(state.templar("h", state.play, task))
    plan = Plan(hosts={"h": HostPlan(steps=steps)}, unknown_variables={"a": unknown})
    run = SimpleNamespace(task=task, host="h", base=base, context=SimpleNamespace(names=state.names))
    check = DeviationCheck(run, tracker, Approvals(plan))
    found = check.find(list(evaluate_loop(task, base).variables()) if has_loop(task) else [{}], lambda: is_hidden)
    return check, found.lines if found else []


def flips(condition, to):
    return f"the condition `{condition}` was {str(not to).lower()} in the plan, but is now {str(to).lower()}"


COPY, EACH = "copy: {dest: /a}", "file: {path: '{{ item }}'}, loop: '{{ r }}'"
SET, INCLUDE = "set_fact: {v: '{{ r }}'}", "include_tasks: a.yml, loop: '{{ r }}'"
LONGER = "the loop had 1 item in the plan, but now has 2"
OTHER_PATH = 'the option path was "a" in the plan, but is now "b"'


@pytest.mark.parametrize(("task", "planned", "now", "lines"), [
    (COPY, 1, 2, []),
    (COPY + ", when: r > 0", 1, 2, []),
    (COPY + ", when: r > 2", 1, 2, []),
    (COPY + ", when: r > 1", 1, 2, [flips("r > 1", to=True)]),
    (COPY + ", when: [true, r < 2]", 1, 2, [flips("r < 2", to=False)]),
    ("debug: , when: r > 1", 1, 2, []),
    (COPY + ", when: r.a > 0", {"a": 1}, {}, ["the condition can no longer be evaluated"]),
    (COPY + ", when: r.a > 0", {}, {"a": 1}, []),
    (COPY + ", delegate_to: '{{ r }}'", "a", "b", ['the delegate was "a" in the plan, but is now "b"']),
    (COPY + ", delegate_to: '{{ r.a }}'", {}, {"a": "b"}, []),
    ("file: {path: '{{ r }}'}", "a", "b", []),  # its item compares the arguments
    ("fail: {msg: '{{ r }}'}", "a", "b", []),
    ("add_host: {name: '{{ r }}'}", "a", "b", ['the option name was "a" in the plan, but is now "b"']),
    ("add_host: {name: '{{ r.a }}'}", {}, {"a": "b"}, []),
    (EACH, ["x", "a"], ["x", "b"], ["item 2: " + OTHER_PATH]),
    (EACH, ["a"], ["a", "b"], [LONGER]),
    (EACH, ["a", "b"], ["a"], ["the loop had 2 items in the plan, but now has 1"]),
    (EACH, ["a"], ["b", "c"], [LONGER, "item 1: " + OTHER_PATH]),
    (EACH + ", when: item != 'b'", ["a"], ["a", "b"], []),
    (EACH + ", loop_control: {break_when: item == 'x'}", ["x", "a"], ["x", "b"], []),
    (EACH + ", loop_control: {break_when: item == 'x'}", ["y", "a"], ["y", "b"], ["item 2: " + OTHER_PATH]),
    (COPY + ", loop: [1], loop_control: {break_when: r > 1}", 1, 2, ["item 1: " + flips("break_when", to=True)]),
    (COPY + ", loop: '{{ r }}'", [1], [2], []),
    (INCLUDE, [1], [2], ["item 1: the item differs from the plan"]),
    (INCLUDE, [{"a": 1}], [{"a": 2}], ["item 1: the item differs from the plan"]),
    ("include_tasks: a.yml, loop: [1], when: r > 0", 1, 2, []),
    (SET, [1], [2], ["the value of v differs from the plan"]),
    (SET, {"a": 1}, {"a": 2}, []),
    (SET, [[{"a": 1}]], [], []),
    ("set_fact: {v: '{{ v | d(r) }}'}, loop: [1, 2], when: item == 1 or v > 1", 2, 2, []),
])  # fmt: skip
def test_where_a_changed_read_leads_a_task_elsewhere(task, planned, now, lines):
    assert checked(f"{{{task}}}", AfterChangedRead(planned, now))[1] == lines


@pytest.mark.parametrize(("task", "planned", "options"), [
    (EACH, [step(verdict="undecided")], {}),
    (EACH, [step(verdict="contingent", item=WHOLE_TASK)], {}),
    (EACH, [step(arguments=None)], {}),
    (EACH, [step(arguments={"path": Pending("", "?")})], {}),
    (SET, [], {"unknown": ("v",)}),
])  # fmt: skip
def test_what_the_plan_did_not_know_is_not_compared(task, planned, options):
    state = AfterChangedRead(["a"], ["b"])
    assert checked(f"{{{task}}}", state, step(arguments={"path": "a"}))[1]
    assert checked(f"{{{task}}}", state, *planned, **options)[1] == []


@pytest.mark.parametrize(("task", "planned", "now", "read", "deviates"), [
    (INCLUDE, [{"a": 1}], [{"a": 2}], {"is_builtin": False}, False),
    (INCLUDE, [1], [2], {"is_builtin": False}, True),
    (INCLUDE, [1], [2], {"only_reads": False}, False),
    (SET, 1, 2, {"only_reads": False}, False),
])  # fmt: skip
def test_values_that_may_change_without_a_meaning_stop_nothing(task, planned, now, read, deviates):
    assert bool(checked(f"{{{task}}}", AfterChangedRead(planned, now, **read))[1]) == deviates


def test_hidden_values_are_not_shown():
    lines = checked(f"{{{EACH}, delegate_to: '{{{{ item }}}}'}}", AfterChangedRead(["a"], ["b"]), is_hidden=True)[1]
    assert lines == ["item 1: the delegate differs from the plan", "item 1: the option path differs from the plan"]


@pytest.mark.parametrize(("task", "fresh", "lines"), [
    (EACH, ["b"], []),
    (EACH + ", when: item == 'a'", ["b"], ["item 1: " + flips("item == 'a'", to=False)]),
    (EACH, ["a", "b"], [LONGER]),
])  # fmt: skip
def test_conditions_see_fresh_values_where_arguments_see_planned_ones(task, fresh, lines):
    assert checked(f"{{{task}}}", AfterChangedRead(["a"], ["a"], fresh=fresh))[1] == lines


@pytest.mark.parametrize(("stored", "versions"), [
    ({"v": {"a": 2}, "same": 1}, [("v", {"a": 2}, {"a": 3}, {"a": 1})]),
    ({"v": "not as rehearsed", "other": 1}, []),
])  # fmt: skip
def test_a_set_fact_passes_the_versions_on(stored, versions):
    state = AfterChangedRead({"a": 1}, {"a": 2}, fresh={"a": 3})
    check, _ = checked("set_fact: {v: '{{ r }}', same: 1}", state)
    assert [each[1:5] for each in check.versions(stored)] == versions
    assert list(checked("set_fact: {v: 1}", state)[0].versions({"v": 1})) == []
