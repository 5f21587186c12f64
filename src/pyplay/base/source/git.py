"""Ask git about the files of a project on the controller.

A repository is a directory with a `.git`, and is identified by that directory's real path, its *top*. Git is never
asked whether there is one, so its failure cannot be mistaken for "no repository".
"""

# ruff: noqa: PTH100, PTH114, PTH118, PTH120  # a tree has many files, and `Path` is slow

import os
import re
from collections import defaultdict
from collections.abc import Callable, Iterable
from functools import cache
from pathlib import Path
from stat import S_ISVTX
lazy import subprocess

from pyplay.base.diagnostics.errors import AuthorError

_SET_FOR_HOOKS = ("GIT_DIR", "GIT_INDEX_FILE", "GIT_WORK_TREE")  # they may name another repository
_REFTABLE_HEAD = "ref: refs/heads/.invalid"


def top_of(directory: str | Path) -> str:
    """Return the top of the repository that holds `directory`, which need not exist, or ""."""
    real = Path(os.path.realpath(directory))
    return next((str(top) for top in (real, *real.parents) if _is_repository(top / ".git")), "")


def _is_repository(git: Path) -> bool:
    try:
        return any(path.name in ("HEAD", "objects") for path in git.iterdir())  # a mere marker has no history
    except OSError:  # it is missing, unreadable, or the file of a worktree or submodule
        return os.path.lexists(git)


class Repositories:
    """The repositories that hold the files of the project in `directory`. `top` is the project's own, or "".

    If git fails, a method raises AuthorError with git's message. With `on_failure`, it passes the error to that
    function instead, and answers as if git had found nothing.
    """

    def __init__(self, directory: str | Path, on_failure: Callable[[AuthorError], object] | None = None) -> None:
        self.top = top_of(directory)
        self.has_failed = False
        self._on_failure = on_failure
        self._outputs: dict[tuple[str, tuple[str, ...], bytes], bytes | None] = {}

    def output(self, top: str, *arguments: str, stdin: bytes = b"") -> bytes | None:
        """Return what git prints in the repository `top`. Return None if its answer is "no", or `top` is ""."""
        key = top, arguments, stdin
        if top and key not in self._outputs:
            self._outputs[key] = self._run(top, arguments, stdin)
        return self._outputs.get(key)

    def _run(self, top: str, arguments: tuple[str, ...], stdin: bytes) -> bytes | None:
        environ = {name: value for name, value in os.environ.items() if name not in _SET_FOR_HOOKS}
        environ |= {"GIT_FLUSH": "0", "LC_ALL": "C"}
        if arguments[0] == "rev-parse":  # a partial clone would try to fetch an unknown commit, and fail
            environ["GIT_NO_LAZY_FETCH"] = "1"
        # Git checks the owner only of a repository that it finds by itself. Older versions ignore `-c safe.directory`.
        location = [f"--git-dir={top}/.git", f"--work-tree={top}"] if self._is_trusted(top) else []
        command = ["git", "--no-optional-locks", "-C", top, *location, *arguments]
        try:
            done = subprocess.run(command, env=environ, input=stdin, capture_output=True, check=False)
        except OSError as error:
            reason, advice = f"the program git cannot be started ({error.strerror})", "install git"
        else:
            if done.returncode == 0:
                return done.stdout
            if done.returncode == 1 and not re.search(rb"(?m)^(error|fatal):", done.stderr):
                return None
            reason = " ".join(done.stderr.decode(errors="replace").split()) or f"exit code {done.returncode}"
            advice = "repair the repository, or use a new clone"
        self.has_failed = True
        hint = f"a prune or rollback needs the project's history, so {advice}"
        failure = AuthorError.of("git-failed", f"git cannot read the repository {top}: {reason}", help=hint)
        if self._on_failure is None:
            raise failure
        self._on_failure(failure)
        return None

    def _is_trusted(self, top: str) -> bool:
        """Whether to read `top` whoever owns it, although its configuration can make git run programs.

        Whoever can write to the project's repository can also edit its playbooks. That does not hold for a sticky
        directory such as /tmp, in which anybody can create a `.git`.
        """
        return self.is_own(top) and not Path(top).stat().st_mode & S_ISVTX

    def is_own(self, top: str) -> bool:
        """Whether `top` is the project's repository or one of its submodules."""
        if top == self.top or not (self.top and top.startswith(os.path.join(self.top, ""))):
            return top == self.top
        outer = top_of(os.path.dirname(top))
        return self.is_own(outer) and top in self.tracked_files(outer, top)

    def tracked_files(self, top: str, *paths: str) -> list[str]:
        """Return the files and submodules in the index of `top`. With `paths`, return only those that match one."""
        names = os.fsdecode(self.output(top, "ls-files", "-z", "--", *paths) or b"").split("\0")
        return [os.path.join(top, name) for name in names if name]

    def ignored_files(self, top: str, paths: Iterable[str]) -> set[str]:
        """Return those of the real `paths` below `top` that this repository ignores."""
        # With the index, `check-ignore` takes quadratic time. An absolute path is not read as a pathspec with magic.
        listed = b"".join(os.fsencode(f"{path}\0") for path in paths)
        matching = self.output(top, "check-ignore", "--no-index", "--stdin", "-z", stdin=listed)
        return set(os.fsdecode(matching).split("\0")).difference(self.tracked_files(top), [""]) if matching else set()

    def object_named(self, top: str, name: str) -> str:
        """Return the id of the object `name` in `top`, or "" if there is none. Source: gitrevisions(7)."""
        return (self.output(top, "rev-parse", "--verify", "--quiet", "--end-of-options", name) or b"").decode().strip()

    def object_at(self, commit: str, path: str) -> str:
        """Return the id that the real `path` had in the project's `commit`, or "". That of a submodule is a commit."""
        if path == self.top:
            return commit
        top = top_of(os.path.dirname(path))
        commit_of_top = top and self.object_at(commit, top)
        return commit_of_top and self.object_named(top, f"{commit_of_top}:{os.path.relpath(path, top)}")

    def content_at(self, commit: str, path: str) -> bytes | None:
        """Return the file `path` as a checkout of the project's `commit` has it, or None."""
        path = os.path.realpath(path)
        top = top_of(os.path.dirname(path))
        if not (blob := self.object_at(commit, path)):
            return None
        return self.output(top, "cat-file", "--filters", f"--path={os.path.relpath(path, top)}", blob)


