"""Build task results from module and action output: one per item, and one for the whole loop.

The keys and their meanings match Ansible's registered results.
"""

from collections.abc import Sequence

lazy from pyplay.base.source.shapes import Result, ResultView

NO_TRACEBACK = "(traceback unavailable)"


def skipped(false_condition: object) -> Result:
    """Return the result of a task (or item) whose `when` did not hold."""
    shown = str(false_condition) if isinstance(false_condition, str) else false_condition
    return {
        "changed": False,
        "failed": False,
        "skipped": True,
        "skip_reason": "Conditional result was False",
        "false_condition": shown,
    }


def failure(msg: str, **more: object) -> Result:
    """Return the result of a task that failed before or outside its module."""
    return {"failed": True, "changed": False, "msg": msg, "exception": NO_TRACEBACK, **more}


def unreachable(msg: str) -> Result:
    """Return the result of a task whose host could not be reached."""
    return {"unreachable": True, "failed": False, "changed": False, "msg": msg, "exception": NO_TRACEBACK}


def add_standard_keys(result: Result) -> Result:
    """Add the standard keys to `result` in place: failed, changed, and the lines of stdout and stderr."""
    if "failed" not in result:
        result["failed"] = result.get("rc") not in (None, 0, "0")
    result["failed"] = bool(result["failed"])
    result["changed"] = bool(result.get("changed"))
    for stream in ("stdout", "stderr"):
        text = result.get(stream)
        if isinstance(text, str) and f"{stream}_lines" not in result:
            result[f"{stream}_lines"] = text.splitlines()
    if result["failed"]:
        result.setdefault("exception", NO_TRACEBACK)
        reason = result.get("message") or "Unknown error, the result has no message"
        result.setdefault("msg", f"Task failed: Module failed: {reason}")
    return result


def set_failed(result: Result, *, failed: bool) -> None:
    """Override the module's status with the outcome of failed_when, in place."""
    if "exception" in result:
        result["failed_when_suppressed_exception"] = result.pop("exception")
    if failed:
        result["exception"] = NO_TRACEBACK
        result["msg"] = result.get("msg") or "Task failed: failed_when is true"
    result["failed"] = failed


def fail_condition(result: Result, keyword: str, problem: str) -> None:
    """Fail `result` in place because the condition of `keyword` could not be evaluated.

    A result that had already failed keeps its message, and its exception moves to another key.
    """
    if result.get("failed"):
        result[f"{keyword}_suppressed_exception"] = result.get("exception") or NO_TRACEBACK
    elif keyword != "break_when" or not ("msg" in result or "_ansible_verbose_always" in result):  # keep debug's output
        result["msg"] = result.get("msg") or f"Task failed: {problem}"
    result.update({"failed": True, f"{keyword}_result": problem, "exception": NO_TRACEBACK})


def without_internal_keys(result: ResultView) -> Result:
    """Return the part of a result that `register` stores, which excludes the internal `_ansible_*` keys."""
    return {key: value for key, value in result.items() if not key.startswith("_ansible_")}


def empty_loop() -> Result:
    """Return the result of a loop without items."""
    reason = "No items in the list"
    return {
        "changed": False,
        "failed": False,
        "skipped": True,
        "skip_reason": reason,
        "skipped_reason": reason,
        "results": [],
    }


def combine_items(results: Sequence[Result]) -> Result:
    """Combine the item results, in order, into the result of the whole loop."""
    loop_result: Result = {
        "results": [without_internal_keys(result) for result in results],
        "changed": any(result.get("changed") for result in results),
        "failed": any(result.get("failed") for result in results),
    }
    if all(result.get("skipped") for result in results):
        loop_result["skipped"] = True
    if any(result.get("unreachable") for result in results):
        loop_result["unreachable"] = True
    if loop_result["failed"]:
        loop_result["msg"] = "One or more items failed"
    else:
        loop_result["msg"] = "All items skipped" if loop_result.get("skipped") else "All items completed"
    for key in ("warnings", "deprecations"):
        gathered = [entry for result in results for entry in result.get(key) or ()]
        if gathered:
            loop_result[key] = gathered
    return loop_result


def use_old_keys(result: Result, *, looped: bool) -> None:
    """Give a task's `result` the keys of ansible-core 2.16, in place. Playbooks test which of them are defined."""
    items: list[Result] = result.get("results", []) if looped else []
    for each in (result, *items):
        if each.get("failed") is False and ("false_condition" in each or (looped and each is result)):
            del each["failed"]
        if isinstance(each.get("changed_when_result"), bool):
            del each["changed_when_result"]
        if (traceback := each.pop("failed_when_suppressed_exception", NO_TRACEBACK)) != NO_TRACEBACK:
            each["exception"] = traceback
        if "ansible_job_id" in each:
            each.update({key: int(each[key]) for key in ("started", "finished") if isinstance(each.get(key), bool)})
    if items:
        result.setdefault("skipped", False)
    elif looped and "false_condition" not in result:
        result.pop("skip_reason", None)
