"""Which loops may run their items at once. `tasks.parallel` runs them.

A task that asks for it, and whose items need the ones before them, is refused. The variable can also be set for a whole
play or run. A task that only inherits it runs its items sequentially, unless that is known to make no difference.
"""

from collections.abc import Mapping
from typing import Any

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.shapes import is_map
from pyplay.base.source.text import origin_of
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.keywords import PARALLEL_VARIABLE
from pyplay.language.playbook.mentions import variables_in
from pyplay.language.playbook.workspace import Workspace, is_template
lazy from pyplay.language.playbook.model import LoopControl, Task

COUNT_HINT = "write how many items may run at once, such as 10"
IN_TURN_HINT = "let the items run in turn: set 'parallel' to 1"


def own_request(control: LoopControl | None, variables: Mapping[str, Any]) -> Any:
    """Return the unrendered number that a task or block itself asks for, or None. `variables` are its `vars`."""
    if control is not None and control.parallel is not None:
        return control.parallel
    return variables.get(PARALLEL_VARIABLE)


def count_of(value: Any) -> int | None:
    """Return the rendered `value` as a number of items, or None if it is none."""
    text = str(value).strip()
    if text.isascii() and text.isdigit() and len(text) < 10 and int(text) > 0:
        return int(text)
    return None


def checked_count(value: Any, origin: Origin) -> int:
    """Like `count_of`, but raise PlaybookError if `value` is no number of items."""
    count = count_of(value)
    if count is None:
        message = f"'parallel' and {PARALLEL_VARIABLE} take a whole number above 0"
        raise PlaybookError.of("parallel-count", message, origin, help=COUNT_HINT)
    return count


def may_inherit(task: Task) -> bool:
    """Whether an inherited variable applies to `task`: it has no `throttle`, and all its module's effects are known."""
    return not task.throttle and traits_of(task.resolved_action).touches.independent


def registered_names(task: Task) -> set[str]:
    """Return the variables that the `register` of `task` sets."""
    if is_map(task.register):
        return set(map(str, task.register))
    return set() if task.register is None else {str(task.register)}


def why_in_turn(task: Task) -> str:
    """Return why each item of `task` needs the one before it, or "" if nothing shows that it does."""
    traits, control = traits_of(task.resolved_action), task.loop_control
    if task.repeat is not None:
        return "a block takes each host through its tasks for one item after the other"
    if traits.is_include_or_meta:
        return f"{traits.name} takes each host through one item after the other"
    if traits.is_set_fact or traits.is_include_vars:
        return f"each item of {traits.name} sees the variables that the items before it have set"
    if control is not None and control.break_when:
        return "'break_when' decides after each item whether the next one runs"
    if traits.name == "pause" or (control is not None and control.pause):
        return "'pause' waits between one item and the next"
    if task.lifecycle is not None and task.lifecycle.actions:
        return "the actions of 'lifecycle' run between one item and the next"
    read_before = variables_in(task.when, [task.args, task.delegate_to, *task.environment])
    if names := read_before & {*registered_names(task), "_task"}:
        return reads_earlier_item(min(names))
    if any("loop_result" in str(condition) for condition in (*task.until, *task.changed_when, *task.failed_when)):
        return reads_earlier_item("_task.loop_result")
    return ""


def reads_earlier_item(name: str) -> str:
    """Return the reason for a loop whose items read the variable `name`, which the task itself registers."""
    return f"each item reads '{name}', which holds the result of the item before it"


def refusal(reason: str) -> str:
    """Return the message for a loop that must run in turn, for `reason`."""
    return f"the items of this loop cannot run at once: {reason}"


def check_request(workspace: Workspace, task: Task, request: Any) -> None:
    """Record an error if `task` cannot run `request` items at once. That is what `own_request` has returned."""
    origin = origin_of(request) or task.origin
    if not is_template(request) and count_of(request) is None:
        workspace.error("parallel-count", "'parallel' takes a whole number above 0", origin, hint=COUNT_HINT)
    elif count_of(request) != 1 and (reason := why_in_turn(task)):
        has_tasks = task.repeat is not None or traits_of(task.resolved_action).is_include_or_meta
        hint = "put the loop, with 'parallel', on each slow task instead" if has_tasks else IN_TURN_HINT
        workspace.error("parallel-loop", refusal(reason), origin, hint=hint)
