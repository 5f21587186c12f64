"""Installs a commit of this repository into an environment of its own."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]


@dataclass(frozen=True, slots=True)
class Release:
    """A pyplay: the Python that runs it, and its source."""

    python: str
    source: Path

    @property
    def version(self) -> tuple[int, ...]:
        text = (self.source / "src/pyplay/__init__.py").read_text(encoding="utf-8")
        return numbers(re.findall(r'^VERSION\b.*"(.+)"', text, re.MULTILINE)[0])

    def module(self, name: str) -> bytes | None:
        """Return the source of a module, if it has a file of its own."""
        path = self.source / f"modules/{name}.py"
        return path.read_bytes() if path.exists() else None


WORKING_TREE = Release(sys.executable, ROOT)


def numbers(version: str) -> tuple[int, ...]:
    """Return a version in a form that can be ordered."""
    return tuple(map(int, re.findall(r"\d+", version)[:3]))


def install(revision: str) -> Release:
    """Return the pyplay of a git revision. It is installed once, with its own pinned libraries."""
    command = ["git", "-C", ROOT, "rev-parse", "--verify", "--quiet", f"{revision}^{{commit}}"]
    commit = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False).stdout.strip()
    if not commit:
        sys.exit(f"git does not know the commit '{revision}'. In a shallow clone, run `git fetch --unshallow`.")
    top = ROOT / ".venvs/releases" / commit
    release = Release(str(top / "venv/bin/python"), top / "source")
    if not (top / "installed").exists():
        shutil.rmtree(top, ignore_errors=True)
        release.source.mkdir(parents=True)
        archive = subprocess.run(["git", "-C", ROOT, "archive", commit], stdout=subprocess.PIPE, check=True).stdout
        subprocess.run(["tar", "-x"], input=archive, cwd=release.source, check=True)
        subprocess.run([sys.executable, "-m", "venv", top / "venv"], check=True)
        pip = [release.python, "-m", "pip", "install", "--quiet", "--disable-pip-version-check"]
        subprocess.run([*pip, "-c", "constraints.txt", "."], cwd=release.source, check=True)
        (top / "installed").touch()
    return release


def last_release() -> str:
    """Return the commit of the newest release whose commit the changelog names."""
    changelog = (ROOT / "CHANGELOG.md").read_text(encoding="utf-8")
    return re.findall(r"^## .*, commit (\w+)\)$", changelog, re.MULTILINE)[0]
