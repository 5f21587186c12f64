"""The HTTPS client: what it refuses, how it resumes downloads, and where it sends credentials."""

from __future__ import annotations

import contextlib
import gc
import gzip
import hashlib
import json
from email.utils import formatdate
from itertools import count
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
from hypothesis import given
from hypothesis import strategies as st
from tls_site import Answer, TlsSite, certificate, serving

from pyplay.galaxy.errors import ContentError, NotFoundError
from pyplay.galaxy.network.credentials import Credentials, read_credentials
from pyplay.galaxy.network.retries import ATTEMPTS, LONGEST_WAIT
from pyplay.galaxy.network.urls import checked_url, display_url, host_key
from pyplay.galaxy.network.web import MAX_JSON, HttpWeb

if TYPE_CHECKING:
    from collections.abc import Iterator

CONTENT = bytes(range(256)) * 4096
SHA256 = hashlib.sha256(CONTENT).hexdigest()
BOMB = gzip.compress(b" " * (1 << 20)) * 40
NOW = 1_800_000_000.0


@pytest.fixture(scope="module")
def pair(tmp_path_factory: pytest.TempPathFactory) -> tuple[Path, Path]:
    return certificate(tmp_path_factory.mktemp("tls"))


@pytest.fixture
def site(pair: tuple[Path, Path], monkeypatch: pytest.MonkeyPatch) -> Iterator[TlsSite]:
    monkeypatch.setenv("SSL_CERT_FILE", str(pair[0]))
    with serving(TlsSite(*pair)) as made:
        yield made


@pytest.fixture
def other(pair: tuple[Path, Path]) -> Iterator[TlsSite]:
    with serving(TlsSite(*pair)) as made:
        yield made


def web(waits: list[float] | None = None, **more: object) -> HttpWeb:
    sleep = (waits if waits is not None else []).append
    return HttpWeb(5, https_only=True, json_type=True, sleep=sleep, now=lambda: NOW, **more)  # type: ignore[arg-type]


# -- URLs ----------------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("url", "why"),
    [
        ("http://x.example/", "is not https"),
        ("file:///etc/passwd", "is not https"),
        ("ftp://x.example/", "is not https"),
        ("x.example/providers/", "is not https"),
        ("", "is not https"),
        ("https://", "is not a valid URL"),
        ("https:///path", "is not a valid URL"),
        ("https://x.example:/", "is not a valid URL"),
        ("https://x.example:0/", "is not a valid URL"),
        ("https://x.example:99999/", "is not a valid URL"),
        ("https://x.example:port/", "is not a valid URL"),
        ("https://[::1/", "is not a valid URL"),
        ("https://x.example/a b", "is not a valid URL"),
        ("https://x.example/\r\nHost: y", "is not a valid URL"),
        ("https://x.example\\@y.example/", "is not a valid URL"),
        ("https://x.example/\0", "is not a valid URL"),
        ("https://x.example/\ud800", "is not a valid URL"),
        ("https://x\ud800.example/", "is not a valid URL"),
        ("https://x.example/" + "a" * 5000, "is not a valid URL"),
        ("https://" + "ü" * 80 + ".example/", "is not a valid URL"),
        ("https://me:secret@x.example/", "contains a user name or a password"),
        ("https://me@x.example/", "contains a user name or a password"),
    ],
)
def test_urls_that_are_refused(url: str, why: str) -> None:
    with pytest.raises(ContentError, match=why) as error:
        checked_url(url, https_only=True)
    assert "secret" not in str(error.value)
    assert len(str(error.value)) < 500


@pytest.mark.parametrize(
    ("url", "asked"),
    [
        ("https://x.example", "https://x.example/"),
        ("https://X.Example:8443/a?b=c#d", "https://x.example:8443/a?b=c"),
        ("https://bücher.example/ü%20", "https://xn--bcher-kva.example/%C3%BC%20"),
        ("https://[::1]:8443/a", "https://[::1]:8443/a"),
    ],
)
def test_urls_as_they_are_requested(url: str, asked: str) -> None:
    assert checked_url(url) == asked


