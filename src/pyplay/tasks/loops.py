"""Evaluate a task's `loop` or `with_X`, and build the variables that each item sees."""

from __future__ import annotations

import operator
from collections.abc import Iterator
from dataclasses import field
from functools import partial
from typing import Any, cast

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.source import limits
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.read_log import logged
from pyplay.base.source.reads import is_data
from pyplay.base.source.text import SourceMap, TemplateKey, origin_of
from pyplay.language.playbook.fields import VARIABLE_NAME_RULES, invalid_name, is_variable_name
from pyplay.language.playbook.keywords import PARALLEL_VARIABLE
from pyplay.language.playbook.model import LoopControl, Task
from pyplay.language.templating.atoms import Placeholder
from pyplay.language.templating.character_loops import are_characters_of_list, characters_warning
from pyplay.language.templating.lazy import LazyMap
from pyplay.language.templating.old_forms import OldSigns
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.scope import MISSING, Stage
from pyplay.language.templating.syntax import has_template
from pyplay.language.templating.templar import Templar
from pyplay.language.variables.trust import run_tracking_data
from pyplay.tasks.arguments import sets_variables_from_mapping
from pyplay.tasks.contract.loop_progress import digest
from pyplay.tasks.contract.values import number, resolve_keyword, truth, variable
lazy from pyplay.language.playbook import parallel
lazy from pyplay.language.templating.literals import parse_literal

_STRING_AS_LIST_WARNING = (
    "{}: the template returns a string that looks like a list, and is treated as that list. Write a single "
    "expression that returns a list, without text around it"
)


@dataclass(frozen=True, slots=True)
class Loop:
    """The evaluated items of one loop on one host, and its rendered `loop_control`."""

    items: list[Any]
    loop_var: str = "item"
    index_var: str | None = None
    extended: bool = False
    allitems: bool = True
    parallel: int = 1  # how many items may run at once
    warnings: list[str] = field(default_factory=list[str])

    @property
    def shows_positions(self) -> bool:
        """Whether an item can see where in the list it is."""
        return bool(self.index_var) or self.extended

    def digests(self) -> tuple[str, ...]:
        """Return the digest of each item."""
        return tuple(map(digest, self.items))

    def variables(self) -> Iterator[dict[str, Any]]:
        """Yield for each item the variables it sees: the item, its index, `ansible_loop`."""
        for index, item in enumerate(self.items):
            variables: dict[str, Any] = {self.loop_var: item, "ansible_loop_var": self.loop_var}
            if self.index_var:
                variables["ansible_index_var"] = self.index_var
                variables[self.index_var] = index
            if self.extended:
                variables["ansible_loop"] = self._extended(index)
            yield variables

    def _extended(self, index: int) -> dict[str, Any]:
        length = len(self.items)
        details: dict[str, Any] = {
            "index": index + 1,
            "index0": index,
            "first": index == 0,
            "last": index + 1 == length,
            "length": length,
            "revindex": length - index,
            "revindex0": length - index - 1,
        }
        if self.allitems:
            details["allitems"] = self.items
        if index:
            details["previtem"] = self.items[index - 1]
        if index + 1 < length:
            details["nextitem"] = self.items[index + 1]
        return details


def has_loop(task: Task) -> bool:
    """Whether `task` has `loop` or `with_X`."""
    return task.loop_with is not None or task.loop is not None


