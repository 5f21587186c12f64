"""An alias for `urllib.parse` from the standard library, under the name that six uses."""

import sys
import urllib.parse

sys.modules[__name__] = urllib.parse
