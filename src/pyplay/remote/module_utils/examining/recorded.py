"""Run a call whose resources are already in the ledger, the database of applied resources.

Most of these calls change nothing. To save time, a call reports its resources only if it changes something or fails.
"""

from pyplay.remote.module_utils.examining.machine import identify
from pyplay.remote.module_utils.module import MACHINE, RESOURCES, call_catching

NOT_RUN = "not run"
_EXAMINATION = "pyplay.remote.module_utils.examining.examination"


def examine(run, module):
    """Return the result of `run(module)`.

    `module.terms` holds the controller's instructions for the call:

    - If `recorded` is "rehearse", the module first runs in check mode. If that shows nothing to do, its result is
      returned.
    - If `recorded` is "job", the module is `async_status`. It passes on the job's report, and needs no survey.
    - `survey` names the code that reads the module's resources. To send less, the controller may leave out this key and
      that code. If the call then has work to do, it returns NOT_RUN, and the controller sends it again with the survey.
    """
    result = _result_if_unchanged(run, module) if module.terms["recorded"] == "rehearse" else None
    if module.terms["recorded"] == "job":
        result = call_catching(run, module)
    if result is not None:
        return dict(result, **{MACHINE: identify()}) if module.terms.get("identify") else result
    if "survey" not in module.terms:
        return {RESOURCES: NOT_RUN}
    # The controller sends all code that `import` statements name. Most calls do not need this code, so avoid one.
    result = __import__(_EXAMINATION, None, None, ["examine"]).examine(run, module)
    if not result.get("changed") and not result.get("failed"):
        del result[RESOURCES]
    elif MACHINE not in result:  # every report says which machine it comes from
        result[MACHINE] = identify()
    return result


def _result_if_unchanged(run, module):
    """Run the module in check mode. Return the result if it has no change, failure or warning; otherwise None."""
    dry_run = module.copy_with()
    dry_run.check_mode, dry_run.warnings, dry_run.deprecations = True, [], []
    result = call_catching(run, dry_run)
    unusual = dry_run.warnings or dry_run.deprecations or any(map(result.get, ("changed", "failed", "skipped")))
    return None if unusual else result
