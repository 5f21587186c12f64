"""Every module that writes files, run by root in a directory whose owner swaps names for links at every moment.

The table names them all: a module that writes files and is not in it fails here.
"""

from __future__ import annotations

import ast
import os
import re
import shutil
import stat
import tarfile
import tempfile
import threading
import time
import zipfile
from dataclasses import dataclass, field
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from tests.support.attacker import NOBODY, SECRET, SWAP_ALL, attack, leaks

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from conftest import RunModule

REPOSITORY = Path(__file__).resolve().parents[2]
SECONDS = 1.5
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ9cZ0000000000000000000000000000000000000000000 c"
FILE, SUB = "mine|link|file", "sub|sublink|directory"


@dataclass(frozen=True, slots=True)
class Row:
    """A module's options (`@` is the attacker's directory, `%` root's, `#` a number that grows) and names to swap.

    `#2` is 0 or 1 in turn; `again` are options for further calls of each turn. `whole`: it replaces all content, even through a link.
    """

    module: str
    args: Mapping[str, Any]
    swaps: tuple[str, ...] = (FILE,)
    label: str = ""
    again: tuple[Mapping[str, Any], ...] = field(default=())
    whole: bool = False


ROWS = [
    Row(
        "acl",
        {"path": "@", "entry": "user:7#:rw", "state": "present", "recursive": True},
        (FILE, SUB),
        again=({"path": "@", "entry": "user:7#", "state": "absent", "recursive": True},),
    ),
    Row(
        "apt_repository",
        {"repo": "deb http://h/# s c", "filename": "@/mine.list", "update_cache": False},
        ("mine.list|link|file",),
        whole=True,
    ),
    Row("assemble", {"src": "%/parts", "dest": "@/mine", "backup": True}, whole=True),
    Row("authorized_key", {"path": "@/mine", "user": "nobody", "key": f"{KEY}#", "manage_dir": False}),
    Row(
        "authorized_key",
        {"path": "@/sub/mine", "user": "nobody", "key": f"{KEY}#", "manage_dir": False, "follow": True},
        (),
        "follow",
    ),
    Row("blockinfile", {"path": "@/mine", "block": "block #", "backup": True}),
    Row("copy", {"dest": "@/mine", "content": "content #", "mode": "0644", "backup": True}),
    Row(
        "copy",
        {"dest": "@", "src": "%/tree#2/", "remote_src": True, "owner": "65533", "mode": "0666"},
        (FILE, SUB),
        "tree",
    ),
    Row("copy", {"dest": "%/to#/", "src": "@/", "remote_src": True, "mode": "0644"}, (FILE, SUB), "tree read"),
    Row("cron", {"cron_file": "@/mine", "name": "n#", "job": "true", "user": "root", "backup": True}),
    Row(
        "file",
        {"path": "@/mine", "mode": "0666", "follow": False},
        again=({"path": "@/mine", "mode": "0640", "follow": False},),
    ),
    Row(
        "file",
        {"path": "@/mine", "owner": "65533", "follow": False},
        label="owner",
        again=({"path": "@/mine", "owner": "65534", "follow": False},),
    ),
    Row("file", {"path": "@/mine", "state": "touch", "follow": False}, label="touch"),
    Row(
        "file",
        {"path": "@", "state": "directory", "recurse": True, "owner": "65533", "follow": False},
        (FILE, SUB),
        "recurse",
        ({"path": "@", "state": "directory", "owner": "65534", "recurse": True, "follow": False},),
    ),
    Row(
        "file",
        {"path": "@/deep#/er/most", "state": "directory", "owner": "65534", "mode": "0777"},
        ("deep||new",),
        "parents",
    ),
    Row(
        "file",
        {"path": "@/sub", "state": "absent"},
        (SUB,),
        "absent",
        ({"path": "@/sub", "state": "directory", "follow": False, "owner": "65534"},),
    ),
    Row(
        "file", {"path": "@/mine", "state": "link", "src": "nowhere#", "force": True, "follow": False}, (FILE,), "link"
    ),
    Row("get_url", {"url": "file://%/parts/#2", "dest": "@/mine", "backup": True, "force": True}, whole=True),
    Row("known_hosts", {"path": "@/mine", "name": "h#", "key": f"h# {KEY}"}),
    Row("lineinfile", {"path": "@/mine", "regexp": "^line", "line": "line #", "backup": True}),
    Row(
        "mount",
        {"fstab": "@/mine", "path": "%/mnt#", "src": "none", "fstype": "tmpfs", "state": "present", "backup": True},
    ),
    Row(
        "patch",
        {"basedir": "@", "src": "%/diff", "remote_src": True},
        ("mine.o||temporary",),
        again=({"dest": "@/mine", "src": "%/diff", "remote_src": True, "state": "absent"},),
    ),
    Row("replace", {"path": "@/mine", "regexp": "$", "replace": "#", "backup": True}),
    Row("selinux", {"configfile": "@/mine", "state": "disabled"}),
    Row("sysctl", {"sysctl_file": "@/mine", "name": "x.y", "value": "#", "reload": False}),
    Row(
        "unarchive",
        {"dest": "@", "src": "%/tar#2", "remote_src": True, "owner": "65533", "mode": "0666"},
        (FILE, SUB),
        "tar",
    ),
    Row(
        "unarchive",
        {"dest": "@", "src": "%/zip#2", "remote_src": True, "owner": "65533", "mode": "0666"},
        (FILE, SUB),
        "zip",
    ),
    Row("uri", {"url": "http://localhost:PORT/parts/#2", "dest": "@/mine", "force": True}, whole=True),
    Row(
        "yum_repository",
        {"reposdir": "@", "name": "mine", "description": "d#", "baseurl": "http://h"},
        ("mine.repo|link|file",),
    ),
]

