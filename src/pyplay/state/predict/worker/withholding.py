"""Find out whether a playbook withholds a task from `--check`, so that a plan does not run it either.

`ansible_check_mode` is false during a plan, which predicts a real run. So `./tidy {{ '-n' if ansible_check_mode }}`
is the real command there, and `when: not ansible_check_mode` holds. A task is *withheld* from the moment that it reads
that variable, however indirectly. The plan then runs neither its action nor its lookups of programs and servers.

A withheld task passes that on, through `ForecastLog.withheld`, to the variables that it sets, the handlers that it
notifies and the tasks that it includes. If it would end a run with `--check`, all later tasks are withheld.
"""

from contextvars import ContextVar

from pyplay.base.source.shapes import is_list
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import Address
from pyplay.language.playbook.model import Play, Task, TaskKind
from pyplay.language.templating.own_variables import IS_FOR_OPTION
from pyplay.language.templating.scope import Scope
from pyplay.language.templating.templar import Templar
from pyplay.language.variables.read_watch import host_of, watched
from pyplay.resume.journal import names_set_by
from pyplay.scheduler.render import without_effects
from pyplay.state.plan.model.conditions import truth_of
from pyplay.tasks.contract.messages import TaskResult
from pyplay.tasks.contract.values import KEYWORD
from pyplay.tasks.includes import INCLUDES
lazy from pyplay.state.predict.worker.forecast_log import ForecastLog
lazy from pyplay.tasks.actions.base import ActionCall

_VARIABLE = "ansible_check_mode"
_RESULT_KEYWORDS = frozenset({
    "any_errors_fatal", "changed_when", "delay", "diff", "failed_when", "ignore_errors", "ignore_unreachable", "no_log",
    "retries", "timeout", "until",
})  # fmt: skip
"""The keywords that cannot keep `--check` from running an action, or change what it runs."""
# The log has variables under their names. These are the forms of its other names.
_INSIDE = "inside {}"
_HANDLER = "handler {}"
_ALL_TASKS = "all tasks"
_ALL_HOSTS = ""

_CURRENT: ContextVar[Withholding | None] = ContextVar("withholding", default=None)


class Withholding:
    """Watches `task` on `host`, through the templar that `watch` returns. `is_withheld` is the result so far."""

    def __init__(self, task: Task, host: str, forecasts: ForecastLog) -> None:
        self._task = task
        self._host = host
        self._forecasts = forecasts
        self._withheld = forecasts.withheld()
        self._reading_keywords = set[str]()  # those of `_RESULT_KEYWORDS` that have read the variable
        self.is_withheld = bool(self._withheld) and any(self._is_logged(name, host) for name in self._inherited_names())

    def watch(self, base: Templar) -> Templar:
        """Return a templar like `base` whose reads count as the task's."""
        return watched(base, self._note_read)

    def cover_lookups(self) -> None:
        """Make `withholds_lookup` answer for this task in the current context."""
        _CURRENT.set(self)

    def _is_logged(self, name: str, host: str) -> bool:
        hosts = self._withheld.get(name, ())
        return host in hosts or _ALL_HOSTS in hosts

    def _inherited_names(self) -> list[str]:
        """Return the names under which an earlier task may have withheld this one."""
        task = self._task
        names = [_ALL_TASKS]
        for outer in Address(task.address).parent.lineage():
            names += (_INSIDE.format(outer), _INSIDE.format(outer.rpartition("[")[0]))  # without an include's item
        if task.kind is TaskKind.HANDLER:
            names += map(_HANDLER.format, (task.name, task.label, *task.listen))
        return names

    def _note_read(self, scope: Scope, name: str, _raw: object) -> None:
        if name == _VARIABLE or (name in self._withheld and self._is_logged(name, host_of(scope) or self._host)):
            if KEYWORD.get() in _RESULT_KEYWORDS:
                self._reading_keywords.add(KEYWORD.get())
            else:
                self.is_withheld = True

    async def withholds(self, call: ActionCall) -> bool:
        """Whether `call` would run for real, but must not. Raises as `Remote.route` does."""
        if call.check_mode:
            return False
        await call.remote.route()  # this renders `environment` and the connection's variables
        return self.is_withheld

    @staticmethod
    def withholds_lookup() -> bool:
        """Whether the current task withholds the lookup that it is about to make. A login always gets its lookups."""
        current = _CURRENT.get()
        if current is None or IS_FOR_OPTION.get():
            return False
        return current.is_withheld or KEYWORD.get() in current._reading_keywords  # noqa: SLF001

    def pass_on(self, finished: TaskResult, templar: Templar) -> None:
        """Tell later tasks what depends on the variable, now that the task has `finished`."""
        if not (self.is_withheld or self._withheld):
            return
        task = self._task
        action = traits_of(task.resolved_action)
        names = names_set_by(finished) if action.is_set_fact or action.is_include_vars else set[str]()
        names.update(filter(None, [finished.register]), finished.register_vars or ())
        if self.is_withheld:
            names.update(map(_HANDLER.format, finished.notify))
            if action.is_set_fact:  # `--check` may set them even if the plan does not
                names.update(task.args)
            if task.kind in INCLUDES:
                names.add(_INSIDE.format(task.address))
            if action.name in ("assert", "fail") and _fails_only_in_check_mode(task, templar):
                names.add(_ALL_TASKS)
        host = _ALL_HOSTS if self.is_withheld and (task.run_once or task.delegate_facts) else self._host
        for name in names:
            self._forecasts.set_withheld(name, host, is_withheld=self.is_withheld)

    def note_ending(self, play: Play, base: Templar) -> None:
        """If the task, such as `meta: end_host`, depends on the variable, withhold the rest of its role or `play`."""
        task = self._task
        without_effects(truth_of, self.watch(base), task.when, "when")
        if not self.is_withheld:
            return
        outer = play.address
        if task.args.get("_raw_params") == "end_role":
            roles = (each for each in Address(task.address).lineage() if Address(each).steps[-1].startswith("role:"))
            outer = next(roles, outer)
        self._forecasts.set_withheld(_INSIDE.format(outer), self._host, is_withheld=True)


def _fails_only_in_check_mode(task: Task, base: Templar) -> bool:
    """Whether `task`, a `fail` or an `assert`, is how the playbook refuses `--check`."""
    that = task.args.get("that", False)

    def fails(templar: Templar) -> bool:
        is_reached = truth_of(templar, task.when, "when") is True
        return is_reached and truth_of(templar, that if is_list(that) else [that], "that") is False

    in_check_mode = base.with_vars({_VARIABLE: True})
    return without_effects(fails, in_check_mode, default=False) and not without_effects(fails, base)
