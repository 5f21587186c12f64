"""Read the current state of what the ledger records for one machine, without a playbook and without changing it.

This runs in a worker (see `direct_calls`). `readers` decides what is read.

Most resources, such as files, packages and the files of trees, can be read by name, many in one call. For the others,
the recorded module call is repeated in check mode (see `prober`). A resource that cannot be read either way gets a
reason, so that it is never reported as unchanged.

If several tasks manage a resource, the claim of the last one decides how it is read (see `deciding_claim`).
"""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Mapping, Sequence
from enum import Enum, auto
from functools import cached_property
from typing import Any, NamedTuple

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import BecomeError, HostUnreachable, PyplayError
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import JsonObject
from pyplay.language.playbook.action_table import DATA
from pyplay.ledger.codec import dumps
from pyplay.ledger.drift import NO_DIFF, changed_since_apply
from pyplay.ledger.kinds.baseline import baseline_of
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.machines import MachineRecord, is_proven, may_use
from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.ledger.readings import manifest_of
from pyplay.ledger.resources.kept import stored_undo_data
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import ResourceId, is_open_to_others
from pyplay.ledger.store.sql import Ledger
from pyplay.state.calls.examine import Terms, examine, is_world_readable, place_of
from pyplay.state.calls.protocol import IDS
from pyplay.state.inspection.by_name import read_by_name
from pyplay.state.inspection.file_texts import MAX_BYTES, applied_text, diff_of_part, diff_with_host
from pyplay.state.inspection.machine_state import MachineState
from pyplay.state.inspection.prober import (
    ONLY_A_PLAN,
    SECRET,
    WOULD_CHANGE,
    NotProbed,
    Prober,
    is_read_in_full,
    may_change_without_drift,
    needs_repair,
    repair_in,
)
from pyplay.state.inspection.replayer import Replayer
from pyplay.state.inspection.scanning import Scanner, login_route, scanning_route
from pyplay.state.inspection.trees import tree_request
from pyplay.state.inspection.unmanaged import find_changes
from pyplay.state.plan.model.removals import IS_PUBLIC
from pyplay.state.plan.render.access_lines import controls_access
lazy from pyplay.ledger.kinds.host_record import CommandPath
lazy from pyplay.state.calls.direct_mode import DirectAccess
lazy from pyplay.tasks.actions.base import Remote

_OTHER_MACHINE = NotProbed("the resource was recorded on a different machine")
_UNREAD_TREE = NotProbed("its files cannot be read")


class ComparedWith(Enum):
    """What the caller compares the resources with."""

    APPLY = auto()  # the tasks of the running apply, which takes its first or last reading
    READINGS = auto()  # how the last apply has left them; a difference is drift
    INTENTS = auto()  # the changes that a crashed apply has announced, but not confirmed


