"""Applies, prunes and undos of packages under real dnf, in an installroot."""

import json
import os
import runpy
import subprocess
from pathlib import Path

import pytest
from command_line import PYPLAY
from rpm_repositories import PROGRAMS, build, index, installed, run, use_own_database

from pyplay.remote.module_utils.module import call

pytestmark = [
    pytest.mark.long,
    pytest.mark.needs(*PROGRAMS),
    pytest.mark.skipif(os.geteuid() != 0, reason="needs root"),
]
# A plugin of dnf that kills the controller after the transaction, so that the call gets no answer.
CUT_OFF = """import dnf, os
class CutOff(dnf.Plugin):
    name = "cut_off"
    def transaction(self):
        os.remove(__file__)
        os.kill(int(open(os.path.dirname(__file__) + "/pid").read()), 9)
"""
KERNEL = ["Provides: installonlypkg(kernel)"]


@pytest.fixture(scope="module")
def repository(tmp_path_factory):
    directory = tmp_path_factory.mktemp("rpm") / "repository"
    packages = {"kernel-1": KERNEL, "kernel-2": KERNEL, "sudo-1": ["Requires: pam"], "gcc-1": ["Requires: cpp"]}
    packages |= {"pre-1": ["%pre", "Requires: cpp"], "preun-1": ["%preun"], "post-1": ["%post"]}
    packages |= {"old-1": [], "new-1": ["Obsoletes: old < 2"]}
    build(directory, packages | {"pam-1": [], "cpp-1": [], "make-1": [], "make-2": []})
    index(directory, {"dev": {"gcc": "mandatory"}})
    return directory


class Host:
    """A root that has kernel 1, and whose dnf protects sudo."""

    def __init__(self, pyplay, repository):
        self.pyplay, self.root, self.conf = pyplay, pyplay.root / "root", pyplay.root / "dnf.conf"
        self.conf.write_text(f"[t]\nbaseurl=file://{repository}\n[main]\nreposdir=/none\nprotected_packages=sudo\n")
        self.options = {"installroot": str(self.root), "conf_file": str(self.conf), "releasever": "9"}
        self.options["disable_gpg_check"] = True
        run("rpm", "--root", self.root, "-i", repository / "kernel-1.rpm")

    def dnf(self, *words):
        return run("dnf", "-y", "-c", self.conf, "--installroot", self.root, "--releasever=9", *words)

    def command(self, *words, code=0):
        done = self.pyplay(*words, "--auto-approve")
        assert done.code == code, done.out + done.err
        return done.out

    def write(self, *calls):
        tasks = [{"name": "Packages", "dnf": each | self.options} for each in calls]
        self.pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})

    def apply(self, *calls, code=0):
        self.write(*calls)
        return self.command("apply", "site.yml", "--prune", code=code)


@pytest.fixture
def host(pyplay, repository, monkeypatch):
    use_own_database(pyplay.root / "home", monkeypatch)
    return Host(pyplay, repository)


@pytest.mark.full
def test_a_prune_keeps_what_dnf_protects_and_a_newer_kernel(host):
    host.apply({"name": ["sudo", "kernel", "make"], "state": "latest"})
    assert "protected packages: sudo" in host.apply()
    assert installed(host.root) == ["kernel-1", "kernel-2", "pam-1", "sudo-1"]
    assert "Removed make-2" in host.dnf("history", "info", "last")


@pytest.mark.full
def test_a_prune_keeps_what_is_excluded_or_was_marked_by_hand(host):
    host.apply({"name": ["gcc", "make"]})
    host.dnf("mark", "install", "cpp")
    host.conf.write_text(host.conf.read_text() + "exclude=make\n")
    assert "it is excluded in the dnf configuration" in host.apply()
    assert installed(host.root) == ["cpp-1", "kernel-1", "make-2"]


@pytest.mark.full
@pytest.mark.parametrize("name", ["@The dev group", "gcc >= 1", "/opt/gcc"])
def test_the_packages_of_a_name_stay_until_its_task_goes(host, name):
    host.apply({"name": name})
    assert "Nothing to do" in host.apply({"name": name})
    assert installed(host.root) == ["cpp-1", "gcc-1", "kernel-1"]
    host.apply()
    assert installed(host.root) == ["kernel-1"]


@pytest.mark.full
def test_an_upgrade_is_undone(host):
    host.dnf("install", "make-1")
    host.apply({"name": "make", "state": "latest"})
    assert installed(host.root) == ["kernel-1", "make-2"]
    host.command("undo", "last")
    assert installed(host.root) == ["kernel-1", "make-1"]


@pytest.mark.full
def test_an_undo_says_that_a_newer_kernel_stays(host):
    host.apply({"name": "kernel", "state": "latest"})
    assert "side by side" in host.pyplay("undo", "last", "--auto-approve").out
    assert installed(host.root) == ["kernel-1", "kernel-2"]


def test_a_plan_of_0_4_that_creates_a_second_kernel_is_applied(host):
    module = runpy.run_path(str(Path(__file__).parents[3] / "modules/dnf.py"))
    entry = {"kind": "package", "id": f"{host.root}#kernel:{os.uname().machine}", "change": "create", "before": None}
    entry |= {"after": {"version": "2-1"}, "moving": ["version"]}
    approved = {"changed": True, "settled": True, "allow_newer": False, "resources": [entry]}
    terms = {"survey": "pyplay.remote.module_utils.resources.rpm.RpmPackages", "approved": approved}
    args = host.options | {"name": "kernel", "state": "latest", "_ansible_terms": terms}
    assert call(module["run"], module["OPTIONS"], args)["_resources"][0]["change"] == "update"


