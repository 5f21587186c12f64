"""Query git about a project's checkout: whether it is behind another one, and which files were deleted on purpose.

A prune needs both answers. A task may be missing because this checkout lacks a colleague's commit, and a file of
variables because the checkout is broken. Neither is a decision to remove anything.

A failure of git stops a prune or rollback. Any other command warns, and gets the answer that removes nothing. Outside
git, no file counts as deleted on purpose, and the modification times tell which of two copies is older.
"""

from __future__ import annotations

import hashlib
import os
from collections.abc import Callable
from contextlib import suppress
from functools import cache, partial
from pathlib import Path
from typing import NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Severity
from pyplay.base.source.git import Repositories, git_revision, top_of
from pyplay.ledger.checkout import Checkout
from pyplay.ledger.location import root_of
lazy from pyplay.run.project import Project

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

    def warn(error: AuthorError) -> None:
        project.warn(replace(error.diagnostics[0], severity=Severity.WARNING))

    repositories = Repositories(directory, None if project.request.prune or project.restored else warn)
    is_unpacked_revision = ".pyplay" in directory.parts  # a playset unpacks each revision there, below the root
    if is_unpacked_revision:  # git does not track it, and the times of its files only say when it was unpacked
        repositories.top = ""
        return Git(repositories, directory, directory)
    return Git(repositories, directory, root, cache(partial(_last_edit, project)))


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

    def __init__(
        self, repositories: Repositories, directory: Path, root: Path, last_edit: Callable[[], int] = lambda: 0
    ) -> None:
        self._repositories = repositories
        self._top = repositories.top
        self._directory = directory
        self._root = root
        self._last_edit = last_edit

    def checkout(self) -> Checkout:
        """Return the checkout as it is now."""
        head = self._commit("HEAD")
        if not (head or self._repositories.has_failed):
            self._output("symbolic-ref", "HEAD")  # succeeds before the first commit, but fails for a damaged branch
        # A project may lie in a repository that does not track it.
        is_tracked = head and self._output("ls-tree", "HEAD", "--", f"{self._directory.resolve()}/")
        edited_files = is_tracked and self._output("diff", "--name-only", "HEAD", "--")
        place = _directory_digest(self._root)
        if self._repositories.has_failed:  # the commit still keeps an older checkout from pruning what this one adds
            return Checkout(str(self._root), git_revision(self._directory), self._last_edit(), "unknown", place)
        if not (head and is_tracked):
            return Checkout(str(self._root), time=self._last_edit(), place=_directory_digest(self._directory.resolve()))
        # CI plans on a temporary merge commit. If the branch is then fast-forwarded, only its own commit survives.
        merged_branch = self._commit("HEAD^2")
        commit = merged_branch if merged_branch and merged_branch.tree == head.tree else head
        return Checkout(
            root=str(self._root),
            commit=commit.name,
            time=commit.time,
            edits=_digest(edited_files) if edited_files else "",
            place=place,
            tree=commit.tree,
        )

    def _commit(self, revision: str) -> _Commit | None:
        name = self._repositories.object_named(self._top, revision)
        commits = self._commits("--max-count=1", name) if name else []
        return commits[0] if commits else None

    def _commits(self, *arguments: str) -> list[_Commit]:
        lines = (self._output("log", "--no-show-signature", "--format=%H %ct %T", *arguments, "--") or "").splitlines()
        return [_Commit(name, int(time), tree) for name, time, tree in map(str.split, lines)]

    def counterpart(self, earlier: Checkout) -> str:
        """Return the commit of `earlier`, or the one that has replaced it here after a squash or rebase.

        The replacement has the same git tree, and is not older. If an older commit has that tree, `earlier` was a
        revert to it, and so a new decision.
        """
        if not (earlier.tree and self._knows("HEAD")) or self._is_ancestor(earlier.commit, "HEAD"):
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
        if not self._knows(earlier.commit):
            return False
        was_rewritten = self._output("for-each-ref", "--count=1", f"--contains={earlier.commit}") == ""  # no ref has it
        return was_rewritten and now.time >= earlier.time

    def _knows(self, *commits: str, top: str = "") -> bool:
        return all(self._repositories.object_named(top or self._top, f"{commit}^{{commit}}") for commit in commits)

    def _is_ancestor(self, older: str, newer: str, top: str = "") -> bool:
        command = "merge-base", "--is-ancestor", "--end-of-options", older, newer
        return self._knows(older, newer, top=top) and self._output(*command, top=top) is not None

    def has_deleted(self, path: str, since: str) -> bool:
        """Whether `git rm` or a commit has deleted `path`, which may be a pattern, after the project's commit `since`.

        A tracked file that is merely missing does not count: that is also how a broken or sparse checkout looks.
        """
        if (located := self._locate(path, since)) is None:
            return False
        top, path, since = located
        if self._output("ls-files", "--", path, top=top) != "":  # it is still tracked, or git has failed
            return False
        deletions = "--no-renames", "--diff-filter=D", "--name-only", "--end-of-options"
        return bool(
            self._output("diff", "--cached", *deletions, since or "HEAD", "--", path, top=top)
            or self._output("log", "--format=", *deletions, f"{since}..HEAD" if since else "HEAD", "--", path, top=top)
        )

    def new_name(self, path: str, since: str) -> str:
        """Return the path to which the file `path` has been renamed after the project's commit `since`, or ""."""
        if (located := self._locate(path, since)) is None:
            return ""
        top, path, since = located
        renames = "--cached", "--find-renames", "--diff-filter=R", "--name-status", "-z", "--end-of-options"
        fields = (self._output("diff", *renames, since or "HEAD", "--", top=top) or "").split("\0")
        # Each rename has three fields: its status, the old path and the new path.
        for old, new in zip(fields[1::3], fields[2::3], strict=True):
            if Path(top, old) == Path(path):
                return os.path.relpath(Path(top, new), self._root.resolve())
        return ""

    def _locate(self, path: str, since: str) -> tuple[str, str, str] | None:
        """Return the repository that holds `path`, the real path, and that repository's commit as of `since`, or "".

        Return None if there is no repository, or its history cannot tell what has happened since.
        """
        directory, name = os.path.split(os.path.normpath(self._root / path))
        top = self._top and top_of(directory)
        if not (top and self._knows("HEAD", top=top)) or (since and not self._knows(since)):
            return None
        since = since and self._repositories.object_at(since, top)
        # A submodule that has not been updated lacks the newer files, too. For the project itself, `lacks` tells.
        if since and top != self._top and not self._is_ancestor(since, "HEAD", top):
            return None
        return top, os.path.join(os.path.realpath(directory), name), since  # noqa: PTH118  # it may be a pattern

    def _output(self, *arguments: str, top: str = "") -> str | None:
        """Return what git prints in `top`, by default the project's repository, or None."""
        output = self._repositories.output(top or self._top, *arguments)
        return None if output is None else os.fsdecode(output).strip()


def _directory_digest(directory: Path) -> str:
    """Return a digest that tells this copy of a project from those in other directories or on other machines."""
    return _digest(f"{os.uname().nodename} {directory}")


def _digest(text: str) -> str:
    return hashlib.sha256(os.fsencode(text)).hexdigest()[:12]
