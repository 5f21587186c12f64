"""`ssh`, for plugins that derive from it. pyplay's own SSH connections do not use it."""

import shlex
from typing import Any

from pyplay.plugins.api.ansible.errors import AnsibleConnectionFailure
from pyplay.plugins.api.connection_programs import ProgramConnection

_SSH_FAILED = 255


class Connection(ProgramConnection):
    """Runs commands through the system's ssh, which logs in with keys."""

    transport = "ssh"

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        context = self._play_context
        self.host, self.port, self.user = context.remote_addr, context.port, context.remote_user

    def exec_command(self, cmd: str, in_data: bytes | None = None, sudoable: bool = True) -> Any:
        """Run a command line, and return its status, output and errors. Raises AnsibleConnectionFailure."""
        status, out, errors = super().exec_command(cmd, in_data, sudoable)
        if status == _SSH_FAILED:
            hint = "; plugins that derive from ssh need a key, not a password" if self._play_context.password else ""
            raise AnsibleConnectionFailure(errors.decode("utf-8", "replace").strip() + hint)
        return status, out, errors

    def _argv_for(self, command: str) -> list[str]:
        option, context = self.__option, self._play_context
        argv = [option("ssh_executable") or "ssh", "-oBatchMode=yes", f"-oConnectTimeout={context.timeout}"]
        argv += shlex.split(option("ssh_args") or "")
        if option("host_key_checking") is False:
            argv.append("-oStrictHostKeyChecking=no")
        values = {
            "-p": option("port") or self.port,
            "-l": option("remote_user") or self.user,
            "-i": option("private_key_file") or context.private_key_file,
        }
        argv += [f"{flag}{value}" for flag, value in values.items() if value]
        for name in ("ssh_common_args", "ssh_extra_args"):
            argv += shlex.split(option(name) or "")
        return [*argv, "--", option("host") or self.host, command]

    def __option(self, name: str) -> Any:
        return self.get_option(name) if self.has_option(name) else None
