"""Trace login steps at `-vvv` and the protocol at `-vvvv`, for asyncssh and for the system's ssh.

Commands, their environment and the contents of packets are never shown: they may be under `no_log`.
"""

import logging
import re
from collections.abc import Callable, Generator
from contextlib import contextmanager
from contextvars import ContextVar

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.remote.module_utils.no_log import MASK
lazy from pyplay.transport.connection.base import ConnectionOptions
lazy from pyplay.transport.connection.login.target import SshTarget

MAX_LINE_LENGTH = 1000
"""Longer lines are cut off, because a host controls the content of some of them."""

_ASYNCSSH_LINE = re.compile(
    r"(?:\[conn=(?P<connection>\d++)(?:, chan=(?P<channel>\d++))?[^]]*\] )?(?P<text>.*)", re.DOTALL
)
_OPENSSH_PROTOCOL = re.compile(r"debug\d: (?:(?:send|receive) packet: |channel \d+: (?!setting env)|Exit status)")
_OPENSSH_COMMAND = re.compile(r"debug\d: .*(?:command|env |exec)", re.IGNORECASE)


class LoginTrace(logging.Handler):
    """Passes the steps of each login to `report`. If `protocol` is true, later traffic is reported too."""

    def __init__(self, report: Callable[[Diagnostic], None], *, protocol: bool) -> None:
        super().__init__()
        self._report, self.protocol = report, protocol
        # asyncio runs a connection's callbacks in the context that opened the connection. So a context variable
        # identifies the host that each log record is about.
        self._current: ContextVar[ConnectionOptions | None] = ContextVar("login", default=None)
        self._connections: dict[str, ConnectionOptions | None] = {}  # by asyncssh's connection number

    def step(self, options: ConnectionOptions, text: str) -> None:
        """Show one line about the host of `options`, without its secrets and without control characters."""
        for secret in (options.password, options.passphrase):
            text = text.replace(secret, MASK) if secret else text
        text = text[:MAX_LINE_LENGTH]
        line = text if text.isprintable() else repr(text)[1:-1]
        self._report(Diagnostic("ssh", f"<{options.host}> {line}", severity=Severity.NOTE))

    @contextmanager
    def login(self, options: ConnectionOptions, target: SshTarget) -> Generator[None]:
        """Show the target of a login. Inside this context, asyncssh's log records are attributed to that host."""
        jumps = ", ".join(jump.address for jump in target.jumps)
        route = f" through {jumps}" if jumps else " through a proxy command" if target.proxy_command else ""
        self.step(options, f"Logging in as {target.user} to {target.address} port {target.port}{route}")
        self.step(options, f"Host key checking: {target.checking}; known hosts: {', '.join(target.known_hosts)}")
        token = self._current.set(options)
        try:
            yield
        finally:
            self._current.reset(token)

    def emit(self, record: logging.LogRecord) -> None:
        """Show a record of asyncssh's log."""
        line = _ASYNCSSH_LINE.match(record.getMessage())
        if line is None or line["connection"] is None:
            return
        options = self._connections.setdefault(line["connection"], self._current.get())
        if options is None:
            return
        if line["channel"] is None:
            self.step(options, line["text"])
        elif self.protocol and not line["text"].startswith(" "):  # indented details hold command and environment
            self.step(options, f"channel {line['channel']}: {line['text']}")

    def openssh_record(self, options: ConnectionOptions, record: str, *, logged_in: bool) -> None:
        """Show a log record of the system's ssh, unless it could reveal a command or its environment."""
        if (self.protocol and _OPENSSH_PROTOCOL.match(record)) if logged_in else not _OPENSSH_COMMAND.match(record):
            self.step(options, record)