def evaluate_loop(task: Task, templar: Templar) -> Loop:
    """Return the loop of `task`. Raises PlaybookError and templating errors."""
    warnings: list[str] = []
    templar = templar.at(Stage.UNCONNECTED)
    items_of = partial(logged, ("loop",), _loop_items if task.loop_with is None else _lookup_items)
    with OldSigns(is_stored=True) as signs:
        if sets_variables_from_mapping(task):  # such a task must know whether the user wrote the keys of an item
            items, has_read_data = run_tracking_data(lambda watching: items_of(task, watching, warnings), templar)
            if not (has_read_data or is_data(task.loop)):
                items = [SourceMap(item) if item.__class__ is dict else item for item in items]
        else:
            items = items_of(task, templar, warnings)
    templar.environment.omitted_keys |= signs.omitted_keys
    if templar.environment.settings.gives_old_values:  # a lookup's items were not rendered again
        templar.notices.extend(signs.warnings(None if task.loop_with else items, origin_of(task.loop) or task.origin))
    if len(items) > limits.current.max_loop_items:
        raise limits.exceeded("max_loop_items", f"the loop has {len(items):,} items, more than {{limit}}", task.origin)
    if are_characters_of_list(items):
        templar.notices.append(characters_warning(origin_of(task.loop) or task.origin))
    items = [_with_rendered_keys(item, templar) for item in items]
    control = task.loop_control
    if control is None:
        return Loop(
            items, parallel=_parallel(task, None, templar), warnings=warnings + _shadowing_warnings("item", templar)
        )
    control = _without_omitted(control, templar)
    loop_var = _variable_name(control, templar, control.loop_var, "loop_var")
    number(resolve_keyword(templar, control.pause, "pause"), "pause")
    return Loop(
        items,
        loop_var=loop_var,
        index_var=_variable_name(control, templar, control.index_var, "index_var") if control.index_var else None,
        extended=truth(resolve_keyword(templar, control.extended, "extended"), "extended"),
        allitems=truth(resolve_keyword(templar, control.extended_allitems, "extended_allitems"), "extended_allitems"),
        parallel=_parallel(task, control.parallel, templar),
        warnings=warnings + _shadowing_warnings(loop_var, templar),
    )


def _parallel(task: Task, raw: Any, templar: Templar) -> int:
    """Return how many items may run at once. `raw` is the keyword, which outranks the variable."""
    value = OMIT if raw is None else resolve_keyword(templar, raw, "parallel")
    is_variable = value is OMIT
    if is_variable:
        value = variable(templar, PARALLEL_VARIABLE)
    if value is None or value is OMIT:
        return 1
    count = parallel.checked_count(value, origin_of(raw or value) or task.origin)
    if parallel.why_in_turn(task):  # the parser has refused a task that asks for it itself
        return 1
    if not is_variable:
        return count
    own_raw = task.vars.get(PARALLEL_VARIABLE)
    own = resolve_keyword(templar, own_raw, PARALLEL_VARIABLE)
    if own is None or own is OMIT:
        return count if parallel.may_inherit(task) else 1
    # An extra variable, for example, outranks the task's own variable. It may lower that limit, but not raise it.
    return min(count, parallel.checked_count(own, origin_of(own_raw) or task.origin))


def _without_omitted(control: LoopControl, templar: Templar) -> LoopControl:
    """Return `control` with options that render to `omit` reset to their defaults."""
    omitted = {
        name: getattr(LoopControl(), name)
        for name in ("loop_var", "index_var", "pause", "extended", "extended_allitems")
        if isinstance(raw := getattr(control, name), str) and resolve_keyword(templar, raw, name) is OMIT
    }
    return replace(control, **omitted) if omitted else control


def _with_rendered_keys(item: Any, templar: Templar) -> Any:
    """Render `item` if it is a mapping key that holds a template, or a `dict2items` entry with such a key."""
    key: Any = item.get("key") if item.__class__ in (dict, SourceMap) else item
    return templar.resolve(item) if key.__class__ is TemplateKey else item


def _mapping_terms(raw: Any, templar: Templar) -> Any:
    """Render the terms of `with_dict`. Keys that the user wrote stay trusted, so that templates in them still work."""
    lazy = templar.render(raw)
    terms = templar.resolve_listing(lazy)
    return {key: terms[key] for key in lazy if key in terms} if isinstance(lazy, LazyMap) else terms


def _variable_name(control: LoopControl, templar: Templar, raw: Any, keyword: str) -> str:
    name = resolve_keyword(templar, raw, keyword)
    if not is_variable_name(name):
        origin = origin_of(raw) or control.origin
        raise PlaybookError.of(
            "loop-variable", f"Invalid '{keyword}': {invalid_name(name)}", origin, help=VARIABLE_NAME_RULES
        )
    return str(name)


