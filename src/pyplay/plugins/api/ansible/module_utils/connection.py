"""How modules and action plugins call a network device's session. It is in the same process, so there is no socket."""

# pyright: basic

from typing import Any, Self
lazy from collections.abc import Callable

from pyplay.remote.ansible.module_utils import connection
from pyplay.remote.ansible.module_utils.connection import ConnectionError as ConnectionError  # noqa: A004


class SocketPath(str):  # noqa: SLOT000  # a str cannot have slots
    """Stands for the path of a session's socket. `answer(method, args, kwargs)` returns a JSON-RPC response."""

    answer: Callable[..., Any]

    def __new__(cls, host: str, answer: Callable[..., Any]) -> Self:
        """Return the path of the session with `host`."""
        path = super().__new__(cls, f"<session with {host}>")
        path.answer = answer
        return path

    def __deepcopy__(self, _memo: Any) -> Self:
        return self


class Connection(connection.Connection):
    """Forwards method calls to the session's connection plugin."""

    def _exec_jsonrpc(self, name: str, *args: Any, **kwargs: Any) -> Any:
        if not isinstance(self.socket_path, SocketPath):
            return super()._exec_jsonrpc(name, *args, **kwargs)
        return self.socket_path.answer(name, args, kwargs)


def exec_command(module: Any, command: str) -> tuple[int, str, str]:
    """Run a command on the device, and return its status, output and error."""
    try:
        return 0, Connection(module._socket_path).exec_command(command), ""
    except ConnectionError as error:
        return getattr(error, "code", 1), "", str(error)
