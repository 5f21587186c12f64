"""The exceptions of filters, tests and lookups.

jinja2.TemplateRuntimeError
└── PluginError        has a message and a hint; the templar adds the location and the template
    ├── FilterError    a filter or a test
    └── LookupFailed   a lookup (in lookups/base.py)
"""

from jinja2 import TemplateRuntimeError


class PluginError(TemplateRuntimeError):
    """A filter, test or lookup failed. `help` suggests a fix, or is empty."""

    def __init__(self, message: str, help: str = "") -> None:  # noqa: A002  # the field's name in diagnostics
        super().__init__(message)
        self.help = help


class FilterError(PluginError):
    """A filter or a test received an invalid argument."""
