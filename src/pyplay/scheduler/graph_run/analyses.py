"""Analyse the dependencies of whole plays before they run.

`cli` uses `PlayAnalyses` to check `depends_on` before a run, to draw `pyplay graph` and to resolve `--target`. No host
is contacted, so facts and registered values are not available.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import partial
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.prefixes import short_name
from pyplay.language.inventory.model import Inventory
from pyplay.language.playbook.compile import compile_handlers, compile_play
from pyplay.language.playbook.model import Block, Play, Task
from pyplay.language.playbook.tags import matches
from pyplay.language.playbook.walk import tasks_of
from pyplay.language.templating.scope import OverlayScope, Scope
from pyplay.language.templating.syntax import is_template
from pyplay.scheduler.graph.analysis import Analysis
from pyplay.scheduler.graph.names import TaskNames
from pyplay.scheduler.graph.profiles import Profiles, names_set_by, sets_any_name
from pyplay.scheduler.graph.references import named_dependencies
from pyplay.scheduler.graph.units import Unit
from pyplay.scheduler.graph.variables import PlayVariables
from pyplay.scheduler.handlers import Handlers
from pyplay.scheduler.render import Renderer, flattened
from pyplay.scheduler.selection import select
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.scheduler.context import TemplarSource


class _WithVarsFiles(OverlayScope):
    """A host's variables plus the play's `vars_files`.

    Before the play starts, a host's scope lacks the `vars_files`, so their values come from the scope without a host.
    """

    __slots__ = ("_hostless",)

    def __init__(self, play: Play, scope: Scope, hostless: Scope) -> None:
        super().__init__(play.file_vars, scope)
        self._hostless = hostless

    def get(self, name: str, /) -> Any:
        return (self._hostless if name in self._extra else self._base).get(name)


@dataclass(frozen=True, slots=True)
class PlayAnalyses:
    """Analyses the `plays` of one command. `strategy` is the default strategy."""

    plays: Sequence[Play]
    variables: TemplarSource
    inventory: Inventory
    options: RunOptions
    strategy: str

    def hosts(self, play: Play) -> list[str]:
        """Return the hosts of `play`, or an empty list if they are known only at run time."""
        return list(Renderer(self.variables, play).known_hosts(self.inventory, self.options.limit))

    def blocks(self, play: Play, included: Sequence[Block] | None = None) -> list[Block]:
        """Return the blocks of `play`, filtered by --tags and --skip-tags.

        If `included` is given, those blocks are filtered instead.
        """
        return select(compile_play(play) if included is None else included, partial(self._is_selected, play))

    def handlers(self, play: Play) -> Handlers:
        """Return the handlers of `play`."""
        renderer = Renderer(self.variables, play)
        return Handlers(compile_handlers(play), lambda raw, task: renderer.value(raw, None, task))

    def profiles(self, play: Play) -> Profiles:
        """Return the profiles of the play's tasks, which describe what each task reads and changes."""
        return Profiles(PlayVariables(self._templar, play, self.hosts(play)))

    def analysis(self, play: Play, items: Sequence[Unit], names: TaskNames | None = None) -> Analysis:
        """Return the analysis of `items`, which represent the whole `play`. Raises PlaybookError."""
        earlier = [task for each in self.plays[: self.plays.index(play)] for task in _all_tasks(each)]
        defined = {name for task in earlier for name in names_set_by(task)} | {
            each["name"] for each in play.vars_prompt
        }
        may_set_any_name = any(map(sets_any_name, earlier)) or any(map(is_template, flattened(play.vars_files)))
        return Analysis(
            items, self.profiles(play), names or TaskNames(compile_play(play)), wanted=partial(self._is_selected, play),
            symbolic=True, unseen=lambda name: may_set_any_name or name in defined,
        )  # fmt: skip

    def uses_graph(self, play: Play) -> bool:
        """Whether `play` uses the graph strategy. Also true if its strategy cannot be rendered yet."""
        try:
            return short_name(str(Renderer(self.variables, play).value(play.strategy or self.strategy))) == "graph"
        except AuthorError:
            return True

    def check_dependencies(self) -> Iterator[Diagnostic]:
        """Yield diagnostics for unknown task names, cycles, and dependencies that a play's strategy cannot honour."""
        for play in self.plays:
            try:
                yield from self._check_play(play)
            except AuthorError as error:
                yield from error.diagnostics

    def _check_play(self, play: Play) -> Iterable[Diagnostic]:
        blocks = compile_play(play)
        names, tasks = TaskNames(blocks), tasks_of(blocks)
        named = named_dependencies([task for task in tasks if task.depends_on or task.lifecycle], names, lambda _: True)
        forward = [edge for edge in named if not names.is_before(edge.needs, edge.task)]
        if self.uses_graph(play):
            if forward or any(names_set_by(task) or task.lifecycle for task in tasks):  # otherwise there is no cycle
                self.analysis(play, self.blocks(play), names)
            return ()
        hint = "move that task up, or set 'strategy: graph' on the play"
        return {
            edge.origin: Diagnostic(
                "later-task", f"'{edge.task.label}' waits for '{edge.needs.label}', which does not come before it",
                edge.origin, help=hint,
            )
            for edge in forward
        }.values()  # fmt: skip

    def _is_selected(self, play: Play, task: Task) -> bool:
        return matches(Renderer(self.variables, play).tags(task), self.options.tags, self.options.skip_tags)

    def _templar(self, host: str | None, play: Play, task: Task | None) -> Templar:
        templar = self.variables.templar(host, play, task)
        if host is not None and play.file_vars:
            scope = _WithVarsFiles(play, templar.scope, self.variables.templar(None, play, task).scope)
            return type(templar)(templar.environment, scope, search_path=templar.search_path, basedir=templar.basedir)
        return templar


def _all_tasks(play: Play) -> list[Task]:
    return tasks_of([*compile_play(play), *compile_handlers(play)])
