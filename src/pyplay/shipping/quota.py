"""A limit on what one host's results may add up to during a run.

Results stay in memory for many reasons: `register`, facts, the items of a loop, reports, the ledger, or calls that were
answered ahead of their turn. So they are counted where they all pass, as they arrive, whether or not they are kept.

Large output is held many times over: as bytes, as text and as lines, in a worker, in the controller and on the way
between them. It counts with these copies, until its task ends without keeping it.
"""

from __future__ import annotations

from pyplay.diagnostics.errors import RunnerError

VALUE_COST = 64
"""The bytes that a value or a line takes once it is parsed, besides its text."""
ITEM_COST = 1024
"""The bytes that the result of a loop item takes, besides the output of its module."""
COPIES = 14
"""How often large output counts. benchmarks/flood.py shows whether that is enough."""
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


def cost_of_copies(output: bytes) -> int:
    """Return an estimate of the memory that all copies of a host's `output` take."""
    cost = cost_of(output)
    if cost <= _SMALL_COST:
        return cost
    return max(cost, COPIES * (len(output) - _SMALL_COST) + _VALUE_COPIES * (cost - len(output)))


def cost_of_width(output: bytes) -> int:
    """Return what a whole `output` takes beyond `cost_of_copies` because of its widest character."""
    return COPIES * len(output) if len(output) > _SMALL_COST and any(mark in output for mark in _WIDE) else 0


class Quota:
    """How much more one host may send. `mebibytes` is the setting `max_host_data`; 0 means no limit.

    `used` is the number of bytes counted so far.
    """

    __slots__ = ("_kept", "_mebibytes", "used")

    def __init__(self, mebibytes: int = 0) -> None:
        self._mebibytes, self.used, self._kept = mebibytes, 0, 0

    def check(self, size: int) -> None:
        """Raise RunnerError unless `size` more bytes fit."""
        if 0 < self._mebibytes << 20 < self.used + self._kept + size:
            raise RunnerError(
                f"this host's results and loop items add up to more than {self._mebibytes} MiB of memory in this run; "
                "write large output to a file and fetch it, or raise max_host_data"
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
        self.give_back(max(0, self.used - used_before) * (COPIES - 1) // COPIES)

    def give_back(self, size: int) -> None:
        """Stop counting `size` bytes that were thrown away."""
        self.used -= size