@pytest.mark.long
@given(st.text(max_size=80) | st.builds("https://{}".format, st.text(max_size=60)))
def test_any_text_is_a_url_or_an_error(text: str) -> None:
    with contextlib.suppress(ContentError):
        assert checked_url(text, https_only=True).isascii()
    assert "\x1b" not in display_url(text)


@pytest.mark.parametrize(
    ("url", "key"),
    [
        ("https://x.example/a", "x.example"), ("https://x.example:443/", "x.example"),
        ("https://x.example:8443/", "x.example:8443"), ("https://X.example/", "x.example"),
    ],
)  # fmt: skip
def test_the_key_under_which_credentials_are_stored(url: str, key: str) -> None:
    assert host_key(url) == key


# -- documents -----------------------------------------------------------------------------------------------------------

NOT_FOUND = "returned 404"


@pytest.mark.parametrize(
    ("answer", "why"),
    [
        (Answer(b"{}", kind="text/html"), "has the content type text/html, not application/json"),
        (Answer(b"{}", kind="application/jsonp"), "has the content type application/jsonp"),
        (Answer(b"<html>", kind="application/json"), "did not return JSON: '<html>'"),
        (Answer(b"", kind="application/json"), "did not return JSON: ''"),
        (Answer(b"\xff\xfe{", kind="application/json"), "did not return JSON"),
        (Answer(b"[" * 200_000, kind="application/json"), "nested too deep"),
        (Answer(b'{"a":' * 100_000 + b"1" + b"}" * 100_000, kind="application/json"), "nested too deep"),
        (Answer(b"9" * 10_000, kind="application/json"), "did not return JSON"),
        (Answer(b"{}", kind="application/json", length=MAX_JSON + 1), "larger than 32 MB"),
        (Answer(b"[" + b" " * MAX_JSON + b"]", kind="application/json", length=None), "larger than 32 MB"),
        (
            Answer(b"{}", kind="application/json", headers={"Content-Encoding": "gzip"}),
            "with the encoding gzip, but cannot be unpacked",
        ),
        (Answer(b"{}", kind="application/json", headers={"Content-Encoding": "br"}), "with the unexpected encoding br"),
        (Answer(BOMB, kind="application/json", headers={"Content-Encoding": "gzip"}), "larger than 32 MB"),
        (Answer(b"{}", kind="application/json", cut=1), "was closed early"),
        (Answer(b"", 401), "returned 401 Unauthorized"),
        (Answer(b"", 403), "returned 403 Forbidden"),
        (Answer(b"", 404), NOT_FOUND),
        (Answer(b"", 410), "returned 410 Gone"),
        (Answer(b"", 500), "returned 500"),
        (Answer(b"", 302), "returned 302"),
        (Answer(b"", 302, headers={"Location": "http://localhost/"}), "redirects from https to http"),
        (Answer(b"", 302, headers={"Location": "file:///etc/passwd"}), "redirects from https to file"),
        (Answer(b"", 302, headers={"Location": "https://["}), "is not a valid URL"),
        (Answer(b"", 302, headers={"Location": "https://me:secret@localhost/"}), "contains a user name"),
        (Answer(b"", 307, headers={"Location": "/document"}), "more than 5 times"),
    ],
)
def test_documents_that_are_refused(site: TlsSite, answer: Answer, why: str) -> None:
    site.answers["/document"] = answer
    with pytest.raises(ContentError, match=why) as error:
        web().json(site.base + "document")
    assert isinstance(error.value, NotFoundError) == (why == NOT_FOUND)
    assert "secret" not in str(error.value)


def test_a_document_may_be_stored_compressed(site: TlsSite) -> None:
    site.answers["/a"] = Answer(gzip.compress(b"[1]"), kind="application/json", headers={"Content-Encoding": "gzip"})
    assert web().json(site.base + "a")[0] == [1]
    assert web().content(site.base + "a", 100) == b"[1]"


@pytest.mark.parametrize("inner", [b"PK a zip", gzip.compress(b"a tar"), b"a tar"], ids=["zip", "tgz", "labelled"])
def test_an_archive_may_be_stored_compressed_or_only_be_labelled_so(
    site: TlsSite, tmp_path: Path, inner: bytes
) -> None:
    site.answers["/a"] = Answer(body := gzip.compress(inner), headers={"Content-Encoding": "gzip"})
    archive = body if inner == b"a tar" else inner
    assert web().download(site.base + "a", tmp_path / "a") == hashlib.sha256(archive).hexdigest()
    assert (tmp_path / "a").read_bytes() == archive


