"""Render a diagnostic as text, with the source line and a caret under the problem."""

import io
from itertools import islice

from pyplay.base.diagnostics.encodings import HEAD_SIZE, encoding_of
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.source.inputs import is_file, open_bytes
from pyplay.base.wrapping import display_width

RESET = "\x1b[0m"
BOLD = "\x1b[1m"
BLUE = "\x1b[1;34m"
SEVERITY_COLORS = {
    Severity.ERROR: "\x1b[1;31m",
    Severity.WARNING: "\x1b[1;35m",
    Severity.DEPRECATION: "\x1b[35m",
    Severity.NOTE: "\x1b[36m",
}
MAX_SHOWN = 160
"""The maximum number of characters of a source line that are shown."""


def render_text(diagnostic: Diagnostic, *, color: bool = False, show_source: bool = True) -> str:
    """Return `diagnostic` as human-readable text, without a trailing newline.

    The source line is read from the file that the origin names, if that file is readable. Pass `show_source=False` to
    leave the line out, for example if it may contain a secret. Control characters are escaped.
    """
    paint = _Painter(color)
    head = paint(SEVERITY_COLORS[diagnostic.severity], f"{diagnostic.severity}[{diagnostic.code}]")
    lines = [f"{head}: {paint(BOLD, escape(diagnostic.message))}"]
    origin = diagnostic.origin
    source = _source(diagnostic) if show_source else None
    gutter = _gutter(origin, source)
    if origin:
        lines.append(f"{gutter} {paint(BLUE, '-->')} {escape(str(origin))}")
    return "\n".join([*lines, *_details(diagnostic, source, gutter, paint)])


CORE_TAGS = {Severity.DEPRECATION: "DEPRECATION WARNING"}
"""The labels that ansible-core uses for severities, where they differ from pyplay's."""


def render_core_form(diagnostic: Diagnostic, *, color: bool = False) -> str:
    """Like `render_text`, but format the message and the location as ansible-core does.

    Tools such as ansible-lint and editors parse the output, and look for `[ERROR]: message` and `Origin:
    path:line:column`.
    """
    paint = _Painter(color)
    tag = f"[{CORE_TAGS.get(diagnostic.severity, diagnostic.severity.upper())}]"
    lines = [f"{paint(SEVERITY_COLORS[diagnostic.severity], tag)}: {paint(BOLD, escape(diagnostic.message))}"]
    origin = diagnostic.origin
    source = _source(diagnostic)
    if origin:
        lines.append(f"Origin: {escape(str(origin))}")
    return "\n".join([*lines, *_details(diagnostic, source, _gutter(origin, source), paint)])


def _source(diagnostic: Diagnostic) -> str | None:
    """Return the source line to show for `diagnostic`, or None to show no line. See `Diagnostic.source`."""
    if diagnostic.source is not None or diagnostic.origin is None:
        return diagnostic.source or None
    return source_line(diagnostic.origin)


def source_line(origin: Origin) -> str | None:
    """Return the line that `origin` points at, without its newline.

    Returns None if the line is unknown, or if the origin is not a regular, readable, unencrypted file.
    """
    if not origin.line or origin.path.startswith("<") or not is_file(origin.path):
        return None
    try:
        with open_bytes(origin.path) as stream:
            encoding = encoding_of(stream.read(HEAD_SIZE))
            stream.seek(0)
            file = io.TextIOWrapper(stream, encoding, "replace")
            line = first = next(file, "")
            if origin.line > 1:
                line = next(islice(file, origin.line - 2, None), None)
            file.detach()
    except OSError, MemoryError:
        return None
    if line is None or first.startswith("$ANSIBLE_VAULT"):  # the line number refers to the decrypted text
        return None
    return line.rstrip("\n")


def escape(text: str) -> str:
    """Escape all control characters except newline and tab, so that `text` cannot control the user's terminal."""
    if text.isprintable():
        return text
    return "".join(c if c.isprintable() or c in "\n\t" else c.encode("unicode_escape").decode() for c in text)


class _Painter:
    """Wraps text in terminal colours, if they are enabled."""

    def __init__(self, color: bool) -> None:  # noqa: FBT001  # its only argument
        self.color = color

    def __call__(self, code: str, text: str) -> str:
        return f"{code}{text}{RESET}" if self.color else text


def _gutter(origin: Origin | None, source: str | None) -> str:
    """Return the blank left margin, which is as wide as the line number that is shown with the source line."""
    return " " * len(str(origin.line)) if origin and source is not None else " "


def _details(diagnostic: Diagnostic, source: str | None, gutter: str, paint: _Painter) -> list[str]:
    """Return the lines that follow the message and the location: the source excerpt, the notes and the help."""
    lines: list[str] = []
    if diagnostic.origin and source is not None:
        lines += _excerpt(diagnostic, diagnostic.origin, source, gutter, paint)
    elif diagnostic.origin and diagnostic.label:
        lines.append(f"{gutter} {paint(BLUE, '=')} {escape(diagnostic.label)}")
    lines += [_footer("note", note, gutter, paint) for note in diagnostic.notes]
    if diagnostic.help:
        lines.append(_footer("help", diagnostic.help, gutter, paint))
    return lines


def _footer(kind: str, text: str, gutter: str, paint: _Painter) -> str:
    """Return a line such as `= help: …`. Any further lines of `text` are aligned with its first line."""
    first, *rest = escape(text).splitlines() or [""]
    body = "\n".join([first, *(f"{gutter}   {' ' * len(kind)}  {line}" for line in rest)])
    return f"{gutter} {paint(BLUE, '=')} {paint(BOLD, kind)}: {body}"


def _excerpt(diagnostic: Diagnostic, origin: Origin, source: str, gutter: str, paint: _Painter) -> list[str]:
    """Return the lines that show the source line, with a caret under it if the column is known."""
    bar = paint(BLUE, "|")
    column = min(origin.column - 1, len(source)) if origin.column else -1
    before, underlined, after = _split_at_caret(source, max(column, 0), diagnostic.length)
    lines = [f"{gutter} {bar}", f"{paint(BLUE, str(origin.line))} {bar} {before}{underlined}{after}".rstrip()]
    if column >= 0:
        caret = "^" * max(1, display_width(underlined))
        label = f" {escape(diagnostic.label)}" if diagnostic.label else ""
        lines.append(
            f"{gutter} {bar} {' ' * display_width(before)}{paint(SEVERITY_COLORS[diagnostic.severity], caret + label)}"
        )
    elif diagnostic.label:
        lines.append(f"{gutter} {bar} {escape(diagnostic.label)}")
    return lines


def _split_at_caret(source: str, column: int, length: int) -> tuple[str, str, str]:
    """Split a source line into the parts before the caret, above it and after it.

    The parts are escaped for printing. A long line is cut down to about `MAX_SHOWN` characters around the caret.
    """
    start = 0
    if column > MAX_SHOWN - 40:
        start = column - 40
    before = source[start:column]
    underlined = source[column : column + max(length, 1)][: MAX_SHOWN - len(before)]
    room = MAX_SHOWN - len(before) - len(underlined)
    tail = source[column + len(underlined) :]
    after = tail[:room] + ("…" if len(tail) > room else "")
    shown = [escape(part.replace("\t", "    ")) for part in (before, underlined, after)]
    if start:
        shown[0] = "…" + shown[0]
    return shown[0], shown[1], shown[2]
