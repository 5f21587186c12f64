"""Explain the syntax errors for which advice about YAML would mislead: invalid JSON, and other languages' comments."""

import json
import re

from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.source.yaml_fixes import is_valid

_COMMENT = r"(?<![^\s,\[{])(?://[^\n]*|/\*[\s\S]*?(?:\*/|\Z))"
_STRING_OR_COMMENT = re.compile(rf"""(?:"(?:[^"\\\n]|\\.)*"?|'[^'\n]*'?|(?P<comment>{_COMMENT}))""")
_COMMENT_LINES = re.compile(r"^[ \t]*(?P<comment>(?://|;).*|/\*[\s\S]*?(?:\*/|\Z))", re.MULTILINE)
_BLOCK_SCALAR = re.compile(r"(?:^|\s)[|>][-+\d]*[ \t]*$", re.MULTILINE)
_JSON_PROBLEMS = {
    "Expecting ',' delimiter": "expected a comma or a closing bracket",
    "Expecting ':' delimiter": "expected a colon after the key",
    "Expecting property name": "expected a key in double quotes",
    "Expecting value": "expected a value",
    "Extra data": "unexpected text after the end of the document",
    "Illegal trailing comma": "unexpected comma before a closing bracket",
    "Invalid control character": "a string has no closing quote, or contains a control character",
    "Invalid \\": "unknown escape in a string; write a backslash as \\\\",
    "Unterminated string": "a string has no closing quote",
}
"""By the start of each message of Python's `json`, its wording for users."""


def explain_json_or_comment(text: str, name: str, first_line: int) -> Diagnostic | None:
    """Return the error in `text`, which is not valid YAML, if it has a foreign comment or is a JSON file."""
    comments = _comments(_STRING_OR_COMMENT, text)
    uncommented = _without(comments, text)
    if not uncommented.lstrip().startswith(("{", "[")):
        return _yaml_comment(text, name, first_line)
    is_json_file = name.lower().endswith(".json")
    if comments and (is_json_file or is_valid(uncommented)):
        origin = _origin(text, comments[0][0], name, first_line)
        return Diagnostic("bad-yaml", "JSON does not allow comments", origin, length=2, help="remove the comment")
    return _json_error(text, name, first_line) if is_json_file else None


def _yaml_comment(text: str, name: str, first_line: int) -> Diagnostic | None:
    # After `|` or `>`, such a line may be the text of a file, and only be indented wrongly.
    block_scalar = _BLOCK_SCALAR.search(text)
    comments = _comments(_COMMENT_LINES, text[: block_scalar.start()] if block_scalar else text)
    if not comments or not is_valid(_without(comments, text)):
        return None
    start = comments[0][0]
    marker = ";" if text[start] == ";" else text[start : start + 2]
    message = f"'{marker}' does not start a comment in YAML"
    origin = _origin(text, start, name, first_line)
    return Diagnostic("bad-yaml", message, origin, length=len(marker), help="start each comment line with '#'")


def _json_error(text: str, name: str, first_line: int) -> Diagnostic | None:
    try:
        json.loads(text)
    except json.JSONDecodeError as error:
        problem = next((words for start, words in _JSON_PROBLEMS.items() if error.msg.startswith(start)), error.msg)
        position = min(error.pos, len(text.rstrip()))
        return Diagnostic("bad-yaml", f"invalid JSON: {problem}", _origin(text, position, name, first_line))
    except RecursionError, ValueError:  # too deep, or a number with too many digits
        return None
    return None


def _comments(pattern: re.Pattern[str], text: str) -> list[tuple[int, int]]:
    return [match.span("comment") for match in pattern.finditer(text) if match["comment"]]


def _without(spans: list[tuple[int, int]], text: str) -> str:
    starts = [0, *(end for _, end in spans)]
    ends = [*(start for start, _ in spans), len(text)]
    return "".join(text[start:end] for start, end in zip(starts, ends, strict=True))


def _origin(text: str, position: int, name: str, first_line: int) -> Origin:
    return Origin(name, text.count("\n", 0, position) + first_line, position - text.rfind("\n", 0, position))
