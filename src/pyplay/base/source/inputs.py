"""Access to everything outside the program: files, environment, clock, random numbers, program output and prompts.

`pyplay apply` must see the same inputs as the `pyplay plan` whose plan it applies. So controller-side code reads its
inputs through the functions here. They delegate to the *view*, the `InputView` that is installed in this process:

- In a regular run, the view asks the system.
- While a plan is made, a view from `state.plan.snapshot` asks the system and records each result.
- During an apply, another view replays the recorded results.

The view is global to the process, like the working directory. Otherwise it would have to be passed through every
loader, filter and plugin. Inputs that must never be recorded, such as keys and password files, bypass this module; see
`paths`.
"""

# ruff: noqa: PTH109, PTH117, PTH118, PTH123  # paths stay as users wrote them

import errno
import io
import os
import sys
from collections.abc import Callable, Generator, Iterable, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, nullcontext
from contextvars import ContextVar
from stat import S_ISCHR, S_ISDIR, S_ISFIFO, S_ISREG
from typing import Any, BinaryIO
lazy import datetime as dt
lazy from random import Random, SystemRandom

from pyplay.base.source import limits, read_log
lazy from pyplay.base.blocking import require_thread

type StrPath = str | os.PathLike[str]

Question = tuple[Any, ...]
"""The key under which a result is recorded: a label, then the values that the result depends on.

An example is `("access", path, mode)`.
"""
PASSWORD = "password"  # noqa: S105  # a label, not a password
"""The label of questions whose answers are never written to a plan file."""
PARSED = "parsed"
"""The label of the records of `note_parsed`."""
MAX_READ = 256 << 20
"""The size in bytes of the largest download, or file in /proc, that is read into memory. A host may have chosen it."""
MANY_DIRECTORIES = 200
"""If a tree has this many directories, a worker walks it in a thread rather than on its event loop."""
MAX_DIRECTORIES = 50_000
"""The maximum number of directories that a task walks in one tree. Links can make a tree like /sys almost endless."""
_LARGE_FILE_SIZE = 4 << 20  # bytes; a worker reads larger files in a thread
_CHUNK_SIZE = 1 << 16


class Stream(str):
    """The path of a pipe or terminal that a user named, as in `-e @<(command)`."""

    __slots__ = ()


class InputView:
    """The view of a regular run, which asks the system directly. The recording and replaying views derive from it."""

    is_live = True
    """Whether results come straight from the system, without being recorded or replayed."""
    is_remote = False
    """Whether this process is a cluster's worker, and so runs on another machine than the controller."""
    began: dt.datetime | None = None
    """The local time at which the plan was made, or None in a regular run."""
    seed = ""
    """A secret from which a plan's workers and its apply derive the same new passwords. Empty in a regular run."""

    def query_path[T](self, function: Callable[[Any], T], path: StrPath) -> T:
        """Return `function(path)`, where `function` inspects the file system, like `os.stat`. Raises OSError."""
        note_path(path, is_listed=function is os.listdir)
        return function(path)

    def content(self, path: StrPath) -> bytes | str:
        """Return the content of a file, or the path to read it from. Raises OSError."""
        note_path(path)
        return os.fspath(path)

    def recorded_content(self, path: str) -> bytes | None:
        """Return the content of the file at the absolute `path` if a plan has recorded it. This records nothing."""

    def getcwd(self) -> str:
        """Return the working directory."""
        return os.getcwd()

    def environ(self) -> Mapping[str, str]:
        """Return the environment."""
        return os.environ

    def answer[T](self, question: Question, ask: Callable[[], T], *, varies: bool) -> T:
        """Return `ask()`, or the result recorded for `question`.

        If `varies` is true, each repetition of the question is recorded separately. Reading the clock is an example.
        """
        del question, varies
        return ask()

    def live(self) -> AbstractContextManager[object]:
        """Return a context manager inside which results are neither recorded nor replayed."""
        return nullcontext()

    def on_controller[T](self, function: Callable[..., T], *args: Any) -> T:
        """Return `function(*args)`, called on the controller's machine. The function only reads, and can be pickled."""
        return function(*args)

    def read_ahead(self, topic: str, *args: Any) -> None:
        """Announce reads, so that a cluster's worker can ask for them at once. This changes no result.

        `topic` names a method of `executor.cluster.read_ahead.Readers`. `args` can be hashed and pickled.
        """

    def create_on_controller[T](self, factory: Callable[..., T], *args: Any) -> T:
        """Return the object `factory(*args)`, which stays on the controller's machine. Use only its methods."""
        return factory(*args)

    def circumstances(self) -> Callable[[], AbstractContextManager[object]]:
        """Return a picklable function. Within its context manager, reads are recorded as they are at this point."""
        return nullcontext

    def continuation(self) -> Callable[[Any], AbstractContextManager[object]]:
        """Return a picklable function with which another process goes on recording the answers of the current task.

        It takes that process's `RenderState`.
        """
        return nullcontext

    def without_files(self) -> InputView:
        """Return a view for a cluster's worker, which uses it only for `answer`."""
        return self

    def take_records(self) -> Mapping[str, Any] | None:
        """Return the records that this process has made since the last call, or None if there are no new ones.

        A worker or plugin process sends these records to its parent, which passes them to `add_records`.
        """

    def add_records(self, records: Mapping[str, Any]) -> None:
        """Add the records that a worker or plugin process has made."""


