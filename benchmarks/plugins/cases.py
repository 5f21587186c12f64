"""What each plugin is called with: expressions from its own EXAMPLES, and values of every type in every option."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

import yaml

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping

MOST = 160
"""The maximum number of expressions per plugin."""
_EXPLODES = re.compile(r"'[^']{8,}' \| \S*(permutations|combinations)")
"""Expressions that would never finish, such as the permutations of a long string."""
VALUES = (
    "'text'", "''", "'a,b'", "'10.0.0.1'", "'10.0.0.0/24'", "'fe80::1'", "'2024-01-02 03:04:05'", "'{\"a\": 1}'",
    "'<a><b>1</b></a>'", "'https://u:p@example.org:8080/x?y=1#z'", "'/etc/hosts'", "'k=v k2=v2'", "'1.2.3'", "'yes'",
    "'12'", "'52:54:00:12:34:56'", "0", "-3", "7", "2.5", "true", "false", "none", "[]", "[1, 2, 3]", "['b', 'a', 'b']",
    "[[1, 2], [3]]", "[{'name': 'a', 'v': 1}, {'name': 'b', 'v': 2}]", "{}", "{'a': 1, 'b': {'c': [1, 2]}}",
    "{'failed': true, 'changed': false}", "missing", "template", "templates",
)  # fmt: skip
"""The inputs of filters and tests, and the terms of lookups."""
FEW = ("'text'", "'10.0.0.0/24'", "['b', 'a', 'b']", "{'a': 1, 'b': {'c': [1, 2]}}", "[{'name': 'a', 'v': 1}]", "12")
"""Values that options are tried on."""
ARGUMENTS = ("'a'", "2", "['a', 'b']", "{'a': 2}", "true", "none", "missing")
_TYPED: dict[str, tuple[str, ...]] = {
    "bool": ("true", "'no'", "'maybe'"),
    "int": ("2", "'3'", "'x'"),
    "float": ("2.5",),
    "list": ("['a', 'b']", "'a,b'", "[]"),
    "dict": ("{'a': 1}", "'text'"),
    "path": ("'/etc/hosts'", "'~/x'"),
}
_TEXTS = ("'a'", "2", "none")
VARIABLES: dict[str, Any] = {
    "template": "{{ 'late' }}",
    "templates": ["{{ 1 + 1 }}", {"deep": "{{ template }}"}],
    "inventory_hostname": "localhost",
}
"""The variables of every expression; `template` and `templates` are rendered on access."""


def cases(kind: str, name: str, documentation: Mapping[str, Any]) -> dict[str, Any]:
    """Return the `expressions` that call the plugin `name`, and their `variables`, some from its EXAMPLES."""
    examples = str(documentation.get("examples") or "")
    words, variables = from_examples(examples, name.rpartition(".")[2])
    options: Mapping[str, Any] = (documentation.get("doc") or {}).get("options") or {}
    made = {"filter": _filter, "test": _test, "lookup": _lookup}[kind](name, options)
    expressions = [each for each in dict.fromkeys([*words, *made]) if not _EXPLODES.search(each)][:MOST]
    return {"kind": kind, "name": name, "expressions": expressions, "variables": {**variables, **VARIABLES}}


def _filter(name: str, options: Mapping[str, Any]) -> Iterator[str]:
    yield from (f"{{{{ {value} | {name} }}}}" for value in VALUES)
    yield from (f"{{{{ {value} | {name}({argument}) }}}}" for argument in ARGUMENTS for value in FEW)
    for option, argument in _options(options):
        yield from (f"{{{{ {value} | {name}({option}={argument}) }}}}" for value in FEW[:4])


def _test(name: str, options: Mapping[str, Any]) -> Iterator[str]:
    yield from (f"{{{{ {value} is {name} }}}}" for value in VALUES)
    yield from (f"{{{{ {value} is {name}({argument}) }}}}" for argument in ARGUMENTS for value in FEW)
    for option, argument in _options(options):
        yield from (f"{{{{ {value} is {name}({option}={argument}) }}}}" for value in FEW[:3])


def _lookup(name: str, options: Mapping[str, Any]) -> Iterator[str]:
    yield f"{{{{ query('{name}') }}}}"
    yield from (f"{{{{ query('{name}', {value}) }}}}" for value in VALUES)
    yield f"{{{{ lookup('{name}', 'text', 'more') }}}}"
    yield f"{{{{ lookup('{name}', 'text', errors='ignore') }}}}"
    for option, argument in _options(options):
        yield f"{{{{ query('{name}', 'text', {option}={argument}) }}}}"


def _options(options: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Return options, each with values of the right type and of wrong types."""
    for option, spec in options.items():
        if not re.fullmatch(r"[a-z]\w*", option) or option == "errors":
            continue
        choices: Any = spec.get("choices") or ()
        for choice in list(choices)[:3]:
            yield option, repr(choice)
        yield from ((option, value) for value in _TYPED.get(str(spec.get("type", "")), _TEXTS))


