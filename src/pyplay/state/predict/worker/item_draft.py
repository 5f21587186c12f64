"""What planning has found out about one task or loop item so far, and the ways to pass that on to later tasks.

`planned_item` starts the draft. `probed_step` fills it in if the item could run in check mode, and `undecided_step` if
it could not. Later tasks learn of the item in two ways: through the variables that it sets, which may be unknown, and
through what `effects` adds to the forecast.
"""

from contextlib import suppress
from typing import Any

from pyplay.base.blocking import BlockingLookup, without_blocking
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import ModuleOptions, Result
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.unknowns.value import Unknown
from pyplay.state.plan.model import traits
from pyplay.state.plan.model.forecast import GUESSED, UNSEEN, Effect
from pyplay.state.plan.model.read_only_tasks import is_declared, leaves_nothing
from pyplay.state.plan.model.steps import WHOLE_TASK, Step, Verdict
from pyplay.state.predict.worker.effects import Effects
from pyplay.state.predict.worker.forecast_log import variables_of
from pyplay.state.predict.worker.predicted_results import ResultShape
from pyplay.state.predict.worker.present_values import value_before
from pyplay.state.recording.worker.api import contacts_host, may_destroy
from pyplay.tasks.arguments import render_arguments
from pyplay.tasks.facts import facts_as_variables
from pyplay.tasks.keywords import lenient_flag
lazy from pyplay.state.predict.worker.item_probe import ItemProbe


class ItemDraft:
    """The unfinished plan of the item that `probe` runs in check mode. `has_rescue` says if a `rescue` covers it.

    Attributes:
        step: The item's step in the plan. A skipped item has none, and neither has a `debug` of known values.
        answer: What the action has returned, if it was called.
        cause: The name of an earlier task that may make `answer` wrong, or "".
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
        ran = self.probe.is_read_only_run and not self.recorder.is_check_mode  # the plan has really run it
        guessed = bool(self.probe.forecast.task_with_mark(UNSEEN))  # an earlier task may write without saying so
        delegate = str.__str__(self.item.target) if self.item.target != self.item.host else ""
        return self.recorder.step(verdict, guessed=guessed, ran=ran, delegate=delegate, **fields)

    def is_harmless(self, args: ModuleOptions) -> bool:
        """Whether running the task counts as no change, as for a command with `changed_when: false`."""
        if self.probe.writes_to_device:
            return False
        # A temporary path is no longer harmless if a link in it may lead elsewhere.
        if traits.is_temporary(self.item.task, args) and self.probe.temporary_paths.may_lead_out(args):
            return False
        task = self.item.task
        if self.probe.withholding.is_withheld and traits_of(task.resolved_action).runs_command:
            return task.check_mode is True
        if is_declared(task, self.item.context.settings):  # the setting `read_only_tasks` names the task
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
        """Tell later tasks that this one may write something, although it counts as no change and has not run.

        `shell: make > /tmp/log` with `changed_when: false` counts as no change, yet a later `cat /tmp/log` needs it.
        """
        task = self.item.task
        if contacts_host(task) and not leaves_nothing(task, args, self.item.context.settings):
            self.effects.mark(self.probe.machine(), UNSEEN)
            # `may_write` says that the step may change its host all the same. A task that only waits does not.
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
            # Each variable gets its old value as its present value. The module `expectation` evaluates the item's
            # `when` a second time, and that condition may read the variable.
            facts = {name: unknown.derived(defined=unknown.defined, present=value_before(item, name)) for name in names}
            self.unknown_variables.update(facts)
            # Later tasks read the store, and the later items of this loop read the overlay.
            item.loop_state.store.take({"ansible_facts": facts}, item.task, item.host)
            variables = facts_as_variables(facts, item.task, item.templar(), lambda: item.base.scope, injects=True)
            item.loop_state.overlay.update(variables)
