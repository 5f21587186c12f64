"""An alias for `html.parser` from the standard library, under the name that six uses."""

import html.parser
import sys

sys.modules[__name__] = html.parser
