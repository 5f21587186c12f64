"""Each HTTP client sends a credential only to the origin that it was given for."""

import threading
from contextlib import ExitStack, contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest

from pyplay.galaxy.network.transport import Transport
from pyplay.language.templating.lookups import http
from pyplay.remote.module_utils import urls

CREDENTIALS = {"Authorization": "Bearer t0ken", "Cookie": "id=t0ken"}
API_KEYS = {"PRIVATE-TOKEN": "t0ken", "X-Api-Key": "t0ken"}


class Handler(BaseHTTPRequestHandler):
    """Redirects `/to/URL` to URL, asks for a login at `/locked`, and otherwise returns the request's headers."""

    def do_GET(self):
        target = self.path.partition("/to/")[2]
        is_refused = self.path == "/locked" and "Authorization" not in self.headers
        self.send_response(302 if target else 401 if is_refused else 200)
        self.send_header("Location", target)
        self.send_header("WWW-Authenticate", 'Basic realm="r"')
        self.end_headers()
        self.wfile.write(str(self.headers).encode())

    def log_message(self, *_):
        pass


@contextmanager
def serving():
    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


@pytest.fixture(scope="module")
def origins():
    with ExitStack() as stack:
        yield stack.enter_context(serving()), stack.enter_context(serving())


def by_module(url, headers=None):
    return urls.content(urls.Request(url, headers=headers, use_proxy=False))


def by_lookup(url, headers=None):
    return http.fetch(url, http.Request(headers=headers or {}, use_proxy=False))


def by_installer(url, headers):
    with Transport(10, verify=True, https_only=False).open(url, headers, lambda _: "") as response:
        return response.read()


@pytest.mark.parametrize(
    ("fetch", "headers"),
    [(by_module, CREDENTIALS | API_KEYS), (by_lookup, CREDENTIALS | API_KEYS), (by_installer, CREDENTIALS)],
)
def test_headers_follow_a_redirect_only_within_their_origin(origins, fetch, headers):
    first, second = origins
    sent = headers | {"Accept": "text/odd"}
    assert fetch(f"{first}/to/{first}/", sent).count(b"t0ken") == len(headers)
    elsewhere = fetch(f"{first}/to/{second}/", sent)
    assert (b"t0ken" in elsewhere, b"text/odd" in elsewhere) == (False, True)


@pytest.mark.parametrize("fetch", [by_module, by_lookup])
def test_a_password_answers_only_its_own_origin(origins, fetch):
    first, second = origins
    with_login = first.replace("//", "//me:secret@")
    assert b"Authorization: Basic" in fetch(f"{with_login}/to/{first}/locked")
    with pytest.raises(Exception, match="401"):
        fetch(f"{with_login}/to/{second}/locked")


@pytest.mark.parametrize(
    ("source", "target", "expected"),
    [
        ("https://a/x", "https://A:443/y", True),
        ("http://a/", "https://a/", True),
        ("https://a/", "http://a/", False),
        ("http://a:8080/", "https://a/", False),
        ("https://a/", "https://b.a/", False),
        ("https://a/", "https://a:port/", False),
    ],
)
def test_which_urls_share_credentials(source, target, expected):
    assert urls.may_share_credentials(source, target) is expected


@pytest.mark.long
def test_checksums_on_another_server_are_fetched_without_the_credentials(origins, bench, tmp_path):
    first, second = origins
    result = bench.run(
        f"get_url: {{url: '{first}/', dest: '{tmp_path}/f', checksum: 'sha1:{second}/locked', use_proxy: false,"
        " url_username: me, url_password: secret, force_basic_auth: true}"
    )
    assert "cannot fetch the checksums" in result.result["msg"]
