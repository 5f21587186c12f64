"""The `--version` option. Under an Ansible program name such as `ansible-playbook`, it uses ansible-core's format."""

import os
import sys
from contextlib import suppress
from typing import Any
lazy from importlib.metadata import PackageNotFoundError, version
lazy from pathlib import Path

import click

from pyplay import VERSION
from pyplay.base.state import state_directory
from pyplay.cli import options as o
from pyplay.cli.names import Program
from pyplay.remote.module_utils.core_version import COMPATIBLE
lazy from pyplay.base.config.settings import load_settings
lazy from pyplay.commands.doc.editor_files import write_editor_files
lazy from pyplay.language.collections.ansible_package import package_directories

_LINTER_ENVIRONMENT = {"ANSIBLE_DEVEL_WARNING": "false", "ANSIBLE_VERBOSE_TO_STDERR": "True"}


def version_text() -> str:
    """Return pyplay's version, its Ansible compatibility, and where it runs from."""
    python = f"{sys.version.split()[0].rstrip('+')} ({sys.executable})"
    return "\n".join(
        [
            f"pyplay {VERSION}",
            f"  compatible with ansible-core {COMPATIBLE.rpartition('.')[0]}",
            f"  package location = {_package_directory()}",
            f"  python version = {python}",
            *(f"  collections of the ansible package = {path}" for path in package_directories()),
        ]
    )


def ansible_version_text(program: Program) -> str:
    """Return the `--version` text in the format of ansible-core's `program`.

    Tools that wrap Ansible parse the first line, `config file`, `executable location`, and the interpreter at the end
    of `python version`. pyplay adds only the last line. Source: observed with ansible-core 2.21.
    """
    settings = load_settings(os.environ, os.getcwd())  # noqa: PTH109  # load_settings takes a str
    location = _editor_directory() if program.name == "ansible" else _package_directory()
    return "\n".join(
        [
            f"{program.name} [core {settings.compatible_version}]",
            f"  config file = {settings.config_file}",
            f"  configured module search path = {list(settings.library)}",
            f"  ansible python module location = {location}",
            f"  ansible collection location = {':'.join(settings.collections_path)}",
            f"  executable location = {os.path.abspath(sys.argv[0])}",  # noqa: PTH100  # do not resolve symlinks
            f"  python version = {' '.join(sys.version.split())} ({sys.executable})",
            f"  jinja version = {_version('jinja2')}",
            f"  pyyaml version = {_version('pyyaml')}",
            f"  pyplay version = {VERSION}",
        ]
    )


def _version(distribution: str) -> str:
    try:
        return version(distribution)
    except PackageNotFoundError:  # run from a source tree that is not installed
        return "unknown"


def _package_directory() -> str:
    return os.path.dirname(os.path.dirname(__file__))  # noqa: PTH120  # importing pathlib takes 3 ms


def _editor_directory() -> str:
    """Return the directory in which editors find the descriptions of the built-in modules. Create it if needed."""
    directory = Path(state_directory(os.environ), f"editor-{VERSION}")
    with suppress(OSError):  # the version is wanted in a read-only home, too
        if not directory.is_dir():
            directory.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            write_editor_files(directory)
    return str(directory)


def _core_of_linter() -> str | None:
    """If ansible-lint is asking for the version, return ansible-core's own `ansible` from further down the PATH.

    ansible-lint stops unless that version is the one that it imports. It is known by the variables that it sets.
    """
    if not _LINTER_ENVIRONMENT.items() <= os.environ.items():
        return None
    programs = (os.path.realpath(f"{directory}/ansible") for directory in os.get_exec_path())
    return next((path for path in programs if path.endswith("/ansible") and os.access(path, os.X_OK)), None)


def _print_version(context: click.Context, parameter: click.Parameter, value: Any) -> None:
    del parameter
    if value and not context.resilient_parsing:
        program = context.find_object(Program) or Program()
        if program.name == "ansible" and (core := _core_of_linter()):
            del os.environ["ANSIBLE_VERBOSE_TO_STDERR"]  # in case that program leads back to pyplay
            os.execv(core, [core, "--version"])  # noqa: S606  # no shell is needed
        click.echo(ansible_version_text(program) if program.is_ansible else version_text())
        context.exit()


version_option = o.option(
    "--version",
    is_flag=True,
    expose_value=False,
    is_eager=True,
    callback=_print_version,
    help="Show the version and exit.",
)
