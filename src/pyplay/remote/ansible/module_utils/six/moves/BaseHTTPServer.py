"""An alias for `http.server` from the standard library, under the name that six uses."""

import http.server
import sys

sys.modules[__name__] = http.server
