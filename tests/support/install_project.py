"""A home with a project in it, beside a Galaxy on loopback."""

from __future__ import annotations

import contextlib
import os
import shutil
import sys
import tarfile
from typing import TYPE_CHECKING

from click.testing import CliRunner
from galaxy_site import Galaxy
from starts import run_command

from pyplay.cli.commands import install, mirror
from pyplay.galaxy.errors import ContentError

if TYPE_CHECKING:
    from pathlib import Path

    import click

COLLECTIONS = ".ansible/collections/ansible_collections"


class Project:
    """A home, a project in it, and the commands that run there."""

    def __init__(self, root: Path) -> None:
        self.root, self.galaxy = root / "project", Galaxy(root / "galaxy")
        self.root.mkdir()
        self.environ = {"HOME": str(self.root), "PATH": os.environ["PATH"], "LANG": "C.UTF-8"}
        (self.root / "ansible.cfg").write_text(f"[galaxy]\nserver = {self.galaxy.base}api/\n")

    def words(self, *words: str) -> list[str]:
        return [sys.executable, "-m", "pyplay", "install", *words]

    def __call__(self, *words: str, code: int = 0) -> str:
        return self.run(self.words(*words), code)

    def run(self, words: list[str], code: int = 0) -> str:
        # ansible-core prints the deprecation warnings of its own dependencies
        is_oracle = str(words[0]).startswith(os.environ.get("PYPLAY_ORACLE") or ())
        environ = self.environ | ({"PYTHONWARNINGS": "ignore"} if is_oracle else {})
        done = run_command(words, cwd=self.root, env=environ)
        assert done.returncode == code, done.stdout + done.stderr
        assert "Traceback" not in done.stderr
        return done.stdout + done.stderr

    def version(self, name: str) -> str:
        path = self.root.joinpath(COLLECTIONS, *name.split("."), "README.md")
        return path.read_text().split()[-1] if path.is_file() else ""


class InProcess(Project):
    """A project whose commands run in this process, which saves starting Python for each."""

    def __call__(self, *words: str, code: int = 0) -> str:
        return self._invoke(install.command, words, code)

    def mirror(self, *words: str, code: int = 0) -> str:
        return self._invoke(mirror.command, words, code)

    def _invoke(self, command: click.Command, words: tuple[str, ...], code: int) -> str:
        with contextlib.chdir(self.root):
            environ = {**dict.fromkeys(os.environ), **self.environ}
            result = CliRunner().invoke(command, words, env=environ, standalone_mode=False)
        if result.exception and not isinstance(result.exception, ContentError):
            raise result.exception
        output = result.output + str(result.exception or "")
        assert (1 if result.exception else result.return_value) == code, output
        return output

    def require(self, text: str) -> None:
        (self.root / "requirements.yml").write_text(text)

    def uninstall(self) -> None:
        shutil.rmtree(self.root / ".ansible")

    @property
    def lock(self) -> str:
        return (self.root / "pyplay.lock").read_text()

    def commit(self, directory: Path, tag: str) -> None:
        """Commit all files of `directory` to its branch main, and tag the commit."""
        git = ["git", "-C", str(directory), "-c", "user.name=me", "-c", "user.email=me@example.com"]
        for words in ("init -q -b main", "add .", "commit -qm change", f"tag {tag}"):
            self.run([*git, *words.split()])


def make_role(directory: Path, text: str) -> Path:
    (directory / "tasks").mkdir(parents=True, exist_ok=True)
    (directory / "tasks/main.yml").write_text(f"- debug: msg={text}\n")
    return directory


def role_archive(root: Path, name: str, needs: str = "[]") -> Path:
    (root / f"src-{name}/meta").mkdir(parents=True)
    (root / f"src-{name}/tasks").mkdir()
    (root / f"src-{name}/meta/main.yml").write_text(f"dependencies: {needs}\n")
    (root / f"src-{name}/tasks/main.yml").write_text(f"- debug: msg={name}\n")
    path = root / "files" / f"{name}.tar.gz"
    with tarfile.open(path, "w:gz") as tar:
        tar.add(root / f"src-{name}", f"{name}-1.0")
    return path
