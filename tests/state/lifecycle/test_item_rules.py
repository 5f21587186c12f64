"""The lifecycle rules of one item, with a recorder and actions that only hold values."""

from dataclasses import replace
from types import SimpleNamespace

import pytest
from bench import make_task
from hosts import drive

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.language.playbook.lifecycle.rules import Rules, Trigger
from pyplay.ledger.model import WATCHES
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.state.lifecycle.item_actions import ItemActions, StopError
from pyplay.state.lifecycle.item_rules import ItemRules
from pyplay.state.lifecycle.triggers import render_destroy_actions
from pyplay.tasks.actions.base import ActionRefused
from pyplay.tasks.contract.messages import TaskResult

EXISTING = Resource(id=ResourceId("path", "/f"), change=Change.UPDATE, before={}, after={})
NEW = replace(EXISTING, change=Change.CREATE, before=None)


def recorder_of(bench, text, rules, ledger_view=None):
    task = replace(make_task(text), lifecycle=rules)
    item = SimpleNamespace(
        task=task,
        host="h1",
        templar=lambda: bench.templar("h1", bench.play, task),
        item_vars={},
        loop_state=SimpleNamespace(overlay={}, store=SimpleNamespace(merge=lambda _: None)),
        outcome=SimpleNamespace(private=False, halts=False),
        context=bench.context(),
    )
    return SimpleNamespace(item=item, rules={}, ledger_view=ledger_view, steps_after=(), tainted=False)


def trigger(event, action="command: x", on_failure="halt"):
    return Trigger(events=[event], condition=(), actions=(make_task(action),), on_failure=on_failure)


@pytest.mark.parametrize(("named", "expected"), [(["other task"], {WATCHES: None}), (None, {})])
def test_only_a_task_with_replace_triggered_by_keeps_its_recorded_watches(bench, named, expected):
    recorder = recorder_of(bench, "file: {path: /f}", Rules(replace_triggered_by=named))
    ItemRules(recorder, None, replaces=True)._read_rules()
    assert recorder.rules == expected


@pytest.mark.parametrize(
    ("module", "resources", "entries", "expected"),
    [
        ("file", [EXISTING], [], True),
        ("file", [EXISTING, NEW], [], False),
        ("file", [], [], False),
        ("a.b.vm", [EXISTING], ["an entry"], True),
        ("a.b.vm", [EXISTING], [], False),
    ],
)
def test_ignore_changes_applies_only_to_what_exists(bench, module, resources, entries, expected):
    rules = ItemRules(recorder_of(bench, f"{module}: {{}}", Rules(), "a ledger"), None, replaces=True)
    assert rules._already_exists(resources, entries) is expected


@pytest.mark.parametrize(("resources", "ledger_view"), [([], "a ledger"), ([EXISTING], None)])
def test_ignore_changes_is_refused_for_a_module_that_cannot_be_recorded(bench, resources, ledger_view):
    rules = ItemRules(recorder_of(bench, "a.b.vm: {}", Rules(), ledger_view), None, replaces=True)
    with pytest.raises(ActionRefused, match="needs a ledger and an entry in resources"):
        rules._already_exists(resources, [])


@pytest.mark.parametrize(
    ("outcome", "on_failure", "expected"),
    [
        ({}, "taint", "continues"),
        ({"failed": True}, "halt", "stops"),
        ({"failed": True}, "taint", "taints"),
        ({"failed": True}, "continue", "continues"),
        ({"failed": True, "ignored": True}, "taint", "continues"),
        ({"unreachable": True}, "continue", "stops"),
        ({"unreachable": True, "ignored": True}, "halt", "continues"),
    ],
)
def test_a_failed_action_stops_its_item_unless_the_failure_is_ignored(bench, outcome, on_failure, expected):
    async def run():
        return TaskResult(host="h1", task_id=7, result={"msg": "broken"}, **outcome)

    recorder = recorder_of(bench, "file: {path: /f}", Rules())
    triggers = [trigger("after_create", on_failure=on_failure)]
    actions = ItemActions(recorder, triggers, lambda *_: SimpleNamespace(run=run))
    actions.events = {"create": True}
    try:
        drive(actions.run("after", {}))
    except StopError:
        consequence = "taints" if recorder.tainted else "stops"
    else:
        consequence = "continues"
    assert consequence == expected


def test_a_destroy_action_that_needs_its_playbook_is_refused_when_it_is_rendered(bench):
    """The parser cannot refuse it if a template gives the event."""
    item = recorder_of(bench, "file: {path: /f}", Rules(action_trigger=(trigger("after_destroy", "debug:"),))).item
    request = SimpleNamespace(task=item.task, templar=item.templar())
    with pytest.raises(PlaybookError, match="runs without its playbook, so it cannot use debug"):
        drive(render_destroy_actions(item.context, request))
