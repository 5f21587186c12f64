"""Compares two releases on generated examples. Run it from tests/parity, as root, or with `make test-release`:

    python -m releases                                  # the last release against the working tree
    python -m releases --old v0.7.0 replace applies     # only the cases of `replace`, and the applies

It prints each example that differs in the host's state, a task's status or the exit code, and exits with 1 unless
`intended.yml` lists all differences. It also applies each project with the old release; the new release's plan
must then have nothing that the old one's lacks.

ansible-core only lists the options of modules. The environment variables apply as in `random_modules`.
"""

from __future__ import annotations

import argparse
import os
import random
import sys
import tempfile
from collections import Counter, defaultdict
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))
sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "examples"))

from random_modules.draw import POSIX, draw, is_random, modules, picked, specifications
from random_modules.runs import PLACES, Pair, batches, environment
from random_projects.applies import drop_failing_tasks, working_project
from random_projects.controller_reads import reading_project
from random_projects.file_tasks import file_project
from random_projects.generate import project
from random_projects.repeats import with_repeats
from releases.compare import Finding, Releases
from releases.install import WORKING_TREE, install, last_release
from seeds import SEED, is_time_up
from web import web

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from random_modules.draw import Draw

MORE_IF_EDITED = 10
"""A module whose file differs between the releases gets so many times more seeds."""
PROJECTS_PER_SEED = 5
COLUMNS = ("examples", "same", "intended", "differ")


def _arguments() -> argparse.Namespace:
    has_posix = os.environ.get("PYPLAY_ORACLE_COLLECTIONS")
    parts = ["projects", "applies", *(name for name in modules("local", "lab") if has_posix or name not in POSIX)]
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("parts", nargs="*", default=parts, metavar="PART", help="projects, applies, or a module")
    parser.add_argument("--old", default=last_release(), help="a git revision; by default, the last release")
    parser.add_argument("--new", help="a git revision; by default, the working tree")
    parser.add_argument("--first", type=int, default=1, help="the first seed")
    parser.add_argument("--count", type=int, default=3, help="how many seeds for each generator")
    parser.add_argument("--where", choices=PLACES, help="only the modules' cases of this machine, or of the lab")
    options = parser.parse_args()
    if unknown := [name for name in options.parts if name not in parts]:
        parser.error(f"unknown part '{unknown[0]}'; choose from {', '.join(parts)}")
    return options


def _module_cases(releases: Releases, oracle: str, options: argparse.Namespace) -> list[Draw]:
    names = [name for name in options.parts if name not in ("projects", "applies")]
    drawn = [name for name in names if is_random(name)]
    documented = specifications(oracle, drawn, environment()) if drawn else {}
    cases: list[Draw] = []
    for name in names:
        cases += picked(name)
        if name in drawn:
            count = options.count * (1 if releases.old.module(name) == releases.new.module(name) else MORE_IF_EDITED)
            cases += [draw(name, seed, documented[name]) for seed in range(options.first, options.first + count)]
    return [case for case in cases if options.where in (None, case.where)]


def _runs(releases: Releases, seed: int) -> list[Finding]:
    numbers = range(seed * PROJECTS_PER_SEED, (seed + 1) * PROJECTS_PER_SEED)
    made = {f"{make.__name__}({number})": make(number) for make in (project, with_repeats) for number in numbers}
    # Without lock-step, two runs of the same release may differ.
    return releases.runs({f"the run of {name}": each for name, each in made.items() if each.ordered})


def _applies(releases: Releases, seed: int) -> list[Finding]:
    made = {make.__name__: working_project(releases.old_command, make, seed)[0] for make in (project, with_repeats)}
    made |= {"file_project": file_project(seed), "reading_project": reading_project(seed, commands=seed % 3 == 0)}
    drop_failing_tasks(releases.old_command, made["file_project"])
    return [releases.apply(f"the apply of {name}, seed {seed}", each) for name, each in made.items()]


def _jobs(
    releases: Releases, pair: Pair, options: argparse.Namespace
) -> Iterator[tuple[str, Callable[[], list[Finding]]]]:
    for part, compare in (("projects", _runs), ("applies", _applies)):
        if part in options.parts:
            for seed in range(options.first, options.first + options.count):
                yield part, partial(compare, releases, seed)
    for batch in batches(_module_cases(releases, pair.oracle, options)):
        yield "modules", partial(releases.modules, pair, batch)


def _report(jobs: list[tuple[str, Callable[[], list[Finding]]]]) -> int:
    totals = defaultdict[str, Counter[str]](Counter)
    for number, (part, job) in enumerate(jobs):
        if is_time_up():
            sys.stdout.write(f"The time of the search is up, after {number} of {len(jobs)} batches.\n")
            break
        for example, lines, differs in job():
            if lines:
                sys.stdout.write(f"== {example}\n" + "".join(f"  {line}\n" for line in lines))
                totals[part].update(["examples", "differ"])
            else:
                totals[part].update(["examples", "intended" if differs else "same"])
        sys.stdout.flush()
    sys.stdout.write(" " * 12 + "".join(f"{column:>12}" for column in COLUMNS) + "\n")
    for part, counts in totals.items():
        sys.stdout.write(f"{part:12}" + "".join(f"{counts[column]:12}" for column in COLUMNS) + "\n")
    return int(any(counts["differ"] for counts in totals.values()))


def main() -> int:
    """Do what the command line asks for."""
    options = _arguments()
    old, new = install(options.old), install(options.new) if options.new else WORKING_TREE
    sys.stdout.write(f"Each line has the outcome of {options.new or 'the working tree'} for that of {options.old}.\n")
    with tempfile.TemporaryDirectory(prefix="releases-") as top, web(Path(top)) as servers:
        pair = Pair(Path(top), os.environ["PYPLAY_ORACLE"], servers)
        jobs = list(_jobs(Releases(Path(top), old, new), pair, options))
        if SEED:  # so that searches whose time runs out try different examples
            random.Random(SEED).shuffle(jobs)
        return _report(jobs)


if __name__ == "__main__":
    sys.exit(main())
