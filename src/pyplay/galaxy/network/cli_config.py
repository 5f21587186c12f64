"""Parse the CLI configuration of Terraform and OpenTofu (`.terraformrc`, `.tofurc`), which is JSON or HCL.

Only blocks and literal values are supported. That is enough for credentials, registry URLs and `.terraform.lock.hcl`.
python-hcl2 refuses the quoted attribute names that these files may have, and its errors list the tokens of its grammar.

Source: the HCL native syntax specification (lexical elements, structural elements); Terraform's documentation of the
CLI configuration file.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.decoding import decode_utf8
from pyplay.base.source.shapes import is_list, is_map
from pyplay.galaxy.errors import ContentError

MAX_BYTES = 1 << 20
_MAX_DEPTH = 20
_TOKEN = re.compile(
    r"""(?P<space>[ \t\r]+|\#[^\n]*|//[^\n]*|/\*.*?\*/)"""
    r"""|(?P<line>\n)"""
    r"""|<<-?(?P<mark>[A-Za-z_]\w*)\r?\n(?P<heredoc>.*?)^[ \t]*(?P=mark)[ \t]*(?=\r?$)"""
    r"""|"(?P<text>(?:[^"\\\n]|\\.)*)\""""
    r"""|(?P<word>[A-Za-z_][\w.-]*)"""
    r"""|(?P<number>-?[0-9][0-9.eE+-]*)"""
    r"""|(?P<sign>[{}\[\]=,:])""",
    re.ASCII | re.DOTALL | re.MULTILINE,
)
_ESCAPE = re.compile(r"\\(u[0-9A-Fa-f]{4}|U[0-9A-Fa-f]{8}|.)", re.DOTALL)
_ESCAPES = {"n": "\n", "r": "\r", "t": "\t", '"': '"', "\\": "\\"}
_LITERALS = {"true": True, "false": False, "null": None}
_HELP = 'blocks look like this: credentials "HOST" { token = "…" }'


@dataclass(frozen=True, slots=True)
class Block:
    """An HCL block, such as `credentials "example.com" { token = "…" }`, with its attributes in `values`."""

    type: str
    labels: tuple[str, ...]
    values: dict[str, Any]
    blocks: tuple[Block, ...]
    origin: Origin


@dataclass(frozen=True, slots=True)
class _Token:
    kind: str
    value: str
    line: int
    column: int


def home_of(environ: Mapping[str, str]) -> Path:
    """Return the user's home directory."""
    return Path(environ.get("HOME") or "/nonexistent")


def opentofu_directory(environ: Mapping[str, str]) -> Path:
    """Return OpenTofu's directory among the user's XDG configuration."""
    return Path(environ.get("XDG_CONFIG_HOME") or home_of(environ) / ".config", "opentofu")


def cli_config_paths(environ: Mapping[str, str]) -> list[Path]:
    """Return the existing CLI configuration files of OpenTofu and Terraform. A later one overrides an earlier one."""
    named, home = environ.get("TF_CLI_CONFIG_FILE") or environ.get("TERRAFORM_CONFIG"), home_of(environ)
    paths = (
        [Path(named)] if named else [opentofu_directory(environ) / "tofurc", home / ".tofurc", home / ".terraformrc"]
    )
    return [path for path in paths if path.is_file()]


def read_cli_config(path: Path) -> Block:
    """Parse the file at `path` into a root block, whose type is "". Raises ContentError if the file is invalid."""
    try:
        raw = path.read_bytes()
        text = decode_utf8(raw, str(path), comment=r"^\s*(#|//)")
    except (OSError, PlaybookError) as error:
        reason = error.strerror if isinstance(error, OSError) else "it is not valid UTF-8"
        raise ContentError.of("cli-config", f"{path} cannot be read: {reason}") from error
    if len(raw) > MAX_BYTES:
        raise ContentError.of("cli-config", f"{path} is larger than {MAX_BYTES >> 20} MB")
    if text.lstrip().startswith("{"):
        return _parse_json(text, path)
    return _Parser(list(_tokenize(text, str(path))), str(path)).parse_file()


def _parse_json(text: str, path: Path) -> Block:
    """Parse the JSON form of the file, `{"TYPE": {"LABEL": {…}}}`, into a root block."""
    try:
        data = json.loads(text)
    except json.JSONDecodeError as error:
        origin = Origin(str(path), error.lineno, error.colno)
        raise ContentError.of("cli-config", f"invalid JSON: {error.msg}", origin) from error
    except (ValueError, RecursionError) as error:
        raise ContentError.of("cli-config", f"{path} is not valid JSON") from error
    origin = Origin(str(path))
    blocks: list[Block] = []
    for type_, labelled in data.items() if is_map(data) else ():
        for mapping in labelled if is_list(labelled) else [labelled]:
            for label, values in mapping.items() if is_map(mapping) else ():
                if is_map(values):
                    blocks.append(Block(str(type_), (str(label),), {str(k): v for k, v in values.items()}, (), origin))
    return Block("", (), {}, tuple(blocks), origin)


