"""Turn YAML parser errors into messages that tell playbook authors what to fix.

A parser reports only which token it expected. To find the actual mistake, `explain` first looks for a one-line edit
that makes the text valid (see `yaml_fixes`). If there is none, it runs the `_check_*` functions, each of which
recognizes one common mistake from the parser's message and the nearby lines.
"""

import re
from collections.abc import Callable, Iterator
from contextlib import suppress

import yaml

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.source.json_errors import explain_json_or_comment
from pyplay.base.source.yaml_fixes import Edit, NodeScorer, Typo, find_edit, requote

DEPTH_HINT = "no value of max_nesting allows this depth; move nested parts into separate variables or files"
_CLOSING = {"[": "]", "{": "}"}
_TEMPLATE_VALUE = re.compile(r"(?:^\s*(?:-\s+)*|:\s+|-\s+)(\{\{.*)$")
_QUOTED_START = re.compile(r"""(?:^\s*-\s+|:\s+)((["']).*)$""")
_NO_SPACE = re.compile(r"^\s*(?:-\s+)?([A-Za-z_][\w.]*):(?=\S)(?!//)")
_KEY = re.compile(r"^(\s*)(- +)?[\w.'\"-]+\s*:(?:\s|$)")


def explain(
    error: yaml.YAMLError,
    text: str,
    name: str,
    first_line: int,
    *,
    scorer: NodeScorer | None = None,
    secret: bool = False,
) -> Diagnostic:
    """Return the diagnostic for a YAML parser `error` in `text`, which starts at `first_line` of the file `name`.

    `scorer` ranks the edits that would make the text valid (see `yaml_fixes`). If `secret` is true, the help does
    not show the text.
    """
    diagnostic = _diagnose(error, text, name, first_line, scorer, secret=secret)
    shows_text = secret and diagnostic.help.startswith(("write", "quote the whole value:"))
    return replace(diagnostic, help="quote values that contain quotes, brackets or ': '") if shows_text else diagnostic


def _diagnose(
    error: yaml.YAMLError, text: str, name: str, first_line: int, scorer: NodeScorer | None, *, secret: bool
) -> Diagnostic:
    mark = getattr(error, "problem_mark", None) or getattr(error, "context_mark", None)
    lines = text.split("\n")
    if mark is None:
        return _diagnose_unreadable(error, text, name, first_line)
    is_past_end = mark.line >= len(lines)  # happens if the text does not end with a newline
    row, column = (len(lines) - 1, len(lines[-1])) if is_past_end else (mark.line, mark.column)
    place = _ErrorContext(lines, row, column, name, first_line, error=error)
    for check in _CERTAIN_CHECKS:
        if diagnostic := check(place):
            return diagnostic
    if diagnostic := explain_json_or_comment(text, name, first_line):
        return diagnostic
    if not secret and (edit := find_edit(lines, place.row, place.context_line, scorer)) is not None:
        return _diagnose_typo(place, edit)
    for check in _CHECKS:
        if diagnostic := check(place):
            return diagnostic
    return place.diagnostic("bad-yaml", _parser_message(getattr(error, "problem", None) or "invalid syntax"))


def _parser_message(problem: str) -> str:
    """Return a message that quotes the parser's own description."""
    return f"YAML parsing failed: {problem[:1].upper()}{problem[1:]}"


def unquoted_template(origin: Origin, text: str, first_line: int) -> Diagnostic:
    """Return the diagnostic for a value that starts with `{{` and is not quoted."""
    lines = text.split("\n")
    row = origin.line - first_line
    return _diagnose_unquoted_template(origin, lines[row] if 0 <= row < len(lines) else "")


