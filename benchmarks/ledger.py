"""What the ledger costs, as ratios. The hosts are those of a private sshd.

    python benchmarks/ledger.py distant   wall time of applies with PostgreSQL 30 ms away, against SQLite
    python benchmarks/ledger.py cpu       controller CPU time of applies with their plans, against regular runs
    python benchmarks/ledger.py tree      wall time of a plan of 5,000 unchanged files, against a regular run
    python benchmarks/ledger.py limit     wall time of a plan for one host if the ledger has 1,000, against only that

`distant` needs PostgreSQL and the extra `postgres`. `overhead.py` measures what the ledger adds to a regular run.
"""

from __future__ import annotations

import argparse
import itertools
import os
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from contextlib import closing, contextmanager, suppress
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from contestants import Call
from measure import measure_controller
from sshd import Hosts, free_port, sshd

from pyplay.base import user_key
from pyplay.ledger.key import LedgerKey
from pyplay.ledger.store.sql import connect

if TYPE_CHECKING:
    from collections.abc import Callable, Generator

ROUND_TRIP = 30  # milliseconds
COPY_ENTRIES = """
    INSERT INTO pyplay_entries SELECT workspace, ?1, kind, name, version, replace(body, scope, ?1), receipts
    FROM pyplay_entries WHERE scope = 'bench0000'"""
COPY_STACKS = "INSERT INTO pyplay_stacks SELECT workspace, stack, ?1 FROM pyplay_stacks WHERE scope = 'bench0000'"
COPY_DOCUMENTS = """
    INSERT INTO pyplay_documents SELECT workspace, kind, replace(name, 'bench0000', ?1), version,
    replace(body, 'bench0000', ?1) FROM pyplay_documents WHERE name LIKE '%bench0000%' AND kind <> 'machine'"""


class Site:
    """A playbook with `tasks` for `hosts`, in `directory`."""

    def __init__(self, directory: Path, hosts: Hosts, tasks: list[str]) -> None:
        self.hosts = hosts
        self.ledger = str(directory / "ledger.db")
        self._directory = directory
        self._workspaces = itertools.count()
        self._workspace = "default"
        first = "file: {path: '{{ work }}', state: directory}"
        lines = ["- hosts: all", "  gather_facts: false", "  tasks:", *(f"    - {task}" for task in (first, *tasks))]
        (directory / "site.yml").write_text("\n".join(lines) + "\n")

    def run(self, *words: str, expected: str, ledger: str = "", inventory: Path | None = None) -> dict[str, float]:
        """Return the figures of a pyplay command. Raises SystemExit unless its output has the `expected` text."""
        command = [sys.executable, "-m", "pyplay", *words, "-i", str(inventory or self.hosts.inventory), "site.yml"]
        environment = {
            "PYPLAY_KEY_FILE": str(self._directory / "key"),
            "PYPLAY_LEDGER_URL": ledger or self.ledger,
            "PYPLAY_WORKSPACE": self._workspace,
        }
        figures, output = measure_controller(Call(command, environment), self._directory)
        if expected not in output:
            raise SystemExit(f"the work was not done:\n{output[-2000:]}")
        return figures

    def apply(self, *words: str, expected: str, ledger: str = "") -> dict[str, float]:
        """Return the figures of an apply with its plan."""
        return self.run("apply", "--auto-approve", *words, expected=expected, ledger=ledger)

    def reset(self) -> None:
        """Empty the hosts, and start a new workspace."""
        shutil.rmtree(self.hosts.work, ignore_errors=True)
        self.hosts.work.mkdir()  # all hosts are one machine, so only one of them could create it
        self._workspace = f"w{next(self._workspaces)}"

    def first_apply(self, ledger: str = "") -> dict[str, float]:
        """Return the figures of an apply to empty hosts."""
        self.reset()
        return self.apply(expected=" created.", ledger=ledger)

    def first_run(self) -> dict[str, float]:
        """Return the figures of a regular run on empty hosts."""
        self.reset()
        return self.run(expected="failed=0")


def files(count: int) -> list[str]:
    """Return tasks that write one file each."""
    task = "{name: File N, copy: {dest: '{{ work }}/N', content: 'N {{ release | default(1) }}'}}"
    return [task.replace("N", str(number)) for number in range(count)]


@contextmanager
def site(count: int, tasks: list[str]) -> Generator[Site]:
    """Yield a site with `count` empty hosts."""
    os.environ.pop("PYPLAY_KEY", None)  # a secret in the environment would add masking to both sides
    with (
        tempfile.TemporaryDirectory(prefix="pyplay-bench-") as name,
        sshd(Path(name), count, "/usr/bin/python3") as hosts,
    ):
        yield Site(Path(name), hosts, tasks)


