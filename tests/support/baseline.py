"""The cases of the baseline, a commit that has passed CI. A case that is not among them is new or changed."""

from __future__ import annotations

import fcntl
import hashlib
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
from case_digests import digest_of_values


def last_release(root):
    """Return the commit of the newest release whose commit the changelog names."""
    changelog = (root / "CHANGELOG.md").read_text(encoding="utf-8")
    return re.findall(r"^## .*, commit (\w+)\)$", changelog, re.MULTILINE)[0]


def baseline_commit(root):
    return (root / "tests/baseline.txt").read_text(encoding="utf-8").strip()


def has_baseline(root):
    """Whether git has the baseline. A shallow clone or an unpacked archive does not."""
    command = f"git cat-file -e {baseline_commit(root)}"
    return subprocess.run(command, shell=True, cwd=root, capture_output=True, check=False).returncode == 0


def baseline_cases(root, files):
    """Return the digests of the cases that the test `files` had in the baseline, in any directory."""
    names = sorted({file.name for file in files})
    commit = baseline_commit(root)
    # Tables depend on the Python, and on the programs that `.ci/setup` provides.
    provided = sorted(name for name in os.environ if name.startswith("PYPLAY_"))
    recipe = [names, sys.executable, provided, Path(__file__).with_name("case_digests.py").read_bytes()]
    cache = root / ".venvs/baseline" / f"{commit}-{hashlib.sha256(repr(recipe).encode()).hexdigest()[:16]}"
    cache.parent.mkdir(parents=True, exist_ok=True)
    with cache.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # each worker of pytest-xdist gets here
        if not cache.exists():
            cache.write_text(_collect(root, commit, names))
    return set(cache.read_text().split())


def _collect(root, commit, names):
    with tempfile.TemporaryDirectory() as scratch:
        tree, output = Path(scratch, "tree").resolve(), Path(scratch, "digests")
        tree.mkdir()
        archive = subprocess.run(["git", "archive", commit], cwd=root, stdout=subprocess.PIPE, check=True).stdout
        subprocess.run(["tar", "-x", "-C", tree], input=archive, check=True)
        existing = [path for path in (tree / "tests").rglob("test_*.py") if path.name in names]
        if not existing:
            return ""
        environment = os.environ | {"PYTHONPATH": str(tree / "src"), "PYTEST_ADDOPTS": ""}
        command = [sys.executable, Path(__file__).resolve(), output, *existing]
        done = subprocess.run(command, cwd=tree, env=environment, capture_output=True, text=True, check=False)
        if not output.exists():
            pytest.exit(f"{done.stdout[-2000:]}{done.stderr}The tests of {commit} cannot be collected.", 1)
        return output.read_text()


class _Collector:
    """A pytest plugin that writes the digest of each case to `path`."""

    def __init__(self, path):
        self.path = path

    def pytest_collection_finish(self, session):
        self.path.write_text("\n".join(digest_of_values(item) for item in session.items if hasattr(item, "callspec")))


if __name__ == "__main__":
    del sys.modules["case_digests"]  # the baseline's tests import their own
    # Rewriting assertions and scanning the source for Hypothesis would take most of the time.
    options = ["--collect-only", "-qq", "--assert=plain", "-p", "no:hypothesispytest"]
    pytest.main([*options, *sys.argv[2:]], plugins=[_Collector(Path(sys.argv[1]))])
