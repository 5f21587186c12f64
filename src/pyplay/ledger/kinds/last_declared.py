"""One document per stack, which says which run last declared each claim. See `recording.controller.last_declared`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple, override

from pyplay.ledger.checkout import Checkout
from pyplay.ledger.kinds.base import DocumentKind, Stored
from pyplay.ledger.kinds.renaming import Naming, Renaming
from pyplay.ledger.model import Document
lazy from pyplay.ledger.store.sql import Ledger


class DeclaringRun(NamedTuple):
    """A run. `serial` is the ledger's count of writes after it began, which orders it without trusting a clock."""

    name: str = ""
    serial: int = 0
    checkout: Checkout = Checkout()


class HostRuns(NamedTuple):
    """The runs that last declared the claims of one host.

    Attributes:
        latest: The last run on the host.
        earlier: By `Claim.order`, the claims that this run did not declare, each with the last run that did.
    """

    latest: DeclaringRun
    earlier: Mapping[int, DeclaringRun]


type RunsByHost = Mapping[str, HostRuns]


class _LastDeclaredKind(DocumentKind[RunsByHost]):
    @override
    def decode(self, body: Any, name: str, ledger: Ledger) -> RunsByHost:
        return {host: _host_runs(runs) for host, runs in body.items()} if body else {}

    @override
    def encode(self, value: RunsByHost, ledger: Ledger) -> object:
        return {
            host: {"latest": runs.latest, "earlier": {str(order): run for order, run in runs.earlier.items()}}
            for host, runs in value.items()
        }

    @override
    def renamed(self, stored: Stored[RunsByHost], renaming: Renaming) -> Document:
        kept = {host: runs for host, runs in stored.value.items() if renaming.keeps(stored.name, host)}
        with_new_name = {renaming.host(host): runs for host, runs in kept.items()}
        with_same_name = {host: runs for host, runs in kept.items() if renaming.host(host) == host}
        return stored.changed_to(with_new_name | with_same_name)

    @override
    def merged(self, older: Stored[RunsByHost], newer: Stored[RunsByHost]) -> Document:
        return newer.changed_to({**older.value, **newer.value})


def _host_runs(runs: Any) -> HostRuns:
    return HostRuns(_run(*runs["latest"]), {int(order): _run(*run) for order, run in runs["earlier"].items()})


def _run(name: str, serial: int, checkout: Any) -> DeclaringRun:
    return DeclaringRun(name, serial, Checkout(*checkout))


LAST_DECLARED = _LastDeclaredKind("wanted", Naming.STACK)
