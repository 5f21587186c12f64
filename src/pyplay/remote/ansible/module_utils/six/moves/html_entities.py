"""An alias for `html.entities` from the standard library, under the name that six uses."""

import html.entities
import sys

sys.modules[__name__] = html.entities
