"""Decide what happens to a resource when tasks stop managing it. `retention` does that for a whole machine.

A task's claim on the resource then ends, and the resource gets a `Disposition`:

    REMOVE   pyplay has created it
    RESTORE  it was there before, and pyplay has changed it
    FORGET   it was found as it is, or cannot be reverted; the ledger marks it as left
    KEEP     something that stays needs it, as a file needs its directory
    RELEASE  another task still manages it, so only the claim goes

For an implied resource, such as a package's dependency, `Claim.along` lists the named resources that it came with. It
stays for as long as one of them stays.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import ModuleOptions
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.model import Claim, Key, LedgerEntry, Ownership
from pyplay.ledger.resources.kinds import KINDS, kind_of
from pyplay.ledger.resources.model import Attributes, ResourceId, resource_name
from pyplay.ledger.resources.undo import UndoRule
from pyplay.state.calls.protocol import IDS
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.removal.common.needs import needs_of, users_of
from pyplay.state.removal.common.services import is_ssh_server

type Rules = Callable[[LedgerEntry, Claim], UndoRule]

FORCE, WITH_DATA = "--force", "--with-data"


def other_claims(entry: LedgerEntry, claims: Iterable[Claim]) -> tuple[Claim, ...]:
    """Return the claims of `entry` that are not among `claims`. There may be thousands of both."""
    by_task: defaultdict[tuple[str, ...], list[Claim]] = defaultdict(list)
    for claim in claims:
        by_task[claim.claimant].append(claim)
    return tuple(claim for claim in entry.claims if claim not in by_task.get(claim.claimant, ()))


def own_disposition(
    entry: LedgerEntry, claims: Iterable[Claim], rules: Rules, *, with_data: bool, undone: LedgerEntry | None = None
) -> Removal:
    """Return the removal for a resource, assuming that nothing else needs it.

    For `pyplay undo`, `entry` has only the changes of one run, and `undone` is the ledger's own entry. The resource may
    then be restored to an earlier version.
    """
    # The first claim says how the resource is removed. It is the oldest of those that declare the resource as present.
    ordered = tuple(sorted(claims, key=lambda claim: (not claim.present, claim.order)))
    rule = rules(entry, ordered[0])
    # Only an undo may use `roll_back`, the options that install an earlier version.
    if undone is None:
        rule = replace(rule, roll_back={})
    undo_digests = (entry.kept,) if entry.kept else ()
    removal = Removal(
        entry=entry,
        claims=ordered,
        disposition=Disposition.FORGET,
        rule=rule,
        undo_digests=undo_digests,
        with_data=with_data,
    )
    if not entry.is_readable:
        return replace(
            removal, disposition=Disposition.KEEP, reason="its ledger entry is encrypted with another key", sealed=True
        )
    is_absent = not removal.claim.present or entry.attributes is None  # as after `state: absent`
    if is_absent and undone is None:
        return replace(removal, disposition=Disposition.RELEASE)
    was_created = undone is not None and undone.ownership is Ownership.OWNED
    if reason := _reason_to_forget(removal, was_created=was_created):
        return left_in_place(removal, reason, _options_to_remove(removal))
    if entry.ownership is Ownership.OWNED:
        return replace(removal, disposition=Disposition.REMOVE)
    return replace(removal, disposition=Disposition.RESTORE, former=entry.original)


def left_in_place(removal: Removal, reason: str, removable_with: tuple[str, ...] | None = None) -> Removal:
    """Return `removal` changed so that its resource stays on the host. `Removal` explains `removable_with`.

    Its entry is marked as left. The entry is dropped instead if the task has `destroy: false`, or if the resource is
    implied and pyplay has not created it.
    """
    is_side_effect = removal.is_implied and removal.entry.ownership is not Ownership.OWNED
    remains = not (removal.has_destroy_false or is_side_effect)
    forgotten = replace(removal, disposition=Disposition.FORGET, reason=reason, remains=remains)
    return forgotten.with_advice(removable_with=removable_with)


def _options_to_remove(removal: Removal) -> tuple[str, ...] | None:
    """Return the options with which `destroy --only` removes a resource that is left, or None to advise nothing."""
    # `lineinfile` with a `mode` manages its file, too. That is no reason to advise deleting /etc/sudoers.
    is_edited_file = removal.key.kind == "path" and traits_of(removal.claim.action).edits_file
    if is_edited_file or is_ssh_server(removal.key) or not can_be_forced(removal):
        return None
    if not removal.rule.data:  # `data` says that the resource may hold data, as a database does
        return (FORCE,)
    if removal.entry.ownership is Ownership.OWNED:
        return (WITH_DATA,)
    return (WITH_DATA, FORCE)


def can_be_forced(removal: Removal) -> bool:
    """Whether the resource can be removed without a record of how it was made. An archive or a `replace` cannot."""
    is_edit = removal.key.identity.partition("#")[2].startswith("edit:")
    return bool(removal.rule.remove) and removal.key.kind != "archive" and not is_edit


def forced(removal: Removal) -> Removal:
    """Return `removal` as `--force` changes it: it removes the resource if possible, even one that existed before."""
    if not removal.stops_managing or not can_be_forced(removal):
        return removal
    if removal.rule.data and not removal.with_data:
        return removal
    undo_digests = removal.undo_digests if removal.disposition is Disposition.REMOVE else ()
    return replace(
        removal,
        disposition=Disposition.REMOVE,
        force=True,
        former=None,
        undo_digests=undo_digests,
        reason="",
        remains=False,
    )


def as_existing(removal: Removal) -> Removal:
    """Return `removal` changed so that it removes a resource that existed before, unless that has changed since."""
    return replace(removal, disposition=Disposition.REMOVE, existing=True, former=None, reason="", remains=False)


def unless_superseded(removal: Removal, states: Mapping[ResourceId, Attributes | None]) -> Removal:
    """Return `removal`, changed so that it does nothing if a task of the same apply removes what it needs.

    For example, a line cannot be reverted once a task has replaced its file with a link. The same goes for a path whose
    directory is replaced, and for a removal that runs as a user whom a task deletes. `states` has the attributes with
    which the tasks leave their resources, or None for those that they delete.
    """
    if not removal.changes or removal.returns:  # `returns`: an undo restores a resource that was removed
        return removal
    for user in users_of(removal.claim.route):
        if user in states and states[user] is None:
            return left_in_place(replace(removal, former=None), "a task removes the user who would have to revert it")
    if file_type := _replaced_container(removal, states):
        reason = f"another task replaces its {file_type}"
        return replace(removal, disposition=Disposition.FORGET, reason=reason, former=None, gone=True)
    return removal


def _replaced_container(removal: Removal, states: Mapping[ResourceId, Attributes | None]) -> str:
    """Return "file" or "directory" if a task gives another type to a path that contains the resource, or else ""."""
    file = removal.key.id.file
    paths = needs_of(removal.key.id, ()) if file.startswith("/") else ()  # its file, and all directories above
    for path in (each for each in paths if each.kind == "path"):
        expected = "file" if path.identity == file else "directory"
        # The resource's own path must be a file only for a line or a block. An ACL may as well be on a directory.
        is_container = path.identity != file or kind_of(removal.key.kind).is_part
        if is_container and (states.get(path) or {}).get("type", expected) != expected:
            return expected
    return ""


def _reason_to_forget(removal: Removal, *, was_created: bool) -> str:
    """Return why the resource must be left on the host, or "". `was_created` says that some run has created it."""
    entry = removal.entry
    rule = removal.rule
    claim = removal.claim
    owned = entry.ownership is Ownership.OWNED
    # `rule.restore` is True if pyplay restores the resource with its own code. Otherwise it lists the attributes that
    # the module can restore, which works only while the resource exists.
    can_restore = rule.roll_back or rule.restore is True or (rule.restore and entry.attributes is not None)
    is_restorable = can_restore and entry.original is not None
    reasons = {  # each reason with its condition; the first that applies is returned
        "its task has `destroy: false`": removal.has_destroy_false,
        f"it is removed only together with its {rule.only_with}": rule.only_with and not owned,
        "pyplay did not create or change it": entry.ownership is Ownership.OBSERVED,
        "no task declared it": all(ended.implied and not ended.along for ended in removal.claims),
        f"cannot be undone: {claim.module} does not support removal": owned and not rule.remove,
        "cannot be undone: it may have existed before pyplay changed it": not (owned or was_created or is_restorable),
        f"cannot be undone: {claim.module} does not support reverting changes": not (owned or is_restorable),
        "it may contain data (use --with-data to remove it)": owned and rule.data and not removal.with_data,
    }
    return next((reason for reason, applies in reasons.items() if applies), "")


def describe(entry: LedgerEntry) -> str:
    """Return a resource's name for messages, such as `package nginx`."""
    return resource_name(entry.key.kind, entry.label)