def _diagnose_typo(place: _ErrorContext, edit: Edit) -> Diagnostic:
    """Return the diagnostic for the typo that `edit` fixes, with the corrected line."""
    old, new = place.lines[edit.row], edit.line
    width = len(new) - len(new.lstrip(" "))
    hint = f"write: {new.strip()}"
    column, label = edit.column, ""
    if edit.typo is Typo.UNQUOTED:
        code, message, label = _describe_unquoted_value(old[edit.column :])
    else:
        code, message, label = _TYPO_MESSAGES[edit.typo]
    if edit.typo in (Typo.INDENT, Typo.SHIFT, Typo.TAB):
        if edit.typo is not Typo.TAB:
            message = f"this line is indented by {_spaces(edit.column)}, which matches none of the lines around it"
            label = f"column {edit.column + 1}"
        if old.lstrip() == new.lstrip():
            hint = f"indent it by {_spaces(width)}" if width else "do not indent it"
            hint += ", and move its nested lines with it" if edit.typo is Typo.SHIFT else ""
    elif edit.typo is Typo.DASH and width != len(old) - len(old.lstrip(" ")):
        hint = f"indent it by {_spaces(width)} and write: {new.strip()}"
        column = len(old) - len(old.lstrip(" "))
    elif code == "colon-in-value":
        column = old.index(": ", edit.column)
    elif code == "text-after-quote":
        column = max(column, old.find(old[column], column + 1))
    elif edit.typo is Typo.SPACE_AFTER_COLON:
        column -= 1
    column = max(0, min(column, len(old) - 1))
    length = len(old[column:].rstrip()) if code == "unquoted-template" else 0
    return Diagnostic(code, message, place.origin(edit.row, column), length=min(length, 80), label=label, help=hint)


def _describe_unquoted_value(value: str) -> tuple[str, str, str]:
    """Return code, message and label of a value that has to be quoted as a whole."""
    if value.startswith("{{"):
        message = "a value that starts with '{{' must be quoted: YAML reads '{' as the start of a mapping"
        return "unquoted-template", message, "not quoted"
    if value.startswith(("'", '"')):
        return "text-after-quote", "unexpected text after a quoted value", "the quoted value ends here"
    if ": " in value:
        message = "a value that contains ': ' must be quoted, or it is read as a second key"
        return "colon-in-value", message, "this colon"
    if value[:1] in "@`%&*!|>":
        return "bad-character", f"a value cannot start with '{value[:1]}'", ""
    return "unquoted-value", "this value must be quoted", ""


_TYPO_MESSAGES = {
    Typo.INDENT: ("bad-indent", "", ""),
    Typo.SHIFT: ("bad-indent", "", ""),
    Typo.TAB: ("tab-indent", "YAML must be indented with spaces, not tabs", "a tab"),
    Typo.SPACE_AFTER_COLON: ("no-space-after-colon", "missing space after a colon", "a key needs ': '"),
    Typo.SPACE_AFTER_DASH: ("no-space-after-dash", "missing space after '-'", "an item needs '- '"),
    Typo.COLON: ("no-colon", "missing ': ' after a key", "no colon"),
    Typo.DASH: ("mapping-in-list", "this line is inside a list but is not a list item", "no '- '"),
    Typo.OPEN_QUOTE: ("unbalanced-quote", "missing opening quote", "the quote is missing here"),
    Typo.CLOSE_QUOTE: ("unbalanced-quote", "missing closing quote", "the quote is missing here"),
    Typo.BRACKET: ("unclosed-bracket", "unbalanced brackets", "a bracket is missing"),
}
"""Code, message and label for each kind of mistake."""


class _ErrorContext:
    """Where the parser stopped, and the lines around it."""

    def __init__(
        self, lines: list[str], row: int, column: int, name: str, first_line: int, *, error: yaml.YAMLError
    ) -> None:
        self.lines, self.row, self.column = lines, row, column
        self.name, self.first_line = name, first_line
        context = getattr(error, "context_mark", None)
        self.context_line: int = context.line if context is not None else row
        self.problem = f"{getattr(error, 'context', None) or ''} {getattr(error, 'problem', None) or ''}".strip()

    @property
    def line(self) -> str:
        return self.lines[self.row]

    def origin(self, row: int | None = None, column: int | None = None) -> Origin:
        """Return the origin of `row` and `column`, which count from 0. Each defaults to where the parser stopped."""
        return Origin(
            self.name,
            (self.row if row is None else row) + self.first_line,
            (self.column if column is None else column) + 1,
        )

    def diagnostic(
        self, code: str, message: str, origin: Origin | None = None, *, label: str = "", hint: str = ""
    ) -> Diagnostic:
        return Diagnostic(code, message, origin or self.origin(), label=label, help=hint)

    def rows_back(self, limit: int = 2) -> list[int]:
        """Return the numbers of up to `limit` + 1 lines, going up from the line where the parser stopped.

        Blank and comment lines are skipped.
        """
        rows: list[int] = []
        row = self.row
        while row >= 0 and len(rows) <= limit:
            if self.lines[row].strip() and not self.lines[row].lstrip().startswith("#"):
                rows.append(row)
            row -= 1
        return rows


