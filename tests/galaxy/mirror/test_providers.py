"""Providers from other mirrors, origin registries and directories: reading them, building mirrors of them."""

from __future__ import annotations

import json
import subprocess
import sys
import threading
from typing import TYPE_CHECKING, Any

import pytest
from constraint_rows import CONSTRAINTS, VERSIONS
from hypothesis import given
from hypothesis import strategies as st
from origin_registry import OriginRegistry, Signer
from provider_zips import packed
from tls_site import Answer, TlsSite, certificate, serving

from pyplay.base.dataclass import replace
from pyplay.galaxy.errors import ContentError, NotFoundError
from pyplay.galaxy.mirror.address import read_address
from pyplay.galaxy.mirror.build import ProviderBuild
from pyplay.galaxy.mirror.constraints import Constraint
from pyplay.galaxy.mirror.content_source import DirectoryWeb
from pyplay.galaxy.mirror.hashes import archive_hashes
from pyplay.galaxy.mirror.layout import MirrorLayout
from pyplay.galaxy.mirror.network import NetworkMirror, base_url
from pyplay.galaxy.mirror.registry import Registry, read_services
from pyplay.galaxy.mirror.requirements import own_platform, read_all, read_providers
from pyplay.galaxy.mirror.zips import ZipDirectory
from pyplay.galaxy.network.credentials import Credentials
from pyplay.galaxy.network.watcher import DownloadReporter
from pyplay.galaxy.network.web import HttpWeb

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from pyplay.galaxy.mirror.provider_source import ProviderSource
    from pyplay.galaxy.mirror.requirements import ProviderRequirement

DEMO = read_address("example.com/acme/demo")
AT = f"/m/{DEMO}/"
LINUX, MAC = "linux_amd64", "darwin_arm64"


@pytest.fixture(scope="module")
def pair(tmp_path_factory: pytest.TempPathFactory) -> tuple[Path, Path]:
    return certificate(tmp_path_factory.mktemp("tls"))


@pytest.fixture(scope="module")
def signer(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Signer]:
    made = Signer(tmp_path_factory.mktemp("g") / "home")
    yield made
    made.close()


@pytest.fixture
def site(pair: tuple[Path, Path], monkeypatch: pytest.MonkeyPatch) -> Iterator[TlsSite]:
    monkeypatch.setenv("SSL_CERT_FILE", str(pair[0]))
    with serving(TlsSite(*pair)) as made:
        yield made


@pytest.fixture
def origin(site: TlsSite, signer: Signer) -> OriginRegistry:
    return OriginRegistry(site, signer)


def web(**more: Any) -> HttpWeb:
    return HttpWeb(5, https_only=True, json_type=True, sleep=lambda _: None, **more)


def mirror(site: TlsSite, **more: Any) -> NetworkMirror:
    return NetworkMirror(site.base + "m", web(), **more)


def no_progress(_done: int, _total: int | None) -> None:
    pass


def publish(site: TlsSite, tmp_path: Path, *versions: str, platform: str = LINUX, hashes: Any = None) -> None:
    """Serve versions of the demo provider as a mirror does."""
    site.json(AT + "index.json", json.dumps({"versions": {version: {} for version in versions}}))
    for version in versions:
        content = packed("demo", version, platform)
        (tmp_path / "one.zip").write_bytes(content)
        entry: dict[str, Any] = {"url": "a%20b.zip" if version == "9.0.0" else f"{version}.zip"}
        entry["hashes"] = hashes if hashes is not None else list(archive_hashes(tmp_path / "one.zip"))
        site.json(f"{AT}{version}.json", json.dumps({"archives": {platform: entry}}))
        site.answers[AT + entry["url"]] = Answer(content, headers={"ETag": f'"{version}"'})


# -- the protocol, as its client -------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("url", "expected"),
    [
        ("https://x.example", "https://x.example/"),
        ("https://x.example/providers", "https://x.example/providers/"),
        ("https://x.example:8443/p/", "https://x.example:8443/p/"),
        ("http://x.example/", None), ("x.example/p/", None), ("https://x.example/?a=b", None), ("https://x.example/#a", None),
        ("file:///srv/mirror/", None), ("https://me:secret@x.example/", None),
    ],
)  # fmt: skip
def test_a_base_url_is_normalized(url: str, expected: str | None) -> None:
    if expected is None:
        with pytest.raises(ContentError):
            base_url(url)
    else:
        assert base_url(url) == expected


