"""Programs that work by path (git, svn, rsync, useradd) cannot be led out of another user's directory.

Each is attacked by a wrapper that swaps a name just before the program starts, and by a process that swaps all the time.
"""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from tests.support.attacker import NOBODY, SWAP_ALL, attack

from pyplay.remote.module_utils.module import call
from pyplay.remote.module_utils.undo import revert

if TYPE_CHECKING:
    from collections.abc import Iterator

    from conftest import RunModule

MAY_MOUNT = bool(shutil.which("unshare")) and subprocess.run(["unshare", "-m", "true"], check=False).returncode == 0
pytestmark = pytest.mark.skipif(os.geteuid() != 0 or not MAY_MOUNT, reason="needs root, and mount namespaces")
SECONDS = 1.5
PROGRAMS = {"git": "git", "subversion": "svn", "synchronize": "rsync"}


@dataclass(frozen=True, slots=True)
class Site:
    """`lair` is the attacker's directory and `hall` is root's. Version N of the source has `sub/file` with N in it."""

    module: str
    place: Path
    lair: Path
    hall: Path

    def options(self, dest: Path, version: int, program: str = "") -> dict[str, Any]:
        """Return the options that bring `dest` to `version`."""
        if self.module == "synchronize":
            source = {"src": f"{self.place}/tree{version}/", "dest": f"{dest}/", "checksum": True, "owner": False}
            return source | {"_local_rsync_path": program or "rsync"}
        which = {"version": f"v{version}"} if self.module == "git" else {"revision": str(version)}
        return {"repo": f"file://{self.place}/repo", "dest": dest, "force": True, "executable": program or None} | which

    def swapping(self, word: str, path: Path, below: str = "") -> str:
        """Return a wrapper that, when called with `word`, first replaces `path` by a link into `hall`."""
        wrapper, swap = self.place / "wrapper", swap_command(path, self.hall / below)
        wrapper.write_text(f'#!/bin/sh\ncase "$*" in *{word}*) {swap};; esac\nexec {PROGRAMS[self.module]} "$@"\n')
        wrapper.chmod(0o755)
        return str(wrapper)


def swap_command(path: Path, target: Path) -> str:
    """Return the command that replaces `path` by the attacker's link, from outside the program's namespace."""
    return (
        f"nsenter -m -t {os.getpid()} sh -c 'mv {path} {path}.moved; ln -s {target} {path}; chown -h {NOBODY} {path}'"
    )


def content(directory: Path) -> dict[str, bytes | None]:
    return {str(path): path.read_bytes() if path.is_file() else None for path in directory.rglob("*")}


@pytest.fixture
def place() -> Iterator[Path]:
    """A directory that others may enter, with the attacker's `lair` and root's `hall`."""
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder:
        Path(folder).chmod(0o755)
        for name, owner in (("lair", NOBODY), ("hall", 0)):
            Path(folder, name).mkdir(0o755)
            os.chown(Path(folder, name), owner, owner)
        yield Path(folder)


@pytest.fixture(params=PROGRAMS)
def site(request: pytest.FixtureRequest, place: Path) -> Site:
    if not shutil.which(PROGRAMS[request.param]):
        pytest.skip(f"{PROGRAMS[request.param]} is not installed")
    write = "mkdir -p sub; echo $n >sub/file; ln -sfn sub link"
    commit = "git add .; git -c user.name=n -c user.email=n@n commit -qm $n; git tag v$n"
    script = {
        "git": f"git init -q repo; cd repo; for n in 1 2; do {write}; {commit}; done",
        "subversion": "svnadmin create repo; svn co -q file://$PWD/repo work; cd work; "
        f"for n in 1 2; do {write}; svn add -q --force .; svn ci -qm $n; done",
        "synchronize": f"for n in 1 2; do (mkdir tree$n; cd tree$n; {write}); done",
    }[request.param]
    subprocess.run(["sh", "-ec", script], cwd=place, check=True)
    return Site(request.param, place, place / "lair", place / "hall")


