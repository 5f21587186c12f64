"""Named locks in the ledger, which keep two pyplay processes from changing the same machine at once.

A lock is a lease, which a background thread keeps renewing. If the holder has died on this machine, its locks are
taken over at once. If it ran on another machine, its locks expire when the lease ends.
"""

import contextlib
import os
import threading
import time
from collections.abc import Callable, Collection, Iterable, Mapping
from pathlib import Path
from typing import Self

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.user import who_am_i
from pyplay.ledger.errors import LedgerError, LockedError, abridged
from pyplay.ledger.lock_names import scope_lock, shown_name
from pyplay.ledger.model import Holder
lazy from pyplay.ledger.store.sql import Ledger

LEASE = 120.0
"""The seconds after which an unresponsive controller's locks expire."""

_POLL_SECONDS = 0.2
_SUSPENDED_SECONDS = 1.0  # if the renewing thread misses its turns for this long, the process was suspended


def locks_of_others(ledger: Ledger) -> dict[str, Holder]:
    """Return the locks of the other processes that may still be running. Raises LedgerError."""
    locks = ledger.locks()
    running = {holder for holder in set(locks.values()) if not (is_dead(holder) or is_this_process(holder))}
    return {name: holder for name, holder in locks.items() if holder in running}


def running_elsewhere(ledger: Ledger, hosts: Iterable[str]) -> dict[str, Holder]:
    """Return those of `hosts` that another process has locked, each with that process. Raises LedgerError."""
    locks = locks_of_others(ledger)
    return {host: locks[scope_lock(host)] for host in hosts if scope_lock(host) in locks}


def busy_warning(holders: Mapping[str, Holder], consequence: str) -> Diagnostic:
    """Return the warning that hosts are locked by these `holders`."""
    message = describe({scope_lock(host): holder for host, holder in holders.items()})
    return Diagnostic("ledger-locked", message, help=consequence, severity=Severity.WARNING)


def process_name(holder: Holder | None = None) -> str:
    """Return what identifies the process of `holder`, or this process, among all controllers."""
    return f"{holder.space} {holder.pid}" if holder else f"{_pid_namespace()} {os.getpid()}"


def now() -> str:
    """Return the current time in the ledger's format."""
    return time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime())


class Locks:
    """The locks of one operation. They are renewed until the `with` block ends.

    `take` waits up to `timeout` seconds. When it starts to wait, it calls `on_wait` with a message about the current
    holder. The attribute `lost` becomes true if the locks expire or another process removes them.
    """

    def __init__(
        self,
        ledger: Ledger,
        operation: str,
        *,
        timeout: float = 0,
        on_wait: Callable[[str], object] = str,
        lease: float = LEASE,
    ) -> None:
        self._ledger = ledger
        self._timeout = timeout
        self._on_wait = on_wait
        self._lease = lease
        self.holder = Holder(
            id=os.urandom(6).hex(),
            who=who_am_i(),
            space=_pid_namespace(),
            pid=os.getpid(),
            operation=operation,
            since=now(),
        )
        self.lost = False
        self._held: set[str] = set()
        # When the renewing thread last ran, by the wall clock, which also counts the time that a laptop sleeps.
        self._awake_at = 0.0
        self._was_suspended = False  # since the locks were last taken again
        self._mutex = threading.Lock()
        self._ended = threading.Event()
        self._renewer = threading.Thread(target=self._renew, daemon=True)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        if self._held:
            self._ended.set()
            self._renewer.join()
            with contextlib.suppress(LedgerError):  # if this fails, the locks simply expire
                self._ledger.unlock(self.holder.id)

    def take(self, names: Collection[str]) -> None:
        """Take the locks `names` in addition to those already held, all or none. Raises LockedError."""
        wanted = set(names) - self._held
        if not wanted:
            return
        self._wait_for(wanted)
        if not self._held:
            self._awake_at = time.time()
            self._renewer.start()
        self._held |= wanted

    def retake_if_suspended(self) -> bool:
        """If the process was suspended since the last call, take all its locks again and return True.

        Raises LockedError if another process has taken one of them meanwhile.
        """
        if not self._held or not self._note_suspension():
            return False
        with self._mutex:
            self._was_suspended = False
            self.lost = False
            self._ledger.renew(self.holder.id, self._lease)
            self._wait_for(self._held)
            self._awake_at = time.time()
        return True

    def _note_suspension(self) -> bool:
        """Note whether the renewing thread has missed its turns, and return whether it has since the last retake."""
        if time.time() - self._awake_at > _SUSPENDED_SECONDS:
            self._was_suspended = True
        return self._was_suspended

    def _wait_for(self, wanted: Collection[str]) -> None:
        deadline = time.monotonic() + self._timeout
        announced = False
        while others := self._try_lock(wanted):
            if time.monotonic() >= deadline:
                holder = others[min(others)]
                hint = (
                    "wait with --lock-timeout SECONDS; if that process no longer exists, run: pyplay ledger unlock "
                    f"{holder.id}"
                )
                raise LockedError.of("ledger-locked", describe(others), help=hint)
            if not announced:
                self._on_wait(f"Waiting up to {self._timeout:g} s: {describe(others)}")
                announced = True
            time.sleep(_POLL_SECONDS)

    def _try_lock(self, names: Collection[str]) -> Mapping[str, Holder]:
        """Take the locks `names`, even from a dead process. Return those that others still hold, if any."""
        others = self._ledger.lock(names, self.holder, self._lease)
        dead = [holder for holder in set(others.values()) if is_dead(holder)]
        if not dead:
            return others
        for holder in dead:
            self._ledger.unlock(holder.id)
        return self._ledger.lock(names, self.holder, self._lease)

    def _renew(self) -> None:
        renewed_at = time.time()
        while not self._ended.wait(min(_POLL_SECONDS, self._lease / 8)):
            with self._mutex:
                self._note_suspension()
                self._awake_at = time.time()
                if abs(self._awake_at - renewed_at) >= self._lease / 8:
                    renewed_at = self._awake_at
                    with contextlib.suppress(LedgerError):  # the next attempt may get through
                        self.lost |= not self._ledger.renew(self.holder.id, self._lease)


def describe(locks: Mapping[str, Holder]) -> str:
    """Describe the holder of the first of `locks`, and the other locks that it holds."""
    holder = locks[min(locks)]
    names = {shown_name(name) for name, other in locks.items() if other == holder}
    who = f"{holder.who} (process {holder.pid})"
    return f"{who} has locked {abridged(list(names))} for `{holder.operation}` since {holder.since}"


def is_this_process(holder: Holder) -> bool:
    """Whether `holder` is this process."""
    return holder.pid == os.getpid() and holder.space == _pid_namespace()


def is_dead(holder: Holder) -> bool:
    """Whether `holder` was a process of this machine and has ended."""
    if holder.space != _pid_namespace():
        return False
    try:
        os.kill(holder.pid, 0)
    except OSError as error:
        return isinstance(error, ProcessLookupError)
    return False


def _pid_namespace() -> str:
    """Return an id for this pid namespace. The host name is not enough, since containers may share it."""
    try:
        return f"{Path('/proc/sys/kernel/random/boot_id').read_text().strip()} {Path('/proc/self/ns/pid').readlink()}"
    except OSError:
        return os.uname().nodename
