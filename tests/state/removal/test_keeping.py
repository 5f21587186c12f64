"""The rules by which an undo keeps a change. Each has a removal that it keeps, and a similar one that it lets go."""

import pytest
from ledger_rows import ledger_at

from pyplay.base.dataclass import replace
from pyplay.ledger.model import Claim, Key, LedgerEntry, Ownership, Transaction
from pyplay.ledger.resources.undo import UndoRule
from pyplay.ledger.writer import store_undo_data
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.removal.undo import undo_blockers

FILE, TREE = Key("h", "path", "/app/conf"), Key("h", "archive", "/app#2.tar")
CLAIM = Claim(stack="site", host="h", address="t", name="Task", module="mod")
OTHER_TASK = LedgerEntry(key=TREE, claims=(replace(CLAIM, address="u", name="Other"),))
USUAL = {
    "key": FILE,
    "run": "2",
    "ownership": Ownership.OWNED,
    "attributes": {"type": "file"},
    "claims": (CLAIM,),
    "arguments": {},
    "undo_data": {},
    "removal": {"disposition": Disposition.REMOVE},
    "beside": None,
    "facts": {},
}
RESTORED = {"disposition": Disposition.RESTORE, "former": {"type": "file"}, "reason": "the host's words"}
RETURNING = RESTORED | {"returns": True}
BACKUP = {"arguments": {"src": "/db", "remote_src": True}}

# The rule, a case that it keeps, its reason, and the difference with which it has no objection.
TABLE = [
    (
        undo_blockers.changed_by_later_run,
        {"run": "3"},
        "run 3 changed this resource later; undo that run first",
        {"run": "2"},
    ),
    (
        undo_blockers.shared_with_other_stack,
        {"claims": (CLAIM, replace(CLAIM, stack="base"))},
        "the stack base also manages it",
        {"ownership": Ownership.ADOPTED},
    ),
    (
        undo_blockers.cannot_be_made_again,
        {"attributes": None, "removal": RETURNING},
        "cannot be undone: mod does not support restoring it",
        {"facts": {"pruned": {FILE}}},
    ),
    (
        undo_blockers.cannot_be_made_again,
        {"attributes": None, "removal": RETURNING | {"rule": UndoRule(data=True)}, "facts": {"pruned": {FILE}}},
        "cannot be undone: its data is lost",
        {"removal": RETURNING | {"rule": UndoRule(data=True, restore=True)}},
    ),
    (
        undo_blockers.named_by_action,
        {"facts": {"named_by_actions": {FILE: OTHER_TASK}}},
        "the task 'Other' is not undone, and may need this resource",
        {"removal": RESTORED},
    ),
    (
        undo_blockers.tree_over_settings,
        {"key": TREE, "beside": (FILE, Disposition.RESTORE), "facts": {"overwritten": {FILE: OTHER_TASK}}},
        "cannot be undone: overwritten files were not backed up; apply the earlier version",
        {"beside": None},
    ),
    (
        undo_blockers.setting_in_overwritten_file,
        {"facts": {"overwritten": {FILE: OTHER_TASK}}},
        "cannot be undone: the task 'Other' overwrote the file with the previous value",
        {"facts": {}},
    ),
    (
        undo_blockers.content_not_saved,
        {"removal": RETURNING, "undo_data": {"loss": "its content", "content": False}},
        "the host's words",
        {"undo_data": {"loss": "its owner"}},
    ),
    (undo_blockers.files_not_saved, {"key": TREE, "removal": RESTORED}, "the host's words", {"key": FILE}),
    (
        undo_blockers.left_on_host,
        {"removal": {"disposition": Disposition.FORGET, "reason": "it has changed"}},
        "it has changed",
        {"removal": {"disposition": Disposition.FORGET, "gone": True}},
    ),
    (
        undo_blockers.link_to_broken_release,
        {"removal": RESTORED | {"former": {"target": "/v1"}}, "facts": {"lost_paths": {"h": {"/v1/main"}}}},
        "the link's previous target cannot be fully restored",
        {"facts": {"lost_paths": {"h": {"/v10/main"}}}},
    ),
    (
        undo_blockers.last_copy,
        BACKUP | {"facts": {"lost_paths": {"h": {"/db"}}}},
        "this may be the only remaining copy of the source file",
        {"arguments": {"src": "/db"}},
    ),
    (
        undo_blockers.last_copy,
        BACKUP | {"facts": {"before_command": {FILE}}},
        "this may be the only remaining copy of the source file",
        {"facts": {"before_command": {FILE}, "stacks": {Key("h", "path", "/db"): "site"}}},
    ),
    (
        undo_blockers.rest_of_task,
        {"beside": (TREE, Disposition.KEEP)},
        "none of this task's changes are undone, because archive /app#2.tar is not undone",
        {"beside": (TREE, Disposition.REMOVE)},
    ),
]


def reason_of(rule, ledger, case):
    case, transaction = USUAL | case, Transaction()
    arguments, transaction.blobs[arguments] = ledger.codec.arguments(case["arguments"], ())
    undo_data = store_undo_data(ledger.codec, case["undo_data"], (), transaction)
    ledger.write(transaction)
    entry = LedgerEntry(**{name: case[name] for name in ("key", "run", "ownership", "attributes", "claims")})
    claims, kept = (replace(CLAIM, arguments=arguments),), (undo_data,) if undo_data else ()
    removals = {entry.key: Removal(entry=entry, claims=claims, undo_digests=kept, **case["removal"])}
    if case["beside"]:
        key, disposition = case["beside"]
        removals[key] = Removal(entry=replace(entry, key=key), claims=claims, disposition=disposition)
    facts = undo_blockers.RunFacts(ledger=ledger, name="2", **{"stacks": {FILE: "site"}} | case["facts"])
    return rule(removals[entry.key], undo_blockers.Undo(facts, removals))


@pytest.mark.parametrize(("rule", "kept", "reason", "difference"), TABLE, ids=[row[0].__name__ for row in TABLE])
def test_a_rule_gives_its_reason(tmp_path, rule, kept, reason, difference):
    ledger = ledger_at(tmp_path / "ledger.db")
    assert reason_of(rule, ledger, kept) == reason
    assert reason_of(rule, ledger, kept | difference) is None


def test_each_rule_has_a_row():
    assert {row[0] for row in TABLE} == {
        *undo_blockers.BEFORE_PROBE,
        *undo_blockers.HOST_ANSWERS,
        *undo_blockers.AFTER_PROBE,
    }
