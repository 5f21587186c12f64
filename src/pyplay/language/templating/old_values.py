"""The values that templates had in ansible-core 2.16. Only `compat = 2.16` loads this module.

A template gave text. Text that spelled a list, a mapping, `True` or `False` was then read back as that value, unless it
came straight from a filter such as `to_json`. Here that is parsing of data: the strings in the result are not trusted,
so they are never rendered. Lists and mappings skip the round trip.

With `n: 5`, the template `"[{{ n }}]"` thus gives the list `[5]`, and `"{{ n + 1 }}"` the text `"6"`.

The environment calls `OldValues` at three points:

    rewrite   before a template is compiled, for expressions that meant something else, such as `vars`
    adapt     around each filter and test, for their old answers to undefined values, `omit` and numbers in text
    join      at the end, to turn the output into a value

Where 2.16 failed and later releases did not, the later behaviour stays, so that their playbooks run too.
Source: the changelog of ansible-core 2.19; observed with ansible-core 2.16.
"""

import functools
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextvars import ContextVar
from typing import Any, cast

from jinja2 import nodes
from jinja2.visitor import NodeTransformer

from pyplay.base.source.text import SourceList, SourceMap, Trusted, Verbatim, origin_of
from pyplay.language.templating.atoms import Placeholder
from pyplay.language.templating.compiler.codegen import LOOKUP_FUNCTIONS
from pyplay.language.templating.context import VarsVariable
from pyplay.language.templating.lazy import LazyList, LazyMap
from pyplay.language.templating.literals import MAX_LENGTH, parse_literal
from pyplay.language.templating.memo import note_impure
from pyplay.language.templating.old_forms import SIGNS, TYPE_TESTS, other_value, spells_container
from pyplay.language.templating.omit import OMIT, OMIT_TEXT
from pyplay.language.templating.syntax import is_template
from pyplay.language.templating.undefined import MissingElse, Undefined, is_failed
from pyplay.language.templating.values import concat, finish, text_of
from pyplay.language.templating.vault_values import Undecryptable
lazy from pyplay.language.templating.rendering import RenderState
lazy from pyplay.language.templating.secrets import SecretTexts

_TEXT_FILTERS = frozenset({"string", "to_json", "to_nice_json", "to_yaml", "to_nice_yaml", "ppretty", "json"})
_TEXT_TESTS = frozenset({"string", "match", "search", "regex"})
_EXISTENCE = frozenset({"default", "d", "defined", "undefined"})
_WHOLE = "__whole__"  # the option by which `default` and its like get the variable that their argument is part of
_IS_SEARCHING = ContextVar("is_searching", default=False)
_ORDERINGS = {"gt": ">", "gteq": ">=", "lt": "<", "lteq": "<="}
_NUMERIC = frozenset({
    *_ORDERINGS.values(), "gt", "ge", "lt", "le", "abs", "divisibleby", "even", "log", "odd", "pow", "root", "round",
})  # fmt: skip
_NUMBER = re.compile(r"-?(?:0|[1-9][0-9]{0,30})(\.[0-9]{1,30})?")
_LITERAL = re.compile(r"[\[{]|(?:True|False)\Z")
_NATIVE_LITERAL = re.compile(r"[\[{(\d.+-]|(?:True|False|None)\s*\Z")


