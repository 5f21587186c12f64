"""Running a call that the ledger holds already. Its resources are reported only if it changes something or fails."""

from pyplay.remote.module_utils.examining.machine import identify
from pyplay.remote.module_utils.module import MACHINE, RESOURCES, attempt

NOT_RUN = "not run"


def examine(run, module):
    """Return the result of `run(module)`. With the term `rehearse`, check mode first tests whether it would change.

    A call that came without a `survey` is only rehearsed. If it has more to do, the controller must send it again.
    """
    result = _unchanged(run, module) if module.terms.get("rehearse") else None
    if result is not None:
        return dict(result, **{MACHINE: identify()}) if module.terms.get("identify") else result
    if "survey" not in module.terms:
        return {RESOURCES: NOT_RUN}
    from pyplay.remote.module_utils.examining import examination  # noqa: PLC0415  # costs more than a small module

    result = examination.examine(run, module)
    if not result.get("changed") and not result.get("failed"):
        del result[RESOURCES]
    return result


def _unchanged(run, module):
    """Return the result of check mode if a real run would have the same, else None."""
    rehearsal = module.copy_with()
    rehearsal.check_mode, rehearsal.warnings, rehearsal.deprecations = True, [], []
    result = attempt(run, rehearsal)
    unusual = rehearsal.warnings or rehearsal.deprecations or any(map(result.get, ("changed", "failed", "skipped")))
    return None if unusual else result
