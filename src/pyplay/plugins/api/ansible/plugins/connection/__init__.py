"""The base of connection plugins."""

import fcntl
import functools
import os
import shlex
from typing import Any
lazy from collections.abc import Callable

from pyplay.plugins.api.ansible.errors import AnsibleError
from pyplay.plugins.api.ansible.plugins import AnsiblePlugin
from pyplay.plugins.api.ansible.plugins.shell import ShellBase

BUFSIZE = 1 << 16


def ensure_connect(method: Callable[..., Any]) -> Callable[..., Any]:
    """Decorate a method so that the plugin connects first, if it has not."""

    @functools.wraps(method)
    def connected(self: Any, *args: Any, **kwargs: Any) -> Any:
        if not self._connected:
            self._connect()
        return method(self, *args, **kwargs)

    return connected


class ConnectionBase(AnsiblePlugin):
    """The base class of connection plugins.

    They define `_connect`, `exec_command`, `put_file`, `fetch_file` and `close`.
    """

    transport = ""
    has_pipelining = False
    always_pipeline_modules = False
    has_native_async = False
    has_tty = True
    allow_executable = True
    supports_persistence = False
    force_persistence = False
    module_implementation_preferences: tuple[str, ...] = ("",)
    default_user: str | None = None
    socket_path: str | None = None
    become: Any = None
    _connected = False

    def __init__(self, play_context: Any, new_stdin: Any = None, *args: Any, shell: Any = None, **kwargs: Any) -> None:
        self._play_context, self._new_stdin = play_context, new_stdin
        self._shell = shell or ShellBase(play_context.executable)

    @property
    def connected(self) -> bool:
        """Whether the plugin has connected."""
        return self._connected

    def set_become_plugin(self, plugin: Any) -> None:
        """Store the become plugin, which the connection uses to recognize password prompts."""
        self.become = plugin

    def _connect(self) -> Any:
        return self

    @ensure_connect
    def exec_command(self, cmd: str, in_data: bytes | None = None, sudoable: bool = True) -> Any:
        """Connect. Plugins extend this to run `cmd`, and return its status, output and errors."""

    @ensure_connect
    def put_file(self, in_path: str, out_path: str) -> None:
        """Connect. Plugins extend this to copy a local file to the host."""

    @ensure_connect
    def fetch_file(self, in_path: str, out_path: str) -> None:
        """Connect. Plugins extend this to copy a file from the host."""

    def close(self) -> None:
        """End the connection."""

    def reset(self) -> None:
        """Close anything that persists after `close`, such as a shared tunnel."""

    def connection_lock(self) -> None:
        """Acquire a lock that all of this user's connection plugins share. It protects prompts and known_hosts."""
        self.__lock = os.open(os.path.expanduser("~"), os.O_RDONLY)  # noqa: PTH111
        fcntl.flock(self.__lock, fcntl.LOCK_EX)

    def connection_unlock(self) -> None:
        """Release the lock."""
        os.close(self.__lock)

    @staticmethod
    def _split_ssh_args(argstring: str) -> list[str]:
        return shlex.split(argstring)


class NetworkConnectionBase(ConnectionBase):
    """The base class of `ansible.netcommon.grpc`. That connection loads here, and its tasks go to ansible-core."""

    def __init__(self, *_args: Any, **_options: Any) -> None:
        """Raise AnsibleError, since such a connection lives in a program that pyplay does not have."""
        message = "pyplay cannot run a connection that is based on NetworkConnectionBase"
        raise AnsibleError(f"{message}; set pyplay_ansible to hand the task to ansible-core")
