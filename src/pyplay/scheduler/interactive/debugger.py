"""The task debugger: inspect a failed task, change it, and run it again.

Commands, as in Ansible: `p EXPRESSION`, `task.args[KEY] = VALUE`, `task_vars[KEY] = VALUE`, `u` (apply changed
variables to the task), `r` (redo), `c` (continue), `q` (quit). Without a terminal, the run continues.
"""

import re
from collections.abc import Callable
from enum import Enum
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.diagnostic_text import escape
from pyplay.base.source.text import Trusted
from pyplay.scheduler.interactive.stepper import QuitRun
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.scheduler.batch import Batch
lazy from pyplay.tasks.contract.messages import TaskResult

_ASSIGN = r"(task\.args|task_vars)\[\s*(['\"])(?P<key>.+?)\2\s*\]\s*=\s*(?P<value>.+)"
_HELP = "p EXPRESSION, task.args['KEY'] = VALUE, task_vars['KEY'] = VALUE, u(pdate_task), r(edo), c(ontinue), q(uit)"


class DebuggerChoice(Enum):
    """How the user ended a debugger session."""

    CONTINUE = "continue"
    REDO = "redo"


def should_debug(task: Task, result: TaskResult, *, default: str, ignored_too: bool) -> bool:
    """Whether `result` starts the debugger.

    The task's `debugger` keyword decides. If the task has none, `default` is used. The valid values are always, never,
    on_failed, on_unreachable and on_skipped. If `ignored_too` is set, a failure that `ignore_errors` covers starts the
    debugger as well.
    """
    when = str(result.debugger or task.debugger or default)
    failed = result.failed and (not result.ignored or ignored_too)
    return (
        when == "always"
        or (when == "on_failed" and (failed or (default == when and result.unreachable)))
        or (when == "on_unreachable" and result.unreachable)
        or (when == "on_skipped" and result.skipped)
    )


class Debugger:
    """One debugger session for one result. Afterwards, `task` includes the user's changes, ready for a redo."""

    def __init__(self, batch: Batch, task: Task, result: TaskResult) -> None:
        self._batch, self._result, self._terminal = batch, result, batch.context.terminal
        self._original_task = task
        self.task = task
        self._args: dict[str, Any] = dict(task.args)
        self._vars: dict[str, Any] = {}

    def run(self) -> DebuggerChoice:
        """Read commands until one ends the session; without a terminal, continue the run. Raises QuitRun."""
        commands: dict[str, Callable[[], DebuggerChoice | None]] = {
            "r": lambda: DebuggerChoice.REDO,
            "redo": lambda: DebuggerChoice.REDO,
            "c": lambda: DebuggerChoice.CONTINUE,
            "continue": lambda: DebuggerChoice.CONTINUE,
            "u": self._update,
            "update_task": self._update,
        }
        while True:
            name = self._batch.renderer.name(self._original_task, self._result.host)
            question = escape(f"[{self._result.host}] TASK: {name} (debug)> ")
            if not self._terminal.interactive:
                self._terminal.show(question)
                return DebuggerChoice.CONTINUE
            line = self._terminal.ask(question, echo=True)
            if line is None:
                return DebuggerChoice.CONTINUE
            choice = commands.get(line.strip(), lambda line=line: self._run_other_command(line.strip()))()
            if choice is not None:
                self._finish()
                return choice

    def _run_other_command(self, line: str) -> None:
        if line in ("q", "quit"):
            raise QuitRun("the run was ended in the debugger")
        if line.startswith(("p ", "pprint ")):
            self._terminal.show(self._format_value(line.partition(" ")[2].strip()))
        elif assignment := re.fullmatch(_ASSIGN, line):
            self._assign(assignment)
        elif line:
            self._terminal.show(_HELP)

    def _format_value(self, expression: str) -> str:
        special_values = {
            "task": self.task.label,
            "task.args": self._args,
            "result": self._result.result,
            "host": self._result.host,
        }
        if expression in special_values:
            return repr(special_values[expression])
        try:
            return repr(self._evaluate(expression))
        except AuthorError as error:
            return escape(str(error))

    def _evaluate(self, expression: str) -> Any:
        context = self._batch.context
        templar = context.variables.templar(self._result.host, self._batch.play, self.task)
        extra = {"result": self._result.result, "task": {"args": self._args, "name": self.task.name}, **self._vars}
        return templar.with_vars(extra).evaluate(Trusted(expression))

    def _assign(self, assignment: re.Match[str]) -> None:
        target = self._args if assignment[1] == "task.args" else self._vars
        try:
            target[assignment["key"]] = self._evaluate(assignment["value"])
        except AuthorError as error:
            self._terminal.show(escape(str(error)))

    def _update(self) -> None:
        """Do nothing. The command exists for compatibility with Ansible; `_finish` always applies the changes."""

    def _finish(self) -> None:
        """If the user changed arguments or variables, define the changed task under a new id."""
        if self._args == dict(self.task.args) and not self._vars:
            return
        context = self._batch.context
        new_task = context.loader.make_task(self._batch.play, self.task.action, self._args)
        params = (*self.task.include_params, self._vars)
        changed = replace(self.task, id=new_task.id, args=self._args, include_params=params)
        self.task = changed
        context.pool.define([changed])
