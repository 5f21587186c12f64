"""Clone roles and collections with the system's git or Mercurial, without ever prompting for a password."""

import os
import subprocess
lazy from pathlib import Path

from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.network.urls import display_url


def clone(scm: str, url: str, version: str, target: Path) -> tuple[str, int]:
    """Clone `url` into the new directory `target`. Return the commit that is checked out, and the size of its history.

    `scm` is `git` or `hg`. `version` is a branch, tag or commit.

    Raises ContentError with the program's message.
    """
    if version.startswith("-"):
        raise ContentError.of(scm, f"{display_url(url)}: '{version}' is not a branch, tag or commit", help="correct it")
    return (_clone_hg if scm == "hg" else _clone_git)(url, "" if version.upper() == "HEAD" else version, target)


def _clone_git(url: str, version: str, target: Path) -> tuple[str, int]:
    git = ["git", "-C", str(target)]
    ssh = _ssh_environment(url)
    _run(["git", "clone", "--quiet", "--", url, str(target)], url, **ssh)
    if version:
        _run([*git, "checkout", "--quiet", version, "--"], url)
    if (target / ".gitmodules").is_file():
        _run([*git, "submodule", "update", "--quiet", "--init", "--recursive"], url, **ssh)
    return _run([*git, "rev-parse", "HEAD"], url), int(_run([*git, "rev-list", "--count", "HEAD", "--"], url))


def _ssh_environment(url: str) -> dict[str, str]:
    """Return the variable that keeps ssh from prompting, unless the user has told git which command to use."""
    # As for a clone, the repository of the working directory does not count, but settings for this URL do.
    query = [
        "git",
        f"--git-dir={os.devnull}",
        "-c",
        f"remote.origin.url={url}",
        "config",
        "--default=",
        "core.sshCommand",
    ]
    is_chosen = "GIT_SSH_COMMAND" in os.environ or "GIT_SSH" in os.environ or _run(query, url)
    return {} if is_chosen else {"GIT_SSH_COMMAND": "ssh -o BatchMode=yes"}


def _clone_hg(url: str, version: str, target: Path) -> tuple[str, int]:
    revision = [f"--updaterev={version}"] if version else []
    _run(["hg", "--noninteractive", "clone", "--quiet", *revision, "--", url, str(target)], url)
    history = _run(["hg", "--cwd", str(target), "log", "--rev=::.", "--template={node} "], url).split()
    return history[-1] if history else "", len(history)


def _run(argv: list[str], url: str, **variables: str) -> str:
    program = argv[0]
    environ = {**os.environ, **variables, "GIT_TERMINAL_PROMPT": "0", "LC_ALL": "C"}
    try:
        completed = subprocess.run(argv, env=environ, capture_output=True, check=False, stdin=subprocess.DEVNULL)
    except FileNotFoundError as error:
        message = f"{display_url(url)} needs {program}, which is not installed"
        raise ContentError.of(f"no-{program}", message, help=f"install {program}") from error
    if completed.returncode:
        reason = completed.stderr.decode(errors="replace").strip().partition("\n\n")[0].replace("\n", "; ")
        message = f"{display_url(url)}: {reason or f'{program} exited with status {completed.returncode}'}"
        raise ContentError.of(program, message, help=f"check the URL and the version with `{program} clone`")
    return completed.stdout.decode().strip()
