"""Read the examples in the documentation of filters, tests and lookups, and make a playbook that evaluates them.

Only the templates and conditions of an example are evaluated, with the variables that it defines. Its tasks never run.
"""

import ast
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import batched
from pathlib import Path
from typing import Any

import yaml

OFFLINE_LOOKUPS = {
    "amazon.aws": "aws_collection_constants",
    "ansible.builtin": "config csvfile dict env file fileglob first_found indexed_items ini inventory_hostnames items"
    " list nested random_choice sequence subelements template together varnames vars",
    "ansible.utils": "get_path index_of to_paths validate",
    "awx.awx": "schedule_rrule schedule_rruleset",
    "cisco.aci": "interface_range",
    "community.general": "binary_file cartesian collection_version dependent filetree flattened merge_variables"
    " random_pet random_string random_words",
    "community.hashi_vault": "vault_ansible_settings",
    "netapp_eseries.santricity": "santricity_host santricity_host_detail santricity_lun_mapping"
    " santricity_storage_pool santricity_volume",
}
_ALLOWED = {f"{collection}.{name}" for collection, names in OFFLINE_LOOKUPS.items() for name in names.split()}
_LOOKUP = re.compile(r"""\b(?:lookup|query|q)\s*\(\s*(?:["']([\w.]+)["']\s*[,)])?""")
_USES_NETWORK = re.compile(r"resolvable|gcp_kms")
_CONDITIONS = ("when", "that", "failed_when", "changed_when", "until", "var")
_TASK_LISTS = ("tasks", "pre_tasks", "post_tasks", "block", "rescue", "always")
# An example may not set these.
_RESERVED = re.compile(r"ansible_.*|hostvars|groups|vars|omit|lookup|query|q|range|dict|now|example_.*|inventory_.*")
_BATCH = 30  # ansible-core loads the plugins again for each task, and copies all of its variables for each item


@dataclass(frozen=True)
class Example:
    """A template in the documentation of `plugin`, and the variables that are defined at that point."""

    plugin: str
    template: str
    variables: dict[str, Any]


class _Loader(yaml.CSafeLoader):
    """Ignores tags such as `!vault`."""


_Loader.add_multi_constructor("!", lambda _loader, _tag, node: node.value if isinstance(node.value, str) else None)


def examples_of(collection: str, plugins: Path, earlier: list[Path]) -> Iterator[Example]:
    """Yield the examples of the plugins in the directory `plugins`, unless one of `earlier` has the same plugin."""
    shared = ("plugin_utils", "module_utils", "sub_plugins")
    earlier = [other for other in earlier if all(_files(other / name) == _files(plugins / name) for name in shared)]
    for kind in "filter", "test", "lookup":
        code = _files(plugins / kind)
        for path in sorted((plugins / kind).glob("*.*")):
            if kind == "lookup" and f"{collection}.{path.stem}" not in _ALLOWED:
                continue
            is_source = path.suffix == ".py"
            copies = [other / kind / path.name for other in earlier if is_source or _files(other / kind) == code]
            if any(copy.exists() and copy.read_bytes() == path.read_bytes() for copy in copies):
                continue
            variables: dict[str, Any] = {}
            for document in _documents(_text_of_examples(path)):
                for template, known in _templates(document, variables):
                    if _is_offline(template):
                        yield Example(f"{collection}.{path.stem} ({kind})", template, _used(template, known))


def _files(directory: Path) -> dict[Path, bytes]:
    return {path.relative_to(directory): path.read_bytes() for path in directory.rglob("*.py")}


def _text_of_examples(path: Path) -> str:
    if path.suffix in {".yml", ".yaml"}:
        return yaml.load(path.read_text(), _Loader).get("EXAMPLES") or ""
    for node in ast.parse(path.read_text()).body if path.suffix == ".py" else ():
        if isinstance(node, ast.Assign) and getattr(node.targets[0], "id", "") == "EXAMPLES":
            return getattr(node.value, "value", "")
    return ""


def _documents(text: str) -> Iterator[Any]:
    """Yield each top-level item of `text` as data. Many texts mix tasks with their output, and are not valid YAML."""
    lines = [line for line in text.splitlines() if line.strip() and not line.lstrip().startswith(("#", "---"))]
    indent = len(lines[0]) - len(lines[0].lstrip()) if lines else 0
    for item in re.split(rf"(?m)^(?= {{{indent}}}[^\s\]}}])", text):
        try:
            yield yaml.load(item, _Loader)
        except yaml.YAMLError, ValueError:
            yield from re.findall(r"(?m)^[^#\n]*?(\{\{.*\}\})", item)


