"""Which files git ignores."""

import subprocess

import pytest

from pyplay.base.source.git import ignored_files


@pytest.fixture
def project(tmp_path):
    top = tmp_path / "project"
    names = ("site.yml", "secrets/a", "forced.key", "other.key", ":odd\n*.key", "clone/a", "vendor/a", "vendor/b")
    for path in (*(top / name for name in names), tmp_path / "outside/a"):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("x")
    (top / ".gitignore").write_text("secrets/\n*.key\n/private\n/clone\n")
    (top / "vendor/.gitignore").write_text("b\n")
    for name, target in {"link": "secrets/a", "private": "../outside", "public": "../outside"}.items():
        (top / name).symlink_to(target)
    for directory, forced in ((top, "forced.key"), (top / "clone", "a"), (top / "vendor", "a")):
        subprocess.run(["git", "init", "-q"], cwd=directory, check=True)
        subprocess.run(["git", "add", "-f", forced], cwd=directory, check=True)
    return top


CASES = {
    "site.yml": False,
    "secrets/a": True,
    "secrets/deleted": True,
    "forced.key": False,
    "other.key": True,
    ":odd\n*.key": True,
    "link": True,
    "private/a": True,
    "public/a": False,
    "clone/a": True,
    "vendor/a": False,
    "vendor/b": True,
    "../outside/a": False,
}


def test_a_file_is_ignored_by_its_own_name_its_target_or_a_link_to_it(project):
    ignored = ignored_files([str(project / name) for name in CASES], str(project))
    assert {name: str(project / name) in ignored for name in CASES} == CASES


def test_without_git_all_files_of_a_repository_count_as_ignored(project, monkeypatch):
    monkeypatch.setenv("PATH", "/nonexistent")
    assert ignored_files([f"{project}/site.yml", f"{project.parent}/outside/a"], str(project)) == {
        f"{project}/site.yml"
    }