def test_a_mirror_is_asked_for_two_documents_and_an_archive_alone(site: TlsSite, tmp_path: Path) -> None:
    """No discovery and no request for the base URL. The address's host is part of the path, and `+` is not escaped."""
    publish(site, tmp_path, "1.0.0", "2.0.0+build.1")
    source = mirror(site)
    assert source.versions(DEMO) == ["1.0.0", "2.0.0+build.1"]
    assert source.platforms(DEMO, "2.0.0+build.1") == [LINUX]
    source.fetch(DEMO, "2.0.0+build.1", LINUX, tmp_path / "a", no_progress)
    assert site.paths() == [AT + "index.json", AT + "2.0.0+build.1.json", AT + "2.0.0+build.1.zip"]


def test_archives_are_relative_to_their_document_after_redirects(site: TlsSite, tmp_path: Path) -> None:
    publish(site, tmp_path, "9.0.0")
    for name in ("index.json", "9.0.0.json"):
        site.answers["/else/" + name] = site.answers[AT + name]
        site.answers[AT + name] = Answer(b"", 302, headers={"Location": "/else/" + name})
    site.answers["/else/a%20b.zip"] = site.answers.pop(AT + "a%20b.zip")
    mirror(site).fetch(DEMO, "9.0.0", LINUX, tmp_path / "a", no_progress)
    assert site.paths()[-1] == "/else/a%20b.zip"


def test_credentials_go_with_documents_and_never_with_archives(site: TlsSite, tmp_path: Path) -> None:
    publish(site, tmp_path, "1.0.0")
    credentials = Credentials(
        {f"localhost:{site.port}": "Bearer one", "example.com": "Bearer two", "localhost": "Bearer x"}
    )
    source = NetworkMirror(site.base + "m/", web(credentials=credentials))
    source.versions(DEMO)
    source.fetch(DEMO, "1.0.0", LINUX, tmp_path / "a", no_progress)
    assert [each.headers.get("Authorization") for each in site.asked] == ["Bearer one", "Bearer one", None]


def test_a_mirror_without_the_provider_is_not_a_failure(site: TlsSite) -> None:
    with pytest.raises(NotFoundError, match=r"does not have example\.com/acme/demo"):
        mirror(site).versions(DEMO)


def document(entry: Any) -> bytes:
    return json.dumps({"archives": {LINUX: entry}}).encode()


ZH = "zh:" + "0" * 64


