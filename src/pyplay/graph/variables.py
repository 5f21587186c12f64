"""The variables of some hosts at one moment, and what a text reads through them."""

from __future__ import annotations

from dataclasses import field
from functools import cached_property
from typing import TYPE_CHECKING, Any, TypeAlias, cast

from pyplay.diagnostics.errors import AuthorError
from pyplay.graph.expressions import TextReads, reading_of
from pyplay.inventory.model import LOCALHOST_NAMES
from pyplay.source.shapes import is_map
from pyplay.source.text import Trusted, may_be_evaluated, origin_of
from pyplay.startup.dataclass import dataclass
from pyplay.templating.scope import MISSING, Scope
from pyplay.templating.syntax import has_template
from pyplay.variables.magic import MAGIC

if TYPE_CHECKING:
    from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence

    from pyplay.diagnostics.model import Origin
    from pyplay.playbook.model import Play, Task
    from pyplay.templating.templar import Templar

Templars: TypeAlias = "Callable[[str | None, Play, Task | None], Templar]"

HERE = "localhost"
"""The machine of all local connections."""

_ROUTE = ("ansible_connection", "ansible_host", "ansible_port", "ansible_ssh_common_args")


@dataclass(slots=True)
class Reads:
    """The union of several `TextReads`s. `names` maps variables to origins; `required` ones must be defined."""

    names: dict[str, Origin | None] = field(default_factory=dict[str, "Origin | None"])
    required: set[str] = field(default_factory=set[str])
    files: list[str] = field(default_factory=list[str])
    opaque: str = ""
    random: bool = False
    any_name: bool = False

    def give_up(self, why: str) -> None:
        """Record that any variable may be read."""
        self.opaque, self.any_name = self.opaque or why, True


class PlayVariables:
    """The variables that the tasks of `play` see on `hosts`, or only the host-independent ones."""

    def __init__(self, templars: Templars, play: Play, hosts: Sequence[str] = ()) -> None:
        self._templars, self.play = templars, play
        self.hosts: Sequence[str | None] = hosts or (None,)
        self._readings: dict[tuple[str, bool], TextReads] = {}
        self._scopes: dict[tuple[str | None, Task | None], Scope] = {}
        self._values: dict[str, list[Any]] = {}
        self._of_hosts: dict[str, list[Trusted]] = {}
        self._templates: dict[int, tuple[Any, list[Trusted]]] = {}  # holding the value keeps its id unique

    def templar(self, host: str | None, task: Task | None) -> Templar:
        """Return the templar of `task` on `host`."""
        try:
            return self._templars(host, self.play, task)
        except AuthorError:  # a file of the host's variables cannot be read: its first task will report that
            return self._templars(None, self.play, task)

    def is_defined(self, name: str, task: Task) -> bool:
        """Whether `task` sees a variable `name` on any of the hosts."""
        values = (self._scope(self.hosts[0], task).get(name), *self.values(name))
        return any(value is not MISSING for value in values)

    def values(self, name: str) -> list[Any]:
        """Return the raw value of `name` on each host, as the play sees it."""
        if name not in self._values:
            self._values[name] = [None if name in MAGIC else self._scope(host, None).get(name) for host in self.hosts]
        return self._values[name]

    @cached_property
    def machines(self) -> dict[str | None, str | None]:
        """The machine of each host: `HERE`, or the first host that is reached in the same way."""
        first: dict[Hashable, str | None] = {}
        machines: dict[str | None, str | None] = {}
        for host, *route in zip(self.hosts, *map(self.values, _ROUTE), strict=True):
            if host in LOCALHOST_NAMES or route[0] in ("local", "ansible.builtin.local"):
                machines[host] = HERE
            else:
                is_plain = isinstance(route[1], str) and not any(templates_in(route))
                machines[host] = first.setdefault(tuple(map(_identity, route)), host) if is_plain else host
        return machines

    def equal_hosts(self, names: Iterable[str]) -> list[list[str | None]]:
        """Return the hosts in groups that have the same values of `names`."""
        columns = [self.values(name) for name in names] if len(self.hosts) > 1 else []
        if not columns:
            return [list(self.hosts)]
        groups: dict[Hashable, list[str | None]] = {}
        for host, *values in zip(self.hosts, *columns, strict=True):
            groups.setdefault(tuple(map(_identity, values)), []).append(host)
        return list(groups.values())

    def follow(self, text: str, task: Task | None, reads: Reads, *, bare: bool = False, sure: bool = False) -> None:
        """Add to `reads` what `text` reads on any host, directly or through variables. `sure`: it will be rendered."""
        pending = [(text, self._reading(text, bare=bare), sure)]
        while pending:
            source, reading, rendered = pending.pop()
            reads.opaque, reads.random = reads.opaque or reading.opaque, reads.random or reading.random
            reads.any_name |= reading.any_name
            reads.files += reading.files
            strict = rendered and reading.strict
            reads.required.update(reading.names if strict else ())
            for name in reading.names:
                if name not in reads.names:
                    reads.names[name] = origin_of(source)
                    pending += [(each, self._reading(each), strict and whole) for each, whole in self._in(name, task)]

    def _in(self, name: str, task: Task | None) -> Iterator[tuple[Trusted, bool]]:
        """Yield the templates in the variable `name`, and for each whether it is the whole value."""
        if name in MAGIC or name == "ansible_facts":
            return
        if name not in self._of_hosts:
            self._of_hosts[name] = list({text: None for value in self.values(name) for text in self._within(value)})
        own = self._scope(self.hosts[0], task).get(name)
        yield from ((text, text is own) for text in (*self._of_hosts[name], *self._within(own)))
        if task is not None and task.role is not None and len(self.hosts) > 1:  # the first host may hide a default
            yield from ((text, False) for text in self._within(self._scope(None, task).get(name)))

    def _within(self, value: Any) -> list[Trusted]:
        if id(value) not in self._templates:
            self._templates[id(value)] = value, list(templates_in(value))
        return self._templates[id(value)][1]

    def _scope(self, host: str | None, task: Task | None) -> Scope:
        if (host, task) not in self._scopes:
            self._scopes[host, task] = self.templar(host, task).scope
        return self._scopes[host, task]

    def _reading(self, text: str, *, bare: bool = False) -> TextReads:
        if (text, bare) not in self._readings:
            self._readings[text, bare] = reading_of(self.templar(None, None).environment.jinja, text, bare=bare)
        return self._readings[text, bare]


def templates_in(value: Any) -> Iterator[Trusted]:
    """Yield the templates that a user wrote in a raw value, at any depth."""
    pending, seen = [value], set[int]()
    while pending:
        member = pending.pop()
        if may_be_evaluated(member):
            if has_template(member):
                yield member
        elif isinstance(member, dict | list | tuple) and member and id(container := cast("Any", member)) not in seen:
            seen.add(id(container))  # YAML's aliases may repeat it without bound
            pending += (*container, *container.values()) if is_map(container) else container


def _identity(value: Any) -> Hashable:
    """Return a key for comparing values. Hosts that inherit a list or mapping from one group share the object."""
    if isinstance(value, str | int | float):
        return value.__class__, value
    return None if value.__class__ is dict and not value else id(value)
