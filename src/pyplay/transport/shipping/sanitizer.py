"""Sanitize module results. A host can send anything, and pyplay interprets some of the keys.

Keys that only pyplay may set are removed: those that start with `_ansible_`, and the facts about the discovered
interpreter. Keys that pyplay reads are converted to the expected type. As in ansible-core 2.21, `"failed": "no"` counts
as true, like any non-empty string, `"rc": "2"` is 2, and an `rc` that is no number is ignored.
All other keys stay unchanged.
"""

from collections.abc import Container
from typing import Any

from pyplay.base.source.name_facts import drop_paths
from pyplay.base.source.shapes import Result, is_map

_PRIVATE = "_ansible_"
NOTICE_KEYS = ("warnings", "deprecations")
MAX_NOTICES = 100
"""The maximum number of warnings, and of deprecations, that are shown for one result. The rest are only counted."""
MAX_FACTS = 50_000
"""The maximum number of facts in a result. Each fact becomes a variable, which costs time on the controller."""
_DISCOVERED = ("discovered_interpreter_", "ansible_discovered_interpreter_")


def sanitize(result: Result) -> Result:
    """Sanitize `result` in place and return it.

    Private keys are removed, and `diff`, `warnings` and `deprecations` are normalized. `warnings` and `deprecations`
    are dropped if they are empty, as in ansible-core. If one of these two has an unusable type, it is replaced by a
    warning.
    """
    for key in [key for key in result if key.startswith(_PRIVATE)]:
        del result[key]
    warnings: list[str] = []
    facts: Any = result.get("ansible_facts")
    if is_map(facts) and len(facts) > MAX_FACTS:
        del result["ansible_facts"]
        result.update(failed=True, msg=f"the module's result has more than {MAX_FACTS} facts")
    elif isinstance(facts, dict):
        for name in [name for name in facts if name.startswith(_DISCOVERED)]:  # pyright: ignore[reportUnknownVariableType, reportUnknownMemberType]  # JSON
            del facts[name]
        warnings += drop_paths(facts)  # pyright: ignore[reportUnknownArgumentType]  # JSON
    for key in ("changed", "failed", "skipped", "unreachable"):
        if key in result:
            result[key] = bool(result[key])
    if "rc" in result and not isinstance(result["rc"], int):
        try:
            result["rc"] = int(result["rc"])
        except ValueError, TypeError, OverflowError:
            del result["rc"]
    if "diff" in result and (diff := _normalize_diff(result.pop("diff"))) is not None:
        result["diff"] = diff
    normalize_notices(result, *warnings)
    return result


def normalize_notices(result: Result, *extra_warnings: str) -> None:
    """Make the `warnings` and `deprecations` of `result` the lists that reporters expect, and add `extra_warnings`."""
    warnings = list(extra_warnings)
    for key, normalize in (("warnings", _normalize_warnings), ("deprecations", _normalize_deprecations)):
        value = result.pop(key, None)
        if value is None or value == []:
            continue
        if normalized := normalize(value):
            result[key] = normalized
        else:
            warnings.append(f"'{key}' in the module's result is ignored: expected a list, not {type(value).__name__}")
    if warnings:
        result["warnings"] = [*result.get("warnings", ()), *warnings]


def add_deprecators(deprecations: list[Any], module: str) -> None:
    """Add the key `deprecator` to each deprecation: the collection that it names, or else `module`, a full name."""
    for entry in filter(is_map, deprecations):
        collection = entry.get("collection_name")
        entry.update(
            collection_name=collection or module.rpartition(".")[0],
            deprecator={"resolved_name": collection or module, "type": None if collection else "module"},
        )


def limit_facts(result: Result, allowed: Container[str]) -> None:
    """Remove the facts whose names are not in `allowed` from `result`, and add a warning about them."""
    facts: Any = result["ansible_facts"]
    forbidden = [name for name in facts if name not in allowed] if is_map(facts) else []
    if not forbidden:
        return
    result["ansible_facts"] = {name: value for name, value in facts.items() if name in allowed}
    shown = ", ".join(ascii(name[:50]) for name in forbidden[:5]) + (" …" if len(forbidden) > 5 else "")
    warning = f"the host sent facts that this task cannot return; they are ignored: {shown}"
    result["warnings"] = [*result.get("warnings", ()), warning]


def _normalize_diff(value: Any) -> Any:
    """Return one diff or a list of them, or None for an invalid value."""
    if isinstance(value, dict):
        return value  # pyright: ignore[reportUnknownVariableType]  # JSON
    if not isinstance(value, list):
        return None
    return [part for part in value if isinstance(part, dict)]  # pyright: ignore[reportUnknownVariableType]  # JSON


def _normalize_warnings(value: Any) -> list[str] | None:
    entries: Any = [value] if isinstance(value, str) and value else value
    return [str(entry) for entry in _limit_notices(entries, "warnings")] if isinstance(entries, list) else None  # pyright: ignore[reportUnknownArgumentType]  # JSON


def _normalize_deprecations(value: Any) -> list[Any] | None:
    entries: Any = [value] if isinstance(value, (str, dict)) else value
    if value in ("", {}) or not isinstance(entries, list):
        return None
    return [_normalize_deprecation(entry) for entry in _limit_notices(entries, "deprecations")]  # pyright: ignore[reportUnknownArgumentType]  # JSON


def _limit_notices(entries: list[Any], kind: str) -> list[Any]:
    """Return `entries`, cut down to `MAX_NOTICES` entries plus one that counts the rest."""
    return (
        entries
        if len(entries) <= MAX_NOTICES
        else [*entries[:MAX_NOTICES], f"… and {len(entries) - MAX_NOTICES} more {kind}"]
    )


def _normalize_deprecation(entry: Any) -> Any:
    """Return a deprecation without the keys that only the controller may set.

    By setting `origin`, for example, a host could make pyplay display a line from any file on the controller.
    """
    if not isinstance(entry, dict):
        return str(entry)
    return {key: value for key, value in entry.items() if key not in ("code", "origin", "help")}  # pyright: ignore[reportUnknownVariableType]  # JSON
