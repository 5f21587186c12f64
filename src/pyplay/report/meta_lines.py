"""The output lines of meta actions. Source: observed with ansible-core 2.21 at -vv."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

_MESSAGES: Mapping[str, str] = {
    "clear_facts": "facts cleared",
    "clear_host_errors": "cleared host errors",
    "end_batch": "ending batch",
    "end_host": "ending play for {host}",
    "end_play": "ending play",
    "end_role": "ending role for {host}",
    "flush_handlers": "triggered running handlers for {host}",
    "noop": "noop",
    "refresh_inventory": "inventory successfully refreshed",
    "reset_connection": "reset connection",
}
"""The message of each action; per-host actions print it once per host."""


def meta_lines(action: str, hosts: Sequence[str]) -> list[str]:
    """Return the output lines of the meta `action`: one per host, or a single line if `hosts` is empty."""
    return [f"META: {_MESSAGES[action].format(host=host)}" for host in hosts or ("",)]
