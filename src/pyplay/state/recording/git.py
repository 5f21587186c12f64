"""Query git about a project's checkout: whether it is behind another one, and which files were deleted on purpose.

A prune needs both answers. A task may be missing because this checkout lacks a colleague's commit, and a file of
variables because the checkout is broken. Neither is a decision to remove anything.

Where git fails, the answer is the one that removes nothing. Outside git, no file counts as deleted on purpose, and the
modification times tell which of two copies is older.
"""

from __future__ import annotations

import hashlib
import os
from contextlib import suppress
from functools import cache, partial
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from pyplay.base.source.git import git_output
from pyplay.ledger.checkout import Checkout
from pyplay.ledger.location import root_of

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.run.project import Project

_CONFIGURATION = ("*.y*ml", *(f"{name}/**/*" for name in ("tasks", "vars", "defaults", "group_vars", "host_vars")))


class _Commit(NamedTuple):
    name: str
    time: int
    tree: str


def git_of(project: Project) -> Git:
    """Return the repository that holds the playbooks of `project`."""
    root = root_of(project.settings, project.request)
    playbooks = project.request.playbooks
    directory = Path(playbooks[0]).absolute().parent if playbooks else root
    is_unpacked_revision = ".pyplay" in directory.parts  # a playset unpacks each revision there, below the root
    if is_unpacked_revision:  # the times of its files only say when it was unpacked
        return Git(directory, directory)
    return Git(directory, root, cache(partial(_last_edit, project)))


def _last_edit(project: Project) -> int:
    """Return when the newest file of the project's tasks, variables or inventory was written."""
    loader = project.loader
    inventory = project.inventory
    bases = {play.basedir for play in loader.plays.values()} | {files.basedir for files in inventory.vars_files}
    bases |= {role.path for role in loader.roles.values()}
    paths = {path for base in bases for pattern in _CONFIGURATION for path in Path(base).glob(pattern)}
    paths.update(map(Path, (*project.request.playbooks, *inventory.parsed)))
    newest = 0
    for path in paths:
        with suppress(OSError):  # an inventory may be a list of hosts
            newest = max(newest, int(path.stat().st_mtime))
    return newest


