"""The variables at one place in a playbook, as far as they are known before a run."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, NoReturn, cast

import jinja2
from jinja2 import nodes
from jinja2.utils import missing

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import PyplayError, UndefinedError
from pyplay.base.source.combining import Overridden, merge
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import Trusted
from pyplay.base.source.vault import SECRET_SCALARS, VaultText, as_plain
from pyplay.commands.explain.definitions import RANKS, VAULTED, Definition, hidden, why_first, written_definitions
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.scope import MISSING, Stage
from pyplay.language.templating.unknowns.value import (
    AFTER_APPLY,
    Unknown,
    UnknownUseError,
    find_causing_unknown,
    unknown_in,
)
from pyplay.language.variables.magic import may_be_injected
from pyplay.language.variables.store import LOCAL_FACTS
from pyplay.remote.module_utils.no_log import MASK
from pyplay.scheduler.graph.expressions import analyze_text
from pyplay.scheduler.graph.preview import loop_variables
from pyplay.scheduler.graph.variables import templates_in
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.language.variables.scope import VariableScope

IN_A_RUN = "(known only at run time)"
_ALL_VARIABLES = ("hostvars", "vars")


class NoLookups(Mapping[str, "Callable[..., Any]"]):
    """Takes the place of the lookups. Each returns an unknown value, and its name is added to `called`."""

    def __init__(self) -> None:
        self.called: list[str] = []

    def __getitem__(self, name: str) -> Callable[..., Any]:
        def refuse(*_terms: Any, **_options: Any) -> NoReturn:
            self.called.append(f"the lookup '{name}'")
            raise UnknownUseError(Unknown(self.called[-1]))

        return refuse

    def __iter__(self) -> Iterator[str]:
        return iter(())

    def __len__(self) -> int:
        return 0


@dataclass(frozen=True, slots=True, kw_only=True)
class Shared:
    """What all places of one explanation share. `assigned` holds what earlier tasks have set, last first."""

    overridden: Overridden
    lookups: NoLookups
    assigned: dict[str, list[Definition]]
    reveal: bool


class Place:
    """The variables of one task, or of a play, on one host. It is also the scope of their templates."""

    def __init__(self, shared: Shared, templar: Templar) -> None:
        self._shared, self._scope = shared, cast("VariableScope", templar.scope)
        self._templar = templar.with_scope(self)
        self._read: list[str] = []
        self._varies = False  # whether a template that was read uses `random`, `now()` or the like

    def definitions(self, name: str) -> list[Definition]:
        """Return all definitions of `name`, highest precedence first."""
        task = self._scope.task
        if task is not None and name in loop_variables(task):
            item = Unknown(f"the loop of '{task.label}'", defined=True)
            return [Definition(label="loop", rank=-1, origin=task.origin, written=item, value=item)]
        found = [*self._shared.assigned.get(name, ()), *written_definitions(self._scope, name, self._shared.overridden)]
        is_injected = self._scope.manager.inject_facts or name == LOCAL_FACTS
        is_fact = name.startswith("ansible_") and may_be_injected(name) and is_injected
        if (is_fact and not found) or (name == "ansible_facts" and not self._scope.get(name)):
            fact = Unknown(f"the fact {name}" if name != "ansible_facts" else "facts")
            return [Definition(label="facts", rank=RANKS["facts"], origin=None, written=fact, value=fact)]
        return sorted(found, key=lambda definition: definition.rank)

    def get(self, name: str, /) -> Any:
        """Return the unrendered value of `name`, or MISSING."""
        found = self.definitions(name)
        if not found:
            return MISSING
        first = found[0]
        if not first.certain:
            is_defined = any(definition.certain for definition in found)
            value = Unknown(f"{name}, which {first.label} may set", defined=is_defined)
        else:
            value = self._visible(first.value, first)
            for lower in found[1:] if self._scope.manager.merging else ():
                below = self._visible(lower.value, lower) if lower.certain else Unknown(f"{name} from {lower.label}")
                if is_map(value) and isinstance(below, Unknown):
                    value = below
                if not (is_map(value) and is_map(below)):
                    break
                value = merge(below, value)
        self._varies |= self._is_random(value)
        unknown = None if name in _ALL_VARIABLES else unknown_in(value)
        self._read.append(name if name in _ALL_VARIABLES else "" if unknown is None else unknown.reason)
        return value

    def _visible(self, raw: Any, definition: Definition) -> Any:
        return raw if self._shared.reveal else hidden(raw, definition.origin)

    def names(self) -> Iterable[str]:
        """Return the names of all variables."""
        return (*self._shared.assigned, *self._scope.names())

    def is_constant(self, _name: str, /) -> bool:
        """Return False, so that lists and dicts are rendered afresh."""
        return False

    def is_injected(self, _name: str, /) -> bool:
        """Return False: deprecations are for a run to report."""
        return False

    is_fact = is_injected

    def value(self, raw: Any, stage: Stage = Stage.KEYWORDS) -> Any:
        """Return `raw` rendered. What a run would have to compute, or would fail on, is an `Unknown`."""
        try:
            return self._resolve(raw, stage)
        except PyplayError as error:
            return find_causing_unknown(error) or Unknown("a template that fails")

    def _resolve(self, raw: Any, stage: Stage = Stage.KEYWORDS) -> Any:
        self._read.clear()
        self._varies = self._is_random(raw)
        value = self._templar.at(stage).resolve(raw if self._shared.reveal else hidden(raw, None))
        if self._varies:
            return Unknown("a random value or the current time", defined=True)
        # Through `hostvars`, a template reads vault values that `get` never sees.
        may_hold_secrets = "hostvars" in self._read and self._templar.environment.secrets
        return VAULTED if may_hold_secrets and not self._shared.reveal else value

    def _is_random(self, raw: Any) -> bool:
        jinja = self._templar.environment.jinja
        return any("seed" not in text and analyze_text(jinja, text).random for text in templates_in(raw))

    def holds(self, conditions: Sequence[Any]) -> bool | None:
        """Whether all `conditions` hold, or None if only a run can tell."""
        result: bool | None = True
        for condition in conditions:
            try:
                if not self._templar.condition(condition):
                    return None if "hostvars" in str(condition) else False
            except PyplayError:
                result = None
        return result

    def explain(self, name: str, path: str = "", parents: Sequence[str] = ()) -> dict[str, Any]:
        """Return the value of `name`, its definitions, and the same for the variables that it uses, as plain data.

        `path` selects a part of the value, as in `.users[0]`. `parents` are the variables that led to this one.
        """
        found = self.definitions(name)
        if not found:
            return {"name": name, "state": "undefined", "definitions": [], "uses": []}
        used = self._names_in(self._visible(found[0].written, found[0])) if name not in parents else ()
        return {
            "name": name,
            **self._outcome(name, path),
            "definitions": [self._described(definition, wins=definition is found[0]) for definition in found],
            "reason": why_first(found[0], found[1], self._scope) if len(found) > 1 else None,
            "uses": [self._use(other, (*parents, name)) for other in used if other not in (name, *found[0].items)],
        }

    def _use(self, name: str, parents: Sequence[str]) -> dict[str, Any]:
        if name in _ALL_VARIABLES:
            return {"name": name, "state": "known", "value": "…", "definitions": [], "uses": []}
        return self.explain(name, parents=parents)

    def _outcome(self, name: str, path: str) -> dict[str, Any]:
        called = self._shared.lookups.called
        called.clear()
        try:
            value = self._resolve(Trusted(f"{{{{ {name}{path} }}}}"))
        except PyplayError as error:
            value = find_causing_unknown(error)
            if isinstance(error, UndefinedError) and "hostvars" in self._read:
                value = Unknown("variables added to hostvars at run time")
            if value is None:
                return {"state": "error", "error": self._templar.environment.secrets.mask(str(error))}
        unknown = unknown_in(value)
        if unknown is None:
            return {"state": "known", "value": _plain(value, "")}
        causes = dict.fromkeys([*self._read, *called, unknown.reason])
        needs = [cause for cause in causes if cause not in ("", VAULTED.reason, *_ALL_VARIABLES)]
        if not needs:
            return {"state": "masked", "value": _plain(value, MASK)}
        return {"state": "unknown", "value": _plain(value, IN_A_RUN), "needs": needs}

    def _described(self, definition: Definition, *, wins: bool) -> dict[str, Any]:
        origin = definition.origin
        is_file = origin is not None and not origin.path.startswith("<")
        return {
            "kind": definition.label,
            "file": str(origin.path) if origin and is_file else None,
            "line": origin.line or None if origin and is_file else None,
            "value": _plain(self._visible(definition.written, definition), IN_A_RUN),
            "wins": wins,
            "certain": definition.certain,
        }

    def _names_in(self, raw: Any) -> list[str]:
        """Return the variables that the templates in `raw` name."""
        environment, names = self._templar.environment, dict[str, None]()
        for text in reversed(list(templates_in(raw))):
            try:
                parts = list(environment.jinja.parse(text).find_all(nodes.Name))
            except jinja2.TemplateSyntaxError:
                continue
            local = {"loop", "omit", *(part.name for part in parts if part.ctx != "load")}
            names |= dict.fromkeys(part.name for part in parts if part.name not in local)
        return [name for name in names if self.definitions(name) or environment.function(name) is missing]

    def with_value(self, definition: Definition) -> Definition:
        """Return `definition` with its templates rendered here, as `set_fact` does."""
        return replace(definition, value=self.value(self._visible(definition.written, definition)))


def _plain(value: Any, placeholder: str) -> Any:
    """Return `value` as data for JSON, with `placeholder` for what is unknown."""
    if isinstance(value, Unknown):
        return value.text.replace(AFTER_APPLY, placeholder)
    if isinstance(value, VaultText):
        return str.__str__(value.reveal())
    if isinstance(value, Mapping):
        return {str(key): _plain(item, placeholder) for key, item in cast("Mapping[Any, Any]", value).items()}
    if is_list(value) or isinstance(value, tuple):
        return [_plain(item, placeholder) for item in cast("Iterable[Any]", value)]
    if isinstance(value, SECRET_SCALARS):
        value = as_plain(value)
    if value is None or isinstance(value, int | float):
        return value
    return "(omit)" if value is OMIT else value.isoformat() if isinstance(value, dt.date) else str(value)
