"""The commands of ansible-galaxy, run in a temporary home against a Galaxy on loopback."""

from __future__ import annotations

import json
import os
import re
import sys
from pathlib import Path
from typing import TYPE_CHECKING

import click
import pytest
from install_project import COLLECTIONS, Project, role_archive

from pyplay.cli.commands import galaxy

if TYPE_CHECKING:
    from collections.abc import Iterator


class Words:
    """Runs ansible-galaxy: either pyplay through a link, or the one of ansible-core."""

    def __init__(self, project: Project, program: Path) -> None:
        self.project, self.program = project, program

    def __call__(self, *words: str, code: int = 0) -> str:
        return self.project.run([str(self.program), *words], code)


@pytest.fixture
def project(tmp_path: Path) -> Iterator[Project]:
    made = Project(tmp_path)
    made.galaxy.add("acme.base", "1.2.0")
    made.galaxy.add("acme.app", "1.0.0", {"acme.base": ">=1.0.0"})
    made.galaxy.add_role("acme.web", "1.0", role_archive(made.galaxy.root, "web"))
    yield made
    made.galaxy.close()


@pytest.fixture
def ours(project: Project) -> Words:
    project.run([sys.executable, "-m", "pyplay", "links", "bin"])
    return Words(project, project.root / "bin/ansible-galaxy")


def theirs(project: Project) -> Words:
    oracle = os.environ.get("PYPLAY_ORACLE") or pytest.skip("PYPLAY_ORACLE names no directory of ansible-core")
    return Words(project, Path(oracle) / "ansible-galaxy")


@pytest.mark.long
@pytest.mark.full
def test_collections_are_installed_listed_and_verified(project: Project, ours: Words) -> None:
    said = ours("collection", "install", "acme.app")
    assert re.search(r"^acme.app:1.0.0 was installed successfully$", said, re.MULTILINE)
    assert re.search(r"^Installing 'acme.base:1.2.0' to '/", said, re.MULTILINE)
    root = str(project.root / COLLECTIONS)
    known = {"acme.app": {"version": "1.0.0"}, "acme.base": {"version": "1.2.0"}}
    assert json.loads(ours("collection", "list", "--format", "json")) == {root: known}
    ours("collection", "verify", "acme.app")
    (project.root / COLLECTIONS / "acme/app/README.md").write_text("x")
    assert "README.md was changed" in ours("collection", "verify", "acme.app", code=1)


@pytest.mark.long
@pytest.mark.full
def test_verify_compares_with_the_server(project: Project, ours: Words) -> None:
    ours("collection", "install", "acme.base")
    directory = project.root / COLLECTIONS / "acme/base"
    other = project.root / "other"
    ours("collection", "init", "acme.base", "--init-path", str(other))
    text = (other / "acme/base/galaxy.yml").read_text().replace("version: 1.0.0", "version: 1.2.0")
    (other / "acme/base/galaxy.yml").write_text(text)
    ours("collection", "build", str(other / "acme/base"))
    ours("collection", "install", "acme-base-1.2.0.tar.gz", "--force")
    assert (directory / "MANIFEST.json").is_file()
    ours("collection", "verify", "acme.base", "--offline")
    assert "differs from the server's copy" in ours("collection", "verify", "acme.base", code=1)


@pytest.mark.long
@pytest.mark.parametrize("words", [[], ["--offline"]])
def test_verify_checks_the_given_signatures(ours: Words, words: list[str]) -> None:
    ours("collection", "install", "acme.base")
    words = ["collection", "verify", "acme.base", "--signature", "absent.asc", "--keyring", "ring", *words]
    assert "absent.asc cannot be read" in ours(*words, code=1)


@pytest.mark.parametrize(
    ("group", "names"),
    [(galaxy.collection, ["list", "build", "init"]), (galaxy.role, ["list", "info", "remove", "init"])],
)
def test_commands_that_contact_no_server_say_so(group: click.Group, names: list[str]) -> None:
    for name in names:
        helps = {option.name: option.help for option in group.commands[name].params if isinstance(option, click.Option)}
        assert all(str(helps[key]).startswith("No effect") for key in ("server", "token", "ignore_certs", "timeout"))


