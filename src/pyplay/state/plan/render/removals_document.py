"""Convert removals to the JSON that users see, without secrets. See `docs/reference/plan-format.md`.

A removal comes from the ledger, and its task may be deleted. The run may thus never have read its secrets, and cannot
mask them by value. So whatever the ledger marks as secret is omitted, too.
"""

import json
import shlex
from collections import Counter, defaultdict
from collections.abc import Callable, Container, Iterable, Mapping, Sequence

from pyplay.ledger.model import Unreadable
from pyplay.ledger.shown import attributes_of
from pyplay.report.shown import join_names
from pyplay.state.plan.model.removals import IS_PUBLIC, NO_LONGER_EXISTS, Disposition, Orphans, Removal
from pyplay.state.plan.render.access_lines import public_lines
from pyplay.state.plan.render.private_files import counted
lazy from pyplay.history.pending_work import PendingWork
lazy from pyplay.state.plan.model.schema import (
    Hide,
    OrphanGroup,
    OrphansDocument,
    PendingKindName,
    PendingWorkDocument,
    RemovalAttribute,
    RemovalDocument,
)

_SHOWN = tuple(disposition for disposition in Disposition if disposition is not Disposition.RELEASE)
_HIDDEN = "(secret)"
_OTHER_KEY = (
    "Some resources were recorded with another key. Use that key (PYPLAY_KEY) to revert them.",
    "If the key is lost, run `pyplay ledger adopt-key` and apply again; pyplay can then remove what it created.",
    "To stop managing a resource, run `pyplay ledger forget`.",
)


def orphans_document(
    orphans: Orphans, hide: Hide, diff_text: Callable[..., str], clear_text: Container[str], *, shows_private: bool
) -> OrphansDocument:
    """Return the document of `orphans`. Machines with the same removals form one group. `hide` masks secrets.

    `diff_text` turns a result's `diff` into a unified diff. Without `shows_private`, that of a private file is counted.
    """
    shown = [removal for removal in orphans.removals if _is_shown(removal)]
    items_by_scope: defaultdict[str, list[RemovalDocument]] = defaultdict(list)
    removals_by_scope: defaultdict[str, list[Removal]] = defaultdict(list)
    for removal in shown:
        item = removal_document(removal, hide)
        if orphans.defers_handlers and "handlers" in item:
            item["handlers_pending"] = item.pop("handlers")
        _add_diff(item, removal, hide, diff_text, clear_text, shows_private=shows_private)
        items_by_scope[removal.key.scope].append(item)
        removals_by_scope[removal.key.scope].append(removal)
    alike: defaultdict[str, list[str]] = defaultdict(list)  # the scopes whose removals look the same, by that JSON
    for scope, items in items_by_scope.items():
        alike[json.dumps(items)].append(scope)
    groups: list[OrphanGroup] = []
    for scopes in alike.values():
        items = items_by_scope[scopes[0]]
        if orphans.prunes and orphans.forget_command:  # these commands name the scopes, so they come after the grouping
            for item, removal in zip(items, removals_by_scope[scopes[0]], strict=True):
                _add_commands(item, orphans, removal, scopes, hide)
        groups.append({"hosts": [hide(scope) for scope in scopes], "removals": items})
    notes = list(orphans.notes)
    if any(removal.sealed for removal in shown):
        notes += _OTHER_KEY
    counts = Counter(removal.disposition for removal in shown)
    document: OrphansDocument = {
        "prunes": orphans.prunes,
        "totals": {disposition.value: counts[disposition] for disposition in _SHOWN},
        "groups": groups,
        "notes": hide(notes),
    }
    if orphans.existing_command and any(removal.remains and removal.advice.existing_name for removal in shown):
        document["existing_command"] = hide(orphans.existing_command)
    if orphans.left_access:
        document["left_access"] = hide([*orphans.left_access])
        document["access_advice"] = hide([*orphans.access_advice])
    return document


def _add_diff(
    item: RemovalDocument,
    removal: Removal,
    hide: Hide,
    diff_text: Callable[..., str],
    clear_text: Container[str],
    *,
    shows_private: bool,
) -> None:
    """Add to `item` how `removal` changes its file. If the resource is a line that remains, name it by its text."""
    if not removal.probe.diff:
        return
    # The lines around a part of a file may be another task's secret.
    context = {} if removal.key.kind == "path" else {"context": 0}
    diff = diff_text(hide(dict(removal.probe.diff)), **context)
    is_shown = shows_private or removal.probe.diff.get(IS_PUBLIC)
    public = public_lines([removal.key.id], clear_text)
    if removal.changes or not removal.remains:
        item["diff"] = diff if is_shown else counted(diff, public)
        return
    line = _only_removed_line(diff)
    if shown_line := line if is_shown else public.shown(line):
        item["label"] = f"'{shown_line}' in {hide(removal.key.id.file)}"


def _only_removed_line(diff: str) -> str:
    """Return the line that the unified `diff` removes, or "" unless that is exactly one."""
    _headers, _, hunks = diff.partition("@@")
    removed = [line[1:].strip() for line in hunks.split("\n") if line.startswith("-")]
    return removed[0] if len(removed) == 1 else ""


