"""Keep a resource that is removed for one host, but that another host shares.

`aliases` has the rule for two names of one machine, and `replicated` the rule for the nodes of a cluster.
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from pyplay.ledger.machines import aliases
from pyplay.ledger.model import Claim
from pyplay.ledger.store.sql import Ledger
from pyplay.state.plan.model.removals import Removal
from pyplay.state.plan.model.steps import Plan
from pyplay.state.removal.common.aliases import keep_shared
from pyplay.state.removal.common.replicated import Replicas
from pyplay.state.removal.common.suggested_commands import removal_command
lazy from pyplay.run.project import Project
lazy from pyplay.state.removal.common.batches import Schedule
lazy from pyplay.state.removal.common.undo_rules import UndoRules
lazy from pyplay.state.removal.execute.host_selection import HostSelection


class SharedResources:
    """Changes removals so that they keep what other hosts still need."""

    def __init__(self, project: Project, ledger: Ledger, hosts: HostSelection, rules: UndoRules) -> None:
        self._project = project
        self._ledger = ledger
        self._hosts = hosts
        self._rules = rules

    def keep_aliased(
        self,
        removals: Sequence[Removal],
        plan: Plan | None = None,
        new_machines: Mapping[str, Any] | None = None,
    ) -> Sequence[Removal]:
        """Return `removals`, changed so that resources which are still in use under another host name are kept.

        Two inventory names may refer to the same machine, so a resource may be an orphan under one name and still be
        claimed under the other. `new_machines` are the machine records that the plan has collected, in addition to
        those in the ledger.
        """
        if not removals:
            return removals
        machines = {**self._hosts.machines, **(new_machines or {})}
        for names in sorted(aliases(machines), key=sorted):
            removals = keep_shared(removals, names, self._ledger.entries, plan)
        return removals

    def keep_replicated(
        self, removals: Sequence[Removal], schedule: Callable[[], Schedule], plan: Plan | None = None
    ) -> Sequence[Removal]:
        """Return `removals`, changed so that resources which other hosts may need are kept, unless `--only` names them.

        `schedule` returns the plays with all their hosts.
        """
        replicated = {removal.key for removal in removals if removal.changes and self._rules.is_replicated(removal)}
        if not replicated:
            return removals
        plays = schedule() if self._project.options.limit else None

        def outside_limit(claim: Claim) -> list[str]:
            if plays is None:
                return []
            hosts = plays.rollout_at(claim.address).hosts or self._project.inventory.hosts
            return [host for host in hosts if host not in self._hosts.selected]

        replicas = Replicas(self._ledger, removals, plan, outside_limit)
        if self._project.request.only:  # the preview still warns
            return [
                each.with_advice(evidence=replicas.reason(each)) if each.key in replicated else each
                for each in removals
            ]
        return replicas.keeping(replicated, lambda entry: removal_command(self._project.request, [entry]))