class OldValues:
    """The rules of 2.16 for one environment. `native` is the setting `jinja2_native`, which was off by default."""

    operators = frozenset({"+", "-", "*", "/", "//", "%", "**"})

    def __init__(self, secrets: SecretTexts, state: RenderState, *, native: bool) -> None:
        self._secrets = secrets
        self._state = state
        self.native = native
        self.text_of: Callable[[Any], str] = old_text
        self._literal = _NATIVE_LITERAL if native else _LITERAL  # how a text begins that may spell a value

    def join(self, parts: Iterable[Any]) -> Any:
        """Return the value of a template in a playbook or a variable, from its output `parts`."""
        return self.convert(concat(parts, self._part_text))

    def join_text(self, parts: Iterable[Any]) -> Any:
        """Return the text of a template file, or of a macro in it, from its output `parts`."""
        value = concat(parts, self._part_text)
        if isinstance(value, (str, Placeholder)):
            return value
        return self._part_text(value)

    def _part_text(self, value: Any) -> str:
        if value is OMIT:
            self.warn("omit is empty within text", "write '' in its place")
        return old_text(value)

    def warn(self, message: str, advice: str) -> None:
        """Warn that the current template may not give what it gave in 2.16."""
        note_impure()
        self._state.warn(other_value(message, advice, origin_of(self._state.template)))

    @staticmethod
    def note_braces() -> None:
        """Note that a template runs that may give another template. Compiled templates call this."""
        signs = SIGNS.get()
        if signs is not None:
            signs.has_braces = True

    @staticmethod
    def as_written(variables: Any) -> Any:
        """Return the `vars` of 2.16, given that of later releases. Compiled templates call this."""
        if type(variables) is VarsVariable:
            return _WrittenVars(variables.templar)
        return variables  # the user has a variable of their own with that name

    def as_output(self, variables: Any) -> Any:
        """Like `as_written`, where the text may become output. If 2.16 rendered that later, it is rendered now."""
        signs = SIGNS.get()
        if signs is not None and signs.is_stored:
            return variables
        return self.as_written(variables)

    def convert(self, value: Any) -> Any:
        """Return what a template that outputs `value` gives."""
        if isinstance(value, str):
            if type(value) is Verbatim or not self._literal.match(value):
                return value
            return self._parse(value)
        if type(value) is MissingElse or (value is None and not self.native):
            return ""
        if isinstance(value, (bool, list, Mapping, Undefined, Undecryptable, Placeholder)) or value is OMIT:
            return cast("Any", value)
        if isinstance(value, Iterable) and not isinstance(value, (tuple, bytes)):
            return list(cast("Iterable[Any]", value))  # such as the generator that `map` gives
        if self.native:
            return cast("Any", value)
        return old_text(value)  # a number, too

    def _parse(self, text: str) -> Any:
        if len(text) > MAX_LENGTH and spells_container(text):
            self.warn(f"text of more than {MAX_LENGTH:,} characters stays text", "add `| from_json` or `| string`")
        value = parse_literal(text, json=not self.native)
        if value is text or isinstance(value, str):
            return text
        self._secrets.derive((text,), value)  # if the text is secret, so are the parts of the value
        return value

    def verbatim(self, value: Any) -> Any:
        """Return `value` in a form that stays as it is when a template outputs it."""
        if isinstance(value, str) and self._literal.match(value):
            return Verbatim(value)
        return value

    def adapt(self, kind: str, name: str, call: Callable[..., Any]) -> Callable[..., Any]:
        """Return the filter or test `call` as it behaved in 2.16. `name` is spelled as in the template."""
        short_name = name.rpartition(".")[2]
        # The subject is the `x` of `x | int`. Jinja may pass its context or environment before it.
        subject_index = 1 if hasattr(call, "jinja_pass_arg") else 0

        @functools.wraps(call)
        def adapted(*given: Any, **options: Any) -> Any:
            args = list(given)
            subject: Any = args[subject_index] if len(args) > subject_index else ...
            [whole] = options.pop(_WHOLE, [None])  # in a list, so that a plan does not take it for an argument
            old_subject = _old_subject(kind, short_name, subject)
            if old_subject is not subject:
                args[subject_index] = old_subject
            if not _is_missing(old_subject):
                self._warn_if_partly_undefined(whole)
            answer = _answer_about_type(kind, short_name, subject)
            if answer is not None:
                return answer
            options = _old_options(short_name, options)
            result = call(*args, **options)
            if short_name in _NUMERIC and is_failed(result):
                numbers = self.numbers(*args)
                if numbers:  # later releases had numbers here, and their playbooks must run too
                    result = call(*numbers, **options)
            result = self._old_result(short_name, subject, result)
            if kind == "filter" and name in _TEXT_FILTERS:
                return self.verbatim(result)
            return result

        return adapted

    def _warn_if_partly_undefined(self, whole: object) -> None:
        """In 2.16, `a.b is defined` was false if `a.c` used an undefined variable. Here it is true."""
        undefined = _undefined_beside(whole)
        if undefined is not None:
            message = f"a part of a variable is defined although another part is not ({undefined.message})"
            self.warn(message, "define that value, or give it a default")

    def _old_result(self, name: str, subject: Any, result: Any) -> Any:
        """Return what the filter or test `name` gave for `subject` in 2.16, if it gives `result` today."""
        if name == "list" and _is_missing(result) and isinstance(subject, list):
            return [*cast("list[Any]", subject)]  # it may hold undefined items, until they are used
        if name == "type_debug" and isinstance(subject, str):
            self.warn("type_debug gives 'str' also for text from a host, lookup or vault", "test with `is string`")
        if subject is OMIT and isinstance(result, str) and result == OMIT_TEXT:
            return OMIT
        return result

    @staticmethod
    def rewrite(tree: nodes.Template, *, is_file: bool) -> nodes.Template:
        """Return `tree` with the expressions replaced that need other code under these rules."""
        _Rewriter().visit(tree)
        if not is_file and any(map(is_template, _constants(tree))):  # a file's output was never rendered again
            note = nodes.Call(nodes.EnvironmentAttribute("owner.old.note_braces"), [], [], None, None)
            tree.body.insert(0, nodes.ExprStmt(note).set_lineno(1))
        tree.set_environment(cast("Any", tree.environment))
        return tree

    @staticmethod
    def numbers(*operands: Any) -> list[Any] | None:
        """Return `operands` with the numbers that later releases would have in place of text, or None if none does."""
        converted = [*map(_as_number, operands)]
        if all(new is old for new, old in zip(converted, operands, strict=True)):
            return None
        return converted


