"""Compares random projects: `python -m random_projects --first 1 --count 100 --oracle …/bin` from tests/parity.

Prints each project on which pyplay and ansible-core differ (its seed, the first difference) and, with `--shrink SECONDS`, the smallest
project found that still differs in that way. Finally prints how many agree.
"""

from __future__ import annotations

import argparse
import os
import shutil
import sys
import tempfile
import time
from collections import Counter
from pathlib import Path
from typing import TYPE_CHECKING

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))

from random_projects.generate import project
from random_projects.old_release import old_project
from random_projects.runs import Pair
from random_projects.shrink import shrink

if TYPE_CHECKING:
    from random_projects.compare import Difference
    from random_projects.generate import Project


def main() -> int:
    """Run the comparison that the command line asks for."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--first", type=int, default=1, help="the first seed")
    parser.add_argument("--count", type=int, default=20, help="how many seeds")
    parser.add_argument("--seconds", type=float, default=3600, help="start no further project after this time")
    parser.add_argument(
        "--shrink", type=float, default=0, help="seconds to spend on making each differing project small"
    )
    parser.add_argument("--oracle", help="the directory with ansible-playbook")
    parser.add_argument("--show", action="store_true", help="print the files of each differing project")
    parser.add_argument(
        "--cache", type=Path, help="a directory that keeps ansible-core's outputs; one for each version"
    )
    parser.add_argument("--old", action="store_true", help="compare compat = 2.16 with PYPLAY_OLD_ORACLE")
    options = parser.parse_args()
    oracle = options.oracle or os.environ.get("PYPLAY_OLD_ORACLE" if options.old else "PYPLAY_ORACLE", "")
    directory = Path(tempfile.mkdtemp(prefix="random-projects-"))
    pair = Pair(directory, oracle, options.cache, old=options.old)
    end = time.monotonic() + options.seconds
    compared = agreed = 0
    rows = Counter[str]()
    try:
        for seed in range(options.first, options.first + options.count):
            if time.monotonic() > end:
                break
            made = old_project(seed) if options.old else project(seed)
            difference = pair.difference(made)
            compared += 1
            agreed += difference is None
            if difference is not None and difference.documented:
                rows[difference.documented] += 1
            elif difference is not None:
                _report(seed, pair, made, difference, options)
    finally:
        pair.close()
        shutil.rmtree(directory, ignore_errors=True)
    sys.stdout.writelines(f"{count:5} {row}\n" for row, count in rows.most_common())
    sys.stdout.write(f"{agreed} of {compared} agree, {rows.total()} differ as documented\n")
    return int(agreed + rows.total() < compared)


def _report(seed: int, pair: Pair, made: Project, difference: Difference, options: argparse.Namespace) -> None:
    sys.stdout.write(f"== seed {seed}: {difference}\n")
    sys.stdout.flush()
    if options.shrink:

        def still(candidate: Project) -> bool:
            found = pair.difference(candidate)
            return found is not None and found.kind == difference.kind and not found.documented

        made = shrink(made, still, options.shrink)
        sys.stdout.write(f"smaller: {pair.difference(made)}\n")
    if options.shrink or options.show:
        sys.stdout.write(
            f"arguments: {made.arguments}\n" + "".join(f"--- # {path}\n{text}" for path, text in made.texts().items())
        )
    sys.stdout.flush()


if __name__ == "__main__":
    sys.exit(main())
