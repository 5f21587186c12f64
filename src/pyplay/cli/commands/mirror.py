"""`pyplay mirror`: a mirror of roles, collections and Terraform's providers as a static web site."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from pyplay.cli import options as o
from pyplay.cli.tools.download_progress import watcher
from pyplay.cli.tools.install_places import home_of_process
from pyplay.content.faults import ContentError
from pyplay.content.requirements import read_requirements
from pyplay.content.work import Options, Work
from pyplay.diagnostics.errors import OptionsError
from pyplay.diagnostics.render import escape
from pyplay.mirror.build import ProviderBuild
from pyplay.mirror.content import ContentMirror
from pyplay.mirror.layout import Layout, mirror_sources, zips_of
from pyplay.mirror.requirements import read_providers
from pyplay.mirror.serve import Server, nginx_snippet, tls

if TYPE_CHECKING:
    from pyplay.content.names import Wanted
    from pyplay.diagnostics.model import Diagnostic
    from pyplay.mirror.requirements import WantedProvider

_HELP = {"help_option_names": ["-h", "--help"]}


def _say(line: str) -> None:
    click.echo(escape(line))


def _there(directory: str) -> Path:
    path = Path(directory)
    if not path.is_dir():
        raise OptionsError.of("no-directory", f"{directory} is no directory", help="name one that is there")
    return path


@click.group(context_settings=_HELP)
def command() -> None:
    """Keep a mirror of roles, collections and Terraform's providers: a directory that any web server may serve."""


@command.command(cls=o.Command, context_settings=_HELP)
@o.option("-r", "--requirements", metavar="FILE", help="What is wanted: roles, collections, providers.")
@o.option("--from", "from_", metavar="DIR", help="Where zips of providers are, in HOSTNAME/NAMESPACE/TYPE/.")
@o.option("--as", "as_", metavar="HOSTNAME/NAMESPACE", default="", help="Whose the zips are that lie elsewhere.")
@o.option("--base-url", metavar="URL", default="", help="Where the mirror will be: Galaxy's documents name it.")
@o.option("-s", "--server", metavar="URL", help="Ask this Galaxy server alone (a URL, or a name of server_list).")
@o.option("-n", "--no-deps", is_flag=True, help="Leave out what roles and collections depend on.")
@o.option("--pre", is_flag=True, help="Pre-releases of collections count.")
@o.shared(o.COMMON)
@click.argument("directory")
def build(directory: str, **given: Any) -> int:
    """Publish in the mirror DIRECTORY, beside what is there; print how nginx serves it."""
    root, requirements, zips = Path(directory), given["requirements"], given["from_"]
    if not requirements and not zips:
        raise click.UsageError("name what is wanted with -r FILE, or a directory of zips with --from DIR")
    if given["base_url"] and not given["base_url"].startswith("https://"):
        raise click.UsageError("--base-url begins with https://")
    if zips:
        Layout(root).publish(zips_of(_there(zips), given["as_"]), _say)
    if requirements:
        path, home, mirror = Path(requirements), home_of_process(), ContentMirror(root)
        providers, wanted = _read_all(path)
        if providers:
            ProviderBuild(Layout(root), home.provider_source, watcher(_say)).publish(providers)
        if wanted or not providers:
            options = Options(dependencies=not given["no_deps"], pre=given["pre"], keys=home.keys(None, disabled=False))
            sources = home.sources(given["server"], offline=False, say=_say)
            work = Work(sources, home.web(), options, watcher(_say), mirror.archive)
            mirror.publish(wanted, work, given["base_url"])
    _say(f"\nnginx serves it at https://HOST/providers/ (with the slash at the end) by:\n\n{nginx_snippet(root)}")
    return 0


def _read_all(path: Path) -> tuple[list[WantedProvider], list[Wanted]]:
    """Return the providers, and the roles and collections, that a file wants. Raise ContentError with all faults."""
    faults: list[Diagnostic] = []
    providers: list[WantedProvider] = []
    wanted: list[Wanted] = []
    try:
        wanted = read_requirements(path)
    except ContentError as error:
        faults.extend(error.diagnostics)
    try:
        providers = read_providers(path)
    except ContentError as error:
        faults.extend(error.diagnostics)
    if faults:
        raise ContentError(faults)
    return providers, wanted


@command.command(cls=o.Command, context_settings=_HELP)
@o.shared(o.COMMON)
@click.argument("directory")
@click.argument("others", nargs=-1, required=True, metavar="OTHER...")
def merge(directory: str, others: tuple[str, ...], **_given: Any) -> int:
    """Publish what the mirrors OTHER hold in the mirror DIRECTORY, each archive checked."""
    root, roots = Path(directory), [_there(other) for other in others]
    Layout(root).publish([source for other in roots for source in mirror_sources(Layout(other))], _say)
    for other in roots:
        ContentMirror(root).merge(ContentMirror(other), _say)
    return 0


@command.command(cls=o.Command, context_settings=_HELP)
@o.shared(o.COMMON)
@click.argument("directory")
def verify(directory: str, **_given: Any) -> int:
    """Check every document, and every archive against its hashes."""
    root = _there(directory)
    faults = [*Layout(root).faults(), *ContentMirror(root).faults()]
    for fault in faults:
        _say(fault)
    return 1 if faults else 0


@command.command("list", cls=o.Command, context_settings=_HELP)
@o.shared(o.COMMON)
@click.argument("directory")
def list_(directory: str, **_given: Any) -> int:
    """List providers, versions and platforms; roles and collections."""
    layout = Layout(_there(directory))
    for address in layout.addresses():
        for version in layout.versions(address):
            _say(f"{address} {version} {' '.join(sorted(layout.packages(address, version)))}")
    for line in ContentMirror(layout.root).entries():
        _say(line)
    return 0


@command.command(cls=o.Command, context_settings=_HELP)
@o.option("--keep", type=click.IntRange(min=1), required=True, metavar="N", help="How many versions of each stay.")
@o.shared(o.COMMON)
@click.argument("directory")
def prune(directory: str, *, keep: int, **_given: Any) -> int:
    """Remove all but the newest versions of each provider, role and collection."""
    root = _there(directory)
    Layout(root).prune(keep, _say)
    ContentMirror(root).prune(keep, _say)
    return 0


@command.command(cls=o.Command, context_settings=_HELP)
@o.option("--bind", metavar="ADDRESS:PORT", default="127.0.0.1:8443", help="Where to listen.")
@o.option("--cert", metavar="FILE", required=True, help="The certificate, with those between it and its CA.")
@o.option("--key", metavar="FILE", required=True, help="Its private key.")
@o.shared(o.COMMON)
@click.argument("directory")
def serve(directory: str, *, bind: str, cert: str, key: str, **_given: Any) -> int:
    """Serve the mirror DIRECTORY over TLS, for tests and small sites, until it is interrupted."""
    host, _, port = bind.rpartition(":")
    host = host.removeprefix("[").removesuffix("]") if host.startswith("[") else host
    if not host or (":" in host and not bind.startswith("[")) or not port.isdecimal() or int(port) > 65535:
        raise OptionsError.of("bad-place", f"'{bind}' is no ADDRESS:PORT", help="such as 127.0.0.1:8443 or [::1]:8443")
    context = tls(Path(cert), Path(key))
    try:
        server = Server(_there(directory), (host, int(port)), context, _say)
    except OSError as error:
        raise OptionsError.of("bad-place", f"cannot listen on {bind}: {error.strerror}", help="name another") from error
    with server:
        shown = f"[{host}]" if ":" in host else host
        _say(f"serving https://{shown}:{server.server_address[1]}/")
        server.serve_forever()
    return 0