@contextmanager
def distant_postgres() -> Generator[str]:
    """Yield the URL of an empty database, `ROUND_TRIP` away."""
    initdb = shutil.which("initdb") or max(Path("/usr/lib/postgresql").glob("*/bin/initdb"), default=None)
    if initdb is None:
        raise SystemExit("PostgreSQL is needed: install postgresql")
    user = "nobody" if os.geteuid() == 0 else None  # it refuses to run as root
    port, far_port = free_port(), free_port()
    with tempfile.TemporaryDirectory(prefix="pyplay-bench-") as top:

        def run(program: str, *words: str) -> None:
            command = [Path(initdb).with_name(program), "-D", f"{top}/data", *words]
            subprocess.run(command, user=user, cwd=top, check=True, stdout=subprocess.DEVNULL)

        if user:
            shutil.chown(top, user)
        run("initdb", "-U", "bench", "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync")
        run("pg_ctl", "-l", f"{top}/log", "-o", f"-k {top} -h 127.0.0.1 -p {port}", "-w", "start")
        delay = [sys.executable, str(Path(__file__).with_name("delay.py")), str(far_port), str(port), str(ROUND_TRIP)]
        with subprocess.Popen(delay, stderr=subprocess.DEVNULL) as proxy:
            try:
                _wait_for(far_port)
                yield f"postgresql://bench@127.0.0.1:{far_port}/postgres?sslmode=disable&gssencmode=disable"
            finally:
                proxy.terminate()
                run("pg_ctl", "-m", "immediate", "-w", "stop")


def _wait_for(port: int) -> None:
    for _ in range(100):
        with suppress(OSError), socket.create_connection(("127.0.0.1", port), timeout=1):
            return
        time.sleep(0.05)


def compare(
    title: str, figure: str, pairs: int, measured: Callable[[], dict[str, float]], base: Callable[[], dict[str, float]]
) -> None:
    """Print the median ratio of `figure` between two commands, which run alternately."""
    values = [(base()[figure], measured()[figure]) for _ in range(pairs)]
    ratios = sorted(value / baseline for baseline, value in values)
    seconds = statistics.median(baseline for baseline, _ in values)
    print(f"{title}: {statistics.median(ratios):.2f} times {seconds:.2f} s ({ratios[0]:.2f} to {ratios[-1]:.2f})")


def distant(pairs: int, divisor: int) -> None:
    """Compare PostgreSQL with SQLite, on 20 hosts with 50 changes each."""
    with site(20 // divisor, files(49 // divisor)) as each, distant_postgres() as url:
        compare("first apply", "wall", pairs, partial(each.first_apply, url), each.first_apply)


def cpu(pairs: int, divisor: int) -> None:
    """Compare applies with regular runs, on 15 hosts with 50 resources each."""
    with site(15 // divisor, files(49 // divisor)) as each:
        compare("first apply", "cpu", pairs, each.first_apply, each.first_run)
        unchanged = partial(each.apply, expected="changed=0")
        compare("unchanged apply", "cpu", pairs, unchanged, partial(each.run, expected="changed=0"))


def tree(pairs: int, divisor: int) -> None:
    """Compare a plan of a copied tree with a regular run."""
    with site(1, ["copy: {src: tree/, dest: '{{ work }}/tree'}"]) as each:
        for number in range(5000 // divisor):
            path = each.hosts.inventory.parent / "tree" / str(number // 100) / str(number)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(f"{number}\n")
        each.apply(expected=" created.")
        plan = partial(each.run, "plan", expected=" unchanged")
        compare("plan", "wall", pairs, plan, partial(each.run, expected="changed=0"))


def limit(pairs: int, divisor: int) -> None:
    """Compare plans for one host with 100 resources. One ledger also has copies of its rows for 999 other hosts."""
    with site(1000 // divisor, files(99)) as each:
        each.apply("--limit", "bench0000", expected=" created.")
        large = shutil.copy(each.ledger, f"{each.ledger}.large")
        with closing(connect(large, "default", LedgerKey(partial(user_key.Key, b"")))) as ledger:
            for number in range(1, 1000 // divisor):
                for statement in (COPY_ENTRIES, COPY_STACKS, COPY_DOCUMENTS):
                    ledger.database.execute(statement, f"bench{number:04}")
        plan = partial(each.run, "plan", "--limit", "bench0000", expected="100 unchanged")
        compare("plan", "wall", pairs, partial(plan, ledger=large), plan)


def main() -> None:
    """Measure what the command line names."""
    benchmarks = {"distant": distant, "cpu": cpu, "tree": tree, "limit": limit}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("benchmark", choices=benchmarks)
    parser.add_argument("--pairs", type=int, default=5)
    parser.add_argument("--small", action="store_true", help="use a tenth of the hosts and files, to try it out")
    options = parser.parse_args()
    benchmarks[options.benchmark](options.pairs, 10 if options.small else 1)


if __name__ == "__main__":
    main()
