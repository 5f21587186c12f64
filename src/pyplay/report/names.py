"""Decide which built-in reporters a run uses, from the settings `stdout_callback` and `callbacks_enabled`.

A run has exactly one *stdout reporter*, which prints the main output, and any number of *additional reporters*, such as
`timer` or `junit`. Names that are not built in are loaded as callback plugins by `run.callbacks`.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.deprecated import CALLBACKS, deprecated
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.prefixes import CORE_COLLECTIONS, POSIX_COLLECTION
from pyplay.language.collections.homes import home_hint

_REPLACED_COLLECTIONS = frozenset({*CORE_COLLECTIONS, POSIX_COLLECTION, "community.general"})
STDOUT_REPORTERS = frozenset(
    {
        *("default", "yaml", "debug", "skippy", "actionable", "stderr", "default_without_diff"),
        *("minimal", "oneline", "json", "jsonl", "dense", "unixy", "null"),
    }
)
"""Reporters that print the main output of a run. Exactly one of them is active."""
ADDITIONAL_REPORTERS = frozenset(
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
"""Callbacks whose output the built-in reporters only approximate. The real plugin is used if it is installed."""

LIVE_VIEW_REPORTERS = frozenset({"default", "yaml", "debug", "skippy", "actionable", "default_without_diff"})
"""Reporters that support the live view on a terminal."""

MACHINE_READABLE = frozenset({"json", "jsonl"})
"""Reporters whose output is parsed by programs. While one is active, nothing else may go to standard output."""


@dataclass(frozen=True, slots=True)
class ReporterChoice:
    """The reporters that a command uses.

    Attributes:
        stdout: The name of the stdout reporter.
        additional: The names of the additional reporters, in order.
        warnings: Problems with the requested names.
        names: All requested callbacks, the stdout callback first. If it is empty, no callback plugins are loaded.
    """

    stdout: str
    additional: tuple[str, ...] = ()
    warnings: tuple[Diagnostic, ...] = ()
    names: tuple[str, ...] = ()


def select_reporters(stdout: str, enabled: Sequence[str]) -> ReporterChoice:
    """Return the reporters for the settings `stdout_callback` (`stdout`) and `callbacks_enabled` (`enabled`).

    Callbacks may be given by short or full name. If `stdout` names an additional reporter such as `timer`, that
    reporter runs and the main output is suppressed. Unknown names are looked up among the plugins when the run starts.
    """
    stdout_name = _builtin_name(stdout, STDOUT_REPORTERS | ADDITIONAL_REPORTERS)
    additional = [name for name in map(_strip_collection, enabled) if name in ADDITIONAL_REPORTERS]
    if stdout_name in ADDITIONAL_REPORTERS:
        additional.insert(0, stdout_name)
    warnings = tuple(
        stdout_only_warning(name)
        for name in dict.fromkeys(enabled)
        if _strip_collection(name) in STDOUT_REPORTERS - {stdout_name, "default"}
    )
    deprecated_names = CALLBACKS.intersection((stdout_name, *additional))
    warnings += tuple(deprecated("callback", {"name": name}) for name in sorted(deprecated_names))
    names = tuple(name.strip() for name in (stdout, *enabled))
    return ReporterChoice(
        "null" if stdout_name in ADDITIONAL_REPORTERS else stdout_name or "default",
        tuple(dict.fromkeys(additional)),
        warnings,
        names,
    )


def has_builtin_reporter(name: str) -> bool:
    """Whether a built-in reporter implements the callback `name`."""
    return _strip_collection(name) in STDOUT_REPORTERS | ADDITIONAL_REPORTERS


def stdout_only_warning(name: str) -> Diagnostic:
    """Return the warning for a stdout callback in `callbacks_enabled`."""
    text = f"the callback {name} replaces the main output, so it cannot be enabled alongside another"
    return Diagnostic("callback", text, severity=Severity.WARNING, help=f"set stdout_callback = {name}")


def missing_callback_warning(name: str, *, stdout: bool) -> Diagnostic:
    """Return the warning for a callback that is neither built in nor a plugin."""
    consequence = "the `default` output is used" if stdout else "the run continues without it"
    builtin_names = ", ".join(sorted(STDOUT_REPORTERS if stdout else ADDITIONAL_REPORTERS))
    hint = home_hint("callback", name) or f"put it in callback_plugins/, or use one of {builtin_names}"
    return Diagnostic(
        "callback", f"the callback {name} was not found: {consequence}", severity=Severity.WARNING, help=hint
    )


def _builtin_name(name: str, reporters: Collection[str]) -> str:
    short = _strip_collection(name)
    return short if short in reporters else ""


def _strip_collection(name: str) -> str:
    """Return `name` without its collection prefix if pyplay has built-in reporters for that collection."""
    collection, _, short = name.strip().rpartition(".")
    return short if not collection or collection in _REPLACED_COLLECTIONS else name
