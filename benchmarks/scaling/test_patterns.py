"""Every regular expression that may meet a host's text takes linear time.

The patterns are found in the source; the test texts repeat the literals of each pattern.
"""

from __future__ import annotations

import ast
import importlib
import re
from dataclasses import dataclass
from pathlib import Path
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any

import pytest
from timing import is_linear

import pyplay

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

ROOT = Path(pyplay.__file__).parent
HOST_TEXT = (
    "playset/sync",
    "transport",
    "report",
    "language/templating",
    "language/variables",
    "tasks",
    "executor",
)
"""Packages that handle text from hosts."""
USERS_TEXT = {
    "tasks/result_keys.py": "sources of modules",
    "tasks/actions/assemble.py": "the pattern is the user's",
    "tasks/actions/local/include_vars.py": "names of files here, patterns of the user",
    "transport/connection/login/config.py": "ssh's configuration here",
    "transport/connection/login/target.py": "ssh's configuration here",
    "transport/shipping/imports.py": "modules' source",
    "transport/shipping/module_text.py": "modules' source",
    "transport/shipping/prepared.py": "modules' source",
    "language/templating/conditional.py": "playbooks' conditions",
    "language/templating/errors.py": "faults of playbooks' templates",
    "language/templating/filters/match_process.py": "the pattern is the user's",
    "language/templating/filters/regex.py": "the pattern is the user's",
    "language/templating/compiler/lexer.py": "playbooks' templates",
    "language/templating/lookups/tables.py": "the pattern is the user's",
    "language/templating/lookups/variables.py": "the pattern is the user's",
    "language/templating/template_fixes.py": "playbooks' templates",
    "language/templating/secrets.py": "made of secrets: see test_shown_text.py",
    "language/templating/secrecy/public_names.py": "a literal text, in the names of hosts, groups and tasks",
}
SUDO_FLAGS = (r"-[A-Za-z]*S[A-Za-z]*|--stdin", r"-[A-Za-z]*[is][A-Za-z]*|--login|--shell")
"""Patterns for options that users write, beside those for what hosts say."""
LOCALS = {"host": "web1", "hosts": ["web1"], "start": b"END-1:", "transcript": SimpleNamespace(marker=b"PYPLAY-1")}
"""Examples of the local values that patterns are built from."""
COMMON = ["a", "1", " ", "\n", '"', "\\", "a ", "a\n"]
PARSER: Any = importlib.import_module("re._parser")  # the library's private pattern parser
METHODS = ("match", "fullmatch", "search", "sub", "split", "findall", "finditer")


@dataclass(frozen=True)
class Use:
    """A pattern and how it is used."""

    place: str
    pattern: re.Pattern[Any]
    method: str


def uses() -> Iterator[Use]:
    for package in HOST_TEXT:
        for path in sorted((ROOT / package).rglob("*.py")):
            if str(path.relative_to(ROOT)) not in USERS_TEXT:
                yield from uses_in(path)


def uses_in(path: Path) -> Iterator[Use]:
    source = path.read_text()
    if not re.search(r"\bre\.", source):  # some files, such as the cluster's app, cannot just be imported
        return
    known = LOCALS | vars(importlib.import_module(".".join(("pyplay", *path.relative_to(ROOT).with_suffix("").parts))))
    for node in ast.walk(ast.parse(source)):
        function = node.func if isinstance(node, ast.Call) else None
        is_re = (
            isinstance(function, ast.Attribute) and isinstance(function.value, ast.Name) and function.value.id == "re"
        )
        name = function.attr if is_re else getattr(function, "id", "")
        if not isinstance(node, ast.Call) or not (is_re and name in ("compile", *METHODS)):
            continue
        place = f"{path.relative_to(ROOT)}:{node.lineno}"
        pattern, *flags = [evaluated(argument, known) for argument in node.args if not (is_re and name == "sub")] or [
            evaluated(node.args[0], known)
        ]
        if pattern is None:
            yield from (Use(place, re.compile(made), "search") for made in made_there(node.args[0], known))
            continue
        compiled = re.compile(pattern, next((flag for flag in flags if isinstance(flag, re.RegexFlag)), 0))
        if compiled.pattern not in SUDO_FLAGS:
            yield from (Use(place, compiled, method) for method in sorted(methods_of(name, node, source)))


