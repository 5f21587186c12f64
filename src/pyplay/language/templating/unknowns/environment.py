"""The template environment of a plan, in which using an unknown value gives another unknown instead of an error.

An *unknown* is a value that is known only after apply, such as a registered result; see `value.Unknown`.

Only the smallest enclosing expression becomes unknown: in `[1, x + 1]`, the first item stays known. `and` and `or` use
three-valued logic, so `unknown or true` is true. If `{% if %}` or `{% for %}` depends on an unknown, its output is
unknown. So is all the text after it, unless the block has no other effect (see `has_only_output`).
"""

import functools
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import partial
from typing import Any

from jinja2 import nodes
from jinja2.compiler import Frame
from jinja2.runtime import Macro
from jinja2.utils import Namespace

from pyplay.language.templating.compiler.calls import CallTable
from pyplay.language.templating.compiler.codegen import NativeCodeGenerator
from pyplay.language.templating.environment import Compiled, JinjaEnvironment, TemplateEnvironment
from pyplay.language.templating.rendering import Renderer
from pyplay.language.templating.undefined import Undefined, is_failed
from pyplay.language.templating.unknowns.value import AFTER_APPLY, Unknown, UnknownUseError, unknown_in
from pyplay.language.templating.values import text_of

_OPERATORS = (nodes.BinExpr, nodes.UnaryExpr, nodes.Compare, nodes.Concat, nodes.CondExpr, nodes.Getitem, nodes.Dict)
_MUTATORS = frozenset({
    "add", "append", "clear", "extend", "insert", "pop", "remove", "setdefault", "sort", "update",
    "__delitem__", "__iadd__", "__setitem__",
})  # fmt: skip
"""Methods that change their container. If such a call depends on an unknown, the rest of the output is unknown."""
# keys that the result lacks if its task is certain to run
_NEVER_IN_RESULTS = ("skipped", "unreachable", "skip_reason")
_CHOOSING_FILTERS = frozenset({"default", "d", "ternary"})
"""Filters that return one of their extra arguments without inspecting it, so those arguments may be unknown."""

_EXISTENCE_CHECKS = frozenset({"default", "d", "defined", "undefined", "mandatory"})
_RESULT_TESTS = frozenset({
    "changed", "change", "failed", "failure", "succeeded", "success", "successful", "skipped", "skip", "reachable",
    "unreachable", "mapping", "none", "string",
})  # fmt: skip
"""Tests that can be evaluated from the known keys of an otherwise unknown task result."""

_SAFE_WITH_UNKNOWN_MEMBERS = frozenset({
    "batch", "combine", "count", "dict2items", "extract", "first", "items", "iterable", "last", "length", "list", "map",
    "product", "reject", "rejectattr", "reverse", "select", "selectattr", "sequence", "zip", "zip_longest",
    *_CHOOSING_FILTERS, *_EXISTENCE_CHECKS, *_RESULT_TESTS,
})  # fmt: skip
"""Functions whose result is valid even if a list or mapping among their arguments has unknown items.

These functions either pass items through, or raise when they use an unknown one. Any other function might check an
item's type, and so return a wrong result without raising.
"""


_MAX_SKIPPABLE_DEPTH = 3  # Python allows only 20 nested loops and `try` statements
_STATEMENTS = (nodes.If, nodes.For, nodes.Output)
_READING_CALLS = frozenset({
    "count", "endswith", "find", "format", "get", "index", "items", "join", "keys", "lower", "lstrip", "range",
    "replace", "rsplit", "rstrip", "split", "splitlines", "startswith", "strip", "title", "upper", "values",
})  # fmt: skip
# An apply replays random values in their order, so a skipped one would shift those after it.
_RANDOM_FILTERS = frozenset({"password_hash", "random", "shuffle", "vault"})


class FileText(Unknown):
    """The partly known output of a whole template file."""

    __slots__ = ()


class _SkippedBlock(Unknown):
    """The output of an `{% if %}` or `{% for %}` that depends on an unknown."""

    __slots__ = ()


