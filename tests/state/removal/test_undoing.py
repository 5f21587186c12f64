"""What an undo decides: the changes of a run and the ledger's entries go in, and steps come out."""

import pytest
from ledger_rows import ledger_at

from pyplay.base.dataclass import replace
from pyplay.base.state import timed_name
from pyplay.ledger.model import ACTION, ChangeRecord, Claim, Key, LedgerEntry, Ownership
from pyplay.ledger.resources.model import Change, ResourceId
from pyplay.ledger.resources.undo import UndoRule
from pyplay.state.plan.model.removals import Disposition, Removal, RemovalAnswer, Status
from pyplay.state.removal.undo.remaining_changes import not_undone
from pyplay.state.removal.undo.run_undo import RunUndo

EARLIER, RUN, LATER = map(timed_name, (1, 3, 5))
OLD, NEW = {"type": "file", "content": "old"}, {"type": "file", "content": "new"}
CHANGES = {"+": (Change.CREATE, None, NEW), "~": (Change.UPDATE, OLD, NEW), "-": (Change.REMOVE, OLD, None)}


def claim_of(task, **fields):
    return Claim(stack="s", host="h", address=task, name=task, module="file", action="file", run=RUN, **fields)


def record(text):
    """Return the change `SIGN PATH`, or for `! PATH` that of a command which names the path."""
    sign, path = text.split()
    if sign == "!":
        claim = replace(claim_of("command"), action="command")
        named = (ResourceId("path", path),)
        entry = LedgerEntry(key=Key("h", ACTION, "c"), attributes={"reported": True}, claims=(claim,), needs=named)
        return ChangeRecord(change=Change.UPDATE, entry=entry)
    change, before, after = CHANGES[sign]
    ownership = Ownership.ADOPTED if before else Ownership.OWNED
    claims = (claim_of(path, present=after is not None),)
    entry = LedgerEntry(key=Key("h", "path", path), ownership=ownership, attributes=after, claims=claims, run=RUN)
    return ChangeRecord(change=change, entry=entry, before=before)


def since(entries, text):
    """Change `entries` by what has happened to a path after the run."""
    event, path = text.split()
    entry = entries.get(Key("h", "path", path)) or record(f"+ {path}").entry
    if event == "shared":
        entry = replace(entry, claims=(*entry.claims, replace(entry.claims[0], stack="other")))
    if event.startswith("found"):
        claims = (replace(entry.claims[0], order=4_000_000 if event == "found" else 2_000_000),)
        entry = replace(entry, ownership=Ownership.OBSERVED, claims=claims)
    entries[entry.key] = replace(entry, run={"later": LATER, "undone": EARLIER, "shared": RUN}.get(event, ""))


DECISIONS = {
    "the run is reversed": ("+ /a, ~ /b, - /c", "", "return /c, restore /b, remove /a", ""),
    "the first change counts": ("+ /a, ~ /a", "", "remove /a", ""),
    "what came and went needs nothing": ("+ /a, - /a", "", "release /a", ""),
    "what is undone already is left out": ("~ /a, ~ /b", "undone /a", "restore /b", ""),
    "what the run has only found is forgotten": ("+ /a", "found /b", "remove /a, release /b", ""),
    "what an earlier run has found is not": ("+ /a", "found-before /b", "remove /a", ""),
    "a later run's change stays": ("~ /a, ~ /b", "later /a", "restore /b, keep /a", "/a"),
    "a later run's file keeps its directory": ("+ /d", "later /d/f", "keep /d", "/d"),
    "another stack keeps what it shares": ("+ /a", "shared /a", "keep /a", "/a"),
    "another stack does not keep a change": ("~ /a", "shared /a", "restore /a", ""),
    "a command keeps what it names": ("+ /key, + /b, ! /key", "", "remove /b, keep /key", "/key c"),
    "a command keeps nothing that follows it": ("! /key, + /key", "", "remove /key", "c"),
    "a command keeps no change of an older file": ("~ /conf, ! /conf", "", "restore /conf", "c"),
}


@pytest.mark.parametrize(("run", "afterwards", "steps", "left"), DECISIONS.values(), ids=DECISIONS)
def test_the_steps_of_an_undo(tmp_path, run, afterwards, steps, left):
    records = [record(text) for text in run.split(", ")]
    entries = {each.entry.key: each.entry for each in records if each.entry.key.kind != ACTION}
    if afterwards:
        since(entries, afterwards)
    undo = RunUndo(ledger_at(tmp_path / "ledger.db"), RUN, records)
    decided = undo.decide("h", entries, lambda *_: UndoRule(remove=True, restore=True), with_data=False)
    assert (
        ", ".join(f"{'return' if each.returns else each.disposition} {each.key.identity}" for each in decided) == steps
    )
    assert " ".join(each.key.identity for each in not_undone([*decided, *undo.actions.in_scope("h")])) == left


@pytest.mark.parametrize(
    ("reason", "quote", "plain", "of_a_secret"),
    [
        ("it is not empty", "key.pem", "it is not empty: key.pem", "it is not empty"),
        ("", "no user ann", "no user ann", "(hidden: it may contain a secret)"),
        ("cannot be undone: its owner", "", "cannot be undone: its owner", "cannot be undone: its owner"),
    ],
)
def test_only_what_a_host_quotes_is_hidden(reason, quote, plain, of_a_secret):
    def shown(*, secret):
        removal = Removal(
            entry=record("+ /a").entry, claims=(claim_of("t", secret=secret),), disposition=Disposition.KEEP
        )
        return RemovalAnswer(Status.LEFT, reason, quote=quote).worded_for(removal).reason

    assert (shown(secret=False), shown(secret=True)) == (plain, of_a_secret)
