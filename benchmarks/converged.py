"""The wall time of plans and applies on converged hosts, relative to a regular run. Needs root and a built lab.

    python benchmarks/converged.py [--rows plan apply] [--columns distant] [--repeat 3] [--tasks 30]

Each column starts the lab's fleet, and converges it with one apply. The playbook gathers facts, and has small tasks
that take turns: `file`, `copy`, `template` and `lineinfile`. Each figure is the median of its runs.
"""

from __future__ import annotations

import argparse
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
from contextlib import contextmanager, nullcontext
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from collections.abc import Iterator

LAB = Path(__file__).resolve().parent.parent / "lab" / "lab"
FLEET = Path(os.environ.get("LAB_DIR", "/var/tmp/lab")) / "fleet.ini"


class Column(NamedTuple):
    """A fleet of `hosts`, which are `milliseconds` away. A `serial` of 0 stands for one batch."""

    title: str
    hosts: int
    milliseconds: int
    serial: int


class Row(NamedTuple):
    """A command, without its playbook."""

    title: str
    words: tuple[str, ...]


COLUMNS = {
    "distant": Column("10 hosts, 80 ms away, `serial: 1`", 10, 80, 1),
    "nearby": Column("30 nearby hosts, no `serial`", 30, 0, 0),
    "distant-together": Column("10 hosts, 80 ms away, no `serial`", 10, 80, 0),
    "nearby-rolling": Column("30 nearby hosts, `serial: 1`", 30, 0, 1),
}
ROWS = {
    "plan": Row("`plan`", ("plan",)),
    "apply": Row("`apply`, including its plan", ("apply", "--auto-approve")),
    "skip-unchanged": Row("`apply --skip-unchanged`", ("apply", "--auto-approve", "--skip-unchanged")),
    "drift": Row("`drift`", ("drift",)),
}


def write_project(directory: Path, tasks: int, serial: int) -> None:
    """Write `site.yml`. The hosts of the fleet share one disk, so each has a directory of its own."""
    top = "/srv/converged-{{ inventory_hostname }}"
    steps: list[dict[str, object]] = [{"name": "Top", "file": {"path": top, "state": "directory"}}]
    for number in range(1, tasks):
        path = f"{top}/{number}"
        kinds = [
            {"file": {"path": path, "state": "directory", "mode": "0755"}},
            {"copy": {"dest": path, "content": f"text {number}\n", "mode": "0644"}},
            {"template": {"dest": path, "src": "host.j2", "mode": "0644"}},
            {"lineinfile": {"path": path, "line": f"option {number}", "create": True, "mode": "0644"}},
        ]
        steps.append({"name": f"Task {number}", **kinds[number % len(kinds)]})
    play = {"name": "Converged", "hosts": "fleet", "serial": serial, "tasks": steps}
    (directory / "site.yml").write_text(json.dumps([play]))
    (directory / "host.j2").write_text("name = {{ inventory_hostname }}\n")


def seconds_of(directory: Path, *words: str) -> float:
    """Return the wall time of a command on the project in `directory`. Raises SystemExit if it fails."""
    command = [sys.executable, "-m", "pyplay", *words, "-i", str(FLEET), "site.yml"]
    environment = os.environ | {"XDG_STATE_HOME": str(directory / "state")}
    began = time.monotonic()
    done = subprocess.run(command, cwd=directory, env=environment, capture_output=True, text=True, check=False)
    if done.returncode:
        raise SystemExit(f"{' '.join(command)} ended with {done.returncode}:\n{(done.stdout + done.stderr)[-3000:]}")
    return time.monotonic() - began


@contextmanager
def fleet_of(column: Column) -> Iterator[None]:
    """Replace the lab's fleet with that of `column`, and stop it afterwards."""
    distance = ["--rtt", str(column.milliseconds)] if column.milliseconds else []
    subprocess.run([LAB, "fleet", str(column.hosts), *distance], check=True, stdout=subprocess.DEVNULL)
    try:
        yield
    finally:
        subprocess.run([LAB, "fleet", "down"], check=True, stdout=subprocess.DEVNULL)


def measure(column: Column, rows: list[Row], options: argparse.Namespace) -> list[float]:
    """Return the seconds of a regular run, and then those of each of `rows`."""
    with nullcontext() if options.running_fleet else fleet_of(column), tempfile.TemporaryDirectory() as name:
        directory = Path(name)

        def median(*words: str) -> float:
            return statistics.median(seconds_of(directory, *words) for _ in range(options.repeat))

        write_project(directory, options.tasks, 0)  # one batch converges faster
        seconds_of(directory, *ROWS["apply"].words)
        write_project(directory, options.tasks, column.serial)
        run = median()
        seconds_of(directory, *ROWS["apply"].words)  # the rows are to follow an apply of this very playbook
        return [run, *(median(*row.words) for row in rows)]


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=["plan", "apply", "skip-unchanged"])
    parser.add_argument("--columns", nargs="+", choices=COLUMNS, default=["distant", "nearby"])
    parser.add_argument("--tasks", type=int, default=30)
    parser.add_argument("--repeat", type=int, default=1)
    parser.add_argument("--running-fleet", action="store_true", help="use the fleet as it is, whatever the column says")
    options = parser.parse_args()
    rows = [ROWS[name] for name in options.rows]
    columns = [COLUMNS[name] for name in options.columns]
    measured = [measure(column, rows, options) for column in columns]
    lines = [
        ["command", *(column.title for column in columns)],
        ["---", *("---:" for _ in columns)],
        ["a regular run", *(f"{seconds[0]:.1f} s" for seconds in measured)],
    ]
    for number, row in enumerate(rows, 1):
        lines.append([row.title, *(f"{seconds[number] / seconds[0]:.2f}" for seconds in measured)])
    for cells in lines:
        print(f"| {' | '.join(cells)} |")


if __name__ == "__main__":
    main()
