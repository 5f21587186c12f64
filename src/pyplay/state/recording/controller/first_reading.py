"""Before an apply, read the resources that its tasks will not check, such as the files of a skipped task.

For example, a task writes `app.conf` only on the first install, and a command edits that file in every apply. The
command's edit is the apply's own change, and not drift. A manual edit before the apply must remain drift. Only a
reading from before the apply tells the two apart.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.claims import own_attributes
from pyplay.ledger.drift import EXISTS, changed_since_apply
from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.ledger.prefetch import each_scope
from pyplay.ledger.readings import Reading, changed_files, manifest_of, unread_paths
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.selection import Entries
from pyplay.ledger.store.sql import Ledger
from pyplay.run.project import Project
from pyplay.state.calls.direct_calls import call_hosts
from pyplay.state.inspection.machine_state import MachineState
from pyplay.state.inspection.readers import apply_readers
from pyplay.state.inspection.state_reader import Request
from pyplay.state.plan.model.reports import claimant_of, key_of
from pyplay.state.plan.model.steps import Plan, Step, Verdict
from pyplay.state.recording.controller.new_readings import Intact


def read_unchecked(project: Project, ledger: Ledger, stack: str, plan: Plan) -> dict[Key, Intact]:
    """Return what has not drifted of each resource that `plan` may change without checking it.

    A resource that cannot be read is omitted, so that any change of it counts as drift.
    """
    # By machine on which the plan may change files: the pairs of inventory host and login user of those steps.
    logins: defaultdict[str, set[tuple[str, object]]] = defaultdict(set)
    for host, host_plan in plan.hosts.items():
        for step in filter(may_change_files, host_plan.steps):
            logins[step.scope or host].add((host, step.route.get("ansible_user")))
    answers = read_claims(project, ledger, unchecked_claims(ledger, stack, plan, logins) if logins else ())
    return {entry.key: _intact_part(ledger, entry, answer) for entry, _, answer in answers}


def read_claims(
    project: Project, ledger: Ledger, claims: Iterable[tuple[LedgerEntry, Claim]]
) -> Iterator[tuple[LedgerEntry, Claim, MachineState]]:
    """Read the resources of `claims` by name. Yield those that could be read, with the answers of their machines."""
    requests: defaultdict[str, dict[Key, Request]] = defaultdict(dict)
    for entry, claim in claims:
        requests[claim.machine][entry.key] = Request(entry, claim)
    readers = apply_readers(ledger, {name: [*own.values()] for name, own in requests.items()}, probes=False)
    answers = {}
    with suppress(AuthorError):  # the plan or the apply itself reports what is wrong
        answers = call_hosts(project, ledger, readers) if readers else {}
    for machine, answer in answers.items():
        if isinstance(answer, MachineState) and not answer.is_replaced:
            for key, request in requests[machine].items():
                if key in answer.observed:
                    yield request.entry, request.claim, answer


def unchecked_claims(
    ledger: Ledger, stack: str, plan: Plan, logins: Mapping[str, Collection[tuple[str, object]]]
) -> Iterator[tuple[LedgerEntry, Claim]]:
    """Yield the claims of `stack` whose resources no step of `plan` is certain to check.

    `logins` has, by machine, the pairs of host and login user with which the plan connects to it. A claim with another
    login is omitted, because that login may no longer work.
    """
    steps = [(host, step) for host, host_plan in plan.hosts.items() for step in host_plan.steps]
    # The resources that the plan checks, by key and claimant. The value packs the names of a tree's files, or is "".
    listings = {
        (key_of(host, step, resource), claimant_of(stack, host, step)): resource.listing
        for host, step in steps
        if step.verdict in (Verdict.NONE, Verdict.CHANGE)
        for resource in step.managed
    }
    for machine, view in each_scope(ledger, logins, Entries.NAMED):
        own_logins = logins[machine]
        for entry in view.named_entries(machine).values():
            if not (entry.reading and entry.is_readable):  # no earlier reading to compare with, or cannot be decrypted
                continue
            for claim in entry.claims:
                is_task = not (claim.implied or claim.handler)
                is_reachable = claim.machine == machine and (claim.host, claim.route.get("ansible_user")) in own_logins
                listing = listings.get((entry.key, claim.claimant))
                # A tree with a manifest is also unchecked if its step lists no files, as with an `unarchive` whose
                # `creates` exists.
                is_unchecked = listing is None or (not listing and Reading.of(entry).manifest)
                if claim.stack == stack and is_task and is_reachable and is_unchecked:
                    yield entry, claim


def may_change_files(step: Step) -> bool:
    """Whether `step` may change something. A command may, whatever its `changed_when` says."""
    if step.verdict is Verdict.READ:
        return traits_of(step.action).runs_command
    return step.verdict is not Verdict.NONE and traits_of(step.action).contacts_host


def _intact_part(ledger: Ledger, entry: LedgerEntry, answer: MachineState) -> Intact:
    """Return the attributes and files of `entry` that have not drifted, according to `answer`."""
    drifted = changed_since_apply(entry, own_attributes(answer.observed[entry.key]))
    is_missing = answer.observed[entry.key] is None and kind_of(entry.key.kind).is_container
    if EXISTS in drifted:
        return Intact(is_missing=is_missing)
    attributes = {name for claim in entry.claims for name in claim.watched}.difference(drifted)
    files = set[str]()
    if tree := answer.trees.get(entry.key):
        stored = manifest_of(entry, ledger.content)
        manifest = stored or {}
        files = set(manifest).difference(changed_files(manifest, tree.states), unread_paths(manifest, tree.states))
        unpacked = manifest.keys() - {entry.key.id.file}
        # An archive is missing if all its `unpacked` files are. If the manifest lists none, the archive counts as
        # missing only if an apply deleted them (`is_altered`), and not if they could never be read.
        if entry.key.kind == "archive" and stored is not None and (unpacked or Reading.of(entry).is_altered):
            is_missing = all(path in tree.states and tree.states[path] is None for path in unpacked)
    return Intact(frozenset(attributes), frozenset(files), is_whole=not drifted, is_missing=is_missing)
