"""Roles and collections in a mirror: built, served, installed from by pyplay and by the real ansible-galaxy."""

from __future__ import annotations

import json
import os
import shutil
import sys
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
from install_project import COLLECTIONS, InProcess, role_archive
from tls_sites import NGINX, Site, served, served_by_nginx

from pyplay.galaxy.metadata import tree_hash

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from contextlib import AbstractContextManager

HOME = "content/collections/galaxy.ansible.com/acme"
WANTED = "collections: [acme.app]\nroles: [acme.web]\n"
SITES: list[Callable[[Path, Path], AbstractContextManager[Site]]] = [served]
if NGINX:
    SITES.append(served_by_nginx)


@pytest.fixture
def project(tmp_path: Path) -> Iterator[InProcess]:
    made = InProcess(tmp_path)
    made.galaxy.add("acme.base", "1.2.0")
    made.galaxy.add("acme.app", "1.0.0", {"acme.base": ">=1.0.0"})
    for name, needs in (("base", "[]"), ("web", "[{role: acme.base}]"), ("other", "[]")):
        made.galaxy.add_role(f"acme.{name}", "1.0", role_archive(made.galaxy.root, name, needs))
    (made.root / "requirements.yml").write_text(WANTED)
    yield made
    made.galaxy.close()


def build(project: InProcess, *words: str, code: int = 0) -> str:
    return project.mirror("build", "m", "-r", "requirements.yml", *words, code=code)


def offline(project: InProcess, sources: str) -> None:
    """Close the Galaxy, and name `sources` in the project."""
    project.galaxy.close()
    (project.root / "pyplay.yml").write_text(f"sources:\n{sources}")


def listed(project: InProcess) -> list[str]:
    return sorted(" ".join(line.split()[:3]) for line in project("list").splitlines())


ALL = ["collection acme.app 1.0.0", "collection acme.base 1.2.0", "role acme.base 1.0", "role acme.web 1.0"]


@pytest.mark.long
def test_a_directory_is_a_source_without_any_server(project: InProcess) -> None:
    build(project)
    offline(project, "  - filesystem_mirror: m\n")
    project("-r", "requirements.yml")
    assert listed(project) == ALL
    lock = (project.root / "pyplay.lock").read_text()
    assert "file://" in lock
    shutil.rmtree(project.root / ".ansible")
    project("-r", "requirements.yml", "--frozen")
    assert listed(project) == ALL


@pytest.mark.long
@pytest.mark.parametrize("site", SITES)
def test_a_web_site_is_a_source(
    project: InProcess, tmp_path: Path, site: Callable[[Path, Path], AbstractContextManager[Site]]
) -> None:
    build(project)
    tmp_path.chmod(0o755)
    with site(project.root / "m", tmp_path) as (url, _, cert):
        offline(project, f"  - network_mirror: {url}\n")
        project.environ["SSL_CERT_FILE"] = str(cert)
        project("-r", "requirements.yml")
    assert listed(project) == ALL


@pytest.mark.long
def test_building_again_downloads_nothing_and_keeps_what_is_there(project: InProcess) -> None:
    assert "added collection acme.app 1.0.0" in build(project)
    before = {path: path.read_bytes() for path in (project.root / "m").rglob("*") if path.is_file()}
    project.galaxy.requests.clear()
    assert "added" not in build(project)
    assert not [path for path, _ in project.galaxy.requests if path.endswith(".tar.gz")]
    assert before == {path: path.read_bytes() for path in (project.root / "m").rglob("*") if path.is_file()}
    project.galaxy.add("acme.app", "1.1.0")
    build(project)
    index = json.loads((project.root / "m" / HOME / "app/index.json").read_text())
    assert index == {"versions": {"1.0.0": {}, "1.1.0": {}}}


@pytest.mark.long
def test_a_changed_archive_under_a_published_version_is_refused(project: InProcess) -> None:
    build(project)
    archive = project.root / "m" / HOME / "app/acme-app-1.0.0.tar.gz"
    archive.write_bytes(archive.read_bytes() + b"x")
    assert "differs from" in build(project, code=1)
    words = [sys.executable, "-m", "pyplay", "mirror", "verify", "m"]
    assert "does not match" in project.run(words, 1)


@pytest.mark.long
def test_the_first_source_with_the_content_wins_and_a_failure_ends_the_search(project: InProcess) -> None:
    build(project)
    project.galaxy.add("acme.app", "2.0.0")
    sources = project.root / "pyplay.yml"
    sources.write_text("sources: [{filesystem_mirror: m}, direct]\n")
    project("acme.app")
    assert project.version("acme.app") == "1.0.0"  # the mirror has it, if in an older version
    project("--role", "acme.other")  # the mirror does not have it
    (project.root / "m" / HOME / "base/index.json").write_text("{")
    shutil.rmtree(project.root / ".ansible")
    assert "cannot be read" in project("acme.base", code=1)
    sources.write_text("sources: [{filesystem_mirror: m, on_error: next}, direct]\n")
    assert "trying the next source" in project("acme.base")
    sources.write_text("sources: [{filesystem_mirror: m, exclude: acme.app}, direct]\n")
    project("--upgrade", "acme.app")
    assert project.version("acme.app") == "2.0.0"
    sources.write_text("sources: [{direct: null, include: ['other.*']}]\n")
    assert "no source is configured for it" in project("--upgrade", "acme.app", code=1)


