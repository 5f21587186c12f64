"""Compares modules with ansible-core, or measures what that reaches. Run it from tests/parity, as root:

    python -m random_modules --cache DIR --count 0 apt           # compare the chosen cases
    python -m random_modules --cache DIR --edges --only ^null apt  # each option null; also ^empty and ^delegated
    python -m random_modules --cache DIR --surroundings copy     # on drawn volumes, with ACLs, as another user
    python -m random_modules --cache DIR --measure --lines apt   # the share, and the lines that nothing reaches

A module's cases are the chosen ones of its table and `--count` random ones; `draw` describes the tables. The comparison
prints each case that differs, with lines of the form "pyplay's for ansible-core's", then the totals of each module.
ansible-core runs only for the outcomes that `agreed` does not know.

The measure runs only ansible-core, on the same cases and on the module's written case; `reach` describes what it counts.
With `--ours`, it runs only pyplay, without the written case.
The cache keeps ansible-core's record and trace of each case, and several processes can share it. A changed `prepare`, `reset`
or `observe` makes all cases of that table new, and changed values give other random cases. Chosen cases stay.
The figures in README.md are those of the default seeds.

PYPLAY_ORACLE and PYPLAY_ORACLE_COLLECTIONS apply as in test_modules.py, and PYPLAY_DEADLINE as in seeds.py.
Without names, it takes all modules that can run: some need PYPLAY_LAB, or the collection ansible.posix.
"""

from __future__ import annotations

import argparse
import json
import os
import random
import re
import sys
import tempfile
from collections import Counter, defaultdict
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))
sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "examples"))

from module_cases import CASES, read
from random_modules.compare import judge
from random_modules.draw import POSIX, Draw, draw, is_random, picked, specifications
from random_modules.edges import edges
from random_modules.reach import Reach, listing, measure, measure_ours, summary
from random_modules.runs import PLACES, Pair, batches, environment, keep
from random_modules.surroundings import WRITERS, chosen, surrounded
from random_modules.written import written_trace
from seeds import SEED, is_time_up
from web import web

COLUMNS = ("cases", "agree", "documented", "differ")


def _arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("modules", nargs="*", metavar="MODULE")
    parser.add_argument("--first", type=int, default=1, help="the first seed")
    parser.add_argument("--count", type=int, default=10, help="how many seeds for each module")
    parser.add_argument("--edges", action="store_true", help="add null and empty options, and delegation")
    parser.add_argument("--surroundings", action="store_true", help="add each seed in drawn surroundings")
    parser.add_argument("--only", default="", metavar="REGEX", help="only cases whose heading matches")
    parser.add_argument("--cache", type=Path, help="keeps ansible-core's records; one directory for each version")
    parser.add_argument("--where", choices=PLACES, help="only the cases of this machine, or those of the lab")
    parser.add_argument("--show", action="store_true", help="also print ansible-core's record of each case")
    parser.add_argument("--measure", action="store_true", help="give the share of statements that is reached")
    parser.add_argument("--ours", action="store_true", help="with --measure, trace pyplay instead")
    parser.add_argument("--kept", action="store_true", help="with --measure, run nothing: count what the cache has")
    parser.add_argument("--lines", action="store_true", help="with --measure, list the unreached lines")
    return parser.parse_args()


def _cases(pair: Pair, names: list[str], options: argparse.Namespace) -> list[Draw]:
    cases: list[Draw] = []
    if missing := [name for name in names if not pair.kept(name).exists()]:
        for name, specification in specifications(pair.oracle, missing, environment()).items():
            keep(pair.kept(name), specification)
    for name in names:
        specification = json.loads(pair.kept(name).read_text())
        seeds = range(options.first, options.first + options.count) if is_random(name) else ()
        cases += [*picked(name), *(draw(name, seed, specification) for seed in seeds)]
        if options.surroundings and name in WRITERS:
            cases += [*chosen(name), *(surrounded(name, seed, specification) for seed in seeds)]
        cases += edges(name, specification) if options.edges else []
    cases = [case for case in cases if options.where in (None, case.where)]
    return [case for case in cases if re.search(options.only, f"{case.label} of {case}")]


def _compare(pair: Pair, cases: list[Draw], *, show: bool) -> int:
    totals = defaultdict[str, Counter[str]](Counter)
    queue = list(batches(cases))
    if SEED:  # so that searches whose time runs out try different modules
        random.Random(SEED).shuffle(queue)
    for batch in queue:
        if is_time_up():
            compared = sum(counts["cases"] for counts in totals.values())
            sys.stdout.write(f"The time of the search is up, after {compared} of {len(cases)} cases.\n")
            break
        for case, (word, lines) in zip(batch, judge(pair, batch), strict=True):
            totals[case.module].update(["cases", word])
            for core in pair.core_records([case]) if show else ():
                lines.extend(f"ansible-core's {run}: {core[run]}" for run in case.runs)
            if lines:
                sys.stdout.write(f"== {case.label} of {case}\n" + "".join(f"  {line}\n" for line in lines))
        sys.stdout.flush()
    totals["all"] = sum(totals.values(), Counter[str]())
    sys.stdout.write(" " * 24 + "".join(f"{column:>12}" for column in COLUMNS) + "\n")
    for name, counts in totals.items():
        sys.stdout.write(f"{name:24}" + "".join(f"{counts[column]:12}" for column in COLUMNS) + "\n")
    return int(totals["all"]["differ"] > 0)


def _measure(pair: Pair, names: list[str], cases: list[Draw], *, kept: bool) -> dict[str, dict[str, Reach]]:
    cases = [case for case in cases if not kept or pair.path_of(case).exists()]
    written = [read(CASES / f"{name}.yml") for name in names]
    written = [case for case in written if case.where in PLACES and (not kept or pair.kept(case.sections).exists())]
    traces = [record["trace"] for batch in batches(cases) for record in pair.core_records(batch)]
    traces += [written_trace(pair, case.name) for case in written]
    return {name: measure(pair.oracle, name, traces) for name in names}


def _measure_ours(pair: Pair, names: list[str], cases: list[Draw]) -> dict[str, dict[str, Reach]]:
    records = [record for batch in batches(cases) for record in pair.our_records(batch, traced=True)]
    return measure_ours(names, [record["trace"] for record in records])


def _report(reaches: dict[str, dict[str, Reach]], *, lines: bool) -> int:
    if lines:
        sys.stdout.writelines(listing(reach) for parts in reaches.values() for reach in parts.values())
    sys.stdout.write(summary(reaches))
    return 0


def main() -> int:
    """Do what the command line asks for."""
    options = _arguments()
    has_posix = os.environ.get("PYPLAY_ORACLE_COLLECTIONS")
    names = options.modules or sorted(path.stem for path in CASES.glob("*.yml") if has_posix or path.stem not in POSIX)
    with tempfile.TemporaryDirectory(prefix="random-modules-") as top, web(Path(top)) as servers:
        pair = Pair(Path(top), os.environ["PYPLAY_ORACLE"], servers, ("h1", "h2"), options.cache)
        cases = _cases(pair, names, options)
        if options.measure and options.ours:
            return _report(_measure_ours(pair, names, cases), lines=options.lines)
        if options.measure:
            return _report(_measure(pair, names, cases, kept=options.kept), lines=options.lines)
        return _compare(pair, cases, show=options.show)


if __name__ == "__main__":
    sys.exit(main())
