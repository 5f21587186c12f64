"""Recorded edits in one directory run one at a time, and no other user can hold them up."""

from __future__ import annotations

import fcntl
import os
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from profiled import calls_of

from pyplay.remote.module_utils.resources import edit_lock

EditLock: Any = edit_lock.EditLock


def test_concurrent_edits_lose_nothing(tmp_path: Path) -> None:
    (count := tmp_path / "count").write_text("0")

    def edit(_: int) -> None:
        lock = EditLock(tmp_path)
        before = int(count.read_text())
        time.sleep(0.001)
        count.write_text(str(before + 1))
        lock.release()

    with ThreadPoolExecutor(6) as threads:
        list(threads.map(edit, range(30)))
    assert count.read_text() == "30"


def test_what_others_can_lock_delays_no_edit(tmp_path: Path) -> None:
    first = EditLock(tmp_path)
    path = Path(vars(first)["_path"])
    first.release()
    assert not path.exists()
    held = [os.open(tmp_path, os.O_RDONLY), os.open(path, os.O_CREAT)]
    os.fchmod(held[1], 0o666)
    for descriptor in held:
        fcntl.flock(descriptor, fcntl.LOCK_EX)
    with calls_of(EditLock._open) as attempts:
        EditLock(tmp_path).release()
    assert len(attempts) == 1
    path.unlink()
    for descriptor in held:
        os.close(descriptor)
