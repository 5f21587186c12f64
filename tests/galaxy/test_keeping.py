"""An install loses neither somebody's work nor the pins of another requirements file."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

import pytest
from install_project import COLLECTIONS, InProcess, role_archive

from pyplay.cli.commands import galaxy

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

PLACES = {"collections": f"{COLLECTIONS}/acme/app", "roles": ".ansible/roles/acme.app"}
FILE, UPGRADE = ("-r", "requirements.yml"), ("-r", "requirements.yml", "-U")


@pytest.fixture
def project(tmp_path: Path) -> Iterator[InProcess]:
    project = InProcess(tmp_path)
    for version in ("1.0.0", "2.0.0"):
        project.galaxy.add("acme.app", version, {"acme.lib": "*"})
        project.galaxy.add_role("acme.app", version, role_archive(project.galaxy.root, f"app{version}"))
    project.galaxy.add("acme.lib", "1.0.0")
    project.galaxy.add("acme.tool", "1.0.0")
    yield project
    project.galaxy.close()


def install_old_and_require_new(project: InProcess, kind: str, *words: str) -> Path:
    project.require(f"{kind}: [{{name: acme.app, version: 1.0.0}}]")
    project(*FILE, *words)
    project.require(f"{kind}: [{{name: acme.app, version: 2.0.0}}]")
    return project.root / PLACES[kind]


@pytest.mark.long
@pytest.mark.parametrize("kind", PLACES)
@pytest.mark.parametrize(
    ("work", "reason"), [("new.py", "has been edited"), ("MAIN", "has been edited"), (".git/HEAD", "is a git checkout")]
)
def test_work_is_kept_and_named_unless_forced(project: InProcess, kind: str, work: str, reason: str) -> None:
    directory = install_old_and_require_new(project, kind)
    path, lock = directory / work.replace("MAIN", "tasks/main.yml" if kind == "roles" else "README.md"), project.lock
    path.parent.mkdir(exist_ok=True)
    path.write_text("work")
    for words in (FILE, UPGRADE):
        assert f"{directory} already exists and {reason}" in project(*words, code=1)
    assert (path.read_text(), project.lock) == ("work", lock)
    assert f"replacing {directory}, which {reason}" in project(*FILE, "--force")
    assert not path.exists() or path.read_text() != "work"


@pytest.mark.long
@pytest.mark.parametrize("kind", PLACES)
@pytest.mark.parametrize("work", ["new.py", ".git/HEAD"])
def test_work_is_removed_only_by_force(project: InProcess, kind: str, work: str) -> None:
    path = install_old_and_require_new(project, kind) / work
    path.parent.mkdir(exist_ok=True)
    path.write_text("work")
    words = ["remove", "acme.app", *["--role"] * (kind == "roles")]
    assert "nothing was removed" in project(*words, code=1)
    assert path.read_text() == "work"
    project(*words, "--force")
    assert not path.exists()


@pytest.mark.long
@pytest.mark.parametrize("kind", PLACES)
def test_a_directory_of_somebody_else_is_kept(project: InProcess, kind: str) -> None:
    notes = project.root / PLACES[kind] / "notes"
    notes.parent.mkdir(parents=True)
    notes.write_text("mine")
    project.require(f"{kind}: [acme.app]")
    assert "was not installed by pyplay" in project(*FILE, code=1)
    assert notes.read_text() == "mine"


@pytest.mark.long
@pytest.mark.parametrize("edited", [False, True])
def test_a_role_without_a_recorded_hash_is_compared_with_its_source(project: InProcess, *, edited: bool) -> None:
    directory = install_old_and_require_new(project, "roles", "--no-lock")
    info = directory / "meta/.galaxy_install_info"
    info.write_text(re.sub(r"content_hash.*\n", "", info.read_text()))
    if edited:
        (directory / "notes").write_text("mine")
    project(*UPGRADE, code=int(edited))
    assert ("2.0.0" in info.read_text(), (directory / "notes").exists()) == (not edited, edited)


def pins(project: InProcess, lock: str = "pyplay.lock") -> list[str]:
    return re.findall(r"^collection (\S+ \S+)", (project.root / lock).read_text(), re.MULTILINE)


@pytest.mark.long
def test_requirements_files_share_a_lock(project: InProcess) -> None:
    project.require("collections: [{name: acme.app, version: 1.0.0}]")
    (project.root / "dev.yml").write_text("collections: [acme.tool]")
    project(*FILE)
    project.require("collections: [acme.app]")
    assert "kept the pins that requirements.yml may need" in project("-r", "dev.yml", "-U")
    assert pins(project) == ["acme.app 1.0.0", "acme.lib 1.0.0", "acme.tool 1.0.0"]
    for strict in ("--frozen", "--locked"):
        project.uninstall()
        project(*FILE, strict)
        assert [project.version(f"acme.{name}") for name in ("app", "lib", "tool")] == ["1.0.0", "1.0.0", ""]
    project.require("collections: [acme.lib]")
    project(*FILE, "-r", "dev.yml")
    assert (pins(project), project.version("acme.tool")) == (["acme.lib 1.0.0", "acme.tool 1.0.0"], "1.0.0")


@pytest.mark.long
def test_files_in_two_directories_have_a_lock_each(project: InProcess) -> None:
    project.require("collections: [acme.lib]")
    (project.root / "dev").mkdir()
    (project.root / "dev/requirements.yml").write_text("collections: [acme.tool]")
    project(*FILE, "-r", "dev/requirements.yml")
    assert (pins(project), pins(project, "dev/pyplay.lock")) == (["acme.lib 1.0.0"], ["acme.tool 1.0.0"])


@pytest.mark.long
@pytest.mark.parametrize("own", ["collections: [acme.app]", "roles: [acme.app]", "collections: ["])
def test_a_download_replaces_only_its_own_requirements_file(project: InProcess, own: str) -> None:
    for name in ("acme.lib", "acme.tool"):
        project._invoke(galaxy.command, ("collection", "download", name), 0)
    path = project.root / "collections/requirements.yml"
    assert "acme-tool-1.0.0.tar.gz" in path.read_text()
    path.write_text(own)
    assert "was not written by a download" in project._invoke(galaxy.command, ("collection", "download", "acme.lib"), 1)
    assert path.read_text() == own


@pytest.mark.long
def test_force_replaces_what_the_command_or_its_lock_names(project: InProcess) -> None:
    project.require("collections: [acme.app]")
    project(*FILE)
    notes = project.root / COLLECTIONS / "acme/lib/notes"
    for words, is_kept in (
        (("acme.app", "-f"), True),
        (("acme.app", "--force-with-deps"), False),
        ((*FILE, "-f"), False),
    ):
        notes.touch()
        project(*words)
        assert notes.exists() == is_kept


@pytest.mark.parametrize(
    ("kind", "source"), [("collections", "."), ("collections", ".."), ("roles", "."), ("roles", "inner")]
)
def test_not_even_force_replaces_the_source(project: InProcess, kind: str, source: str) -> None:
    directory = project.root / PLACES[kind]
    for place in ("tasks", "meta", "inner/tasks", "inner/meta"):
        (directory / place).mkdir(parents=True)
        (directory / place / "main.yml").write_text("")
    (directory / "galaxy.yml").write_text("{namespace: acme, name: app, version: 1.0.0, readme: R, authors: [a]}")
    path = (directory / source).resolve()
    project.require(f"roles: [{{src: {path}, name: acme.app}}]")
    words = FILE if kind == "roles" else (str(path),)
    assert "and so delete the source" in project(*words, "--force", code=1)
    assert (directory / "galaxy.yml").exists()


def test_a_broken_archive_is_called_by_its_name(project: InProcess) -> None:
    (project.root / "mine.tar.gz").write_bytes(b"\x1f\x8b\x08")
    assert "mine.tar.gz is not a complete tar archive" in project("./mine.tar.gz", code=1)
    assert "mine.tar.gz is not a complete tar archive" in project("--role", "./mine.tar.gz,,other", code=1)


@pytest.mark.long
def test_force_is_not_advised_if_it_was_given(project: InProcess) -> None:
    project("--role", "acme.app,1.0.0", "--no-lock")
    (project.root / "top/meta").mkdir(parents=True)
    (project.root / "top/meta/main.yml").write_text("dependencies: [{src: acme.app, version: 2.0.0}]")
    project.require("roles: [{src: ./top, name: top}]")
    output = project.run(project.words(*FILE, "--force", "--no-lock"), 1)
    assert "it is a dependency: use --force-with-deps" in output
