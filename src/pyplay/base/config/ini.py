"""The configuration file as plain sections, for the options of plugins and lookups."""

import configparser

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.source import inputs
from pyplay.base.source.decoding import decode


def read_ini(path: str | None) -> configparser.ConfigParser | None:
    """Return the contents of the configuration file at `path`, or None if it cannot be read."""
    parser = configparser.ConfigParser(interpolation=None, inline_comment_prefixes=(";",))
    try:
        if path and inputs.is_file(path):
            parser.read_string(decode(inputs.read_bytes(path), path), path)
    except configparser.Error, PlaybookError, OSError:
        return None  # its errors were reported when the settings were read
    return parser