def _diagnose_unreadable(error: yaml.YAMLError, text: str, name: str, first_line: int) -> Diagnostic:
    at = next((i for i, c in enumerate(text) if not c.isprintable() and c not in "\n\r\t\x85\ufeff"), None)
    if at is None:
        return Diagnostic("bad-yaml", _parser_message(str(error).split("\n")[0]), Origin(name))
    before = text[:at]
    origin = Origin(name, before.count("\n") + first_line, at - before.rfind("\n"))
    return Diagnostic(
        "control-character",
        f"control character {text[at]!r} is not allowed in YAML",
        origin,
        help="remove it, or write it as an escape in double quotes",
    )


def _check_tab(place: _ErrorContext) -> Diagnostic | None:
    for row in place.rows_back(1):
        line = place.lines[row]
        indent = line[: len(line) - len(line.lstrip())]
        after_dash = re.match(r"^ *-( *\t)", line)
        if "\t" in indent or after_dash:
            column = line.index("\t")
            return place.diagnostic(
                "tab-indent",
                "YAML must be indented with spaces, not tabs",
                place.origin(row, column),
                label="a tab",
                hint="replace the tab with spaces",
            )
    return None


def _check_unquoted_template(place: _ErrorContext) -> Diagnostic | None:
    rows = {place.row, place.context_line, *place.rows_back(1)}
    for row in sorted((r for r in rows if 0 <= r < len(place.lines)), reverse=True):
        if match := _TEMPLATE_VALUE.search(place.lines[row]):
            return _diagnose_unquoted_template(place.origin(row, match.start(1)), place.lines[row])
    return None


def _diagnose_unquoted_template(origin: Origin, line: str) -> Diagnostic:
    before, value = line[: origin.column - 1], line[origin.column - 1 :].rstrip() or "{{ … }}"
    after = ""
    if _has_open_bracket(before):  # inside a flow collection that continues after the template
        end = value.find("}}") + 2
        end += len(re.match(r"[^,}\]]*", value[end:])[0].rstrip())  # type: ignore[index]  # the pattern always matches
        value, after = value[:end], value[end:]
    return Diagnostic(
        "unquoted-template",
        "a value that starts with '{{' must be quoted: YAML reads '{' as the start of a mapping",
        origin,
        length=min(len(value), 80),
        label="not quoted",
        help=f"write: {(before + requote(value) + after).strip()}",
    )


def _has_open_bracket(before: str) -> bool:
    """Whether the line prefix `before` leaves a bracket open."""
    bare = re.sub(r"""'[^']*'|"[^"]*"|\{\{.*?\}\}""", "", before)
    return any(bare.count(a) > bare.count(b) for a, b in _CLOSING.items())


def _check_escape(place: _ErrorContext) -> Diagnostic | None:
    if "quoted scalar" not in place.problem or "escape" not in place.problem:
        return None
    return place.diagnostic(
        "bad-escape",
        "unknown escape in a double-quoted string",
        label="not a valid YAML escape",
        hint="use single quotes, or double the backslash",
    )


def _check_unclosed_quote(place: _ErrorContext) -> Diagnostic | None:
    if "quoted scalar" not in place.problem:
        return None
    row = place.context_line
    line = place.lines[row] if row < len(place.lines) else ""
    match = _QUOTED_START.search(line)
    return place.diagnostic(
        "unbalanced-quote",
        "missing closing quote",
        place.origin(row, match.start(1) if match else 0),
        label="the quote opens here",
        hint="close the quote; inside single quotes, write a literal quote twice ('')",
    )


