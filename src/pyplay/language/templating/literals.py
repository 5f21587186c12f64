"""Read text such as `['a', 1]` as the value that it spells. Nothing in it is evaluated, so it may come from a host."""

import ast
import warnings
from collections.abc import Mapping
from typing import Any

from pyplay.language.templating.filters.bounds import check_bounds
from pyplay.language.templating.filters.errors import FilterError

MAX_LENGTH = 200_000  # Python's parser takes up to 500 bytes per character, and other hosts wait for it
_FILE = "<literal>"
_JSON_CONSTANTS = {"true": True, "false": False, "null": None}


class _Data(ast.NodeTransformer):
    """Refuses what JSON cannot hold, with ValueError. `constants` are the names to accept in addition to Python's."""

    def __init__(self, constants: Mapping[str, bool | None]) -> None:
        self._constants = constants

    def visit_Constant(self, node: ast.Constant) -> ast.expr:
        if not isinstance(node.value, str | int | float | None):
            raise ValueError(node.value)  # noqa: TRY004  # as `literal_eval` does
        return node

    def visit_Dict(self, node: ast.Dict) -> ast.AST:
        if any(isinstance(key, ast.Tuple) for key in node.keys):
            raise ValueError(node.keys)
        return self.generic_visit(node)

    def visit_Name(self, node: ast.Name) -> ast.expr:  # the name is fixed by ast.NodeTransformer
        return ast.Constant(self._constants[node.id]) if node.id in self._constants else node


def parse_literal(text: str, *, json: bool = True) -> Any:
    """Return the value of the Python literal `text`, or `text` itself if it is none or is too long.

    If `json` is true, it may also hold JSON's constants.
    """
    if len(text) > MAX_LENGTH:
        return text
    warnings.filterwarnings("ignore", module=_FILE)  # about escapes such as `\d`
    try:
        tree = ast.parse(text, _FILE, mode="eval")
        value = ast.literal_eval(_Data(_JSON_CONSTANTS if json else {}).visit(tree))
        check_bounds(value)  # the text may come from a host
    except ValueError, TypeError, SyntaxError, MemoryError, RecursionError, FilterError:
        return text
    return value
