"""Fork the zygote as soon as a command starts, and choose what is imported before and after that fork.

The zygote is the process that later forks the workers. Starting it early lets it import the workers' code while the
controller parses the playbooks. Modules that both processes need are imported once, before the fork.
"""

from __future__ import annotations

import importlib
import os
from typing import TYPE_CHECKING

from pyplay.executor.zygote import Zygote

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.executor.zygote import RunWorker

SHARED = (
    "datetime",
    "json",
    "pyplay.inventory.model",
    "pyplay.playbook.workspace",
    "pyplay.shipping.search",
    "pyplay.config.settings",
    "pyplay.source.vault",
    "pyplay.plugins.adapters.user_plugins",
    "pyplay.variables.store",
    "pyplay.executor.send_inputs",
    "pyplay.executor.inputs",
    "pyplay.executor.shared_tasks",
    "pyplay.contract.messages",
)
"""Modules that both the controller and workers need, imported once before the fork."""

LEDGER = ("pyplay.ledger.key", "pyplay.ledger.store.connect", "pyplay.planning.record.ledger_view")
"""Modules that the controller and the workers both need in a run with a ledger."""

PLANNING = (
    *LEDGER,
    "cryptography.hazmat.primitives.ciphers.aead",
    "tempfile",
    "pyplay.planning.record.secrecy",
    "pyplay.planning.record.rule_records",
)
"""Further modules that both the controller and workers need for a plan or an apply."""


def early_zygote() -> Zygote:
    """Return a zygote that imports the worker code and then waits for its inputs (see `send_inputs`)."""
    load_shared()
    if not _may_record_plain_runs():
        return Zygote(load, _unpack)
    _import(*LEDGER)
    return Zygote(_load_for_recording, _unpack)


def _may_record_plain_runs() -> bool:
    """Guess whether `ledger = always` is set, without parsing the settings. A wrong guess only costs time."""
    from pyplay.config.settings_load import find_config  # noqa: PLC0415  # only after `load_shared`

    if "PYPLAY_LEDGER" in os.environ:
        return os.environ["PYPLAY_LEDGER"] == "always"
    path, _ = find_config(os.environ, os.getcwd())  # noqa: PTH109  # importing pathlib takes 3 ms
    if path is None:
        return False
    with open(path, "rb") as file:  # noqa: PTH123  # importing pathlib takes 3 ms
        return b"\nledger=always" in file.read().replace(b" ", b"")


def planning_zygote() -> Zygote:
    """Return the zygote for making a plan. It imports the worker code and SSH while the controller parses."""
    load_shared()
    _import(*PLANNING)
    return Zygote(_load_for_plan, _unpack)


def applying_zygote() -> Zygote:
    """Return the zygote for applying a plan.

    The controller creates the `ApplyMode`, so it needs the worker code, too. That code is therefore imported once,
    before the fork. The zygote imports SSH while the controller reads the plan.
    """
    load_shared()
    load()
    _import("pyplay.planning.apply.apply_mode", "pyplay.planning.snapshot.view", *PLANNING)
    return Zygote(_load_ssh, _unpack)


def _import(*names: str) -> None:
    for name in names:
        importlib.import_module(name)


def _load_for_recording() -> None:
    load()
    _import("pyplay.planning.lifecycle.record_mode")


def _load_for_plan() -> None:
    load()
    _import("pyplay.planning.predict.plan_mode")
    _load_ssh()


def _load_ssh() -> None:
    from pyplay.executor.worker_setup import load_for_hosts  # noqa: PLC0415  # only after `load`

    load_for_hosts(contacts_host=True, connects=True)


def load_shared() -> None:
    """Import the modules that both the controller and workers need."""
    _import(*SHARED)


def load() -> None:
    """Import the worker code. This normally runs in the zygote, while the controller continues with its own work."""
    _import("pyplay.executor.worker_setup", "pyplay.plugins.api.standard", "pyplay.shipping.search")


def _unpack(fds: Sequence[int]) -> RunWorker:
    from pyplay.executor.worker_setup import unpack  # noqa: PLC0415  # only in the zygote

    return unpack(*fds)
