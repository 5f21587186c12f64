"""Read the current state of the resources that the ledger records, without a playbook and without changing them.

This takes the reading at the end of an apply, detects drift, and finds out what an interrupted apply did. For drift, it
can also fetch the diffs of edited files. It runs in a worker (see `direct_calls`).

Most resources, such as files, packages and the files of trees, can be read by name, many in one call. For the others,
the recorded module call is repeated in check mode (see `prober`). A resource that cannot be read either way gets a
reason, so that it is never reported as unchanged.

If several tasks manage a resource, the claim of the last one decides how it is read (see `deciding_claim`).
"""

from __future__ import annotations

import json
from collections import defaultdict
from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import BecomeError
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import is_list
from pyplay.calls.examine import Terms, examine, is_world_readable, place_of
from pyplay.calls.protocol import IDS, TREES, observing_call
from pyplay.inspection.command_paths import CommandPath, is_done
from pyplay.inspection.file_texts import MAX_BYTES, applied_text, diff_with_host
from pyplay.inspection.machine_state import MachineState
from pyplay.inspection.observed import read_observed
from pyplay.inspection.prober import (
    ONLY_A_PLAN,
    SECRET,
    WOULD_CHANGE,
    NotProbed,
    Prober,
    may_change_without_drift,
    needs_repair,
    repair_in,
)
from pyplay.inspection.read_options import is_read_in_full
from pyplay.inspection.replaying import Replayer
from pyplay.inspection.trees import tree_request, tree_state
from pyplay.language.playbook.action_table import DATA
from pyplay.ledger import intents
from pyplay.ledger.codec import dumps
from pyplay.ledger.documents import INTENT, MACHINE
from pyplay.ledger.drift import NO_DIFF, changed_since_apply
from pyplay.ledger.machines import is_proven, may_use
from pyplay.ledger.readings import manifest_of
from pyplay.ledger.resources.kept import PLACE
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import is_open_to_others
from pyplay.plan.model.removals import IS_PUBLIC

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Mapping, Sequence

    from pyplay.calls.direct_mode import DirectAccess
    from pyplay.inspection.prober import Probe
    from pyplay.ledger.model import Claim, Key, LedgerEntry
    from pyplay.ledger.observed_files import ObservedFile
    from pyplay.ledger.resources.model import ResourceId
    from pyplay.ledger.store.sql import Ledger
    from pyplay.tasks.actions.base import Remote


_OTHER_MACHINE = NotProbed("the resource was recorded on a different machine")
_UNREAD_TREE = NotProbed("its files cannot be read")


class Request(NamedTuple):
    """An entry that an apply wants read, as the user of `claim`.

    For a tree, it asks for the files in `listings`, or for all that is `below` it. With `content`, it asks for the
    digest of a file even if no task manages that.
    """

    entry: LedgerEntry
    claim: Claim
    listings: tuple[str, ...] = ()
    below: bool = False
    content: bool = False


def deciding_claim(entry: LedgerEntry, stack: str | None) -> Claim | None:
    """Return the claim whose call is used to check `entry` for drift, or None if `stack` has no claim on the entry."""
    claims = [claim for claim in entry.claims if not claim.implied and claim.module != DATA]
    is_claimed = any(stack in (None, claim.stack) for claim in claims)
    return claims[-1] if is_claimed else None  # the last one may have overridden the others


