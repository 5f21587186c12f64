"""Give the templates of a delegated task the delegate's connection variables, such as `ansible_host`.

A variable that is set for the task's own host keeps its value. A user or password that comes from a keyword or a
command-line option is also kept.
Source: observed with ansible-core 2.21.
"""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Any

from pyplay.base.source.text import Trusted

if TYPE_CHECKING:
    from collections.abc import Collection

_ALIAS_PAIRS = (
    ("ansible_host", "ansible_ssh_host"),
    ("ansible_port", "ansible_ssh_port"),
    ("ansible_user", "ansible_ssh_user"),
    ("ansible_password", "ansible_ssh_pass"),
)
_USER_AND_PASSWORD = frozenset((*_ALIAS_PAIRS[2], *_ALIAS_PAIRS[3]))


def delegated_vars(delegate: str) -> dict[str, Any]:
    """Return `ansible_delegated_vars`: the delegate's variables, or a minimal set if it is not in the inventory."""
    name = json.dumps(delegate)
    fallback = f"{{'inventory_hostname': {name}, 'ansible_host': {name}}}"
    return {delegate: Trusted(f"{{{{ hostvars[{name}] | default({fallback}) }}}}")}


def delegate_connection_vars(
    delegate: str, host_names: Collection[str], delegate_names: Collection[str], transport: str
) -> dict[str, Any]:
    """Return the connection variables of `delegate` that the task should see.

    `host_names` holds the names of the connection variables that are set for the task's host. `delegate_names` holds
    those set for the delegate. `transport` is the delegate's default connection.
    """
    variables: dict[str, Any] = {}
    for pair in _ALIAS_PAIRS:
        source = next((name for name in pair if name in delegate_names), None)
        for name in pair:
            if name not in host_names and (source or name not in _USER_AND_PASSWORD):
                variables[name] = _hostvar_template(delegate, source or name)
    if not any(name in delegate_names for name in _ALIAS_PAIRS[0]):
        variables.update((name, delegate) for name in _ALIAS_PAIRS[0] if name not in host_names)
    if "ansible_connection" not in host_names:
        variables["ansible_connection"] = (
            _hostvar_template(delegate, "ansible_connection")
            if "ansible_connection" in delegate_names
            else Trusted(transport)
        )
    return variables


def _hostvar_template(host: str, name: str) -> Trusted:
    return Trusted(f"{{{{ (hostvars[{json.dumps(host)}] | default({{}})).{name} }}}}")
