"""Find the steps that read a path which a prune changes, as `assemble` reads each file of its directory."""

import posixpath
from collections.abc import Collection, Iterable, Iterator
from fnmatch import fnmatchcase

from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.model import Key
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
        traits = traits_of(step.action)
        if traits.name == "find" or (traits.runs_command and step.verdict is Verdict.READ):  # these may be recursive
            trees = ((machine, posixpath.join(path, "")) for path in paths_used(step))
            return not self._trees.isdisjoint(trees) or self.are_among(machine, paths_used(step))
        if traits.runs_command or traits.reads:
            has_run = step.verdict is not Verdict.NONE or not step.resources  # `creates` may have kept it from that
            return has_run and self.are_among(
                machine, paths_used(step), only_reads=step.harmless and traits.runs_command
            )
        for resource in (*step.resources, *step.outlook.preview):
            others = (path for path in resource.reads if path.rstrip("/") != resource.id.identity)
            reads = [(machine, path) for path in others] if resource.id.kind == "path" else []
            if not (self._paths.isdisjoint(reads) and self._trees.isdisjoint(reads)):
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
        yield f"These tasks read a path that is pruned, and run again with those that need them: {join_names(names)}."


def only_looks(step: Step) -> bool:
    """Whether `step` changes nothing, as `stat` and `find` do. `changed_when: false` is no proof of that."""
    return step.verdict is Verdict.READ or traits_of(step.action).reads
