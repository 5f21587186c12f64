"""`pyplay init DIRECTORY`: write a small project that runs at once."""

import shlex
from pathlib import Path
from typing import Any

import click

from pyplay.cli import options as o
from pyplay.cli.about import version_option
lazy from pyplay.galaxy.starter import FILES, new_project


@click.command(cls=o.Command)
@o.shared(o.COMMON)
@version_option
@click.argument("directory", metavar="DIRECTORY")
def command(directory: str, **_params: Any) -> int:
    """Write a small project into DIRECTORY: an inventory, a playbook, a role and ansible.cfg.

    Its tasks run on this machine, and change nothing outside DIRECTORY. Existing files are never replaced.
    """
    if not directory:
        raise click.UsageError("DIRECTORY is empty; write . for the current directory")
    path = Path(directory)
    new_project(path)
    for name in FILES:
        click.echo(f"created {click.format_filename(path / name)}")
    word = shlex.quote(f"./{path}" if directory.startswith("-") else str(path))
    click.echo(f"\nRun it:\n  cd {click.format_filename(word)} && pyplay site.yml")
    return 0
