"""The records that a plan file may contain, and the tags under which it stores them.

A record is a dataclass, named tuple or enum. Its tag, the names of its fields and their defaults belong to the plan
format: a class may move or be renamed, but they must stay. A new field needs a default, which older plans then get.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Mapping
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Origin
from pyplay.history.pending_work import PendingKind, PendingWork
from pyplay.language.inventory.fragment import Fragment, GroupPart
from pyplay.ledger.checkout import Checkout
from pyplay.ledger.kinds.observed import Effect, EffectFile
from pyplay.ledger.model import Claim, Key, LedgerEntry, Ownership, Unreadable
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.ledger.resources.undo import UndoRule
from pyplay.state.plan.model.removals import (
    Advice,
    Disposition,
    LeftEffect,
    Link,
    Notifications,
    Orphans,
    Preserved,
    ProbeFindings,
    Removal,
)
from pyplay.state.plan.model.replacements import Replacement, Watch
from pyplay.state.plan.model.snapshot import Failure, FileStatus, LargeFile, Snapshot, SourceFile
from pyplay.state.plan.model.steps import (
    Basis,
    Call,
    Ending,
    Expectation,
    HostPlan,
    HostStatus,
    Outlook,
    Plan,
    ShownValues,
    Skipped,
    Step,
    TaskKeywords,
    Transfer,
    Undecided,
    Verdict,
    Versions,
)
lazy from pyplay.state.plan.model.schema import PlanDocument


@dataclass(frozen=True, slots=True, kw_only=True)
class Proposal:
    """A plan with everything needed to show and apply it. It is what a plan file contains.

    Attributes:
        plan: The steps.
        document: The plan as displayed, without secrets.
        options: The command-line options that the plan was made with, by parameter name. They contain no password.
        snapshot: The files and other inputs that the plan read on the controller.
        fingerprint: If the proposal was read from a file, a digest that is the same for all copies of that file.
    """

    plan: Plan
    document: PlanDocument
    options: Mapping[str, Any]
    snapshot: Snapshot
    fingerprint: str = ""


RECORDS: Mapping[str, type] = {
    "basis": Basis,
    "call": Call,
    "change": Change,
    "checkout": Checkout,
    "claim": Claim,
    "debt": PendingWork,
    "debt-kind": PendingKind,
    "disposition": Disposition,
    "effect": Effect,
    "effect-file": EffectFile,
    "entry": LedgerEntry,
    "entry-key": Key,
    "expectation": Expectation,
    "file-error": Failure,
    "file-status": FileStatus,
    "host-plan": HostPlan,
    "host-status": HostStatus,
    "inventory-group": GroupPart,
    "inventory-source": Fragment,
    "large-file": LargeFile,
    "left-effect": LeftEffect,
    "link": Link,
    "neighbours": Preserved,
    "origin": Origin,
    "orphans": Orphans,
    "ownership": Ownership,
    "plan": Plan,
    "proposal": Proposal,
    "removal": Removal,
    "replacement": Replacement,
    "resource": Resource,
    "resource-id": ResourceId,
    "skipped": Skipped,
    "snapshot": Snapshot,
    "source-file": SourceFile,
    "step": Step,
    "transfer": Transfer,
    "undo-rule": UndoRule,
    "unreadable": Unreadable,
    "verdict": Verdict,
    "versions": Versions,
    "watch": Watch,
}

PARTS: Mapping[type, Mapping[str, type]] = {
    Removal: {"probe": ProbeFindings, "notifications": Notifications, "advice": Advice},
    Step: {
        "keywords": TaskKeywords,
        "shown": ShownValues,
        "undecided": Undecided,
        "outlook": Outlook,
        "ending": Ending,
    },
}
"""The fields that only group other fields. Plan files store their members as fields of the record itself."""

STORED_FIELD_NAMES: Mapping[type, Mapping[str, str]] = {
    Basis: {"suspect_machines": "void"},
    Orphans: {"ended_effects": "remaining_files"},
    Plan: {"pending_handlers": "owed", "pending_work": "debts"},
    Removal: {"disposition": "fate", "new_claim": "heir", "preserved": "neighbours", "undo_digests": "kept"},
    Resource: {"undo_data": "kept"},
    ShownValues: {"arguments": "shown_arguments", "keywords": "shown_keywords"},
    Step: {"irreversible": "lasting", "may_write": "unseen"},
}
"""The fields that plan files store under another name than they have in the code."""


def stored_fields(record: Any) -> Iterator[tuple[str, str, dataclasses.Field[Any]]]:
    """Yield each field that plan files store of the dataclass `record`, after its dotted path and its stored name."""
    for field in dataclasses.fields(record):
        if part := PARTS.get(record, {}).get(field.name):
            yield from ((f"{field.name}.{path}", stored, member) for path, stored, member in stored_fields(part))
        elif field.init:
            yield field.name, STORED_FIELD_NAMES.get(record, {}).get(field.name, field.name), field


TAGS_OF_0_1: Mapping[str, str] = {
    "pyplay.diagnostics.model:Origin": "origin",
    "pyplay.inventory.fragment:Fragment": "inventory-source",
    "pyplay.inventory.fragment:GroupPart": "inventory-group",
    "pyplay.ledger.model:Claim": "claim",
    "pyplay.ledger.model:Entry": "entry",
    "pyplay.ledger.model:Key": "entry-key",
    "pyplay.ledger.model:Ownership": "ownership",
    "pyplay.ledger.model:Unreadable": "unreadable",
    "pyplay.plan.model:Basis": "basis",
    "pyplay.plan.model:Call": "call",
    "pyplay.plan.model:HostPlan": "host-plan",
    "pyplay.plan.model:HostStatus": "host-status",
    "pyplay.plan.model:Plan": "plan",
    "pyplay.plan.model:Step": "step",
    "pyplay.plan.model:Verdict": "verdict",
    "pyplay.plan.model:Versions": "versions",
    "pyplay.plan.proposal:Proposal": "proposal",
    "pyplay.plan.removals.model:Fate": "disposition",
    "pyplay.plan.removals.model:Neighbours": "neighbours",
    "pyplay.plan.removals.model:Orphans": "orphans",
    "pyplay.plan.removals.model:Removal": "removal",
    "pyplay.plan.replacements.model:Replacement": "replacement",
    "pyplay.plan.replacements.model:Watch": "watch",
    "pyplay.plan.snapshot.model:Failure": "file-error",
    "pyplay.plan.snapshot.model:LargeFile": "large-file",
    "pyplay.plan.snapshot.model:Snapshot": "snapshot",
    "pyplay.plan.snapshot.model:Status": "file-status",
    "pyplay.resources.model:Change": "change",
    "pyplay.resources.model:Resource": "resource",
    "pyplay.resources.model:ResourceId": "resource-id",
    "pyplay.resources.undo:UndoRule": "undo-rule",
}
"""The tags that pyplay 0.1 writes. They are only names, and do not change when a class moves."""
