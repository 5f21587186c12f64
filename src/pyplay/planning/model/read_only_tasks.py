"""Decide which tasks a plan may really run, because they only read.

A command has no check mode, so its result is unknown, and so is each task that uses it. Running `nginx -v` would decide
those tasks. But a plan must change nothing, so it needs evidence that a task only reads.

There are three kinds of evidence, and `changed_when: false` alone is none of them:

- the project *declares* the task in the setting `read_only_tasks`;
- the task has both `changed_when: false` and `check_mode: false`, so that `--check` runs it, too;
- it has `changed_when: false`, and its command line confirms that (see `read_only_commands`).
"""

from __future__ import annotations

import difflib
import re
from functools import cache
from typing import TYPE_CHECKING

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.unknowns.value import unknown_in
from pyplay.planning.model import traits
from pyplay.planning.model.read_only_commands import only_reads
from pyplay.tasks.keywords import flag

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator

    from pyplay.base.config.settings import Settings
    from pyplay.base.source.shapes import ModuleOptions
    from pyplay.language.playbook.model import Task
    from pyplay.language.templating.templar import Templar


def is_declared(task: Task, settings: Settings) -> bool:
    """Whether the setting `read_only_tasks` names `task`."""
    text = settings.read_only_tasks
    if not text or not _can_be_declared(task):
        return False
    return any(name in _declarations(text) for name in _names_of(task))


def is_marked_read_only(task: Task, templar: Templar, settings: Settings) -> bool:
    """Whether the project or the task's own keywords let a plan run `task`. Raises AuthorError."""
    if is_declared(task, settings):
        return not flag(templar, task.check_mode, "check_mode", default=False)
    if flag(templar, task.check_mode, "check_mode", default=True):  # it lacks `check_mode: false`
        return False
    return traits.is_read(task) or (traits.never_changed(task) and traits.is_harmless(task, task.args))


def is_reading_command(task: Task, args: ModuleOptions) -> bool:
    """Whether `task` is a command that says that it changes nothing, and whose command line confirms that."""
    return (
        traits.never_changed(task)
        and unknown_in(args) is None
        and only_reads(traits_of(task.resolved_action).name, args)
    )


def leaves_nothing(task: Task, args: ModuleOptions, settings: Settings) -> bool:
    """Whether there is evidence that `task` leaves nothing behind but temporary files."""
    is_reader = unknown_in(args) is None and only_reads(traits_of(task.resolved_action).name, args)
    return is_reader or traits.is_read(task) or traits.is_temporary(task, args) or is_declared(task, settings)


def suggested_declaration(task: Task) -> str:
    """Return the line that declares `task`, if it looks like a read: it reports no change, and keeps its result."""
    if not (_can_be_declared(task) and task.register and traits.never_changed(task)):
        return ""
    return " ".join(task.label.split()).replace(" ;", ";").lstrip("#; ")  # these would begin a comment


def declaration_warnings(tasks: Collection[Task], settings: Settings) -> Iterator[Diagnostic]:
    """Yield a warning for each declaration that has no effect, and may be meant for one of `tasks`.

    A line that names no task need not be a mistake: it may belong to another playbook, or to an include that was
    skipped. So it is reported if it resembles a task, or if its role has an undeclared task that looks like a read.
    """
    declarations = _declarations(settings.read_only_tasks or "")
    if not declarations:
        return
    named = [(name, task) for task in tasks for name in _names_of(task)]
    declarable = {name: task for name, task in named if _can_be_declared(task)}
    undeclared = [name for name, task in declarable.items() if not is_declared(task, settings)]
    for name, line in declarations.items():
        if name in declarable:
            continue
        if name in dict(named):
            hint = "only a task with a name can be declared, and only a command, uri or a third-party module"
        elif similar := difflib.get_close_matches(name, undeclared, n=1, cutoff=0.8):
            hint = f"did you mean '{declarable[similar[0]].label}'?"
        elif reads := _undeclared_reads(line, tasks, settings):
            likeliest = difflib.get_close_matches(line, reads, n=1, cutoff=0)[0]
            hint = f"this plan has no such task; did you mean '{likeliest}'?"
        else:
            continue
        message = f"'{line}' in the setting read_only_tasks has no effect"
        yield Diagnostic("read-only-task", message, help=hint, severity=Severity.WARNING)


def _undeclared_reads(line: str, tasks: Collection[Task], settings: Settings) -> list[str]:
    """Return the lines that would declare further reads: in the role of `line`, or anywhere if it names no role."""
    role, has_role, _ = line.partition(" : ")
    role_names = role, role.rpartition(".")[2]  # with and without its collection
    suggestions: list[str] = []
    for task in tasks:
        suggestion = suggested_declaration(task)
        if not suggestion or is_declared(task, settings):
            continue
        if task.check_mode is not None or is_reading_command(task, task.args):  # those run without a declaration
            continue
        if not has_role or (task.role and task.role.name in role_names):
            suggestions.append(suggestion)
    return suggestions


def _can_be_declared(task: Task) -> bool:
    """Whether a declaration can be true of `task`. Without a name, it would cover every command of the role."""
    action = traits_of(task.resolved_action)
    return bool(task.name) and (action.runs_command or action.is_third_party or action.name == "uri")


def _names_of(task: Task) -> set[str]:
    """Return the names that declare `task`. A role of a collection may be named with or without the collection."""
    short = f"{task.role.name} : {task.name}" if task.role and task.name else task.label
    return {_normalized(task.label), _normalized(short)}


@cache
def _declarations(text: str) -> dict[str, str]:
    """Return the lines of the setting as written, by their normalized form."""
    return {_normalized(line): line.strip() for line in text.splitlines() if line.strip()}


def _normalized(name: str) -> str:
    """Return `name` without the characters that an ini file may not keep."""
    return re.sub(r"""[\s"';#]""", "", name)
