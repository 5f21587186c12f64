"""Keeps the bytecode of what ansible-core's modules import from their zip files: compiling it is most of a module's time."""

import marshal
import os
import sys
import zipimport
import zlib
from pathlib import Path
from types import CodeType

_compile = vars(zipimport)["_compile_source"]


def _compile_once(name: str, source: bytes) -> CodeType:
    path = Path.home() / f"bytecode-{sys.hexversion}-{len(source)}-{zlib.crc32(source)}"
    if not os.access(path.parent, os.W_OK):  # a task has set HOME, or has become another user
        return _compile(name, source)
    if not path.exists():
        partial = path.with_suffix(f".{os.getpid()}")
        partial.write_bytes(marshal.dumps(_compile(name, source)))
        partial.replace(path)
    return marshal.loads(path.read_bytes()).replace(co_filename=name)  # written above


zipimport.__dict__["_compile_source"] = _compile_once
