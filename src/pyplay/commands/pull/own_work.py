"""Show that the remote has everything in a checkout, so that `--purge` may delete it."""

import os
import re
import shlex
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from pyplay.base.diagnostics.errors import OptionsError

_HINT = "choose another directory, or add --clean"
_BY_PRODUCT = r'[?!I].*([ /]__pycache__(/|/[^/]+\.pyc)?|\.retry)"?'  # untracked bytecode of plugins, and retry files


def check_remote_has_all(directory: Path, private_key: str | None) -> None:
    """Raise OptionsError if `directory` is a checkout that holds, or may hold, something that its remote lacks."""
    try:
        found = next(_own_work(directory, private_key), "")
    except (OSError, subprocess.CalledProcessError) as error:
        cause = f"`{shlex.join(error.cmd[:2])}` fails" if isinstance(error, subprocess.CalledProcessError) else error
        message = f"--purge cannot verify that the remote has everything in {directory}: {cause}"
        raise OptionsError.of("pull-directory", message, help=_HINT) from error
    if found:
        raise OptionsError.of(
            "pull-directory", f"--purge would delete {found} that exist only in {directory}", help=_HINT
        )


def _output(directory: Path | str, *argv: str, stdin: str = "", **environ: str) -> str:
    return subprocess.run(
        argv, cwd=directory, input=stdin, env={**os.environ, **environ}, capture_output=True, check=True,
        encoding="utf-8", errors="replace",
    ).stdout  # fmt: skip


def _shows_work(status: str) -> bool:
    """Whether the output of a `status` command lists anything but the by-products of a run."""
    return any(line and not re.fullmatch(_BY_PRODUCT, line) for line in status.splitlines())


def _own_work(directory: Path, private_key: str | None) -> Iterator[str]:
    if (directory / ".git").exists():
        yield from _git_work(directory, private_key)
        submodules = _output(directory, "git", "submodule", "--quiet", "foreach", "--recursive", "pwd")
        for path in submodules.splitlines():
            yield from _git_work(directory / path, private_key)
    if (directory / ".hg").exists():
        kinds = "--modified", "--added", "--removed", "--deleted", "--unknown", "--ignored"
        if _shows_work(_output(directory, "hg", "status", *kinds)):
            yield "files or changes"
        if _output(directory, "hg", "log", "--limit=1", "--rev=not public()") or any(directory.glob(".hg/shelved/*")):
            yield "commits"
    if (directory / ".svn").exists():
        status = _output(directory, "svn", "status", "--no-ignore").splitlines()
        externals = "X", "Performing status"
        if _shows_work("\n".join(line for line in status if not line.startswith(externals))):
            yield "files or changes"


def _git_work(directory: Path, private_key: str | None) -> Iterator[str]:
    def git(*arguments: str, stdin: str = "", **environ: str) -> str:
        return _output(directory, "git", *arguments, stdin=stdin, **environ)

    if _shows_work(git("status", "--porcelain", "--untracked-files=normal", "--ignored", "--ignore-submodules=none")):
        yield "files or changes"
    # `git status` does not look at the files that are marked assume-unchanged or skip-worktree.
    unwatched = (line[2:] for line in git("ls-files", "-v", "-z").split("\0") if line and line[0] != "H")
    if any(os.path.lexists(directory / name) for name in unwatched):
        yield "files that git does not check for changes"
    if git("worktree", "list", "--porcelain").count("\nworktree "):
        yield "the records of linked working trees"
    if (hooks := _hooks(Path(git("rev-parse", "--absolute-git-dir").rstrip("\n")))) and hooks - _template_hooks():
        yield "git hooks"
    tags = git("for-each-ref", "--format=%(objectname)\t%(refname)", "refs/tags").splitlines()
    unpushed = "rev-list", "--max-count=1", "--ignore-missing", "--all", "--stdin", "--not", "--remotes=origin"
    if not tags and not git(*unpushed):
        return
    # No remote-tracking branch shows which tags the remote has, nor the commit of a shallow checkout of one.
    ssh = {"GIT_SSH_COMMAND": f"ssh -o IdentitiesOnly=yes -i {shlex.quote(private_key)}"} if private_key else {}
    advertised = git("ls-remote", "origin", GIT_TERMINAL_PROMPT="0", **ssh).splitlines()
    if git(*unpushed, stdin="".join(f"^{line.split()[0]}\n" for line in advertised)):
        yield "commits"
    if not set(tags) <= set(advertised):
        yield "tags"


def _hooks(git_directory: Path) -> set[tuple[str, bytes]]:
    paths = (path for path in git_directory.glob("hooks/**/*") if path.is_file() and path.suffix != ".sample")
    return {(path.name, path.read_bytes()) for path in paths}


def _template_hooks() -> set[tuple[str, bytes]]:
    """Return the hooks with which git begins every repository."""
    with tempfile.TemporaryDirectory() as fresh:
        _output(fresh, "git", "init")
        return _hooks(Path(fresh, ".git"))
