"""Tell the history which hosts a run is meant for, and which of them have no play left."""

from collections.abc import Callable, Collection, Iterable, Sequence
from functools import cached_property
from typing import Any

from pyplay.base.blocking import AHEAD, NotAhead
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source import inputs
from pyplay.history.recorder import Course
from pyplay.language.inventory.patterns import select_names
from pyplay.language.playbook.model import Play
from pyplay.language.templating.syntax import is_template
from pyplay.run.variables import LazyVariables
from pyplay.scheduler.render import Renderer, flattened, host_pattern
lazy from pyplay.run.project import Project


class Intentions(Course):
    """The course of the loaded playbooks of `project`. It may change `only` these hosts, or with None, any."""

    def __init__(self, project: Project, only: Collection[str] | None, announce: Callable[[], None]) -> None:
        self._project, self._only, self._announce = project, only, announce
        self._open_plays: set[int] = set()  # only the run can tell their hosts, such as those of `add_host`
        self._selected: dict[int, tuple[int, frozenset[str]]] = {}  # by play, with the version of the inventory

    @property
    def _plays(self) -> dict[str, Sequence[Play]]:
        return dict(self._project.playbooks)

    @cached_property
    def _hosts(self) -> dict[str, set[str]]:
        variables = LazyVariables(self._project, [play for plays in self._plays.values() for play in plays])
        return {
            playbook: {host for play in plays for host in self._first_selection(play, Renderer(variables, play))}
            for playbook, plays in self._plays.items()
        }

    def intended_hosts(self) -> dict[str, set[str]]:
        """Return by playbook the hosts that its plays select before the first task."""
        if self._only is None:
            return self._hosts
        return (
            {playbook: hosts.intersection(self._only) for playbook, hosts in self._hosts.items()} if self._only else {}
        )

    def playbook_of(self, play: int) -> str | None:
        """Return the playbook of the play with this id."""
        return next((name for name, plays in self._project.playbooks for each in plays if each.id == play), None)

    def announce(self) -> None:
        """Let the team know of the run."""
        self._announce()

    def _first_selection(self, play: Play, renderer: Renderer) -> Sequence[str]:
        project, unmatched = self._project, list["Diagnostic"]()
        try:
            pattern = host_pattern(_rendered_ahead(renderer, play))
            hosts = select_names(project.inventory, pattern, limit=project.options.limit, on_warning=unmatched.append)
        except AuthorError, NotAhead:  # reported or resolved when the play starts
            hosts = None
        if hosts is None or unmatched:
            self._open_plays.add(play.id)
        return hosts or ()

    def has_unknown_hosts(self, playbook: str, begun_plays: Collection[int]) -> bool:
        """Whether the run has ended before it could tell all hosts of `playbook`."""
        plays = self._plays.get(playbook)
        return plays is None or any(play.id in self._open_plays and play.id not in begun_plays for play in plays)

    def patterns_of(self, playbook: str, hosts: Collection[str]) -> list[str] | None:
        """Return the patterns of `playbook` if they alone, and no variable or task, have given it these `hosts`."""
        plays = self._plays[playbook]
        is_open = any(play.id in self._open_plays or _has_template(play) for play in plays)
        is_for_localhost = hosts and self._project.inventory.hosts.keys().isdisjoint(hosts)  # any host may `pull` it
        if is_open or is_for_localhost or not self._hosts[playbook].issuperset(hosts):
            return None
        return sorted({host_pattern(play.hosts) for play in plays})

    def without_later_play(self, playbook: str, play: int, hosts: Iterable[str]) -> set[str]:
        """Return those of `hosts` that no play after the one with this id can select."""
        remaining = set(hosts)
        for later in reversed(self._plays[playbook]):
            if later.id == play or not remaining:
                break
            remaining = remaining - self._may_select(later)
        return remaining

    def _may_select(self, play: Play) -> frozenset[str]:
        inventory = self._project.inventory
        if play.id not in self._selected or self._selected[play.id][0] != inventory.version:
            try:
                hosts = None if _has_template(play) else select_names(inventory, host_pattern(play.hosts))
            except AuthorError:
                hosts = None
            anyone = (*inventory.hosts, "localhost")
            self._selected[play.id] = inventory.version, frozenset(anyone if hosts is None else hosts)
        return self._selected[play.id][1]


def _rendered_ahead(renderer: Renderer, play: Play) -> Any:
    """Render the play's `hosts`, but run no program, and use up no random value of a plan. Raises NotAhead."""
    token = AHEAD.set(True)
    try:
        with inputs.view().continuation()(None):
            return renderer.value(play.hosts)
    finally:
        AHEAD.reset(token)


def _has_template(play: Play) -> bool:
    return any(is_template(str(pattern)) for pattern in flattened(play.hosts))
