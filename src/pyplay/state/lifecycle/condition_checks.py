"""Evaluate a task's preconditions or postconditions, and explain the one that fails."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import Any

from jinja2 import TemplateSyntaxError, nodes

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import Result, is_list, is_map
from pyplay.base.source.syntax_trees import parse_expression
from pyplay.language.templating.unknowns.value import Unknown, UnknownUseError
from pyplay.state.plan.model.conditions import truth_of
from pyplay.tasks.contract import outcome
lazy from pyplay.language.playbook.lifecycle.rules import Check
lazy from pyplay.language.templating.templar import Templar

_MAX_SHOWN_LENGTH = 200  # longer strings are shown only by their length


@dataclass(frozen=True, slots=True)
class CheckResults:
    """The outcome of a task's preconditions or postconditions.

    `results` has `pass`, `fail` or `unknown` for each evaluated check. If a check failed, `failure` is the task's
    result.
    """

    results: tuple[str, ...]
    failure: dict[str, Any] | None = None


def run_checks(templar: Templar, checks: Sequence[Check], kind: str) -> CheckResults:
    """Evaluate `checks` in order, and stop at the first failure. Raises AuthorError if a check cannot be evaluated.

    The message of a failure shows the condition, the values of the variables in it, and the user's `error_message`.

    For example: "The precondition `port > 0` failed: port is 0. Choose a port." In a plan, a condition may be unknown.
    That is no failure, since the apply evaluates it again.
    """
    results: list[str] = []
    for check in checks:
        holds = truth_of(templar, (check.condition,), kind)
        if holds is False:
            return CheckResults((*results, "fail"), _failure(templar, check, kind))
        results.append("unknown" if isinstance(holds, Unknown) else "pass")
    return CheckResults(tuple(results))


def _failure(templar: Templar, check: Check, kind: str) -> Result:
    message = templar.resolve(check.error_message)
    operands = ", ".join(_operands(templar, check.condition))
    explanation = message.text if isinstance(message, Unknown) else str(message)
    summary = f"The {kind} `{check.condition}` failed"
    if operands:
        summary += f": {operands}"
    failure = outcome.failure(f"{summary}. {explanation}")
    return failure if check.origin is None else {**failure, "_ansible_origin": check.origin.shown}


def _operands(templar: Templar, condition: Any) -> Iterator[str]:
    """Yield a text such as `user.name is 'bob'` for each variable or attribute that `condition` refers to."""
    with suppress(TemplateSyntaxError):  # the condition is written inside {{ }}, so it cannot be parsed here
        expression = parse_expression(templar.environment.jinja, str(condition))
        for path in dict.fromkeys(_paths(expression)):
            try:
                yield f"{path} is {_describe(templar.evaluate(path))}"
            except UnknownUseError:
                yield f"{path} is known after apply"
            except AuthorError:
                yield f"{path} is undefined"


def _describe(value: Any) -> str:
    """Format a value for a message. It is neither truncated nor escaped, so that a secret in it is still masked."""
    if isinstance(value, str):
        return f"'{value}'" if len(value) <= _MAX_SHOWN_LENGTH else f"a string of {len(value)} characters"
    if is_map(value) or is_list(value):
        return f"a {'mapping' if is_map(value) else 'list'} of {len(value)}"
    return str(value).lower()


def _paths(node: nodes.Node) -> Iterator[str]:
    """Yield the variable accesses in a Jinja expression: `a.b` and `c` for `a.b > c | int`."""
    if path := _path(node):
        yield path
    elif isinstance(node, nodes.Call):  # skip the function's name, but keep `x` in `x.method()`
        for child in (*node.node.iter_child_nodes(), *node.iter_child_nodes(exclude=("node",))):
            yield from _paths(child)
    else:
        for child in node.iter_child_nodes():
            yield from _paths(child)


def _path(node: nodes.Node) -> str:
    """Return the source text of a variable access such as `a.b[0]`, or "" if `node` is any other expression."""
    if isinstance(node, nodes.Name):
        return node.name
    if isinstance(node, nodes.Getattr) and (base := _path(node.node)):
        return f"{base}.{node.attr}"
    if isinstance(node, nodes.Getitem) and isinstance(node.arg, nodes.Const) and (base := _path(node.node)):
        return f"{base}[{node.arg.value!r}]"
    return ""
