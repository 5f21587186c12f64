"""The interfaces through which `magic` and `precedence` read the state of the run when a variable is looked up.

`scope` and `manager` implement them. Importing those two modules directly would create an import cycle.
"""

from collections.abc import Mapping, Sequence
from typing import Any, Protocol

lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.base.source.shapes import Variables
lazy from pyplay.language.inventory.members import Host
lazy from pyplay.language.inventory.model import Inventory
lazy from pyplay.language.playbook.model import Play, Task
lazy from pyplay.language.variables.store import Store


class RunState(Protocol):
    """The values shared by all tasks and hosts of a run. `VariableManager` implements it."""

    settings: Settings
    options: RunOptions
    store: Store
    extra_vars: Variables
    basedir: str
    merging: bool
    inject_facts: bool
    injects_by_default: bool

    @property
    def inventory(self) -> Inventory:
        """The hosts and groups."""
        ...

    @property
    def groups(self) -> Mapping[str, Sequence[Any]]:
        """Host names by group name."""
        ...

    def hostvars_of(self, play: Play | None) -> Mapping[str, Any]:
        """Return the magic variable `hostvars` as `play` sees it."""
        ...

    def scope(self, host: str | None, play: Play | None, task: Task | None = None) -> LookupContext:
        """Return the variables that `task` of `play` sees on `host`."""
        ...


class LookupContext(Protocol):
    """The host, play and task for which a variable is looked up. `VariableScope` implements it.

    `name` is the host's name, and `host` is its inventory entry. Any of `name`, `host`, `play` and `task` may be None.
    """

    manager: RunState
    name: str | None
    host: Host | None
    play: Play | None
    task: Task | None
    inventory_vars: Sequence[Mapping[str, Any]]

    def find(self, name: str) -> Any:
        """Return the unrendered value that users, facts or the inventory give to `name`, or MISSING."""
        ...
