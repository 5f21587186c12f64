"""How a plan file grows: hosts with 300 resources each, of which some differ from host to host.

    python benchmarks/plan_file.py [--hosts 100 1000] [--own 0 10]

Each row is measured in a process of its own. Times are CPU seconds; "build" includes making the steps, which in a real
plan come from the workers.
"""

from __future__ import annotations

import argparse
import multiprocessing
import resource
import tempfile
import time
from itertools import pairwise, product
from pathlib import Path

from pyplay.base.user_key import Key
from pyplay.executor.zygote import relax_garbage_collection
from pyplay.language.templating.secrets import SecretTexts
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.report.secret_files import SecretFiles
from pyplay.state.plan.file.plan_file import read_proposal, write_proposal
from pyplay.state.plan.model.records import Proposal
from pyplay.state.plan.model.steps import Call, Step, Verdict
from pyplay.state.plan.render.document import document_of
from pyplay.state.plan.snapshot.recorder import Recorder
from pyplay.state.predict.controller.plan_builder import PlanBuilder

RESOURCES = 300


def step(number: int, owner: str) -> Step:
    """Return a step that gives a file another owner."""
    path = f"/etc/app/{number}.conf"
    args = {"path": path, "owner": owner}
    file = Resource(id=ResourceId("path", path), change=Change.UPDATE, before={"owner": "root"}, after={"owner": owner})
    call = Call(module="file", args=args, changed=True, resources=(file,))
    return Step(address=f"site > file {number}", verdict=Verdict.CHANGE, arguments=args, calls=(call,))


def measure(count: int, own: int) -> None:
    """Print the row for `count` hosts, each with `own` steps that no other host has."""
    relax_garbage_collection()
    times, builder, key = [time.process_time()], PlanBuilder(), Key(b"benchmark")
    hosts = [f"host{number}" for number in range(count)]
    builder.add_play("site", hosts)
    for number, host in product(range(RESOURCES), hosts):
        builder.add(host, step(number, host if number < own else "app"))
    plan = builder.build()
    times.append(time.process_time())
    document = document_of(plan, lambda value: value, str, SecretFiles(SecretTexts()))
    times.append(time.process_time())
    with tempfile.TemporaryDirectory() as directory:
        path = f"{directory}/plan"
        proposal = Proposal(plan=plan, document=document, options={}, snapshot=Recorder().blank)
        write_proposal(path, proposal, document, key, "")
        times.append(time.process_time())
        read_proposal(path, key)
        times.append(time.process_time())
        size = Path(path).stat().st_size >> 10
    seconds = " | ".join(f"{end - start:.2f}" for start, end in pairwise(times))
    print(f"| {count} | {own} | {size} | {resource.getrusage(resource.RUSAGE_SELF).ru_maxrss >> 10} | {seconds} |")


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--hosts", type=int, nargs="+", default=[100, 1000])
    parser.add_argument("--own", type=int, nargs="+", default=[0, 10], help="steps that differ from host to host")
    options = parser.parse_args()
    print("| hosts | own steps | file, KB | memory, MB | build | document | save | load |")
    print("|---:" * 8 + "|", flush=True)
    for own, count in product(options.own, options.hosts):
        process = multiprocessing.Process(target=measure, args=(count, own))
        process.start()
        process.join()
        if process.exitcode:
            raise SystemExit("the measurement has failed")


if __name__ == "__main__":
    main()
