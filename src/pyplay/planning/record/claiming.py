"""Work out what identifies a module call in the ledger.

A call is identified by its machine, its task, its loop item and its *route* (how it connects, and as which user).
"""

from __future__ import annotations

from functools import cache
from typing import TYPE_CHECKING

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import loop_key
from pyplay.language.templating.scope import unwrapped
from pyplay.language.variables.scope import VariableScope
from pyplay.ledger.model import CONTROLLER
from pyplay.planning.calls.routes import route_of

if TYPE_CHECKING:
    from pyplay.base.source.shapes import JsonObject, ModuleOptions
    from pyplay.tasks.item_run import ItemRun
    from pyplay.transport.connection.base import BecomeOptions, ConnectionOptions

ABSENT_STATES = ("absent", "removed", "absent_from_fstab")


@cache
def may_manage(action: str) -> bool:
    """Whether `action` may manage resources that the ledger records. Commands and read-only modules do not."""
    return traits_of(action).may_manage


def may_destroy(args: ModuleOptions) -> bool:
    """Whether a call with these arguments may remove a resource, or put a link in its place."""
    state = args.get("state")
    return state in ABSENT_STATES or (state == "link" and bool(args.get("force")))


def machine_behind(connection: ConnectionOptions, target: str) -> str:
    """Return the name of the machine to which the `connection` of the host `target` leads."""
    return CONTROLLER if connection.kind == "local" else str.__str__(target)


class Claimant:
    """A loop item, or a task without a loop, as the ledger knows it: as the one that claims to manage resources.

    `take_route` sets `route`, and the name of the `machine` that it leads to.
    """

    def __init__(self, item: ItemRun) -> None:
        self._item, self.machine = item, ""
        self.route: JsonObject = {}

    def key(self) -> str:
        """Return the text that identifies the loop item in plans and the ledger.

        It is empty without a loop, with no_log, and for a block, whose tasks may hide the item.
        """
        item, task = self._item, self._item.task
        if not item.item_vars or item.outcome.private or task.repeat is not None:
            return ""
        loop_variable = item.item_vars["ansible_loop_var"]
        label = item.item_vars[loop_variable]
        if task.loop_control is not None and task.loop_control.label is not None:
            try:
                label = item.templar().resolve(task.loop_control.label)
            except AuthorError:
                label = None
        return loop_key(label, task.role.path if task.role else item.play.basedir)

    def take_route(self, connection: ConnectionOptions, become: BecomeOptions | None) -> None:
        """Note how the item connects, and as which user."""
        item, scope = self._item, unwrapped(self._item.base.scope)
        # `route_of` needs the plain variables of the target. The item's own are another host's under `delegate_to`.
        if item.outcome.delegate or not isinstance(scope, VariableScope):
            scope = item.context.variables.templar(item.target, item.play, item.task).scope
        self.route = route_of(item.task, connection, become, scope)
        self.machine = machine_behind(connection, item.target)
