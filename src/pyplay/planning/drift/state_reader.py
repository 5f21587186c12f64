"""Read the current state of the resources that the ledger records, without a playbook and without changing them.

This detects drift, and finds out what an interrupted apply did. It runs in a worker (see `direct_calls`).

Most resources, such as files and packages, can be read by name, many in one call. For the others, the recorded module
call is repeated in check mode. A resource that cannot be read either way gets a reason, so that it is never reported as
unchanged.

Such a repeated call is a *probe*. A claim holds the task's module call, and its *route*: how it connected, and as which
user. A claim is *implied* if its task did not name the resource, as with the dependency of a package.
The last task's claim is the *deciding* one.
"""

from __future__ import annotations

import json
from collections import defaultdict
from dataclasses import field
from typing import TYPE_CHECKING, Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import BecomeError
from pyplay.base.source.prefixes import short_name
from pyplay.language.playbook.action_table import DATA, traits_of
from pyplay.ledger import intents
from pyplay.ledger.claims import own_attributes
from pyplay.ledger.codec import dumps
from pyplay.ledger.documents import INTENT, MACHINE
from pyplay.ledger.drift import EXISTS, NO_DIFF, contents_by_stack, drifted_attributes, is_put_back
from pyplay.ledger.machines import is_proven, may_use
from pyplay.ledger.resources.kept import PLACE
from pyplay.ledger.resources.kinds import kind_of
from pyplay.planning.calls.examine import Terms, examine, place_of
from pyplay.planning.calls.protocol import IDS, observing_call
from pyplay.planning.drift.differences import ATTRIBUTES, CONTENT, FILES, Difference, Override
from pyplay.planning.drift.file_texts import MAX_BYTES, applied_text, diff_with_host
from pyplay.planning.drift.prober import (
    ONLY_A_PLAN,
    SECRET,
    WOULD_CHANGE,
    NotProbed,
    Prober,
    calls_to_repeat,
    may_change_without_drift,
    needs_repair,
    repair_in,
)

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Mapping, Sequence

    from pyplay.ledger.model import Claim, Key, LedgerEntry
    from pyplay.ledger.resources.model import Attributes, ResourceId
    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.calls.direct_mode import DirectAccess
    from pyplay.planning.drift.prober import Probe


