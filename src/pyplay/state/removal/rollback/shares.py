"""Divide a rollback by revision. Hosts may differ in their last good apply, as after one with `--limit`."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection
from typing import NamedTuple

from pyplay.language.playbook.action_table import traits_of
lazy from pyplay.ledger.kinds.run import RunRecord
lazy from pyplay.state.recording.api import Subject


class Share(NamedTuple):
    """The part of a rollback that the revision of `target` makes.

    Attributes:
        affected: The hosts that it changes.
        elsewhere: The affected hosts of the other shares.
        unaffected: The hosts that have nothing to revert.
        without_target: The affected hosts that have had no good apply.
        with_revision: The hosts whose own last good apply has the revision of `target`.
        free: The hosts and stable addresses of tasks that may change whatever they manage.
    """

    target: RunRecord
    affected: frozenset[str]
    elsewhere: frozenset[str]
    unaffected: frozenset[str]
    without_target: frozenset[str]
    with_revision: frozenset[str]
    free: Collection[tuple[str, str]]


def shares_of(subject: Subject, free: Collection[tuple[str, str]]) -> list[Share]:
    """Return the shares of the rollback of `subject`. There are none if no host has had a good apply before it."""
    changes = subject.changes(subject.hosts)
    targets = subject.targets(changes)
    newest = max(targets.values(), key=lambda run: run.name, default=subject.named)
    if newest is None:
        return []
    # The arguments of a `script` do not show that it was edited. If nothing else differs, any action may have.
    scripts = (each for each in changes.actions if traits_of(each.claims[0].action).name == "script")
    affected = subject.affected_hosts(changes, targets).union(host for host, _ in free)
    possibly_edited = scripts if affected else changes.actions
    affected.update(each.claims[0].host for each in possibly_edited)
    if subject.named and not affected:
        affected = subject.hosts
    runs = {run.revision: run for run in sorted((newest, *targets.values()), key=lambda run: run.name)}
    by_revision: defaultdict[str, set[str]] = defaultdict(set)
    in_order = dict.fromkeys([*(goal.claim.host for goal in changes.goals.values()), *sorted(affected)])
    for host in (host for host in in_order if host in affected):
        by_revision[targets.get(host, newest).revision].add(host)
    if not by_revision:  # there is still a share, which changes no host
        by_revision[newest.revision] = set()

    return [
        Share(
            target=runs[revision],
            affected=frozenset(hosts),
            elsewhere=frozenset(affected - hosts),
            unaffected=frozenset(subject.hosts - affected),
            without_target=frozenset(affected - targets.keys()),
            with_revision=frozenset(host for host, run in targets.items() if run.revision == revision),
            free=free,
        )
        for revision, hosts in by_revision.items()
    ]
