"""Find the tasks of a network device that may add back a line which an earlier task removes.

Say that one task sends `no ntp server 192.0.2.1`, and the next wants `ntp server 192.0.2.1`. The second finds its line
there now, so its probe has no commands. An apply would stop before it, and leave the device without the line. Such a
task is therefore left undecided, and its entry shows its arguments.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from pyplay.base.source.shapes import is_list, is_map
from pyplay.planning.model.forecast import Effect

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator

    from pyplay.planning.predict.forecast_log import ForecastLog

_REMOVAL = re.compile(r"(?:^|>)[ \t]*(?:no|default|undo|delete|DELETE) ([^\n<]+)", re.MULTILINE)


class RemovedLines:
    """The lines that the tasks planned so far remove from `device`. `journal` shares them with the other workers."""

    def __init__(self, journal: ForecastLog, device: str) -> None:
        self._journal, self._name = journal, f"removed lines of {device}"

    def add(self, task: str, commands: object) -> None:
        """Note what `task` removes with `commands`, which may also be its arguments."""
        lines = tuple(" ".join(line.split()) for text in _texts(commands) for line in _REMOVAL.findall(text))
        if lines:
            self._journal.add(self._name, Effect(task=task, marks=lines))

    def remover_of(self, arguments: object) -> str:
        """Return an earlier task that removes something which `arguments` ask for, or ""."""
        removed = self._journal.forecast(self._name).marks
        if not removed:
            return ""
        asked = {" ".join(line.split()).removeprefix("set ") for text in _texts(arguments) for line in text.split("\n")}
        return next((task for line, task in removed.items() if _is_asked_for(line, asked)), "")


def _is_asked_for(removed: str, asked: Collection[str]) -> bool:
    """Whether one of the texts `asked` is the `removed` line, begins with it, or is a part that names it."""
    last_word = re.split(r"[ /=]", removed)[-1]  # a resource module has only the `20` of `vlan 20`
    if last_word in asked:
        return True
    for text in asked:
        if f"{text} ".startswith(f"{removed} "):
            return True
        is_end_of_path = "/" in text and removed.endswith(text)
        if is_end_of_path:
            return True
    return False


def _texts(value: object) -> Iterator[str]:
    """Yield the keys, strings and numbers in `value`, at any depth."""
    if is_map(value):
        for key, member in value.items():
            yield str(key)
            yield from _texts(member)
    elif is_list(value):
        for member in value:
            yield from _texts(member)
    elif isinstance(value, (str, int)):
        yield str(value)
