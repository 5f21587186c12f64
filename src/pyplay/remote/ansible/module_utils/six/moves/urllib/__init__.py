"""An alias for `urllib` from the standard library, under the name that six uses."""

from . import error, parse, request, response, robotparser

__all__ = ["error", "parse", "request", "response", "robotparser"]
