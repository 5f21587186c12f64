"""`pyplay install`: roles and collections for playbooks, from Galaxy servers, git, archives and directories."""

from __future__ import annotations

import sys
from pathlib import Path
from typing import Any

import click

from pyplay.cli import options as o
from pyplay.cli.about import version_option
from pyplay.cli.tools.download_progress import watcher
from pyplay.cli.tools.install_lock import LOCK_OPTIONS, open_lock
from pyplay.cli.tools.install_places import home_of_process
from pyplay.content import installed
from pyplay.content.install import Installer
from pyplay.content.lock import write_lock
from pyplay.content.metadata import read_collection
from pyplay.content.names import Kind, Requirement
from pyplay.content.pack import build_collection
from pyplay.content.requirements import checked, collection_of_text, role_of_text
from pyplay.content.work import FetchContext, Options
from pyplay.diagnostics.render import escape
from pyplay.mirror.provider_lock import ProviderLock
from pyplay.mirror.requirements import WantedProvider, read_all

HELP = {"help_option_names": ["-h", "--help"]}
INSTALL = "add"
_ROLE = o.option("--role", is_flag=True, help="Treat the names as roles.")
_PATH = o.option("-p", "--path", metavar="DIR", help="Install into DIR instead of the first configured path.")
_NAMES = click.argument("names", nargs=-1, metavar="[NAME]...")


class Group(click.Group):
    """A group whose first word may be a subcommand; without one, the arguments are installed."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Insert the default subcommand if the arguments name none."""
        if not args or (args[0] not in self.commands and args[0] not in {"-h", "--help", "--version"}):
            args = [INSTALL, *args]
        return super().parse_args(ctx, args)


def _say(line: str) -> None:
    click.echo(escape(line))


@click.group(cls=Group, context_settings=HELP)
@version_option
def command() -> None:
    """Install roles and collections: `pyplay install NAME…` or `pyplay install -r requirements.yml`.

    `pyplay install add --help` lists the options; the other commands work on installed content.
    """


@command.command(INSTALL, cls=o.Command, context_settings=HELP)
@o.option("-r", "--requirements", metavar="FILE", help="The requirements file: roles and collections.")
@_ROLE
@_PATH
@o.option("-s", "--server", metavar="URL", help="Use only this Galaxy server (a URL, or a name in server_list).")
@o.option("-f", "--force", is_flag=True, help="Reinstall even if already installed.")
@o.option("-n", "--no-deps", is_flag=True, help="Skip dependencies.")
@o.option("--pre", is_flag=True, help="Include pre-releases.")
@o.option("--keyring", metavar="FILE", help="Keyring for verifying signatures.")
@o.option("--disable-gpg-verify", is_flag=True, help="Do not verify signatures.")
@o.option("--offline", is_flag=True, help="Do not contact any server.")
@o.shared(LOCK_OPTIONS, o.COMMON)
@_NAMES
def add(names: tuple[str, ...], **flags: Any) -> int:
    """Install NAME, NAME:RANGE, a URL, a path, or the entries of a requirements file."""
    home, strict = home_of_process(), flags["frozen"] or flags["locked"]
    wanted, providers = _wanted(names, flags["requirements"], role=flags["role"])
    path, lock = open_lock(flags)
    options = Options(
        force=flags["force"],
        upgrade=flags["upgrade"],
        dependencies=not flags["no_deps"],
        pre=flags["pre"],
        offline=flags["offline"],
        frozen=flags["frozen"],
        locked=flags["locked"],
        keys=home.keys(flags["keyring"], disabled=flags["disable_gpg_verify"]),
    )
    sources = home.sources(flags["server"], offline=options.offline, say=_say)
    work = FetchContext(sources, home.web(), options, watcher(_say), path.parent if path else None)
    provider_lock, locked_providers = ProviderLock(lock.providers, upgrade=options.upgrade), lock.providers
    if options.locked:
        provider_lock.check_requirements(providers)
    elif path and not strict:
        locked_providers = provider_lock.updated(providers, lambda each: home.provider_mirror(each, work))
    installer = Installer(
        work,
        home.collections(flags["path"])[0],
        home.roles(flags["path"])[0],
        search=home.collections() if not flags["path"] else [],
        placed=lambda locked, target: _say(f"{locked.name} {locked.version} -> {target}"),
    )
    entries = installer.install(wanted, lock.content)
    if path and not strict and write_lock(path, [*entries, *locked_providers]):
        _say(f"wrote {path}")
    return 0


