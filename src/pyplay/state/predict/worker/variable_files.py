"""Tell whether an earlier task may write a file of `vars_files`, `host_vars` or `group_vars` during planning.

- If the plan lists the change, the file's variables are unknown.
- If a command on the controller only names the file, the plan continues with their present values. But a failure that
  depends on one of them is left to the apply.

For the apply's side, see `apply.controller.changed_variables`.
"""

import posixpath

from pyplay.base.source import inputs
from pyplay.base.source.shapes import ModuleOptions
from pyplay.language.playbook.model import Play
from pyplay.language.playbook.vars_files import choices
from pyplay.language.templating.scope import Scope, unwrapped
from pyplay.language.templating.unknowns.value import Unknown
from pyplay.language.variables.scope import VariableScope
from pyplay.state.plan.model.forecast import first_cause
from pyplay.state.plan.model.words import words_in
from pyplay.state.predict.worker.controller_files import ControllerFiles
from pyplay.state.predict.worker.noted_texts import NotedTexts
lazy from pyplay.state.predict.worker.forecast_log import ForecastLog

_DIRECTORIES = ("group_vars", "host_vars")


class VariableFiles:
    """The files of variables after the tasks in `forecasts`."""

    def __init__(self, forecasts: ForecastLog) -> None:
        self._files = ControllerFiles(forecasts)
        self._command_words = NotedTexts(forecasts, "words of commands on the controller")

    def add_command(self, task: str, args: ModuleOptions) -> None:
        """Note the words of a command that `task` runs on the controller. Each may be the name of a file."""
        words = words_in(list(args.values()))
        self._command_words.add(task, sorted({name for word in words for name in word.split("/") if name}))

    def writer(self, play: Play) -> str:
        """Return a task that may write a file from which the hosts of `play` get variables, or ""."""
        listed = self._files.listed_paths
        if not (listed or self._command_words.tasks_by_text):
            return ""
        file_names = (posixpath.basename(str(name)) for each in play.vars_files for name in choices(each))
        names = {*_DIRECTORIES, *file_names}
        writers = (task for path, task in listed.items() if not names.isdisjoint(path.split("/")))
        return first_cause(writers) or self._command_words.task_with(*sorted(names))

    def command_naming(self, scope: Scope, name: str) -> str:
        """Return a command that names the file of the variable `name`, or "".

        Raises UnknownUseError if the plan lists a change to that file.
        """
        variables = unwrapped(scope)
        source = variables.source_of(name) if isinstance(variables, VariableScope) else None
        if source is None or source.origin is None:
            return ""
        path = inputs.abspath(source.origin.path)
        directories = [each for each in _DIRECTORIES if each in path.split("/")]
        if not (directories or source.layer.startswith("vars_files")):
            return ""
        if task := self._files.listed_writer_of([path]):
            Unknown(f"the variables that '{task}' writes").refuse()
        return self._command_words.task_with(posixpath.basename(path), *directories)
