"""Open the executor of a run on a cluster, once it is clear that every host will have a worker."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from importlib.util import find_spec
from itertools import product
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError, OptionsError, not_on_cluster
from pyplay.base.diagnostics.libraries import library_command
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.inputs import view
from pyplay.executor.cluster.zones import ANY_ZONE, DEFAULT_ZONE, ZONE, zone_of
from pyplay.language.inventory.model import LOCALHOST_NAMES
from pyplay.language.playbook.model import Play, Task
from pyplay.language.templating.syntax import has_template
from pyplay.language.templating.templar import Templar
from pyplay.report.shown import join_names
from pyplay.run.checks.cluster import HandOvers
from pyplay.run.variables import LazyVariables
from pyplay.scheduler.render import Renderer
from pyplay.tasks.loops import evaluate_loop, has_loop
lazy from pyplay.executor.cluster.nodes import Node, find_nodes
lazy from pyplay.executor.cluster.pool import ClusterPool, relay_zygote
lazy from pyplay.executor.cluster.server import Server
lazy from pyplay.executor.inputs import WorkerInputs
lazy from pyplay.executor.pool import WorkerPool
lazy from pyplay.executor.shared_tasks import SharedTasks
lazy from pyplay.executor.zygote import Zygote
lazy from pyplay.run.project import Project

_MAX_NAMED_HOSTS = 3


def require_libraries() -> None:
    """Raise OptionsError if the extra `cluster` is not installed."""
    if not (find_spec("celery") and find_spec("redis")):
        message = "a cluster needs the libraries celery and redis"
        hint = f"run {library_command('celery[redis]>=5.7', 'redis>=6.1,!=8.0.*,!=8.1.*')}"
        raise OptionsError.of("executor", message, help=hint)


def open_cluster(
    project: Project, inputs: WorkerInputs, shared_tasks: SharedTasks, log: int, **options: Any
) -> tuple[WorkerPool, Zygote]:
    """Return the pool, and the zygote to start it with. `options` are those of any pool. Raises AuthorError."""
    require_libraries()
    server, plays = Server.of(project.settings.executor, project.settings.executor_timeout), list(inputs.plays.values())
    if problems := list(refusals(project, plays)):
        raise OptionsError(problems)
    zygote = relay_zygote(server, inputs, log)  # it imports its code while the workers answer
    try:
        server.check()
        zones = Zones(project, plays)
        nodes = find_nodes(server, project.warn, zones.hosts, 2 * server.interval)
        check_served(server, nodes, zones.hosts)
    except BaseException:
        zygote.close()
        raise

    has_choice = len({node.zones for node in nodes}) > 1 and any(len(node.zones) > 1 for node in nodes)
    delegate_zones = zones.of_delegates(inputs.tasks.values()) if has_choice else {}
    placing: dict[str, Any] = {"zone_of": zones.of, "delegate_zones": delegate_zones}
    placing["stays_here"] = zones.handed_over.__contains__
    return ClusterPool(shared_tasks, project.secrets, server=server, nodes=nodes, **placing, **options), zygote


def refusals(project: Project, plays: Sequence[Play]) -> Iterator[Diagnostic]:
    """Yield an error for each setting or play that cannot be used on a cluster."""
    if project.settings.ssh_private_key:
        yield not_on_cluster("the setting ssh_private_key, which would reach the workers,", None, "use a key file")
    for play in plays:
        if ZONE in play.vars:
            hint = "set it in the inventory, in host_vars or group_vars, or with -e"
            yield Diagnostic("zone", f"{ZONE} belongs to a host, not to a play", play.origin, help=hint)


class Zones:
    """The zones of the hosts of `plays`.

    Attributes:
        hosts: By zone, the hosts that are known before the run, and need a worker.
        handed_over: The hosts of the default zone that have tasks for ansible-core, which is on the controller.
    """

    def __init__(self, project: Project, plays: Sequence[Play]) -> None:
        self._project, self._variables = project, LazyVariables(project, plays)
        inventory, limit = project.inventory, project.options.limit
        self._known = {play: Renderer(self._variables, play).known_hosts(inventory, limit) for play in plays}
        self.hosts: dict[str, list[str]] = {}
        self.handed_over = self._handed_over()
        first_plays = {host: play for play in reversed(plays) for host in self._known[play]}
        for host, play in first_plays.items():
            with suppress(AuthorError):  # only this host fails, at its first task
                if (zone := self.of(host, play)) and (zone != DEFAULT_ZONE or host not in self.handed_over):
                    self.hosts.setdefault(zone, []).append(host)

    def _handed_over(self) -> set[str]:
        find, hosts = HandOvers(self._project, self._variables).find, set[str]()
        for play, known in self._known.items():
            for task in (task for task in self._project.loader.tasks.values() if task.play_id == play.id):
                hosts.update(find(play, task, known))
        return hosts

    def of(self, host: str, play: Play) -> str | None:
        """Return the zone of `host`, or None for `localhost`, which needs no worker. Raises AuthorError."""
        zone = zone_of(self._variables.host_templar(host, play.basedir))
        return None if zone == DEFAULT_ZONE and host in LOCALHOST_NAMES else zone

    def of_delegates(self, tasks: Iterable[Task]) -> dict[str, frozenset[str]]:
        """Return, by host, the zones of the delegates that `tasks` name, but the controller's."""
        zones: defaultdict[str, frozenset[str]] = defaultdict(frozenset)
        variables = self._project.new_variables(list(self._known))
        # No lookup runs here, since it may have an effect.
        variables.environment = self._project.installed.new_environment(guard_lookups=lambda _: {})  # pyright: ignore[reportUnknownLambdaType]
        delegations = {
            (task.play_id, str(task.delegate_to), str(task.loop)): task for task in tasks if task.delegate_to
        }
        for play, hosts in self._known.items():
            for task, host in product([task for task in delegations.values() if task.play_id == play.id], hosts):
                try:
                    with view().live():
                        for delegate in _delegates(task, variables.templar(host, play, task)):
                            with suppress(KeyError):  # it may be no host of ours
                                zones[host] |= {self.of(delegate, play) or DEFAULT_ZONE} - {DEFAULT_ZONE}
                except AuthorError:  # it depends on the run
                    zones[host] |= {ANY_ZONE}
        return zones


