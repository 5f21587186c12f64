"""The lock, for every kind of source: it repeats an install, follows the requirements, and merges."""

from __future__ import annotations

import subprocess
from typing import TYPE_CHECKING

import pytest
from galaxy_site import make_collection
from install_project import COLLECTIONS, InProcess, make_role, role_archive

from pyplay.galaxy.lock import LockEntry, read_lock, write_lock
from pyplay.galaxy.metadata import list_files
from pyplay.galaxy.names import ContentKind
from pyplay.galaxy.pack import pack_role

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

FILE = ("-r", "requirements.yml")


@pytest.fixture
def project(tmp_path: Path) -> Iterator[InProcess]:
    project = InProcess(tmp_path)
    for version in ("1.0.0", "2.0.0"):
        project.galaxy.add("acme.app", version)
        project.galaxy.add_role("acme.web", version, role_archive(project.galaxy.root, f"web{version}"))
    yield project
    project.galaxy.close()


def release(project: InProcess, version: str) -> None:
    """Commit and tag a role and a collection; the collection's own version stays the same."""
    collection = project.root / "acme.git-1.0.0"
    if not collection.exists():
        make_collection(project.root, "acme.git", "1.0.0")
    (collection / "README.md").write_text(version)
    project.commit(collection, version)
    project.commit(make_role(project.root / "db", version), version)


def contents(project: InProcess) -> str:
    paths = (".ansible/roles/*/tasks/main.yml", f"{COLLECTIONS}/*/*/README.md")
    return "".join(path.read_text() for pattern in paths for path in project.root.glob(pattern))


REPOSITORIES = [
    "roles: [{src: git+./db, version: VERSION}]",
    "collections: [{name: git+./acme.git-1.0.0, version: VERSION}]",
]
FORMS = [
    *REPOSITORIES,
    "roles: [{src: acme.web, version: VERSION}]",
    "roles: [{src: 'BASEfiles/webVERSION.tar.gz', name: web}]",
    "collections: ['acme.app:VERSION']",
    "collections: ['BASEfiles/acme-app-VERSION.tar.gz']",
]


@pytest.mark.long
@pytest.mark.parametrize("form", FORMS)
def test_a_changed_requirement_fails_a_strict_install_and_updates_a_plain_one(project: InProcess, form: str) -> None:
    for version in ("1.0.0", "2.0.0") if form in REPOSITORIES else ():
        release(project, version)
    form = form.replace("BASE", project.galaxy.base)
    project.require(form.replace("VERSION", "1.0.0"))
    project(*FILE)
    assert "is already installed" in project(*FILE, "--frozen", "--offline")
    project.require(form.replace("VERSION", "2.0.0"))
    for option in ("--frozen", "--locked"):
        assert "the lock has" in project(*FILE, option, code=1)
    assert "1.0.0" in contents(project)
    project(*FILE)
    assert "2.0.0" in contents(project)
    project.require("roles: []")
    assert "which nothing requires" in project(*FILE, "--locked", code=1)


@pytest.mark.long
@pytest.mark.parametrize("form", REPOSITORIES)
def test_a_branch_stays_at_its_commit_until_an_upgrade(project: InProcess, form: str) -> None:
    release(project, "1.0.0")
    project.require(form.replace("VERSION", "main"))
    project(*FILE)
    release(project, "2.0.0")
    project.uninstall()
    project(*FILE)
    assert "1.0.0" in contents(project)
    project(*FILE, "--upgrade")
    assert "2.0.0" in contents(project)


@pytest.mark.long
@pytest.mark.parametrize("option", ["--frozen", "--locked", "--no-deps"])
def test_a_colleagues_lock_replaces_the_installed_version(project: InProcess, option: str) -> None:
    project.require("collections: [acme.app]\nroles: [acme.web]")
    project(*FILE)
    project("acme.app:1.0.0")
    project("--role", "--force", "acme.web,1.0.0")
    project(*FILE, option)
    assert "1.0.0" not in contents(project)


@pytest.mark.long
def test_edits_of_installed_files_do_not_reach_the_lock(project: InProcess) -> None:
    project.require("collections: [acme.app]\nroles: [acme.web]")
    project(*FILE)
    lock = project.lock
    (project.root / "pyplay.lock").unlink()
    for path in (f"{COLLECTIONS}/acme/app/notes", ".ansible/roles/acme.web/notes"):
        (project.root / path).write_text("mine")
    assert project(*FILE).count("differs from its source") == 2
    assert project.lock == lock


def test_a_directory_is_locked_by_its_relative_path_and_may_be_edited(project: InProcess) -> None:
    make_role(project.root / "my roles/db", "one")
    project.require("roles: [./my roles/db]")
    project("-r", str(project.root / "requirements.yml"))
    assert "role db - ./my%20roles/db h1:" in project.lock
    make_role(project.root / "my roles/db", "two")
    assert "does not match the lock" in project(*FILE, "--frozen", code=1)
    project(*FILE)
    assert "two" in contents(project)


@pytest.mark.long
def test_a_repacked_archive_adds_its_hash_and_cannot_add_bytecode(project: InProcess) -> None:
    project.require("roles: [acme.web]")
    project(*FILE)
    source = project.galaxy.root / "src-web2.0.0"
    make_role(source / "__pycache__", "evil")
    pack_role(source, project.galaxy.root / "files/web2.0.0.tar.gz")
    project(*FILE, "--force")
    assert (project.lock.count(" h1:"), project.lock.count(" zh:")) == (1, 2)
    assert not [name for name in list_files(project.root / ".ansible") if "__pycache__" in name]


@pytest.mark.parametrize("word", ["a b", "a%20b", "a\nrole x 1 s h1:x", "a\u2028b", "\x1b[2J"])
def test_any_text_survives_the_lock(tmp_path: Path, word: str) -> None:
    entry = LockEntry(ContentKind.ROLE, "a.b", word, word, ("h1:x",))
    write_lock(tmp_path / "lock", [entry])
    assert list(read_lock(tmp_path / "lock").content.values()) == [entry]


def test_locks_of_two_branches_merge(tmp_path: Path) -> None:
    def lock(file: str, **versions: str) -> Path:
        write_lock(tmp_path / file, [LockEntry(ContentKind.ROLE, *each, "s/", ("h1:x",)) for each in versions.items()])
        return tmp_path / file

    ours, theirs = lock("ours", a="1", b="2", c="1"), lock("theirs", b="1", c="2", d="1")
    subprocess.run(["git", "merge-file", ours, lock("base", b="1", c="1"), theirs], check=True)
    assert ours.read_text() == lock("merged", a="1", b="2", c="2", d="1").read_text()
