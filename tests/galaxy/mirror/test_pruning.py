"""`mirror prune` keeps what clients need."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
from install_project import InProcess, make_role, role_archive

from pyplay.galaxy.metadata import tree_hash
from pyplay.galaxy.mirror.history import Place
from pyplay.galaxy.mirror.retention import newest

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

BRANCHES = {"main": Place("main", 1), "0-f": Place("main", 2), "0-a": Place("main", 3), "0-9": Place("next", 1)}


@pytest.mark.parametrize(("versions", "keep", "kept"), [
    ("1.0.0 1.9.0 1.10.0", 2, "1.9.0 1.10.0"),
    ("0.9.0 1.0.0 2.0.0-beta1 2.0.0-beta2", 1, "1.0.0 2.0.0-beta2"),
    ("1.0.0 2.0.0-rc1 2.0.0", 2, "1.0.0 2.0.0"),
    ("1.0.0-a 1.0.0-b", 1, "1.0.0-b"),
    ("v1.1 v1.2 v2.0rc1", 1, "v1.2 v2.0rc1"),
    ("1.0 main 0-f 0-a 0-9", 1, "1.0 main 0-a 0-9"),
    ("0-111 0-222 stable", 1, "0-111 0-222 stable"),
])  # fmt: skip
def test_the_newest_versions(versions: str, keep: int, kept: str) -> None:
    assert newest(versions.split(), keep, BRANCHES) == set(kept.split())


@pytest.fixture
def project(tmp_path: Path) -> Iterator[InProcess]:
    project = InProcess(tmp_path)
    yield project
    project.galaxy.close()


def build(project: InProcess, wanted: str, *words: str) -> None:
    project.require(wanted)
    project.mirror("build", "site", "-r", "requirements.yml", "--no-lock", *words)


def listed(project: InProcess) -> list[str]:
    return [line.partition("/acme.")[2] for line in project.mirror("list", "site").splitlines()]


@pytest.mark.long
def test_dependencies_stay_and_a_dry_run_changes_nothing(project: InProcess) -> None:
    galaxy = project.galaxy
    galaxy.add("acme.app", "1.0.0", {"acme.lib": ">=1.0.0,<3.0.0", "acme.mid": "*"})
    galaxy.add("acme.mid", "1.0.0", {"acme.lib": "!=2.0.0"})
    galaxy.add_role("acme.web", "1.0.0", role_archive(galaxy.root, "web", "[{role: acme.base, version: 1.0.0}]"))
    for version in ("0.1.0", "1.0.0", "2.0.0", "3.0.0"):
        galaxy.add("acme.lib", version)
        galaxy.add_role("acme.base", version, role_archive(galaxy.root, f"base{version}"))
        build(project, f"collections: ['acme.lib:{version}']\nroles: [{{name: acme.base, version: {version}}}]")
    build(project, "collections: [acme.app]\nroles: [acme.web]")
    before = tree_hash(project.root / "site")
    preview = project.mirror("prune", "site", "--keep", "1", "--check")
    assert tree_hash(project.root / "site") == before
    assert "acme/lib 1.0.0: acme.app 1.0.0 needs it" in preview
    done = project.mirror("prune", "site", "--keep", "1")
    assert preview.replace("would remove", "removed").replace("Would remove", "Removed") == done
    assert "Removed 4 versions" in done
    assert listed(project) == [
        "app 1.0.0",
        "lib 1.0.0",
        "lib 3.0.0",
        "mid 1.0.0",
        "base 1.0.0",
        "base 3.0.0",
        "web 1.0.0",
    ]
    project.mirror("verify", "site")


@pytest.mark.long
def test_verify_finds_a_missing_dependency(project: InProcess) -> None:
    project.galaxy.add("acme.app", "1.0.0", {"acme.lib": "<2.0.0"})
    project.galaxy.add("acme.lib", "2.0.0")
    project.galaxy.add_role("acme.web", "1.0", role_archive(project.galaxy.root, "web", "[acme.base]"))
    build(project, "collections: [acme.app, acme.lib]\nroles: [acme.web]", "--no-deps")
    assert project.mirror("verify", "site", code=1).splitlines() == [
        "the collection acme.app 1.0.0 needs acme.lib <2.0.0, which the mirror does not have",
        "the role acme.web 1.0 needs acme.base, which the mirror does not have",
    ]


@pytest.mark.long
@pytest.mark.parametrize("then", ["nothing", "an older commit is mirrored from a lock", "the history is rewritten"])
def test_the_newest_commit_of_a_branch_stays_and_is_installed(project: InProcess, then: str) -> None:
    wanted, expected = "roles: [{src: git+./web, name: acme.web, version: main}]", "commit4"
    project.require(wanted)
    for number in range(5):
        project.commit(make_role(project.root / "web", f"commit{number}"), f"t{number}")
        if number == 1:
            project("-r", "requirements.yml", "-p", "elsewhere")
        else:
            build(project, wanted)
    if "lock" in then:
        project.mirror("build", "site", "-r", "requirements.yml")
    elif "rewritten" in then:
        project.run(["git", "-C", "web", "reset", "-q", "--hard", "t0"])
        project.commit(make_role(project.root / "web", expected := "rewritten"), "new")
        build(project, wanted)
    project.mirror("merge", "copy", "site")
    project.mirror("prune", "copy", "--keep", "1")
    assert len(list(project.root.glob("copy/**/*.tar.gz"))) == 2  # the other one is listed as `main`
    (project.root / "pyplay.yml").write_text("sources: [{filesystem_mirror: copy}]")
    project("--role", "acme.web", "-p", "got")
    assert expected in (project.root / "got/acme.web/tasks/main.yml").read_text()
