"""The git module against the real git: every kind of revision, shallow clones, a new URL and local commits."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

pytestmark = pytest.mark.skipif(not shutil.which("git"), reason="needs git")

ORIGIN = """git init -q --template= -b main r; cd r; c() { echo $1 > f; git add f; git commit -qm $1; }
c zero; c one; git tag v1; c two; git tag -am two v2; git checkout -qb dev; c dev
git checkout -q --detach main; c proposal; git update-ref refs/pull/1/head HEAD; git checkout -q main; c three
"""
ADVANCE = "echo four > r/f; git -C r commit -qam four"
LOCAL_COMMIT = "echo mine > c/f; git -C c commit -qam mine"
PULLS = "+refs/pull/*:refs/remotes/origin/pr/*"


class Site:
    """The repository `r`, and the place `c` for its checkout."""

    def __init__(self, path, module):
        self.path, self.module = path, module

    def sh(self, script):
        return subprocess.check_output(["sh", "-ec", script], cwd=self.path, text=True).strip()

    def git(self, version="HEAD", **options):
        return self.module("git", **{"repo": self.path / "r", "dest": self.path / "c", "version": version, **options})

    def content(self):
        return (self.path / "c/f").read_text().strip()


@pytest.fixture
def site(tmp_path, module, monkeypatch):
    (tmp_path / "config").write_text("[user]\nname = n\nemail = n@example.org\n")
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", str(tmp_path / "config"))
    made = Site(tmp_path, module)
    made.sh(ORIGIN)
    return made


@pytest.mark.long
@pytest.mark.parametrize(
    ("version", "options", "content"),
    [
        ("origin/dev", {}, "dev"),
        ("tags/v2", {}, "two"),
        ("refs/heads/dev", {}, "dev"),
        ("v2~1", {}, "one"),
        ("refs/pull/1/head", {}, "proposal"),
        ("origin/pr/1/head", {"refspec": PULLS}, "proposal"),
        ("review", {"refspec": "pull/1/head:review", "depth": 1}, "proposal"),
        ("FETCH_HEAD", {"refspec": "refs/pull/1/head"}, "proposal"),
    ],
)
def test_any_revision_is_checked_out_once(site, version, options, content):
    predicted, first = site.git(version, check=True, **options), site.git(version, **options)
    assert (predicted["changed"], first["changed"], site.content()) == (True, True, content)
    assert predicted["after"] == (None if "~" in version else first["after"])
    assert site.git(version, **options) == {
        **first,
        "before": first["after"],
        "changed": False,
        "remote_url_changed": False,
    }


@pytest.mark.long
def test_an_abbreviated_commit_is_cloned_and_fetched(site):
    assert site.git(site.sh("git -C r rev-parse --short v1~"))["changed"]
    assert site.content() == "zero"
    site.sh(ADVANCE + "; git -C r commit -q --allow-empty -m five")
    newer = site.sh("git -C r rev-parse --short main~")
    assert site.git(newer, check=True)["changed"]
    assert site.git(newer)["after"].startswith(newer)
    assert not site.git(newer, check=True)["changed"]
    assert "has no such version" in site.git("abcdef0123")["msg"]


@pytest.mark.long
@pytest.mark.parametrize(
    ("version", "options", "move"),
    [
        ("origin/main", {}, ADVANCE),
        ("review", {"refspec": "pull/1/head:review"}, ADVANCE + "; git -C r update-ref refs/pull/1/head main"),
        ("main", {}, "echo four > r/f; git -C r commit -qa --amend -m rewritten"),
    ],
)
def test_a_name_follows_the_remote(site, version, options, move):
    site.git(version, **options)
    site.sh(move)
    assert site.git(version, **options)["changed"]
    assert (site.content(), site.sh("git -C c status --porcelain")) == ("four", "")


@pytest.mark.long
@pytest.mark.parametrize("options", [{"depth": 1}, {"single_branch": True}])
def test_a_partial_clone_changes_its_branch_or_tag(site, options):
    for version, content in ("v2", "two"), ("dev", "dev"), ("v1", "one"), ("HEAD", "three"):
        assert site.git(version, **options)["changed"]
        assert site.content() == content
    assert site.sh("git -C c rev-list --count HEAD") == ("1" if "depth" in options else "4")
    assert site.git(site.sh("git -C r rev-parse --short v1~"), **options)["changed"]
    assert site.content() == "zero"


def test_the_same_commit_still_brings_its_branch_and_new_tags(site):
    site.git("main")
    site.sh("git -C r branch twin; git -C r tag v3")
    assert not site.git("twin")["changed"]
    assert site.sh("git -C c status -sb; git -C c describe --tags") == "## twin...origin/twin\nv3"


@pytest.mark.long
def test_a_new_url_is_a_change(site):
    site.git()
    site.sh("cp -a r moved")
    results = [site.git(repo=f"{site.path}/moved{end}", check=check) for end, check in (("", 1), ("", 0), ("/", 0))]
    assert [(each["changed"], each["remote_url_changed"]) for each in results] == [(True, True)] * 2 + [(False, False)]
    assert site.sh("git -C c config remote.origin.url") == f"file://{site.path}/moved"


@pytest.mark.long
def test_a_branch_does_not_overwrite_an_untracked_file(site):
    site.git("main")
    site.sh("git -C r branch wider main && git -C c checkout -qb made && echo theirs > c/new && git -C c add new")
    site.sh("cd c && git -c user.name=a -c user.email=a@b commit -qm new && git push -q origin made:wider")
    site.sh("git -C c checkout -q main && echo mine > c/new")
    assert site.git("wider")["msg"].startswith("Failed to checkout wider")
    assert site.sh("cat c/new") == "mine"


@pytest.mark.long
@pytest.mark.parametrize("version", ["main", "v1"])
def test_local_commits_survive_without_force(site, version):
    site.git(version)
    site.sh(LOCAL_COMMIT)
    assert "local commits will be lost" in site.git(version, check=True)["warnings"][0]
    assert "local commits will be lost" in site.git(version)["msg"]
    assert site.content() == "mine"
    assert site.git(version, force=True)["changed"]
    assert site.content() != "mine"


@pytest.mark.long
def test_commits_on_another_branch_are_no_obstacle(site):
    site.git("main")
    site.sh("git -C c checkout -qb work; " + LOCAL_COMMIT)
    assert site.git("main")["changed"]
    assert site.git("work")["changed"]
    assert site.content() == "mine"


@pytest.mark.long
def test_a_bare_repository_changes_with_its_head(site):
    assert site.git("dev", bare=True)["changed"]
    assert not site.git("dev", bare=True)["changed"]
    site.sh(ADVANCE)
    assert site.git("dev", bare=True, check=True)["after"] == site.git("dev", bare=True)["after"]


@pytest.mark.long
@pytest.mark.parametrize("options", [{}, {"depth": 1}])
def test_head_follows_the_branch_that_is_checked_out(site, options):
    site.git("dev", **options)
    newest = site.sh("git -C r checkout -q dev; " + ADVANCE + "; git -C r checkout -q main; git -C r rev-parse dev")
    assert [site.git(check=check, **options)["after"] for check in (True, False)] == [newest] * 2
    assert (site.content(), site.sh("git -C c symbolic-ref HEAD")) == ("four", "refs/heads/dev")


@pytest.mark.long
def test_head_stays_on_a_branch_that_the_remote_lacks(site):
    site.git("dev")
    site.sh("git -C r branch -qD dev")
    result = site.git()
    assert (result["changed"], "does not have any more" in result["warnings"][0]) == (False, True)
    site.sh("git -C c checkout -qb mine")
    assert site.git()["msg"].startswith("Failed to checkout branch mine")
    assert (site.content(), site.sh("git -C c symbolic-ref HEAD")) == ("dev", "refs/heads/mine")


@pytest.mark.long
def test_result_keys_of_uncommon_options(site):
    site.git()
    assert "'up' does not appear to be a git repository" in site.git("main", remote="up", check=True)["stderr"]
    assert site.git(update=False, archive=site.path / "a.tar", check=True)["changed"]
    assert not (site.path / "a.tar").exists()


def git(*arguments: object) -> str:
    command = ["git", "-c", "user.name=a", "-c", "user.email=a@example.org", *map(str, arguments)]
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()


@pytest.mark.long
@pytest.mark.equipped
def test_options_for_an_existing_clone(module, tmp_path: Path) -> None:
    origin, dest, apart = tmp_path / "origin", tmp_path / "t", tmp_path / "apart"
    git("init", "-b", "main", origin)
    for text in "ab":
        git("-C", origin, "commit", "--allow-empty", "-m", text)
    args = {"repo": origin, "dest": dest, "version": "main"}
    module("git", **args)
    assert "no such remote" in module("git", remote="up", **args)["msg"]
    assert git("-C", dest, "remote") == "origin"
    predicted = module("git", archive=tmp_path / "a.zip", check=True, **args)
    assert (predicted["changed"], "would write the archive" in predicted["warnings"][0]) == (False, True)
    assert "already exists" in module("git", separate_git_dir=origin, **args)["msg"]
    if os.geteuid() == 0:
        dest.chmod(0o777)
        assert "another user can redirect" in module("git", separate_git_dir=apart, **args)["msg"]
        dest.chmod(0o755)
    assert module("git", separate_git_dir=apart, **args)["git_dir_before"] == str(dest / ".git")
    assert not module("git", separate_git_dir=apart, depth=1, **args)["changed"]
    assert git("-C", dest, "rev-parse", "--git-dir") == str(apart)
    assert git("-C", dest, "rev-list", "--count", "HEAD") == "1"


@pytest.mark.long
def test_a_commit_without_a_signature_is_not_checked_out(site):
    """Report 75609 of ansible/ansible."""
    site.git("main")
    site.sh(ADVANCE)
    assert "is not valid" in site.git("main", verify_commit=True)["msg"]
    assert site.content() == "three"
