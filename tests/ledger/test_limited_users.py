"""What a `become_user` reports is never recorded as root's report, not even after a crash or through an async job."""

from __future__ import annotations

import asyncio
from dataclasses import replace
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any, cast

import pytest
from ledger_rows import FILE, machine_identity, report

from pyplay.ledger import intents
from pyplay.state.inspection.readers import intent_reader
from pyplay.state.recording.controller.ledger_recorder import LedgerRecorder
from pyplay.state.recording.worker.attachments import Attachments, LedgerNotes
from pyplay.tasks.contract.messages import TaskResult

if TYPE_CHECKING:
    from pyplay.ledger.claims import Report
    from pyplay.ledger.store.sql import Ledger

REAL, FORGED, WANTED = ({"type": "file", "mode": mode} for mode in ("0644", "4777", "0600"))
OF_ROOT = report("root", REAL, WANTED)


def by(user: str, made: Report, module: str = "copy") -> Report:
    return replace(made, claim=replace(made.claim, route={"ansible_become_user": user}, module=module))


def test_recovery_takes_no_original_state_from_the_intent_of_another_user(ledger: Ledger) -> None:
    intents.add(ledger, [by("app", report("app", FORGED, {"type": "link"})), OF_ROOT], "run")
    intents.resolve(ledger, "web1", {FILE: WANTED}, ["run"])
    assert ledger.entries("web1")[FILE].original == REAL


def test_recovery_asks_no_other_user_about_an_intent_of_root(ledger: Ledger) -> None:
    routes: list[Any] = []

    async def identify(route: Any) -> Any:
        routes.append(route)
        return machine_identity("")

    async def module(*_: Any, **__: Any) -> Any:
        return {"failed": True}

    class Connect(SimpleNamespace):
        def __call__(self, *_: Any, **__: Any) -> Any:
            return SimpleNamespace(module=module)

    intents.add(ledger, [OF_ROOT, by("app", report("app", REAL, FORGED))], "run")
    ledger.arguments = lambda _: None  # pyright: ignore[reportAttributeAccessIssue]  # these reports have none
    asyncio.run(intent_reader(ledger, "web1", ["web1"])(cast("Any", Connect(identify_to_read=identify))))
    assert routes == [{}]


@pytest.mark.parametrize(("user", "credited"), [("root", "root"), ("app", "status")])
def test_only_the_user_of_an_async_job_or_root_confirms_it(ledger: Ledger, user: str, credited: str) -> None:
    recorder = LedgerRecorder(None, ledger, "run", print)
    recorder.awaited[FILE] = OF_ROOT.claim
    notes = LedgerNotes((by(user, report("status", FORGED, WANTED), "async_status"),), ())
    recorder.result_received(TaskResult(host="web1", task_id=1, result={}, attachments=Attachments(notes=notes)))
    recorder.flush()
    assert [claim.address for claim in ledger.entries("web1")[FILE].claims] == [credited]
