"""Read from the source which diagnostics pyplay can report, each with the texts of its message and its help.

A diagnostic is made by one of `_MAKERS`. If its code or message is a parameter of the function around it, that
function's callers are followed. What only a run can know becomes `UNKNOWN`.
"""

from __future__ import annotations

import ast
import re
from collections import defaultdict
from dataclasses import dataclass, field, replace
from itertools import product
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

UNKNOWN = "…"
CODE = re.compile(r"[a-z][a-z0-9]*(-[a-z0-9]+)*")
_PRINTED = re.compile(r"\b(?:error|warning)\[([a-z-]+)\]")
_MAX_CALLERS = 3
_MAKERS = {  # with their first parameters; `of` is the method of an error class
    "Diagnostic": ["code", "message"],
    "of": ["code", "message"],
    "Fault": ["code", "option", "message", "help"],
    "error_line": ["program", "code", "message"],
}


class Report(NamedTuple):
    """`maker` is the file that makes the diagnostic, and `file` the one that asks for it."""

    code: str
    message: str
    help: str
    file: str
    maker: str


@dataclass(frozen=True)
class _Place:
    """Where an expression stands. `arguments` are what a `caller` passes to the function."""

    file: str
    function: ast.FunctionDef | ast.AsyncFunctionDef | None = None
    called_as: str = ""
    arguments: dict[str, ast.expr] = field(default_factory=dict)
    caller: _Place | None = None

    @property
    def outermost(self) -> _Place:
        return self.caller.outermost if self.caller else self

    def called_by(self, call: ast.Call, place: _Place) -> _Place:
        if self.caller:
            return replace(self, caller=self.caller.called_by(call, place))
        signature = self.function.args
        names = [each.arg for each in signature.args if each.arg not in ("self", "cls")]
        defaults = dict(zip(reversed(names), reversed(signature.defaults), strict=False))
        defaults |= zip((each.arg for each in signature.kwonlyargs), signature.kw_defaults, strict=True)
        return replace(self, arguments=defaults | _arguments(call, names), caller=place)

    def needs_caller(self, node: ast.expr | None) -> bool:
        """Whether `node` is a parameter whose value is not known yet."""
        if not (isinstance(node, ast.Name) and self.function):
            return False
        if self.caller:
            return self.caller.needs_caller(self.arguments.get(node.id))
        return any(each.arg == node.id for each in (*self.function.args.args, *self.function.args.kwonlyargs))


def _arguments(call: ast.Call, names: list[str]) -> dict[str, ast.expr]:
    return dict(zip(names, call.args, strict=False)) | {each.arg: each.value for each in call.keywords}


def _name(node: ast.AST) -> str:
    return getattr(node, "id", "") or getattr(node, "attr", "")


def _assignments(node: ast.AST) -> Iterator[tuple[str, ast.expr]]:
    if isinstance(node, ast.Assign):
        target, value = node.targets[0], node.value
        is_tuple = isinstance(target, ast.Tuple) and isinstance(value, ast.Tuple)
        for name, each in zip(target.elts, value.elts, strict=False) if is_tuple else [(target, value)]:
            yield _name(name), each


def _wrapped_methods(node: ast.expr) -> list[ast.Attribute]:
    """Return the methods in `cache(self.warn)`, or in `self.warn if lenient else self.error`."""
    parts = (node.body, node.orelse) if isinstance(node, ast.IfExp) else node.args if isinstance(node, ast.Call) else ()
    return [part for part in parts if isinstance(part, ast.Attribute)]


