"""A *unit* is a group of processes in a cgroup of its own, through which it is found, frozen and killed."""

from __future__ import annotations

import contextlib
import hashlib
import os
import re
import signal
import subprocess
import time
from pathlib import Path

from pyplay_lab.system import LAB_DIR, LabError, run

CGROUP = f"lab-{hashlib.sha256(str(LAB_DIR).encode()).hexdigest()[:8]}"  # no other lab's processes
# First lines of every process the lab starts: join the cgroup by which it is found again.
JOIN_CGROUPS = 'for dir in $LAB_CGROUPS; do echo 0 > "$dir/cgroup.procs"; done\n'


def cgroups(unit: str) -> list[Path]:
    """The unit's directory in every cgroup hierarchy; the first one tracks its processes."""
    top = Path("/sys/fs/cgroup")
    if (top / "cgroup.controllers").exists():
        return [top / CGROUP / unit]
    trees = [d for d in sorted(top.iterdir()) if (d / "cgroup.procs").exists()]
    trees.sort(key=lambda d: d.name != "freezer")
    if not trees or trees[0].name != "freezer":
        raise LabError("no cgroup freezer under /sys/fs/cgroup; mount cgroup2 or the v1 freezer there")
    return [d / CGROUP / unit for d in trees if d.name != "cpuset"]


def pids(unit: str) -> list[int]:
    """Every process of the unit, the guest's own included."""
    found: list[int] = []
    for top, _, _ in os.walk(cgroups(unit)[0]):
        with contextlib.suppress(OSError):
            found += map(int, Path(top, "cgroup.procs").read_text().split())
    return found


def leader(unit: str) -> int | None:
    """The guest's PID 1 as seen from the controller."""
    for pid in pids(unit):
        with contextlib.suppress(OSError):
            if re.search(r"^NSpid:\s+\d+\s+1$", Path(f"/proc/{pid}/status").read_text(), re.MULTILINE):
                return pid
    return None


def freezer(unit: str) -> tuple[Path, str, str]:
    """The unit's freezer switch, and the words by which it freezes and thaws."""
    group = cgroups(unit)[0]
    if group.parts[-3] == "freezer":
        return group / "freezer.state", "FROZEN", "THAWED"
    return group / "cgroup.freeze", "1", "0"


def spawn(unit: str, script: str, *argv: str | Path, log: Path, **extra: str) -> subprocess.Popen[bytes]:
    """Start a shell script in the unit's cgroups and a private mount namespace."""
    groups = cgroups(unit)
    for group in groups:
        group.mkdir(parents=True, exist_ok=True)
    env = {**os.environ, **extra, "LAB_CGROUPS": " ".join(map(str, groups))}
    unified = Path("/sys/fs/cgroup/unified").exists() or Path("/sys/fs/cgroup/cgroup.controllers").exists()
    env["SYSTEMD_NSPAWN_UNIFIED_HIERARCHY"] = str(int(unified))  # cgroup v2 in the guest, if it can be
    command = ["unshare", "--mount", "--propagation", "private", "sh", "-euc", JOIN_CGROUPS + script, "lab"]
    with log.open("wb") as out:
        return subprocess.Popen(
            command + [str(a) for a in argv],
            cwd=LAB_DIR,
            env=env,
            stdin=subprocess.DEVNULL,
            stdout=out,
            stderr=out,
            start_new_session=True,
        )


def kill(unit: str) -> None:
    """Power off hard: SIGKILL to the unit's processes until none is left, then drop its cgroups."""
    deadline = time.monotonic() + 20
    while alive := pids(unit):
        for pid in alive:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        switch, _, thaw = freezer(unit)  # the v1 freezer holds even killed processes
        with contextlib.suppress(OSError):
            switch.write_text(thaw)
        if time.monotonic() > deadline:
            raise LabError(f"{unit}: processes {alive} survive SIGKILL; see ps -o pid,stat,wchan -p {alive[0]}")
        time.sleep(0.02)
    if Path("/sys/class/net", f"vb-{unit}").exists():  # the kernel may take seconds to drop the dead guest's link
        with contextlib.suppress(LabError):
            run("ip", "link", "delete", f"vb-{unit}")
    for group in cgroups(unit):
        for top, _, _ in os.walk(group, topdown=False):
            with contextlib.suppress(OSError):
                Path(top).rmdir()
        with contextlib.suppress(OSError):
            group.parent.rmdir()
