"""Predict which code a run will need, so that it can be imported once for all workers.

The zygote, which is the process that forks the workers, does the importing. A wrong guess costs time but never changes
a result. This module is unrelated to the forecasts of plans.
"""

import os
from typing import Any, cast

from pyplay.base.source.shapes import Variables
from pyplay.language.inventory.members import Host
from pyplay.language.inventory.model import LOCALHOST_NAMES, Inventory
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Play, Task
from pyplay.language.templating.syntax import is_template
from pyplay.tasks.hosts.option_sources import PROGRAM
from pyplay.transport.connection.kinds import SSH_KINDS
lazy from pyplay.executor.inputs import WorkerInputs


def actions_of(inputs: WorkerInputs) -> set[str]:
    """Return the names of the actions that will probably run."""
    gathering = {"gather_facts"} if any(map(_gathers_facts, inputs.plays.values())) else set[str]()
    return gathering | {task.resolved_action for task in inputs.tasks.values()}


def will_talk(inputs: WorkerInputs) -> bool:
    """Whether any task will probably run a module or command on a host, including localhost."""
    return any(map(_gathers_facts, inputs.plays.values())) or any(map(_contacts_host, inputs.tasks.values()))


def will_read_yaml(inputs: WorkerInputs) -> bool:
    """Whether the project has `group_vars` or `host_vars`, which each worker reads for its hosts."""
    directories = [*inputs.directories, *(files.basedir for files in inputs.inventory.vars_files)]
    return any(os.path.isdir(f"{each}/{kind}_vars") for each in directories for kind in ("group", "host"))  # noqa: PTH112  # never raises


def will_connect(inputs: WorkerInputs) -> bool:
    """Whether some host will probably be reached over SSH."""
    if _is_non_ssh(inputs.options.connection) or _selects_non_ssh(inputs.extra_vars):
        return False
    remote_plays = {number for number, play in inputs.plays.items() if not _is_local_play(play)}
    tasks = (
        task for task in inputs.tasks.values() if task.play_id in remote_plays and not _is_non_ssh(task.connection)
    )
    if not any(map(_contacts_host, tasks)) and not any(_gathers_facts(inputs.plays[number]) for number in remote_plays):
        return False
    return _has_remote_host(inputs.inventory)


def _is_local_play(play: Play) -> bool:
    """Whether a play is only for the controller's own host."""
    is_sequence = isinstance(play.hosts, list | tuple)
    return all(host in LOCALHOST_NAMES for host in (cast("list[Any]", play.hosts) if is_sequence else [play.hosts]))


def _contacts_host(task: Task) -> bool:
    return traits_of(task.resolved_action).contacts_host


def _gathers_facts(play: Play) -> bool:
    return play.gather_facts is None or play.gather_facts is True


def _has_remote_host(inventory: Inventory) -> bool:
    """Whether any host may use SSH. A host may, unless a host or group variable selects another connection for it."""
    non_ssh_groups = {name for name, group in inventory.groups.items() if _selects_non_ssh(group.vars)}
    if "all" in non_ssh_groups:
        return False
    return any(
        not _selects_non_ssh(host.vars) and not _is_in_any_group(inventory, host, non_ssh_groups)
        for host in inventory.hosts.values()
    )


def _is_in_any_group(inventory: Inventory, host: Host, names: set[str]) -> bool:
    return bool(names) and any(group.name in names for group in inventory.groups_of(host))


def _selects_non_ssh(variables: Variables) -> bool:
    """Whether the variables select another connection, or an ansible-core, which has its own SSH client."""
    return _is_non_ssh(variables.get("ansible_connection")) or bool(variables.get(PROGRAM))


def _is_non_ssh(kind: object) -> bool:
    """Whether `kind` is certainly not SSH: local, or an engine such as docker."""
    return isinstance(kind, str) and kind not in SSH_KINDS and not is_template(kind)
