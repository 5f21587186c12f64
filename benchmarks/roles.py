"""Measure pyplay, ansible-core with pipelining and Mitogen on your own playbooks, against converged hosts.

    python benchmarks/roles.py DIRECTORY -i INVENTORY --ansible BIN --rivals BIN [PLAYBOOK …] [-- -e name=value …]

The tools run in DIRECTORY, so they read its `ansible.cfg`, `roles` and `collections`. Without a PLAYBOOK, every `*.yml`
file in it is one. The playbooks really run and change the hosts: use hosts that you can throw away.

A first run of pyplay converges the hosts and is not measured. Then each rival runs once, between the runs of pyplay.
"""

from __future__ import annotations

import argparse
import re
import statistics
import sys
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

import contestants as by
from measure import measure_controller

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

FORKS = 50
RUNS_BETWEEN = 2  # of pyplay, before and after each rival
RECAP = re.compile(r"^(\S+) +: ok=(\d+) +changed=(\d+)", re.MULTILINE)


class Row(NamedTuple):
    """The figures of one playbook: the tasks that ran, and the wall seconds by tool."""

    name: str
    tasks: int
    seconds: Mapping[str, float]


def compare(name: str, directory: Path, own: by.Call, rivals: Mapping[str, by.Call]) -> Row:
    """Measure one playbook. Raises SystemExit if a tool fails, and warns if its recap differs from pyplay's."""
    measure_controller(own, directory)
    recaps: dict[str, list[tuple[str, str, str]]] = {}
    walls: dict[str, list[float]] = {}
    turns = between = [("pyplay", own)] * RUNS_BETWEEN
    for rival in rivals.items():
        turns = [*turns, rival, *between]
    for tool, call in turns:
        figures, output = measure_controller(call, directory)
        walls.setdefault(tool, []).append(figures["wall"])
        recaps[tool] = sorted(RECAP.findall(output))
        print(f"{name:20} {tool:13} {figures['wall']:7.2f} s wall {figures['cpu']:7.2f} s CPU", flush=True)
        if recaps[tool] != recaps["pyplay"]:
            print(f"warning: (host, ok, changed) is {recaps[tool]}, and {recaps['pyplay']} for pyplay", file=sys.stderr)
    tasks = sum(int(ok) for _, ok, _ in recaps["pyplay"])
    return Row(name, tasks, {tool: statistics.median(each) for tool, each in walls.items()})


def table(rows: Sequence[Row], rivals: Sequence[str]) -> Iterator[str]:
    """Yield the table, and a sentence with the range of the ratios."""
    yield "| playbook | tasks run | pyplay s | " + " | ".join(f"{tool} s | {tool} : pyplay" for tool in rivals) + " |"
    yield "|---|---:|---:|" + "---:|---:|" * len(rivals)
    for name, tasks, seconds in rows:
        cells = (f"{seconds[tool]:.1f} | {seconds[tool] / seconds['pyplay']:.1f}" for tool in rivals)
        yield f"| {name} | {tasks} | {seconds['pyplay']:.2f} | {' | '.join(cells)} |"
    ratios = {tool: [row.seconds[tool] / row.seconds["pyplay"] for row in rows] for tool in rivals}
    ranges = (f"{min(each):.1f} to {max(each):.1f} times as fast as {tool}" for tool, each in ratios.items())
    yield f"\npyplay is {', and '.join(ranges)}."


def main(argv: list[str]) -> None:
    """Measure the playbooks. The arguments after `--` go to every tool."""
    end = argv.index("--") if "--" in argv else len(argv)
    parser = argparse.ArgumentParser(description=(__doc__ or "").splitlines()[0])
    parser.add_argument("directory", type=Path)
    parser.add_argument("playbooks", type=Path, nargs="*", help="relative to the directory")
    parser.add_argument("-i", "--inventory", type=Path, required=True)
    parser.add_argument("--ansible", type=Path, required=True, help="directory of ansible-playbook")
    parser.add_argument("--rivals", type=Path, help="directory of ansible-playbook with Mitogen")
    parser.add_argument("--baseline", type=Path, help="the Python of another installation of pyplay")
    options = parser.parse_intermixed_args(argv[:end])
    directory: Path = options.directory.resolve()
    playbooks: list[Path] = [directory / each for each in options.playbooks] or sorted(directory.glob("*.yml"))
    if not playbooks:
        parser.error(f"{directory} has no playbook")
    rows: list[Row] = []
    for playbook in playbooks:
        arguments = (playbook, options.inventory.resolve(), FORKS, *argv[end + 1 :])
        rivals = {"ansible-core": by.ansible(options.ansible.absolute(), *arguments)}
        if options.rivals:
            rivals["Mitogen"] = by.mitogen(options.rivals.absolute(), *arguments)
        if options.baseline:
            rivals["baseline"] = by.baseline(options.baseline.absolute(), by.pyplay(*arguments))
        rows.append(compare(playbook.stem, directory, by.pyplay(*arguments), rivals))
    print("\n".join(table(rows, [tool for tool in rows[0].seconds if tool != "pyplay"])))


if __name__ == "__main__":
    main(sys.argv[1:])
