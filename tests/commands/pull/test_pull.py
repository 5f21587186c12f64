"""`pyplay pull`, against real repositories."""

import json
import socket
import subprocess
import sys
from datetime import UTC, datetime

import pytest


def play(text):
    return f"- {{hosts: localhost, gather_facts: false, tasks: [{{debug: {{msg: 'ran {text}'}}}}]}}"


class Origin:
    def __init__(self, pyplay):
        self.pyplay, self.url = pyplay, f"file://{pyplay.root}/origin"
        subprocess.run(["git", "init", "-q", "-b", "main", pyplay.root / "origin"], check=True)
        self.commit({"local.yml": play("local {{ given | default() }}")})

    def git(self, *words):
        words = ["git", "-C", "origin", "-c", "user.name=t", "-c", "user.email=t@example.org", *words]
        subprocess.run(words, cwd=self.pyplay.root, env=self.pyplay.environ, check=True, capture_output=True)

    def commit(self, files):
        self.pyplay.write({f"origin/{name}": text for name, text in files.items()})
        self.git("add", ".")
        self.git("commit", "-m", "change")

    def pull(self, *words):
        return self.pyplay("pull", "-U", self.url, "-d", "checkout", *words)


@pytest.fixture
def origin(pyplay):
    return Origin(pyplay)


@pytest.mark.long
def test_the_playbook_is_chosen_by_host_name_and_runs_only_after_a_change(pyplay, origin):
    pyplay.write({"given.yml": "given: outside"})
    first = pyplay.called("ansible-pull", "-U", origin.url, "-d", "checkout", "-o", "-s", "0", "-e", "@given.yml")
    assert (first.code, "ran local outside" in first.out) == (0, True), first
    again = origin.pull("-o")
    assert (again.code, again.out.splitlines()[-1]) == (0, "Repository has not changed, quitting.")
    origin.commit({f"{socket.getfqdn().partition('.')[0]}.yml": play("by name")})
    assert "ran by name" in origin.pull("-o").out
    assert origin.pull("nope.yml").code == 5


@pytest.mark.long
def test_the_checkouts_settings_apply_and_only_this_machine_is_managed(origin):
    site = play("{{ inventory_hostname }}").replace("localhost", "all")
    origin.commit(
        {"ansible.cfg": "[defaults]\ninventory=hosts", "hosts": f"{socket.gethostname()}\nother", "site.yml": site}
    )
    done = origin.pull("-C", "main", "site.yml")
    assert (done.code, done.out.count("ran "), f"ran {socket.gethostname()}" in done.out) == (0, 1, True), done


@pytest.mark.long
def test_a_group_with_this_machines_name_is_not_this_machine(origin):
    site = play("{{ inventory_hostname }} within {{ ansible_limit }}").replace("localhost", "all")
    origin.commit({"hosts": f"localhost\n[{socket.gethostname().partition('.')[0]}]\nother", "site.yml": site})
    done = origin.pull("-i", "hosts", "site.yml")
    assert (done.code, done.out.count("ran "), "ran localhost within localhost," in done.out) == (0, 1, True), done


@pytest.mark.long
@pytest.mark.needs("ssh-keygen")
def test_only_a_signed_commit_runs_under_verify_commit(pyplay, origin):
    for words in (["--verify-commit"], ["--verify-commit", "--force"]):
        refused = origin.pull(*words)
        assert (refused.code, "ran local" in refused.out) == (2, False)
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", pyplay.root / "key"], check=True)
    config = f'[gpg]\nformat=ssh\n[gpg "ssh"]\nallowedSignersFile={pyplay.root}/signers\n[user]\nsigningkey={pyplay.root}/key\n'
    pyplay.write({"signers": f"t@example.org {(pyplay.root / 'key.pub').read_text()}", "home/.gitconfig": config})
    origin.git("commit", "-S", "--allow-empty", "-m", "signed")
    assert "ran local" in origin.pull("--verify-commit").out


@pytest.mark.long
def test_purge_removes_only_a_checkout(pyplay, origin):
    pyplay.write({"checkout/local.yml": play("mine")})
    forced = origin.pull("--purge", "--force")
    assert ("ran mine" in forced.out, (pyplay.root / "checkout/local.yml").exists()) == (True, True), forced
    assert origin.pull("--purge", "-d", ".").code == 5
    assert (origin.pull("--purge", "-d", "fresh").code, (pyplay.root / "fresh").exists()) == (0, False)


@pytest.mark.long
@pytest.mark.parametrize(("path", "is_kept"), [("credentials/admin", True), ("__pycache__/plugin.pyc", False)])
def test_purge_keeps_what_the_run_wrote(pyplay, origin, path, is_kept):
    task = f"shell: 'mkdir $(dirname {path}); touch {path}'"
    origin.commit({"write.yml": f"- {{hosts: localhost, gather_facts: false, tasks: [{task}]}}"})
    done = origin.pull("write.yml", "--purge")
    assert (done.code, (pyplay.root / "checkout" / path).exists()) == (int(is_kept), is_kept), done


@pytest.mark.long
def test_a_second_pull_does_not_overlap(pyplay, origin):
    inner = f'"{sys.executable}" -m pyplay pull -U {origin.url} -d {pyplay.root}/checkout'
    origin.commit({"outer.yml": f"- {{hosts: localhost, gather_facts: false, tasks: [command: '{inner}']}}"})
    done = origin.pull("outer.yml")
    assert (done.code, "another pull is still running" in done.out) == (2, True), done
    assert origin.pull().code == 0