class _CodeGenerator(NativeCodeGenerator):
    _skippable_depth = 0

    def visit(self, node: nodes.Node, *args: Any, **kwargs: Any) -> Any:
        """Write a node. An operator is wrapped in `attempt`, so that an unknown operand gives an unknown result."""
        if isinstance(node, (nodes.If, nodes.For)) and args[0].buffer is None and has_only_output(node):
            return self._write_skippable(node, *args)
        if not isinstance(node, _OPERATORS) or _mutates(node):
            return super().visit(node, *args, **kwargs)
        self.write("environment.attempt(lambda: ")
        if isinstance(node, (nodes.And, nodes.Or)):
            self._write_logic(node, *args)
        else:
            super().visit(node, *args, **kwargs)
        return self.write(")")

    def _write_skippable(self, node: nodes.If | nodes.For, frame: Frame) -> None:
        """Write a block that yields an unknown for the rest of its output, if it uses one."""
        if self._skippable_depth >= _MAX_SKIPPABLE_DEPTH:
            super().visit(node, frame)
            return
        self._skippable_depth += 1
        self.writeline("try:", node)
        self.indent()
        super().visit(node, frame)
        self.outdent()
        self.writeline("except environment.unknown_use as use:")
        self.indent()
        self.writeline(f"yield environment.skipped_block(use, {ends_with_newline(node)})")
        self.outdent()
        self._skippable_depth -= 1

    def visit_Compare(self, node: nodes.Compare, frame: Frame) -> None:  # noqa: N802  # Jinja's name
        """Write a comparison."""
        self.write("(environment.require_known(")
        self.visit(node.expr, frame)
        self.write(")")
        for operand in node.ops:
            self.visit(operand, frame)
        self.write(")")

    def _write_logic(self, node: nodes.And | nodes.Or, frame: Frame) -> None:
        self.write("environment.logic(")
        self.visit(node.left, frame)
        self.write(", lambda: ")
        self.visit(node.right, frame)
        self.write(f", decisive={isinstance(node, nodes.Or)})")


def _mutates(node: nodes.Node) -> bool:
    methods = (call.node for call in node.find_all(nodes.Call))
    return any(isinstance(method, nodes.Getattr) and method.attr in _MUTATORS for method in methods)


class UnknownAwareTable(CallTable):
    """A table of filters or tests that accept unknown arguments.

    The result is unknown, too, unless the known parts of the arguments are enough to compute it.
    """

    needs_whole_arguments = True  # to find the unknowns in them

    def __missing__(self, name: str) -> Callable[..., Any]:
        function = self[name] = _propagate_unknowns(name.rpartition(".")[2], super().__missing__(name))
        return function


class _JinjaEnvironment(JinjaEnvironment):
    code_generator_class = _CodeGenerator
    table_class = UnknownAwareTable
    unknown_use = UnknownUseError

    def skipped_block(self, use: UnknownUseError, ends_line: bool) -> Unknown:  # noqa: FBT001  # generated code calls it
        """Return the output of a block that has used an unknown."""
        text = AFTER_APPLY + self.newline_sequence * ends_line
        return _SkippedBlock(use.unknown.reason, use.unknown.decided_by, text=text)

    @staticmethod
    def attempt(expression: Callable[[], Any]) -> Any:
        """Return the value of `expression`, or an unknown if it uses one."""
        try:
            return expression()
        except UnknownUseError as use:
            return use.unknown.derived()

    @staticmethod
    def require_known(value: Any) -> Any:
        """Return `value`, or raise UnknownUseError if it is unknown.

        Comparisons need this explicit check, because `unknown in "text"` calls no method of the unknown.
        """
        return value.refuse() if isinstance(value, Unknown) else value

    @staticmethod
    def logic(left: Any, right: Callable[[], Any], *, decisive: bool) -> Any:
        """Evaluate `left or right()` if `decisive` is True, and `left and right()` if it is False.

        `decisive` is the value that decides the result by itself. So if `left` is unknown but `right()` returns that
        value, the result is still known.
        """
        if not isinstance(left, Unknown):
            return left if bool(left) is decisive else right()
        try:
            return decisive if right() is decisive else left.derived()
        except Exception:  # noqa: BLE001  # in a real run, the left side may short-circuit
            return left.derived()

    def getattr(self, obj: Any, attribute: str) -> Any:
        """Return `obj.attribute`."""
        return self.getitem(obj, attribute) if isinstance(obj, Unknown) else super().getattr(obj, attribute)

    def getitem(self, obj: Any, argument: Any) -> Any:
        """Return `obj[argument]`."""
        if isinstance(argument, Unknown):
            return argument.derived()
        if not isinstance(obj, Unknown):
            return super().getitem(obj, argument)
        if obj.members is not None and argument in _NEVER_IN_RESULTS and argument not in obj.members:
            return Undefined(obj={}, name=argument)
        return obj[argument]

    def call(self, context: Any, obj: Any, /, *args: Any, **kwargs: Any) -> Any:
        """Call a function or method. If an argument is unknown, return an unknown without making the call.

        Macros, `namespace`, `dict` and the methods of lists and dicts are called anyway, since they can hold unknowns.
        """
        if _is_container_method(obj) and obj.__name__ in _MUTATORS:
            return super().call(context, obj, *args, **kwargs)
        if isinstance(obj, Macro) or obj is Namespace or obj is dict or _is_container_method(obj):
            return attempt_call(partial(super().call, context, obj), args, kwargs)
        options = [value for name, value in kwargs.items() if name not in ("_loop_vars", "_block_vars")]  # from Jinja
        unknown = unknown_in((obj, args, options))
        return attempt_call(partial(super().call, context, obj), args, kwargs) if unknown is None else unknown.derived()