def _templates(node: Any, variables: dict[str, Any], *, is_task: bool = False) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield the templates in `node`, each with its variables. Later examples often use those of earlier ones."""
    if isinstance(node, list):
        for item in node:
            yield from _templates(item, variables, is_task=True)
    elif isinstance(node, dict) and is_task:
        yield from _templates_of_task(node, variables)
    elif isinstance(node, dict):
        yield from _templates_of_task({"vars": node.get("vars", node), **node}, variables)
    else:
        yield from ((template, dict(variables)) for template in _strings(node))


def _templates_of_task(task: dict[Any, Any], variables: dict[str, Any]) -> Iterator[tuple[str, dict[str, Any]]]:
    if isinstance(task.get("vars"), dict):
        variables.update(task["vars"])
    templates = [text for key, value in task.items() if key not in _TASK_LISTS for text in _strings(value, key)]
    for key, value in task.items():
        if key == "loop" or str(key).startswith("with_"):
            lookup = "ansible.builtin.list" if key == "loop" else key.removeprefix("with_")
            variables["terms_of_loop"] = value
            items = f"query('{lookup}', *(terms_of_loop if terms_of_loop | type_debug == 'list' else [terms_of_loop]))"
            variables["item"] = f"{{{{ {items} | first }}}}"
            templates += [f"{{{{ {items} }}}}"] * (key != "loop")
    yield from ((template, dict(variables)) for template in dict.fromkeys(templates))
    for key, value in task.items():
        if str(key).endswith("set_fact") and isinstance(value, dict):
            variables.update(value)
        elif key in _TASK_LISTS:
            yield from _templates(value, variables)


def _strings(value: Any, key: Any = None) -> Iterator[str]:
    """Yield the templates in the `value` of `key`. A condition is made into one."""
    if isinstance(value, dict):
        for inner_key, item in value.items():
            yield from _strings(item, inner_key)
    elif isinstance(value, list):
        for item in value:
            yield from _strings(item, key)
    elif isinstance(value, str) and ("{{" in value or "{%" in value):
        if re.search(r"\||\(|\bis\b", value):  # otherwise it calls no plugin
            yield value
    elif isinstance(value, str) and key in _CONDITIONS:
        yield from _strings(f"{{{{ {value} }}}}")


def _is_offline(text: str) -> bool:
    """Whether `text` calls only the listed lookups. One whose name is computed is not allowed."""
    names = [name if "." in name else f"ansible.builtin.{name}" for name in _LOOKUP.findall(text)]
    return _ALLOWED.issuperset(names) and not _USES_NETWORK.search(text)


def _used(template: str, variables: dict[str, Any]) -> dict[str, Any]:
    """Return those of `variables` that `template` may need, and that are safe to evaluate."""
    used: dict[str, Any] = {}
    words = re.findall(r"[A-Za-z_]\w*", template)
    for word in words:  # it grows meanwhile
        if word in variables and word not in used and not _RESERVED.fullmatch(word):
            templates = " ".join(_strings(variables[word]))
            if _is_offline(templates):
                used[word] = variables[word]
                words += re.findall(r"[A-Za-z_]\w*", str(variables[word]))
    return used


def playbook(examples: list[Example]) -> str:
    """Return a playbook that evaluates `examples`, and writes the list of results to `results.json`."""
    tasks = [
        _task(batch, f"example_run_{number}") for number, batch in enumerate(batched(examples, _BATCH, strict=False))
    ]
    results = " + ".join(f"{task['register']}.results" for task in tasks)
    save = {"copy": {"dest": "{{ playbook_dir }}/results.json", "content": f"{{{{ ({results}) | to_json }}}}"}}
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [*tasks, save]}
    return yaml.safe_dump([play], sort_keys=False, width=10_000)


def _task(examples: Sequence[Example], register: str) -> dict[str, Any]:
    """Return a task whose loop evaluates `examples`. Each variable has the value that the current example gives it."""
    names = {name for example in examples for name in example.variables}
    variables: dict[str, Any] = {
        name: f"{{{{ example_variables[example_index]['{name}'] }}}}" for name in sorted(names)
    }
    variables["example_variables"] = [example.variables for example in examples]
    variables["example_templates"] = [example.template for example in examples]
    return {
        "debug": {"msg": "{{ example_templates[example_index] }}"},
        "loop": list(range(len(examples))),
        "loop_control": {"loop_var": "example_index"},
        "vars": variables,
        "register": register,
        "ignore_errors": True,
    }
