"""The table of variable precedence.

A *layer* is one level of precedence, such as task vars or role defaults. `PRECEDENCE` lists all layers. It decides
which value of a name wins, in which order mappings are merged, and which source is reported for a value. A *stack* is
the list of layers that apply to one task.

The read-only magic variables (`magic.MAGIC`) override all layers. The order inside the inventory layer is configurable;
see `inventory.layers`.

Source: the Ansible documentation, "Understanding variable precedence".
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.source import read_log
from pyplay.language.templating.scope import MISSING
from pyplay.language.variables.layers import StaticVars
from pyplay.language.variables.magic import HOST_MAGIC, may_be_injected
from pyplay.language.variables.store import LOCAL_FACTS, UNEXPECTED_PREFIX
lazy from pyplay.language.variables.lookup_context import LookupContext

type Values = Mapping[str, Any]
type Stack = tuple[tuple["Layer", tuple[Values, ...]], ...]


def _no_mappings(_context: LookupContext, _name: str | None) -> Sequence[Values]:
    return ()


@dataclass(frozen=True, slots=True)
class Layer:
    """One level of precedence. Its mappings come from either `static` or `read`, highest precedence first.

    Attributes:
        name: The layer's name in the documentation.
        static: Returns the mappings that are written in the playbook for a task. It is called once for all hosts.
        read: Returns the mappings that may contain the given name. If the name is None, it returns all mappings. It is
            called at each lookup.
        store_layer: The layer of the `Store` that `read` uses. Lookups skip it until something is stored there.
        with_host: True if the layer needs a host. False if it applies only without a host. None if it always applies.
        needs_play: Whether the layer applies only within a play, and therefore not in `hostvars`.
        source: What `read_log` calls the source of the layer's values. `FILE` stands for the path of their file, in
            layers whose files may be missing without anything saying so.
    """

    name: str
    static: Callable[[StaticVars], Iterable[Values]] | None = None
    read: Callable[[LookupContext, str | None], Sequence[Values]] = _no_mappings
    store_layer: str = ""
    with_host: bool | None = None
    needs_play: bool = False
    source: str = read_log.PRESENT


def _stored_for_host(name: str, store_layer: str, source: str = read_log.TASK, *, needs_play: bool = False) -> Layer:
    def read(context: LookupContext, _name: str | None) -> Sequence[Values]:
        return (context.manager.store.layer(store_layer, context.name or ""),)

    return Layer(name, read=read, store_layer=store_layer, with_host=True, needs_play=needs_play, source=source)


def _stored_for_play(name: str, store_layer: str, source: str = read_log.PRESENT) -> Layer:
    return Layer(
        name,
        read=lambda context, _: (context.manager.store.layer(store_layer, ""),),
        store_layer=store_layer,
        needs_play=True,
        source=source,
    )


def _parsed_vars_files(context: LookupContext, _name: str | None) -> Sequence[Values]:
    return () if context.play is None else (context.play.file_vars,)


def _read_facts(context: LookupContext, name: str | None) -> Sequence[Values]:
    if name == "ansible_facts":
        return ({name: context.manager.store.ansible_facts(context.name or "")},)
    if name is None:
        return *_read_facts(context, "ansible_facts"), *_injected_facts(context, None, unexpected=False)
    return _injected_facts(context, name, unexpected=False)


def _injected_facts(context: LookupContext, name: str | None, *, unexpected: bool) -> Sequence[Values]:
    """Return the facts that are visible as top-level variables, if they include `name`; all of them if `name` is None.

    `unexpected` selects either the ordinary facts or the unexpected ones (see `UNEXPECTED_FACTS`).
    """
    if not context.manager.inject_facts and name not in (None, LOCAL_FACTS):
        return ()
    facts: Values = context.manager.store.layer("facts", context.name or "")
    if not context.manager.inject_facts and LOCAL_FACTS not in facts:
        facts = {LOCAL_FACTS: {}}
    if name is None:
        return (
            {fact: value for fact, value in facts.items() if _injected_facts(context, fact, unexpected=unexpected)},
        )
    return (
        (facts,)
        if name in facts and may_be_injected(name) and (UNEXPECTED_PREFIX + name in facts) is unexpected
        else ()
    )


def _read_host_magic(context: LookupContext, name: str | None) -> Sequence[Values]:
    if name is None:
        return [values for magic_name in HOST_MAGIC for values in _read_host_magic(context, magic_name)]
    value = HOST_MAGIC[name](context) if name in HOST_MAGIC else MISSING
    return () if value is MISSING else ({name: value},)


SET_FACTS = _stored_for_host("set_fact and register", "set_facts")
INCLUDE_VARS = _stored_for_host("include_vars", "include_vars")
FACTS = Layer("facts", read=_read_facts, with_host=True, source=read_log.FACT)
UNEXPECTED_FACTS = Layer(
    "unexpected facts", read=partial(_injected_facts, unexpected=True), with_host=True, source=read_log.FACT
)
"""Facts that a third-party module returned, although neither its code nor the task mentions their names.

The host may have made them up, so they have the lowest precedence and cannot override any variable.
"""

_EXTRA_VARS = Layer("extra vars", lambda static_vars: (static_vars.extra_vars,), source=read_log.EXTRA_VARS)
_VARS_FILES = _stored_for_play("vars_files", "vars_files")

PRECEDENCE: tuple[Layer, ...] = (
    _EXTRA_VARS,
    Layer("include params", StaticVars.include_params),
    Layer("role params", StaticVars.role_params),
    SET_FACTS,
    INCLUDE_VARS,
    Layer("task vars", StaticVars.task_vars),
    Layer("block vars", StaticVars.block_vars),
    Layer("role vars", StaticVars.role_vars, source=read_log.FILE),
    _stored_for_host("vars_files of the host", "vars_files", read_log.PRESENT, needs_play=True),
    _VARS_FILES,
    _stored_for_play("vars_prompt", "prompts", read_log.PROMPT),
    Layer("vars_files before the play starts", read=_parsed_vars_files, with_host=False),
    Layer("play vars", StaticVars.play_vars),
    FACTS,
    Layer("magic variables of the host", read=_read_host_magic, with_host=True),
    Layer("inventory", read=lambda context, _: context.inventory_vars, with_host=True, source=read_log.FILE),
    Layer("role defaults", StaticVars.role_defaults, source=read_log.FILE),
    UNEXPECTED_FACTS,
)
"""All layers, highest precedence first."""


def build_stack(static_vars: StaticVars, *, with_host: bool) -> Stack:
    """Return (layer, static mappings) for each layer that applies to a task, highest precedence first.

    The static mappings are empty for a layer that is read at each lookup.
    """
    stack: list[tuple[Layer, tuple[Values, ...]]] = []
    for layer in PRECEDENCE:
        if layer.static is not None:
            if mappings := tuple(filter(None, layer.static(static_vars))):
                stack.append((layer, mappings))
        elif layer.with_host in (None, with_host) and (static_vars.play is not None or not layer.needs_play):
            stack.append((layer, ()))
    return tuple(stack)


def stack_for_vars_file(stack: Stack, earlier: Values) -> Stack:
    """Return the layers that a name in `vars_files` sees: extra vars, the `earlier` files, and all below them.

    Source: observed with ansible-core 2.22.
    """
    index = stack.index((_VARS_FILES, ()))
    extra_vars = (entry for entry in stack if entry[0] is _EXTRA_VARS)
    return (*extra_vars, (Layer(_VARS_FILES.name), (earlier,)), *stack[index + 1 :])
