"""The switch of the start-up tricks.

`PYPLAY_PLAIN_START=all` turns all of them off: use it if one of them breaks with a new release of a library. For
measuring (`benchmarks/startup.py`), it also takes names from `TRICKS`, separated by commas. It is read when pyplay is
imported, before any configuration file.
"""

from __future__ import annotations

import os

TRICKS = ("dataclass", "late_modules", "patterns", "plain_annotations", "ssh_library")

_NAMED = frozenset(os.environ.get("PYPLAY_PLAIN_START", "").split(",")) - {"", "0"}
OFF = _NAMED if _NAMED.issubset(TRICKS) else frozenset(TRICKS)
"""The disabled tricks. Any unknown word, such as `all` or `1`, disables them all."""
