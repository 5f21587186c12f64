"""Upgrading one entry of the lock, and `install outdated`."""

import json
from contextlib import closing

import click
import pytest
from galaxy_site import make_collection
from install_project import InProcess, make_role, role_archive


@pytest.fixture
def project(tmp_path):
    """A locked project whose every entry has a newer version."""
    made = InProcess(tmp_path)
    with closing(made.galaxy) as galaxy:
        for name in ("acme.base", "acme.other"):
            galaxy.add(name, "1.0.0")
        galaxy.add("acme.web", "1.0.0", {"acme.base": "*"})
        galaxy.add_role("acme.db", "1.0.0", role_archive(galaxy.root, "one"))
        made.commit(make_role(made.root / "source", "a"), "v1")
        made.require(
            "collections: [acme.base, acme.web, {name: acme.other, version: '<2'}]\n"
            f"roles: [acme.db, {{name: own, src: 'git+file://{made.root}/source', version: main}}]"
        )
        made("-r", "requirements.yml")
        assert made("outdated", "-r", "requirements.yml").endswith("everything is up to date\n")
        for name, version in (("base", "2.0.0"), ("other", "1.1.0"), ("other", "2.0.0"), ("other", "3.0.0-rc1")):
            galaxy.add(f"acme.{name}", version)
        galaxy.add("acme.web", "2.0.0", {"acme.base": ">=2"})
        galaxy.add_role("acme.db", "1.1.0", role_archive(galaxy.root, "two"))
        made.commit(make_role(made.root / "source", "b"), "v2")
        yield made


@pytest.mark.long
def test_only_the_named_entries_and_what_they_need_are_upgraded(project):
    for name, expected in (
        ("acme.other", ["acme.other 1.1.0"]),
        ("acme.web", ["acme.base 2.0.0", "acme.web 2.0.0"]),
        ("own", ["own main"]),
        ("acme.db", ["acme.db 1.1.0"]),
    ):
        before = project.lock.splitlines()
        output = project("-r", "requirements.yml", "--upgrade", name)
        assert [" ".join(line.split()[1:3]) for line in project.lock.splitlines() if line not in before] == expected
        assert [line.partition(" ->")[0] for line in output.splitlines() if " -> " in line] == expected


@pytest.mark.long
def test_a_name_needs_upgrade_and_must_be_known(project):
    assert "neither required nor locked" in project("-r", "requirements.yml", "-U", "acme.wbe", code=1)
    with pytest.raises(click.UsageError, match="add --upgrade"):
        project("-r", "requirements.yml", "acme.web")


@pytest.mark.long
def test_outdated_lists_the_newer_versions(project):
    lock, lines = project.lock, project("outdated", "-r", "requirements.yml").splitlines()
    assert lines[-5:-1] == [
        "collection acme.base 1.0.0 -> 2.0.0",
        "collection acme.other 1.0.0 -> 1.1.0 (latest: 2.0.0)",
        "collection acme.web 1.0.0 -> 2.0.0",
        "role acme.db 1.0.0 -> 1.1.0",
    ]
    assert lines[-1].endswith(" -> " + project.run(["git", "-C", "source", "rev-parse", "HEAD"])[:12])
    assert (project.lock, project.version("acme.web")) == (lock, "1.0.0")
    installed = {row["name"]: row for row in json.loads(project("outdated", "--json", "--pre"))}
    assert (installed["acme.other"]["latest"], bool(installed["own"]["problem"])) == ("3.0.0-rc1", True)
    project.galaxy.failures["/api/v3/collections/acme/base/versions/"] = [403] * 9
    assert "acme.base 1.0.0: not checked" in project("outdated", code=1)


@pytest.mark.long
def test_a_locked_version_that_its_source_has_dropped_is_not_replaced_silently(project):
    lock, galaxy = project.lock, project.galaxy
    galaxy.collections[:] = [one for one in galaxy.collections if (one.name, one.version) != ("acme.other", "1.0.0")]
    project("-r", "requirements.yml")  # the installed copy will do
    project.uninstall()
    assert "acme.other 1.0.0 is locked, but its source does not have" in project("-r", "requirements.yml", code=1)
    assert project.lock == lock
    project("-r", "requirements.yml", "--upgrade", "acme.other")
    assert project.version("acme.other") == "1.1.0"


@pytest.mark.long
@pytest.mark.parametrize("requirement", ["{name: acme.base, version: '>=2'}", "{name: acme.web, version: '>=2'}"])
def test_a_dropped_version_that_the_requirements_exclude_is_replaced(project, requirement):
    galaxy = project.galaxy
    galaxy.collections[:] = [one for one in galaxy.collections if (one.name, one.version) != ("acme.base", "1.0.0")]
    project.uninstall()
    project.require(f"collections: [{requirement}]")
    project("-r", "requirements.yml")
    assert project.version("acme.base") == "2.0.0"


@pytest.mark.long
def test_breaking_the_dependency_of_an_installed_collection_is_a_warning(project):
    assert "warning" not in project("--upgrade", "acme.web")
    warning = "warning: acme.web 2.0.0 requires acme.base >=2, but 1.0.0 is now installed"
    assert warning in project("acme.base:1.0.0")


@pytest.mark.long
def test_outdated_takes_a_dependency_from_the_lock_if_no_server_has_it(project):
    private = make_collection(project.root / "private", "acme.private", "1.0.0")
    project.galaxy.add("acme.app", "1.0.0", {"acme.private": "*"})
    project.require(f"collections: [acme.app, '{private}']")
    project("-r", "requirements.yml")
    project.galaxy.add("acme.app", "1.1.0", {"acme.private": "*"})
    project.galaxy.add("acme.app", "2.0.0", {"acme.private": ">=2"})
    assert "acme.app 1.0.0 -> 1.1.0 (latest: 2.0.0)" in project("outdated", "-r", "requirements.yml")


@pytest.mark.long
def test_outdated_fails_if_the_requirements_cannot_be_resolved(project):
    project.require("collections: [acme.web, acme.missing]")
    assert "not checked: the collection acme.missing" in project("outdated", "-r", "requirements.yml", code=1)
