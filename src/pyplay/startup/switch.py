"""The environment variable that turns off the start-up optimizations ("tricks") in this package.

`PYPLAY_PLAIN_START=all` turns all of them off. Use it if a trick breaks with a new release of a library. To measure
individual tricks, as `benchmarks/startup.py` does, set it to a comma-separated list of names from `TRICKS`. The
variable is read when pyplay is imported, so it cannot be set in a configuration file.
"""

from __future__ import annotations

import os

TRICKS = ("dataclass", "late_modules", "patterns", "plain_annotations", "ssh_library")

_REQUESTED = frozenset(os.environ.get("PYPLAY_PLAIN_START", "").split(",")) - {"", "0"}
OFF = _REQUESTED if _REQUESTED.issubset(TRICKS) else frozenset(TRICKS)
"""The disabled tricks. Any unknown word, such as `all` or `1`, disables them all."""
