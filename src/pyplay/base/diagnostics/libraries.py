"""Say how to add a Python library to pyplay's environment.

A hint names the libraries, and never one of pyplay's extras: `pyplay` on PyPI is an unrelated program.
"""

from __future__ import annotations

import re
import shlex
import sys
from pathlib import Path


def library_command(*packages: str, prefix: str = sys.prefix) -> str:
    """Return the command that adds `packages` to the environment at `prefix`, with the tool that has made it."""
    if Path(prefix, "pipx_metadata.json").exists():
        return shlex.join(["pipx", "inject", Path(prefix).name, *packages])
    config = Path(prefix, "pyvenv.cfg")
    if config.is_file() and re.search(r"(?m)^uv =", config.read_text(errors="replace")):
        return shlex.join(["uv", "pip", "install", "--python", sys.executable, *packages])
    return shlex.join([sys.executable, "-m", "pip", "install", *packages])