def _old_options(name: str, options: dict[str, Any]) -> dict[str, Any]:
    """Return the options with which the filter `name` leaves vaulted values encrypted where 2.16 did."""
    if name in ("to_yaml", "to_nice_yaml"):
        return {"vault_behavior": "keep_encrypted", **options}
    if name in ("to_json", "to_nice_json") and options.get("vault_to_text") is False:
        return {"profile": "inventory_legacy", **options}
    return options


def _old_subject(kind: str, name: str, subject: Any) -> Any:
    """Return what the filter or test `name` got in 2.16 in place of `subject`."""
    if name in _EXISTENCE:
        undefined = _undefined_member(subject)
        if undefined is not None:
            return undefined
    if subject is OMIT and (kind == "filter" or name in _TEXT_TESTS):
        return OMIT_TEXT  # `omit` was a text like any other
    return subject


def _answer_about_type(kind: str, name: str, subject: Any) -> str | bool | None:
    """Return what 2.16 said about the type of `subject`, if that is not what the filter or test `name` says today."""
    if name == "type_debug" and type(subject) is Trusted:
        return "AnsibleUnicode"
    if name == "type_debug" and _is_missing(subject):
        return "AnsibleUndefined"
    if kind == "test" and name in TYPE_TESTS and _is_missing(subject):
        return False
    return None


class _WrittenVars(VarsVariable):
    """The `vars` of 2.16, in which templates are not rendered."""

    def __getitem__(self, name: str) -> Any:
        raw = self.templar.scope.get(name)
        if type(raw) in (Trusted, SourceMap, SourceList) and name in self:  # the user has written it
            return self._written(raw)
        return super().__getitem__(name)

    def _written(self, raw: Any) -> Any:
        if type(raw) is SourceMap:
            return LazyMap(self._written, raw)
        if type(raw) is SourceList:
            return LazyList(self._written, raw)
        if type(raw) is Trusted and is_template(raw):
            return str.__str__(raw)  # plain text, which nothing renders later
        return self.templar.render(raw)


def _constants(tree: nodes.Template) -> Iterator[Any]:
    """Yield the constants in a template, and the text between its tags."""
    yield from (node.value for node in tree.find_all(nodes.Const))
    yield from (node.data for node in tree.find_all(nodes.TemplateData))