@pytest.mark.long
@pytest.mark.full
def test_roles_are_installed_listed_and_removed(ours: Words) -> None:
    assert "- acme.web (1.0) was installed successfully\n" in ours("install", "acme.web")
    assert "- acme.web, 1.0\n" in ours("role", "list")
    assert "- acme.web, 1.0\n" in ours("list")
    assert "version: 1.0" in ours("info", "acme.web")
    assert "successfully removed acme.web" in ours("remove", "acme.web")
    assert "is not installed, skipping" in ours("role", "remove", "acme.web")


@pytest.mark.long
@pytest.mark.gate_cases("words0-installed0", "words1-installed1")
@pytest.mark.parametrize(
    ("words", "installed"),
    [
        (["install", "-r", "requirements.yml"], {"collection", "role"}),
        (["install", "-r", "requirements.yml", "-p", ".ansible/roles"], {"role"}),
        (["role", "install", "-r", "requirements.yml"], {"role"}),
        (["collection", "install", "-r", "requirements.yml"], {"collection"}),
    ],
)
def test_installing_from_a_file_with_roles_and_collections(
    project: Project, ours: Words, words: list[str], installed: set[str]
) -> None:
    (project.root / "requirements.yml").write_text("collections: [acme.base]\nroles: [acme.web]\n")
    ours(*words)
    assert {line.split()[0] for line in project("list").splitlines()} == installed
    assert not (project.root / "pyplay.lock").exists()


@pytest.mark.long
def test_downloaded_collections_can_be_installed(project: Project, ours: Words) -> None:
    ours("collection", "download", "acme.app", "-p", "kept")
    project.galaxy.close()
    project.run([str(ours.program), "collection", "install", "-r", "kept/requirements.yml"])
    assert (project.version("acme.app"), project.version("acme.base")) == ("1.0.0", "1.2.0")


@pytest.mark.long
@pytest.mark.full
def test_errors_are_ignored_on_request(ours: Words) -> None:
    ours("role", "install", "acme.nothing", "acme.web", code=1)
    assert "acme.nothing was not installed" in ours("role", "install", "-i", "acme.nothing", "acme.web")
    assert "acme.web" in ours("role", "list")
    ours("collection", "install", "-i", "acme.nothing", "acme.base", code=1)  # as ansible-galaxy does


@pytest.mark.long
@pytest.mark.parametrize("words", ["collection publish x.tar.gz", "role search x", "search x", "import a b", "setup"])
def test_unsupported_commands_are_reported_in_one_line(ours: Words, words: str) -> None:
    said = ours(*words.split(), code=2)
    assert "ansible-core's own ansible-galaxy" in said


@pytest.mark.long
@pytest.mark.gate_cases("words1")
@pytest.mark.parametrize("words", [["collection", "init", "acme.app"], ["role", "init", "web"], ["init", "web"]])
def test_new_roles_and_collections_pass_a_syntax_check_and_can_be_built(
    project: Project, ours: Words, words: list[str]
) -> None:
    ours(*words)
    assert "already exists" in ours(*words, code=1)
    ours(*words, "--force")
    if words[0] == "collection":
        ours("collection", "build", "acme/app")
        ours("collection", "install", "acme-app-1.0.0.tar.gz")
    else:
        project.environ["ANSIBLE_ROLES_PATH"] = str(project.root)
        project.run(
            [sys.executable, "-m", "pyplay", "--syntax-check", "-i", "web/tests/inventory", "web/tests/test.yml"]
        )


@pytest.mark.parity
@pytest.mark.full
@pytest.mark.parametrize(
    "words",
    [
        ["collection", "list"],
        ["collection", "list", "--format", "json"],
        ["collection", "list", "--format", "yaml"],
        ["collection", "list", "acme.app"],
        ["role", "list"],
        ["list"],
    ],
)
def test_lists_are_those_of_ansible_core(project: Project, ours: Words, words: list[str]) -> None:
    ours("collection", "install", "acme.app")
    ours("role", "install", "acme.web")
    project.environ["ANSIBLE_ROLES_PATH"] = str(project.root / ".ansible/roles")
    expected = [line.rstrip() for line in theirs(project)(*words).splitlines() if not line.startswith("[WARNING]")]
    assert [line.rstrip() for line in ours(*words).splitlines()] == expected


def test_a_new_role_may_be_named_by_its_path(pyplay) -> None:
    assert pyplay("galaxy", "role", "init", "roles/app").code == 0
    assert (pyplay.root / "roles/app/tasks/main.yml").is_file()
