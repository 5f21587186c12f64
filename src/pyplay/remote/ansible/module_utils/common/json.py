"""`json_dump`, which is another name for `jsonify`."""

from .text.converters import jsonify as json_dump  # noqa: F401