@pytest.mark.full
def test_a_refused_installation_fails_and_what_came_with_it_is_recorded(host):
    assert "failed for pre-1-1.noarch. Error in PREIN" in host.apply({"name": ["pre", "post"]}, code=2)
    assert installed(host.root) == ["cpp-1", "kernel-1", "post-1"]
    host.command("destroy", "site.yml")
    assert installed(host.root) == ["kernel-1"]


@pytest.mark.full
@pytest.mark.parametrize("words", [("destroy", "site.yml"), ("undo", "last")], ids=" ".join)
def test_a_refused_removal_fails_and_its_package_stays_in_the_ledger(host, words):
    host.apply({"name": ["make", "post", "preun", "pam"]})
    assert "failed for preun-1-1.noarch" in host.command(*words, code=2)
    assert installed(host.root) == ["kernel-1", "preun-1"]
    listed = host.pyplay("ledger", "list").out
    assert "#preun:" in listed
    assert "#make:" not in listed


@pytest.mark.full
def test_an_earlier_task_may_make_the_installroot(host):
    root = host.root.with_name("other")
    tasks = [{"file": {"path": str(root), "state": "directory"}}]
    tasks += [{"dnf": host.options | {"name": "gcc", "installroot": str(root)}}]
    host.pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})
    assert host.pyplay("plan", "site.yml").code == 0
    assert not root.exists()
    host.command("apply", "site.yml")
    assert installed(root) == ["cpp-1", "gcc-1"]


@pytest.mark.full
@pytest.mark.parametrize(("words", "left"), [(("destroy", "site.yml"), "new-1"), (("undo", "last"), "old-1")], ids=str)
def test_the_successor_of_a_package_that_was_there_counts_as_its_upgrade(host, words, left):
    host.dnf("install", "old-1")
    host.apply({"name": "old", "state": "latest"})
    assert installed(host.root) == ["kernel-1", "new-1"]
    host.command(*words)
    assert installed(host.root) == ["kernel-1", left]


@pytest.mark.full
def test_the_successor_of_a_package_that_pyplay_installed_is_pruned(host):
    host.apply({"name": "old", "exclude": "new"})
    host.apply({"name": "old", "state": "latest"})
    assert installed(host.root) == ["kernel-1", "new-1"]
    host.apply()
    assert installed(host.root) == ["kernel-1"]


@pytest.mark.full
@pytest.mark.needs("gpg")
def test_every_key_of_a_file_is_planned_and_pruned_unless_it_was_trusted(pyplay, monkeypatch):
    home, file = pyplay.root / "home", pyplay.root / "keys.asc"
    (home / ".rpmmacros").write_text(f"%_dbpath {home}/db\n")
    monkeypatch.setenv("HOME", str(home))
    gpg = ["gpg", "--batch", "--homedir", home, "--passphrase", ""]
    for name in "abc":
        run(*gpg, "--quick-gen-key", f"{name}@example.org", "rsa2048", "sign", "never")
    run("gpgconf", "--homedir", home, "--kill", "all")
    blocks = [run(*gpg, "--armor", "--export", f"{name}@example.org") for name in "abc"]
    file.write_text(blocks[-1])
    run("rpm", "--import", file)
    before = run("rpm", "-qa")
    file.write_text("".join(blocks))
    pyplay.write({"site.yml": f"- hosts: localhost\n  gather_facts: false\n  tasks: [rpm_key: {{key: '{file}'}}]"})
    assert "2 to create" in pyplay("apply", "site.yml", "--auto-approve").out
    assert pyplay("destroy", "site.yml", "--auto-approve").code == 0
    assert run("rpm", "-qa") == before
    assert pyplay("undo", "last", "--auto-approve").code == 0
    assert len(run("rpm", "-qa").split()) == 3


@pytest.mark.full
def test_a_prune_and_its_undo_say_where_edited_configuration_is(host):
    host.apply({"name": "gcc"})
    (host.root / "opt/gcc").write_text("edited")
    for out in host.apply(), host.command("undo", "last", code=2):
        assert "/opt/gcc.rpmsave" in out
        assert "cpp.rpmsave" not in out
    assert installed(host.root) == ["cpp-1", "gcc-1", "kernel-1"]
    assert (host.root / "opt/gcc.rpmsave").read_text() == "edited"


@pytest.mark.full
def test_the_dependencies_of_an_interrupted_apply_are_recovered(host):
    host.pyplay.write({"plugins/cut_off.py": CUT_OFF})
    host.conf.write_text(host.conf.read_text() + f"pluginpath={host.pyplay.root}/plugins\n")
    host.write({"name": "gcc"})
    argv = ["sh", "-c", 'echo $$ >plugins/pid; exec "$@"', "sh", *PYPLAY, "apply", "site.yml", "--auto-approve"]
    subprocess.run(argv, cwd=host.pyplay.root, env=host.pyplay.environ, capture_output=True, check=False)
    assert installed(host.root) == ["cpp-1", "gcc-1", "kernel-1"]
    assert "intended" in host.pyplay("ledger", "list").out
    host.command("destroy", "site.yml")
    assert installed(host.root) == ["kernel-1"]


@pytest.mark.full
def test_an_incomplete_undo_counts_all_that_it_leaves(host):
    host.dnf("install", "old-1", "make-1")
    host.apply({"name": "*", "state": "latest"})
    out = host.command("undo", "last", code=2)
    assert "4 changes will not be undone" in out
    assert "\\n" not in out
