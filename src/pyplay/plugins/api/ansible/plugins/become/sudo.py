"""sudo, for plugins that derive from it. pyplay's own sudo support does not use it."""

import re
import shlex
from typing import Any

from pyplay.plugins.api.ansible.plugins.become import BecomeBase

_DEFAULTS = {"become_exe": "sudo", "become_flags": "-H -S -n", "become_user": "root"}


class BecomeModule(BecomeBase):
    """Builds a command line for sudo(8)."""

    name = "sudo"
    fail = ("Sorry, try again", "Authentication failed, try again")
    missing = ("a password is required", "interactive authentication is required")

    def build_become_command(self, cmd: str, shell: Any) -> str:
        """Return the line that runs `cmd` through sudo."""
        super().build_become_command(cmd, shell)
        if not cmd:
            return cmd
        args = shlex.split(self._value("become_flags"))
        if self._value("become_pass"):
            self.prompt = f"[pyplay become {self._id}] password:"
            # Remove -n (non-interactive), which would keep sudo from asking for the password.
            args = [arg.replace("n", "") if re.fullmatch(r"-[A-Za-z]+", arg) else arg for arg in args]
            args = [*(arg for arg in args if arg not in ("-", "--non-interactive")), "-p", self.prompt]
        args += ["-u", self._value("become_user") or "root"]
        line = f"{self._value('become_exe') or 'sudo'} {shlex.join(args)} {self._build_success_command(cmd, shell)}"
        directory = self._value("sudo_chdir")
        return f"cd {shlex.quote(directory)} && {line}" if directory else line

    def _value(self, option: str) -> str:
        """Return an option's value. A derived plugin need not document every option."""
        value = self.get_option(option) if self.has_option(option) else None
        return _DEFAULTS.get(option, "") if value is None else str(value)
