"""Prints, as JSON, what the code of ansible-core accepts for each module named in the arguments. Run it with core's Python.

For a module, these are sets of arguments that pass its own validator. For an action, they are the names that it reads.
"""

from __future__ import annotations

import importlib
import itertools
import json
import re
import sys
from pathlib import Path
from typing import Any

from ansible.module_utils import basic
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.plugins.loader import action_loader, init_plugin_loader

RULES = ("mutually_exclusive", "required_together", "required_one_of", "required_if", "required_by")
VALUES = [
    "a",
    "1",
    1,
    0,
    1.5,
    "1.0",
    True,
    "yes",
    "off",
    ["a"],
    [1],
    "a,b",
    {"a": "b"},
    "a=b",
    '{"a": 1}',
    [{"a": "b"}],
    [],
]
READ = r"""args(?:\.get\(|\.pop\(|\[)['"](\w+)['"](?!\] = )|['"](\w+)['"] in self\._task\.args"""


class Declared(BaseException):
    """Ends a module at its call of AnsibleModule."""


def declare(_self: object, argument_spec: dict[str, Any], **keywords: Any) -> None:
    common = basic.FILE_COMMON_ARGUMENTS if keywords.get("add_file_common_args") else {}
    raise Declared(common | argument_spec, {rule: keywords[rule] for rule in RULES if keywords.get(rule)})


def of_module(module: Any) -> list[dict[str, Any]]:
    try:
        module.main()
    except Declared as declared:
        spec, rules = declared.args
    else:
        raise SystemExit(f"{module.__name__} declares no options")
    validator = ArgumentSpecValidator(spec, **rules)
    samples = {name: (list(option.get("choices") or ()) + VALUES) for name, option in spec.items()}

    def passes(args: dict[str, Any]) -> bool:
        return not validator.validate(args).error_messages

    def fits(name: str, value: Any) -> bool:
        try:
            return not ArgumentSpecValidator({name: spec[name]}).validate({name: value}).error_messages
        except TypeError, AttributeError, ValueError:  # on suboptions that are no mapping
            return False

    samples = {name: [value for value in values if fits(name, value)] for name, values in samples.items()}
    usual = {name: values[0] for name, values in samples.items() if values}
    required = {name: usual[name] for name, option in spec.items() if option.get("required")}
    ruled = [name for name in usual if re.search(rf"'{name}'", repr(rules))]
    extras = [dict(each) for size in (0, 1, 2) for each in itertools.combinations([(n, usual[n]) for n in ruled], size)]
    accepted = [required | extra for extra in extras if passes(required | extra)]
    for name, first in usual.items():
        base = next((required | extra for extra in extras if passes(required | extra | {name: first})), None)
        others = {key: value for key, value in (base or {}).items() if key != name}
        tried = [{name: value} for value in samples[name]] + [{alias: first} for alias in spec[name].get("aliases", ())]
        accepted += [others | each for each in tried if passes(others | each)]
    return accepted


def of_action(name: str) -> list[str]:
    action = action_loader.get(name, class_only=True)
    if action is None:
        return []
    source = Path(sys.modules[action.__module__].__file__).read_text(encoding="utf-8")
    return sorted(action._VALID_ARGS or {"".join(found) for found in re.findall(READ, source)})


def main() -> None:
    init_plugin_loader()
    basic.AnsibleModule.__init__ = declare
    found: dict[str, Any] = {}
    for name in sorted(sys.argv[1:], reverse=True):  # dnf changes the options that it shares with dnf5
        runs = {"shell": "command"}.get(name, name)
        collection, _, short = runs.rpartition(".")
        module = importlib.import_module(
            f"ansible_collections.{collection}.plugins.modules.{short}" if collection else f"ansible.modules.{short}"
        )
        found[name] = {"arguments": of_module(module) if hasattr(module, "main") else [], "names": of_action(name)}
    json.dump(found, sys.stdout)


main()
