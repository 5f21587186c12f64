"""`pyplay install`: install roles and collections from Galaxy servers, git, archives and directories."""

import json
import sys
from dataclasses import asdict
from pathlib import Path
from typing import Any

import click

from pyplay.cli import options as o
from pyplay.cli.about import version_option
from pyplay.cli.tools import shared_options
from pyplay.cli.tools.install_options import (
    FORCE,
    LOCK_OPTIONS,
    current_environment,
    operations_of,
    print_error,
    print_line,
    read_sets,
    warn,
)
from pyplay.galaxy import installed
from pyplay.galaxy.context import InstallOptions
from pyplay.galaxy.metadata import read_collection
from pyplay.galaxy.names import ContentKind
from pyplay.galaxy.network.watcher import DownloadReporter
from pyplay.galaxy.operations import Operations
from pyplay.galaxy.ownership import check_removable
from pyplay.galaxy.pack import pack_collection
from pyplay.galaxy.requirement_sets import RequirementSet
from pyplay.galaxy.requirements import parse_collection, parse_role, validate_requirement

DEFAULT_SUBCOMMAND = "add"
_ROLE = o.option("--role", is_flag=True, help="Treat the names as roles.")
_PATH = o.option("-p", "--path", metavar="DIR", help="Use DIR instead of the configured paths.")
_NAMES = click.argument("names", nargs=-1, metavar="[NAME]...")


class DefaultGroup(o.Group):
    """A command group with a default subcommand: `pyplay install NAME` means `pyplay install add NAME`."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Insert the default subcommand if the arguments name none."""
        if not args or (args[0] not in self.commands and args[0] not in {"-h", "--help", "--version"}):
            args = [DEFAULT_SUBCOMMAND, *args]
        return super().parse_args(ctx, args)


@click.group(cls=DefaultGroup)
@version_option
def command() -> None:
    """Install roles and collections: `pyplay install NAME…` or `pyplay install -r requirements.yml`.

    `pyplay install add --help` lists the options; the other commands work on installed content.
    """


@command.command(DEFAULT_SUBCOMMAND)
@o.option("-r", "--requirements", multiple=True, metavar="FILE", help="A file with roles and collections; repeatable.")
@_ROLE
@_PATH
@o.option("-s", "--server", metavar="URL", help="Use only this Galaxy server (a URL, or a name in server_list).")
@o.shared(FORCE)
@o.option("-n", "--no-deps", is_flag=True, help="Skip dependencies.")
@o.option("--pre", is_flag=True, help="Include pre-releases.")
@o.option("--keyring", metavar="FILE", help="Keyring for verifying signatures.")
@o.option("--disable-gpg-verify", is_flag=True, help="Do not verify signatures.")
@o.option("--offline", is_flag=True, help="Do not contact any server.")
@o.shared(LOCK_OPTIONS, o.COMMON)
@_NAMES
def add(names: tuple[str, ...], **flags: Any) -> int:
    """Install NAME, NAME:RANGE, a URL, a path, or the entries of a requirements file.

    With -r and --upgrade, each NAME is an entry to upgrade, and the others keep their locked versions.
    """
    if not names and not flags["requirements"]:
        raise click.UsageError("say what to install: a name, or -r FILE")
    parse = parse_role if flags["role"] else parse_collection
    sets = read_sets(flags, names if flags["requirements"] else ())
    for wanted in sets or [RequirementSet([validate_requirement(parse(name, Path())) for name in names])]:
        operations_of(flags).install(wanted, flags["path"])
    return 0


