"""Log in to a host before its batch of a plan begins. `state.predict.controller.early_logins` chooses the hosts."""

from pyplay.base.blocking import BlockingLookup, NotAhead
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import PyplayError
from pyplay.base.source import inputs
from pyplay.language.playbook.model import Task
from pyplay.tasks.context import RemoteRequest, TaskContext
from pyplay.tasks.destination_resolver import DestinationResolver
from pyplay.tasks.hosts.destinations import Destinations
from pyplay.tasks.lookahead.guard import running_ahead
from pyplay.tasks.task_run import NO_GATE
lazy from pyplay.tasks.hosts.access import HostAccess
lazy from pyplay.tasks.hosts.connection_options import Destination


def log_in_early(context: TaskContext, access: HostAccess, task: Task, host: str) -> None:
    """Start the Runner that `task` will need on `host`, if its options can be read now without any effect."""
    try:
        with running_ahead(), inputs.view().continuation()(None):  # which uses up none of a plan's random values
            destination = _destination_of(context, task, host)
    except PyplayError, NotAhead, BlockingLookup:  # the task reports an error in its turn
        return
    if destination is not None and destination.has_lasting_login:
        access.connections.start_early(destination, host)


def _destination_of(context: TaskContext, task: Task, host: str) -> Destination | None:
    """Return where and as whom `task` runs on `host`, or None if ansible-core executes it."""
    play = context.plays[task.play_id]
    request = RemoteRequest(
        owner=host, target=host, task=task, play=play, templar=context.variables.templar(host, play, task),
        overlay={}, check_mode=True, diff=False, private=False, gate=NO_GATE,
    )  # fmt: skip
    # The task must resolve its destination again, since only then are the warnings shown.
    resolver = DestinationResolver(request, replace(context, destinations=Destinations()), None)
    if context.hand_over.choose(resolver.option_reader().sources):
        return None
    resolver.resolve_without_lookups()
    return resolver.destination
