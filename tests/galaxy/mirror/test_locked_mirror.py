"""From requirements to a mirror, from the mirror to a lock, and from the lock to another mirror or an install."""

from __future__ import annotations

import os
import shutil
import sys
import zipfile
from typing import TYPE_CHECKING, Any

import pytest
from galaxy_site import make_collection
from install_project import COLLECTIONS, InProcess, make_role, role_archive
from provider_zips import packed
from tls_site import Answer, TlsSite, serving
from tls_sites import NGINX, served, served_by_nginx

from pyplay.galaxy.lock import read_lock
from pyplay.galaxy.metadata import tree_hash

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


def add_zips(project: InProcess, version: str, **files: str) -> None:
    for platform in ("linux_amd64", "darwin_arm64"):
        path = project.root / f"zips/terraform-provider-demo_{version}_{platform}.zip"
        path.parent.mkdir(exist_ok=True)
        path.write_bytes(packed("demo", version, platform, **files))


def mirror_provider(project: InProcess, version: str, mirror: str = "m", **files: str) -> None:
    add_zips(project, version, **files)
    project.mirror("build", mirror, "--from", "zips", "--as", "example.com/acme")
    project.require("providers: [{address: example.com/acme/demo, source: ./zips, platforms: linux_amd64}]")


def test_providers_are_locked_for_all_platforms_from_documents_alone(project: InProcess) -> None:
    mirror_provider(project, "1.0.0")
    for archive in (project.root / "m").rglob("*.zip"):
        archive.unlink()
    with served(project.root / "m", project.root) as (url, _, cert):
        project.environ["SSL_CERT_FILE"] = str(cert)
        project.mirror("lock", url, *FILE)
        lock = project.lock
        (project.root / "pyplay.lock").unlink()
        (project.root / "pyplay.yml").write_text(f"sources: [network_mirror: '{url}']")
        project(*FILE)
    project(*FILE)
    project(*FILE, "--locked")
    assert project.lock == lock
    entries = read_lock(project.root / "pyplay.lock").providers
    assert [(each.platform, len(each.hashes)) for each in entries] == [("darwin_arm64", 2), ("linux_amd64", 2)]


def test_a_build_keeps_to_the_locked_providers(project: InProcess) -> None:
    mirror_provider(project, "1.0.0")
    project.mirror("lock", "m", *FILE)
    mirror_provider(project, "2.0.0")
    assert "up to date" in project.mirror("lock", "m", *FILE)
    project.mirror("build", "copy", *FILE, "--frozen")
    assert project.mirror("list", "copy") == "example.com/acme/demo 1.0.0 darwin_arm64 linux_amd64\n"
    assert "added" not in project.mirror("build", "copy", *FILE)
    assert "2.0.0" in project.mirror("build", "copy", *FILE, "--upgrade")
    mirror_provider(project, "1.0.0", "evil", backdoor="x")
    for words in (("build", "new"), ("build", "evil"), ("lock", "evil")):
        assert "does not match the lock" in project.mirror(*words, *FILE, code=1)
    assert project.mirror("list", "new") == ""
    project.mirror("lock", "m", *FILE, "--upgrade")
    assert " 1.0.0 " not in project.lock


@pytest.mark.parametrize("change", ["versions: '>= 2'", "platforms: plan9_386", None])
def test_providers_that_disagree_with_the_lock_are_refused(project: InProcess, change: str | None) -> None:
    mirror_provider(project, "1.0.0")
    project.mirror("lock", "m", *FILE)
    project.require(f"providers: [{{address: example.com/acme/demo, {change}}}]" if change else "providers: []")
    assert "the lock" in project(*FILE, "--locked", code=1)
    assert "the lock" in project.mirror("build", "m", *FILE, "--frozen", code=1)


@pytest.mark.long
def test_with_a_lock_the_mirror_replaces_every_remote_source(project: InProcess) -> None:
    origin, files = project.root / "origin", f"{project.galaxy.base}files"
    project.galaxy.add("acme.url", "1.0.0")
    project.commit(make_collection(origin, "acme.git", "1.0.0", {"acme.app": "*"}), "v1")
    project.commit(make_role(origin / "db", "db"), "release/1")
    project.require(
        f"collections: ['git+file://{origin}/acme.git-1.0.0', '{files}/acme-url-1.0.0.tar.gz']\n"
        f"roles: ['git+file://{origin}/db,release/1', '{files}/web1.0.0.tar.gz,index,old', 'acme.web,,web']\n"
    )
    assert "added collection acme.app 2.0.0 (needed by acme.git)" in project.mirror("build", "m", *FILE)
    project.mirror("lock", "m", *FILE)
    shutil.rmtree(origin)
    assert "fetching" not in project.mirror("build", "m", *FILE)
    project.mirror("verify", "m")
    (project.root / "pyplay.yml").write_text("sources: [filesystem_mirror: m]")
    project(*FILE, "--frozen", "--offline")
    assert len(project("list").splitlines()) == 6


