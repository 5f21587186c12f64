"""What pyplay learns from the project's repository and its submodules, and what it does if git fails."""

import json
import os
import subprocess

import pytest

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.git import Repositories, git_revision, ignored_files
from pyplay.state.recording.git import Git

pytestmark = pytest.mark.needs("git")
as_root = pytest.mark.skipif(os.geteuid() != 0, reason="only root can give files away")
SETTINGS = "-c user.name=t -c user.email=t@example.com -c advice.addEmbeddedRepo=false"


def shell(directory, script):
    command = ["sh", "-ec", f'git() {{ command git {SETTINGS} "$@"; }}; {script}']
    return subprocess.run(command, cwd=directory, check=True, capture_output=True, text=True).stdout.strip()


@pytest.fixture
def top(tmp_path, monkeypatch):
    """A repository with the submodule `module`, whose second commit has added `new.yml`."""
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", os.devnull)
    monkeypatch.setenv("GIT_CONFIG_NOSYSTEM", "1")
    script = """
        git init -q -b main project; cd project; git init -q module; cd module
        echo old > old.yml; git add .; git commit -qm one; echo new > new.yml; git add .; git commit -qm two
        cd ..; touch site.yml; git add .; git commit -qm one
    """
    shell(tmp_path, script)
    return tmp_path / "project"


def git_in(directory, on_failure=None):
    return Git(Repositories(directory, on_failure), directory, directory)


@pytest.mark.parametrize(
    ("damage", "message"),
    [
        ("echo damaged > .git/index", "index file"),
        ("echo '[' >> .git/config", "bad config"),
        ("rm -rf .git/objects/??", "bad object"),
        ("echo damaged > .git/refs/heads/main", "HEAD"),
        ("rm .git/HEAD", "not a git repository"),
        ("rm -rf .git; echo 'gitdir: /nonexistent' > .git", "not a git repository"),
    ],
)
def test_a_failure_has_the_message_of_git(top, damage, message):
    shell(top, damage)
    with pytest.raises(AuthorError, match=f"git cannot read the repository .*{message}"):
        git_in(top).checkout()


def test_without_git_the_commit_is_still_recorded(top, monkeypatch):
    commit = shell(top, "git rev-parse HEAD")
    monkeypatch.setenv("PATH", "/nonexistent")
    failures = []
    assert git_in(top, failures.append).checkout().commit == commit
    assert "cannot be started" in str(failures[0])


@pytest.mark.parametrize(
    "script", ["rm -rf .git", "rm -rf .git/*", "rm -rf .git; git init", "git checkout --orphan other"]
)
def test_a_project_without_a_commit_is_no_failure(top, script):
    earlier = git_in(top).checkout()
    shell(top, script)
    git = git_in(top)
    assert (git.checkout().commit, git.counterpart(earlier)) == ("", earlier.commit)
    assert git.lacks(earlier)
    assert not git.has_deleted("gone.yml", earlier.commit)


def test_an_unknown_commit_is_no_failure(top):
    git = git_in(top)
    assert git.lacks(git.checkout()._replace(commit="1" * 40, tree="2" * 40)) == "the commit 1111111111"
    assert not git.has_deleted("gone.yml", "1" * 40)


@pytest.mark.parametrize(
    ("script", "is_deleted", "new_name"),
    [
        ("git rm new.yml", True, ""),
        ("git rm new.yml; git commit -m three", True, ""),
        ("git mv new.yml other.yml", True, "module/other.yml"),
        ("rm new.yml", False, ""),
        ("git checkout HEAD~", False, ""),
        ("rm -rf .git *", False, ""),
    ],
)
def test_a_deletion_in_a_submodule(top, script, is_deleted, new_name):
    commit = git_in(top).checkout().commit
    shell(top / "module", script)
    git = git_in(top)
    assert (git.has_deleted("module/new.yml", commit), git.new_name("module/new.yml", commit)) == (is_deleted, new_name)


def test_a_file_of_a_submodule_is_read_from_the_commit_of_the_project(top):
    commit = git_in(top).checkout().commit
    shell(top / "module", "echo newer > new.yml; git commit -am three")
    contents = [Repositories(top).content_at(commit, f"{top}/module/{name}") for name in ("new.yml", "missing")]
    assert contents == [b"new\n", None]


@as_root
def test_only_the_project_and_its_submodules_are_read_whoever_owns_them(top):
    commit = shell(top, "git rev-parse HEAD")
    shell(top, "git init -q clone; git -C module rm -q new.yml; chown -R 1001 .")
    assert git_in(top).checkout().commit == commit
    assert git_in(top).has_deleted("module/new.yml", commit)
    assert ignored_files([f"{top}/site.yml", f"{top}/module/old.yml"], str(top)) == set()
    with pytest.raises(AuthorError, match="dubious ownership"):
        git_in(top).has_deleted("clone/gone.yml", commit)


@as_root
def test_a_repository_that_anybody_may_have_created_is_left_to_git(top):
    shell(top, "mkdir playbooks; chmod 1777 .; chown -R 1001 .git")
    with pytest.raises(AuthorError, match="dubious ownership"):
        git_in(top / "playbooks").checkout()


def test_git_is_asked_for_the_revision_of_a_reftable(top, tmp_path, monkeypatch):
    (top / ".git/HEAD").write_text("ref: refs/heads/.invalid\n")
    (tmp_path / "git").write_text(f"#!/bin/sh\necho {'a' * 40}\n")  # the format needs git 2.45
    (tmp_path / "git").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    assert git_revision(top) == "a" * 40


@pytest.mark.long
def test_a_failure_stops_a_prune_and_a_rollback_but_not_an_apply(pyplay):
    apply = "apply", "site.yml", "-ia,", "-clocal", "--auto-approve"

    def declare(*names):
        task = {"copy": {"dest": "{{ playbook_dir }}/{{ item }}", "content": ""}, "loop": names}
        pyplay.write({"site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [task]}])})

    declare("ann")
    shell(pyplay.root, "git init; git add site.yml; git commit -m one")
    assert pyplay(*apply).code == 0
    declare("bob")
    shell(pyplay.root, "echo damaged > .git/index")
    done = pyplay(*apply)
    assert (done.code, done.err.count("warning[git-failed]")) == (0, 1), done
    for command in ("rollback", "--auto-approve"), (*apply, "--prune"):
        done = pyplay(*command)
        assert (done.code, "error[git-failed]" in done.err, "index file" in done.err) == (1, True, True), done
    assert all((pyplay.root / name).exists() for name in ("ann", "bob"))
