"""An alias for `http.cookies` from the standard library, under the name that six uses."""

import http.cookies
import sys

sys.modules[__name__] = http.cookies