@dataclass(frozen=True, slots=True)
class StateReader:
    """Reads the resources in `scopes` whose recorded calls ran on `machine`.

    If `of_intents` is set, it reads the resources of the open intents instead. An open intent is a change that was
    announced but not confirmed. If `hosts` is given, only the resources on those hosts or claimed by them are read.
    With `max_diff_size`, the value of the setting of that name, the diffs of edited files are fetched, too.

    An apply has `requests` in place of scopes (see `recording.controller.refresh`). Without `probes`, no call is
    repeated, and only what can be read by name is read. The `command_paths` and the
    `observed_files` are checked in either case.
    """

    ledger: Ledger
    machine: str
    scopes: Sequence[str]
    stack: str | None = None
    hosts: Collection[str] | None = None
    of_intents: bool = False
    max_diff_size: int | None = None
    requests: Mapping[Key, Request] | None = None
    probes: bool = True
    command_paths: Sequence[CommandPath] = ()
    observed_files: Sequence[ObservedFile] = ()

    async def __call__(self, connect: DirectAccess) -> MachineState:
        """Read the resources with one call per become user, and probe those that cannot be read so."""
        answer = MachineState(self.machine)
        by_route: defaultdict[str, dict[Key, Claim]] = defaultdict(dict)
        entries: dict[Key, LedgerEntry] = {}
        for entry, claim in self._subjects():
            answer.versions[entry.key] = entry.version
            # A data resource exists only in the ledger, so an unconfirmed change did not happen.
            if claim.module == DATA:
                answer.observed[entry.key] = None
            elif claim.implied and not self.of_intents:  # see `_requirements_claim`
                answer.unprobed[entry.key] = ONLY_A_PLAN
            elif entry.is_named and not claim.unreadable:  # neither is encrypted with another key
                by_route[dumps(claim.route)][entry.key] = claim
                entries[entry.key] = entry
            else:
                answer.unprobed[entry.key] = SECRET
        for claims in by_route.values():
            try:
                await self._read_route(connect, claims, entries, answer)
            except BecomeError as error:
                # A missing user only leaves these resources unread. So does any failure to become a user at the end of
                # an apply.
                if not error.no_such_user and self.requests is None:
                    raise
                answer.unprobed |= dict.fromkeys(claims, NotProbed(str(error)))
        known = self.ledger.document(MACHINE, self.machine).body if self.command_paths or self.observed_files else None
        for command_path in self.command_paths:
            answer.commands[command_path] = await is_done(connect, command_path, known)
        await read_observed(connect, self.observed_files, known, answer)
        if self.max_diff_size is not None and not answer.is_replaced:  # no diffs from what may be another machine
            await self._add_diffs(connect, entries, answer)
        return answer

    async def _read_route(
        self,
        connect: DirectAccess,
        claims: Mapping[Key, Claim],
        entries: Mapping[Key, LedgerEntry],
        answer: MachineState,
    ) -> None:
        """Read the resources of `claims`, which have one route. Then repeat the calls that manage more than that."""
        prober = Prober(self.ledger, connect)
        asked = await self._observe(connect, claims, entries, prober, answer)
        if self.of_intents:
            return
        replayer = Replayer(self.ledger, entries, prober, answer)
        is_for_apply = self.requests is not None
        for key in asked:
            entry = entries[key]
            claim = claims[key]
            # A reading is compared with what has just been read, so only what that does not show needs a call. Without
            # a reading, the replayer checks the entry by its recorded call.
            if entry.reading or is_for_apply:
                await self._probe_unread_options(entry, claim, prober, answer)
                if prober.has_probed_tree(claim):  # no attribute shows which of its files the call would change
                    answer.differences[key] = set(await prober.differences(claim))
                if not is_for_apply:
                    await replayer.ignore_unmanaged(entry, claim)
            else:
                await replayer.check(entry, claim)
                if key.kind == "checkout" and key in answer.unprobed and not entry.override:
                    await self._compare_commit(connect, entry, claim, answer)

    async def _compare_commit(
        self, connect: DirectAccess, entry: LedgerEntry, claim: Claim, answer: MachineState
    ) -> None:
        """Add to `answer` if a checkout without a reading has another commit. Its repeated call may fail over that."""
        key = entry.key
        recorded = entry.attributes or {}
        args = self.ledger.arguments(claim.arguments) or {}
        options = {key.id: {"tree": tree_request(key, claim, args, {}, below=False)}}
        finding = await examine(connect(claim.route, check_mode=True), *observing_call(options, options), Terms())
        reported = finding.result.get(TREES)
        tree = tree_state(reported[0]) if is_list(reported) and reported else None
        commit = (tree.attributes or {}).get("commit") if tree else None
        if commit and commit != recorded.get("commit", commit):
            answer.observed[key] = {**recorded, "commit": commit}
            del answer.unprobed[key]

    async def _add_diffs(self, connect: DirectAccess, entries: Mapping[Key, LedgerEntry], answer: MachineState) -> None:
        """Add to `answer` how the files among `entries` have been edited."""
        files = (key for key in answer.observed if key.kind == "path" and key.scope == self.machine)
        edited = [key for key in files if "content" in changed_since_apply(entries[key], answer.observed[key])]
        if not edited:
            return
        recorded = self.ledger.entries(self.machine).values()  # a line of the file may belong to another stack
        private = {name.file for each in recorded if NO_DIFF in each.secret for name in (each.key.id, *each.needs)}
        limit = self.max_diff_size or MAX_BYTES
        room = MAX_BYTES  # what is left for all diffs of this machine
        for key in sorted(edited):
            entry = entries[key]
            claim = deciding_claim(entry, None)
            if room <= 0 or claim is None or entry.is_hidden or key.identity in private:
                continue
            applied = applied_text(self.ledger, entry)
            if applied is None:
                continue
            remote = connect(claim.route, check_mode=True)
            digest = (answer.observed[key] or {})["content"]
            diff = await diff_with_host(remote, key.identity, applied, digest, limit)
            was_public = is_open_to_others(entry.attributes or {})
            answer.diffs[key] = diff | {IS_PUBLIC: was_public and await is_world_readable(remote, key.identity)}
            room -= len(diff.get("after", ""))

    def _subjects(self) -> Iterator[tuple[LedgerEntry, Claim]]:
        """Yield the entries to read, each with the claim that says how to reach it and as which user."""
        for request in (self.requests or {}).values():
            yield request.entry, request.claim
        for scope in self.scopes:
            subjects = self._announced_in(scope) if self.of_intents else self._recorded_in(scope)
            yield from ((entry, claim) for entry, claim in subjects if claim.machine == self.machine)

    def _announced_in(self, scope: str) -> Iterator[tuple[LedgerEntry, Claim]]:
        """Yield the entry of each open intent, with its only claim."""
        announced = intents.read(self.ledger, self.ledger.document(INTENT, scope))
        subjects = [(intent.entry, intent.entry.claims[0]) for intent in announced]
        # If root has an intent for a resource, no other user is asked about it: that user could forge the answer.
        keys_of_root = {entry.key for entry, claim in subjects if not claim.limited_user}
        for entry, claim in subjects:
            if not (claim.limited_user and entry.key in keys_of_root):
                yield entry, claim

    def _recorded_in(self, scope: str) -> Iterator[tuple[LedgerEntry, Claim]]:
        for entry in filter(self._is_selected, self.ledger.entries(scope).values()):
            claim = deciding_claim(entry, self.stack) or self._requirements_claim(entry)
            if claim:
                yield entry, claim

    def _requirements_claim(self, entry: LedgerEntry) -> Claim | None:
        """Return the claim of a pip task that names no package, as with `requirements`."""
        for claim in entry.claims:
            names_nothing = claim.implied and not claim.along  # `along` has what the task did name
            if short_name(claim.module) == "pip" and names_nothing and self.stack in (None, claim.stack):
                return claim
        return None

    def _is_selected(self, entry: LedgerEntry) -> bool:
        hosts = self.hosts
        return hosts is None or entry.key.scope in hosts or any(claim.host in hosts for claim in entry.claims)

    async def _observe(
        self,
        connect: DirectAccess,
        claims: Mapping[Key, Claim],
        entries: Mapping[Key, LedgerEntry],
        prober: Prober,
        answer: MachineState,
    ) -> Collection[Key]:
        """Add the state of the resources of `claims`, which have one route, to `answer`. Return those asked for."""
        route = next(iter(claims.values())).route
        # The host's name may lead to another machine by now, which must not be sent what this one has reported.
        identity = await connect.identify_to_read(route)
        record = self.ledger.document(MACHINE, self.machine).body
        answer.is_replaced |= not is_proven(record, identity)
        answer.unprobed |= {key: _OTHER_MACHINE for key in claims if not may_use(record, identity, key, claims[key])}
        claims = {key: claim for key, claim in claims.items() if key not in answer.unprobed}
        # One call reads the machine's own resources by name.
        own = {self._read_as(key, claims[key]): entries[key] for key in claims if key.scope == self.machine}
        if own:
            await self._read_by_name(connect(route, check_mode=True), own, answer)
        # The rest, such as those in a cloud, need their own modules.
        for key, claim in claims.items():
            if self.probes and key not in answer.observed and key not in answer.unprobed:
                _add_probe_result(key, await prober.probe(claim), answer)
                is_absent = key in answer.observed and answer.observed[key] is None
                if is_absent and await self._was_made_elsewhere(connect, key, claim):
                    del answer.observed[key]
                    answer.unprobed[key] = NotProbed("the resource was created in a different account or region")
        return claims

    async def _read_by_name(
        self, remote: Remote, entries: Mapping[ResourceId, LedgerEntry], answer: MachineState
    ) -> None:
        """Add to `answer` the state of those `entries` that the host can read by their names, in one call."""
        options = {name: self._read_options(entry) for name, entry in entries.items()}
        finding = await examine(remote, *observing_call(entries, options), Terms())
        answer.observed |= {entries[each.id].key: each.after for each in finding.resources if each.id in entries}
        reported = finding.result.get(TREES)
        trees = map(tree_state, reported if is_list(reported) else ())  # in the order in which they were asked for
        for key in (entry.key for name, entry in entries.items() if "tree" in options[name]):
            tree = next(trees, None)
            if tree is None:
                answer.unprobed[key] = _UNREAD_TREE
                continue
            answer.trees[key] = tree
            if kind_of(key.kind).is_tree:
                answer.observed[key] = tree.attributes

    def _read_options(self, entry: LedgerEntry) -> dict[str, Any]:
        """Return what to read of `entry`. A log that was only touched may be large, and need not be hashed."""
        claim = deciding_claim(entry, None)
        if self.of_intents or claim is None:
            return {}
        request = (self.requests or {}).get(entry.key) or Request(entry, claim)
        is_whole_file = any("content" in each.watched for each in entry.claims)
        options: dict[str, Any] = {"content": is_whole_file or request.content or bool(entry.override)}
        manifest = manifest_of(entry, self.ledger.content)
        if manifest is not None or request.listings or request.below:
            args = self.ledger.arguments(claim.arguments) or {}
            options["tree"] = tree_request(
                entry.key, claim, args, manifest or {}, request.listings, below=request.below
            )
        return options

    async def _probe_unread_options(
        self, entry: LedgerEntry, deciding: Claim, prober: Prober, answer: MachineState
    ) -> None:
        """Repeat the calls of `entry` that manage something which has no name to read it by, as `exclusive` does."""
        key = entry.key
        if not self.probes or key not in answer.observed or key in answer.unmet:
            return
        for claim in entry.claims:
            if claim.implied or (claim.machine, claim.route) != (deciding.machine, deciding.route):
                continue
            args = self.ledger.arguments(claim.arguments) or {}
            if is_read_in_full(claim.module, args) or may_change_without_drift(claim, args):
                continue
            probe = await prober.probe(claim)
            if isinstance(probe, NotProbed):
                answer.unprobed[key] = probe._replace(missed=False)  # its attributes have been compared
            elif repair := repair_in(probe, entry, claim, args, answer.versions, decides=True):
                answer.unmet[key] = repair

    def _read_as(self, key: Key, claim: Claim) -> ResourceId:
        """Return the name by which the host is asked for a resource.

        rpm answers for the intents of dnf, since a repeated call omits the dependencies that are installed by now.
        """
        is_from_dnf = key.kind == "package" and short_name(claim.module) in ("dnf", "dnf5")
        return key.id._replace(kind="rpm") if self.of_intents and is_from_dnf else key.id

    async def _was_made_elsewhere(self, connect: DirectAccess, key: Key, claim: Claim) -> bool:
        """Whether the call of `claim` now leads to another account or region than when it made the resource."""
        entry = self.ledger.find([key]).get(key)
        args = self.ledger.arguments(claim.arguments)
        if entry is None or args is None or IDS not in args:
            return False
        made_in = json.loads(self.ledger.content(entry.kept) or "{}").get(PLACE)
        remote, args = connect.again(claim.route, args, check_mode=True)
        return bool(made_in) and await place_of(remote, claim.module, args) != made_in


def _add_probe_result(key: Key, probe: Probe | NotProbed, answer: MachineState) -> None:
    """Add to `answer` what a repeated call has found out about `key`, or why it has found out nothing."""
    if isinstance(probe, NotProbed):
        answer.unprobed[key] = probe
    elif key.id not in probe:
        answer.unprobed[key] = NotProbed("the module does not report this resource", missed=False)
    else:
        resource = probe[key.id]
        answer.observed[key] = resource.before
        if needs_repair(resource):
            answer.unmet[key] = WOULD_CHANGE
