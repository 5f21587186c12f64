"""What a module's result says about itself, made sure of: hosts send what they like, and we read some keys.

Keys that only pyplay may set (`_ansible_…`) are taken away, those that it reads get the shape that readers count on:
a `failed` of "no" is true, as any text that is not empty, an `rc` that is no number is none (as in ansible-core 2.21).
Which interpreter was found is for pyplay to say, so facts about that are taken away, too. All others are the playbook's
business and stay as they came.
"""

from __future__ import annotations

from typing import Any

_PRIVATE = "_ansible_"
NOTICES = 100
"""Warnings, and deprecations, of one result that are told, each with the place of its task: more are counted."""
_DISCOVERED = ("discovered_interpreter_", "ansible_discovered_interpreter_")


def checked(result: dict[str, Any]) -> dict[str, Any]:
    """Return `result`, changed in place: without private keys, `diff`, `warnings`, `deprecations` of their own shape.

    Empty ones are left out, as in core; what is no list of notices is warned of.
    """
    for key in [key for key in result if key.startswith(_PRIVATE)]:
        del result[key]
    facts: Any = result.get("ansible_facts")
    if isinstance(facts, dict):
        for name in [name for name in facts if name.startswith(_DISCOVERED)]:  # pyright: ignore[reportUnknownVariableType, reportUnknownMemberType]  # JSON
            del facts[name]
    for key in ("changed", "failed", "skipped", "unreachable"):
        if key in result:
            result[key] = bool(result[key])
    if not isinstance(result.get("rc"), int):
        result.pop("rc", None)
    lost: list[str] = []
    for key, shape in (("diff", _diff), ("warnings", _texts), ("deprecations", _notices)):
        if key in result:
            value = result.pop(key)
            shaped = shape(value)
            if shaped or (key == "diff" and shaped is not None):
                result[key] = shaped
            elif value not in (None, []) and key != "diff":
                lost.append(f"'{key}' of the module's result is left out: it is no list, but {type(value).__name__}")
    if lost:
        result["warnings"] = [*result.get("warnings", ()), *lost]
    return result


def _diff(value: Any) -> Any:
    """Return one diff or a list of them, None for what is none."""
    if isinstance(value, dict):
        return value  # pyright: ignore[reportUnknownVariableType]  # JSON
    if not isinstance(value, list):
        return None
    return [part for part in value if isinstance(part, dict)]  # pyright: ignore[reportUnknownVariableType]  # JSON


def _texts(value: Any) -> list[str] | None:
    entries: Any = [value] if isinstance(value, str) and value else value
    return [str(entry) for entry in _few(entries, "warnings")] if isinstance(entries, list) else None  # pyright: ignore[reportUnknownArgumentType]  # JSON


def _notices(value: Any) -> list[Any] | None:
    entries: Any = [value] if isinstance(value, (str, dict)) else value
    if value in ("", {}) or not isinstance(entries, list):
        return None
    return [_notice(entry) for entry in _few(entries, "deprecations")]  # pyright: ignore[reportUnknownArgumentType]  # JSON


def _few(entries: list[Any], kind: str) -> list[Any]:
    """Return `entries`; of very many the first, and how many more there are."""
    return entries if len(entries) <= NOTICES else [*entries[:NOTICES], f"… and {len(entries) - NOTICES} more {kind}"]


def _notice(entry: Any) -> Any:
    """Return a deprecation without what only the controller may say: where it stands, which line is then shown."""
    if not isinstance(entry, dict):
        return str(entry)
    return {key: value for key, value in entry.items() if key not in ("code", "origin", "help")}  # pyright: ignore[reportUnknownVariableType]  # JSON
