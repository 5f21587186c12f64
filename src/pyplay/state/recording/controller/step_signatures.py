"""Record the actions and undecided steps of each host's last successful apply, so that a plan can tell what is new.

A step is known by its signature, a digest of all that decides what it does (see `predict.worker.signatures`).
Its arguments may be secret, so `HostRecord.steps` has only a keyed digest of that.
"""

from collections.abc import Callable, Collection, Iterable, Mapping
from functools import cached_property
from typing import Any

from pyplay.ledger.kinds.host_record import Edit, HostRecord, StepDigests, records_by_host
from pyplay.ledger.machines import is_other_machine
from pyplay.ledger.store.sql import Ledger
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.steps import Plan, Step

_IDENTITY: tuple[str, ...] = ("id", "host_key")  # the names of the values in `StepDigests.machine`


class StepSignatures:
    """The steps that `ledger` has for the hosts of `stack`."""

    def __init__(self, ledger: Ledger, stack: str) -> None:
        self._ledger = ledger
        self._stack = stack
        self.codec = ledger.codec
        self._digests: dict[str, str] = {}  # by signature; hosts share most of them

    @cached_property
    def _records(self) -> Mapping[str, HostRecord]:
        return records_by_host(self._ledger, self._stack)

    @cached_property
    def _by_host(self) -> Mapping[str, StepDigests]:
        return {host: record.steps for host, record in self._records.items() if record.steps}

    def reversals(self, host: str) -> tuple[str, ...]:
        """Return the digests of the changes that the last apply on `host` made and then reversed (see `reversals`)."""
        return self._records[host].reversals if host in self._records else ()

    def _of(self, host: str) -> StepDigests:
        return self._by_host.get(host, StepDigests())

    @property
    def is_empty(self) -> bool:
        """Whether no step is recorded for any host."""
        return not self._by_host

    def position(self, host: str, step: Step) -> int | None:
        """Return the position of `step` among those that the last apply on `host` has run, if it is one of them."""
        ran = self._of(host).ran
        digest = self._digest_of(step)
        return ran.index(digest) if digest in ran else None

    def was_repeated(self, host: str, step: Step) -> bool:
        """Whether the last two applies on `host` both ran `step`."""
        return self._digest_of(step) in self._of(host).repeated

    def was_skipped(self, host: str, step: Step) -> bool:
        """Whether the last apply on `host` has skipped `step`, after its plan had listed it."""
        return self._digest_of(step) in self._of(host).shown

    def rebuilt_hosts(self, machines: Mapping[str, Mapping[str, Any]]) -> set[str]:
        """Return the hosts whose steps ran on another machine than the one that they have in `machines`."""
        recorded = {host: dict(zip(_IDENTITY, self._of(host).machine, strict=False)) for host in machines}
        return {host for host in machines if is_other_machine(recorded[host], machines[host])}

    def edit_at_begin(self, plan: Plan) -> Edit:
        """Return the edit that forgets the steps that `plan` lacks, and those whose machine was replaced since.

        For example, a command is edited, and its apply fails later on. The edited command may have run. If the edit is
        then reverted, the old command must count as new again.
        """
        replaced_machines = plan.ledger.suspect_machines if plan.ledger else ()

        def with_remaining_steps(record: HostRecord) -> HostRecord:
            planned: set[str] = set()
            for step in plan.hosts[record.host].steps:
                if step.signature and (step.scope or record.host) not in replaced_machines:
                    planned.add(self._digest_of(step))

            def remaining(digests: Iterable[str]) -> list[str]:
                return [digest for digest in digests if digest in planned]

            old = record.steps or StepDigests()
            steps = StepDigests(remaining(old.ran), remaining(old.repeated), remaining(old.shown), old.machine)
            return _with_steps(record, steps)

        return Edit([name for name, host in planned_hosts(plan) if not host.skipped], with_remaining_steps)

    def edit_at_end(self, plan: Plan, hosts: Collection[str], has_run: Callable[[str, Step], bool]) -> Edit:
        """Return the edit that records the steps of the `hosts` on which the apply of `plan` has succeeded."""
        machines: Mapping[str, Mapping[str, Any]] = plan.ledger.machines if plan.ledger else {}

        def with_applied_steps(record: HostRecord) -> HostRecord:
            host = record.host
            ran: list[str] = []
            # `shown` gets the undecided steps that the plan has listed, and that the apply has then skipped.
            shown: list[str] = []
            for step in plan.hosts[host].steps:
                if step.signature and has_run(host, step):
                    ran.append(self._digest_of(step))
                elif step.signature and step.is_uncertain and not step.is_only_counted:
                    shown.append(self._digest_of(step))
            ran_before = set(record.steps.ran if record.steps else ())
            repeated = [digest for digest in ran if digest in ran_before]
            machine = [machines[host].get(name, "") for name in _IDENTITY] if host in machines else []
            return _with_steps(record, StepDigests(ran, repeated, shown, machine))

        return Edit(hosts, with_applied_steps)

    def _digest_of(self, step: Step) -> str:
        if step.signature not in self._digests:
            self._digests[step.signature] = self.codec.digest(step.signature, secret=True)[:20]
        return self._digests[step.signature]


def _with_steps(record: HostRecord, steps: StepDigests) -> HostRecord:
    return record._replace(steps=steps if steps.ran or steps.shown else None)
