"""`manifest` in galaxy.yml, and the types of a new role. The expected files were observed with ansible-galaxy 2.21."""

import json
import tarfile
from contextlib import closing

import pytest
import yaml
from click.testing import CliRunner
from galaxy_site import make_collection
from install_project import COLLECTIONS, InProcess

from pyplay.cli.commands import galaxy
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.metadata import tree_hash
from pyplay.galaxy.pack import pack_collection
from pyplay.galaxy.unpack import unpack

FILES = (
    "LIC secret.env .hidden.md meta/runtime.yml docs/a.rst docs/a.png roles/r/tasks/main.yml roles/r/files/blob "
    "plugins/filter/f.yml plugins/modules/m.pyc tests/unit/t.py tests/output/log playbooks/private/p.yml"
)
DEFAULT = (
    "LIC README.md docs/a.rst meta/runtime.yml playbooks/private/p.yml plugins/filter/f.yml plugins/modules/hello.py "
    "roles/r/tasks/main.yml tests/unit/t.py"
)
ROWS = [
    (None, DEFAULT),
    (
        {"directives": ["recursive-exclude playbooks/private **", "graft roles", "prune tests"]},
        DEFAULT.replace("playbooks/private/p.yml", "roles/r/files/blob").replace("tests/unit/t.py", ""),
    ),
    ({"directives": ["include README.md galaxy.yml"], "omit_default_directives": True}, "README.md galaxy.yml"),
]


def collection(root, **keys):
    source = make_collection(root, "acme.own", "1.0.0")
    for name in FILES.split():
        (source / name).parent.mkdir(parents=True, exist_ok=True)
        (source / name).write_text("{}")
    metadata = json.loads((source / "galaxy.yml").read_text()) | {"license_file": "LIC", **keys}
    (source / "galaxy.yml").write_text(json.dumps(metadata))
    return source


@pytest.mark.parametrize(("manifest", "expected"), ROWS)
def test_directives_select_the_files(tmp_path, capfd, manifest, expected):
    with tarfile.open(pack_collection(collection(tmp_path, manifest=manifest), tmp_path)) as archive:
        files = {member.name for member in archive if member.isfile()}
    assert (files, capfd.readouterr().err) == ({"MANIFEST.json", "FILES.json", *expected.split()}, "")


@pytest.mark.parametrize(("keys", "message"), [
    ({"manifest": {}, "build_ignore": ["a"]}, "mutually exclusive"),
    ({"manifest": {"directive": []}}, "known keys"),
    ({"manifest": ["include a"]}, "known keys"),
    ({"manifest": {"directives": "include a"}}, "wrong type"),
    ({"manifest": {"directives": ["exclud a"]}}, "invalid manifest directive 'exclud a'"),
    ({"manifest": {"directives": [""]}}, "invalid manifest directive"),
    ({"manifest": {"omit_default_directives": True}}, "selects no file"),
])  # fmt: skip
def test_a_wrong_manifest(tmp_path, keys, message):
    with pytest.raises(ContentError, match=message):
        pack_collection(collection(tmp_path, **keys), tmp_path)


@pytest.mark.long
def test_an_install_follows_the_directives_unless_the_lock_has_all_files(tmp_path):
    project = InProcess(tmp_path)
    with closing(project.galaxy):
        project.commit(source := collection(tmp_path, manifest={}), "v1")
        project.require(f"collections: ['git+file://{source}']")
        project("-r", "requirements.yml")
        installed = project.root / COLLECTIONS / "acme/own"
        assert not (installed / "secret.env").exists()
        unpack(pack_collection(source, tmp_path, directives=False), tmp_path / "whole")
        (project.root / "pyplay.lock").write_text(
            project.lock.partition(" h1:")[0] + f" {tree_hash(tmp_path / 'whole')}\n"
        )
        project.uninstall()
        project("-r", "requirements.yml", "--frozen")
        assert (installed / "secret.env").exists()


@pytest.mark.parametrize(("role_type", "files"), [
    ("container", "meta/container.yml tests/ansible.cfg"),
    ("apb", "Dockerfile Makefile apb.yml playbooks/provision.yml playbooks/deprovision.yml"),
    ("network", "cliconf_plugins/example.py library/example_facts.py terminal_plugins/example.py"),
])  # fmt: skip
def test_the_types_of_role(tmp_path, role_type, files):
    result = CliRunner().invoke(galaxy.command, ["init", "--type", role_type, "--init-path", str(tmp_path), "web"])
    assert result.exit_code == 0, result.output
    assert [name for name in (*files.split(), "tasks/main.yml") if not (tmp_path / "web" / name).is_file()] == []
    assert any([yaml.safe_load(path.read_text()) for path in tmp_path.rglob("*.yml")])  # noqa: C419  # parse all
