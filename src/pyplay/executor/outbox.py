"""A worker's outgoing messages to the controller."""

from __future__ import annotations

import asyncio
import time
from typing import TYPE_CHECKING, Any

from pyplay.base.source import inputs
from pyplay.executor.frames import frame
from pyplay.executor.increments import with_increments
from pyplay.executor.wire import Records, Secrets, VariablesRead
from pyplay.tasks.contract import outcome
from pyplay.tasks.contract.messages import ItemResult, TaskResult

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.language.templating.secrets import SecretTexts
    from pyplay.language.variables.codec import ValueCodec

_BATCH_SECONDS = 0.004
"""How long a message may be delayed, so that later messages can be sent in the same frame."""


class Outbox:
    """Collects the messages of one event loop iteration, and sends them as one frame (see `frames`).

    Any secrets found since the last frame are sent first, so that the controller can mask them.

    One iteration can take a long time, for example if it computes a `set_fact` for many hosts. Messages are therefore
    also sent once they have waited `_BATCH_SECONDS`. The very first message is sent without delay.
    """

    def __init__(
        self,
        writer: asyncio.StreamWriter,
        codec: ValueCodec,
        secrets: SecretTexts,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._clock = clock
        self.before_send: Callable[[list[Any]], None] = lambda _: None
        self._writer, self._codec, self._secrets = writer, codec, secrets
        self._secrets_sent = len(secrets)
        self._variables_sent = frozenset(inputs.variables_read)
        self._waiting: list[Any] = []
        self._max_delay = 0.0
        self._deadline = 0.0  # the deadline for sending the queued messages

    def put(self, message: Any) -> None:
        """Queue a message, to be sent before the next loop iteration."""
        now = self._clock()
        if not self._waiting:
            asyncio.get_running_loop().call_soon(self._flush)
            self._deadline, self._max_delay = now + self._max_delay, _BATCH_SECONDS
        self._waiting.append(message)
        if now >= self._deadline:
            self._flush()

    def _flush(self) -> None:
        messages, self._waiting = self._waiting, []
        if new_secrets := self._secrets.since(self._secrets_sent):
            messages.insert(0, Secrets(tuple(new_secrets)))
            self._secrets_sent += len(new_secrets)
        if len(inputs.variables_read) != len(self._variables_sent):
            self._variables_sent = frozenset(inputs.variables_read)
            messages.insert(0, VariablesRead(self._variables_sent))
        if records := inputs.view().take_records():
            messages.insert(0, Records(records))
        if messages and not self._writer.is_closing():
            self.before_send(messages)
            self._writer.write(frame(self._encode(messages)))

    def _encode(self, messages: list[Any]) -> bytes:
        """Return `messages` as bytes; a result that cannot be serialized is replaced by a failure that says so."""
        try:
            return self._codec.encode(with_increments(messages))
        except Exception:  # noqa: BLE001  # values come from plugins and may be anything
            return self._codec.encode([self._make_serializable(message) for message in messages])

    def _make_serializable(self, message: Any) -> Any:
        try:
            self._codec.encode(message)
        except Exception as error:
            failed = outcome.failure(
                f"Task failed: the result contains a value that cannot be stored in a variable: {error}"
            )
            if isinstance(message, TaskResult):
                return TaskResult(host=message.host, task_id=message.task_id, result=failed, failed=True)
            if isinstance(message, ItemResult):
                return ItemResult(host=message.host, task_id=message.task_id, result=failed)
            raise
        return message

    async def close(self) -> None:
        """Flush and close the channel."""
        self._flush()
        self._writer.close()
        try:
            await self._writer.wait_closed()
        except OSError:
            return
