"""Prepare results for display: remove internals, no_log values and control characters."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, cast

from pyplay.playbook.action_table import traits_of

if TYPE_CHECKING:
    from collections.abc import Mapping

CENSORED = "the output has been hidden due to the fact that 'no_log: true' was specified for this result"
_TOLD_OF_PRIVATE = ("attempts", "changed", "retries")
NO_TRACEBACK = "(traceback unavailable)"
_LOOP_NAMES = ("ansible_loop_var", "ansible_index_var", "ansible_loop")
_HARMLESS = frozenset("\n\t\u00a0\u1680\u202f\u205f\u3000\u200c\u200d") | {chr(c) for c in range(0x2000, 0x200B)}
"""Non-printable characters that cannot control a terminal: newline, tab, Unicode spaces and joiners."""


def clean(result: Mapping[str, Any], *, verbosity: int = 0, action: str = "") -> dict[str, Any]:
    """Return `result` without internal keys and, below -vvv, without the keys that only -vvv shows."""
    shown = {key: value for key, value in result.items() if not str(key).startswith("_ansible_")}
    if verbosity < 3:
        shown.pop("invocation", None)
        if shown.pop("exception", None) is not None and "Traceback" in str(shown.get("module_stderr")):
            shown["module_stderr"] = "a traceback; -vvv shows it"
    for key in ("warnings", "deprecations", "diff"):
        shown.pop(key, None)
    skipped = shown.pop("skipped", False)
    if is_debug(action):
        for key in ("changed", "skip_reason", *_LOOP_NAMES):
            shown.pop(key, None)
        if "msg" in shown and not skipped:
            shown = {"msg": shown["msg"]}
    shown.pop("failed", None)
    if isinstance(items := shown.get("results"), list):
        shown["results"] = [_without_state(item) for item in items]  # pyright: ignore[reportUnknownVariableType]  # any values
    return shown


def _without_state(item: Any) -> Any:
    """Return a loop item's result without the status that its own line showed; other values are unchanged."""
    if not isinstance(item, dict) or "ansible_loop_var" not in item:
        return item  # pyright: ignore[reportUnknownVariableType]  # any value
    values = cast("dict[str, Any]", item)
    return {key: value for key, value in values.items() if key not in ("failed", "skipped")}


def censored(result: Mapping[str, Any], *, private: bool, looped: bool = False) -> Mapping[str, Any]:
    """Return `result`, reduced to its changed status and attempt count if `private`.

    If it is `looped`, its items are reduced in the same way.
    """
    if not private:
        return result
    kept: dict[str, Any] = {"censored": CENSORED, "changed": False}
    kept |= {key: result[key] for key in _TOLD_OF_PRIVATE if key in result}
    if "exception" in result:
        kept["exception"] = NO_TRACEBACK
    if looped and "results" in result:
        kept["results"] = [censored(item, private=True) for item in result.get("results") or ()]
    return kept


def is_gathered(result: Mapping[str, Any], action: str) -> bool:
    """Whether `result` holds the facts from setup or gather_facts, which are too many to show at any verbosity."""
    went_well = not any(result.get(state) for state in ("failed", "skipped", "unreachable"))
    return "censored" not in result and traits_of(action).shown == "facts" and went_well


def is_debug(action: str) -> bool:
    """Whether `action`, short or full, is the debug module, whose message is all that is shown."""
    return traits_of(action).shown == "message"


def is_verbose(result: Mapping[str, Any]) -> bool:
    """Whether a result is shown without -v, as the one of debug is."""
    return bool(result.get("_ansible_verbose_always"))


def printable(text: str) -> str:
    """Return `text` with control characters escaped, so that a host cannot steer the terminal."""
    if text.isprintable():
        return text
    text = text.replace("\r\n", "\n")
    return "".join(c if c.isprintable() or c in _HARMLESS else _escape(ord(c)) for c in text)


def exact(text: str) -> str:
    """Return `text` for a file or program, changing only foreign line endings and unencodable characters."""
    if text.isprintable():
        return text
    text = text.replace("\r\n", "\n")
    if text.isascii():
        return text
    return "".join(_escape(ord(c)) if "\ud800" <= c <= "\udfff" else c for c in text)


def _escape(code: int) -> str:
    """Return the escape of a character; a byte that is not UTF-8 is carried as a surrogate and shown as the byte.

    Characters that JSON does not escape (DEL and above) get JSON-style escapes.
    """
    if 0xDC80 <= code <= 0xDCFF:
        return f"\\x{code - 0xDC00:02x}"
    return f"\\x{code:02x}" if code < 0x7F else f"\\u{code:04x}" if code <= 0xFFFF else f"\\U{code:08x}"