_REVERSED = "it is no longer as a later command has left it"
_OTHER_MACHINE = NotProbed("another machine has reported it")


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
        differences: How resources differ from their entries, including their overrides.
        versions: The version of each ledger entry when it was read.
        diffs: The unmasked diffs of the edited files whose recorded text the ledger has.
    """

    machine: str
    is_replaced: bool = False
    observed: dict[Key, Attributes | None] = field(default_factory=dict["Key", "Mapping[str, Any] | None"])
    unmet: dict[Key, str] = field(default_factory=dict["Key", str])
    unprobed: dict[Key, NotProbed] = field(default_factory=dict["Key", NotProbed])
    differences: dict[Key, set[Difference]] = field(default_factory=dict["Key", set[Difference]])
    versions: dict[Key, int] = field(default_factory=dict["Key", int])
    diffs: dict[Key, dict[str, Any]] = field(default_factory=dict["Key", dict[str, Any]])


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
    With `max_diff_size`, which is that setting, edited files are read, too. An apply reads only the resources that it
    may have `overridden` (see `planning.record.overrides`).
    """

    ledger: Ledger
    machine: str
    scopes: Sequence[str]
    stack: str | None = None
    hosts: Collection[str] | None = None
    of_intents: bool = False
    max_diff_size: int | None = None
    overridden: Collection[Key] = ()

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
                answer.unprobed[entry.key] = ONLY_A_PLAN
            elif entry.is_named and not claim.unreadable:  # neither is encrypted with another key
                by_route[dumps(claim.route)][entry.key] = claim
                entries[entry.key] = entry
            else:
                answer.unprobed[entry.key] = SECRET
        for claims in by_route.values():
            try:
                prober = Prober(self.ledger, connect)
                asked = await self._observe(connect, claims, prober, answer)
                if self.of_intents:
                    continue
                for key in asked:
                    # If one task removes lines that another adds again, their presence is no drift.
                    if is_put_back(entries[key], answer.observed.get(key), entries, self.ledger.arguments):
                        answer.observed[key] = None
                        continue
                    await self._repeat_calls(entries[key], prober, answer)
                    if entries[key].attributes is None and claims[key].present:  # it went with its directory
                        answer.unmet.pop(key, None)
                    if self.overridden or entries[key].override or key in answer.unmet or kind_of(key.kind).is_tree:
                        await self._compare_override(entries[key], claims[key], prober, answer)
            except BecomeError as error:
                if not error.no_such_user:
                    raise
                answer.unprobed |= dict.fromkeys(claims, NotProbed(str(error)))
        if self.max_diff_size is not None and not answer.is_replaced:
            await self._add_diffs(connect, entries, answer)
        return answer

    async def _compare_override(
        self, entry: LedgerEntry, deciding: Claim, prober: Prober, answer: MachineState
    ) -> None:
        """Add to `answer` how `entry` differs from its host. If its apply has left it just so, that is no drift."""
        key = entry.key
        calls = [(claim, self.ledger.arguments(claim.arguments)) for claim in entry.claims if not claim.implied]
        repeated = calls_to_repeat(entry, calls, deciding)
        differences = {each for claim, _ in repeated for each in await prober.differences(claim)}
        found = own_attributes(answer.observed.get(key, entry.attributes))
        names = set(drifted_attributes(entry, found))
        if differences and kind_of(key.kind).is_tree:
            names -= {EXISTS, "content", "modified"}  # these only sum up its files
        if names and kind_of(key.kind).is_part and key.id.file.startswith("/"):  # a later task reports the whole file
            differences.add(Difference.of(key.id.file, CONTENT, await prober.file(deciding, key.id.file)))
            names &= set(kind_of(key.kind).in_kernel)
        differences.update(_own_difference(key, name, found) for name in names)
        answer.differences[key] = differences
        override = Override(entry.override, self.ledger.codec)
        is_as_left = all(map(override.has, differences)) and override.is_intact(differences)
        if is_as_left and differences:
            answer.observed[key] = entry.attributes
            answer.unmet.pop(key, None)
            answer.unprobed.pop(key, None)
        elif entry.override and not is_as_left and key not in answer.unprobed:
            answer.unmet[key] = WOULD_CHANGE if override.is_intact(differences) else _REVERSED

    async def _add_diffs(self, connect: DirectAccess, entries: Mapping[Key, LedgerEntry], answer: MachineState) -> None:
        """Add to `answer` how the files among `entries` have been edited."""
        files = (key for key in answer.observed if key.kind == "path" and key.scope == self.machine)
        edited = [key for key in files if "content" in drifted_attributes(entries[key], answer.observed[key])]
        if not edited:
            return
        recorded = self.ledger.entries(self.machine).values()  # a line of the file may belong to another stack
        private = {name.file for each in recorded if NO_DIFF in each.secret for name in (each.key.id, *each.needs)}
        limit, room = self.max_diff_size or MAX_BYTES, MAX_BYTES
        for key in sorted(edited):
            entry, claim = entries[key], deciding_claim(entries[key], None)
            if room <= 0 or claim is None or entry.is_hidden or key.identity in private:
                continue
            if (applied := applied_text(self.ledger, entry)) is not None:
                remote, digest = connect(claim.route, check_mode=True), (answer.observed[key] or {})["content"]
                diff = answer.diffs[key] = await diff_with_host(remote, key.identity, applied, digest, limit)
                room -= len(diff.get("after", ""))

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
        for entry in filter(self._is_selected, self.ledger.entries(scope).values()):
            if claim := deciding_claim(entry, self.stack) or self._requirements_claim(entry):
                yield entry, claim

    def _requirements_claim(self, entry: LedgerEntry) -> Claim | None:
        """Return the claim of a pip task that names no package, as with `requirements`."""
        for claim in entry.claims:
            names_nothing = claim.implied and not claim.along  # `along` has what the task did name
            if short_name(claim.module) == "pip" and names_nothing and self.stack in (None, claim.stack):
                return claim
        return None

    def _is_selected(self, entry: LedgerEntry) -> bool:
        if self.overridden:
            return entry.key in self.overridden
        hosts = self.hosts
        return hosts is None or entry.key.scope in hosts or any(claim.host in hosts for claim in entry.claims)

    async def _observe(
        self, connect: DirectAccess, claims: Mapping[Key, Claim], prober: Prober, answer: MachineState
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
        if local_keys := {self._read_as(key, claims[key]): key for key in claims if key.scope == self.machine}:
            finding = await examine(connect(route, check_mode=True), *observing_call(local_keys), Terms())
            answer.observed |= {local_keys[each.id]: each.after for each in finding.resources if each.id in local_keys}
        # The rest, such as those in a cloud, need their own modules.
        for key, claim in claims.items():
            if key not in answer.observed:
                _add_probe_result(key, await prober.probe(claim), answer)
                is_absent = key in answer.observed and answer.observed[key] is None
                if is_absent and await self._was_made_elsewhere(connect, key, claim):
                    del answer.observed[key]
                    answer.unprobed[key] = NotProbed("it was made in another account or region")
        return claims

    def _read_as(self, key: Key, claim: Claim) -> ResourceId:
        """Return the name by which the host is asked for a resource.

        rpm answers for the intents of dnf, since a repeated call omits the dependencies that are installed by now.
        """
        is_from_dnf = key.kind == "package" and short_name(claim.module) in ("dnf", "dnf5")
        return key.id._replace(kind="rpm") if self.of_intents and is_from_dnf else key.id

    async def _was_made_elsewhere(self, connect: DirectAccess, key: Key, claim: Claim) -> bool:
        """Whether the call of `claim` now leads to another part of its cloud than when it made the resource."""
        entry, args = self.ledger.find([key]).get(key), self.ledger.arguments(claim.arguments)
        if entry is None or args is None or IDS not in args:
            return False
        made_in = json.loads(self.ledger.content(entry.kept) or "{}").get(PLACE)
        remote, args = connect.again(claim.route, args, check_mode=True)
        return bool(made_in) and await place_of(remote, claim.module, args) != made_in

    async def _repeat_calls(self, entry: LedgerEntry, prober: Prober, answer: MachineState) -> None:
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
                probe = await prober.probe(deciding)
                if not isinstance(probe, NotProbed) and key.id in probe and not probe[key.id].changes:
                    answer.observed[key] = entry.attributes
            return

        # The attributes are as they were applied, but a task may still find something to repair.
        if conflict := self._conflict_of_stacks(entry):
            answer.unprobed[key] = NotProbed(conflict, missed=False)
        for claim, args in calls_to_repeat(entry, calls, deciding):
            probe = await prober.probe(claim)
            if isinstance(probe, NotProbed):
                answer.unprobed[key] = probe._replace(missed=False)  # its attributes have been compared
                continue
            rewrites = any(each.aspect == CONTENT for each in await prober.differences(claim))
            if repair := repair_in(probe, entry, claim, args, answer.versions, decides=claim is deciding or rewrites):
                if may_change_without_drift(claim, args):
                    answer.unprobed[key] = ONLY_A_PLAN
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


def _own_difference(key: Key, name: str, found: Attributes | None) -> Difference:
    """Return the difference for the attribute `name` of a resource that was `found` so."""
    if key.kind == "path":
        return Difference.of(key.identity, ATTRIBUTES if name in ("owner", "group", "mode") else CONTENT, found)
    value = found and (found if name == EXISTS else found[name])
    return Difference(key.id.file, FILES if key.kind == "acl" else CONTENT, dumps([name, value]))


def _add_probe_result(key: Key, probe: Probe | NotProbed, answer: MachineState) -> None:
    """Add to `answer` what a repeated call has found out about `key`, or why it has found out nothing."""
    if isinstance(probe, NotProbed):
        answer.unprobed[key] = probe
    elif key.id not in probe:
        answer.unprobed[key] = NotProbed("its module does not report it", missed=False)
    else:
        resource = probe[key.id]
        answer.observed[key] = resource.before
        if needs_repair(resource):
            answer.unmet[key] = WOULD_CHANGE


def _without_unrequested(
    key: Key, observed: Attributes | None, calls: Sequence[Mapping[str, Any] | None]
) -> Mapping[str, Any] | None:
    """Drop the attributes that none of `calls` sets. The claims of an older release may watch them nevertheless."""
    readable = [args for args in calls if args is not None]
    if observed is None or key.kind not in ("user", "service") or len(readable) < len(calls):
        return observed
    unset = {name for name in kind_of(key.kind).on_request if all(args.get(name) is None for args in readable)}
    return {name: value for name, value in observed.items() if name not in unset}
