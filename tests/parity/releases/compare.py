"""Runs generated examples under two releases. Each difference is a line of the form "the new one's for the old one's"."""

from __future__ import annotations

import json
import re
import shutil
from collections import Counter
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

import yaml
from command_line import CommandLine
from module_cases import differences
from random_modules.compare import verdict
from random_modules.excuses import without
from random_modules.runs import PlaybookFailedError
from random_projects.applies import APPLY, arguments, files_left, outcome
from random_projects.compare import read
from random_projects.runs import Server
from releases.install import numbers

if TYPE_CHECKING:
    from random_modules.draw import Draw
    from random_modules.excuses import Excuse
    from random_modules.runs import Pair, Record
    from random_projects.generate import Project
    from releases.install import Release

INTENDED = yaml.safe_load(Path(__file__).with_name("intended.yml").read_text(encoding="utf-8"))
TEMPORARY_NAME = r"(?<=pyplay-)([0-9a-f]{24}|\w{8}\b)"
NOISE = [{"case": "^apt(_repository)?: .*update_cache", "lines": r"^\w+\.stdout"}]
"""What differs between two runs of one release: apt fetches its lists in parallel."""
IDLE = ("none", "read")
"""The verdicts of steps and the changes of resources that are no work."""


class Finding(NamedTuple):
    """An example, its differences that are not intended, and whether it has any difference."""

    example: str
    lines: list[str]
    differs: bool


class _Command(CommandLine):
    """The `pyplay` command of one release."""

    def __init__(self, root: Path, release: Release) -> None:
        shutil.rmtree(root, ignore_errors=True)
        root.mkdir()
        super().__init__(root)
        self.release = release

    def __call__(self, *words: str):
        return self._run([self.release.python, "-m", "pyplay", *words], "", {})


def _records(pair: Pair, cases: list[Draw]) -> list[Record | PlaybookFailedError]:
    """Return the record of each case, or the error if that case makes its whole playbook fail."""
    try:
        return without(pair.our_records(cases), TEMPORARY_NAME)
    except PlaybookFailedError as error:
        if len(cases) == 1:
            return [error]
    half = len(cases) // 2
    return _records(pair, cases[:half]) + _records(pair, cases[half:])


def _statuses(code: int, output: str) -> dict[str, object]:
    """Return the exit code, the recap, and the status of each task on each host."""
    told = read(code, output)
    statuses = {host: [f"{line.banner} {line.status}" for line in told.of_host(host)] for host in told.hosts}
    return {"exit code": code, "crashed": bool(told.crashed), "recap": told.recap, "status": statuses}


def _work(pyplay: _Command, made: Project) -> Counter[str]:
    """Return what a plan finds to do."""
    done = pyplay("plan", "--json", "--exit-code", *arguments(made))
    if not done.out:
        return Counter([f"no plan, and the exit code {done.code}"])
    plan = json.loads(done.out)
    work = Counter([f"the exit code {done.code}"] if done.code else [])
    for group in plan["groups"]:
        for step in group["steps"]:
            found = [f"{each['change']} {each['id']}" for each in step["resources"] if each["change"] not in IDLE]
            found += [step["verdict"]] if step["verdict"] not in IDLE else []
            work.update(f"{host}: {step['place']}: {each}" for host in group["hosts"] for each in found)
    for group in plan.get("orphans", {}).get("groups", []):
        work.update(f"{host}: orphan {each['id']}" for host in group["hosts"] for each in group["removals"])
    work.update(f"{host}: {each['kind']} is pending" for each in plan.get("owed", []) for host in each["hosts"])
    return work


class Releases:
    """Two releases, which work below `directory` in turn, so that their paths are the same."""

    def __init__(self, directory: Path, old: Release, new: Release) -> None:
        self.old, self.new = old, new
        self._directory = directory
        self.old_command = _Command(directory / "applied", old)
        self._new_command = _Command(directory / "applied", new)
        self._intended: list[Excuse] = NOISE + [
            excuse
            for version in INTENDED
            if old.version < numbers(version) <= new.version
            for excuse in INTENDED[version]
        ]

    def modules(self, pair: Pair, cases: list[Draw]) -> list[Finding]:
        """Compare cases of modules, which all run in the same place. In the lab, each release has its own host."""
        old_hosts = pair.hosts[::-1] if cases[0].where == "lab" else pair.hosts
        old = replace(pair, python=self.old.python, hosts=old_hosts)
        new = replace(pair, python=self.new.python)
        findings: list[Finding] = []
        for case, before, after in zip(cases, _records(old, cases), _records(new, cases), strict=True):
            example = f"{case.label} of {case}"
            if isinstance(before, dict) and isinstance(after, dict):
                found = verdict(case, before, after, lambda other: old.our_records([other])[0], self._intended)
                findings.append(Finding(example, *found))
            else:
                ends = [{"exit code": 0 if isinstance(each, dict) else each.code} for each in (after, before)]
                findings.append(self._finding(example, str(case), differences(*ends, "run")))
        return findings

    def runs(self, projects: dict[str, Project]) -> list[Finding]:
        """Compare the regular runs of projects, which are given by name."""
        ends: dict[str, list[object]] = {name: [] for name in projects}
        for release in (self.new, self.old):
            with closing(Server(release.python, "pyplay", self._directory, {})) as server:
                for name, made in projects.items():
                    code, stdout, stderr = server.run(made)
                    ends[name].append(_statuses(code, stdout + stderr) | {"files": files_left(self._directory / "p")})
        return [self._finding(name, str(made), differences(*ends[name], "run")) for name, made in projects.items()]

    def apply(self, example: str, made: Project) -> Finding:
        """Compare the applies of a project, and then both plans of what the old release has applied."""
        ends = []
        for command in (self._new_command, self.old_command):
            (code, _, files), output = outcome(command, made, *APPLY, "-v")  # which lists every task
            ends.append(_statuses(code, output) | {"files": files})
        known = _work(self.old_command, made)  # first, since the new release may convert the ledger
        news = _work(self._new_command, made) - known
        lines = differences(*ends, "apply") + [f"only the new plan has {each}" for each in news]
        return self._finding(example, str(made), lines)

    def _finding(self, example: str, text: str, lines: list[str]) -> Finding:
        patterns = [each["lines"] for each in self._intended if "lines" in each and re.search(each["case"], text)]
        unintended = [line for line in lines if not any(re.search(pattern, line) for pattern in patterns)]
        return Finding(example, unintended, bool(lines))