@pytest.mark.long
def test_purge_spares_a_clone_with_work_of_its_own(pyplay, origin):
    assert origin.pull("-U", "origin", "--full").code == 0
    origin.git("-C", "../checkout", "checkout", "-b", "mine")
    origin.git("-C", "../checkout", "commit", "--allow-empty", "-m", "mine")
    refused = origin.pull("--purge")
    assert (refused.code, "exist only in" in refused.err, (pyplay.root / "checkout").exists()) == (5, True, True)


@pytest.mark.parametrize(
    "work",
    [
        "git config status.showUntrackedFiles no; touch mine",
        "mkdir -p .git/info; echo mine >.git/info/exclude; touch mine",
        "git checkout -q --detach; git commit --allow-empty -m mine; git tag keep; git checkout -",
        "git checkout -q --detach; git commit --allow-empty -m mine",
        "git tag mine",
        "git update-index --assume-unchanged local.yml; echo >>local.yml",
        "mkdir -p .git/hooks; echo true >.git/hooks/post-merge",
        "echo damaged >.git/HEAD",
    ],
)
def test_purge_needs_proof_that_the_remote_has_everything(pyplay, origin, work):
    origin.git("clone", origin.url, "../checkout")
    script = f"git config user.name a; git config user.email a@example.org; {work}"
    subprocess.run(["/bin/sh", "-ec", script], cwd=pyplay.root / "checkout", env=pyplay.environ, check=True)
    refused = origin.pull("--purge")
    assert (refused.code, "--purge" in refused.err, (pyplay.root / "checkout").exists()) == (5, True, True), refused


@pytest.mark.long
def test_purge_deletes_a_shallow_checkout_of_a_tag(pyplay, origin):
    origin.git("tag", "v1")
    origin.commit({"later": ""})
    assert origin.pull("-C", "v1").code == 0
    assert (origin.pull("-C", "v1", "--purge").code, (pyplay.root / "checkout").exists()) == (0, False)


@pytest.mark.long
@pytest.mark.needs("svn", "svnadmin")
def test_a_subversion_checkout_is_updated_and_its_own_work_is_not_purged(pyplay):
    def svn(*words):
        subprocess.run(words, cwd=pyplay.root, env=pyplay.environ, check=True, capture_output=True)

    url = f"file://{pyplay.root}/origin"
    pull = ("pull", "-m", "subversion", "-U", url, "-d", "checkout", "-o")
    pyplay.write({"one/local.yml": play("one"), "two": play("two")})
    svn("svnadmin", "create", "origin")
    svn("svn", "import", "-m", "first", "one", url)
    assert "ran one" in pyplay(*pull).out
    assert "has not changed" in pyplay(*pull).out
    svn("svn", "import", "-m", "second", "two", f"{url}/two.yml")
    assert "ran two" in pyplay(*pull, "two.yml").out
    pyplay.write({"checkout/mine": ""})
    assert "exist only in" in pyplay(*pull, "--purge").err


@pytest.mark.long
@pytest.mark.needs("hg")
def test_bzr_and_hg_without_its_collection_are_refused_and_an_hg_commit_is_not_purged(pyplay):
    def refusal(module, *words):
        done = pyplay("pull", "-m", module, "-U", "file:///nowhere", "-d", "checkout", *words)
        assert (bool(done.code), "FAILED" in done.out) == (True, False), done
        return done.err

    assert "-m bzr is not supported" in refusal("bzr")
    assert "pyplay install community.general" in refusal("hg")
    pyplay.write({"checkout/mine": ""})
    for words in (["init"], ["commit", "-A", "-u", "t", "-m", "mine"]):
        subprocess.run(["hg", *words], cwd=pyplay.root / "checkout", env=pyplay.environ, check=True)
    assert "exist only in" in refusal("hg", "--purge")


@pytest.mark.long
def test_a_password_in_the_url_is_masked(origin):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        done = origin.pull("-U", f"http://bob:hunter22@127.0.0.1:{closed.getsockname()[1]}/x.git")
    assert (done.code, "ls-remote" in done.out, "hunter22" in done.out + done.err) == (2, True, False)


@pytest.mark.long
@pytest.mark.full
def test_the_status_shows_a_pull_that_cannot_update_until_it_can(pyplay, origin):
    def after(*words):
        code = origin.pull(*words).code
        (row,) = json.loads(pyplay("status", "-i", f"{socket.gethostname()},", "--json").out)["rows"]
        return code, *row["states"]

    assert after() == (0, "ok")
    (pyplay.root / "origin").rename(pyplay.root / "away")
    assert [after(), after("--force")] == [(2, "error"), (0, "error")]
    (pyplay.root / "away").rename(pyplay.root / "origin")
    assert [after("-o"), after("nope.yml")] == [(0, "ok"), (5, "error")]
    assert after() == (0, "ok")
    origin.commit({"ansible.cfg": "junk"})
    assert [after("-o"), after("-o")] == [(5, "error")] * 2
    origin.commit({"ansible.cfg": "[defaults]"})
    assert after("-o") == (0, "ok")


@pytest.mark.long
def test_a_check_leaves_the_change_due_and_an_idle_pull_is_a_sign_of_life(pyplay, origin):
    assert ["ran local" in origin.pull("-o", *words).out for words in (["--check"], [])] == [True, True]
    status = "status", "-i", f"{socket.gethostname()},", "--exit-code", "--stale", datetime.now(UTC).isoformat()
    assert [pyplay(*status).code, "not changed" in origin.pull("-o").out, pyplay(*status).code] == [2, True, 0]
    assert len(json.loads(pyplay("runs", "--json").out)) == 2
