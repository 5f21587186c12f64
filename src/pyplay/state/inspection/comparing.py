"""Compare an entry with what has been read on its host. If the user accepts the drift, update the entry.

An entry is compared with its reading. One without a reading is compared with what its tasks declare (see `replayer`).

Some things cannot be read by name, such as the effect of `exclusive: true`. For those, the host has repeated the task's
recorded call in check mode. The resource is called unmet if that call would change something. If it was already unmet
when the apply ended (`Reading.is_unmet`), that is no sign of drift.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import NamedTuple

from pyplay.base.dataclass import replace
from pyplay.ledger.claims import own_attributes
from pyplay.ledger.drift import EXISTS, changed_since_apply, conflict_of_stacks, groups_of
from pyplay.ledger.model import LedgerEntry, Ownership, Transaction, Unreadable
from pyplay.ledger.readings import (
    Manifest,
    Reading,
    changed_files,
    expected_state,
    manifest_of,
    store_manifest,
    unread_paths,
)
from pyplay.ledger.resources.model import Attributes
from pyplay.ledger.store.sql import Ledger
from pyplay.report.shown import join_names
from pyplay.state.inspection.differences import Difference, Override
from pyplay.state.inspection.prober import SECRET, NotProbed
from pyplay.state.inspection.trees import top_of
lazy from pyplay.state.inspection.machine_state import MachineState


class Comparison(NamedTuple):
    """How a resource differs from its entry.

    Attributes:
        observed: Its attributes on the host.
        names: Those that have drifted.
        reason: What has drifted besides them, such as the files of a tree.
        not_probed: Why it could not be compared in full.
        note: A change that is not drift, but may matter.
        is_gone: Whether nothing is left of it. For an archive or a checkout, its files decide that.
    """

    observed: Attributes | None = None
    names: tuple[str, ...] = ()
    reason: str = ""
    not_probed: NotProbed | None = None
    note: str = ""
    is_gone: bool = False

    @property
    def has_drifted(self) -> bool:
        """Whether something that a task manages has changed."""
        return bool(self.names or self.reason)


def compare(ledger: Ledger, entry: LedgerEntry, answer: MachineState) -> Comparison:
    """Compare `entry` with what `answer` says about its resource."""
    key = entry.key
    reading = Reading.of(entry)
    not_probed = answer.unprobed.get(key)
    # `is_unmet` is also set if the repeated call already failed when the apply ended. Failing to probe the resource now
    # therefore does not make the drift check incomplete (`missed`).
    if not_probed and reading.is_unmet:
        not_probed = not_probed._replace(missed=False)
    if entry.version != answer.versions[key]:
        return Comparison(not_probed=not_probed or NotProbed("the ledger entry was updated during the check"))
    if key not in answer.observed:
        return Comparison(not_probed=not_probed)
    observed = own_attributes(answer.observed[key])
    names = tuple(changed_since_apply(entry, observed))
    if not entry.reading:
        reason = _reason_without_reading(ledger, entry, answer, has_names=bool(names))
    elif names:
        reason = ""  # the drifted attributes say enough
    else:
        reason = _reason_with_reading(ledger, entry, reading, answer)
    is_gone = observed is None
    # The top of a tree still exists, so compare its files. An archive or checkout is gone if none of them is left.
    if key in answer.trees and observed is not None and EXISTS not in names:
        manifest = manifest_of(entry, ledger.content) or {}
        states = answer.trees[key].states
        is_gone = key.kind != "path" and not any(states.values())
        if changed := changed_files(manifest, states):
            reason = f"changed files: {_names_below(entry, changed) or 'some files'}"
        if unread := unread_paths(manifest, states):
            not_probed = NotProbed(f"{_names_below(entry, unread) or 'some files'} cannot be read")
    note = "" if "groups" in names else _added_groups(entry, observed)
    if key.kind == "sysctl" and not names and _is_not_in_effect(observed or {}):
        note = "the running kernel's value differs from the file; check that the file is read at boot"
    if entry.reading and not note:  # if two stacks declare it differently, the other one's next apply will change it
        note = conflict_of_stacks(entry, ledger.arguments)
    return Comparison(observed, names, reason, not_probed or _unread_attributes(entry, observed), note, is_gone)


def _is_not_in_effect(parameter: Attributes) -> bool:
    """Whether the kernel's `live` value of a sysctl `parameter` differs from the value in its file."""
    return "live" in parameter and str(parameter["live"]).split() != str(parameter.get("value")).split()


def _new_differences(ledger: Ledger, entry: LedgerEntry, answer: MachineState) -> list[Difference]:
    """Return how the files of `entry` differ from what its tasks declare, except where `override` allows that."""
    override = Override(entry.override, ledger.codec)
    return [difference for difference in answer.differences.get(entry.key, ()) if not override.has(difference)]


