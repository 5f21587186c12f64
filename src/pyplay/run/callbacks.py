"""Run the callback plugins of users and collections as reporters.

Each plugin runs in its own fork of the controller, so that it cannot damage the run. This module is the controller's
side. It sends one event at a time to the forked processes, and waits until they have handled it. `callback_host` is
the plugins' side.
"""

import atexit
import sys
from collections.abc import Sequence
from contextlib import suppress
from functools import partial, partialmethod
from itertools import islice
from typing import Any, Self

from pyplay.base.diagnostics.errors import AuthorError, PluginExit
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source import inputs
from pyplay.base.source.prefixes import LEGACY_PREFIX
from pyplay.executor.shared_tasks import SharedTasks
from pyplay.language.variables.codec import ValueCodec
from pyplay.language.variables.log import Delta, LogWriter
from pyplay.plugins.callbacks.edits import Tagging
from pyplay.plugins.callbacks.reporter import CallbackReporter
from pyplay.plugins.callbacks.run_access import RunAccess
from pyplay.plugins.isolation.containment import as_warning
from pyplay.plugins.isolation.process import EXIT_SECONDS, PluginProcess
from pyplay.plugins.loading.class_plugins import PluginFile
from pyplay.report.names import LOOKALIKES, has_builtin_reporter, missing_callback_warning
from pyplay.report.reporters.quiet import QuietReporter
from pyplay.run.callback_host import CallbackHost, EventMessage
from pyplay.tasks.contract.events import EVENTS, Reporter
lazy from pyplay.run.console import Console
lazy from pyplay.run.project import Project
lazy from pyplay.run.variables import LazyVariables
lazy from pyplay.scheduler.run import LoadedPlaybook

_CONTINUES_WITHOUT = "the run continues without it"
_PLANNED_EVENTS = ("run_started", "playbook_changed", "play_started", "task_started")
_PLAY_EVENTS = (
    "run_started",
    "playbook_changed",
    "run_ended",
    "prompted",
    "play_started",
    "no_hosts_matched",
    "no_hosts_remaining",
)


def add_callbacks(
    project: Project,
    console: Console,
    playbooks: Sequence[LoadedPlaybook],
    variables: LazyVariables,
    log: LogWriter,
) -> CallbackProcesses | None:
    """Start the callback plugins that the settings enable, and the plugins that run without being enabled.

    Return None if no plugin runs.
    """
    classes = project.plugins.classes
    callbacks = CallbackProcesses(project, console, playbooks, variables, log)
    local = {file.name: file for file in classes.local("callback", project.automatic_folders("callback"))}
    stdout, *enabled = (name.removeprefix(LEGACY_PREFIX) for name in console.choice.names)
    is_plugin = (
        stdout in local
        or not has_builtin_reporter(stdout)
        or (stdout in LOOKALIKES and classes.find("callback", stdout))
    )
    owns_stdout = bool(is_plugin) and (
        callbacks.add(local[stdout], named=True, stdout=True)
        if stdout in local
        else callbacks.add_named(stdout, stdout=True)
    )
    for name, file in local.items():
        if callbacks.add(file, named=name in enabled) and name in console.choice.additional:
            console.remove_reporter(name)
    for name in dict.fromkeys(enabled):
        if not has_builtin_reporter(name):
            callbacks.add_named(name, stdout=False)
    if not callbacks.processes:
        return None
    console.reporter.insert(1, callbacks)
    if owns_stdout and not project.options.planning:
        console.remove_reporter(console.choice.stdout)
    return callbacks