@command.command()
@o.option(
    "-r",
    "--requirements",
    multiple=True,
    metavar="FILE",
    help="Check the lock file of this requirements file; repeatable.",
)
@_PATH
@o.option("-s", "--server", metavar="URL", help="Use only this Galaxy server (a URL, or a name in server_list).")
@o.option("--pre", is_flag=True, help="Include pre-releases.")
@o.shared(shared_options.TEXT_OR_JSON, o.COMMON)
def outdated(**flags: Any) -> int:
    """List the installed roles and collections that have newer versions. With -r, check the lock file instead."""
    if flags["requirements"] and flags["path"]:
        raise click.UsageError("-r checks the lock, not a directory: leave out -p")
    environment, options = current_environment(), InstallOptions(pre=flags["pre"])
    operations = Operations(environment, options, flags["server"], print_error, lambda: DownloadReporter(print_error))
    sets = read_sets({**flags, "locked": bool(flags["requirements"])})
    updates = [update for update in operations.updates(sets, flags["path"]) if update and not update.is_current]
    if flags["as_json"]:
        click.echo(json.dumps(shared_options.versioned(map(asdict, updates))))
    for update in () if flags["as_json"] else updates:
        versions = f" -> {update.wanted}" * (update.wanted != update.current)
        versions += f" (latest: {update.latest})" * (update.latest != update.wanted)
        print_line(
            f"{update.kind} {update.name} {update.current}"
            + (f": not checked: {update.problem}" if update.problem else versions)
        )
    if not updates and not flags["as_json"]:
        print_line("everything is up to date")
    return int(any(update.failed for update in updates))


@command.command("list")
@_PATH
@o.shared(o.COMMON)
def list_(path: str | None, **_flags: Any) -> int:
    """List installed roles and collections, with their locations."""
    environment = current_environment()
    for item in (*installed.collections(environment.collections(path)), *installed.roles(environment.roles(path))):
        print_line(f"{item.kind} {item.name} {item.version or '-'} {item.path}")
    return 0


@command.command()
@_ROLE
@_PATH
@o.shared(o.COMMON)
@_NAMES
def info(names: tuple[str, ...], *, role: bool, path: str | None, **_flags: Any) -> int:
    """Show version, location and dependencies."""
    kind = ContentKind.ROLE if role else ContentKind.COLLECTION
    for name in names:
        item = installed.find(name, kind, current_environment().roots(kind, path))
        print_line(f"{item.name} {item.version or '-'}\n  path: {item.path}")
        if kind is ContentKind.COLLECTION:
            for other, version_range in sorted(read_collection(item.path).dependencies.items()):
                print_line(f"  depends on: {other} {version_range}")
    return 0


@command.command()
@_ROLE
@_PATH
@o.option("-f", "--force", is_flag=True, help="Also remove checkouts, and content that was edited or not installed.")
@o.shared(o.COMMON)
@_NAMES
def remove(names: tuple[str, ...], *, role: bool, force: bool, path: str | None, **_flags: Any) -> int:
    """Remove installed roles or collections."""
    kind = ContentKind.ROLE if role else ContentKind.COLLECTION
    roots = current_environment().roots(kind, path)
    items = [installed.find(name, kind, roots) for name in names]
    for item in () if force else items:
        check_removable(item)
    for item in items:
        installed.remove(item)
        print_line(f"removed {item.name} from {item.path}")
    return 0


@command.command()
@_PATH
@o.shared(o.COMMON)
@_NAMES
def verify(names: tuple[str, ...], path: str | None, **_flags: Any) -> int:
    """Report changes to collections since they were built (default: all collections)."""
    roots = current_environment().collections(path)
    collections_to_check = [installed.find(name, ContentKind.COLLECTION, roots) for name in names] or list(
        installed.collections(roots)
    )
    code = 0
    for collection in collections_to_check:
        problems = installed.verify(collection)
        print_line(f"{collection.name} {collection.version or '-'}: {'intact' if not problems else ''}".rstrip())
        for problem in problems:
            print_line(f"  {problem}")
        code = 1 if problems else code
    return code


@command.command()
@o.option("--output-path", metavar="DIR", default=".", help="Directory for the archive.")
@o.option("-f", "--force", is_flag=True, help="Replace an existing archive.")
@o.shared(o.COMMON)
@click.argument("directory", default=".", metavar="[DIRECTORY]")
def build(directory: str, *, output_path: str, force: bool, **_flags: Any) -> int:
    """Pack the collection in DIRECTORY into a reproducible archive."""
    archive = pack_collection(Path(directory).absolute(), Path(output_path).absolute(), warn=warn, force=force)
    sys.stdout.write(f"{archive}\n")
    return 0
