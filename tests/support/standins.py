"""Stand-ins for programs. Those of container engines check their arguments and run the command locally."""

from __future__ import annotations

import json
import sys
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence
    from pathlib import Path

SHEBANG = f"""#!/bin/sh\n"exec" "{sys.executable}" "$0" "$@\""""
"""The start of a script for this Python. A plain `#!` line cannot hold a path with a space."""
PROGRAM = """{shebang}
import json, os, sys
where = os.path.realpath(__file__)
expected = json.load(open(where + ".json"))
given = sys.argv[1:]
inner = given[len(expected["words"]):]
if given[: len(expected["words"])] != expected["words"]:
    sys.exit("expected %r, got %r" % (expected["words"], given))
for name, value in expected["environment"].items():
    if os.environ.get(name) != value:
        sys.exit("expected %s=%r, got %r" % (name, value, os.environ.get(name)))
if expected["fault"]:
    print(expected["fault"], file=sys.stderr)
    sys.exit(expected["status"])
os.execvp(inner[0], inner)
"""


def stand_in(
    folder: Path,
    name: str,
    words: Sequence[str],
    *,
    environment: Mapping[str, str] | None = None,
    fault: str = "",
    status: int = 1,
) -> Path:
    """Write a program `name` that expects exactly `words` before the command, or that fails with `fault`."""
    folder.mkdir(parents=True, exist_ok=True)
    path = folder / name
    path.write_text(PROGRAM.format(shebang=SHEBANG))
    path.chmod(0o755)
    expected = {"words": list(words), "environment": dict(environment or {}), "fault": fault, "status": status}
    (folder / f"{name}.json").write_text(json.dumps(expected))
    return path


def program(directory: Path, name: str, script: str) -> Path:
    """Write a shell script that stands in for the program `name`."""
    (directory / name).write_text(f"#!/bin/sh\n{script}\n")
    (directory / name).chmod(0o755)
    return directory / name