@pytest.mark.parametrize(
    ("index", "version", "why"),
    [
        (b"[]", b"", "has no `versions` object"),
        (b'{"versions": []}', b"", "has no `versions` object"),
        (b"{}", b"", "has no `versions` object"),
        (b'{"versions": ' + b"[" * 100_000, b"", "nested too deep"),
        (None, b"404", "lists example.com/acme/demo 1.0.0, but does not have it"),
        (None, b"{}", "has no `archives` object"),
        (None, b'{"archives": []}', "has no `archives` object"),
        (None, document([]), "has no `url`"),
        (None, document({"url": ""}), "has no `url`"),
        (None, document({"url": "a.zip", "hashes": "h1:x"}), "not a list of strings"),
        (None, document({"url": "a.zip", "hashes": [1]}), "not a list of strings"),
        (None, document({"url": "a.zip"}), "lists no hash"),
        (None, document({"url": "a.zip", "hashes": []}), "lists no hash"),
        (None, document({"url": "a.zip", "hashes": None}), "lists no hash"),
        (None, document({"url": "a.zip", "hashes": ["new:x", "\x1b[2J:y"]}), "only unsupported hash schemes: .*new"),
        (None, document({"url": "a.zip", "hashes": [ZH]}), "has zh:.*is listed"),
        (None, document({"url": "a.zip", "hashes": ["h1:x"]}), "has h1:.*is listed"),
        (None, document({"url": "http://localhost/a.zip", "hashes": ["h1:x"]}), "which is not https"),
        (None, document({"url": "file:///etc/passwd", "hashes": ["h1:x"]}), "which is not https"),
        (None, document({"url": "https://me:secret@x.example/a.zip", "hashes": ["h1:x"]}), "contains a user name"),
        (None, document({"url": "a b.zip", "hashes": ["h1:x"]}), "is not a valid URL"),
        (None, document({"url": "a\r\nb.zip", "hashes": ["h1:x"]}), "is not a valid URL"),
        (None, document({"url": "\ud800.zip", "hashes": ["h1:x"]}), "is not a valid URL"),
        (None, document({"url": "https://[", "hashes": ["h1:x"]}), "is not a valid URL"),
        (None, document({"url": "missing.zip", "hashes": ["h1:x"]}), "returned 404"),
        (None, json.dumps({"archives": {MAC: {"url": "a.zip"}}}).encode(), "no archive of .* for linux_amd64"),
        (None, json.dumps({"archives": {"../../x": {"url": "a.zip"}}}).encode(), "no archive of .* for linux_amd64"),
    ],
)
def test_hostile_documents_of_a_mirror(
    site: TlsSite, tmp_path: Path, index: bytes | None, version: bytes, why: str
) -> None:
    site.json(
        AT + "index.json", index if index is not None else b'{"versions": {"1.0.0": {}, "../../x": {}, "v1": {}}}'
    )
    site.answers[AT + "1.0.0.json"] = Answer(version, 404 if version == b"404" else 200, "application/json")
    site.answers[AT + "a.zip"] = Answer(packed("demo", "1.0.0"))
    source = mirror(site)

    def all_of_it() -> None:
        assert source.versions(DEMO) == ["1.0.0"]
        source.fetch(DEMO, "1.0.0", LINUX, tmp_path / "a", no_progress)

    with pytest.raises(ContentError, match=why) as error:
        all_of_it()
    assert not (tmp_path / "a").exists()
    assert "secret" not in str(error.value)
    assert "\x1b" not in str(error.value)


def test_archives_without_hashes_are_taken_where_that_is_allowed(site: TlsSite, tmp_path: Path) -> None:
    publish(site, tmp_path, "1.0.0", hashes=[])
    mirror(site, unverified=True).fetch(DEMO, "1.0.0", LINUX, tmp_path / "a", no_progress)
    publish(site, tmp_path, "1.0.0", hashes=["new:x"])
    with pytest.raises(ContentError, match="unsupported hash schemes"):
        mirror(site, unverified=True).fetch(DEMO, "1.0.0", LINUX, tmp_path / "b", no_progress)


# -- origin registries -----------------------------------------------------------------------------------------------------


def registry(site: TlsSite, **more: Any) -> Registry:
    return Registry(web(), url=site.base, **more)


@pytest.mark.long
def test_a_registry_is_found_and_its_archives_are_checked(origin: OriginRegistry, tmp_path: Path) -> None:
    origin.add("1.0.0", LINUX, MAC)
    origin.add("1.1.0", LINUX)
    source = registry(origin.site)
    assert source.versions(DEMO) == ["1.0.0", "1.1.0"]
    assert source.platforms(DEMO, "1.0.0") == [LINUX, MAC]
    for platform in (LINUX, MAC):
        source.fetch(DEMO, "1.0.0", platform, tmp_path / platform, no_progress)
        assert (tmp_path / platform).read_bytes() == packed("demo", "1.0.0", platform)
    paths = origin.site.paths()
    assert paths[0] == "/.well-known/terraform.json"
    assert len(paths) == len(set(paths))  # the list of checksums and its signature serve both platforms


@pytest.mark.long
def test_a_registry_that_the_user_names_needs_no_discovery(origin: OriginRegistry) -> None:
    origin.add("1.0.0", LINUX)
    del origin.site.answers["/.well-known/terraform.json"]
    source = Registry(web(), services={"example.com": origin.site.base + "v1/providers/"})
    assert source.versions(DEMO) == ["1.0.0"]
    with pytest.raises(NotFoundError, match="is not a provider registry"):
        registry(origin.site).versions(DEMO)
    origin.site.json("/.well-known/terraform.json", '{"modules.v1": "/m/"}')
    with pytest.raises(NotFoundError, match=r"has no `providers.v1`"):
        registry(origin.site).versions(DEMO)


