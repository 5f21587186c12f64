"""A play that is read from YAML with real variables, for the tests of graphs."""

from __future__ import annotations

from textwrap import dedent, indent
from typing import TYPE_CHECKING

from pyplay.base.config.settings import Settings
from pyplay.base.source import limits
from pyplay.language.playbook.walk import tasks_of
from pyplay.run.dependencies import analyses_of
from pyplay.run.opening import open_project
from pyplay.run.request import Caller, RunRequest

if TYPE_CHECKING:
    from collections.abc import Sequence
    from pathlib import Path

    from pyplay.language.playbook.model import Task
    from pyplay.scheduler.graph.analysis import Analysis

limits.install(Settings())  # it raises the recursion limit, which hypothesis forbids during a test


def playbook(tasks: str, head: str = "") -> str:
    """Return a play with the graph strategy. `tasks` is a YAML list, `head` more keywords of the play."""
    keywords = f"gather_facts: false\nstrategy: graph\n{dedent(head)}\ntasks:\n{dedent(tasks)}\n"
    return "- hosts: all\n" + indent(keywords, "  ")


class GraphPlay:
    """One loaded play. `hosts` is an INI inventory, `words` are options of the command line."""

    def __init__(self, root: Path, tasks: str, head: str = "", hosts: str = "h", **words: object) -> None:
        (root / "site.yml").write_text(playbook(tasks, head))
        (root / "hosts").write_text(hosts)
        request = RunRequest.of({"playbooks": [str(root / "site.yml")], "inventory": [str(root / "hosts")], **words})
        self.project, _ = open_project(request, Caller())
        (self.play,) = self.project.load_plays()[0][1]
        self.analyses = analyses_of(self.project, [self.play])

    def analysis(self) -> Analysis:
        """Return the analysis of the roles and tasks, without the flushes around them."""
        return self.analyses.analysis(self.play, self.analyses.blocks(self.play)[1:-2])


def tasks_by_text(
    root: Path, texts: Sequence[str], head: str = "", hosts: str = "h"
) -> tuple[GraphPlay, dict[str, Task]]:
    """Load the tasks of a table as one play. Each text is the inside of a YAML mapping."""
    play = GraphPlay(root, "".join(f"- {{{text}}}\n" for text in texts), head, hosts)
    return play, dict(zip(texts, tasks_of(play.play.tasks), strict=True))
