"""Load one callback plugin and call its methods, in the process that was forked for that plugin."""

import os
from collections.abc import Callable, Generator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError, PluginExit
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.plugins.callbacks import base, runner_pace
from pyplay.plugins.callbacks.results import CallbackTaskResult
from pyplay.plugins.isolation.containment import PluginLostError, as_warning, contain_errors
from pyplay.plugins.isolation.forking import exit_status
from pyplay.plugins.loading.class_plugins import ClassPlugins, PluginFile, describe_exception
from pyplay.report.names import stdout_only_warning
lazy from pyplay.plugins.callbacks.run_access import RunAccess

START_EVENTS = ("playbook_on_start", "playbook_on_task_start", "playbook_on_handler_task_start")
_HOST_EVENTS = ("runner_", "on_file_diff", "playbook_on_notify")


class Callback:
    """The callback plugin that is defined in `file`.

    An exception in one of the plugin's methods does not stop the run. It is reported as a warning, once per method.
    A call of `exit` does, as in ansible-core, unless the method is about a single host.
    """

    def __init__(self, file: PluginFile, run: RunAccess, warn: Callable[[Diagnostic], None]) -> None:
        self._file, self._run, self._warn = file, run, warn
        self._plugin: Any = None
        self._failed_methods: set[str] = set()
        self._ignored: set[str] = set()
        self._pacer = runner_pace.AnsibleRunnerPacer(os.environ.get(runner_pace.DIRECTORY_VARIABLE, ""))

    def load(self, classes: ClassPlugins, *, named: bool, stdout: bool) -> bool:
        """Return whether the plugin should run, and instantiate it if so. Raises AuthorError.

        `named` says whether the settings list the plugin. `stdout` says whether it is the stdout callback.
        """
        with self._obeying_exit("its setup"), self._step("its setup"):
            loaded = classes.load(self._file)
            if self._runs(loaded.cls, named=named, stdout=stdout):
                plugin = loaded.create()
                plugin.set_options(var_options=self._run.options.extra_vars)
                self._plugin = plugin
        if getattr(self._plugin, "wants_implicit_tasks", False):
            self._warn_of_ignored("wants_implicit_tasks")
        return self._plugin is not None

    def hears_of_tasks(self) -> bool:
        """Whether the plugin needs more than the events of playbooks and plays."""
        return base.hears_of_tasks(self._plugin)

    def _step(self, name: str) -> AbstractContextManager[None]:
        """Return the context of each call into the plugin."""
        return contain_errors(self._file, name, self._run.settings.plugin_timeout)

    def _runs(self, cls: Any, *, named: bool, stdout: bool) -> bool:
        if stdout:
            return True
        if getattr(cls, "CALLBACK_TYPE", None) == "stdout":
            if named:
                self._warn(stdout_only_warning(self._file.name))
            return False
        return named or not getattr(cls, "CALLBACK_NEEDS_ENABLED", getattr(cls, "CALLBACK_NEEDS_WHITELIST", False))

    def send(self, event_name: str, *args: Any, **kwargs: Any) -> None:
        """Call the plugin's `v2_<event_name>` and then its `v2_on_any`. Raises PluginLostError.

        Nothing is called if the plugin has set its `disabled` attribute.
        """
        plugin = self._plugin
        if self._file.name == runner_pace.CALLBACK and event_name in START_EVENTS:
            owner, name = (plugin, "playbook_uuid") if event_name == START_EVENTS[0] else (args[0], "_uuid")
            self._pacer.wait_for(getattr(owner, name, None))
        self._deliver(event_name, args, kwargs)

    def _deliver(self, event_name: str, args: Sequence[Any], kwargs: Mapping[str, Any]) -> None:
        plugin = self._plugin
        for method in (f"v2_{event_name}", "v2_on_any"):
            if not getattr(plugin, "disabled", False):
                arg_copies = [arg.clean_copy() if isinstance(arg, CallbackTaskResult) else arg for arg in args]
                self.call(method, *arg_copies, may_exit=not event_name.startswith(_HOST_EVENTS), **kwargs)

    def call(self, method: str, *args: Any, may_exit: bool = True, **kwargs: Any) -> None:
        """Call `method` if the plugin has it. Raises PluginLostError and PluginExit."""
        if not hasattr(self._plugin, method):
            return
        edits = self._run.edits
        try:
            with self._obeying_exit(method) if may_exit else nullcontext(), self._step(method), edits.watching():
                getattr(self._plugin, method)(*args, **kwargs)
        except PluginLostError:
            raise
        except AuthorError as error:
            if method not in self._failed_methods:
                self._failed_methods.add(method)
                self._warn(as_warning(error))
        while edits.ignored:
            self._warn_of_ignored(edits.ignored.pop(0).lstrip("_"))

    @contextmanager
    def _obeying_exit(self, step: str) -> Generator[None]:
        try:
            yield
        except AuthorError as error:
            if isinstance(cause := error.__context__, SystemExit):
                place, reason = error.diagnostics[0].origin, describe_exception(cause)
                message = f"the callback plugin '{self._file.name}' has stopped the run in {step}: {reason} at {place}"
                raise PluginExit(self._run.mask(message), exit_status(cause)) from None
            raise

    def _warn_of_ignored(self, name: str) -> None:
        if name not in self._ignored:
            self._ignored.add(name)
            change = "removes `tags`" if name == "tags" else f"changes `{name}`"
            message = f"the callback plugin '{self._file.name}' {change}, which has no effect in pyplay"
            hint = "a callback can add tags, and set variables on hosts and groups; write the rest into the playbook"
            self._warn(
                Diagnostic("ignored-change", message, Origin(self._file.path), help=hint, severity=Severity.WARNING)
            )
