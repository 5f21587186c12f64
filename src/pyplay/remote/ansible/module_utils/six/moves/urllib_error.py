"""An alias for `urllib.error` from the standard library, under the name that six uses."""

import sys
import urllib.error

sys.modules[__name__] = urllib.error
