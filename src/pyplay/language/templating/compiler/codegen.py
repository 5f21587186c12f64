"""Jinja's compiler, changed to return native values and to render templates inside string constants.

A template that is a single expression returns its value, not a string. Constant expressions are not evaluated at
compile time, because a filter that makes a random password would then always return the same one.
"""

from collections.abc import Iterable
from typing import Any, cast

from jinja2 import nodes
from jinja2.compiler import CodeGenerator, Frame, has_safe_repr

from pyplay.language.templating.syntax import has_template
from pyplay.language.templating.values import concat

LOOKUP_FUNCTIONS = frozenset({"lookup", "query", "q"})
_LOADERS = (nodes.Include, nodes.Import, nodes.FromImport, nodes.Extends)
EMBEDDED = "__render_constant__"
"""The name of the global function that renders a template inside a string constant. See `embed`."""
SELF = "<self>"
"""The name of the variable that holds the value of `self` in the conditions of a task's `lifecycle` keyword.

Everywhere else this variable is unset, and `self` refers to the template, as usual in Jinja.
"""


class NativeCodeGenerator(CodeGenerator):
    """Generates code that returns native values."""

    def visit_Name(self, node: nodes.Name, frame: Frame) -> None:  # noqa: N802  # Jinja's name
        """Write a variable's name. See `SELF`."""
        if node.name == "self" and node.ctx == "load":
            self.write(f"context.get({SELF!r}, {frame.symbols.ref(node.name)})")
        else:
            super().visit_Name(node, frame)

    @staticmethod
    def _default_finalize(value: Any) -> Any:
        return value

    def _output_const_repr(self, group: Iterable[Any]) -> str:
        return repr(concat(group))

    def _output_child_to_const(self, node: nodes.Expr, frame: Frame, finalize: Any) -> Any:
        del finalize
        if not isinstance(node, (nodes.TemplateData, nodes.Const)):
            raise nodes.Impossible
        const = node.as_const(frame.eval_ctx)
        if not has_safe_repr(const):
            raise nodes.Impossible
        return const

    def _output_child_pre(self, node: nodes.Expr, frame: Frame, finalize: Any) -> None:  # noqa: ARG002  # Jinja's
        """Write the code before an output value. In template files, this opens a call of `require_defined`."""
        if getattr(self.environment, "checks_output", False):
            self.write("environment.require_defined(")

    def _output_child_post(self, node: nodes.Expr, frame: Frame, finalize: Any) -> None:  # noqa: ARG002  # Jinja's
        """Close the call that `_output_child_pre` opened."""
        if getattr(self.environment, "checks_output", False):
            self.write(")")

    def visit_Getitem(self, node: nodes.Getitem, frame: Frame) -> None:  # noqa: N802  # Jinja's name
        """Write a subscript. A slice calls `environment.getslice`, so that a slice of a secret is masked, too."""
        if not isinstance(node.arg, nodes.Slice):
            super().visit_Getitem(node, frame)
            return
        self.write("environment.getslice(")
        self.visit(node.node, frame)
        for bound in (node.arg.start, node.arg.stop, node.arg.step):
            self.write(", ")
            if bound is None:
                self.write("None")
            else:
                self.visit(bound, frame)
        self.write(")")

    def visit_For(self, node: nodes.For, frame: Frame) -> None:  # noqa: N802  # Jinja's name
        """Write a loop, whose items pass through `environment.looped`."""
        items = node.iter
        node.iter = nodes.Call(nodes.EnvironmentAttribute("looped"), [items], [], None, None, lineno=items.lineno)
        super().visit_For(node, frame)
        node.iter = items

    def visit_Call(self, node: nodes.Call, frame: Frame, forward_caller: bool = False) -> None:  # noqa: FBT001, FBT002, N802  # Jinja's
        """Write a call. That of `looped` is our own, and so bypasses the sandbox."""
        if not (isinstance(node.node, nodes.EnvironmentAttribute) and node.node.name == "looped"):
            super().visit_Call(node, frame, forward_caller=forward_caller)
            return
        self.write("environment.looped(")
        self.visit(node.args[0], frame)
        self.write(")")

    def visit_CondExpr(self, node: nodes.CondExpr, frame: Frame) -> None:  # noqa: N802  # Jinja's name
        """Write `a if b else c`. A missing `else` gives `MissingElse`, our version of Jinja's lenient undefined."""
        frame = frame.soft()
        self.write("(")
        self.visit(node.expr1, frame)
        self.write(" if ")
        self.visit(node.test, frame)
        self.write(" else ")
        if node.expr2 is not None:
            self.visit(node.expr2, frame)
        else:
            self.write("environment.missing_else()")
        self.write(")")


def _has_only_output(node: nodes.Template) -> bool:
    """Whether a template consists only of text and `{{ }}` expressions, without statements."""
    return bool(node.body) and all(isinstance(part, nodes.Output) and part.nodes for part in node.body)


def may_load(tree: nodes.Template) -> bool:
    """Whether a template contains `include`, `import` or `extends`."""
    return not _has_only_output(tree) and next(tree.find_all(_LOADERS), None) is not None


def embed(tree: nodes.Template, text: str, *, everywhere: bool) -> nodes.Template:
    """Rewrite `tree`, parsed from `text`, so that string constants that contain templates are rendered.

    An example is `lookup('file', '{{ dir }}/motd')`. As in ansible-core, this normally applies only to the arguments of
    lookups. In conditions it applies to all constants, so callers pass `everywhere=True` for them.
    """
    if not everywhere and "lookup" not in text and "q" not in text:  # "q" also matches "query"
        return tree
    if "{{" not in text and "{%" not in text and "\\" not in text:  # `{` may be written as an escape
        return tree
    roots: Iterable[nodes.Node] = [tree] if everywhere else _lookup_calls(tree)
    for root in roots:
        _replace_constants(root)
    return tree


def _lookup_calls(tree: nodes.Node) -> list[nodes.Node]:
    return [
        call
        for call in tree.find_all(nodes.Call)
        if isinstance(call.node, nodes.Name) and call.node.name in LOOKUP_FUNCTIONS
    ]


def _replace_constants(node: nodes.Node) -> None:
    for name, value in list(node.iter_fields()):
        if isinstance(value, list):
            children = cast("list[Any]", value)
            children[:] = [_replace_node(child) if isinstance(child, nodes.Node) else child for child in children]
        elif isinstance(value, nodes.Node):
            setattr(node, name, _replace_node(value))


def _replace_node(node: nodes.Node) -> nodes.Node:
    if isinstance(node, nodes.Const) and isinstance(node.value, str) and has_template(node.value):
        line = node.lineno
        function = nodes.Name(EMBEDDED, "load", lineno=line)
        return nodes.Call(function, [node], [], None, None, lineno=line)
    if isinstance(node, nodes.Call) and isinstance(node.node, nodes.Name) and node.node.name == EMBEDDED:
        return node
    _replace_constants(node)
    return node