@pytest.mark.parametrize(
    ("changes", "why"),
    [
        ({"shasum": "0" * 64}, "the registry says"),
        ({"filename": "other.zip"}, "do not list other.zip"),
        ({"filename": "../../x.zip"}, "do not list ../../x.zip"),
        ({"filename": "x\n.zip"}, "a plain `filename`"),
        ({"filename": None}, "a plain `filename`"),
        ({"download_url": None}, "is missing `download_url`"),
        ({"download_url": "http://localhost/a.zip"}, "is not https"),
        ({"download_url": "/files/demo_1.0.0_SHA256SUMS"}, "has the SHA-256"),
        ({"shasums_url": None}, "no signed checksums"),
        ({"shasums_signature_url": None}, "no signed checksums"),
        ({"shasums_signature_url": "/files/demo_1.0.0_SHA256SUMS"}, "is not valid"),
        ({"shasums_url": "/files/terraform-provider-demo_1.0.0_linux_amd64.zip"}, "is not valid: BADSIG"),
        ({"signing_keys": {}}, "no signed checksums"),
        ({"signing_keys": {"gpg_public_keys": [{"ascii_armor": "no key"}]}}, "is not valid"),
        ({"signing_keys": {"gpg_public_keys": [{"ascii_armor": "x"}] * 99}}, "too many or too large"),
        ({"signing_keys": []}, "no signed checksums"),
    ],
)
def test_an_archive_that_a_registry_cannot_prove_is_refused(
    origin: OriginRegistry, tmp_path: Path, changes: dict[str, Any], why: str
) -> None:
    origin.add("1.0.0", LINUX, **changes)
    with pytest.raises(ContentError, match=why):
        registry(origin.site).fetch(DEMO, "1.0.0", LINUX, tmp_path / "a", no_progress)
    assert not (tmp_path / "a").exists()


@pytest.mark.long
@pytest.mark.parametrize("line", ["{} {}", "{}\t{}\r", "  {} *{}", "{}  {} more", "{0}  {1}\n" + "0" * 64 + "  {1}"])
def test_checksums_are_split_at_any_white_space(
    origin: OriginRegistry, signer: Signer, tmp_path: Path, line: str
) -> None:
    origin.add("1.0.0", LINUX)
    answers, at = origin.site.answers, "/files/demo_1.0.0_SHA256SUMS"
    sums = line.format(*answers[at].body.decode().split()).encode()
    answers[at], answers[f"{at}.sig"] = Answer(sums), Answer(signer.sign(sums))
    origin.site.json("/v1/providers/acme/demo/versions", '{"versions": [{"version": "1.00"}]}')
    source = registry(origin.site)
    source.fetch(DEMO, *source.versions(DEMO), LINUX, tmp_path / "a", no_progress)
    assert (tmp_path / "a").read_bytes().startswith(b"PK")


def test_a_registry_without_signatures_is_trusted_where_that_is_allowed(origin: OriginRegistry, tmp_path: Path) -> None:
    origin.add("1.0.0", LINUX, signing_keys=None)
    registry(origin.site, unverified=True).fetch(DEMO, "1.0.0", LINUX, tmp_path / "a", no_progress)
    origin.add("1.0.0", LINUX, signing_keys=None, shasum="0" * 64)
    with pytest.raises(ContentError, match="has the SHA-256"):
        registry(origin.site, unverified=True).fetch(DEMO, "1.0.0", LINUX, tmp_path / "b", no_progress)


