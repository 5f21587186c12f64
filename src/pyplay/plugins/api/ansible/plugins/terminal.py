"""The base of terminal plugins, which know a platform's prompts and errors, and how to set up its command line."""

import re
from typing import Any, ClassVar

from pyplay.plugins.api.resolved_options import ResolvedOptions


class TerminalBase(ResolvedOptions):
    """The connection calls the `on_*` methods."""

    terminal_stdout_re: ClassVar[list[re.Pattern[bytes]]] = []
    terminal_stderr_re: ClassVar[list[re.Pattern[bytes]]] = []
    # What is removed from the output: the switch to application keys, a backspace with its character, a colour reset.
    ansi_re: ClassVar[list[re.Pattern[bytes]]] = [re.compile(rb"\x1b\[\?1h\x1b=|\x08.|\x1b\[m")]
    terminal_initial_prompt = terminal_initial_answer = None
    terminal_inital_prompt_newline = True

    def __init__(self, connection: Any) -> None:
        self._connection = connection

    def _exec_cli_command(self, cmd: Any, check_rc: bool = True) -> Any:
        return self._connection.exec_command(cmd)

    def _get_prompt(self) -> Any:
        return self._connection.get_prompt()

    def on_open_shell(self) -> None:
        """Set up the command line, after the login."""

    def on_close_shell(self) -> None:
        """Clean up, before the logout."""

    def on_become(self, passwd: str | None = None) -> None:
        """Enter the privileged mode."""

    def on_unbecome(self) -> None:
        """Leave the privileged mode."""
