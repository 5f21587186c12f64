"""A worker's outgoing messages to the controller."""

from __future__ import annotations

import asyncio
import operator
import time
from collections.abc import Callable
from itertools import islice
from typing import Any, NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.source import inputs
from pyplay.base.source.shapes import ResultView, is_list, is_map
from pyplay.executor.frames import frame
from pyplay.executor.wire import Records, Secrets, VariablesRead
from pyplay.tasks.contract import outcome
from pyplay.tasks.contract.messages import ItemResult, TaskResult
lazy from pyplay.language.templating.secrets import SecretTexts
lazy from pyplay.language.variables.codec import ValueCodec

_BATCH_SECONDS = 0.004
"""How long a message may be delayed, so that later messages can be sent in the same frame."""
_MIN_MEMBERS = 32  # smaller values are sent whole
_FACTS = "ansible_facts"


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

    async def close(self, last_payload: bytes = b"") -> None:
        """Flush and close the channel. If there is a `last_payload`, it gets a frame of its own."""
        self._flush()
        if last_payload and not self._writer.is_closing():
            self._writer.write(frame(last_payload))
        self._writer.close()
        try:
            await self._writer.wait_closed()
        except OSError:
            return


class _Increment:
    """Stands in a pickle for the list or dict `earlier` with the members `added`."""

    __slots__ = ("added", "earlier")

    def __init__(self, earlier: Any, added: list[Any] | dict[Any, Any]) -> None:
        self.earlier, self.added = earlier, added

    def __reduce__(self) -> tuple[Any, ...]:
        join = operator.add if isinstance(self.added, list) else dict[Any, Any].__or__
        return join, (self.earlier, self.added)


class _PickledFact(NamedTuple):
    """The `value` of a fact, and what is `pickled` for it: the value itself, or an increment."""

    value: Any
    pickled: Any


def with_increments(messages: list[Any]) -> list[Any]:
    """Return messages that unpickle to `messages`, if they are pickled together and in order.

    Every item of `set_fact: names={{ names + [item] }}` has the whole list in its result. The members are shared in the
    worker (see `language.templating.accumulation`), and this function keeps them shared in the controller.

    A pickle holds each object once, and may hold a call that makes an object. So the second item's list is pickled as
    "the first item's list, plus these members". The controller unpickles ordinary lists, and needs no code for this.
    """
    return list(map(_Packer().message, messages))


class _Packer:
    """Puts increments in place of the growing facts in the messages of one pickle."""

    def __init__(self) -> None:
        self._latest: dict[tuple[str, str], _PickledFact] = {}  # by host and name

    def message(self, message: Any) -> Any:
        if type(message) is ItemResult and _FACTS in message.result:
            return replace(message, result=self._result(message.host, message.result))
        if type(message) is TaskResult and message.looped and is_list(items := message.result.get("results")):
            result: ResultView = {**message.result, "results": [self._result(message.host, item) for item in items]}
            return replace(message, result=result)
        return message

    def _result(self, host: str, result: Any) -> Any:
        facts = result.get(_FACTS) if is_map(result) else None
        if not is_map(facts):
            return result
        packed = {name: self._fact(host, name, value) for name, value in facts.items()}
        return {**result, _FACTS: packed} if self._latest else result

    def _fact(self, host: str, name: str, value: Any) -> Any:
        if type(value) not in (list, dict) or len(value) < _MIN_MEMBERS:
            return value
        pickled, earlier = value, self._latest.get((host, name))
        if earlier and (added := _added(earlier.value, value)) is not None:
            pickled = _Increment(earlier.pickled, added)
        self._latest[host, name] = _PickledFact(value, pickled)
        return pickled


def _added(earlier: Any, value: Any) -> list[Any] | dict[Any, Any] | None:
    """Return the rest of `value` if that starts with the very members of `earlier`, and otherwise None."""
    count = len(earlier)
    if type(earlier) is not type(value) or count > len(value):
        return None
    if not all(map(operator.is_, earlier, value, strict=False)):
        return None
    if type(earlier) is list:
        return value[count:]
    if all(map(operator.is_, earlier.values(), value.values(), strict=False)):
        return dict(islice(value.items(), count, None))
    return None
