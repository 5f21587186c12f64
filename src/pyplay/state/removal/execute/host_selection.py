"""Decide which hosts an apply, destroy or undo is about, and tell the user which ones it skips."""

import shlex
from collections.abc import Collection
from functools import cached_property
from typing import Any

from pyplay.language.inventory.model import LOCALHOST_NAMES
from pyplay.language.inventory.patterns import select_names
from pyplay.ledger.kinds.intent import INTENT
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.model import Claim
from pyplay.report.shown import join_names
from pyplay.state.plan.model.steps import CONTROLLER
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.run.project import Project
lazy from pyplay.state.lockout.login_guard import LoginGuard


class HostSelection:
    """The hosts that the inventory and `--limit` of `project` select. A `guard` may narrow them after a lockout.

    Attributes:
        unknown: The hosts that have claims in the ledger, but are not in the inventory.
        unreachable: The machines that did not answer.
    """

    def __init__(self, project: Project, ledger: Ledger, guard: LoginGuard | None) -> None:
        self._project = project
        self._ledger = ledger
        self._guard = guard
        self.unknown: set[str] = set()
        self.unreachable: set[str] = set()

    @cached_property
    def machines(self) -> dict[str, Any]:
        """The ledger's record of each machine, by name."""
        return MACHINE.read_all(self._ledger)

    @cached_property
    def selected(self) -> set[str]:
        """The names of the selected hosts. The controller counts as one."""
        return set(select_names(self._project.inventory, ["all", CONTROLLER], limit=self._project.options.limit))

    @cached_property
    def is_limited(self) -> bool:
        """Whether `--limit` excludes a host. The implicit localhost counts if a play targets it."""
        plays = self._project.loader.plays.values()
        targets_localhost = any(name in str(play.hosts) for play in plays for name in LOCALHOST_NAMES)
        local = [CONTROLLER] if targets_localhost else []
        hosts = {*self._project.inventory.hosts, *local}
        return bool(self._project.options.limit) and not hosts <= self.selected

    def covers(self, claim: Claim) -> bool:
        """Whether this apply, destroy or undo is about the host of `claim`.

        A host that is not in the inventory is skipped, because it may belong to another inventory that shares the
        ledger.
        """
        if self._guard and self._guard.undoing:  # after a lockout, only the machines whose connections are still open
            return (claim.machine or claim.host) in self._guard.undoing
        return self.covers_host(claim.host)

    def covers_host(self, host: str) -> bool:
        """Whether `host` is selected. Without `--limit`, a host that the inventory lacks is added to `unknown`."""
        if self._project.options.limit:
            return host in self.selected
        if self._project.inventory.get_host(host):
            return True
        self.unknown.add(host)
        return False

    def notes(self) -> tuple[str, ...]:
        """Return notes about the hosts that are skipped or unreachable."""
        if not self.unknown:
            return self.forget_hint(self.unreachable)
        names = join_names(sorted(self.unknown))
        hint = (
            "Check -i. To undo or destroy on a host that is not in the inventory, use `--limit NAME`. "
            "This also reverts changes that the host's tasks made on other hosts."
        )
        return (
            f"Skipped because they are in the ledger but not in the inventory: {names}.",
            hint,
            *self.forget_hint(self.unknown | self.unreachable),
        )

    def forget_hint(self, hosts: Collection[str]) -> tuple[str, ...]:
        """Return the sentence that says what to do if one of `hosts` no longer exists, if they have records."""
        if hosts:
            recorded = {*self._ledger.scopes(), *INTENT.names(self._ledger)}
            hosts = recorded.intersection(hosts)
        if not hosts:
            return ()
        name, host = "a host", "HOST"
        if len(hosts) == 1:
            name = host = min(hosts)
        workspace = ("--workspace", self._project.request.workspace) if self._project.request.workspace else ()
        command = shlex.join(("pyplay", "ledger", "forget", *workspace, f"{host}:*"))
        return (f"If {name} no longer exists, remove its records with `{command}`.",)
