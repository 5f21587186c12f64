"""Record the actions and undecided steps of each host's last successful apply, so that a plan can tell what is new.

A step is known by its signature, a digest of all that decides what it does (see `planning.worker.predict.signatures`).
Its arguments may be secret, so the ledger has only a keyed digest of that. Each host has one document, with these
lists:

    "ran"       the steps that ran, in their order
    "repeated"  those of them that also ran in the apply before
    "shown"     the undecided steps that the plan listed, but the apply skipped
    "machine"   the machine id and the host key of the machine on which they ran, as digests
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.base.fork_safety import cached_property
from pyplay.ledger.documents import STEPS
from pyplay.ledger.machines import is_other_machine
from pyplay.plan.model.basis import planned_hosts
from pyplay.recording.controller.host_documents import HostDocuments

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Mapping

    from pyplay.ledger.store.sql import Ledger
    from pyplay.plan.model.steps import Plan, Step

_STEP_LISTS = ("ran", "repeated", "shown")
_IDENTITY: tuple[str, ...] = ("id", "host_key")


class AppliedSteps:
    """The steps that `ledger` has for the hosts of `stack`."""

    def __init__(self, ledger: Ledger, stack: str) -> None:
        self._ledger = ledger
        self._documents = HostDocuments(ledger, STEPS, stack)
        self._digests: dict[str, str] = {}  # by signature; hosts share most of them

    @cached_property
    def _bodies(self) -> Mapping[str, Mapping[str, list[str]]]:
        return self._documents.read()

    @property
    def is_empty(self) -> bool:
        """Whether no step is recorded for any host."""
        return not self._bodies

    def position(self, host: str, step: Step) -> int | None:
        """Return the position of `step` among those that the last apply on `host` has run, if it is one of them."""
        ran = self._listed(host, "ran")
        digest = self._digest_of(step)
        return ran.index(digest) if digest in ran else None

    def was_repeated(self, host: str, step: Step) -> bool:
        """Whether the last two applies on `host` both ran `step`."""
        return self._digest_of(step) in self._listed(host, "repeated")

    def was_skipped(self, host: str, step: Step) -> bool:
        """Whether the last apply on `host` has skipped `step`, after its plan had listed it."""
        return self._digest_of(step) in self._listed(host, "shown")

    def rebuilt_hosts(self, machines: Mapping[str, Mapping[str, Any]]) -> set[str]:
        """Return the hosts whose steps ran on another machine than the one that they have in `machines`."""
        recorded = {host: dict(zip(_IDENTITY, self._listed(host, "machine"), strict=False)) for host in machines}
        return {host for host in machines if is_other_machine(recorded[host], machines[host])}

    def begin(self, plan: Plan) -> None:
        """Forget the steps that `plan` lacks, and the hosts that are other machines now. Raises LedgerError.

        For example, a command is edited, and its apply fails later on. The edited command may have run. If the edit is
        then reverted, the old command must count as new again.
        """
        replaced_machines = plan.ledger.void if plan.ledger else ()

        def remaining(host: str, recorded: Any) -> dict[str, list[str]]:
            digests: set[str] = set()
            for step in plan.hosts[host].steps:
                if step.signature and (step.scope or host) not in replaced_machines:
                    digests.add(self._digest_of(step))
            body: dict[str, list[str]] = dict(recorded or {})
            for name in body.keys() & _STEP_LISTS:
                body[name] = [digest for digest in body[name] if digest in digests]
            return _unless_empty(body)

        self._documents.write([name for name, _ in planned_hosts(plan)], remaining)

    def end(self, plan: Plan, hosts: Collection[str], has_run: Callable[[str, Step], bool]) -> None:
        """Record the steps of the `hosts` on which the apply of `plan` has succeeded. Raises LedgerError."""
        machines: Mapping[str, Mapping[str, Any]] = plan.ledger.machines if plan.ledger else {}

        def applied(host: str, recorded: Any) -> dict[str, list[str]]:
            ran: list[str] = []
            shown: list[str] = []
            for step in plan.hosts[host].steps:
                if step.signature and has_run(host, step):
                    ran.append(self._digest_of(step))
                elif step.signature and step.is_uncertain and not step.is_only_counted:
                    shown.append(self._digest_of(step))
            ran_before = set[str](recorded["ran"] if recorded else ())
            repeated = [digest for digest in ran if digest in ran_before]
            machine = [machines[host].get(name, "") for name in _IDENTITY] if host in machines else []
            return _unless_empty({"ran": ran, "repeated": repeated, "shown": shown, "machine": machine})

        self._documents.write(hosts, applied)

    def _listed(self, host: str, name: str) -> list[str]:
        return self._bodies.get(host, {}).get(name, [])

    def _digest_of(self, step: Step) -> str:
        if step.signature not in self._digests:
            self._digests[step.signature] = self._ledger.codec.digest(step.signature, secret=True)[:20]
        return self._digests[step.signature]


def _unless_empty(body: dict[str, list[str]]) -> dict[str, list[str]]:
    return body if any(map(body.get, _STEP_LISTS)) else {}
