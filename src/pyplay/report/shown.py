"""What of a result is shown: without internals, without what no_log hides, without control characters."""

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
"""What is not printable but steers no terminal: lines, the blanks of all scripts, and what joins letters or emoji."""


def clean(result: Mapping[str, Any], *, verbosity: int = 0, action: str = "") -> dict[str, Any]:
    """Return what of `result` is shown: without internals, and without what only -vvv shows."""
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
    """Return the result of a loop's item without what its line has said; other values as they are."""
    if not isinstance(item, dict) or "ansible_loop_var" not in item:
        return item  # pyright: ignore[reportUnknownVariableType]  # any value
    values = cast("dict[str, Any]", item)
    return {key: value for key, value in values.items() if key not in ("failed", "skipped")}


def censored(result: Mapping[str, Any], *, private: bool, looped: bool = False) -> Mapping[str, Any]:
    """Return what may be known of `result`: if `private`, whether it changed something and how often it ran.

    Of the items of a loop, of which `looped` says that it is one, the same is told.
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
    """Whether `result` is what setup or gather_facts found: too many facts to be shown, at any verbosity."""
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
    """Return `text` for a file or program: only line ends of other systems and what no encoding has are changed."""
    if text.isprintable():
        return text
    text = text.replace("\r\n", "\n")
    if text.isascii():
        return text
    return "".join(_escape(ord(c)) if "\ud800" <= c <= "\udfff" else c for c in text)


def _escape(code: int) -> str:
    """Return the escape of a character; a byte that was no UTF-8 is carried as a surrogate and shown as the byte.

    Those that JSON leaves as they are (DEL and above) get escapes that JSON knows.
    """
    if 0xDC80 <= code <= 0xDCFF:
        return f"\\x{code - 0xDC00:02x}"
    return f"\\x{code:02x}" if code < 0x7F else f"\\u{code:04x}" if code <= 0xFFFF else f"\\U{code:08x}"
