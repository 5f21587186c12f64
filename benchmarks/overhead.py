"""What plans, applies and the ledger add to W1, on the hosts of a private sshd.

    python benchmarks/overhead.py plan HOSTS     a plan, against `--check --diff`
    python benchmarks/overhead.py apply HOSTS    the apply of a saved plan, against a run
    python benchmarks/overhead.py deploy HOSTS   an apply including its plan, against a run
    python benchmarks/overhead.py ledger HOSTS   a run with `ledger = always`, against one without
    python benchmarks/overhead.py log HOSTS      a run, against one that cannot write its log
    python benchmarks/overhead.py drift HOSTS    drift, against the run that made W1's files

A first run makes the files and fills the ledger, so that the pairs change nothing. The order within a pair alternates.
With `--first`, each run of `deploy` or `ledger` starts with empty hosts and an empty ledger instead.
"""

from __future__ import annotations

import argparse
import os
import shutil
import statistics
import sys
import tempfile
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING

import generate
from catalogue import DIRECTORY, answered, says
from contestants import Call
from measure import measure
from sshd import Hosts, sshd

if TYPE_CHECKING:
    from collections.abc import Generator

FIGURES = {"wall": "wall time", "cpu": "CPU time on the controller", "hosts_cpu": "CPU time on the hosts"}
BASELINES = {"plan": "diff", "apply": "run", "deploy": "run", "ledger": "run", "log": "unlogged"}


class Project:
    """W1, `times` over, on `hosts`, with its key, its ledger and its saved plan in `directory`."""

    def __init__(self, hosts: Hosts, directory: Path, times: int) -> None:
        w1 = str(generate.repeated(directory, DIRECTORY / "w1", times))
        count, saved = len(hosts.addresses), str(directory / "w1.plan")
        where = ["-f", str(max(5, count)), "-i", str(hosts.inventory)]
        self._hosts = hosts
        self._files = {"PYPLAY_KEY_FILE": str(directory / "key"), "PYPLAY_LEDGER_URL": str(directory / "ledger.db")}
        self._commands = {
            "run": ([*where, w1], answered(count)),
            "ledger": ([*where, w1], answered(count)),
            "log": ([*where, w1], answered(count)),
            "unlogged": ([*where, w1], answered(count)),
            "diff": (["--check", "--diff", *where, w1], answered(count)),
            "plan": (["plan", *where, w1], says(f"{count * times * 30} unchanged")),
            "save": (["plan", "-o", saved, *where, w1], says("Saved")),
            "apply": (["apply", saved], says("Applied: ")),
            "deploy": (["apply", "--auto-approve", *where, w1], says("Applied: ")),
            "drift": (["drift", *where], says(f"{count} host")),
        }

    def measure(self, name: str, *, first: bool = False) -> dict[str, float]:
        """Return the figures of the command `name`. Raises SystemExit if it did not do the work.

        If `first` is true, W1's files and the ledger are deleted beforehand.
        """
        if first:
            shutil.rmtree(self._hosts.work, ignore_errors=True)
            Path(self._files["PYPLAY_LEDGER_URL"]).unlink(missing_ok=True)
        self._hosts.work.mkdir(exist_ok=True)  # the hosts share it, so a plan must not expect each to create it
        words, is_done = self._commands[name]
        environment = {**self._files, "PYPLAY_LEDGER": "always" if name == "ledger" else "apply"}
        if name in ("log", "unlogged"):
            environment["PYPLAY_LEDGER"] = "never"
        if name == "unlogged":  # without a usable key, the progress is not logged either
            environment |= {"PYPLAY_HISTORY": "false", "PYPLAY_KEY_FILE": os.devnull}
        figures, output = measure(Call([sys.executable, "-m", "pyplay", *words], environment), self._hosts)
        if not is_done(output):
            raise SystemExit(f"{name}: the work was not done:\n{output[-2000:]}")
        return figures


@contextmanager
def project(count: int, times: int) -> Generator[Project]:
    """Yield a project on `count` empty hosts."""
    os.environ.pop("PYPLAY_KEY", None)  # a secret in the environment would add masking to both sides
    with (
        tempfile.TemporaryDirectory(prefix="pyplay-bench-") as name,
        sshd(Path(name), count, "/usr/bin/python3") as hosts,
    ):
        yield Project(hosts, Path(name), times)


def compare(w1: Project, name: str, pairs: int, *, first: bool) -> None:
    """Print the median ratios of the command `name` to its baseline."""
    baseline = BASELINES[name]
    for step in ("ledger", "save") if name == "apply" else ("ledger",):
        w1.measure(step)
    orders = [(name, baseline) if number % 2 else (baseline, name) for number in range(pairs)]
    measured = [{each: w1.measure(each, first=first) for each in order} for order in orders]
    for figure, title in FIGURES.items():
        ratios = sorted(pair[name][figure] / pair[baseline][figure] for pair in measured)
        seconds = statistics.median(pair[baseline][figure] for pair in measured)
        print(f"{title}: {statistics.median(ratios):.3f} times {seconds:.2f} s ({ratios[0]:.2f} to {ratios[-1]:.2f})")


def drift(w1: Project) -> None:
    """Print the time of a search for drift, as a ratio to the first run."""
    run, search = w1.measure("ledger"), w1.measure("drift")
    for figure, title in FIGURES.items():
        print(f"{title}: {search[figure] / run[figure]:.2f} times {run[figure]:.1f} s")


def main() -> None:
    """Measure what the command line names."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=(*BASELINES, "drift"))
    parser.add_argument("hosts", type=int)
    parser.add_argument("--pairs", type=int, default=9)
    parser.add_argument("--times", type=int, default=1, help="repeat W1's 30 tasks")
    parser.add_argument("--first", action="store_true", help="measure first runs, which change everything")
    options = parser.parse_args()
    if options.first and options.command not in ("deploy", "ledger"):
        parser.error("--first works only with `deploy` and `ledger`")
    with project(options.hosts, options.times) as w1:
        if options.command == "drift":
            drift(w1)
        else:
            compare(w1, options.command, options.pairs, first=options.first)


if __name__ == "__main__":
    main()
