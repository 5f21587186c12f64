"""The one place that decides whether a request reaches a device.

Each transport describes what it is about to send as `Request`s, and asks its session's `Gate`. The gate has a policy
for the current call: none in a regular run, a `DryRun` in a plan, and a `Review` in an apply.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Generator, Iterable, Sequence
from contextlib import ExitStack, contextmanager
from enum import Enum, auto
from typing import NamedTuple

from pyplay.plugins.isolation.confinement import Stopped

_MAX_EQUAL_READS = 5


class Effect(Enum):
    """What a request does. Whatever is not recognized is a WRITE."""

    READ = auto()
    MODE = auto()  # enters or leaves a mode, or takes or releases a lock
    DISCARD = auto()  # drops uncommitted edits
    STAGE = auto()  # edits NETCONF's candidate
    COMMIT = auto()  # commits that candidate
    REPLACE = auto()  # HTTP's PUT, which changes nothing if the resource has that value
    SAVE = auto()  # copies the running configuration to the startup configuration
    WRITE = auto()


class Request(NamedTuple):
    """One command, RPC or HTTP request. `text` is what a plan shows, so it has no message ids or session tokens."""

    effect: Effect
    text: str

    @property
    def changes_device(self) -> bool:
        """Whether it may change more than the session."""
        return self.effect not in (Effect.READ, Effect.MODE, Effect.DISCARD)


class DryRun:
    """Lets reads through, and collects the other requests. Their transport answers as if they had succeeded.

    Attributes:
        held: The requests that were not reads.
        doubt: Why the real call may send more than `held`, or "".
        has_tried: Whether edits were tried in a locked candidate, so that the module's own diff is true.
        uncommitted: What the real call would leave for a later task; see `Gate`.
        later_reads: The reads since the first held request.
        cleanup: Undoes what the dry run has done to the session.
    """

    def __init__(self) -> None:
        self.held: list[Request] = []
        self.doubt, self.has_tried = "", False
        self.uncommitted: set[str] = set()
        self.later_reads: Counter[Request] = Counter()
        self.cleanup = ExitStack()

    def admits(self, requests: Sequence[Request]) -> bool:
        """Whether all of `requests` are reads. Raises Stopped if the module waits for a change that was not made."""
        others = [request for request in requests if request.effect is not Effect.READ]
        self.held += others
        if self.held and not others:
            self.later_reads.update(requests)
            if any(self.later_reads[request] > _MAX_EQUAL_READS for request in requests):
                raise Stopped
        return not others


class Review:
    """Lets each of the `planned` requests through once. `unplanned` collects the others that change the device.

    If the plan `is_partial`, it has said that more may follow them. With `may_save`, it has announced a save.
    Unless the review `stops`, unplanned requests are sent too.
    """

    def __init__(self, planned: Iterable[str], *, is_partial: bool, may_save: bool, stops: bool) -> None:
        self._is_partial, self._may_save, self._stops = is_partial, may_save, stops
        self.unplanned: list[str] = []
        self.expect(planned)

    def expect(self, planned: Iterable[str]) -> None:
        """Replace the planned requests with those of a new probe that agrees with the plan."""
        self._remaining = Counter(planned)
        self._has_begun = not self._remaining

    def admits(self, requests: Sequence[Request]) -> bool:
        """Return True, or raise Stopped."""
        changes = [request for request in requests if request.changes_device]
        for effect, text in changes:
            if self._remaining[text]:
                self._remaining[text] -= 1
                self._has_begun = True
            elif not (self._is_partial and self._has_begun) and not (self._may_save and effect is Effect.SAVE):
                self.unplanned.append(text)
        if changes and self.unplanned and self._stops:
            raise Stopped
        return True


class Gate:
    """The gate of one session. `before_holding` is called before the first request of a dry run is held back.

    Attributes:
        sent: The requests of the current call that were let through, except reads.
        uncommitted: Names what would be lost with the session, such as a lock. The transports keep it up to date.
    """

    def __init__(self, before_holding: Callable[[DryRun], None]) -> None:
        self._before_holding, self._is_open = before_holding, False
        self.policy: DryRun | Review | None = None
        self.sent: list[Request] = []
        self.uncommitted: set[str] = set()

    @property
    def dry_run(self) -> DryRun:
        """The dry run that has just held a request back."""
        assert isinstance(self.policy, DryRun)  # noqa: S101  # no other policy holds anything back
        return self.policy

    def admits(self, requests: Sequence[Request]) -> bool:
        """Whether to send the message that consists of `requests`. Raises Stopped."""
        if self._is_open:
            return True
        others = [request for request in requests if request.effect is not Effect.READ]
        if others and isinstance(self.policy, DryRun) and not self.policy.held:
            self._before_holding(self.policy)
        if self.policy is not None and not self.policy.admits(requests):
            return False
        self.sent += others
        return True

    @contextmanager
    def opened(self) -> Generator[None]:
        """Let everything through: for logging in and out, and for the parts of a request that was admitted."""
        was_open, self._is_open = self._is_open, True
        try:
            yield
        finally:
            self._is_open = was_open
