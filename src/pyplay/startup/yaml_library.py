"""PyYAML, for the code that parses."""

import yaml

__all__ = ["yaml"]
