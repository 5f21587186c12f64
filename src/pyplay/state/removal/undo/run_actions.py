"""Collect the actions of a run: the tasks, such as `command`, whose effect pyplay cannot undo.

An undo lists them, and keeps the changes that they may need.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence

from pyplay.base.dataclass import replace
from pyplay.base.source.prefixes import short_name
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.model import ACTION, ChangeRecord, Claim, Key, LedgerEntry
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.removal.common.needs import needs_of
lazy from pyplay.state.removal.undo.undo_blockers import RunFacts


class RunActions:
    """The actions of one run, one for each task. What they may need is noted in `facts`, for `undo_blockers`."""

    def __init__(self, facts: RunFacts) -> None:
        self._facts = facts
        self._by_scope: defaultdict[str, dict[tuple[str, ...], Removal]] = defaultdict(dict)  # then by task

    def in_scope(self, scope: str) -> list[Removal]:
        """Return the actions of a scope, as removals that keep everything as it is."""
        return list(self._by_scope[scope].values())

    def add(self, action: LedgerEntry, earlier: Mapping[Key, Sequence[ChangeRecord]]) -> None:
        """Note `action`, and which of the `earlier` changes it may need: those at or below a path that it names.

        For example, `command: register /etc/app.key` is not undone, so the key must stay. But a command that reports no
        change may only test a file. Of the paths that it names, only the directories that this run has made then count.
        """
        removal = _removal_for_action(action)
        tasks = self._by_scope[action.key.scope]
        is_reported = has_reported_change(removal)
        if is_reported or removal.claim.claimant not in tasks:  # keep one per task, preferably one with a change
            tasks[removal.claim.claimant] = removal
        is_command = traits_of(removal.claim.action).runs_command
        if is_command and is_reported:
            self._facts.before_command.update(earlier)
        named = set(action.needs)  # the paths that its task names
        if not named or not (is_reported or is_command):
            return
        if not is_reported:
            named &= {key.id for key, records in earlier.items() if _has_made_directory(records[0])}
            if not named:
                return
        for key in earlier:
            if key.id in named or not named.isdisjoint(needs_of(key.id, ())):
                self._facts.named_by_actions[key] = action

    def add_restart(self, scope: str, claim: Claim) -> None:
        """Note that the service of `claim` needs a restart after the undo, as if a task of the run had restarted it."""
        key = Key(scope, ACTION, short_name(claim.action))
        attributes = {"reported": True, "restarts": True}
        self.add(LedgerEntry(key=key, attributes=attributes, claims=(claim,)), {})


def has_reported_change(action: Removal) -> bool:
    """Whether the task of `action` has said that it has changed something."""
    return bool((action.entry.attributes or {}).get("reported"))


def _removal_for_action(action: LedgerEntry) -> Removal:
    """Return the removal that names `action`, and says why it is not undone."""
    removal = Removal(entry=action, claims=action.claims, disposition=Disposition.KEEP)
    if not has_reported_change(removal):
        return replace(removal, reason="any other changes that this task made are not undone")
    if (action.attributes or {}).get("restarts"):
        reason = "the service still runs with the changes that were undone; restart it"
    else:
        reason = "cannot be undone: pyplay does not know what the task changed"
    notified = f"; the task notified {', '.join(removal.claim.notify)}" if removal.claim.notify else ""
    return replace(removal, reason=reason + notified)


def _has_made_directory(record: ChangeRecord) -> bool:
    return record.before is None and (record.entry.attributes or {}).get("type") == "directory"
