"""Find the tasks of a network device that may restore a line which an earlier task removes.

For example, one task sends `no ntp server 192.0.2.1`, and the next declares `ntp server 192.0.2.1`. The second finds
its line there now, so its probe has no commands. An apply would stop before it, and leave the device without the line.
Such a task is therefore left undecided, and the plan shows its arguments.

The same goes for `ip http server` before `no ip http server`, and for a port that both tasks shut or enable.
"""

import re
from collections.abc import Collection, Iterator

from pyplay.base.source.shapes import is_list, is_map
from pyplay.state.predict.worker.noted_texts import NotedTexts
lazy from pyplay.state.predict.worker.forecast_log import ForecastLog

# A command that removes a line, alone or as the text of an XML element. The group is `vlan 20` for `no vlan 20`.
_REMOVAL = re.compile(r"(?:^|>) ?(?:no|default|undo|delete|DELETE) ([^<]*[^< ])")
# A command, an XML element or an option of a resource module that says whether a port is up.
_SWITCH = re.compile(r"(?:no |undo )?shut(?:down)?|(?:(?:set|delete) .* )?disable|.*<disable\b.*|enabled|admin_state")
# A port's name. The groups are its first two letters and its number, so `Gi0/1` equals `GigabitEthernet0/1`.
_PORT = re.compile(r"\b([A-Za-z]{2})[A-Za-z-]*(\d[\d/.:]*)")


class RemovedLines:
    """The lines that the tasks planned so far remove from `device`. `forecasts` shares them with the other workers."""

    def __init__(self, forecasts: ForecastLog, device: str) -> None:
        self._removed = NotedTexts(forecasts, f"removed lines of {device}")
        self._sent = NotedTexts(forecasts, f"sent lines of {device}")
        self._switched = NotedTexts(forecasts, f"shut or enabled ports of {device}")

    def add(self, task: str, commands: object) -> None:
        """Note what `task` removes with `commands`, or with its arguments in their place."""
        lines = _lines(commands)
        self._removed.add(task, (removal for line in sorted(lines) for removal in _REMOVAL.findall(line)))
        self._sent.add(task, lines)
        self._switched.add(task, _switched_ports(lines))

    def remover_of(self, arguments: object, commands: object) -> str:
        """Return an earlier task that undoes something which `arguments` declare, or "".

        `commands` are what a task with these arguments would send to the device as it is now. The earlier task may
        remove a declared line, set a line that the arguments negate, or shut or enable the same port.
        """
        lines = _lines(arguments)
        declared = {line.removeprefix("set ") for line in lines}
        for line, task in self._removed.tasks_by_text.items():
            if _is_declared(line, declared):
                return task
        # A `no …` that is not among the commands has nothing to remove now, but an earlier task may set that line.
        negated = sorted(line.removeprefix("no ") for line in lines - _lines(commands) if line.startswith("no "))
        if setter := self._sent.task_with(*negated):
            return setter
        return self._switched.task_with(*_switched_ports(lines))


def _lines(value: object) -> set[str]:
    """Return the lines of all texts in `value`, with single spaces."""
    return {" ".join(line.split()) for text in _texts(value) for line in text.split("\n")}


def _switched_ports(lines: Collection[str]) -> list[str]:
    """Return the ports that `lines` name, if one of them shuts or enables a port."""
    if not any(map(_SWITCH.fullmatch, lines)):
        return []
    return sorted({kind.lower() + number for line in lines for kind, number in _PORT.findall(line)})


def _is_declared(removed: str, declared: Collection[str]) -> bool:
    """Whether a `declared` text is the `removed` line, begins with it, or is its last word or the end of its path."""
    last_word = re.split(r"[ /=]", removed)[-1]  # a resource module has only the `20` of `vlan 20`
    if last_word in declared:
        return True
    for text in declared:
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