def _reason_with_reading(ledger: Ledger, entry: LedgerEntry, reading: Reading, answer: MachineState) -> str:
    """Return what the repeated calls of `entry` would change now, and would not have after the apply, or ""."""
    if not reading.is_unmet and (reason := answer.unmet.get(entry.key, "")):
        return reason
    new_differences = _new_differences(ledger, entry, answer)
    if not new_differences:
        return ""
    files = _names_below(entry, (difference.file for difference in new_differences))
    return f"the task would change {files or 'some files'}"


def _reason_without_reading(ledger: Ledger, entry: LedgerEntry, answer: MachineState, *, has_names: bool) -> str:
    """Return what the repeated calls of `entry` would change, or "". `has_names` says that attributes have drifted."""
    new_differences = _new_differences(ledger, entry, answer)
    # `entry.accepted` says that the user has accepted drift, and `override` lists the accepted differences. An older
    # pyplay stored no such list, so if there is none, every difference counts as accepted.
    is_accepted = entry.accepted and not (new_differences and entry.override)
    would_change = entry.key in answer.unmet and not is_accepted
    if not has_names and not would_change:
        return ""
    if files := _names_below(entry, (difference.file for difference in new_differences)):
        return f"the task would change {files}"
    return "" if has_names else answer.unmet[entry.key]


def _names_below(entry: LedgerEntry, paths: Iterable[str]) -> str:
    """Return the names of those `paths` that lie below `entry`, or "" if they may be secret."""
    if entry.is_hidden or any(claim.secret for claim in entry.claims):
        return ""
    top = top_of(entry.key).rstrip("/") + "/"
    names = sorted({path.removeprefix(top) for path in paths if path.startswith(top)})
    return join_names(names) if names else ""


def _unread_attributes(entry: LedgerEntry, observed: Attributes | None) -> NotProbed | None:
    """Return why a managed attribute of `entry` could not be compared, or None if all could."""
    expected = expected_state(entry) or {}
    watched = {name for claim in entry.claims for name in claim.watched if name in expected}
    if any(isinstance(expected[name], Unreadable) for name in watched):
        return SECRET
    if "content" in watched and observed and observed.get("type") == "file" and "content" not in observed:
        was_readable = bool(entry.reading and expected["content"])
        return NotProbed("its content cannot be read", missed=was_readable)
    return None


def _added_groups(entry: LedgerEntry, observed: Attributes | None) -> str:
    """Return a note on the groups that a user has joined since the apply. They may grant unintended rights."""
    expected = expected_state(entry) or {}
    if entry.key.kind != "user" or not entry.reading or "groups" not in expected or "groups" in entry.secret:
        return ""
    added = sorted(groups_of(observed or {}) - groups_of(expected))
    return f"the user was added to {join_names(added)}, which no task declares" if added else ""


def with_drift_accepted(
    ledger: Ledger, entry: LedgerEntry, answer: MachineState, comparison: Comparison, transaction: Transaction
) -> LedgerEntry:
    """Return `entry` updated to the state in `answer`. A new manifest is added to `transaction`.

    The entry has two states, and both take the drifted values. Its attributes say how the last task left the resource,
    and its reading how the whole apply left it. The next drift check compares with the reading.
    """
    observed = comparison.observed
    names = comparison.names
    override = Override.text(ledger.codec, answer.differences.get(entry.key, ()))
    if not entry.reading:
        return replace(_with_attributes(entry, observed, names), override=override)
    old = Reading.of(entry)
    expected = expected_state(entry)
    accepted = _with_attributes(entry, observed, names) if names else replace(entry, accepted=True)
    state = observed
    if observed is not None and expected is not None and not {EXISTS, "type"}.intersection(names):
        state = {**expected, **{name: observed[name] for name in names}}
    reading = Reading.between(accepted.attributes, state)
    # `is_altered` says that the apply itself changed files of the tree after their task, which is still so.
    reading = reading._replace(is_altered=old.is_altered, is_unmet=old.is_unmet or entry.key in answer.unmet)
    tree = answer.trees.get(entry.key)
    if tree is not None:
        manifest: Manifest = {}
        for path, earlier in (manifest_of(entry, ledger.content) or {}).items():
            now = tree.states.get(path, earlier)
            if now is not None:  # a file that is gone leaves the manifest
                # None marks an attribute that is not compared, and it stays so.
                manifest[path] = [None if was is None else value for was, value in zip(earlier, now, strict=True)]
        reading = reading._replace(manifest=store_manifest(ledger.codec, manifest, transaction))
    return replace(accepted, reading=reading.text, override=override)


def _with_attributes(entry: LedgerEntry, observed: Attributes | None, names: Collection[str]) -> LedgerEntry:
    """Return `entry` with the `observed` values of the drifted attributes `names`, marked as accepted.

    If someone else has created the resource again, pyplay no longer owns it, and its undo data is dropped.
    """
    if observed is not None and entry.attributes is not None and not {EXISTS, "type"}.intersection(names):
        observed = {**entry.attributes, **{name: observed[name] for name in names}}
    elif observed is not None and entry.ownership is Ownership.OWNED:  # the resource was recreated by someone else
        entry = replace(entry, ownership=Ownership.OBSERVED, kept="")
    return replace(entry, attributes=observed, accepted=True)
