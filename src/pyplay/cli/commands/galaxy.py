"""The `ansible-galaxy` command line, implemented with the same code as `pyplay install`.

Some output lines are parsed by community.general's `ansible_galaxy_install`, ansible-lint and Molecule, so they must
keep their form. Source: `ansible-galaxy --help`, and the output observed with ansible-core 2.21.
"""

import json
import shutil
import tempfile
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

import click
import yaml

from pyplay.base.dataclass import replace
from pyplay.cli import options as o
from pyplay.cli.about import version_option
from pyplay.cli.tools.install_options import FORCE, current_environment, operations_of, print_line, print_warning, warn
from pyplay.galaxy import installed
from pyplay.galaxy.collections import CollectionSelector
from pyplay.galaxy.errors import ContentError, UnknownCollectionError
from pyplay.galaxy.lock import LockEntry
from pyplay.galaxy.metadata import read_collection
from pyplay.galaxy.names import ContentKind, Requirement
from pyplay.galaxy.ownership import check_download_list
from pyplay.galaxy.pack import pack_collection
from pyplay.galaxy.requirements import parse_collection, parse_role, read_requirements, validate_requirement
from pyplay.galaxy.resolve import ConflictError
from pyplay.galaxy.skeleton import ROLE_TYPES, new_collection, new_role

_SERVER = (
    o.option("-s", "--server", metavar="URL", help="Use only this Galaxy server."),
    o.option("--token", "--api-key", metavar="TOKEN", default="", help="The token for this server."),
    o.option("-c", "--ignore-certs", is_flag=True, help="Do not verify TLS certificates."),
    o.option("--timeout", type=click.IntRange(min=1), metavar="SECONDS", help="How long to wait for a server."),
)
_NO_SERVER = "No effect: no server is contacted."
_UNUSED_SERVER = (  # ansible-galaxy accepts these with every command
    o.option("-s", "--server", metavar="URL", help=_NO_SERVER),
    o.option("--token", "--api-key", metavar="TOKEN", help=_NO_SERVER),
    o.option("-c", "--ignore-certs", is_flag=True, help=_NO_SERVER),
    o.option("--timeout", type=click.IntRange(min=1), metavar="SECONDS", help=_NO_SERVER),
)
_CACHE = (
    o.option("--clear-response-cache", is_flag=True, help="No effect: server responses are not cached."),
    o.option("--no-cache", is_flag=True, help="No effect: server responses are not cached."),
)
_DEPENDENCIES = (
    *FORCE,
    o.option("-n", "--no-deps", is_flag=True, help="Skip dependencies."),
    o.option("-i", "--ignore-errors", is_flag=True, help="Continue after a failure."),
)
_SIGNATURES = (
    o.option("--keyring", metavar="FILE", help="Keyring for verifying signatures."),
    o.option("--disable-gpg-verify", is_flag=True, help="Do not verify signatures."),
    o.option("--signature", "signatures", multiple=True, metavar="URL", help="A signature of the collection."),
    o.option("--required-valid-signature-count", "required", metavar="COUNT", help="Valid signatures required."),
    o.option(
        "--ignore-signature-status-code", "--ignore-signature-status-codes", "ignored", multiple=True, metavar="CODE",
        help="A gpg status code to ignore; repeatable.",
    ),
)  # fmt: skip
_PATH = o.option("-p", "--collections-path", "path", metavar="DIR", help="The collections directory.")
_ROLES_PATH = o.option("-p", "--roles-path", "path", metavar="DIR", help="The roles directory.")
_REQUIREMENTS = o.option("-r", "--requirements-file", "requirements", metavar="FILE", help="The requirements file.")
_ROLE_FILE = o.option("-r", "--role-file", "requirements", metavar="FILE", help="The requirements file.")
_FORMAT = o.option(
    "--format", "form", type=click.Choice(["human", "yaml", "json"]), default="human", help="The output format."
)
_ROLE_TYPE = o.option(
    "--type", "role_type", type=click.Choice(list(ROLE_TYPES)), default="default", help="The kind of role."
)
_NAMES = click.argument("names", nargs=-1, metavar="[NAME]...")
_KEEP_SCM = o.option("-g", "--keep-scm-meta", is_flag=True, help="Keep the .git or .hg directory of a role.")
_INSTALL_ROLES = ((_ROLES_PATH, _ROLE_FILE, _KEEP_SCM), _SERVER, _DEPENDENCIES, o.COMMON, (_NAMES,))

