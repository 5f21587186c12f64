"""The code that hosts one callback plugin, in a process forked from the controller.

The forked process inherits the plays and the inventory. The controller (`run.callbacks`) then sends it each
event, together with any new tasks and secrets. Like a worker, the process keeps its variables current by reading the
log of variable changes.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any, NamedTuple

from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source import inputs
from pyplay.language.variables.log import Delta, LogReader
from pyplay.plugins.adapters import ara
from pyplay.plugins.api.ansible.utils.display import redirect
from pyplay.plugins.api.command_line import command_line
from pyplay.plugins.callbacks.console import Console as PluginConsole
from pyplay.plugins.callbacks.dispatch import Callback
from pyplay.plugins.callbacks.edits import Tagging
from pyplay.plugins.callbacks.modules import register_modules
from pyplay.plugins.callbacks.planned import PlannedCallback
from pyplay.plugins.callbacks.reporter import CallbackReporter
from pyplay.plugins.callbacks.warnings import DisplayWarnings
from pyplay.plugins.isolation.confinement import confined
from pyplay.plugins.isolation.containment import contain_errors
from pyplay.plugins.isolation.forking import Parent
from pyplay.plugins.loading.class_plugins import PluginFile
from pyplay.report.masking import mask_value
from pyplay.tasks.contract.events import Fanout, Reporter, Warned
lazy from pyplay.executor.shared_tasks import SharedTasks
lazy from pyplay.executor.wire import Define
lazy from pyplay.plugins.callbacks.run_access import RunAccess
lazy from pyplay.run.console import Console
lazy from pyplay.run.project import Project
lazy from pyplay.run.variables import LazyVariables


class EventMessage(NamedTuple):
    """One event, as the controller sends it to a plugin's process.

    Attributes:
        name: The name of the `Reporter` method to call with `event`.
        definition: The tasks that were loaded since the last message, if any.
        secrets: The secrets that were found since the last message.
        position: How far to read the log of variable changes before handling the event.
    """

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


class CallbackHost:
    """Loads the plugin that is defined in `file`, and passes events to it.

    `log` is the file descriptor of the log of variable changes. The controller calls its methods by name, through
    a `PluginProcess`.
    """

    def __init__(  # noqa: PLR0917  # the state inherited from the controller
        self, file: PluginFile, project: Project, console: Console, run: RunAccess, variables: LazyVariables,
        shared_tasks: SharedTasks, log: int, parent: Parent,
    ) -> None:  # fmt: skip
        self._project, self._run, self._variables, self._shared_tasks = project, run, variables, shared_tasks
        tell = confined(None)(parent.tell)
        warn = partial(tell, "warning")
        console.reporter = Fanout([_WarningsToController(warn)])
        project.store.follow(LogReader(log))
        self._display = project.plugins.plugin_env().display
        self._display.columns = console.output.width
        self._console = PluginConsole(console.unlogged_output, project.settings, partial(tell, "log"))
        self._warnings = DisplayWarnings(console.output, self._display)
        redirect(self._display, warn, self._console)
        register_modules(project.plugins, self._console, run, _cli_args(project), self._warnings.of_result)
        self._callback = (PlannedCallback if run.options.planning else Callback)(file, run, warn)
        self._file, self._reporter = file, Fanout()

    def load(self, named: bool, stdout: bool) -> bool:  # noqa: FBT001  # the controller passes positionally
        """Load the plugin, and return whether it should run. Raises AuthorError.

        `named` says whether the settings list the plugin. `stdout` says whether it is the stdout callback.
        """
        if not self._callback.load(self._project.plugins.classes, named=named, stdout=stdout):
            return False
        self._plugin_reporter = CallbackReporter(self._callback, self._run)
        self._reporter.add(self._plugin_reporter)
        if stdout and not self._run.options.planning:
            self._warnings.activate()
            self._reporter.add(self._warnings)
            redirect(self._display, self._warnings.write, self._console)
        return True

    def hears_of_tasks(self) -> bool:
        """Whether the plugin needs more than the events of playbooks and plays."""
        return self._callback.hears_of_tasks()

    def add_tags(self, taggings: Sequence[Tagging]) -> None:
        """Add the tags that a plugin has given to this process's playbooks."""
        for tagging in taggings:
            tagging.apply(self._project.loader)

    def take(self, encoded: bytes) -> tuple[list[Delta], list[Tagging]]:
        """Decode an `EventMessage`, update this process's state from it, and pass its event to the plugin.

        Return the changes that the plugin makes to the run. Raises AuthorError if the plugin cannot continue.
        """
        message: EventMessage = self._shared_tasks.codec.decode(encoded)
        for text in message.secrets:
            self._project.secrets.add(text)
        if message.definition is not None:
            self._shared_tasks.learn(message.definition)
            for path in dict.fromkeys(task.role.path for task in message.definition.tasks if task.role):
                self._add_role(path)
        self._project.store.advance(message.position)
        # pyplay's own code may fail here too, if the plugin has patched a library that it uses.
        with contain_errors(self._file, f"the event {message.name}", 0):
            getattr(self._reporter, message.name)(message.event)
        deltas = [Delta("", "inventory", change) for change in self._run.changes]
        self._run.changes.clear()
        if message.name == "play_started" and (access := ara.access_of(self._plugin_reporter.play_uuid(message.event))):
            deltas.append(Delta("", "play", {ara.PLAY_VALUE: access}))
        taggings, self._run.edits.taggings = self._run.edits.taggings, []
        return deltas, taggings

    def _add_role(self, path: str) -> None:
        self._project.plugins.add_base_directory(path)
        if inputs.is_dir(folder := f"{path}/vars_plugins"):
            self._variables.add_vars_plugins(folder)


def _cli_args(project: Project) -> dict[str, Any]:
    """Return the value of `ansible.context.CLIARGS`, with secrets masked. Source: observed with ansible-core 2.21."""
    options, args, settings = project.options, project.request, project.settings
    arguments: dict[str, Any] = {
        **command_line(options, settings),
        "args": args.playbooks or args.pattern,
        "ask_pass": bool(args.ask_pass),
        "become_ask_pass": bool(args.ask_become_pass),
        "extra_vars": args.extra_vars or (),
        "inventory": tuple(project.inventory.sources),
    }
    if not args.playbooks:
        arguments |= {"module_name": args.module_name or settings.module_name, "module_args": args.module_args}
    shown = mask_value(arguments, project.secrets.mask)
    return {name: tuple(value) if isinstance(arguments.get(name), tuple) else value for name, value in shown.items()}
