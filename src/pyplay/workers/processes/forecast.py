"""Predict what a run will need before it starts. A wrong guess costs time but never changes a result."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, cast

from pyplay.connection.kinds import SSH_KINDS
from pyplay.playbook.action_table import traits_of
from pyplay.templating.syntax import is_template

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.inventory.members import Host
    from pyplay.inventory.model import Inventory
    from pyplay.playbook.model import Play, Task
    from pyplay.workers.processes.inputs import WorkerInputs


LOCAL_NAMES = frozenset({"localhost", "127.0.0.1", "::1"})


def actions_of(inputs: WorkerInputs) -> set[str]:
    """Return the names of the actions that will probably run."""
    gathering = {"gather_facts"} if any(map(_gathers, inputs.plays.values())) else set[str]()
    return gathering | {task.resolved_action for task in inputs.tasks.values()}


def will_talk(inputs: WorkerInputs) -> bool:
    """Whether something will probably be sent to some host, this machine included."""
    return any(map(_gathers, inputs.plays.values())) or any(map(_talks, inputs.tasks.values()))


def will_connect(inputs: WorkerInputs) -> bool:
    """Whether some host will probably be reached over SSH."""
    if _is_no_ssh(inputs.options.connection):
        return False
    away = {number for number, play in inputs.plays.items() if not _stays(play)}
    tasks = (task for task in inputs.tasks.values() if task.play_id in away and not _is_no_ssh(task.connection))
    if not any(map(_talks, tasks)) and not any(_gathers(inputs.plays[number]) for number in away):
        return False
    return _has_remote_host(inputs.inventory)


def _stays(play: Play) -> bool:
    """Whether a play is only for the controller's own host."""
    several = isinstance(play.hosts, list | tuple)
    return all(host in LOCAL_NAMES for host in (cast("list[Any]", play.hosts) if several else [play.hosts]))


def _talks(task: Task) -> bool:
    return traits_of(task.resolved_action).talks


def _gathers(play: Play) -> bool:
    return play.gather_facts is None or play.gather_facts is True


def _has_remote_host(inventory: Inventory) -> bool:
    """Whether any host may use SSH, because no host or group variable selects another connection for it."""
    near = {name for name, group in inventory.groups.items() if _is_near(group.vars)}
    if "all" in near:
        return False
    return any(not _is_near(host.vars) and not _in_any(inventory, host, near) for host in inventory.hosts.values())


def _in_any(inventory: Inventory, host: Host, names: set[str]) -> bool:
    return bool(names) and any(group.name in names for group in inventory.groups_of(host))


def _is_near(variables: Mapping[str, Any]) -> bool:
    return _is_no_ssh(variables.get("ansible_connection"))


def _is_no_ssh(kind: object) -> bool:
    """Whether `kind` is certainly not SSH: local, or an engine such as docker."""
    return isinstance(kind, str) and kind not in SSH_KINDS and not is_template(kind)