class Git:
    """The repository around `directory`, if there is one. Paths are relative to `root`.

    `last_edit` returns the `Checkout.time` of a project that is not in git, or 0 if that is unknown.
    """

    def __init__(self, directory: Path, root: Path, last_edit: Callable[[], int] = lambda: 0) -> None:
        self._directory = directory
        self._root = root
        self._last_edit = last_edit
        self._exists = any(os.path.lexists(ancestor / ".git") for ancestor in (directory, *directory.parents))
        self._outputs: dict[tuple[str, ...], str | None] = {}

    def checkout(self) -> Checkout:
        """Return the checkout as it is now."""
        head = self._commit("HEAD")
        if not head or not self._output("ls-tree", "HEAD"):  # a project may lie in a repository that does not track it
            return Checkout(str(self._root), time=self._last_edit(), place=_directory_digest(self._directory.resolve()))
        # CI plans on a temporary merge commit. If the branch is then fast-forwarded, only its own commit survives.
        merged_branch = self._commit("HEAD^2")
        commit = merged_branch if merged_branch and merged_branch.tree == head.tree else head
        edited_files = self._output("diff", "--name-only", "HEAD", "--")
        return Checkout(
            root=str(self._root),
            commit=commit.name,
            time=commit.time,
            edits=_digest(edited_files) if edited_files else "",
            place=_directory_digest(self._root),
            tree=commit.tree,
        )

    def commit_named(self, name: str) -> str:
        """Return the commit that `name` stands for, such as a tag, or ""."""
        return self._output("rev-parse", "--verify", "--quiet", "--end-of-options", f"{name}^{{commit}}") or ""

    def _commit(self, revision: str) -> _Commit | None:
        commits = self._commits("--max-count=1", revision)
        return commits[0] if commits else None

    def _commits(self, *arguments: str) -> list[_Commit]:
        lines = (self._output("log", "--no-show-signature", "--format=%H %ct %T", *arguments, "--") or "").splitlines()
        return [_Commit(name, int(time), tree) for name, time, tree in map(str.split, lines)]

    def counterpart(self, earlier: Checkout) -> str:
        """Return the commit of `earlier`, or the one that has replaced it here after a squash or rebase.

        The replacement has the same git tree, and is not older. If an older commit has that tree, `earlier` was a
        revert to it, and so a new decision.
        """
        if not earlier.tree or self._is_ancestor(earlier.commit, "HEAD"):
            return earlier.commit
        for commit in self._commits(f"--max-age={earlier.time}", "HEAD"):
            if commit.tree == earlier.tree and not self._is_ancestor(commit.name, earlier.commit):
                return commit.name
        return earlier.commit

    def lacks(self, earlier: Checkout) -> str:
        """Return what an apply from the checkout `earlier` had and this checkout lacks, or ""."""
        now = self.checkout()
        if not earlier.commit:  # it was not in git
            # In the same directory, older files are the user's own doing, such as a restored backup.
            is_older_copy = earlier.place not in ("", now.place) and 0 < self._last_edit() < earlier.time
            return "newer files from another copy of the project" if is_older_copy else ""
        if now.commit == earlier.commit:
            # `edits` is a digest of the names of the uncommitted files, and `place` identifies the copy of the project.
            has_its_edits = earlier.edits in ("", now.edits) or earlier.place == now.place
            return "" if has_its_edits else "uncommitted changes"
        if now.commit and self._follows(earlier, now):
            return ""
        return f"the commit {earlier.commit[:10]}"

    def _follows(self, earlier: Checkout, now: Checkout) -> bool:
        """Whether the commit of `now` comes after that of `earlier`."""
        if self._is_ancestor(self.counterpart(earlier), "HEAD"):
            return True
        if self._is_ancestor(now.commit, earlier.commit):
            return False
        # The history cannot tell in a shallow clone, nor after an amend or a rebase. There the dates decide.
        if self._output("rev-parse", "--is-shallow-repository") == "true":
            return now.time > earlier.time
        refs_with_earlier = self._output("for-each-ref", "--count=1", f"--contains={earlier.commit}")
        was_rewritten = refs_with_earlier == ""  # git knows the commit, but no branch or tag has it any more
        return was_rewritten and now.time >= earlier.time

    def _is_ancestor(self, older: str, newer: str) -> bool:
        return self._output("merge-base", "--is-ancestor", "--end-of-options", older, newer) is not None

    def has_deleted(self, path: str, since: str) -> bool:
        """Whether `git rm` or a commit has deleted `path`, which may be a pattern, after the commit `since`.

        A tracked file that is merely missing does not count: that is also how a broken or sparse checkout looks.
        """
        path = os.path.normpath(self._root / path)
        if self._output("ls-files", "--", path) != "":  # it is still tracked, or git has failed
            return False
        deletions = "--no-renames", "--diff-filter=D", "--name-only", "--end-of-options"
        return bool(
            self._output("diff", "--cached", *deletions, since or "HEAD", "--", path)
            or self._output("log", "--format=", *deletions, f"{since}..HEAD" if since else "HEAD", "--", path)
        )

    def new_name(self, path: str, since: str) -> str:
        """Return the path to which the file `path` has been renamed after the commit `since`, or ""."""
        renames = "--cached", "--find-renames", "--diff-filter=R", "--name-status", "-z", "--end-of-options"
        fields = (self._output("diff", *renames, since or "HEAD", "--") or "").split("\0")
        top = self._directory / (self._output("rev-parse", "--show-cdup") or "")
        # Each rename has three fields: its status, the old path and the new path.
        for old, new in zip(fields[1::3], fields[2::3], strict=True):
            if os.path.relpath(top / old, self._root) == path:
                return os.path.relpath(top / new, self._root)
        return ""

    def _output(self, *arguments: str) -> str | None:
        """Return what git prints, or None if it fails."""
        if arguments not in self._outputs:
            output = git_output(str(self._directory), *arguments) if self._exists else None
            self._outputs[arguments] = None if output is None else os.fsdecode(output).strip()
        return self._outputs[arguments]


def _directory_digest(directory: Path) -> str:
    """Return a digest that tells this copy of a project from those in other directories or on other machines."""
    return _digest(f"{os.uname().nodename} {directory}")


def _digest(text: str) -> str:
    return hashlib.sha256(os.fsencode(text)).hexdigest()[:12]
