"""Tell whether a false condition or a shorter loop is the user's decision, from what the expression has read.

`when: backup_enabled` is false because the user has turned it off, so a prune may remove what the task made. But `when:
not installed.stat.exists` is false because the task has done its work. And `loop: "{{ ansible_play_hosts }}"` is
shorter under `--limit`, although nobody has retired a host.

Such a reason to keep a resource is a *doubt*. It is a phrase for the user, and "" means that there is none. The reads
are logged during evaluation (`base.source.read_log`); no template's text is searched.
"""

from collections.abc import Iterable
from functools import cache

from pyplay.base.dataclass import replace
from pyplay.base.source import read_log
from pyplay.base.source.read_log import Read
from pyplay.language.playbook.model import Play, Task
from pyplay.language.variables.magic import FALLBACKS
from pyplay.run.dependencies import analyses_of
from pyplay.scheduler.graph.profiles import names_set_by
from pyplay.state.plan.model.forecast import first_cause
lazy from pyplay.run.project import Project
lazy from pyplay.state.removal.orphans.missing_inputs import MissingInputs
lazy from pyplay.state.removal.orphans.trace import Trace

_FACT_PREFIXES = ("ansible_", "getent_", "facter_", "ohai_")
_PLATFORM_FACTS = frozenset({
    "architecture", "distribution", "distribution_file_variety", "distribution_major_version",
    "distribution_minor_version", "distribution_release", "distribution_version", "lsb", "machine", "os_family",
    "pkg_mgr", "service_mgr", "system", "userspace_architecture", "userspace_bits", "virtualization_role",
    "virtualization_type",
})  # fmt: skip
"""The facts that say what kind of machine a host is. Unlike other facts, they count as configuration."""
_PLAY_HOSTS = ("ansible_play_hosts", "ansible_play_hosts_all", "ansible_play_batch", "play_hosts")
_GROUPS = ("groups", "group_names", "hostvars")
CONSTANTS = frozenset({
    "ansible_check_mode", "ansible_collection_name", "ansible_dependent_role_names", "ansible_facts",
    "ansible_index_var", "ansible_loop", "ansible_loop_var", "ansible_managed", "ansible_parent_role_names",
    "ansible_parent_role_paths", "ansible_play_name", "ansible_play_role_names", "ansible_role_name",
    "ansible_role_names", "ansible_search_path", "ansible_version", "dict", "inventory_hostname",
    "inventory_hostname_short", "lookup", "omit", "playbook_dir", "q", "query", "range", "role_name", "role_names",
    "role_path",
})  # fmt: skip
"""The names that no missing input can change. The keys of `ansible_facts` are reads of their own."""


