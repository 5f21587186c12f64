"""get_url: checksums, links at the destination, and result keys."""

from __future__ import annotations

import hashlib
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from pathlib import Path

    from conftest import RunModule


def test_a_checksum_file_needs_tmp_dest(module: RunModule, tmp_path: Path) -> None:
    (tmp_path / "t").touch()
    (tmp_path / "sum").write_text(hashlib.sha256().hexdigest())
    args = {"url": f"file://{tmp_path}/t", "dest": tmp_path / "t", "checksum": f"sha256:file://{tmp_path}/sum"}
    assert module("get_url", tmp_dest=tmp_path, **args)["msg"] == "file already exists"
    assert "is not a directory" in module("get_url", tmp_dest=tmp_path / "none", **args)["msg"]


@pytest.mark.parametrize("name", ["get_url", "uri"])
def test_a_download_replaces_a_link(module: RunModule, link: Path, site: str, name: str) -> None:
    assert module(name, url=f"{site}/list", dest=link)["changed"]
    assert (link.is_symlink(), link.read_text(), link.with_name("real").read_text()) == (False, "[1, null]", "old\n")


def test_result_keys_of_get_url(module: RunModule, tmp_path: Path, site: str) -> None:
    assert module("get_url", url=f"{site}/list", dest=tmp_path / "t")["src"] == f"{site}/list"
    failure = module("get_url", url="http://127.0.0.1:1/", dest=tmp_path / "t")
    assert (failure["failed"], failure["size"], "refused" in failure["response"]) == (True, 9, True)


@pytest.mark.parametrize(
    ("name", "path", "disposition", "saved"),
    [
        ("get_url", "a%2Bb;c?d=e", "inline", "a%2Bb;c"),
        ("get_url", "a/", 'attachment; filename="d/"', "index.html"),
        ("get_url", "a", 'attachment; FILENAME="../x;y%20"', "x;y%20"),
        ("get_url", "a", "attachment; filename*=UTF-8''b%20c", "b c"),
        ("uri", "a%2Bb;c?d=e", "inline", "a+b"),
        ("uri", "a/", "inline", "a"),
        ("uri", "a", "attachment; filename=b", "b"),
    ],
)
def test_the_name_of_a_download_into_a_directory(module, tmp_path, name, path, disposition, saved):
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            self.wfile.write(f"HTTP/1.0 200 OK\r\nContent-Disposition: {disposition}\r\n\r\ndata".encode())

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        Thread(target=server.handle_request, daemon=True).start()
        module(name, url=f"http://127.0.0.1:{server.server_port}/{path}", dest=tmp_path, use_proxy=False)
    assert (tmp_path / saved).read_text() == "data"


def test_a_new_mode_for_a_file_that_stays_is_a_change(module, tmp_path) -> None:
    (tmp_path / "t").touch()
    args = {"url": f"file://{tmp_path}/t", "dest": tmp_path / "t", "checksum": f"sha256:{hashlib.sha256().hexdigest()}"}
    assert [module("get_url", mode="0600", **args)["changed"] for _ in range(2)] == [True, False]