def keeps_change(removal: Removal) -> bool:
    """Whether `removal` keeps a change that is still on the host."""
    return removal.disposition is Disposition.KEEP and not removal.gone


def waiting_for(cause: Removal) -> str:
    """Return the reason for a removal that is not made because the removal `cause` has failed."""
    return f"blocked by the failure of {describe(cause.entry)}"


def keep_for(removal: Removal, dependent: ResourceId, stack: str, reason: str) -> Removal:
    """Return `removal` changed so that its resource is kept, because the resource `dependent` needs it.

    The resource gets a new claim in `stack`, or in its present stack if that is "". The claim is tied to `dependent`
    through `Claim.along`, so it ends when `dependent` is removed.
    """
    tied_claim = replace(removal.claim, stack=stack or removal.claim.stack, along=(dependent,))
    return replace(removal, disposition=Disposition.KEEP, reason=reason, new_claim=tied_claim)


def keeps_its_dependencies(removal: Removal) -> bool:
    """Whether `removal` leaves its resource on the host, and what that resource needs must stay there, too.

    A file can do without its owner's account, but a server refuses to drop the owner of a database.
    """
    is_built_in_kind = removal.key.kind in KINDS  # a file is, and a database is not
    return removal.has_destroy_false or (removal.remains and not is_built_in_kind)


