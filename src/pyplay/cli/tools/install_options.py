"""The options and output that `pyplay install`, `galaxy` and `mirror` share."""

import os
from collections.abc import Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any

import click

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.diagnostic_text import escape, render_text
from pyplay.cli import options as o
from pyplay.cli.tools.download_progress import make_download_reporter
from pyplay.galaxy.context import InstallOptions
from pyplay.galaxy.environment import InstallEnvironment
from pyplay.galaxy.operations import Operations
from pyplay.galaxy.requirement_sets import RequirementSet, read_requirement_sets

UPGRADE = o.option(
    "-U",
    "--upgrade",
    is_flag=True,
    help="Upgrade each NAME, or everything, to the newest matching version, ignoring the lock.",
)
FORCE = (
    o.option("-f", "--force", is_flag=True, help="Reinstall the named content, even if it was edited."),
    o.option("--force-with-deps", is_flag=True, help="Like --force, but also reinstall dependencies."),
)
LOCK_OPTIONS = (
    UPGRADE,
    o.option("--frozen", is_flag=True, help="Use exactly the locked versions, or fail."),
    o.option("--locked", is_flag=True, help="Fail if the requirements and the lock file disagree."),
    o.option("--no-lock", is_flag=True, help="Do not read or write the lock file."),
)


def read_sets(flags: Mapping[str, Any], upgraded: Sequence[str] = ()) -> list[RequirementSet]:
    """Read the files of `-r` and their locks, with one set for each directory. Raises ContentError.

    `upgraded` are the names that follow `--upgrade`.
    """
    if upgraded and not (flags["upgrade"] and flags["requirements"]):
        raise click.UsageError("give either names or -r FILE, not both; to upgrade some entries of FILE, add --upgrade")
    strict, uses_lock = flags.get("frozen") or flags.get("locked"), flags["requirements"] and not flags.get("no_lock")
    if strict and not uses_lock:
        raise click.UsageError("--frozen and --locked need -r, and a lock file beside the requirements file")
    if flags.get("frozen") and flags["upgrade"]:
        raise click.UsageError("--frozen and --upgrade are mutually exclusive")
    return read_requirement_sets(
        flags["requirements"],
        print_warning,
        platforms=flags.get("platform", ()),
        uses_lock=bool(uses_lock),
        needs_lock=bool(strict),
        upgraded=upgraded,
    )


def print_line(line: str) -> None:
    """Print a line, with its control characters escaped."""
    click.echo(escape(line))


def print_error(line: str) -> None:
    """Print a line to standard error, with its control characters escaped."""
    click.echo(escape(line), err=True)


def warn(message: str) -> None:
    """Print a warning that has no location to standard error."""
    print_error(f"warning: {message}")


def print_warning(warning: Diagnostic) -> None:
    """Print a warning about a requirements file to standard error."""
    click.echo(render_text(warning), err=True)


def current_environment(flags: Mapping[str, Any] | None = None) -> InstallEnvironment:
    """Return the environment of this process, with the options in `flags` that concern servers."""
    get = (flags or {}).get
    timeout, insecure, token = get("timeout"), bool(get("ignore_certs")), get("token") or ""
    return InstallEnvironment(os.environ, str(Path.cwd()), print_error, timeout=timeout, insecure=insecure, token=token)


def operations_of(flags: Mapping[str, Any], *, as_galaxy: bool = False) -> Operations:
    """Return the operations with a command's options. An option that the command lacks has its default."""
    environment, get = current_environment(flags), flags.get
    keys = environment.signature_options(get("keyring"), disabled=bool(get("disable_gpg_verify")))
    options = InstallOptions(
        force=bool(get("force") or get("force_with_deps")),
        force_dependencies=bool(get("force_with_deps")),
        as_galaxy=as_galaxy,
        keeps_repository=bool(get("keep_scm_meta")),
        upgrade=bool(get("upgrade")),
        dependencies=not get("no_deps"),
        pre=bool(get("pre")),
        offline=bool(get("offline")),
        frozen=bool(get("frozen")),
        locked=bool(get("locked")),
        keys=replace(
            keys, required=get("required") or keys.required, ignored=frozenset(get("ignored") or keys.ignored)
        ),
    )
    new_reporter = partial(make_download_reporter, print_line, environment.settings)
    return Operations(environment, options, get("server"), print_line, new_reporter)
