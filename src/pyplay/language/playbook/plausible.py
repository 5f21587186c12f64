"""Score how much a YAML node tree looks like valid plays, tasks or variables.

When a file has a YAML syntax error, `base/source/yaml_fixes.py` tries several repairs and suggests the one with the
lowest penalty. The weights are heuristic.
"""

from typing import Any

import yaml

from pyplay.language.playbook import builtin, keywords
from pyplay.language.playbook.action_table import traits_of

_TASK_LIST_KEYS = frozenset({"tasks", "pre_tasks", "post_tasks", "handlers", "block", "rescue", "always"})
_BLOCK_KEYS = frozenset({"block", "rescue", "always"})
_MAPPING_KEYS = frozenset({"vars", "environment", "args"})
_PLAY_KEYS = frozenset({"hosts", "import_playbook", "tasks", "pre_tasks", "post_tasks", "roles", "handlers"})
_NOT_OPTIONS = frozenset({
    "when", "register", "notify", "loop", "become", "tags", "changed_when", "failed_when", "until", "delegate_to",
    "ignore_errors", "no_log", "become_user", "run_once", "loop_control",
})  # fmt: skip
"""Task keywords that are never module options. Finding one under a module suggests wrong indentation."""


def implausibility(node: Any) -> float:
    """Return a penalty for the root node of a file. Well-formed plays, tasks or variables score 0."""
    penalty = _syntax_penalty(node)
    if not isinstance(node, yaml.SequenceNode):
        return penalty + (4.0 if _keys(node) & _PLAY_KEYS else 0.0)
    has_plays = any(_keys(item) & _PLAY_KEYS for item in node.value)
    for item in node.value:
        if _keys(item) & _PLAY_KEYS:
            penalty += _play_penalty(item)
        else:
            penalty += _task_penalty(item) + (3.0 if has_plays else 0.0)
    return penalty


def _syntax_penalty(node: Any) -> float:
    """Score features that are unusual in any file: scalars that continue on the next line, multi-word keys."""
    if isinstance(node, yaml.ScalarNode):
        is_multiline = node.style not in ("|", ">") and node.end_mark.line > node.start_mark.line and bool(node.value)
        return 2.0 if is_multiline else 0.0
    if isinstance(node, yaml.MappingNode):
        pairs: list[tuple[Any, Any]] = node.value
        penalty = sum(
            2.0 for key, _ in pairs if isinstance(key, yaml.ScalarNode) and key.style is None and " " in str(key.value)
        )
        if node.flow_style:
            penalty += sum(1.0 for _, value in pairs if not _has_value(value))
        return penalty + sum(_syntax_penalty(key) + _syntax_penalty(value) for key, value in pairs)
    return sum(map(_syntax_penalty, node.value)) if isinstance(node, yaml.SequenceNode) else 0.0


def _keys(node: Any) -> set[str]:
    if not isinstance(node, yaml.MappingNode):
        return set()
    pairs: list[tuple[Any, Any]] = node.value
    return {str(key.value) for key, _ in pairs}


def _play_penalty(node: Any) -> float:
    penalty = 0.0
    pairs: list[tuple[Any, Any]] = node.value
    for key, value in pairs:
        if key.value in _TASK_LIST_KEYS and key.value not in _BLOCK_KEYS:
            penalty += _task_list_penalty(value)
        elif key.value not in keywords.keywords_of(keywords.PLAY):
            penalty += 2.0
        else:
            penalty += _value_penalty(key.value, value) + _nesting_penalty(value, _TASK_LIST_KEYS | _PLAY_KEYS)
    return penalty + _duplicate_penalty(pairs)


def _task_list_penalty(node: Any) -> float:
    if not isinstance(node, yaml.SequenceNode):
        return 4.0 if _has_value(node) else 1.0
    return sum(map(_task_penalty, node.value))


def _task_penalty(node: Any) -> float:
    if not isinstance(node, yaml.MappingNode):
        return 4.0
    penalty, modules = 0.0, 0
    pairs: list[tuple[Any, Any]] = node.value
    names = _keys(node)
    table = keywords.keywords_of(keywords.BLOCK if names & _BLOCK_KEYS else keywords.TASK)
    for key, value in pairs:
        name = str(key.value)
        if name in _BLOCK_KEYS:
            penalty += _task_list_penalty(value)
        elif name in table and not (builtin.is_builtin(name) and name not in keywords.KEYWORDS):
            penalty += _value_penalty(name, value) + _nesting_penalty(value, _NOT_OPTIONS)
        elif not name.startswith(keywords.LOOP_PREFIX):
            modules += 1
            penalty += _module_penalty(name, value)
    expected = 0 if names & _BLOCK_KEYS else 1
    return penalty + 2.5 * abs(modules - expected) + _duplicate_penalty(pairs)


def _module_penalty(name: str, value: Any) -> float:
    penalty = 0.0 if builtin.is_builtin(name) or "." in name else 1.0
    if isinstance(value, yaml.SequenceNode):
        return penalty + 2.0
    if not _has_value(value) and not traits_of(name).bare:
        return penalty + 1.0
    return penalty + sum(2.5 for option in _keys(value) if option in _NOT_OPTIONS)


def _nesting_penalty(node: Any, names: frozenset[str]) -> float:
    """Return a penalty for each of the keys `names` that occurs inside `node`. Such a key is indented too far."""
    if isinstance(node, yaml.MappingNode):
        pairs: list[tuple[Any, Any]] = node.value
        return sum((2.5 if key.value in names else 0.0) + _nesting_penalty(value, names) for key, value in pairs)
    return sum(_nesting_penalty(item, names) for item in node.value) if isinstance(node, yaml.SequenceNode) else 0.0


def _value_penalty(name: str, value: Any) -> float:
    if not _has_value(value):
        return 1.0
    if name in _MAPPING_KEYS:
        return 0.0 if isinstance(value, (yaml.MappingNode, yaml.SequenceNode)) else 2.0
    if name in ("name", "register", "when", "become"):
        return 2.0 if isinstance(value, yaml.MappingNode) and name != "register" else 0.0
    return 0.0


def _has_value(value: Any) -> bool:
    return not (isinstance(value, yaml.ScalarNode) and not value.value)


def _duplicate_penalty(pairs: list[tuple[Any, Any]]) -> float:
    names = [str(key.value) for key, _ in pairs]
    return 3.0 * (len(names) - len(set(names)))
