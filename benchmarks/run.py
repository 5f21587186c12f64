"""Measure pyplay against the floor, and optionally against its rivals, on the same hosts.

    python benchmarks/run.py [--only w1-warm@10 …] [--runs 5] [--ansible BIN] [--rivals BIN] [--rust BIN]
                             [--baseline PYTHON]

`--ansible` is the directory of ansible-playbook. `--rivals` is that of pyinfra and of ansible-playbook with Mitogen.
`--rust` is that of ansible-core-rs.
Without them, the rivals keep their previous figures, together with the floor's time from that day.
`--baseline` is the Python of another installation of pyplay, such as the last release, which then runs in every round.

The floor and pyplay run alternately, and each rival runs once. Every run is checked for having done the work.
The figures go to `--out` as JSON, from which `report.py` makes its tables.
"""

from __future__ import annotations

import argparse
import json
import os
import platform
import shutil
import tempfile
from pathlib import Path
from typing import TYPE_CHECKING, Any

import contestants as by
from catalogue import FLEET, Field, Workload, workloads
from figures import middle
from forks import forks
from growth import growth
from measure import measure
from sshd import Hosts, sshd

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from contestants import Call

HERE = Path(__file__).parent
OWN = ("floor", "pyplay")

Runs = dict[str, list[dict[str, float]]]


def run_together(group: Sequence[Workload], hosts: Hosts, runs: int, baseline: Path | None) -> dict[str, Runs]:
    """Measure some workloads in interleaved rounds. Rivals run only in the first round."""
    figures: dict[str, Runs] = {workload.name: {} for workload in group}
    for number in range(runs):
        for workload in group:
            for name, call in workload.calls.items():
                if name in OWN or not number:
                    measured = run_one(workload, name, call, hosts)
                    figures[workload.name].setdefault(name, []).append(measured)
        for workload in group if baseline else ():
            measured = run_one(workload, "baseline", by.baseline(baseline, workload.calls["pyplay"]), hosts)
            figures[workload.name].setdefault("baseline", []).append(measured)
    return figures


def run_one(workload: Workload, name: str, call: Call, hosts: Hosts) -> dict[str, float]:
    """Measure one run of a contestant. Raises SystemExit if it did not do the work."""
    if workload.fresh:
        shutil.rmtree(hosts.work, ignore_errors=True)
        hosts.work.mkdir()
    if workload.big:
        (hosts.work / "bench0000").mkdir(parents=True)
        hosts.make_big()
    with hosts.with_profile(workload.profile):
        result, output = measure(call, hosts, big=workload.big)
    if not workload.check(output):
        raise SystemExit(f"{workload.name}, {name}: the work was not done:\n{output[-2000:]}")
    summary = f"{result['wall']:7.2f} s wall {result['cpu']:7.2f} s CPU {result['hosts_cpu']:6.2f} s hosts"
    print(f"{workload.name:14} {name:13} {summary}", flush=True)
    return result


def grouped(workloads: Iterable[Workload]) -> list[list[Workload]]:
    """Group the workloads that are interleaved; most run alone."""
    groups: list[list[Workload]] = []
    for workload in workloads:
        if groups and workload.beside == groups[-1][0].name:
            groups[-1].append(workload)
        else:
            groups.append([workload])
    return groups


def merged(before: Mapping[str, Any], workload: Workload, figures: Runs) -> dict[str, Any]:
    """Merge new figures into the saved ones. Rivals that did not run keep their old figures and floor."""
    floor = figures.get("floor")
    then = {key: middle(floor, key) for key in ("wall", "cpu")} if floor else {}
    floors = {**before.get("floors", {}), **{name: then for name in figures if name not in OWN and then}}
    return {"title": workload.title, "figures": {**before.get("figures", {}), **figures}, "floors": floors}


def versions(options: argparse.Namespace) -> dict[str, str]:
    """Return the versions of the rivals that are measured."""
    by_rival = {}
    if options.ansible:
        by_rival["ansible-core"] = by.version_of(options.ansible / "ansible-playbook", "--version")
    if options.rust:
        by_rival["ansible-core-rs"] = by.version_of(options.rust / "ansible", "--version")
    if options.rivals:
        by_rival["pyinfra"] = by.version_of(options.rivals / "pyinfra", "--version")
        ask = "import mitogen; print('.'.join(map(str, mitogen.__version__)))"
        by_rival["mitogen"] = "Mitogen " + by.version_of(options.rivals / "python", "-c", ask)
        by_rival["mitogen's core"] = by.version_of(options.rivals / "ansible-playbook", "--version")
    return by_rival


def main() -> None:
    """Measure the workloads and save the figures."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--only", nargs="*", help="names of workloads, such as w1-warm@10, or forks, growth")
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--ansible", type=Path, help="directory of ansible-playbook")
    parser.add_argument("--rivals", type=Path, help="directory of ansible-playbook with Mitogen, and of pyinfra")
    parser.add_argument("--rust", type=Path, help="directory of the program `ansible` of ansible-core-rs")
    parser.add_argument("--baseline", type=Path, help="the Python of another installation of pyplay")
    parser.add_argument("--collections", type=Path, help="where community.general and community.crypto are, for W13")
    parser.add_argument("--python", default="/usr/bin/python3", help="the hosts' interpreter")
    parser.add_argument("--out", type=Path, default=HERE / "results.json")
    options = parser.parse_args()
    kept: dict[str, Any] = json.loads(options.out.read_text()) if options.out.exists() else {}
    if options.ansible and options.rivals and options.only is None:
        kept = {}  # everything is measured anew
    kept.setdefault("workloads", {})
    kept["machine"] = {"cores": os.cpu_count(), "system": platform.platform(), "python": platform.python_version()}
    kept["versions"] = kept.get("versions", {}) | versions(options)
    with (
        tempfile.TemporaryDirectory(prefix="pyplay-bench-") as name,
        sshd(Path(name), FLEET[-1], options.python) as hosts,
    ):
        tables = {"forks": lambda: forks(hosts), "growth": lambda: growth(hosts, Path(name))}
        field = Field(hosts, Path(name), options.ansible, options.rivals, options.collections, options.rust)
        groups = grouped(workloads(field))
        known = [*(workload.name for group in groups for workload in group), *tables]
        if unknown := set(options.only or ()).difference(known):
            parser.error(f"there is no {', '.join(sorted(unknown))}; known are {', '.join(known)}")
        lasting = (*known, "w13@1")  # its figures outlast a run without --collections
        kept["workloads"] = {name: kept["workloads"][name] for name in lasting if name in kept["workloads"]}
        for group in groups:
            if options.only is not None and not any(workload.name in options.only for workload in group):
                continue
            figures = run_together(group, hosts, group[0].runs or options.runs, options.baseline)
            for workload in group:
                before = kept["workloads"].get(workload.name, {})
                kept["workloads"][workload.name] = merged(before, workload, figures[workload.name])
            options.out.write_text(json.dumps(kept, indent=1) + "\n")
        for title, measured in tables.items():
            if options.only is None or title in options.only:
                kept[title] = measured()
                options.out.write_text(json.dumps(kept, indent=1) + "\n")


if __name__ == "__main__":
    main()
