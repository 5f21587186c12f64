"""Import PyYAML quickly. The rest of pyplay imports `yaml` from here.

pyplay parses with libyaml, so it rarely needs PyYAML's `base64` import or its regular expressions, one of which takes 5
ms to compile. Both are deferred until first use.
"""

from __future__ import annotations

from pyplay.startup.late_modules import late_modules
from pyplay.startup.patterns import late_patterns

with late_modules("base64", "binascii"), late_patterns():
    import yaml

__all__ = ["yaml"]
