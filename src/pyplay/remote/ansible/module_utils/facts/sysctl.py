"""Read kernel variables."""

import re
from typing import Any


def get_sysctl(module: Any, prefixes: list) -> dict:
    """Return the variables whose names start with one of `prefixes`. If `sysctl` fails, there are none."""
    program = module.get_bin_path("sysctl")
    if program is None:
        raise ValueError("the program sysctl was not found")
    status, output, _ = module.run_command([program, *prefixes])
    variables, name = {}, None
    for line in [] if status else output.splitlines():
        match = re.match(r"(\S.*?)(?: ?= ?|: )(.*)", line)
        if match:
            name = match.group(1)
            variables[name] = match.group(2).strip()
        elif name and line.startswith(" "):  # the value continues
            variables[name] += "\n" + line
    return variables
