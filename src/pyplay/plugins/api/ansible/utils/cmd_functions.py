"""Commands on the controller."""

import shlex
import subprocess
lazy from collections.abc import Sequence


def run_cmd(cmd: str | Sequence[str], live: bool = False, readsize: int = 10) -> tuple[int, bytes, bytes]:
    """Run a command on the controller, and return its exit status, stdout and stderr."""
    del live, readsize
    process = subprocess.run(shlex.split(cmd) if isinstance(cmd, str) else list(cmd), capture_output=True, check=False)
    return process.returncode, process.stdout, process.stderr
