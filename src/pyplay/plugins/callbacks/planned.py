"""Call a callback plugin for a plan, which needs the variables that it sets and nothing else.

A plugin that reports to another system must not take the plan for a run. So it hears only of the starts of playbooks,
plays and tasks, and each of its methods is ended before it writes a file, starts a program or opens a connection.
"""

import builtins
import os
import sys
from collections.abc import Generator
from contextlib import contextmanager
from typing import Any

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.reserved import RESERVED_TAGS
from pyplay.language.playbook.tags import ALWAYS, NEVER
from pyplay.plugins.callbacks.dispatch import START_EVENTS, Callback
from pyplay.plugins.isolation.confinement import Stopped, confine_new_threads, confined
from pyplay.plugins.loading.class_plugins import ClassPlugins


class PlannedCallback(Callback):
    """A callback plugin during planning. The setting `plan_callbacks` names those that may have side effects."""

    def load(self, classes: ClassPlugins, *, named: bool, stdout: bool) -> bool:
        """Silence the plugin's process, and load the plugin."""
        nowhere = os.open(os.devnull, os.O_WRONLY)
        for stream in (1, 2):
            os.dup2(nowhere, stream)
        sys.dont_write_bytecode = True
        builtins.__import__ = confined(None)(builtins.__import__)  # libraries probe the system when they are imported
        if not self._is_allowed:
            confine_new_threads()
        return super().load(classes, named=named, stdout=stdout)

    @property
    def _is_allowed(self) -> bool:
        return self._file.name in self._run.settings.plan_callbacks

    def _runs(self, cls: Any, *, named: bool, stdout: bool) -> bool:
        may_set_variables = getattr(cls, "CALLBACK_TYPE", None) in (None, "aggregate", "stdout")
        is_enabled = super()._runs(cls, named=named, stdout=stdout)
        if is_enabled and not (may_set_variables or self._is_allowed):
            self._warn_of_missing_tags()
            return False
        return is_enabled

    def _warn_of_missing_tags(self) -> None:
        """Warn if the command line names a tag that only this plugin, which is not called, may give."""
        run, plugin = self._run, self._file.name
        known = {*RESERVED_TAGS, ALWAYS, NEVER, *(tag for task in run.tasks.values() for tag in map(str, task.tags))}
        if missing := ", ".join(sorted({*run.options.tags, *run.options.skip_tags} - known)):
            text = f"no task has the tag {missing} yet, and a plan does not call the callback {plugin}"
            advice = f"if it adds tags, and reports to no other system, add {plugin} to the setting plan_callbacks"
            self._warn(Diagnostic("stopped-callback", text, severity=Severity.WARNING, help=advice))

    def send(self, event_name: str, *args: Any, **kwargs: Any) -> None:
        """Pass on an event if it is the start of something."""
        if event_name in START_EVENTS or event_name == "playbook_on_play_start":
            self._deliver(event_name, args, kwargs)

    @contextmanager
    def _step(self, name: str) -> Generator[None]:
        with super()._step(name):
            try:
                with confined(None if self._is_allowed else []):
                    yield
            except Stopped:
                plugin = self._file.name
                text = (
                    f"the callback {plugin} was stopped because it would have had a side effect during planning, "
                    "so the plan may lack variables that it sets"
                )
                advice = (
                    "if the callback sets variables and sends nothing to other systems, "
                    f"add {plugin} to the setting plan_callbacks"
                )
                self._warn(Diagnostic("stopped-callback", text, severity=Severity.WARNING, help=advice))
