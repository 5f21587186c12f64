"""The `ansible-galaxy` command line, implemented on top of `pyplay install`.

Source: `ansible-galaxy --help`; the lines that community.general's `ansible_galaxy_install`, ansible-lint and Molecule
read were observed with ansible-core 2.21.
"""

from __future__ import annotations

import json
import shutil
import tempfile
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from pyplay.cli import options as o
from pyplay.cli.about import version_option
from pyplay.cli.tools.download_progress import watcher
from pyplay.cli.tools.install_places import InstallPlaces, home_of_process
from pyplay.content import installed
from pyplay.content.collections import Collections
from pyplay.content.faults import ContentError
from pyplay.content.install import Installer
from pyplay.content.metadata import read_collection
from pyplay.content.names import Kind, Requirement
from pyplay.content.pack import build_collection
from pyplay.content.requirements import checked, collection_of_text, read_requirements, role_of_text
from pyplay.content.skeleton import new_collection, new_role
from pyplay.content.work import FetchContext, Options
from pyplay.diagnostics.render import escape
from pyplay.startup.dataclass import replace
from pyplay.startup.yaml_library import yaml

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping, Sequence

    from pyplay.content.lock import Locked

HELP = {"help_option_names": ["-h", "--help"]}
_SERVER = (
    o.option("-s", "--server", metavar="URL", help="Use only this Galaxy server."),
    o.option("--token", "--api-key", metavar="TOKEN", default="", help="The token for this server."),
    o.option("-c", "--ignore-certs", is_flag=True, help="Do not verify TLS certificates."),
    o.option("--timeout", type=click.IntRange(min=1), metavar="SECONDS", help="How long to wait for a server."),
)
_CACHE = (
    o.option("--clear-response-cache", is_flag=True, help="No effect: server responses are not cached."),
    o.option("--no-cache", is_flag=True, help="No effect: server responses are not cached."),
)
_DEPENDENCIES = (
    o.option("-f", "--force", is_flag=True, help="Reinstall even if already installed."),
    o.option("--force-with-deps", is_flag=True, help="Reinstall, including dependencies."),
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
    "--format", "form", type=click.Choice(["human", "yaml", "json"]), default="human", help="The checksum algorithm."
)
_NAMES = click.argument("names", nargs=-1, metavar="[NAME]...")
_REFUSED: dict[str, dict[str, str]] = {
    "collection": {"publish": "upload the archive with ansible-core's own ansible-galaxy"},
    "role": dict.fromkeys(
        ("delete", "import", "search", "setup"), "manage roles on a server with ansible-core's own ansible-galaxy"
    ),
}


class _ContentGroup(click.Group):
    """The command group for roles or collections. It suggests alternatives for unsupported subcommands."""

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        """Return the command called `cmd_name`. Raises UsageError for those that pyplay does not have."""
        hint = _REFUSED[str(self.name)].get(cmd_name)
        if hint:
            raise click.UsageError(f"`ansible-galaxy {self.name} {cmd_name}` is not supported: {hint}")
        return super().get_command(ctx, cmd_name)


class _Group(click.Group):
    """The top-level command. `role` is optional, and a bare `install` reads both kinds from a file."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Insert `role` before a bare role subcommand."""
        if args and args[0] in {*role.commands, *_REFUSED["role"]} - {"install"}:
            args = ["role", *args]
        return super().parse_args(ctx, args)


def _say(line: str) -> None:
    click.echo(escape(line))


@click.group(cls=_Group, context_settings=HELP)
@version_option
@o.shared(o.COMMON)
def command(**_flags: Any) -> None:
    """Install, list, check and build roles and collections with the syntax of ansible-galaxy.

    `pyplay install` does the same, and keeps a lock.
    """


@command.group(cls=_ContentGroup, context_settings=HELP)
@o.shared(o.COMMON)
def collection(**_flags: Any) -> None:
    """Manage collections."""


@command.group(cls=_ContentGroup, context_settings=HELP)
@o.shared(o.COMMON)
def role(**_flags: Any) -> None:
    """Manage roles; the word `role` may be left out."""


