"""The layers of variables, in the one table that says which of them wins.

`PRECEDENCE` decides how a name is looked up, how mappings are merged, and where a value is said to come from. Read-only
magic variables come before all layers (`magic.MAGIC`). The order within the inventory's layer is a setting
(`inventory.layers`).

Source: the Ansible documentation, "Understanding variable precedence".
"""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.startup.dataclass import dataclass
from pyplay.templating.scope import MISSING
from pyplay.variables.facts import may_be_injected
from pyplay.variables.layers import WrittenVars
from pyplay.variables.magic import HOST_MAGIC
from pyplay.variables.store import UNEXPECTED

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence

    from pyplay.variables.place import Place

    Values = Mapping[str, Any]
    Stack = tuple[tuple["Layer", tuple[Values, ...]], ...]


def _nothing(_place: Place, _name: str | None) -> Sequence[Values]:
    return ()


@dataclass(frozen=True, slots=True)
class Layer:
    """One level of precedence. Its mappings, strongest first, come from either `written` or `read`.

    Attributes:
        name: Its name in the documentation.
        written: Returns the mappings that playbooks fix for a task; called once for all hosts.
        read: Returns the mappings that may hold a name (None: any name); called at each lookup.
        stored: The layer of the store that `read` looks into; it is skipped until something is stored there.
        with_host: True or False: it counts only with, or only without, a host.
        needs_play: It counts only within a play, and so not in `hostvars`.
    """

    name: str
    written: Callable[[WrittenVars], Iterable[Values]] | None = None
    read: Callable[[Place, str | None], Sequence[Values]] = _nothing
    stored: str = ""
    with_host: bool | None = None
    needs_play: bool = False


def _stored_for_host(name: str, stored: str, *, needs_play: bool = False) -> Layer:
    def read(place: Place, _name: str | None) -> Sequence[Values]:
        return (place.manager.store.layer(stored, place.name or ""),)

    return Layer(name, read=read, stored=stored, with_host=True, needs_play=needs_play)


def _stored_for_play(name: str, stored: str) -> Layer:
    return Layer(name, read=lambda place, _: (place.manager.store.layer(stored, ""),), stored=stored, needs_play=True)


def _parsed_vars_files(place: Place, _name: str | None) -> Sequence[Values]:
    return () if place.play is None else (place.play.file_vars,)


def _facts(place: Place, name: str | None) -> Sequence[Values]:
    if name == "ansible_facts":
        return ({name: place.manager.store.ansible_facts(place.name or "")},)
    if name is None:
        return *_facts(place, "ansible_facts"), *_injected(place, None, unexpected=False)
    return _injected(place, name, unexpected=False)


def _injected(place: Place, name: str | None, *, unexpected: bool) -> Sequence[Values]:
    facts: Values = place.manager.store.layer("facts", place.name or "") if place.manager.inject_facts else {}
    if name is None:
        return ({fact: value for fact, value in facts.items() if _injected(place, fact, unexpected=unexpected)},)
    return (facts,) if name in facts and may_be_injected(name) and (UNEXPECTED + name in facts) is unexpected else ()


def _host_magic(place: Place, name: str | None) -> Sequence[Values]:
    if name is None:
        return [values for each in HOST_MAGIC for values in _host_magic(place, each)]
    value = HOST_MAGIC[name](place) if name in HOST_MAGIC else MISSING
    return () if value is MISSING else ({name: value},)


FACTS = Layer("facts", read=_facts, with_host=True)
UNEXPECTED_FACTS = Layer("unexpected facts", read=partial(_injected, unexpected=True), with_host=True)
"""A third-party module's facts that are not named in its code or in the task. The host may have made them up."""

PRECEDENCE: tuple[Layer, ...] = (
    Layer("extra vars", lambda written: (written.extra_vars,)),
    Layer("include params", WrittenVars.include_params),
    Layer("role params", WrittenVars.role_params),
    _stored_for_host("set_fact and register", "set_facts"),
    _stored_for_host("include_vars", "include_vars"),
    Layer("task vars", WrittenVars.task_vars),
    Layer("block vars", WrittenVars.block_vars),
    Layer("role vars", WrittenVars.role_vars),
    _stored_for_host("vars_files of the host", "vars_files", needs_play=True),
    _stored_for_play("vars_files", "vars_files"),
    _stored_for_play("vars_prompt", "prompts"),
    Layer("vars_files before the play starts", read=_parsed_vars_files, with_host=False),
    Layer("play vars", WrittenVars.play_vars),
    FACTS,
    Layer("magic variables of the host", read=_host_magic, with_host=True),
    Layer("inventory", read=lambda place, _: place.inventory_vars, with_host=True),
    Layer("role defaults", WrittenVars.role_defaults),
    UNEXPECTED_FACTS,
)
"""All layers, strongest first."""


def stack_of(written: WrittenVars, *, with_host: bool) -> Stack:
    """Return the layers that may hold something for a task, strongest first, each with its written mappings."""
    stack: list[tuple[Layer, tuple[Values, ...]]] = []
    for layer in PRECEDENCE:
        if layer.written is not None:
            if mappings := tuple(filter(None, layer.written(written))):
                stack.append((layer, mappings))
        elif layer.with_host in (None, with_host) and (written.play is not None or not layer.needs_play):
            stack.append((layer, ()))
    return tuple(stack)
