"""Read the current state of the resources that the ledger records, without a playbook and without changing them.

This detects drift, and finds out what an interrupted apply did. It runs in a worker (see `direct_calls`).

Most resources, such as files and packages, can be read by name, many in one call. For the others, the recorded module
call is repeated in check mode. A resource that cannot be read either way gets a reason, so that it is never reported as
unchanged.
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

    _Probes = dict[tuple[str, str], Mapping[ResourceId, Resource] | str]  # the outcomes of repeated calls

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
    direct = [claim for claim in entry.claims if not claim.implied and claim.module != DATA]
    return direct[-1] if any(stack in (None, claim.stack) for claim in direct) else None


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
            elif entry.is_named and not claim.unreadable:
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
        ledger = self.ledger
        for scope in self.scopes:
            if self.of_intents:
                announced = intents.read(ledger, ledger.document(INTENT, scope))
                pairs = [(each.entry, each.entry.claims[0]) for each in announced]
                # If root has an intent for a resource, no other user is asked about it.
                of_root = {entry.key for entry, claim in pairs if not claim.limited_user}
                pairs = [(entry, claim) for entry, claim in pairs if not (claim.limited_user and entry.key in of_root)]
            else:
                entries = filter(self._is_covered, ledger.entries(scope).values())
                pairs = [(entry, deciding_claim(entry, self.stack) or self._requirement(entry)) for entry in entries]
            yield from ((entry, claim) for entry, claim in pairs if claim and claim.machine == self.machine)

    def _requirement(self, entry: LedgerEntry) -> Claim | None:
        """Return the claim of a pip task that names no package, as with `requirements`."""
        unnamed = (
            each for each in entry.claims if short_name(each.module) == "pip" and each.implied and not each.along
        )
        return next((each for each in unnamed if self.stack in (None, each.stack)), None)

    def _is_covered(self, entry: LedgerEntry) -> bool:
        hosts = self.hosts
        return hosts is None or entry.key.scope in hosts or any(claim.host in hosts for claim in entry.claims)

    async def _observe(
        self, connect: DirectAccess, claims: Mapping[Key, Claim], probes: _Probes, answer: MachineState
    ) -> None:
        """Add the state of the resources of `claims`, which all have the same route, to `answer`."""
        route = next(iter(claims.values())).route
        seen, known = await connect.identify(route), self.ledger.document(MACHINE, self.machine).body
        answer.is_replaced |= not is_proven(known, seen)
        answer.unprobed |= {key: _OTHER_MACHINE for key in claims if not may_use(known, seen, key, claims[key])}
        claims = {key: claim for key, claim in claims.items() if key not in answer.unprobed}
        if local_keys := {key.id: key for key in claims if key.scope == self.machine}:
            found = (await examine(connect(route, check_mode=True), *observing_call(local_keys), Terms())).resources
            answer.observed |= {local_keys[each.id]: each.after for each in found if each.id in local_keys}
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
        """Look for what the tasks of `entry` would repair although its attributes are as they were applied."""
        key, deciding = entry.key, deciding_claim(entry, None)
        if deciding is None or key not in answer.observed or key in answer.unmet:
            return
        calls = [(each, self.ledger.arguments(each.arguments)) for each in entry.claims if not each.implied]
        if entry.attributes is not None:
            answer.observed[key] = _without_unrequested(key, answer.observed[key], [args for _, args in calls])
        if names := drifted_attributes(entry, own_attributes(answer.observed[key])):
            # Attributes may show more than a task manages, such as all lines that match, or the fstab line of a mount
            # that only has to be unmounted. The task then has the last word.
            module, args = short_name(deciding.module), self.ledger.arguments(deciding.arguments)
            is_line = names == ["content"] and key.kind == "part" and module == "lineinfile"
            # A call for recorded ids has no say: it never makes another resource in place of one that is gone.
            decides = (
                len(calls) == 1 and args is not None and IDS not in args and not traits_of(module).is_observed(args)
            )
            if is_line or decides:
                probe = await self._probe_once(connect, deciding, probes)
                if not isinstance(probe, str) and key.id in probe and not probe[key.id].changes:
                    answer.observed[key] = entry.attributes
            return
        if len({claim.stack for claim in entry.claims}) > 1:
            contents = contents_by_stack(entry, self.ledger.arguments)
            if len(set(contents.values())) > 1:
                answer.unprobed[key] = f"{' and '.join(sorted(contents))} last wrote different content to it"
        for claim, args in calls:
            ignored = claim.lifecycle.get("ignore_changes")
            if (
                args is None
                or (claim.machine, claim.route) != (deciding.machine, deciding.route)
                or claim.present != (entry.attributes is not None)  # a later task undoes this one
                or traits_of(claim.module).is_observed(args)
                or (is_list(ignored) and "all" in ignored)
            ):
                continue
            if isinstance(probe := await self._probe_once(connect, claim, probes), str):
                answer.unprobed[key] = probe
            elif repair := _repair_in(probe, entry, claim, args, answer.versions, decides=claim is deciding):
                # Such a call may report a change that needs no repair.
                if ignored or args.get("state") == "touch" or "now" in args.values():
                    answer.unprobed[key] = _ONLY_A_PLAN
                else:
                    answer.unmet[key] = repair

    async def _probe_once(
        self, connect: DirectAccess, claim: Claim, probes: _Probes
    ) -> Mapping[ResourceId, Resource] | str:
        call = claim.module, claim.arguments
        if call not in probes:
            probes[call] = await self._probe(connect, claim)
        return probes[call]

    async def _probe(self, connect: DirectAccess, claim: Claim) -> Mapping[ResourceId, Resource] | str:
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


def _add_probe_result(key: Key, probe: Mapping[ResourceId, Resource] | str, answer: MachineState) -> None:
    """Add to `answer` what a repeated call has found out about `key`, or why it has found out nothing."""
    resource = None if isinstance(probe, str) else probe.get(key.id)
    if resource is None:
        answer.unprobed[key] = probe if isinstance(probe, str) else _NOT_REPORTED
        return
    answer.observed[key] = resource.before
    if resource.changes and not resource.moving:
        answer.unmet[key] = _WOULD_CHANGE


def _without_unrequested(
    key: Key, observed: Attributes | None, calls: Sequence[Mapping[str, Any] | None]
) -> Mapping[str, Any] | None:
    """Drop the attributes that none of `calls` sets. The claims of an older release may watch them nevertheless."""
    known = [args for args in calls if args is not None]
    if observed is None or key.kind not in ("user", "service") or len(known) < len(calls):
        return observed
    unset = {name for name in kind_of(key.kind).on_request if all(args.get(name) is None for args in known)}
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
    own = probe.get(entry.key.id)
    if own is not None and own.changes and not own.moving and (decides or own.before == own.after):
        return "its task would change it, or files below it" if args.get("recurse") else _WOULD_CHANGE
    others = [each for each in probe.values() if each.changes]
    if not others or any(Key(entry.key.scope, *each.id) in recorded for each in others if not each.implied):
        return ""
    names = "a resource" if claim.secret or entry.is_hidden else " ".join(others[0].id)
    return f"its task would {others[0].change.value} {names}" + (f" and {len(others) - 1} more" if others[1:] else "")