@pytest.mark.long
def test_a_key_of_somebody_else_is_not_enough(origin: OriginRegistry, tmp_path: Path) -> None:
    other = Signer(tmp_path / "g")
    try:
        origin.add("1.0.0", LINUX, signing_keys={"gpg_public_keys": [{"ascii_armor": other.armour}]})
        with pytest.raises(ContentError, match=r"is not valid: .*NO_PUBKEY"):
            registry(origin.site).fetch(DEMO, "1.0.0", LINUX, tmp_path / "a", no_progress)
    finally:
        other.close()


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("[]", "has no `versions` list"), ('{"versions": {}}', "has no `versions` list"),
        ('{"versions": [1]}', "without `version`"), ('{"versions": [{"version": 1}]}', "without `version`"),
        ("{}", "has no `versions` list"),
    ],
)  # fmt: skip
def test_hostile_documents_of_a_registry(origin: OriginRegistry, text: str, why: str) -> None:
    origin.site.json("/v1/providers/acme/demo/versions", text)
    with pytest.raises(ContentError, match=why):
        registry(origin.site).versions(DEMO)


@pytest.mark.long
@pytest.mark.parametrize("platforms", [{}, {"platforms": None}, {"platforms": {}}, {"platforms": [None]}])
def test_a_registry_need_not_list_platforms_and_may_have_odd_entries(
    origin: OriginRegistry, tmp_path: Path, platforms: dict[str, Any]
) -> None:
    origin.add("1.0.0", LINUX)
    versions = [None, {"version": None}, {"version": "1.0.0", **platforms}]
    origin.site.json("/v1/providers/acme/demo/versions", json.dumps({"versions": versions}))
    source = registry(origin.site)
    assert source.versions(DEMO) == ["1.0.0"]
    source.fetch(DEMO, "1.0.0", LINUX, tmp_path / "a", no_progress)
    with pytest.raises(ContentError, match=f"no archive of .* for {MAC}"):
        source.fetch(DEMO, "1.0.0", MAC, tmp_path / "b", no_progress)
    (tmp_path / "r.yml").write_text(f"providers: [{{address: {DEMO}, platforms: all}}]")
    build = ProviderBuild(MirrorLayout(tmp_path / "mirror"), lambda _: source, DownloadReporter(str))
    with pytest.raises(ContentError, match="lists no platforms"):
        build.publish(read_all(tmp_path / "r.yml", print, ())[1])


def test_only_the_host_block_in_use_must_have_https(origin: OriginRegistry, tmp_path: Path) -> None:
    origin.add("1.0.0", LINUX)
    urls = {f"{DEMO.hostname}:443": f"{origin.site.base}v1/providers", "dev.test": "http://127.0.0.1:1/"}
    blocks = (f'host "{host}" {{ services = {{ "providers.v1" = "{url}" }} }}\n' for host, url in urls.items())
    (tmp_path / ".terraformrc").write_text("".join(blocks))
    source = Registry(HttpWeb(5, https_only=True), services=read_services({"HOME": str(tmp_path)}))
    assert source.versions(DEMO) == ["1.0.0"]
    with pytest.raises(ContentError, match="is not https"):
        source.versions(replace(DEMO, hostname="dev.test"))


def test_a_mirror_may_have_null_for_an_object_and_odd_entries_of_other_platforms(tmp_path: Path) -> None:
    (directory := tmp_path / str(DEMO)).mkdir(parents=True)
    (directory / "index.json").write_text('{"versions": {"1.0.0": null, "2.0.0": {}}}')
    (directory / "1.0.0.json").write_text(json.dumps({"archives": {MAC: None, LINUX: {"url": "a.zip"}}}))
    (directory / "2.0.0.json").write_text('{"archives": null}')
    (directory / "a.zip").write_bytes(b"PK")
    source = NetworkMirror(f"{tmp_path.as_uri()}/", DirectoryWeb(tmp_path), unverified=True)
    assert [source.platforms(DEMO, version) for version in source.versions(DEMO)] == [[MAC, LINUX], []]
    source.fetch(DEMO, "1.0.0", LINUX, tmp_path / "a", no_progress)
    assert (tmp_path / "a").read_bytes() == b"PK"


# -- constraints -----------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(("text", "newest"), CONSTRAINTS)
def test_constraints_choose_as_terraform_does(text: str, newest: str) -> None:
    """Compared with the real one in `test_real_terraform`."""
    assert next(iter(Constraint(text).select(VERSIONS)), "") == newest


@pytest.mark.parametrize(
    "text", ["v1.2", "1.x", "1.*", "=> 1", "1.2.3.4", "1,", ",", "latest", "~> ", "1 2", "1" * 500]
)
def test_an_invalid_constraint_is_refused(text: str) -> None:
    with pytest.raises(ValueError, match=r"."):
        Constraint(text)


