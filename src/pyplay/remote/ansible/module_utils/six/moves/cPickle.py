"""An alias for `pickle` from the standard library, under the name that six uses."""

import pickle
import sys

sys.modules[__name__] = pickle
