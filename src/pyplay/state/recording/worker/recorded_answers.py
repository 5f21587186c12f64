"""Answer a module call from the ledger instead of from the host, for `plan --no-refresh`.

Such a plan assumes that nobody has touched the hosts since the last apply. A task that repeats its last call then
changes nothing, unless a later task has undone its work. In that case, or if that is not certain, the host is asked
after all.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cache
from pathlib import PurePosixPath
from typing import NamedTuple

from pyplay.base.source.shapes import ModuleOptions
from pyplay.ledger.codec import portable_arguments
from pyplay.ledger.model import Claim, LedgerEntry
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Change, Resource
from pyplay.state.recording.worker.known_claims import entries_in, is_reliable
lazy from pyplay.ledger.store.sql import Ledger


class _RecordedCall(NamedTuple):
    """The arguments with which `claim` was last applied to `entry`. It `is_in_effect` if nothing has undone it."""

    args: ModuleOptions
    entry: LedgerEntry
    claim: Claim
    is_in_effect: bool


class RecordedAnswers:
    """The calls that the tasks of `stack` have last applied."""

    def __init__(self, ledger: Ledger, stack: str) -> None:
        self._ledger = ledger
        self._stack = stack
        self._calls: dict[str, Mapping[tuple[str, ...], list[_RecordedCall]]] = {}  # by machine; see `_calls_on`

    def resources_of(self, machine: str, claimant: tuple[str, ...], args: ModuleOptions) -> tuple[Resource, ...]:
        """Return the recorded resources of a call, marked as unchanged, so that a plan need not ask the host.

        `claimant` is the tuple (stack, host, task address, item key). The result is empty unless that item last applied
        the resources with the arguments `args`, and their entries are still reliable.
        """
        calls = self._calls_on(machine).get((*claimant, _path_in(args)), ())
        args_as_stored = portable_arguments(args)
        matching = [call for call in calls if call.args == args_as_stored]
        if not all(call.is_in_effect and is_reliable(call.entry) for call in matching):
            return ()
        # A call that changes nothing does not report its earlier side effects, such as a parent directory.
        return tuple(_unchanged_resource(call.entry) for call in matching if not call.claim.implied)

    def _calls_on(self, machine: str) -> Mapping[tuple[str, ...], list[_RecordedCall]]:
        """Return the stack's recorded calls on `machine`, by claimant and path."""
        if machine not in self._calls:
            calls = self._calls[machine] = defaultdict[tuple[str, ...], list[_RecordedCall]](list)
            arguments_of = cache(self._ledger.arguments)
            entries = entries_in(self._ledger, machine)
            shared = _shared_files(entries) | _shared_trees(entries, arguments_of)
            for entry in entries:
                is_shared = entry.key.id.file in shared
                for claim, is_in_effect in _still_in_effect(entry):
                    if claim.stack == self._stack and (args := arguments_of(claim.arguments)) is not None:
                        call = _RecordedCall(args, entry, claim, is_in_effect and not is_shared)
                        calls[*claim.claimant, _path_in(args)].append(call)
        return self._calls[machine]


def _path_in(args: ModuleOptions) -> str:
    """Return what tells apart the many calls that copy a tree."""
    return str(args.get("dest") or args.get("path"))


def _shared_files(entries: Sequence[LedgerEntry]) -> set[str]:
    """Return the paths that different calls manage, as a whole or in part. Only the host shows which call prevailed.

    A link may have replaced a copied file, or a copy may have overwritten a line, although they share no attribute.
    """
    calls: defaultdict[str, set[str]] = defaultdict(set)
    for entry in entries:
        calls[entry.key.id.file].update(claim.arguments for claim in entry.claims if not claim.implied)
    return {path for path, digests in calls.items() if path.startswith("/") and len(digests) > 1}


def _shared_trees(entries: Sequence[LedgerEntry], arguments_of: Callable[[str], ModuleOptions | None]) -> set[str]:
    """Return the paths that one call manages inside another's tree, as of `unarchive`, and those trees' tops."""
    claims = [(entry.key.id, claim) for entry in entries for claim in entry.claims if not claim.implied]
    trees = {
        resource.file: claim.arguments
        for resource, claim in claims
        if kind_of(resource.kind).is_tree or (arguments_of(claim.arguments) or {}).get("recurse")
    }
    if not trees:
        return set()
    shared: set[str] = set()
    for resource, claim in claims:
        for directory in map(str, PurePosixPath(resource.file).parents):
            if directory in trees and trees[directory] != claim.arguments:
                shared |= {directory, resource.file}
    return shared


def _still_in_effect(entry: LedgerEntry) -> Iterator[tuple[Claim, bool]]:
    """Yield each claim, and whether the resource is still as its task has left it.

    If one task stops a service and a later one starts it, the first is no longer in effect: it stops the service again
    in every run. Neither is a task that installs a package which a later one removes.
    """
    exists = entry.attributes is not None
    # By attribute, the later calls that set it. A call is known by the digest of its arguments.
    later_calls: defaultdict[str, set[str]] = defaultdict(set)
    for claim in reversed(entry.claims):
        managed = claim.watched  # the attributes that the task sets, such as ("shell", "uid")
        is_overridden = any(call != claim.arguments for name in _overriding(managed) for call in later_calls[name])
        yield claim, claim.present == exists and not is_overridden
        for name in managed:
            later_calls[name].add(claim.arguments)


def _overriding(managed: Sequence[str]) -> set[str]:
    """Return the attributes by which a later task would override one that sets the `managed` attributes."""
    # A task that appends a user to the group adm manages `groups:adm`. Setting the whole of `groups` undoes that.
    return {name.partition(":")[0] for name in managed}


def _unchanged_resource(entry: LedgerEntry) -> Resource:
    path = entry.key.id.file
    state = entry.attributes
    paths = (path,) if path.startswith("/") else ()
    return Resource(
        id=entry.key.id, change=Change.NONE, before=state, after=state, needs=entry.needs, reads=paths, writes=paths
    )