class Request(NamedTuple):
    """An entry to read. `claim` says how to reach it, and as which user.

    For a tree, the files in `listings` are read, and with `below` all files under it. With `content`, the digest of a
    file is read even if no task manages that.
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
    """The direct call that reads the `requests` and `command_paths` of `machine`, and runs its `scanner`.

    Without `probes`, no call is repeated, and only what can be read by name is read. With `max_diff_size`, the value of
    the setting of that name, the diffs of edited files are fetched, too.
    """

    ledger: Ledger
    machine: str
    compared_with: ComparedWith
    requests: Sequence[Request] = ()
    command_paths: Sequence[CommandPath] = ()
    scanner: Scanner | None = None
    probes: bool = True
    max_diff_size: int | None = None

    async def __call__(self, connect: DirectAccess) -> MachineState:
        """Return the state of the machine."""
        collector = _StateCollector(self, connect)
        await collector.read_entries()
        for command_path in self.command_paths:
            collector.answer.commands[command_path] = await collector.is_done(command_path)
        if self.scanner is not None:
            await collector.scan(self.scanner)
        # No diff is fetched from what may be another machine.
        if self.max_diff_size is not None and not collector.answer.is_replaced:
            await collector.add_diffs(limit=self.max_diff_size or MAX_BYTES)
        return collector.answer


class _StateCollector:
    """Fills the `answer` of `reader`, through `connect`."""

    def __init__(self, reader: StateReader, connect: DirectAccess) -> None:
        self._reader = reader
        self._ledger = reader.ledger
        self._machine = reader.machine
        self._compared_with = reader.compared_with
        self._connect = connect
        self._entries: dict[Key, LedgerEntry] = {}  # those that the host is asked about
        self.answer = MachineState(reader.machine)

    @cached_property
    def _known(self) -> MachineRecord:
        """The ledger's record of the machine. If its name now leads to another machine, that must get no data."""
        return MACHINE.read(self._ledger, self._machine)

    async def read_entries(self) -> None:
        """Read the requested resources with one call per become user, and probe those that cannot be read so."""
        answer = self.answer
        by_route: defaultdict[str, dict[Key, Request]] = defaultdict(dict)
        for request in self._reader.requests:
            entry, claim = request.entry, request.claim
            answer.versions[entry.key] = entry.version
            # A `data` resource exists only in the ledger. It is reported as absent, so that a change which a crashed
            # apply has not recorded counts as not made.
            if claim.module == DATA:
                answer.observed[entry.key] = None
            elif claim.implied and self._compared_with is not ComparedWith.INTENTS:  # such as pip with `requirements`
                answer.unprobed[entry.key] = ONLY_A_PLAN
            elif not entry.is_named or claim.unreadable:  # its name or its claim is encrypted with another key
                answer.unprobed[entry.key] = SECRET
            else:
                by_route[dumps(claim.route)][entry.key] = request
                self._entries[entry.key] = entry
        for requests in by_route.values():
            try:
                await self._read_route(requests)
            except BecomeError as error:
                # A missing user only leaves these resources unread. So does any failure to become a user in an apply.
                if not error.no_such_user and self._compared_with is not ComparedWith.APPLY:
                    raise
                answer.unprobed |= dict.fromkeys(requests, NotProbed(str(error)))

    async def _read_route(self, requests: Mapping[Key, Request]) -> None:
        """Read the resources of `requests`, which all connect in the same way and as the same user."""
        answer = self.answer
        route = next(iter(requests.values())).claim.route
        identity = await self._connect.identify_to_read(route)
        # The name may now lead to another machine. Resources that were recorded on the old one are then not read.
        answer.is_replaced |= not is_proven(self._known, identity)
        for key, request in requests.items():
            if not may_use(self._known, identity, key, request.claim):
                answer.unprobed[key] = _OTHER_MACHINE
        usable = [request for key, request in requests.items() if key not in answer.unprobed]

        # One call reads the machine's own resources by name.
        if own := [request for request in usable if request.entry.key.scope == self._machine]:
            await self._read_by_name(self._connect(route, check_mode=True), own)
        # The rest, such as those in a cloud, need their own modules.
        prober = Prober(self._ledger, self._connect)
        for entry, claim, *_ in usable:
            if self._reader.probes and entry.key not in answer.observed and entry.key not in answer.unprobed:
                await self._probe(entry.key, claim, prober)
        if self._compared_with is not ComparedWith.INTENTS:
            for entry, claim, *_ in usable:
                await self._repeat_calls(entry, claim, prober)

    async def _read_by_name(self, remote: Remote, requests: Sequence[Request]) -> None:
        """Add the state of those `requests` that the host can read by their names."""
        answer = self.answer
        by_name = {self._name_on_host(request): request for request in requests}
        found = await read_by_name(remote, {name: self._read_options(request) for name, request in by_name.items()})
        answer.observed |= {by_name[name].entry.key: resource.after for name, resource in found.resources.items()}
        for name, tree in found.trees.items():
            key = by_name[name].entry.key
            if tree is None:
                answer.unprobed[key] = _UNREAD_TREE
                continue
            answer.trees[key] = tree
            if kind_of(key.kind).is_tree:
                answer.observed[key] = tree.attributes

    def _name_on_host(self, request: Request) -> ResourceId:
        """Return the name under which a resource is read on the host.

        After a crash, the packages of a dnf task are looked up with rpm. Repeating the task's call would not do,
        because dnf no longer reports the dependencies that it has already installed.
        """
        name = request.entry.key.id
        is_from_dnf = name.kind == "package" and short_name(request.claim.module) in ("dnf", "dnf5")
        return name._replace(kind="rpm") if self._compared_with is ComparedWith.INTENTS and is_from_dnf else name

    def _read_options(self, request: Request) -> dict[str, Any]:
        """Return what to read for `request` besides the basic attributes: a file's digest, and a tree's files."""
        entry = request.entry
        claim = deciding_claim(entry, None)
        if self._compared_with is ComparedWith.INTENTS or claim is None:
            return {}
        # A file is hashed only if its content matters. A log that a task has only touched may be large.
        is_whole_file = any("content" in each.watched for each in entry.claims)
        options: dict[str, Any] = {"content": is_whole_file or request.content or bool(entry.override)}
        manifest = manifest_of(entry, self._ledger.content)
        if manifest is not None or request.listings or request.below:
            args = self._ledger.arguments(claim.arguments) or {}
            options["tree"] = tree_request(
                entry.key, claim, args, manifest or {}, request.listings, below=request.below
            )
        return options

    async def _probe(self, key: Key, claim: Claim, prober: Prober) -> None:
        """Add what the repeated call of `claim` finds out about `key`, or why it finds out nothing."""
        answer = self.answer
        probe = await prober.probe(claim)
        if isinstance(probe, NotProbed):
            answer.unprobed[key] = probe
            return
        resource = probe.get(key.id)
        if resource is None:
            answer.unprobed[key] = NotProbed("the module does not report this resource", missed=False)
            return
        if needs_repair(resource):
            answer.unmet[key] = WOULD_CHANGE
        if resource.before is None and await self._was_made_elsewhere(key, claim):
            answer.unprobed[key] = NotProbed("the resource was created in a different account or region")
        else:
            answer.observed[key] = resource.before

    async def _was_made_elsewhere(self, key: Key, claim: Claim) -> bool:
        """Whether the call of `claim` now leads to another account or region than when it made the resource."""
        entry = self._ledger.find([key]).get(key)
        args = self._ledger.arguments(claim.arguments)
        if entry is None or args is None or IDS not in args:  # only the calls for cloud resources have `IDS`
            return False
        made_in = stored_undo_data(self._ledger, entry.kept).get("place")
        remote, args = self._connect.again(claim.route, args, check_mode=True)
        return bool(made_in) and await place_of(remote, claim.module, args) != made_in

    async def _repeat_calls(self, entry: LedgerEntry, claim: Claim, prober: Prober) -> None:
        """Repeat in check mode the calls of `entry` that manage more than has been read, and correct `answer`."""
        replayer = Replayer(self._ledger, self._entries, prober, self.answer)
        is_for_drift = self._compared_with is ComparedWith.READINGS
        if is_for_drift and not entry.reading:  # with no reading to compare with, ask what the tasks would change
            await replayer.check(entry, claim)
            return
        # The caller compares the attributes that were just read. A call is repeated only for what they do not show.
        await self._probe_unread_options(entry, claim, prober)
        if prober.has_probed_tree(claim):  # no attribute shows which of its files the call would change
            self.answer.differences[entry.key] = set(await prober.differences(claim))
        if is_for_drift:
            await replayer.ignore_unmanaged(entry, claim)

    async def _probe_unread_options(self, entry: LedgerEntry, deciding: Claim, prober: Prober) -> None:
        """Repeat the calls of `entry` that manage something which cannot be read by name, as `exclusive` does."""
        key = entry.key
        answer = self.answer
        if not self._reader.probes or key not in answer.observed or key in answer.unmet:
            return
        for claim in entry.claims:
            if claim.implied or (claim.machine, claim.route) != (deciding.machine, deciding.route):
                continue
            args = self._ledger.arguments(claim.arguments) or {}
            if is_read_in_full(claim.module, args) or may_change_without_drift(claim, args):
                continue
            probe = await prober.probe(claim)
            if isinstance(probe, NotProbed):
                answer.unprobed[key] = probe._replace(missed=False)  # its attributes have been compared
            elif repair := repair_in(probe, entry, claim, args, answer.versions, decides=True):
                answer.unmet[key] = repair

    async def _proven_remote(self, route: JsonObject) -> Remote | None:
        """Return the connection for `route`, or None if it may lead to another machine."""
        identity = await self._connect.identify_to_read(route)
        return self._connect(route, check_mode=True) if is_proven(self._known, identity) else None

    async def is_done(self, command_path: CommandPath) -> bool | NotProbed:
        """Whether the `creates` or `removes` path of a command would still skip it, or why that is unknown.

        The `command` module is asked, in check mode, because only that expands the path's wildcards and variables.
        """
        if not command_path.path:
            return NotProbed("its path is secret", missed=False)
        args = {"argv": ["true"], command_path.option: command_path.path}
        try:
            remote = await self._proven_remote(json.loads(command_path.route))
            if remote is None:
                return NotProbed("the path was recorded on a different machine", missed=False)
            finding = await examine(remote, "ansible.builtin.command", args, Terms())
        except BecomeError as error:
            return NotProbed(str(error))
        if finding.result.get("failed"):
            return NotProbed(str(finding.result.get("msg")))
        return not finding.result.get("changed")

    async def scan(self, scanner: Scanner) -> None:
        """Add the scan of the watched directories. For drift, also add how they differ from their baseline."""
        answer = self.answer
        is_for_drift = self._compared_with is ComparedWith.READINGS
        routes = [request.claim.route for request in self._reader.requests]
        routes += (json.loads(path.route) for path in self._reader.command_paths)
        scanner = replace(scanner, route=scanner.route or scanning_route(routes) or login_route({}))
        try:
            if (await self._connect.probing(scanner.route).resolve()).is_device:
                return
            if (remote := await self._proven_remote(scanner.route)) is None:
                answer.is_replaced = True
                return
            answer.scan = await scanner.scan(remote)
            answer.unwatched += answer.scan.blocked
            if not is_for_drift:
                return
            contents = answer.scan.contents(self._ledger.codec)
            baseline = baseline_of(self._ledger, self._machine)
            answer.unwatched += contents.problems
            answer.contents = contents.of_roots()
            answer.new_roots += (root for root in contents.manifest.roots if not (baseline and baseline.covers(root)))
            answer.evidence = await find_changes(remote, baseline, contents, scanner.ignored, self._drifted_files())
        except PyplayError as error:
            # If resources were read before the scan, the host is reachable, and only the scan's route has failed.
            if is_for_drift and isinstance(error, HostUnreachable) and not self._reader.requests:
                raise
            answer.unwatched.append(f"the watched directories cannot be read: {error}")

    def _drifted_files(self) -> list[str]:
        """Return the machine's files that have drifted, or that have a part which has."""
        observed = self.answer.observed
        own = (key for key in observed if key.scope == self._machine and key in self._entries)
        drifted = {key.id.file for key in own if changed_since_apply(self._entries[key], observed[key])}
        return sorted(path for path in drifted if path.startswith(("/", "~")))

    def _has_edited_text(self, key: Key) -> bool:
        """Whether `key` is an edited file, or a cron job, sudo rule or authorized key that has drifted."""
        is_access_rule = kind_of(key.kind).is_part and controls_access(key.id)
        if key.scope != self._machine or not (key.kind == "path" or is_access_rule):
            return False
        changed = changed_since_apply(self._entries[key], self.answer.observed[key])
        if key.kind == "path":
            return "content" in changed
        return bool(changed) or key in self.answer.unmet

    async def add_diffs(self, *, limit: int) -> None:
        """Add how the files have been edited. One that has more than `limit` bytes is not fetched."""
        answer = self.answer
        edited = list(filter(self._has_edited_text, answer.observed))
        if not edited:
            return
        recorded = self._ledger.entries(self._machine).values()  # a line of the file may belong to another stack
        # `NO_DIFF` marks text whose task had `no_log` or `diff: false`. The whole file around it then gets no diff.
        private = {name.file for each in recorded if NO_DIFF in each.secret for name in (each.key.id, *each.needs)}
        room = MAX_BYTES  # what is left for all diffs of this machine
        for key in sorted(edited):
            entry = self._entries[key]
            claim = deciding_claim(entry, None)
            if room <= 0 or claim is None or entry.is_hidden or key.identity in private:
                continue
            if key.kind != "path":  # a cron job, sudo rule or key: its own module makes the diff, in check mode
                args = self._ledger.arguments(claim.arguments)
                if args is not None and entry.may_show_text and key.id.file not in private:
                    remote, args = self._connect.again(claim.route, args, check_mode=True, diff=True)
                    answer.diffs[key] = await diff_of_part(remote, claim.module, args, key.id.file)
                continue
            applied = applied_text(self._ledger, entry)  # a whole file is compared with the text that the ledger has
            if applied is None:
                continue
            remote = self._connect(claim.route, check_mode=True)
            digest = (answer.observed[key] or {})["content"]
            diff = await diff_with_host(remote, key.identity, applied, digest, limit)
            was_public = is_open_to_others(entry.attributes or {})
            answer.diffs[key] = diff | {IS_PUBLIC: was_public and await is_world_readable(remote, key.identity)}
            room -= len(diff.get("after", ""))
