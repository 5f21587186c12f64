"""Import click quickly. The rest of pyplay imports click from here.

click's imports of `inspect` and `gettext`, and the regular expressions in `platform`, are deferred until first use.
"""

from __future__ import annotations

from pyplay.startup.late_modules import late_modules
from pyplay.startup.patterns import late_patterns

with late_modules("inspect", functions=("gettext.gettext", "gettext.ngettext")), late_patterns():
    import click

__all__ = ["click"]