class _Rewriter(NodeTransformer):
    """Changes the syntax tree of a template. Jinja calls each `visit_` method for the nodes of that class."""

    _vars_through: str | None = "as_output"  # the method of `OldValues` that gives `vars` its meaning here

    def _visit_children(self, node: nodes.Node, vars_through: str | None) -> None:
        outer = self._vars_through
        self._vars_through = vars_through
        self.generic_visit(node)
        self._vars_through = outer

    def visit_Call(self, node: nodes.Call) -> nodes.Node:  # noqa: N802  # Jinja's name
        """Leave `vars` alone in the terms of a lookup, which 2.16 rendered again."""
        is_lookup = isinstance(node.node, nodes.Name) and node.node.name in LOOKUP_FUNCTIONS
        self._visit_children(node, None if is_lookup else self._vars_through)
        return node

    def visit_Name(self, node: nodes.Name) -> nodes.Node:  # noqa: N802  # Jinja's name
        """Give `vars` its old meaning."""
        if node.name != "vars" or node.ctx != "load" or self._vars_through is None:
            return node
        function = nodes.EnvironmentAttribute(f"owner.old.{self._vars_through}")
        return nodes.Call(function, [node], [], None, None).set_lineno(node.lineno)

    def visit_Filter(self, node: nodes.Filter | nodes.Test) -> nodes.Node:  # noqa: N802  # Jinja's name
        """Pass `a` to the filter in `a.b | default(c)`, and likewise to tests of existence."""
        only_measures = isinstance(node, nodes.Test) or node.name in ("length", "count")
        self._visit_children(node, "as_written" if only_measures else self._vars_through)
        whole = node.node
        while isinstance(whole, nodes.Getattr | nodes.Getitem):
            whole = whole.node
        asks_for_existence = node.name.rpartition(".")[2] in _EXISTENCE
        if asks_for_existence and whole is not node.node and isinstance(whole, nodes.Name):
            cast("Any", node.kwargs).append(nodes.Keyword(_WHOLE, nodes.List([nodes.Name(whole.name, "load")])))
        return node

    visit_Test = visit_Filter  # noqa: N815  # Jinja's name

    def visit_Compare(self, node: nodes.Compare) -> nodes.Node:  # noqa: N802  # Jinja's name
        """Write `a > b` as a test, so that `adapt` applies to it."""
        self.generic_visit(node)
        if len(node.ops) != 1 or node.ops[0].op not in _ORDERINGS:
            return node
        [right] = node.ops
        return nodes.Test(node.expr, _ORDERINGS[right.op], [right.expr], [], None, None, lineno=node.lineno)

    def visit_Getattr(self, node: nodes.Getattr) -> nodes.Node:  # noqa: N802  # Jinja's name
        """Write `a.__class__.__name__`, which the sandbox refuses, as `a | type_debug`."""
        self.generic_visit(node)
        inner = node.node
        if node.attr == "__name__" and isinstance(inner, nodes.Getattr) and inner.attr == "__class__":
            return nodes.Filter(inner.node, "type_debug", [], [], None, None, lineno=node.lineno)
        return node


def _as_number(value: Any) -> Any:
    """Return the number that the text `value` spells, or else `value`."""
    match = _NUMBER.fullmatch(value) if isinstance(value, str) else None
    if match is None:
        return value
    has_fraction = match[1] is not None
    return float(value) if has_fraction else int(value)


def old_text(value: Any) -> str:
    """Return the text of one output part. Unlike in `text_of`, tuples keep their parentheses. Raises UndefinedUse."""
    if isinstance(value, bytes):
        return value.decode("utf-8", "surrogateescape")
    if _has_members(value):
        return str(_with_tuples(value))
    return text_of(value)


def _has_members(value: object) -> bool:
    return isinstance(value, Iterable) and not isinstance(value, (str, bytes, Undefined, Undecryptable, Placeholder))


def _with_tuples(value: Any) -> Any:
    """Return `value` as plain data without omitted members. Tuples stay tuples."""
    if not _has_members(value):
        return finish(value)
    if isinstance(value, Mapping):
        pairs = cast("Mapping[Any, Any]", value).items()
        return {key: _with_tuples(member) for key, member in pairs if member is not OMIT}
    members = [_with_tuples(member) for member in value if member is not OMIT]
    return tuple(members) if isinstance(value, tuple) else members


def _is_missing(value: object) -> bool:
    """Whether `value` is an undefined variable, rather than the result of a filter that has failed."""
    return type(value) is Undefined and not is_failed(value)


def _undefined_beside(whole: object) -> Undefined | None:
    """Return an undefined value inside `whole`, if that is a list or mapping that the user wrote.

    A host's data holds no templates, and may be large. No search starts within another, since the values of a mapping
    may refer to each other.
    """
    if _IS_SEARCHING.get() or not isinstance(whole, LazyMap | LazyList):
        return None
    token = _IS_SEARCHING.set(True)
    try:
        # The first key or item tells who has written the whole: the user's texts are `Trusted`.
        first: object = whole
        while isinstance(first, LazyMap | LazyList):
            first = next(iter(first), None)
        if type(first) is not Trusted:
            return None
        return _undefined_member(whole)
    finally:
        _IS_SEARCHING.reset(token)


def _undefined_member(value: Any) -> Undefined | None:
    """Return an undefined value inside the variable `value`. In 2.16, that made the whole variable undefined."""
    if not isinstance(value, (LazyMap, LazyList)):
        return value if _is_missing(value) else None
    members = value.values() if isinstance(value, LazyMap) else value
    for member in members:
        undefined = _undefined_member(member)
        if undefined is not None:
            return undefined
    return None
