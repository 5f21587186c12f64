"""Texts that planned tasks have noted, such as the words of their commands. All workers of a plan share them."""

from collections.abc import Iterable, Mapping

from pyplay.state.plan.model.forecast import Effect
lazy from pyplay.state.predict.worker.forecast_log import ForecastLog


class NotedTexts:
    """The collection called `name`. The forecasts' log carries it, with each text as a mark."""

    def __init__(self, forecasts: ForecastLog, name: str) -> None:
        self._forecasts = forecasts
        self._name = name

    def add(self, task: str, texts: Iterable[str]) -> None:
        """Note that `task` has `texts`."""
        if marks := tuple(texts):
            self._forecasts.add(self._name, Effect(task=task, marks=marks))

    @property
    def tasks_by_text(self) -> Mapping[str, str]:
        """The first task that has noted each text."""
        return self._forecasts.forecast(self._name).marks

    def task_with(self, *texts: str) -> str:
        """Return the first task that has noted one of `texts`, or ""."""
        return self._forecasts.forecast(self._name).task_with_mark(*texts)
