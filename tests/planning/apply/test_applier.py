"""What an apply concludes from the steps that it has done."""

import pytest
from bench import make_task
from plan_steps import resource, step

from pyplay.planning.apply.applier import (
    _is_performed_action,
    _may_have_acted,
    _only_reads,
    has_come_true,
    unshown_changes,
)
from pyplay.planning.model.replacements import Replacement
from pyplay.planning.model.steps import Expectation, Transfer
from pyplay.planning.record.attachments import Attachments
from pyplay.tasks.contract.messages import TaskResult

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
        (step(EDITED), [step(verdict="undecided", preview=(EDITED,))], []),
        (step(EDITED), [step(verdict="undecided", preview=(KEPT,))], ["~ path /a"]),
        (step(EDITED), [step(resource(OLD, OLD, unknown=("content",)))], []),
        (step(EDITED), [step(KEPT, replacement=Replacement())], []),
        (step(EDITED), [step(KEPT, replacement=Replacement(sure=False))], ["~ path /a"]),
        # "May change" covers no removal of what was to stay.
        (step(EDITED), [step(KEPT, settled=False)], []),
        (step(REMOVED), [step(KEPT, settled=False)], ["- path /a"]),
        (step(REMOVED), [step(resource(), settled=False)], []),
        (step(EDITED), [step(KEPT, settled=False, verdict="undecided")], ["~ path /a"]),
        (step(EDITED), [step(KEPT, settled=False, expected=Expectation.UNCHANGED)], ["~ path /a"]),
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
        (COMMAND, [step(verdict="undecided", expected=Expectation.RUNS)], []),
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
    assert has_come_true(step(planned), step(done)) is expected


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
        ("copy:", result(step(inert=True), failed=True), False),
        ("copy:", result(step(inert=True), failed=True, in_doubt=True), True),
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
    assert _is_performed_action(make_task(task), result(check_mode=check_mode), done) is expected
