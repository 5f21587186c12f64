"""Run a call whose resources are already in the ledger. It reports them only if it changes something or fails.

Most such calls change nothing, so this avoids the cost of finding their resources.
"""

from pyplay.remote.module_utils.examining.machine import identify
from pyplay.remote.module_utils.module import MACHINE, RESOURCES, call_catching

NOT_RUN = "not run"


def examine(run, module):
    """Return the result of `run(module)`.

    With the term `rehearse`, the module first runs in check mode. If that shows nothing to do, its result is returned.

    The controller may leave out the term `survey` and the code that goes with it, to send less. If such a call turns
    out to have work to do, it returns NOT_RUN, and the controller sends it again with the survey.
    """
    result = _result_if_unchanged(run, module) if module.terms.get("rehearse") else None
    if result is not None:
        return dict(result, **{MACHINE: identify()}) if module.terms.get("identify") else result
    if "survey" not in module.terms:
        return {RESOURCES: NOT_RUN}
    # importing it takes longer than a small module
    from pyplay.remote.module_utils.examining import examination  # noqa: PLC0415

    result = examination.examine(run, module)
    if not result.get("changed") and not result.get("failed"):
        del result[RESOURCES]
    return result


def _result_if_unchanged(run, module):
    """Run the module in check mode. Return the result if it has no change, failure or warning; otherwise None."""
    dry_run = module.copy_with()
    dry_run.check_mode, dry_run.warnings, dry_run.deprecations = True, [], []
    result = call_catching(run, dry_run)
    unusual = dry_run.warnings or dry_run.deprecations or any(map(result.get, ("changed", "failed", "skipped")))
    return None if unusual else result