class CallbackProcesses(Reporter):
    """A reporter that sends each event to the plugins' processes, in the order in which the plugins were added.

    Use it as a context manager, which stops the processes on exit.
    """

    def __init__(
        self,
        project: Project,
        console: Console,
        playbooks: Sequence[LoadedPlaybook],
        variables: LazyVariables,
        log: LogWriter,
    ) -> None:
        self._project, self._console = project, console
        self._variables, self._log, loader = variables, log, project.loader
        self._run = RunAccess(
            settings=project.settings,
            options=project.options,
            inventory=project.inventory,
            variables=variables,
            playbooks=playbooks,
            tasks=loader.tasks,
            mask=project.secrets.mask,
        )
        codec = ValueCodec(loader.plays.values(), loader.roles.values(), loader.tasks.values())
        self._shared_tasks = SharedTasks(loader.tasks, loader.plays, codec)
        self._tasks_sent, self._secrets_sent = len(loader.tasks), len(project.secrets)
        self.processes: list[PluginProcess] = []
        self._stdout: PluginProcess | None = None
        self._sends_tasks = False  # whether a plugin needs more than `_PLAY_EVENTS`; each event costs a round trip
        self._seen_names: set[str] = set()  # of several files with one name, the first counts
        self._warnings: list[Diagnostic] = []
        self._exit: PluginExit | None = None

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        processes, self.processes = self.processes, []
        self._console.close()
        for process in processes:
            self._remove(process, self._run.settings.plugin_timeout)
        self._show_warnings()
        if self._exit:
            raise self._exit

    def add_named(self, name: str, *, stdout: bool) -> bool:
        """Start the plugin that the settings call `name`, and return whether it runs. A failure causes a warning."""
        warn = self._project.warn
        try:
            file = self._project.plugins.classes.find("callback", name)
        except AuthorError as error:
            warn(as_warning(error, _CONTINUES_WITHOUT))
            return False
        for notice in file.notices if file else [missing_callback_warning(name, stdout=stdout)]:
            warn(notice)
        return file is not None and self.add(file, named=True, stdout=stdout)

    def add(self, file: PluginFile, *, named: bool = False, stdout: bool = False) -> bool:
        """Start the plugin that is defined in `file`, and return whether it runs.

        `named` says whether the settings list the plugin. A plugin that must be enabled runs only if `named` is true.
        """
        if file.name in self._seen_names:
            return False
        self._seen_names.add(file.name)
        project, should_run, process = self._project, False, None
        make_host = partial(
            CallbackHost, file, project, self._console, self._run, self._variables, self._shared_tasks, self._log.fd
        )
        may_print = stdout or not self._console.is_for_programs
        try:
            process = PluginProcess(file, project.plugins.plugin_env(), make_host, may_print=may_print)
            process.served = self
            should_run = process.call("its setup", "load", named, stdout, seconds=project.settings.plugin_timeout)
        except AuthorError as error:
            self.warning(as_warning(error, _CONTINUES_WITHOUT))
        if process is not None and should_run:
            self.processes.append(process)
            atexit.register(self._close, process, EXIT_SECONDS)
            self._stdout = process if stdout and not project.options.planning else self._stdout
        elif process is not None:
            self._remove(process, EXIT_SECONDS)
        self._show_warnings()
        return should_run

    def warning(self, diagnostic: Diagnostic) -> None:
        """Store a warning from a plugin's process. It is shown once all plugins have handled the current event."""
        self._warnings.append(diagnostic)

    def log(self, text: str) -> None:
        """Write a plugin's text into the log."""
        if not self._run.options.planning:
            self._console.log(text)

    def _send(self, name: str, event: Any) -> None:
        if self._run.options.planning and name not in _PLANNED_EVENTS:
            return
        if not (self._sends_tasks or self._stdout or name in _PLAY_EVENTS):
            return
        console, seconds = self._console, self._run.settings.plugin_timeout
        message = self._encode_event(name, event)
        console.erase_view()
        sys.stdout.flush()
        for process in list(self.processes):
            try:
                deltas, taggings = process.call(f"the event {name}", "take", message, seconds=seconds)
                if taggings:
                    self._add_tags(taggings)
                for delta in deltas:
                    if delta.layer == "inventory" and not inputs.view().is_live:
                        self._compare_with_plan(process.file.name, delta)
                    self._project.store.apply(delta)
                    self._log.append(delta)
                if not self._sends_tasks:  # a plugin may give itself a method at any of its calls
                    self._sends_tasks = process.call(f"the event {name}", "hears_of_tasks", seconds=seconds)
            except PluginExit as request:
                if name != "run_ended":
                    raise
                self._exit = request  # the run is over: let it be recorded first
            except AuthorError as error:
                self.warning(as_warning(error, _CONTINUES_WITHOUT))
                self.processes.remove(process)
                self._remove(process, EXIT_SECONDS)
        self._show_warnings()

    def _add_tags(self, taggings: Sequence[Tagging]) -> None:
        """Add a plugin's tags to the run, and to the playbooks that the plugins see."""
        for tagging in taggings:
            tagging.apply(self._project.loader)
        for process in self.processes:
            with suppress(AuthorError):  # its next event reports the loss
                process.call("an update of tags", "add_tags", taggings, seconds=self._run.settings.plugin_timeout)

    def _compare_with_plan(self, plugin: str, delta: Delta) -> None:
        """A plan records a digest of each variable that `plugin` sets. Its apply notes those that have no record."""

        def note(name: str) -> None:
            self._project.callback_variables.setdefault(plugin, set()).add(name)

        for change in delta.values.values():
            for name, value in change["vars"].items():
                inputs.constant(("callback", plugin, change["name"], name, value), partial(note, str(name)))

    def _encode_event(self, name: str, event: Any) -> bytes:
        """Encode an event for the plugins' processes, with the tasks and secrets that they do not have yet."""
        tasks, secrets, shared_tasks = self._run.tasks, self._project.secrets, self._shared_tasks
        definition, texts = None, []
        if len(tasks) > self._tasks_sent:
            definition = shared_tasks.announce(tuple(islice(tasks.values(), self._tasks_sent, None)))
        if len(secrets) > self._secrets_sent:
            texts = list(secrets)[self._secrets_sent :]
        self._tasks_sent, self._secrets_sent = len(tasks), len(secrets)
        message = shared_tasks.codec.encode(EventMessage(name, event, definition, texts, self._log.position))
        if definition is not None:
            shared_tasks.learn(definition)
        return message

    def _close(self, process: PluginProcess, seconds: float) -> None:
        if self._run.options.planning and process.alive:
            process.kill()  # its exit handlers may report, too
        process.close(seconds)

    def _remove(self, process: PluginProcess, seconds: float) -> None:
        self._close(process, seconds)
        if process is self._stdout:  # this plugin printed the warnings, so another reporter must take over
            self._console.reporter.insert(1, QuietReporter(self._console.verbatim_output))

    def _show_warnings(self) -> None:
        while self._warnings:
            self._project.warn(self._warnings.pop(0))


# Give `CallbackProcesses` a forwarding method for each event that a plugin's process handles.
for _name in EVENTS:
    if _name in vars(CallbackReporter) or _name in vars(QuietReporter):
        setattr(CallbackProcesses, _name, partialmethod(CallbackProcesses._send, _name))  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
