"""Build the payload that turns a newly started Python on a host into a Runner, the process that runs modules.

The payload contains the Runner's files from `pyplay.remote`, marshalled and compressed. On the host, `remote.bootstrap`
reads it from standard input and executes `remote.sources`, which imports the rest.
"""

import marshal
import re
import zlib
from functools import cache
from hashlib import sha256
from types import CodeType

from pyplay.transport.shipping.bytecode_cache import cached
from pyplay.transport.shipping.parts import REMOTE_DIRECTORY, Part
from pyplay.transport.shipping.prepared import FORMAT, compile_pyc, strip_docs

EMPTY_PACKAGES = ("pyplay/__init__.py", "pyplay/remote/__init__.py")  # their contents are only for the controller
PARTS = (
    "module_utils/__init__.py",
    "module_utils/json_text.py",
    "module_utils/scratch.py",
    "watchdog.py",
    "terminal.py",
    "child.py",
    "shared_child.py",
    "runner.py",
)
CALL_PARTS = ("preload.py",)  # sent with the first call, so that the payload fits one TCP window
LOGIN_PARTS = ("login.py",)  # likewise, to a Runner that stays
LIBRARY_PARTS = ("libraries.py",)  # sent with the first module that imports a library which the Runner can keep
JOB_PARTS = ("module_utils/boot.py", "async_job.py")  # sent with the first async job
# Sent with the first watch.
WATCH_PARTS = (
    "module_utils/mounts.py",
    "module_utils/undo/__init__.py",
    "module_utils/undo/packing.py",
    "file_watch.py",
)
ENTRY_FILENAME = "pyplay-runner"  # the file name of the initial code in tracebacks
_INDENT = re.compile(rb"^(?:    )+")
_OPTIONAL_SPACE = re.compile(rb"(?<=[,:=+<>-]) | (?=[=+<>!-])")
OLD_MARSHAL = 4  # the marshal format that Python 3.6 can read


@cache
def runner_payload(*, compiled: bool = False) -> bytes:
    """Return the payload: its length as eight hexadecimal digits, followed by the compressed Runner.

    If `compiled` is true, the payload contains bytecode, provided that the bytecode can be cached. The host's Python
    must then use the same bytecode format.
    """
    entry_path = REMOTE_DIRECTORY / "sources.py"
    sources = {f"pyplay/remote/{path}": (REMOTE_DIRECTORY / path).read_bytes() for path in PARTS}
    entry_source = entry_path.read_bytes()
    digest = sha256(b"\0".join((entry_source, *sources.values()))).hexdigest()
    payloads = cached(
        entry_path,
        f"{FORMAT} {digest}",
        lambda: (_source_payload(entry_source, sources), _bytecode_payload(entry_source, sources)),
    )
    return payloads[compiled] if payloads else _source_payload(entry_source, sources)


@cache
def later_parts(files: tuple[str, ...]) -> tuple[Part, ...]:
    """Return parts of the Runner that follow its payload."""
    paths = {f"pyplay/remote/{path}": str(REMOTE_DIRECTORY / path) for path in files}
    return tuple(Part.of_builtin(path[:-3].replace("/", "."), path, file) for path, file in paths.items())


def compact(source: bytes) -> bytes:
    """Return one of the Runner's files without docs and optional spaces, so that the payload fits one TCP window."""
    lines = strip_docs(source).split(b"\n")
    return b"\n".join(
        line if b'"' in line or b"'" in line else _OPTIONAL_SPACE.sub(b"", line)
        for line in (_INDENT.sub(lambda indent: b"\t" * (len(indent[0]) // 4), line) for line in lines)
    )


def _source_payload(entry_source: bytes, sources: dict[str, bytes]) -> bytes:
    parts = {path: (compact(source), False) for path, source in sources.items()}
    return _pack(compact(entry_source), sources, parts, OLD_MARSHAL)


def _bytecode_payload(entry_source: bytes, sources: dict[str, bytes]) -> bytes:
    parts = {path: (compile_pyc(strip_docs(source), path), True) for path, source in sources.items()}
    entry = compile(strip_docs(entry_source), ENTRY_FILENAME, "exec", dont_inherit=True, optimize=0)
    return _pack(entry, sources, parts, marshal.version)


def _pack(
    entry: bytes | CodeType, sources: dict[str, bytes], parts: dict[str, tuple[bytes, bool]], version: int
) -> bytes:
    """Return `entry` and the `PARTS` of `remote.sources`. `parts` maps each path to (data, whether it is bytecode)."""
    table = {
        path: (sha256(sources.get(path, b"")).hexdigest()[:32], *data)
        for path, data in {**dict.fromkeys(EMPTY_PACKAGES, (b"", False)), **parts}.items()
    }
    packed = zlib.compress(marshal.dumps((entry, table), version), 9)
    return b"%08x" % len(packed) + packed
