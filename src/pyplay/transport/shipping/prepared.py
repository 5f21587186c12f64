"""Prepare pyplay's own host-side files for sending: strip and compile them, and find their imports.

The results are cached on disk by `bytecode_cache`, so this work is normally done once per installation.
"""

from __future__ import annotations

import ast
import marshal
import re
import sys
from importlib.util import MAGIC_NUMBER
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.transport.shipping.bytecode_cache import cached
from pyplay.transport.shipping.imports import Import, scan_imports
from pyplay.transport.shipping.module_text import LITERAL, find_options

FORMAT = 3
"""Increment this when the code below produces different output for the same source."""

BYTECODE = f"{sys.implementation.cache_tag}-{MAGIC_NUMBER.hex()}"
"""The bytecode tag, computed as in `remote.bootstrap`. Hosts with the same tag can run the code compiled here."""

_DOCS_AND_COMMENTS = re.compile(rb'^( *)r?"""(?:.|\n)*?"""$|^ *#.*$', re.MULTILINE)
_STARTS_PROGRAMS = re.compile(rb"\b(?:run_command|find_program|process)\b")


@dataclass(frozen=True, slots=True)
class Prepared:
    """One of pyplay's own files, ready for sending.

    Attributes:
        stripped: The source, without docstrings and comments.
        code: The content of its `.pyc` file, or b"" if it is not available.
        imports: The file's imports.
        options: Its `OPTIONS` table, if it has one.
        starts_programs: Whether it seems to run other programs, judging by the words in its code.
    """

    stripped: bytes
    code: bytes
    imports: list[Import]
    options: dict[str, Any] | None
    starts_programs: bool


def strip_docs(source: bytes) -> bytes:
    """Return `source` without docstrings and comment lines, preserving line numbers."""
    return _DOCS_AND_COMMENTS.sub(
        lambda match: (match[1] or b"") + b'""' * (match[1] is not None) + b"\n" * match[0].count(b"\n"), source
    )


def compile_pyc(source: bytes, path: str) -> bytes:
    """Return a `.pyc` file (PEP 552) that needs no source beside it. Tracebacks will show `path`."""
    return MAGIC_NUMBER + bytes(12) + marshal.dumps(compile(source, path, "exec", dont_inherit=True, optimize=0))


def prepare_source(file: str, source: bytes, digest: str, path: str, package: str) -> Prepared:
    """Prepare one of pyplay's files for sending.

    Bytecode is left out if it cannot be cached, because compiling it in every process would take longer than it saves.

    Args:
        file: The file's path on the controller.
        source: The file's content.
        digest: The digest of `source`.
        path: The file's name on the host, which tracebacks show.
        package: The package against which its relative imports are resolved.
    """

    def make(*, with_code: bool = True) -> tuple[Any, ...]:
        stripped, text = strip_docs(source), source.decode()
        literal = LITERAL.search(text)
        return (
            stripped,
            compile_pyc(stripped, path) if with_code else b"",
            [(imported.name, imported.member, imported.eager) for imported in scan_imports(text, package)],
            find_options(ast.parse(literal[0])) if literal else None,
            _STARTS_PROGRAMS.search(stripped) is not None,
        )

    fields = cached(file, f"{FORMAT} {digest} {path} {package}", make) or make(with_code=False)
    stripped, code, imports, options, programs = fields
    return Prepared(stripped, code, [Import(*entry) for entry in imports], options, programs)
