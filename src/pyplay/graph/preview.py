"""Rendering options before their task's turn, as far as that is safe and the values are known."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import PyplayError
from pyplay.graph.expressions import PURE_LOOKUPS
from pyplay.graph.variables import HERE, PlayVariables, Reads, templates_in
from pyplay.playbook.places import search_path
from pyplay.source.shapes import is_list
from pyplay.source.text import Trusted, may_be_evaluated
from pyplay.templating.omit import OMIT
from pyplay.templating.scope import MISSING
from pyplay.templating.syntax import has_template

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Mapping

    from pyplay.playbook.model import Task
    from pyplay.templating.templar import Templar

UNKNOWN = "\0"
"""The placeholder for a part of a string that is not known yet."""

FACT = "<ansible_"
"""The prefix of the placeholder for a fact in a drawn graph."""

_EXPRESSION = re.compile(r"(\{\{.*?\}\})", re.DOTALL)
_FACT = re.compile(r"""ansible_[\w.\[\]'"]+""")
_DEPTH = 20


class Preview:
    """Renders for one host. It calls no lookup with effects, and reads no variable that is `changing`.

    With `symbolic`, a fact that has not been gathered becomes a placeholder. `consulted` collects the variables read.
    """

    def __init__(
        self, variables: PlayVariables, host: str | None, changing: Collection[str], *, symbolic: bool = False
    ) -> None:
        self._variables, self._host, self._changing, self._symbolic = variables, host, changing, symbolic
        self.consulted: set[str] = set()

    def texts(self, raw: Any, task: Task) -> list[str]:
        """Return the values of an option across all items of the task's loop."""
        if not any(templates_in(raw)):
            return list(_flattened(raw))
        return list(dict.fromkeys(text for row in self.rows(raw, task) for text in row))

    def sources(self, name: str, task: Task, folder: str) -> list[str]:
        """Return where `task` looks for the controller's file `name`, if the host may be the controller."""
        play = self._variables.play
        if not (task.delegate_to or task.connection == "local" or HERE in self._variables.machines.values()):
            return []
        return [f"{place}/{path}" for place in search_path(play, task) for path in (f"{folder}/{name}", name)]

    def rows(self, raw: Any, task: Task) -> list[list[str]]:
        """Return the values of an option for each item of the task's loop."""
        templar = self._variables.templar(self._host, task)
        items = self._items(task, templar)
        hidden = loop_variables(task) - (items[0].keys() if items else set[str]())
        values = [self._partly(raw, task, templar.with_vars(item) if item else templar, hidden) for item in items]
        return [list(_flattened(value)) for value in values]

    def _items(self, task: Task, templar: Templar) -> list[Mapping[str, Any]]:
        """Return the loop variable of each item; one empty mapping without a loop, or if its items are not known."""
        if task.loop is None or (task.loop_with is not None and task.loop_with not in PURE_LOOKUPS):
            return [{}]
        items = self._value(task.loop, task, templar, ())
        if items is MISSING and self._symbolic and is_list(task.loop):
            items = self._partly(task.loop, task, templar, ())
        if task.loop_with is not None and items is not MISSING:
            try:
                items = templar.lookup(task.loop_with, items if is_list(items) else [items])
            except PyplayError:
                items = MISSING
        name = task.loop_control.loop_var if task.loop_control else "item"
        return [{str(name): item} for item in items] if is_list(items) else [{}]

    def _partly(self, raw: Any, task: Task, templar: Templar, hidden: Collection[str], depth: int = 0) -> Any:
        """Return `raw` with each of its expressions rendered, or `UNKNOWN` in its place."""
        if depth > _DEPTH:
            return UNKNOWN
        if is_list(raw):
            return [self._partly(member, task, templar, hidden, depth + 1) for member in raw]
        if not (may_be_evaluated(raw) and has_template(raw)):
            return raw
        whole = type(raw) is not Trusted or any(mark in raw for mark in ("{%", "{#", "{{-", "-}}"))
        parts = [raw] if whole else [Trusted(part, raw.origin) for part in _EXPRESSION.split(raw) if part]
        values = [self._part(part, task, templar, hidden, depth) if has_template(part) else part for part in parts]
        return values[0] if len(values) == 1 else "".join(map(_text, values))

    def _part(self, part: Trusted, task: Task, templar: Templar, hidden: Collection[str], depth: int) -> Any:
        value = self._value(part, task, templar, hidden)
        if value is not MISSING:
            return value
        name = part[2:-2].strip()
        if name in self._changing or name in hidden:
            return UNKNOWN
        if name.isidentifier() and isinstance(raw := templar.scope.get(name), str):
            return self._partly(raw, task, templar, hidden, depth + 1)
        return f"<{name}>" if self._symbolic and _FACT.fullmatch(name) else UNKNOWN

    def _value(self, raw: Any, task: Task, templar: Templar, hidden: Collection[str]) -> Any:
        reads = Reads()
        for text in templates_in(raw):
            self._variables.follow(text, task, reads)
        self.consulted.update(reads.names)
        if reads.opaque or reads.random or any(name in self._changing or name in hidden for name in reads.names):
            return MISSING
        try:
            return templar.resolve(raw)
        except PyplayError:  # the task reports the error if it runs
            return MISSING


def texts_on_any_host(variables: PlayVariables, changing: Collection[str], raw: Any, task: Task) -> list[str]:
    """Return the values of an option of `task` across all hosts."""
    first = Preview(variables, variables.hosts[0], changing)
    texts = first.texts(raw, task)
    for hosts in variables.equal_hosts(first.consulted)[1:]:
        texts += Preview(variables, hosts[0], changing).texts(raw, task)
    return list(dict.fromkeys(texts))


def loop_variables(task: Task) -> set[str]:
    """Return the variables that the loop of `task` sets."""
    if task.loop is None:
        return set()
    control = task.loop_control
    return {"item"} if control is None else {str(control.loop_var), str(control.index_var or ""), "ansible_loop"}


def _flattened(value: Any) -> Iterator[str]:
    if is_list(value):
        for member in value:
            yield from _flattened(member)
    elif value is not None and value is not OMIT:
        yield _text(value)


def _text(value: Any) -> str:
    return str(value) if isinstance(value, str | int | float) else UNKNOWN
