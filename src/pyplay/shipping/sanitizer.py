"""Sanitize module results: hosts can send anything, and pyplay interprets some of the keys.

Keys that only pyplay may set (`_ansible_…`) are removed, and keys that it reads are coerced to the expected shape. As
in ansible-core 2.21, a `failed` of "no" is true like any non-empty string, and a non-numeric `rc` does not count. Facts
about the discovered interpreter are removed too, because pyplay sets them. All other keys stay unchanged.
"""

from __future__ import annotations

from itertools import pairwise
from typing import TYPE_CHECKING, Any

from pyplay.source.shapes import is_list, is_map

if TYPE_CHECKING:
    from collections.abc import Container

_PRIVATE = "_ansible_"
MAX_NOTICES = 100
"""The maximum number of warnings, and of deprecations, shown per result (each with its task); the rest are counted."""
MAX_FACTS = 50_000
"""The maximum number of facts in a result. Each is a variable, and costs the worker and the controller time."""
_DISCOVERED = ("discovered_interpreter_", "ansible_discovered_interpreter_")
_NAME_FACTS = frozenset(prefix + name for prefix in ("", "ansible_") for name in (
    "architecture", "distribution", "distribution_file_variety", "distribution_major_version",
    "distribution_minor_version", "distribution_release", "distribution_version", "domain", "fqdn", "hostname",
    "kernel", "lsb", "machine", "machine_id", "nodename", "os_family", "pkg_mgr", "service_mgr", "system",
    "userspace_architecture", "userspace_bits", "virtualization_role", "virtualization_type",
))  # fmt: skip
"""The standard facts of which playbooks make file names. On an honest host, none of them is a path."""


def sanitize(result: dict[str, Any]) -> dict[str, Any]:
    """Sanitize `result` in place and return it: drop private keys; normalize `diff`, `warnings`, `deprecations`.

    Empty ones are dropped, as in core. Notices that are not a list cause a warning.
    """
    for key in [key for key in result if key.startswith(_PRIVATE)]:
        del result[key]
    lost: list[str] = []
    facts: Any = result.get("ansible_facts")
    if is_map(facts) and len(facts) > MAX_FACTS:
        del result["ansible_facts"]
        result.update(failed=True, msg=f"the module's result has more than {MAX_FACTS} facts")
    elif isinstance(facts, dict):
        for name in [name for name in facts if name.startswith(_DISCOVERED)]:  # pyright: ignore[reportUnknownVariableType, reportUnknownMemberType]  # JSON
            del facts[name]
        lost += _drop_paths(facts)  # pyright: ignore[reportUnknownArgumentType]  # JSON
    for key in ("changed", "failed", "skipped", "unreachable"):
        if key in result:
            result[key] = bool(result[key])
    if not isinstance(result.get("rc"), int):
        result.pop("rc", None)
    for key, shape in (("diff", _diff), ("warnings", _texts), ("deprecations", _notices)):
        if key in result:
            value = result.pop(key)
            shaped = shape(value)
            if shaped or (key == "diff" and shaped is not None):
                result[key] = shaped
            elif value not in (None, []) and key != "diff":
                lost.append(f"'{key}' in the module's result is ignored: expected a list, not {type(value).__name__}")
    if lost:
        result["warnings"] = [*result.get("warnings", ()), *lost]
    return result


def limit_facts(result: dict[str, Any], allowed: Container[str]) -> None:
    """Remove the facts of `result` whose names are not `allowed`, with a warning."""
    facts: Any = result["ansible_facts"]
    others = [name for name in facts if name not in allowed] if is_map(facts) else []
    if not others:
        return
    result["ansible_facts"] = {name: value for name, value in facts.items() if name in allowed}
    shown = ", ".join(ascii(name[:50]) for name in others[:5]) + (" …" if len(others) > 5 else "")
    warning = f"the host sent facts that this task cannot return; they are ignored: {shown}"
    result["warnings"] = [*result.get("warnings", ()), warning]


def _drop_paths(facts: dict[str, Any]) -> list[str]:
    """Remove the standard facts that would make a file name escape its directory, and return a warning for each."""
    names = sorted(name for name in facts.keys() & _NAME_FACTS if _is_path(name, facts[name]))
    for name in names:
        del facts[name]
    return [f"the fact {name} is ignored: it must be a name, but the host sent a path" for name in names]


def _is_path(name: str, value: Any) -> bool:
    if name.endswith("lsb") and is_map(value):
        return any(_is_path_text(value.get(key)) for key in ("id", "codename", "release", "major_release"))
    if not name.startswith("ansible_") and (is_map(value) or is_list(value)):  # another module's own `system`, say
        return ".." in str(value) or "$" in str(value) or any(_is_path_text(str(member)) for member in value)
    return _is_path_text(value)


def _is_path_text(value: Any) -> bool:
    if isinstance(value, (dict, list)):
        return True
    text = str(value).lstrip()
    # Playbooks also cut these facts up and remove spaces, so a slash is allowed only as in `GNU/Linux` or `12/sid`.
    parts = text.split("/", 3)
    has_odd_slash = len(parts) > 3 or not all(a[-1:].isalnum() and b[:1].isalnum() for a, b in pairwise(parts))
    return has_odd_slash or text.startswith((".", "~")) or ".." in text or "$" in text


def _diff(value: Any) -> Any:
    """Return one diff or a list of them, or None for an invalid value."""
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
    """Return `entries`, truncated to NOTICES plus a count of the rest."""
    return (
        entries
        if len(entries) <= MAX_NOTICES
        else [*entries[:MAX_NOTICES], f"… and {len(entries) - MAX_NOTICES} more {kind}"]
    )


def _notice(entry: Any) -> Any:
    """Return a deprecation without the controller-only keys, which would choose a source line to display."""
    if not isinstance(entry, dict):
        return str(entry)
    return {key: value for key, value in entry.items() if key not in ("code", "origin", "help")}  # pyright: ignore[reportUnknownVariableType]  # JSON
