"""What an apply concludes from the steps that it has done."""

from types import SimpleNamespace

import pytest
from bench import make_task
from plan_steps import AfterChangedRead, resource, step

from pyplay.base.dataclass import replace
from pyplay.language.variables.store import Store
from pyplay.ledger.model import WATCHES
from pyplay.ledger.resources.model import Change
from pyplay.scheduler.state import HostState
from pyplay.state.apply.controller.apply_observer import (
    ApplyObserver,
    _may_have_acted,
    _only_reads,
)
from pyplay.state.apply.controller.apply_totals import is_performed_action
from pyplay.state.apply.controller.unshown_changes import has_planned_values, unshown_changes
from pyplay.state.apply.worker.task_checks import ApplyOptions
from pyplay.state.plan.model.replacements import Replacement
from pyplay.state.plan.model.steps import (
    Ending,
    Expectation,
    HostPlan,
    HostStatus,
    Outlook,
    Plan,
    TaskKeywords,
    Transfer,
)
from pyplay.state.recording.worker.attachments import Attachments
from pyplay.tasks.contract.messages import Round, TaskResult

OLD, NEW = {"content": "1"}, {"content": "2"}
KEPT, EDITED, REMOVED = resource(OLD, OLD), resource(OLD, NEW), resource(OLD, None)
INNER, PARENT = resource(None, NEW, "path /d/f", writes=("/d/f",)), resource(None, {}, "path /d", implied=True)
COMMAND = step(verdict="action", action="ansible.builtin.command")


def synced(sent="", deleted="", **more):
    return step(transfer=Transfer(source="", dest="/d", sent=dict.fromkeys(sent, ""), deleted=tuple(deleted)), **more)


@pytest.mark.parametrize(
    ("done", "planned", "lines"),
    [
        (step(EDITED), [step(EDITED)], []),
        (step(EDITED), [], ["~ path /a"]),
        (step(EDITED), [step(KEPT)], ["~ path /a"]),
        (step(EDITED, private=True), [], ["~ path (hidden by no_log)"]),
        (step(EDITED), [step(verdict="undecided", outlook=Outlook(preview=(EDITED,)))], []),
        (step(EDITED), [step(verdict="undecided", outlook=Outlook(preview=(KEPT,)))], ["~ path /a"]),
        (step(EDITED), [step(resource(OLD, OLD, unknown=("content",)))], []),
        (step(EDITED), [step(KEPT, replacement=Replacement())], []),
        (step(EDITED), [step(KEPT, replacement=Replacement(sure=False))], ["~ path /a"]),
        # "May change" covers no removal of what was to stay.
        (step(EDITED), [step(KEPT, settled=False)], []),
        (step(REMOVED), [step(KEPT, settled=False)], ["- path /a"]),
        (step(REMOVED), [step(resource(), settled=False)], []),
        (step(EDITED), [step(KEPT, settled=False, verdict="undecided")], ["~ path /a"]),
        (step(EDITED), [step(KEPT, settled=False, outlook=Outlook(expected=Expectation.UNCHANGED))], ["~ path /a"]),
        # What comes with a change that was shown.
        (step(PARENT, INNER), [step(INNER)], []),
        (step(PARENT, INNER), [], ["+ path /d", "+ path /d/f"]),
        (step(resource(None, {}, "path /d"), INNER), [step(INNER)], ["+ path /d"]),
        (step(resource(None, {}, "path /e", implied=True), INNER), [step(INNER)], ["+ path /e"]),
        (step(resource(None, {}, "vpc 1", endpoint="e")), [step(resource(None, {}, "vpc new"))], []),
        (step(resource(None, {}, "vpc 1", endpoint="e")), [], ["+ vpc 1"]),
        # Actions.
        (COMMAND, [], ["! command"]),
        (step(EDITED), [COMMAND], []),
        (COMMAND, [step(EDITED)], []),
        (COMMAND, [step(verdict="undecided")], ["! command"]),
        (COMMAND, [step(verdict="undecided", harmless=True)], []),
        (COMMAND, [step(verdict="undecided", outlook=Outlook(expected=Expectation.RUNS))], []),
        (COMMAND, [step(verdict="read")], []),
        # rsync.
        (synced("ab", "xy"), [synced("a", "x")], ["- path /d/y", "~ 1 file sent to /d"]),
        (synced("a", "x"), [synced("a", "x")], []),
        (synced("a", "x", private=True), [], ["- path (hidden by no_log)", "~ 1 file sent to (hidden by no_log)"]),
        (synced("a", "x", verdict="failure"), [], []),
    ],
)
def test_the_summary_names_what_the_plan_has_not_shown(done, planned, lines):
    assert list(unshown_changes(done, planned)) == lines


