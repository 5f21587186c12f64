"""Which project a stack belongs to."""

import pytest
from ledger_rows import report

from pyplay.ledger import intents
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.projects import check_project, move_projects, projects_using, record_project
from pyplay.ledger.writer import Writer


def use(ledger, stack, project):
    record_project(ledger, stack, project)
    Writer(ledger, "run").write([report("a", None, {}, stack=stack)])


@pytest.mark.parametrize(("stack", "is_planned", "projects"), [("s", False, "ab"), ("s", True, "ab"), ("other", False, "b"), ("other", True, "b")])  # fmt: skip
def test_a_stack_is_free_while_it_has_no_resources_and_none_are_coming(local, stack, is_planned, projects):
    record_project(local, "s", "a")
    reports = [report("a", None, {}, stack=stack)]
    if is_planned:
        intents.add(local, reports, "run")
    else:
        Writer(local, "run").write(reports)
    use(local, "s", "b")
    assert projects_using(local, "s") == list(projects)


def test_another_project_may_neither_use_a_stack_nor_move_into_it(local):
    for stack, project in ("s", "a"), ("t", "b"), ("u", "a"):
        use(local, stack, project)
    check_project(local, "s", "a", "hint")
    with pytest.raises(LedgerError, match="belongs to the project a"):
        check_project(local, "s", "b", "hint")
    with pytest.raises(LedgerError, match="t belongs to b"):
        move_projects(local, "s", "t")
    for old, new in ("s", "u"), ("unused", "t"), ("s", "new"):
        move_projects(local, old, new)
    Writer(local, "run").write([report("a", None, {}, stack="new")])
    assert [projects_using(local, stack) for stack in ("t", "u", "new")] == [["b"], ["a"], ["a"]]