def test_documents_may_have_content_type_parameters_and_be_redirected(site: TlsSite) -> None:
    site.answers["/a"] = Answer(b"", 301, headers={"Location": "deep/b"})
    site.answers["/deep/b"] = Answer(b'{"x": 1}', kind="Application/JSON; charset=utf-8")
    assert web().json(site.base + "a") == ({"x": 1}, site.base + "deep/b")


@pytest.mark.parametrize(
    ("answers", "waited", "fault"),
    [
        ([Answer(b"", 503), Answer(b"", 429)], [1.0, 2.0], ""),
        ([Answer(b"", 429, headers={"Retry-After": "7"})], [7.0], ""),
        ([Answer(b"", 503, headers={"Retry-After": formatdate(NOW + 30, usegmt=True)})], [30.0], ""),
        ([Answer(b"", 503, headers={"Retry-After": formatdate(NOW - 30, usegmt=True)})], [0.0], ""),
        ([Answer(b"", 503, headers={"Retry-After": "soon"})], [1.0], ""),
        ([Answer(b"", 503, headers={"Retry-After": "-5"})], [1.0], ""),
        ([Answer(b"", 429, headers={"Retry-After": "3600"})], [], "asks to retry in 3600 seconds"),
        ([Answer(b"", 429, headers={"Retry-After": "9" * 400})], [], "asks to retry"),
        ([Answer(b"", 520)] * 6, [1.0, 2.0, 4.0, 8.0, 16.0, 32.0], ""),
        ([Answer(b"", 429)] * 8, [1.0, 2.0, 4.0, 8.0, 16.0, 32.0, 64.0], "returned 429: the server limits the rate"),
        ([Answer(b"", 403, headers={"retry-after": "60"})], [60.0], ""),
        (
            [Answer(b"", 403, headers={"x-ratelimit-remaining": "0", "x-ratelimit-reset": str(int(NOW) + 40)})],
            [40.0],
            "",
        ),
        (
            [Answer(b"", 403, headers={"x-ratelimit-remaining": "9", "x-ratelimit-reset": str(int(NOW) + 40)})],
            [],
            "403",
        ),
        ([Answer(b"", 503)] * ATTEMPTS, [1.0, 2.0, 4.0, 8.0], "returned 503"),
        ([Answer(b"{}", kind="application/json", cut=1)] * 2, [1.0, 2.0], ""),
        ([Answer(b"", 401)], [], "valid token|returned 401"),
    ],
)
def test_when_a_request_is_retried(site: TlsSite, answers: list[Answer], waited: list[float], fault: str) -> None:
    site.answers["/document"] = [*answers, Answer(b"{}", kind="application/json")]
    waits: list[float] = []
    if fault:
        with pytest.raises(ContentError, match=fault):
            web(waits).json(site.base + "document")
    else:
        assert web(waits).json(site.base + "document")[0] == {}
    assert waits == waited
    assert max(waits, default=0) <= LONGEST_WAIT


def test_a_very_slow_document_times_out(site: TlsSite) -> None:
    """The client's clock jumps ahead at every reading, so each byte seems to take a minute."""
    site.answers["/document"] = Answer(b"{" + b" " * (1 << 20) + b"}", kind="application/json")
    leaps = count(0, 1000)
    with pytest.raises(ContentError, match=r"less than 1024 bytes per second|more than 300 seconds"):
        web(clock=lambda: float(next(leaps))).json(site.base + "document")


# -- TLS -----------------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("name", "days", "trusted", "why"),
    [
        ("localhost", 2, False, "is not trusted: self-signed certificate"),
        ("other.example", 2, True, "is not trusted: Hostname mismatch"),
        ("localhost", -2, True, "expired"),
    ],
)
def test_certificates_that_are_refused(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, name: str, days: int, why: str, *, trusted: bool
) -> None:
    cert, key = certificate(tmp_path, name, days=days)
    monkeypatch.setenv("SSL_CERT_FILE", str(cert if trusted else tmp_path / "none"))
    waits: list[float] = []
    with serving(TlsSite(cert, key)) as site, pytest.raises(ContentError, match=why):
        web(waits).json(site.base)
    assert waits == []


