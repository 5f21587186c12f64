"""An alias for `selectors` from the standard library."""

import selectors
import sys

sys.modules[__name__] = selectors
