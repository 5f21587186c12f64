"""`pyplay mirror`: build, verify and serve a static mirror of roles, collections and Terraform providers."""

import re
from collections.abc import Sequence
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import click

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.cli import options as o
from pyplay.cli.tools import shared_options
from pyplay.cli.tools.install_options import LOCK_OPTIONS, UPGRADE, operations_of, print_line, read_sets
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.mirror.address import ProviderAddress
from pyplay.galaxy.mirror.content import ContentMirror
from pyplay.galaxy.mirror.layout import CONTENT, MirrorLayout, find_zips, verified_archives
from pyplay.galaxy.mirror.network import base_url
from pyplay.galaxy.mirror.nginx import DEFAULT_PREFIX, write_snippet
from pyplay.galaxy.mirror.serve import MirrorHttpServer, make_tls_context

_BASE_URL = re.compile(r"https://[^/]+[A-Za-z0-9._~/-]*")
_REQUIREMENTS_HELP = "A file with roles, collections and providers, or a .terraform.lock.hcl; repeatable."
_UPGRADED = click.argument("names", nargs=-1, metavar="[NAME]...")


def _existing_directory(directory: str) -> Path:
    path = Path(directory)
    if not path.is_dir():
        raise OptionsError.of("no-directory", f"{directory} is not a directory", help="choose an existing directory")
    return path


@click.group(cls=o.Group)
def command() -> None:
    """Maintain a mirror of roles, collections and Terraform providers.

    A mirror is a directory that any web server can serve.
    """


@command.command()
@o.option("-r", "--requirements", multiple=True, metavar="FILE", help=_REQUIREMENTS_HELP)
@o.option("--from", "from_", metavar="DIR", help="Directory with provider zips in HOSTNAME/NAMESPACE/TYPE/.")
@o.option(
    "--as",
    "as_",
    metavar="HOSTNAME/NAMESPACE",
    default="",
    help="With --from: the host name and namespace of zips that are not in such a subdirectory.",
)
@o.option("--base-url", metavar="URL", default="", help="The mirror's public URL, which ansible-galaxy needs.")
@o.option("-s", "--server", metavar="URL", help="Use only this Galaxy server (a URL, or a name in server_list).")
@o.option("-n", "--no-deps", is_flag=True, help="Skip dependencies of roles and collections.")
@o.option("--pre", is_flag=True, help="Include pre-releases of collections.")
@o.option(
    "--platform",
    multiple=True,
    metavar="OS_ARCH",
    help="The platform for providers that specify none, or `all`; repeatable.",
)
@o.shared(LOCK_OPTIONS, o.COMMON)
@click.argument("directory")
@_UPGRADED
def build(directory: str, names: tuple[str, ...], **flags: Any) -> int:
    """Add roles, collections and providers to the mirror DIRECTORY, following pyplay.lock if there is one."""
    root, url = Path(directory), flags["base_url"]
    if not (flags["requirements"] or flags["from_"] or url):
        raise click.UsageError("specify requirements with -r FILE, or a directory of zips with --from DIR")
    if url and not _BASE_URL.fullmatch(url):
        raise click.UsageError(
            "--base-url must be https://HOST/PATH/, with only letters, digits and . _ ~ - in the path"
        )
    if flags["platform"] and not flags["requirements"]:
        raise click.UsageError("--platform needs -r FILE")
    sets = read_sets(flags, names)
    content = ContentMirror(root)
    if url:
        content.move_to(base_url(url))
    if flags["from_"]:
        MirrorLayout(root).publish(find_zips(_existing_directory(flags["from_"]), flags["as_"]), print_line)
    for wanted in sets:
        operations_of(flags).publish(wanted, content)
    url = base_url(content.base_url) if content.base_url else f"https://HOST{DEFAULT_PREFIX}"
    print_line(f"\nTerraform, pyplay: network_mirror {url}")
    if content.indexes():
        print_line(
            f"ansible-galaxy:    -s {url}{CONTENT}/" if content.base_url else "ansible-galaxy:    needs --base-url"
        )
    print_line(f'nginx:             include "{write_snippet(root, urlsplit(url).path)}";')
    return 0


@command.command("lock")
@o.option("-r", "--requirements", multiple=True, metavar="FILE", required=True, help=_REQUIREMENTS_HELP)
@UPGRADE
@o.shared(o.COMMON)
@click.argument("mirror")
@_UPGRADED
def lock_(mirror: str, names: tuple[str, ...], **flags: Any) -> int:
    """Write pyplay.lock for all platforms, and install nothing. MIRROR is a directory or URL."""
    for wanted in read_sets(flags, names):
        if wanted.path:
            operations_of(flags).lock(wanted, wanted.path, mirror)
    return 0