@pytest.mark.long
@pytest.mark.full
@given(st.text(max_size=30))
def test_any_text_is_a_constraint_or_an_error(text: str) -> None:
    try:
        constraint = Constraint(text)
    except ValueError:
        return
    assert all(each in VERSIONS for each in constraint.select(VERSIONS))


# -- requirements ----------------------------------------------------------------------------------------------------------


def wanted(tmp_path: Path, text: str) -> list[ProviderRequirement]:
    (tmp_path / "requirements.yml").write_text(text)
    return read_providers(tmp_path / "requirements.yml")


def test_providers_in_every_form(tmp_path: Path) -> None:
    (tmp_path / "zips").mkdir()
    short, whole, all_of_it, other = wanted(
        tmp_path,
        "providers:\n"
        "  - random\n"
        '  - {address: Example.com/acme/demo, versions: [">= 1.0, < 2.0", "~> 2.1"], platforms: [linux_amd64, darwin_arm64],'
        " source: https://mirror.example/p, unverified: true}\n"
        "  - {address: acme/x, newest: all, platforms: all, source: zips}\n"
        "  - {address: acme/x, newest: 3, source: {registry: https://registry.example}}\n",
    )
    assert (str(short.address), short.newest, short.platforms, short.location.kind) == (
        "registry.terraform.io/hashicorp/random", 1, (own_platform(),), "registry",
    )  # fmt: skip
    assert str(short.versions[0]) == "any version"
    assert (len(whole.versions), whole.location.url_or_path, whole.location.unverified) == (
        2,
        "https://mirror.example/p/",
        True,
    )
    assert (all_of_it.newest, all_of_it.platforms, all_of_it.location.url_or_path) == (None, (), str(tmp_path / "zips"))
    assert (other.newest, other.location.kind, other.location.url_or_path) == (
        3,
        "registry",
        "https://registry.example/",
    )


@pytest.mark.parametrize(
    ("text", "place", "why"),
    [
        ("providers: x", ":1:1", "is not a list"),
        ("providers:\n  - 1", ":1:1", "must be an address or a mapping"),
        ("providers:\n  - address: a/b/c/d", ":2:5", "is not a valid provider address"),
        ("providers:\n  - address: x.example:8443/a/b", ":2:5", "includes a port"),
        ("providers:\n  - {}", ":2:5", "is not a valid provider address"),
        ("providers:\n  - address: a/b\n    versions: latest", ":3:5", "is not a version constraint"),
        ("providers:\n  - address: a/b\n    platforms: [linux]", ":3:5", "'linux' is not a valid platform"),
        ("providers:\n  - address: a/b\n    platforms: []", ":3:5", "is empty"),
        ("providers:\n  - address: a/b\n    newest: 0", ":3:5", "must be a number of versions"),
        ("providers:\n  - address: a/b\n    source: nowhere", ":3:5", "is not a directory"),
        ("providers:\n  - address: a/b\n    source: http://x.example/", ":3:5", "is not a directory"),
        ("providers:\n  - address: a/b\n    source: {mirror: http://x.example/}", ":3:5", "is not https"),
        ("providers:\n  - address: a/b\n    source: {ftp: x}", ":3:5", "must be a single location"),
        ("providers:\n  - address: a/b\n    unverified: maybe", ":3:5", "must be true or false"),
    ],
)
def test_invalid_providers_are_reported_with_their_location(tmp_path: Path, text: str, place: str, why: str) -> None:
    with pytest.raises(ContentError, match=why) as error:
        wanted(tmp_path, text)
    assert place in str(error.value.diagnostics[0].origin)


# -- building --------------------------------------------------------------------------------------------------------------


def build(
    root: Path,
    tmp_path: Path,
    source: ProviderSource,
    text: str = "[linux_amd64]",
    versions: str = "",
    newest: str = "all",
) -> list[str]:
    said: list[str] = []
    entries = wanted(
        tmp_path,
        f'providers:\n  - {{address: example.com/acme/demo, versions: "{versions}", platforms: {text}, newest: {newest}}}\n',
    )
    ProviderBuild(MirrorLayout(root), lambda _: source, DownloadReporter(said.append)).publish(entries)
    return said


