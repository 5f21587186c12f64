"""The connection interface: a way to start programs on one host.

Workers open connections, and use them to start the *Runner* (the small Python program that stays on a host and runs
modules there) or a `raw` command. The implementations are SSH through asyncssh (`ssh`), SSH through the system's
program (`openssh`), the controller itself (`local`), container tools (`containers`) and users' plugins.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import field
from typing import Any, NamedTuple, Protocol

from pyplay.base.dataclass import dataclass


class Process(Protocol):
    """A program running on a host. Its standard streams carry bytes."""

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
        """Wait for the program to exit, and return its exit status.

        Returns -N if signal N killed the program, and -1 if the status is unknown.
        """
        ...

    def close(self) -> None:
        """Close the program's streams without waiting for it."""
        ...


class Connection(Protocol):
    """A way to start programs on one host."""

    async def start(self, argv: Sequence[str], *, pty: bool = False) -> Process:
        """Start `argv` on the host, with its three standard streams connected.

        `argv` is a list of arguments, not a shell line; the implementation quotes it for the remote shell. A program
        that fails is not an error here: see `Process.wait`. Raises HostUnreachable if the connection cannot be made or
        is lost.

        Over SSH, an empty `argv` starts the user's interactive shell, and `(SUBSYSTEM, name)` a subsystem.
        """
        ...

    @property
    def alive(self) -> bool:
        """Whether the connection is still believed to be usable. This does not contact the host."""
        ...

    @property
    def has_high_latency(self) -> bool:
        """Whether the host may have high latency. The caller then keeps its first message to the host short."""
        ...

    async def close(self) -> None:
        """Close the connection, and the streams of all programs that were started over it."""
        ...


class Completed(NamedTuple):
    """The exit status, standard output and standard error of a program that has finished."""

    status: int
    out: bytes
    errors: bytes


class CommandConnection(Connection, Protocol):
    """A connection that a plugin provides.

    Ansible's plugin API can only run a command to completion. So `execute` always works, but `start` works only if
    `keeps_processes` returns true.
    """

    def keeps_processes(self, become: BecomeOptions | None) -> bool:
        """Whether `start` can keep a program running with these become options."""
        ...

    async def execute(self, argv: Sequence[str], become: BecomeOptions | None, stdin: bytes) -> Completed:
        """Run `argv` to completion. Raises HostUnreachable, BecomeError, RunnerError."""
        ...

    def reset_on_close(self) -> None:
        """Make `close` also release resources that normally outlive the connection, such as a shared tunnel."""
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


SUBSYSTEM = "\0subsystem"
"""No program can have this name. See `Connection.start`."""

DEFAULT_SHELL = "/bin/sh"
"""The shell that runs commands on a host, unless `ansible_shell_executable` names another."""


@dataclass(frozen=True, slots=True, kw_only=True)
class ConnectionOptions:
    """Where and how to connect, with all templates rendered. Hosts with equal options share a connection."""

    kind: str = "ssh"  # ssh, openssh, local, or an engine's name
    host: str = ""  # inventory name, for messages
    address: str = ""
    port: int | None = None
    user: str | None = None
    password: str | None = None
    private_key_file: str | None = None
    private_key: str | None = None  # the key itself
    passphrase: str | None = None  # of the private key
    pkcs11_provider: str | None = None  # a smart card's library; if set, `password` is the card's PIN
    ssh_executable: str = "ssh"
    ssh_args: str = ""
    ssh_common_args: str = ""
    ssh_extra_args: str = ""
    host_key_checking: bool | None = None  # if None, ssh_config decides, and the default is to check
    timeout: float = field(default=10.0, compare=False)  # different timeouts still share a connection
    retries: int = 0
    shell_executable: str = DEFAULT_SHELL
    shell_type: str = "sh"  # the family of the login shell
    plugin: ConnectionPlugin | None = None  # if set, `kind` is the plugin's name
    directory: str | None = None  # working directory of a local connection; None keeps the current one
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
    chdir: str | None = None  # the directory to change to before running sudo
    prompts: tuple[str, ...] = ()  # extra translations of "Password" to recognize in prompts
    timeout: float | None = None  # seconds allowed for becoming the user; None for the caller's default


def missing_password(method: str) -> str:
    """Return the message that `method` needs a password and none was given."""
    return f"Missing {method} password: provide it with -K or ansible_become_password"


def wrong_password(method: str) -> str:
    """Return the message that `method` rejected the password."""
    return f"Incorrect {method} password: check -K or ansible_become_password"
