"""Small changes to a source file, written into it so that each can be switched on while the tests run.

Each is a slip that a reviewer could miss: another comparison, a condition or a call left out, a number off by one.
"""

from __future__ import annotations

import ast
from dataclasses import dataclass

OPERATORS = {
    ast.Lt: ast.LtE, ast.LtE: ast.Lt, ast.Gt: ast.GtE, ast.GtE: ast.Gt, ast.Eq: ast.NotEq, ast.NotEq: ast.Eq,
    ast.In: ast.NotIn, ast.NotIn: ast.In, ast.Is: ast.IsNot, ast.IsNot: ast.Is,
}  # fmt: skip
# The niceness tells apart the processes that run tests: unlike a variable, it reaches every program that they start.
SWITCH = """
def _mutant(number):
    import os
    place = "%s/%d/" % ({directory!r}, os.nice(0))
    if os.access(place + "reached", 0):
        try:
            os.mkdir(place + "reached/%d" % number)
        except OSError:
            pass
    return os.access(place + "on/%d" % number, 0)

"""


@dataclass(frozen=True)
class Mutant:
    """The expression `old`, from byte `start` to `end` of a file, and what replaces it."""

    path: str
    function: str
    line: int
    start: int
    end: int
    old: str
    new: str

    @property
    def name(self):
        """A name that stays when lines move."""
        return f"{self.path} {self.function}: {self.old} → {self.new}"

    def overlaps(self, other):
        return self.path == other.path and self.start < other.end and other.start < self.end


def _changes(node):
    """Yield pairs of an expression and its replacement."""
    match node:
        case ast.Compare(ops=[operator]):
            yield node, ast.Compare(node.left, [OPERATORS[type(operator)]()], node.comparators)
        case ast.BoolOp(values=values):
            for index in range(len(values)):
                rest = values[:index] + values[index + 1 :]
                yield node, ast.BoolOp(node.op, rest) if rest[1:] else rest[0]
        case ast.BinOp(op=ast.Add() | ast.Sub(), right=ast.Constant(value=int())):
            yield node, node.left
        case ast.Constant(value=bool(value)):
            yield node, ast.Constant(not value)
        case ast.Expr(value=ast.Call() | ast.Await() as call):
            yield call, ast.Constant(None)
        case ast.If(test=test) | ast.IfExp(test=test) if not isinstance(test, ast.NamedExpr):
            yield test, ast.Constant(value=False)


def _walk(node, function):
    """Yield each node in the body of a function, with that function's name."""
    if isinstance(node, ast.JoinedStr | ast.pattern):  # no call can stand there
        return
    if function:
        yield node, function
    is_function = isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef)
    for child in node.body if is_function else ast.iter_child_nodes(node):
        yield from _walk(child, node.name if is_function else function)


def mutants_of(path, source):
    """Return all mutants of the bytes `source`."""
    starts = [0]
    for line in source.splitlines(keepends=True):
        starts.append(starts[-1] + len(line))
    return [
        Mutant(
            path, function, old.lineno, starts[old.lineno - 1] + old.col_offset,
            starts[old.end_lineno - 1] + old.end_col_offset, ast.unparse(old), ast.unparse(new),
        )
        for node, function in _walk(ast.parse(source), "")
        for old, new in _changes(node)
    ]  # fmt: skip


def with_switches(source, numbered, directory):
    """Return `source` with the mutants of {number: mutant}. One is on while `directory`/NICENESS/on/NUMBER exists."""
    first = next(node for node in ast.parse(source).body if hasattr(node, "decorator_list"))
    top = len(b"".join(source.splitlines(keepends=True)[: min([first, *first.decorator_list], key=_line).lineno - 1]))
    for number, mutant in sorted(numbered.items(), key=lambda pair: -pair[1].start):
        both = f"(({mutant.new}) if _mutant({number}) else ({mutant.old}))"
        source = source[: mutant.start] + both.encode() + source[mutant.end :]
    return source[:top] + SWITCH.format(directory=str(directory)).encode() + source[top:]


def _line(node):
    return node.lineno