@pytest.mark.long
def test_a_mirror_is_built_from_a_registry_and_again_without_a_download(origin: OriginRegistry, tmp_path: Path) -> None:
    for version in ("1.0.0", "1.1.0", "2.0.0"):
        origin.add(version, LINUX, MAC)
    root = tmp_path / "m"
    said = build(root, tmp_path, registry(origin.site), "[linux_amd64, darwin_arm64]", "< 2.0")
    layout = MirrorLayout(root)
    assert layout.versions(DEMO) == ["1.0.0", "1.1.0"]
    assert layout.find_problems() == []
    assert len([line for line in said if line.startswith("added")]) == 4
    assert [path.name for path in root.iterdir() if path.name.startswith(".pyplay-d")] == []
    origin.site.asked.clear()
    assert build(root, tmp_path, registry(origin.site), "[linux_amd64, darwin_arm64]", "< 2.0") == []
    assert not [path for path in origin.site.paths() if "/files/" in path or "/download/" in path]
    build(root, tmp_path, registry(origin.site), "all", newest="1")
    assert layout.versions(DEMO) == ["1.0.0", "1.1.0", "2.0.0"]


def test_a_zip_that_is_skipped_for_its_name_is_named(tmp_path: Path) -> None:
    odd = ["terraform-provider-demo_1.3_linux_amd64.zip", "terraform-provider-demo_v1.2.0_linux_amd64.zip"]
    for name in (*odd, f"terraform-provider-demo_1.0.0_{LINUX}.zip", f"terraform-provider-demo2_1.1.0_{LINUX}.zip"):
        (tmp_path / name).touch()
    warnings: list[str] = []
    assert ZipDirectory(tmp_path, warnings.append).versions(DEMO) == ["1.0.0"]
    assert [text.partition(" is skipped")[0] for text in warnings] == [str(tmp_path / name) for name in odd]


def test_a_mirror_is_built_from_another_mirror_and_from_zips(site: TlsSite, tmp_path: Path) -> None:
    publish(site, tmp_path, "1.0.0", "1.1.0")
    build(tmp_path / "m", tmp_path, mirror(site))
    (tmp_path / "zips").mkdir()
    for version, platform in (("1.2.0", LINUX), ("1.2.0", MAC)):
        name = f"terraform-provider-demo_{version}_{platform}.zip"
        (tmp_path / "zips" / name).write_bytes(packed("demo", version, platform))
    build(tmp_path / "m", tmp_path, ZipDirectory(tmp_path / "zips"), "all")
    layout = MirrorLayout(tmp_path / "m")
    assert layout.versions(DEMO) == ["1.0.0", "1.1.0", "1.2.0"]
    assert set(layout.packages(DEMO, "1.2.0")) == {LINUX, MAC}
    assert layout.find_problems() == []


@pytest.mark.long
@pytest.mark.parametrize(
    ("change", "why"),
    [
        ("gone", "returned 404"), ("wrong", "has the SHA-256"), ("platform", "no archive of .* for plan9_386"),
        ("version", "no version of .* that satisfies > 9"), ("hostile", "would be unpacked outside the directory"),
    ],
)  # fmt: skip
def test_unavailable_versions_are_not_published_and_the_rest_is(
    origin: OriginRegistry, tmp_path: Path, change: str, why: str
) -> None:
    for version in ("1.0.0", "1.1.0", "1.2.0"):
        origin.add(version, LINUX)
    at = "/files/terraform-provider-demo_1.1.0_linux_amd64.zip"
    if change == "gone":
        del origin.site.answers[at]
    if change == "wrong":
        origin.site.answers[at] = Answer(packed("demo", "1.0.0"))
    if change == "hostile":
        content = packed("demo", "1.1.0", **{"../../evil": "x"})
        (tmp_path / "zips").mkdir()
        (tmp_path / "zips" / at.rpartition("/")[2]).write_bytes(content)
    source = ZipDirectory(tmp_path / "zips") if change == "hostile" else registry(origin.site)
    platforms = "[linux_amd64, plan9_386]" if change == "platform" else "[linux_amd64]"
    with pytest.raises(ContentError, match=why):
        build(tmp_path / "m", tmp_path, source, platforms, "> 9" if change == "version" else "")
    layout = MirrorLayout(tmp_path / "m")
    assert "1.1.0" not in layout.versions(DEMO)
    assert layout.find_problems() == []
    if change in {"gone", "wrong"}:
        assert "1.2.0" in layout.versions(DEMO)  # the newest one was fetched before
        origin.add("1.1.0", LINUX)
        build(tmp_path / "m", tmp_path, registry(origin.site))
        assert layout.versions(DEMO) == ["1.0.0", "1.1.0", "1.2.0"]
        assert layout.find_problems() == []