@pytest.mark.long
def test_a_mirror_is_not_its_own_source(project: InProcess) -> None:
    (project.root / "pyplay.yml").write_text("sources: [filesystem_mirror: m, direct]")
    for version in ("1.0.0", "2.0.0"):
        project.require(f"collections: ['acme.app:{version}']")
        assert f"added collection acme.app {version}" in project.mirror("build", "m", *FILE)


@pytest.mark.long
def test_a_build_resumes_the_download_of_a_collection(project: InProcess) -> None:
    body, tag = (project.galaxy.root / "files/acme-app-1.0.0.tar.gz").read_bytes(), {"ETag": '"1"'}
    with serving(TlsSite(None)) as site:
        answers = [Answer(body, headers=tag, cut=99), Answer(status=403), Answer(body, headers=tag)]
        site.answers["/acme-app-1.0.0.tar.gz"] = answers
        project.require(f"collections: ['{site.base}acme-app-1.0.0.tar.gz']")
        for code in (1, 0, 0):
            project.mirror("build", "m", *FILE, code=code)
    assert [each.headers.get("Range") for each in site.asked] == [None, "bytes=99-", "bytes=99-"]


@pytest.mark.parametrize("url", ["../app/acme-app-2.0.0.tar.gz", "/etc/passwd", "..", "a%00.tar.gz", "index.json"])
def test_hostile_urls_in_a_directory_are_errors(project: InProcess, url: str) -> None:
    project.require("collections: [acme.app]")
    project.mirror("build", "m", *FILE)
    (path,) = (project.root / "m").rglob("2.0.0.json")
    path.write_text(path.read_text().replace("acme-app-2.0.0.tar.gz", url))
    for words in (("verify", "m"), ("list", "m"), ("merge", "new", "m")):
        assert "has no archive in its directory" in project.mirror(*words, code=1)


@pytest.mark.long
def test_the_work_of_a_build_grows_linearly(project: InProcess) -> None:
    def lines_run(versions: int) -> int:
        for number in range(versions):
            add_zips(project, f"1.0.{number}")
        count, previous = 0, sys.gettrace()

        def trace(frame: Any, _event: str, _argument: Any) -> Any:
            nonlocal count
            if "pyplay/galaxy/mirror/" not in frame.f_code.co_filename:
                return None
            count += 1
            return trace

        sys.settrace(trace)
        try:
            project.mirror("build", f"m{versions}", *FILE)
        finally:
            sys.settrace(previous)
        return count

    project.require("providers: [{address: acme/demo, source: ./zips, platforms: all, newest: all}]")
    assert lines_run(10) * 4.1 > lines_run(40)


@pytest.mark.parity
@pytest.mark.full
@pytest.mark.skipif(NGINX is None, reason="nginx is not installed")
def test_ansible_galaxy_installs_real_collections_and_sees_new_versions(project: InProcess) -> None:
    oracle = os.environ.get("PYPLAY_ORACLE") or pytest.skip("PYPLAY_ORACLE names no directory of ansible-core")
    wheel = os.environ.get("PYPLAY_ANSIBLE_WHEEL") or pytest.skip("PYPLAY_ANSIBLE_WHEEL names no wheel of ansible")
    posix, root = "ansible_collections/ansible/posix/", project.root / "the mirror"
    with zipfile.ZipFile(wheel) as archive:
        archive.extractall(project.root, [name for name in archive.namelist() if name.startswith(posix)])
    root.mkdir()
    with served_by_nginx(root, project.root, "/") as (url, _, cert):
        project.environ["SSL_CERT_FILE"] = str(cert)
        install = [f"{oracle}/ansible-galaxy", "collection", "install", "--upgrade", "-s", f"{url}content/"]
        for version in ("1.0.0", "2.0.0"):
            project.require(f"collections: [./{posix}, 'acme.app:{version}']")
            assert f"-s {url}content/" in project.mirror("build", str(root), *FILE, "--base-url", url.rstrip("/"))
            output = project.run([*install, "ansible.posix", "acme.app"])
            assert "[WARNING]: ansible.posix" not in output
            assert project.version("acme.app") == version
        project("ansible.posix", "-p", "ours", "-s", f"{url}content/")
    assert (root / ".nginx.conf").read_text().startswith("location / {")
    assert tree_hash(project.root / "ours" / posix) == tree_hash(project.root / COLLECTIONS / "ansible/posix")
