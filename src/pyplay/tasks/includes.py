"""The worker's part of `include_tasks` and `include_role`: render what the controller is to load."""

from collections.abc import Sequence
from typing import Any

from pyplay.base.source import inputs
from pyplay.base.source.shapes import ModuleOptions, Result, Variables
from pyplay.language.playbook.model import Repeat, Task, TaskKind
from pyplay.language.templating.lookups.search import candidates
from pyplay.language.templating.templar import Templar
from pyplay.tasks.arguments import render_apply, render_arguments
from pyplay.tasks.contract import outcome
from pyplay.tasks.contract.messages import IncludeCall
from pyplay.tasks.keywords import attempts_of, delay_of
lazy from pyplay.tasks.context import TaskContext

INCLUDES = (TaskKind.INCLUDE_TASKS, TaskKind.INCLUDE_ROLE)


async def render_include(
    context: TaskContext, task: Task, templar: Templar, item_vars: Variables
) -> tuple[Result, IncludeCall | None]:
    """Return an item's result, and what it includes unless it is skipped. Raises AuthorError."""
    if task.repeat is not None:
        return {"changed": False, "failed": False}, await _repeat_block(context, task, templar, item_vars)
    args = await context.evaluator.run(render_arguments, task, templar, context.names)
    if _has_null_file(args):
        condition = _empty_string_condition(task.when)
        if condition is not None:
            return outcome.skipped(condition), None
    if not inputs.view().is_live:
        note_included_file(args, templar)
    apply = await context.evaluator.run(render_apply, task, templar) if task.apply else None
    include = IncludeCall(args=args, item_vars=dict(item_vars), vars=dict(task.vars), apply=apply)
    return {"changed": False, "failed": False}, include


async def _repeat_block(context: TaskContext, task: Task, templar: Templar, item_vars: Variables) -> IncludeCall | None:
    """Return the call for an item or attempt of a block, after the wait before it (see `playbook.repeats`)."""
    args = dict(task.args)
    if task.repeat is Repeat.BLOCK:
        args["attempts"] = await context.evaluator.run(attempts_of, templar, task)
    elif not context.options.planning:
        await context.sleep(await context.evaluator.run(delay_of, templar, task))
    return None if task.repeat is Repeat.PAUSE else IncludeCall(args=args, item_vars=dict(item_vars))


def note_included_file(args: ModuleOptions, templar: Templar) -> None:
    """Tell a plan or an apply where the controller may find the file that an include names."""
    name = args.get("file", args.get("_raw_params"))
    if isinstance(name, str):
        for path in candidates(templar.search_path, templar.basedir, "tasks", name):
            inputs.note_path(path)


def _has_null_file(args: ModuleOptions) -> bool:
    """Whether the arguments of an include name a file that is null."""
    return any(name in args and args[name] is None for name in ("_raw_params", "file"))


def _empty_string_condition(conditions: Sequence[Any]) -> Any:
    """Return the first condition that compares with the empty string, or None.

    `when: file != ""` was the documented way to skip an include if first_found found no file. Up to 2.18, first_found
    returned an empty string in that case. Later versions return null, so the condition is true although the include
    should be skipped.
    """
    return next((text for text in conditions if isinstance(text, str) and ("''" in text or '""' in text)), None)
