"""Add what a planned task will change, or may, to the forecasts against which later tasks are planned.

Besides each machine's forecast, there are two that only hold paths. `LISTED_WRITES` has the controller's files that the
plan shows as changing, so that a later `copy` does not show their old content. `unlisted_files_of(machine)` has the
places where a task may leave files that no plan can name.
"""

from __future__ import annotations

import os

from pyplay.base.dataclass import dataclass
from pyplay.base.source import inputs
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.shapes import ModuleOptions
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.language.templating.unknowns.value import unknown_in
from pyplay.ledger.resources.model import Change
from pyplay.state.plan.model import traits
from pyplay.state.plan.model.forecast import OPAQUE, PROVISIONS, REFRESHED, UNSEEN, Effect
from pyplay.state.plan.model.steps import CONTROLLER, Step, Verdict
from pyplay.state.predict.worker.controller_files import LISTED_WRITES
from pyplay.state.predict.worker.forecast_log import ForecastLog, unlisted_files_of


@dataclass(frozen=True, slots=True)
class Effects:
    """Records the effects that `task` has on `machine` when it runs for `host`.

    A plan changes nothing, so the probe of a `copy` does not find the directory that the task before it creates. The
    machine's forecast holds such effects (see `plan.model.forecast`). If a task's changes are known, they are added as
    they are. Otherwise the worst case is added: for a command, that anything on the machine may have changed.

    `forecasts` shares the effects with the other workers. `basedir` is the directory of the task's playbook.
    """

    forecasts: ForecastLog
    task: Task
    machine: str
    basedir: str
    host: str

    def mark(self, machine: str, *marks: str) -> None:
        """Add flags to the forecast of `machine`. `marks` are constants from `plan.model.forecast`, such as OPAQUE."""
        self.forecasts.add(machine, Effect(task=self.task.label, marks=marks))

    def add_planned(self, step: Step, args: ModuleOptions) -> None:
        """Add the predicted effects of `step`. If they are not known, add its worst-case effect."""
        managed = [resource for resource in step.resources if resource.change is not Change.READ]
        # A step that is not settled may change even what looks right now.
        changing = tuple(resource for resource in managed if resource.changes or not step.settled)
        refreshed = self.add_refreshed(step)
        if changing:
            # Some changes, such as installing a package, may alter anything else on the machine.
            marks = (OPAQUE,) if any(resource.opaque for resource in changing) else ()
            self.forecasts.add(self.machine, Effect(task=step.name, resources=changing, marks=marks))
            # A new cloud resource may be a host that a later play uses.
            if any(resource.endpoint for resource in changing):
                self.mark(CONTROLLER, PROVISIONS)
        elif (step.verdict is Verdict.ACTION and not refreshed) or not step.settled:
            # No resource tells what the step changes, as with a command.
            self.add_possible(args)

    def add_refreshed(self, step: Step) -> bool:
        """Add the paths that the reads of `step` write, such as apt's package lists. Return whether there are any."""
        paths = tuple(path for each in step.resources if each.change is Change.READ for path in each.writes)
        if paths:
            # UNSEEN tells later tasks that a task which counts as no change, and did not run, may yet write.
            is_unseen = traits.never_changed(self.task) and not step.counts_as_work
            marks = (REFRESHED, UNSEEN) if is_unseen else (REFRESHED,)
            self.forecasts.add(self.machine, Effect(task=step.name, paths=paths, marks=marks))
        return bool(paths)

    def add_possible(self, args: ModuleOptions) -> None:
        """Add the worst-case effect that the task may have when it runs with the arguments `args`."""
        action = traits_of(self.task.resolved_action)
        if (download := self._download(args)) is not None:  # it writes on the controller, not on its host
            self.forecasts.add(CONTROLLER, download)
            return
        self.forecasts.add(self.machine, traits.possible_effect(self.task, args))
        # It may be a cloud module. A host that cannot be reached now may then exist by the time of its play.
        if self.machine == CONTROLLER and action.is_third_party:
            self.mark(CONTROLLER, PROVISIONS)

    def add_listed(self, step: Step, args: ModuleOptions) -> None:
        """Add the controller's files that the plan shows `step` as changing to the forecast `LISTED_WRITES`."""
        download = self._download(args)
        if download is None and self.machine != CONTROLLER:
            return
        if step.verdict is Verdict.CONTINGENT:  # it runs only after a failure, so its writes are merely possible
            self.mark(LISTED_WRITES, UNSEEN)
            return
        paths = download.paths if download else self._listed_paths(step, args)
        if paths:
            self.forecasts.add(LISTED_WRITES, Effect(task=step.name, paths=paths))

    def add_unlisted_files(self, step: Step, args: ModuleOptions) -> None:
        """Note where `step` may leave files that it cannot name: in a new home, or at a third-party module's path."""
        made = [each for each in step.resources if each.implied and each.change is Change.CREATE]
        paths = [path for each in made for path in each.writes if path.endswith("/")]
        if traits_of(self.task.resolved_action).is_third_party and not step.managed:
            paths += traits.paths_in(args)
        if paths:
            self.forecasts.add(unlisted_files_of(self.machine), Effect(task=step.name, paths=tuple(paths)))

    def _listed_paths(self, step: Step, args: ModuleOptions) -> tuple[str, ...]:
        """Return the paths that `step` writes according to its resources, or else according to its arguments."""
        resources = [each for each in (*step.resources, *step.outlook.preview) if each.change is not Change.READ]
        changing = [each for each in resources if each.changes] or resources
        if written := tuple(path for each in changing for path in each.writes):
            return written
        if traits_of(self.task.resolved_action).runs_command:
            args = {name: args.get(name) for name in ("creates", "removes")}
        return traits.possible_effect(self.task, args).paths or tuple(traits.paths_in(args))

    def _download(self, args: ModuleOptions) -> Effect | None:
        """Return the effect on the controller of a task that copies files to it, or None for any other task."""
        name = traits_of(self.task.resolved_action).name
        known = {option: value for option, value in args.items() if unknown_in(value) is None}
        is_pull = name == "synchronize" and known.get("mode") == "pull"
        if name != "fetch" and not is_pull:
            return None
        dest = known.get("dest")
        if not isinstance(dest, str):
            return Effect(task=self.task.label, marks=(OPAQUE,))
        # Without `flat`, `fetch` stores the file below a directory named after the host.
        if name == "fetch" and "flat" not in args:
            dest += f"/{self.host}"
        elif name == "fetch" and read_boolean(known.get("flat")) and dest.endswith("/"):
            dest += str(known.get("src", "")).rpartition("/")[2]
        tree = os.path.normpath(os.path.join(self.basedir, inputs.expanduser(dest)))  # noqa: PTH118  # plain text
        # A trailing `/` means the path and all below it, so this covers `dest` as a file and as a directory.
        return Effect(task=self.task.label, paths=(tree + "/",))
