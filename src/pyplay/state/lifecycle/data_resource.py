"""Answer the calls of `pyplay.builtin.data`, a resource that exists only in the ledger, like `terraform_data`.

A task with `input: "{{ schema_version }}"` reports a change whenever that value differs from the last apply's, and so
can trigger actions or replacements. No host is called. A digest of the value is compared with the one in the ledger,
and the outcome is a `Finding`, as for any other call: a result together with its resources.
"""

import hashlib
from collections.abc import Iterable
from functools import partial
from typing import Any

from pyplay.base.source.shapes import ModuleOptions
from pyplay.language.playbook.action_table import DATA
from pyplay.language.playbook.addresses import Address
from pyplay.ledger.codec import dumps
from pyplay.ledger.model import Claim, LedgerEntry
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.state.calls.examine import Finding
from pyplay.state.plan.model.values import to_stored
from pyplay.tasks.actions.base import ActionRefused
lazy from pyplay.state.recording.worker.api import ItemRecorder


def data_finding(recorder: ItemRecorder, args: ModuleOptions, *, replaces: bool, is_recreated: bool) -> Finding:
    """Return the finding of `pyplay.builtin.data`, which calls no host.

    `replaces` is false in a regular run. That records nothing, so that the next apply still sees the change.
    `is_recreated` says that the apply has just removed the resource, so the worker's cached entries are out of date.
    """
    ledger_view = recorder.ledger_view
    if ledger_view is None or not replaces:
        return Finding({"changed": False})
    address = recorder.item.task.address
    key = recorder.claimant.key()
    machine = recorder.machine()
    stack = ledger_view.stack
    # `key` is the loop item's name in brackets, such as "[alice]".
    is_unnamed_loop_item = recorder.item.item_vars and not key.strip("[]")
    if is_unnamed_loop_item:
        raise ActionRefused(f"the loop items of {DATA} need names: set loop_control.label, and remove no_log")
    # The resource is named after its task. Other playbooks and hosts that use the machine must get other names.
    name = address + key
    if not Address(address).is_inside(stack):
        name = f"{stack}: {name}"
    if machine != recorder.item.host:
        name = f"{name} for {recorder.item.host}"
    if is_recreated:
        return _compare(args["input"], name, ())
    claimed = partial(ledger_view.lifecycle.claimed, machine, recorder.item.host, key=key)
    recorded = claimed(address)
    if positional := recorder.item.task.positional_address:
        # An entry that an apply has since claimed for a certain item is no longer known by its position.
        recorded = recorded + [entry for entry in claimed(positional) if _last_claim(entry).address == positional]
    return _compare(args["input"], name, recorded)


def _last_claim(entry: LedgerEntry) -> Claim:
    """Return the newest claim on `entry`."""
    return max(entry.claims, key=lambda claim: claim.run)


def _compare(value: Any, name: str, recorded: Iterable[LedgerEntry]) -> Finding:
    """Report whether `value` is new, unchanged or updated, as a module call would.

    `recorded` holds the task's ledger entries. `name` identifies the resource if it is new. Raises ActionRefused if the
    recorded value cannot be decrypted.
    """
    entries = [each for each in recorded if each.key.kind == "data"]
    entry = max(entries, key=lambda each: _last_claim(each).run, default=None)
    if entry is not None and not entry.is_readable:
        raise ActionRefused("the last applied value is encrypted with another key")
    before = entry.attributes if entry else None
    after = {"content": hashlib.sha256(dumps(to_stored(value)).encode()).hexdigest()}
    if before is None:
        change = Change.CREATE
    elif before == after:
        change = Change.NONE
    else:
        change = Change.UPDATE
    resource = Resource(
        id=entry.key.id if entry else ResourceId("data", name), change=change, before=before, after=after
    )
    return Finding({"changed": resource.changes}, (resource,))
