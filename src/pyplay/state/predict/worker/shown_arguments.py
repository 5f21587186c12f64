"""Add to a step what a plan needs to show its arguments. An apply compares none of this.

An undecided loop has no arguments, since `{{ item }}` cannot be rendered, but its other options can. And a third-party
module that has not run has not said which of its options are secret, so its source is read for that.
"""

import ast
from collections.abc import Iterator, Mapping
from contextlib import suppress
from functools import lru_cache
from typing import Any

from pyplay.base.blocking import BlockingLookup, without_blocking
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.vault import VaultText
from pyplay.language.playbook.action_table import traits_of
from pyplay.remote.module_utils.no_log import MASK
from pyplay.state.plan.model.steps import Step, Verdict
from pyplay.state.plan.model.values import to_stored
lazy from pyplay.tasks.item_run import ItemRun


def with_shown_arguments(step: Step, item: ItemRun) -> Step:
    """Return the finished `step` of `item` with what a plan shows of its arguments and keywords."""
    if step.private or step.is_idle:
        return step
    task, shown = item.task, step.shown
    if step.is_uncertain and step.arguments is None:
        shown = replace(shown, arguments={str(name): _shown(item, raw) for name, raw in task.args.items()})
    if step.verdict in (Verdict.ACTION, Verdict.UNDECIDED) and (keywords := _shown_keywords(item)):
        shown = replace(shown, keywords=keywords)
    if traits_of(task.resolved_action).is_third_party:
        with suppress(AuthorError, OSError):
            module = item.context.names.find(task.action, roles=task.role_paths, collections=task.collections)
            shown = replace(shown, no_log_options=no_log_options(inputs.read_bytes(module.place)))
    return replace(step, shown=shown)


def _shown_keywords(item: ItemRun) -> dict[str, Any]:
    """Return the user of the item unless that is root, and the environment of a command.

    The environment stays as it is written, since that is how a secret is usually given to a command.
    """
    task = item.task
    keywords: dict[str, Any] = {}
    if task.become_user and task.become is not False:
        user = _shown(item, task.become_user)
        if user != "root":
            keywords["become_user"] = user
    if traits_of(task.resolved_action).runs_command:
        layers = [_as_written(layer) for layer in task.environment if layer]  # of the play, the blocks and the task
        if layers:
            keywords["environment"] = layers[0] if len(layers) == 1 else layers
    return keywords


def _as_written(raw: Any) -> Any:
    if is_map(raw):
        return {str(name): _as_written(member) for name, member in raw.items()}
    return MASK if isinstance(raw, VaultText) else to_stored(raw)


def _shown(item: ItemRun, raw: Any) -> Any:
    """Return one argument as it is rendered, or else as it is written."""
    with suppress(AuthorError, BlockingLookup):
        return to_stored(without_blocking(item.templar().resolve, raw, repeatable=False))
    if is_map(raw):
        return {str(name): _shown(item, member) for name, member in raw.items()}
    if is_list(raw):
        return [_shown(item, member) for member in raw]
    return MASK if isinstance(raw, VaultText) else to_stored(raw)


@lru_cache(maxsize=64)
def no_log_options(source: bytes) -> dict[str, bool]:
    """Return the options and aliases to which a module's `source` gives a `no_log`, each with whether that is true."""
    if b"no_log" not in source:
        return {}
    try:
        nodes = list(ast.walk(ast.parse(source)))
    except SyntaxError, ValueError:
        return {}
    options: dict[str, bool] = {}
    for node in nodes:
        for name, value in _keys_and_values(node).items():
            spec = _keys_and_values(value)
            if "no_log" not in spec:
                continue
            is_false = isinstance(spec["no_log"], ast.Constant) and not spec["no_log"].value
            for each in (name, *_strings(spec.get("aliases"))):
                options[each] = options.get(each, False) or not is_false  # suboptions may share a name
    return options


def _keys_and_values(node: ast.AST) -> Mapping[str, ast.expr]:
    """Return the keys and values of `dict(a=…)`, `spec.update(a=…)`, `{"a": …}` or `spec["a"] = …`."""
    match node:
        case ast.Call(keywords=keywords):
            return {keyword.arg: keyword.value for keyword in keywords if keyword.arg}
        case ast.Dict(keys=keys, values=values):
            return {name: value for key, value in zip(keys, values, strict=True) for name in _strings(key)}
        case ast.Assign(targets=[ast.Subscript(slice=key)], value=value):
            return dict.fromkeys(_strings(key), value)
        case _:
            return {}


def _strings(node: ast.AST | None) -> Iterator[str]:
    for each in ast.walk(node) if node else ():
        if isinstance(each, ast.Constant) and isinstance(each.value, str):
            yield each.value
