"""Find the steps that read a path which a prune changes, as `assemble` reads each file of its directory."""

import posixpath
import re
from collections.abc import Collection, Iterable, Iterator
from fnmatch import fnmatchcase

from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.model import Key
from pyplay.report.shown import join_names
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.read_only_tasks import only_reads
from pyplay.state.plan.model.removals import Removal
from pyplay.state.plan.model.reports import paths_used
from pyplay.state.plan.model.steps import Plan, Step, Verdict

_OUTPUT = re.compile(r"""(?<![>&\d])>\s*['"]?(/(?!dev/)[^\s'"|;&<>]+)['"]?""")


class ChangedPaths:
    """Paths that have changed, on any machine. At first, they are those of `removals`."""

    def __init__(self, removals: Iterable[Removal] = ()) -> None:
        self._paths: set[tuple[str, str]] = set()
        self._trees: set[tuple[str, str]] = set()  # the directories above them, each with a trailing slash
        for removal in removals:
            if removal.changes:
                self.add(
                    removal.key.scope,
                    (removal.key.id.file, *(link.path for link in removal.own_links if not link.may_move)),
                )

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
            return has_run and self.are_among(machine, paths_used(step), or_directory=traits.runs_command)
        for resource in (each for each in (*step.resources, *step.outlook.preview) if each.id.kind == "path"):
            reads = [(machine, path) for path in resource.reads if path.rstrip("/") != resource.id.identity]
            is_file = (resource.after or {}).get(
                "type"
            ) != "directory"  # the copy of a tree keeps what its source loses
            if not self._paths.isdisjoint(reads) or (is_file and not self._trees.isdisjoint(reads)):
                return True
        return False

    def are_among(self, machine: str, named: Collection[str], *, or_directory: bool = False) -> bool:
        """Whether the `named` paths and patterns have one of the paths, or optionally its directory."""
        paths = (path for own_machine, path in self._paths if own_machine == machine)
        return any(
            (or_directory and posixpath.dirname(path) in named) or any(fnmatchcase(path, each) for each in named)
            for path in paths
        )

    def readers_in(self, plan: Plan) -> Iterator[tuple[str, Step]]:
        """Yield the steps of `plan` that read one of the paths, each with its host. Handlers follow a prune anyway."""
        for name, host in planned_hosts(plan) if self else ():
            yield from (
                (name, step) for step in host.steps if not step.keywords.handler and self.are_read_by(name, step)
            )


def repetition_note(plan: Plan, removals: Iterable[Removal]) -> Iterator[str]:
    """Yield the line with which a plan announces the tasks that its prune repeats, if there are any."""
    readers = ChangedPaths(removals).readers_in(plan)
    if names := list(dict.fromkeys(f"'{step.name}'" for _, step in readers if is_repeatable(step))):
        yield f"These tasks read a path that is pruned, and run again with those that need them: {join_names(names)}."


def only_looks(step: Step) -> bool:
    """Whether `step` changes nothing, as `stat` and `ls` do. `changed_when: false` is no proof of that."""
    traits = traits_of(step.action)
    return step.verdict is Verdict.READ or traits.reads or only_reads(traits.name, step.arguments or {})


def is_repeatable(step: Step) -> bool:
    """Whether running `step` twice does no more than running it once.

    Of the commands, that is known only of those that read, and at most overwrite one file with what they print.
    """
    traits = traits_of(step.action)
    if only_looks(step) or not (traits.runs_command or step.irreversible or step.verdict is Verdict.ACTION):
        return True
    arguments = {
        name: _OUTPUT.sub("", value) if isinstance(value, str) else value
        for name, value in (step.arguments or {}).items()
    }
    return traits.name == "shell" and only_reads("shell", arguments)


def overwritten_by(step: Step) -> list[str]:
    """Return the files that the command of `step` replaces with `>`."""
    arguments = (step.arguments or {}) if traits_of(step.action).runs_command else {}
    return _OUTPUT.findall(str(arguments.get("_raw_params") or arguments.get("cmd") or ""))
