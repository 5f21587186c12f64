"""Warn of a tag on the command line that no task has. Such a run would succeed, and do too little or too much."""

from collections.abc import Collection, Iterator, Sequence

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.reserved import RESERVED_TAGS
from pyplay.language.playbook.model import Task, TaskKind
from pyplay.language.playbook.tags import ALWAYS, NEVER, matches, split_tags
from pyplay.language.playbook.walk import AsWritten
from pyplay.run.checks.options import is_unknown

_OF_MOLECULE = ("notest", "molecule-notest", "molecule-idempotence-notest")  # it skips them in every project
_INCLUDE_HINT = "a task of include_tasks or include_role is selected only if the include has the tag, too"


def unused_tags(tasks: Collection[Task], only: Sequence[str], skip: Sequence[str]) -> Iterator[Diagnostic]:
    """Yield a warning for each tag of `--tags` and `--skip-tags` that surely matches none of `tasks`.

    A templated tag may become any tag, and so may the tags in a dynamic include that is entered.
    """
    tasks = [task for task, _ in AsWritten().walk(list(tasks))]
    written = [tag for task in tasks for tag in task.tags]
    if any(is_unknown(tag) or not isinstance(tag, (str, int)) for tag in written):
        return
    known, only, skip = sorted(set(split_tags(written))), split_tags(only), split_tags(skip)
    includes = [task for task in tasks if task.kind in (TaskKind.INCLUDE_TASKS, TaskKind.INCLUDE_ROLE)]
    if any(matches(split_tags(task.tags), only, skip) for task in includes):
        return
    for option, tags in ("--tags", only), ("--skip-tags", () if includes else skip):
        for tag in sorted(set(tags).difference(known, RESERVED_TAGS, (ALWAYS, NEVER), _OF_MOLECULE)):
            hint = did_you_mean(tag, known) or (_INCLUDE_HINT if includes else "--list-tags shows the tags")
            yield Diagnostic("unused-tag", f"{option} {tag} matches no task", help=hint, severity=Severity.WARNING)
