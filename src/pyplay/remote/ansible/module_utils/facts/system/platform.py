"""Facts about the kernel and the machine."""

import re

from .._setup import SetupCollector

SOLARIS_I86_RE_PATTERN = r"i([3456]86|86pc)"
solaris_i86_re = re.compile(SOLARIS_I86_RE_PATTERN)


class PlatformFactCollector(SetupCollector, source="platform"):
    """Collects the facts of the subset `platform`."""
