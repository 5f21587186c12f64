"""Mask the values of a task with `no_log` in the names of the files that it has changed.

Only a value that looks like a token also becomes a secret of the run, since a later task may change the same file. An
ordinary word, such as a domain's name, would garble all other output.
"""

import re
from collections.abc import Callable, Sequence
from collections.abc import Set as AbstractSet
from pathlib import PurePosixPath

from pyplay.language.templating.secrecy.hidden import is_plain_word
from pyplay.language.templating.secrets import Hidden, SecretTexts
from pyplay.remote.module_utils.no_log import MASK, texts_in

_WORD = re.compile(r"[^\W_]+")
_MIN_WITHIN_WORD = 4  # characters; a shorter value would be found in a name by chance
_MIN_TOKEN = 6  # characters; a shorter value would be found in other output by chance


def name_mask(written: object, sent: object, directories: Sequence[str], secrets: SecretTexts) -> Callable[[str], str]:
    """Return a function that masks, in a path, the words of what a task has `sent` to its host.

    What stays are the plain words of the task's arguments as they are `written`, and the watched `directories`.
    """
    values = _words(sent) - set(filter(is_plain_word, _words(written)))
    long_values = [value for value in values if len(value) >= _MIN_WITHIN_WORD]

    def mask_word(word: re.Match[str]) -> str:
        found = [value for value in long_values if value in word[0]]
        for value in found:
            if len(value) >= _MIN_TOKEN and not is_plain_word(value):
                secrets.add(Hidden(value))
        return MASK if found or word[0] in values else word[0]

    def mask(path: str) -> str:
        start = _start_of_names(path, directories)
        return path[:start] + _WORD.sub(mask_word, path[start:])

    return mask


def without_hidden(path: str, hidden: AbstractSet[str], directories: Sequence[str]) -> str:
    """Return `path`. If it is at or below one of the `hidden` paths, only its watched directory is shown."""
    if not hidden or hidden.isdisjoint((path, *map(str, PurePosixPath(path).parents))):
        return path
    return f"{path[: _start_of_names(path, directories)].rstrip('/')}/{MASK}"


def _start_of_names(path: str, directories: Sequence[str]) -> int:
    return max((len(directory) for directory in directories if path.startswith(directory)), default=0)


def _words(value: object) -> set[str]:
    return {word for text in texts_in(value) for word in _WORD.findall(text)}
