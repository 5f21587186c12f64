"""The controller's end of a session: send messages as Celery tasks, and get the session's messages as their results.

The tasks of a session are numbered, and each carries a batch of messages, which may be empty. The session keeps the
newest task waiting until it has something to say (see `responses`), and one task is always under way. A task without an
answer is sent again under the same id. This is the long polling of BOSH (XEP-0124), with tasks as the requests.
"""

# pyright: reportUnknownMemberType=false, reportMissingTypeStubs=false

from __future__ import annotations

import queue
import threading
import time
from base64 import b64decode, b64encode
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from kombu.messaging import Consumer

from pyplay.executor.cluster.cipher import Cipher
from pyplay.executor.cluster.responses import BATCH_BYTES
from pyplay.executor.cluster.server import SERVER_ERRORS, abandon, connect
from pyplay.executor.frames import FrameReader, frame

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.executor.cluster.nodes import Node
    from pyplay.executor.cluster.server import Server

_MAX_UNANSWERED = 4
_LINGER_SECONDS = 0.003  # an answer often leads to a message, which then needs no task of its own
_RETRY_SECONDS = 0.5


def results_queue(server: Server, session: str) -> Any:
    """Return the queue for the results of a session's tasks."""
    return server.queue(f"pyplay.results.{session}", auto_delete=True)


class Requests:
    """Opens the session `name` on `node`, and talks to it. Until `is_open`, the session has been sent nothing."""

    def __init__(self, server: Server, node: Node, name: str) -> None:
        self._server, self._app, self._name = server, server.celery(), name
        self._tasks, self._results = server.queue(node.queue), results_queue(server, name)
        self._events = queue.SimpleQueue[bytes | str | dict[str, Any]]()  # messages, titles of rounds, and results
        self._cipher, self._frames, self._unsent = Cipher(), FrameReader(), bytearray()
        self._unanswered: dict[int, tuple[str, list[Any], str]] = {}  # by number: the task, its arguments and title
        self._early: dict[int, str | None] = {}  # results that have overtaken another; None if the session has ended
        self._answered, self._last_error = 0, ""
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

    def send(self, message: bytes) -> None:
        """Queue a message. This is safe in any thread, and in a finalizer."""
        self._events.put(frame(message))

    def begin_round(self, title: str) -> None:
        """Say that the next message starts a round. Celery's monitors show its `title`, which is not encrypted."""
        self._events.put(title)

    def _talk(self, on_message: Callable[[bytes], object]) -> str:
        interval = self._server.interval
        patience = self._server.lease + 1  # by then, the session has stopped by itself
        self._reconnect()
        self._is_listening.wait(interval)
        self._submit("pyplay.open", self._cipher.public, self._server.timeout)
        heard = sent = time.monotonic()
        while self._unanswered or not self._has_finished:
            self._take_events(max(0, sent + interval - time.monotonic()) if self._unanswered else _LINGER_SECONDS)
            is_idle = not self._unanswered
            while self._answered in self._early:
                if (result := self._early.pop(self._answered)) is None and not self._has_finished:
                    return "it has ended the session"
                self._take_result(result or "", on_message)
                heard = sent = time.monotonic()
            if self._has_finished:
                if time.monotonic() > heard + interval:
                    break
            elif time.monotonic() > heard + patience:
                return f"it was silent for {patience:g} s{self._last_error}"
            elif time.monotonic() > sent + interval:
                self._reconnect()  # the connection may have died without notice
                for number in self._unanswered:
                    self._publish_task(number)
                sent = time.monotonic()
            elif self.is_open:
                while len(self._unanswered) < _MAX_UNANSWERED and (self._unsent or self._has_more or is_idle):
                    self._submit_batch()
                    is_idle = False
        return ""

    def _take_events(self, seconds: float) -> None:
        with suppress(queue.Empty):
            event = self._events.get(timeout=seconds)
            while True:
                if isinstance(event, bytes):
                    self._unsent += event
                elif isinstance(event, str):
                    self._title, self._has_round = event, True
                    event = self._events.get()  # its message
                    continue
                elif event["status"] != "SUCCESS":  # that says nothing about the session, so the task is sent again
                    self._last_error = f"; its last error was {event['result']}"
                elif (number := int(event["task_id"].rpartition(".")[2])) in self._unanswered:
                    self._early.setdefault(number, event["result"])
                event = self._events.get_nowait()

    def _take_result(self, result: str, on_message: Callable[[bytes], object]) -> None:
        """Handle the result of the oldest task."""
        if self._answered == 0:
            self._cipher.agree(b64decode(result))
        elif not self._has_finished:
            batch = self._cipher.decrypt(self._answered, b64decode(result))
            self._has_finished, self._has_more = bool(batch[0]), len(batch) > BATCH_BYTES
            for message in self._frames.feed(batch[1:]):
                on_message(message)
        del self._unanswered[self._answered]
        self._answered += 1

    def _submit_batch(self) -> None:
        batch = self._cipher.encrypt(self._answered + len(self._unanswered), bytes(self._unsent[:BATCH_BYTES]))
        del self._unsent[:BATCH_BYTES]
        self._submit("pyplay.round" if self._has_round else "pyplay.collect", batch, self._answered)
        self._has_round, self._has_more = False, self._has_more and len(self._unanswered) < _MAX_UNANSWERED

    def _submit(self, task: str, data: bytes, detail: float) -> None:
        number = self._answered + len(self._unanswered)
        self._unanswered[number] = task, [self._name, number, b64encode(data).decode(), detail], self._title
        self._publish_task(number)

    def _publish_task(self, number: int) -> None:
        self._publish(*self._unanswered[number], task_id=f"{self._name}.{number}", reply_to=self._results.name)

    def _publish(self, task: str, arguments: list[Any], title: str, **options: Any) -> None:
        if self._connection is None:
            return
        try:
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
        except SERVER_ERRORS:
            self._disconnect()

    def _reconnect(self) -> None:
        self._disconnect()
        with suppress(*SERVER_ERRORS):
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