@pytest.mark.long
@pytest.mark.gate_cases("git-app", "git-new/app", "subversion-alias/app", "synchronize-.")
@pytest.mark.parametrize("dest", ["app", "new/app", "alias/app", "real/../app", "."])
def test_ordinary_work_in_a_users_directory_is_done(
    module: RunModule, site: Site, dest: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    (site.place / "config").write_text(f"[safe]\ndirectory = {site.lair}\n")
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", str(site.place / "config"))
    if dest != ".":
        (site.lair / "real").mkdir()
        (site.lair / "alias").symlink_to("real")
        if site.module != "synchronize":  # rsync 3.5 follows no link of another user
            os.lchown(site.lair / "alias", NOBODY, NOBODY)
    if (site.module, dest) == ("synchronize", "new/app"):
        (site.lair / "new").mkdir()
    options = site.options(site.lair / dest, 1) | ({"in_place": True} if site.module == "subversion" else {})
    assert "failed" not in module(site.module, **options)
    assert (site.lair / dest / "link/file").read_text() == "1\n"
    assert not list(site.lair.rglob(".pyplay-*"))
    os.chown(site.lair / dest / "sub", NOBODY, NOBODY)
    assert "failed" not in module(site.module, **site.options(site.lair / dest, 2))
    assert (site.lair / dest / "link/file").read_text() == "2\n"


@pytest.mark.long
@pytest.mark.parametrize("site", ["git"], indirect=True)
def test_a_separate_repository_is_made_in_a_users_directory(module: RunModule, site: Site) -> None:
    for version in (1, 2):
        options = site.options(site.lair / "app", version)
        assert "failed" not in module("git", **options, separate_git_dir=site.lair / "data")
        assert (site.lair / "app/sub/file").read_text() == f"{version}\n"
    assert sorted(path.name for path in site.lair.iterdir()) == ["app", "data"]
    assert (site.lair / "app/.git").read_text() == f"gitdir: {site.lair}/data\n"


@pytest.mark.long
@pytest.mark.parametrize("site", ["git"], indirect=True)
def test_a_separate_repository_that_a_user_has_moved_away_is_not_used(module: RunModule, site: Site) -> None:
    options: dict[str, Any] = {**site.options(site.lair / "app", 1), "separate_git_dir": site.lair / "data"}
    assert module("git", **options)["changed"]
    (site.lair / "data").rename(site.lair / "moved")
    assert "another user can put a link in its place" in module("git", **options)["msg"]


@pytest.mark.long
def test_a_users_directory_does_not_seem_to_belong_to_root(module: RunModule, site: Site) -> None:
    """Git would take it for a repository of root's, and run the programs in its settings."""
    wrapper, owners = site.place / "wrapper", site.place / "owners"
    wrapper.write_text(f'#!/bin/sh\nstat -c %u {site.lair} >>{owners}\nexec {PROGRAMS[site.module]} "$@"\n')
    wrapper.chmod(0o755)
    (site.lair / "above").mkdir()
    assert module(site.module, **site.options(site.lair / "above/app", 1, str(wrapper)))["changed"]
    assert set(owners.read_text().split()) == {str(NOBODY)}


@pytest.mark.long
def test_a_wrong_source_leaves_no_directory(module: RunModule, site: Site) -> None:
    options = site.options(site.lair / "app", 3)
    assert module(site.module, **options)["failed"]
    assert not list(site.lair.iterdir()) or site.module == "synchronize"


@pytest.mark.long
def test_a_planted_link_is_refused(module: RunModule, site: Site) -> None:
    (site.lair / "app").symlink_to(site.hall)
    os.lchown(site.lair / "app", NOBODY, NOBODY)
    assert "root does not follow the link" in module(site.module, **site.options(site.lair / "app/new", 1))["msg"]
    assert content(site.hall) == {}


@pytest.mark.parametrize("target", [".", "real/.."])
def test_a_link_back_to_its_own_directory_is_refused(module: RunModule, site: Site, target: str) -> None:
    """The program would write to that directory, so the link could be swapped after it was checked."""
    (site.lair / "real").mkdir()
    (site.lair / "app").symlink_to(target)
    os.lchown(site.lair / "app", NOBODY, NOBODY)
    assert "it leads back to" in module(site.module, **site.options(site.lair / "app", 1))["msg"]


@pytest.mark.long
def test_a_link_owned_by_root_is_followed(module: RunModule, site: Site) -> None:
    (site.lair / "app").symlink_to(site.hall)
    assert module(site.module, **site.options(site.lair / "app/new", 1))["changed"]
    assert (site.hall / "new/sub/file").read_text() == "1\n"


@pytest.mark.long
def test_the_destination_is_swapped_before_it_is_filled(module: RunModule, site: Site) -> None:
    word = {"git": "clone", "subversion": "checkout"}.get(site.module, "")
    module(site.module, **site.options(site.lair / "app", 1, site.swapping(word, site.lair / "app")))
    assert (site.lair / "app").is_symlink()
    assert content(site.hall) == {}


@pytest.mark.long
@pytest.mark.gate_cases("git-above", "git-above/app", "subversion-above/app", "synchronize-above/app/sub")
@pytest.mark.parametrize("swapped", ["above", "above/app", "above/app/sub"])
def test_a_directory_is_swapped_before_an_update(module: RunModule, site: Site, swapped: str) -> None:
    """The link leads to another checkout of root's."""
    dest = site.lair / "above/app"
    for each in (dest, site.hall / "above/app"):
        each.parent.mkdir()
        assert module(site.module, **site.options(each, 1))["changed"]
    for each in (dest.parent, dest / "sub"):
        os.chown(each, NOBODY, NOBODY)
    before, word = content(site.hall), {"git": "reset*|*checkout", "subversion": "switch"}.get(site.module, "")
    module(site.module, **site.options(dest, 2, site.swapping(word, site.lair / swapped, swapped)))
    assert (site.lair / f"{swapped}.moved").exists()
    assert content(site.hall) == before


@pytest.mark.long
@pytest.mark.full_cases("git")
def test_an_attacker_swaps_all_the_time(module: RunModule, site: Site) -> None:
    for each in (site.lair / "app", site.hall):
        assert module(site.module, **site.options(each, 1), **{"in_place": True} if site.module == "subversion" else {})
    before, end, number = content(site.hall), time.monotonic() + SECONDS, 0
    with attack(SWAP_ALL, site.lair, site.hall, site.hall, "app|link|directory"):
        while time.monotonic() < end or number < 10:
            number += 1
            module(site.module, **site.options(site.lair / "app", 1 + number % 2))
            assert content(site.hall) == before


@pytest.mark.long
@pytest.mark.skipif(not shutil.which("useradd"), reason="needs useradd")
@pytest.mark.parametrize("swaps", [False, True])
def test_a_home_is_not_made_through_a_swapped_directory(place: Path, *, swaps: bool) -> None:
    """The accounts are those of a copy of /etc, which only this test sees."""
    homes, wrapper = place / "lair/homes", place / "bin/useradd"
    homes.mkdir()
    wrapper.parent.mkdir()
    swap = swap_command(homes, place / "hall") if swaps else ""
    wrapper.write_text(f'#!/bin/sh\n{swap}\nexec {shutil.which("useradd")} -l "$@"\n')
    wrapper.chmod(0o755)
    script = Path(__file__).resolve().parents[2] / "modules/user.py"
    start = f"import runpy; runpy.run_path({str(script)!r}, run_name='__main__')"
    private = f"mkdir {place}/etc; cp -a /etc/passwd /etc/shadow /etc/group /etc/login.defs /etc/skel {place}/etc"
    done = subprocess.run(
        ["unshare", "-m", "sh", "-ec", f'{private}; mount --bind {place}/etc /etc; exec "$@"', "sh", sys.executable, "-c", start],
        input=json.dumps({"ANSIBLE_MODULE_ARGS": {"name": "pinned", "home": f"{homes}/pinned"}}),
        env={**os.environ, "PATH": f"{wrapper.parent}:{os.environ['PATH']}"},
        capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert "pinned:" in (place / "etc/passwd").read_text(), done
    assert content(place / "hall") == {}
    assert (place / ("lair/homes.moved" if swaps else "lair/homes") / "pinned").stat().st_uid != 0


@pytest.mark.long
@pytest.mark.parametrize("site", ["git"], indirect=True)
def test_a_checkout_is_swapped_while_its_removal_is_checked(
    module: RunModule, site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The link leads to a clean checkout, and git would run the program in its settings."""
    dest, wrapper = site.lair / "app", site.place / "bin/git"
    commit = [module("git", **site.options(each, 1))["after"] for each in (dest, site.hall / "app")].pop()
    (dest / "precious").touch()
    with (site.hall / "app/.git/config").open("a") as settings:
        settings.write(f"[core]\nfsmonitor = touch {site.place}/ran #\n")
    wrapper.parent.mkdir()
    swap = swap_command(dest, site.hall / "app")
    wrapper.write_text(f'#!/bin/sh\n[ "$1" = log ] && {swap}\nexec {shutil.which("git")} "$@"\n')
    wrapper.chmod(0o755)
    monkeypatch.setenv("PATH", f"{wrapper.parent}:{os.environ['PATH']}")
    item = {"kind": "checkout", "id": str(dest), "applied": {"commit": commit}, "kept": {}}
    [answer] = call(revert.run, revert.OPTIONS, {"items": [item]})["answers"]
    assert (site.lair / "app.moved/precious").exists()
    assert not (site.place / "ran").exists()
    assert "root does not follow the link" in answer["quote"]