def test_a_server_without_tls_is_reported(site: TlsSite) -> None:
    with serving(TlsSite(None)) as plain, pytest.raises(ContentError, match="does not use TLS"):
        web().json(plain.base.replace("http:", "https:"))


# -- downloads -----------------------------------------------------------------------------------------------------------

TAG = {"ETag": '"one"'}


def ranges(site: TlsSite) -> list[str]:
    return [each.headers.get("Range", "") for each in site.asked]


@pytest.mark.parametrize(
    ("headers", "ranged", "asked"),
    [
        (TAG, True, ["", "bytes=1000-"]),
        (TAG, False, ["", "bytes=1000-"]),  # the server sends all of it again
        ({"Last-Modified": formatdate(NOW - 86400 * 4000, usegmt=True)}, False, ["", "bytes=1000-"]),
        ({"ETag": 'W/"weak"'}, True, ["", ""]),
        ({}, True, ["", ""]),
    ],
)
def test_an_interrupted_download_resumes(
    site: TlsSite, tmp_path: Path, headers: dict[str, str], asked: list[str], *, ranged: bool
) -> None:
    whole = Answer(CONTENT, headers=headers, ranges=ranged)
    site.answers["/a.zip"] = [Answer(CONTENT, headers=headers, cut=1000, ranges=ranged), whole]
    told: list[tuple[int, int | None]] = []
    assert web().download(site.base + "a.zip", tmp_path / "a", progress=lambda *words: told.append(words)) == SHA256
    assert (tmp_path / "a").read_bytes() == CONTENT
    assert ranges(site) == asked
    assert told[-1] == (len(CONTENT), len(CONTENT))
    assert [path.name for path in tmp_path.iterdir()] == ["a"]


def test_a_download_of_an_earlier_run_resumes(site: TlsSite, tmp_path: Path) -> None:
    site.answers["/a.zip"] = Answer(CONTENT, headers=TAG, cut=1000)
    with pytest.raises(ContentError, match="was closed early"):
        web().download(site.base + "a.zip", tmp_path / "a")
    reached = (tmp_path / "a").stat().st_size
    assert reached >= 1000
    site.answers["/a.zip"], site.asked = Answer(CONTENT, headers=TAG), []
    assert web().download(site.base + "a.zip", tmp_path / "a") == SHA256
    assert ranges(site) == [f"bytes={reached}-"]


@pytest.mark.parametrize("changed", ["content", "url", "notes", "beyond"])
def test_a_file_that_changed_meanwhile_is_fetched_again(site: TlsSite, tmp_path: Path, changed: str) -> None:
    site.answers["/a.zip"] = Answer(b"x" * len(CONTENT), headers={"ETag": '"old"'}, cut=1000)
    with pytest.raises(ContentError):
        web().download(site.base + "a.zip", tmp_path / "a")
    tag = '"old"' if changed == "beyond" else '"new"'
    site.answers["/a.zip"] = site.answers["/b.zip"] = Answer(CONTENT, headers={"ETag": tag})
    if changed == "notes":
        (tmp_path / "a.resume").write_text("[" * 100_000)
        gc.collect()  # a finalizer of earlier garbage would fail if it ran at the bottom of that recursion
    if changed == "beyond":
        site.answers["/a.zip"] = [Answer(b"", 416), Answer(CONTENT, headers={"ETag": tag})]
    name = "b.zip" if changed == "url" else "a.zip"
    assert web().download(site.base + name, tmp_path / "a") == SHA256


@pytest.mark.long
def test_repeated_interruptions_end_a_download_only_if_it_makes_no_progress(site: TlsSite, tmp_path: Path) -> None:
    piece = len(CONTENT) // (ATTEMPTS * 2)
    site.answers["/a.zip"] = Answer(CONTENT, headers=TAG, cut=piece)
    assert web().download(site.base + "a.zip", tmp_path / "a") == SHA256
    assert len(site.asked) > ATTEMPTS
    site.answers["/a.zip"] = Answer(CONTENT, headers=TAG, cut=10)
    with pytest.raises(ContentError, match="was closed early"):
        web().download(site.base + "a.zip", tmp_path / "b")