@command.command("install", cls=o.Command, context_settings=HELP, hidden=True)
@_ROLES_PATH
@_ROLE_FILE
@o.option("-g", "--keep-scm-meta", is_flag=True, help="Not supported: git metadata is never installed.")
@o.shared(_SERVER, _DEPENDENCIES, o.COMMON)
@_NAMES
def install_both(names: tuple[str, ...], **flags: Any) -> int:
    """Install roles and, unless -p is given, the collections in the same requirements file."""
    wanted = _wanted(names, flags["requirements"], Kind.ROLE)
    parts = [each for each in wanted if each.kind is Kind.ROLE]
    if not flags["path"]:
        parts = wanted
    elif len(parts) < len(wanted):
        _say("the file's collections are skipped, because -p names a roles directory")
    return _install(parts, flags)


@role.command("install", cls=o.Command, context_settings=HELP)
@_ROLES_PATH
@_ROLE_FILE
@o.option("-g", "--keep-scm-meta", is_flag=True, help="Not supported: git metadata is never installed.")
@o.shared(_SERVER, _DEPENDENCIES, o.COMMON)
@_NAMES
def install_roles(names: tuple[str, ...], **flags: Any) -> int:
    """Install roles."""
    wanted = _wanted(names, flags["requirements"], Kind.ROLE)
    return _install([each for each in wanted if each.kind is Kind.ROLE], flags)


@collection.command("install", cls=o.Command, context_settings=HELP)
@_PATH
@_REQUIREMENTS
@o.option("--pre", is_flag=True, help="Include pre-releases.")
@o.option("-U", "--upgrade", is_flag=True, help="Use the newest matching versions.")
@o.option("--offline", is_flag=True, help="Do not contact any server.")
@o.shared(_SERVER, _CACHE, _DEPENDENCIES, _SIGNATURES, o.COMMON)
@_NAMES
def install_collections(names: tuple[str, ...], **flags: Any) -> int:
    """Install collections."""
    wanted = _wanted(names, flags["requirements"], Kind.COLLECTION)
    parts = [
        replace(each, signatures=(*each.signatures, *flags["signatures"]))
        for each in wanted if each.kind is Kind.COLLECTION
    ]  # fmt: skip
    return _install(parts, flags)


def _wanted(names: tuple[str, ...], file: str | None, kind: Kind) -> list[Requirement]:
    if bool(names) == bool(file):
        raise click.UsageError("give either names or -r FILE, not both")
    if file:
        return read_requirements(Path(file))
    read = role_of_text if kind is Kind.ROLE else collection_of_text
    return [checked(read(name, Path())) for name in names]


def _install(wanted: Sequence[Requirement], flags: Mapping[str, Any]) -> int:
    if flags.get("keep_scm_meta"):
        raise click.UsageError("git metadata is never installed: clone the role's repository if you need it")
    home = _home(flags)
    force = flags["force"] or flags["force_with_deps"]
    installer = Installer(
        _work(home, flags, force=force),
        home.collections(flags["path"])[0],
        home.roles(flags["path"])[0],
        search=home.collections() if not flags["path"] else [],
        placed=_tell_placed,
    )
    if not flags["ignore_errors"]:
        installer.install(wanted, {})
        return 0
    for each in wanted:
        try:
            installer.install([each], {})
        except ContentError as error:
            _say(f"[WARNING]: {each.shown} was not installed: {error}")
    return 0


def _tell_placed(locked: Locked, target: Path) -> None:
    """Report an installation in the format that wrappers parse."""
    if locked.kind is Kind.COLLECTION:
        _say(f"Installing '{locked.name}:{locked.version}' to '{target}'")
        _say(f"{locked.name}:{locked.version} was installed successfully")
    else:
        _say(f"- {locked.name} ({locked.version}) was installed successfully")


def _home(flags: Mapping[str, Any]) -> InstallPlaces:
    return home_of_process(
        timeout=flags.get("timeout"), insecure=bool(flags.get("ignore_certs")), token=flags.get("token") or ""
    )


def _work(home: InstallPlaces, flags: Mapping[str, Any], *, force: bool = False) -> FetchContext:
    keys = home.keys(flags.get("keyring"), disabled=flags.get("disable_gpg_verify", False))
    keys = replace(
        keys, required=flags.get("required") or keys.required,
        ignored=frozenset(flags.get("ignored") or keys.ignored),
    )  # fmt: skip
    offline = flags.get("offline", False)
    options = Options(
        force=force, upgrade=flags.get("upgrade", False), dependencies=not flags.get("no_deps", False),
        pre=flags.get("pre", False), offline=offline, keys=keys,
    )  # fmt: skip
    return FetchContext(
        home.sources(flags.get("server"), offline=offline, say=_say), home.web(), options, watcher(_say)
    )


