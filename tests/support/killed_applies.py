"""Kills applies at random moments, and checks the ledger against the host after each.

As a program, in an empty directory: `killed_applies.py ROUNDS [SEED]`. Commands are forks of this process, which has
loaded what they need, and which inherits their orphans so that it can wait for all of them. PYPLAY_LEDGER_URL may name
a PostgreSQL database, whose ledger is emptied.
"""

from __future__ import annotations

import ctypes
import gc
import hashlib
import importlib
import json
import os
import random
import shutil
import signal
import sys
import time
from collections import Counter
from contextlib import closing, suppress
from pathlib import Path

from ledger_rows import KEY, ledger_at

from pyplay.cli.edge import run_command
from pyplay.executor.worker_setup import HOST_ACCESS_MODULES
from pyplay.ledger.kinds.intent import INTENT

VICTIMS = ("controller", "worker", "runner", "all")
NAMES = [f"{kind}{number}" for number in range(5) for kind in ("directory", "new", "old")]
LOADED = (
    "commands.plan_and_apply",
    "state.plan.file.plan_file",
    "state.plan.snapshot.recorder",
    "state.plan.snapshot.capture",
    "state.predict.controller.create_plan",
    "state.apply.controller.run_apply",
    "state.recording.controller.recovery",
    "scheduler.run",
)
LEDGER = os.environ.get("PYPLAY_LEDGER_URL", ".pyplay/ledger.db")
_SUBREAPER = 36  # prctl(2)


def start(*words: str) -> int:
    """Start a command whose standard output goes to the file `out`."""
    if pid := os.fork():
        return pid
    for descriptor, name in ((1, "out"), (2, "err")):
        os.dup2(os.open(name, os.O_CREAT | os.O_WRONLY | os.O_TRUNC), descriptor)
    os._exit(run_command(["pyplay", *words]))


def wait_for_all() -> None:
    """Wait until no process of a command is left."""
    with suppress(ChildProcessError):
        while True:
            os.wait()


def descendants(pid: int, depth: int = 0) -> list[tuple[int, int]]:
    """Return a process and all below it, each with its depth."""
    children: list[str] = []
    with suppress(OSError):
        children = [word for path in Path(f"/proc/{pid}/task").glob("*/children") for word in path.read_text().split()]
    return [(pid, depth), *(each for child in children for each in descendants(int(child), depth + 1))]


def is_done(path: Path) -> bool:
    """Whether the task for `path` has done its work."""
    return path.is_dir() or (path.is_file() and path.read_text() == path.name)


def reset(host: Path) -> None:
    """Give the host its old files, and remove the ledger."""
    for directory in (host, Path(".pyplay")):
        shutil.rmtree(directory, ignore_errors=True)
    if "://" in LEDGER:
        with closing(ledger_at(LEDGER)) as ledger:
            for table in ("workspaces", "entries", "stacks", "documents", "changes", "blobs", "holders", "locks"):
                ledger.database.execute(f"DELETE FROM pyplay_{table}")
    host.mkdir()
    for name in NAMES[2::3]:
        (host / name).write_text("before")


def has_locks() -> bool:
    """Whether the apply has begun to use the ledger."""
    with closing(ledger_at(LEDGER)) as ledger:
        return bool(ledger.locks())


def kill(host: Path, victim: str, chance: random.Random) -> None:
    """Apply the plan, and kill `victim` shortly after a random task has done its work, or before the first."""
    pid, moment = start("apply", "saved.plan"), chance.randrange(-2, len(NAMES))
    while not (is_done(host / NAMES[moment]) if moment >= 0 else has_locks()):
        if os.waitid(os.P_PID, pid, os.WEXITED | os.WNOHANG | os.WNOWAIT):
            break
        time.sleep(0.001)
    time.sleep(chance.random() * (0.003 if moment >= 0 else 0.1))
    for each, depth in descendants(pid):  # controller, zygote, worker, Runner
        if {"controller": depth == 0, "worker": depth == 2, "runner": depth > 2, "all": True}[victim]:
            with suppress(ProcessLookupError):
                os.kill(each, signal.SIGKILL)
    wait_for_all()


def check(host: Path) -> str:
    """Check the ledger and the next plan against the host, and return the outcome of the kill."""
    done = {str(host / name) for name in NAMES if is_done(host / name)}
    with closing(ledger_at(LEDGER)) as ledger:
        confirmed = {key.identity for key in ledger.entries("localhost")}
        assert confirmed <= done, "the ledger claims what is not there"
        start("plan", "site.yml", "--json", "-edecided=1")
        wait_for_all()
        entries = {key.identity: entry for key, entry in ledger.entries("localhost").items()}
        assert entries.keys() == done, f"lost or invented: {entries.keys() ^ done}"
        assert not ledger.documents(INTENT.stored_as)
        for path, entry in entries.items():
            if Path(path).name.startswith("old"):
                assert (entry.ownership, entry.original["content"]) == ("adopted", hashlib.sha1(b"before").hexdigest())
                assert "content" in json.loads(ledger.content(entry.kept) or "{}"), "the old content is lost"
            else:
                assert entry.ownership == "owned"
    steps = json.loads(Path("out").read_text())["groups"][0]["steps"]
    rest = {each["id"] for step in steps for each in step["resources"] if each["change"] not in ("none", "read")}
    sound = {path for path, entry in entries.items() if not entry.tainted}  # a call that was cut off is made again
    assert {str(host / name) for name in NAMES} - done == rest - (done - sound), "the next plan does not find the rest"
    return "recovered" if confirmed < done else "confirmed" if done else "untouched"


def main(rounds: int, seed: int = 0) -> None:
    """Kill `rounds` applies, and print how often each outcome occurred."""
    ctypes.CDLL(None).prctl(_SUBREAPER, 1)
    os.environ.update(PYPLAY_KEY=KEY, PYPLAY_LEDGER_URL=LEDGER)
    for name in (
        *(f"pyplay.{name}" for name in LOADED),
        *HOST_ACCESS_MODULES,
        "cryptography.hazmat.primitives.ciphers.aead",
    ):
        importlib.import_module(name)
    gc.freeze()
    host, chance = Path("host").absolute(), random.Random(seed)
    tasks = [
        {"file": {"path": f"{host}/{name}", "state": "directory"}}
        if name.startswith("directory")
        else {"copy": {"dest": f"{host}/{name}", "content": name}}
        for name in NAMES
    ]
    undecided = [task | {"when": "decided is defined or asked.rc == 0"} for task in tasks[9:]]
    tasks = [*tasks[:9], {"command": "true", "register": "asked", "changed_when": False}, *undecided]
    Path("site.yml").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    reset(host)
    start("plan", "site.yml", "-o", "saved.plan")
    wait_for_all()
    outcomes: Counter[str] = Counter()
    for number in range(rounds):
        reset(host)
        kill(host, victim := VICTIMS[number % len(VICTIMS)], chance)
        outcomes[f"{victim} {check(host)}"] += 1
    sys.stdout.write(json.dumps(outcomes, sort_keys=True) + "\n")


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
