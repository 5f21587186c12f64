"""Give a session the variables that it needs, and no others. This runs in its relay; `variables` is the other end.

Before a round, the session gets what is new about its own hosts, and the variables of the round's play and roles.
It asks for anything about other hosts when a task reads it. Variable files and vars plugins are read here.
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from copy import copy
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import Variables
from pyplay.base.source.text import SourceMap
from pyplay.executor.cluster.calls import dumps
from pyplay.executor.cluster.variables import Changes, Reading, Roots
from pyplay.executor.wire import NewVariables
from pyplay.language.inventory.members import NO_VARS, Host
from pyplay.language.playbook.model import Play, Role, Task
from pyplay.language.templating.views import View, viewing
from pyplay.language.variables.log import Delta, LogEntry, LogReader
from pyplay.language.variables.store import HOST_LAYERS
lazy from pyplay.executor.inherited import WorkerSetup
lazy from pyplay.language.inventory.model import Inventory
lazy from pyplay.tasks.contract.messages import Round

HOLDS_VAULT = b"VaultSecrets"
"""A pickle that holds the vault's passwords has these bytes."""


def without_variables(inventory: Inventory) -> Inventory:
    """Return a copy of `inventory` that has only its hosts and groups."""
    bare = copy(inventory)
    bare.vars_files = []
    for group in bare.groups.values():
        group.vars = SourceMap()
    for host in bare.hosts.entries():
        if isinstance(host, Host):
            host.vars = NO_VARS
    return bare