_view = InputView()


def view() -> InputView:
    """Return the view of this process."""
    return _view


def install(new: InputView) -> InputView:
    """Make `new` the view of this process, and return the previous view."""
    global _view  # see the module's docstring
    old, _view = _view, new
    return old


_PATH_LISTENER: ContextVar[Callable[[str], object] | None] = ContextVar("path_listener", default=None)


@contextmanager
def watching_paths(listener: Callable[[str], object] | None) -> Generator[None]:
    """Tell only `listener` of each absolute path that the block reads.

    The path of a directory that is listed ends with a slash.
    """
    before = _PATH_LISTENER.get()
    _PATH_LISTENER.set(listener)
    try:
        yield
    finally:
        _PATH_LISTENER.set(before)  # not `reset`: a coroutine that is dropped may be closed in another context


def note_path(path: StrPath, *, is_listed: bool = False) -> None:
    """Report a read of `path`. Views call this, and so does code that reads a file without them."""
    if (listener := _PATH_LISTENER.get()) is not None and "\0" not in str(path):
        absolute = str.__str__(abspath(path))
        listener(os.path.join(absolute, "") if is_listed else absolute)


def answer[T](question: Question, ask: Callable[[], T]) -> T:
    """Return `ask()`, for results that can differ from call to call, such as the time.

    A plan records each call separately, and the apply gets the result of the corresponding call.
    """
    return _view.answer(question, ask, varies=True)


def constant[T](question: Question, ask: Callable[[], T]) -> T:
    """Return `ask()`, for results that are the same for every host and task.

    A plan records the result once, and the apply gets the recorded result.
    """
    return _view.answer(question, ask, varies=False)


def note_parsed(path: str) -> None:
    """Record in a plan that the file `path` is a playbook, a template or a file of variables."""
    if not _view.is_live:
        absolute = str.__str__(abspath(path))
        constant((PARSED, absolute), lambda: absolute)


def on_controller[T](function: Callable[..., T], *args: Any) -> T:
    """Return `function(*args)`, also in a cluster's worker: see `InputView.on_controller`. Nothing is recorded."""
    return _view.on_controller(function, *args)


def read_ahead(topic: str, *args: Any) -> None:
    """Announce reads: see `InputView.read_ahead`."""
    _view.read_ahead(topic, *args)


def python() -> str:
    """Return the path of the controller's Python."""
    return on_controller(_python)


def _python() -> str:
    return sys.executable


def random_source(*question: Any) -> Random:
    """Return a random number generator for one use. In an apply, it produces the same numbers as in the plan."""
    return SystemRandom() if _view.is_live else Random(answer(question, lambda: os.urandom(32).hex()))  # noqa: S311  # seeded by the system


def environ() -> Mapping[str, str]:
    """Return the environment."""
    return _view.environ()


variables_read: set[str] = set()
"""The names that were passed to `getenv`. In the controller, this includes those that the workers have reported."""


def getenv(name: str, default: Any) -> Any:
    """Return an environment variable that the playbook asks for, and note that the run depends on it."""
    variables_read.add(str.__str__(name))
    # An empty variable counts as absent: that is how a missing secret arrives in a CI job.
    read_log.note(read_log.ENVIRONMENT, name, read_log.PRESENT if _view.environ().get(name) else "")
    return _view.environ().get(name, default)


def getcwd() -> str:
    """Return the working directory."""
    return _view.getcwd()


def abspath(path: StrPath) -> str:
    """Return the absolute form of `path`, without resolving symbolic links."""
    return os.path.normpath(path if os.path.isabs(path) else os.path.join(_view.getcwd(), path))


def expanduser(path: str) -> str:
    """Return `path` with a leading `~` replaced by the home directory."""
    return (
        constant(("home", path), lambda: str(on_controller(os.path.expanduser, path)))
        if path.startswith("~") and path.partition("/")[0].isprintable()
        else path
    )


def stat(path: StrPath) -> os.stat_result:
    """Return the mode, size, owner and modification time of `path`, following links. Raises OSError."""
    return _view.query_path(os.stat, path)


def listdir(path: StrPath) -> list[str]:
    """Return the names in a directory. Raises OSError."""
    return _view.query_path(os.listdir, path)


def with_subdirectories(folders: Iterable[str]) -> list[str]:
    """Return the directories that a setting for plugins covers: each of `folders`, after two levels of those in it."""

    def inside(folder: str) -> list[str]:
        try:
            names = sorted(name for name in listdir(folder) if not name.startswith((".", "__pycache__")))
        except OSError:
            return []
        return [path for name in names if is_dir(path := os.path.join(folder, name))]

    found: list[str] = []
    for folder in folders:
        children = inside(folder) if is_dir(folder) else []
        found += [*children, *(each for child in children for each in inside(child)), folder]
    return found


