"""What planning has found out about one task or loop item so far, and the ways to pass that on to later tasks.

`planned_item` starts the draft. `probed_step` fills it in if the item could run in check mode, and `undecided_step` if
it could not. Later tasks learn of the item in two ways: through the variables that it sets, which may be unknown, and
through what `Effects` adds to the forecast.
"""

from __future__ import annotations

import os
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from pyplay.base.blocking import BlockingLookup, without_blocking
from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs
from pyplay.base.source.booleans import read_boolean
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.unknowns.value import unknown_in
from pyplay.ledger.resources.model import Change
from pyplay.state.plan.model import traits
from pyplay.state.plan.model.forecast import GUESSED, OPAQUE, PROVISIONS, REFRESHED, UNSEEN, Effect
from pyplay.state.plan.model.read_only_tasks import is_declared, leaves_nothing
from pyplay.state.plan.model.steps import CONTROLLER, WHOLE_TASK, Step, Verdict
from pyplay.state.predict.worker.controller_files import LISTED_WRITES
from pyplay.state.predict.worker.forecast_log import unlisted_files_of, variables_of
from pyplay.state.predict.worker.predicted_results import ResultShape
from pyplay.state.predict.worker.present_values import value_before
from pyplay.state.recording.worker.claiming import may_destroy
from pyplay.state.recording.worker.item_recorder import contacts_host
from pyplay.tasks.arguments import render_arguments
from pyplay.tasks.facts import facts_as_variables
from pyplay.tasks.keywords import lenient_flag

if TYPE_CHECKING:
    from pyplay.base.source.shapes import ModuleOptions, Result
    from pyplay.language.playbook.model import Task
    from pyplay.language.templating.unknowns.value import Unknown
    from pyplay.state.predict.worker.forecast_log import ForecastLog
    from pyplay.state.predict.worker.item_probe import ItemProbe


