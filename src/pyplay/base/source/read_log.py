"""Log which sources a piece of a playbook reads, at the moment when it is evaluated.

`--prune` compares these reads with those of the apply that last asked for a resource. The code that evaluates a
condition, a loop or an option does so through `logged`. The code that reads a variable, a file or the environment
calls `note`. Both do nothing unless a log is installed, as in a run with a ledger. No value is ever logged.
"""

from __future__ import annotations

from collections.abc import Callable
from contextvars import ContextVar
from typing import Any, NamedTuple

# The kinds of read. The ledger stores these words, and those of the sources below.
VARIABLE = "variable"
ENVIRONMENT = "environment variable"
FILE = "file"
FILES = "file pattern"
VARS_FILE = "vars file"  # an entry of a play's `vars_files`
DIRECTORY = "directory"  # of `include_vars`; each file in it is a source
ROLE_FILE = "role file"
OPTION = "option"  # a file that `-e` has named
GROUP = "group"
PATTERN = "host pattern"  # noted only if a part of it finds no hosts; its name is a phrase for users
MEMBERSHIP = "membership"  # a list of groups, such as `group_names`; each group is a source
HOST = "host"  # the variables of this host were read through `hostvars`
STATE = "state"  # anything that is not known to be configuration; its name is a phrase for users

# The sources that are not paths or groups.
PRESENT, EXTRA_VARS, PROMPT, FACT, TASK, MAGIC = "(present)", "(-e)", "(prompt)", "(fact)", "(task)", "(magic)"
OF_GROUP = "(group) "  # followed by the name of the group that has the variable

UNFILLED = "the inventory script lists no hosts in the group {}"

Part = tuple[Any, ...]
"""A piece of a playbook: its keyword, and what tells it from others, as in `("option", "dest")`."""


class Read(NamedTuple):
    """Something of this `kind` and `name` was asked for, and `source` answered. It is "" if nothing did."""

    kind: str
    name: str
    source: str = ""


LOOP_ITEM = Read("loop item", "")
"""The read of a task's own loop variable."""


class ReadLog:
    """Collects the reads of each part."""

    def __init__(self) -> None:
        self.parts: dict[Part, set[Read]] = {}

    def evaluate[T](self, part: Part, function: Callable[..., T], *args: Any) -> T:
        """Return `function(*args)`, and add what it reads to `part`, also if it raises."""
        return logged_in(self.parts.setdefault(part, set()), function, *args)


LOG: ContextVar[ReadLog | None] = ContextVar("read_log", default=None)
READS: ContextVar[set[Read] | None] = ContextVar("reads", default=None)
"""The reads of the part that is being evaluated, if they are logged."""


def logged[T](part: Part, function: Callable[..., T], *args: Any) -> T:
    """Return `function(*args)`, which evaluates `part`."""
    log = LOG.get()
    return function(*args) if log is None else log.evaluate(part, function, *args)


def logged_in[T](reads: set[Read], function: Callable[..., T], *args: Any) -> T:
    """Return `function(*args)`, and add what it reads to `reads` instead of the current part."""
    token = READS.set(reads)
    try:
        return function(*args)
    finally:
        READS.reset(token)


def unlogged[T](function: Callable[..., T], *args: Any) -> T:
    """Return `function(*args)`, which only words or masks a message. What it looks at decides nothing."""
    return logged_in(set(), function, *args)


def forget(part: Part) -> None:
    """Drop the reads of `part`, whose result is about to be replaced."""
    if (log := LOG.get()) is not None:
        log.parts.pop(part, None)


def note(kind: str, name: str, source: str = "") -> None:
    """Add a read to the part that is being evaluated."""
    if (reads := READS.get()) is not None:
        reads.add(Read(kind, str.__str__(name), str.__str__(source)))
