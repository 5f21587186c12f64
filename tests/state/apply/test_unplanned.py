"""Which tasks and variables an apply no longer compares with its plan, after a task that the plan could not predict."""

import pytest
from bench import make_task
from plan_steps import step

from pyplay.base.dataclass import replace
from pyplay.state.apply.worker.unplanned import UnplannedTasks
from pyplay.state.plan.model.steps import HostPlan, Plan
from pyplay.state.recording.worker.attachments import Attachments
from pyplay.tasks.contract.messages import Round, TaskResult
from pyplay.tasks.contract.uncertainty import ANY_VARIABLE

THROUGH = {"vars", "hostvars"}


@pytest.fixture
def unplanned():
    """In the plan, the include `open` is open-ended on the host h. The host g has no such step."""
    return UnplannedTasks(Plan(hosts={"h": HostPlan(steps=(step(address="open", open_ended=True),)), "g": HostPlan()}))


def task(address, text="debug:"):
    return replace(make_task(text), address=address)


def result(*, open_ended=True, **more):
    return TaskResult(
        host="h", task_id=7, result={}, attachments=Attachments(steps=(step(open_ended=open_ended),)), **more
    )


def exempt(unplanned, address="later"):
    """Return for each host whether the task is unplanned, and the variables that exempt it."""
    rounds = unplanned.rounds(task(address), [Round(7, ("g", "h"), 0)])
    assert sorted(each.hosts for each in rounds) == [("g",), ("h",)]
    return {each.hosts[0]: (getattr(each, "unplanned", False), getattr(each, "variables", set())) for each in rounds}


@pytest.mark.parametrize(("address", "expected"), [("open", True), ("open > inner", True), ("opener", False)])
def test_what_an_open_ended_step_includes_is_unplanned_on_its_host(unplanned, address, expected):
    assert exempt(unplanned, address) == {"h": (expected, set()), "g": (False, set())}
    assert [unplanned.may_deviate(task(address), host) for host in "hg"] == [expected, False]


@pytest.mark.parametrize(
    ("done", "outcome", "names"),
    [
        (task("a"), result(register="r", open_ended=False), []),
        (task("a"), result(), []),
        (task("a"), result(register="r", register_vars={"s": 1}), ["r", "s"]),
        (task("a"), result(store={"set_facts": {"h": {"v": 1}}}), ["v"]),
        (task("a"), result(store={"facts": {"h": {"v": 1, "discovered_x": 1}}}), ["v", "ansible_v", "ansible_facts"]),
        (task("a"), result(add_hosts=({},)), [ANY_VARIABLE]),
        (task("a"), result(add_groups=({},)), [ANY_VARIABLE]),
        (task("a", "include_role: {public: true}"), result(includes=("one",)), [ANY_VARIABLE]),
        (task("a", "include_role: {public: true}"), result(), []),
        (task("a", "include_role: {}"), result(includes=("one",)), []),
        # The plan may have run what is skipped now.
        (task("a", "set_fact: {v: 1}"), result(skipped=True), ["v"]),
        (task("open > a", "set_fact: {v: 1}"), result(skipped=True), []),
        (task("a", "include_vars: f"), result(skipped=True), [ANY_VARIABLE]),
        (task("a", "include_tasks: f"), result(skipped=True), [ANY_VARIABLE]),
        (task("a"), result(skipped=True), []),
    ],
)
def test_the_variables_of_an_unguarded_task_exempt_their_readers(unplanned, done, outcome, names):
    unplanned.result_received(done, outcome)
    foreign = {f"hostvars.{name}" for name in names}
    assert exempt(unplanned) == {"h": (False, {*names, *foreign, *(names and THROUGH)}), "g": (False, foreign)}
    assert unplanned.may_deviate(task("later"), "h") is bool(names)


@pytest.mark.parametrize(("keyword", "reaches"), [("run_once", True), ("delegate_facts", True), ("diff", False)])
def test_some_tasks_reach_all_hosts(unplanned, keyword, reaches):
    unplanned.result_received(task("a", f"{{debug: {{}}, {keyword}: true}}"), result(register="r", includes=("one",)))
    inner = exempt(unplanned, "a > inner")
    assert (inner["h"][0], inner["g"][0], "r" in inner["g"][1]) == (True, reaches, reaches)


def test_a_task_that_includes_nothing_exempts_no_address(unplanned):
    unplanned.result_received(task("a"), result())
    assert not unplanned.may_deviate(task("a"), "h")


@pytest.mark.parametrize("open_ended", [True, False])
def test_the_handlers_of_an_unguarded_task_are_unplanned(unplanned, open_ended):
    unplanned.notified(result(open_ended=open_ended), [task("handler")])
    assert unplanned.may_deviate(task("handler"), "h") is open_ended


def test_a_released_host_runs_unguarded(unplanned):
    unplanned.stop_checking("g")
    assert exempt(unplanned) == {"g": (False, {ANY_VARIABLE}), "h": (False, set())}
