"""`network_cli`: let the collection's connection plugin talk through a `Link`, in the place of libssh."""

# pyright: reportUnknownMemberType=false, reportUnknownVariableType=false, reportAttributeAccessIssue=false

import asyncio
import re
import time
from collections.abc import Callable
from typing import Any

lazy import asyncssh

from pyplay.plugins.api.ansible.errors import AnsibleConnectionFailure, AnsibleError
from pyplay.plugins.isolation.confinement import Stopped
from pyplay.plugins.network.commands import assumed_output, command_request
from pyplay.plugins.network.gate import DryRun, Effect, Gate, Request
from pyplay.plugins.network.link import Link, SessionLost

_WINDOW, _OVERLAP = 1024, 256
"""The bytes that one search covers. The collections' patterns take quadratic time, and no thread runs meanwhile."""
_BYTES_PER_PAUSE_SECOND = 100 << 20
_ECHO_SECONDS, _ECHO_RANGE = 3, 1 << 16
"""After this much silence or output without an echo, the device is taken to send none."""
_ECHO_LENGTH = 16  # devices wrap or scroll the rest of a long line
_BEFORE_ECHO = rb"(?:^|[\r\n#>$%\]]|\x1b\[[\d;?]*[A-Za-z]) {0,32}"
_CONFIGURING = re.compile(rb"(?:\) ?#|\]|\[edit[^\n]*\n[^\n]*#)\Z")
"""The prompts of configuration modes: `r1(config)#`, `[~r1]`, and `r1#` below `[edit]`."""
_COMMIT = re.compile(r"commit(?! check)\b|configure (?:confirm|terminal revert)")
_NEEDS_CONFIRMATION = re.compile(r"commit(?: replace)?[ -](?:confirm|timer)|configure terminal revert")
_RESTART = re.compile(rb"\s*(?:/?(?:admin|execute|request|system) )*(?:reload|reboot|restart|halt)\b")


class Shell:
    """What the plugin takes for its SSH library, and for the shell that it has opened.

    Attributes:
        unanswered: How many commands were sent since the last answer ended.
        prompt: The line with which that answer ended. `first_prompt` is the one after the login.
        command: The command that is being answered. `answer` is its output so far.
        searched: How much of `answer` was searched for an error. `has_error` says whether there is one.
    """

    def __init__(self, link: Link, gate: Gate) -> None:
        self._link, self._gate, self.ssh = link, gate, self
        self.prompt = self.first_prompt = b""
        self.unanswered, self._echoes = 0, True
        self.expect(b"")

    def expect(self, command: bytes) -> None:
        """Begin to read the answer to `command`."""
        self.command, self.answer, self.searched, self.has_error = command, b"", 0, False
        self._awaits_echo = bool(command.strip())

    def _connect(self) -> Shell:
        return self

    _connect_uncached = _connect

    def _set_log_channel(self, *_: Any, **__: Any) -> None:
        """Do nothing: logins have pyplay's own options and trace."""

    set_option = set_options = _set_log_channel

    def get_options(self, **_: Any) -> dict[str, Any]:
        """Return no options."""
        return {}

    def invoke_shell(self) -> Shell:
        """Log in, and start the device's command line."""
        self._link.open((), pty=True)
        return self

    def sendall(self, data: bytes) -> None:
        """Send a command or an answer."""
        # `CliConnection.send` has asked the gate already. This is for a plugin that writes to the shell by itself.
        if not self._gate.admits([Request(Effect.WRITE, _as_text(data).strip())]):
            raise Stopped
        self._link.write(data)

    def read_bulk_response(self) -> bytes:
        """Return the next output. The plugin copies the whole answer each time, so a long one is read less often."""
        if self._awaits_echo:
            self._awaits_echo = False
            return self._read_from_echo()
        if len(self.answer) > 1 << 16:
            time.sleep(len(self.answer) / _BYTES_PER_PAUSE_SECOND)
        return self._link.read()

    def _read_from_echo(self) -> bytes:
        """Return the start of the answer, which is the echo of its command.

        A device may repeat its prompt at any time, such as after a log message. If that ended the answer, each later
        command would get the answer to the one before it.
        """
        start = self.command.strip().splitlines()[0][:_ECHO_LENGTH]
        pattern, data = re.compile(_BEFORE_ECHO + b"(" + re.escape(start) + b")"), self._link.read()
        while not (echo := pattern.search(data, 0, _ECHO_RANGE)) and self._echoes and len(data) < _ECHO_RANGE:
            if not (more := self._link.poll(min(_ECHO_SECONDS, self._link.check() / 2))):
                break
            data += more
        self._echoes = echo is not None
        # After lines that were sent without waiting, the earlier output is theirs, and may hold an error.
        if echo and self.unanswered == 1 and self.prompt in data[: echo.start(1)]:
            return data[echo.start(1) :]
        return data

    def close(self) -> None:
        """Log out."""
        self._link.close()

    def put_file(self, source: str, destination: str, proto: str = "scp") -> None:
        """Copy a file to the device."""
        self._copy(str(source), str(destination), proto, is_upload=True)

    def fetch_file(self, source: str, destination: str, proto: str = "scp") -> None:
        """Copy a file from the device."""
        self._copy(str(destination), str(source), proto, is_upload=False)

    def _copy(self, local: str, remote: str, protocol: str, *, is_upload: bool) -> None:
        async def copy(connection: Any) -> None:
            if not hasattr(connection, "log_in_again"):
                raise AnsibleError("files can be copied only by the built-in SSH client, and this device needs `ssh`")
            async with asyncio.timeout(seconds), await connection.log_in_again() as ssh:
                if protocol == "scp":
                    await (asyncssh.scp(local, (ssh, remote)) if is_upload else asyncssh.scp((ssh, remote), local))
                else:
                    async with ssh.start_sftp_client() as sftp:
                        await (sftp.put if is_upload else sftp.get)(
                            *((local, remote) if is_upload else (remote, local)), follow_symlinks=True
                        )

        if protocol not in ("scp", "sftp"):
            raise AnsibleError(f"files are copied with scp or sftp, not with {protocol}")
        if not self._gate.admits([Request(Effect.WRITE, f"{protocol} {'to' if is_upload else 'from'} {remote}")]):
            return
        seconds = self._link.check()
        try:
            self._link.with_connection(copy)
        except TimeoutError:
            raise AnsibleError(f"{remote} was not copied in time; raise ansible_command_timeout") from None
        except asyncssh.SFTPNoSuchFile:
            raise AnsibleError(f"{remote}: No such file or directory") from None  # net_put tests these words
        except asyncssh.Error as error:
            raise AnsibleError(f"{protocol} failed: {error.reason}") from None


