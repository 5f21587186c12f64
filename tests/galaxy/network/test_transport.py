"""Which proxy a request goes to, and what the proxy is told."""

import base64
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest

from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.network.web import HttpWeb


class Recorder(BaseHTTPRequestHandler):
    """Records requests. It redirects `/to/URL` to URL, and refuses tunnels."""

    def do_GET(self):
        self.server.asked.append((self.path, self.headers.get("Proxy-Authorization")))
        target = self.path.partition("/to/")[2]
        self.send_response(403 if self.command == "CONNECT" else 302 if target else 200)
        self.send_header("Location", target)
        self.end_headers()
        self.wfile.write(b"{}")

    def do_CONNECT(self):
        self.do_GET()

    def log_message(self, *_):
        pass


@pytest.fixture
def server(monkeypatch):
    for name in ("http_proxy", "https_proxy", "no_proxy"):
        monkeypatch.delenv(name, raising=False)
        monkeypatch.delenv(name.upper(), raising=False)
    with HTTPServer(("127.0.0.1", 0), Recorder) as made:
        made.asked, made.address = [], f"127.0.0.1:{made.server_port}"
        thread = threading.Thread(target=made.serve_forever, args=(0.01,))
        thread.start()
        yield made
        made.shutdown()
        thread.join()


@pytest.mark.parametrize(
    ("proxy", "login"),
    [
        ("{}", None),
        ("http://{}/", None),
        ("https://{}", None),
        ("http://me:p%40ss/%E2%82%AC@{}", "me:p@ss/€"),
        ("me:p@ss@{}", "me:p@ss"),
    ],
)
def test_https_goes_through_a_tunnel(server, monkeypatch, proxy, login):
    monkeypatch.setenv("https_proxy", proxy.format(server.address))
    with pytest.raises(ContentError, match="Tunnel connection failed: 403") as raised:
        HttpWeb().json(f"https://{server.address}/")
    assert "https_proxy" in raised.value.diagnostics[0].help
    assert server.asked == [(server.address, login and f"Basic {base64.b64encode(login.encode()).decode()}")]


def test_an_https_proxy_without_tls_gets_no_password(server, monkeypatch):
    monkeypatch.setenv("https_proxy", f"https://me:secret@{server.address}")
    with pytest.raises(ContentError, match="does not speak TLS") as raised:
        HttpWeb().json(f"https://{server.address}/")
    assert (server.asked, "secret" in str(raised.value)) == ([], False)


@pytest.mark.parametrize("through_proxy", [False, True])
def test_a_redirect_is_sent_as_given(server, monkeypatch, through_proxy):
    base, signed = f"http://{server.address}", "/a%2fb/../[c]?key=%7e%2b&x=100%"
    if through_proxy:
        monkeypatch.setenv("http_proxy", base)
    HttpWeb().json(f"{base}/to/{base}{signed}")
    assert server.asked[-1][0] == base * through_proxy + signed


def test_a_proxy_of_another_protocol_gets_no_password(server, monkeypatch):
    monkeypatch.setenv("https_proxy", f"socks5://me:secret@{server.address}")
    with pytest.raises(ContentError, match="of its proxy is not valid"):
        HttpWeb().json(f"https://{server.address}/")
    assert server.asked == []


def test_each_url_of_a_redirect_has_its_own_proxy(server, monkeypatch):
    monkeypatch.setenv("http_proxy", f"http://me:pass@{server.address}")
    monkeypatch.setenv("no_proxy", "localhost")
    direct = f"http://localhost:{server.server_port}/end"
    first = f"http://{server.address}/to/{direct}"
    assert HttpWeb().json(first) == ({}, direct)
    assert server.asked == [(first, "Basic bWU6cGFzcw=="), ("/end", None)]


@pytest.mark.parametrize("proxy", ["socks5://me:secret@{}", "http://me:secret@{}:x", "http://me:secret@"])
def test_an_unusable_proxy_is_reported_without_its_password(server, monkeypatch, proxy):
    monkeypatch.setenv("http_proxy", proxy.format(server.address))
    waits = []
    with pytest.raises(ContentError, match="of its proxy is not valid") as raised:
        HttpWeb(sleep=waits.append).json(f"http://{server.address}/")
    assert ("secret" in str(raised.value), waits, server.asked) == (False, [], [])
