"""The options for lockouts. `system/test_lab_fresh_logins.py` has real ones."""

PLAY = "[{hosts: localhost, gather_facts: false, tasks: [{copy: {dest: made, content: x}}]}]"


def test_an_undo_without_the_ledger_is_refused_before_any_change(pyplay):
    pyplay.write({"site.yml": PLAY})
    done = pyplay("apply", "site.yml", "--auto-approve", PYPLAY_LEDGER="never", PYPLAY_ON_LOCKOUT="undo")
    assert done.code == 5, done
    assert "--on-lockout undo needs the ledger" in done.err
    assert not (pyplay.root / "made").exists()
