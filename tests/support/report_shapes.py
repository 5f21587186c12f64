"""Shapes of a host's reports, in any size, and all the work that they cause.

Each shape is recorded, planned again with the same or with other names, pruned, replaced, shown, saved and undone.
"""

from __future__ import annotations

import hashlib
import json
import pickle
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any, cast

from ledger_rows import ledger_at

from pyplay.base.source.git import Repositories
from pyplay.base.source.read_log import ReadLog
from pyplay.language.templating.secrets import SecretTexts
from pyplay.language.variables.store import Store
from pyplay.ledger.resources.entries import resources_of
from pyplay.ledger.resources.undo import UndoRule
from pyplay.ledger.writer import Writer
from pyplay.report.secret_files import SecretFiles
from pyplay.run.request import RunRequest
from pyplay.scheduler.graph.build import add_orphans
from pyplay.scheduler.graph.model import Graph
from pyplay.state.plan.model.basis import compare_with_ledger
from pyplay.state.plan.model.codec import encode
from pyplay.state.plan.model.forecast import Effect, Forecast
from pyplay.state.plan.model.removals import Orphans, RemovalAnswer, Status
from pyplay.state.plan.model.replacements import Replacement
from pyplay.state.plan.model.reports import reports_of
from pyplay.state.plan.model.steps import Call, HostPlan, Plan, Step, Verdict
from pyplay.state.plan.render.document import document_of
from pyplay.state.plan.render.pictures import orphans_of
from pyplay.state.recording.git import Git
from pyplay.state.recording.worker.ledger_view import LedgerView
from pyplay.state.recording.worker.protection import check_removals, check_tasks
from pyplay.state.removal.common.aliases import keep_shared
from pyplay.state.removal.common.order import in_order
from pyplay.state.removal.common.retention import PlannedResources, decide
from pyplay.state.removal.execute.outcomes import apply_probe, transaction_of
from pyplay.state.removal.execute.removal_calls import RemovalCall
from pyplay.state.removal.execute.undo_module import arguments_for
from pyplay.state.removal.orphans.coverage import PlanCoverage
from pyplay.state.removal.orphans.scope_claims import ScopeClaims
from pyplay.state.removal.orphans.trace import Trace
from pyplay.state.removal.replacements.inputs import ReplacementInputs
from pyplay.state.removal.replacements.replacing import choose_replacements
from pyplay.state.removal.undo.run_undo import RunUndo

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from pyplay.ledger.store.sql import Ledger

    Shape = Callable[[int, str], list[list[dict[str, Any]]]]  # from a size and a prefix for names, each item's report


def made(name: str, kind: str = "path", **more: Any) -> dict[str, Any]:
    return {"kind": kind, "id": name, "change": "create", "after": {}, **more}


def changed(name: str, number: int, **more: Any) -> dict[str, Any]:
    return made(name, **{"change": "update", "before": {"a": number}, "after": {"a": number + 1}, **more})


def removed(name: str, kind: str = "file") -> dict[str, Any]:
    return made(name, change="remove", before={"type": kind}, after=None)


def edit(number: int, name: str, *, step: int = 1) -> dict[str, Any]:
    return made(f"/f#{name}{number}", "part", writes=["/f"], edit=[f"{number}", f"{number + step}"])


def noise(size: int) -> str:
    return hashlib.shake_128().hexdigest(size)


FILE = made("/f", after={"content": "0"})
SHAPES: dict[str, Shape] = {
    "edits in a row": lambda n, x: [[FILE, *(edit(i, x) for i in range(n))]],
    "edits in reverse": lambda n, x: [[FILE, *(edit(i, x) for i in reversed(range(n)))]],
    "edits that lead nowhere": lambda n, x: [[FILE, *(edit(i, x, step=0) for i in range(n))]],
    "parts of an edited file": lambda n, x: [[changed(f"/{x}", 0), *(made(f"/a#{x}{i}", "part") for i in range(n))]],
    "named and implied": lambda n, x: [[made(f"/{x * 500}{i}", implied=i % 2) for i in range(n)]],
    "a chain of implied": lambda n, x: [[made(f"/{x}{i}"), made(f"/{x}{i + 1}", implied=True)] for i in range(n)],
    "archives": lambda n, x: [
        [made(f"/{x * 900}{i}#a", "archive", writes=["/d/"]) if i % 2 else made(f"/d/{x}{i}", implied=True) for i in range(n)]
    ],
    "services and packages": lambda n, x: [[made(f"{x}{i}", "service" if i % 2 else "package") for i in range(n)]],
    "versions": lambda n, x: [[made(f"{x}{i}", "package", after={"version": "1"}) for i in range(n)]],
    "removed files": lambda n, x: [[made(f"/{x}{i}") for i in range(n)], [removed(f"/z{x}{i}") for i in range(n)]],
    "removed directories": lambda n, x: [[made(f"/{x}{i}"), removed(f"/d{i % 2}", "directory")] for i in range(n)],
    "cycles": lambda n, x: [[made(f"/{x}{i}", needs=[["path", f"/{x}{j % n}"] for j in (0, i + 1)]) for i in range(n)]],
    "one resource in every item": lambda n, x: [[changed(f"/{x}", i)] for i in range(n)],
    "a large saved content": lambda n, x: [
        [changed(f"/{x}", i, kept={} if i else {"content": noise(n * 500), "edits": [noise(n * 400)]})] for i in range(n)
    ],
    "a large original": lambda n, x: [[changed(f"/{x}", i, before={"a": [noise(500)] * n * (not i)})] for i in range(n)],
    "ever more needs": lambda n, x: [[changed(f"/{x}", i, needs=[["user", f"{i}" + "a" * 3000]])] for i in range(n)],
    "ever more attributes": lambda n, x: [[changed(f"/{x}", i, after={f"a{i}": noise(2500)})] for i in range(n)],
    "items without resources": lambda n, x: [[made(f"/{i}") for i in range(n)]] if x == "a" else [[]] * n,
}  # fmt: skip


