"""An apply that wakes from a suspension takes its locks again, and stops if the ledger has changed meanwhile."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import time
from typing import Any

import pytest
from ledger_rows import ledger_at
from waiting import shell_wait, wait_until

from pyplay.ledger import locks
from pyplay.ledger.errors import LockedError


def test_locks_are_retaken_after_a_suspension_unless_another_has_them(tmp_path: Any, monkeypatch: Any) -> None:
    ledger, real_time = ledger_at(tmp_path / "ledger.db"), time.time
    with locks.Locks(ledger, "apply") as ours, locks.Locks(ledger, "destroy") as theirs:
        ours.take(["a"])
        ledger.unlock(ours.holder.id)
        monkeypatch.setattr(time, "time", lambda: real_time() + 100)
        assert ours.retake_if_suspended()
        assert (ledger.locks(), ours.lost) == ({"a": ours.holder}, False)
        ledger.unlock(ours.holder.id)
        theirs.take(["a"])
        monkeypatch.setattr(time, "time", lambda: real_time() + 200)
        with pytest.raises(LockedError, match="destroy"):
            ours.retake_if_suspended()
    ledger.close()


@pytest.mark.long
@pytest.mark.gate_cases("conf-6")
@pytest.mark.parametrize(("other", "code"), [("unrelated", 0), ("conf", 6)])
def test_a_suspended_apply_checks_the_ledger_before_it_goes_on(pyplay: Any, other: str, code: int) -> None:
    def write(name: str, *tasks: Any) -> None:
        pyplay.write({name: json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})

    root = pyplay.root
    wait = {"shell": f"touch began; {shell_wait(root / 'go')}"}
    write("site.yml", wait, {"command": "touch after"}, {"copy": {"dest": "conf", "content": "ours"}})
    write("other.yml", {"copy": {"dest": other, "content": "theirs"}})
    argv = [sys.executable, "-m", "pyplay", "apply", "site.yml", "--auto-approve"]
    streams: dict[str, Any] = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    with subprocess.Popen(argv, cwd=root, env=pyplay.environ, start_new_session=True, text=True, **streams) as apply:
        assert wait_until((root / "began").exists)
        os.killpg(apply.pid, signal.SIGSTOP)
        try:
            long_enough = time.time() + 2
            assert pyplay("ledger", "unlock", pyplay("ledger", "unlock").out.split()[0]).code == 0
            assert pyplay("apply", "other.yml", "--auto-approve").code == 0
            (root / "go").touch()
            assert wait_until(lambda: time.time() > long_enough)
        finally:
            os.killpg(apply.pid, signal.SIGCONT)
        out = apply.communicate()[0]
    assert (apply.returncode, (root / "after").exists()) == (code, not code), out
    assert (root / "conf").read_text() == ("theirs" if code else "ours")
