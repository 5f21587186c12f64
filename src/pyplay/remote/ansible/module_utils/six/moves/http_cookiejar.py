"""An alias for `http.cookiejar` from the standard library, under the name that six uses."""

import http.cookiejar
import sys

sys.modules[__name__] = http.cookiejar
