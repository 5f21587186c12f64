"""Make small changes to the source, and list those that no test notices. `make mutants` runs this.

mutmut and cosmic-ray do not fit: most of our tests start pyplay, which sends its modules to other processes, and one run
of the tests for each change would take days. `support/mutant_hunt.py` needs about one run in all.
The tests on the lab's hosts do not run here, so the suite catches at least this share.
"""

from __future__ import annotations

import argparse
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[1] / "support"))

from mutations import mutants_of, with_switches
from selection import draw

WRITERS = "assemble authorized_key blockinfile copy cron file get_url known_hosts lineinfile patch replace unarchive"
PACKAGES = ("scheduler", "language/variables", "ledger", "run", "history", "resume")
PACKAGES += ("state/removal", "state/recording", "state/predict", "state/apply")
AREAS = {name: [f"src/pyplay/{name}/**/*.py"] for name in PACKAGES}
AREAS["modules that write files"] = [f"modules/{name}.py" for name in WRITERS.split()]
WITHOUT_EFFECT = Path(__file__).with_name("without_effect.txt").read_text(encoding="utf-8").splitlines()


def choose(patterns, seed, count):
    paths = sorted(path for pattern in patterns for path in Path().glob(pattern))
    every = [mutant for path in paths for mutant in mutants_of(str(path), path.read_bytes())]
    chosen = []
    for mutant in sorted(every, key=lambda mutant: draw(seed, mutant.name)):
        if len(chosen) < count and not any(map(mutant.overlaps, chosen)):
            chosen.append(mutant)
    return [mutant for mutant in chosen if mutant.name not in WITHOUT_EFFECT]


def hunt(mutants, top, words, minutes):
    """Return the mutants that no test notices."""
    for name in "alive", "caught":
        (top / name).mkdir()
    for number in range(len(mutants)):
        (top / f"alive/{number}").touch()
    for path in {mutant.path for mutant in mutants}:
        own = {number: mutant for number, mutant in enumerate(mutants) if mutant.path == path}
        Path(path).write_bytes(with_switches(Path(path).read_bytes(), own, top))
    command = [sys.executable, "-m", "pytest", "-q", "--tb=no", "-p", "mutant_hunt", *words]
    variables = os.environ | {"MUTANTS": str(top), "MUTANTS_DEADLINE": str(time.time() + 60 * minutes)}
    with (top / "log").open("w") as log:
        streams = {"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log}
        processes = [
            subprocess.Popen(["nice", f"-{core + 1}", *command], env=variables, **streams)
            for core in range(os.cpu_count())
        ]
    for process in processes:
        process.wait()
    if len(list(top.glob("*/finished"))) < len(processes):
        sys.exit((top / "log").read_text()[-5000:])
    return [mutant for number, mutant in enumerate(mutants) if (top / f"alive/{number}").exists()]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, required=True)
    parser.add_argument("--count", type=int, required=True)
    parser.add_argument("--source", help="a directory; by default, each of the usual areas gets an equal share")
    parser.add_argument("--minutes", type=float, default="inf")
    parser.add_argument("words", nargs="*", help="for pytest")
    options = parser.parse_args()
    if not os.environ.get("THROWAWAY"):
        sys.exit("This rewrites the source, and runs broken modules. Start it with `make mutants`.")
    sources = {options.source: [f"{options.source}/**/*.py"]} if options.source else AREAS
    areas = {name: choose(paths, options.seed, options.count // len(sources)) for name, paths in sources.items()}
    areas["all"] = [mutant for mutants in areas.values() for mutant in mutants]
    print(f"Trying {len(areas['all'])} changes of seed {options.seed}", flush=True)
    top = Path(tempfile.mkdtemp(prefix="mutants-"))
    top.chmod(0o755)
    alive = hunt(areas["all"], top, options.words, options.minutes)
    if (top / "unusable").exists():
        print(f"\nThese tests fail here even without a change:\n{(top / 'unusable').read_text()}")
    if left := (top / "not run").read_text().splitlines():
        print(f"The time ran out before {len(left)} tests, which may catch more.")
    for path in sorted((top / "caught").iterdir()):
        print(f"{areas['all'][int(path.name)].name}\n    caught by {path.read_text()}")
    print("No test notices these. Add a test, or add the name to without_effect.txt:")
    for mutant in sorted(alive, key=lambda mutant: (mutant.path, mutant.line)):
        print(f"  line {mutant.line:4}  {mutant.name}")
    for name, mutants in areas.items():
        print(f"{name:25} {len(set(mutants) - set(alive)):3} of {len(mutants)} caught")


if __name__ == "__main__":
    main()