@pytest.mark.parametrize(
    "wrong", ["bytes 5-9/10", "bytes 1000-1000/10", "bytes */10", "", "bytes 1000-1047999/1048576", "lines 1-2/3"]
)
def test_a_range_other_than_the_requested_one_is_refused(site: TlsSite, tmp_path: Path, wrong: str) -> None:
    part = Answer(b"y" * 10, 206, headers={**TAG, "Content-Range": wrong})
    site.answers["/a.zip"] = [Answer(CONTENT, headers=TAG, cut=1000), part, Answer(CONTENT, headers=TAG)]
    assert web().download(site.base + "a.zip", tmp_path / "a") == SHA256


@pytest.mark.parametrize(
    ("answer", "why"),
    [
        (Answer(b"x", length=5 << 30), "is larger than 4096 MB"),
        (Answer(b"", 404), "returned 404"),
        (Answer(b"x", headers={"Content-Encoding": "br"}), "with the unexpected encoding br"),
        (Answer(b"", 302, headers={"Location": "http://localhost/a.zip"}), "redirects from https to http"),
    ],
)
def test_downloads_that_are_refused(site: TlsSite, tmp_path: Path, answer: Answer, why: str) -> None:
    site.answers["/a.zip"] = answer
    with pytest.raises(ContentError, match=why):
        web().download(site.base + "a.zip", tmp_path / "a")


@pytest.mark.skipif(not Path("/dev/full").exists(), reason="there is no /dev/full")
def test_a_full_disk_is_reported_as_one(site: TlsSite, tmp_path: Path) -> None:
    site.answers["/a.zip"] = Answer(CONTENT)
    (tmp_path / "a").symlink_to("/dev/full")
    waits: list[float] = []
    with pytest.raises(ContentError, match=r"cannot write .*: No space left on device"):
        web(waits).download(site.base + "a.zip", tmp_path / "a")
    assert waits == []


# -- credentials ---------------------------------------------------------------------------------------------------------


@pytest.mark.long
def test_credentials_are_sent_only_for_documents_on_their_own_server(
    site: TlsSite, other: TlsSite, tmp_path: Path
) -> None:
    asks = web(credentials=Credentials({f"localhost:{site.port}": "Bearer one", "localhost": "Bearer wrong"}))
    for answers in (site, other):
        answers.json("/x.json", "{}")
    site.answers["/away.json"] = Answer(b"", 302, headers={"Location": other.base + "x.json"})
    site.answers["/here.json"] = Answer(b"", 302, headers={"Location": "/x.json"})
    site.answers["/a.zip"] = Answer(CONTENT)
    for name in ("x.json", "away.json", "here.json"):
        asks.json(site.base + name)
    asks.json(other.base + "x.json")
    asks.download(site.base + "a.zip", tmp_path / "a")
    asks.content(site.base + "a.zip", 2 << 20)
    told = [(each.path, each.headers.get("Authorization")) for each in site.asked]
    one = "Bearer one"
    assert told == [
        ("/x.json", one), ("/away.json", one), ("/here.json", one), ("/x.json", one), ("/a.zip", None), ("/a.zip", None),
    ]  # fmt: skip
    assert [each.headers.get("Authorization") for each in other.asked] == [None, None]


def test_a_token_that_is_given_does_not_leave_its_server(site: TlsSite, other: TlsSite) -> None:
    other.json("/x.json", "{}")
    site.answers["/away.json"] = Answer(b"", 307, headers={"Location": other.base + "x.json"})
    web().json(site.base + "away.json", headers={"Authorization": "Token one"})
    assert [each.headers.get("Authorization") for each in (*site.asked, *other.asked)] == ["Token one", None]


