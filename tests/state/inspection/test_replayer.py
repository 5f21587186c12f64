"""How repeating a task's call corrects what drift has read."""

from contextlib import closing
from types import SimpleNamespace

import pytest
from hosts import drive
from ledger_rows import FILE, ledger_at

from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.state.inspection.differences import ATTRIBUTES, Difference, Override
from pyplay.state.inspection.machine_state import MachineState
from pyplay.state.inspection.prober import WOULD_CHANGE
from pyplay.state.inspection.replayer import Replayer

LINE = Key("web1", "part", "/etc/app.conf#line")
RECORDED, FOUND = {"content": "a"}, {"content": "a b"}
OWNER = Difference("/etc/app.conf/x", ATTRIBUTES, "another owner")


@pytest.mark.parametrize(("key", "would_change", "expected"), [(LINE, False, RECORDED), (LINE, True, FOUND), (FILE, False, FOUND)])  # fmt: skip
def test_a_line_has_not_drifted_if_its_task_would_leave_it_alone(key, would_change, expected):
    async def probe(_):
        return {key.id: SimpleNamespace(changes=would_change)}

    claim = Claim(stack="s", host="h", address="a", module="ansible.builtin.lineinfile", watched=("content",))
    answer = MachineState("web1", observed={key: FOUND})
    prober = SimpleNamespace(probe=probe, has_probed=lambda _: False)
    replayer = Replayer(SimpleNamespace(arguments=lambda _: {}), {}, prober, answer)
    drive(replayer.ignore_unmanaged(LedgerEntry(key=key, attributes=RECORDED, claims=(claim,)), claim))
    assert answer.observed == {key: expected}


@pytest.mark.parametrize(("found", "is_drift"), [({OWNER}, False), ({OWNER._replace(value="a third owner")}, True)])
def test_only_the_recorded_differences_of_a_recursive_task_are_no_drift(tmp_path, found, is_drift):
    async def differences(_):
        return found

    with closing(ledger_at(tmp_path / "ledger.db")) as real:
        ledger = SimpleNamespace(codec=real.codec, arguments=lambda _: {"path": FILE.identity, "recurse": True})
        claim = Claim(stack="s", host="h", address="a", module="ansible.builtin.file")
        override = Override.text(real.codec, [OWNER])
        entry = LedgerEntry(key=FILE, attributes={"type": "directory"}, claims=(claim,), override=override)
        answer = MachineState("web1", unmet={FILE: WOULD_CHANGE})
        drive(Replayer(ledger, {FILE: entry}, SimpleNamespace(differences=differences), answer).check(entry, claim))
    assert (FILE in answer.unmet) == is_drift
