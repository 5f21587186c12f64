"""Run one task after another on the same workers, so that connections and variables last."""

import json
from collections.abc import Callable, Generator, Iterable, Sequence
from contextlib import contextmanager
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import AD_HOC
from pyplay.commands.regular_run import mode_of, observing_of
from pyplay.language.inventory.model import LOCALHOST_NAMES
from pyplay.language.playbook.builtin import is_builtin
from pyplay.language.playbook.walk import tasks_of
from pyplay.report.shown import printable
from pyplay.run import adhoc
from pyplay.run.adhoc import locating_errors
from pyplay.run.console import Console
from pyplay.run.history_recording.command import recorded
from pyplay.run.project import Project
from pyplay.run.request import RunRequest
from pyplay.run.runs import run_playbooks
from pyplay.scheduler.failed_hosts import FailedHosts
from pyplay.scheduler.run import PlaybookRun
from pyplay.scheduler.stats import Stats
from pyplay.tasks.actions.tables import OptionTables
from pyplay.tasks.contract.exit_codes import INTERRUPTED
from pyplay.tasks.contract.values import variable
lazy from pyplay.scheduler.context import RunContext

_PLAY = '[{"name": "Console", "hosts": "all", "gather_facts": false, "tasks": [{"include_tasks": "console"}]}]'
"""The play that the workers know from the start. Each command is loaded as if its one task had included it."""


class Session:
    """One set of workers, and the commands that run on it.

    Workers take no task after an interrupt, and their verbosity is fixed. The console then starts a new session, which
    takes the variables of the `earlier` one.
    """

    def __init__(self, project: Project, console: Console, earlier: Session | None = None) -> None:
        self.project, self.console = project, console
        self.was_interrupted = False
        self._earlier = earlier and earlier.project
        (self._play,) = project.loader.load_text(_PLAY, AD_HOC, basedir=project.directory)
        self._context: RunContext | None = None

    def serve(self, converse: Callable[[], None]) -> None:
        """Start the workers, and keep them while `converse` runs. Raises AuthorError."""

        @contextmanager
        def conversing(context: RunContext) -> Generator[RunContext]:
            self._context = context
            self._take_over_variables(context)
            converse()
            yield context

        project, console = self.project, self.console
        recorded(
            project,
            console,
            "console",
            lambda: run_playbooks(
                project, console, [], mode=mode_of(project), observing=observing_of(project), tracking=conversing
            ),
        )

    def _take_over_variables(self, context: RunContext) -> None:
        if self._earlier is None:
            return
        for host in (*self._earlier.inventory.hosts, *LOCALHOST_NAMES):
            for layer in ("facts", "set_facts", "include_vars"):
                if values := self._earlier.store.layer(layer, host):
                    context.recorder.write(host, layer, values)

    def inventory_user(self, hosts: Sequence[str]) -> str:
        """Return the `ansible_user` of the first of `hosts`, which overrides the console's, or "" if it has none."""
        if self._context is None or not hosts:
            return ""
        try:
            templar = self._context.variables.templar(hosts[0], self._play, connected=False)
            return printable(str(variable(templar, "ansible_user") or ""))
        except AuthorError:
            return ""

    def is_module(self, name: str) -> bool:
        """Whether `name` is a module or an action."""
        try:
            return is_builtin(name) or bool(self.project.search.find(name))
        except AuthorError as error:
            return error.diagnostics[0].code != "unknown-module"

    def options_of(self, module: str) -> Iterable[str]:
        """Return the names of the options of `module`, if it declares them."""
        table = OptionTables(self.project.search).of(self.project.loader.make_task(self._play, module, {}))
        return table.options if table else ()

    def run(self, request: RunRequest) -> int:
        """Run the module of the ad-hoc `request` with its options, and return the exit code. Raises AuthorError."""
        context, name = self._context, request.module_name or ""
        if context is None:
            raise RuntimeError("the session is not being served")
        keywords = {
            "become": request.become,
            "become_user": request.become_user,
            "become_method": request.become_method,
            "remote_user": request.user,
            "check_mode": request.check,
            "diff": request.diff,
        }
        with locating_errors(request.module_args, "<arguments>"):
            written: dict[str, Any] = {key: value for key, value in keywords.items() if value is not None}
            written["block"] = [adhoc.task_of(name, request, "after its name")]
            (parent,) = tasks_of(self._play.tasks)
            block = self.project.loader.load_task_text(json.dumps([written]), AD_HOC, parent)
            context.pool.define(tasks_of([block]))
            own = replace(
                context,
                options=replace(context.options, forks=request.forks or context.options.forks),
                failed_hosts=FailedHosts(),
                stats=Stats(),
            )
            code = PlaybookRun(own, closes_pool=False).run(
                [("", [replace(self._play, hosts=request.pattern, tasks=[block])])]
            )
        self.was_interrupted = code == INTERRUPTED
        return code
