"""`pyplay install`: roles and collections for playbooks, from Galaxy servers, git, archives and directories."""

from __future__ import annotations

import sys
from pathlib import Path
from typing import Any

import click

from pyplay.cli import options as o
from pyplay.cli.about import version_option
from pyplay.cli.tools.download_progress import watcher
from pyplay.cli.tools.install_places import home_of_process
from pyplay.content import installed as there
from pyplay.content.install import Installer
from pyplay.content.lock import NAME as LOCK
from pyplay.content.lock import read_lock, write_lock
from pyplay.content.metadata import read_collection
from pyplay.content.names import Kind, Wanted
from pyplay.content.pack import pack_collection
from pyplay.content.requirements import checked, collection_of_text, read_requirements, role_of_text
from pyplay.content.work import Options, Work
from pyplay.mirror.requirements import read_providers

HELP = {"help_option_names": ["-h", "--help"]}
INSTALL = "add"
_ROLE = o.option("--role", is_flag=True, help="The names are those of roles.")
_PATH = o.option("-p", "--path", metavar="DIR", help="Install below DIR, not below the first place of the settings.")
_NAMES = click.argument("names", nargs=-1, metavar="[NAME]...")


class Group(click.Group):
    """A group whose first word may be a subcommand; without one, the words are what is installed."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Put the command that installs before words that name no other."""
        if not args or (args[0] not in self.commands and args[0] not in {"-h", "--help", "--version"}):
            args = [INSTALL, *args]
        return super().parse_args(ctx, args)


def _say(line: str) -> None:
    click.echo(line)


@click.group(cls=Group, context_settings=HELP)
@version_option
def command() -> None:
    """Install roles and collections: `pyplay install NAME…` or `pyplay install -r requirements.yml`.

    `pyplay install add --help` lists the options; the other commands tell of what is installed.
    """


@command.command(INSTALL, cls=o.Command, context_settings=HELP)
@o.option("-r", "--requirements", metavar="FILE", help="What is wanted: roles and collections.")
@_ROLE
@_PATH
@o.option("-s", "--server", metavar="URL", help="Ask this Galaxy server alone (a URL, or a name of server_list).")
@o.option("-f", "--force", is_flag=True, help="Install anew what is there.")
@o.option("-U", "--upgrade", is_flag=True, help="Take the newest versions that fit.")
@o.option("-n", "--no-deps", is_flag=True, help="Leave out what they depend on.")
@o.option("--pre", is_flag=True, help="Pre-releases count.")
@o.option("--keyring", metavar="FILE", help="Keys that signatures are checked with.")
@o.option("--disable-gpg-verify", is_flag=True, help="Do without signatures.")
@o.option("--offline", is_flag=True, help="Ask no server.")
@o.option("--frozen", is_flag=True, help="Install exactly what the lock says, or fail.")
@o.option("--locked", is_flag=True, help="Fail if requirements and lock disagree.")
@o.option("--no-lock", is_flag=True, help="Neither read nor write the lock.")
@o.shared(o.COMMON)
@_NAMES
def add(names: tuple[str, ...], **given: Any) -> int:
    """Install NAME, NAME:RANGE, a URL, a path; or what the requirements want."""
    home, file = home_of_process(), given["requirements"]
    wanted = _wanted(names, file, role=given["role"])
    if (given["frozen"] or given["locked"]) and (not file or given["no_lock"]):
        raise click.UsageError("--frozen and --locked need -r, and the lock beside that file")
    lock = Path(file).absolute().with_name(LOCK) if file and not given["no_lock"] else None
    strict = given["frozen"] or given["locked"]
    locks = read_lock(lock) if lock and (strict or lock.exists()) else {}
    options = Options(
        force=given["force"],
        upgrade=given["upgrade"],
        dependencies=not given["no_deps"],
        pre=given["pre"],
        offline=given["offline"],
        keys=home.keys(given["keyring"], disabled=given["disable_gpg_verify"]),
    )
    work = Work(home.sources(given["server"], offline=given["offline"], say=_say), home.web(), options, watcher(_say))
    installer = Installer(
        work,
        home.collections(given["path"])[0],
        home.roles(given["path"])[0],
        search=home.collections() if not given["path"] else [],
        placed=lambda locked, target: _say(f"{locked.name} {locked.version} -> {target}"),
    )
    chosen = installer.install(wanted, locks, frozen=given["frozen"], keep=given["locked"])
    if lock and not strict and write_lock(lock, chosen):
        _say(f"wrote {lock}")
    return 0


def _wanted(names: tuple[str, ...], file: str | None, *, role: bool) -> list[Wanted]:
    if bool(names) == bool(file):
        raise click.UsageError("name what is wanted, or a file with -r FILE; not both")
    if file:
        wanted, providers = read_requirements(Path(file)), read_providers(Path(file))
        if providers:
            _say(f"the providers of {file} are for `pyplay mirror build`: nothing is installed for them")
        return wanted
    read = role_of_text if role else collection_of_text
    return [checked(read(name, Path())) for name in names]


@command.command("list", cls=o.Command, context_settings=HELP)
@_PATH
@o.shared(o.COMMON)
def list_(path: str | None, **_given: Any) -> int:
    """List what is installed, and where."""
    home = home_of_process()
    for each in (*there.collections(home.collections(path)), *there.roles(home.roles(path))):
        _say(f"{each.kind} {each.name} {each.version or '-'} {each.path}")
    return 0


@command.command(cls=o.Command, context_settings=HELP)
@_ROLE
@_PATH
@o.shared(o.COMMON)
@_NAMES
def info(names: tuple[str, ...], *, role: bool, path: str | None, **_given: Any) -> int:
    """Tell version, place and dependencies."""
    kind = Kind.ROLE if role else Kind.COLLECTION
    for name in names:
        each = there.find(name, kind, home_of_process().roots(kind, path))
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
def remove(names: tuple[str, ...], *, role: bool, path: str | None, **_given: Any) -> int:
    """Remove what is installed."""
    kind = Kind.ROLE if role else Kind.COLLECTION
    roots = home_of_process().roots(kind, path)
    for each in [there.find(name, kind, roots) for name in names]:
        there.remove(each)
        _say(f"removed {each.name} from {each.path}")
    return 0


@command.command(cls=o.Command, context_settings=HELP)
@_PATH
@o.shared(o.COMMON)
@_NAMES
def verify(names: tuple[str, ...], path: str | None, **_given: Any) -> int:
    """Tell what was changed in collections since they were packed (without names: in all)."""
    roots = home_of_process().collections(path)
    chosen = [there.find(name, Kind.COLLECTION, roots) for name in names] or list(there.collections(roots))
    code = 0
    for each in chosen:
        faults = there.verify(each)
        _say(f"{each.name} {each.version or '-'}: {'as it was packed' if not faults else ''}".rstrip())
        for fault in faults:
            _say(f"  {fault}")
        code = 1 if faults else code
    return code


@command.command(cls=o.Command, context_settings=HELP)
@o.option("--output-path", metavar="DIR", default=".", help="Where the archive goes.")
@o.option("-f", "--force", is_flag=True, help="Replace an archive that is there.")
@o.shared(o.COMMON)
@click.argument("directory", default=".", metavar="[DIRECTORY]")
def build(directory: str, *, output_path: str, force: bool, **_given: Any) -> int:
    """Pack the collection in DIRECTORY: the same files always give the same bytes."""
    archive = pack_collection(Path(directory).absolute(), Path(output_path).absolute(), force=force)
    sys.stdout.write(f"{archive}\n")
    return 0
