"""`pyplay mirror`: a mirror of roles, collections and Terraform's providers as a static web site."""

from __future__ import annotations

import gc
import re
import tempfile
from pathlib import Path
from typing import TYPE_CHECKING, Any
from urllib.parse import urlsplit

import click

from pyplay.cli import options as o
from pyplay.cli.tools.download_progress import watcher
from pyplay.cli.tools.install_lock import LOCK_OPTIONS, UPGRADE, lock_path, open_lock
from pyplay.cli.tools.install_places import home_of_process
from pyplay.content.choice import choose
from pyplay.content.lock import Lock, read_lock, write_lock
from pyplay.content.names import Kind
from pyplay.content.sources import Source, Sources
from pyplay.content.work import FetchContext, Options
from pyplay.diagnostics.errors import OptionsError
from pyplay.diagnostics.render import escape
from pyplay.mirror.build import ProviderBuild
from pyplay.mirror.content import ContentMirror
from pyplay.mirror.layout import CONTENT, Layout, mirror_sources, zips_of
from pyplay.mirror.network import base_url
from pyplay.mirror.nginx import DEFAULT_PREFIX, write_snippet
from pyplay.mirror.provider_lock import ProviderLock
from pyplay.mirror.requirements import read_all
from pyplay.mirror.serve import Server, tls

if TYPE_CHECKING:
    from collections.abc import Mapping

_BASE_URL = re.compile(r"https://[^/]+[A-Za-z0-9._~/-]*")
_HELP = {"help_option_names": ["-h", "--help"]}


def _say(line: str) -> None:
    click.echo(escape(line))


def _there(directory: str) -> Path:
    path = Path(directory)
    if not path.is_dir():
        raise OptionsError.of("no-directory", f"{directory} is not a directory", help="choose an existing directory")
    return path


@click.group(context_settings=_HELP)
def command() -> None:
    """Keep a mirror of roles, collections and Terraform's providers: a directory that any web server may serve."""
    gc.enable()  # start-up disabled it, but a server or a large build would grow without bound


@command.command(cls=o.Command, context_settings=_HELP)
@o.option("-r", "--requirements", metavar="FILE", help="The requirements file: roles, collections, providers.")
@o.option("--from", "from_", metavar="DIR", help="Directory with provider zips in HOSTNAME/NAMESPACE/TYPE/.")
@o.option(
    "--as",
    "as_",
    metavar="HOSTNAME/NAMESPACE",
    default="",
    help="The host name and namespace for zips outside that layout.",
)
@o.option("--base-url", metavar="URL", default="", help="The mirror's public URL, which ansible-galaxy needs.")
@o.option("-s", "--server", metavar="URL", help="Use only this Galaxy server (a URL, or a name in server_list).")
@o.option("-n", "--no-deps", is_flag=True, help="Skip dependencies of roles and collections.")
@o.option("--pre", is_flag=True, help="Include pre-releases of collections.")
@o.shared(LOCK_OPTIONS, o.COMMON)
@click.argument("directory")
def build(directory: str, **flags: Any) -> int:
    """Add roles, collections and providers to the mirror DIRECTORY, following pyplay.lock if there is one."""
    root, url = Path(directory), flags["base_url"]
    if not (flags["requirements"] or flags["from_"] or url):
        raise click.UsageError("specify requirements with -r FILE, or a directory of zips with --from DIR")
    if url and not _BASE_URL.fullmatch(url):
        raise click.UsageError(
            "--base-url must be https://HOST/PATH/, with only letters, digits and . _ ~ - in the path"
        )
    lock_file, lock = open_lock(flags)
    content = ContentMirror(root)
    if url:
        content.move_to(base_url(url))
    if flags["from_"]:
        Layout(root).publish(zips_of(_there(flags["from_"]), flags["as_"]), _say)
    if flags["requirements"]:
        _publish(content, lock_file, lock, flags)
    url = base_url(content.base_url) if content.base_url else f"https://HOST{DEFAULT_PREFIX}"
    _say(f"\nTerraform, pyplay: network_mirror {url}")
    if content.indexes():
        _say(f"ansible-galaxy:    -s {url}{CONTENT}/" if content.base_url else "ansible-galaxy:    needs --base-url")
    _say(f'nginx:             include "{write_snippet(root, urlsplit(url).path)}";')
    return 0


def _publish(content: ContentMirror, lock_file: Path | None, lock: Lock, flags: Mapping[str, Any]) -> None:
    home, (wanted, providers) = home_of_process(), read_all(Path(flags["requirements"]))
    options = Options(
        upgrade=flags["upgrade"],
        dependencies=not flags["no_deps"],
        pre=flags["pre"],
        frozen=flags["frozen"],
        locked=flags["locked"],
        keys=home.keys(None, disabled=False),
    )
    provider_lock = ProviderLock(lock.providers, upgrade=options.upgrade)
    if options.frozen or options.locked:
        provider_lock.check_requirements(providers)
    elif (lock.content or lock.providers) and not options.upgrade:
        _say(f"using the versions in {lock_file}; add --upgrade for the newest")
    provider_build = ProviderBuild(Layout(content.root), home.provider_source, watcher(_say), provider_lock)
    provider_build.publish(providers, frozen=options.frozen)
    if wanted or lock.content:
        sources = home.sources(flags["server"], offline=False, say=_say, building=content)
        work = FetchContext(
            sources, home.web(), options, watcher(_say), lock_file.parent if lock_file else None, content
        )
        content.publish(wanted, lock.content, work)


