"""--step: ask the user before each task whether to run it."""

from pyplay.base.diagnostics.errors import PyplayError
lazy from pyplay.base.source.diagnostic_text import escape
lazy from pyplay.tasks.contract.terminal import Terminal


class QuitRun(PyplayError):  # noqa: N818  # a user request, not an error
    """The user ended the run, under --step or in the debugger."""


class Stepper:
    """Asks whether to run each task, if `active` is set. The answer "continue" ends the prompts, and "quit" the run."""

    def __init__(self, terminal: Terminal, *, active: bool = False) -> None:
        self._terminal, self._active = terminal, active

    @property
    def active(self) -> bool:
        """Whether prompting is still on."""
        return self._active

    def confirm(self, name: str) -> bool:
        """Whether to run the task `name`. Raises QuitRun on "quit" or if there is no answer."""
        if not self._active:
            return True
        answer = self._terminal.ask(f"Perform task: {escape(name)} (N)o/(y)es/(c)ontinue/(q)uit: ", echo=True)
        if answer is None:
            raise QuitRun("the end of input at the --step prompt")
        word = answer.strip().lower()
        if word in ("q", "quit"):
            raise QuitRun("the answer to --step")
        if word in ("c", "continue"):
            self._active = False
        return word in ("y", "yes", "c", "continue")