def _is_container_method(function: Any) -> bool:
    return isinstance(getattr(function, "__self__", None), (list, dict))


class _Compiled(Compiled):
    __slots__ = ()

    def parts(self, templar: Renderer) -> Iterator[Any]:
        """Render the template.

        If any output part is unknown, join all parts into one unknown that shows the known text.
        """
        parts: list[Any] = []
        try:
            parts.extend(super().parts(templar))
        except UnknownUseError as use:
            parts.append(use.unknown.derived())
        except Exception:
            # Leave an error after a skipped block to the apply, like any error inside that block.
            skipped = next((part for part in parts if isinstance(part, _SkippedBlock)), None)
            if skipped is None:
                raise
            parts.append(skipped.derived())
        if {str}.issuperset(map(type, parts)):
            return iter(parts)
        parts = [part for part in parts if part is not None] or parts
        if len(parts) < 2 or parts[0] is None:
            return iter(parts)
        old = templar.environment.old
        texts = [_text(part, text_of if old is None else old.text_of) for part in parts]
        unknown = first_unknown(texts)
        if unknown is None:
            return iter(texts)
        partial_text = "".join(text.text if isinstance(text, Unknown) else text for text in texts)
        kind = FileText if getattr(self.template.environment, "checks_output", False) else Unknown
        return iter([kind(unknown.reason, unknown.decided_by, defined=True, text=partial_text)])


def _text(part: Any, text_of: Callable[[Any], str]) -> str | Unknown:
    try:
        return part if isinstance(part, Unknown) else text_of(part)
    except UnknownUseError as use:
        return use.unknown.derived()


class PlanEnvironment(TemplateEnvironment):
    """The template environment of a plan; there is one per process."""

    jinja_class = _JinjaEnvironment
    compiled_class = _Compiled
    may_write = False


def _propagate_unknowns(name: str, function: Callable[..., Any]) -> Callable[..., Any]:
    @functools.wraps(function)
    def call(*args: Any, **options: Any) -> Any:
        subject = args[0] if args else None
        if isinstance(subject, Unknown) and subject.members is not None and name in _RESULT_TESTS:
            return attempt_call(function, (dict(subject.members), *args[1:]), options)
        if isinstance(subject, Unknown) and subject.defined and name in _EXISTENCE_CHECKS:
            return attempt_call(function, args, options)
        unknown = first_unknown((subject,) if name in _CHOOSING_FILTERS else (*args, *options.values()))
        if unknown is not None:
            return unknown.derived()
        # Call first, because the call renders the items of lazy containers, which may turn out to be unknown.
        result = attempt_call(function, args, options)
        if name not in _SAFE_WITH_UNKNOWN_MEMBERS or (name == "combine" and options):
            unknown = unknown_in((args, options))
        return result if unknown is None else unknown.derived()

    return call


def first_unknown(values: Iterable[Any]) -> Unknown | None:
    """Return the first of `values` that is an `Unknown`, or None. Containers are not searched."""
    return next((value for value in values if isinstance(value, Unknown)), None)


def attempt_call(function: Callable[..., Any], args: Sequence[Any], options: Mapping[str, Any]) -> Any:
    """Call `function` and return its result. If it fails and an argument contains an unknown, return an unknown."""
    try:
        result = function(*args, **options)
    except UnknownUseError as use:
        return use.unknown.derived()
    except Exception:
        unknown = unknown_in((args, options))
        if unknown is None:
            raise
        return unknown.derived()
    unknown = unknown_in((args, options)) if is_failed(result) else None
    return result if unknown is None else unknown.derived()


def has_only_output(block: nodes.If | nodes.For) -> bool:
    """Whether `block` sets no variable for later text, and calls nothing that may change a value."""
    return all(_is_safe(node, in_loop=isinstance(block, nodes.For)) for node in block.find_all(nodes.Node))


def _is_safe(node: nodes.Node, *, in_loop: bool) -> bool:
    if isinstance(node, nodes.Assign):  # a loop has its own scope, except for the attributes of a namespace
        return in_loop and not isinstance(node.target, nodes.NSRef)
    if isinstance(node, nodes.Stmt):
        return isinstance(node, _STATEMENTS)
    if isinstance(node, nodes.Call):
        function = node.node
        if isinstance(function, nodes.Getattr):
            return function.attr in _READING_CALLS
        return isinstance(function, nodes.Name) and function.name in _READING_CALLS
    return not (isinstance(node, nodes.Filter) and node.name.rpartition(".")[2] in _RANDOM_FILTERS)


def ends_with_newline(block: nodes.If | nodes.For) -> bool:
    """Whether the body of `block` ends with a line ending, apart from the indentation of its closing tag."""
    texts = [each.data for statement in block.body for each in statement.find_all(nodes.TemplateData)]
    return bool(texts) and texts[-1].rstrip(" \t").endswith("\n")
