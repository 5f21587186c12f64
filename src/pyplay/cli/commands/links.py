"""`pyplay links DIRECTORY`: create symlinks to pyplay with the names of Ansible's programs."""

import os
import sys
from pathlib import Path
from typing import Any

import click

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.cli import options as o
from pyplay.cli.about import version_option
from pyplay.cli.names import ANSIBLE_NAMES

SCRIPT = "pyplay"


@click.command(cls=o.Command)
@o.option("--force", is_flag=True, help="Replace existing files with these names.")
@o.shared(o.COMMON)
@version_option
@click.argument("directory", metavar="DIRECTORY")
def command(directory: str, *, force: bool, **_params: Any) -> int:
    """Create links named ansible-playbook, ansible, … to pyplay in DIRECTORY; put it on PATH to use them."""
    script = _find_script()
    for name in make_links(Path(directory).expanduser(), script, force=force):
        sys.stdout.write(f"{name} -> {script}\n")
    return 0


def make_links(directory: Path, script: Path, *, force: bool) -> list[str]:
    """Create the missing links to `script` in `directory`, and return their names.

    Unless `force` is set, raises OptionsError if any name is already taken. In that case no link is created.
    """
    errors = [conflict for name in ANSIBLE_NAMES if (conflict := _check_name(directory / name, script, force=force))]
    if errors:
        raise OptionsError(errors)
    created: list[str] = []
    try:
        directory.mkdir(parents=True, exist_ok=True)
        for name in ANSIBLE_NAMES:
            if not _is_link_to(directory / name, script):
                _link(directory / name, script)
                created.append(name)
    except OSError as error:
        message = f"cannot create links in {directory}: {error.strerror}"
        raise OptionsError.of("links", message, help="choose a writable directory") from error
    return created


def _check_name(path: Path, script: Path, *, force: bool) -> Diagnostic | None:
    if path.is_dir() and not path.is_symlink():
        return Diagnostic("links", f"{path} is a directory", help="choose another directory")
    if force or _is_link_to(path, script) or not os.path.lexists(path):
        return None
    return Diagnostic("links", f"{path} exists and is not a link to pyplay", help="use --force to replace it")


def _is_link_to(path: Path, script: Path) -> bool:
    return path.is_symlink() and path.readlink() == script


def _link(path: Path, script: Path) -> None:
    """Create or replace the link atomically."""
    temporary = path.with_name(f".{path.name}.{os.getpid()}")
    temporary.symlink_to(script)
    temporary.replace(path)


def _find_script() -> Path:
    """Return the absolute path of the `pyplay` script: the running one, or the one in the interpreter's directory."""
    for candidate in (Path(sys.argv[0]), Path(sys.executable).with_name(SCRIPT)):
        if candidate.name == SCRIPT and candidate.is_file():
            return candidate.absolute()
    message = "cannot find the `pyplay` script"
    raise OptionsError.of("links", message, help="install pyplay as a package, then run `pyplay links DIRECTORY`")
