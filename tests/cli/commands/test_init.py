"""The first five minutes: `pyplay init`, the example playbook, and messages that need no checkout."""

from __future__ import annotations

import ast
import os
import re
import shlex
from pathlib import Path

import pytest
from starts import PYPLAY, run_command

from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.starter import new_project

ROOT = Path(__file__).parents[3]


def run(cwd, home, *words):
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYPLAY_"))}
    done = run_command([*PYPLAY, *words], cwd=cwd, env={**environment, "HOME": str(home)})
    assert (done.returncode, done.stderr) == (0, ""), done.stdout + done.stderr
    return done.stdout


@pytest.mark.long
@pytest.mark.full
def test_the_printed_command_runs_the_project_inside_its_directory(tmp_path):
    home = tmp_path / "home"
    home.mkdir()
    last_line = run(tmp_path, home, "init", "new/my site").splitlines()[-1]
    assert shlex.split(last_line) == ["cd", "new/my site", "&&", "pyplay", "site.yml"]
    project = tmp_path / "new/my site"
    assert "changed=2" in run(project, home, "site.yml")
    assert (project / "output/hello.txt").read_text().startswith("Hello from localhost")
    assert "changed=0" in run(project, home, "site.yml")
    outside = [path for path in tmp_path.rglob("*") if path.is_file() and project not in path.parents]
    assert outside == [home / ".config/pyplay/key"]  # it encrypts the run's log
    assert "+Goodbye from localhost" in run(project, home, "plan", "site.yml", "-e", "hello_greeting=Goodbye")


@pytest.mark.parametrize(
    ("prepare", "message"),
    [
        pytest.param(lambda top: (top / "site.yml").write_text("mine"), "already has site.yml", id="a file"),
        pytest.param(lambda top: (top / "site.yml").symlink_to("gone"), "already has site.yml", id="a broken link"),
        pytest.param(lambda top: (top / "roles").symlink_to(top.parent), "already has roles/hello", id="a way out"),
        pytest.param(lambda top: (top / "roles").touch(), "roles: it is not a directory", id="fails half way"),
    ],
)
def test_nothing_is_replaced_or_left_behind(tmp_path, prepare, message):
    (tmp_path / "top").mkdir()
    prepare(tmp_path / "top")
    before = {path: path.lstat().st_size for path in (tmp_path / "top").iterdir()}
    with pytest.raises(ContentError, match=message):
        new_project(tmp_path / "top")
    assert {path: path.lstat().st_size for path in (tmp_path / "top").iterdir()} == before
    assert os.listdir(tmp_path) == ["top"]  # noqa: PTH208


@pytest.mark.long
def test_the_example_passes_a_check_on_a_fresh_host(tmp_path):
    output = run(ROOT, tmp_path, "-i", "fresh,", "-c", "local", "--check", "--diff", "examples/site.yml")
    assert "+max_clients=" in output
    assert not (tmp_path / "site").exists()


def texts_for_users(path):
    """Yield the strings in a source file that a user may see: all but docstrings, unless those are a command's help."""
    tree = ast.parse(path.read_text())
    docstrings = {id(node.value) for node in ast.walk(tree) if isinstance(node, ast.Expr)}
    for node in ast.walk(tree):
        is_text = isinstance(node, ast.Constant) and isinstance(node.value, str)
        if is_text and (id(node) not in docstrings or path.parent.name in ("commands", "modules")):
            yield node.value


@pytest.mark.long
def test_no_message_points_to_a_page_that_is_not_installed():
    page = re.compile(r"\bdocs/[\w{]")
    sources = [path for top in ("src", "modules") for path in (ROOT / top).rglob("*.py") if "docs/" in path.read_text()]
    assert [(path.name, text) for path in sources for text in texts_for_users(path) if page.search(text)] == []
