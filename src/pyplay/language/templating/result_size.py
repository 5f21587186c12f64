"""Refuse results of templates that exceed the limits in `base.source.limits`, before their memory is allocated.

Integers that Python cannot print are refused too.
"""

import re
from typing import Any

import jinja2

from pyplay.base.source import limits

PIECE_SIZE = 16
"""The fewest characters that a piece of output counts as. Each takes memory until they are joined."""

MAX_INT_BITS = 14_000
"""The maximum size of an integer. Python refuses to convert one of more than 4,300 digits to text."""
MAY_HOLD_INTEGERS = frozenset({int, list, dict})
_ARITHMETIC = r"[*+]|[\w)\]] ?- ?[\w(-]|\b(?:int|sum|round|human_to_bytes)\b"


class TooLargeError(jinja2.TemplateRuntimeError):
    """A result exceeds the limit `name`."""

    def __init__(self, name: str, message: str) -> None:
        super().__init__(f"{message} (the limit {name})")
        self.help = limits.how_to_raise(name)


def output_too_large() -> TooLargeError:
    """Return the error for exceeding `max_template_output`."""
    return TooLargeError(
        "max_template_output", f"the output has more than {limits.current.max_template_output:,} characters"
    )


def check_combinations(count: int) -> None:
    """Raise TooLargeError if a list of `count` combinations is longer than a loop may be."""
    if count > limits.current.max_loop_items:
        raise TooLargeError(
            "max_loop_items", f"there would be more than {limits.current.max_loop_items:,} combinations"
        )


def check_repetition(left: Any, right: Any) -> None:
    """Raise TooLargeError if `left * right` repeats a string or list beyond `max_template_output`."""
    for repeated, times in ((left, right), (right, left)):
        if isinstance(times, int) and isinstance(repeated, str | list | tuple):
            item_size = 1 if isinstance(repeated, str) else PIECE_SIZE
            if len(repeated) * item_size * times > limits.current.max_template_output:  # pyright: ignore[reportUnknownArgumentType]  # any list
                raise output_too_large()


def check_integers(result: Any, template: str) -> None:
    """Raise OverflowError if `result` is too large an integer, or holds one that `template` may have computed.

    A host may report a number of 4,300 digits. After `{{ ansible_memtotal_mb * 1024 }}`, it would raise ValueError
    wherever it is shown or saved, also in the controller, which would end the run for all hosts.
    """
    if result.__class__ is not int and not re.search(_ARITHMETIC, template):
        return
    values, seen = [result], set[int]()
    for value in values:
        kind = value.__class__
        if kind is int and value.bit_length() > MAX_INT_BITS:
            raise OverflowError(f"the result has a number of more than {MAX_INT_BITS} bits")
        if kind in (list, tuple, dict) and id(value) not in seen:
            seen.add(id(value))
            values += [*value, *value.values()] if kind is dict else value
