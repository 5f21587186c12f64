"""Whole installs: atomic, parallel, from repositories, and from servers that misbehave."""

from __future__ import annotations

import json
import os
import shutil
import threading
from typing import TYPE_CHECKING

import pytest
from galaxy_site import make_collection
from install_project import InProcess, make_role, role_archive
from tls_site import TlsSite, certificate, serving
from waiting import PATIENCE

from pyplay.galaxy.metadata import list_files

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


@pytest.mark.long
@pytest.mark.parametrize("fault", ["missing", "hand-made", "link"])
def test_a_role_that_fails_leaves_the_collections_as_they_were(project: InProcess, fault: str) -> None:
    project("acme.app:1.0.0")
    project.galaxy.add("acme.new", "1.0.0")
    project.require("collections: [acme.app, acme.new]\nroles: [acme.web]")
    other = make_role(project.root / ".ansible/roles/other", "mine")
    if fault == "missing":
        project.galaxy.roles.clear()
    elif fault == "link":
        other.with_name("acme.web").symlink_to(other)
    else:
        other.rename(other.with_name("acme.web"))
    project(*FILE, "--force" if fault == "link" else "--upgrade", code=1)
    assert (project.version("acme.app"), project.version("acme.new")) == ("1.0.0", "")


@pytest.mark.long
def test_roles_are_downloaded_concurrently(project: InProcess) -> None:
    project.galaxy.barriers["/files/web"] = threading.Barrier(2, timeout=PATIENCE)
    project.require("roles: ['acme.web,1.0.0,old', acme.web]\ncollections: [acme.app]")
    project(*FILE, "-p", "both")


def test_the_requirements_of_a_role_are_installed(project: InProcess) -> None:
    role = make_role(project.root / "db", "db")
    (role / "meta").mkdir()
    (role / "meta/requirements.yml").write_text(f"- {{src: acme.web, version: 1.0.0}}\n- {{src: {role}, name: path}}")
    project("--role", "./db")
    assert [line.split()[1:3] for line in project("list").splitlines()] == [["acme.web", "1.0.0"], ["db", "-"]]


@pytest.mark.long
@pytest.mark.skipif(not shutil.which("hg"), reason="Mercurial is not installed")
def test_a_role_comes_from_mercurial(project: InProcess) -> None:
    make_role(project.root / "db", "db")
    project.run(["hg", "init", "db"])
    project.run(["hg", "--cwd", "db", "commit", "-Am", "one", "-u", "me"])
    project.require("- {src: ./db, scm: hg, version: default}")
    project(*FILE)
    assert "role db default hg+./db,default@commit:" in project.lock


@pytest.mark.long
def test_a_collection_may_depend_on_a_repository(project: InProcess) -> None:
    base = make_collection(project.root, "acme.base", "1.0.0", {"acme.app": "<2.0"})
    project.commit(base, "v1")
    project(str(make_collection(project.root, "acme.top", "1.0.0", {f"git+file://{base}": "v1"})))
    assert [project.version(f"acme.{name}") for name in ("top", "base", "app")] == ["1.0.0"] * 3


@pytest.mark.parity
@pytest.mark.full
def test_the_same_files_are_packed_as_by_ansible_galaxy(project: InProcess) -> None:
    oracle = os.environ.get("PYPLAY_ORACLE") or pytest.skip("PYPLAY_ORACLE names no directory of ansible-core")
    source = make_collection(project.root, "acme.own", "1.0.0")
    (source / "galaxy.yml").write_text((source / "galaxy.yml").read_text()[:-1] + ', "build_ignore": ["docs"]}')
    for name in ("docs/a", "r/docs/a", "r/galaxy.yml", "r/MANIFEST.json", "r/a.pyc", "r/.tox/a", "tests/output/a"):
        (source / name).parent.mkdir(parents=True, exist_ok=True)
        (source / name).touch()
    (source / "alias").symlink_to("r")
    project.run([f"{oracle}/ansible-galaxy", "collection", "build", str(source)])
    project("./acme-own-1.0.0.tar.gz", "-p", "theirs")
    project(str(source), "-p", "ours")
    assert list_files(project.root / "ours") == list_files(project.root / "theirs")
    project("verify", "-p", "ours")


def test_an_old_version_of_a_role_is_found_in_the_full_list(project: InProcess) -> None:
    with serving(TlsSite(None)) as site:
        site.json("/api/", '{"available_versions": {"v1": "v1/"}}')
        role = {"id": 7, "name": "web", "summary_fields": {"versions": [{"name": "9"}]}}
        site.json("/api/v1/roles/", json.dumps({"results": [role]}))
        site.json("/api/v1/roles/7/versions/", '{"results": [{"name": "9"}], "next": "/more"}')
        old = {"name": "1", "download_url": f"{project.galaxy.base}files/web1.0.0.tar.gz"}
        site.json("/more", json.dumps({"results": [old]}))
        project("--role", "acme.web,1", "-s", site.base)


@pytest.mark.parametrize("secure", [True, False])
def test_a_link_of_a_galaxy_server_leaks_no_token_and_keeps_to_https(project: InProcess, *, secure: bool) -> None:
    cert, key = certificate(project.root)
    project.environ["SSL_CERT_FILE"] = str(cert)
    with serving(TlsSite(cert, key)) as site, serving(TlsSite(cert if secure else None, key)) as other:
        settings = f"[galaxy]\nserver_list = one\n[galaxy_server.one]\nurl = {site.base}\ntoken = secret\n"
        (project.root / "ansible.cfg").write_text(settings)
        site.json("/api/", '{"available_versions": {"v3": "v3/"}}')
        site.json("/api/v3/collections/acme/app/versions/", json.dumps({"data": [], "links": {"next": other.base}}))
        project("acme.app", code=1)
    assert [each.headers.get("Authorization") for each in other.asked] == ([None] if secure else [])


@pytest.mark.parametrize("answer", ["{}", '{"data": null}', "[]"])
def test_an_answer_without_a_list_is_no_reason_to_ask_the_next_server(project: InProcess, answer: str) -> None:
    project.galaxy.add("acme.new", "1.0.0")
    with serving(TlsSite(None)) as site:
        site.json("/api/", '{"available_versions": {"v3": "v3"}}')
        site.json("/api/v3/collections/acme/new/versions/", answer)
        (project.root / "pyplay.yml").write_text(f"sources: [direct: '{site.base}', direct]")
        assert "did not return a list" in project("acme.new", code=1)
