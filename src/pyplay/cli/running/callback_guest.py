"""A callback plugin's side of the run, in its own fork of the controller."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.report.callbacks.console import Console
from pyplay.report.callbacks.dispatch import Callback
from pyplay.report.callbacks.modules import register_modules
from pyplay.report.callbacks.reporter import CallbackReporter
from pyplay.report.callbacks.warnings import DisplayWarnings
from pyplay.report.events import Fanout, Reporter, Warned
from pyplay.report.masking import mask_value
from pyplay.source import outside
from pyplay.templating.plugins.containment import contain_errors
from pyplay.templating.shims.command_line import command_line
from pyplay.templating.shims.display import redirect
from pyplay.variables.log import LogReader

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from pyplay.cli.running.session import Session
    from pyplay.cli.running.variables import LateVariables
    from pyplay.diagnostics.model import Diagnostic
    from pyplay.report.callbacks.run_access import RunAccess
    from pyplay.templating.plugins.class_plugins import PluginFile
    from pyplay.templating.plugins.forking import Parent
    from pyplay.workers.processes.shared_tasks import SharedTasks
    from pyplay.workers.processes.wire import Define


class News(NamedTuple):
    """An event for the reporters' method `name`, with new tasks, new secrets, and the position in the log."""

    name: str
    event: Any
    definition: Define | None
    secrets: Sequence[str]
    position: int


class _WarningsToController(Reporter):
    def __init__(self, warn: Callable[[Diagnostic], None]) -> None:
        self._warn = warn

    def warned(self, event: Warned) -> None:
        self._warn(event.diagnostic)


class Guest:
    """Loads the plugin `file`, and hands it the events. `log` is the file descriptor of the variables' log."""

    def __init__(  # noqa: PLR0917  # what it inherits from the controller
        self, file: PluginFile, session: Session, run: RunAccess, variables: LateVariables, known: SharedTasks,
        log: int, parent: Parent,
    ) -> None:  # fmt: skip
        self._session, self._run, self._variables, self._known = session, run, variables, known
        screen, warn = session.screen, partial(parent.tell, "warning")
        screen.leave_progress()
        screen.reporter = Fanout([_WarningsToController(warn)])
        session.store.follow(LogReader(log))
        self._display = session.plugins.plugin_env().display
        self._display.columns = screen.output.width
        self._console = Console(screen.unlogged_output, session.settings, partial(parent.tell, "log"))
        self._warnings = DisplayWarnings(screen.output, self._display)
        redirect(self._display, warn, self._console)
        register_modules(session.plugins, self._console, run, _arguments(session), self._warnings.of_result)
        self._file, self._callback, self._reporter = file, Callback(file, run, warn), Fanout()

    def load(self, named: bool, stdout: bool) -> bool:  # noqa: FBT001  # sent by position
        """Return whether the plugin wants to run. Raises AuthorError."""
        if not self._callback.load(self._session.plugins.classes, named=named, stdout=stdout):
            return False
        self._reporter.add(CallbackReporter(self._callback, self._run))
        if stdout:
            self._warnings.activate()
            self._reporter.add(self._warnings)
            redirect(self._display, self._warnings.write, self._console)
        return True

    def take(self, encoded: bytes) -> None:
        """Catch up with the controller, and report the event. Raises AuthorError if the plugin cannot continue."""
        news: News = self._known.codec.decode(encoded)
        for text in news.secrets:
            self._session.secrets.add(text)
        if news.definition is not None:
            self._known.learn(news.definition)
            for path in dict.fromkeys(task.role.path for task in news.definition.tasks if task.role):
                self._add_role(path)
        self._session.store.advance(news.position)
        with contain_errors(self._file, f"the event {news.name}", 0):  # it may have patched what our own code uses
            getattr(self._reporter, news.name)(news.event)

    def _add_role(self, path: str) -> None:
        self._session.plugins.add_base_directory(path)
        if outside.is_dir(folder := f"{path}/vars_plugins"):
            self._variables.add_vars_plugins(folder)


def _arguments(session: Session) -> dict[str, Any]:
    """Return `ansible.context.CLIARGS`, without secrets. Source of the names: observed with ansible-core 2.21."""
    options, words, settings = session.options, session.words, session.settings
    arguments: dict[str, Any] = {
        **command_line(options, settings),
        "args": words.playbooks or words.pattern,
        "ask_pass": bool(words.ask_pass),
        "become_ask_pass": bool(words.ask_become_pass),
        "extra_vars": words.extra_vars or (),
        "inventory": tuple(session.inventory.sources),
    }
    if not words.playbooks:
        arguments |= {"module_name": words.module_name or settings.module_name, "module_args": words.module_args}
    shown = mask_value(arguments, session.secrets.mask)
    return {name: tuple(value) if isinstance(arguments.get(name), tuple) else value for name, value in shown.items()}
