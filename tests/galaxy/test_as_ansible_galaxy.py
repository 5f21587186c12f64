"""`pyplay galaxy` installs what `ansible-galaxy` does: from a real pulp-ansible, and from the stand-in for it."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import tarfile
from contextlib import ExitStack, closing
from functools import partial
from http.server import SimpleHTTPRequestHandler
from pathlib import Path

import pytest
import real_servers
import yaml
from galaxy_site import Galaxy, make_collection
from starts import PYPLAY, run_command
from web import Server, serving

from pyplay.galaxy.metadata import list_files
from pyplay.galaxy.pack import pack_collection

INSTALLS = yaml.safe_load(Path(__file__).with_name("installs.yml").read_text())
COLLECTIONS = {
    ("util", "1.0.0"): {},
    ("util", "2.0.0"): {},
    ("util", "3.0.0-rc1"): {},
    ("app", "1.0.0"): {"acme.util": "*"},
    ("app", "2.0.0"): {"acme.util": ">=2.0.0"},
}
ROLES = {
    ("base", "1.0.0"): [],
    ("base", "2.0.0"): [],
    ("web", "1.0.0"): ["acme.base"],
    ("web", "2.0.0"): ["acme.base"],
    ("pinned", "1.0.0"): [{"role": "acme.base", "version": "2.0.0"}],
}
HUBS = {"main": (COLLECTIONS, ROLES), "old": ([("util", "1.0.0")], ()), "empty": ((), ())}
OURS = [*PYPLAY, "galaxy"]
EDIT = "edit() { for n; do for d in C/*/acme/$n R/$n; do [ ! -d $d ] || touch $d/notes; done; done; }; "


@pytest.fixture(scope="module")
def files(tmp_path_factory):
    """The directory with the sources and archives of all collections and roles."""
    top = tmp_path_factory.mktemp("files")
    for (name, version), needs in COLLECTIONS.items():
        source = make_collection(top, f"acme.{name}", version, needs, text=version)
        told = json.loads((source / "galaxy.yml").read_text()) | {"license": ["MIT"], "repository": "http://a.invalid"}
        (source / "galaxy.yml").write_text(json.dumps(told))
        (source / "meta").mkdir()
        (source / "meta/runtime.yml").write_text("requires_ansible: '>=2.15.0'\n")
        pack_collection(source, top)
    for (name, version), needs in ROLES.items():
        (source := top / f"{name}-{version}").joinpath("meta").mkdir(parents=True)
        (source / "meta/main.yml").write_text(json.dumps({"dependencies": needs}))
        (source / "README.md").write_text(version)
        with tarfile.open(f"{source}.tar.gz", "w:gz") as tar:
            tar.add(source, source.name)
    for name in ("acme.util-1.0.0", "base-1.0.0"):
        for words in ("init -qb main", "add .", "-c user.name=me -c user.email=me@example.org commit -qm first"):
            subprocess.run(["git", *words.split()], cwd=top / name, check=True)
    server = Server(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=top))
    (top / "url").write_text(f"http://127.0.0.1:{server.server_port}")
    with serving(server):
        yield top


@pytest.fixture(scope="module")
def stand_ins(files, tmp_path_factory):
    with ExitStack() as stack:
        urls = {}
        for hub, (collections, roles) in HUBS.items():
            galaxy = stack.enter_context(closing(Galaxy(tmp_path_factory.mktemp(hub), roles_as_pulp=True)))
            for name, version in collections:
                path = Path(shutil.copy(files / f"acme-{name}-{version}.tar.gz", galaxy.root))
                galaxy.collections.append(galaxy.archive(f"acme.{name}", version, path, COLLECTIONS[name, version]))
            for name, version in roles:
                path = Path(shutil.copy(files / f"{name}-{version}.tar.gz", galaxy.root))
                galaxy.add_role(f"acme.{name}", version, path)
            urls[hub] = f"{galaxy.base}api/"
        yield urls


@pytest.fixture(scope="module")
def theirs():
    return [f"{os.environ.get('PYPLAY_ORACLE') or pytest.skip('PYPLAY_ORACLE is not set')}/ansible-galaxy"]


def fill(pulp, files, theirs, home):
    """Publish the archives that pyplay has built, and return the URL of each hub."""
    urls = {hub: pulp.add_hub(hub) for hub in HUBS}
    for hub, (collections, roles) in HUBS.items():
        run = runner(home / hub, urls, hub)
        for name, version in collections:
            done = run([*theirs, "collection", "publish", f"{files}/acme-{name}-{version}.tar.gz"])
            assert done.returncode == 0, done.stdout + done.stderr
        for name, version in roles:
            pulp.add_role(hub, f"acme.{name}", version, files / f"{name}-{version}.tar.gz")
    return urls


@pytest.fixture(scope="module")
def hubs(files, theirs, tmp_path_factory):
    with real_servers.pulp() as pulp:
        yield fill(pulp, files, theirs, tmp_path_factory.mktemp("publisher"))


def runner(top, urls, servers):
    """Make the project `top`, and return a function that runs a command in it."""
    top.mkdir()
    login = f"username = {real_servers.USER}\npassword = {real_servers.PASSWORD}\n"
    (top / "ansible.cfg").write_text(
        f"[defaults]\ncollections_path = C\nroles_path = R\n[galaxy]\nserver_list = {servers}\n"
        + "".join(f"[galaxy_server.{hub}]\nurl = {url}\n{login}" for hub, url in urls.items())
    )
    environ = {"HOME": str(top), "PATH": os.environ["PATH"], "LANG": "C.UTF-8"}
    return lambda words: run_command(words, cwd=top, env=environ)


def install(program, scenario, top, urls, files):
    """Carry out `scenario`. Return whether it has failed, its form of `leaves`, and the output of its last step."""
    run = runner(top, urls, scenario.get("servers", "main"))
    (top / "files").symlink_to(files)
    (top / "sub").mkdir()
    text = json.dumps(scenario).replace("FILES", str(files)).replace("WEB", (files / "url").read_text())
    (top / "sub/r.yml").write_text(json.dumps((scenario := json.loads(text)).get("file")))
    for step in scenario["run"]:
        done = run(["sh", "-c", EDIT + step[1:]] if step.startswith("$") else [*program, *step.split()])
    leaves = []
    for directory in (readme.parent for place in ("C", "R", "here") for readme in (top / place).rglob("README.md")):
        name = str(directory.relative_to(top)).replace("ansible_collections/acme/", "").lstrip("CR/")
        marks = "*" * (directory / "notes").exists() + "+git" * (directory / ".git").exists()
        leaves.append(f"{name}={(directory / 'README.md').read_text()}{marks}")
    return bool(done.returncode), " ".join(sorted(leaves)), done.stdout + done.stderr


def contents(top):
    """Return the installed files. Of those that record the build or the install, only the names count."""
    records = ("MANIFEST.json", "FILES.json", ".galaxy_install_info")
    names = (f"{place}/{name}" for place in ("C", "R", "here") for name in list_files(top / place))
    return {
        name: None if name.endswith(records) else (top / name).read_bytes()
        for name in names
        if not any(part in name for part in (".info/", ".git/", ".pyplay-install.lock"))
    }


@pytest.mark.long
@pytest.mark.gate_cases("range", "excluded version", "pre-release", "named pre-release", "no dependencies", "conflict")
@pytest.mark.parametrize("name", INSTALLS)
def test_an_install_from_the_stand_in(name, stand_ins, files, tmp_path):
    scenario = INSTALLS[name]
    *outcome, output = install(OURS, scenario, tmp_path / "ours", stand_ins, files)
    assert outcome == [scenario.get("fails", False), scenario["leaves"]], output
    assert "Traceback" not in output


@pytest.mark.parity
@pytest.mark.parametrize("name", INSTALLS)
@pytest.mark.heavy
def test_an_install_from_pulp_leaves_the_same_files(name, hubs, theirs, files, tmp_path):
    scenario = INSTALLS[name]
    for side, program in ("theirs", theirs), ("ours", OURS):
        *outcome, output = install(program, scenario, tmp_path / side, hubs, files)
        assert outcome == [scenario.get("fails", False), scenario["leaves"]], f"{side}: {output}"
    assert contents(tmp_path / "ours") == contents(tmp_path / "theirs")


@pytest.mark.parity
@pytest.mark.heavy
def test_a_mirror_and_a_lock_of_pulp_give_what_ansible_galaxy_gets_from_it(hubs, theirs, tmp_path):
    requirements = "{collections: [acme.app], roles: [{src: acme.web, name: vendor/web}]}"
    steps = {
        "theirs": [[*theirs, "install", "-r", "r.yml"]],
        "ours": [
            [*PYPLAY, "mirror", "build", "mirror", "-r", "r.yml"],
            ["sh", "-c", "echo 'sources: [filesystem_mirror: mirror]' >pyplay.yml"],
            [*PYPLAY, "install", "-r", "r.yml", "--offline"],
            ["rm", "-r", "C", "R", "pyplay.yml"],
            [*PYPLAY, "install", "-r", "r.yml", "--frozen"],
            [*theirs, "collection", "verify", "acme.app", "acme.util"],
            [*OURS, "collection", "verify", "acme.app", "acme.util"],
        ],
    }
    for side, commands in steps.items():
        run = runner(tmp_path / side, hubs, "empty,main" if side == "ours" else "main")  # it asks only one for roles
        (tmp_path / side / "r.yml").write_text(requirements)
        for done in map(run, commands):
            assert done.returncode == 0, done.stdout + done.stderr
    assert contents(tmp_path / "ours") == contents(tmp_path / "theirs") != {}
