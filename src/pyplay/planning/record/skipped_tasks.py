"""Find the claims of the tasks that an apply has skipped, on machines where it has also run a command.

Say that a task writes `app.conf` only on the first install, and a command edits that file in every apply. The command's
edit must not show as drift, so `last_reading` reads the file although its task was skipped. It cannot tell that edit
from an earlier one by hand, which it then lists and accepts, too.
"""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING

from pyplay.base.source.shapes import is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import SEPARATOR, stable_address
from pyplay.planning.record.attachments import steps_of

if TYPE_CHECKING:
    from pyplay.language.playbook.model import Task
    from pyplay.ledger.model import Claim
    from pyplay.tasks.contract.messages import TaskResult


class SkippedTasks:
    """Collects the skipped tasks and the commands of one apply of `stack`."""

    def __init__(self, stack: str) -> None:
        self._stack = stack
        # By machine and host: the login users with which commands have run. None is the inventory's.
        self._logins: defaultdict[tuple[str, str], set[object]] = defaultdict(set)
        # By host: the addresses of the skipped tasks. That of an include is also a prefix of those of its tasks.
        self._prefixes: defaultdict[str, set[str]] = defaultdict(set)

    @property
    def machines(self) -> set[str]:
        """The machines on which a host has run a command, if that host has skipped a task."""
        return {machine for machine, host in self._logins if host in self._prefixes}

    def add(self, task: Task, result: TaskResult) -> list[str]:
        """Note whether `task` has been skipped, in whole or in part. Return where it has run a command."""
        items = result.result.get("results", ()) if result.looped else ()
        if result.skipped or any(is_map(item) and item.get("skipped") for item in items):
            self._prefixes[result.host].add(stable_address(task.address + SEPARATOR))
        commands = [step for step in steps_of(result) if traits_of(step.action).runs_command]
        for step in commands:
            self._logins[step.scope or result.host, result.host].add(step.route.get("ansible_user"))
        return [step.scope or result.host for step in commands]

    def may_be_affected(self, claim: Claim) -> bool:
        """Whether the task of `claim` was skipped, and a command has run on its machine with the same login user.

        A claim with another user is left out, because that user's login may no longer work.
        """
        logins = self._logins.get((claim.machine, claim.host), ())
        if claim.stack != self._stack or claim.implied or claim.route.get("ansible_user") not in logins:
            return False
        return stable_address(claim.address + SEPARATOR).startswith(tuple(self._prefixes.get(claim.host, ())))
