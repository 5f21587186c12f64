"""The hosts on disk: names, addresses, keys, and an overlay each over the base image."""

from __future__ import annotations

import contextlib
import functools
import os
import shutil
import uuid
from pathlib import Path

from pyplay_lab.system import HOSTS, LAB_DIR, LabError, discard, run, write
from pyplay_lab.units import leader

BRIDGE, SUBNET, MAC = "lab0", "198.18.0", "02:1a:b0:00:00"
FLEET_PORT, PROXY_PORT = 2222, 2223


def names() -> list[str]:
    """Every defined host, in order of its index."""
    found = [d.name for d in HOSTS.iterdir() if (d / "index").exists()] if HOSTS.is_dir() else []
    return sorted(found, key=index)


def index(name: str) -> int:
    return int((HOSTS / name / "index").read_text())


def address(name: str) -> str:
    return f"{SUBNET}.{10 + index(name)}"


def known(name: str) -> str:
    if name not in names():
        raise LabError(f"no host {name}; there are: {' '.join(names()) or 'none (run: lab up N)'}")
    return name


def running(name: str) -> str:
    if leader(known(name)) is None:
        raise LabError(f"{name} is off; run: lab up {len(names())}, or lab reset {name}")
    return name


@functools.cache
def pythons() -> Path | None:
    """The directory of pyenv's versions, if this machine has one."""
    root = os.environ.get("PYENV_ROOT") or Path.home() / ".pyenv"
    if pyenv := shutil.which("pyenv"):
        with contextlib.suppress(LabError):
            root = run(pyenv, "root").strip()
    versions = Path(root, "versions")
    return versions.resolve() if versions.is_dir() else None


def define(name: str, number: int | None, files: dict[str, str]) -> None:
    """Lay out a new host: an empty overlay that holds only the host's identity."""
    host = HOSTS / name
    discard(host)
    upper = host / "upper"
    for part in (upper / "etc/ssh", host / "work", host / "root"):
        part.mkdir(parents=True)
    identity = {
        "etc/hostname": f"{name}\n",
        "etc/hosts": f"127.0.0.1 localhost\n127.0.1.1 {name}\n",
        "etc/machine-id": f"{uuid.uuid4().hex}\n",
        "etc/resolv.conf": "",
    }
    for path, text in (identity | files).items():
        write(upper / path, text)
    for kind in ("ed25519", "ecdsa"):  # no rsa: no client needs it, and it takes a second per host
        key = upper / f"etc/ssh/ssh_host_{kind}_key"
        run("ssh-keygen", "-q", "-t", kind, "-N", "", "-C", f"root@{name}", "-f", key)
    if versions := pythons():  # their run path names the controller's directory: link the libraries
        lib = upper / "usr/lib/x86_64-linux-gnu"
        lib.mkdir(parents=True)
        for library in versions.glob("*/lib/libpython*.so.*"):
            if library.parents[1].is_symlink():  # another name of a version, or one that the host cannot see
                continue
            (lib / library.name).symlink_to(Path("/opt/pythons") / library.relative_to(versions))
    if number is not None:
        write(host / "index", f"{number}\n")


def define_guest(name: str, number: int) -> None:
    net = f"MAC={MAC}:{10 + number:02x}\nADDRESS={SUBNET}.{10 + number}\nGATEWAY={SUBNET}.1\n"
    define(name, number, {"etc/lab-net": net})


def host_keys(name: str) -> list[str]:
    """The host's public keys, "type key" each."""
    files = sorted((HOSTS / name / "upper/etc/ssh").glob("ssh_host_*_key.pub"))
    return [" ".join(file.read_text().split()[:2]) for file in files]


def fleet_hosts() -> list[tuple[str, str]]:
    size = LAB_DIR / "fleet.size"
    count = int(size.read_text().split()[0]) if size.exists() else 0
    return [(f"fleet{i:04d}", f"127.1.{(i - 1) // 250}.{(i - 1) % 250 + 1}") for i in range(1, count + 1)]