ELSEWHERE = {
    "apt": "writes /usr/sbin/policy-rc.d",
    "async_status": "removes a name",
    "deb822_repository": "writes below /etc/apt",
    "git": "a program writes the working directory; the archive goes through files.Replacement",
    "hostname": "writes the system's settings",
    "rpm_key": "a program writes its database; what is fetched is a temporary file of root",
    "tempfile": "makes a file or directory anew, never one that is there",
    "user": "home directories stay root's until they are whole; keys are made in a directory of root",
}
"""Modules that write but take no path that an attacker could redirect, with the reason."""

OURS = {
    "copies.backup",
    "copies.copy_with_attributes",
    "file_attributes.apply",
    "files.FileHandle",
    "links.replace_with_link",
    "parents.make_directories",
    "replacing.Replacement",
    "replacing.replace_content",
    "textfile.finish",
    "trees.Tree",
    "trees.remove",
    "urls.Download",
}
BY_PATH = {
    *(
        f"os.{name}"
        for name in ("chmod", "chown", "lchown", "rename", "replace", "symlink", "link", "mkdir", "makedirs")
    ),
    *(f"os.{name}" for name in ("utime", "truncate", "setxattr", "mknod", "mkfifo", "removedirs", "renames")),
    *(
        f"shutil.{name}"
        for name in ("move", "copy", "copy2", "copyfile", "copytree", "copystat", "copymode", "rmtree", "chown")
    ),
    *(f"tempfile.{name}" for name in ("mkstemp", "mkdtemp", "NamedTemporaryFile", "TemporaryDirectory")),
}
THROUGH_A_DESCRIPTOR = ("dir_fd", "descriptor_path", "temporary", "(handle.name", "(target.handle.name", "(descriptor")
REMOVING = {"os.unlink", "os.remove", "os.rmdir"}
ALLOWED = {
    ("modules/apt.py", "os.rename"): "within /usr/sbin, where only root writes",
    ("modules/cron.py", "tempfile.mkstemp"): "made anew, in a directory that has the sticky bit",
    ("modules/git.py", "shutil.move"): "refused if another user can write to either place or redirect it",
    ("modules/patch.py", "tempfile.mkstemp"): "made anew",
    ("modules/rpm_key.py", "tempfile.NamedTemporaryFile"): "made anew",
    ("modules/tempfile.py", "tempfile.mkdtemp"): "made anew",
    ("modules/tempfile.py", "tempfile.mkstemp"): "made anew",
    ("modules/unarchive.py", "tempfile.NamedTemporaryFile"): "made anew",
    ("modules/unarchive.py", "tempfile.mkstemp"): "made anew",
    ("modules/user.py", "shutil.copy2"): "into a home that nobody else may enter yet",
    ("modules/user.py", "shutil.copytree"): "into a home that nobody else may enter yet",
    ("modules/user.py", "shutil.rmtree"): "a directory that was made anew",
    ("modules/user.py", "tempfile.mkdtemp"): "made anew",
    ("src/pyplay/remote/async_job.py", "os.makedirs"): "the user's own directory; its files go through a descriptor",
    ("src/pyplay/remote/module_utils/scratch.py", "os.makedirs"): "remote_tmp, by default in the user's own home",
    ("src/pyplay/remote/module_utils/packaging/dnf4.py", "os.makedirs"): "download_dir, into which dnf writes by path",
    ("src/pyplay/remote/module_utils/undo/units.py", "os.makedirs"): "in /etc/systemd/system, where only root writes",
    ("src/pyplay/remote/module_utils/undo/units.py", "os.symlink"): "in /etc/systemd/system, where only root writes",
    ("modules/copy.py", "os.utime"): "a descriptor",
    ("src/pyplay/remote/keep_files.py", "open to write"): "made anew, in a new private directory",
    ("src/pyplay/remote/keep_files.py", "os.chmod"): "in a new private directory",
    ("src/pyplay/remote/keep_files.py", "os.makedirs"): "in a new private directory",
    ("src/pyplay/remote/child.py", "open to write"): "made anew, in the call's own directory",
    ("src/pyplay/remote/module_utils/resources/settings_files.py", "tempfile.NamedTemporaryFile"): "made anew",
    ("src/pyplay/remote/module_utils/examining/wrapper.py", "os.mkdir"): "made anew, in the call's own directory",
    (
        "src/pyplay/remote/module_utils/resources/sysctl.py",
        "open to write",
    ): "in /proc/sys, where nobody can put a link",
    ("src/pyplay/remote/module_utils/pinning.py", "os.lchown"): "in a tmpfs that only this mount namespace has",
    ("src/pyplay/remote/module_utils/staging.py", "os.utime"): "a descriptor",
    ("src/pyplay/remote/module_utils/undo/snapshots.py", "os.setxattr"): "a descriptor",
    ("src/pyplay/remote/module_utils/undo/snapshots.py", "os.utime"): "a descriptor",
    ("src/pyplay/remote/module_utils/copies.py", "os.utime"): "a descriptor",
    ("src/pyplay/remote/module_utils/urls.py", "tempfile.mkstemp"): "made anew",
    ("src/pyplay/remote/module_utils/scratch.py", "os.mkdir"): "made anew",
}
"""Calls in host-side code that write by path, with the reason why they cannot be redirected."""


