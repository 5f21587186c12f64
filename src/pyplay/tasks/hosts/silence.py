"""Tell the user when a worker has waited long for a host, and how long it will go on waiting.

A slow task is no silent host: the Runner answers pings while its module works. Where there is no Runner to ping, as
during a login, only the length of the wait can be told.
"""

from __future__ import annotations

import asyncio
import math
import time
from collections.abc import Callable, Generator
from contextlib import contextmanager
from weakref import WeakValueDictionary

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.transport.shipping.call_status import CallState, CallStatus, Stoppable

WARN_AFTER = 15
"""The seconds of silence after which the user is told."""


@dataclass(slots=True, eq=False)
class _Wait:
    """The wait for the call with `status`, or else for a login that may take `limit` seconds."""

    host: str
    status: CallStatus | None
    limit: float
    seconds: int = 0  # counted, not timed, so that a pause of this process is not held against the host


class SilenceWatch:
    """Looks at the waits of one worker once a second, and reports the long ones to `warn`."""

    def __init__(self, warn: Callable[[Diagnostic], None]) -> None:
        self._warn = warn
        self._waits: set[_Wait] = set()
        # By host, its last Runner, which can be pinged while a `raw` command runs.
        self._sessions: WeakValueDictionary[str, Stoppable] = WeakValueDictionary()
        self._silent_hosts: set[str] = set()
        self._prompts = 0
        self._is_ticking = False

    @contextmanager
    def waiting(self, host: str, status: CallStatus | None = None, limit: float = math.inf) -> Generator[None]:
        """Within the block, wait for the call with `status`, or for a login that may take `limit` seconds."""
        wait = _Wait(host, status, limit)
        self._waits.add(wait)
        if not self._is_ticking:
            self._schedule()
        try:
            yield
        finally:
            self._waits.remove(wait)
            if status is not None and status.session is not None:
                self._sessions[status.session.host] = status.session

    @contextmanager
    def prompting(self) -> Generator[None]:
        """Within the block, logins wait for the user, and not for their hosts."""
        self._prompts += 1
        try:
            yield
        finally:
            self._prompts -= 1

    def _schedule(self) -> None:
        self._is_ticking = bool(self._waits)
        if self._is_ticking:
            asyncio.get_running_loop().call_later(1, self._tick)

    def _tick(self) -> None:
        self._schedule()
        messages: dict[str, str] = {}
        for wait in self._waits:
            wait.seconds += not self._prompts
            if silence := self._silence_of(wait):
                messages.setdefault(*silence)
        for host in sorted(messages.keys() - self._silent_hosts):
            self._warn(Diagnostic("silent-host", f"{host} {messages[host]}", severity=Severity.WARNING))
        self._silent_hosts = set(messages)

    def _silence_of(self, wait: _Wait) -> tuple[str, str] | None:
        """Return the host that `wait` has waited too long for, which may be a delegate, and what to say of it."""
        silent, is_long = f"has been silent for {WARN_AFTER} s", wait.seconds >= WARN_AFTER
        if wait.status is None:
            return (wait.host, f"{silent} during the login; {_until(wait.limit - wait.seconds)}") if is_long else None
        if wait.status.state is not CallState.SENT:
            return None
        session = wait.status.session or self._sessions.get(wait.host)
        if session is not None and session.alive:
            is_silent = session.silence() >= WARN_AFTER and is_long  # asking sends the next ping
            return (session.host, f"{silent}; {_until(session.patience_left())}") if is_silent else None
        text = f"has not answered for {WARN_AFTER} s; pyplay waits until its command ends or its connection times out"
        return (wait.host, text) if is_long else None


def _until(seconds: float) -> str:
    if seconds == math.inf:
        return "pyplay waits without a limit"
    seconds = max(seconds, 0)
    clock = time.strftime("%H:%M:%S", time.localtime(time.time() + seconds))
    return f"pyplay waits until about {clock}, {seconds:.0f} s from now"
