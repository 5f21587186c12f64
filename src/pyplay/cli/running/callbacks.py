"""Adds the callback plugins of users and collections to the reporters of a run.

Each runs in a fork of the controller. It gets one event at a time, and follows variables and tasks as workers do.
"""

from __future__ import annotations

import sys
from contextlib import nullcontext
from functools import partial, partialmethod
from itertools import islice
from typing import TYPE_CHECKING, Any, Self

from pyplay.cli.running.callback_guest import Guest, News
from pyplay.diagnostics.errors import AuthorError
from pyplay.report.callbacks.reporter import CallbackReporter
from pyplay.report.callbacks.run_access import RunAccess
from pyplay.report.events import EVENTS, Reporter
from pyplay.report.names import LOOKALIKES, has_builtin_reporter, missing_callback_warning
from pyplay.report.reporters.quiet import QuietReporter
from pyplay.templating.plugins.containment import as_warning
from pyplay.templating.plugins.process import EXIT_SECONDS, PluginProcess
from pyplay.variables.codec import Codec
from pyplay.workers.processes.shared_tasks import SharedTasks

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.cli.running.session import Session
    from pyplay.cli.running.variables import LateVariables
    from pyplay.diagnostics.model import Diagnostic
    from pyplay.engine.run import LoadedPlaybook
    from pyplay.templating.plugins.class_plugins import PluginFile
    from pyplay.variables.log import LogWriter

_WITHOUT = "the run continues without it"


def add_callbacks(
    session: Session, playbooks: Sequence[LoadedPlaybook], variables: LateVariables, log: LogWriter
) -> CallbackProcesses | None:
    """Start the plugins that the settings name and those that run automatically. Return them if there are any."""
    screen, classes = session.screen, session.plugins.classes
    callbacks = CallbackProcesses(session, playbooks, variables, log)
    local = {file.name: file for file in classes.local("callback", session.automatic_folders("callback"))}
    stdout, *enabled = screen.choice.names
    is_plugin = (
        stdout in local
        or not has_builtin_reporter(stdout)
        or (stdout in LOOKALIKES and classes.find("callback", stdout))
    )
    owns_stdout = bool(is_plugin) and callbacks.add_named(stdout, stdout=True)
    for name, file in local.items():
        if callbacks.add(file, named=name in enabled) and name in screen.choice.additional:
            screen.remove_reporter(name)
    for name in dict.fromkeys(enabled):
        if not has_builtin_reporter(name):
            callbacks.add_named(name, stdout=False)
    if not callbacks.processes:
        return None
    screen.reporter.insert(1, callbacks)
    if owns_stdout:
        screen.remove_reporter(screen.choice.stdout)
    return callbacks


class CallbackProcesses(Reporter):
    """Hands each event to the plugins, in the order in which they were added. Leaving its block ends them."""

    def __init__(
        self, session: Session, playbooks: Sequence[LoadedPlaybook], variables: LateVariables, log: LogWriter
    ) -> None:
        self._session, self._variables, self._log, loader = session, variables, log, session.loader
        self._run = RunAccess(
            settings=session.settings,
            options=session.options,
            inventory=session.inventory,
            variables=variables,
            playbooks=playbooks,
            tasks=loader.tasks,
            mask=session.secrets.mask,
        )
        codec = Codec(loader.plays.values(), loader.roles.values(), loader.tasks.values())
        self._known = SharedTasks(loader.tasks, loader.plays, codec)
        self._tasks_sent, self._secrets_sent = len(loader.tasks), len(session.secrets)
        self.processes: list[PluginProcess] = []
        self._stdout: PluginProcess | None = None
        self._seen: set[str] = set()
        self._warnings: list[Diagnostic] = []

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        processes, self.processes = self.processes, []
        self._session.screen.close()
        for process in processes:
            self._remove(process, self._run.settings.plugin_timeout)
        self._show_warnings()

    def add_named(self, name: str, *, stdout: bool) -> bool:
        """Add the plugin that a setting names, and return whether that worked. A failure is only a warning."""
        warn = self._session.warn
        try:
            file = self._session.plugins.classes.find("callback", name)
        except AuthorError as error:
            warn(as_warning(error, _WITHOUT))
            return False
        for notice in file.notices if file else [missing_callback_warning(name, stdout=stdout)]:
            warn(notice)
        return file is not None and self.add(file, named=True, stdout=stdout)

    def add(self, file: PluginFile, *, named: bool = False, stdout: bool = False) -> bool:
        """Add a plugin if its class wants to run, and return whether it was added."""
        if file.path in self._seen:
            return False
        self._seen.add(file.path)
        session, runs, process = self._session, False, None
        make = partial(Guest, file, session, self._run, self._variables, self._known, self._log.fd)
        may_print = stdout or not session.screen.is_for_programs
        try:
            process = PluginProcess(file, session.plugins.plugin_env(), make, may_print=may_print)
            process.served = self
            runs = process.call("its setup", "load", named, stdout, seconds=session.settings.plugin_timeout)
        except AuthorError as error:
            self.warning(as_warning(error, _WITHOUT))
        if process is not None and runs:
            self.processes.append(process)
            process.close_at_exit()
            self._stdout = process if stdout else self._stdout
        elif process is not None:
            process.close(EXIT_SECONDS)
        self._show_warnings()
        return runs

    def warning(self, diagnostic: Diagnostic) -> None:
        """Keep a warning from a plugin's process until all plugins have had the current event."""
        self._warnings.append(diagnostic)

    def log(self, text: str) -> None:
        """Write a plugin's text into the log."""
        self._session.screen.log(text)

    def _send(self, name: str, event: Any) -> None:
        screen, seconds = self._session.screen, self._run.settings.plugin_timeout
        news = self._news(name, event)
        with screen.live.hidden() if screen.live else nullcontext():
            sys.stdout.flush()
            for process in list(self.processes):
                try:
                    process.call(f"the event {name}", "take", news, seconds=seconds)
                except AuthorError as error:
                    self.warning(as_warning(error, _WITHOUT))
                    self.processes.remove(process)
                    self._remove(process, EXIT_SECONDS)
        self._show_warnings()

    def _news(self, name: str, event: Any) -> bytes:
        """Return an event, with the tasks and secrets that the processes do not have yet."""
        tasks, secrets, known = self._run.tasks, self._session.secrets, self._known
        definition, texts = None, []
        if len(tasks) > self._tasks_sent:
            definition = known.announce(tuple(islice(tasks.values(), self._tasks_sent, None)))
        if len(secrets) > self._secrets_sent:
            texts = list(secrets)[self._secrets_sent :]
        self._tasks_sent, self._secrets_sent = len(tasks), len(secrets)
        news = known.codec.encode(News(name, event, definition, texts, self._log.position))
        if definition is not None:
            known.learn(definition)
        return news

    def _remove(self, process: PluginProcess, seconds: float) -> None:
        process.close(seconds)
        if process is self._stdout:  # it has shown the warnings so far
            self._session.screen.reporter.insert(1, QuietReporter(self._session.screen.output))

    def _show_warnings(self) -> None:
        while self._warnings:
            self._session.warn(self._warnings.pop(0))


for _name in EVENTS:
    if _name in vars(CallbackReporter) or _name in vars(QuietReporter):
        setattr(CallbackProcesses, _name, partialmethod(CallbackProcesses._send, _name))  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
