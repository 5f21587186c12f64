"""HTTPS sites on loopback for tests: pyplay's own server, and a real nginx with the generated configuration."""

from __future__ import annotations

import os
import shutil
import socket
import ssl
import subprocess
import threading
from contextlib import contextmanager
from typing import TYPE_CHECKING

from tls_site import certificate
from waiting import wait_until

from pyplay.galaxy.mirror.nginx import DEFAULT_PREFIX, write_snippet
from pyplay.galaxy.mirror.serve import MirrorHttpServer, make_tls_context

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

NGINX = shutil.which("nginx", path=os.environ["PATH"] + ":/usr/sbin")
Site = tuple[str, ssl.SSLContext, "Path"]
"""The URL of the site, a context that trusts it, and its certificate file."""


@contextmanager
def served(root: Path, certificates: Path) -> Iterator[Site]:
    """Serve the mirror at `root` by our own server; the certificate goes to the directory `certificates`."""
    cert, key = certificate(certificates)
    with MirrorHttpServer(root, ("127.0.0.1", 0), make_tls_context(cert, key), lambda _: None) as server:
        thread = threading.Thread(target=server.serve_forever, args=(0.02,))
        thread.start()
        try:
            yield f"https://localhost:{server.server_address[1]}/", ssl.create_default_context(cafile=str(cert)), cert
        finally:
            server.shutdown()
            thread.join()


@contextmanager
def served_by_nginx(root: Path, directory: Path, prefix: str = DEFAULT_PREFIX, more: str = "") -> Iterator[Site]:
    """Serve the mirror at `root` by nginx, with its files below `directory` and `more` lines in its server block."""
    assert NGINX
    cert, key = certificate(directory)
    for parent in (directory, root):
        parent.chmod(0o755)
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    kinds = ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
    temporary = "".join(f"{name}_temp_path {directory}/t;\n" for name in kinds)
    user = "user root;\n" if os.geteuid() == 0 else ""
    (directory / "nginx.conf").write_text(
        f"{user}daemon off;\nmaster_process off;\npid {directory}/pid;\nerror_log stderr;\nevents {{}}\n"
        f"http {{\naccess_log off;\n{temporary}server {{\nlisten 127.0.0.1:{port} ssl;\nssl_certificate {cert};\n"
        f"ssl_certificate_key {key};\n{more}include '{write_snippet(root, prefix)}';\n}}\n}}\n"
    )
    process = subprocess.Popen(
        [NGINX, "-p", directory, "-c", directory / "nginx.conf", "-e", "stderr"], stderr=subprocess.PIPE
    )
    try:
        _wait_for(port, process)
        yield f"https://localhost:{port}{prefix}", ssl.create_default_context(cafile=str(cert)), cert
    finally:
        process.terminate()
        process.communicate()


def _wait_for(port: int, process: subprocess.Popen[bytes]) -> None:
    def listens() -> bool:
        assert process.poll() is None, process.stderr.read() if process.stderr else ""
        try:
            socket.create_connection(("127.0.0.1", port), 1).close()
        except OSError:
            return False
        return True

    assert wait_until(listens), "nginx does not listen"
