"""Trace login steps at `-vvv` and the protocol at `-vvvv`, for asyncssh and for the system's ssh.

Commands, their environment and the contents of packets are never shown: they may be under `no_log`.
"""

from __future__ import annotations

import logging
import re
from contextlib import contextmanager
from contextvars import ContextVar
from typing import TYPE_CHECKING

from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.remote.module_utils.no_log import MASK

if TYPE_CHECKING:
    from collections.abc import Callable, Generator

    from pyplay.connection.base import ConnectionOptions
    from pyplay.connection.login.target import SshTarget

LONGEST = 1000
"""Characters shown of one line: a host decides how long some of them are."""

_ASYNCSSH_LINE = re.compile(
    r"(?:\[conn=(?P<connection>\d++)(?:, chan=(?P<channel>\d++))?[^]]*\] )?(?P<text>.*)", re.DOTALL
)
_OPENSSH_PROTOCOL = re.compile(r"debug\d: (?:(?:send|receive) packet: |channel \d+: (?!setting env)|Exit status)")
_OPENSSH_COMMAND = re.compile(r"debug\d: .*(?:command|env |exec)", re.IGNORECASE)


class LoginTrace(logging.Handler):
    """Reports login steps to `tell`; with `protocol`, the later traffic as well."""

    def __init__(self, tell: Callable[[Diagnostic], None], *, protocol: bool) -> None:
        super().__init__()
        self._tell, self.protocol = tell, protocol
        # asyncio runs a connection's callbacks in the context that opened it, which identifies the host of each log
        # record.
        self._current: ContextVar[ConnectionOptions | None] = ContextVar("login", default=None)
        self._connections: dict[str, ConnectionOptions | None] = {}  # by asyncssh's number

    def step(self, options: ConnectionOptions, text: str) -> None:
        """Show one line about the host of `options`, without its secrets and without control characters."""
        for secret in (options.password, options.passphrase):
            text = text.replace(secret, MASK) if secret else text
        text = text[:LONGEST]
        line = text if text.isprintable() else repr(text)[1:-1]
        self._tell(Diagnostic("ssh", f"<{options.host}> {line}", severity=Severity.NOTE))

    @contextmanager
    def login(self, options: ConnectionOptions, target: SshTarget) -> Generator[None]:
        """Show where a login goes, then what asyncssh logs of the connection that is opened inside."""
        jumps = ", ".join(jump.address for jump in target.jumps)
        way = f" through {jumps}" if jumps else " through a proxy command" if target.proxy_command else ""
        self.step(options, f"Logging in as {target.user} to {target.address} port {target.port}{way}")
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
        """Show a record of the log of the system's ssh."""
        if (self.protocol and _OPENSSH_PROTOCOL.match(record)) if logged_in else not _OPENSSH_COMMAND.match(record):
            self.step(options, record)
