"""Send events to the receivers (programs or URLs) that a playset lists under its `notify` key."""

from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Self

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.playset.definition.model import EventKind, Playset
from pyplay.playset.errors import summary
lazy from pyplay.playset.endpoints import Endpoint
lazy from pyplay.playset.sync.events import Event

_DEFAULT_EVENTS = (EventKind.DEGRADED, EventKind.UNKNOWN, EventKind.HELD, EventKind.COMPLETED, EventKind.ERROR)


class Notifier:
    """Sends events in order. Each receiver has its own thread, so that a slow receiver delays nothing else.

    Leaving the `with` block waits until all queued events are sent. If a receiver fails during that wait, its remaining
    events are dropped.
    """

    def __init__(self, endpoint: Callable[[Mapping[str, Any]], Endpoint], warn: Callable[[str], None]) -> None:
        self._endpoint, self._warn, self._closing = endpoint, warn, False
        self._queues: dict[tuple[str, int], ThreadPoolExecutor] = {}

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._closing = True
        for queue in self._queues.values():
            queue.shutdown()

    def notify(self, playset: Playset, event: Event) -> None:
        """Queue an event for each receiver that subscribes to its kind."""
        for index, receiver in enumerate(playset.notify):
            if event.event in receiver.get("events", _DEFAULT_EVENTS):
                queue = self._queues.setdefault((playset.name, index), ThreadPoolExecutor(1))
                queue.submit(self._send, receiver, event, queue)

    def _send(self, receiver: Mapping[str, Any], event: Event, queue: ThreadPoolExecutor) -> None:
        try:
            self._endpoint(receiver).send(event.document())
        except (AuthorError, OSError) as error:
            self._warn(f"warning[playset-notify]: {summary(error)}")
            if self._closing:
                queue.shutdown(wait=False, cancel_futures=True)
