"""Record which actions an apply ran and where, so that a plan can name those that are dropped or move to another host.

`step_signatures` has only digests, which cannot name a task that is gone. So the ledger also has:

- In each host's record, the `Action`s of its last successful apply.
- For the stack, the host of each action that has always run on a single one, such as a cluster's bootstrap. That is
  kept while later applies skip the action.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence

from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import stable_address
from pyplay.ledger.kinds.action_hosts import ACTION_HOSTS, HostsByAddress
from pyplay.ledger.kinds.host_record import Action, Edit, HostRecord, edit_records, records_by_host
from pyplay.ledger.store.sql import Ledger
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.reports import action_digest
from pyplay.state.plan.model.steps import Plan, Step, Verdict
from pyplay.state.plan.model.traits import restarts


def is_action(step: Step) -> bool:
    """Whether `step` is an action: it manages no resource, like a command or a wait, and is not a handler."""
    traits = traits_of(step.action)
    if step.keywords.handler or traits.name == "tempfile":
        return False
    has_reliable_verdict = step.settled or step.verdict not in (Verdict.UNDECIDED, Verdict.NONE)
    if has_reliable_verdict:
        return step.verdict is Verdict.ACTION
    # Otherwise the module decides. A third-party module counts as an action if it has reported no resources.
    is_undescribed = traits.is_third_party and not (step.managed or step.outlook.preview)
    return traits.runs_command or traits.waits or is_undescribed or restarts(step.arguments or {})


class AppliedActions:
    """The actions that `ledger` has for `stack`. `mask` hides the secrets in a text. The methods raise LedgerError."""

    def __init__(self, ledger: Ledger, stack: str, mask: Callable[[str], str]) -> None:
        self._ledger = ledger
        self._stack = stack
        self._mask = mask
        self._by_step: dict[int, Action] = {}  # by the id of the step; hosts share most of them

    def by_host(self) -> dict[str, Sequence[Action]]:
        """Return the actions of each host's last successful apply."""
        records = records_by_host(self._ledger, self._stack)
        return {host: record.actions for host, record in records.items() if record.actions}

    def single_hosts(self) -> Mapping[str, str]:
        """Return, by address, the host on which each action last ran, or "" if an apply has run it on several hosts."""
        return ACTION_HOSTS.read(self._ledger, self._stack)

    def address_of(self, address: str) -> str:
        """Return a task's `address` in the form that the ledger has."""
        return self._mask(stable_address(address))

    def actions_of(self, steps: Iterable[Step]) -> list[Action]:
        """Return one `Action` for each task and delegate among `steps`."""
        actions: dict[tuple[str, str], Action] = {}
        for step in steps:
            if id(step) not in self._by_step:
                self._by_step[id(step)] = self._action_of(step)
            action = self._by_step[id(step)]
            actions.setdefault((action.address, action.delegate), action)
        return list(actions.values())

    def _action_of(self, step: Step) -> Action:
        arguments = step.arguments or step.shown.arguments or {}
        return Action(
            address=self.address_of(step.address),
            name=self._mask(step.name),
            delegate=self._mask(step.delegate),
            digest=action_digest(step, self._ledger.codec),
            is_one_time="creates" in arguments or "removes" in arguments,
        )

    def record(
        self,
        plan: Plan,
        succeeded: Collection[str],
        has_run: Callable[[str, Step], bool],
        *,
        has_all_tasks: bool,
        has_all_hosts: bool,
        together_with: Iterable[Edit] = (),
    ) -> None:
        """Record the actions that the apply of `plan` ran, `together_with` other edits of the hosts' records.

        `has_all_tasks` is false under an option such as `--tags`, and `has_all_hosts` under `--limit`. What such an
        apply has omitted stays as it is recorded.
        """
        ran = {
            name: self.actions_of(step for step in host.steps if is_action(step) and has_run(name, step))
            for name, host in planned_hosts(plan)
        }

        def with_actions(record: HostRecord) -> HostRecord:
            addresses = {action.address for action in ran[record.host]}
            omitted = [] if has_all_tasks else [each for each in record.actions if each.address not in addresses]
            return record._replace(actions=(*omitted, *ran[record.host]))

        edit_records(self._ledger, self._stack, Edit(succeeded, with_actions), *together_with)
        self._record_single_hosts(ran, may_move=has_all_hosts)

    def _record_single_hosts(self, ran: Mapping[str, list[Action]], *, may_move: bool) -> None:
        """Record where each action `ran`. Only with `may_move` does a new host replace the recorded one."""
        locations = defaultdict[str, set[str]](set)
        for host, actions in ran.items():
            for action in actions:
                locations[action.address].add(action.delegate or host)

        def with_locations(stored: HostsByAddress) -> HostsByAddress:
            recorded = dict(stored)
            for address, hosts in locations.items():
                if len(hosts) > 1:
                    recorded[address] = ""
                elif address not in recorded or (recorded[address] and may_move):
                    recorded[address] = min(hosts)
            return recorded

        if locations:
            ACTION_HOSTS.edit(self._ledger, self._stack, with_locations)
