"""The connection interface: a way to start programs on one host. Everything else is built on it."""

from __future__ import annotations

from dataclasses import field
from typing import TYPE_CHECKING, Any, NamedTuple, Protocol

from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence


class Process(Protocol):
    """A program running on a host, its standard streams as bytes."""

    def write(self, data: bytes) -> None:
        """Queue `data` for the program's standard input."""
        ...

    async def drain(self) -> None:
        """Wait until the write buffer has room."""
        ...

    def write_eof(self) -> None:
        """Close the program's standard input."""
        ...

    async def read(self, size: int) -> bytes:
        """Read up to `size` bytes of standard output, b"" at its end.

        Raises HostUnreachable if the connection is lost.
        """
        ...

    async def read_error(self, size: int) -> bytes:
        """Read up to `size` bytes of standard error, b"" at its end."""
        ...

    async def wait(self) -> int:
        """Return the exit status, or minus the signal's number. -1 if it will never be known."""
        ...

    def close(self) -> None:
        """Close the program's streams without waiting for it."""
        ...


class Connection(Protocol):
    """A way to start programs on one host."""

    async def start(self, argv: Sequence[str], *, pty: bool = False) -> Process:
        """Start `argv` on the host, its three standard streams connected as bytes.

        `argv` is not a shell line: the implementation quotes it for the remote shell. How the program ended
        is a return value (`Process.wait`), not an error. Raises HostUnreachable if there is no connection or it is
        lost.
        """
        ...

    @property
    def alive(self) -> bool:
        """Whether the connection is usable as far as is known without asking the host."""
        ...

    @property
    def far(self) -> bool:
        """Whether the host may have high latency. If so, the first message is kept short and sent at once."""
        ...

    async def close(self) -> None:
        """End the connection and all that was started over it."""
        ...


class Completed(NamedTuple):
    """A program that has run to its end."""

    status: int
    out: bytes
    errors: bytes


class CommandConnection(Connection, Protocol):
    """The connection of a plugin. It can always run a whole command, but not always `start` a program."""

    def keeps_processes(self, become: BecomeOptions | None) -> bool:
        """Whether `start` works for programs that run as `become` says."""
        ...

    async def execute(self, argv: Sequence[str], become: BecomeOptions | None, stdin: bytes) -> Completed:
        """Run `argv` to its end. Raises HostUnreachable, BecomeError, RunnerError."""
        ...

    def reset_on_close(self) -> None:
        """Make `close` also drop resources that would outlive it, such as a shared tunnel."""
        ...


class ConnectionPlugin(Protocol):
    """A connection plugin with the values of its options. Instances compare by those values."""

    @property
    def values(self) -> Mapping[str, Any]:
        """The options by name."""
        ...

    async def connect(self, options: ConnectionOptions) -> CommandConnection:
        """Return a new connection. Raises HostUnreachable, RunnerError."""
        ...


class BecomePlugin(Protocol):
    """A become plugin with the values of its options. Instances compare by those values."""

    async def method(self, become: BecomeOptions, argv: Sequence[str]) -> Any:
        """Return the `BecomeMethod` that starts `argv`. Raises BecomeError."""
        ...


PLAIN_SHELL = "/bin/sh"
"""The default shell."""


@dataclass(frozen=True, slots=True, kw_only=True)
class ConnectionOptions:
    """Everything that decides where a connection goes, all templates rendered. Equal options share a connection."""

    kind: str = "ssh"  # ssh, openssh, local, or an engine's name
    host: str = ""  # inventory name, for messages
    address: str = ""
    port: int | None = None
    user: str | None = None
    password: str | None = None
    private_key_file: str | None = None
    private_key: str | None = None  # the key itself
    passphrase: str | None = None  # of the private key
    pkcs11_provider: str | None = None  # the library of a smart card; `password` is its PIN then
    ssh_executable: str = "ssh"
    ssh_args: str = ""
    ssh_common_args: str = ""
    ssh_extra_args: str = ""
    host_key_checking: bool | None = None  # None: as ssh config says, strict otherwise
    timeout: float = field(default=10.0, compare=False)  # different timeouts still share a connection
    retries: int = 0
    shell_executable: str = PLAIN_SHELL
    shell_type: str = "sh"  # the family of the login shell
    plugin: ConnectionPlugin | None = None  # `kind` is its name
    directory: str | None = None  # local: the working directory; None: the controller's
    engine_options: tuple[tuple[str, str], ...] = ()  # the engine options that are set


@dataclass(frozen=True, slots=True, kw_only=True)
class BecomeOptions:
    """The user to run as. Equal options on one connection share a Runner."""

    method: str = "sudo"
    user: str = "root"
    password: str | None = None
    exe: str | None = None
    flags: str | None = None
    plugin: BecomePlugin | None = None
    chdir: str | None = None  # sudo: the directory to go to before it is called
    prompts: tuple[str, ...] = ()  # extra translations of "Password" in its prompts
    timeout: float | None = None  # seconds that it may take; None: as the caller says


def missing_password(method: str) -> str:
    """Return the message that `method` needs a password and none was given."""
    return f"Missing {method} password: provide it with -K or ansible_become_password"


def wrong_password(method: str) -> str:
    """Return the message that `method` rejected the password."""
    return f"Incorrect {method} password: check -K or ansible_become_password"