class ItemDraft:
    """The unfinished plan of the item that `probe` runs in check mode. `has_rescue` says if a `rescue` covers it.

    Attributes:
        step: The item's step in the plan. A skipped item has none, and neither has a `debug` of known values.
        answer: What the action has returned, if it was called.
        cause: The name of an earlier task that may make that answer wrong, or "".
        unknown_variables: The variables that the item sets to values that only the apply will know.
    """

    def __init__(self, probe: ItemProbe, *, has_rescue: bool) -> None:
        self.probe = probe
        self.recorder = probe.recorder
        self.item = probe.recorder.item
        self._has_rescue = has_rescue
        self.step: Step | None = None
        self.answer: Result | None = None
        self.cause = ""
        self.unknown_variables: dict[str, Unknown] = {}

    @property
    def effects(self) -> Effects:
        """Adds what the task will change to the forecast, against which later tasks are planned."""
        return Effects(
            self.probe.forecasts, self.item.task, self.probe.machine(), self.item.play.basedir, self.item.host
        )

    @property
    def shape(self) -> ResultShape:
        """The builder of the task's predicted results."""
        task = self.item.task
        continues = (
            self._has_rescue
            or task.failed_when
            or lenient_flag(self.item.templar(), task.ignore_errors, "ignore_errors")
        )
        return ResultShape(task=task, continues_on_failure=bool(continues), detached=self.recorder.detached)

    @property
    def is_unknown_loop(self) -> bool:
        """Whether this one item stands for a whole loop, whose real items are not known yet."""
        return self.recorder.position == WHOLE_TASK

    def new_step(self, verdict: Verdict, **fields: Any) -> Step:
        """Return a step for the item, with the module calls that have been recorded for it."""
        self.probe.machine()  # the forecast log must know the location of every machine that has a step
        ran = self.probe.is_read_only_run and not self.recorder.is_check_mode
        guessed = bool(self.probe.forecast.task_with_mark(UNSEEN))
        delegate = str.__str__(self.item.target) if self.item.target != self.item.host else ""
        return self.recorder.step(verdict, guessed=guessed, ran=ran, delegate=delegate, **fields)

    def is_harmless(self, args: ModuleOptions) -> bool:
        """Whether running the task counts as no change, as for a command with `changed_when: false`."""
        if self.probe.writes_to_device:
            return False
        if traits.is_temporary(self.item.task, args) and self.probe.temporary_paths.may_lead_out(args):
            return False
        task = self.item.task
        if is_declared(task, self.item.context.settings):
            return True
        # `changed_when: false` does not hide a removal, except in check mode or of a temporary path.
        if may_destroy(args) and traits.never_changed(task) and not traits.is_read(task):
            return task.check_mode is True or traits.is_temporary(task, args)
        return traits.is_harmless(task, args)

    def try_rendering_arguments(self) -> None:
        """Set `item.arguments`, before it is known whether the item runs.

        They stay None if they cannot be rendered, or if they need a lookup that may have side effects.
        """
        if self.item.arguments is None and not self.is_unknown_loop:
            with suppress(AuthorError, BlockingLookup):
                self.item.arguments = without_blocking(
                    render_arguments, self.item.task, self.item.templar(), self.item.context.names, repeatable=False
                )

    def known_destinations(self) -> ModuleOptions:
        """Return the options such as `dest` that can be rendered without the others, or without the loop's items."""
        task = self.item.task
        known: dict[str, Any] = {}
        # `makes` holds the options that name the paths which the action creates.
        for name in task.args.keys() & (traits_of(task.resolved_action).makes or ()):
            with suppress(AuthorError, BlockingLookup):
                known[name] = without_blocking(self.item.templar().resolve, task.args[name], repeatable=False)
        return known

    def mark_unseen(self, args: ModuleOptions) -> None:
        """Tell later tasks that one which counts as no change has not run, unless it surely writes nothing.

        `shell: make > /tmp/log` with `changed_when: false` counts as no change, yet a later `cat /tmp/log` needs it.
        """
        task = self.item.task
        if contacts_host(task) and not leaves_nothing(task, args, self.item.context.settings):
            self.effects.mark(self.probe.machine(), UNSEEN)
            if self.step and traits.never_changed(task) and task.check_mode is not True:
                self.step = replace(self.step, may_write=not traits_of(task.resolved_action).waits)

    def mark_guessed(self, cause: str) -> None:
        """Tell later tasks that the variables which the item sets are wrong if the task `cause` writes anything."""
        task = self.item.task
        names = [task.register, *(task.args if traits_of(task.resolved_action).is_set_fact else ())]
        if marks := tuple(GUESSED + name for name in names if isinstance(name, str)):
            self.probe.forecasts.add(variables_of(self.item.host), Effect(task=cause, marks=marks))

    def mark_variables(self, mark: str) -> None:
        """Tell later tasks that the host may get variables or facts of unknown names, so an undefined one may exist."""
        self.effects.mark(variables_of(self.item.host), mark)

    def set_unknown(self, names: list[str], unknown: Unknown) -> None:
        """Set each of the variables `names` to `unknown`, as if the task had returned them as facts."""
        if names:
            item = self.item
            # Each keeps its old value, because `expectation` evaluates the item's `when` again, which may read it.
            facts = {name: unknown.derived(defined=unknown.defined, present=value_before(item, name)) for name in names}
            self.unknown_variables.update(facts)
            # Later tasks read the store, and the later items of this loop read the overlay.
            item.loop_state.store.take({"ansible_facts": facts}, item.task, item.host)
            variables = facts_as_variables(facts, item.task, item.templar(), lambda: item.base.scope, injects=True)
            item.loop_state.overlay.update(variables)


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
            if any(resource.endpoint for resource in changing):  # an object in a cloud may be a new host
                self.mark(CONTROLLER, PROVISIONS)
        elif (step.verdict is Verdict.ACTION and not refreshed) or not step.settled:
            # No resource tells what the step changes, as with a command.
            self.add_possible(args)

    def add_refreshed(self, step: Step) -> bool:
        """Add the paths that the reads of `step` write, such as apt's package lists. Return whether there are any."""
        paths = tuple(path for each in step.resources if each.change is Change.READ for path in each.writes)
        if paths:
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
        """Note which files of the controller the finished `step` is listed as changing. See `controller_files`."""
        download = self._download(args)
        if download is None and self.machine != CONTROLLER:
            return
        if step.verdict is Verdict.CONTINGENT:
            self.mark(LISTED_WRITES, UNSEEN)
            return
        paths = download.paths if download else self._listed_paths(step, args)
        if paths:
            self.forecasts.add(LISTED_WRITES, Effect(task=step.name, paths=paths))

    def add_unlisted_files(self, step: Step, args: ModuleOptions) -> None:
        """Note where `step` may leave files that it does not name: in a new home, or at a third-party module's path."""
        made = [each for each in step.resources if each.implied and each.change is Change.CREATE]
        paths = [path for each in made for path in each.writes if path.endswith("/")]
        if traits_of(self.task.resolved_action).is_third_party and not step.managed:
            paths += traits.paths_in(args)
        if paths:
            self.forecasts.add(unlisted_files_of(self.machine), Effect(task=step.name, paths=tuple(paths)))

    def _listed_paths(self, step: Step, args: ModuleOptions) -> tuple[str, ...]:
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
        if name == "fetch" and "flat" not in args:
            dest += f"/{self.host}"
        elif name == "fetch" and read_boolean(known.get("flat")) and dest.endswith("/"):
            dest += str(known.get("src", "")).rpartition("/")[2]
        tree = os.path.normpath(os.path.join(self.basedir, inputs.expanduser(dest)))  # noqa: PTH118  # plain text
        return Effect(task=self.task.label, paths=(tree + "/",))
