"""Find the tasks that cannot run on a cluster, before any host is contacted.

What depends on a template, a condition or an include is refused by the worker, when the task is reached.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress

from pyplay.base.diagnostics.errors import AuthorError, not_on_cluster
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.executor.cluster.zones import DEFAULT_ZONE, check_worker_can_log_in, only_from_controller, zone_of
from pyplay.language.inventory.model import LOCALHOST_NAMES
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Play, Task
from pyplay.language.templating.syntax import has_template
from pyplay.language.templating.templar import Templar
from pyplay.run.checks.connections import first_defined, plain_sources, route_key
from pyplay.run.variables import LazyVariables
from pyplay.tasks.hand_over import WITHOUT_PYTHON, HandOver, refusal_on_worker
from pyplay.tasks.hosts.connection_options import OptionReader
from pyplay.tasks.hosts.option_sources import defined_names
from pyplay.transport.connection.kinds import DEVICE_KINDS, LOCAL_KINDS, SSH_KINDS
from pyplay.transport.connection.login.config import SshConfigError, SshConfigs
from pyplay.transport.connection.login.table import NeedsSsh
from pyplay.transport.connection.login.target import plan_login
lazy from pyplay.executor.cluster.nodes import Node, find_nodes
lazy from pyplay.executor.cluster.server import Server
lazy from pyplay.run.project import Project

_INLINE_KEYS = frozenset({"ansible_private_key", "ansible_ssh_private_key"})


class HandOvers:
    """Finds the hosts with tasks that are certain to be for ansible-core."""

    def __init__(self, project: Project, variables: LazyVariables) -> None:
        self._project, self._variables, self._seen = project, variables, set[tuple[object, ...]]()
        self._hand_over = HandOver(project.search, project.plugins.classes.find)

    def find(self, play: Play, task: Task, hosts: Iterable[str]) -> Iterator[str]:
        """Yield those of `hosts` for which `task` is such a task, unless one like it has been asked about before."""
        traits, delegate = traits_of(task.resolved_action), str(task.delegate_to or "")
        is_for_windows = traits.is_third_party and self._project.search.is_for_windows(task)
        key = route_key(play, task), delegate, is_for_windows, traits.name in WITHOUT_PYTHON
        if key in self._seen or not traits.contacts_host or traits.statement or has_template(delegate):
            return
        self._seen.add(key)
        for host in hosts:
            with suppress(AuthorError, KeyError):
                sources = plain_sources(self._project, self._variables, delegate or host, play, task)
                if sources and self._hand_over.is_required(sources):
                    yield host


class ClusterCheck:
    """Checks the tasks of `plays`. `hosts_of` returns the hosts of a play."""

    def __init__(self, project: Project, plays: Sequence[Play], hosts_of: Callable[[Play], Iterable[str]]) -> None:
        self._project, self._variables, self._hosts_of = project, LazyVariables(project, plays), hosts_of
        self._configs = SshConfigs()
        self._nodes: Sequence[Node] = ()
        self._checked: set[tuple[str, ...]] = set()
        self._hand_overs = HandOvers(project, self._variables)

    def check(self, play: Play, task: Task) -> Diagnostic | None:
        """Return an error if `task` cannot run on a cluster."""
        traits, route = traits_of(task.resolved_action), (route_key(play, task), str(task.delegate_to))
        for host in self._hand_overs.find(play, task, self._hosts_of(play)):
            if any(self._is_far(str(each), play) for each in (host, task.delegate_to or host)):
                return refusal_on_worker(host, task.origin)
        if route in self._checked or not traits.contacts_host or traits.statement or has_template(route[1]):
            return None
        self._checked.add(route)
        for host in self._hosts_of(play):
            with suppress(AuthorError, SshConfigError, KeyError):  # the run reports these, if they matter
                if problem := self._check_host(host, str(task.delegate_to or host), play, task):
                    return problem
        return None

    def _is_far(self, host: str, play: Play) -> bool:
        with suppress(AuthorError, KeyError):
            return zone_of(self._variables.host_templar(host, play.basedir)) != DEFAULT_ZONE
        return False

    def _check_host(self, owner: str, host: str, play: Play, task: Task) -> Diagnostic | None:
        templar = self._variables.templar(host, play, task)
        defined = defined_names(templar.scope, {})
        if names := defined & _INLINE_KEYS:
            return not_on_cluster(f"{min(names)}, which would reach the workers,", play.origin, "use a key file")
        options, settings, get = self._project.options, self._project.settings, templar.scope.get
        given = get("ansible_connection") if "ansible_connection" in defined else None
        kind = str(first_defined(given, task.connection, options.connection, settings.transport, "ssh"))
        if kind in DEVICE_KINDS:
            return None
        zone = zone_of(self._variables.host_templar(host, play.basedir))
        if zone == DEFAULT_ZONE or kind in LOCAL_KINDS or has_template(kind):
            return None
        reason = self._needs_controller(host, kind, templar, task, defined)
        hint = "use the built-in SSH client, with ProxyJump for a jump host; or take the host out of its zone"
        if reason:
            return Diagnostic("not-on-cluster", only_from_controller(host, zone, reason), play.origin, help=hint)
        zones = {zone, zone_of(self._variables.host_templar(owner, play.basedir))}
        if len(zones) > 1 and not self._has_worker_for({zone} if owner in LOCALHOST_NAMES else zones):
            what = f"with no worker that serves both zones, delegating from {owner} to {host}"
            return not_on_cluster(what, task.origin, f"run the task in a play for {host}")
        return None

    def _has_worker_for(self, zones: set[str]) -> bool:
        if not any(zones.issubset(node.zones) for node in self._nodes):
            server = Server.of(self._project.settings.executor, self._project.settings.executor_timeout)
            self._nodes = find_nodes(server, lambda _: None, zones, server.interval)
        return any(zones.issubset(node.zones) for node in self._nodes)

    def _needs_controller(self, host: str, kind: str, templar: Templar, task: Task, defined: set[str]) -> str:
        """Return why only the controller can connect to `host`, or "" if a worker may."""
        if kind not in SSH_KINDS:
            return f"it uses the connection '{kind}'"
        if any(has_template(str(templar.scope.get(name))) for name in defined):  # it may call a lookup
            return ""
        options = OptionReader(
            host, templar, task, self._project.options, self._project.settings, defined=defined
        ).connection()
        plan = plan_login(options, self._configs.get)
        try:
            check_worker_can_log_in(options, plan.target)
        except NeedsSsh as need:
            return need.reason
        return plan.fallback_reason or ""
