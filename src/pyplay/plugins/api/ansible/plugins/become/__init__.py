"""The base of become plugins."""

import secrets
import shlex
import string
from typing import Any
lazy from collections.abc import Iterable

from pyplay.plugins.api.ansible.plugins import AnsiblePlugin


class BecomeBase(AnsiblePlugin):
    """The base class of become plugins.

    Plugins define `build_become_command` and `prompt`. They list the messages for a wrong password in `fail`, and those
    for a missing one in `missing`.
    """

    name: str | None = None
    prompt: Any = ""
    fail: Iterable[str] = ()
    missing: Iterable[str] = ()
    require_tty = False
    pipelining = True
    success = ""
    _id = ""

    def get_option(self, option: str, hostvars: Any = None, playcontext: Any = None) -> Any:
        """Return the value of an option. Undocumented options are read from `playcontext`."""
        if playcontext is not None and not self.has_option(option):
            return getattr(playcontext, option, None)
        return super().get_option(option, hostvars)

    def build_become_command(self, cmd: str, shell: Any) -> Any:
        """Choose the success marker. Plugins call this, then return their command line."""
        self._id = "".join(secrets.choice(string.ascii_lowercase) for _ in range(32))
        self.success = f"BECOME-SUCCESS-{self._id}"

    def _build_success_command(self, cmd: str, shell: Any, noexe: bool = False) -> str:
        """Return a shell command that prints the success marker and then runs `cmd`.

        If `noexe` is true, return only the quoted argument, without the leading `/bin/sh -c`.
        """
        if not (cmd and shell and self.success):
            return cmd
        argument = shlex.quote(f"echo {self.success} ; {cmd}")
        return argument if noexe else f"{shell.executable} -c {argument}"

    def expect_prompt(self) -> bool:
        """Whether the plugin has a prompt to wait for, and a password to answer it with."""
        return bool(self.prompt and self.has_option("become_pass") and self.get_option("become_pass"))

    def check_success(self, b_output: bytes) -> bool:
        """Whether the output contains the success marker."""
        return _contains_any(b_output, [self.success])

    def check_password_prompt(self, b_output: bytes) -> bool:
        """Whether a line of the output begins with the prompt."""
        prompt = str(self.prompt or "").strip().encode()
        return bool(prompt) and prompt in (line.lstrip()[: len(prompt)] for line in b_output.splitlines())

    def check_incorrect_password(self, b_output: bytes) -> bool:
        """Whether the output says that the password is wrong."""
        return _contains_any(b_output, self.fail)

    def check_missing_password(self, b_output: bytes) -> bool:
        """Whether the output says that a password is needed."""
        return _contains_any(b_output, self.missing)


def _contains_any(output: bytes, texts: Iterable[str]) -> bool:
    return any(text and text.encode() in output for text in texts)
