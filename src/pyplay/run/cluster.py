"""Open the executor of a run on a cluster, once it is clear that every host will have a worker."""

from __future__ import annotations

from collections import defaultdict
from contextlib import suppress
from importlib.util import find_spec
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import AuthorError, OptionsError, not_on_cluster
from pyplay.diagnostics.model import Diagnostic
from pyplay.engine.render import Renderer
from pyplay.executor.cluster.zones import DEFAULT_ZONE, ZONE, controller_program, is_planned, zone_of
from pyplay.inventory.model import LOCALHOST_NAMES
from pyplay.report.shown import join_names
from pyplay.run.variables import LazyVariables

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from pyplay.executor.cluster.nodes import Node
    from pyplay.executor.inputs import WorkerInputs
    from pyplay.executor.pool import WorkerPool
    from pyplay.executor.shared_tasks import SharedTasks
    from pyplay.executor.zygote import Zygote
    from pyplay.playbook.model import Play, Task
    from pyplay.run.project import Project

_MIN_TIMEOUT = 3
_MAX_NAMED_HOSTS = 3


def open_cluster(
    project: Project, inputs: WorkerInputs, shared_tasks: SharedTasks, log: int, **options: Any
) -> tuple[WorkerPool, Zygote]:
    """Return the pool, and the zygote to start it with. `options` are those of any pool. Raises AuthorError."""
    if not (find_spec("celery") and find_spec("redis")):
        message = "a cluster needs the libraries celery and redis"
        hint = "add 'celery[redis]' to pyplay's environment, as with: pipx inject pyplay 'celery[redis]'"
        raise OptionsError.of("executor", message, help=hint)
    from pyplay.executor.cluster.nodes import find_nodes  # noqa: PLC0415  # these need the libraries
    from pyplay.executor.cluster.pool import ClusterPool, relay_zygote  # noqa: PLC0415
    from pyplay.executor.cluster.server import Server  # noqa: PLC0415

    server, plays = Server.of(project.settings.executor), list(inputs.plays.values())
    if problems := list(_refusals(project, plays)):
        raise OptionsError(problems)
    server.check()
    nodes, zones = find_nodes(server, project.warn), _Zones(project, plays)
    if not nodes:
        hint = "start one with `celery -A pyplay.executor.cluster.app worker`, with PYPLAY_EXECUTOR set to its URL"
        raise OptionsError.of("no-worker", f"the cluster at {server} has no worker", help=hint)
    if problems := list(zones.without_workers(nodes)):
        raise OptionsError(problems)

    def stays_here(task: Task) -> bool:
        with suppress(AuthorError):  # the worker reports an unknown module
            return bool(controller_program(task, project.search)) and not is_planned(project.options)
        return False

    pool = ClusterPool(
        shared_tasks, project.secrets, server=server, nodes=nodes, zone_of=zones.of, stays_here=stays_here, **options
    )
    return pool, relay_zygote(server, inputs, log)


def _refusals(project: Project, plays: Sequence[Play]) -> Iterator[Diagnostic]:
    if project.vars_plugins is not None:
        yield not_on_cluster("a vars plugin")
    if project.settings.ssh_private_key:
        yield not_on_cluster("the setting ssh_private_key, which would reach the workers,", None, "use a key file")
    if project.settings.executor_timeout < _MIN_TIMEOUT:
        yield Diagnostic("executor", f"executor_timeout must be at least {_MIN_TIMEOUT} seconds")
    for play in plays:
        if ZONE in play.vars:
            hint = "set it in the inventory, in host_vars or group_vars, or with -e"
            yield Diagnostic("zone", f"{ZONE} belongs to a host, not to a play", play.origin, help=hint)


class _Zones:
    """The zones of the hosts of `plays`."""

    def __init__(self, project: Project, plays: Sequence[Play]) -> None:
        self._project, self._plays, self._variables = project, plays, LazyVariables(project, plays)

    def of(self, host: str, play: Play) -> str | None:
        """Return the zone of `host`, or None if any worker will do. Raises AuthorError."""
        zone = zone_of(self._variables.host_templar(host, play.basedir))
        return None if zone == DEFAULT_ZONE and host in LOCALHOST_NAMES else zone

    def without_workers(self, nodes: Sequence[Node]) -> Iterator[Diagnostic]:
        """Yield an error for each zone that has hosts, but none of `nodes`."""
        served = {zone for node in nodes for zone in node.zones}
        stranded: defaultdict[str, list[str]] = defaultdict(list)
        for host, play in self._hosts().items():
            try:
                zone = self.of(host, play)
            except AuthorError:  # only this host fails, at its first task
                continue
            if zone is not None and zone not in served:
                stranded[zone].append(host)
        for zone, hosts in stranded.items():
            names = join_names(hosts, _MAX_NAMED_HOSTS)
            hint = f"start a worker with --queues {zone}, or set {ZONE} to one of: {', '.join(sorted(served))}"
            yield Diagnostic("no-worker", f"no worker serves the zone '{zone}' of {names}", help=hint)

    def _hosts(self) -> dict[str, Play]:
        """Return the hosts that are known before the run, each with its first play."""
        inventory, limit = self._project.inventory, self._project.options.limit
        return {
            host: play
            for play in reversed(self._plays)
            for host in Renderer(self._variables, play).known_hosts(inventory, limit)
        }
