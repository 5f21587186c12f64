"""The lab's directory, and small wrappers around programs and files."""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path

LAB_DIR = Path(os.environ.get("LAB_DIR") or "/var/tmp/lab").absolute()
BASE, HOSTS, KEY = LAB_DIR / "base", LAB_DIR / "hosts", LAB_DIR / "id_ed25519"
HOST_PACKAGES = {  # command on the controller -> Debian package that brings it
    "mmdebstrap": "mmdebstrap",
    "systemd-nspawn": "systemd-container",
    "ip": "iproute2",
    "ssh-keygen": "openssh-client",
    "nsenter": "util-linux",
}
FLEET, PROXY, BUILD = "fleet", "fleet-proxy", "build"  # units besides the hosts


class LabError(Exception):
    """A failure the user can act on; shown as one line."""


def run(*argv: str | Path, **kwargs: object) -> str:
    """Run a command, return its stdout; on failure raise LabError with its last line."""
    command = [str(a) for a in argv]
    done = subprocess.run(command, text=True, capture_output=True, check=False, **kwargs)
    if done.returncode:
        lines = (done.stderr or done.stdout).strip().splitlines()
        raise LabError(f"{argv[0]} failed ({done.returncode}): {lines[-1] if lines else 'no output'}")
    return done.stdout


def discard(path: Path) -> None:
    """Remove a tree; refuse while anything is mounted beneath it."""
    if not path.exists():
        return
    mounts = [line.split()[1] for line in Path("/proc/self/mounts").read_text().splitlines()]
    if inside := [m for m in mounts if m == str(path) or m.startswith(f"{path}/")]:
        raise LabError(f"{inside[0]} is mounted inside {path}; umount it first")
    shutil.rmtree(path)


def write(path: Path, text: str, mode: int = 0o644) -> None:
    """Write a file as a whole: readers see the old text or the new, never a part."""
    path.parent.mkdir(parents=True, exist_ok=True)
    part = path.with_name(path.name + ".part")
    part.write_text(text)
    part.chmod(mode)
    part.rename(path)
