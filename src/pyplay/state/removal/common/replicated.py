"""Keep the resources that a server may replicate, such as database accounts, while another host may still need them.

The ledger records an account under the host whose task has created it. But in a cluster, dropping it there drops it on
every node. pyplay cannot tell a cluster from independent servers, so a real leftover needs `destroy --only`.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Sequence
from functools import cached_property

from pyplay.base.dataclass import replace
from pyplay.language.playbook.addresses import stable_address
from pyplay.ledger.model import CONTROLLER, Claim, Key, LedgerEntry
from pyplay.ledger.resources.model import Change, ResourceId
from pyplay.ledger.store.sql import Ledger
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.plan.model.reports import key_of
from pyplay.state.plan.model.steps import Plan
from pyplay.state.removal.common.dispositions import keep_needed, other_claims


class Replicas:
    """Finds who else needs the resources of `removals`. A prune passes its `plan`.

    `outside_limit` returns the hosts of a claim's play that `--limit` excludes.
    """

    def __init__(
        self,
        ledger: Ledger,
        removals: Sequence[Removal],
        plan: Plan | None,
        outside_limit: Callable[[Claim], Sequence[str]],
    ) -> None:
        self._ledger = ledger
        self._removals = removals
        self._plan = plan
        self._outside_limit = outside_limit

    def keeping(self, replicated: Collection[Key], command: Callable[[LedgerEntry], str]) -> list[Removal]:
        """Return the removals, changed to keep the `replicated` resources that other hosts may need.

        `command` returns the command line with which the user can remove such a resource anyway.
        """
        by_key = {removal.key: removal for removal in self._removals}
        kept: list[LedgerEntry] = []
        for removal in self._removals:
            if removal.key in replicated and (reason := self.reason(removal)):
                keeping = replace(removal, disposition=Disposition.KEEP, reason=reason)
                by_key[removal.key] = keeping.with_advice(command=command(removal.entry))
                kept.append(removal.entry)
        keep_needed(by_key, kept)
        return list(by_key.values())

    def reason(self, removal: Removal) -> str:
        """Return why other hosts may need the resource of `removal`, or ""."""
        claim = removal.claim
        address = stable_address(claim.address)
        risk = "if the resource is replicated, removing it here would remove it there too"
        declaring = self._declaring.get(removal.key.id, {})
        if host := next((host for key, host in declaring.items() if key != removal.key), ""):
            return f"a task on {host} still declares this resource; {risk}"
        if host := self._undecided.get(address):
            return f"the task may still declare this resource on {host}; {risk}"
        # A task that runs on one host only, as on a cluster's primary, would run on another host without this one.
        runs_on_one_host = self._hosts_by_task[claim.stack, address] <= {claim.host}
        if runs_on_one_host and (others := self._outside_limit(claim)):
            shared = "the task may have created this resource for all hosts of the play"
            return f"{shared}, but --limit excludes {others[0]}; {risk}"
        return ""

    @cached_property
    def _entries(self) -> list[LedgerEntry]:
        """The entries of all scopes that are of the same kinds as the removals."""
        kinds = {removal.key.kind for removal in self._removals}
        entries = (entry for scope in self._ledger.scopes() for entry in self._ledger.entries(scope).values())
        return [entry for entry in entries if entry.key.kind in kinds]

    @cached_property
    def _declaring(self) -> dict[ResourceId, dict[Key, str]]:
        """By kind and name, the resources that a task still declares as present, and where that task runs."""
        declaring: defaultdict[ResourceId, dict[Key, str]] = defaultdict(dict)
        for host, host_plan in planned_hosts(self._plan) if self._plan else ():
            for step in host_plan.steps:
                # `preview` has the resources that an undecided step would change if it ran now.
                for resource in (*step.resources, *step.outlook.preview):
                    if resource.change is not Change.READ and resource.after is not None:
                        declaring[resource.id][key_of(host, step, resource)] = _where_it_runs(host, step.scope)
        ending = {removal.key: removal.claims for removal in self._removals}
        for entry in self._entries:
            for claim in other_claims(entry, ending.get(entry.key, ())):
                if claim.present and not claim.implied:
                    declaring[entry.key.id].setdefault(entry.key, _where_it_runs(claim.host, claim.machine))
        return declaring

    @cached_property
    def _undecided(self) -> dict[str, str]:
        """A host for each task that the plan could not decide there, by the task's stable address."""
        hosts = planned_hosts(self._plan) if self._plan else ()
        return {stable_address(step.address): host for host, each in hosts for step in each.steps if step.is_uncertain}

    @cached_property
    def _hosts_by_task(self) -> defaultdict[tuple[str, str], set[str]]:
        hosts: defaultdict[tuple[str, str], set[str]] = defaultdict(set)
        for claim in (claim for entry in self._entries for claim in entry.claims):
            hosts[claim.stack, stable_address(claim.address)].add(claim.host)
        return hosts


def _where_it_runs(host: str, machine: str) -> str:
    """Return the name for where a task of `host` runs: its delegate, unless that is the controller."""
    return host if machine in ("", CONTROLLER) else machine
