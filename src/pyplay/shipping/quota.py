"""A limit on what one host's results may add up to during a run.

Results stay in memory for many reasons: `register`, facts, the items of a loop, reports, the ledger, or calls that were
answered ahead of their turn. So they are counted where they all pass, as they arrive, whether or not they are kept.

Large output is held many times over: as bytes, as text and as lines, in a worker, in the controller and on the way
between them. A limit that the user sets is one on the data. The default is one on memory, so there the copies count
too, until their task ends without keeping them.
"""

from __future__ import annotations

from pyplay.diagnostics.errors import RunnerError

VALUE_COST = 64
"""The bytes that a value or a line takes once it is parsed, besides its text."""
ITEM_COST = 1024
"""The bytes that the result of a loop item takes, besides the output of its module."""
_DEFAULT_MEBIBYTES = 1024
_COPIES = 14  # benchmarks/flood.py shows whether that is enough
_VALUE_COPIES = 5
_SMALL_COST = 8192  # so much of a result counts once: most of it is dropped at once, or shared with other results
# These start a character, in JSON or in UTF-8, that may make its whole text take four bytes for each character.
_WIDE = (b"\\ud", b"\\uD", *(bytes([first]) for first in range(0xF0, 0xF5)))
# Each of these may start a value or a line: in JSON, in an escape, or in UTF-8 for `str.splitlines`.
_SEPARATORS = b",[{\\\n\r\v\f\x1c\x1d\x1e\x85\xa8\xa9"


def cost_of(output: bytes) -> int:
    """Return an estimate of the memory that a host's `output` takes once it is parsed."""
    separators = len(output) - len(output.translate(None, _SEPARATORS))
    return len(output) + VALUE_COST * (separators - output.count(b'\\"'))  # an escaped quote starts nothing


class Quota:
    """How much more one host may send. `mebibytes` is the setting `max_host_data`; 0 means no limit.

    Attributes:
        used: The number of bytes counted so far.
        copies: How often the text of large output counts.
    """

    __slots__ = ("_kept", "_mebibytes", "copies", "used")

    def __init__(self, mebibytes: int | None = 0) -> None:
        self._mebibytes, self.copies = (_DEFAULT_MEBIBYTES, _COPIES) if mebibytes is None else (mebibytes, 1)
        self.used = self._kept = 0

    def cost(self, output: bytes) -> int:
        """Return how much a host's `output`, or a piece of it, counts."""
        cost = cost_of(output)
        if cost <= _SMALL_COST or self.copies == 1:
            return cost
        return max(cost, self.copies * (len(output) - _SMALL_COST) + _VALUE_COPIES * (cost - len(output)))

    def cost_of_width(self, output: bytes) -> int:
        """Return how much a whole `output` counts beyond its `cost`, because of its widest character."""
        is_wide = len(output) > _SMALL_COST and any(mark in output for mark in _WIDE)
        return (self.copies - 1) * len(output) if is_wide else 0

    def check(self, size: int) -> None:
        """Raise RunnerError unless `size` more bytes fit."""
        if 0 < self._mebibytes << 20 < self.used + self._kept + size:
            raise RunnerError(
                f"this host's results and loop items add up to more than {self._mebibytes} MiB of memory in this run; "
                "write large output to a file and fetch it, or set max_host_data to the MiB of output that you expect"
            )

    def take(self, size: int) -> None:
        """Count `size` bytes. If they do not fit, raise RunnerError instead."""
        self.check(size)
        self.used += size

    def keep(self, size: int) -> None:
        """Count `size` bytes that are never given back, and so are not part of `used`. Raises as `take` does."""
        self.check(size)
        self._kept += size

    def drop_copies(self, used_before: int) -> None:
        """Count only once what was taken since `used` was `used_before`, because its copies are gone."""
        self.give_back(max(0, self.used - used_before) * (self.copies - 1) // self.copies)

    def give_back(self, size: int) -> None:
        """Stop counting `size` bytes that were thrown away."""
        self.used -= size
