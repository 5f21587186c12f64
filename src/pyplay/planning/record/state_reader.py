"""Read the current state of the resources that the ledger records, without a playbook and without changing them.

This detects drift, and finds out what an interrupted apply did. It runs in a worker (see `direct_calls`).

Most resources, such as files and packages, can be read by name, many in one call. For the others, the recorded module
call is repeated in check mode. A resource that cannot be read either way gets a reason, so that it is never reported as
unchanged.

Such a repeated call is a *probe*. The ledger has an *entry* for each resource, with a *claim* for each task that
manages it. A claim holds the task's module call, and its *route*: how it connected, and as which user. A claim is
*implied* if its task did not name the resource, as with the dependency of a package.
"""

from __future__ import annotations

import json
from collections import defaultdict
from dataclasses import field
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import AuthorError, BecomeError
from pyplay.ledger import intents
from pyplay.ledger.claims import own_attributes
from pyplay.ledger.codec import dumps
from pyplay.ledger.documents import INTENT, MACHINE
from pyplay.ledger.drift import contents_by_stack, drifted_attributes, is_put_back
from pyplay.ledger.machines import is_proven, may_use
from pyplay.ledger.model import Key
from pyplay.ledger.resources.kept import PLACE
from pyplay.ledger.resources.kinds import kind_of
from pyplay.planning.record.examine import Terms, examine, place_of
from pyplay.planning.record.protocol import IDS, observing_call
from pyplay.playbook.action_table import DATA, traits_of
from pyplay.source.prefixes import short_name
from pyplay.source.shapes import is_list
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Mapping, Sequence

    from pyplay.ledger.model import Claim, LedgerEntry
    from pyplay.ledger.resources.model import Attributes, Resource, ResourceId
    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.record.direct_mode import DirectAccess
    from pyplay.source.shapes import ModuleOptions

    _Probe = Mapping[ResourceId, Resource] | str  # the resources of a repeated call, or why there are none
    _Probes = dict[tuple[str, str], _Probe]  # a cache, by module and digest of the arguments
    _RecordedCalls = Sequence[tuple[Claim, ModuleOptions | None]]  # with the arguments, if they can be decrypted

SECRET = "secret"  # noqa: S105  # a reason, not a password
_WOULD_CHANGE = "its task would change it"
_ONLY_A_PLAN = "only a plan can tell whether its task would change it"
_NOT_REPORTED = "its module does not report it"
_OTHER_MACHINE = "another machine has reported it"


