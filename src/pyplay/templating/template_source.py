"""Decode template files. Their bytes reach the output unchanged, so nothing is normalised here."""

from __future__ import annotations

from pyplay.diagnostics.encodings import encoding_of
from pyplay.diagnostics.errors import TemplateError
from pyplay.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.source.decoding import NOT_UTF8


def decode_template(data: bytes, path: str) -> str:
    """Return the text of the template at `path`, with its BOM and stray bytes (see `source.decoding`).

    Raises TemplateError for UTF-16. ansible-core finds no `{{` in such a file, and installs it without rendering it.
    """
    encoding = encoding_of(data)
    if not encoding.startswith("utf-8"):
        message = f"the template {path} is not UTF-8 text, but {encoding[:6].upper()}"
        hint = "save it as UTF-8; if the host needs another encoding, set output_encoding"
        raise TemplateError([Diagnostic(NOT_UTF8, message, Origin(path, 1), help=hint, source="")])
    return data.decode("utf-8", "surrogateescape")


def warn_of_bom(notices: list[Diagnostic], path: str | None) -> None:
    """Add the warning for a template that starts with a byte order mark to `notices`."""
    message = f"the template {path} starts with a byte order mark (BOM), which is copied to the output"
    hint = "unless the host needs it, save the template as UTF-8 without a BOM"
    origin = Origin(path, 1) if path else None
    notices.append(Diagnostic("template-bom", message, origin, help=hint, severity=Severity.WARNING, source=""))