def keep_needed(removals: dict[Key, Removal], staying: list[LedgerEntry]) -> None:
    """Change `removals` in place to keep all that the entries in `staying` need or imply. This empties `staying`."""
    implied_by: defaultdict[object, list[Key]] = defaultdict(list)
    for key, removal in removals.items():
        for source in removal.claim.along:
            implied_by[key.scope, source].append(key)
    while staying:
        dependent = staying.pop()
        needs = [Key(dependent.key.scope, *need) for need in needs_of(dependent.key.id, dependent.needs)]
        if target := dependent.link_target:  # the link `current` keeps the files of the release that it points to
            needs += (key for key in removals if target in needs_of(key.id, ()))
        for key in (*needs, *implied_by[dependent.key.scope, dependent.key.id]):
            if key in removals and removals[key].disposition is Disposition.REMOVE:
                removals[key] = replace(
                    removals[key], disposition=Disposition.KEEP, reason=f"{describe(dependent)} needs it"
                )
                staying.append(removals[key].entry)


def lost_as_a_whole(removal: Removal, arguments: ModuleOptions) -> str:
    """Return what removing the resource loses, even if an undo repeats its call with `arguments`, or ""."""
    if removal.rule.data:
        return "its data is lost"
    # `IDS` marks a cloud resource, which gets a new id when it is created again.
    return "its id and contents are lost" if IDS in arguments else ""
