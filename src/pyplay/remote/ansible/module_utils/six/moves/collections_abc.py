"""An alias for `collections.abc` from the standard library, under the name that six uses."""

import collections.abc
import sys

sys.modules[__name__] = collections.abc
