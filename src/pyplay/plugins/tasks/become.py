"""Adapt a user's become plugin to the `BecomeMethod` interface of `transport.connection.become`.

The plugin runs in a separate process, where a `_PluginWrapper` holds it. The worker asks that process to build the
command line and to recognize password prompts in the output.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Generator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import AuthorError, BecomeError, OptionsError
from pyplay.plugins.api.ansible.plugins.shell import ShellBase
from pyplay.plugins.isolation.containment import contain_errors
from pyplay.plugins.isolation.process import PluginProcess
from pyplay.plugins.isolation.threads import PluginThreads, ThreadError
from pyplay.plugins.tasks.options import read_options
from pyplay.tasks.hosts.option_sources import OptionSources, first, text
from pyplay.transport.connection.base import DEFAULT_SHELL, BecomeOptions, missing_password, wrong_password
from pyplay.transport.connection.become.sudo import for_login_shell
lazy from pyplay.plugins.tasks.plugin_code import PluginCode

# run0 and machinectl run the command in a new terminal. Make that terminal raw, so that data passes through unchanged.
_RAW_TERMINAL = "test -t 0 && stty raw -echo -iexten; "
_PLAIN_USER = re.compile(r"[\w.@][\w.@+\\-]*\$?")
_WANTS_TERMINAL = re.compile(rb"(?i)(must have|no|not) (a )?(tty|terminal)|(tty|terminal) is required|from a terminal")
_CHECK_SECONDS = 5  # short, because the event loop waits while a plugin checks output
_COLORS = re.compile(rb"\x1b\[[0-9;]*m")


def with_become_plugin(
    become: BecomeOptions, plugin: PluginCode, sources: OptionSources, threads: PluginThreads
) -> BecomeOptions:
    """Return `become` configured from the plugin's options. Raises OptionsError."""
    task, options = sources.task, sources.options
    keywords = {
        "become_user": first(sources.keyword(task.become_user), options.become_user),
        "become_exe": sources.keyword(task.become_exe),
        "become_flags": sources.keyword(task.become_flags),
        "become_pass": options.become_password,
    }
    values = read_options(plugin, sources, keywords)
    standard_options = {"user": become.user, "pass": become.password, "exe": become.exe, "flags": become.flags}
    # fill in the options that the plugin does not document
    values = {f"become_{name}": value for name, value in standard_options.items()} | values
    user = str(values.get("become_user") or become.user)
    if not _PLAIN_USER.fullmatch(user):  # plugins put it into a shell line unquoted
        message = f"{sources.host}: become_user is not a valid user name: {user!r}"
        raise OptionsError.of("plugin-option", message, task.origin)
    configured = _ConfiguredBecome(plugin.file.path, values, plugin, threads, sources.settings.plugin_timeout)
    exe, password = text(values.get("become_exe")), text(values["become_pass"])
    return replace(become, user=user, password=password, exe=exe, plugin=configured)


@dataclass(frozen=True, slots=True, repr=False)
class _ConfiguredBecome:
    """Implements `BecomePlugin`."""

    path: str
    values: Mapping[str, Any]
    plugin: PluginCode = field(compare=False)
    threads: PluginThreads = field(compare=False)
    seconds: float = field(compare=False)

    def __hash__(self) -> int:
        return hash(self.plugin.file.path)  # `values` is not hashed, because it may contain lists

    async def method(self, become: BecomeOptions, argv: Sequence[str]) -> _PluginMethod:
        try:
            return await self.threads.run(lambda: _PluginMethod(self, become, argv))
        except ThreadError as error:
            raise error.raised from None


class _PluginMethod:
    """Implements `BecomeMethod` for one command. The plugin's process ends when this object is dropped."""

    def __init__(self, configured: _ConfiguredBecome, become: BecomeOptions, argv: Sequence[str]) -> None:
        self.name, self._become = become.method, become
        code, seconds = configured.plugin, configured.seconds
        inner = for_login_shell([DEFAULT_SHELL, "-c", f"{_RAW_TERMINAL}exec {shlex.join(argv)}"])[-1]
        with self._as_become_error():
            self._process = PluginProcess(code.file, code.plugin_env, lambda _: _PluginWrapper(code), session=True)
            arguments = configured.values, inner, seconds
            self._line, self.pty = self._process.call("build_become_command", "build", *arguments, seconds=seconds)

    def command(self, options: BecomeOptions, argv: Sequence[str], key: str) -> list[str]:
        del options, argv, key
        return [DEFAULT_SHELL, "-c", self._line]

    def has_prompt(self, output: bytes, key: str) -> bool:
        del key
        last_line = _COLORS.sub(b"", output).rstrip(b"\r\n").rpartition(b"\n")[2]
        return self._check("check_password_prompt", last_line)

    def refusal(self, output: bytes) -> str | None:
        if not (self._check("check_incorrect_password", output) or self._check("check_missing_password", output)):
            return None
        return missing_password(self.name) if self._become.password is None else wrong_password(self.name)

    def needs_pty(self, output: bytes) -> bool:
        return _WANTS_TERMINAL.search(output) is not None

    def _check(self, method: str, output: bytes) -> bool:
        with self._as_become_error():
            return self._process.call(method, "check", method, output, seconds=_CHECK_SECONDS)

    @contextmanager
    def _as_become_error(self) -> Generator[None]:
        try:
            yield
        except AuthorError as error:
            diagnostic = error.diagnostics[0]
            reason = "; ".join(filter(None, (diagnostic.message, diagnostic.help)))
            raise BecomeError(self.name, self._become.user, f"{reason} ({diagnostic.origin})") from error


class _PluginWrapper:
    """Holds the plugin object inside the plugin's process. The worker calls these methods by name."""

    def __init__(self, code: PluginCode) -> None:
        self._code = code
        self._plugin: Any = None

    def build(self, values: Mapping[str, Any], command: str, seconds: float) -> tuple[str, bool]:
        """Return the command line, and whether it needs a terminal."""
        with contain_errors(self._code.file, "build_become_command", seconds):
            self._plugin = plugin = self._code.fresh().create()
            plugin.set_options(direct=values)
            line = plugin.build_become_command(command, ShellBase())
            if not isinstance(line, str):
                raise TypeError("it must return a command line")
            return line, bool(plugin.require_tty or not plugin.pipelining or plugin.expect_prompt())

    def check(self, method: str, output: bytes) -> bool:
        with contain_errors(self._code.file, method, _CHECK_SECONDS):
            return bool(getattr(self._plugin, method)(output))
