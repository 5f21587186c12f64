"""How a node takes its tasks from the broker. Celery's own way assumes that the broker is near, and seldom goes."""

# pyright: reportUnknownMemberType=false, reportMissingTypeStubs=false, reportUnknownArgumentType=false

import logging
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import Any

from celery.bootsteps import ConsumerStep
from celery.events.dispatcher import EventDispatcher
from celery.worker.consumer import Consumer
from celery.worker.state import maybe_shutdown
from kombu import messaging

_MAX_LANES = 8


class PromptConsumer(Consumer):
    """Is back within a second of the broker. Celery's own waits longer after each attempt, and then for its peers."""

    def __init__(self, *args: Any, **options: Any) -> None:
        super().__init__(*args, **options | {"without_mingle": True, "without_gossip": True})

    def ensure_connected(self, conn: Any) -> Any:
        """See Celery."""

        def report(error: Exception, _: float) -> None:
            logging.getLogger("pyplay").warning("Cannot reach the cluster's server at %s: %s", conn.host, error)

        conn.transport_options.pop("confirm_publish", None)  # each event would hold up the tasks for a round trip
        conn.ensure_connection(report, interval_start=0.5, interval_step=0.5, interval_max=1, callback=maybe_shutdown)
        return super().ensure_connected(conn)


class BackgroundEvents(EventDispatcher):
    """Sends the events for monitors in a thread. On Redis, each would hold up the tasks for a round trip."""

    _thread = ThreadPoolExecutor(1)

    def send(self, *args: Any, **options: Any) -> None:
        """See Celery."""
        with suppress(RuntimeError):  # the process is exiting
            self._thread.submit(super().send, *args, **options)

    def flush(self, *args: Any, **options: Any) -> None:
        """See Celery."""
        with suppress(RuntimeError):
            self._thread.submit(super().flush, *args, **options)


def lanes(queue: Any) -> type[ConsumerStep]:
    """Return a step that takes tasks from `queue` on further connections.

    On Redis, a connection takes one task per round trip, so the sessions of a node would wait for each other.
    """

    class Lanes(ConsumerStep):
        requires = ("celery.worker.consumer.tasks:Tasks",)

        def start(self, c: Any) -> None:
            def take(message: Any) -> None:
                c.task_consumer.on_message(message)

            count = min(_MAX_LANES, c.controller.concurrency + 1)
            self.consumers = [
                messaging.Consumer(c.connection.channel(), [queue], on_message=take, auto_declare=False)
                for _ in range(count)
            ]
            for consumer in self.consumers:
                consumer.consume()

        def stop(self, c: Any) -> None:
            if c.connection is not None:  # otherwise the broker has gone, and the lanes with it
                super().stop(c)

        def shutdown(self, c: Any) -> None:
            if c.connection is not None:
                super().shutdown(c)

    return Lanes