@pytest.mark.parametrize(
    ("planned", "done", "expected"),
    [
        (EDITED, EDITED, True),
        (EDITED, KEPT, False),
        (EDITED, REMOVED, False),
        (REMOVED, REMOVED, True),
        (INNER, KEPT, True),
        (resource(OLD, NEW, unknown=("content",)), KEPT, True),
    ],
)
def test_whether_the_values_of_a_plan_have_come_true(planned, done, expected):
    assert has_planned_values(step(planned), step(done)) is expected


@pytest.mark.parametrize(
    ("task", "expected"),
    [
        ("stat:", True),
        ("wait_for:", True),
        ("copy:", False),
        ("fetch:", False),
        ("{command: x, changed_when: false}", False),
        ("{command: x, check_mode: false}", False),
        ("{command: x, check_mode: false, changed_when: false}", True),
    ],
)
def test_which_tasks_only_read(task, expected):
    assert _only_reads(make_task(task)) is expected


def result(*steps, **status):
    return TaskResult(host="h", task_id=7, result={}, attachments=Attachments(steps=steps), **status)


JUDGED = "{copy: {}, changed_when: false}"


@pytest.mark.parametrize(
    ("task", "done", "expected"),
    [
        ("copy:", result(step()), False),
        ("copy:", result(step(), changed=True), True),
        ("copy:", result(step(), failed=True), True),
        ("copy:", result(step(), unreachable=True), True),
        ("copy:", result(step(ending=Ending(inert=True)), failed=True), False),
        ("copy:", result(step(ending=Ending(inert=True)), failed=True, in_doubt=True), True),
        ("command:", result(COMMAND), True),
        (JUDGED, result(step()), True),
        (JUDGED, result(step(), skipped=True), False),
        ("copy:", result(step(), failed=True, halts=True), False),
        ("copy:", result(step(EDITED), halts=True), True),
        ("copy:", result(step(replacement=Replacement()), halts=True), True),
    ],
)
def test_whether_a_task_may_have_changed_its_host(task, done, expected):
    assert _may_have_acted(make_task(task), done) is expected


@pytest.mark.parametrize(
    ("task", "done", "check_mode", "expected"),
    [
        ("copy:", step(verdict="action", address=""), False, True),
        ("copy:", step(verdict="action", address=""), True, False),
        ("copy:", step(EDITED), False, False),
        (JUDGED, step(verdict="action", address=""), False, False),
        (JUDGED, step(EDITED, verdict="action", address=""), False, True),
        (JUDGED, step(verdict="action", address="a trigger"), False, True),
        ("{command: x, changed_when: true}", step(verdict="action", address=""), False, True),
    ],
)
def test_an_action_counts_if_it_was_carried_out(task, done, check_mode, expected):
    assert is_performed_action(make_task(task), result(check_mode=check_mode), done) is expected


def task_at_a(text="copy:"):
    return replace(make_task(text), address="a")


def applier_of(*steps, store=None, strict=False, **host):
    project = SimpleNamespace(store=store or Store())
    return ApplyObserver(Plan(hosts={"h": HostPlan(steps=steps, **host)}), project, ApplyOptions(strict=strict))


def after(applier, *results, task="copy:"):
    for each in results:
        applier.result_received(SimpleNamespace(state=lambda _host: HostState()), task_at_a(task), each)
    return applier


def replacing(change, **more):
    return Replacement(resources=frozenset({EDITED.id}), change=Change(change), **more)


TRIGGERING, CREATED = "{copy: {}, lifecycle: {a: b}}", resource(None, NEW)
FAILED_TRIGGER = step(verdict="failure", address="a trigger")


@pytest.mark.parametrize(("task", "planned", "has_acted"), [
    ("copy:", [step(KEPT)], False),
    ("stat:", [], False),
    ("copy:", [], True),
    ("copy:", [step(KEPT, address="b")], True),
    ("copy:", [step(KEPT), step(EDITED)], True),
    ("copy:", [step()], True),
    ("copy:", [step(KEPT, settled=False)], True),
    ("copy:", [step(KEPT, keywords=TaskKeywords(handler=True))], True),
    ("copy:", [step(KEPT, open_ended=True)], True),
    ("copy:", [step(KEPT, replacement=Replacement())], True),
    ("{copy: {}, until: x}", [step(KEPT)], True),
    ("{copy: {}, retries: 1}", [step(KEPT)], True),
    (TRIGGERING, [step(KEPT)], True),
    ("fetch:", [step(KEPT)], True),
    ("acme.cloud.server:", [step(KEPT)], True),
])  # fmt: skip
def test_a_task_without_an_answer_uses_up_the_plan_unless_it_could_change_nothing(task, planned, has_acted):
    applier = applier_of(*planned)
    assert not applier.may_have_acted
    applier.rounds(None, task_at_a(task), [Round(7, ("h",), 0)])
    assert applier.may_have_acted == has_acted
    assert after(applier, result(step(ending=Ending(inert=True)), in_doubt=True), task=task).may_have_acted == has_acted
    assert not after(applier, result(step(ending=Ending(inert=True))), task=task).may_have_acted