@pytest.mark.long
def test_a_build_resumes_the_partial_downloads_of_an_earlier_one(origin: OriginRegistry, tmp_path: Path) -> None:
    origin.add("1.0.0", LINUX)
    at = "/files/terraform-provider-demo_1.0.0_linux_amd64.zip"
    whole = origin.site.answers[at]
    assert isinstance(whole, Answer)
    origin.site.answers[at] = Answer(whole.body, headers=whole.headers, cut=20)
    with pytest.raises(ContentError, match="connection was"):
        build(tmp_path / "m", tmp_path, registry(origin.site))
    assert MirrorLayout(tmp_path / "m").addresses() == []
    origin.site.answers[at], origin.site.asked = whole, []
    build(tmp_path / "m", tmp_path, registry(origin.site))
    assert next(each.headers["Range"] for each in origin.site.asked if each.path == at).startswith("bytes=")


@pytest.mark.long
def test_a_killed_build_leaves_a_complete_site_and_can_be_resumed(origin: OriginRegistry, tmp_path: Path) -> None:
    """The second archive is held back until the build is dead."""
    for version in ("1.0.0", "1.1.0"):
        origin.add(version, LINUX)
    (tmp_path / "requirements.yml").write_text(
        f"providers: [{{address: {DEMO}, newest: all, platforms: all, source: {{registry: '{origin.site.base}'}}}}]\n"
    )
    dead, send = threading.Event(), origin.site.send

    def held(handler: Any, answer: Answer) -> None:
        if handler.path.endswith("demo_1.0.0_linux_amd64.zip"):
            dead.wait(60)
        send(handler, answer)

    origin.site.send = held  # type: ignore[method-assign]
    words = [sys.executable, "-u", "-m", "pyplay", "mirror", "build", "m", "-r", "requirements.yml"]
    with subprocess.Popen(words, cwd=tmp_path, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout is not None
        line = next(line for line in process.stdout if line.startswith("added"))
        process.kill()
    dead.set()
    assert "1.1.0" in line
    layout = MirrorLayout(tmp_path / "m")
    assert all(layout.published(DEMO, version) for version in layout.versions(DEMO))
    done = subprocess.run(words, cwd=tmp_path, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "1.1.0" not in done.stdout  # it was there
    assert layout.versions(DEMO) == ["1.0.0", "1.1.0"]
    assert layout.find_problems() == []


@pytest.mark.long
def test_what_is_published_keeps_its_content(site: TlsSite, tmp_path: Path) -> None:
    publish(site, tmp_path, "1.0.0")
    build(tmp_path / "m", tmp_path, mirror(site))
    (tmp_path / "m" / str(DEMO) / "terraform-provider-demo_1.0.0_linux_amd64.zip").unlink()
    publish(site, tmp_path, "1.0.0", platform=MAC)  # other bytes under the same name
    site.answers[AT + "1.0.0.json"] = Answer(
        json.dumps(
            {"archives": {LINUX: {"url": "1.0.0.zip", "hashes": list(archive_hashes(tmp_path / "one.zip"))}}}
        ).encode(),
        kind="application/json",
    )
    with pytest.raises(ContentError, match=r"differs from .*, which is already published"):
        build(tmp_path / "m", tmp_path, mirror(site))
    publish(site, tmp_path, "1.0.0")
    build(tmp_path / "m", tmp_path, mirror(site))
    assert MirrorLayout(tmp_path / "m").find_problems() == []
