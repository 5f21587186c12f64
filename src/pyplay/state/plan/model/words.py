"""Find what the values of a task's arguments or result may name, such as a file or a user."""

import re
from collections.abc import Iterator
from typing import Any

from pyplay.base.source.shapes import ModuleOptions, is_list, is_map
from pyplay.state.plan.model.values import Pending, to_stored

_QUOTED = re.compile(r"""(["'])(.+?)\1""")
_WORD = re.compile(r"""[^\s"'`,:;=|&<>*()\[\]{}]+""")


def argument_texts(arguments: ModuleOptions) -> set[str]:
    """Return the values in `arguments`, at any depth. `ann,bob` also gives each name, and `ann@db` each half."""
    texts = set(_texts_in(to_stored(list(arguments.values()))))
    parts = (part.strip().rstrip("/") for text in texts for part in re.split("[,@]", text))
    return texts.union(parts) - {""}


def words_in(value: Any) -> set[str]:
    """Return each text in `value`, and the words that it has if it is a command line or a program's output."""
    words: set[str] = set()
    for text in _texts_in(to_stored(value)):
        words.update((text, *text.split(), *_WORD.findall(text)))
        words.update(quoted for _, quoted in _QUOTED.findall(text))
    return words


def _texts_in(value: Any) -> Iterator[str]:
    """Yield the keys and scalars of a stored value as text. Of an unknown value, yield the text that is known."""
    if is_map(value):
        yield from _texts_in([*value, *value.values()])
    elif is_list(value):
        for item in value:
            yield from _texts_in(item)
    elif value is not None:
        yield value.text if isinstance(value, Pending) else str(value)
