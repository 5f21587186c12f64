"""An alias for `urllib.request` from the standard library, under the name that six uses."""

import sys
import urllib.request

sys.modules[__name__] = urllib.request
