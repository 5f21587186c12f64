"""The zygote that is forked when a command begins."""

from __future__ import annotations

import importlib
from typing import TYPE_CHECKING

from pyplay.startup.patterns import late_patterns
from pyplay.startup.worker_libraries import load_asyncio_and_jinja
from pyplay.workers.processes.zygote import Zygote

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.workers.processes.zygote import RunWorker

SHARED = (
    "datetime",
    "pyplay.inventory.model",
    "pyplay.playbook.workspace",
    "pyplay.shipping.search",
    "pyplay.source.settings",
    "pyplay.source.vault",
    "pyplay.templating.plugins.user_plugins",
    "pyplay.variables.store",
    "pyplay.workers.lookahead.messages",
    "pyplay.workers.lookahead.rules",
    "pyplay.workers.processes.handover",
    "pyplay.workers.processes.inputs",
    "pyplay.workers.processes.shared_tasks",
    "pyplay.workers.contract.messages",
)
"""What controller and workers are both made of, with all that it imports: loaded before they part, once for both."""


def early_zygote() -> Zygote:
    """Return a zygote that loads what workers are made of, and waits for what they work on (`handover`)."""
    load_shared()
    return Zygote(load, _unpack)


def load_shared() -> None:
    """Load what controller and workers are both made of."""
    with late_patterns():
        importlib.import_module("json")  # it does without most of its patterns
    for name in SHARED:
        importlib.import_module(name)


def load() -> None:
    """Load what workers are made of: the controller has no use for it, and goes on meanwhile."""
    load_asyncio_and_jinja()
    for name in (
        "pyplay.workers.processes.worker_setup",
        "pyplay.templating.plugins.standard",
        "pyplay.shipping.search",
    ):
        importlib.import_module(name)


def _unpack(descriptors: Sequence[int]) -> RunWorker:
    from pyplay.workers.processes.worker_setup import unpack  # noqa: PLC0415  # in the zygote alone

    return unpack(*descriptors)