@dataclass(slots=True)
class MachineState:
    """What a `StateReader` has found.

    Attributes:
        machine: The machine that was read.
        is_replaced: Whether the machine that answered has not proved to be the recorded one.
        observed: The attributes of each resource that could be read, or None if it does not exist.
        unmet: The resources whose recorded call would change something, each with a phrase that says what. Values
            that change by themselves, such as `state: latest`, are left out.
        unprobed: For each resource that could not be read, the reason.
        versions: The version of each ledger entry when it was read.
    """

    machine: str
    is_replaced: bool = False
    observed: dict[Key, Attributes | None] = field(default_factory=dict["Key", "Mapping[str, Any] | None"])
    unmet: dict[Key, str] = field(default_factory=dict["Key", str])
    unprobed: dict[Key, str] = field(default_factory=dict["Key", str])
    versions: dict[Key, int] = field(default_factory=dict["Key", int])

    def has_missed(self, key: Key) -> bool:
        """Whether a resource was not read, although its kind can be read without a playbook."""
        return key not in self.observed and self.unprobed.get(key) not in (_ONLY_A_PLAN, _NOT_REPORTED)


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
    """

    ledger: Ledger
    machine: str
    scopes: Sequence[str]
    stack: str | None = None
    hosts: Collection[str] | None = None
    of_intents: bool = False

    async def __call__(self, connect: DirectAccess) -> MachineState:
        """Read the resources with one call per become user.

        If a resource cannot be read that way, or its attributes do not show all that a task manages, the recorded call
        is repeated in check mode.
        """
        answer = MachineState(self.machine)
        by_route: defaultdict[str, dict[Key, Claim]] = defaultdict(dict)
        entries: dict[Key, LedgerEntry] = {}
        for entry, claim in self._subjects():
            answer.versions[entry.key] = entry.version
            # A data resource exists only in the ledger, so an unconfirmed change did not happen.
            if claim.module == DATA:
                answer.observed[entry.key] = None
            elif claim.implied and not self.of_intents:
                answer.unprobed[entry.key] = _ONLY_A_PLAN
            elif entry.is_named and not claim.unreadable:  # neither is encrypted with another key
                by_route[dumps(claim.route)][entry.key] = claim
                entries[entry.key] = entry
            else:
                answer.unprobed[entry.key] = SECRET
        for claims in by_route.values():
            try:
                probes: _Probes = {}
                await self._observe(connect, claims, probes, answer)
                if self.of_intents:
                    continue
                for key in claims:
                    # If one task removes lines that another adds again, their presence is no drift.
                    if is_put_back(entries[key], answer.observed.get(key), entries, self.ledger.arguments):
                        answer.observed[key] = None
                        continue
                    await self._repeat_calls(connect, entries[key], probes, answer)
            except BecomeError as error:
                if not error.no_such_user:
                    raise
                answer.unprobed |= dict.fromkeys(claims, str(error))
        return answer

    def _subjects(self) -> Iterator[tuple[LedgerEntry, Claim]]:
        """Yield the entries to read, each with the claim that says how to reach it and as which user."""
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
        for entry in filter(self._concerns_hosts, self.ledger.entries(scope).values()):
            if claim := deciding_claim(entry, self.stack) or self._requirements_claim(entry):
                yield entry, claim

    def _requirements_claim(self, entry: LedgerEntry) -> Claim | None:
        """Return the claim of a pip task that names no package, as with `requirements`."""
        for claim in entry.claims:
            names_nothing = claim.implied and not claim.along
            if short_name(claim.module) == "pip" and names_nothing and self.stack in (None, claim.stack):
                return claim
        return None

    def _concerns_hosts(self, entry: LedgerEntry) -> bool:
        hosts = self.hosts
        return hosts is None or entry.key.scope in hosts or any(claim.host in hosts for claim in entry.claims)

    async def _observe(
        self, connect: DirectAccess, claims: Mapping[Key, Claim], probes: _Probes, answer: MachineState
    ) -> None:
        """Add the state of the resources of `claims`, which all have the same route, to `answer`."""
        route = next(iter(claims.values())).route
        # The host's name may lead to another machine by now, which must not be sent what this one has reported.
        identity = await connect.identify(route)
        record = self.ledger.document(MACHINE, self.machine).body
        answer.is_replaced |= not is_proven(record, identity)
        answer.unprobed |= {key: _OTHER_MACHINE for key in claims if not may_use(record, identity, key, claims[key])}
        claims = {key: claim for key, claim in claims.items() if key not in answer.unprobed}
        # One call reads the machine's own resources by name.
        if local_keys := {key.id: key for key in claims if key.scope == self.machine}:
            finding = await examine(connect(route, check_mode=True), *observing_call(local_keys), Terms())
            answer.observed |= {local_keys[each.id]: each.after for each in finding.resources if each.id in local_keys}
        # The rest, such as those in a cloud, need their own modules.
        for key, claim in claims.items():
            if key not in answer.observed:
                _add_probe_result(key, await self._probe_once(connect, claim, probes), answer)
                is_absent = key in answer.observed and answer.observed[key] is None
                if is_absent and await self._was_made_elsewhere(connect, key, claim):
                    del answer.observed[key]
                    answer.unprobed[key] = "it was made in another account or region"

    async def _was_made_elsewhere(self, connect: DirectAccess, key: Key, claim: Claim) -> bool:
        """Whether the call of `claim` now leads to another part of its cloud than when it made the resource."""
        entry, args = self.ledger.find([key]).get(key), self.ledger.arguments(claim.arguments)
        if entry is None or args is None or IDS not in args:
            return False
        made_in = json.loads(self.ledger.content(entry.kept) or "{}").get(PLACE)
        remote, args = connect.again(claim.route, args, check_mode=True)
        return bool(made_in) and await place_of(remote, claim.module, args) != made_in

    async def _repeat_calls(
        self, connect: DirectAccess, entry: LedgerEntry, probes: _Probes, answer: MachineState
    ) -> None:
        """Correct `answer` where the attributes of `entry` show more, or less, than its tasks would repair."""
        key, deciding = entry.key, deciding_claim(entry, None)
        if deciding is None or key not in answer.observed or key in answer.unmet:
            return
        calls = [(claim, self.ledger.arguments(claim.arguments)) for claim in entry.claims if not claim.implied]
        if entry.attributes is not None:
            answer.observed[key] = _without_unrequested(key, answer.observed[key], [args for _, args in calls])

        # The attributes differ, but the task may be content with them.
        if drifted := drifted_attributes(entry, own_attributes(answer.observed[key])):
            if self._has_last_word(deciding, key, drifted, is_only_call=len(calls) == 1):
                probe = await self._probe_once(connect, deciding, probes)
                if not isinstance(probe, str) and key.id in probe and not probe[key.id].changes:
                    answer.observed[key] = entry.attributes
            return

        # The attributes are as they were applied, but a task may still find something to repair.
        if conflict := self._conflict_of_stacks(entry):
            answer.unprobed[key] = conflict
        for claim, args in _calls_to_repeat(entry, calls, deciding):
            probe = await self._probe_once(connect, claim, probes)
            if isinstance(probe, str):
                answer.unprobed[key] = probe
            elif repair := _repair_in(probe, entry, claim, args, answer.versions, decides=claim is deciding):
                if _may_change_without_drift(claim, args):
                    answer.unprobed[key] = _ONLY_A_PLAN
                else:
                    answer.unmet[key] = repair

    def _has_last_word(self, claim: Claim, key: Key, drifted: Sequence[str], *, is_only_call: bool) -> bool:
        """Whether the `drifted` attributes are no drift if the call of `claim` would leave them alone.

        Attributes may show more than a task manages, such as all lines that match, or the fstab line of a mount that
        only has to be unmounted.
        """
        module, args = short_name(claim.module), self.ledger.arguments(claim.arguments)
        if module == "lineinfile" and key.kind == "part" and drifted == ["content"]:
            return True
        # A call for recorded cloud ids has no say: it never makes another resource in place of one that is gone.
        if args is None or IDS in args:
            return False
        return is_only_call and not traits_of(module).is_observed(args)

    def _conflict_of_stacks(self, entry: LedgerEntry) -> str:
        """Return a phrase that names the playbooks which disagree on the content of `entry`, or ""."""
        if len({claim.stack for claim in entry.claims}) > 1:
            contents = contents_by_stack(entry, self.ledger.arguments)
            if len(set(contents.values())) > 1:
                return f"{' and '.join(sorted(contents))} last wrote different content to it"
        return ""

    async def _probe_once(self, connect: DirectAccess, claim: Claim, probes: _Probes) -> _Probe:
        """Like `_probe`, but a call that has several resources is repeated only once."""
        call = claim.module, claim.arguments
        if call not in probes:
            probes[call] = await self._probe(connect, claim)
        return probes[call]

    async def _probe(self, connect: DirectAccess, claim: Claim) -> _Probe:
        """Repeat the call of `claim` in check mode.

        Return its resources, or a string that says why that is impossible.
        """
        args = self.ledger.arguments(claim.arguments)
        if args is None:
            return SECRET
        remote, args = connect.again(claim.route, args, check_mode=True)
        try:
            finding = await examine(remote, claim.module, args, Terms())
        except AuthorError:
            return f"module {claim.module} not found; specify its directory with -M"
        if finding.result.get("failed"):  # its message may repeat arguments that the ledger keeps encrypted
            if str(finding.result.get("msg")).startswith("Local modifications exist"):
                return f"it has local modifications, so {claim.module} fails"
            return f"{claim.module} fails without its playbook"
        if finding.result.get("changed") and not any(resource.changes for resource in finding.resources):
            return _ONLY_A_PLAN  # such as the `archive` of git
        return {resource.id: resource for resource in reversed(finding.resources)}


def _calls_to_repeat(
    entry: LedgerEntry, calls: _RecordedCalls, deciding: Claim
) -> Iterator[tuple[Claim, ModuleOptions]]:
    """Yield the `calls` that manage more than the attributes of `entry` show, such as `file` with `recurse`."""
    exists = entry.attributes is not None
    for claim, args in calls:
        has_same_route = (claim.machine, claim.route) == (deciding.machine, deciding.route)
        is_undone_by_later_task = claim.present != exists
        if args is None or not has_same_route or is_undone_by_later_task:
            continue
        ignored = claim.lifecycle.get("ignore_changes")
        ignores_all = is_list(ignored) and "all" in ignored
        if not ignores_all and not traits_of(claim.module).is_observed(args):
            yield claim, args


def _may_change_without_drift(claim: Claim, args: ModuleOptions) -> bool:
    """Whether the repeated call may report a change that needs no repair: an ignored one, or a new time stamp."""
    return bool(claim.lifecycle.get("ignore_changes")) or args.get("state") == "touch" or "now" in args.values()


def _add_probe_result(key: Key, probe: _Probe, answer: MachineState) -> None:
    """Add to `answer` what a repeated call has found out about `key`, or why it has found out nothing."""
    if isinstance(probe, str):
        answer.unprobed[key] = probe
    elif key.id not in probe:
        answer.unprobed[key] = _NOT_REPORTED
    else:
        resource = probe[key.id]
        answer.observed[key] = resource.before
        if _needs_repair(resource):
            answer.unmet[key] = _WOULD_CHANGE


def _needs_repair(resource: Resource) -> bool:
    """Whether `resource` would change, and has no wanted value that moves by itself, as with `state: latest`."""
    return resource.changes and not resource.moving


def _without_unrequested(
    key: Key, observed: Attributes | None, calls: Sequence[Mapping[str, Any] | None]
) -> Mapping[str, Any] | None:
    """Drop the attributes that none of `calls` sets. The claims of an older release may watch them nevertheless."""
    readable = [args for args in calls if args is not None]
    if observed is None or key.kind not in ("user", "service") or len(readable) < len(calls):
        return observed
    unset = {name for name in kind_of(key.kind).on_request if all(args.get(name) is None for args in readable)}
    return {name: value for name, value in observed.items() if name not in unset}


def _repair_in(
    probe: Mapping[ResourceId, Resource],
    entry: LedgerEntry,
    claim: Claim,
    args: ModuleOptions,
    recorded: Collection[Key],
    *,
    decides: bool,
) -> str:
    """Describe what the repeated call of `claim` would change, or return "".

    Only the claim that `decides` has a say on the attributes of `entry`, since it may override the others.
    The resources in `recorded` are reported under their own entries.
    """
    resource = probe.get(entry.key.id)
    if resource is not None and _needs_repair(resource):
        keeps_attributes = resource.before == resource.after
        if decides or keeps_attributes:
            return "its task would change it, or files below it" if args.get("recurse") else _WOULD_CHANGE
    changing = [each for each in probe.values() if each.changes]
    is_reported_elsewhere = any(Key(entry.key.scope, *each.id) in recorded for each in changing if not each.implied)
    if not changing or is_reported_elsewhere:
        return ""
    first, *others = changing
    name = "a resource" if claim.secret or entry.is_hidden else " ".join(first.id)
    repair = f"its task would {first.change.value} {name}"
    return f"{repair} and {len(others)} more" if others else repair
