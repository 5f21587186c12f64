"""Find the variables that a template reads, including those that it reads through other variables.

If `a` is defined as `{{ b }}`, then a task that reads `a` also reads `b`. Definitions can differ between hosts, so the
result covers all hosts of the play.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from dataclasses import field
from functools import cached_property
from typing import Any, cast

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.shapes import is_map
from pyplay.base.source.text import Trusted, may_be_evaluated, origin_of
from pyplay.language.inventory.model import LOCALHOST_NAMES
from pyplay.language.templating.scope import MISSING, Scope
from pyplay.language.templating.syntax import has_template
from pyplay.language.variables.magic import MAGIC
from pyplay.scheduler.graph.expressions import TextReads, analyze_text
lazy from pyplay.language.playbook.model import Play, Task
lazy from pyplay.language.templating.templar import Templar

type Templars = Callable[[str | None, Play, Task | None], Templar]

HERE = "localhost"
"""The machine name used for every host that has a local connection."""

_ROUTE_VARIABLES = ("ansible_connection", "ansible_host", "ansible_port", "ansible_ssh_common_args")


@dataclass(slots=True)
class Reads:
    """What several templates read in total. Most attributes are those of `expressions.TextReads`.

    `names` maps each variable to the location that reads it. `required` holds the variables that must be defined.
    `texts` holds the templates and expressions themselves.
    """

    names: dict[str, Origin | None] = field(default_factory=dict[str, "Origin | None"])
    required: set[str] = field(default_factory=set[str])
    files: list[str] = field(default_factory=list[str])
    texts: list[str] = field(default_factory=list[str])
    opaque: str = ""
    random: bool = False
    any_name: bool = False

    def mark_opaque(self, why: str) -> None:
        """Record that any variable may be read, for the reason `why`."""
        self.opaque, self.any_name = self.opaque or why, True


class PlayVariables:
    """The variables that the tasks of `play` see on `hosts`.

    If `hosts` is empty, only the variables that do not depend on a host are visible.
    """

    def __init__(self, templars: Templars, play: Play, hosts: Sequence[str] = ()) -> None:
        self._templars, self.play = templars, play
        self.hosts: Sequence[str | None] = hosts or (None,)
        self._analyses: dict[tuple[str, bool], TextReads] = {}
        self._scopes: dict[tuple[str | None, Task | None], Scope] = {}
        self._values: dict[str, list[Any]] = {}
        self._host_templates: dict[str, list[Trusted]] = {}
        self._templates: dict[int, tuple[Any, list[Trusted]]] = {}  # holding the value keeps its id unique

    def templar(self, host: str | None, task: Task | None) -> Templar:
        """Return the templar of `task` on `host`."""
        try:
            return self._templars(host, self.play, task)
        except AuthorError:  # One of the host's variable files is unreadable. The host's first task will report that.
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
        """Maps each host to its machine, since several inventory hosts may be the same machine.

        The machine is `HERE` for local connections. Otherwise it is the first host with the same connection variables.
        """
        first: dict[Hashable, str | None] = {}
        machines: dict[str | None, str | None] = {}
        for host, *route in zip(self.hosts, *map(self.values, _ROUTE_VARIABLES), strict=True):
            if host in LOCALHOST_NAMES or route[0] in ("local", "ansible.builtin.local"):
                machines[host] = HERE
            else:
                is_plain = isinstance(route[1], str) and not any(templates_in(route))
                machines[host] = first.setdefault(tuple(map(_identity, route)), host) if is_plain else host
        return machines

    def equal_hosts(self, names: Iterable[str]) -> list[list[str | None]]:
        """Divide the hosts into groups that have the same values for the variables `names`."""
        columns = [self.values(name) for name in names] if len(self.hosts) > 1 else []
        if not columns:
            return [list(self.hosts)]
        groups: dict[Hashable, list[str | None]] = {}
        for host, *values in zip(self.hosts, *columns, strict=True):
            groups.setdefault(tuple(map(_identity, values)), []).append(host)
        return list(groups.values())

    def follow(
        self, text: str, task: Task | None, reads: Reads, *, bare: bool = False, always_rendered: bool = False
    ) -> None:
        """Add to `reads` the variables that `text` reads on any host, directly or through other variables.

        If `bare` is true, `text` is an expression without `{{ }}`. `always_rendered` means that the task is certain to
        render `text`. Only in that case are the variables that it cannot do without added to `reads.required`.
        """
        pending = [(text, self._analyze(text, bare=bare), always_rendered)]
        while pending:
            source, reading, rendered = pending.pop()
            reads.opaque, reads.random = reads.opaque or reading.opaque, reads.random or reading.random
            reads.any_name |= reading.any_name
            reads.files += reading.files
            reads.texts.append(source)
            strict = rendered and reading.strict
            reads.required.update(reading.names if strict else ())
            for name in reading.names:
                if name not in reads.names:
                    reads.names[name] = origin_of(source)
                    pending += [
                        (template, self._analyze(template), strict and whole)
                        for template, whole in self._templates_of_variable(name, task)
                    ]

    def _templates_of_variable(self, name: str, task: Task | None) -> Iterator[tuple[Trusted, bool]]:
        """Yield the templates in the variable `name`, and for each whether it is the whole value."""
        if name in MAGIC or name == "ansible_facts":
            return
        if name not in self._host_templates:
            self._host_templates[name] = list(
                {text: None for value in self.values(name) for text in self._cached_templates_in(value)}
            )
        own = self._scope(self.hosts[0], task).get(name)
        yield from ((text, text is own) for text in (*self._host_templates[name], *self._cached_templates_in(own)))
        # The first host may override a role default that other hosts use.
        if task is not None and task.role is not None and len(self.hosts) > 1:
            yield from ((text, False) for text in self._cached_templates_in(self._scope(None, task).get(name)))

    def _cached_templates_in(self, value: Any) -> list[Trusted]:
        if id(value) not in self._templates:
            self._templates[id(value)] = value, list(templates_in(value))
        return self._templates[id(value)][1]

    def _scope(self, host: str | None, task: Task | None) -> Scope:
        if (host, task) not in self._scopes:
            self._scopes[host, task] = self.templar(host, task).scope
        return self._scopes[host, task]

    def _analyze(self, text: str, *, bare: bool = False) -> TextReads:
        if (text, bare) not in self._analyses:
            self._analyses[text, bare] = analyze_text(self.templar(None, None).environment.jinja, text, bare=bare)
        return self._analyses[text, bare]


def templates_in(value: Any) -> Iterator[Trusted]:
    """Yield the trusted templates in an unrendered value, at any depth."""
    pending, seen = [value], set[int]()
    while pending:
        member = pending.pop()
        if may_be_evaluated(member):
            if has_template(member):
                yield member
        elif isinstance(member, dict | list | tuple) and member and id(container := cast("Any", member)) not in seen:
            seen.add(id(container))  # YAML aliases can repeat a container any number of times
            pending += (*container, *container.values()) if is_map(container) else container


def _identity(value: Any) -> Hashable:
    """Return a hashable key for comparing values.

    Lists and mappings are compared by identity. That is enough, because hosts that inherit one from a group share it.
    """
    if isinstance(value, str | int | float):
        return value.__class__, value
    return None if value.__class__ is dict and not value else id(value)
