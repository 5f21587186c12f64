"""The conversion of option values."""

from pyplay.plugins.api.plugin_options import ensure_type as ensure_type
