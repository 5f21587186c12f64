"""An alias for `queue` from the standard library, under the name that six uses."""

import queue
import sys

sys.modules[__name__] = queue
