"""Keep two projects that share a ledger from using the same stack by accident.

A stack is named after its playbook by default, and many projects have a `site.yml`. If two projects recorded into one
stack, `--prune` in either would remove the resources of the other. The ledger therefore remembers which projects use
each stack.
"""

from collections.abc import Sequence

from pyplay.ledger.documents import update
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.kinds.intent import all_intents
from pyplay.ledger.kinds.projects import PROJECTS
from pyplay.ledger.model import Transaction
lazy from pyplay.ledger.store.sql import Ledger

_MAX_PROJECTS = 100  # for each stack; a CI system without git may give every job a new path


def has_resources(ledger: Ledger, stack: str) -> bool:
    """Whether the ledger records any resource for `stack`."""
    entries = (entry for scope in ledger.scopes(stack) for entry in ledger.entries(scope).values())
    return any(claim.stack == stack for entry in entries for claim in entry.claims)


def projects_using(ledger: Ledger, stack: str) -> Sequence[str]:
    """Return the projects that use `stack`.

    A stack counts as unused if it has no resources and no apply is about to create any.
    """
    return _if_in_use(ledger, stack, PROJECTS.read(ledger, stack))


def _if_in_use(ledger: Ledger, stack: str, projects: Sequence[str]) -> Sequence[str]:
    if not projects or has_resources(ledger, stack):
        return projects
    planned = (intent.entry for intent in all_intents(ledger))
    return projects if any(entry.claims[0].stack == stack for entry in planned) else ()


def other_projects(ledger: Ledger, stack: str, project: str) -> Sequence[str]:
    """Return the projects that use `stack`. If `project` is one of them, return nothing instead."""
    projects = PROJECTS.read(ledger, stack)
    return () if project in projects else _if_in_use(ledger, stack, projects)


def check_project(ledger: Ledger, stack: str, project: str, hint: str) -> None:
    """Raise LedgerError, with `hint`, if `stack` belongs to a project other than `project`."""
    if others := other_projects(ledger, stack, project):
        message = f"the stack {stack} belongs to the project {others[-1]}, but this project is {project}"
        raise LedgerError.of("other-project", message, help=hint)


def record_project(ledger: Ledger, stack: str, project: str) -> None:
    """Record that `project` uses `stack`. Earlier projects are dropped if the stack is empty. Raises LedgerError."""
    update(ledger, lambda: _addition(ledger, stack, [project]))


def move_projects(ledger: Ledger, old: str, new: str) -> None:
    """Record that the projects of the stack `old` now use the stack `new`.

    Raises LedgerError if `new` belongs to another project.
    """
    moving = projects_using(ledger, old)
    if moving and (present := projects_using(ledger, new)) and set(moving).isdisjoint(present):
        message = f"the stack {old} belongs to the project {moving[-1]}, but {new} belongs to {present[-1]}"
        raise LedgerError.of("other-project", message, help="choose another name for the stack")
    update(ledger, lambda: _addition(ledger, new, moving))


def _addition(ledger: Ledger, stack: str, projects: Sequence[str]) -> Transaction:
    stored = PROJECTS.stored(ledger, stack)
    if set(projects) <= set(stored.value):
        return Transaction()
    names = list(dict.fromkeys((*_if_in_use(ledger, stack, stored.value), *projects)))
    return Transaction(put=[stored.with_value(names[-_MAX_PROJECTS:])])