def calls(path: Path) -> Iterator[tuple[str, ast.Call]]:
    """Yield the calls in a file with the names by which they are called."""
    for node in ast.walk(ast.parse(path.read_text())):
        if isinstance(node, ast.Call):
            name = ast.unparse(node.func)
            words = " ".join(ast.unparse(word) for word in [*node.args[1:], *(key.value for key in node.keywords)])
            if name == "open" and re.search(r"'[rbt]*[wax+]", words):
                name = "open to write"
            if name == "os.open" and "O_CREAT" in words and "O_NOFOLLOW" not in words:
                name = "open to write"
            yield name, node


def modules_that_write() -> set[str]:
    """Return the names of the modules whose own code changes files."""
    names = OURS | BY_PATH | REMOVING | {"open to write"}
    return {
        path.stem for path in (REPOSITORY / "modules").glob("*.py") if any(name in names for name, _ in calls(path))
    }


@pytest.mark.long
def test_the_table_names_every_module_that_writes() -> None:
    attacked = {row.module for row in ROWS}
    assert attacked & set(ELSEWHERE) == set()
    assert attacked | set(ELSEWHERE) == modules_that_write()


@pytest.mark.long
def test_code_for_hosts_changes_files_through_descriptors() -> None:
    found: set[tuple[str, str]] = set()
    remote = REPOSITORY / "src/pyplay/remote"
    base = {remote / "module_utils" / f"{name}.py" for name in ("file_attributes", "replacing", "trees", "xattrs")}
    for path in {
        *(REPOSITORY / "modules").glob("*.py"),
        *remote.glob("*.py"),
        *remote.glob("module_utils/**/*.py"),
    } - base:
        for name, node in calls(path):
            words = ast.unparse(node)
            through = any(sign in words for sign in THROUGH_A_DESCRIPTOR)
            if name in BY_PATH | {"open to write"} and not through:
                found.add((str(path.relative_to(REPOSITORY)), name))
    assert found == set(ALLOWED)


@pytest.fixture
def place() -> Iterator[Path]:
    """A directory that other users may enter, unlike pytest's."""
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder:
        Path(folder).chmod(0o755)
        yield Path(folder)


