"""A limit on the results of one host, so that a host that floods its output cannot use up the controller's memory.

Output is counted where it all passes, as it arrives. It stops counting when no variable holds it any more. But the log
of variables and some reporters keep a compact copy of it, so there is a second, higher limit on the total of a run.
"""

import math

from pyplay.base.diagnostics.errors import RunnerError

VALUE_COST = 64
"""The bytes that a value or a line takes once it is parsed, besides its text."""
ITEM_COST = 1024
"""The bytes that the result of a loop item takes, besides the output of its module."""
_TOTAL_FACTOR = 8  # how many times `max_host_data` a host may send in a whole run
# Each of these may start a value or a line: in JSON, in an escape, or in UTF-8 for `str.splitlines`.
_SEPARATORS = b",[{\\\n\r\v\f\x1c\x1d\x1e\x85\xa8\xa9"


def cost_of(output: bytes) -> int:
    """Return an estimate of the memory that a host's `output` takes once it is parsed."""
    separators = len(output) - len(output.translate(None, _SEPARATORS))
    return len(output) + VALUE_COST * (separators - output.count(b'\\"'))  # an escaped quote starts nothing


class Quota:
    """How much more one host may send. `mebibytes` is the setting `max_host_data`; 0 means no limit.

    Attributes:
        used: The bytes that count, apart from those that were passed to `keep` or `end_task`.
    """

    __slots__ = ("_kept", "_limit", "_registered", "_released", "used")

    def __init__(self, mebibytes: int = 0) -> None:
        self._limit = mebibytes << 20
        self._registered: dict[str, int] = {}  # the size of each registered result; part of `_kept`
        self.used = self._kept = self._released = 0

    def check(self, size: int) -> None:
        """Raise RunnerError unless `size` more bytes fit."""
        held = self.used + self._kept + size
        if 0 < self._limit < held:
            raise _refusal("results and loop items take", held, f"{self._limit >> 20} MiB at a time")
        if 0 < (limit := self._limit * _TOTAL_FACTOR) < held + self._released:
            raise _refusal("results add up to", held + self._released, f"{limit >> 20} MiB in a whole run")

    def take(self, size: int) -> None:
        """Count `size` bytes. If they do not fit, raise RunnerError instead."""
        self.check(size)
        self.used += size

    def keep(self, size: int) -> None:
        """Count `size` bytes that are never given back. Raises as `take` does."""
        self.check(size)
        self._kept += size

    def end_task(self, used_before: int, register: str | None) -> None:
        """Release what a task has taken since `used` was `used_before`, or else the result that it replaces."""
        released = size = max(0, self.used - used_before)
        if register is not None:
            released, self._registered[register] = self._registered.get(register, 0), size
        self.used -= size
        self._kept += size - released
        self._released += released

    def give_back(self, size: int) -> None:
        """Stop counting `size` bytes that were thrown away."""
        self.used -= size


def _refusal(what: str, size: int, limit: str) -> RunnerError:
    return RunnerError(
        f"this host's {what} {math.ceil(size / (1 << 20) * 10) / 10:g} MiB, counting {VALUE_COST} bytes extra for each "
        f"line or value, and max_host_data allows {limit}; "
        "write large output to a file and fetch it, or raise the setting"
    )
