"""Keep the diffs of many edits of a file in little more memory than one copy of that file.

Each diff has the whole text, before and after. These texts are cut into chunks, and equal chunks are stored once. The
content of the lines decides where a chunk ends, so an edit alters only the chunks that it touches.
"""

import sys
import zlib
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

Diff = Mapping[str, Any]

_MIN_LENGTH = 2048  # characters; a shorter text stays a string
_LINES_PER_CHUNK = 48  # on average


class ChunkedText:
    """A text that consists of `chunks`. They are interned, also in the process that unpickles them."""

    __slots__ = ("chunks",)

    def __init__(self, *chunks: str) -> None:
        self.chunks = tuple(map(sys.intern, chunks))

    def __reduce__(self) -> tuple[Any, ...]:
        return ChunkedText, self.chunks

    def __eq__(self, other: object) -> bool:
        return isinstance(other, ChunkedText) and self.chunks == other.chunks

    def __hash__(self) -> int:
        return hash(self.chunks)


class PackedDiffs(Sequence[Diff]):
    """Behaves like a tuple of diffs. The `stored` ones have a `ChunkedText` in place of each long text."""

    __slots__ = ("stored",)

    def __init__(self, *stored: Diff) -> None:
        self.stored = stored

    def __reduce__(self) -> tuple[Any, ...]:
        return PackedDiffs, self.stored

    def __len__(self) -> int:
        return len(self.stored)

    def __getitem__(self, index: Any) -> Any:
        if isinstance(index, slice):
            return PackedDiffs(*self.stored[index])
        diff = self.stored[int(index)]
        return {key: "".join(value.chunks) if isinstance(value, ChunkedText) else value for key, value in diff.items()}

    def __eq__(self, other: object) -> bool:
        if isinstance(other, PackedDiffs):
            return self.stored == other.stored
        return tuple(self) == other

    def __hash__(self) -> int:
        return hash(self.stored)


def packed(diffs: Sequence[Diff]) -> Sequence[Diff]:
    """Return a sequence that equals `diffs`, and shares the parts of its long texts with all others."""
    if not any(_is_long(value) for diff in diffs for value in diff.values()):
        return diffs
    return PackedDiffs(*map(_with_chunks, diffs))


def _is_long(value: Any) -> bool:
    return value.__class__ is str and len(value) >= _MIN_LENGTH  # a subclass may mark a secret


def _with_chunks(diff: Diff) -> Diff:
    return {key: ChunkedText(*_chunks_of(value)) if _is_long(value) else value for key, value in diff.items()}


def _chunks_of(text: str) -> Iterator[str]:
    start = end = 0
    for line in text.splitlines(keepends=True):
        end += len(line)
        if zlib.crc32(line.encode("utf-8", "surrogatepass")) % _LINES_PER_CHUNK == 0:
            yield text[start:end]
            start = end
    yield text[start:]
