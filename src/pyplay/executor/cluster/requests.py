"""The controller's end of a session: send messages as Celery tasks, and get the session's messages as their results.

The tasks of a session are numbered, and each carries a batch of messages, which may be empty. The session keeps the
newest task waiting until it has something to say (see `responses`), and one task is always under way. A task without an
answer is sent again under the same id (`next_repeat`). This is the long polling of BOSH (XEP-0124).
"""

# pyright: reportUnknownMemberType=false, reportMissingTypeStubs=false

from __future__ import annotations

import queue
import threading
import time
from base64 import b64decode, b64encode
from collections.abc import Callable, Generator
from contextlib import contextmanager, suppress
from queue import SimpleQueue
from typing import Any, NamedTuple

from kombu.messaging import Consumer

from pyplay.executor.cluster.cipher import Cipher
from pyplay.executor.cluster.responses import BATCH_BYTES, Deferred
from pyplay.executor.cluster.server import SERVER_ERRORS, Server, abandon, connect
from pyplay.executor.frames import FrameReader, frame
lazy from pyplay.executor.cluster.nodes import Node

_MAX_UNANSWERED = 4
_MIN_LINGER_SECONDS, _MAX_LINGER_SECONDS = 0.005, 0.05
_RETRY_SECONDS = 0.5
_MIN_BYTES, _FIRST_BYTES = 1 << 12, 1 << 13
_MAX_GROWTH = 8
_MAX_INTERVALS = 4  # between repeats


def results_queue(server: Server, session: str) -> Any:
    """Return the queue for the results of a session's tasks."""
    return server.queue(f"pyplay.results.{session}", auto_delete=True)


class _Sent(NamedTuple):
    """A task that was first sent at `time`. `size` is that of its batch if that is full, and `limit` of its answer."""

    task: str
    arguments: list[Any]
    title: str
    time: float
    size: int
    limit: int


