"""Track the links that planned tasks may leave in temporary directories, since a write through one is a real change."""

import posixpath
from typing import Any

from pyplay.base.source.shapes import ModuleOptions
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.language.templating.unknowns.value import Unknown
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.state.plan.model.forecast import Effect, Forecast
from pyplay.state.plan.model.traits import TEMPORARY_PATH, is_temporary_path
lazy from pyplay.state.predict.worker.forecast_log import ForecastLog


class TemporaryPaths:
    """The temporary directories of `machine`. Each has a forecast of its own in `forecasts`.

    A write to `{{ tmp.path }}/key` counts as no change. But a task that the plan lists may have left a link there, as
    `unarchive` or a command may. Later writes below the paths which that task names are therefore listed, too.
    """

    def __init__(self, forecasts: ForecastLog, machine: str) -> None:
        self._forecasts = forecasts
        self._machine = machine

    def add_work(self, task: Task, args: ModuleOptions) -> None:
        """Note where `task`, which counts as a change, may leave links."""
        # The options that name the only paths which the action creates. None means that it may create any path.
        path_options = traits_of(task.resolved_action).makes
        for option, value in args.items():
            if not (isinstance(value, Unknown) and TEMPORARY_PATH in value.text):
                continue
            if path_options is None or option in path_options:
                path = posixpath.normpath(value.text) if is_temporary_path(value) else TEMPORARY_PATH
                effect = Effect(task=task.label, paths=(path + "/",), resources=_link_at(path, task, args))
                self._forecasts.add(self._name_of(value), effect)

    def may_lead_out(self, args: ModuleOptions) -> bool:
        """Whether a path among `args` may lead through a link in a temporary directory."""
        below = (value for value in args.values() if is_temporary_path(value) and value.text != TEMPORARY_PATH)
        return any(self._forecast_of(value).writes(posixpath.normpath(value.text)) for value in below)

    def resolved(self, args: ModuleOptions) -> ModuleOptions:
        """Return `args` with the real path for each one that goes through a known link."""
        return {option: self._resolved(value) for option, value in args.items()}

    def _resolved(self, value: Any) -> Any:
        path = self._forecast_of(value).through_links(value.text) if is_temporary_path(value) else ""
        return path if path.startswith("/") else value

    def _forecast_of(self, path: Unknown) -> Forecast:
        return self._forecasts.forecast(self._name_of(path))

    def _name_of(self, path: Unknown) -> str:
        return f"{path.reason} on {self._machine}"  # the reason names the `tempfile` task


def _link_at(path: str, task: Task, args: ModuleOptions) -> tuple[Resource, ...]:
    """Return the link that `task` makes at `path`, if both its ends are known."""
    state = args.get("state")
    target = args.get("src")
    makes_link = traits_of(task.resolved_action).name == "file" and isinstance(state, str) and state == "link"
    if not (makes_link and isinstance(target, str) and path != TEMPORARY_PATH):
        return ()
    return (Resource(id=ResourceId("path", path), change=Change.CREATE, after={"target": str.__str__(target)}),)