def from_examples(text: str, short: str) -> tuple[list[str], dict[str, Any]]:
    """Return the templates of a plugin's EXAMPLES that name it, and the variables that they set."""
    variables: dict[str, Any] = {}
    templates: list[str] = []
    try:
        documents = list(yaml.load_all(text, _Loader))  # a safe loader
    except yaml.YAMLError:
        documents = []
        templates += re.findall(r"\{\{.*?\}\}", text)
    for document in documents:
        for key, value in _walk(document):
            if key in {"vars", "set_fact", "ansible.builtin.set_fact"} and isinstance(value, dict):
                variables.update({str(name): item for name, item in value.items() if str(name).isidentifier()})  # type: ignore[misc]
            elif isinstance(value, str):
                templates += _templates(key, value)
    pattern = re.compile(rf"\b{re.escape(short)}\b")
    return [each for each in dict.fromkeys(templates) if pattern.search(each)], _plain(variables)


def _templates(key: str, value: str) -> list[str]:
    if "{{" in value:
        return [value.strip()]
    if key in {"that", "when", "var", "assert", "until", "failed_when"}:
        return [f"{{{{ {value.strip()} }}}}"]
    return []


def _walk(value: Any, key: str = "") -> Iterator[tuple[str, Any]]:
    """Return every value inside `value`, each with the key that leads to it."""
    yield key, value
    if isinstance(value, dict):
        for name, item in value.items():  # type: ignore[misc]
            yield from _walk(item, str(name))
    elif isinstance(value, list):
        for item in value:  # type: ignore[misc]
            yield from _walk(item, key)


def _plain(value: Any) -> Any:
    """Convert `value` to JSON data."""
    if isinstance(value, dict):
        return {str(key): _plain(item) for key, item in value.items()}  # type: ignore[misc]
    if isinstance(value, list):
        return [_plain(item) for item in value]  # type: ignore[misc]
    return value if isinstance(value, (str, int, float, bool, type(None))) else str(value)


class _Loader(yaml.SafeLoader):
    """Reads examples, whatever their tags."""


def _untagged(loader: yaml.SafeLoader, _: str, node: yaml.Node) -> Any:
    if isinstance(node, yaml.ScalarNode):
        return loader.construct_scalar(node)
    if isinstance(node, yaml.SequenceNode):
        return loader.construct_sequence(node, deep=True)
    return loader.construct_mapping(node, deep=True) if isinstance(node, yaml.MappingNode) else None


_Loader.add_multi_constructor("!", _untagged)


def configurations(name: str, documentation: Mapping[str, Any]) -> Iterable[str]:
    """Return texts of inventory sources for the plugin `name`: those of its EXAMPLES, and bare ones."""
    yield f"plugin: {name}\n"
    yield f"plugin: {name}\nstrict: true\nno_such_option: 1\n"
    for part in re.split(r"(?m)^---\s*$|^(?=#.*\n+plugin:)|^(?=plugin:)", str(documentation.get("examples") or "")):
        if re.search(r"(?m)^plugin:", part):
            yield part
