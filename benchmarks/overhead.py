"""What plans, applies and the ledger add to W1, on the hosts of a private sshd.

    python benchmarks/overhead.py plan HOSTS [PAIRS]     a plan, against `--check --diff`
    python benchmarks/overhead.py apply HOSTS [PAIRS]    the apply of a saved plan, against a run
    python benchmarks/overhead.py ledger HOSTS [PAIRS]   a run with `ledger = always`, against one without
    python benchmarks/overhead.py drift HOSTS            drift, against the run that made W1's files

A first run makes the files and fills the ledger, so that the pairs change nothing. The order within a pair alternates.
"""

from __future__ import annotations

import os
import statistics
import sys
import tempfile
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING

from catalogue import DIRECTORY, answered, says
from contestants import Call
from measure import measure
from sshd import Hosts, sshd

if TYPE_CHECKING:
    from collections.abc import Generator

W1 = str(DIRECTORY / "w1" / "site.yml")
FIGURES = {"wall": "wall time", "cpu": "CPU time on the controller", "hosts_cpu": "CPU time on the hosts"}
BASELINES = {"plan": "diff", "apply": "run", "ledger": "run"}


class Project:
    """W1 on `hosts`, with its key, its ledger and its saved plan in `directory`."""

    def __init__(self, hosts: Hosts, directory: Path) -> None:
        count, saved = len(hosts.addresses), str(directory / "w1.plan")
        where = ["-f", str(max(5, count)), "-i", str(hosts.inventory)]
        self._hosts = hosts
        self._files = {"PYPLAY_KEY_FILE": str(directory / "key"), "PYPLAY_LEDGER_URL": str(directory / "ledger.db")}
        self._commands = {
            "run": ([*where, W1], answered(count)),
            "ledger": ([*where, W1], answered(count)),
            "diff": (["--check", "--diff", *where, W1], answered(count)),
            "plan": (["plan", *where, W1], says(f"{count * 30} unchanged")),
            "save": (["plan", "-o", saved, *where, W1], says("Saved")),
            "apply": (["apply", saved], answered(count)),
            "drift": (["drift", *where], says(f"{count} host")),
        }

    def measure(self, name: str) -> dict[str, float]:
        """Return the figures of the command `name`. Raises SystemExit if it did not do the work."""
        words, is_done = self._commands[name]
        environment = {**self._files, "PYPLAY_LEDGER": "always" if name == "ledger" else "apply"}
        figures, output = measure(Call([sys.executable, "-m", "pyplay", *words], environment), self._hosts, settle=0.1)
        if not is_done(output):
            raise SystemExit(f"{name}: the work was not done:\n{output[-2000:]}")
        return figures


@contextmanager
def project(count: int) -> Generator[Project]:
    """Yield a project on `count` empty hosts."""
    os.environ.pop("PYPLAY_KEY", None)  # a secret in the environment would add masking to both sides
    with (
        tempfile.TemporaryDirectory(prefix="pyplay-bench-") as name,
        sshd(Path(name), count, "/usr/bin/python3") as hosts,
    ):
        yield Project(hosts, Path(name))


def compare(name: str, count: int, pairs: int = 9) -> None:
    """Print the median ratios of the command `name` to its baseline."""
    baseline = BASELINES[name]
    with project(count) as w1:
        for step in ("ledger", "save") if name == "apply" else ("ledger",):
            w1.measure(step)
        orders = [(name, baseline) if number % 2 else (baseline, name) for number in range(pairs)]
        measured = [{each: w1.measure(each) for each in order} for order in orders]
    for figure, title in FIGURES.items():
        ratios = sorted(pair[name][figure] / pair[baseline][figure] for pair in measured)
        seconds = statistics.median(pair[baseline][figure] for pair in measured)
        print(f"{title}: {statistics.median(ratios):.3f} times {seconds:.2f} s ({ratios[0]:.2f} to {ratios[-1]:.2f})")


def drift(count: int) -> None:
    """Print the times of a first run, and of the search for drift after it."""
    with project(count) as w1:
        run, search = w1.measure("ledger"), w1.measure("drift")
    for figure, title in FIGURES.items():
        print(f"{title}: {search[figure] / run[figure]:.2f} times {run[figure]:.1f} s")


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["drift", count]:
            drift(int(count))
        case [name, *numbers] if name in BASELINES and len(numbers) in (1, 2):
            compare(name, *map(int, numbers))
        case _:
            sys.exit(__doc__)
