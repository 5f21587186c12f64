"""`network_cli`: let the collection's connection plugin talk through a `Link`, in the place of libssh."""

# pyright: reportUnknownMemberType=false, reportUnknownVariableType=false, reportAttributeAccessIssue=false

from __future__ import annotations

import asyncio
import re
import time
from typing import TYPE_CHECKING, Any

from pyplay.plugins.api.ansible.errors import AnsibleConnectionFailure, AnsibleError
from pyplay.plugins.network.link import SessionLost

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.plugins.network.link import Link

_WINDOW, _OVERLAP = 1024, 256
"""The bytes that one search covers. The collections' patterns take quadratic time, and no thread runs meanwhile."""
_BYTES_PER_PAUSE_SECOND = 100 << 20
_RESTART = re.compile(rb"\s*(?:/?(?:admin|execute|request|system) )*(?:reload|reboot|restart|halt)\b")


class Shell:
    """What the plugin takes for its SSH library, and for the shell that it has opened.

    Attributes:
        lines: How many lines were sent since the last answer ended.
        prompts: The last lines after which the device has stayed silent.
        command: The command that is being answered. `answer` is its output so far.
        searched: How much of `answer` was searched for an error. `has_error` says whether there is one.
    """

    def __init__(self, link: Link) -> None:
        self._link, self.ssh = link, self
        self.prompts: set[bytes] = set()
        self.lines = 0
        self.expect(b"")

    def expect(self, command: bytes) -> None:
        """Begin to read the answer to `command`."""
        self.command, self.answer, self.searched, self.has_error = command, b"", 0, False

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
        self.lines += max(1, data.count(b"\r") + data.count(b"\n"))
        self._link.write(data)

    def read_bulk_response(self) -> bytes:
        """Return the next output. The plugin copies the whole answer each time, so a long one is read less often."""
        if len(self.answer) > 1 << 16:
            time.sleep(len(self.answer) / _BYTES_PER_PAUSE_SECOND)
        return self._link.read()

    def read_after_prompt(self, seconds: float) -> bytes:
        """Return what follows something that looks like a prompt, or b"" if it is one.

        Only `seconds` of silence can tell. But a line that has passed that test needs no other, if it ends the answer
        to a single, echoed command.
        """
        before, _, prompt = self.answer.rpartition(b"\n")
        is_certain = prompt in self.prompts and self.lines == 1 and before and self.command.strip() in before
        if not (data := self._link.poll(0 if is_certain else seconds)) and prompt.strip():
            self.prompts.add(prompt)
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
        import asyncssh  # noqa: PLC0415  # the system's ssh may carry the session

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

    def _connect(self) -> Any:
        try:
            super()._connect()
        except AnsibleConnectionFailure as error:  # the device may be waiting for a password, or still have its pager
            self.link.fail(str(error))
        self.link.is_established = True
        return self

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
            shell.lines, shell.answer = 0, b""

    def _read_post_command_prompt_match(self) -> bytes:
        seconds: Any = self.get_option("persistent_buffer_read_timeout")
        if seconds > self.option_definitions["persistent_buffer_read_timeout"]["default"]:  # the user distrusts prompts
            self.ssh_type_conn.prompts.clear()
        return self.ssh_type_conn.read_after_prompt(seconds)  # pyright: ignore[reportUnknownArgumentType]

    def _handle_prompt(self, response: bytes, *args: Any, **kwargs: Any) -> bool:
        return super()._handle_prompt(response[-_WINDOW:], *args, **kwargs)

    def _find_prompt(self, response: bytes) -> bool:
        self.ssh_type_conn.answer = response
        return super()._find_prompt(response[-_WINDOW:])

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