def _check_text_after_quote(place: _ErrorContext) -> Diagnostic | None:
    """Detect text after a closing quote, as in `key: "a" b` or `key: 'it's'`."""
    for row in place.rows_back(1):
        match = _QUOTED_START.search(place.lines[row])
        if not match:
            continue
        value, quote = match.group(1), match.group(2)
        end = value.find(quote, 1)
        rest = value[end + 1 :].strip() if end > 0 else ""
        if rest and not rest.startswith(("#", ",", "]", "}", ":")):
            return place.diagnostic(
                "text-after-quote",
                "unexpected text after a quoted value",
                place.origin(row, match.start(1) + end),
                label="the quoted value ends here",
                hint=f"quote the whole value: {requote(value)}",
            )
    return None


def _check_colon_in_value(place: _ErrorContext) -> Diagnostic | None:
    if "mapping values are not allowed" not in place.problem:
        return None
    before = place.line[: place.column]
    if re.search(r":\s+\S", before):
        start = re.search(r":\s+(\S)", before)
        value = place.line[start.start(1) :].rstrip() if start else place.line.strip()
        return place.diagnostic(
            "colon-in-value",
            "a value that contains ': ' must be quoted, or it is read as a second key",
            label="this colon",
            hint=f"write {requote(value)}",
        )
    return _check_indent(place) or place.diagnostic(
        "bad-indent",
        "a key is not allowed here: the line above already has a value, or is indented less",
        hint="indent the line like its siblings",
    )


def _check_missing_colon(place: _ErrorContext) -> Diagnostic | None:
    if "could not find expected ':'" not in place.problem:
        return None
    for row in place.rows_back(2):
        if match := _NO_SPACE.match(place.lines[row]):
            return place.diagnostic(
                "no-space-after-colon",
                f"missing space after '{match.group(1)}:'",
                place.origin(row, match.end() - 1),
                label="a key needs ': '",
                hint="put a space after the colon",
            )
    row = next((r for r in place.rows_back(2) if not _KEY.match(place.lines[r])), place.row)
    line = place.lines[row]
    return place.diagnostic(
        "no-colon",
        "missing ': ' in a line of a mapping",
        place.origin(row, len(line) - len(line.lstrip())),
        label="neither a key nor a continued value",
        hint="write 'key: value', or indent the line below its key",
    )


def _check_indent(place: _ErrorContext) -> Diagnostic | None:
    """Detect a key whose indentation matches none of the keys above it."""
    match = _KEY.match(place.line) or re.match(r"^(\s*)(- )", place.line)
    if not match:
        return None
    width = len(match.group(1))
    widths_above: list[int] = []
    for row in range(place.row - 1, max(-1, place.row - 200), -1):
        if not (key_above := _KEY.match(place.lines[row])):
            continue
        left = len(key_above.group(1))
        inner = left + len(key_above.group(2) or "")
        widths_above += [inner] if inner == left else [inner, left]
        if left == 0:
            break
    if not widths_above or width in widths_above:
        return None
    nearest_width = min(widths_above, key=lambda other: (abs(other - width), -other))
    return place.diagnostic(
        "bad-indent",
        f"this line is indented by {_spaces(width)}, which matches none of the lines above it",
        place.origin(place.row, width),
        label=f"column {width + 1}",
        hint=f"indent it by {_spaces(nearest_width)}" if nearest_width else "do not indent it",
    )


def _spaces(number: int) -> str:
    return "1 space" if number == 1 else f"{number} spaces"


def _check_fence(place: _ErrorContext) -> Diagnostic | None:
    if "cannot start any token" not in place.problem or not re.fullmatch(r"```\w*", place.line.strip()):
        return None
    hint = "remove this line, and the fence at the other end of the pasted text"
    return place.diagnostic("bad-character", "a Markdown code fence is not YAML", hint=hint)


