"""Set the variables that the handlers of removals read, and the `pre_tasks` and `post_tasks` of a rolling play.

Other tasks set those variables. After an apply, they are still there. An undo first runs the tasks that set them, as
far as those only read (see `scheduler.graph_run.targets`).
"""

from collections.abc import Collection, Iterable, Sequence
from functools import partial

from pyplay.base.source.shapes import is_map
from pyplay.language.playbook.addresses import stable_address
from pyplay.language.playbook.sections import Section
from pyplay.ledger.model import Claim
from pyplay.run.project import Project
from pyplay.state.plan.model.read_only_tasks import is_reading_command_task
from pyplay.state.removal.execute.partial_runs import PartialRuns, Selects
lazy from pyplay.run.dependencies import targets_of
lazy from pyplay.scheduler.graph_run.targets import Preparation
lazy from pyplay.state.removal.execute.remover import Remover


class HandlerVariables:
    """Provides the variables for `runs`. The removals of a prune `follows_apply`."""

    def __init__(self, remover: Remover, runs: PartialRuns, *, follows_apply: bool) -> None:
        self._remover = remover
        self._runs = runs
        self._follows_apply = follows_apply
        self._preparation: Preparation | None = None
        self._undone: list[Claim] = []
        self._drained_plays: Collection[str] = ()
        self._prepared_hosts: set[str] = set()

    def count_as_changed(self, undone: Iterable[Claim]) -> None:
        """Let the tasks of the `undone` claims register a change, like those whose resources are removed."""
        self._undone += undone

    def include_sections(self, plays: Collection[str]) -> None:
        """Also provide the variables of the `pre_tasks` and `post_tasks` of the plays with these addresses."""
        self._drained_plays = plays

    def skip_commands_on(self, hosts: Iterable[str]) -> None:
        """Do not repeat the commands that set variables on `hosts`, where they have run before any removal."""
        self._prepared_hosts.update(hosts)

    @property
    def preparation(self) -> Preparation:
        """The tasks that set the variables of the parts that will run."""
        return self._preparation or self.choose_preparation()

    def choose_preparation(self, hosts: Sequence[str] = ()) -> Preparation:
        """Choose the `preparation`. The facts of `hosts` resolve includes such as `setup-{{ os }}.yml`."""
        is_safe = partial(is_reading_command_task, settings=self._runs.project.settings)
        self._preparation = targets_of(self._runs.project, hosts).preparation(is_safe, self._drained_plays)
        return self._preparation

    def before_handlers(self, hosts: Collection[str]) -> Selects:
        """Set the variables that the handlers of `hosts` read, and return a filter for the tasks to run first."""
        if not self._follows_apply:
            return self.setting_variables(hosts)
        recorder, store = self._runs.workers().context.recorder, self._runs.project.store
        # A removal is a change of its task, so a handler with `when: sites is changed` must run.
        for host, name in self._changed_variables():
            if is_map(result := store.layer("set_facts", host).get(name)):
                recorder.write(host, "set_facts", {name: {**result, "changed": True}})
        return lambda _task: False

    def setting_variables(self, hosts: Collection[str], *, is_first: bool = False) -> Selects:
        """Return a filter for the tasks that set the handlers' variables, and fake the results of the other tasks.

        `is_first` says that no removal has been made yet.
        """
        recorder, changed = self._runs.workers().context.recorder, self._changed_variables()
        # The tasks that change a host do not run, so make up the results that `when: sites is changed` reads.
        for name in self.preparation.made_up:
            for host in hosts:
                recorder.write(host, "set_facts", {name: {"changed": (host, name) in changed, "failed": False}})
        # A command may fail once its program has been removed. So commands that ran before the removals do not rerun.
        with_commands = is_first or not self._prepared_hosts.issuperset(hosts)
        # Run no `post_tasks` here, and `pre_tasks` only the first time. `post_tasks` may read a variable that
        # `pre_tasks` set before they drained the host, and a second run would overwrite that variable.
        plays = [play for play in self._runs.plays if play.address in self._drained_plays]
        skipped_blocks = [block for play in plays for block in play.post_tasks]
        if not is_first:
            skipped_blocks += (block for play in plays for block in play.pre_tasks)
        skipped = Section(skipped_blocks)
        return lambda task: self.preparation.selects(task, with_commands=with_commands) and task.address not in skipped

    def _changed_variables(self) -> set[tuple[str, str]]:
        """Return the host and the `register` variable of each task whose change is reverted."""
        removed = (claim for removal in self._remover.recorder.done for claim in removal.claims)
        return registered_variables(self._runs.project, (*self._undone, *removed))


def registered_variables(project: Project, claims: Collection[Claim]) -> set[tuple[str, str]]:
    """Return the host and the `register` variable of each task that has made one of `claims`."""
    tasks = project.loader.tasks.values()
    names = {stable_address(task.address): task.register for task in tasks if isinstance(task.register, str)}
    addresses = ((claim.host, stable_address(claim.address)) for claim in claims)
    return {(host, names[address]) for host, address in addresses if address in names}
