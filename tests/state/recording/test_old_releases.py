"""What the ledger keeps, and what a plan lists, of the releases that earlier deployments have unpacked."""

import json
import shutil
import sqlite3
from contextlib import closing

import pytest
from ledger_rows import KEY, ledger_at

from pyplay.ledger.model import Document, Transaction
from pyplay.ledger.revisions import has_revision, save_revision
from pyplay.state.recording.controller import revisions

TOP = "{{ playbook_dir }}/host"
RELEASE = TOP + "/{{ release }}"
DIRECTORY = {"name": "Directory", "file": {"path": RELEASE, "state": "directory"}}
UNPACK = {"name": "Unpack", "unarchive": {"src": "app.tar", "dest": RELEASE}}
LINE = {"name": "Line", "lineinfile": {"path": RELEASE + "/lib/a", "line": "b"}}
DELETE = {"name": "Delete", "shell": f"rm -rf {TOP}/{{{{ release | int - 1 }}}}"}
DELETE_BY_MODULE = {"name": "Delete", "file": {"path": TOP + "/{{ release | int - 1 }}", "state": "absent"}}
SHAPES = {
    "archive": [DIRECTORY, UNPACK, LINE, DELETE],
    "archive with a top directory": [{"unarchive": {"src": "{{ release }}.tar", "dest": TOP}}, DELETE],
    "archive that a module deletes": [DIRECTORY, UNPACK, DELETE_BY_MODULE],
    "copied directory": [{"copy": {"src": "app/", "dest": RELEASE}}, DELETE],
    "file": [{"copy": {"src": "app.tar", "dest": RELEASE}}, DELETE],
}


class Site:
    def __init__(self, pyplay):
        self.run = pyplay
        self.host = pyplay.root / "host"
        self.host.mkdir()
        pyplay.environ["PYPLAY_KEY"] = KEY
        pyplay.write({"app/lib/a": "a\n", "app/main": "main\n"})
        shutil.make_archive(pyplay.root / "app", "tar", pyplay.root / "app")
        for release in "1234":
            shutil.copytree(pyplay.root / "app", pyplay.root / "builds" / release)
            shutil.make_archive(pyplay.root / release, "tar", pyplay.root / "builds", release)

    def write(self, *tasks):
        self.run.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})

    def deploy(self, *releases, options=()):
        for release in releases:
            done = self.run("apply", "site.yml", "--auto-approve", f"-erelease={release}", *options)
            assert done.code == 0, done

    def orphans(self, release, *options):
        done = self.run("plan", "site.yml", "--json", f"-erelease={release}", *options)
        return self._names(
            each["id"] for group in json.loads(done.out)["orphans"]["groups"] for each in group["removals"]
        )

    def recorded(self, method="entries"):
        with closing(ledger_at(self.run.root / ".pyplay/ledger.db")) as ledger:
            return self._names(key.identity for key in getattr(ledger, method)("localhost"))

    def releases(self):
        """Return the releases of which the ledger has an entry."""
        return {name.removeprefix("#")[:1] for name in self.recorded()}

    def _names(self, identities):
        return {identity.removeprefix(str(self.host)).lstrip("/") for identity in identities}


@pytest.fixture
def site(pyplay):
    return Site(pyplay)


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("shape", SHAPES)
def test_deleted_releases_are_forgotten(site, shape):
    site.write(*SHAPES[shape])
    site.deploy(1, 2, 3)
    assert site.releases() == {"2", "3"}
    assert site.run("drift").code == 0
    site.deploy(3, options=["--prune"])
    assert site.run("destroy", "site.yml", "--auto-approve").code == 0
    assert [*site.host.iterdir()] == []


@pytest.mark.long
@pytest.mark.full
def test_a_release_is_kept_while_it_exists_or_an_undo_could_miss_it(site):
    site.write(DIRECTORY, UNPACK)
    site.deploy(1, 2)
    shutil.rmtree(site.host / "2")
    site.deploy(3)
    assert site.releases() == {"1", "2", "3"}
    site.deploy(4)
    assert site.releases() == {"1", "3", "4"}
    site.deploy(4, options=["--prune"])
    assert [path.name for path in site.host.iterdir()] == ["4"]


@pytest.mark.long
@pytest.mark.full
def test_an_archive_stands_for_its_files_until_they_are_to_be_removed(site):
    site.write(DIRECTORY, UNPACK)
    site.deploy(1)
    assert site.recorded("entries_without_members") == {"1", "1#app.tar"}
    assert site.orphans(2) == {"1", "1#app.tar"}
    assert site.run("plan", "site.yml", "-erelease=2", "--prune", "-o", "saved").code == 0
    assert site.orphans(2, "--prune") == {"1", "1#app.tar", "1/lib", "1/lib/a", "1/main"}
    assert site.run("apply", "saved").code == 0
    assert [path.name for path in site.host.iterdir()] == ["2"]


@pytest.mark.long
def test_only_a_removal_decodes_the_entries_of_unpacked_files(site):
    site.write(DIRECTORY, UNPACK, LINE)
    site.deploy(1)
    with closing(sqlite3.connect(site.run.root / ".pyplay/ledger.db")) as database, database:
        assert database.execute("UPDATE pyplay_entries SET body = body || '!' WHERE name LIKE '%/main'").rowcount == 1
    site.deploy(1, 2)
    assert site.run("drift").code == 0
    assert "/2#app.tar" in site.run("ledger", "list").out


def test_large_revisions_expire_sooner(tmp_path, monkeypatch):
    size = 100_000
    monkeypatch.setattr(revisions, "_MAX_OLDER_BYTES", 2 * size)
    with closing(ledger_at(tmp_path / "ledger.db")) as ledger:
        for name in "1234567":
            body = {"stack": "site.yml", "operation": "apply", "revision": name, "succeeded": name == "1"}
            ledger.write(Transaction(put=[Document("run", name, body)]))
            save_revision(ledger, name, "", {"release": name.encode() * size, "unchanged": b"x" * 10 * size})
            revisions.expire_revisions(ledger, "site.yml", 0)
        assert [name for name in "1234567" if has_revision(ledger, name)] == [*"134567"]
