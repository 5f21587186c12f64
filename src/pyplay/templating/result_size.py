"""Refuse results of templates that exceed the limits in `source.limits`, before their memory is allocated."""

from __future__ import annotations

from typing import Any

import jinja2

from pyplay.source import limits

PIECE_SIZE = 16
"""The fewest characters that a piece of output counts as. Each takes memory until they are joined."""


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
