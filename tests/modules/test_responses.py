"""uri and get_url with unusual responses: repeated headers, a body that is cut short, and none at all."""

import socket
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest


class Handler(BaseHTTPRequestHandler):
    def log_message(self, *_):
        """Log nothing."""

    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))) or b"part"
        self.send_response(404 if self.path == "/missing" else 200, "Fine")
        for name, value in ("Set-Cookie", "a=1"), ("Set-Cookie", "b=2"), ("Link", "</1>"), ("link", "</3>"):
            self.send_header(name, value)
        self.send_header("Got-Type", self.headers.get("Content-Type", ""))
        self.send_header("Content-Length", str(len(body) + 9 * (self.path == "/short")))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        self.do_POST()


@pytest.fixture(scope="module")
def web():
    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def test_repeated_headers_are_joined(module, web):
    result = module("uri", url=web)
    assert (result["set_cookie"], result["link"]) == ("a=1, b=2", "</1>, </3>")


def test_a_json_request_without_a_body_sends_null(module, web):
    result = module("uri", url=web, method="POST", body_format="json", return_content=True)
    assert (result["content"], result["got_type"]) == ("null", "application/json")


def test_no_response_can_be_the_expected_status(module):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{closed.getsockname()[1]}/"
        result = module("uri", url=url, status_code=[200, -1], return_content=True)
    assert "Connection refused" in result.pop("msg")
    assert result == {
        "changed": False,
        "redirected": False,
        "elapsed": result["elapsed"],
        "status": -1,
        "url": url,
        "content": "",
    }


def test_creates_leaves_a_request_ok(module, web, tmp_path):
    expected = {"changed": False, "stdout": f"skipped, since '{tmp_path}' exists"}
    assert module("uri", url=web, creates=tmp_path) == expected


def test_a_failed_download_reports_the_response(module, web, tmp_path):
    result = module("get_url", url=f"{web}/missing", dest=tmp_path / "f")
    assert (result["status_code"], result["response"]) == (404, "HTTP Error 404: Fine")
    assert module("uri", url=f"{web}/missing", dest=tmp_path / "f")["path"] == str(tmp_path / "f")
    assert module("get_url", url=web, dest=tmp_path / "f")["msg"] == "OK (4 bytes)"


@pytest.mark.parametrize("name", ["get_url", "uri", "unarchive"])
def test_a_body_that_is_cut_short_is_not_stored(module, web, tmp_path, name):
    source = {"src": f"{web}/short", "remote_src": True} if name == "unarchive" else {"url": f"{web}/short"}
    result = module(name, dest=tmp_path, **source)
    assert "the last 9 bytes are missing" in result["msg"]
    assert (result["failed"], list(tmp_path.iterdir())) == (True, [])


@pytest.mark.parametrize(("method", "status"), [("GET", 200), ("POST", 307)])
def test_urllib2_repeats_no_body(module, site: str, method: str, status: int) -> None:
    assert module("uri", url=f"{site}/kept", method=method, follow_redirects="urllib2")["status"] == status