class Source:
    """The Python files below `root`."""

    def __init__(self, root: Path) -> None:
        self._aliases: dict[str, list[tuple[str, str]]] = defaultdict(list)  # other names of a method, with their file
        self._calls: dict[str, list[tuple[ast.Call, _Place]]] = defaultdict(list)
        self._constants: dict[str, dict[str, ast.expr]] = defaultdict(dict)  # by name and file
        self._files = {str(path.relative_to(root)): path.read_text() for path in sorted(root.rglob("*.py"))}
        for file, text in self._files.items():
            tree = ast.parse(text)
            for name, value in (pair for node in tree.body for pair in _assignments(node)):
                self._constants[name][file] = value
            self._note_calls(tree, _Place(file))

    def _note_calls(self, parent: ast.AST, place: _Place) -> None:
        for node in ast.iter_child_nodes(parent):
            if isinstance(node, ast.Call):
                self._calls[_name(node.func)].append((node, place))
            for alias, value in _assignments(node):
                for method in _wrapped_methods(value):
                    self._aliases[_name(method)].append((alias, place.file))
            is_function = isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef)
            self._note_calls(node, _Place(place.file, node, node.name) if is_function else place)

    def reports(self) -> Iterator[Report]:
        """Yield every diagnostic. One whose code is computed has `UNKNOWN` in it."""
        for name, parameters in _MAKERS.items():
            for call, place in self._calls[name]:
                if place.called_as != "of" and (name != "of" or _name(call.func.value).endswith("Error")):
                    yield from self._reports(_arguments(call, parameters), place, _MAX_CALLERS)
        for file, text in self._files.items():
            yield from (Report(code, UNKNOWN, "", file, file) for code in _PRINTED.findall(text) if code != "code")

    def _reports(self, parts: dict[str, ast.expr], place: _Place, depth: int) -> list[Report]:
        reports = []
        if depth and any(place.needs_caller(parts.get(name)) for name in ("code", "message")):
            for call, caller in self._callers(place.outermost):
                reports += self._reports(parts, place.called_by(call, caller), depth - 1)
        if reports:
            return reports
        codes, messages, helps = (self._texts(parts.get(name), place) for name in ("code", "message", "help"))
        # With several of each, nothing tells which belong together.
        messages = messages if len(codes) == 1 or len(messages) == 1 else [UNKNOWN]
        hint = helps[0] if len(helps) == 1 else ""
        return [Report(code, text, hint, place.outermost.file, place.file) for code, text in product(codes, messages)]

    def _callers(self, callee: _Place) -> Iterator[tuple[ast.Call, _Place]]:
        """Yield the calls by the function's name, in its own file and in those that import it."""
        name, module = callee.called_as, f"{callee.file.removesuffix('.py').replace('/', '.')} import"
        aliased = (each for alias, file in self._aliases[name] for each in self._calls[alias] if each[1].file == file)
        for call, place in (*self._calls[name], *aliased):
            if place.file == callee.file or (not name.startswith("_") and module in self._files[place.file]):
                yield call, place

    def pairs_in(self, file: str) -> Iterator[Report]:
        """Yield the diagnostics that `file` writes as a tuple of a code and a message."""
        for node in ast.walk(ast.parse(self._files[file])):
            match node:
                case ast.Tuple([ast.Constant(str(code)), message, *_]) if "-" in code and CODE.fullmatch(code):
                    yield from (Report(code, text, "", file, file) for text in self._texts(message, _Place(file)))

    def _texts(self, node: ast.expr | None, place: _Place) -> list[str]:
        """Return the texts that `node` may have."""
        match node:
            case ast.Constant(str(text)):
                return [text]
            case ast.JoinedStr(parts):
                return [self._joined(parts, place)]
            case ast.BinOp(left, ast.Add(), right):
                return [self._joined([left, right], place)]
            case ast.BinOp(left, ast.Mod()):
                return [re.sub("%[srd]", UNKNOWN, text) for text in self._texts(left, place)]
            case ast.FormattedValue(value):
                return self._texts(value, place)
            case ast.IfExp(_, one, other):
                return [*self._texts(one, place), *self._texts(other, place)]
            case ast.Name() | ast.Attribute():
                return self._values(node, place)
        return [UNKNOWN]

    def _joined(self, parts: list[ast.expr], place: _Place) -> str:
        choices = (self._texts(part, place) for part in parts)
        return "".join(texts[0] if len(texts) == 1 else UNKNOWN for texts in choices)

    def _values(self, node: ast.Name | ast.Attribute, place: _Place) -> list[str]:
        name = _name(node)
        if name.isupper() and (files := self._constants[name]) and (place.file in files or len(files) == 1):
            file = place.file if place.file in files else next(iter(files))
            return self._texts(files[file], _Place(file))
        if isinstance(node, ast.Attribute) or place.function is None:
            return [UNKNOWN]
        # The assignments since the name was last read may each reach this use, from their branches.
        nodes = [*ast.walk(place.function)]
        values = [
            value
            for each in nodes
            for key, value in _assignments(each)
            if key == name and each.end_lineno < node.lineno
        ]
        last = max((value.lineno for value in values), default=0)
        reads = (each.lineno for each in nodes if _name(each) == name and isinstance(each.ctx, ast.Load))
        last_read = max((line for line in reads if line < last), default=0)
        if values:
            return [text for value in values if value.lineno > last_read for text in self._texts(value, place)]
        return self._texts(place.arguments.get(name), place.caller) if place.caller else [UNKNOWN]