def git_revision(directory: Path) -> str:
    """Return the commit that is checked out in or above `directory`, or "". Source: gitrepository-layout(5).

    This reads the repository's files where it can, since running git would cost more than the rest of the history.
    """
    try:
        if not (top := top_of(directory)):
            return ""
        git = Path(top, ".git")
        if git.is_file():  # a worktree or submodule
            git = git.parent / _text(git).removeprefix("gitdir:").strip()
        head = _text(git / "HEAD")
        if head == _REFTABLE_HEAD:
            head = Repositories(top).object_named(top, "HEAD")
        elif head.startswith("ref:"):
            head = _resolve(git / _text(git / "commondir"), head.removeprefix("ref:").strip())
    except OSError, ValueError, AuthorError:
        return ""
    return head if re.fullmatch(r"[0-9a-f]{40,64}", head) else ""


def _resolve(git: Path, ref: str) -> str:
    if loose := _text(git / ref):
        return loose
    packed = (line.partition(" ") for line in _text(git / "packed-refs").splitlines())
    return next((revision for revision, _, name in packed if name == ref), "")


def _text(path: Path) -> str:
    return path.read_text().strip() if path.is_file() else ""


def ignored_files(paths: Iterable[str], project: str) -> set[str]:
    """Return those of `paths` that git ignores. No plan, revision or playset stores one unless a run has read it.

    A file also counts if a link on the way to it is ignored, or if it is in a clone that the repository of the
    directory `project` ignores. Where git cannot read a repository, all its files count.
    """
    repositories = Repositories(project)
    cached_top_of = cache(top_of)

    @cache
    def real_names(path: str) -> tuple[str, ...]:
        """Return the real path, followed by the links that lead to it."""
        parent, name = os.path.split(path)
        if not name:
            return (path,)
        directory, *links = real_names(parent)
        own = os.path.join(directory, name)
        return (os.path.realpath(own), own, *links) if os.path.islink(own) else (own, *links)

    names = {path: real_names(os.path.abspath(path)) for path in paths}
    by_top: defaultdict[str, set[str]] = defaultdict(set)
    for name in set[str]().union(*names.values()):
        for top in {cached_top_of(os.path.dirname(name)), repositories.top}:
            if top and name.startswith(os.path.join(top, "")):
                by_top[top].add(name)
    ignored: set[str] = set()
    for top, inside in by_top.items():
        try:
            ignored |= repositories.ignored_files(top, inside)
        except AuthorError:
            ignored |= inside
    return {path for path, own in names.items() if not ignored.isdisjoint(own)}