@pytest.mark.parametrize(("begun", "has_acted"), [(0, False), (1, True), (None, True)])
def test_a_task_that_was_interrupted_before_it_was_sent_has_changed_nothing(begun, has_acted):
    planned, task = step(EDITED), task_at_a()
    applier = applier_of(planned, step(EDITED, address="b"))
    assert applier.cut_off("h") == []
    applier.rounds(None, task, [Round(task.id, ("h",), 0)])
    applier.interrupted([SimpleNamespace(host="h", task_id=task.id, begun=begun)])
    assert (applier.may_have_acted, applier.cut_off("h"), applier.cut_off("other")) == (has_acted, [planned], [])


@pytest.mark.parametrize(("task", "done", "changes", "actions", "failed", "successors"), [
    ("copy:", [step(EDITED, INNER)], {"update": 1, "create": 1}, 0, 0, 0),
    ("copy:", [step(EDITED), step(EDITED)], {"update": 2}, 0, 0, 0),
    ("command:", [COMMAND], {}, 1, 0, 0),
    ("copy:", [FAILED_TRIGGER], {}, 0, 0, 0),
    (TRIGGERING, [FAILED_TRIGGER], {}, 1, 1, 0),
    (TRIGGERING, [step(verdict="failure"), step(address="a trigger")], {}, 0, 0, 0),
    ("copy:", [step(CREATED, replacement=replacing("replace"))], {"replace": 1}, 0, 0, 0),
    ("copy:", [step(REMOVED, replacement=replacing("replace"))], {"remove": 1}, 0, 0, 0),
    ("copy:", [step(REMOVED, replacement=replacing("update"))], {"update": 1}, 0, 0, 0),
    ("copy:", [step(CREATED, INNER, replacement=replacing("create_then_remove"))], {"create": 2}, 0, 0, 1),
    ("copy:", [step(EDITED, replacement=replacing("create_then_remove"))], {"update": 1}, 0, 0, 0),
    *(
        ("copy:", [step(replacement=replacing(change, removals=(SimpleNamespace(before=[1], after=[1]),)))], {}, n, 0, 0)
        for change, n in (("replace", 2), ("create_then_remove", 0))
    ),
])  # fmt: skip
def test_what_the_summary_counts(task, done, changes, actions, failed, successors):
    applier = after(applier_of(), result(*done), task=task)
    totals = applier.totals
    counted = totals.changes, totals.actions, totals.failed_actions, totals.successors["h"]
    assert counted == (changes, actions, failed, successors)


@pytest.mark.parametrize(("done", "count"), [
    (step(CREATED), 2),
    (step(CREATED, scope="delegate"), 1),
    (step(resource(None, NEW, endpoint="cloud")), 1),
    (step(KEPT, scope="delegate"), 2),
])  # fmt: skip
def test_a_change_that_two_hosts_report_of_one_machine_counts_once(done, count):
    assert after(applier_of(), result(done), replace(result(done), host="g")).totals.changes.total() == count


@pytest.mark.parametrize(("task", "done", "left"), [
    ("copy:", result(), [1, 3]),
    ("copy:", result(step(KEPT)), [1, 3]),
    ("copy:", result(step(KEPT), step(EDITED)), [3]),
    ("copy:", result(step(KEPT), step(EDITED), COMMAND), []),
    ("copy:", result(step(KEPT), step(open_ended=True)), [1, 3]),
    ("copy:", result(step(KEPT), step(EDITED, verdict="failure")), [1, 3]),
    ("copy:", result(step(KEPT), step(verdict="failure"), ignored=True), [3]),
    (TRIGGERING, result(step(KEPT), step(EDITED, verdict="failure"), FAILED_TRIGGER), [3]),
    (TRIGGERING, result(step(KEPT), step(KEPT, verdict="failure"), FAILED_TRIGGER), [1, 3]),
])  # fmt: skip
def test_which_planned_work_is_left(task, done, left):
    planned = step(KEPT), step(EDITED), step(verdict="read"), COMMAND
    applier = after(applier_of(*planned), done, task=task)
    assert applier.not_applied("h") == [planned[index] for index in left]
    assert applier.keeps_old_resources("h", 0) == (1 in left)
    assert applier.keeps_old_resources("h", 2)


