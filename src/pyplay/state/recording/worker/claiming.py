"""Determine which loop item makes a claim in the ledger, on which machine, and over which route. This runs in a worker.

Take this task of web1:

    - name: Add users
      user: {name: "{{ item }}"}
      loop: [alice, bob]
      delegate_to: db1
      become: true

Each loop item claims its own resource, so the ledger must tell the items apart: the second has the key `[bob]`. Its
resource is on the machine db1, and not on web1. Its route says that the call ran with `become`, so that a later
removal can do the same when the task is gone. `Claimant` finds these three.

The module's functions tell from a call's action and arguments alone whether it may manage or destroy resources.
"""

from functools import cache

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import JsonObject, ModuleOptions
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import loop_key
from pyplay.language.templating.scope import Scope, unwrapped
from pyplay.language.variables.scope import VariableScope
from pyplay.ledger.model import CONTROLLER
from pyplay.state.calls.routes import route_of
lazy from pyplay.tasks.item_run import ItemRun
lazy from pyplay.transport.connection.base import BecomeOptions, ConnectionOptions

ABSENT_STATES = ("absent", "removed", "absent_from_fstab")
"""The values of the option `state` with which a module removes its resource."""


@cache
def may_manage(action: str) -> bool:
    """Whether `action` may manage resources that the ledger records. Commands and read-only modules do not."""
    return traits_of(action).may_manage


def may_destroy(args: ModuleOptions) -> bool:
    """Whether a call with these arguments may remove a resource, or put a link in its place."""
    state = args.get("state")
    if state == "link":
        return bool(args.get("force"))  # only with `force` does a link replace a file
    return state in ABSENT_STATES


def machine_behind(connection: ConnectionOptions, target: str) -> str:
    """Return the ledger's name for the machine to which the `connection` of the host `target` leads."""
    if connection.kind == "local":
        return CONTROLLER
    return str.__str__(target)  # a plain string, without its origin in the YAML


class Claimant:
    """The loop item that makes a claim. A task without a loop has one item.

    Attributes:
        machine: The name of the machine on which its calls run. Empty until `set_route` is called.
        route: The variables that say how it connects, and as which user. Empty until then, too.
    """

    def __init__(self, item: ItemRun) -> None:
        self._item = item
        self.machine = ""
        self.route: JsonObject = {}

    def key(self) -> str:
        """Return the text that identifies the loop item in plans and the ledger, such as `[bob]`, or ""."""
        item = self._item
        task = item.task
        if not item.item_vars:  # the task has no loop
            return ""
        if item.outcome.private:  # under `no_log`, the item may be a secret
            return ""
        if task.repeat is not None:  # the loop is on a block, whose tasks may have `no_log`
            return ""
        directory = task.role.path if task.role else item.play.basedir  # paths in the key are relative to it
        return loop_key(self._label(), directory)

    def _label(self) -> object:
        """Return the rendered `loop_control.label`, or None if that fails. Without one, return the item's value."""
        item = self._item
        loop_control = item.task.loop_control
        if loop_control is None or loop_control.label is None:
            loop_variable = item.item_vars["ansible_loop_var"]  # usually "item"
            return item.item_vars[loop_variable]
        try:
            return item.templar().resolve(loop_control.label)
        except AuthorError:
            return None

    def set_route(self, connection: ConnectionOptions, become: BecomeOptions | None) -> None:
        """Set `route` and `machine`, now that it is known how the item connects."""
        item = self._item
        self.route = route_of(item.task, connection, become, self._variables_of_target())
        self.machine = machine_behind(connection, item.target)

    def _variables_of_target(self) -> Scope:
        """Return the variables of the host to which the item connects. Under `delegate_to`, that is the delegate.

        `route_of` asks them whether the playbook has set the login user, which only a `VariableScope` can answer.
        """
        item = self._item
        own_variables = unwrapped(item.base.scope)  # without the layers that wrap them for this task
        if not item.outcome.delegate and isinstance(own_variables, VariableScope):
            return own_variables
        return item.context.variables.templar(item.target, item.play, item.task).scope
