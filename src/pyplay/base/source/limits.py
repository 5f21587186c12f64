"""The limits on the size of a project's input, and the errors for exceeding them.

Each limit is a setting of the same name. The defaults are about where a run needs 2 GB of memory. Like the view in
`inputs`, the limits are global to the process: otherwise they would have to be passed through every loader.
"""

from __future__ import annotations

import sys
from typing import NamedTuple

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.memory import free_memory, is_out_of_memory
from pyplay.base.diagnostics.model import Origin

EXCEEDED = "limit-exceeded"
TOO_DEEP = "nested-too-deep"
OUT_OF_MEMORY = "input-too-large"
CODES = frozenset({EXCEEDED, TOO_DEEP, OUT_OF_MEMORY})
"""The diagnostic codes for input that is too large."""

_FRAMES_PER_LEVEL = 10  # templates and reporters walk values recursively
_MAX_FRAMES = 10_000  # more could overflow the C stack


class Limits(NamedTuple):
    """The value of each limit. `config.settings` describes them."""

    max_file_size: int = 256 << 20
    max_yaml_values: int = 9_000_000
    max_alias_values: int = 100_000_000
    max_nesting: int = 250
    max_hosts: int = 5_000_000
    max_template_output: int = 512 << 20
    max_loop_items: int = 5_000_000


DEFAULTS = Limits()
current = DEFAULTS
"""The limits of this process."""


def install(settings: object) -> None:
    """Make the limits in `settings` those of this process. A value of 0 lifts a limit."""
    global current  # noqa: PLW0603  # see the module's docstring
    values: list[int] = [getattr(settings, name) for name in Limits._fields]
    current = Limits(*(value if value > 0 else sys.maxsize - 1 for value in values))
    sys.setrecursionlimit(max(sys.getrecursionlimit(), min(current.max_nesting * _FRAMES_PER_LEVEL, _MAX_FRAMES)))


def how_to_raise(name: str) -> str:
    """Return the advice on raising the limit `name`."""
    return f"to allow more, set {name} in the [pyplay] section of ansible.cfg, or PYPLAY_{name.upper()}"


def exceeded(name: str, message: str, origin: Origin | None, *, code: str = EXCEEDED) -> PlaybookError:
    """Return the error for exceeding the limit `name`. In `message`, `{limit}` stands for the limit's value."""
    text = message.replace("{limit}", f"{getattr(current, name):,}")
    return PlaybookError.of(code, f"{text} (the limit {name})", origin, help=how_to_raise(name))


def too_deep(origin: Origin) -> PlaybookError:
    """Return the error for a value at `origin` that exceeds `max_nesting`."""
    message = f"{origin.path} is nested too deeply: more than {{limit}} levels"
    return exceeded("max_nesting", message, origin, code=TOO_DEEP)


class naming_file:  # noqa: N801  # used like a function, as `contextlib.suppress` is
    """A context manager that turns running out of memory into a PlaybookError that names the file `path`."""

    def __init__(self, path: str) -> None:
        self._path = path

    def __enter__(self) -> None:
        pass

    def __exit__(self, _kind: object, error: BaseException | None, _traceback: object) -> None:
        if is_out_of_memory(error):
            free_memory(error)
            hint = "make the file smaller, or allow more memory (ulimit -v)"
            message = f"not enough memory to read {self._path}"
            raise PlaybookError.of(OUT_OF_MEMORY, message, Origin(self._path), help=hint) from None
