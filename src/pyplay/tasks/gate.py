"""`Gate`, the hook through which a task sends module calls.

The base class changes nothing. Look-ahead (see `tasks.lookahead`) subclasses it to send calls early. The code that runs
tasks therefore needs no knowledge of look-ahead.
"""

lazy from pyplay.base.source.shapes import ModuleOptions
lazy from pyplay.tasks.actions.base import ActionCall, Remote
lazy from pyplay.tasks.hosts.connection_options import Destination
lazy from pyplay.transport.shipping.build import BuiltModule
lazy from pyplay.transport.shipping.client import RunnerClient
lazy from pyplay.transport.shipping.module_call import ModuleCall
lazy from pyplay.transport.shipping.result import CallResult


class Gate:
    """A hook that can observe, delay or stop a task's module calls.

    Attributes:
        is_repeated: Whether a stopped run may have carried out the task or item in part. Network devices look for it.
    """

    is_repeated = False

    async def before_action(self, call: ActionCall, remote: Remote) -> None:
        """Wait until an attempt whose arguments are rendered may begin. `remote` is its own, without middleware."""

    def before_call(self, module: BuiltModule, destination: Destination, args: ModuleOptions) -> None:
        """Inspect a call before any connection is made for it."""

    def check_connection(self, destination: Destination, connection: object) -> None:
        """Inspect the open connection over which a call or a raw command is about to be sent."""

    async def hold(self) -> None:
        """Wait until a call that is ready may be sent."""

    async def call(self, runner: RunnerClient, call: ModuleCall) -> CallResult:
        """Send a call, and return its answer when the task may continue. Errors of `RunnerClient.run` propagate."""
        return await runner.run(call)