class VariableFeed:
    """Tracks what one session knows. It takes the variables out of the plays and roles of `setup`, before they travel.

    `position` is how far the session's rounds have come in the variable log.
    """

    def __init__(self, setup: WorkerSetup, log: int, roles: Iterable[Role]) -> None:
        self._setup, self._manager, self._log = setup, setup.variables, LogReader(log)
        self.position = 0
        self._hosts = {""}  # the session's own; "" holds the values of the play
        self._used: set[str] = set()
        self._sent: dict[tuple[str, Roots], Sequence[Variables]] = {}  # the inventory layers
        self._numbers: dict[int, tuple[int, Variables]] = {}  # by the id of a layer that was sent
        self._withheld: dict[Play | Role, dict[str, Variables]] = {}  # by attribute; empty once they are sent
        for play in setup.shared_tasks.plays.values():
            self._withheld[play], play.vars, play.file_vars = {"vars": play.vars}, {}, {}
            self.withhold(play.roles)
        self.withhold([*roles, *(task.role for task in setup.shared_tasks.tasks.values())])

    def withhold(self, roles: Iterable[Role | None]) -> None:
        """Take the variables out of the `roles` that are new."""
        for role in _with_relatives(roles):
            if role not in self._withheld:
                self._withheld[role], role.vars, role.defaults = {"vars": role.vars, "defaults": role.defaults}, {}, {}

    def catch_up(self) -> None:
        """Bring the relay's own variables up to date. Most rounds go without."""
        self._setup.follow(self.position)

    def before(self, work: Round) -> NewVariables:
        """Return what the session must learn before it runs `work`."""
        task = self._setup.shared_tasks.tasks[work.task_id]
        play, changes = self._setup.shared_tasks.plays[task.play_id], Changes(has_moved=work.position > self.position)
        self.position = max(self.position, work.position)
        self._add_log(changes)
        for host in work.hosts:
            if host not in self._hosts:
                self._hosts.add(host)
                changes.new_hosts[host] = self.stored(host)
        self._add_layers(changes, work.hosts, play, task)
        owners = [owner for owner in (play, *_with_relatives([task.role, *play.roles])) if self._withheld.get(owner)]
        for owner in owners:
            changes.attributes.append(self._withheld[owner])
            self._withheld[owner] = {}
        return NewVariables(tuple(owners), dumps(changes))

    def _add_log(self, changes: Changes) -> None:
        entries: list[LogEntry] = []
        for entry in self._log.advance(self.position):
            self._used.add(entry.layer)
            if entry.layer == "play_start":  # the session may have had no part in the plays before
                entries = [each for each in entries if each.host or each.layer == "inventory"]
            if entry.host in self._hosts or entry.layer == "inventory":
                entries.append(entry)
        changes.used, decoded = self._used, dict[int, Any]()
        for entry in entries:
            if entry.start not in decoded:
                payload = self._log.payload(entry)
                if entry.layer == "inventory":
                    decoded[entry.start] = _membership(self._log.values(entry))
                else:
                    decoded[entry.start] = self._log.values(entry) if HOLDS_VAULT in payload else payload
            changes.log.append((entry.host, entry.layer, decoded[entry.start]))
        if any(entry.layer == "inventory" for entry in entries):
            self.catch_up()
            self._sent, self._numbers = {}, {}
            changes.changed_by_add_host = self._manager.store.changed_by_add_host

    def _add_layers(self, changes: Changes, hosts: Sequence[str], play: Play, task: Task) -> None:
        roots = self._manager.vars_roots(play, task)
        for host in hosts:
            try:
                layers = self._manager.inventory_layers(host, roots)
            except AuthorError:  # the session will ask, and so get the error
                continue
            if self._sent.get((host, roots)) is not layers:
                self._sent[host, roots] = layers
                for layer in layers:
                    if id(layer) not in self._numbers:
                        self._numbers[id(layer)] = len(self._numbers), layer
                        changes.layers[len(self._numbers) - 1] = layer
                changes.stacks[host, roots] = [self._numbers[id(layer)][0] for layer in layers]

    # The session calls the rest.

    def stored(self, host: str) -> list[Delta]:
        """Return all that the run has stored for `host`, with its cached facts."""
        self.catch_up()
        store = self._manager.store
        return [Delta(host, layer, values) for layer in HOST_LAYERS if (values := store.layer(layer, host))]

    def inventory_layers(self, host: str, roots: Roots) -> Sequence[Variables]:
        """See `VariableManager.inventory_layers`. Raises AuthorError."""
        self.catch_up()
        return self._manager.inventory_layers(host, roots)

    def names(self, host: str, basedir: str, view: View) -> list[str]:
        """Return the names in `hostvars[host]`. Raises AuthorError."""
        self.catch_up()
        with viewing(view):
            return list(self._manager.host_templar(host, basedir).scope.names())

    def read(self, wanted: Sequence[tuple[str, str]], basedir: str, view: View) -> dict[tuple[str, str], Reading]:
        """Return the `wanted` (host, name) of `hostvars`. Raises AuthorError for the first; others are left out."""
        self.catch_up()
        with viewing(view):
            readings = {wanted[0]: self._read(*wanted[0], basedir)}
            for host, name in wanted[1:]:
                with suppress(AuthorError, KeyError):
                    readings[host, name] = self._read(host, name, basedir)
        return readings

    def _read(self, host: str, name: str, basedir: str) -> Reading:
        scope: Any = self._manager.host_templar(host, basedir).scope
        layers = [(layer.name, _only(values, name)) for layer, values in scope.layers_with(name)]
        return layers, scope.is_fact(name)


def _only(values: Variables, name: str) -> Variables:
    if not isinstance(values, SourceMap):
        return {name: values[name]}
    origins = {name: values.key_origins[name]} if name in values.key_origins else {}
    return SourceMap({name: values[name]}, values.origin, origins)


def _membership(change: Variables) -> Variables:
    """Return a change of the inventory (see `language.variables.changes`) without its variables."""
    return {
        kind: without_variables(details) if kind == "refresh" else {**details, "vars": {}}
        for kind, details in change.items()
        if kind != "files"
    }


def _with_relatives(roles: Iterable[Role | None]) -> Iterator[Role]:
    """Yield `roles` and the roles whose variables they may see, once each."""
    seen, waiting = set["Role"](), list(roles)
    while waiting:
        if (role := waiting.pop()) is not None and role not in seen:
            seen.add(role)
            waiting += (*role.dependencies, *role.parents)
            yield role