@command.command("lock", cls=o.Command, context_settings=_HELP)
@o.option(
    "-r", "--requirements", metavar="FILE", required=True, help="The requirements file: roles, collections, providers."
)
@UPGRADE
@o.shared(o.COMMON)
@click.argument("mirror")
def lock_(mirror: str, *, requirements: str, upgrade: bool, **_flags: Any) -> int:
    """Write pyplay.lock for all platforms from MIRROR, a directory or URL; install nothing."""
    home, path = home_of_process(), lock_path(requirements)
    wanted, providers = read_all(Path(requirements))
    server, lock = home.mirror(mirror), read_lock(path)
    provider_lock = ProviderLock(lock.providers, upgrade=upgrade)
    locked_providers = provider_lock.updated(providers, lambda _: server.providers, refresh=True)
    sources = Sources([Source(server)], make=home.server, offline=False, say=_say)
    options = Options(upgrade=upgrade, keys=home.keys(None, disabled=False))
    work = FetchContext(sources, home.web(), options, watcher(_say), path.parent)
    with tempfile.TemporaryDirectory() as scratch:
        entries = choose(work, wanted, lock.content, dict.fromkeys(Kind, Path(scratch))).entries
    _say(f"wrote {path}" if write_lock(path, [*entries, *locked_providers]) else f"{path} is up to date")
    return 0


@command.command(cls=o.Command, context_settings=_HELP)
@o.shared(o.COMMON)
@click.argument("directory")
@click.argument("others", nargs=-1, required=True, metavar="OTHER...")
def merge(directory: str, others: tuple[str, ...], **_flags: Any) -> int:
    """Add the contents of the OTHER mirrors to the mirror DIRECTORY, verifying each archive."""
    root, roots = Path(directory), [_there(other) for other in others]
    Layout(root).publish([source for other in roots for source in mirror_sources(Layout(other))], _say)
    for other in roots:
        ContentMirror(root).merge(ContentMirror(other), _say)
    return 0


@command.command(cls=o.Command, context_settings=_HELP)
@o.shared(o.COMMON)
@click.argument("directory")
def verify(directory: str, **_flags: Any) -> int:
    """Check every document, and every archive against its hashes."""
    root = _there(directory)
    faults = [*Layout(root).faults(), *ContentMirror(root).faults()]
    for fault in faults:
        _say(fault)
    if not faults:
        _say(f"{root}: every archive matches its hashes")
    return 1 if faults else 0


@command.command("list", cls=o.Command, context_settings=_HELP)
@o.shared(o.COMMON)
@click.argument("directory")
def list_(directory: str, **_flags: Any) -> int:
    """List providers, versions and platforms; roles and collections."""
    layout = Layout(_there(directory))
    for address in layout.addresses():
        for version in layout.versions(address):
            _say(f"{address} {version} {' '.join(sorted(layout.packages(address, version)))}")
    for line in ContentMirror(layout.root).entries():
        _say(line)
    return 0


@command.command(cls=o.Command, context_settings=_HELP)
@o.option(
    "--keep", type=click.IntRange(min=1), required=True, metavar="N", help="Number of versions of each package to keep."
)
@o.shared(o.COMMON)
@click.argument("directory")
def prune(directory: str, *, keep: int, **_flags: Any) -> int:
    """Remove all but the newest versions of each provider, role and collection."""
    root = _there(directory)
    Layout(root).prune(keep, _say)
    ContentMirror(root).prune(keep, _say)
    return 0


@command.command(cls=o.Command, context_settings=_HELP)
@o.option("--bind", metavar="ADDRESS:PORT", default="127.0.0.1:8443", help="The address and port to listen on.")
@o.option("--cert", metavar="FILE", required=True, help="The certificate, with any intermediate certificates.")
@o.option("--key", metavar="FILE", required=True, help="The certificate's private key.")
@o.shared(o.COMMON)
@click.argument("directory")
def serve(directory: str, *, bind: str, cert: str, key: str, **_flags: Any) -> int:
    """Serve the mirror DIRECTORY over TLS, for tests and small sites, until it is interrupted."""
    host, _, port = bind.rpartition(":")
    host = host.removeprefix("[").removesuffix("]") if host.startswith("[") else host
    if not host or (":" in host and not bind.startswith("[")) or not port.isdecimal() or int(port) > 65535:
        raise OptionsError.of(
            "bad-place", f"expected ADDRESS:PORT, not '{bind}'", help="for example, 127.0.0.1:8443 or [::1]:8443"
        )
    context = tls(Path(cert), Path(key))
    try:
        server = Server(_there(directory), (host, int(port)), context, _say)
    except OSError as error:
        raise OptionsError.of("bad-place", f"cannot listen on {bind}: {error.strerror}", help="try another") from error
    with server:
        shown = f"[{host}]" if ":" in host else host
        _say(f"serving https://{shown}:{server.server_address[1]}/")
        server.serve_forever()
    return 0