def steps_of(shape: Shape, size: int, prefix: str, **fields: Any) -> list[Step]:
    reports = shape(size, prefix)
    args = {"name": [f"p{number}" for number in range(size // len(reports))]}
    calls = (Call(module="m", args=args, changed=True, resources=resources_of(report)) for report in reports)
    return [
        Step(address=prefix, key=f"[{number}]", action="m", verdict=Verdict.CHANGE, calls=(call,), **fields)
        for number, call in enumerate(calls)
    ]


def rules(*_: Any) -> UndoRule:
    return UndoRule(remove=True, restore=True)


def plan_and_prune(ledger: Ledger, steps: Sequence[Step]) -> int:
    """Do what a plan with --prune does with `steps`, and return the bytes that it would save or send."""
    entries, plan = ledger.entries("h"), Plan(hosts={"h": HostPlan(steps=tuple(steps))})
    plan, _ = compare_with_ledger(plan, ledger, ())
    project = SimpleNamespace(
        loader=SimpleNamespace(tasks={}, plays={}, roles={}),  # the recorded tasks were deleted
        inventory=SimpleNamespace(parsed={}, vars_files=[]),
        options=SimpleNamespace(limit=None),
        request=RunRequest(),
        store=Store(),
        reads=ReadLog(),
    )
    hosts = SimpleNamespace(covers=bool, is_limited=False)
    undescribed = SimpleNamespace(declaration=lambda _: None)
    remover = cast("Any", SimpleNamespace(project=project, ledger=ledger, hosts=hosts, rules=undescribed))
    view = ScopeClaims(
        PlanCoverage(remover, plan, "s", Trace(remover.project), Git(Repositories("/"), Path("/"), Path("/"))),
        "h",
        ["h"],
        entries.values(),
        lambda: cast("Any", SimpleNamespace(settles=lambda *_: False)),
    )
    removals = decide(entries.values(), view.ends, view.planned, rules, with_data=False)
    keep_shared(removals, ["h", "alias"], ledger.entries, plan)
    in_order(removals, [("a", "b"), ("b", "a")])
    list(check_removals(removals, entries, "prune"))
    outcome = RemovalAnswer(Status.LEFT, needed_by=("/other",))
    transaction_of(entries, [(apply_probe(removal, outcome, {}), outcome) for removal in removals], "2")
    plan = Plan(hosts=plan.hosts, orphans=Orphans(removals=tuple(removals)))
    document_of(plan, str, str, SecretFiles(SecretTexts()))
    add_orphans(cast("Any", SimpleNamespace(graph=Graph(), orphans=orphans_of(plan)["h"])))
    changing = [removal for removal in removals if removal.changes]
    calls = RemovalCall(ledger, changing, check=True)._calls(changing)
    return len(encode(plan)) + len(pickle.dumps(plan)) + sum(len(json.dumps(arguments_for(i))) for _, i in calls)


def replace_tainted(ledger: Ledger, steps: Sequence[Step]) -> None:
    """Plan the replacement of all that the first step manages, as after a failure."""
    entries, first = ledger.entries("h"), steps[0]
    orphans = decide(entries.values(), lambda *_: True, PlannedResources(), rules, with_data=False)
    forced = Replacement(resources=frozenset(resource.id for resource in first.managed), forced=True)
    inputs = ReplacementInputs(
        stack="s",
        entries=lambda _: entries,
        orphans={"h": orphans},
        rules=rules,
        may_replace=lambda _: False,
        is_named=bool,
        loops=bool,
    )
    chosen = choose_replacements(inputs, "h", [replace(first, replacement=forced), *steps[1:]], {})
    document_of(Plan(hosts={"h": HostPlan(steps=tuple(chosen))}), str, str, SecretFiles(SecretTexts()))


def process(shape: Shape, size: int, directory: Path) -> int:
    """Take reports of this shape through all their consumers, and return the bytes that are stored or sent."""
    with closing(ledger_at(directory / "ledger.db")) as ledger:
        steps, forecast = steps_of(shape, size, "a"), Forecast()
        Writer(ledger, "1").write([report for step in steps for report in reports_of("s", "h", step, ledger.codec)])
        view = LedgerView(ledger, "s", is_recording=False, replaces_probes=True)
        for step in steps:
            view.recorded_resources("h", ("s", "h", step.address, step.key), step.calls[0].args)
            forecast.add(Effect(task="t", resources=step.calls[0].resources))
            forecast.along(resource.id.identity for resource in step.resources)
        protected = steps_of(shape, size, "a", lifecycle={"prevent_destroy": True})
        list(check_tasks(Plan(hosts={"h": HostPlan(steps=tuple(protected))}), ledger.entries, "s"))
        replace_tainted(ledger, steps)
        RunUndo(ledger, "1", ledger.changes("1")).decide("h", ledger.entries("h"), rules, with_data=False)
        sent = plan_and_prune(ledger, steps) + plan_and_prune(ledger, steps_of(shape, size, "b"))
        columns = {"entries": "body", "changes": "body", "blobs": "data"}
        queries = (f"SELECT length({column}) FROM pyplay_{table}" for table, column in columns.items())
        return sent + sum(length for query in queries for (length,) in ledger.database.query(query))
