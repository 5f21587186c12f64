"""Build the command that finds a host's Python and starts the Runner, and explain why that command failed.

The Runner is the Python process that runs modules on a host. Finding Python and starting the Runner take a single round
trip: the host's shell runs `remote.bootstrap` with each candidate interpreter in turn, until one works. Candidates are
run and not just looked up, because a pyenv shim or a broken installation can exist and still fail.

A Python that works prints a *marker*, a random string that we passed to it, followed by its version.
"""

from __future__ import annotations

import re
import secrets
import shlex
from collections.abc import Mapping, Sequence

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import OldPythonError, RunnerError
from pyplay.remote.bootstrap import BOOTSTRAP, TOO_OLD
from pyplay.transport.connection.shells import command_line, quoted_path

CANDIDATES = (
    "/usr/bin/python3",
    "/usr/libexec/platform-python",
    *(f"python3.{minor}" for minor in range(15, 5, -1)),
    "python3",
)
LAST_RESORT = "/usr/bin/python3"
"""The fallback if none of the configured candidates exists, as in ansible-core."""

_FLAGS = "-I -S -Xutf8 -c"  # file names and arguments are UTF-8 under any locale
_PRINT_PYTHON = "import posix, sys; print(sys.executable, *posix.environ.items(), sep=chr(10))"
_SHELL_SAFE = re.compile(r"~?[A-Za-z0-9_./+@:-]+")
_SHIM_VARIABLES = ("PYENV_VERSION", "ASDF_PYTHON_VERSION", "MISE_PYTHON_VERSION")
AUTOMATIC = frozenset({"", "auto", "auto_silent", "auto_legacy", "auto_legacy_silent"})

_PROCESS_LIMIT = re.compile(
    r"[Cc]annot fork|fork: (?:retry: )?Resource|BlockingIOError.{0,40}Resource temporarily unavailable"
)
_NO_SHELL = (126, 127)  # the login shell's exit codes if it cannot start our shell
_KILLED_BY_SIGNAL = (129, 130, 137, 143)

# This script contains no single quote, backslash, newline or exclamation mark, so that csh and fish pass it on
# unchanged. A Runner exits with 0 or one of the signal statuses listed here. Any other status means that the candidate
# could not start it, so the loop tries the next one.
SEARCH = (
    'for p in {candidates}; do command -v "$p" >/dev/null 2>&1 || continue; "$p" {flags} "$0" "$1"; s=$?; '
    "case $s in 0|129|130|137|143) exit $s;; esac; done; echo; "
    'for p in python3 python2 python2.7 python; do "$p" -c "" >/dev/null 2>&1 && echo "$1 old" && exit 127; done; '
    'echo "$1 none"; exit 127'
)


@dataclass(frozen=True, slots=True)
class Interpreter:
    """The Python that runs on a host.

    `discovered` is true if pyplay searched for it, and false if the user named it. `last_resort` is true if none of the
    configured candidates worked and `LAST_RESORT` was used.
    """

    path: str
    version: tuple[int, int, int]
    bytecode: str  # see `prepared.BYTECODE`
    discovered: bool
    last_resort: bool = False
    system: str = "Linux"


def new_marker() -> str:
    """Return a random marker that nothing else on a host prints."""
    return f"PYPLAY-{secrets.token_hex(8)}"


def is_automatic(interpreter: str | None) -> bool:
    """Whether this value of ansible_python_interpreter asks pyplay to discover the interpreter."""
    return interpreter is None or interpreter.strip() in AUTOMATIC


def interpreter_command(
    interpreter: str | None, marker: str, candidates: Sequence[str] = CANDIDATES, code: str = BOOTSTRAP
) -> list[str]:
    """Return the command that runs `code`, by default a Runner, with `interpreter`: a path, or a command line.

    If `interpreter` asks for discovery, the command tries `candidates` in order. Each candidate must satisfy
    `is_candidate`.
    """
    if interpreter is None or is_automatic(interpreter):
        search = SEARCH.format(candidates=" ".join(_with_last_resort(candidates)), flags=_FLAGS)
        return ["/bin/sh", "-c", search, code, marker]
    if _SHELL_SAFE.fullmatch(interpreter) and not interpreter.startswith("~"):
        return [interpreter, *_FLAGS.split(), code, marker]
    return ["/bin/sh", "-c", _exec_line(interpreter, f'{_FLAGS} "$0" "$1"'), code, marker]


def _exec_line(interpreter: str, rest: str) -> str:
    # Only the host can tell a path with spaces from a program with arguments.
    path = quoted_path(interpreter)
    try:
        program, *arguments = shlex.split(interpreter)
    except ValueError:  # a lone quote, as in /Users/o'neil
        program, arguments = interpreter, []
    words = f"{quoted_path(program)} {shlex.join(arguments)}"
    return f"test -f {path} && exec {path} {rest}; exec {words} {rest}"


def describe_launcher(requested: str | None, started: Interpreter) -> tuple[str, str] | None:
    """Return the program that `requested` names, and a command line that prints the Python and environment it gives.

    Returns None if `requested` is the path of that Python.
    """
    if requested is None or started.discovered or requested == started.path:
        return None
    probe = ["/bin/sh", "-c", _exec_line(requested, f'{_FLAGS} "$0"'), _PRINT_PYTHON]
    return requested.removeprefix("/usr/bin/env "), command_line(probe, "sh")


