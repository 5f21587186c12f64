"""Probe the removals of a prune or destroy, with extra checks for resources that existed before the first apply.

Such a resource is deleted only if `--prune-existing` names it, which sets `Removal.existing`. If the name is a role, a
task or a pattern instead of the resource's exact key, it is in `Removal.matched_by`. The host then also checks whether
a package ships the resource, or pyplay's login needs it.
"""

from collections.abc import Sequence

from pyplay.base.dataclass import replace
from pyplay.base.state import is_before
from pyplay.ledger.kinds.run import read_runs
from pyplay.ledger.model import Key
from pyplay.ledger.readings import FILE_ATTRIBUTES, manifest_of
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.store.sql import Ledger
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.removal.common.dispositions import as_existing, left_in_place
from pyplay.state.removal.common.existing import with_existing_name
from pyplay.state.removal.execute.changed_secrets import with_changed_secrets
from pyplay.state.removal.execute.probing import probe
lazy from pyplay.state.removal.execute.links import Links
lazy from pyplay.state.removal.execute.remover import Remover


def probe_orphans(remover: Remover, removals: Sequence[Removal], links: Links, *, diff: bool) -> list[Removal]:
    """Like `probe`. A resource that existed before stays if its host shows that it is not safe to delete.

    So does one whose earlier text has a secret that has changed since.
    """
    removals = _with_unpacked_contents(remover.ledger, removals)
    probed = probe(remover, without_own_text(remover.ledger, removals), diff=diff, links=links)
    refused = {each.key for each in probed if _is_needed_to_log_in(each)}
    # If the host refuses to delete a path that pyplay has changed, restore it instead.
    refused |= {each.key for each in probed if _is_refused(each) and _was_changed(each)}
    if refused:  # probe all again, since the other removals may depend on the ones that now stay
        removals = [_without_deleting(each) if each.key in refused else each for each in removals]
        probed = probe(remover, without_own_text(remover.ledger, removals), diff=diff, links=links)
    if with_secret := with_changed_secrets(remover, probed):
        reason = "its earlier text may hold a secret that has changed since, so it is not restored"
        removals = [_without_restoring(each, reason) if each.key in with_secret else each for each in removals]
        probed = probe(remover, without_own_text(remover.ledger, removals), diff=diff, links=links)
    return _with_probed_advice(remover, probed)


def _with_unpacked_contents(ledger: Ledger, removals: Sequence[Removal]) -> list[Removal]:
    """Return `removals`, with `unpacked` set for each path that a newer archive among them has overwritten.

    For example, app-1.tar creates `app.conf`, and app-2.tar overwrites it. An archive reports only the files that it
    creates, so the entry of `app.conf` still has the content from app-1.tar. `unpacked` gets that from app-2.tar.
    """
    archives = [each.entry for each in removals if each.key.kind == "archive" and each.stops_managing]
    unpacked: dict[Key, tuple[str, str]] = {}  # by path, the run of the newest archive, and the file's content in it
    for archive in sorted(archives, key=lambda entry: entry.run):
        has_accepted_drift = archive.accepted
        manifest = None if has_accepted_drift else manifest_of(archive, ledger.content)
        for path, state in (manifest or {}).items():
            content = state[FILE_ATTRIBUTES.index("content")] or ""
            unpacked[archive.key._replace(kind="path", identity=path)] = archive.run, content
    result: list[Removal] = []
    for removal in removals:
        run, content = unpacked.get(removal.key, ("", ""))
        is_overwritten = removal.disposition is Disposition.REMOVE and is_before(removal.entry.run, run)
        result.append(replace(removal, unpacked=content) if is_overwritten else removal)
    return result


def _with_probed_advice(remover: Remover, removals: Sequence[Removal]) -> list[Removal]:
    """Return `removals`, without the advice to use `--prune-existing` where following it would fail.

    Each piece of advice is tried in check mode, as if the user had passed the advised name. For a line or block whose
    text is not secret, the trial also supplies a diff, so that the user sees what would be removed.
    """
    advised = (each for each in removals if each.advice.existing_name and each.machine not in remover.hosts.unreachable)
    trials = [replace(as_existing(each), matched_by=each.advice.existing_name) for each in advised]
    lines = [each for each in trials if _shows_line(each)]
    others = [each for each in trials if not _shows_line(each)]
    tried = {each.key: each for each in (*probe(remover, lines, diff=True), *probe(remover, others))}
    result: list[Removal] = []
    for removal in removals:
        trial = tried.get(removal.key)
        if trial is None:
            result.append(removal)
        else:
            name = "" if _is_needed_to_log_in(trial) or _is_refused(trial) else trial.matched_by
            diff = trial.probe.diff if kind_of(removal.key.kind).is_part else None
            result.append(with_existing_name(removal, name).with_probe(diff=diff))
    return result


def without_own_text(ledger: Ledger, removals: Sequence[Removal]) -> list[Removal]:
    """Return `removals`, changed so that none restores an old text of the playbook, such as a rotated password.

    Up to release 0.9, pyplay could save a text that the playbook had written as the file's original. The runs of those
    releases have no `revision`. A text is the playbook's own if their change records show that a task declared it.
    """
    former_texts: dict[Key, object] = {}  # the contents that the removals would restore
    for removal in removals:
        text = (removal.former or {}).get("content")
        if removal.changes and text and text != (removal.entry.attributes or {}).get("content"):
            former_texts[removal.key] = text
    old_runs = [run for run in read_runs(ledger) if not run.revision] if former_texts else []
    own: set[Key] = set()
    for entry in (change.previous for run in old_runs for change in ledger.changes(run.name)):
        if entry and entry.key in former_texts and not entry.accepted:  # accepted drift is not the playbook's text
            is_declared = any(claim.present and "content" in claim.watched for claim in entry.claims)
            if is_declared and (entry.attributes or {}).get("content") == former_texts[entry.key]:
                own.add(entry.key)
    reason = "its earlier text was the playbook's own, so it is not restored"
    return [_without_restoring(each, reason) if each.key in own else each for each in removals]


def _without_restoring(removal: Removal, reason: str) -> Removal:
    return left_in_place(replace(removal, former=None, undo_digests=()), reason)


def _was_changed(removal: Removal) -> bool:
    """Whether pyplay has changed a path, and has saved what it was before."""
    return removal.key.kind == "path" and bool(removal.entry.original and removal.undo_digests)


def _shows_line(removal: Removal) -> bool:
    return removal.key.kind == "part" and removal.entry.may_show_text


def _is_refused(removal: Removal) -> bool:
    """Whether the host keeps a resource that existed before, for example because a package ships it."""
    return removal.existing and removal.remains


def _is_needed_to_log_in(removal: Removal) -> bool:
    """Whether pyplay's login may need a resource that the user has not named by its exact key."""
    return bool(removal.matched_by) and removal.probe.may_lock_out


def _without_deleting(removal: Removal) -> Removal:
    """Return `removal` changed so that its resource stays. A path that pyplay has changed is restored as usual."""
    removal = replace(removal, existing=False, matched_by="", force=False)
    if _was_changed(removal):
        return replace(removal, disposition=Disposition.RESTORE, former=removal.entry.original)
    return left_in_place(removal, "pyplay's login may need it, so only its exact key removes it")
