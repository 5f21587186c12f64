"""An alias for `http.client` from the standard library, under the name that six uses."""

import http.client
import sys

sys.modules[__name__] = http.client