class CliConnection:
    """The methods that replace those of the plugin, which is the next base class."""

    ssh_type = "libssh"
    ssh_type_conn: Shell
    link: Link
    gate: Gate

    def _connect(self) -> Any:
        try:
            with self.gate.opened():
                super()._connect()
        except AnsibleConnectionFailure as error:  # the device may be waiting for a password, or still have its pager
            self.link.fail(str(error))
        if not self.link.is_established:
            self.ssh_type_conn.first_prompt = self.ssh_type_conn.prompt
            self.gate.uncommitted.clear()
        self.link.is_established = True
        return self

    def update_cli_prompt_context(self) -> None:
        """Leave the mode in which an earlier task has left the session."""
        with self.gate.opened():
            super().update_cli_prompt_context()

    def send(
        self,
        command: bytes,
        prompt: Any = None,
        answer: Any = None,
        newline: bool = True,  # noqa: FBT001, FBT002  # the plugin's signature
        sendonly: bool = False,  # noqa: FBT001, FBT002
        *args: Any,
        **kwargs: Any,
    ) -> Any:
        """Send `command` if the gate admits it, and return its output."""
        gate, shell = self.gate, self.ssh_type_conn
        if not self._connected:
            self._connect()
        self.update_cli_prompt_context()
        request = command_request(_as_text(command), is_interactive=bool(prompt or sendonly))
        if isinstance(gate.policy, DryRun) and (diff := assumed_output(request, gate.policy.held)):
            return diff
        if not gate.admits([request]):
            return ""
        # Each line of a long configuration has the whole timeout.
        self.link.allow(self.get_option("persistent_command_timeout"))  # pyright: ignore[reportUnknownArgumentType]
        if not shell.unanswered:
            self.link.poll(0)  # what has arrived before a command is no part of its answer
        shell.unanswered += 1
        try:
            with gate.opened():
                output = super().send(command, prompt, answer, newline, sendonly, *args, **kwargs)
        finally:
            shell.unanswered = shell.unanswered if sendonly else 0
        if _NEEDS_CONFIRMATION.match(request.text):
            gate.uncommitted.add("unconfirmed commit")
        elif _COMMIT.match(request.text):
            gate.uncommitted.discard("unconfirmed commit")
        return output

    def receive(self, command: bytes | None = None, *args: Any, **kwargs: Any) -> Any:
        """Return the answer to `command`. The device may hang up once it is confirmed that it shall restart."""
        shell = self.ssh_type_conn
        shell.expect(command or b"")
        try:
            return super().receive(command, *args, **kwargs)
        except SessionLost:
            if self.link.was_closed and self._matched_cmd_prompt and _RESTART.match(shell.command):
                return b""
            raise
        finally:
            shell.answer = b""

    def _read_post_command_prompt_match(self) -> bytes:
        """Return what follows something that looks like a prompt, or b"" if it is one. Only silence can tell."""
        return self.link.poll(self.get_option("persistent_buffer_read_timeout"))  # pyright: ignore[reportUnknownArgumentType]

    def _handle_prompt(self, response: bytes, *args: Any, **kwargs: Any) -> bool:
        return super()._handle_prompt(response[-_WINDOW:], *args, **kwargs)

    def _find_prompt(self, response: bytes) -> bool:
        self.ssh_type_conn.answer = response
        if not super()._find_prompt(response[-_WINDOW:]):
            return False
        shell, end, uncommitted = self.ssh_type_conn, response[-_OVERLAP:].strip(), self.gate.uncommitted
        shell.prompt = end.rpartition(b"\n")[2]
        is_configuring = _CONFIGURING.search(end) and shell.prompt != shell.first_prompt
        (uncommitted.add if is_configuring else uncommitted.discard)("configuration mode")
        return True

    def _find_error(self, response: bytes) -> bool:
        shell = self.ssh_type_conn
        search: Callable[[bytes], bool] = super()._find_error
        while not shell.has_error and shell.searched < len(response):
            self.link.check()
            earliest = max(0, shell.searched - _OVERLAP)
            start = earliest and max(earliest, response.find(b"\n", earliest, shell.searched))
            shell.searched = min(len(response), shell.searched + _WINDOW)
            shell.has_error = search(response[start : shell.searched])
        return shell.has_error


def _as_text(data: bytes | str) -> str:
    return data if isinstance(data, str) else data.decode("utf-8", "backslashreplace")
