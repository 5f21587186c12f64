"""Checks on the hosts of a run that uses the ledger.

Before the run, resolve the intents that an interrupted apply left open. After the run, compare the machines that were
contacted with those in the ledger, to detect hosts that were reinstalled or renamed.

Both keep the ledger from being trusted where it is out of date: a file on a reinstalled web1 is not the one that pyplay
wrote, and must not be pruned.
"""

from collections.abc import Collection, Mapping
from contextlib import suppress
from typing import Any, cast

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.inventory.patterns import select_names
from pyplay.ledger.kinds.intent import INTENT
from pyplay.ledger.machines import review
from pyplay.ledger.model import CONTROLLER
from pyplay.ledger.store.sql import Ledger
from pyplay.state.recording.controller.opening import stack_of
lazy from pyplay.language.inventory.model import Inventory
lazy from pyplay.run.project import Project
lazy from pyplay.state.recording.controller.recovery import recover


def resolve_intents(project: Project, ledger: Ledger, hosts: Collection[str] | None = None) -> None:
    """Resolve the intents that an interrupted apply left open on `hosts` (default: the hosts of the plays)."""
    if INTENT.names(ledger):
        # A run of the whole playbook also resolves the playbook's intents on hosts that are no longer in its plays.
        # Passing the stack to `recover` selects those. A run on only some hosts passes None.
        is_limited = hosts is not None or project.options.limit
        stack = None if is_limited else stack_of(project)
        recover(project, ledger, hosts_of(project) if hosts is None else hosts, stack)


def hosts_of(project: Project, inventory: Inventory | None = None) -> set[str]:
    """Return the hosts of the project's plays, as far as they are known before the run.

    They are selected from `inventory`, which is the project's by default.
    """
    hosts: set[str] = set()
    for play in project.loader.plays.values():
        with suppress(AuthorError):  # the run reports the error
            rendered = project.render(_as_list(play.hosts), {**play.vars, **project.extra_vars})
            # An element such as "{{ web_servers }}" may itself render to a list.
            patterns = [str(pattern) for element in _as_list(rendered) for pattern in _as_list(element)]
            names = select_names(inventory or project.inventory, patterns, limit=project.options.limit)
            hosts.update(map(str.__str__, names))  # as plain strings, without their origin in the YAML
    return hosts


def _as_list(value: Any) -> list[Any]:
    return list(cast("list[Any]", value)) if isinstance(value, (list, tuple)) else [value]


def review_machines(project: Project, recorded: Mapping[str, Any], contacted: Mapping[str, Any]) -> set[str]:
    """Warn about machines that were replaced or renamed, and return the names of those that must not be pruned.

    `contacted` describes the machines as this run found them, and `recorded` as the ledger has them. `localhost` is not
    compared, because it is a different machine for each controller that shares the ledger.
    """
    recorded = {name: machine for name, machine in recorded.items() if name != CONTROLLER}
    contacted = {name: machine for name, machine in contacted.items() if name != CONTROLLER}
    unprunable: set[str] = set()
    for scopes, warning in review(recorded, contacted, project.inventory.hosts):
        unprunable.update(scopes)
        project.warn(warning)
    return unprunable
