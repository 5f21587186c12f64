"""Map callback names to built-in reporters."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.diagnostics.deprecated import CALLBACKS, deprecated
from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.source.collection_homes import home_hint
from pyplay.source.prefixes import CORE_COLLECTIONS, POSIX_COLLECTION
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Collection, Sequence

_HOMES = frozenset({*CORE_COLLECTIONS, POSIX_COLLECTION, "community.general"})
SHOWING = frozenset(
    {
        *("default", "yaml", "debug", "skippy", "actionable", "stderr", "default_without_diff"),
        *("minimal", "oneline", "json", "jsonl", "dense", "unixy", "null"),
    }
)
"""Reporters that show the whole run: one of them has standard output."""
BESIDE = frozenset(
    {
        "junit",
        "profile_roles",
        "profile_tasks",
        "timer",
        "tree",
    }
)
"""Reporters that run in addition to the stdout reporter."""

LOOKALIKES = frozenset(f"community.general.{name}" for name in ("dense", "oneline", "unixy"))
"""Callbacks that our reporters only resemble. Under these names the plugin itself runs, if it is installed."""

LIVE = frozenset({"default", "yaml", "debug", "skippy", "actionable", "default_without_diff"})
"""Reporters that support a progress line on a terminal."""

FOR_PROGRAMS = frozenset({"json", "jsonl"})
"""Reporters whose output programs read: nothing else may be written to standard output."""


@dataclass(frozen=True, slots=True)
class Choice:
    """The reporters of a run: the `stdout` reporter, and the additional ones in `beside`, in order.

    `names` lists the requested callbacks, starting with the stdout one. Without it no plugin is loaded.
    """

    stdout: str
    beside: tuple[str, ...] = ()
    warnings: tuple[Diagnostic, ...] = ()
    names: tuple[str, ...] = ()


def choose(stdout: str, enabled: Sequence[str]) -> Choice:
    """Return the reporters for these short or full callback names.

    An additional reporter may be named for standard output, in which case nothing else is written there. Unknown names
    are searched among the plugins when the run starts.
    """
    shows = _ours(stdout, SHOWING | BESIDE)
    beside = [name for name in map(_short, enabled) if name in BESIDE]
    if shows in BESIDE:
        beside.insert(0, shows)
    warnings = tuple(
        not_beside(name) for name in dict.fromkeys(enabled) if _short(name) in SHOWING - {shows, "default"}
    )
    old = CALLBACKS.intersection((shows, *beside))
    warnings += tuple(deprecated("callback", {"name": name}) for name in sorted(old))
    names = tuple(name.strip() for name in (stdout, *enabled))
    return Choice("null" if shows in BESIDE else shows or "default", tuple(dict.fromkeys(beside)), warnings, names)


def is_ours(name: str) -> bool:
    """Whether one of our reporters stands for the callback `name`."""
    return _short(name) in SHOWING | BESIDE


def not_beside(name: str) -> Diagnostic:
    """Return the warning for a stdout callback in `callbacks_enabled`."""
    text = f"the callback {name} replaces the main output, so it cannot be enabled alongside another"
    return Diagnostic("callback", text, severity=Severity.WARNING, help=f"set stdout_callback = {name}")


def missing(name: str, *, stdout: bool) -> Diagnostic:
    """Return the warning for a callback that is neither built in nor a plugin."""
    then = "the `default` output is used" if stdout else "the run continues without it"
    ours = ", ".join(sorted(SHOWING if stdout else BESIDE))
    hint = home_hint("callback", name) or f"put it in callback_plugins/, or use one of {ours}"
    return Diagnostic("callback", f"the callback {name} was not found: {then}", severity=Severity.WARNING, help=hint)


def _ours(name: str, known: Collection[str]) -> str:
    short = _short(name)
    return short if short in known else ""


def _short(name: str) -> str:
    """Strip the collection from `name` if it is one whose callbacks our reporters replace."""
    home, _, short = name.strip().rpartition(".")
    return short if not home or home in _HOMES else name
