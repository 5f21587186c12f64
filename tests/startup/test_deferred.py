"""pyplay defers its own modules and patterns, and leaves everything else alone."""

from __future__ import annotations

import re
import subprocess
import sys

import pytest

from pyplay.startup.patterns import late_pattern

SCRIPT = """
import sys
from pyplay.startup.late_modules import late_modules
with late_modules("pyplay.connection.kinds", "colorsys"):
    import colorsys
    from pyplay.connection import kinds
assert type(colorsys) is type(sys) and "pyplay.connection.kinds" not in sys.modules
assert kinds.KINDS is sys.modules["pyplay.connection.kinds"].KINDS
"""


def test_only_our_own_modules_wait_for_their_first_use():
    subprocess.run([sys.executable, "-c", SCRIPT], check=True)


def test_a_pattern_is_compiled_on_its_first_use():
    assert late_pattern("a+", re.IGNORECASE).findall("bAab") == ["Aa"]
    broken = late_pattern("(")
    with pytest.raises(re.error):
        broken.match("")
