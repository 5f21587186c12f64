"""Every place that makes a string a template is listed here, with the reason why no host can choose that string."""

from __future__ import annotations

import re
from collections import Counter
from pathlib import Path

from pyplay.base.source import text

SOURCE = Path(text.__file__).parents[2]
MARKING = re.compile(r"(?<!class )\b(?:Trusted|Secret|Unconnected|TemplateKey)\(")
BEFORE_ANY_HOST = re.compile(r"language/inventory/|run/(?!history/|resume/)")
"""This code reads only inventories and the command line."""

REASONS = {
    "the user's own files or input": {
        "scheduler/interactive/debugger.py": 1, "scheduler/interactive/prompts.py": 2, "tasks/contract/value_types.py": 1,
        "language/playbook/arguments.py": 6, "base/source/vault.py": 2, "base/source/yaml.py": 1,
        "language/templating/file_variables.py": 1, "plugins/adapters/vars_plugins.py": 1, "plugins/api/plugin_options.py": 1, "scheduler/graph/profiles.py": 1,
    },
    "a part or a rewriting of text that the user wrote": {
        "tasks/actions/local/set_stats.py": 1, "scheduler/batch.py": 1, "commands/explain/assignments.py": 1, "scheduler/render.py": 2, "scheduler/graph/preview.py": 1,
        "base/source/splitter.py": 1, "language/templating/conditional.py": 4, "tasks/actions/local/debug.py": 1, "language/templating/functions.py": 1, "language/templating/lazy.py": 1,
        "plugins/api/construct.py": 4, "language/variables/magic.py": 1, "tasks/projections.py": 2, "language/playbook/repeats.py": 1,
        "scheduler/hidden_values.py": 1,
    },
    "a constant, a number or the name of a variable": {
        "playset/project.py": 1, "language/playbook/fields.py": 1, "language/playbook/taskparse.py": 1,
        "language/templating/lookups/variables.py": 1, "language/templating/text_files.py": 1,
        "state/lifecycle/triggers.py": 1, "plugins/api/templar.py": 2, "plugins/api/ansible/inventory/data.py": 1, "commands/explain/place.py": 1,
    },
    "a host's name, but only as a quoted string": {"tasks/keywords.py": 2, "language/variables/magic.py": 1},
    "a playbook or a plugin asks for it": {
        "language/templating/filters/marks.py": 1, "plugins/api/ansible/parsing/dataloader.py": 1,
        "plugins/api/ansible/template.py": 1, "plugins/api/ansible/utils/unsafe_proxy.py": 1,
    },
}  # fmt: skip


def test_each_place_that_trusts_a_string_has_a_reason() -> None:
    """Use `Computed` for a rendered value, unless it has to be evaluated."""
    counts = {str(path.relative_to(SOURCE)): len(MARKING.findall(path.read_text())) for path in SOURCE.rglob("*.py")}
    found = {name: count for name, count in counts.items() if count and not BEFORE_ANY_HOST.match(name)}
    assert found == sum(map(Counter, REASONS.values()), Counter())