@collection.command("download", cls=o.Command, context_settings=HELP)
@o.option("-p", "--download-path", "path", metavar="DIR", default="./collections", help="Directory for the archives.")
@_REQUIREMENTS
@o.option("--pre", is_flag=True, help="Include pre-releases.")
@o.option("-n", "--no-deps", is_flag=True, help="Skip dependencies.")
@o.shared(_SERVER, _CACHE, o.COMMON)
@_NAMES
def download(names: tuple[str, ...], **flags: Any) -> int:
    """Download collections and their dependencies, with a requirements.yml that installs them from there."""
    wanted = _wanted(names, flags["requirements"], Kind.COLLECTION)
    target = Path(flags["path"]).expanduser().absolute()
    target.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as scratch:
        chooser = Collections(_work(_home(flags), flags), Path(scratch), {}, {})
        parts = [each for each in wanted if each.kind is Kind.COLLECTION]
        lines: list[dict[str, str]] = []
        for each in chooser.choose(parts)[0]:
            locked = each.locked
            archive = f"{locked.name.replace('.', '-')}-{locked.version}.tar.gz"
            if each.archive is not None:
                shutil.copyfile(each.archive, target / archive)
            lines.append({"name": archive, "version": locked.version})
            _say(f"Collection '{locked.name}:{locked.version}' was downloaded successfully")
    (target / "requirements.yml").write_text(_yaml({"collections": lines}), encoding="utf-8")
    return 0


def _yaml(data: Any) -> str:
    dump: Any = vars(yaml)["safe_dump"]  # its stubs are partial
    return str(dump(data, sort_keys=False))


@collection.command("list", cls=o.Command, context_settings=HELP)
@_PATH
@_FORMAT
@o.shared(_SERVER, o.COMMON)
@click.argument("name", required=False)
def list_collections(name: str | None, path: str | None, form: str, **_flags: Any) -> int:
    """List the collections that are installed."""
    home = home_of_process()
    roots = [*(home.collections(path) if path else ()), *home.collections()]
    by_root: dict[str, dict[str, str]] = {}
    for each in installed.collections(list(dict.fromkeys(roots))):
        if name in {None, each.name}:
            by_root.setdefault(str(each.root / installed.HOME), {})[each.name] = each.version or "*"
    table = {root: {key: {"version": value} for key, value in rows.items()} for root, rows in by_root.items()}
    if form == "json":
        _say(json.dumps(table))
    elif form == "yaml":
        _say(_yaml(table).rstrip("\n"))
    else:
        for root, rows in by_root.items():
            _say(_table(root, rows))
    if name and not by_root:
        raise ContentError.of(
            "not-installed", f"the collection {name} is not installed", help="use -p to search another directory"
        )
    return 0


def _table(root: str, rows: Mapping[str, str]) -> str:
    wide = max(len("Collection"), *map(len, rows))
    version = max(len("Version"), *map(len, rows.values()))
    lines = [f"{name:{wide}} {each:{version}}" for name, each in sorted(rows.items())]
    head = f"{'Collection':{wide}} {'Version':{version}}\n{'-' * wide} {'-' * version}"
    return "\n".join((f"\n# {root}", head, *lines))


@role.command("list", cls=o.Command, context_settings=HELP)
@_ROLES_PATH
@o.shared(_SERVER, o.COMMON)
@click.argument("name", required=False)
def list_roles(name: str | None, path: str | None, **_flags: Any) -> int:
    """List the roles that are installed."""
    last = None
    for each in installed.roles(home_of_process().roles(path)):
        if name in {None, each.name}:
            if each.root != last:
                _say(f"# {each.root}")
                last = each.root
            _say(f"- {each.name}, {each.version or '(unknown version)'}")
    if name and last is None:
        _say(f"- the role {name} was not found")
    return 0


