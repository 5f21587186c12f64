"""An alias for `urllib.response` from the standard library, under the name that six uses."""

import sys
import urllib.response

sys.modules[__name__] = urllib.response
