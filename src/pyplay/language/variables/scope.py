"""Look up the variables that one task sees on one host.

Magic variables come first, and then the layers of `precedence.PRECEDENCE` in order. Values are returned *raw*, which
means that their templates are not rendered yet.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from typing import Any, cast

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source import read_log
from pyplay.base.source.combining import key_origin, merge
from pyplay.base.source.read_log import READS, STATE, note
from pyplay.base.source.shapes import is_map
from pyplay.base.source.text import SourceMap, origin_of
from pyplay.language.inventory.members import Host
from pyplay.language.playbook.model import Play, Task
from pyplay.language.templating.scope import MISSING
from pyplay.language.templating.syntax import is_template
from pyplay.language.variables.magic import FALLBACKS, MAGIC, connection_default, may_be_injected
from pyplay.language.variables.precedence import FACTS, UNEXPECTED_FACTS, Layer, Stack, Values, stack_for_vars_file
from pyplay.language.variables.store import LOCAL_FACTS
lazy from pyplay.language.variables.lookup_context import LookupContext, RunState

_FACT_LAYER_NAMES = (FACTS.name, UNEXPECTED_FACTS.name)


@dataclass(frozen=True, slots=True)
class ValueSource:
    """A variable's raw value, the name of the layer that defines it, and where it was written (None if unknown)."""

    value: Any
    layer: str
    origin: Origin | None


class VariableScope:
    """The variables of `task` in `play`, on the host called `name`. Any of the three may be None.

    `host` is the host's inventory entry, or None if it has no entry. `stack` lists the precedence layers to search.
    This class implements `templating.scope.Scope`.
    """

    __slots__ = ("_merging", "_stack", "host", "inventory_vars", "manager", "name", "play", "task")

    def __init__(
        self,
        manager: RunState,
        name: str | None,
        host: Host | None,
        play: Play | None,
        task: Task | None,
        *,
        stack: Stack,
        inventory_vars: Sequence[Values],
    ) -> None:
        self.manager, self.name, self.host, self.play, self.task = manager, name, host, play, task
        self._stack, self.inventory_vars = stack, inventory_vars
        self._merging = manager.merging

    def get(self, name: str, /) -> Any:
        """Return the raw value of `name`, or MISSING."""
        if READS.get() is not None:
            note_variable(self, name, self.layers_with(name))
        magic = MAGIC.get(name)
        if magic is not None:
            value = magic(self)
            if value is not MISSING:
                return value
        value = self.find(name)
        if value is MISSING and name in FALLBACKS and self.play is not None and self.name is not None:
            return connection_default(self, name)
        return value

    def find(self, name: str) -> Any:
        """Like `get`, but without the read-only magic variables and the defaults of connection variables."""
        if self._merging:
            return _merged(name, self._layers(name))
        used = self.manager.store.used
        # This inlines `_layers`, because half of the time for evaluating a condition is spent in this loop.
        for layer, static_mappings in self._stack:
            if not layer.store_layer or layer.store_layer in used:
                for values in static_mappings or layer.read(self, name):
                    if name in values:
                        return values[name]
        return MISSING

    def for_vars_file(self, earlier: Values) -> VariableScope:
        """Return the variables that a name in `vars_files` sees. `earlier` holds those of the files before it."""
        stack = stack_for_vars_file(self._stack, earlier)
        return type(self)(
            self.manager, self.name, self.host, self.play, self.task, stack=stack, inventory_vars=self.inventory_vars
        )

    def find_without_facts(self, name: str) -> Any:
        """Return the raw value that `name` would have if there were no facts, or MISSING."""
        layers = ((layer, values) for layer, values in self._layers(name) if layer.name not in _FACT_LAYER_NAMES)
        if self._merging:
            return _merged(name, layers)
        return next((values[name] for _, values in layers if name in values), MISSING)

    def source_of(self, name: str) -> ValueSource | None:
        """Return where the value of `name` comes from, or None if it is undefined.

        If the value is a mapping merged from several layers, this names the layer with the highest precedence.
        """
        value = self.get(name)
        if value is MISSING:
            return None
        if name not in MAGIC or MAGIC[name](self) is MISSING:
            for layer, values in self.layers_with(name):
                return ValueSource(value, layer.name, key_origin(values, name))
        return ValueSource(value, "magic variables", None)

    def layers_with(self, name: str) -> Iterator[tuple[Layer, Values]]:
        """Yield (layer, mapping) for each mapping that defines `name`, highest precedence first."""
        return ((layer, values) for layer, values in self._layers(name) if name in values)

    def defined(self, names: frozenset[str]) -> set[str]:
        """Return the subset of `names` that users, facts or the inventory set, in one pass over the layers."""
        present: set[str] = set()
        for _, values in self._layers(""):
            if values:
                present |= values.keys() & names
        if self.name is not None and self.manager.inject_facts:
            facts = self.manager.store.facts(self.name).keys() & names
            present.update(name for name in facts if may_be_injected(name))
        return present

    def above_facts(self, names: AbstractSet[str]) -> set[str]:
        """Return the subset of `names` that is set in a layer with higher precedence than facts."""
        overridden: set[str] = set()
        used = self.manager.store.used
        for layer, static_mappings in self._stack:
            if layer is FACTS:
                break
            if not layer.store_layer or layer.store_layer in used:
                for values in static_mappings or layer.read(self, None):
                    if values:
                        overridden |= values.keys() & names
        return overridden

    def set_by_playbook(self, names: AbstractSet[str]) -> set[str]:
        """Return the subset of `names` for which the playbook overrides the inventory. Extra variables do not count."""
        overridden = self.above_facts(names)
        if self.name in self.manager.store.changed_by_add_host:
            overridden |= self.manager.store.changed_by_add_host[self.name] & names
        return overridden and overridden - self.manager.extra_vars.keys()

    def names(self) -> Iterator[str]:
        """Yield the names of all variables."""
        note(STATE, "it reads all variables, which include the host's state")
        for _, values in self._layers(None):
            for name in list(values):  # a layer may grow in another thread
                if name not in MAGIC:
                    yield name
        for name, magic in MAGIC.items():
            if magic(self) is not MISSING and not (name == "hostvars" and self.play is None):
                # Inside `hostvars`, the name `hostvars` can be read but is not listed. Listing it would recurse
                # forever.
                yield name

    def is_injected(self, name: str, /) -> bool:
        """Whether `name` is a fact that is also a variable, while `inject_facts_as_vars` is left at its default."""
        return self.manager.injects_by_default and name != LOCAL_FACTS and self.is_fact(name)

    def is_fact(self, name: str, /) -> bool:
        """Whether the value of `name` is a fact, or a mapping that may have been merged with one."""
        if self.name is None or name not in self.manager.store.facts(self.name) or not may_be_injected(name):
            return False
        source = self.source_of(name)
        return source is not None and (source.layer in _FACT_LAYER_NAMES or (self._merging and is_map(source.value)))

    def is_constant(self, name: str, /) -> bool:
        """Return True: the layers only ever replace a value."""
        del name
        return True

    def _layers(self, name: str | None) -> Iterator[tuple[Layer, Values]]:
        """Yield (layer, mapping) for each mapping that may contain `name`, highest precedence first.

        If `name` is None, all mappings are yielded.
        """
        for layer, static_mappings in self._stack:
            for values in static_mappings or layer.read(self, name):
                yield layer, values


