"""An undo takes a task back whole, or leaves it whole."""

import pytest
from ledger_rows import ledger_at

from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.ledger.resources.undo import UndoRule
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.removal.undo.run_undo import RunUndo

SIGNS = {"-": Disposition.REMOVE, "~": Disposition.RESTORE, "+": Disposition.RESTORE, "=": Disposition.KEEP}


def step(text: str) -> Removal:
    """Return the step for `SIGN KIND NAME TASK[/ITEM]`. A + brings back, and a = stays."""
    sign, kind, name, task = text.split()
    address, _, item = task.partition("/")
    claim = Claim(stack="s", host="h", address=address, item=item, order=0, module="file")
    entry = LedgerEntry(key=Key("h", kind, name), attributes={})
    rule = UndoRule(data=name.startswith("/home"))
    return Removal(entry=entry, claims=(claim,), disposition=SIGNS[sign], returns=sign == "+", rule=rule)


TABLE = {
    "a whole task goes": ("- archive /app#a t, - path /app/lib t", "/app#a /app/lib"),
    "half a release stays": ("= archive /app#a t, - path /app/lib t, ~ path /app/mode t", ""),
    "another task goes": ("= archive /app#a t, - path /conf u", "/conf"),
    "another item goes": ("= path /a t/1, - path /b t/2", "/b"),
    "the directory of what stays is kept": ("= path /a t, - path /d/b t, - path /d u", ""),
    "a directory that others use holds nothing up": ("= path /d t, - path /d/f t", "/d/f"),
    "an account goes without its data": ("= path /home/ann t, - user ann t", "ann"),
    "what was removed comes back": ("= path /a t, + path /b t", "/b"),
}


@pytest.mark.parametrize(("probed", "changing"), TABLE.values(), ids=TABLE)
def test_the_steps_that_are_made(tmp_path, probed, changing):
    undo = RunUndo(ledger_at(tmp_path / "ledger.db"), "run", [])
    steps = undo.after_probe([step(text) for text in probed.split(", ")], lambda _claims: {})
    assert " ".join(each.key.identity for each in steps if each.changes) == changing
