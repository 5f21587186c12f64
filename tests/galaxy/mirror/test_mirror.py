"""The mirror of providers: addresses, hashes, documents, the directory, the server."""

from __future__ import annotations

import json
import sys
import urllib.error
import urllib.request
import zipfile
from typing import TYPE_CHECKING

import pytest
from starts import run_command
from tls_sites import NGINX, served, served_by_nginx
from waiting import PATIENCE

from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.mirror.address import read_address, read_archive_name
from pyplay.galaxy.mirror.documents import Package, read_index, read_packages
from pyplay.galaxy.mirror.hashes import archive_hashes, check_hashes
from pyplay.galaxy.mirror.layout import MirrorLayout, find_zips, verified_archives

if TYPE_CHECKING:
    import ssl
    import subprocess
    from collections.abc import Iterator
    from pathlib import Path

VECTOR = "h1:3n4aAJz1Kv0efEt7tG6ihQDmf1hZGWfu6xy5cDK8h48="
DEMO = {"terraform-provider-demo_v1.0.0_x5": "#!/bin/sh\n", "LICENSE.txt": "MIT\n", "docs/a b.md": "hello\n"}
HOST = "example.com"


def pack(path: Path, files: dict[str, str] = DEMO) -> Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, content in files.items():
            entry = zipfile.ZipInfo(name)
            entry.external_attr = 0o755 << 16
            archive.writestr(entry, content)
    return path


def provider(
    root: Path, version: str = "1.0.0", type_: str = "demo", platform: str = "linux_amd64", host: str = HOST
) -> Path:
    name = f"terraform-provider-{type_}_{version}_{platform}.zip"
    return pack(
        root / host / "acme" / type_ / name,
        {f"terraform-provider-{type_}_v{version}": f"#!/bin/sh\n# {version} {platform}\n"},
    )


def quiet(_: str) -> None:
    pass


def build(root: Path, zips: Path) -> MirrorLayout:
    layout = MirrorLayout(root)
    layout.publish(find_zips(zips), quiet)
    return layout


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("random", "registry.terraform.io/hashicorp/random"),
        ("acme/demo", "registry.terraform.io/acme/demo"),
        ("Example.COM/Acme/Demo", "example.com/acme/demo"),
        ("bücher.example/acme/demo", "xn--bcher-kva.example/acme/demo"),
    ],
)
def test_addresses_are_of_small_ascii_letters(text: str, expected: str) -> None:
    assert str(read_address(text)) == expected


@pytest.mark.parametrize(
    "text",
    ["", "a//b", "a/b/c/d", "example.com:8443/acme/demo", "localhost/acme/demo", "../a/b", "x.y/../c", "x.y/a/b c"],
)
def test_an_invalid_address_is_refused(text: str) -> None:
    with pytest.raises(ContentError):
        read_address(text)


def test_names_of_archives() -> None:
    name = read_archive_name("terraform-provider-demo_1.0.0+b.1_linux_amd64.zip")
    assert name is not None
    assert (name.type, name.version, name.platform) == ("demo", "1.0.0+b.1", "linux_amd64")
    for wrong in ("demo.zip", "terraform-provider-demo_one_linux_amd64.zip", "terraform-provider-demo_1.0.0_linux.zip"):
        assert read_archive_name(wrong) is None


def test_h1_is_that_of_names_and_contents(tmp_path: Path) -> None:
    one = pack(tmp_path / "one.zip")
    other = pack(tmp_path / "other.zip", dict(reversed(DEMO.items())))
    assert archive_hashes(one)[0] == archive_hashes(other)[0] == VECTOR
    assert archive_hashes(one)[1] != archive_hashes(other)[1]


@pytest.mark.parametrize(
    ("hashes", "unverified", "fault"),
    [
        ([VECTOR], False, None),
        ([VECTOR, "new:1"], False, None),
        ([VECTOR, "zh:" + "0" * 64], False, "zh:"),  # every known scheme must match
        (["h1:wrong"], True, "h1:wrong"),
        (["new:1"], True, "only unsupported hash schemes: new"),
        ([], False, "no hash"),
        ([], True, None),
    ],
)
def test_which_hashes_are_enough(tmp_path: Path, hashes: list[str], *, unverified: bool, fault: str | None) -> None:
    path = pack(tmp_path / "one.zip")
    if fault is None:
        check_hashes(path, hashes, "demo", unverified=unverified)
    else:
        with pytest.raises(ContentError, match=fault):
            check_hashes(path, hashes, "demo", unverified=unverified)


def test_an_index_may_hold_more_than_is_read() -> None:
    assert read_index({"versions": {"2.0.0": {"new": 1}, "latest": {}}, "new": []}, "x") == ["2.0.0"]
    data = {"archives": {"linux_amd64": {"url": "a.zip", "new": 1}}, "new": 1}
    assert read_packages(data, "x") == {"linux_amd64": Package("a.zip", ())}