def _check_first_character(place: _ErrorContext) -> Diagnostic | None:
    if "cannot start any token" not in place.problem:
        return None
    character = place.line[place.column : place.column + 1]
    return place.diagnostic(
        "bad-character",
        f"a value cannot start with '{character}'" if character else "a value cannot start here",
        hint="quote the value",
    )


def _check_block_structure(place: _ErrorContext) -> Diagnostic | None:
    stripped = place.line.lstrip()
    if "expected key" in place.problem or "<block end>" in place.problem or "block mapping" in place.problem:
        if stripped.startswith("- "):
            return place.diagnostic(
                "list-in-mapping",
                "a list item cannot appear among the keys of a mapping",
                label="an item",
                hint="indent it below the key that it belongs to, or like the items above",
            )
        return place.diagnostic(
            "bad-indent",
            "this line does not match the structure above it",
            hint="indent it like its siblings above, and close open quotes",
        )
    if "block collection" in place.problem or "'-' indicator" in place.problem or "block sequence" in place.problem:
        return place.diagnostic(
            "mapping-in-list",
            "this line is inside a list but is not a list item",
            label="no '- '",
            hint="start it with '- ', or indent it below the item that it belongs to",
        )
    return None


def _check_brackets(place: _ErrorContext) -> Diagnostic | None:
    if "flow" not in place.problem:
        return None
    opening = _innermost_open_bracket(place)
    if opening is None:
        return None
    bracket, row, column = opening
    at_end = not place.line[place.column :].strip()  # if so, point at the opening bracket instead
    return place.diagnostic(
        "unclosed-bracket",
        f"unclosed '{bracket}', or a missing ',' inside it",
        place.origin(row, column) if at_end else None,
        label="opened here" if at_end else "",
        hint=f"close it with '{_CLOSING[bracket]}', and quote values that contain brackets, commas or ': '",
    )


def _brackets(text: str) -> Iterator[tuple[str, int, int]]:
    """Yield the flow collection brackets in `text`, with row and column from 0. Raises yaml.YAMLError."""
    kinds: dict[type[yaml.Token], str] = {
        yaml.FlowSequenceStartToken: "[",
        yaml.FlowSequenceEndToken: "]",
        yaml.FlowMappingStartToken: "{",
        yaml.FlowMappingEndToken: "}",
    }
    for token in yaml.scan(text):
        if (bracket := kinds.get(type(token))) and (mark := token.start_mark):
            yield bracket, mark.line, mark.column


def _innermost_open_bracket(place: _ErrorContext) -> tuple[str, int, int] | None:
    """Return `(bracket, row, column)` for the innermost bracket that is open where the parser stopped, or None."""
    open_brackets: list[tuple[str, int, int]] = []
    with suppress(yaml.YAMLError):
        for event in _brackets("\n".join(place.lines)):
            if event[1:] >= (place.row, place.column):
                break
            if event[0] in _CLOSING:
                open_brackets.append(event)
            elif open_brackets:
                open_brackets.pop()
    return open_brackets[-1] if open_brackets else None


def _check_tag(place: _ErrorContext) -> Diagnostic | None:
    if "tag handle" not in place.problem and "scanning a tag" not in place.problem:
        return None
    return place.diagnostic("unknown-tag", "invalid YAML tag", hint="quote the value if you meant a literal '!'")


def _check_depth(place: _ErrorContext) -> Diagnostic | None:
    if "nesting depth" not in place.problem:
        return None
    return place.diagnostic(
        "nested-too-deep", "the YAML is nested too deeply", label="the reader's limit", hint=DEPTH_HINT
    )


_CERTAIN_CHECKS: tuple[Callable[[_ErrorContext], Diagnostic | None], ...] = (
    _check_depth,
    _check_escape,
    _check_tag,
    _check_fence,
)
"""The checks that the parser's message alone decides. They run before any edit is tried."""
_CHECKS: tuple[Callable[[_ErrorContext], Diagnostic | None], ...] = (
    _check_tab,
    _check_unclosed_quote,
    _check_unquoted_template,
    _check_text_after_quote,
    _check_colon_in_value,
    _check_missing_colon,
    _check_first_character,
    _check_brackets,
    _check_indent,
    _check_block_structure,
)
