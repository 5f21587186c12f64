"""Find the steps that read a path which a prune changes, as `assemble` reads each file of its directory."""

import posixpath
from collections.abc import Collection, Iterable, Iterator
from fnmatch import fnmatchcase

from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.model import Key
from pyplay.ledger.resources.model import Change
from pyplay.report.shown import join_names
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.removals import Removal
from pyplay.state.plan.model.reports import paths_used
from pyplay.state.plan.model.steps import Plan, Step, Verdict
from pyplay.state.removal.common.paths import is_within


class ChangedPaths:
    """Paths that have changed, on any machine. At first, they are those of `removals`."""

    def __init__(self, removals: Iterable[Removal] = ()) -> None:
        self._paths: set[tuple[str, str]] = set()
        self._trees: set[tuple[str, str]] = set()  # the directories above them, each with a trailing slash
        for removal in removals:
            if removal.changes:
                self.add(removal.key.scope, (removal.key.id.file, *(link.path for link in removal.own_links)))

    def __bool__(self) -> bool:
        return bool(self._paths)

    def __contains__(self, key: Key) -> bool:
        return (key.scope, key.id.file) in self._paths

    def add(self, machine: str, paths: Iterable[str]) -> None:
        """Add those of `paths` that are absolute."""
        for path in (path for path in paths if path.startswith("/")):
            self._paths.add((machine, path))
            self._trees.update((machine, path[: end + 1]) for end, character in enumerate(path) if character == "/")

    def are_read_by(self, host: str, step: Step) -> bool:
        """Whether the outcome of `step` may depend on one of the paths, other than those that it manages itself."""
        machine = step.scope or host
        if traits_of(step.action).runs_command:
            has_run = step.harmless or step.verdict is not Verdict.NONE
            return has_run and self.are_among(machine, paths_used(step), only_reads=step.harmless)
        for resource in (*step.resources, *step.outlook.preview):
            if resource.id.kind == "path" or resource.change is Change.READ:
                is_own = () if resource.change is Change.READ else (resource.id.identity, f"{resource.id.identity}/")
                reads = ((machine, path) for path in resource.reads if path not in is_own)
                if any(read in self._paths or read in self._trees for read in reads):
                    return True
        return False

    def are_among(self, machine: str, named: Collection[str], *, only_reads: bool = False) -> bool:
        """Whether a command whose line has the `named` paths and patterns reads one of the paths.

        Their directory counts if the command `only_reads`, or also names a file elsewhere, which it may be writing.
        """
        for path in (path for own_machine, path in self._paths if own_machine == machine):
            directory = posixpath.dirname(path)
            if any(fnmatchcase(path, pattern) for pattern in named):
                return True
            others = (each for each in named if not (is_within(each, directory) or "bin/" in each))
            if directory in named and (only_reads or any(others)):
                return True
        return False

    def readers_in(self, plan: Plan) -> Iterator[tuple[str, Step]]:
        """Yield the steps of `plan` that read one of the paths, each with its host. Handlers follow a prune anyway."""
        for name, host in planned_hosts(plan) if self else ():
            yield from (
                (name, step) for step in host.steps if not step.keywords.handler and self.are_read_by(name, step)
            )


def repetition_note(plan: Plan, removals: Iterable[Removal]) -> Iterator[str]:
    """Yield the line with which a plan announces the tasks that its prune repeats, if there are any."""
    readers = ChangedPaths(removals).readers_in(plan)
    if names := list(dict.fromkeys(f"'{step.name}'" for _, step in readers)):
        yield f"These tasks read a path that is pruned, so they run again, with what depends on them: {join_names(names)}."


def only_looks(step: Step) -> bool:
    """Whether `step` changes nothing, as `stat` and `find` do."""
    return step.harmless or not (step.managed or step.outlook.preview or traits_of(step.action).runs_command)
