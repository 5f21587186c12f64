"""Copy the files of a tree with a few calls of the copy module, instead of one call for each.

One call compares the checksums of a batch of files, and further calls carry the content of those that differ. The host
answers with a letter for each entry (see `put_entries` in the module). It leaves anything unusual to the caller.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterator, Sequence
from typing import Any, NamedTuple

from pyplay.base.blocking import require_thread
from pyplay.base.source import limits
from pyplay.tasks.actions.base import ActionCall
from pyplay.tasks.actions.files import Content, preserved_mode, read_bytes, read_content

type Results = list[dict[str, Any] | None]  # None for an entry that needs a call of its own

BATCH_ENTRIES = 500
MAX_FILE_BYTES = 1 << 20
"""A larger file is streamed by a call of its own."""
_BATCH_BYTES = 4 << 20  # of content, which both sides hold in memory
_CONCURRENT_BATCHES = 3
_RESULTS = {"s": {"changed": False}, "c": {"changed": True}}
_DIFFERS, _LEFT = "d", "l"


class LocalPath(NamedTuple):
    """An entry of the local tree: its local path, and its path relative to `dest`."""

    path: str
    relative_path: str


class _Entry(NamedTuple):
    """An entry as the module gets it. A directory has no checksum."""

    relative_path: str
    checksum: str | None
    size: int
    mode: Any


class Batches:
    """Sends the entries of one tree. `args` are the module's arguments, with the top of the tree as `dest`."""

    def __init__(self, call: ActionCall, args: dict[str, Any], *, decrypt: bool) -> None:
        self._call, self._args, self._decrypt = call, args, decrypt
        self._limit = asyncio.Semaphore(_CONCURRENT_BATCHES)

    async def check_directories(self, directories: Sequence[LocalPath], mode: Callable[[LocalPath], Any]) -> Results:
        """Return a result for each directory that needs no change."""
        states = ""
        for batch in batches_of(directories):
            states += await self._send([_Entry(each.relative_path, None, 0, mode(each)) for each in batch])
        return [_RESULTS.get(state) for state in states]

    async def copy_files(self, files: Sequence[LocalPath]) -> Results:
        """Copy `files`, and return their results in order. Raises ActionFailed if one cannot be read."""
        tasks = [asyncio.create_task(self._copy(batch)) for batch in batches_of(files)]
        try:
            return [_RESULTS.get(state) for states in await asyncio.gather(*tasks) for state in states]
        finally:
            for task in tasks:
                task.cancel()

    async def _copy(self, files: Sequence[LocalPath]) -> list[str]:
        async with self._limit:
            entries = await self._call.render(self._describe, files)
            states = list(await self._send(entries))
            for indexes in _parcels(entries, states):
                contents = await self._call.render(self._read, [files[index] for index in indexes])
                sent = [entries[n]._replace(size=len(data)) for n, data in zip(indexes, contents, strict=True)]
                for index, state in zip(indexes, await self._send(sent, b"".join(contents)), strict=True):
                    states[index] = state
            return states

    def _describe(self, files: Sequence[LocalPath]) -> list[_Entry]:
        mode, contents = self._args.get("mode"), contents_of(self._call, files, decrypt=self._decrypt)
        return [
            _Entry(name, content.checksum, content.size, preserved_mode(path) if mode == "preserve" else mode)
            for (path, name), content in zip(files, contents, strict=True)
        ]

    def _read(self, files: Sequence[LocalPath]) -> list[bytes]:
        return [read_bytes(self._call, path, decrypt=self._decrypt) for path, _ in files]

    async def _send(self, entries: list[_Entry], content: bytes | None = None) -> str:
        """Return the states of `entries`. If the call fails as a whole, all are left."""
        args = {**self._args, "_entries": entries, "_write": content is not None}
        result = await self._call.remote.module("copy", args, blobs=None if content is None else {"src": content})
        states = result.get("states")
        return states if isinstance(states, str) and len(states) == len(entries) else _LEFT * len(entries)


def contents_of(call: ActionCall, files: Sequence[LocalPath], *, decrypt: bool) -> Iterator[Content]:
    """Yield the content of each of `files`. Call it through `call.render`. Raises ActionFailed."""
    total = 0
    for file in files:
        yield (content := read_content(call, file.path, decrypt=decrypt))
        total += content.size
        if total > _BATCH_BYTES:
            require_thread()  # so much would block the event loop


def batches_of(entries: Sequence[LocalPath]) -> Iterator[Sequence[LocalPath]]:
    """Split `entries` into as many as one call deals with."""
    return (entries[start : start + BATCH_ENTRIES] for start in range(0, len(entries), BATCH_ENTRIES))


def _parcels(entries: Sequence[_Entry], states: Sequence[str]) -> list[list[int]]:
    """Return the indexes of the small files that differ, in groups whose content is sent together."""
    parcels: list[list[int]] = []
    room = -1
    for index, (entry, state) in enumerate(zip(entries, states, strict=True)):
        if state == _DIFFERS and entry.size <= min(MAX_FILE_BYTES, limits.current.max_file_size):
            if entry.size > room:
                parcels.append([])
                room = _BATCH_BYTES
            parcels[-1].append(index)
            room -= entry.size
    return parcels
