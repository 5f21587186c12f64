"""An alias for `builtins` from the standard library, under the name that six uses."""

import builtins
import sys

sys.modules[__name__] = builtins
