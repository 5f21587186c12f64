"""List what a template mentions, from its syntax tree. It makes do with a faulty template."""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import Any

import jinja2
from jinja2 import nodes

from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.syntax_trees import (
    IMPORTS,
    INDIRECT_ACCESS,
    candidate_names,
    lookup_name,
    parse_expression,
    string_constant,
)
from pyplay.base.source.text import may_be_evaluated
from pyplay.language.playbook.workspace import is_template

_UNPARSABLE = (jinja2.TemplateSyntaxError, RecursionError, ValueError)
_OWN_DIRECTORIES = ("playbook_dir", "role_path")


class Mentions:
    """What the texts that were added mention.

    Attributes:
        variables: The names that they read.
        functions: The names that they call.
        keys: The words that may name a variable in `hostvars`, `vars` or a lookup.
        files: The strings that may name a file in a lookup or an `include`.
    """

    def __init__(self, jinja: jinja2.Environment) -> None:
        self._jinja = jinja
        self.variables, self.functions, self.keys, self.files = set[str](), set[str](), set[str](), set[str]()

    def add_template(self, text: str) -> None:
        """Add a template."""
        if not is_template(text):
            return
        try:
            self._add_tree(self._jinja.parse(text))
        except _UNPARSABLE:  # it may have delimiters of its own, for example
            for start, end in (("{{", "}}"), ("{%", "%}")):
                for rest in text.split(start)[1:]:
                    self._add_tokens(rest.partition(end)[0])

    def add_condition(self, text: str) -> None:
        """Add an expression that is written without `{{ }}`, although it may hold some."""
        try:
            self._add_tree(parse_expression(self._jinja, text))
        except _UNPARSABLE:
            self._add_tokens(text)

    def _add_tree(self, tree: nodes.Template) -> None:
        parts = list(tree.find_all(nodes.Node))
        called = {id(part.node) for part in parts if isinstance(part, nodes.Call)}
        names = [part for part in parts if isinstance(part, nodes.Name) and part.ctx == "load"]
        for name in names:
            (self.functions if id(name) in called else self.variables).add(name.name)
        if any(name.name in INDIRECT_ACCESS for name in names):
            for statement in _expressions(tree):
                self._add_indirect([statement, *statement.find_all(nodes.Node)])
        for part in parts:
            self.add_template(string_constant(part))
            if isinstance(part, IMPORTS):
                self.files.update(map(string_constant, part.find_all(nodes.Const)))

    def _add_indirect(self, parts: list[nodes.Node]) -> None:
        self.keys.update(candidate_names(parts))
        if any(lookup_name(part) is not None for part in parts):
            self.files.update(filter(None, map(string_constant, parts)))

    def _add_tokens(self, expression: str) -> None:
        """Add the names and strings of a text that has no tree."""
        names, strings = set[str](), set[str]()
        with suppress(*_UNPARSABLE):
            for _, kind, text in self._jinja.lex(f"{{{{ {expression} }}}}"):
                if kind == "name":
                    names.add(text)
                elif kind == "string":
                    strings.add(text[1:-1])
        self.variables |= names
        if not names.isdisjoint(("lookup", "query", "q", "include", "import", "extends")):
            self.files |= strings


def variables_in(conditions: Iterable[Any], templates: Any = None) -> set[str]:
    """Return the variables that the bare `conditions` name, and the templates at any depth of `templates`."""
    mentions = Mentions(jinja2.Environment(autoescape=True))
    for text in filter(may_be_evaluated, conditions):
        if is_template(text):
            mentions.add_template(text)
        else:
            mentions.add_condition(text)
    for text in _written_texts(templates):
        mentions.add_template(text)
    return mentions.variables


def _written_texts(value: Any) -> Iterator[str]:
    if may_be_evaluated(value):
        yield value
    elif is_map(value):
        yield from _written_texts(list(value.values()))
    elif is_list(value):
        for member in value:
            yield from _written_texts(member)


def _expressions(node: nodes.Node) -> Iterator[nodes.Expr]:
    """Yield the outermost expressions below `node`."""
    for child in node.iter_child_nodes():
        yield from (child,) if isinstance(child, nodes.Expr) else _expressions(child)


def literal_parts(jinja: jinja2.Environment, path: str) -> list[str]:
    """Return the texts around the templates in `path`: `["conf/", ".j2"]` for `conf/{{ name }}.j2`.

    A leading `{{ playbook_dir }}/` or `{{ role_path }}/` is dropped.
    """
    if "{" not in path:
        return [path]
    try:
        parts = list(_output(jinja.parse(path)))
    except _UNPARSABLE:
        return [path]
    literals = [""]
    for part in parts:
        if isinstance(part, nodes.TemplateData):
            literals[-1] += part.data
        else:
            literals.append("")
    if parts and isinstance(parts[0], nodes.Name) and parts[0].name in _OWN_DIRECTORIES and literals[1].startswith("/"):
        return [literals[1][1:], *literals[2:]]
    return literals


def _output(tree: nodes.Template) -> Iterator[nodes.Node]:
    for statement in tree.body:
        yield from statement.nodes if isinstance(statement, nodes.Output) else (statement,)


def reference_in(jinja: jinja2.Environment, text: str) -> tuple[list[str], str] | None:
    """Return `(["a", "b"], "f")` for `{{ a.b | f }}`, where the filter is optional. None for any other template."""
    if not text.endswith("}}"):  # the parser would drop a final newline
        return None
    try:
        (part,) = _output(jinja.parse(text))
    except _UNPARSABLE:
        return None
    filter_name, keys = "", list[str]()
    if isinstance(part, nodes.Filter) and not (part.args or part.kwargs):
        part, filter_name = part.node, part.name
    while isinstance(part, nodes.Getattr):
        keys.insert(0, part.attr)
        part = part.node
    return ([part.name, *keys], filter_name) if isinstance(part, nodes.Name) else None