class Doubts:
    """Tracks the variables that depend on host state or incomplete input. `UncertainTasks` adds to them, task by task.

    `limit` is the doubt that `--limit` causes. `counts_state` says whether reading a host's state causes a doubt. It is
    false in an experiment, which compares two plans that have read the same hosts.

    Each attribute holds a doubt, or "" for none. Users see only one doubt, so the first that is found stays.

    Attributes:
        all_variables: Why any variable may lack its usual value.
        variables: The same for single variables, by name.
        play_hosts: Why the hosts of a play may be fewer than usual, apart from `--limit`.
        groups: Why the groups may lack hosts.
        regrouping: The doubt of `--limit`, if a task might have changed the groups on a host that it excludes.
        patterns: By play id, why its `hosts` may match fewer hosts than usual.
    """

    def __init__(
        self, project: Project, trace: Trace, missing_inputs: MissingInputs, limit: str, *, counts_state: bool
    ) -> None:
        self._counts_state = counts_state
        self._project = project
        self._limit = limit
        self._facts = trace.facts
        self._missing_inputs = dict(missing_inputs.state if counts_state else ()) | dict(missing_inputs.reads)
        self._is_limited = cache(self._has_excluded_host)
        self.all_variables = missing_inputs.inventory
        self.groups = missing_inputs.inventory
        self.regrouping = ""
        self.play_hosts = next(iter(trace.failures.values()), "")  # the doubt that the first failure causes
        self.variables: dict[str, str] = {}
        self.patterns: dict[int, str] = {}
        self.add_results(project.loader.tasks.values())

    def add_results(self, tasks: Iterable[Task]) -> None:
        """Doubt the variables that `tasks` register."""
        for task in tasks:
            if task.register and self._counts_state:
                self.variables |= {name: f"`{name}` depends on the host's state" for name in names_set_by(task)}

    def about(self, reads: Iterable[Read], play: Play, earlier_doubt: str = "", *, has_facts: bool = True) -> str:
        """Return why `reads` are no evidence of the user's decision, or "".

        `earlier_doubt` applies to all variables of the host, as after a rescued failure. `has_facts` says whether the
        host's facts had been gathered.
        """
        reads = sorted(read for read in reads if self._counts_state or read.kind != read_log.STATE)
        variables = [read for read in reads if read.kind == read_log.VARIABLE and read.name not in CONSTANTS]
        specific = (  # users see only one doubt, so the most telling ones come first
            self.about_sources(reads)
            or first_cause(self.variables.get(read.name, "") for read in variables)
            or self._about_hosts({read.name for read in variables}, play)
            or first_cause(read.name for read in reads if read.kind == read_log.STATE)  # its name is the doubt's text
            or first_cause(self._about_variable(read, has_facts=has_facts) for read in variables)
        )
        if specific or not variables:
            return specific
        return earlier_doubt or self.all_variables

    def about_sources(self, reads: Iterable[Read]) -> str:
        """Like `about`, but only look for missing inputs, such as a forgotten `-e` (see `missing_inputs`)."""
        return min((self._missing_inputs[read] for read in reads if read in self._missing_inputs), default="")

    def _about_hosts(self, names: set[str], play: Play) -> str:
        """Return why the variables `names` may list fewer hosts than usual."""
        # `hostvars` may lack the facts and variables of any host that is excluded, or has failed.
        if "hostvars" in names and (doubt := self._limit or self.play_hosts):
            return doubt
        groups = self.groups or self.regrouping
        if names.isdisjoint(_PLAY_HOSTS):
            return "" if names.isdisjoint(_GROUPS) else groups
        if self._limit and self._is_limited(play):
            return self._limit
        return self.play_hosts or groups or self.patterns.get(play.id, "")

    def _about_variable(self, read: Read, *, has_facts: bool) -> str:
        """Return the doubt about a magic variable or a fact. There is none here about any other variable."""
        name = read.name.removeprefix("ansible_facts.")
        # pyplay sets a magic variable itself. Those that list hosts are left to `_about_hosts`.
        if read.source == read_log.MAGIC:
            is_certain = name in (*_PLAY_HOSTS, *_GROUPS) or not self._counts_state
            return "" if is_certain else f"`{name}` depends on the command line"
        if self.is_changing_fact(read):
            return f"the fact `{name}` depends on the host's state" if self._counts_state else ""
        return "facts were not gathered" if self._is_fact(read) and not has_facts else ""

    def is_changing_fact(self, read: Read) -> bool:
        """Whether the variable of `read` is a fact that does not describe the platform."""
        name = read.name.removeprefix("ansible_facts.").removeprefix("ansible_")
        return self._is_fact(read) and name not in _PLATFORM_FACTS and read.name not in CONSTANTS

    def _is_fact(self, read: Read) -> bool:
        # A fact that the host lacks is state, too, as in `when: ansible_local is not defined`.
        name = read.name.removeprefix("ansible_facts.")
        is_absent_fact = not read.source and read.name.startswith(_FACT_PREFIXES) and name not in FALLBACKS
        return read.source == read_log.FACT or is_absent_fact or name in self._facts

    def _has_excluded_host(self, play: Play) -> bool:
        """Whether `--limit` excludes a host that `play` would have."""
        analyses = analyses_of(self._project, [play])
        unlimited = replace(analyses, options=replace(analyses.options, limit=None))
        hosts = analyses.hosts(play)  # empty if they are known only at run time
        return not hosts or hosts != unlimited.hosts(play)
