"""One document per stack, with the host of each action that runs on only one.

See `recording.controller.applied_actions`.
"""

from collections.abc import Mapping
from typing import Any, override

from pyplay.ledger.kinds.base import DocumentKind, Stored
from pyplay.ledger.kinds.renaming import Naming, Renaming
from pyplay.ledger.model import Document
lazy from pyplay.ledger.store.sql import Ledger

type HostsByAddress = Mapping[str, str]
"""Oldest first. The host is "" for an action that an apply has run on several hosts."""

_MAX_ACTIONS = 2000  # the oldest are dropped, since the ledger cannot tell which tasks were deleted


class _ActionHostsKind(DocumentKind[HostsByAddress]):
    @override
    def decode(self, body: Any, name: str, ledger: Ledger) -> HostsByAddress:
        return dict(body or ())

    @override
    def encode(self, value: HostsByAddress, ledger: Ledger) -> object:
        return [list(pair) for pair in value.items()][-_MAX_ACTIONS:]

    @override
    def renamed(self, stored: Stored[HostsByAddress], renaming: Renaming) -> Document:
        """A forgotten host stays, so that a plan still warns if the action, such as a bootstrap, moves to another."""
        return stored.changed_to({address: renaming.host(host) for address, host in stored.value.items()})


ACTION_HOSTS = _ActionHostsKind("action hosts", Naming.STACK)
