"""An alias for `configparser` from the standard library, under the name that six uses."""

import configparser
import sys

sys.modules[__name__] = configparser
