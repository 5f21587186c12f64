"""Apply a regular expression to a text that a host may have chosen, without holding up other hosts.

`re` keeps the GIL for a whole match, and backtracking can make a match endless. In the main thread, `templating.watch`
can interrupt it. In any other thread nothing can, so there a match that may be slow runs in a process of its own.
"""

import functools
import math
import re
import threading
from typing import Any

from pyplay.base.blocking import require_thread
lazy from pyplay.language.templating.filters.match_process import run_in_process

_MAX_INTERRUPTIBLE_LENGTH = 100_000  # `re` looks for signals every 4,096 steps, and one step may scan the whole text
_MAX_QUICK_STEPS = 20_000_000  # a tenth of a second
_MAX_ESTIMATED_LENGTH = 1000
_MAY_REPEAT_A_GROUP = r"\)[*+{]|\(\?[a-z]*[#x]"  # a comment or a space may stand between a group and its `+`


def run_pattern(pattern: re.Pattern[str], method: str, text: str, **options: Any) -> Any:
    """Return the result of calling `method` of `pattern` on `text`.

    A match may be returned as a mapping of its groups. So only test whether it is true, or read `match[group]`.
    """
    is_interruptible = len(text) <= _MAX_INTERRUPTIBLE_LENGTH and threading.current_thread() is threading.main_thread()
    if is_interruptible or len(text) <= longest_quick_text(pattern.pattern):
        return getattr(pattern, method)(string=text, **options)
    require_thread()
    return run_in_process(pattern, method, {"string": text, **options})


@functools.lru_cache(maxsize=1000)
def longest_quick_text(pattern: str) -> int:
    """Return the length up to which no text can make `pattern` slow, or -1 if even a short one might.

    The estimate errs on the safe side, because it counts special characters without parsing the pattern.
    """
    if len(pattern) > _MAX_ESTIMATED_LENGTH or re.search(_MAY_REPEAT_A_GROUP, pattern):
        return -1
    # A search chooses where to start, how far each repeat extends, and one of each set of alternatives.
    repeats = 1 + sum(map(pattern.count, "*+{"))
    alternatives = 2 ** (pattern.count("?") + pattern.count("|"))
    rescans = len(re.findall(r"\\[1-9]|\(\?P=|\(\?<?[=!]", pattern))  # back references and lookarounds
    length, step = -1, 1 << 24
    while step:
        longer = length + step
        if math.comb(longer + repeats, repeats) * alternatives * (longer + 1) ** rescans <= _MAX_QUICK_STEPS:
            length = longer
        step //= 2
    return length