def _shadowing_warnings(loop_var: str, templar: Templar) -> list[str]:
    """Return a warning if `loop_var` shadows an outer loop's variable."""
    if templar.scope.get(loop_var) is not MISSING:
        return [f"the loop variable {loop_var!r} hides an existing variable; rename it with loop_control.loop_var"]
    return []


def _lookup_items(task: Task, templar: Templar, warnings: list[str]) -> list[Any]:
    raw_terms, name = task.loop, str(task.loop_with)
    resolve = templar.resolve_defined if _skips_undefined(name) else templar.resolve_listing
    terms = _mapping_terms(raw_terms, templar) if task.loop_with == "dict" else resolve(raw_terms)
    if templar.environment.settings.gives_old_values:  # what is still text has stayed text in 2.16, too
        parsed_terms, was_parsed = terms, False
    elif isinstance(raw_terms, list) and isinstance(terms, list):
        raws, values = cast("list[Any]", raw_terms), cast("list[Any]", terms)
        if len(raws) != len(values):
            return templar.lookup(name, values)
        parsed_terms = [_parse_if_literal(raw, value) for raw, value in zip(raws, values, strict=False)]
        was_parsed = any(map(operator.is_not, parsed_terms, values, strict=True))
    else:
        parsed_terms = _parse_if_literal(raw_terms, terms)
        was_parsed = parsed_terms is not terms
    if was_parsed:
        warnings.append(_STRING_AS_LIST_WARNING.format(f"with_{task.loop_with}"))
        terms = parsed_terms
    items = templar.lookup(name, cast("list[Any]", terms) if isinstance(terms, list) else [terms])
    return [list(cast("tuple[Any, ...]", item)) if isinstance(item, tuple) else item for item in items]


def _skips_undefined(lookup: str) -> bool:
    """Whether `with_<lookup>` skips terms that are undefined. Source: observed with ansible-core 2.21."""
    return short_name(lookup) == "first_found"


def _parse_if_literal(raw: Any, value: Any) -> Any:
    """If `raw` is a template whose `value` is a string that looks like a list or mapping, return it parsed.

    Otherwise return `value` unchanged. ansible-core did the same up to 2.18.
    """
    if isinstance(value, str) and isinstance(raw, str) and has_template(raw):
        parsed = _parse_literal(value)
        return value if parsed is None else parsed
    return value


def _loop_items(task: Task, templar: Templar, warnings: list[str]) -> list[Any]:
    items = templar.resolve_listing(task.loop)
    if isinstance(items, (list, tuple, Placeholder)):
        return list(cast("Any", items))  # during planning, this raises for a list that is not known yet
    parsed = _parse_literal(items) if isinstance(items, str) else None
    if isinstance(parsed, list):
        warnings.append(_STRING_AS_LIST_WARNING.format("loop"))
        return parsed
    list_hint = "write a list, or a single template that returns a list"
    hint = "to loop over a mapping, use `… | dict2items`" if isinstance(items, dict) else list_hint
    message = f"loop needs a list, not a {_type_name(items)}"
    raise PlaybookError.of("loop-not-list", message, origin_of(task.loop) or task.origin, help=hint)


def _parse_literal(text: str) -> list[Any] | dict[Any, Any] | None:
    """Parse `text` as a Python or JSON list or mapping; return None if it is neither, or is too long."""
    text = text.strip()
    if text[:1] not in ("[", "{"):
        return None

    value = parse_literal(text)
    return value if isinstance(value, (list, dict)) else None  # pyright: ignore[reportUnknownVariableType]  # any


def _type_name(value: Any) -> str:
    names = {
        "dict": "mapping",
        "str": "text",
        "NoneType": "null",
        "int": "number",
        "float": "number",
        "bool": "boolean",
    }
    return next((names[k.__name__] for k in type(value).__mro__ if k.__name__ in names), type(value).__name__)