def is_launcher(requested: str, started: Interpreter) -> bool:
    """Whether the interpreter `requested` is another program than the Python that it has `started`."""
    program = requested.removeprefix("/usr/bin/env ").removeprefix("~")
    return not started.path.endswith(program)


def launcher_command(requested: str) -> list[str]:
    """Return the command that runs the interpreter `requested` with the arguments that follow it."""
    return ["/bin/sh", "-c", _exec_line(requested, '"$@"'), "sh"]


def under_environment(interpreter: str | None, environment: Mapping[str, str]) -> str | None:
    """Return `interpreter` as a command line that has those variables of a task which choose its Python."""
    if interpreter is None or is_automatic(interpreter):
        return interpreter
    program = interpreter.split()[0]
    is_searched = "/" not in program or program.endswith("/env")
    names = environment.keys() & {*_SHIM_VARIABLES, *(["PATH"] if is_searched else [])}
    if not names:
        return interpreter
    exports = " ".join(f"{name}={shlex.quote(environment[name])}" for name in sorted(names))
    return shlex.join(["/bin/sh", "-c", f"export {exports}; " + _exec_line(interpreter, '"$@"'), "sh"])


def _with_last_resort(candidates: Sequence[str]) -> list[str]:
    return list(dict.fromkeys((*candidates, LAST_RESORT)))


def is_candidate(name: str) -> bool:
    """Whether `name` is a valid candidate: a path or program name that needs no quoting in any shell."""
    return _SHELL_SAFE.fullmatch(name) is not None


def parse_hello(line: str, interpreter: str | None, candidates: Sequence[str] = CANDIDATES) -> Interpreter:
    """Parse the text that follows the marker, such as `3.11.2,Linux cpython-311-a70d0d0a /usr/bin/python3`.

    Raises RunnerError if discovery found no Python, or if the line is invalid.
    """
    version, _, rest = line.partition(" ")
    bytecode, _, path = rest.partition(" ")
    if version in ("none", "old"):
        raise (RunnerError if version == "none" else OldPythonError)(explain_no_python(candidates))
    numbers = re.fullmatch(r"(\d{1,9})\.(\d{1,9})\.(\d{1,9})(?:,([\w.-]{1,40}))?", version, re.ASCII)
    if numbers is None:
        raise RunnerError(f"{interpreter or 'Python'} on the host did not report its version: {line!r}")
    discovered = is_automatic(interpreter)
    # A candidate without a directory, such as `python3`, may have resolved to the same path as LAST_RESORT.
    not_a_candidate = path == LAST_RESORT not in candidates and all("/" in name for name in candidates)
    return Interpreter(
        path or interpreter or "",
        (int(numbers[1]), int(numbers[2]), int(numbers[3])),
        bytecode,
        discovered=discovered,
        last_resort=discovered and not_a_candidate,
        system=numbers[4] or "Linux",
    )


def explain_no_python(candidates: Sequence[str] = CANDIDATES) -> str:
    """Return the message for when a host has no Python that we can use."""
    return (
        f"no usable Python on the host (3.6 or newer is needed; tried {', '.join(_with_last_resort(candidates))}). "
        "Install one with the raw module, or set ansible_python_interpreter"
    )


def never_ran(interpreter: str | None, status: int | None) -> bool:
    """Whether the login did not run our command at all, given that it exited with `status` and printed no marker.

    That happens with a `nologin` shell or a forced command. Two observations let the status prove it:

    - The discovery script always prints a marker, unless a signal kills it.
    - The bootstrap program never exits with 0 before it has printed a marker.
    """
    if status is None or status < 0 or status in _NO_SHELL:
        return False
    return status == 0 or (is_automatic(interpreter) and status not in _KILLED_BY_SIGNAL)


def hit_process_limit(output: str) -> bool:
    """Whether `output` indicates that the user or host has hit a process limit."""
    return _PROCESS_LIMIT.search(output) is not None


def explain_process_limit(output: str) -> str:
    """Return the error message for a host that cannot start another process."""
    return (
        "the host cannot start another process for this user, who may have reached the limit (ulimit -u, nproc): "
        f"{output}"
    )


def explain_restricted_login(status: int, output: str) -> str:
    """Return the message for a login that runs something other than the requested command."""
    tail = f": {output}" if output else ""
    return (
        "this login cannot run commands: its shell (nologin?) or a forced command (ForceCommand in sshd_config, "
        f"command= in authorized_keys) exited with status {status}{tail}"
    )


def early_exit_error(interpreter: str | None, status: int | None, output: str) -> RunnerError:
    """Return the error for a Python that exited or hung before the Runner started."""
    name = interpreter or "Python"
    if status == TOO_OLD or (status == 2 and "nknown option" in output):
        return OldPythonError(f"{name} is older than 3.6; set ansible_python_interpreter to a newer one")
    if status in (126, 127):
        return RunnerError(f"there is no working Python at {name}; correct ansible_python_interpreter ({output})")
    if status is None:
        return RunnerError(f"{name} on the host did not answer: {output}")
    return RunnerError(f"{name} on the host exited with status {status}: {output}")
