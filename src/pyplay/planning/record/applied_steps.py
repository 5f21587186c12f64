"""Record the actions and undecided steps of each host's last successful apply, so that a plan can tell what is new.

A step is known by its signature, a digest of all that decides what it does (see `predict.signatures`). Its arguments
may be secret, so the ledger has only a keyed digest of that. Each host has one document, with two lists:

    "ran"       the steps that have run, in their order
    "shown"     the undecided steps that the plan has listed, but the apply has skipped
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.base.dataclass import replace
from pyplay.base.fork_safety import cached_property
from pyplay.ledger.codec import dumps
from pyplay.ledger.documents import STEPS, update
from pyplay.ledger.model import Document, Transaction
from pyplay.planning.model.basis import planned_hosts

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Mapping

    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.model.steps import Plan, Step


class AppliedSteps:
    """The steps that `ledger` has for the hosts of `stack`."""

    def __init__(self, ledger: Ledger, stack: str) -> None:
        self._ledger = ledger
        self._stack = stack
        self._digests: dict[str, str] = {}  # by signature; hosts share most of them

    @cached_property
    def _documents(self) -> Mapping[str, Document]:
        return self._read()

    @property
    def is_empty(self) -> bool:
        """Whether no step is recorded for any host."""
        return not self._documents

    def position(self, host: str, step: Step) -> int | None:
        """Return the position of `step` among those that the last apply on `host` has run, if it is one of them."""
        document = self._documents.get(self._name_of(host))
        ran: list[str] = document.body["ran"] if document else []
        digest = self._digest_of(step)
        return ran.index(digest) if digest in ran else None

    def was_skipped(self, host: str, step: Step) -> bool:
        """Whether the last apply on `host` has skipped `step`, after its plan had listed it."""
        document = self._documents.get(self._name_of(host))
        return document is not None and self._digest_of(step) in document.body["shown"]

    def begin(self, plan: Plan) -> None:
        """Forget the steps that `plan` lacks, and the hosts that are other machines now. Raises LedgerError.

        Say that a command is edited, and its apply fails later on. The edited command may have run. If the edit is then
        taken back, the old command must count as new again.
        """
        replaced_machines = plan.ledger.void if plan.ledger else ()

        def remaining(host: str, recorded: Any) -> dict[str, list[str]]:
            digests: set[str] = set()
            for step in plan.hosts[host].steps:
                if step.signature and (step.scope or host) not in replaced_machines:
                    digests.add(self._digest_of(step))
            return {name: [each for each in listed if each in digests] for name, listed in recorded.items()}

        self._write([name for name, _ in planned_hosts(plan)], remaining)

    def end(self, plan: Plan, hosts: Collection[str], has_run: Callable[[str, Step], bool]) -> None:
        """Record the steps of the `hosts` on which the apply of `plan` has succeeded. Raises LedgerError."""

        def applied(host: str, _recorded: Any) -> dict[str, list[str]]:
            ran: list[str] = []
            shown: list[str] = []
            for step in plan.hosts[host].steps:
                if step.signature and has_run(host, step):
                    ran.append(self._digest_of(step))
                elif step.signature and step.is_uncertain and not step.is_only_counted:
                    shown.append(self._digest_of(step))
            return {"ran": ran, "shown": shown}

        self._write(hosts, applied)

    def _write(self, hosts: Collection[str], new_body: Callable[[str, Any], dict[str, list[str]]]) -> None:
        """Store for each of `hosts` what `new_body` makes of its name and its old lists. Empty lists are deleted."""

        def transaction() -> Transaction:
            documents = self._read()
            changes = Transaction()
            for host in hosts:
                name = self._name_of(host)
                document = documents.get(name) or Document(STEPS, name)
                body = new_body(host, document.body or {})
                if any(body.values()) and body != document.body:
                    changes.put.append(replace(document, body=body))
                elif not any(body.values()) and document.version:
                    changes.remove.append(document)
            return changes

        update(self._ledger, transaction)

    def _read(self) -> dict[str, Document]:
        start = self._name_of("").removesuffix('"]')  # `["site.yml","`, with which the name for each host starts
        return {document.name: document for document in self._ledger.documents(STEPS, start)}

    def _name_of(self, host: str) -> str:
        return dumps([self._stack, host])

    def _digest_of(self, step: Step) -> str:
        if step.signature not in self._digests:
            self._digests[step.signature] = self._ledger.codec.digest(step.signature, secret=True)[:20]
        return self._digests[step.signature]