class Requests:
    """Opens the session `name` on `node`, and talks to it. Until `is_open`, the session has been sent nothing."""

    def __init__(self, server: Server, node: Node, name: str) -> None:
        self._server, self._app, self._name = server, server.celery(), name
        self._tasks, self._results = server.queue(node.queue), results_queue(server, name)
        self._events = SimpleQueue[bytes | str | dict[str, Any]]()  # messages, titles of rounds, and results
        self._cipher, self._frames, self._unsent = Cipher(), FrameReader(), bytearray()
        self._unanswered: dict[int, _Sent] = {}  # by number
        self._early: dict[int, str | None] = {}  # results that have overtaken another; None if the session has ended
        self._answered, self._is_urgent = 0, False
        self._fault = ""  # the last error since the session was heard
        self._outgoing, self._incoming = BatchSize(server.interval), BatchSize(server.interval)
        self._round_trip, self._slowness = (
            server.interval,
            0.0,
        )  # the seconds of the quickest task, and the last full one
        self._heard = self._repeat_at = 0.0
        self._title, self._has_round, self._has_more, self._has_finished = "", False, False, False
        self._connection: Any = None
        self._is_listening, self._has_ended = threading.Event(), threading.Event()

    @property
    def is_open(self) -> bool:
        """Whether the session has answered."""
        return self._answered > 0

    def start(self, on_message: Callable[[bytes], object], on_end: Callable[[str], object]) -> None:
        """Start the threads that call the callbacks. `on_end` gets the reason once, which is "" for an orderly end."""

        def run() -> None:
            reason = "an internal error"
            try:
                reason = self._talk(on_message)
                self._publish("pyplay.close", [self._name], "", ignore_result=True)
            finally:
                self._has_ended.set()
                self._disconnect()
                on_end(reason)

        for work in (self._listen, run):
            threading.Thread(target=work, daemon=True).start()

    def send(self, message: bytes, *, can_wait: bool = False) -> None:
        """Queue a message. This is safe in any thread, and in a finalizer."""
        self._events.put(Deferred(frame(message)) if can_wait else frame(message))

    def begin_round(self, title: str) -> None:
        """Say that the next message starts a round. Celery's monitors show its `title`, which is not encrypted."""
        self._events.put(title)

    def _talk(self, on_message: Callable[[bytes], object]) -> str:
        interval = self._server.interval
        patience = self._server.lease + 1  # by then, the session has stopped by itself
        self._reconnect()
        self._is_listening.wait(interval)
        self._submit("pyplay.open", self._cipher.public, 0, self._server.timeout)
        self._note_life()
        while self._unanswered or not self._has_finished:
            # An answer often leads to a message. To wait for that saves an empty task.
            linger = min(max(self._round_trip / 2, _MIN_LINGER_SECONDS), _MAX_LINGER_SECONDS)
            until = min(self._repeat_at, self._heard + patience)
            self._take_events(until - time.monotonic() if self._unanswered else linger)
            self._is_urgent |= not self._unanswered
            while self._answered in self._early:
                if (result := self._early.pop(self._answered)) is None and not self._has_finished:
                    return "it has ended the session"
                self._take_result(result or "", on_message)
                self._note_life()
            if self._has_finished:
                if time.monotonic() >= self._repeat_at:
                    break
            elif time.monotonic() >= self._heard + patience:
                return self._fault or f"it was silent for {patience:g} s"
            elif time.monotonic() >= self._repeat_at:
                self._repeat()
            elif self.is_open:
                while len(self._unanswered) < _MAX_UNANSWERED and (self._is_urgent or self._has_more):
                    self._submit_batch()
        return ""

    def _note_life(self) -> None:
        self._heard, self._fault = time.monotonic(), ""
        self._repeat_at = self._heard + next_repeat(0, self._slowness, self._server.interval, self._server.timeout)

    def _repeat(self) -> None:
        """Send the tasks that have no result again, on a new connection: the old may have died without notice."""
        if self._connection is not None and self._server.scheme == "amqps":
            with self._noting_faults(), suppress(TimeoutError):  # RabbitMQ objects to a message only afterwards
                self._connection.drain_events(timeout=0.01)
        self._reconnect()
        for number in sorted(self._unanswered.keys() - self._early.keys()):
            self._publish_task(number)
        silence, interval = time.monotonic() - self._heard, self._server.interval
        self._repeat_at = self._heard + next_repeat(silence, self._slowness, interval, self._server.timeout)
        if self._connection is None:  # nothing has burdened the line
            self._repeat_at = time.monotonic() + interval

    @contextmanager
    def _noting_faults(self) -> Generator[None]:
        try:
            yield
        except SERVER_ERRORS as error:
            self._fault = self._server.describe(error)
            self._disconnect()

    def _take_events(self, seconds: float) -> None:
        """Wait up to `seconds` for a result or an urgent message, and take all events that have come."""
        deadline = time.monotonic() + seconds
        with suppress(queue.Empty):
            while True:
                event = self._events.get(timeout=max(0, deadline - time.monotonic()))
                if isinstance(event, str):
                    self._title, self._has_round = event, True
                    event = self._events.get()  # its message
                if isinstance(event, bytes):
                    self._unsent += event
                    if not isinstance(event, Deferred):  # the replies to one batch of questions come close together
                        self._is_urgent = True
                        gathering = 0 if self._has_round else min(self._round_trip / 16, _MAX_LINGER_SECONDS)
                        deadline = min(deadline, time.monotonic() + gathering)
                elif isinstance(event, dict):
                    self._note_result(event)
                    deadline = 0

    def _note_result(self, event: dict[str, Any]) -> None:
        number = int(event["task_id"].rpartition(".")[2])
        if event["status"] != "SUCCESS":  # that says nothing about the session, so the task is sent again
            self._fault = f"it fails with {event['result']}"
        elif number in self._unanswered and number not in self._early:
            self._early[number] = event["result"]
            self._note_life()

    def _take_result(self, result: str, on_message: Callable[[bytes], object]) -> None:
        """Handle the result of the oldest task."""
        sent = self._unanswered.pop(self._answered)
        seconds = time.monotonic() - sent.time
        self._round_trip = min(self._round_trip, seconds)
        if self._answered == 0:
            self._cipher.agree(b64decode(result))
        elif not self._has_finished:
            batch = self._cipher.decrypt(self._answered, b64decode(result))
            self._has_finished, self._has_more = bool(batch[0]), len(batch) > sent.limit
            if sent.size:
                self._outgoing.adapt(sent.size, seconds, self._round_trip)
            if self._has_more:
                self._incoming.adapt(sent.limit, seconds, self._round_trip)
            self._slowness = seconds if sent.size or self._has_more else max(self._round_trip, self._slowness / 2)
            for message in self._frames.feed(batch[1:]):
                on_message(message)
        self._answered += 1

    def _submit_batch(self) -> None:
        size = self._outgoing.limit
        batch = self._cipher.encrypt(self._answered + len(self._unanswered), bytes(self._unsent[:size]))
        del self._unsent[:size]
        task = "pyplay.round" if self._has_round else "pyplay.collect"
        self._submit(task, batch, size if self._unsent else 0, self._answered, self._incoming.limit)
        self._has_round, self._is_urgent = False, bool(self._unsent)
        self._has_more &= len(self._unanswered) < _MAX_UNANSWERED

    def _submit(self, task: str, data: bytes, size: int, *details: float) -> None:
        number = self._answered + len(self._unanswered)
        arguments = [self._name, number, b64encode(data).decode(), *details]
        self._unanswered[number] = _Sent(task, arguments, self._title, time.monotonic(), size, self._incoming.limit)
        self._publish_task(number)

    def _publish_task(self, number: int) -> None:
        sent = self._unanswered[number]
        self._publish(
            sent.task, sent.arguments, sent.title, task_id=f"{self._name}.{number}", reply_to=self._results.name
        )

    def _publish(self, task: str, arguments: list[Any], title: str, **options: Any) -> None:
        if self._connection is None:
            return
        with self._noting_faults():
            self._app.send_task(
                task,
                arguments,
                argsrepr=f"({title})",
                queue=self._tasks,
                declare=self._server.to_declare(self._tasks),
                expiration=self._server.lease,  # Celery's `expires` would need synchronized clocks
                connection=self._connection,
                retry=False,
                **options,
            )

    def _reconnect(self) -> None:
        self._disconnect()
        with self._noting_faults():
            self._connection = connect(self._app)

    def _disconnect(self) -> None:
        if self._connection is not None:
            abandon(self._connection)
            self._connection = None

    def _listen(self) -> None:
        """Pass on the results, which Celery's `rpc` backend sends to our queue."""
        while not self._has_ended.is_set():
            with suppress(*SERVER_ERRORS):
                connection = connect(self._app, heartbeat=self._app.conf.broker_heartbeat)
                try:
                    callbacks: list[Callable[[Any, Any], None]] = [lambda result, _: self._events.put(result)]
                    Consumer(connection, [self._results], no_ack=True, callbacks=callbacks, accept=["json"]).consume()
                    self._is_listening.set()
                    while not self._has_ended.is_set():
                        with suppress(TimeoutError):
                            connection.drain_events(timeout=_RETRY_SECONDS)
                        connection.heartbeat_check()
                finally:
                    abandon(connection)
            self._has_ended.wait(_RETRY_SECONDS)