def pending_work_document(pending: Mapping[str, Sequence[PendingWork]]) -> list[PendingWorkDocument]:
    """Return the document of the `pending` work, which is by host. Hosts with the same work are named together."""
    hosts: defaultdict[tuple[PendingKindName, str], dict[str, None]] = defaultdict(dict)
    for host, of_host in pending.items():
        for work in of_host:
            hosts[work.kind.value, work.text][str(host)] = None
    return [{"kind": kind, "text": text, "hosts": list(names)} for (kind, text), names in hosts.items()]


def _add_commands(item: RemovalDocument, orphans: Orphans, removal: Removal, scopes: Iterable[str], hide: Hide) -> None:
    """Add to `item` the commands that forget and remove the resource of `removal` in `scopes`, if it stays or fails."""
    if removal.changes or not (removal.remains or removal.probe.is_refused):
        return
    keys = [shlex.quote(removal.entry.shown._replace(scope=scope).pattern) for scope in scopes]
    item["forget_command"] = hide(" ".join((orphans.forget_command, *keys)))
    if removal.remains and removal.advice.removable_with is not None:
        words = [orphans.destroy_command, *removal.advice.removable_with]
        for key in keys:
            words += ["--only", key]
        item["command"] = hide(" ".join(words))


def _is_shown(removal: Removal) -> bool:
    """Whether users see the removal.

    It is hidden if it only drops claims, or only moves an implied resource to another task's claim.
    """
    return removal.disposition in _SHOWN and not (removal.new_claim is not None and removal.claim.along)


def _links_of(removal: Removal) -> str:
    names = [
        link.shown + " (if it still points here by then)" * link.may_move
        for link in removal.own_links
        if removal.changes
    ]
    return f"together with the link{'s' if names[1:] else ''} {join_names(names)}" if names else ""


def removal_document(removal: Removal, hide: Hide) -> RemovalDocument:
    """Return the document of one removal. Actions appear only by name, since their arguments may be secret."""
    entry = removal.entry
    claim = removal.claim
    is_absent = removal.returns and entry.attributes is None  # an undo brings back a resource that was removed
    is_restored = removal.disposition is Disposition.RESTORE and not is_absent
    document: RemovalDocument = {
        "kind": entry.key.kind,
        "id": hide(entry.shown.identity),
        "fate": removal.disposition.value,
        "reason": hide("; ".join(filter(None, (removal.reason, _links_of(removal))))),
        "task": hide(claim.shown_name),
        "implied": removal.is_implied,
        "attributes": _restored_attributes(removal, hide) if is_restored else [],
        "before_destroy": [hide(action["name"]) for action in removal.before],
        "after_destroy": [hide(action["name"]) for action in removal.after],
    }
    if entry.key.kind == "sudoers_rule" and removal.disposition is Disposition.REMOVE:  # its module gives no diff
        rule = (attributes_of(entry, entry.attributes) or {}).items()
        document["attributes"] = [{"name": name, "before": hide(value), "after": None} for name, value in rule if value]
    if entry.label != entry.shown.identity:
        document["label"] = hide(entry.label)
    if removal.advice.evidence:  # for a resource that stays, it may quote the name of the task
        document["evidence"] = _HIDDEN if claim.secret and not removal.changes else hide(removal.advice.evidence)
    if removal.advice.cause and removal.stops_managing and not removal.gone:
        document["cause"] = hide(removal.advice.cause)
    if removal.remains and removal.disposition is Disposition.FORGET:
        document["remains"] = True
        if removal.advice.declared_by:
            document["declared_by"] = hide(removal.advice.declared_by)
            document["prune_existing"] = hide(removal.advice.existing_name)
    if removal.gone and removal.reason == NO_LONGER_EXISTS:
        document["gone"] = True
    if removal.advice.is_old:
        document["old"] = True
    if removal.existing and removal.changes:
        document["existing"] = True
    if removal.loss and removal.changes:
        document["loss"] = hide(removal.loss)
    if removal.probe.contents and removal.changes:
        document["with_contents"] = True
    if removal.probe.may_lock_out and removal.changes:
        document["may_lock_out"] = True
    if is_absent:
        document["returns"] = True
    if removal.advice.command:
        document["command"] = hide(removal.advice.command)
    notified = list(dict.fromkeys(name for _host, _play, name in removal.notifications.handlers))
    if running := [name for name in notified if name not in removal.notifications.pending]:
        document["handlers"] = hide(running)
    if removal.notifications.pending:
        document["handlers_pending"] = hide(list(removal.notifications.pending))
    if removal.rolling_play:
        document["in_batch"] = True
    if removal.notifications.unnotified:
        document["handlers_not_run"] = hide(list(removal.notifications.unnotified))
    return document


def _restored_attributes(removal: Removal, hide: Hide) -> list[RemovalAttribute]:
    """Describe the attributes that are restored. Secret ones appear only by name."""
    current = removal.entry.attributes or {}
    former = removal.former or {}
    secret = {"content", "password", *removal.entry.secret}
    return [
        {
            "name": name,
            "before": None if name in secret else hide(current.get(name)),
            "after": None if name in secret else hide(value),
        }
        for name, value in former.items()
        if current.get(name) != value and not isinstance(value, Unreadable)
    ]
