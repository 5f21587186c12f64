"""Events are frozen, timed, say what they are about, and reach reporters without secrets."""

from __future__ import annotations

import tempfile
import time
from dataclasses import FrozenInstanceError
from typing import Any

import pytest

from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.language.playbook.model import Task
from pyplay.report.masking import mask_event
from pyplay.scheduler.announcer import Announcer
from pyplay.tasks.contract.events import EVENTS, Fanout, PlayOutcome, PlayStart, Reporter, TaskStart
from pyplay.tasks.contract.messages import (
    Activity,
    IncludeCall,
    ItemResult,
    JobReport,
    JobState,
    OutputLines,
    TaskResult,
)


def every_event(text: str) -> dict[str, Any]:
    """Return what a reporter gets, by method, if every text of a run is `text` and "hunter2" is a secret."""
    events: dict[str, Any] = {}
    methods = {name: lambda _, event, name=name: events.update({name: event}) for name in EVENTS}
    fanout = Fanout(
        [type("Keeps", (Reporter,), methods)()],
        lambda event: mask_event(event, lambda s: s.replace("hunter2", "***")),
    )
    task = Task(id=7, play_id=3, action="ping", resolved_action="ping", origin=Origin("x"), address=text)
    announcer, values = Announcer(fanout, {7: task}, detailed=True), {"item": text, "ansible_loop_var": "item"}
    result = TaskResult(
        host="h", task_id=7, result=values, name=text, notify=(text,), store={"facts": {"h": values}}, register_vars=values,
        add_hosts=(values,), stats=(values,), includes=(IncludeCall(args=values),), delegate_address=text,
    )  # fmt: skip
    announcer.run_started([text])
    announcer.play_started(PlayStart(name=text), 3)
    announcer.no_hosts_matched()
    announcer.task_started(7, name=text, args=values)
    announcer.host_started("h", 7)
    announcer.tasks_running([text])
    announcer.task_advanced(Activity("h", 7, "items", 1, 2))
    announcer.task_advanced(OutputLines("h", 7, text, is_stderr=False))
    announcer.item_ended(ItemResult(host="h", task_id=7, result=values, label=text), action="ping")
    announcer.job_asked(JobReport(host="h", task_id=7, state=JobState.OK, job=text, result=values))
    announcer.host_ended(result, action="ping")
    announcer.included(text, ["h"], values, 7)
    announcer.meta_acted("noop", ["h"], 7)
    announcer.task_sent(7, ["h"])
    announcer.include_resolved(result, action="ping")
    announcer.result_withheld(result, action="ping")
    announcer.notified(7, "h", [task])
    announcer.handlers_flushed(["h"])
    announcer.prompted(values)
    announcer.playbook_changed({}, values)
    announcer.no_hosts_remaining()
    announcer.warn(Diagnostic("code", text, help=text, notes=(text,)))
    announcer.play_ended(PlayOutcome(goes_on=True, failed=frozenset(), unreachable=frozenset()))
    announcer.run_ended({}, values)
    assert events.keys() == set(EVENTS) - {"caught_up"}
    return events


def test_events_are_frozen_and_timed_and_name_their_subject() -> None:
    began, events = time.time(), every_event("a")
    assert len({event.subject.run for event in events.values()} - {""}) == 1
    subjects = dict.fromkeys(("run", "playbook", "prompted"), (0, 0, ""))
    subjects |= dict.fromkeys(("play", "no", "handlers"), (3, 0, ""))
    for name, event in events.items():
        expected = subjects.get(name.split("_")[0], (3, 7, "a"))
        assert (event.subject.play, event.subject.task, event.subject.address) == expected, name
        assert began <= event.time <= time.time()
        with pytest.raises(FrozenInstanceError):
            event.time = 0
    for part in (events["host_ended"].result, events["item_ended"].item, events["job_asked"].report):
        with pytest.raises(FrozenInstanceError):
            part.result = {}
    assert events["item_ended"].address == "a[a]"


def test_no_event_holds_a_secret() -> None:
    assert "hunter3" in repr(every_event("hunter3"))
    assert "hunter2" not in repr(every_event("hunter2"))


def test_reporters_get_no_values_of_a_task_under_no_log() -> None:
    events: list[Any] = []
    announcer = Announcer(type("Keeps", (Reporter,), dict.fromkeys(EVENTS, staticmethod(events.append)))())
    item = {"item": "hunter2", "failed": True, "changed": "hunter2", "warnings": ["hunter2"], "exception": "hunter2"}
    common: dict[str, Any] = {"host": "h", "task_id": 1, "label": "hunter2", "private": True}
    announcer.task_started(1, name="a", args=item, private=True)
    announcer.item_ended(ItemResult(result=item, **common), action="ping")
    announcer.host_ended(
        TaskResult(result={"results": [item]}, looped=True, register_vars=item, **common), action="ping"
    )
    assert "hunter2" not in repr(events)
    assert events[2].result.result["results"][0]["failed"] is True


def test_the_file_of_a_task_can_be_read_even_if_its_path_holds_a_secret() -> None:
    assert mask_event(TaskStart(name="a", path="/a/site.yml:1:1"), lambda _: "***").path == "/a/site.yml:1:1"


def test_a_value_that_breaks_a_reporter_is_left_out(tmp_path: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    shown: list[Any] = []

    class Fragile(Reporter):
        def item_ended(self, event: Any) -> None:
            shown.append((event.item.result["failed"], len(event.item.result.get("odd", ""))))

        def host_ended(self, event: Any) -> None:
            shown.append((event.result.result["failed"], len(event.result.result.get("odd", ""))))

        def warned(self, event: Any) -> None:
            shown.append(event.diagnostic.message)

    announcer, values = Announcer(Fragile()), {"failed": True, "odd": 5}
    announcer.item_ended(ItemResult(host="h", task_id=7, result=values), action="ping")
    announcer.host_ended(TaskResult(host="h", task_id=7, result=values), action="ping")
    assert "internal error in pyplay: TypeError" in shown[0]
    assert shown[1:] == [(True, 0), (True, 0)]
    assert len(list(tmp_path.iterdir())) == 1
