"""The same playbook through ansible-core and through pyplay: same tasks, results, recap, exit code and files.

A case is a directory under `cases/` with `site.yml`, optionally `inventory.ini`, roles, files, and `arguments` (one
command line per line, each run in turn in the same directory), `ignored` (keys of results that are not compared).
Files that a case writes go to `work/`.
"""

from __future__ import annotations

import os
import shutil
import sys
from pathlib import Path
from typing import Any

import pytest
from agreed import Comparison, contents, rules
from module_cases import kinder
from outcome import Outcome, parse
from projects import cheaper
from starts import run_command

CASES = Path(__file__).parent / "cases"
INVENTORY = "a ansible_connection=local\nb ansible_connection=local\nc ansible_connection=local\n[pair]\na\nb\n"
ORACLE = os.environ.get("PYPLAY_ORACLE")

pytestmark = [
    pytest.mark.parity,
    pytest.mark.skipif(not ORACLE, reason="PYPLAY_ORACLE names no directory with ansible-playbook"),
]


def prepare(case: Path, target: Path) -> None:
    shutil.copytree(case, target)
    (target / "work").mkdir()
    (target / "home").mkdir()
    if not (target / "inventory.ini").exists():
        (target / "inventory.ini").write_text(INVENTORY)


def run(command: list[str], directory: Path, arguments: list[str], **variables: str) -> Outcome:
    environment = {k: v for k, v in os.environ.items() if not k.startswith(("ANSIBLE_", "PYPLAY_"))}
    environment |= {
        "HOME": str(directory / "home"),
        "ANSIBLE_NOCOLOR": "1",
        "ANSIBLE_PYTHON_INTERPRETER": "/usr/bin/python3" if Path("/usr/bin/python3").exists() else sys.executable,
        "LC_ALL": "C.UTF-8",
    }
    environment |= cheaper(command) | variables
    done = run_command([*command, "-i", "inventory.ini", *arguments, "site.yml"], cwd=directory, env=environment)
    outcome = parse(done.returncode, done.stdout)
    outcome.tasks = [(name, entries) for name, entries in outcome.tasks if entries or not name.endswith("TASK meta")]
    if not command[0].endswith("/ansible-playbook"):  # 2.16 prints the traceback of a module that crashes
        assert "Traceback (most recent" not in done.stdout + done.stderr
    return outcome


def without(value: Any, keys: set[str]) -> Any:
    """Return results without the keys that a case does not compare."""
    if isinstance(value, dict):
        return {key: without(each, keys) for key, each in value.items() if key not in keys}
    if isinstance(value, (list, tuple)):
        return type(value)(without(each, keys) for each in value)
    return value


def as_much_as(expected: list[Any], actual: list[Any]) -> list[Any]:
    """Return the tasks of a run in check mode without what our results report beyond ansible-core's."""
    return [
        (
            name,
            [(*mine[:-1], kinder(mine[-1], theirs[-1], "_check_")) for mine, theirs in zip(ours, entries, strict=True)],
        )
        if len(ours) == len(entries)
        else (name, ours)
        for (name, ours), (_, entries) in zip(actual, expected, strict=False)
    ] + actual[len(expected) :]


def files(directory: Path) -> dict[str, tuple[int, bytes]]:
    found = {}
    for path in sorted((directory / "work").rglob("*")):
        if path.is_symlink():
            found[str(path.relative_to(directory))] = (0, str(path.readlink()).encode())
        elif path.is_file():
            found[str(path.relative_to(directory))] = (
                path.stat().st_mode & 0o7777,
                path.read_bytes().replace(str(directory).encode(), b"@"),
            )
        else:
            found[str(path.relative_to(directory))] = (path.stat().st_mode & 0o7777, b"")
    return found


def command_lines(case: Path) -> list[list[str]]:
    listed = case / "arguments"
    return [line.split() for line in listed.read_text().splitlines()] if listed.exists() else [[]]


EACH_CASE = pytest.mark.parametrize("case", sorted(p for p in CASES.iterdir() if p.is_dir()), ids=lambda p: p.name)


@pytest.mark.gate_cases(
    "argument_specs", "check", "conditions", "delegation", "ended_while_failing", "facts", "inventory_changes"
)
@EACH_CASE
def test_pyplay_does_what_ansible_core_does(case: Path, tmp_path: Path) -> None:
    compare(case, tmp_path)


@pytest.mark.gate_cases("inventory_changes")
@EACH_CASE
def test_a_run_whose_tasks_are_all_handed_over_does_the_same(case: Path, tmp_path: Path) -> None:
    compare(case, tmp_path, "-e", f"pyplay_ansible={ORACLE}/ansible-playbook")


def runs(command: list[str], case: Path, directory: Path) -> list[tuple[Outcome, Any]]:
    """Return the outcome of each command line of a case, with the files that it leaves."""
    prepare(case, directory)
    ignored = set((case / "ignored").read_text().split()) if (case / "ignored").exists() else set()
    ends = []
    for arguments in command_lines(case):
        outcome = run(command, directory, arguments)
        outcome.tasks = without(eval(repr(outcome.tasks).replace(str(directory), "@")), ignored)
        ends.append((outcome, files(directory)))
    return ends


def compare(case: Path, tmp_path: Path, *ours_only: str) -> None:
    ours = runs([sys.executable, "-m", "pyplay", *ours_only], case, tmp_path / "pyplay")
    comparison = Comparison(ORACLE or "", contents(case), ours, rules(compare, as_much_as, kinder))
    if comparison.has_agreed:
        return
    theirs = runs([f"{ORACLE}/ansible-playbook"], case, tmp_path / "core")
    for arguments, (expected, their_files), (actual, our_files) in zip(command_lines(case), theirs, ours, strict=True):
        assert expected.tasks or any(word.startswith("--list") for word in arguments), "the case runs nothing"
        assert (as_much_as(expected.tasks, actual.tasks) if "--check" in arguments else actual.tasks) == expected.tasks
        assert actual.recap == expected.recap
        assert actual.code == expected.code
        assert our_files == their_files
    comparison.agrees()
