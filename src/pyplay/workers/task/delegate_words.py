"""A delegated task sees the delegate's connection variables.

Variables set for the task's own host keep their values (observed in ansible-core 2.21), as do a user and password from
keywords or options.
"""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Any

from pyplay.source.text import Trusted

if TYPE_CHECKING:
    from collections.abc import Collection

_PAIRS = (
    ("ansible_host", "ansible_ssh_host"),
    ("ansible_port", "ansible_ssh_port"),
    ("ansible_user", "ansible_ssh_user"),
    ("ansible_password", "ansible_ssh_pass"),
)
_ELSE_OPTIONS = frozenset((*_PAIRS[2], *_PAIRS[3]))


def delegated_vars(delegate: str) -> dict[str, Any]:
    """Return `ansible_delegated_vars`: the delegate's variables, or a minimal set if it is not in the inventory."""
    name = json.dumps(delegate)
    little = f"{{'inventory_hostname': {name}, 'ansible_host': {name}}}"
    return {delegate: Trusted(f"{{{{ hostvars[{name}] | default({little}) }}}}")}


def delegate_words(delegate: str, here: Collection[str], there: Collection[str], transport: str) -> dict[str, Any]:
    """Return the connection variables of `delegate` that the task should see.

    `here` and `there` name the variables set for the task's host and for the delegate. `transport` is the delegate's
    default connection.
    """
    words: dict[str, Any] = {}
    for pair in _PAIRS:
        source = next((name for name in pair if name in there), None)
        for name in pair:
            if name not in here and (source or name not in _ELSE_OPTIONS):
                words[name] = _of(delegate, source or name)
    if not any(name in there for name in _PAIRS[0]):
        words.update((name, delegate) for name in _PAIRS[0] if name not in here)
    if "ansible_connection" not in here:
        words["ansible_connection"] = (
            _of(delegate, "ansible_connection") if "ansible_connection" in there else Trusted(transport)
        )
    return words


def _of(host: str, name: str) -> Trusted:
    return Trusted(f"{{{{ (hostvars[{json.dumps(host)}] | default({{}})).{name} }}}}")