RC = """
# one comment
plugin_cache_dir = "$HOME/cache"  // another
credentials "app.example.com" { token = "a" }
credentials "x.example:8443" {
  /* a third */
  token = "b\\u0021"
}
provider_installation {
  network_mirror { url = "https://x.example/"
  include = ["a/*", "b/*",] }
  direct {}
}
host "y" { services = { "modules.v1" = "https://y/", "a" : [1, true] } }
"""


@pytest.mark.parametrize(
    ("files", "environ", "expected"),
    [
        ({".terraformrc": RC}, {}, {"app.example.com": "Bearer a", "x.example:8443": "Bearer b!"}),
        ({".terraformrc": RC}, {"TF_TOKEN_app_example_com": "env"}, {"app.example.com": "Bearer env", "x.example:8443": "Bearer b!"}),
        ({}, {"TF_TOKEN_my__host_example": "t", "TF_TOKEN_": "x"}, {"my-host.example": "Bearer t"}),
        ({}, {"TF_TOKEN_bücher_example": "t"}, {"xn--bcher-kva.example": "Bearer t"}),
        (
            {".terraform.d/credentials.tfrc.json": json.dumps({"credentials": {"X.example:443": {"token": "j"}}})},
            {}, {"x.example": "Bearer j"},
        ),
        ({".terraformrc": '{"credentials": [{"x.example": {"token": "j"}}]}'}, {}, {"x.example": "Bearer j"}),
        ({".terraformrc": 'credentials "x.example" {\n token = <<END\nwrong\nEND\n}\n'}, {}, None),
        (
            {".netrc": "machine x.example login me password s\ndefault login other password t\n"}, {},
            {"x.example": "Basic bWU6cw=="},
        ),
        ({"other": "machine x.example:8443 login me password s\n"}, {"NETRC": "other"}, {"x.example:8443": "Basic bWU6cw=="}),
        ({".terraformrc": "", "rc": 'credentials "x.example" { token = "r" }'}, {"TF_CLI_CONFIG_FILE": "rc"}, {"x.example": "Bearer r"}),
        ({}, {}, {}),
    ],
)  # fmt: skip
def test_where_credentials_come_from(
    tmp_path: Path, files: dict[str, str], environ: dict[str, str], expected: dict[str, str] | None
) -> None:
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(0o600)
    places = {key: str(tmp_path / value) for key, value in environ.items() if key in {"NETRC", "TF_CLI_CONFIG_FILE"}}
    environ = {**environ, **places, "HOME": str(tmp_path)}
    if expected is None:
        with pytest.raises(ContentError, match="contains invalid characters"):
            read_credentials(environ)
    else:
        assert read_credentials(environ).by_host == expected


@pytest.mark.parametrize(
    ("text", "place", "why"),
    [
        ('credentials "x" {\n  token = \n}', ":2:11", "the end of the line"),
        ('credentials "x" {', "", "ends inside a block"),
        ("}", ":1:1", "is not allowed here"),
        ('a = "x\n"', ":1:5", "is not allowed here"),
        ("a = [1 2]", ":1:8", "is not allowed here"),
        ('credentials "a b" { token = "x" }', ":1:1", "is not a valid host name"),
        ("a {\n" * 100, ":21:", "is not allowed here"),
        ("a = " + "[" * 100_000, ":1:", "is not allowed here"),
        ('{"credentials": ', ":1:17", "invalid JSON"),
        ('{"a":' * 100_000, "", "JSON"),
        ("a = ${x}", ":1:5", "is not allowed here"),
    ],
)
def test_invalid_configuration_is_reported_with_its_location(tmp_path: Path, text: str, place: str, why: str) -> None:
    (tmp_path / ".terraformrc").write_text(text)
    with pytest.raises(ContentError, match=why) as error:
        read_credentials({"HOME": str(tmp_path)})
    origin = error.value.diagnostics[0].origin
    assert place in str(origin)


@pytest.mark.long
@given(st.text(alphabet='ab"{}[]=,:\n\\#/*<1 ', max_size=60))
def test_any_configuration_is_read_or_an_error(tmp_path_factory: pytest.TempPathFactory, text: str) -> None:
    home = tmp_path_factory.mktemp("home")
    (home / ".terraformrc").write_text(text)
    with contextlib.suppress(ContentError):
        read_credentials({"HOME": str(home)})
