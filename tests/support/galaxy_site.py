"""A Galaxy on loopback, for tests: the documents of `pyplay.galaxy.site`, and the archives."""

from __future__ import annotations

import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import TYPE_CHECKING, Any
from urllib.parse import urlsplit

from pyplay.galaxy.metadata import sha256_of
from pyplay.galaxy.pack import pack_collection
from pyplay.galaxy.site import Archive, api_document, documents, role_response, role_versions_response

if TYPE_CHECKING:
    from pathlib import Path


def make_collection(root: Path, name: str, version: str, needs: dict[str, str] | None = None, text: str = "") -> Path:
    namespace, short = name.split(".")
    directory = root / f"{name}-{version}"
    (directory / "plugins" / "modules").mkdir(parents=True)
    (directory / "plugins/modules/hello.py").write_text("print('hello')\n")
    (directory / "README.md").write_text(text or f"{name} {version}\n")
    told = {"namespace": namespace, "name": short, "version": version, "readme": "README.md", "authors": ["Me"]}
    (directory / "galaxy.yml").write_text(json.dumps({**told, "dependencies": needs or {}}))
    return directory


class Galaxy:
    """The server; `requests` are the paths that were asked for, with the token each came with.

    Like pulp-ansible, it lists no versions for an unknown collection. It describes roles as Galaxy NG does, unless
    `roles_as_pulp` is set.
    """

    def __init__(self, root: Path, *, roles_as_pulp: bool = False) -> None:
        self._roles_as_pulp = roles_as_pulp
        self.root, self.requests, self.failures = root, list[tuple[str, str]](), dict[str, list[int]]()
        self.collections, self.roles = list[Archive](), list[Archive]()
        self.barriers: dict[str, threading.Barrier] = {}  # requests for paths with these prefixes wait for each other
        (root / "files").mkdir(parents=True)
        galaxy = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                galaxy.requests.append((self.path, self.headers.get("Authorization", "")))
                code, body, kind = galaxy.answer(self.path)
                self.send_response(code)
                self.send_header("Content-Type", kind)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *words: Any) -> None:
                pass

        self._server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.base = f"http://127.0.0.1:{self._server.server_address[1]}/"
        self._thread = threading.Thread(target=self._server.serve_forever, args=(0.02,))
        self._thread.start()

    def close(self) -> None:
        self._server.shutdown()
        self._thread.join()
        self._server.server_close()

    def add(self, name: str, version: str, needs: dict[str, str] | None = None) -> Path:
        path = pack_collection(make_collection(self.root, name, version, needs), self.root / "files")
        self.collections.append(self.archive(name, version, path, needs))
        return path

    def add_role(self, name: str, version: str, path: Path) -> None:
        self.roles.append(self.archive(name, version, path))

    def archive(self, name: str, version: str, path: Path, needs: dict[str, str] | None = None) -> Archive:
        stat, place = path.stat(), path.relative_to(self.root).as_posix()
        return Archive(name, version, place, sha256_of(path), stat.st_size, stat.st_mtime, needs or {})

    def answer(self, path: str) -> tuple[int, bytes, str]:
        for prefix, barrier in self.barriers.items():
            if path.startswith(prefix):
                barrier.wait()
        parts = urlsplit(path)
        left = self.failures.get(parts.path)
        if left:
            return left.pop(0), b"{}", "application/json"
        way = parts.path.strip("/").split("/")
        if way[:3] == ["api", "v1", "roles"]:
            versions = role_versions_response(way[3], self.roles, self.base) if len(way) > 3 else None
            answer = versions or role_response(parts.query.lower(), self.roles, self.base)
            if self._roles_as_pulp:
                answer["results"] = [
                    {"name": each["name"], **({"source": each["download_url"]} if versions else {"id": each["id"]})}
                    for each in answer["results"]
                ]
            return 200, json.dumps(answer).encode(), "application/json"
        path = parts.path.strip("/")
        document = documents(self.collections, self.base).get(f"{path}/index.json")
        document = api_document(roles=True) if path == "api" else document
        if document is None and way[:3] == ["api", "v3", "collections"] and way[-1] == "versions":
            document = {"meta": {"count": 0}, "links": {"next": None}, "data": []}
        if document is not None:
            return 200, json.dumps(document).encode(), "application/json"
        file = self.root / parts.path.strip("/")
        return (200, file.read_bytes(), "application/gzip") if file.is_file() else (404, b"{}", "application/json")
