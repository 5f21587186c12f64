"""Fork the zygote as soon as a command starts, and choose what is imported before and after that fork.

The zygote is the process that later forks the workers. Starting it early lets it import the workers' code while the
controller parses the playbooks. Modules that both processes need are imported once, before the fork.
`commands.preload` adds those of plans and the ledger.
"""

import importlib
import os
from collections.abc import Sequence

from pyplay.executor.zygote import RunWorker, Zygote
lazy from pyplay.base.config.settings_load import find_config
lazy from pyplay.executor import worker_setup

SHARED = (
    "datetime",
    "json",
    "pathlib",
    "pyplay.language.inventory.model",
    "pyplay.language.playbook.workspace",
    "pyplay.transport.shipping.search",
    "pyplay.base.config.settings",
    "pyplay.base.source.vault",
    "pyplay.plugins.adapters.user_plugins",
    "pyplay.language.variables.store",
    "pyplay.language.playbook.keywords",
    "pyplay.language.playbook.fields",
    "pyplay.tasks.arguments",  # with Jinja and the templating
    "pyplay.executor.send_inputs",
    "pyplay.executor.inputs",
    "pyplay.executor.shared_tasks",
    "pyplay.tasks.contract.messages",
    "pyplay.tasks.contract.executor",
    "pyplay.tasks.contract.hints",
    "pyplay.tasks.contract.loop_progress",
    "pyplay.tasks.contract.outcome",
    "pyplay.tasks.contract.values",
    "pyplay.tasks.actions.registry",
    "pyplay.base.config.options",
    "pyplay.executor.frames",
    "pyplay.executor.plugin_services",
    "pyplay.language.inventory.varfiles",
    "pyplay.base.source.name_facts",
    "pyplay.language.templating.secrets",
    "pyplay.language.templating.watch",
    "pyplay.language.templating.environment",
    "pyplay.language.variables.manager",
    "pyplay.language.variables.fact_cache",
    "pyplay.tasks.actions.base",
    "pyplay.tasks.hosts.option_sources",
)
"""Modules that both the controller and workers need, imported once before the fork."""


def early_zygote() -> Zygote:
    """Return a zygote that imports the worker code and then waits for its inputs (see `send_inputs`)."""
    load_shared()
    return Zygote(load, unpack)


def may_record_regular_runs() -> bool:
    """Guess whether `ledger = always` is set, without parsing the settings. A wrong guess only costs time."""
    if "PYPLAY_LEDGER" in os.environ:
        return os.environ["PYPLAY_LEDGER"] == "always"
    path, _ = find_config(os.environ, os.getcwd())  # noqa: PTH109  # importing pathlib takes 3 ms
    if path is None:
        return False
    with open(path, "rb") as file:  # noqa: PTH123  # importing pathlib takes 3 ms
        return b"\nledger=always" in file.read().replace(b" ", b"")


def import_all(*names: str) -> None:
    """Import these modules."""
    for name in names:
        importlib.import_module(name)


def load_shared() -> None:
    """Import the modules that both the controller and workers need."""
    import_all(*SHARED)


def load() -> None:
    """Import the worker code. This normally runs in the zygote, while the controller continues with its own work."""
    import_all("pyplay.executor.worker_setup", "pyplay.plugins.api.standard", "pyplay.transport.shipping.search")


def unpack(fds: Sequence[int]) -> RunWorker:
    """Return the workers' main function, for the inputs that `send_inputs` has pickled."""
    return worker_setup.unpack(*fds)
