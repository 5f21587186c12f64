"""Ledgers and reports for tests."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.base import user_key
from pyplay.ledger.claims import Report
from pyplay.ledger.key import LedgerKey
from pyplay.ledger.model import Claim, Key
from pyplay.ledger.resources.model import Change, Resource
from pyplay.ledger.store.sql import connect
from pyplay.state.calls.routes import machine_identity_of
from pyplay.transport.connection.base import ConnectionOptions
from pyplay.transport.connection.peer import HostKey, Peer

if TYPE_CHECKING:
    from pyplay.ledger.store.sql import Ledger

KEY = "a key for tests, long enough to be taken"
FILE = Key("web1", "path", "/etc/app.conf")


def ledger_at(location: object, workspace: str = "default", key: str = KEY) -> Ledger:
    """Return a ledger whose secrets a command with `PYPLAY_KEY=key` can read."""
    return connect(str(location), workspace, LedgerKey(partial(user_key.Key, key.encode())))


def machine_identity(machine_id: str, address: str = "web1", key: str = "", *, checked: bool = True) -> dict[str, Any]:
    """Return the sighting of a machine at `address`. Without `key`, the connection does not tell its host key."""
    peer = Peer(ConnectionOptions(address=address), HostKey(key, checked, key) if key else None)
    return dict(machine_identity_of(peer, {"id": machine_id}))


def report(
    task: str, before: Any, after: Any, key: Key = FILE, *, stack: str = "site.yml", host: str = "", **more: Any
) -> Report:
    """Return the report of a task that asks for all attributes of `after`."""
    change = "none" if before == after else "create" if before is None else "remove" if after is None else "update"
    desired = {"present": after is not None, "watched": tuple(after or ())}
    claim = Claim(stack=stack, host=host or key.scope, address=task, machine=key.scope, **desired)
    resource = Resource(id=key.id, change=Change(change), before=before, after=after, **more)
    return Report(key=key, claim=claim, resource=resource)


def with_claim(made: Report, **fields: Any) -> Report:
    """Return `made` with other fields in its claim."""
    return replace(made, claim=replace(made.claim, **fields))
