"""The early zygote of a command that plans, applies or records. See `executor.preload`."""

from pyplay.executor.preload import import_all, load, load_shared, unpack
from pyplay.executor.zygote import Zygote
lazy from pyplay.executor.worker_setup import load_for_hosts

LEDGER = ("pyplay.ledger.key", "pyplay.ledger.store.sql", "pyplay.state.recording.worker.ledger_view")
"""Modules that the controller and the workers both need in a run with a ledger."""

PLANNING = (
    *LEDGER,
    "cryptography.hazmat.primitives.ciphers.aead",
    "tempfile",
    "pyplay.state.calls.secrecy",
    "pyplay.state.recording.worker.rule_records",
)
"""Further modules that both the controller and workers need for a plan or an apply."""


def recording_zygote() -> Zygote:
    """Return the zygote for a run without a plan that writes to the ledger."""
    load_shared()
    import_all(*LEDGER)
    return Zygote(_load_for_recording, unpack)


def planning_zygote() -> Zygote:
    """Return the zygote for making a plan. It imports the worker code and SSH while the controller parses."""
    load_shared()
    import_all(*PLANNING)
    return Zygote(_load_for_plan, unpack)


def applying_zygote() -> Zygote:
    """Return the zygote for applying a plan.

    The controller creates the `ApplyMode`, so it needs the worker code, too. That code is therefore imported once,
    before the fork. The zygote imports SSH while the controller reads the plan.
    """
    load_shared()
    load()
    import_all("pyplay.state.apply.worker.apply_mode", "pyplay.state.plan.snapshot.view", *PLANNING)
    return Zygote(_load_ssh, unpack)


def _load_for_recording() -> None:
    load()
    import_all("pyplay.state.lifecycle.item_rules")


def _load_for_plan() -> None:
    load()
    import_all("pyplay.state.predict.worker.plan_mode")
    _load_ssh()


def _load_ssh() -> None:
    load_for_hosts(contacts_host=True, connects=True)