_UNSUPPORTED: dict[str, dict[str, str]] = {
    "collection": {"publish": "upload the archive with ansible-core's own ansible-galaxy"},
    "role": dict.fromkeys(
        ("delete", "import", "search", "setup"), "manage roles on a server with ansible-core's own ansible-galaxy"
    ),
}


class _ContentGroup(o.Group):
    """The command group for roles or collections. It suggests alternatives for unsupported subcommands."""

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        """Return the command `cmd_name`. Raises UsageError for a subcommand of ansible-galaxy that pyplay lacks."""
        hint = _UNSUPPORTED[str(self.name)].get(cmd_name)
        if hint:
            raise click.UsageError(f"`ansible-galaxy {self.name} {cmd_name}` is not supported: {hint}")
        return super().get_command(ctx, cmd_name)


class _Group(o.Group):
    """The top-level command.

    The word `role` may be left out before a role subcommand. `install` is the exception: without `role`, it installs
    both the roles and the collections of a requirements file.
    """

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Insert `role` if the first argument is a role subcommand other than `install`."""
        if args and args[0] in {*role.commands, *_UNSUPPORTED["role"]} - {"install"}:
            args = ["role", *args]
        return super().parse_args(ctx, args)


@click.group(cls=_Group)
@version_option
@o.shared(o.COMMON)
def command(**_flags: Any) -> None:
    """Install, list, check and build roles and collections with the syntax of ansible-galaxy.

    `pyplay install -r FILE` also installs them, and records their versions in a lock file.
    """


@command.group(cls=_ContentGroup)
@o.shared(o.COMMON)
def collection(**_flags: Any) -> None:
    """Manage collections."""


@command.group(cls=_ContentGroup)
@o.shared(o.COMMON)
def role(**_flags: Any) -> None:
    """Manage roles; the word `role` may be left out."""


@command.command("install", hidden=True)
@o.shared(*_INSTALL_ROLES)
def install_both(names: tuple[str, ...], **flags: Any) -> int:
    """Install roles and, unless -p is given, the collections in the same requirements file."""
    requirements = _read_requirements(names, flags["requirements"], ContentKind.ROLE)
    selected = [requirement for requirement in requirements if requirement.kind is ContentKind.ROLE]
    if not flags["path"]:
        selected = requirements
    elif len(selected) < len(requirements):
        print_line("the file's collections are skipped, because -p names a roles directory")
    return _install(selected, flags)


@role.command("install")
@o.shared(*_INSTALL_ROLES)
def install_roles(names: tuple[str, ...], **flags: Any) -> int:
    """Install roles."""
    requirements = _read_requirements(names, flags["requirements"], ContentKind.ROLE)
    return _install([requirement for requirement in requirements if requirement.kind is ContentKind.ROLE], flags)


@collection.command("install")
@_PATH
@_REQUIREMENTS
@o.option("--pre", is_flag=True, help="Include pre-releases.")
@o.option("-U", "--upgrade", is_flag=True, help="Use the newest matching versions.")
@o.option("--offline", is_flag=True, help="Do not contact any server.")
@o.shared(_SERVER, _CACHE, _DEPENDENCIES, _SIGNATURES, o.COMMON)
@_NAMES
def install_collections(names: tuple[str, ...], **flags: Any) -> int:
    """Install collections."""
    return _install(_read_collections(names, flags), flags)


def _read_collections(names: tuple[str, ...], flags: Mapping[str, Any]) -> list[Requirement]:
    """Return the required collections, each with the signatures of `--signature`."""
    return [
        replace(requirement, signatures=(*requirement.signatures, *flags.get("signatures", ())))
        for requirement in _read_requirements(names, flags["requirements"], ContentKind.COLLECTION)
        if requirement.kind is ContentKind.COLLECTION
    ]


def _read_requirements(names: tuple[str, ...], file: str | None, kind: ContentKind) -> list[Requirement]:
    if bool(names) == bool(file):
        raise click.UsageError("give either names or -r FILE, not both")
    if file:
        return read_requirements(Path(file), print_warning)
    parse = parse_role if kind is ContentKind.ROLE else parse_collection
    return [validate_requirement(parse(name, Path())) for name in names]


def _install(requirements: Sequence[Requirement], flags: Mapping[str, Any]) -> int:
    operations = operations_of(flags, as_galaxy=True)
    installer = operations.installer(operations.context(), flags["path"], _report_installed)
    try:
        installer.install(requirements, {})
    except ContentError as error:
        # As in ansible-galaxy, collections whose versions cannot be chosen are an error all the same.
        if not flags["ignore_errors"] or isinstance(error, (ConflictError, UnknownCollectionError)):
            raise
    else:
        return 0
    for requirement in requirements:
        try:
            installer.install([requirement], {})
        except ContentError as error:
            print_line(f"[WARNING]: {requirement.shown} was not installed: {error}")
    return 0


def _report_installed(locked: LockEntry, target: Path) -> None:
    """Report an installation in the format that tools such as ansible-lint and Molecule parse."""
    if locked.kind is ContentKind.COLLECTION:
        print_line(f"Installing '{locked.name}:{locked.version}' to '{target}'")
        print_line(f"{locked.name}:{locked.version} was installed successfully")
    else:
        print_line(f"- {locked.name} ({locked.version}) was installed successfully")


@collection.command("download")
@o.option("-p", "--download-path", "path", metavar="DIR", default="./collections", help="Directory for the archives.")
@_REQUIREMENTS
@o.option("--pre", is_flag=True, help="Include pre-releases.")
@o.option("-n", "--no-deps", is_flag=True, help="Skip dependencies.")
@o.shared(_SERVER, _CACHE, o.COMMON)
@_NAMES
def download(names: tuple[str, ...], **flags: Any) -> int:
    """Download collections and their dependencies, with a requirements.yml that installs them from there."""
    requirements = _read_collections(names, flags)
    target = Path(flags["path"]).expanduser().absolute()
    check_download_list(target / "requirements.yml")
    target.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as scratch:
        selector = CollectionSelector(operations_of(flags, as_galaxy=True).context(), Path(scratch), {}, {})
        lines: list[dict[str, str]] = []
        for staged in selector.choose(requirements)[0]:
            locked = staged.locked
            archive = f"{locked.name.replace('.', '-')}-{locked.version}.tar.gz"
            if staged.archive is not None:
                shutil.copyfile(staged.archive, target / archive)
            lines.append({"name": archive, "version": locked.version})
            print_line(f"Collection '{locked.name}:{locked.version}' was downloaded successfully")
    (target / "requirements.yml").write_text(_dump_yaml({"collections": lines}), encoding="utf-8")
    return 0


def _dump_yaml(data: Any) -> str:
    dump: Any = vars(yaml)["safe_dump"]  # PyYAML's type stubs are incomplete
    return str(dump(data, sort_keys=False))


@collection.command("list")
@_PATH
@_FORMAT
@o.shared(_UNUSED_SERVER, o.COMMON)
@click.argument("name", required=False)
def list_collections(name: str | None, path: str | None, form: str, **_flags: Any) -> int:
    """List the collections that are installed."""
    environment = current_environment()
    roots = [*(environment.collections(path) if path else ()), *environment.collections()]
    by_root: dict[str, dict[str, str]] = {}
    for present in installed.collections(list(dict.fromkeys(roots))):
        if name in {None, present.name}:
            by_root.setdefault(str(present.root / installed.COLLECTIONS_DIRECTORY), {})[present.name] = (
                present.version or "*"
            )
    table = {root: {key: {"version": value} for key, value in rows.items()} for root, rows in by_root.items()}
    if form == "json":
        print_line(json.dumps(table))
    elif form == "yaml":
        print_line(_dump_yaml(table).rstrip("\n"))
    else:
        for root, rows in by_root.items():
            print_line(_format_table(root, rows))
    if name and not by_root:
        raise ContentError.of(
            "not-installed", f"the collection {name} is not installed", help="use -p to search another directory"
        )
    return 0


def _format_table(root: str, rows: Mapping[str, str]) -> str:
    name_width = max(len("Collection"), *map(len, rows))
    version = max(len("Version"), *map(len, rows.values()))
    lines = [f"{name:{name_width}} {row_version:{version}}" for name, row_version in sorted(rows.items())]
    head = f"{'Collection':{name_width}} {'Version':{version}}\n{'-' * name_width} {'-' * version}"
    return "\n".join((f"\n# {root}", head, *lines))


@role.command("list")
@_ROLES_PATH
@o.shared(_UNUSED_SERVER, o.COMMON)
@click.argument("name", required=False)
def list_roles(name: str | None, path: str | None, **_flags: Any) -> int:
    """List the roles that are installed."""
    last_root = None
    for present in installed.roles(current_environment().roles(path)):
        if name in {None, present.name}:
            if present.root != last_root:
                print_line(f"# {present.root}")
                last_root = present.root
            print_line(f"- {present.name}, {present.version or '(unknown version)'}")
    if name and last_root is None:
        print_line(f"- the role {name} was not found")
    return 0


@role.command("info")
@_ROLES_PATH
@o.option("--offline", is_flag=True, help=_NO_SERVER)
@o.shared(_UNUSED_SERVER, o.COMMON)
@_NAMES
def info_of_roles(names: tuple[str, ...], path: str | None, **_flags: Any) -> int:
    """Show the version and location of installed roles."""
    for name in names:
        present = installed.find(name, ContentKind.ROLE, current_environment().roles(path))
        print_line(f"Role: {present.name}\n  version: {present.version or 'unknown'}\n  path: {present.path}")
    return 0


@role.command("remove")
@_ROLES_PATH
@o.shared(_UNUSED_SERVER, o.COMMON)
@_NAMES
def remove_roles(names: tuple[str, ...], path: str | None, **_flags: Any) -> int:
    """Remove roles that are installed."""
    roots = current_environment().roles(path)
    for name in names:
        if any(role.name == name for role in installed.roles(roots)):
            installed.remove(installed.find(name, ContentKind.ROLE, roots))
            print_line(f"- successfully removed {name}")
        else:
            print_line(f"- {name} is not installed, skipping.")
    return 0


@collection.command("verify")
@_PATH
@_REQUIREMENTS
@o.option("-i", "--ignore-errors", is_flag=True, help="Continue after a failure.")
@o.option("--offline", is_flag=True, help="Do not compare with the server's copy.")
@o.shared(_SERVER, _SIGNATURES, o.COMMON)
@_NAMES
def verify(names: tuple[str, ...], **flags: Any) -> int:
    """Verify collections against their own checksums and against their server."""
    requirements = _read_collections(names, flags)
    operations, code = operations_of({**flags, "no_deps": True}, as_galaxy=True), 0
    for requirement in requirements:
        try:
            problems = operations.compare_with_origin(requirement, flags["path"])
        except ContentError as error:
            if not flags["ignore_errors"]:
                raise
            problems = [str(error)]
        for problem in problems:
            print_line(f"{requirement.shown}: {problem}")
        if not problems:
            print_line(f"Successfully verified that checksums for '{requirement.shown}' match its manifest.")
        code = 1 if problems and not flags["ignore_errors"] else code
    return code


@collection.command("build")
@o.option("--output-path", metavar="DIR", default=".", help="Directory for the archive.")
@o.option("-f", "--force", is_flag=True, help="Replace an existing archive.")
@o.shared(_UNUSED_SERVER, o.COMMON)
@click.argument("directories", nargs=-1, metavar="[DIRECTORY]...")
def build(directories: tuple[str, ...], *, output_path: str, force: bool, **_flags: Any) -> int:
    """Pack collections."""
    for directory in directories or (".",):
        root = Path(directory).absolute()
        archive = pack_collection(root, Path(output_path).absolute(), warn=warn, force=force)
        print_line(f"Created collection for {read_collection(root).name} at {archive}")
    return 0


def _make_init_command(make: Callable[..., Path], kind: str, *options: Any) -> Callable[..., int]:
    @o.option("--init-path", metavar="DIR", default=".", help="Directory to create it in.")
    @o.option("-f", "--force", is_flag=True, help="Overwrite existing files.")
    @o.option("--offline", is_flag=True, help=_NO_SERVER)
    @o.shared(options, _UNUSED_SERVER, o.COMMON)
    @click.argument("name")
    def init(name: str, *, init_path: str, force: bool, **flags: Any) -> int:
        variant = {"role_type": flags["role_type"]} if "role_type" in flags else {}
        directory = make(name, Path(init_path).expanduser().absolute(), force=force, **variant)
        print_line(f"- {kind} {name} was created in {directory}")
        return 0

    init.__doc__ = f"Create the skeleton of a new {kind.lower()}."
    return init


collection.command("init")(_make_init_command(new_collection, "Collection"))
role.command("init")(_make_init_command(new_role, "Role", _ROLE_TYPE))