def evaluated(node: ast.expr, known: dict[str, Any]) -> Any:
    try:
        return eval(compile(ast.Expression(node), "pattern", "eval"), dict(known))  # our own source
    except NameError:
        return None


def made_there(node: ast.expr, known: dict[str, Any]) -> list[Any]:
    """The patterns of a table that a loop iterates over. A pattern that cannot be found must be listed above."""
    assert isinstance(node, ast.Name), f"{ast.unparse(node)}: what does this pattern meet?"
    tables = [table for table in known.values() if isinstance(table, tuple) and table and isinstance(table[0], tuple)]
    rows = [row[0] for table in tables for row in table if isinstance(row[0], str | bytes)]
    assert rows, f"{node.id}: what does this pattern meet?"
    return rows


def methods_of(name: str, node: ast.Call, source: str) -> set[str]:
    """How a pattern that is kept under a name is used in its file."""
    if name in METHODS:
        return {name}
    kept = [line for line in ast.parse(source).body if line.lineno <= node.lineno <= (line.end_lineno or 0)]
    target = ast.unparse(kept[0]).partition("=")[0].partition(":")[0].strip()
    return set(re.findall(rf"\b{re.escape(target)}\.({'|'.join(METHODS)})\b", source)) or {"search"}


def pieces(pattern: re.Pattern[Any]) -> list[str]:
    """The literal texts of a pattern, whole, and one character of each class."""
    text = pattern.pattern if isinstance(pattern.pattern, str) else pattern.pattern.decode("latin-1")
    found: list[str] = []
    collect(PARSER.parse(text, pattern.flags & ~re.UNICODE), found)
    return list(dict.fromkeys(found))[:12]


def collect(tree: Any, found: list[str]) -> None:
    run = ""
    for kind, argument in [*tree, (None, None)]:
        if str(kind) == "LITERAL":
            run += chr(argument)
            continue
        if run:
            found.append(run)
        run = ""
        match str(kind):
            case "IN":
                found += [
                    chr(value if str(op) == "LITERAL" else value[0])
                    for op, value in argument
                    if str(op) in ("LITERAL", "RANGE")
                ]
            case "MAX_REPEAT" | "MIN_REPEAT" | "POSSESSIVE_REPEAT":
                collect(argument[2], found)
            case "SUBPATTERN":
                collect(argument[3], found)
            case "ATOMIC_GROUP":
                collect(argument, found)
            case "ASSERT" | "ASSERT_NOT":
                collect(argument[1], found)
            case "BRANCH":
                for branch in argument[1]:
                    collect(branch, found)


def works(use: Use) -> Iterator[tuple[str, Callable[[int], object]]]:
    def work(head: str, unit: str) -> Callable[[int], object]:
        def run(size: int) -> object:
            text = head + unit * (size // len(unit)) + "\0"
            encoded: Any = text if isinstance(use.pattern.pattern, str) else text.encode("latin-1", "replace")
            done: Any = use.pattern.sub("", encoded) if use.method == "sub" and isinstance(encoded, str) else None
            return (
                done
                if done is not None
                else getattr(use.pattern, use.method if use.method != "sub" else "search")(encoded)
            )

        return run

    named = pieces(use.pattern)
    pairs = [one + two for one in named[:5] for two in (*COMMON[:4], *named[:3])]
    for head in ["", *named[:3]]:
        for unit in dict.fromkeys([*named, *COMMON, *pairs]):
            yield f"{head!r}, then {unit!r} again and again", work(head, unit)


ALL = list(uses())


def test_patterns_are_found() -> None:
    assert {use.place.partition("/")[0] for use in ALL} >= {"connection", "shipping", "templating"}
    assert len(ALL) > 40


def test_the_listed_files_with_user_text_exist() -> None:
    assert all((ROOT / name).is_file() for name in USERS_TEXT)


@pytest.mark.parametrize("use", ALL, ids=lambda use: f"{use.place}-{use.method}")
def test_a_pattern_takes_linear_time(use: Use) -> None:
    for told, work in works(use):
        assert is_linear(work, small=1 << 10), told


@pytest.mark.parametrize("text", [r"[^\n]*(?:ab)[^\n]*", r"key '?([^']+?)'?(?: \([^)]*\))?:\s*$"])
def test_a_backtracking_pattern_is_noticed(text: str) -> None:
    use = Use("here", re.compile(text), "search")
    assert not all(is_linear(work, small=1 << 10) for _, work in works(use))
