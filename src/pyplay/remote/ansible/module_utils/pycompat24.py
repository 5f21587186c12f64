"""`get_exception`, for modules that were written before Python had `except … as`."""

import sys
from ast import literal_eval

__all__ = ["get_exception", "literal_eval"]


def get_exception():
    """Return the exception that is being handled."""
    return sys.exc_info()[1]