@pytest.mark.long
@pytest.mark.parametrize(
    ("hashes", "said"),
    [
        (["h1:AAAA"], "does not match its listed checksum"),
        (["zh:" + "0" * 64], "does not match"),
        (["h9:x"], "unsupported hash schemes"),
        ([], "has no hashes"),
        (None, "has no hashes"),
    ],
)
def test_hashes_of_a_mirror_are_all_checked(project: InProcess, hashes: list[str] | None, said: str) -> None:
    build(project)
    path = project.root / "m" / HOME / "app/1.0.0.json"
    document = json.loads(path.read_text())
    entry = document["archives"]["any"]
    # A wrong hash takes the place of the right one of its scheme. The other scheme's right hash must not excuse it.
    right = {each.partition(":")[0]: each for each in entry["hashes"]}
    if hashes and (scheme := hashes[0].partition(":")[0]) in right:
        entry["hashes"] = list((right | {scheme: hashes[0]}).values())
    else:
        entry["hashes"] = hashes
    path.write_text(json.dumps(document))
    offline(project, "  - filesystem_mirror: m\n")
    assert said in project("acme.app", code=1)
    if not hashes:
        offline(project, "  - {filesystem_mirror: m, unverified: true}\n")
        project("acme.app")
        assert project.version("acme.app") == "1.0.0"


@pytest.mark.long
@pytest.mark.parametrize(
    "url", ["../../../../../../secret", "file:///etc/passwd", "https://example.com/x.tar.gz", "/etc/passwd"]
)
def test_an_archive_outside_of_the_directory_is_refused(project: InProcess, url: str) -> None:
    build(project)
    path = project.root / "m" / HOME / "base/1.2.0.json"
    document = json.loads(path.read_text())
    document["archives"]["any"]["url"] = url
    path.write_text(json.dumps(document))
    offline(project, "  - filesystem_mirror: m\n")
    said = project("acme.base", code=1)
    assert "is not below" in said or "points to" in said


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("sources: [{network_mirror: http://m.example.com/}]", "does not start with https://"),
        ("sources: [{mirror: x}]", "unknown key 'mirror'"),
        ("sources: [{}]", "has no location"),
        ("sources: [{filesystem_mirror: m, direct: x}]", "names filesystem_mirror and direct"),
        ("sources: [{direct: x, on_error: stop}]", "`on_error` cannot be 'stop'"),
        (
            "sources: [{direct: null, unverified: true}]",
            "`unverified` must be true or false, and applies only to mirrors",
        ),
        ("sources: direct", "`sources` is not a list"),
        ("source: []", "did you mean 'sources'"),
        ("[]", "must be a mapping with the key `sources`"),
        ("sources: [{filesystem_mirror: nowhere}]", "is not a directory"),
    ],
)
def test_errors_in_the_sources_have_a_location(project: InProcess, text: str, said: str) -> None:
    (project.root / "pyplay.yml").write_text(text + "\n")
    told = project.run(project.words("acme.app"), 1)
    assert said in told
    assert "pyplay.yml:1:" in told


def test_a_file_of_sources_that_everybody_may_write_is_refused(project: InProcess) -> None:
    path = project.root / "pyplay.yml"
    path.write_text("sources: [direct]\n")
    path.chmod(0o666)
    assert "world-writable" in project.run(project.words("acme.app"), 5)


@pytest.mark.parity
@pytest.mark.full
@pytest.mark.parametrize("site", SITES)
def test_ansible_galaxy_installs_from_the_mirror(
    project: InProcess, tmp_path: Path, site: Callable[[Path, Path], AbstractContextManager[Site]]
) -> None:
    oracle = os.environ.get("PYPLAY_ORACLE") or pytest.skip("PYPLAY_ORACLE names no directory of ansible-core")
    (project.root / "m").mkdir()
    tmp_path.chmod(0o755)
    with site(project.root / "m", tmp_path) as (url, _, cert):
        project.environ["SSL_CERT_FILE"] = str(cert)
        build(project, "--base-url", url)
        project.galaxy.close()
        galaxy = [str(Path(oracle) / "ansible-galaxy")]
        server = ["-s", f"{url}content/"]
        project.run([*galaxy, "collection", "install", "acme.app", "-p", "theirs", *server])
        project.run([*galaxy, "role", "install", "acme.web", "-p", "their_roles", *server])
        assert project.run([*galaxy, "role", "install", "acme.nothing", "-p", "their_roles", *server], 1)
    for name in ("app", "base"):
        assert (project.root / "theirs/ansible_collections/acme" / name / "MANIFEST.json").is_file()
    offline(project, "  - filesystem_mirror: m\n")
    project("-r", "requirements.yml")
    for name in ("web", "base"):
        leave_out = "meta/.galaxy_install_info"
        theirs = tree_hash(project.root / "their_roles" / f"acme.{name}", leave_out=leave_out)
        assert theirs == tree_hash(project.root / ".ansible/roles" / f"acme.{name}", leave_out=leave_out)
    for name in ("app", "base"):
        theirs = project.root / "theirs/ansible_collections/acme" / name
        assert tree_hash(theirs) == tree_hash(project.root / COLLECTIONS / "acme" / name)
