"""An alias for `typing` from the standard library."""

import sys
import typing

sys.modules[__name__] = typing
