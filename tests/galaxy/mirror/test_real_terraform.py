"""Real Terraforms, old and new, install from our mirrors; our reader reads what they write."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from constraint_rows import CONSTRAINTS, VERSIONS
from origin_registry import OriginRegistry, Signer
from provider_zips import packed
from real_terraform import TERRAFORM, Workspace
from tls_site import Answer, TlsSite, certificate, serving
from tls_sites import NGINX, served, served_by_nginx

from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.mirror.address import read_address
from pyplay.galaxy.mirror.hashes import archive_hashes
from pyplay.galaxy.mirror.layout import MirrorLayout, find_zips
from pyplay.galaxy.mirror.network import NetworkMirror
from pyplay.galaxy.network.web import HttpWeb

if TYPE_CHECKING:
    from collections.abc import Iterator

DEMO = read_address("example.com/acme/demo")
LINUX, MAC = "linux_amd64", "darwin_arm64"
pytestmark = pytest.mark.skipif(not TERRAFORM, reason="PYPLAY_TERRAFORM names no Terraform programs")


def programs(chosen: list[Path]) -> pytest.MarkDecorator:
    return pytest.mark.parametrize("program", dict.fromkeys(chosen or [Path()]), ids=lambda path: str(path)[-16:])


def sites(chosen: list[Path]) -> pytest.MarkDecorator:
    """Run each program against our server, and the newest against nginx, too."""
    rows = [pytest.param(each, served, id=str(each)[-16:]) for each in dict.fromkeys(chosen)]
    rows += [pytest.param(each, served_by_nginx, id="nginx", marks=WITH_NGINX) for each in chosen[-1:]]
    return pytest.mark.parametrize(("program", "mirror"), rows or [(Path(), served)], indirect=["mirror"])


WITH_NGINX = pytest.mark.skipif(NGINX is None, reason="nginx is not installed")
ALL_SITES = sites(TERRAFORM)
EDGE_SITES = sites([*TERRAFORM[:1], *TERRAFORM[-1:]])
ALL = programs(TERRAFORM)
EDGES = programs([*TERRAFORM[:1], *TERRAFORM[-1:]])
LOCKING = sites([*TERRAFORM[1:2], *TERRAFORM[-1:]])
NEWEST = programs(TERRAFORM[-1:])
Mirror = tuple[str, Path, Path]
"""The URL of a mirror, its directory, the certificate of its server."""


def add(root: Path, version: str, *platforms: str, address: str = str(DEMO), **files: str) -> None:
    """Publish a version of a provider in the mirror at `root`."""
    type_ = address.rpartition("/")[2]
    zips = root.parent / f"zips-{type_}-{version}-{len(files)}" / address
    zips.mkdir(parents=True, exist_ok=True)
    for platform in platforms or (LINUX, MAC):
        path = zips / f"terraform-provider-{type_}_{version}_{platform}.zip"
        path.write_bytes(packed(type_, version, platform, **files))
    MirrorLayout(root).publish(find_zips(zips.parents[2]), lambda _: None)


def change(root: Path, version: str, key: str, value: Any, platform: str = LINUX) -> None:
    """Write another value for an archive into the document of a version."""
    path = root / str(DEMO) / f"{version}.json"
    data = json.loads(path.read_text())
    data["archives"][platform][key] = value
    path.write_text(json.dumps(data))


@pytest.fixture
def mirror(tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[Mirror]:
    root = tmp_path / "m"
    add(root, "1.0.0")
    with getattr(request, "param", served)(root, tmp_path) as (url, _, cert):
        yield url, root, cert


def workspace(program: Path, tmp_path: Path, mirror: Mirror, constraint: str = ">= 1.0.0") -> Workspace:
    made = Workspace(program, tmp_path / "work", mirror[2])
    return made.mirror(mirror[0]).want(demo=f"{DEMO} {constraint}")


def installed(work: Workspace, version: str) -> bool:
    places = (".terraform/plugins", ".terraform/providers")
    return any((work.directory / place / str(DEMO) / version).exists() for place in places)


@pytest.mark.long
@pytest.mark.full
@ALL_SITES
def test_first_install_lock_and_upgrade(program: Path, tmp_path: Path, mirror: Mirror) -> None:
    work = workspace(program, tmp_path, mirror)
    code, said = work.init()
    assert (code, installed(work, "1.0.0")) == (0, True), said
    locks = work.version >= (0, 14)
    if locks:
        assert MirrorLayout(mirror[1]).packages(DEMO, "1.0.0")[LINUX].hashes[0] in work.lock
    add(mirror[1], "1.1.0")
    shutil.rmtree(work.directory / ".terraform")
    code, said = work.init()
    assert (code, installed(work, "1.0.0" if locks else "1.1.0")) == (0, True), said
    code, said = work.init("-upgrade")
    assert (code, installed(work, "1.1.0")) == (0, True), said


@pytest.mark.long
@EDGES
def test_a_build_from_a_registry_serves_terraform(
    program: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """From an origin registry by the command, then by nginx into a real `terraform init`."""
    cert, key = certificate(tmp_path / "tls")
    signer = Signer(tmp_path / "g")
    try:
        with serving(TlsSite(cert, key)) as site:
            OriginRegistry(site, signer).add("1.0.0", LINUX, MAC)
            (tmp_path / "requirements.yml").write_text(
                f"providers:\n  - {{address: {DEMO}, source: {{registry: '{site.base}'}}, platforms: all}}\n"
            )
            monkeypatch.setenv("SSL_CERT_FILE", str(cert))
            words = [sys.executable, "-m", "pyplay", "mirror", "build", "m", "-r", "requirements.yml"]
            done = subprocess.run(words, cwd=tmp_path, capture_output=True, text=True, timeout=60, check=False)
            assert done.returncode == 0, done.stdout + done.stderr
    finally:
        signer.close()
    if NGINX is None:
        pytest.skip("nginx is not installed")
    with served_by_nginx(tmp_path / "m", tmp_path / "nginx") as (url, _, nginx_cert):
        work = workspace(program, tmp_path, (url, tmp_path / "m", nginx_cert))
        code, said = work.init()
        assert (code, installed(work, "1.0.0")) == (0, True), said


@EDGE_SITES
@pytest.mark.parametrize(
    ("hashes", "fits"),
    [
        (["h1:3n4aAJz1Kv0efEt7tG6ihQDmf1hZGWfu6xy5cDK8h48="], False),
        (["zh:" + "0" * 64], False),
        (["new:x"], False),
        ([], True),  # installed without a check: ours refuses that
        (None, True),
    ],
)
def test_hashes_of_the_mirror(program: Path, tmp_path: Path, mirror: Mirror, hashes: Any, *, fits: bool) -> None:
    change(mirror[1], "1.0.0", "hashes", hashes)
    code, said = workspace(program, tmp_path, mirror).init()
    assert (code == 0) == fits, said
    if not fits:
        assert "checksum" in said


@pytest.mark.long
@ALL
def test_old_versions_know_only_one_hash_scheme(program: Path, tmp_path: Path, mirror: Mirror) -> None:
    """hashicorp/terraform 27984: a list of `zh:` alone is no use to 0.13. A pyplay mirror lists both."""
    both = MirrorLayout(mirror[1]).packages(DEMO, "1.0.0")[LINUX].hashes
    assert [each[:3] for each in both] == ["h1:", "zh:"]
    change(mirror[1], "1.0.0", "hashes", [both[1]])
    work = workspace(program, tmp_path, mirror)
    code, said = work.init()
    assert (code == 0) == (work.version >= (0, 14)), said


@pytest.mark.long
@LOCKING
def test_an_archive_that_differs_from_the_lock_is_refused(program: Path, tmp_path: Path, mirror: Mirror) -> None:
    work = workspace(program, tmp_path, mirror)
    assert work.init()[0] == 0
    archive = mirror[1] / str(DEMO) / f"terraform-provider-demo_1.0.0_{LINUX}.zip"
    archive.write_bytes(packed("demo", "1.0.0", LINUX, changed="x"))
    change(mirror[1], "1.0.0", "hashes", list(archive_hashes(archive)))
    shutil.rmtree(work.directory / ".terraform")
    code, said = work.init()
    assert code != 0
    assert "checksums" in said


@pytest.mark.long
@EDGE_SITES
def test_missing_providers_and_versions(program: Path, tmp_path: Path, mirror: Mirror) -> None:
    work = workspace(program, tmp_path, mirror, ">= 9.0")
    assert work.init()[0] != 0
    add(mirror[1], "9.1.0", "plan9_386")
    code, said = work.init()
    assert code != 0
    assert "9.1.0" in said
    assert "platform" in said or "linux_amd64" in said or "incompatible" in said
    code, said = work.want(other="example.com/acme/other").init()
    assert code != 0
    assert "example.com/acme/other" in said
    (mirror[1] / str(DEMO) / "1.0.0.json").unlink()
    assert work.want(demo=f"{DEMO} 1.0.0").init()[0] != 0


@pytest.mark.long
@EDGE_SITES
def test_several_registries_and_build_metadata(program: Path, tmp_path: Path, mirror: Mirror) -> None:
    add(mirror[1], "2.0.0+build.1")
    add(mirror[1], "3.0.0", address="registry.terraform.io/hashicorp/random")
    work = workspace(program, tmp_path, mirror).want(demo=f"{DEMO} >= 2.0", random="hashicorp/random")
    code, said = work.init()
    assert code == 0, said
    assert "2.0.0+build.1" in said
    assert "hashicorp/random v3.0.0" in said


@pytest.mark.long
@EDGES
def test_base_urls_that_terraform_takes(program: Path, tmp_path: Path, mirror: Mirror) -> None:
    """Without the slash the last part of the path is lost; http is an error of the settings."""
    url, root, cert = mirror
    with served(root.parent, tmp_path / "deep") as (deep, _, deep_cert):
        for text, cert_, fits in (
            (url, cert, True), (url.rstrip("/"), cert, True), (deep + "m/", deep_cert, True), (deep + "m", deep_cert, False),
            (url.replace("https:", "http:"), cert, False),
        ):  # fmt: skip
            work = Workspace(program, tmp_path / f"w{len(text)}{fits}", cert_).mirror(text).want(demo=str(DEMO))
            code, said = work.init()
            assert (code == 0) == fits, (text, said)


def copied(root: Path, site: TlsSite) -> None:
    """Serve the mirror at `root` with a server that records its requests."""
    for path in (path for path in root.rglob("*") if path.is_file()):
        kind = "application/json" if path.suffix == ".json" else "application/zip"
        site.answers[f"/{path.relative_to(root)}"] = Answer(path.read_bytes(), kind=kind)


@pytest.mark.long
@ALL
def test_credentials_on_a_port(program: Path, tmp_path: Path) -> None:
    """A token for host:port is sent for documents and not for the archive, as pyplay does."""
    add(tmp_path / "m", "1.0.0")
    cert, key = certificate(tmp_path / "tls")
    with serving(TlsSite(cert, key)) as site:
        copied(tmp_path / "m", site)
        credentials = (
            f'credentials "localhost:{site.port}" {{ token = "one" }}\ncredentials "localhost" {{ token = "x" }}\n'
        )
        work = Workspace(program, tmp_path / "work", cert).mirror(site.base, credentials).want(demo=str(DEMO))
        code, said = work.init()
        assert code == 0, said
        told = {(each.path.rpartition(".")[2], each.headers.get("Authorization")) for each in site.asked}
    assert told == {("json", "Bearer one"), ("zip", None)}


@pytest.mark.long
@LOCKING
def test_locks_for_all_platforms_come_from_the_mirror(program: Path, tmp_path: Path, mirror: Mirror) -> None:
    """hashicorp/terraform 35106 and 27264: `providers lock` heeds a mirror only with -net-mirror; then h1 of each platform."""
    work = workspace(program, tmp_path, mirror)
    work.settings += f'host "{DEMO.hostname}" {{\n services = {{ "providers.v1" = "{mirror[0]}registry/" }}\n}}\n'
    words = ["providers", "lock", "-no-color", f"-platform={LINUX}", f"-platform={MAC}"]
    assert work.run(*words)[0] != 0  # it asks the registry whatever the settings say
    code, said = work.run(*words[:3], f"-net-mirror={mirror[0]}", *words[3:])
    assert code == 0, said
    for package in MirrorLayout(mirror[1]).packages(DEMO, "1.0.0").values():
        assert package.hashes[0] in work.lock
    code, said = work.init()
    assert (code, installed(work, "1.0.0")) == (0, True), said


@pytest.mark.long
@ALL
def test_our_reader_reads_what_terraform_writes(program: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """`terraform providers mirror` from a registry, served, read, and built into another mirror."""
    cert, key = certificate(tmp_path / "tls")
    signer = Signer(tmp_path / "g")
    target = tmp_path / "written"
    target.mkdir()
    try:
        with serving(TlsSite(cert, key)) as site:
            OriginRegistry(site, signer).add("1.0.0", LINUX, MAC)
            work = Workspace(program, tmp_path / "work", cert).want(demo=str(DEMO))
            work.settings = (
                f'host "{DEMO.hostname}" {{\n services = {{\n "providers.v1" = "{site.base}v1/providers/"\n }}\n}}\n'
            )
            code, said = work.run("providers", "mirror", f"-platform={LINUX}", f"-platform={MAC}", target)
            assert code == 0, said
    finally:
        signer.close()
    with served(target, tmp_path / "served") as (url, _, served_cert):
        monkeypatch.setenv("SSL_CERT_FILE", str(served_cert))
        source = NetworkMirror(url, HttpWeb(5, https_only=True, json_type=True))
        assert source.versions(DEMO) == ["1.0.0"]
        assert sorted(source.platforms(DEMO, "1.0.0")) == [MAC, LINUX]
        for platform in (LINUX, MAC):
            source.fetch(DEMO, "1.0.0", platform, tmp_path / platform, lambda _done, _total: None)
            assert (tmp_path / platform).read_bytes() == packed("demo", "1.0.0", platform)
        (target / str(DEMO) / f"terraform-provider-demo_1.0.0_{MAC}.zip").write_bytes(packed("demo", "1.0.0"))
        with pytest.raises(ContentError, match="is listed"):
            source.fetch(DEMO, "1.0.0", MAC, tmp_path / MAC, lambda _done, _total: None)


@pytest.mark.long
@pytest.mark.full
@NEWEST
def test_constraints_choose_what_terraform_chooses(program: Path, tmp_path: Path) -> None:
    for version in VERSIONS:
        add(tmp_path / "m", version, LINUX)
    with served(tmp_path / "m", tmp_path) as (url, _, cert):
        for number, (constraint, newest) in enumerate(CONSTRAINTS):
            work = workspace(program, tmp_path / str(number), (url, tmp_path, cert), constraint)
            code, said = work.init()
            assert (code == 0) == bool(newest), (constraint, said)
            assert not newest or installed(work, newest), (constraint, newest, said)


@pytest.mark.long
@EDGES
def test_mirror_and_registry_at_once(program: Path, tmp_path: Path) -> None:
    """hashicorp/terraform 39104: with `direct` beside a mirror, the newest version overall is requested from the first source with the provider. If that is a mirror without this version, or one that fails, nothing is installed."""
    cert, key = certificate(tmp_path / "tls")
    signer = Signer(tmp_path / "g")
    add(tmp_path / "m", "1.0.0")
    try:
        with serving(TlsSite(cert, key)) as site, serving(TlsSite(cert, key)) as origin:
            copied(tmp_path / "m", site)
            OriginRegistry(origin, signer).add("1.1.0", LINUX)
            work = Workspace(program, tmp_path / "work", cert).want(demo=str(DEMO))
            work.settings = (
                f'provider_installation {{\n network_mirror {{\n url = "{site.base}"\n }}\n direct {{}}\n}}\n'
                f'host "{DEMO.hostname}" {{\n services = {{\n "providers.v1" = "{origin.base}v1/providers/"\n }}\n}}\n'
            )
            code, said = work.init()
            assert code != 0
            assert "does not have archive index for previously-reported example.com/acme/demo version 1.1.0" in said
            add(tmp_path / "m", "1.1.0")
            copied(tmp_path / "m", site)
            code, said = work.init()
            assert (code, installed(work, "1.1.0")) == (0, True), said
            site.answers[f"/{DEMO}/index.json"] = Answer(b"", 500)
            again = Workspace(program, tmp_path / "again", cert, work.settings).want(demo=str(DEMO))
            assert again.init()[0] != 0
    finally:
        signer.close()


@pytest.mark.long
@NEWEST
@WITH_NGINX
def test_credentials_on_a_port_of_nginx(program: Path, tmp_path: Path) -> None:
    add(tmp_path / "m", "1.0.0")
    guard = 'set $seen "$uri $http_authorization"; if ($seen !~ "(json Bearer one|zip )$") { return 401; }'
    with served_by_nginx(tmp_path / "m", tmp_path, more=guard) as (url, _, cert):
        work = workspace(program, tmp_path, (url, tmp_path, cert))
        assert work.init()[0] != 0
        code, said = work.mirror(url, f'credentials "{url.split("/")[2]}" {{ token = "one" }}\n').init()
    assert code == 0, said


@pytest.mark.long
@NEWEST
def test_terraform_locks_by_downloading_and_cannot_copy_a_mirror(program: Path, tmp_path: Path) -> None:
    """hashicorp/terraform 27264 and 36006."""
    add(tmp_path / "m", "1.0.0")
    cert, key = certificate(tmp_path / "tls")
    with serving(TlsSite(cert, key)) as site:
        copied(tmp_path / "m", site)
        registry = f'host "{DEMO.hostname}" {{\n services = {{ "providers.v1" = "{site.base}registry/" }}\n}}\n'
        work = Workspace(program, tmp_path / "work", cert).mirror(site.base, registry).want(demo=str(DEMO))
        assert work.run("providers", "mirror", "copy")[0] != 0
        assert set(site.paths()) == {"/registry/acme/demo/versions"}
        code, said = work.run("providers", "lock", f"-net-mirror={site.base}", f"-platform={LINUX}", f"-platform={MAC}")
        assert code == 0, said
        assert sum(path.endswith(".zip") for path in site.paths()) == 2
