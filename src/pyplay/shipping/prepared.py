"""Precomputed data about our own sources; see `bytecode_cache`."""

from __future__ import annotations

import ast
import marshal
import re
import zlib
from typing import Any

from pyplay.shipping.bytecode import code_of
from pyplay.shipping.bytecode_cache import cached
from pyplay.shipping.imports import Import, scan_imports
from pyplay.shipping.module_text import LITERAL, find_options
from pyplay.startup.dataclass import dataclass

FORMAT = 1
"""Increment this when the code below produces different output for the same source."""

LEVEL = 7
"""The compression level. The maximum takes three times as long and saves one percent."""

_WORDS = re.compile(rb'^( *)r?"""(?:.|\n)*?"""$|^ *#.*$', re.MULTILINE)
_STARTS_PROGRAMS = re.compile(r"\b(?:run_command|find_program|process)\b")


@dataclass(frozen=True, slots=True)
class Prepared:
    """One of our sources, stripped and packed for sending, with its packed bytecode if available.

    `starts_programs` is a guess based on its text; `options` are its literal OPTIONS.
    """

    packed: bytes
    code: bytes
    imports: list[Import]
    options: dict[str, Any] | None
    starts_programs: bool


def strip_docs(source: bytes) -> bytes:
    """Return `source` without docstrings and comment lines, preserving line numbers."""
    return _WORDS.sub(
        lambda match: (match[1] or b"") + b'""' * (match[1] is not None) + b"\n" * match[0].count(b"\n"), source
    )


def prepared(file: str, source: bytes, digest: str, path: str, package: str) -> Prepared:
    """Return the prepared form of `file`, which contains `source`, is sent as `path` and belongs to `package`.

    Bytecode is omitted if it cannot be cached: compiling in every process would cancel the gain.
    """

    def make(*, with_code: bool = True) -> tuple[Any, ...]:
        short, text = strip_docs(source), source.decode()
        literal = LITERAL.search(text)
        return (
            zlib.compress(short, 9),
            zlib.compress(marshal.dumps(code_of(short, path)), LEVEL) if with_code else b"",
            [(imported.name, imported.member, imported.eager) for imported in scan_imports(text, package)],
            find_options(ast.parse(literal[0])) if literal else None,
            _STARTS_PROGRAMS.search(text) is not None,
        )

    imported = cached(file, f"{FORMAT} {digest} {path} {package}", make) or make(with_code=False)
    packed, code, imports, options, programs = imported
    return Prepared(packed, code, [Import(*each) for each in imports], options, programs)