def readlink(path: str) -> str:
    """Return the text of a symbolic link. Raises OSError."""
    return _view.query_path(os.readlink, path)


def realpath(path: str) -> str:
    """Return `path` with all links resolved."""
    return _view.query_path(os.path.realpath, path)


def access(path: str, mode: int) -> bool:
    """Whether we may read (`os.R_OK`) or run (`os.X_OK`) the file at `path`."""
    return constant(("access", path, mode), lambda: on_controller(os.access, path, mode))


def _mode(path: StrPath) -> int:
    try:
        return _view.query_path(os.stat, path).st_mode
    except OSError, ValueError:
        return 0


def exists(path: StrPath) -> bool:
    """Whether `path` exists, following symbolic links."""
    return bool(_mode(path))


def is_file(path: StrPath) -> bool:
    """Whether `path` is a regular file, or a link to one."""
    return S_ISREG(_mode(path))


def is_dir(path: StrPath) -> bool:
    """Whether `path` is a directory, or a link to one."""
    return S_ISDIR(_mode(path))


def is_link(path: StrPath) -> bool:
    """Whether `path` is a symbolic link."""
    return _view.query_path(os.path.islink, path)


def can_be_read(path: StrPath) -> bool:
    """Whether `path` is a regular file or a pipe, following symbolic links."""
    mode = _mode(path)
    return S_ISREG(mode) or S_ISFIFO(mode)


def named_by_user(path: str) -> str:
    """Mark `path` as chosen by the user, so that `open_bytes` accepts it even if it is a pipe or a terminal."""
    mode = _mode(path)
    return Stream(path) if S_ISFIFO(mode) or S_ISCHR(mode) else path


def open_bytes(path: StrPath) -> BinaryIO:
    """Open a file for reading. Raises OSError.

    A host may have chosen `path`, so a pipe or a device is refused unless the path comes from `named_by_user`.
    """
    if not isinstance(path, Stream):
        refuse_special(path)
    content = _view.content(path)
    return io.BytesIO(content) if isinstance(content, bytes) else open_on_disk(content)


def refuse_special(path: StrPath) -> None:
    """Raise OSError if `path` is a pipe, a socket or a device other than /dev/null: reading it may never end."""
    try:
        stat_result = os.stat(path)  # noqa: PTH116
    except OSError:  # opening it will report the error, unless a plan has recorded the file
        return
    mode = stat_result.st_mode
    if not (S_ISREG(mode) or S_ISDIR(mode) or os.path.samestat(stat_result, os.stat(os.devnull))):  # noqa: PTH116
        raise OSError(errno.EINVAL, f"it is a {'pipe' if S_ISFIFO(mode) else 'device or socket'}, not a file", path)


def open_on_disk(path: str) -> BinaryIO:
    """Open the real file at `path`, ignoring anything that a plan has recorded. Raises OSError.

    Files in /proc look like regular files, but some block and some are almost endless. So they are read immediately,
    without blocking, and only up to `max_file_size` bytes. The same limit applies to devices.
    """
    stat_result = os.stat(path)  # noqa: PTH116
    if stat_result.st_size > _LARGE_FILE_SIZE:
        require_thread()
    file = open(path, "rb")  # noqa: SIM115  # the caller closes it
    if stat_result.st_size and (stat_result.st_size <= MAX_READ or not os.path.realpath(path).startswith("/proc/")):
        return file
    with file:
        if S_ISREG(stat_result.st_mode):
            os.set_blocking(file.fileno(), False)
        return io.BytesIO(read_rest(file))


def read_rest(file: BinaryIO) -> bytes:
    """Return the rest of an open file. Raises OSError if that is more than the limit `max_file_size`."""
    chunks: list[bytes] = []
    size, limit = 0, limits.current.max_file_size
    while chunk := file.read(_CHUNK_SIZE):
        chunks.append(chunk)
        size += len(chunk)
        if size > limit:
            shown = f"{limit:,} bytes" if limit % (1 << 20) else f"{limit >> 20} MiB"
            raise OSError(errno.EFBIG, f"it is larger than {shown}; {limits.how_to_raise('max_file_size')}")
    return b"".join(chunks)


def read_bytes(path: StrPath) -> bytes:
    """Return the content of a file. Raises OSError if it cannot be read or is larger than `max_file_size`."""
    with open_bytes(path) as file:
        return read_rest(file)


def walk(top: str, *, followlinks: bool = False) -> Iterator[tuple[str, list[str], list[str]]]:
    """Walk a tree top-down, like `os.walk`, but at any depth."""
    pending = [top]
    while pending:
        base = pending.pop()
        read_ahead("listing", base)
        try:
            is_directory = {name: is_dir(os.path.join(base, name)) for name in listdir(base)}
        except OSError:
            continue
        directories = [name for name in is_directory if is_directory[name]]
        yield base, directories, [name for name in is_directory if not is_directory[name]]
        paths = [os.path.join(base, name) for name in reversed(directories)]
        pending += [path for path in paths if followlinks or not is_link(path)]