def prepare(place: Path) -> tuple[Path, Path, Path]:
    """Make root's files and the attacker's; return the victim, a directory of root's and the attacker's directory."""
    victim, hall, lair = place / "victim", place / "hall", place / "lair"
    victim.write_text(SECRET)
    victim.chmod(0o600)
    for folder in (hall, lair, lair / "sub", place / "parts", *(place / f"tree{n}/sub" for n in "01")):
        folder.mkdir(parents=True)
    (hall / "kept").write_text("kept")
    (place / "diff").write_text("--- mine\n+++ mine\n@@ -1,2 +1,2 @@\n-# mine\n+# patched\n [mine]\n")
    for number in "01":
        (place / "parts" / number).write_text(f"part {number}")
        for name in ("mine", "sub/mine", "sub/kept"):
            (place / f"tree{number}" / name).write_text(f"new {number}")
        with tarfile.open(place / f"tar{number}", "w") as tar, zipfile.ZipFile(place / f"zip{number}", "w") as bundle:
            for name in ("mine", "sub/mine", "sub/kept", "sub/more"):
                tar.add(place / f"parts/{number}", name)
                bundle.writestr(name, f"new {number}")
    for name in ("mine", "mine.repo", "mine.list", "sub/mine"):
        (lair / name).write_text("# mine\n[mine]\n")
    (lair / "link").symlink_to(victim)
    (lair / "sublink").symlink_to(hall)
    for base, directories, names in os.walk(lair):
        for path in [Path(base), *(Path(base, name) for name in directories + names)]:
            os.chown(path, NOBODY, NOBODY, follow_symlinks=False)
    return victim, hall, lair


@pytest.fixture
def port(place: Path) -> Iterator[str]:
    """The port of a web server that serves root's files."""
    handler = partial(QuietHandler, directory=str(place))
    with ThreadingHTTPServer(("localhost", 0), handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield str(server.server_port)
        server.shutdown()


class QuietHandler(SimpleHTTPRequestHandler):
    """Serves files and logs nothing."""

    def log_message(self, *about: object) -> None:
        """Write nothing."""


def options(args: Mapping[str, Any], place: Path, number: int, port: str) -> dict[str, Any]:
    """Return a row's options for a call."""

    def filled(value: Any) -> Any:
        if not isinstance(value, str):
            return value
        value = value.replace("#2", str(number % 2)).replace("#", str(number))
        return value.replace("@", str(place / "lair")).replace("%", str(place)).replace("PORT", port)

    return {key: filled(value) for key, value in args.items()}


def status_of(path: Path) -> tuple[int, int, int]:
    status = path.stat()
    return stat.S_IMODE(status.st_mode), status.st_uid, status.st_mtime_ns


@pytest.mark.long
@pytest.mark.gate_cases("acl", "file parents", "yum_repository")
@pytest.mark.skipif(os.geteuid() != 0, reason="needs root, whom an attacker wants to lead astray")
@pytest.mark.parametrize("row", ROWS, ids=lambda row: f"{row.module} {row.label}".strip())
def test_root_is_not_redirected(module: RunModule, place: Path, row: Row, port: str) -> None:
    """Root's private content never becomes readable by others, and their content never gets into root's files.

    A link that is followed (most do, as in Ansible) leads to the victim: it is edited then, as the task says.
    """
    program = {"acl": "setfacl", "patch": "patch"}.get(row.module)
    if program and not shutil.which(program):
        pytest.skip(f"{program} is not installed")
    victim, hall, lair = prepare(place)
    before = status_of(hall), status_of(hall / "kept")
    untouched = status_of(victim) if row.module == "file" else None
    done, end, number = 0, time.monotonic() + SECONDS, 0
    with attack(SWAP_ALL, lair, victim, hall, *row.swaps):
        while time.monotonic() < end or (not done and number < 200):  # the attacker makes many calls fail
            number += 1
            for args in (row.args, *row.again):
                done += not module(row.module, **options(args, place, number, port)).get("failed", False)
                status = victim.stat()
                assert (stat.S_IMODE(status.st_mode), status.st_uid) == (0o600, 0)
                text = victim.read_text()
                assert SECRET in text or (row.whole and "mine" not in text), "another file's content is in the victim"
                assert (status_of(hall), status_of(hall / "kept")) == before, "root's directory was changed"
                assert [path.name for path in hall.iterdir()] == ["kept"]
                assert (hall / "kept").read_text() == "kept"
            assert leaks(lair) == []
            if place.joinpath(f"to{number}").exists():
                assert not any(
                    SECRET in path.read_text()
                    for path in place.glob(f"to{number}/**/*")
                    if path.is_file() and not path.is_symlink()
                )
    if untouched:
        assert status_of(victim) == untouched
    assert done, module(row.module, **options(row.args, place, number, port)).get("msg")
