"""The demonstration behind `make demo`: `site.yml` twice on throw-away SSH hosts, then plan, apply, drift and status.

python examples/demo.py [--dir .demo] [--hosts 3] [--cluster]

With `--cluster` (`make demo-cluster`), all of that runs on a throw-away cluster with two workers.
"""

from __future__ import annotations

import argparse
import os
import re
import shutil
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path

HERE = Path(__file__).parent
CHANGED = re.compile(r"^\S+\s+: ok=\d+\s+changed=(\d+)\s+unreachable=(\d+)\s+failed=(\d+)", re.MULTILINE)


def pyplay(directory: Path, title: str, *words: str, code: int = 0) -> str:
    """Run pyplay with its ledger, history and key in `directory`, show it, and return what was printed."""
    print(f"\n### {title}: pyplay {' '.join(words)}", flush=True)
    own = {
        "PYPLAY_LEDGER_URL": str(directory.resolve() / "ledger.db"),
        "XDG_STATE_HOME": str(directory.resolve() / "state"),
        "PYPLAY_KEY": "a key for this demonstration only",
    }
    process = subprocess.Popen(
        [sys.executable, "-m", "pyplay", *words], stdout=subprocess.PIPE, text=True, env=os.environ | own
    )
    printed = ""
    for line in process.stdout or ():
        print(line, end="", flush=True)
        printed += line
    if process.wait() != code:
        raise SystemExit(f"the run ended with {process.returncode}")
    return printed


def plan_and_apply(directory: Path, inventory: str, site: str) -> None:
    """Apply a saved plan; then spoil a file, find that as drift, and put it back.

    This uses one host. All are really this machine, and a ledger should know a machine under one name.
    """
    plan = str(directory / "site.plan")
    planning = ("plan", "-i", inventory, site, "--limit", "demo1", "-e", "max_clients=500", "-o", plan)
    pyplay(directory, "see a change first", *planning)
    pyplay(directory, "apply it", "apply", plan)
    spoiled = min(directory.rglob("style.css"))
    spoiled.chmod(0o666)
    drift = pyplay(directory, f"somebody ran chmod 666 {spoiled}", "drift", "-i", inventory, code=2)
    pyplay(directory, "plan to put it back", *planning)
    pyplay(directory, "apply it", "apply", plan)
    if spoiled.name not in drift or spoiled.stat().st_mode & 0o022:
        raise SystemExit("the drift was not found and put back")


def main() -> None:
    """Start the hosts, run, plan and apply, judge, stop the hosts."""
    parser = argparse.ArgumentParser(description="Run examples/site.yml twice on throw-away SSH hosts.")
    parser.add_argument("--dir", default=".demo", type=Path)
    parser.add_argument("--hosts", default=3, type=int)
    parser.add_argument("--cluster", action="store_true")
    options = parser.parse_args()
    shutil.rmtree(options.dir, ignore_errors=True)
    words = [
        sys.executable,
        str(HERE / "embedded_hosts.py"),
        "--hosts",
        str(options.hosts),
        "--dir",
        str(options.dir),
        "--until-eof",
    ]
    hosts = subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    stack = ExitStack()
    try:
        if not hosts.stdout or hosts.stdout.readline().strip() != "ready":
            raise SystemExit("the hosts did not start")
        if options.cluster:
            from local_cluster import local_cluster  # noqa: PLC0415  # needs the extra `cluster`

            cluster = stack.enter_context(local_cluster(options.dir / "cluster", workers=2))
            os.environ["PYPLAY_EXECUTOR"] = cluster.url
            print(f"### Redis and the workers {' and '.join(cluster.workers)} are up: PYPLAY_EXECUTOR='{cluster.url}'")
        inventory, site = str(options.dir / "inventory.ini"), os.path.relpath(HERE / "site.yml")
        pyplay(options.dir, "first run", "-i", inventory, site, "--diff")
        again = CHANGED.findall(pyplay(options.dir, "second run", "-i", inventory, site, "--diff"))
        plan_and_apply(options.dir, inventory, site)
    finally:
        stack.close()
        if hosts.stdin:
            hosts.stdin.close()
        hosts.wait()
    if not again or any(figures != ("0", "0", "0") for figures in again):
        raise SystemExit("the second run changed something")
    print(f"The second run changed nothing on {len(again)} hosts. Their directories are under {options.dir}/.")
    pyplay(options.dir, "how the hosts stand", "status", "-i", inventory, "--stale", "1d", "--exit-code")


if __name__ == "__main__":
    main()
