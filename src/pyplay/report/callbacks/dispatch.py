"""One callback plugin in its process: loading it, and calling it."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import AuthorError
from pyplay.report.callbacks import runner_pace
from pyplay.report.callbacks.results import CallbackTaskResult
from pyplay.report.names import not_beside
from pyplay.templating.plugins.containment import PluginLostError, as_warning, contain_errors

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from pyplay.diagnostics.model import Diagnostic
    from pyplay.report.callbacks.run_access import RunAccess
    from pyplay.templating.plugins.class_plugins import ClassPlugins, PluginFile

_STARTS = ("playbook_on_start", "playbook_on_task_start", "playbook_on_handler_task_start")


class Callback:
    """The plugin `file`. What it raises is a warning, once for each method."""

    def __init__(self, file: PluginFile, run: RunAccess, warn: Callable[[Diagnostic], None]) -> None:
        self._file, self._run, self._warn = file, run, warn
        self._plugin: Any = None
        self._failed: set[str] = set()
        self._pace = runner_pace.RunnerPace(os.environ.get(runner_pace.DIRECTORY_VARIABLE, ""))

    def load(self, classes: ClassPlugins, *, named: bool, stdout: bool) -> bool:
        """Make the plugin if its class wants to run, and return whether it does. Raises AuthorError."""
        with contain_errors(self._file, "its setup", self._run.settings.plugin_timeout):
            loaded = classes.load(self._file)
            if not (stdout or self._runs_beside(loaded.cls, named=named)):
                return False
            self._plugin = loaded.create()
            self._plugin.set_options(var_options=self._run.options.extra_vars)
        return True

    def _runs_beside(self, cls: Any, *, named: bool) -> bool:
        if getattr(cls, "CALLBACK_TYPE", None) == "stdout":
            if named:
                self._warn(not_beside(self._file.name))
            return False
        return named or not getattr(cls, "CALLBACK_NEEDS_ENABLED", getattr(cls, "CALLBACK_NEEDS_WHITELIST", False))

    def send(self, moment: str, *args: Any, **kwargs: Any) -> None:
        """Call `v2_MOMENT`, then `v2_on_any`, unless the plugin has disabled itself. Raises PluginLostError."""
        plugin = self._plugin
        if self._file.name == runner_pace.CALLBACK and moment in _STARTS:
            owner, name = (plugin, "playbook_uuid") if moment == _STARTS[0] else (args[0], "_uuid")
            self._pace.wait_for(getattr(owner, name, None))
        for method in (f"v2_{moment}", "v2_on_any"):
            if not getattr(plugin, "disabled", False) and hasattr(plugin, method):
                own = [each.clean_copy() if isinstance(each, CallbackTaskResult) else each for each in args]
                self._call(method, own, kwargs)

    def _call(self, method: str, args: list[Any], kwargs: Mapping[str, Any]) -> None:
        try:
            with contain_errors(self._file, method, self._run.settings.plugin_timeout):
                getattr(self._plugin, method)(*args, **kwargs)
        except PluginLostError:
            raise
        except AuthorError as error:
            if method not in self._failed:
                self._failed.add(method)
                self._warn(as_warning(error))
