"""The inputs that workers get from the controller when they start. `send_inputs` decides how they are passed."""

from __future__ import annotations

from dataclasses import field
from typing import TYPE_CHECKING, Any

from pyplay.source import outside
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping, Sequence

    from pyplay.inventory.model import Inventory
    from pyplay.playbook.model import Play, Role, Task
    from pyplay.source.options import RunOptions
    from pyplay.source.settings import Settings
    from pyplay.source.vault import VaultSecrets
    from pyplay.templating.plugins.vars_plugins import VarsPlugins
    from pyplay.workers.task.task_run import RunMode


@dataclass(slots=True, kw_only=True)
class WorkerInputs:
    """The inputs that workers get from the controller, as plain data.

    `directories` are the playbook directories, `secrets` the texts that were decrypted so far. `interactive` and
    `progress` are as in `WorkerSetup`.
    """

    options: RunOptions
    settings: Settings
    directories: Sequence[str]
    extra_vars: Mapping[str, Any]
    vault: VaultSecrets | None
    secrets: tuple[str, ...]
    inventory: Inventory
    plays: dict[int, Play]
    roles: Mapping[Any, Role]
    tasks: dict[int, Task]
    interactive: bool = False
    progress: bool = False
    mode: RunMode | Callable[[], RunMode] | None = None  # a function is called in the zygote; None: a plain run
    witness: Any = None  # of a run with a ledger: `planning.ledger.witness.StackObserver`
    view: outside.InputView = field(default_factory=outside.view)
    vars_plugins: VarsPlugins | None = None  # inherited by fork, with their answers so far
