"""What `ansible.plugins.connection.local` and `ansible.plugins.connection.ssh` have in common."""

import os
import select
import shlex
import subprocess
from pathlib import Path
from typing import Any

from pyplay.plugins.api.ansible.errors import AnsibleError
from pyplay.plugins.api.ansible.plugins.connection import BUFSIZE, ConnectionBase


class ProgramConnection(ConnectionBase):
    """Starts a process for each command."""

    has_pipelining = True

    def _argv_for(self, command: str) -> list[str]:
        raise NotImplementedError

    def _connect(self) -> Any:
        self._connected = True
        return self

    def exec_command(self, cmd: str, in_data: bytes | None = None, sudoable: bool = True) -> Any:
        """Run a command line, and return its status, output and errors."""
        super().exec_command(cmd)
        pipe = subprocess.PIPE
        with subprocess.Popen(self._argv_for(cmd), stdin=pipe, stdout=pipe, stderr=pipe) as child:
            expects_prompt = sudoable and self.become is not None and self.become.expect_prompt()
            out, errors, answer = self.__await_prompt(child) if expects_prompt else (b"", b"", b"")
            more_out, more_errors = child.communicate(answer + (in_data or b""))
        return child.returncode, out + more_out, errors + more_errors

    def put_file(self, in_path: str, out_path: str) -> None:
        """Copy a local file to the host."""
        self.__transfer(f"cat > {shlex.quote(out_path)}", Path(in_path).read_bytes())

    def fetch_file(self, in_path: str, out_path: str) -> None:
        """Copy a file from the host to the controller."""
        Path(out_path).write_bytes(self.__transfer(f"cat < {shlex.quote(in_path)}", b""))

    def __transfer(self, command: str, data: bytes) -> bytes:
        status, out, errors = ProgramConnection.exec_command(self, command, data, sudoable=False)
        if status:
            raise AnsibleError(f"the file was not transferred: {errors.decode('utf-8', 'replace')}")
        return out

    def __await_prompt(self, child: Any) -> tuple[bytes, bytes, bytes]:
        """Read the output until the become prompt appears. Return `(stdout, stderr, reply)`.

        The reply is the password line to send, or empty if there was no prompt.
        """
        output = {child.stdout: b"", child.stderr: b""}
        while not any(map(self.become.check_password_prompt, output.values())):
            ready, _, _ = select.select(output, [], [], self._play_context.timeout)
            data = os.read(ready[0].fileno(), BUFSIZE) if ready else b""
            if data:
                output[ready[0]] += data
            if not data or self.become.check_success(output[child.stdout]) or len(output[ready[0]]) > BUFSIZE:
                return output[child.stdout], output[child.stderr], b""
        return output[child.stdout], output[child.stderr], f"{self.become.get_option('become_pass')}\n".encode()
