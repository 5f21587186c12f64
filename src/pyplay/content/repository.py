"""Roles and collections in repositories: the system's git or Mercurial clones them, and never asks for a password."""

from __future__ import annotations

import os
import shutil
import subprocess
from typing import TYPE_CHECKING

from pyplay.content.faults import ContentError
from pyplay.content.network.urls import shown

if TYPE_CHECKING:
    from pathlib import Path


def clone(scm: str, url: str, version: str, target: Path) -> str:
    """Clone `url` with `scm` (git or hg) into the new directory `target` at a branch, tag or commit.

    Returns the commit. Only the working files remain in `target`. Raises ContentError with the program's message.
    """
    if version.startswith("-"):
        raise ContentError.of(scm, f"{shown(url)}: '{version}' is not a branch, tag or commit", help="correct it")
    commit = (_clone_hg if scm == "hg" else _clone_git)(url, "" if version.upper() == "HEAD" else version, target)
    shutil.rmtree(target / f".{scm}")
    return commit


def _clone_git(url: str, version: str, target: Path) -> str:
    inside = ["git", "-C", str(target)]
    _run(["git", "clone", "--quiet", "--", url, str(target)], url)
    if version:
        _run([*inside, "checkout", "--quiet", version, "--"], url)
    if (target / ".gitmodules").is_file():
        _run([*inside, "submodule", "update", "--quiet", "--init", "--recursive"], url)
    return _run([*inside, "rev-parse", "HEAD"], url)


def _clone_hg(url: str, version: str, target: Path) -> str:
    revision = [f"--updaterev={version}"] if version else []
    _run(["hg", "--noninteractive", "clone", "--quiet", *revision, "--", url, str(target)], url)
    return _run(["hg", "--cwd", str(target), "log", "--rev=.", "--template={node}"], url)


def _run(words: list[str], url: str) -> str:
    program = words[0]
    environ = {"GIT_SSH_COMMAND": "ssh -o BatchMode=yes", **os.environ, "GIT_TERMINAL_PROMPT": "0", "LC_ALL": "C"}
    try:
        done = subprocess.run(words, env=environ, capture_output=True, check=False, stdin=subprocess.DEVNULL)
    except FileNotFoundError as error:
        message = f"{shown(url)} needs {program}, which is not installed"
        raise ContentError.of(f"no-{program}", message, help=f"install {program}") from error
    if done.returncode:
        reason = done.stderr.decode(errors="replace").strip().partition("\n\n")[0].replace("\n", "; ")
        message = f"{shown(url)}: {reason or f'{program} exited with status {done.returncode}'}"
        raise ContentError.of(program, message, help=f"check the URL and the version with `{program} clone`")
    return done.stdout.decode().strip()
