"""`compat = 2.16` equals ansible-core 2.16. For more random projects: `python -m random_projects --old`."""

from __future__ import annotations

from itertools import count
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
import yaml
from projects import OLD_ORACLE, needs_old_oracle
from random_projects.generate import Project
from random_projects.old_release import LATER_BEHAVIOUR, old_project
from random_projects.runs import Pair

if TYPE_CHECKING:
    from collections.abc import Iterator

HERE = Path(__file__).parent
VALUES = yaml.safe_load((HERE / "old_values.yml").read_text(encoding="utf-8"))
LOCAL = {"ansible_connection": "local", "ansible_python_interpreter": "/usr/bin/python3"}


@pytest.fixture(scope="module")
def pair(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Pair]:
    both = Pair(tmp_path_factory.mktemp("old"), OLD_ORACLE or "", old=True)
    yield both
    both.close()


@pytest.mark.parity
@needs_old_oracle
def test_values_and_conditions_are_those_of_the_old_release(pair: Pair) -> None:
    stored = {f"v{index}": template for index, template in enumerate(VALUES["templates"])}
    tasks: list[Any] = [
        {"debug": {"msg": {name: [template] for name, template in stored.items()}}},
        {"set_fact": stored},
        {"debug": {"msg": {name: [f"{{{{ {name} }}}}"] for name in stored}}},
        *({"name": f"T{index}", "debug": {}, "when": when} for index, when in enumerate(VALUES["conditions"])),
        *VALUES["tasks"],
    ]
    play = {"hosts": "a", "gather_facts": False, "vars": VALUES["vars"], "tasks": tasks}
    made = Project({"hosts.yml": {"all": {"hosts": {"a": LOCAL}}}, "site.yml": [play], **VALUES["files"]})
    assert pair.pyplay.run(made).code == 0
    assert pair.difference(made) is None


@pytest.mark.parity
@pytest.mark.gate_cases("1", "2", "3")
@needs_old_oracle
@pytest.mark.parametrize("seed", range(1, 51))
def test_random_projects_agree_or_differ_as_documented(pair: Pair, seed: int) -> None:
    candidates = map(old_project, count(seed, 1000))
    # Others may differ between two runs of ansible-core.
    made = next(each for each in candidates if each.ordered and "union" not in str(each.files))
    difference = pair.difference(made)
    assert difference is None or difference.documented, str(difference)


def test_the_excused_difference_is_in_the_documentation() -> None:
    assert LATER_BEHAVIOUR in (HERE.parents[1] / "docs/reference/old-projects.md").read_text(encoding="utf-8")
