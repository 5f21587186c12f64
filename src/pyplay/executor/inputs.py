"""The inputs that workers get from the controller when they start. `send_inputs` decides how they are passed."""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping, Sequence
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.source import inputs
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.base.source.shapes import Variables
lazy from pyplay.base.source.vault import VaultSecrets
lazy from pyplay.language.inventory.model import Inventory
lazy from pyplay.language.playbook.model import Play, Role, Task
lazy from pyplay.plugins.adapters.vars_plugins import VarsPlugins
lazy from pyplay.tasks.run_mode import RunMode


@dataclass(slots=True, kw_only=True)
class WorkerInputs:
    """The parsed project and the run's options, as plain data.

    Attributes:
        directories: The directories of the playbooks.
        secrets: The texts that were decrypted so far.
        interactive: Whether a user can answer prompts at the controller.
        progress: Whether to report when each host starts a task.
        needs_addresses: Whether the mode reads the tasks' addresses, as plans, applies and the ledger do.
        run_key: See `WorkerSetup`.
    """

    options: RunOptions
    settings: Settings
    directories: Sequence[str]
    extra_vars: Variables
    vault: VaultSecrets | None
    secrets: tuple[str, ...]
    inventory: Inventory
    plays: dict[int, Play]
    roles: Mapping[Any, Role]
    tasks: dict[int, Task]
    interactive: bool = False
    progress: bool = False
    # If this is a function, the process that forks the workers calls it to create the mode.
    mode: RunMode | Callable[[], RunMode]
    needs_addresses: bool = True
    view: inputs.InputView = field(default_factory=inputs.view)
    has_action_plugins: bool = False  # whether a task that is known so far needs one
    vars_plugins: VarsPlugins | None = None  # inherited through a fork, with their cached results
    run_key: str = field(default_factory=lambda: os.urandom(16).hex())
