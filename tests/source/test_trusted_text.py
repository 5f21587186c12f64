"""Every place that makes a string a template is listed here, with the reason why no host can choose that string."""

from __future__ import annotations

import re
from pathlib import Path

from pyplay.source import text

SOURCE = Path(text.__file__).parents[1]
MARKING = re.compile(r"(?<!class )\b(?:Trusted|Secret|SelfReference|TemplateKey)\(")
BEFORE_ANY_HOST = ("inventory/", "run/")
"""This code reads only inventories and the command line."""

REASONS = {
    "the user's own files or input": {
        "engine/interactive/debugger.py": 1, "engine/interactive/prompts.py": 2, "contract/value_types.py": 1,
        "playbook/arguments.py": 6, "plugins/callbacks/base.py": 1, "source/vault.py": 2, "source/yaml.py": 1,
        "templating/file_variables.py": 1, "plugins/adapters/vars_plugins.py": 1, "graph/profiles.py": 1,
    },
    "a part or a rewriting of text that the user wrote": {
        "actions/local/set_stats.py": 1, "engine/batch.py": 1, "explain/assignments.py": 1, "engine/render.py": 2, "graph/preview.py": 1,
        "source/splitter.py": 1, "templating/conditional.py": 1, "templating/functions.py": 1, "templating/lazy.py": 1,
        "plugins/api/ansible/plugins/inventory/__init__.py": 1, "variables/magic.py": 1, "tasks/projections.py": 2,
    },
    "a constant, a number or the name of a variable": {
        "playset/project.py": 1, "playbook/fields.py": 1, "playbook/taskparse.py": 1,
        "templating/lookups/variables.py": 1, "templating/text_files.py": 1,
        "planning/lifecycle/triggers.py": 1, "plugins/api/templar.py": 1, "explain/place.py": 1,
    },
    "a host's name, but only as a quoted string": {"tasks/delegate_vars.py": 3, "tasks/keywords.py": 1},
    "a playbook or a plugin asks for it": {
        "templating/filters/marks.py": 1, "plugins/api/ansible/parsing/dataloader.py": 1,
        "plugins/api/ansible/template.py": 1, "plugins/api/ansible/utils/unsafe_proxy.py": 1,
    },
}  # fmt: skip


def test_each_place_that_trusts_a_string_has_a_reason() -> None:
    """Use `Computed` for a rendered value, unless it has to be evaluated."""
    counts = {str(path.relative_to(SOURCE)): len(MARKING.findall(path.read_text())) for path in SOURCE.rglob("*.py")}
    found = {name: count for name, count in counts.items() if count and not name.startswith(BEFORE_ANY_HOST)}
    assert found == {name: count for places in REASONS.values() for name, count in places.items()}
