"""Discover a host's Python in the same round trip that starts it.

Candidates are tested by running them, because a pyenv shim or a broken installation can exist and still fail. The
host's shell tries to start the Runner with each in turn, and the first that writes the marker wins.
"""

from __future__ import annotations

import re
import secrets
import shlex
from typing import TYPE_CHECKING

from pyplay.diagnostics.errors import RunnerError
from pyplay.remote.bootstrap import BOOTSTRAP, TOO_OLD
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Sequence

CANDIDATES = (
    "/usr/bin/python3",
    "/usr/libexec/platform-python",
    *(f"python3.{minor}" for minor in range(14, 5, -1)),
    "python3",
)
LAST_RESORT = "/usr/bin/python3"
"""The fallback if none of the configured candidates exists, as in ansible-core."""

_PLAIN = re.compile(r"~?[A-Za-z0-9_./+@:-]+")
AUTOMATIC = frozenset({"", "auto", "auto_silent", "auto_legacy", "auto_legacy_silent"})

_NO_PROCESS = re.compile(
    r"[Cc]annot fork|fork: (?:retry: )?Resource|BlockingIOError.{0,40}Resource temporarily unavailable"
)
_NO_SHELL = (126, 127)  # the login shell's exit codes if it cannot start our shell
_BY_SIGNAL = (129, 130, 137, 143)

# No single quote, backslash, newline or exclamation mark, for csh and fish. A Runner ends with 0, or by one of these
# signals; all other statuses mean that the candidate failed to start it.
SEARCH = (
    'for p in {candidates}; do command -v "$p" >/dev/null 2>&1 || continue; "$p" -I -S -c "$0" "$1"; s=$?; '
    "case $s in 0|129|130|137|143) exit $s;; esac; done; echo; "
    'echo "$1 none"; exit 127'
)


@dataclass(frozen=True, slots=True)
class Interpreter:
    """The Python that was started: its path, its version, and whether it was searched for.

    `last_resort`: it was not among the candidates.
    """

    path: str
    version: tuple[int, int, int]
    bytecode: str  # see `bytecode.BYTECODE`
    discovered: bool
    last_resort: bool = False


def new_marker() -> str:
    """Return a random marker that nothing else on a host prints."""
    return f"PYPLAY-{secrets.token_hex(8)}"


def is_automatic(interpreter: str | None) -> bool:
    """Whether the interpreter is to be searched for."""
    return interpreter is None or interpreter.strip() in AUTOMATIC


def interpreter_command(interpreter: str | None, marker: str, candidates: Sequence[str] = CANDIDATES) -> list[str]:
    """Return the command that starts a Runner: a search, or the interpreter that was named (it may have arguments).

    `candidates` are searched in their order; each must satisfy `is_candidate`.
    """
    if interpreter is None or is_automatic(interpreter):
        return ["/bin/sh", "-c", SEARCH.format(candidates=" ".join(_with_resort(candidates))), BOOTSTRAP, marker]
    words = shlex.split(interpreter)
    if words[0].startswith("~"):
        home, _, rest = words[0].partition("/")
        line = f'exec {home}/{shlex.quote(rest)} {shlex.join(words[1:])} -I -S -c "$0" "$1"'
        return ["/bin/sh", "-c", line, BOOTSTRAP, marker]
    return [*words, "-I", "-S", "-c", BOOTSTRAP, marker]


def _with_resort(candidates: Sequence[str]) -> list[str]:
    return list(dict.fromkeys((*candidates, LAST_RESORT)))


def is_candidate(name: str) -> bool:
    """Whether `name` is a valid candidate: a path or program name that needs no quoting in any shell."""
    return _PLAIN.fullmatch(name) is not None


def parse_hello(line: str, interpreter: str | None, candidates: Sequence[str] = CANDIDATES) -> Interpreter:
    """Read what follows the marker: version, bytecode, path. Raises RunnerError if the search found nothing."""
    version, _, rest = line.partition(" ")
    bytecode, _, path = rest.partition(" ")
    if version == "none":
        raise RunnerError(no_python(candidates))
    numbers = re.fullmatch(r"(\d{1,9})\.(\d{1,9})\.(\d{1,9})", version)
    if numbers is None:
        raise RunnerError(f"{interpreter or 'Python'} on the host did not report its version: {line!r}")
    discovered = is_automatic(interpreter)
    # a bare name may have been found there
    unasked = path == LAST_RESORT not in candidates and all("/" in name for name in candidates)
    return Interpreter(
        path or interpreter or "",
        (int(numbers[1]), int(numbers[2]), int(numbers[3])),
        bytecode,
        discovered=discovered,
        last_resort=discovered and unasked,
    )


def no_python(candidates: Sequence[str] = CANDIDATES) -> str:
    """Return the message for when a host has no Python that we can use."""
    return (
        f"no usable Python on the host (3.6 or newer is needed; tried {', '.join(_with_resort(candidates))}). "
        "Install one with the raw module, or set ansible_python_interpreter"
    )


def never_ran(interpreter: str | None, status: int | None) -> bool:
    """Whether a program that exited without our marker cannot have been the one that we asked for.

    Discovery always prints a final marker unless a signal kills it, and our Python never exits successfully before
    printing its own.
    """
    if status is None or status < 0 or status in _NO_SHELL:
        return False
    return status == 0 or (is_automatic(interpreter) and status not in _BY_SIGNAL)


def hit_process_limit(output: str) -> bool:
    """Whether `output` indicates that the user or host has hit a process limit."""
    return _NO_PROCESS.search(output) is not None


def explain_no_process(output: str) -> str:
    """Return the message for when a host starts no further process."""
    return (
        "the host cannot start another process for this user, who may have reached the limit (ulimit -u, nproc): "
        f"{output}"
    )


def explain_refused(status: int, output: str) -> str:
    """Return the message for a login that runs something other than the requested command."""
    tail = f": {output}" if output else ""
    return (
        "this login cannot run commands: its shell (nologin?) or a forced command (ForceCommand in sshd_config, "
        f"command= in authorized_keys) exited with status {status}{tail}"
    )


def explain_early_exit(interpreter: str | None, status: int | None, output: str) -> str:
    """Return the message for when a Python ended before it became a Runner."""
    name = interpreter or "Python"
    if status == TOO_OLD or (status == 2 and "nknown option" in output):
        return f"{name} is older than 3.6; set ansible_python_interpreter to a newer one"
    if status in (126, 127):
        return f"there is no working Python at {name}; correct ansible_python_interpreter ({output})"
    if status is None:
        return f"{name} on the host did not answer: {output}"
    return f"{name} on the host exited with status {status}: {output}"
