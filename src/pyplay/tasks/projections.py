"""Support `register` as a mapping, whose values are expressions over the task's result. These are *projections*.

For example, `register: {out: _task.result.stdout}` sets the variable `out`. The variable `_task` has these attributes:

- `result` is the current result. In a loop, it is the result of the last item. Conditions can read it, too.
- `loop_result` is the loop's result so far.
- `polymorphic_result` is the value that a plain `register` would hold at that moment.

After a loop, the expressions also see the loop variables of the last item.

Source: the Ansible documentation (2.21), and observed with ansible-core 2.21.
"""

import re
from collections.abc import Mapping, Sequence
from typing import Any, cast

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import Result, is_list, is_map
from pyplay.base.source.text import Trusted, origin_of
from pyplay.tasks.contract import outcome
from pyplay.tasks.contract.values import explain
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.language.templating.templar import Templar

TASK = "_task"
_TASK_WORD = re.compile(r"\b_task\b")


def reads_own_result(task: Task) -> bool:
    """Whether `_task` occurs in a condition of `task` or, if it has a loop, in its arguments or variables."""
    conditions = (*task.when, *task.until, *task.changed_when, *task.failed_when)
    control = task.loop_control
    if control is not None:
        conditions = (*conditions, *control.break_when, control.label)
    if task.loop is not None:
        conditions = (*conditions, task.args, task.vars)
    return any(map(_mentions_task, conditions))


def _mentions_task(raw: Any) -> bool:
    if isinstance(raw, str):
        return TASK in raw and _TASK_WORD.search(raw) is not None
    return any(map(_mentions_task, raw.values() if is_map(raw) else raw if is_list(raw) else ()))


def task_variable(result: Result | None, items: Sequence[dict[str, Any]] | None) -> dict[str, Any]:
    """Return the value of `_task` while a task runs.

    `result` is the newest result. `items` holds the results of the loop's items so far, or is None without a loop.
    """
    variable: dict[str, Any] = {}
    if result is not None:
        variable["result"] = variable["polymorphic_result"] = outcome.without_internal_keys(result)
    if items is not None:
        variable["loop_result"] = outcome.combine_items(items)
    return variable


def projections(task: Task) -> dict[str, Any]:
    """Return the variables that a `register` mapping defines, as unrendered templates."""
    if task.register is None or not isinstance(task.register, Mapping):
        return {}
    expressions = cast("Mapping[str, Any]", task.register)  # pyright: ignore[reportUnknownMemberType]  # checked by the parser
    return {name: _template(expression) for name, expression in expressions.items()}


def _template(expression: Any) -> Any:
    return Trusted(f"{{{{ {expression} }}}}", origin_of(expression)) if isinstance(expression, str) else expression


def project(templar: Templar, templates: Mapping[str, Any]) -> tuple[dict[str, Any], list[str]]:
    """Render the variables in `templates`; return their values, and the errors of those that failed."""
    values: dict[str, Any] = {}
    errors: list[str] = []
    for name, template in templates.items():
        try:
            values[name] = templar.resolve(template)
        except AuthorError as error:
            errors.append(f"register of '{name}' failed: {explain(error)}")
            values[name] = Trusted(
                f"{{{{ undef('the variable {name} is undefined: its register expression failed') }}}}"
            )
    return values, errors