def _tokenize(text: str, path: str) -> Iterator[_Token]:
    position, line, line_start = 0, 1, 0
    while position < len(text):
        match = _TOKEN.match(text, position)
        if match is None:
            message = f"{text[position]!r} is not allowed here"
            raise ContentError.of("cli-config", message, Origin(path, line, position - line_start + 1), help=_HELP)
        kind = match.lastgroup or ""
        kind = "text" if match["heredoc"] is not None else kind
        value = match["heredoc"] if match["heredoc"] is not None else match[kind]
        if kind == "text" and match["heredoc"] is None:
            value = _ESCAPE.sub(_unescape, value)
        if kind != "space":
            yield _Token(kind, value, line, position - line_start + 1)
        newlines = match[0].count("\n")
        if newlines:
            line, line_start = line + newlines, position + match[0].rfind("\n") + 1
        position = match.end()


def _unescape(match: re.Match[str]) -> str:
    word = match[1]
    if word[0] in "uU" and len(word) > 1:
        code = int(word[1:], 16)
        return chr(code) if code < 0x110000 and not 0xD800 <= code < 0xE000 else "\ufffd"
    return _ESCAPES.get(word, match[0])


class _Parser:
    def __init__(self, tokens: list[_Token], path: str) -> None:
        self._tokens, self._path, self._position = tokens, path, 0

    def parse_file(self) -> Block:
        return self._body("", (), Origin(self._path), depth=0)

    def _body(self, type_: str, labels: tuple[str, ...], origin: Origin, *, depth: int) -> Block:
        values: dict[str, Any] = {}
        blocks: list[Block] = []
        while (token := self._next(skip_newlines=True)) is not None and token.value != "}":
            if token.kind not in {"word", "text"}:
                raise self._syntax_error(token)
            if self._peek() == "=":
                self._next()
                values[token.value] = self._value(depth)
                continue
            words = [token.value]
            while (word := self._next()) is not None and word.kind in {"word", "text"}:
                words.append(word.value)
            if word is None or word.kind != "sign" or word.value != "{" or depth >= _MAX_DEPTH:
                raise self._syntax_error(word or token)
            at = Origin(self._path, token.line, token.column)
            blocks.append(self._body(words[0], tuple(words[1:]), at, depth=depth + 1))
        if (token is None) != (depth == 0):
            raise self._syntax_error(token)
        return Block(type_, labels, values, tuple(blocks), origin)

    def _value(self, depth: int) -> Any:
        token = self._next()
        if token is None or depth >= _MAX_DEPTH:
            raise self._syntax_error(token)
        if token.kind == "text":
            return token.value
        if token.kind == "word" and token.value in _LITERALS:
            return _LITERALS[token.value]
        if token.kind == "number":
            return token.value
        if token.kind == "sign" and token.value == "[":
            return self._list(depth)
        if token.kind == "sign" and token.value == "{":
            return self._map(depth)
        raise self._syntax_error(token)

    def _list(self, depth: int) -> list[Any]:
        values: list[Any] = []
        while self._peek(skip_newlines=True) != "]":
            values.append(self._value_after_lines(depth + 1))
            if self._peek(skip_newlines=True) == ",":
                self._next(skip_newlines=True)
            elif self._peek(skip_newlines=True) != "]":
                raise self._syntax_error(self._next(skip_newlines=True))
        self._next(skip_newlines=True)
        return values

    def _map(self, depth: int) -> dict[str, Any]:
        values: dict[str, Any] = {}
        while self._peek(skip_newlines=True) != "}":
            key, sign = self._next(skip_newlines=True), self._next()
            if key is None or key.kind not in {"word", "text"} or sign is None or sign.value not in {"=", ":"}:
                raise self._syntax_error(sign or key)
            values[key.value] = self._value(depth + 1)
            if self._peek(skip_newlines=True) == ",":
                self._next(skip_newlines=True)
        self._next(skip_newlines=True)
        return values

    def _value_after_lines(self, depth: int) -> Any:
        self._peek(skip_newlines=True)
        return self._value(depth)

    def _peek(self, *, skip_newlines: bool = False) -> str | None:
        """Look at the next token. Return its text if it is punctuation, "" if it is not, or None at the end."""
        while skip_newlines and self._position < len(self._tokens) and self._tokens[self._position].kind == "line":
            self._position += 1
        if self._position >= len(self._tokens):
            return None
        token = self._tokens[self._position]
        return token.value if token.kind == "sign" else ""

    def _next(self, *, skip_newlines: bool = False) -> _Token | None:
        if self._peek(skip_newlines=skip_newlines) is None:
            return None
        self._position += 1
        return self._tokens[self._position - 1]

    def _syntax_error(self, token: _Token | None) -> ContentError:
        if token is None:
            return ContentError.of("cli-config", "the file ends inside a block", Origin(self._path), help="close it: }")
        description = "the end of the line" if token.kind == "line" else f"{token.value[:40]!r}"
        origin = Origin(self._path, token.line, token.column)
        return ContentError.of("cli-config", f"{description} is not allowed here", origin, help=_HELP)
