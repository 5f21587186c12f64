"""Predict a plan's module calls from those that the ledger records, so that they can be sent ahead of their tasks."""

from __future__ import annotations

import sys
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from typing import NamedTuple

from pyplay.base.source.shapes import ModuleOptions
from pyplay.language.playbook.addresses import Address
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.model import Claim, LedgerEntry
from pyplay.ledger.prefetch import GROUP_SIZE
from pyplay.ledger.selection import Entries, Selection
from pyplay.state.calls.examine import Terms
from pyplay.state.calls.read_ahead import ExpectedCall, ReadAhead, may_read_ahead
from pyplay.tasks.lookahead.early_answers import may_be_sent_early
from pyplay.tasks.parts import RemoteCall
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.state.recording.worker.claiming import Claimant
lazy from pyplay.state.recording.worker.round_reads import RoundReads
lazy from pyplay.state.recording.worker.seen_machines import SeenMachines
lazy from pyplay.tasks.item_run import ItemRun

_PROBE = Terms(identify=True, is_probe=True)


class _RecordedCall(NamedTuple):
    """The `call` of a loop `item` of the task at `address`, which the machine of `binding` has answered."""

    address: str
    item: str
    binding: str
    call: ExpectedCall


class _PlayCalls(NamedTuple):
    """The `calls` of one host in `play`, and their `positions` by task address and loop item."""

    play: str
    binding: str
    calls: Sequence[ExpectedCall]
    positions: Mapping[tuple[str, str], int]


class LastCalls:
    """The recorded calls of the tasks of `stack`."""

    def __init__(self, ledger: Ledger, reads: RoundReads, stack: str, machines: SeenMachines) -> None:
        self._ledger = ledger
        self._reads = reads
        self._stack = stack
        self._machines = machines
        self._recorded: dict[str, list[_RecordedCall]] = {}  # by host
        self._in_latest_play: dict[str, _PlayCalls] = {}  # by host
        self._arguments: dict[str, ModuleOptions | None] = {}  # by digest; hosts share most of them

    async def reading_ahead(self, item: ItemRun, claimant: Claimant, call: RemoteCall) -> RemoteCall:
        """Return the check-mode `call` of `item`, set up to also send the recorded calls of the tasks after it.

        The call is returned unchanged if the ledger does not record it.
        """
        # Arguments may be secret, so they go only to the machine that has had them before. It must have answered once.
        binding = self._machines.binding_of(claimant.machine)
        if not (binding and call.remote.request.check_mode and await may_read_ahead(item, call)):
            return call
        expected = self._calls_in(claimant.machine, item.play.address, binding)
        position = expected.positions.get((item.task.address, claimant.key()))
        if position is None or expected.calls[position].route != claimant.route:
            return call
        read_ahead = ReadAhead(item, call.remote, expected.calls, position, _PROBE)
        return call._replace(options={**call.options, "early_answer": read_ahead})

    def _calls_in(self, host: str, play: str, binding: str) -> _PlayCalls:
        """Return the calls that the machine with `binding` has answered in `play`, in their recorded order."""
        latest = self._in_latest_play.get(host)
        if latest is not None and (latest.play, latest.binding) == (play, binding):
            return latest
        if host not in self._recorded:
            self._read_together_with(host)
        recorded = [
            each for each in self._recorded[host] if each.binding == binding and Address(each.address).is_inside(play)
        ]
        positions = {(each.address, each.item): position for position, each in enumerate(recorded)}
        latest = self._in_latest_play[host] = _PlayCalls(play, binding, [each.call for each in recorded], positions)
        return latest

    def _read_together_with(self, host: str) -> None:
        """Read the calls of `host`, and of others that have begun the same task, to save round trips to the ledger."""
        ledger = self._ledger
        others = [str.__str__(other) for other in self._reads.hosts if other not in self._recorded]
        group = {host, *others[:GROUP_SIZE]}
        self._recorded.update({name: [] for name in group})
        with suppress(LedgerError):  # the controller reports the error
            entries = ledger.fetch(Selection(scopes=group, entries=Entries.NAMED)).scopes
            claims = [claim for name in group for claim in self._only_claims(name, entries[name].values())]
            if missing := {claim.arguments for claim in claims} - self._arguments.keys():
                for digest, blob in ledger.blobs(missing).items():
                    self._arguments[digest] = ledger.codec.usable_arguments(blob)
            for claim in sorted(claims, key=lambda claim: claim.order):
                args = self._arguments.get(claim.arguments)
                if args is not None and may_be_sent_early(claim.module, args):
                    call = ExpectedCall(sys.intern(claim.module), args, claim.route)
                    recorded = _RecordedCall(sys.intern(claim.address), claim.item, sys.intern(claim.binding), call)
                    self._recorded[claim.host].append(recorded)

    def _only_claims(self, host: str, entries: Iterable[LedgerEntry]) -> list[Claim]:
        """Return the claims of the loop items that made just one call. Copying a tree makes several, for example."""
        by_item: defaultdict[tuple[str, str], dict[str, Claim]] = defaultdict(dict)
        for entry in entries:
            for claim in entry.claims:
                if (claim.stack, claim.host) == (self._stack, host) and not (claim.implied or claim.handler):
                    by_item[claim.address, claim.item][claim.arguments] = claim
        return [claim for calls in by_item.values() if len(calls) == 1 for claim in calls.values()]
