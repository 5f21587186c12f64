"""Tell `base.source.read_log` where the value of a variable comes from."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.base.source import read_log
from pyplay.base.source.combining import key_origin
from pyplay.base.source.read_log import note
from pyplay.base.source.text import origin_of
from pyplay.language.templating.syntax import is_template
from pyplay.language.variables.magic import MAGIC

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.language.variables.lookup_context import LookupContext
    from pyplay.language.variables.precedence import Layer, Values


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
