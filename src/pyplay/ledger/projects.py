"""Keep two projects that share a ledger from using the same stack by accident.

A stack is named after its playbook by default, and many projects have a `site.yml`. If two of them recorded into one
stack, `--prune` in either would remove the resources of the other. So the ledger remembers which project uses a stack.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from pyplay.ledger.base import Batch, Ledger
from pyplay.ledger.documents import PROJECTS, update
from pyplay.ledger.errors import LedgerError
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Sequence
    from pathlib import Path


def project_name(directory: Path) -> str:
    """Return a name for the project in `directory` that is the same in all its checkouts, if possible.

    Inside a git checkout, this is the address of the remote `origin`, followed by the path within the checkout:
    `git.example.com/ops/fleet//shop`. Otherwise it is the path of the directory.
    """
    top = next((place for place in (directory, *directory.parents) if (place / ".git").exists()), None)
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


def other_projects(ledger: Ledger, stack: str, project: str) -> Sequence[str]:
    """Return the projects that use `stack`, unless `project` is one of them or the stack has no entries left."""
    projects: Sequence[str] = ledger.document(PROJECTS, stack).body or ()
    return () if project in projects or not ledger.scopes(stack) else projects


def check_project(ledger: Ledger, stack: str, project: str) -> None:
    """Raise LedgerError if `stack` belongs to a project other than `project`."""
    if others := other_projects(ledger, stack, project):
        message = f"the stack {stack} belongs to the project {others[-1]}, but this project is {project}"
        hint = (
            "if they are different projects, choose another name with --stack or use another --workspace; "
            f"if they are the same project, apply once with --stack {stack}"
        )
        raise LedgerError.of("other-project", message, help=hint)


def record_project(ledger: Ledger, stack: str, project: str) -> None:
    """Record that `project` uses `stack`. Earlier projects are dropped if the stack is empty. Raises LedgerError."""

    def add_project() -> Batch:
        document = ledger.document(PROJECTS, stack)
        if project in (document.body or ()):
            return Batch()
        return Batch(put=[replace(document, body=[*other_projects(ledger, stack, project), project])])

    update(ledger, add_project)
