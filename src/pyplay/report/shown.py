"""Prepare results for display: remove internals, no_log values and control characters."""

from collections.abc import Sequence
from typing import Any, cast

from pyplay.language.playbook.action_table import traits_of
lazy from pyplay.base.source.shapes import Result, ResultView

MAX_NAMED_HOSTS = 5
CENSORED = "the output has been hidden due to the fact that 'no_log: true' was specified for this result"
_KEYS_KEPT_UNDER_NO_LOG = ("attempts", "changed", "retries")
NO_TRACEBACK = "(traceback unavailable)"
_LOOP_KEYS = ("ansible_loop_var", "ansible_index_var", "ansible_loop")
_HARMLESS_CHARACTERS = frozenset("\n\t\u00a0\u1680\u202f\u205f\u3000\u200c\u200d") | {
    chr(c) for c in range(0x2000, 0x200B)
}
"""Non-printable characters that cannot control a terminal: newline, tab, Unicode spaces and joiners."""


def clean(result: ResultView, *, verbosity: int = 0, action: str = "") -> Result:
    """Return `result` without its internal keys. Below -vvv, `invocation` and tracebacks are removed too."""
    shown = {key: value for key, value in result.items() if not str(key).startswith("_ansible_")}
    if verbosity < 3:
        shown.pop("invocation", None)
        if shown.pop("exception", None) is not None and "Traceback" in str(shown.get("module_stderr")):
            shown["module_stderr"] = "a traceback; -vvv shows it"
    for key in ("warnings", "deprecations", "diff"):
        shown.pop(key, None)
    skipped = shown.pop("skipped", False)
    if is_debug(action):
        for key in ("changed", "skip_reason", *_LOOP_KEYS):
            shown.pop(key, None)
        if "msg" in shown and not skipped:
            shown = {"msg": shown["msg"]}
    shown.pop("failed", None)
    if isinstance(items := shown.get("results"), list):
        shown["results"] = [_without_state(item) for item in items]  # pyright: ignore[reportUnknownVariableType]  # any values
    return shown


def _without_state(item: Any) -> Any:
    """Return a loop item's result without `failed` and `skipped`, which the item's own line has already shown.

    A value that is not the result of a loop item is returned unchanged.
    """
    if not isinstance(item, dict) or "ansible_loop_var" not in item:
        return item  # pyright: ignore[reportUnknownVariableType]  # any value
    values = cast("dict[str, Any]", item)
    return {key: value for key, value in values.items() if key not in ("failed", "skipped")}


def censor(result: ResultView, *, private: bool, looped: bool = False) -> ResultView:
    """Return `result` as it may be shown. `private` means that the task has `no_log`.

    Under `no_log`, only a notice, `changed` and the number of attempts remain. If `looped` is true, the results of the
    loop items are reduced in the same way.
    """
    if not private:
        return result
    censored: dict[str, Any] = {"censored": CENSORED, "changed": False}
    censored |= {key: result[key] for key in _KEYS_KEPT_UNDER_NO_LOG if key in result}
    if "exception" in result:
        censored["exception"] = NO_TRACEBACK
    if looped and "results" in result:
        censored["results"] = [censor(item, private=True) for item in result.get("results") or ()]
    return censored


def is_gathered_facts(result: ResultView, action: str) -> bool:
    """Whether `result` holds the facts from setup or gather_facts, which are too many to show at any verbosity."""
    succeeded = not any(result.get(state) for state in ("failed", "skipped", "unreachable"))
    return "censored" not in result and traits_of(action).shown == "facts" and succeeded


def is_debug(action: str) -> bool:
    """Whether `action` is the short or full name of the `debug` module."""
    return traits_of(action).shown == "message"


def is_verbose(result: ResultView) -> bool:
    """Whether the values of `result` are shown even without -v, like the results of `debug`."""
    return bool(result.get("_ansible_verbose_always"))


def printable(text: str) -> str:
    """Return `text` with control characters escaped, so that a host cannot send escape sequences to the terminal."""
    if text.isprintable():
        return text
    text = text.replace("\r\n", "\n")
    return "".join(c if c.isprintable() or c in _HARMLESS_CHARACTERS else _escape(ord(c)) for c in text)


def one_line(text: str) -> str:
    """Like `printable`, but also escape line breaks, so that text from a host cannot forge further lines."""
    return printable(text.replace("\n", "\\n").replace("\r", "\\r"))


def escape_for_file(text: str) -> str:
    """Prepare `text` for a file or pipe: convert CRLF to LF, escape lone surrogates, and keep everything else."""
    if text.isprintable():
        return text
    text = text.replace("\r\n", "\n")
    if text.isascii():
        return text
    return "".join(_escape(ord(c)) if "\ud800" <= c <= "\udfff" else c for c in text)


def _escape(code: int) -> str:
    """Return the escape sequence for the character `code`.

    The surrogates U+DC80 to U+DCFF represent bytes that were not valid UTF-8, and are shown as those bytes. DEL and
    higher characters get JSON-style escapes, so that a JSON text that contains them stays valid.
    """
    if 0xDC80 <= code <= 0xDCFF:
        return f"\\x{code - 0xDC00:02x}"
    return f"\\x{code:02x}" if code < 0x7F else f"\\u{code:04x}" if code <= 0xFFFF else f"\\U{code:08x}"


def join_names(names: Sequence[str], limit: int = 6) -> str:
    """Return the first `limit` names, and how many more there are."""
    return ", ".join(names[:limit]) + (f" and {len(names) - limit} more" if len(names) > limit else "")


def some_of(hosts: Sequence[str], most: int | None = MAX_NAMED_HOSTS) -> str:
    """Return the first `most` of `hosts` for a message. A host's data may have chosen a name, through `add_host`."""
    names = [host if host.isprintable() else repr(host) for host in hosts[:most]]
    return ", ".join(names) + (f" and {len(hosts) - len(names)} more" if len(hosts) > len(names) else "")
