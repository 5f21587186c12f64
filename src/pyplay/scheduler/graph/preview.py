"""Render a task's options before the task runs, to learn which paths and names it will touch.

Parts that cannot be rendered yet, or not without side effects, are replaced by the placeholder `UNKNOWN`. For example,
`/etc/{{ result.stdout }}.conf` becomes `/etc/`, the placeholder, and `.conf`.
"""

import re
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from pyplay.base.diagnostics.errors import PyplayError
from pyplay.base.source.shapes import is_list
from pyplay.base.source.text import Trusted, may_be_evaluated
from pyplay.language.playbook.places import search_path
from pyplay.language.playbook.uses import UNKNOWN
from pyplay.language.templating.effects import effects_by_name
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.scope import MISSING
from pyplay.language.templating.syntax import has_template
from pyplay.scheduler.graph.variables import HERE, PlayVariables, Reads, templates_in
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.language.templating.templar import Templar

_EXPRESSION = re.compile(r"(\{\{.*?\}\})", re.DOTALL)
_FACT = re.compile(r"""ansible_[\w.\[\]'"]+""")
_MAX_DEPTH = 20


class Preview:
    """Renders task options for one host, without calling lookups that have side effects.

    `changing` names the variables that tasks will set, whose values are therefore unknown. If `symbolic` is true, a
    fact that has not been gathered is shown as `<name>`.

    The attribute `consulted` collects the names of all variables that were read.
    """

    def __init__(
        self, variables: PlayVariables, host: str | None, changing: Collection[str], *, symbolic: bool = False
    ) -> None:
        self._variables, self._host, self._changing, self._symbolic = variables, host, changing, symbolic
        self.consulted: set[str] = set()

    def texts(self, raw: Any, task: Task) -> list[str]:
        """Render the option value `raw` for every item of the task's loop, and return the results in one flat list."""
        if not any(templates_in(raw)):
            return list(_flatten(raw))
        return list(dict.fromkeys(text for row in self.rows(raw, task) for text in row))

    def sources(self, name: str, task: Task, folder: str) -> list[str]:
        """Return the paths where `task` searches for its source file `name` on the controller.

        The result is empty unless a host may be the controller itself, because only then can another task write the
        file.
        """
        play = self._variables.play
        if not (task.delegate_to or task.connection == "local" or HERE in self._variables.machines.values()):
            return []
        return [f"{place}/{path}" for place in search_path(play, task) for path in (f"{folder}/{name}", name)]

    def rows(self, raw: Any, task: Task) -> list[list[str]]:
        """Render the option value `raw`, and return one list of strings for each item of the task's loop."""
        templar = self._variables.templar(self._host, task)
        items = self._items(task, templar)
        unknown_names = loop_variables(task) - (items[0].keys() if items else set[str]())
        values = [
            self._render_partly(raw, task, templar.with_vars(item) if item else templar, unknown_names)
            for item in items
        ]
        return [list(_flatten(value)) for value in values]

    def _items(self, task: Task, templar: Templar) -> list[Mapping[str, Any]]:
        """Return a `{loop_var: item}` for each loop item, or `[{}]` if there is no loop or its items are unknown."""
        if task.loop is None or (task.loop_with is not None and not effects_by_name("lookup", task.loop_with).is_fixed):
            return [{}]
        items = self._try_render(task.loop, task, templar, ())
        if items is MISSING and self._symbolic and is_list(task.loop):
            items = self._render_partly(task.loop, task, templar, ())
        if task.loop_with is not None and items is not MISSING:
            try:
                items = templar.lookup(task.loop_with, items if is_list(items) else [items])
            except PyplayError:
                items = MISSING
        name = task.loop_control.loop_var if task.loop_control else "item"
        return [{str(name): item} for item in items] if is_list(items) else [{}]

    def _render_partly(
        self, raw: Any, task: Task, templar: Templar, unknown_names: Collection[str], depth: int = 0
    ) -> Any:
        """Render each `{{ }}` in `raw` separately, and put `UNKNOWN` in place of those that cannot be rendered."""
        if depth > _MAX_DEPTH:
            return UNKNOWN
        if is_list(raw):
            return [self._render_partly(member, task, templar, unknown_names, depth + 1) for member in raw]
        if not (may_be_evaluated(raw) and has_template(raw)):
            return raw
        whole = type(raw) is not Trusted or any(mark in raw for mark in ("{%", "{#", "{{-", "-}}"))
        parts = [raw] if whole else [Trusted(part, raw.origin) for part in _EXPRESSION.split(raw) if part]
        values = [
            self._render_part(part, task, templar, unknown_names, depth) if has_template(part) else part
            for part in parts
        ]
        return values[0] if len(values) == 1 else "".join(map(_text, values))

    def _render_part(
        self, part: Trusted, task: Task, templar: Templar, unknown_names: Collection[str], depth: int
    ) -> Any:
        """Render one `{{ }}`. If that fails and it only names a variable, render what is known of that variable."""
        value = self._try_render(part, task, templar, unknown_names)
        if value is not MISSING:
            return value
        name = part[2:-2].strip()
        if name in self._changing or name in unknown_names:
            return UNKNOWN
        if name.isidentifier() and isinstance(raw := templar.scope.get(name), str):
            return self._render_partly(raw, task, templar, unknown_names, depth + 1)
        return f"<{name}>" if self._symbolic and _FACT.fullmatch(name) else UNKNOWN

    def _try_render(self, raw: Any, task: Task, templar: Templar, unknown_names: Collection[str]) -> Any:
        """Render `raw`, or return `MISSING` if that fails or if the result may differ when the task runs."""
        reads = Reads()
        for text in templates_in(raw):
            self._variables.follow(text, task, reads)
        self.consulted.update(reads.names)
        if reads.opaque or reads.random or any(name in self._changing or name in unknown_names for name in reads.names):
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


def _flatten(value: Any) -> Iterator[str]:
    if is_list(value):
        for member in value:
            yield from _flatten(member)
    elif value is not None and value is not OMIT:
        yield _text(value)


def _text(value: Any) -> str:
    return str(value) if isinstance(value, str | int | float) else UNKNOWN