@pytest.mark.parametrize("data", [[], {}, None, {"versions": []}, {"versions": "1.0.0"}])
def test_an_index_of_another_shape_is_refused(data: object) -> None:
    with pytest.raises(ContentError):
        read_index(data, "x")


@pytest.mark.parametrize(
    "entry", [None, {}, {"url": 1}, {"url": ""}, {"url": "a", "hashes": "h1:x"}, {"url": "a", "hashes": [1]}]
)
def test_packages_of_another_shape_are_refused(entry: object) -> None:
    with pytest.raises(ContentError):
        read_packages({"archives": {"linux_amd64": entry}}, "x")


def test_builds_merge_and_lose_nothing(tmp_path: Path) -> None:
    provider(tmp_path / "a", "1.0.0")
    provider(tmp_path / "b", "1.10.0")
    provider(tmp_path / "b", "1.0.0", platform="darwin_arm64")
    provider(tmp_path / "b", "2.0.0", type_="other", host="registry.terraform.io")
    build(tmp_path / "m", tmp_path / "a")
    layout = build(tmp_path / "m", tmp_path / "b")
    demo, other = layout.addresses()
    assert layout.versions(demo) == ["1.0.0", "1.10.0"]
    assert set(layout.packages(demo, "1.0.0")) == {"linux_amd64", "darwin_arm64"}
    assert str(other) == "registry.terraform.io/acme/other"
    assert json.loads((tmp_path / "m/example.com/acme/demo/index.json").read_text()) == {
        "versions": {"1.0.0": {}, "1.10.0": {}}
    }
    assert layout.find_problems() == []
    before = {path: path.stat().st_mtime_ns for path in (tmp_path / "m").rglob("*.*")}
    build(tmp_path / "m", tmp_path / "b")
    assert {path: path.stat().st_mtime_ns for path in (tmp_path / "m").rglob("*.*")} == before


def test_a_published_archive_does_not_change(tmp_path: Path) -> None:
    path = provider(tmp_path / "a")
    build(tmp_path / "m", tmp_path / "a")
    pack(path, {"terraform-provider-demo_v1.0.0": "other"})
    with pytest.raises(ContentError, match="differs from"):
        build(tmp_path / "m", tmp_path / "a")


def test_a_reader_sees_a_complete_site_at_any_moment(tmp_path: Path) -> None:
    """Whenever a build is killed, every file that the site lists exists."""
    for number in range(3):
        provider(tmp_path / "a", f"1.{number}.0")
    layout = MirrorLayout(tmp_path / "m")
    seen: list[list[str]] = []

    def stop_at_second(_: str) -> None:
        seen.append([fault for address in layout.addresses() for fault in layout.find_problems() if address])
        if len(seen) == 2:
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        layout.publish(find_zips(tmp_path / "a"), stop_at_second)
    assert seen == [[], []]
    assert not layout.addresses()
    build(tmp_path / "m", tmp_path / "a")
    assert layout.find_problems() == []
    assert len(layout.versions(layout.addresses()[0])) == 3


def test_verify_names_what_is_wrong(tmp_path: Path) -> None:
    for version in ("1.0.0", "1.1.0", "1.2.0"):
        provider(tmp_path / "a", version)
    layout = build(tmp_path / "m", tmp_path / "a")
    directory = tmp_path / "m/example.com/acme/demo"
    pack(directory / "terraform-provider-demo_1.0.0_linux_amd64.zip")
    (directory / "terraform-provider-demo_1.1.0_linux_amd64.zip").unlink()
    (directory / "1.2.0.json").unlink()
    faults = "\n".join(layout.find_problems())
    for part in (
        "1.0.0 linux_amd64 has h1:",
        "1.1.0_linux_amd64.zip is missing",
        "1.2.0 is listed, but",
        "is not listed in any index",
    ):
        assert part in faults


def test_mirrors_are_merged_only_if_they_are_intact(tmp_path: Path) -> None:
    path = provider(tmp_path / "a")
    other = build(tmp_path / "one", tmp_path / "a")
    layout = MirrorLayout(tmp_path / "two")
    layout.publish(verified_archives(other), quiet)
    assert layout.addresses() == other.addresses()
    (tmp_path / "one" / path.relative_to(tmp_path / "a")).write_bytes(b"broken")
    with pytest.raises(ContentError, match="damaged"):
        verified_archives(other)


def test_prune_leaves_the_newest(tmp_path: Path) -> None:
    for version in ("1.2.0", "1.10.0", "1.9.0"):
        provider(tmp_path / "a", version)
    layout = build(tmp_path / "m", tmp_path / "a")
    layout.prune(2, quiet)
    assert layout.versions(layout.addresses()[0]) == ["1.9.0", "1.10.0"]
    assert layout.find_problems() == []
    assert len(list((tmp_path / "m").rglob("*.zip"))) == 2


