"""An alias for `socketserver` from the standard library, under the name that six uses."""

import socketserver
import sys

sys.modules[__name__] = socketserver
