"""An alias for `urllib.robotparser` from the standard library, under the name that six uses."""

import sys
import urllib.robotparser

sys.modules[__name__] = urllib.robotparser
