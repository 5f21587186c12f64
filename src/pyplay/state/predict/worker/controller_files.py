"""Tell whether an earlier task may write the files that a later one reads on the controller.

For example, a `copy` sends `files/app.conf` to its host. An earlier task may write that file in two ways:

- The plan lists the change, as for a `template` on localhost with that `dest`. The file's present content is then known
  to be wrong, and is never shown.
- The task only may change it, as any command on localhost may. The present content is then still the best guess, and
  the plan shows it.
"""

from __future__ import annotations

import posixpath
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import NamedTuple

from pyplay.base.source import inputs
from pyplay.language.templating.unknowns.present import Flaw
from pyplay.state.plan.model.forecast import OPAQUE, UNSEEN, Effect, Forecast, first_cause
from pyplay.state.plan.model.steps import CONTROLLER
from pyplay.state.plan.snapshot.observations import EXPECTS_WRITES, assume_unchanged, note_made_by_lookup
lazy from pyplay.state.predict.worker.forecast_log import ForecastLog

LISTED_WRITES = "listed writes on the controller"
"""The name of a forecast that stands for no machine. It holds the controller's paths that the plan shows as changing.

The controller's own forecast also has the paths that merely may change. This one gets the mark UNSEEN after a task that
acts on the controller only after a failure, as in a `rescue`.
"""


class Writer(NamedTuple):
    """An earlier task that may change what was read, and how far the present value can still be trusted.

    `flaw` is NONE if the task merely may write the file, REPLACED if the plan lists a change to it, and OUTDATED if the
    plan lists a change to some file, which a program may or may not read.
    """

    task: str
    flaw: Flaw


class ControllerFiles:
    """The controller's files after the tasks in `forecasts`. Paths are those of `inputs.watching_paths`."""

    def __init__(self, forecasts: ForecastLog) -> None:
        self._forecasts = forecasts
        self.earlier_work = forecasts.earlier_work
        self._possible = forecasts.forecast(CONTROLLER)
        self._listed = forecasts.forecast(LISTED_WRITES)

    @property
    def has_changes(self) -> bool:
        """Whether a task that counts as a change acts on the controller."""
        return bool(self._possible.first_writer)

    @property
    def listed_paths(self) -> Mapping[str, str]:
        """Maps each path that the plan lists as changing to its task."""
        return self._listed.paths

    def add_write(self, writer: str, paths: Collection[str]) -> None:
        """Tell later tasks that `writer`, such as the lookup `password`, creates the missing `paths`."""
        note_made_by_lookup(inputs.on_controller(_with_missing_parents, tuple(paths)))
        for name in (CONTROLLER, LISTED_WRITES):
            self._forecasts.add(name, Effect(task=writer, paths=tuple(paths)))

    def any_writer(self, paths: Collection[str] = ()) -> Writer | None:
        """Return a task that may change any file, for a plugin that may read any.

        `paths` are what the plugin was seen to read, with "/" if it has started a program. Its present result is
        trusted unless the plan lists a change to one of them.
        """
        if task := self.listed_writer_of(set(paths) - {"/"}):
            return Writer(task, Flaw.REPLACED)
        if task := self.listed_writer_of(paths):  # a program may read any file, but is not known to read that one
            return Writer(task, Flaw.OUTDATED)
        return _writer("", self._possible.first_writer or self._task_writing_anywhere())

    def writer_of(self, paths: Collection[str]) -> Writer | None:
        """Return a task that may change one of `paths`."""
        if not paths:
            return None
        possible = self._task_writing_anywhere() or _task_writing(self._possible, paths)
        if writer := _writer(self.listed_writer_of(paths), possible):
            inputs.constant(EXPECTS_WRITES, lambda: True)
        return writer

    def _task_writing_anywhere(self) -> str:
        """Return a task whose writes are not known: a command (OPAQUE), or one that the plan did not run (UNSEEN)."""
        return self._possible.task_with_mark(OPAQUE, UNSEEN) or self._listed.task_with_mark(UNSEEN)

    def listed_writer_of(self, paths: Collection[str]) -> str:
        """Return a task that the plan lists as changing one of `paths`, or ""."""
        return _task_writing(self._listed, paths)

    def writer_of_sources(self, paths: Collection[str], *, has_failed: bool = False) -> Writer | None:
        """Like `writer_of`, for files of the playbook itself. Return None if a task merely may write them.

        Otherwise one command would leave every later include and template unknown. The plan then records that it has
        assumed the files to stay as they are. If the read `has_failed` for lack of a file, nothing is assumed, since
        that command is probably there to create it.
        """
        writer = self.writer_of(paths)
        if writer is not None and writer.flaw is Flaw.NONE and not (has_failed and _lacks_a_file(paths)):
            assume_unchanged(paths)
            return None
        return writer


def _writer(listed: str, possible: str) -> Writer | None:
    if listed:
        return Writer(listed, Flaw.REPLACED)
    return Writer(possible, Flaw.NONE) if possible else None


def _lacks_a_file(paths: Collection[str]) -> bool:
    """Whether some file name among `paths` is in none of the directories in which it was searched."""
    with inputs.watching_paths(None):
        found = {posixpath.basename(path) for path in paths if inputs.exists(path)}
    return not found.issuperset(map(posixpath.basename, paths))


def _task_writing(forecast: Forecast, paths: Collection[str]) -> str:
    if not (forecast.paths and paths):
        return ""
    # These are not recorded: a plugin's argument may be a secret instead of a path.
    return first_cause(map(forecast.writes, inputs.on_controller(_known_names, tuple(sorted(paths)))))


def _with_missing_parents(paths: tuple[str, ...]) -> list[str]:
    parents = (str(parent) for path in paths for parent in Path(path).parents if not parent.exists())
    return [name.rstrip("/") for name in _known_names((*paths, *parents))]


def _known_names(paths: tuple[str, ...]) -> list[str]:
    """Return the names under which a forecast may know `paths`. A write below a missing path creates that, too."""
    names: list[str] = []
    for path in paths:
        suffix = "/" if path.endswith("/") or not posixpath.exists(path) else ""
        directory, name = posixpath.split(path)
        spellings = path, posixpath.join(posixpath.realpath(directory), name), posixpath.realpath(path)
        names += (each.rstrip("/") + suffix for each in spellings)
    return names