def _wanted(names: tuple[str, ...], file: str | None, *, role: bool) -> tuple[list[Requirement], list[WantedProvider]]:
    if bool(names) == bool(file):
        raise click.UsageError("give either names or -r FILE, not both")
    if file:
        return read_all(Path(file))
    read = role_of_text if role else collection_of_text
    return [checked(read(name, Path())) for name in names], []


@command.command("list", cls=o.Command, context_settings=HELP)
@_PATH
@o.shared(o.COMMON)
def list_(path: str | None, **_flags: Any) -> int:
    """List installed roles and collections, with their locations."""
    home = home_of_process()
    for each in (*installed.collections(home.collections(path)), *installed.roles(home.roles(path))):
        _say(f"{each.kind} {each.name} {each.version or '-'} {each.path}")
    return 0


@command.command(cls=o.Command, context_settings=HELP)
@_ROLE
@_PATH
@o.shared(o.COMMON)
@_NAMES
def info(names: tuple[str, ...], *, role: bool, path: str | None, **_flags: Any) -> int:
    """Show version, location and dependencies."""
    kind = Kind.ROLE if role else Kind.COLLECTION
    for name in names:
        each = installed.find(name, kind, home_of_process().roots(kind, path))
        _say(f"{each.name} {each.version or '-'}\n  path: {each.path}")
        if kind is Kind.COLLECTION:
            for other, wanted in sorted(read_collection(each.path).dependencies.items()):
                _say(f"  depends on: {other} {wanted}")
    return 0


@command.command(cls=o.Command, context_settings=HELP)
@_ROLE
@_PATH
@o.shared(o.COMMON)
@_NAMES
def remove(names: tuple[str, ...], *, role: bool, path: str | None, **_flags: Any) -> int:
    """Remove installed roles or collections."""
    kind = Kind.ROLE if role else Kind.COLLECTION
    roots = home_of_process().roots(kind, path)
    for each in [installed.find(name, kind, roots) for name in names]:
        installed.remove(each)
        _say(f"removed {each.name} from {each.path}")
    return 0


@command.command(cls=o.Command, context_settings=HELP)
@_PATH
@o.shared(o.COMMON)
@_NAMES
def verify(names: tuple[str, ...], path: str | None, **_flags: Any) -> int:
    """Report changes to collections since they were built (default: all collections)."""
    roots = home_of_process().collections(path)
    chosen = [installed.find(name, Kind.COLLECTION, roots) for name in names] or list(installed.collections(roots))
    code = 0
    for each in chosen:
        faults = installed.verify(each)
        _say(f"{each.name} {each.version or '-'}: {'intact' if not faults else ''}".rstrip())
        for fault in faults:
            _say(f"  {fault}")
        code = 1 if faults else code
    return code


@command.command(cls=o.Command, context_settings=HELP)
@o.option("--output-path", metavar="DIR", default=".", help="Directory for the archive.")
@o.option("-f", "--force", is_flag=True, help="Replace an existing archive.")
@o.shared(o.COMMON)
@click.argument("directory", default=".", metavar="[DIRECTORY]")
def build(directory: str, *, output_path: str, force: bool, **_flags: Any) -> int:
    """Pack the collection in DIRECTORY: the same files always give the same bytes."""
    archive = build_collection(Path(directory).absolute(), Path(output_path).absolute(), force=force)
    sys.stdout.write(f"{archive}\n")
    return 0