@command.command()
@o.shared(o.COMMON)
@click.argument("directory")
@click.argument("others", nargs=-1, required=True, metavar="OTHER...")
def merge(directory: str, others: tuple[str, ...], **_flags: Any) -> int:
    """Add the contents of the OTHER mirrors to the mirror DIRECTORY, verifying each archive."""
    root, roots = Path(directory), [_existing_directory(other) for other in others]
    MirrorLayout(root).publish(
        [source for other in roots for source in verified_archives(MirrorLayout(other))], print_line
    )
    for other in roots:
        ContentMirror(root).merge(ContentMirror(other), print_line)
    return 0


@command.command()
@o.shared(o.COMMON)
@click.argument("directory")
def verify(directory: str, **_flags: Any) -> int:
    """Check the mirror's JSON files, the hashes of every archive, and that no dependency is missing."""
    root = _existing_directory(directory)
    problems = [*MirrorLayout(root).find_problems(), *ContentMirror(root).find_problems()]
    problems = problems or ContentMirror(root).missing_dependencies()
    for problem in problems:
        print_line(problem)
    if not problems:
        print_line(f"{root}: every archive matches its hashes")
    return 1 if problems else 0


@command.command("list")
@o.shared(o.COMMON)
@click.argument("directory")
def list_(directory: str, **_flags: Any) -> int:
    """List the providers, roles and collections in the mirror DIRECTORY."""
    layout = MirrorLayout(_existing_directory(directory))
    for address in layout.addresses():
        for version in layout.versions(address):
            print_line(f"{address} {version} {' '.join(sorted(layout.packages(address, version)))}")
    for line in ContentMirror(layout.root).entries():
        print_line(line)
    return 0


@command.command()
@o.option(
    "--keep", type=click.IntRange(min=1), required=True, metavar="N", help="Number of versions of each package to keep."
)
@shared_options.check("dry_run")
@o.shared(o.COMMON)
@click.argument("directory")
def prune(directory: str, *, keep: int, dry_run: bool, **_flags: Any) -> int:
    """Remove old versions of each provider, role and collection, unless a remaining version depends on them."""
    root = _existing_directory(directory)
    sizes = MirrorLayout(root).prune(keep, print_line, dry_run=dry_run)
    sizes += ContentMirror(root).prune(keep, print_line, dry_run=dry_run)
    return _report_removed(sizes, dry_run=dry_run)


@command.command()
@o.option("-f", "--force", is_flag=True, help="Remove it even if another role or collection needs it.")
@shared_options.check("dry_run")
@o.shared(o.COMMON)
@click.argument("directory")
@click.argument("name")
@click.argument("version")
def remove(directory: str, name: str, version: str, *, force: bool, dry_run: bool, **_flags: Any) -> int:
    """Remove one VERSION of the provider, role or collection NAME from the mirror DIRECTORY."""
    root = _existing_directory(directory)
    layout, content = MirrorLayout(root), ContentMirror(root)
    found: dict[ProviderAddress | Path, list[str]] = {
        **{address: layout.versions(address) for address in layout.addresses() if f"/{address}".endswith(f"/{name}")},
        **content.versions_by_index(name),
    }
    matches = [package for package, versions in found.items() if version in versions]
    if not matches:
        others = ", ".join(version for versions in found.values() for version in versions)
        hint = f"it has {others}" if others else "`pyplay mirror list` shows what it has"
        raise ContentError.of("not-found", f"{root} does not have {name} {version}", help=hint)
    if len(matches) > 1:
        hint = "write the name with its host, as `pyplay mirror list` shows it, or as role:NAME or collection:NAME"
        raise ContentError.of("ambiguous", f"{name} {version} matches {len(matches)} packages", help=hint)
    if isinstance(package := matches[0], Path):
        return _report_removed(
            content.remove(package, version, print_line, force=force, dry_run=dry_run), dry_run=dry_run
        )
    return _report_removed(layout.remove(package, version, print_line, dry_run=dry_run), dry_run=dry_run)


def _report_removed(sizes: Sequence[int], *, dry_run: bool) -> int:
    versions = f"{len(sizes)} version{'s' * (len(sizes) != 1)}"
    print_line(f"{'Would remove' if dry_run else 'Removed'} {versions}, {sum(sizes):,} bytes.")
    return 0


@command.command()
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
    context = make_tls_context(Path(cert), Path(key))
    try:
        server = MirrorHttpServer(_existing_directory(directory), (host, int(port)), context, print_line)
    except OSError as error:
        raise OptionsError.of("bad-place", f"cannot listen on {bind}: {error.strerror}", help="try another") from error
    with server:
        shown = f"[{host}]" if ":" in host else host
        print_line(f"serving https://{shown}:{server.server_address[1]}/")
        server.serve_forever()
    return 0
