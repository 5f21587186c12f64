"""Runs modules in children of a warm process, as a Runner does, and kills them at a chosen moment.

As a program: `killing.py MODULE` reads lines of JSON, {"args": …, "after": seconds or null}, and answers each with one.
"""

from __future__ import annotations

import importlib.util
import json
import os
import select
import signal
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any, Self

if TYPE_CHECKING:
    from collections.abc import Mapping

REPOSITORY = Path(__file__).resolve().parents[2]


@dataclass(frozen=True, slots=True)
class End:
    """How a call ended: `killed`, or its result; `took` is in seconds."""

    killed: bool
    result: dict[str, Any]
    took: float


class Killer:
    """A warm process that has loaded one module; a context manager."""

    def __init__(self, module: str) -> None:
        """Start the process."""
        environment = {**os.environ, "PYTHONPATH": str(REPOSITORY / "src"), "PYTHONDONTWRITEBYTECODE": "1"}
        words = [sys.executable, "-I", "-S", str(Path(__file__)), module]
        self._process = subprocess.Popen(
            words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env=environment
        )

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *about: object) -> None:
        assert self._process.stdin is not None
        assert self._process.stdout is not None
        self._process.stdin.close()
        self._process.stdout.close()
        self._process.wait()

    def call(self, args: Mapping[str, Any], after: float | None = None) -> End:
        """Run the module, and send it SIGKILL if it is still running `after` seconds later."""
        assert self._process.stdin is not None
        assert self._process.stdout is not None
        self._process.stdin.write(json.dumps({"args": dict(args), "after": after}) + "\n")
        self._process.stdin.flush()
        return End(**json.loads(self._process.stdout.readline()))


def serve(name: str) -> None:
    """Answer the lines of standard input."""
    sys.path.insert(0, str(REPOSITORY / "src"))
    from pyplay.remote.module_utils.module import call  # noqa: PLC0415  # the path is known only now

    spec = importlib.util.spec_from_file_location("killed", REPOSITORY / "modules" / f"{name}.py")
    assert spec is not None
    assert spec.loader is not None
    loaded = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(loaded)
    for line in sys.stdin:
        asked = json.loads(line)
        reading, writing = os.pipe()
        begun = time.monotonic()
        pid = os.fork()
        if not pid:
            os.close(reading)
            result = call(loaded.run, loaded.OPTIONS, asked["args"], name)
            os.write(writing, json.dumps({key: result.get(key) for key in ("changed", "failed", "msg")}).encode())
            os._exit(0)
        os.close(writing)
        select.select([reading], [], [], asked["after"])
        os.kill(pid, signal.SIGKILL)
        text = os.read(reading, 65536)
        os.close(reading)
        os.waitpid(pid, 0)
        end = {"killed": not text, "result": json.loads(text) if text else {}, "took": time.monotonic() - begun}
        sys.stdout.write(json.dumps(end) + "\n")
        sys.stdout.flush()


if __name__ == "__main__":
    serve(sys.argv[1])
