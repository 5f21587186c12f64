"""Add to a list or mapping that a loop builds up, without working through the members that it already has.

A template such as `{{ names + [item] }}` or `{{ ports | combine({item.name: item.port}) }}` renders and copies every
member, so a loop over it would take quadratic time and memory. But if the variable holds the template's own previous
result, its members are finished, and rendering them again would change nothing. Then only the addition is rendered, and
the new result shares the old members.
"""

import re
from functools import lru_cache
from typing import Any, cast

from jinja2 import TemplateSyntaxError, nodes

from pyplay.base.source.text import Trusted
from pyplay.language.templating.lazy import RAW_MAP
from pyplay.language.templating.marks import is_builtin_function
lazy from pyplay.language.templating.environment import Compiled, PathTemplate, TemplateEnvironment
lazy from pyplay.language.templating.rendering import Renderer
lazy from pyplay.language.templating.scope import Scope
lazy from pyplay.language.templating.templar import Templar

_START = (
    r"(?s)\s*\{\{\s*(?P<open>\(\s*)?(?P<name>\w+)"
    r"(?:\s*\|\s*(?P<default>default|d)\(\s*(?:\[\s*\]|\{\s*\})\s*(?:,\s*[Tt]rue\s*)?\))?(?(open)\s*\))\s*"
)
_SUM = _START + r"\+(?P<addition>.+)\}\}\n?"
_COMBINATION = (
    _START + r"\|\s*(?P<filter>(?:ansible\.builtin\.)?combine)\((?P<addition>.+?)"
    r"(?:,\s*recursive\s*=\s*(?P<recursive>[Tt]rue|[Ff]alse)\s*)?\)\s*\}\}\n?"
)
_MAX_RESULTS = 256  # of one template; each host that is in the loop has one


class Accumulation:
    """A template that adds to the variable `name`. `addition` is a template for what it adds.

    `combine` is the name of the filter that adds to a mapping, or None if the template adds to a list.
    """

    def __init__(self, name: str, addition: str, combine: str | None, options: dict[str, bool]) -> None:
        self._name, self._addition, self._combine, self._options = name, addition, combine, options
        self._kind = list if combine is None else dict
        self._results: dict[int, Any] = {}  # by id

    def applies_to(self, scope: Scope) -> bool:
        """Whether the variable holds a list or mapping. The same template may also add numbers or strings."""
        return type(scope.get(self._name)) is self._kind

    def resolve(self, template: str, templar: Templar) -> Any:
        """Return what `templar.resolve(template)` would. `template` is this template's text, with its origin."""
        earlier = self._results.pop(id(templar.scope.get(self._name)), None)
        secrets = templar.environment.secrets
        if earlier is None or (secrets and secrets.has_split_secret((earlier,))):
            value = templar.resolve(template)
        elif self._combine is None:
            value = self._extended(earlier, template, templar)
        else:
            value = self._combined(earlier, self._combine, template, templar)
        if value.__class__ is self._kind:
            if len(self._results) >= _MAX_RESULTS:
                self._results.clear()
            self._results[id(value)] = value
        return value

    def _extended(self, earlier: list[Any], template: str, templar: Templar) -> Any:
        added = templar.resolve_with(self._compiled(templar).run, template)
        if added.__class__ is not list:
            return added  # unknown to a plan
        extended, secrets = earlier + added, templar.environment.secrets
        if secrets and secrets.has_split_secret((added,)):
            secrets.derive((earlier, added), extended)
        return extended

    def _combined(self, earlier: dict[Any, Any], combine: str, template: str, templar: Templar) -> Any:
        affected: dict[Any, Any] = {}

        def render(_: Renderer) -> Any:
            term = self._compiled(templar).run(templar)
            keys = RAW_MAP.keys(cast("Any", term)) if isinstance(term, dict) else earlier
            affected.update((key, earlier[key]) for key in keys if key in earlier)
            return _filters(templar.environment)[combine](templar.render(affected), term, **self._options)

        added = templar.resolve_with(render, template)
        if added.__class__ is not dict:
            return added  # unknown to a plan
        combined = earlier | added
        for key in affected.keys() - added.keys():  # its new value is `omit`
            del combined[key]
        return combined

    def _compiled(self, templar: Templar) -> Compiled | PathTemplate:
        return templar.environment.compile_text(self._addition)  # it cannot fail, since the whole template has run


def accumulation_of(name: str, raw: Any, environment: TemplateEnvironment) -> Accumulation | None:
    """Return the accumulation that `raw`, the new value of the variable `name`, is. Return None if it is none."""
    if raw.__class__ is not Trusted or name not in raw or "_yaml" in raw:  # YAML anchors depend on the whole template
        return None
    return _parse(str.__str__(name), str.__str__(raw), environment)


@lru_cache(maxsize=256)
def _parse(name: str, text: str, environment: TemplateEnvironment) -> Accumulation | None:
    match = re.fullmatch(_COMBINATION, text) or re.fullmatch(_SUM, text)
    if match is None or match["name"] != name:
        return None
    parts, filters = match.groupdict(), _filters(environment)
    combine, recursive = parts.get("filter"), parts.get("recursive")
    if not all(is_builtin_function(filters[each]) for each in (combine, parts["default"]) if each):
        return None
    addition = "{{ (" + match["addition"] + ") }}" if combine else "{{ [] +" + match["addition"] + "}}"
    try:
        whole, added = _expression(text, environment), _expression(addition, environment)
    except TemplateSyntaxError:
        return None
    if combine:  # the patterns know nothing of precedence or quotes, so the syntax trees decide
        if not (isinstance(whole, nodes.Filter) and whole.args == [added]):
            return None
        return Accumulation(name, addition, combine, {"recursive": recursive.lower() == "true"} if recursive else {})
    while isinstance(added, nodes.Add):
        added = added.left
    return Accumulation(name, addition, None, {}) if whole and added == nodes.List([]) else None


def _filters(environment: TemplateEnvironment) -> Any:
    return cast("Any", environment.jinja).filters


def _expression(text: str, environment: TemplateEnvironment) -> nodes.Expr | None:
    """Return the expression that is all of the template `text`, if there is one. Raises TemplateSyntaxError."""
    match environment.jinja.parse(text.removesuffix("\n")).body:
        case [nodes.Output(nodes=[expression])]:
            return expression
        case _:
            return None
