"""Build the base image that all hosts share."""

from __future__ import annotations

import hashlib
import os
import shutil
import tempfile
import time
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay_lab.access import write_files
from pyplay_lab.hosts import names
from pyplay_lab.system import BASE, BUILD, FLEET, HOST_PACKAGES, HOSTS, KEY, LAB_DIR, LabError, discard, run, write
from pyplay_lab.units import kill, pids, spawn

if TYPE_CHECKING:
    import argparse

SUITE = os.environ.get("LAB_SUITE") or "bookworm"
SUITE_PACKAGES: dict[str, list[str]] = {"bookworm": [], "trixie": ["sudo-rs", "rust-coreutils"]}
IMAGE_PACKAGES = (
    "systemd systemd-sysv libpam-systemd dbus openssh-server sudo python3 python3-apt iproute2"
    " iputils-ping ca-certificates procps cron git unzip zip xz-utils bzip2 zstd acl rsync"
    " gnupg tzdata"
).split()
REPO_PACKAGES = "nginx-light tree hello jq curl cowsay".split()
FETCH_REPO = Path(__file__).with_name("fetch_repo.sh").read_text()
CUSTOMIZE = Path(__file__).with_name("customize.sh").read_text()


def require_image() -> None:
    if missing := [package for command, package in HOST_PACKAGES.items() if not shutil.which(command)]:
        raise LabError(f"missing on this machine: {' '.join(missing)}; run: lab build")
    if not (BASE / "etc/lab-recipe").exists():
        raise LabError(f"no base image in {LAB_DIR}; run: lab build")


def install_missing(packages: dict[str, str]) -> None:
    """Install on this machine the package of each command that it lacks."""
    if missing := sorted({p for c, p in packages.items() if not shutil.which(c)}):
        print(f"installing on this machine: {' '.join(missing)}")
        env = {**os.environ, "DEBIAN_FRONTEND": "noninteractive"}
        run("apt-get", "-qq", "update")
        run("apt-get", "-qq", "install", "--yes", "--no-install-recommends", *missing, env=env)


def cmd_build(_args: argparse.Namespace) -> None:
    if SUITE not in SUITE_PACKAGES:
        raise LabError(f"LAB_SUITE={SUITE}: choose {' or '.join(SUITE_PACKAGES)}")
    packages = [*IMAGE_PACKAGES, *SUITE_PACKAGES[SUITE]]
    start = time.monotonic()
    install_missing(HOST_PACKAGES)
    if not KEY.exists():
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "lab", "-f", KEY)
    pubkey = KEY.with_name("id_ed25519.pub").read_text().strip()
    recipe = repr((SUITE, packages, REPO_PACKAGES, FETCH_REPO, CUSTOMIZE, pubkey))
    digest = hashlib.sha256(recipe.encode()).hexdigest()
    stamp = BASE / "etc/lab-recipe"
    if stamp.exists() and stamp.read_text() == digest:
        print(f"base image is current: {BASE}")
        return
    if live := [n for n in [*names(), FLEET] if pids(n)]:
        raise LabError(f"the recipe changed but {' '.join(live)} use the old image; run: lab down; lab fleet down")
    discard(HOSTS)
    (LAB_DIR / "fleet.size").unlink(missing_ok=True)
    write_files()
    fresh = LAB_DIR / "base.new"
    discard(fresh)
    print(f"building the base image of Debian {SUITE} ...")
    log = LAB_DIR / "build.log"
    command = ["mmdebstrap", "--mode=root", "--variant=minbase", "--format=directory",
               f"--include={','.join(packages)}", "--skip=cleanup/apt/lists", f"--customize-hook={FETCH_REPO}",
               '--customize-hook=chroot "$1" sh -euc "$LAB_CUSTOMIZE"', SUITE, fresh]  # fmt: skip
    env = {"LAB_REPO_PACKAGES": " ".join(REPO_PACKAGES), "LAB_PUBKEY": pubkey, "LAB_CUSTOMIZE": CUSTOMIZE}
    try:
        if code := spawn(BUILD, 'exec "$@"', *command, log=log, **env).wait():
            raise LabError(f"mmdebstrap failed ({code}); see {log}")
        write(fresh / "etc/lab-recipe", digest)
        discard(BASE)
        fresh.rename(BASE)
    finally:
        kill(BUILD)
        discard(fresh)
    print(f"built {BASE} in {time.monotonic() - start:.0f} s")


def cmd_download(args: argparse.Namespace) -> None:
    """Download packages of the image's release, with those of their dependencies that the image lacks."""
    require_image()
    lists = LAB_DIR / "apt-lists"
    (lists / "partial").mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="lab-apt-") as cache:
        settings = {
            "Dir::Etc::sourcelist": BASE / "opt/debian.list",
            "Dir::Etc::sourceparts": "-",
            "Dir::State::lists": lists,
            "Dir::State::status": BASE / "var/lib/dpkg/status",
            "Dir::Cache": cache,
            "Debug::NoLocking": "1",
        }
        apt = ["apt-get", "-qq", *(f"-o{name}={value}" for name, value in settings.items())]
        Path(cache, "archives/partial").mkdir(parents=True)
        run(*apt, "update")
        run(*apt, "install", "--yes", "--download-only", "--no-install-recommends", "--no-upgrade", *args.packages)
        Path(args.directory).mkdir(parents=True, exist_ok=True)
        for package in Path(cache, "archives").glob("*.deb"):
            shutil.move(package, Path(args.directory, package.name))