def _merged(name: str, layers: Iterable[tuple[Layer, Values]]) -> Any:
    """Return the value of `name` for `hash_behaviour = merge`, which merges mappings across `layers`."""
    values_found: list[Any] = []
    for _, values in layers:
        value = values.get(name, MISSING)
        if value is MISSING:
            continue
        values_found.append(value)
        if not isinstance(value, Mapping):
            break
    if not values_found:
        return MISSING
    if not isinstance(values_found[0], Mapping):
        return values_found[0]
    result = SourceMap()
    for value in reversed(values_found):
        result = merge(result, cast("Mapping[Any, Any]", value)) if isinstance(value, Mapping) else SourceMap()
    return result


def note_variable(context: LookupContext, name: str, layers: Iterable[tuple[Layer, Values]]) -> None:
    """Note a read of the variable `name`. `layers` define it, highest precedence first."""
    if context.play is None and context.name is not None:
        note(read_log.HOST, context.name, read_log.PRESENT)
    if name in MAGIC or name == "ansible_facts":
        note(read_log.VARIABLE, name, read_log.MAGIC)
        return
    if name == "group_names" and context.host is not None:
        for group in context.manager.inventory.groups_of(context.host):
            note(read_log.MEMBERSHIP, name, group.name)
    source = ""
    for layer, values in layers:
        source = _source(context, name, layer, values)
        if not context.manager.merging:
            break
        note(read_log.VARIABLE, name, source)  # every layer adds to a merged value
    note(read_log.VARIABLE, name, source)


def _source(context: LookupContext, name: str, layer: Layer, values: Values) -> str:
    value = values[name]
    if layer.source == read_log.EXTRA_VARS and value == "":
        return ""  # as in `-e sites=$UNSET`
    if layer.source == read_log.PROMPT:
        return _prompt_source(context, name, value)
    if layer.source != read_log.FILE:
        return layer.source
    if context.host is not None and any(values is each for each in context.inventory_vars):
        _note_defining_group(context, name, values)
    origin = key_origin(values, name)
    return origin.path if origin else read_log.PRESENT


def _prompt_source(context: LookupContext, name: str, value: Any) -> str:
    """Return `PROMPT` for a typed answer. A default, which is all that a run without a terminal gets, is no answer."""
    if isinstance(value, str) and value and origin_of(value) is None:
        return read_log.PROMPT
    prompts = context.play.vars_prompt if context.play else ()
    if any(prompt["name"] == name and is_template(prompt.get("default")) for prompt in prompts):
        note(read_log.STATE, f"the prompt for `{name}` has computed its default")
    return ""


def _note_defining_group(context: LookupContext, name: str, values: Values) -> None:
    """If `values` are the variables of one of the host's groups, note that group as a further source of `name`."""
    origin = key_origin(values, name)
    entry = origin.path.rpartition("group_vars/")[2].partition("/")[0] if origin else ""
    for group in context.manager.inventory.groups_of(context.host) if context.host else ():
        if group.name != "all" and (values is group.vars or group.name in (entry, entry.rpartition(".")[0])):
            note(read_log.VARIABLE, name, read_log.OF_GROUP + group.name)
