"""Decide which of a plan's reads its apply makes again.

A plan saves what the user supplied, and random values. Everything else is an *observation*: the clock, and what a
program or a server answers. Once a task may have changed an observation, the plan marks it with `read_again`. The apply
then uses the new value if its own tasks have changed it, and the plan's value if they have not. To tell the two apart,
it takes a *baseline* before its first task. So a job that cannot make a lookup, or that has another checkout, still
applies what was reviewed.

Files are saved, but the apply reads those from disk that change while it runs (see `replay`). A plan assumes that a
command leaves templates and the like alone, and `was_rewritten` tells if one has not.

All of this is stored with `inputs.constant(key, function)`. In the plan, that records what the function returns. In the
apply, it returns the record, and calls the function only if there is none. So `bool` and `list` serve as defaults.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from functools import partial
from typing import Any, NamedTuple

from jinja2 import UndefinedError

from pyplay.base.source import inputs
from pyplay.base.source.prefixes import short_name
from pyplay.language.templating.effects import Reads
from pyplay.language.templating.lookups.registry import is_secret_store
from pyplay.language.templating.read_hook import Call, read_plainly
from pyplay.state.plan.snapshot.replay_keys import CURRENT, LIVE, NESTED, ReplayOnly, during, key_of

OBSERVED_LOOKUP = "observed-lookup"
"""The kind of record that holds the fields of an `ObservedLookup`."""
LOOKUP_WRITES = "lookup-writes"
"""The kind of record that says that a lookup of the apply will write a file."""
EXPECTS_WRITES = ("expects-writes",)
"""The question of the record that says that an earlier task may write a file which the plan has read."""
_READ_AGAIN = "read-again"
_CLOCK_MARK = (_READ_AGAIN, "clock")
_ASSUMED_STATE = "source"
_MAX_HASHED_BYTES = 1 << 20
# A lone `date` command, with no options but those for UTC and the format: `date -u +%s`.
_DATE_COMMAND = re.compile(r"""(/usr)?(/bin/)?date( +(-u|--utc|-I\w*|--iso-8601\S*|-R|['"]?\+[^;|&$`<>\n]*))*""")


class ObservedLookup(NamedTuple):
    """A lookup that needs a baseline, and where it is made. `host` and `address` are "" if none applies."""

    key: str
    name: str
    terms: list[Any]
    options: dict[str, Any] | None
    host: str
    address: str


def prints_time(command: str) -> bool:
    """Whether the command line `command` does nothing but print the time."""
    return _DATE_COMMAND.fullmatch(command.strip()) is not None


def tells_time(question: inputs.Question) -> bool:
    """Whether `question` is that of a call that returns the present time, such as `lookup('pipe', 'date +%s')`."""
    match question:  # (kind, name, positional arguments, keyword arguments)
        case ("lookup", str(name), [str(command)], _):
            return short_name(name) == "pipe" and prints_time(command)
        case (_, str(name), [_], {**options}) if short_name(name) == "strftime":
            return options.get("second") is None  # without that argument, the filter formats the present time
        case _:  # the template function `now()`
            return question[1:2] == ("now",)


def asks_outside(call: Call) -> bool:
    """Whether `call` is a lookup of a program, a server or a plugin, which a task on any host may affect."""
    return call.kind == "lookup" and call.effects.reads in (Reads.SERVER, Reads.ANYTHING)


def is_observation(call: Call) -> bool:
    """Whether a task on any host may outdate the result of `call`."""
    if call.effects.reads is Reads.CLOCK:
        return tells_time(call.question)
    return asks_outside(call) and not is_secret_store(call.name)


def _mark_of(call: Call) -> inputs.Question:
    """Return the key under which the plan notes that the apply must make `call` again.

    All reads of the clock share one key. With two clocks, a duration would include the age of the plan.
    """
    return _CLOCK_MARK if tells_time(call.question) else (_READ_AGAIN, call.question)


def read_clock_again() -> None:
    """Record that the apply reads the time after a possible change. It then never uses the plan's time."""
    inputs.constant(_CLOCK_MARK, lambda: True)


def is_clock_read_again() -> bool:
    """Whether the apply uses its own time, also in facts."""
    return inputs.constant(_CLOCK_MARK, bool)


def read_again(call: Call) -> None:
    """Record that the apply must not rely on the plan's result of `call`.

    For a lookup that asks a program or a server, also record its arguments, so that the apply can take a baseline.
    """
    replay_key = CURRENT.get()
    if inputs.view().is_live:
        return
    inputs.constant(_mark_of(call), lambda: True)
    if asks_outside(call) and replay_key is not NESTED and not tells_time(call.question):
        host, address, _item = replay_key.name if replay_key and replay_key.name else ("", "", None)
        with suppress(UndefinedError, ValueError):  # an argument with an undefined value in it, or a cycle
            lookup = ObservedLookup(key_of(call.question), call.name, *call.arguments, host, address)
            inputs.constant((OBSERVED_LOOKUP, lookup.key), lambda: list(lookup))


def baseline_of(compute: Callable[[], Any]) -> str:
    """Return a digest of what `compute` gives now, or "" if it fails."""
    with suppress(Exception), during(NESTED):  # plugin code may raise anything
        return key_of(("", compute()))
    return ""


def current_result(call: Call, compute: Callable[[], Any], baselines: Mapping[str, str]) -> tuple[Any, bool]:
    """Return the result that an apply uses for `call`, and whether that differs from the plan's.

    The plan's result is used, unless the plan has called `read_again` and the apply's own tasks have changed the
    result. `baselines` has the digest of each lookup's result before the first task, or "" if it failed then.
    """
    fresh: list[Any] = []  # holds the result if the plan has none

    def compute_fresh() -> Any:
        fresh.append(compute())
        return fresh[0]

    planned = read_plainly(call, compute_fresh)
    replay_key = CURRENT.get()
    # Whether `planned` comes from the plan. With `is_direct`, the plan records the call's own result. Any other call
    # has just been computed again, but from reads that the plan has recorded, such as the clock.
    is_replayed = not fresh if call.effects.is_direct else is_observation(call)
    # Nothing is read again for credentials (`LIVE`), inside another lookup (`NESTED`), or in a trial rendering.
    if not is_replayed or replay_key in (LIVE, NESTED) or isinstance(replay_key, ReplayOnly):
        return planned, False
    if not inputs.constant(_mark_of(call), bool):
        return planned, False
    baseline = baselines.get(key_of(call.question))
    try:
        with during(NESTED):
            now = compute()
    except Exception:
        if baseline == "":  # it has also failed before the first task
            return planned, False
        raise
    digest = key_of(("", now))
    if digest == baseline or digest == key_of(("", planned)):  # no task of the apply has changed it
        return planned, False
    return now, True


def note_made_by_lookup(paths: Iterable[str]) -> None:
    """Record that a lookup of the apply, such as `password`, will create `paths` on the controller."""
    for path in paths:
        inputs.constant((LOOKUP_WRITES, path), lambda: True)


def is_made_by_lookup(path: str) -> bool:
    """Whether the plan has found `path` missing, and expects a lookup to create it."""
    return inputs.constant((LOOKUP_WRITES, path), bool)


def assume_unchanged(paths: Iterable[str]) -> None:
    """Record that the plan relies on the present state of `paths`, although an earlier task may write them."""
    if inputs.view().is_live:  # the plan is only shown
        return
    for path in paths:
        inputs.constant((_ASSUMED_STATE, path), partial(_states, path))


def was_rewritten(path: str) -> bool:
    """Whether the apply has changed `path`, although its plan assumed that it would not."""
    assumed = inputs.constant((_ASSUMED_STATE, path), list[str])
    if not assumed:
        return False
    by_time, by_content = assumed
    return by_time != _state(path, by_content=False) and by_content != _state(path, by_content=True)


def _states(path: str) -> list[str]:
    """Return the state of `path` by its time, which is quick to compare, and by its content."""
    return [_state(path, by_content=False), _state(path, by_content=True)]


def _state(path: str, *, by_content: bool) -> str:
    """Return a digest of the file or directory `path`. If `path` ends with a slash, the directory's names count."""
    name = path.rstrip("/") or "/"
    with inputs.watching_paths(None):
        try:
            status = inputs.stat(name)
            if inputs.is_dir(name):
                content = sorted(inputs.listdir(name)) if path.endswith("/") else None
            elif by_content and status.st_size <= _MAX_HASHED_BYTES:
                content = inputs.read_bytes(name)
            else:
                content = status.st_size, status.st_mtime_ns
        except OSError:
            return "missing"
        return hashlib.sha256(ascii((inputs.realpath(name), status.st_mode, content)).encode()).hexdigest()