class BatchSize:
    """The `limit` of the batches in one direction, in bytes. For `interval`, see `Server`.

    Only a whole answer shows that the other side lives. So batches must be small enough to arrive every few seconds on
    a narrow line, and large enough to fill a wide one. A repeat takes room on the same line, so repeats get rarer.
    """

    def __init__(self, interval: float) -> None:
        self.limit, self._interval = _FIRST_BYTES, interval

    def adapt(self, size: int, seconds: float, round_trip: float) -> None:
        """Learn that a full batch of `size` bytes took `seconds`, where an empty one takes `round_trip`.

        The limit grows below a quarter of an interval, since four batches share the line, and shrinks above a whole
        one. The gap keeps jitter from wearing it down.
        """
        if seconds > round_trip + self._interval:
            self.limit = max(_MIN_BYTES, min(self.limit, int(size * self._interval / seconds / 2)))
        else:
            growth = min(_MAX_GROWTH, (round_trip + self._interval / 4) / max(seconds, 1e-6))
            self.limit = min(BATCH_BYTES, max(self.limit, int(size * growth)))


def next_repeat(silence: float, expected: float, interval: float, timeout: float) -> float:
    """Return after how many seconds of silence to repeat the tasks that were last sent after `silence` seconds.

    `expected` is how long an answer has lately taken. The waits double, but an outage of `timeout` must lose nothing,
    so from then on there is a repeat in every interval.
    """
    wait = min(interval + max(silence, 2 * expected), _MAX_INTERVALS * interval)
    return min(silence + wait, max(timeout, silence + interval))