@pytest.mark.parametrize(("task", "status", "keeps"), [
    ("copy:", {}, False),
    ("copy:", {"failed": True, "ignored": True}, True),
    ("command:", {"failed": True}, True),
    ("command:", {"failed": True, "ignored": True}, False),
    ("command:", {"unreachable": True, "ignored": True}, True),
    ("{command: x, lifecycle: {a: b}}", {"failed": True, "ignored": True}, True),
])  # fmt: skip
def test_old_resources_stay_after_any_failure_but_an_ignored_command(task, status, keeps):
    done = step(KEPT, replacement=replacing("create_then_remove"))
    applier = after(applier_of(done), result(done, step(item=1), **status), task=task)
    assert applier.keeps_old_resources("h", 0) == keeps
    assert applier.replacing.started == {("h", "a", 0): done.replacement}


@pytest.mark.parametrize(("task", "planned", "is_ordered"), [
    ("copy:", step(EDITED), False),
    ("copy:", step(verdict="failure"), True),
    ("{copy: {}, ignore_errors: true}", step(verdict="failure"), False),
    ("copy:", step(replacement=replacing("replace")), True),
    ("copy:", step(replacement=replacing("create_then_remove")), False),
])  # fmt: skip
def test_failures_and_removals_keep_the_planned_order(task, planned, is_ordered):
    assert applier_of(planned).needs_planned_order(task_at_a(task)) == is_ordered


@pytest.mark.parametrize(("host", "status", "halts", "is_contradicted"), [
    ("h", "planned", True, True),
    ("h", "planned", False, False),
    ("h", "failed", True, False),
    ("added", "failed", True, True),
])  # fmt: skip
def test_a_host_that_has_failed_in_the_plan_contradicts_nothing(host, status, halts, is_contradicted):
    applier = after(applier_of(status=HostStatus(status)), replace(result(halts=halts), host=host))
    assert list(applier.contradicted) == [host] * is_contradicted


@pytest.mark.parametrize(("watches", "verdict", "is_reached"), [([1], "none", True), ([], "none", False), ([1], "failure", False)])  # fmt: skip
def test_which_watchers_have_been_decided(watches, verdict, is_reached):
    applier = after(applier_of(), result(step(KEPT, lifecycle={WATCHES: watches}, verdict=verdict)))
    assert applier.reached_with_triggers == ({("h", "path", "/a")} if is_reached else set())


OTHERWISE = step(resource(OLD, {"content": "3"}), name="written")


@pytest.mark.parametrize(("done", "lines"), [
    (result(OTHERWISE), []),
    (result(OTHERWISE, step(open_ended=True)), ["~ path /a  [written]"]),
    (result(OTHERWISE, step(open_ended=True), name="rendered"), ["~ path /a  [rendered]"]),
    (result(OTHERWISE, step(open_ended=True), check_mode=True), []),
    (result(step(EDITED), step(open_ended=True)), []),
    (result(replace(COMMAND, address="b", name="trigger"), name="rendered"), ["! command  [trigger]"]),
    (result(synced("a", address="b", name="rsync")), ["~ 1 file sent to /d  [rsync]"]),
])  # fmt: skip
def test_an_unchecked_task_is_named_if_it_has_done_other_than_was_shown(done, lines):
    assert after(applier_of(step(EDITED)), done).unshown["h"] == lines


@pytest.mark.parametrize(("condition", "read", "options", "message"), [
    ("r > 0", {}, {}, ""),
    ("r > 1", {}, {}, "`r > 1` was false in the plan"),
    ("r < 2", {}, {}, "`r < 2` was true in the plan"),
    ("r < 2", {}, {}, "the task 'Look' read a different value: r was 1 in the plan, but is now 2"),
    ("r > nothing", {}, {}, ""),
    ("r > 1", {}, {"status": HostStatus.FAILED}, ""),
    ("r > 1", {"is_caused_by_playbook": True}, {}, ""),
    ("r > 1", {"is_caused_by_playbook": True}, {"strict": True}, "the playbook itself"),
])  # fmt: skip
def test_a_meta_task_stops_its_host_if_its_condition_has_flipped(condition, read, options, message):
    state, task = AfterChangedRead(1, 2, **read), task_at_a(f"{{meta: end_host, when: {condition}}}")
    applier = applier_of(store=state.store, **options)
    failure = applier.meta_failure(state, state.play, task, "h")
    assert (failure.failed and failure.halts and message in str(failure.result)) if message else failure is None
    assert applier.unplanned.may_deviate(task, "h") == (bool(read) and not options)
    assert applier_of(step(item=-1), store=state.store, strict=True).meta_failure(state, state.play, task, "h") is None
