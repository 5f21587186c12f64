"""A line or block is pruned although the task that succeeds it writes similar lines into the same file."""

from __future__ import annotations

import pytest
from prunes import apply, write

pytestmark = pytest.mark.long


def line(text, **options):
    return "lineinfile", {"line": text, **options}


def block(text, **options):
    return "blockinfile", {"block": text, "marker": "{mark}", **options}


# By file: the old task, the new one, and the lines after the prune. Each file starts as `k=0`.
CASES = {
    "same_text": (line("a=1"), block("a=1"), "k=0 BEGIN a=1 END"),
    "block_above": (line("a=1"), block("a=1", insertbefore="BOF"), "BEGIN a=1 END k=0"),
    "restored": (line("k=1", regexp="^k="), block("k=2"), "k=0 BEGIN k=2 END"),
    "same_pattern": (line("a=1", regexp="^a="), line("a=2"), "k=0 a=2"),
    "inside_block": (block("a=1"), line("b=1", insertafter="^a="), "k=0 b=1"),
    "still_needed": (block("a=1"), line("a=1"), "k=0 BEGIN a=1 END"),
    "edited_by_hand": (line("a=1", regexp="^a="), block("a=1"), "k=0 a=mine BEGIN a=1 END"),
    "deleted_by_hand": (line("a=1"), block("a=1"), "k=0 BEGIN a=1 END"),
}


def task(name, module, options):
    return {module: {"path": f"{{{{ playbook_dir }}}}/t/{name}", **options}}


def test_only_the_lines_of_the_old_task_go(pyplay):
    pyplay.write({f"t/{name}": "k=0\n" for name in CASES})
    write(pyplay, {"tasks": [task(name, *old) for name, (old, _, _) in CASES.items()]})
    apply(pyplay, "-ia,")
    pyplay.write({"t/edited_by_hand": "k=0\na=mine\n", "t/deleted_by_hand": "k=0\n"})
    write(pyplay, {"tasks": [task(name, *new) for name, (_, new, _) in CASES.items()]})
    assert "another task manages the same lines" in apply(pyplay, "-ia,", "--prune", code=2)
    for name, (_, _, lines) in CASES.items():
        assert (pyplay.root / "t" / name).read_text() == lines.replace(" ", "\n") + "\n", name
