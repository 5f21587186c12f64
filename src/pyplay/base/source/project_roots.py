"""Find the root of a project, and a name for it on which all its checkouts agree."""

import os
import re
lazy from pathlib import Path

_ROOT_NAMES = ("ansible.cfg", ".git")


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
    except OSError, ValueError:
        return ""
    settings = (line.partition("=") for line in section.splitlines())
    return next((value.strip(' \t"') for name, _, value in settings if name.strip() == "url"), "")


def _repository_name(url: str) -> str:
    """Return `HOST/PATH` without credentials, so that the SSH and HTTPS URLs of a repository get the same name."""
    address = re.sub(r":\d+/", "/", url.partition("://")[2]) if "://" in url else url
    return address.rpartition("@")[2].replace(":", "/", 1).rstrip("/").removesuffix(".git").lower()
