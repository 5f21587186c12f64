"""Keep integers that Python cannot print out of the results of templates.

A host may report a number of 4,300 digits. After `{{ ansible_memtotal_mb * 1024 }}`, it would raise ValueError wherever
it is shown or saved, also in the controller, which would end the run for all hosts.
"""

from __future__ import annotations

from typing import Any

from pyplay.startup.patterns import late_pattern

MAX_INT_BITS = 14_000
"""The maximum size of an integer. Python refuses to convert one of more than 4,300 digits to text."""
MAY_HOLD_INTEGERS = frozenset({int, list, dict})
_ARITHMETIC = late_pattern(r"[*+]|[\w)\]] ?- ?[\w(-]|\b(?:int|sum|round|human_to_bytes)\b")


def check_integers(result: Any, template: str) -> None:
    """Raise OverflowError if `result` is too large an integer, or holds one that `template` may have computed."""
    if result.__class__ is not int and not _ARITHMETIC.search(template):
        return
    values, seen = [result], set[int]()
    for value in values:
        kind = value.__class__
        if kind is int and value.bit_length() > MAX_INT_BITS:
            raise OverflowError(f"the result has a number of more than {MAX_INT_BITS} bits")
        if kind in (list, tuple, dict) and id(value) not in seen:
            seen.add(id(value))
            values += [*value, *value.values()] if kind is dict else value
