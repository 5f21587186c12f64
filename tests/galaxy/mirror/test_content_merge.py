"""Merging and pruning mirrors that hold roles and collections, beside providers."""

from __future__ import annotations

import json
import sys
from typing import TYPE_CHECKING

import pytest
from galaxy_site import make_collection
from install_project import Project, role_archive
from provider_zips import packed

from pyplay.galaxy.pack import pack_collection

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

URL = "https://mirror.example/p/"


@pytest.fixture
def project(tmp_path: Path) -> Iterator[Project]:
    made = Project(tmp_path)
    for version in ("1.0.0", "1.9.0", "1.10.0"):
        made.galaxy.add("acme.app", version)
    made.galaxy.add("acme.other", "2.0.0")
    made.galaxy.add_role("acme.web", "1.0", role_archive(made.galaxy.root, "web"))
    yield made
    made.galaxy.close()


def mirror(project: Project, *words: str, code: int = 0) -> str:
    return project.run([sys.executable, "-m", "pyplay", "mirror", *words], code)


def build(project: Project, root: str, wanted: str, *words: str) -> None:
    (project.root / "requirements.yml").write_text(wanted)
    mirror(project, "build", root, "-r", "requirements.yml", "--base-url", URL, *words)


def app(version: str) -> str:
    return f"collections: [{{name: acme.app, version: {version}}}]"


@pytest.mark.long
def test_merging_brings_all_kinds_together(project: Project) -> None:
    (project.root / "zips").mkdir()
    (project.root / "zips/terraform-provider-demo_1.0.0_linux_amd64.zip").write_bytes(packed("demo", "1.0.0"))
    build(project, "one", app("1.0.0"))
    build(project, "two", app("1.9.0") + "\nroles: [acme.web]\n", "--from", "zips", "--as", "example.com/acme")
    build(project, "three", "collections: [acme.other]")
    mirror(project, "merge", "one", "two", "three")
    lines = mirror(project, "list", "one").splitlines()
    assert lines == [
        "example.com/acme/demo 1.0.0 linux_amd64",
        "collection galaxy.ansible.com/acme.app 1.0.0",
        "collection galaxy.ansible.com/acme.app 1.9.0",
        "collection galaxy.ansible.com/acme.other 2.0.0",
        "role galaxy.ansible.com/acme.web 1.0",
    ]
    mirror(project, "verify", "one")
    galaxy = project.root / "one/content/api/v3/collections/acme/app/index.json"
    assert json.loads(galaxy.read_text())["highest_version"]["version"] == "1.9.0"
    assert mirror(project, "merge", "one", "two", "three") == ""


@pytest.mark.long
def test_a_damaged_mirror_is_not_merged(project: Project) -> None:
    build(project, "one", app("1.0.0"))
    build(project, "two", app("1.9.0"))
    next((project.root / "two/content").rglob("*.tar.gz")).write_bytes(b"x")
    assert "is damaged" in mirror(project, "merge", "one", "two", code=1)
    assert len(mirror(project, "list", "one").splitlines()) == 1


@pytest.mark.long
def test_other_content_under_a_published_version_is_not_merged(project: Project) -> None:
    build(project, "one", app("1.0.0"))
    project.galaxy.collections.clear()
    (project.galaxy.root / "other").mkdir()
    directory = make_collection(project.galaxy.root / "other", "acme.app", "1.0.0", text="changed\n")
    path = pack_collection(directory, project.galaxy.root / "files", force=True)
    project.galaxy.collections.append(project.galaxy.archive("acme.app", "1.0.0", path))
    build(project, "two", app("1.0.0"))
    assert "which is already published" in mirror(project, "merge", "one", "two", code=1)


@pytest.mark.long
def test_pruning_leaves_the_newest_of_all_kinds(project: Project) -> None:
    for version in ("1.0.0", "1.9.0", "1.10.0"):
        build(project, "one", app(version) + "\nroles: [acme.web]\n")
    mirror(project, "prune", "one", "--keep", "2")
    assert sorted(mirror(project, "list", "one").splitlines()) == [
        "collection galaxy.ansible.com/acme.app 1.10.0",
        "collection galaxy.ansible.com/acme.app 1.9.0",
        "role galaxy.ansible.com/acme.web 1.0",
    ]
    mirror(project, "verify", "one")
    versions = project.root / "one/content/api/v3/collections/acme/app/versions"
    assert sorted(path.name for path in versions.iterdir()) == ["1.10.0", "1.9.0", "index.json"]
    data = json.loads((versions / "index.json").read_text())
    assert [each["version"] for each in data["data"]] == ["1.10.0", "1.9.0"]
    assert len(list((project.root / "one/content/collections").rglob("*.tar.gz"))) == 2