@pytest.mark.parametrize(
    ("name", "message"), [("x.zip", "not named"), ("terraform-provider-demo_1.0.0_linux_amd64.zip", "which registry")]
)
def test_zips_must_say_what_they_are(tmp_path: Path, name: str, message: str) -> None:
    pack(tmp_path / name)
    with pytest.raises(ContentError, match=message):
        find_zips(tmp_path)


def test_zips_in_a_flat_directory_belong_to_the_named_provider(tmp_path: Path) -> None:
    pack(tmp_path / "terraform-provider-demo_1.0.0_linux_amd64.zip")
    assert str(find_zips(tmp_path, "example.com/acme")[0].address) == "example.com/acme/demo"


@pytest.fixture
def site(tmp_path: Path) -> Iterator[tuple[str, ssl.SSLContext, Path]]:
    provider(tmp_path / "a")
    build(tmp_path / "m", tmp_path / "a")
    (tmp_path / "secret").write_text("secret")
    with served(tmp_path / "m", tmp_path) as made:
        yield made


def get(site: tuple[str, ssl.SSLContext, Path], path: str, **headers: str) -> tuple[int, dict[str, str], bytes]:
    words = {name.replace("_", "-"): value for name, value in headers.items()}
    try:
        with urllib.request.urlopen(
            urllib.request.Request(site[0] + path, headers=words), context=site[1], timeout=PATIENCE
        ) as answer:
            return answer.status, dict(answer.headers), answer.read()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, dict(error.headers), b""


def test_the_server_gives_types_ranges_and_tags(site: tuple[str, ssl.SSLContext, Path]) -> None:
    index = "example.com/acme/demo/index.json"
    archive = "example.com/acme/demo/terraform-provider-demo_1.0.0_linux_amd64.zip"
    code, headers, _ = get(site, index)
    assert (code, headers["Content-Type"]) == (200, "application/json")
    code, headers, whole = get(site, archive)
    assert (code, headers["Content-Type"], headers["Accept-Ranges"]) == (200, "application/zip", "bytes")
    assert get(site, archive, If_None_Match=headers["ETag"])[0] == 304
    for text, part in (("bytes=2-5", whole[2:6]), ("bytes=-4", whole[-4:]), ("bytes=7-", whole[7:])):
        assert get(site, archive, Range=text)[::2] == (206, part)
    assert get(site, archive, Range="bytes=2-5", If_Range='"old"')[::2] == (200, whole)
    assert get(site, archive, Range=f"bytes={len(whole)}-")[0] == 416
    assert get(site, archive, Range="lines=1-2")[::2] == (200, whole)


@pytest.mark.parametrize(
    "path", ["", "example.com", "nothing.json", "../secret", "%2e%2e/secret", ".pyplay-mirror.lock", "example.com/%00"]
)
def test_the_server_serves_only_files_of_the_mirror(site: tuple[str, ssl.SSLContext, Path], path: str) -> None:
    assert get(site, path)[0] == 404


@pytest.mark.skipif(NGINX is None, reason="nginx is not installed")
def test_nginx_serves_the_mirror_by_the_written_snippet(tmp_path: Path) -> None:
    provider(tmp_path / "a")
    build(tmp_path / "m", tmp_path / "a")
    with served_by_nginx(tmp_path / "m", tmp_path) as site:
        code, headers, _body = get(site, "example.com/acme/demo/index.json")
        assert (code, headers["Content-Type"]) == (200, "application/json")
        archive = "example.com/acme/demo/terraform-provider-demo_1.0.0_linux_amd64.zip"
        assert get(site, archive)[1]["Content-Type"] == "application/zip"
        assert get(site, "example.com/acme/nothing/index.json")[0] == 404
        assert (tmp_path / "m/.pyplay-mirror.lock").exists()
        assert get(site, ".pyplay-mirror.lock")[0] == 404


@pytest.mark.long
def test_the_commands_build_list_and_verify(tmp_path: Path) -> None:
    provider(tmp_path / "a")

    def run(*words: str | Path) -> subprocess.CompletedProcess[str]:
        return run_command([sys.executable, "-m", "pyplay", "mirror", *words])

    made = run("build", tmp_path / "m", "--from", tmp_path / "a")
    assert (made.returncode, f'include "{tmp_path}/m/.nginx.conf";' in made.stdout) == (0, True), made.stderr
    assert "location /providers/" in (tmp_path / "m/.nginx.conf").read_text()
    assert run("list", tmp_path / "m").stdout == "example.com/acme/demo 1.0.0 linux_amd64\n"
    assert run("merge", tmp_path / "n", tmp_path / "m").returncode == 0
    assert run("verify", tmp_path / "n").returncode == 0
    next((tmp_path / "n").rglob("*.zip")).unlink()
    assert run("verify", tmp_path / "n").returncode == 1
    refused = run("build", tmp_path / "m", "--from", tmp_path / "none")
    assert refused.returncode != 0
    assert "Traceback" not in refused.stderr
    assert "is not a directory" in refused.stderr
