"""The walk through a play's blocks: its order, and the position of each task."""

from __future__ import annotations

from loading import plain_loader

from pyplay.base.config.settings import Settings
from pyplay.language.playbook.walk import Position, Visitor, walk

PLAYBOOK = """
- hosts: all
  tasks:
    - {name: first, debug: }
    - block:
        - block: [{name: inner, debug: }]
          always: [{name: inner always, debug: }]
      rescue: [{name: rescue, debug: }]
      always: [{name: always, debug: }]
    - {name: last, debug: }
"""


def blocks():
    return plain_loader(Settings()).load_text(PLAYBOOK, "site.yml")[0].tasks


def test_tasks_come_in_written_order_with_their_positions() -> None:
    assert [(task.name, position) for task, position in walk(blocks())] == [
        ("first", Position()),
        ("inner", Position(rescued=True)),
        ("inner always", Position(rescued=True, cleanup=True)),
        ("rescue", Position(certain=False, cleanup=True)),
        ("always", Position(cleanup=True)),
        ("last", Position()),
    ]


def test_a_visitor_decides_what_each_task_yields() -> None:
    class WithoutCleanup(Visitor):
        def visit(self, task, position):
            return () if position.cleanup else super().visit(task, position)

    assert [task.name for task, _ in WithoutCleanup().walk(blocks())] == ["first", "inner", "last"]
