"""Rewrite landed_cases.txt with the sampled cases of a commit that has passed CI: python record_landed.py COMMIT."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
from collections import defaultdict
from pathlib import Path

import pytest
import selection
from case_digests import digest_of_id, digest_of_values


class Collector:
    """A pytest plugin that writes both digests of each sampled case to `path`."""

    def __init__(self, path):
        self.path = path

    def pytest_collection_finish(self, session):
        items = [item for table in selection.tables(session.items) if selection.is_sampled(table) for item in table]
        self.path.write_text(json.dumps({item.nodeid: [digest_of_values(item), digest_of_id(item)] for item in items}))


def collect(commit, *, is_equipped):
    """Return the digests of the sampled cases of `commit` by their ids. They are collected in a new directory."""
    with tempfile.TemporaryDirectory() as scratch:
        tree, output = Path(scratch, "tree").resolve(), Path(scratch, "cases.json")
        tree.mkdir()
        subprocess.run(["tar", "-x", "-C", tree], input=_git("archive", commit), check=True)
        environment = dict(os.environ) if is_equipped else {"PATH": os.defpath, "HOME": scratch}
        environment |= {"PYTHONPATH": str(tree / "src"), "PYTEST_ADDOPTS": ""}
        command = [sys.executable, Path(__file__).resolve(), "--collect", output]
        done = subprocess.run(command, cwd=tree, env=environment, capture_output=True, text=True, check=False)
        if done.returncode:
            sys.exit(f"{done.stdout[-2000:]}{done.stderr}The tests of {commit} cannot be collected.")
        return json.loads(output.read_text())


def record(commit):
    """Return the text of the file. A case whose values differ between two collections is recorded by its id."""
    first, second = collect(commit, is_equipped=True), collect(commit, is_equipped=False)
    digests = defaultdict(set)
    for node_id, (of_values, of_id) in (first | second).items():
        is_stable = node_id not in first or first[node_id][0] == of_values
        digests[selection.function_of(node_id)].add(of_values if is_stable else of_id)
    count = int(_git("rev-list", "--count", commit, "--"))
    name = _git("rev-parse", "--short", commit).decode().strip()
    lines = [f"{count} commits, up to {name}. `make landed` writes this file."]
    lines += [f"{function} {' '.join(sorted(digests[function]))}" for function in sorted(digests)]
    return "\n".join(lines) + "\n"


def _git(*words):
    done = subprocess.run(["git", *words], stdout=subprocess.PIPE, check=False)
    if done.returncode:
        sys.exit(done.returncode)  # git has printed the cause
    return done.stdout


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["--collect", output]:
            del sys.modules["selection"], sys.modules["case_digests"]  # the commit's tests import their own
            sys.exit(pytest.main(["--collect-only", "-qq"], plugins=[Collector(Path(output))]))
        case [commit]:
            selection.LANDED.write_text(record(commit))
        case _:
            sys.exit("usage: make landed COMMIT=<a commit of main that has passed CI>")
