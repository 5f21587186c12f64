"""Tell whether an expression reads only the user's wishes, and whether those were complete.

`when: not installed.stat.exists` is false because the task has done its work, not because its author has turned it
off. And `loop: "{{ ansible_play_hosts }}"` is shorter under `--limit`, although nobody has retired a host.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

from pyplay.graph.profiles import names_set_by
from pyplay.graph.variables import PlayVariables, Reads, templates_in
from pyplay.run.dependencies import analyses_of
from pyplay.startup.dataclass import replace
from pyplay.templating.syntax import is_template
from pyplay.variables.magic import FALLBACKS, MAGIC

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from pyplay.planning.remove.trace import Evaluation, Trace
    from pyplay.playbook.model import Play, Task
    from pyplay.run.project import Project

_FACT = re.compile(r"\bansible_facts\b(?:(?:\.|\[\s*['\"])(\w+))?")
_FACT_PREFIXES = ("ansible_", "getent_", "facter_", "ohai_")
_PLATFORM = re.compile(
    r"(ansible_)?(os_family|distribution\w*|lsb|system|architecture|machine|userspace_\w+|pkg_mgr|service_mgr"
    r"|virtualization_\w+)"
)
"""The facts that say what kind of machine a host is. They select among the user's wishes, and are no state."""
_NO_FACTS = frozenset({*MAGIC, *FALLBACKS, "ansible_facts", "ansible_loop", "ansible_loop_var", "ansible_managed"})
_PLAY_HOSTS = ("ansible_play_hosts", "ansible_play_hosts_all", "ansible_play_batch", "play_hosts")
_GROUPS = ("groups", "group_names", "hostvars")
_CONSTANTS = frozenset({
    "playbook_dir", "role_path", "role_name", "inventory_hostname", "inventory_hostname_short", "omit", "range", "dict",
})  # fmt: skip
_PATH_TEST = re.compile(
    r"(\bis (not )?|(select|reject)\(\s*['\"])(is_)?(exists|file|dir|directory|link|link_exists|mount)\b"
)
_COMMAND_LOOKUP = re.compile(r"\b(lookup|query|q)\(\s*['\"](ansible\.builtin\.)?(pipe|lines)['\"]")
_IGNORED_ERRORS = re.compile(r"\berrors\s*=\s*['\"](ignore|warn)")


class Wishes:
    """Knows which variables are more than the user's wishes. Its user adds to that, task by task.

    Each attribute holds a phrase that says why, or "".

    Attributes:
        all_variables: Why any variable may lack its usual value.
        play_hosts: Why the hosts of a play may be fewer than usual, apart from `--limit`.
        groups: Why the groups may lack hosts.
        variables: The same for single variables, by name.
    """

    def __init__(self, project: Project, trace: Trace, *, limit: str, sources: str) -> None:
        self._project, self._facts = project, trace.facts
        self._play_variables: dict[int, PlayVariables] = {}
        self.all_variables, self.groups = sources, sources
        self._limit, self._limited_plays = limit, dict[int, bool]()
        self.play_hosts = next(iter(trace.failures.values()), "")
        self.variables = {"ansible_limit": "--limit was used"} if project.options.limit else {}
        self.add_results(project.loader.tasks.values())

    def add_results(self, tasks: Iterable[Task]) -> None:
        """Note the variables that `tasks` register."""
        for task in (task for task in tasks if task.register):
            self.variables |= {name: f"`{name}` holds the host's state" for name in names_set_by(task)}

    def doubt(self, evaluation: Evaluation, conditions: Iterable[Any], value: Any) -> str:
        """Return why `conditions` and the unrendered `value` are no evidence of what the user wants, or ""."""
        task = evaluation.task
        play = self._project.loader.plays[task.play_id]
        tests = self._reads(play, task, (each for each in conditions if isinstance(each, str)))
        if tests.opaque:
            return f"its condition may read the host's state ({tests.opaque})"
        own = {task.loop_control.loop_var if task.loop_control else "item"}
        doubts = (
            doubt
            for reads in (tests, self._reads(play, task, templates_in(value)))
            for doubt in self._doubts(play, reads, own, evaluation.setback, has_facts=evaluation.has_facts)
        )
        return next(filter(None, doubts), "")

    def play_doubt(self, play: Play, value: Any) -> str:
        """Like `doubt`, for the value of one of the keywords of `play`."""
        return next(
            filter(None, self._doubts(play, self._reads(play, None, templates_in(value)), (), "", has_facts=True)), ""
        )

    def _doubts(
        self, play: Play, reads: Reads, loop_variables: Iterable[str], setback: str, *, has_facts: bool
    ) -> Iterator[str]:
        names = sorted(reads.names.keys() - _CONSTANTS - set(loop_variables))
        yield from (self.variables.get(name, "") for name in names)
        facts = [name for name in names if name in self._facts or name.startswith(_FACT_PREFIXES)]
        facts += (name or "*" for text in reads.texts for name in _FACT.findall(text))
        for name in (name for name in facts if name not in _NO_FACTS):
            if not _PLATFORM.fullmatch(name):
                yield f"the fact `{name}` is the host's state"
            yield "" if has_facts else "facts were not gathered"
        for text in reads.texts:
            yield "it reads the state of a path" if _PATH_TEST.search(text) else ""
            yield "it reads the output of a command" if _COMMAND_LOOKUP.search(text) else ""
            yield "it ignores the errors of a lookup" if _IGNORED_ERRORS.search(text) else ""
        yield "it computes the names of variables" if reads.any_name else ""
        if "hostvars" in names:
            yield self._limit or self.play_hosts
        if any(name in _PLAY_HOSTS for name in names):
            yield self._limit if self._limit and self._is_limited(play) else self.play_hosts or self.groups
        yield from (self.groups for name in names if name in _GROUPS)
        yield (setback or self.all_variables) if names else ""

    def _is_limited(self, play: Play) -> bool:
        """Whether `--limit` leaves out a host that `play` would have."""
        if play.id not in self._limited_plays:
            analyses = analyses_of(self._project, [play])
            unlimited = replace(analyses, options=replace(analyses.options, limit=None))
            hosts = analyses.hosts(play)  # empty if they are known only at run time
            self._limited_plays[play.id] = not hosts or hosts != unlimited.hosts(play)
        return self._limited_plays[play.id]

    def _reads(self, play: Play, task: Task | None, texts: Iterable[str]) -> Reads:
        reads = Reads()
        for text in texts:
            if play.id not in self._play_variables:
                analyses = analyses_of(self._project, list(self._project.loader.plays.values()))
                self._play_variables[play.id] = analyses.profiles(play).variables
            self._play_variables[play.id].follow(text, task, reads, bare=not is_template(text))
        return reads
