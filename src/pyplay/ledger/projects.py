"""Keep two projects that share a ledger from using the same stack by accident.

A *stack* is one playbook's share of the ledger. It is named after the playbook by default, and many projects have a
`site.yml`. If two projects recorded into one stack, `--prune` in either would remove the resources of the other. The
ledger therefore remembers which projects use each stack.
"""

from __future__ import annotations

import os
import re
from typing import TYPE_CHECKING

from pyplay.ledger.documents import INTENT, PROJECTS, update
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.model import Transaction
from pyplay.startup.dataclass import replace
from pyplay.startup.late_modules import late_modules

with late_modules("pyplay.ledger.intents"):  # not needed by a project that already uses its stack
    from pyplay.ledger import intents

if TYPE_CHECKING:
    from collections.abc import Sequence
    from pathlib import Path

    from pyplay.ledger.store.sql import Ledger

_ROOT_NAMES = ("ansible.cfg", ".git")
_MAX_PROJECTS = 100  # for each stack; a CI system without git may give every job a new path


def project_root(directory: Path) -> Path:
    """Return the root of the project that contains `directory`.

    This is the nearest directory, starting with `directory` itself, that has an `ansible.cfg` or a `.git`. If no
    directory has one, `directory` is returned.
    """
    return _nearest_with(directory, *_ROOT_NAMES) or directory


def is_project_root(directory: Path) -> bool:
    """Whether `directory` has an `ansible.cfg` or a `.git`."""
    return _nearest_with(directory, *_ROOT_NAMES) == directory


def _nearest_with(directory: Path, *names: str) -> Path | None:
    places = (directory, *directory.parents)
    return next((place for place in places if any(os.path.lexists(place / name) for name in names)), None)


def project_name(directory: Path) -> str:
    """Return a name for the project in `directory` that is the same in all its checkouts, if possible.

    Inside a git checkout, this is the address of the remote `origin`, followed by the path within the checkout:
    `git.example.com/ops/fleet//shop`. Otherwise it is the path of the directory.
    """
    top = _nearest_with(directory, ".git")
    if top is None or not (url := _origin_url(top / ".git")):
        return str(directory)
    return _repository_name(url) + ("" if top == directory else f"//{directory.relative_to(top)}")


def _origin_url(git: Path) -> str:
    """Return the URL of the remote `origin`, or "" if there is none. Source: gitrepository-layout(5)."""
    try:
        if git.is_file():  # in a worktree or submodule, `.git` holds the path of the real directory
            git = git.parent / git.read_text().removeprefix("gitdir:").strip()
        if (git / "commondir").exists():
            git /= (git / "commondir").read_text().strip()
        section = (git / "config").read_text().partition('[remote "origin"]')[2].partition("\n[")[0]
    except (OSError, ValueError):
        return ""
    settings = (line.partition("=") for line in section.splitlines())
    return next((value.strip(' \t"') for name, _, value in settings if name.strip() == "url"), "")


def _repository_name(url: str) -> str:
    """Return `HOST/PATH` without credentials, so that the SSH and HTTPS URLs of a repository get the same name."""
    address = re.sub(r":\d+/", "/", url.partition("://")[2]) if "://" in url else url
    return address.rpartition("@")[2].replace(":", "/", 1).rstrip("/").removesuffix(".git").lower()


def has_resources(ledger: Ledger, stack: str) -> bool:
    """Whether the ledger records any resource for `stack`."""
    entries = (entry for scope in ledger.scopes(stack) for entry in ledger.entries(scope).values())
    return any(claim.stack == stack for entry in entries for claim in entry.claims)


def projects_using(ledger: Ledger, stack: str) -> Sequence[str]:
    """Return the projects that use `stack`.

    A stack counts as unused if it has no resources and no apply is about to create any.
    """
    projects: Sequence[str] = ledger.document(PROJECTS, stack).body or ()
    if not projects or has_resources(ledger, stack):
        return projects
    planned = (intent.entry for document in ledger.documents(INTENT) for intent in intents.read(ledger, document))
    return projects if any(entry.claims[0].stack == stack for entry in planned) else ()


def other_projects(ledger: Ledger, stack: str, project: str) -> Sequence[str]:
    """Return the projects that use `stack`. If `project` is one of them, return nothing instead."""
    return () if project in (ledger.document(PROJECTS, stack).body or ()) else projects_using(ledger, stack)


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
    document = ledger.document(PROJECTS, stack)
    if set(projects) <= set(document.body or ()):
        return Transaction()
    names = list(dict.fromkeys((*projects_using(ledger, stack), *projects)))
    return Transaction(put=[replace(document, body=names[-_MAX_PROJECTS:])])