def check_served(server: Server, nodes: Sequence[Node], hosts_by_zone: Mapping[str, list[str]]) -> None:
    """Raise OptionsError if there are no `nodes`, or none for a zone that has hosts."""
    if not nodes:
        queues = f" --queues {','.join(sorted(hosts_by_zone))}" if hosts_by_zone.keys() - {DEFAULT_ZONE} else ""
        hint = (
            f"start one with `celery -A pyplay.executor.cluster.app worker{queues}`, "
            "with PYPLAY_EXECUTOR set to its URL"
        )
        raise OptionsError.of("no-worker", f"the cluster at {server} has no worker", help=hint)
    served, problems = {zone for node in nodes for zone in node.zones}, list[Diagnostic]()
    for zone, hosts in hosts_by_zone.items():
        if zone not in served:
            names = join_names(hosts, _MAX_NAMED_HOSTS)
            hint = f"start a worker with --queues {zone}, or set {ZONE} to one of: {', '.join(sorted(served))}"
            problems.append(Diagnostic("no-worker", f"no worker serves the zone '{zone}' of {names}", help=hint))
    if problems:
        raise OptionsError(problems)


def _delegates(task: Task, templar: Templar) -> set[str]:
    """Return the delegates of `task`, for all items of its loop. Raises AuthorError."""
    depends_on_item = has_loop(task) and has_template(str(task.delegate_to))
    items = evaluate_loop(task, templar).variables() if depends_on_item else [dict[str, Any]()]
    return {str(templar.with_vars(item).resolve(task.delegate_to)) for item in items}
