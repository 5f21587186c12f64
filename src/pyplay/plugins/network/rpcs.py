"""What a NETCONF operation does. Sources: RFC 6241, and the operations of ncclient's Junos handler."""

# pyright: basic

from __future__ import annotations

from copy import deepcopy
from typing import Any

from lxml import etree  # pyright: ignore[reportAttributeAccessIssue]

from pyplay.plugins.network.commands import command_request
from pyplay.plugins.network.gate import Effect, Request

_READS = ("get", "validate", "ping", "traceroute", "file-list", "file-show")
_LOCKS = ("lock", "lock-configuration", "partial-lock")
_UNLOCKS = ("unlock", "unlock-configuration", "partial-unlock")
_COMMITS = ("commit", "commit-configuration")


def rpc_request(operation: Any) -> Request:
    """Describe `operation`, which is a child of `<rpc>`."""
    name, target = _name(operation), _target(operation)
    if name == "command" and not len(operation):
        return command_request(operation.text or "")
    head = f"{name} of the {target} configuration" if target else name
    attributes = [f"{key}={value}" for key, value in sorted(operation.items())]
    parts = [_as_text(child) for child in operation.iterchildren("*") if not (target and _name(child) == "target")]
    lines = [" ".join([head, *attributes]), (operation.text or "").strip(), *parts]
    return Request(_effect(operation), "\n".join(filter(None, lines)))


def track(operation: Any, uncommitted: set[str]) -> None:
    """Update what the session holds, now that the device has accepted `operation`."""
    name, target, effect = _name(operation), _target(operation), _effect(operation)
    lock = f"lock of {target or 'candidate'}"
    if name in (*_LOCKS, "open-configuration"):
        uncommitted.add(lock)
    elif name in (*_UNLOCKS, "close-configuration"):
        uncommitted.discard(lock)
        if target in ("", "candidate") and "loaded edits" in uncommitted:  # Junos drops them with the lock
            uncommitted.remove("loaded edits")
    elif effect is Effect.STAGE or target == "candidate":
        uncommitted.add("edits" if target else "loaded edits")
    elif effect in (Effect.COMMIT, Effect.DISCARD):
        uncommitted -= {"edits", "loaded edits"}
    if effect is Effect.COMMIT or name == "cancel-commit":
        needs_confirmation = operation.find("{*}confirmed") is not None
        (uncommitted.add if needs_confirmation else uncommitted.discard)("unconfirmed commit")


def _effect(operation: Any) -> Effect:
    name = _name(operation)
    only_checks = name == "commit-configuration" and operation.find("{*}check") is not None
    if name in _READS or name.startswith("get-") or only_checks:
        return Effect.READ
    if name in _COMMITS:
        return Effect.COMMIT
    if name == "load-configuration" or (name == "edit-config" and _target(operation) == "candidate"):
        return Effect.STAGE
    if name in (*_LOCKS, *_UNLOCKS):
        return Effect.MODE
    return Effect.DISCARD if name == "discard-changes" else Effect.WRITE


def _name(element: Any) -> str:
    return element.tag.rpartition("}")[2]


def _target(operation: Any) -> str:
    """Return the datastore that `operation` acts on, or "" if it names none or a URL."""
    names = [_name(element) for element in operation.findall("{*}target/*")]
    return names[0] if len(names) == 1 and names != ["url"] else ""


def _as_text(element: Any) -> str:
    if not len(element) and not element.attrib:
        text = (element.text or "").strip()
        return text if "\n" in text else f"{_name(element)} {text}".strip()
    element = deepcopy(element)
    etree.indent(element)
    return etree.tostring(element, encoding="unicode", with_tail=False)
