"""How long `pyplay status` takes on a large history.

    python benchmarks/status.py [--hosts 5000] [--days 90]

Each day has one run on all hosts, in which a few fail. The runs are imported before the command is timed.
"""

from __future__ import annotations

import argparse
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay.history.database import writing
from pyplay.history.importing import import_log

if TYPE_CHECKING:
    from pyplay.history.journal import Tables


def log_of(day: int, hosts: list[str]) -> Tables:
    """Return the log of the run `day` days ago. It has one task, since `status` reads no task's result."""
    began = time.time() - day * 86400
    return {
        "run": [[f"day{day}", "run", "pyplay site.yml", '["site.yml"]', "/ops", "ci", "4f1c9a7e" * 5, False, began]],
        "scope": [[True, "", ""]],
        "playbooks": [["site.yml", "/ops", "site.yml"]],
        "tasks": [[1, "All", "Configure", "", "template", "", False]],
        "results": [[n, 1, host, "ok" if (n + day) % 97 else "failed", 0, 1, ""] for n, host in enumerate(hosts, 1)],
        "concluded": [[]],
        "end": [[began + 60, "failed", 2, ""]],
    }


def main() -> None:
    """Fill a history, and time each format."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--hosts", type=int, default=5000)
    parser.add_argument("--days", type=int, default=90)
    options = parser.parse_args()
    hosts = [f"web{number}" for number in range(options.hosts)]
    with tempfile.TemporaryDirectory(prefix="pyplay-bench-") as top:
        Path(top, "hosts").write_text("\n".join(hosts))
        with writing(f"{top}/pyplay") as database:
            for day in range(options.days):
                import_log(database, log_of(day, hosts))
        for form in ("text", "json", "prometheus", "html"):
            words = [sys.executable, "-m", "pyplay", "status", "-i", "hosts", "--stale", "2d", "--format", form]
            before = os.times()
            text = subprocess.check_output(words, cwd=top, env={"XDG_STATE_HOME": top, "HOME": top}, text=True)
            _, _, user, system, wall = (new - old for new, old in zip(os.times(), before, strict=True))
            if text.count("site.yml") < len(hosts):
                raise SystemExit(f"{form}: hosts are missing")
            print(f"{form}: {wall:.2f} s, and {user + system:.2f} s of CPU time")


if __name__ == "__main__":
    main()