@role.command("info", cls=o.Command, context_settings=HELP)
@_ROLES_PATH
@o.option("--offline", is_flag=True, help="No effect: no server is contacted.")
@o.shared(_SERVER, o.COMMON)
@_NAMES
def info_of_roles(names: tuple[str, ...], path: str | None, **_flags: Any) -> int:
    """Show the version and location of installed roles."""
    for name in names:
        each = installed.find(name, Kind.ROLE, home_of_process().roles(path))
        _say(f"Role: {each.name}\n  version: {each.version or 'unknown'}\n  path: {each.path}")
    return 0


@role.command("remove", cls=o.Command, context_settings=HELP)
@_ROLES_PATH
@o.shared(_SERVER, o.COMMON)
@_NAMES
def remove_roles(names: tuple[str, ...], path: str | None, **_flags: Any) -> int:
    """Remove roles that are installed."""
    roots = home_of_process().roles(path)
    for name in names:
        if any(each.name == name for each in installed.roles(roots)):
            installed.remove(installed.find(name, Kind.ROLE, roots))
            _say(f"- successfully removed {name}")
        else:
            _say(f"- {name} is not installed, skipping.")
    return 0


@collection.command("verify", cls=o.Command, context_settings=HELP)
@_PATH
@_REQUIREMENTS
@o.option("-i", "--ignore-errors", is_flag=True, help="Continue after a failure.")
@o.option("--offline", is_flag=True, help="Verify against local checksums only.")
@o.shared(_SERVER, _SIGNATURES, o.COMMON)
@_NAMES
def verify(names: tuple[str, ...], **flags: Any) -> int:
    """Verify collections against their own checksums and against their server."""
    wanted = [each for each in _wanted(names, flags["requirements"], Kind.COLLECTION) if each.kind is Kind.COLLECTION]
    home, code = _home(flags), 0
    for each in wanted:
        try:
            faults = _faults(each, home, flags)
        except ContentError as error:
            if not flags["ignore_errors"]:
                raise
            faults = [str(error)]
        for fault in faults:
            _say(f"{each.shown}: {fault}")
        if not faults:
            _say(f"Successfully verified that checksums for '{each.shown}' match its manifest.")
        code = 1 if faults and not flags["ignore_errors"] else code
    return code


def _faults(wanted: Requirement, home: InstallPlaces, flags: Mapping[str, Any]) -> list[str]:
    present = installed.find(wanted.name, Kind.COLLECTION, home.collections(flags["path"]))
    faults = installed.verify(present)
    if faults or flags["offline"]:
        return faults
    with tempfile.TemporaryDirectory() as scratch:
        chooser = Collections(_work(home, {**flags, "no_deps": True}), Path(scratch), {}, {})
        exact = replace(wanted, version=f"=={present.version}")
        served = chooser.choose([exact])[0][0]
        return installed.differences(present, served.directory)


@collection.command("build", cls=o.Command, context_settings=HELP)
@o.option("--output-path", metavar="DIR", default=".", help="Directory for the archive.")
@o.option("-f", "--force", is_flag=True, help="Replace an existing archive.")
@o.shared(_SERVER, o.COMMON)
@click.argument("directories", nargs=-1, metavar="[DIRECTORY]...")
def build(directories: tuple[str, ...], *, output_path: str, force: bool, **_flags: Any) -> int:
    """Pack collections."""
    for directory in directories or (".",):
        root = Path(directory).absolute()
        archive = build_collection(root, Path(output_path).absolute(), force=force)
        _say(f"Created collection for {read_collection(root).name} at {archive}")
    return 0


def _init(make: Callable[..., Path], kind: str) -> Callable[..., int]:
    @o.option("--init-path", metavar="DIR", default=".", help="Directory to create it in.")
    @o.option("-f", "--force", is_flag=True, help="Overwrite existing files.")
    @o.option("--offline", is_flag=True, help="No effect: no server is contacted.")
    @o.shared(_SERVER, o.COMMON)
    @click.argument("name")
    def init(name: str, *, init_path: str, force: bool, **_flags: Any) -> int:
        made = make(name, Path(init_path).expanduser().absolute(), force=force)
        _say(f"- {kind} {name} was created in {made}")
        return 0

    init.__doc__ = f"Create the skeleton of a new {kind.lower()}."
    return init


collection.command("init", cls=o.Command, context_settings=HELP)(_init(new_collection, "Collection"))
role.command("init", cls=o.Command, context_settings=HELP)(_init(new_role, "Role"))
