"""The parts of `urls` from which modules build their own urllib openers."""

import contextlib
import gzip
import hashlib
import http.client
import os
import re
import socket
import ssl
import urllib.request
from typing import Any, Iterator

from pyplay.remote.module_utils import urls

PEM_CERT_RE = re.compile(r"^-----BEGIN CERTIFICATE-----\n.+?-----END CERTIFICATE-----$", re.MULTILINE | re.DOTALL)
_CERTIFICATE_DIRECTORIES = ("/etc/ssl/certs", "/etc/pki/ca-trust/extracted/pem", "/etc/pki/tls/certs", "/etc/ansible")
# The object identifiers that name a hash in a signature algorithm: with RSA, with ECDSA, and as a parameter.
_SIGNATURE_HASHES = {
    "sha224": ("2a864886f70d01010e", "2a8648ce3d040301", "608648016503040204"),
    "sha384": ("2a864886f70d01010c", "2a8648ce3d040303", "608648016503040202"),
    "sha512": ("2a864886f70d01010d", "2a8648ce3d040304", "608648016503040203"),
}


def _connect_to_path(connection: Any) -> None:
    connection.sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
    if isinstance(connection.timeout, (int, float)):
        connection.sock.settimeout(connection.timeout)
    connection.sock.connect(connection._unix_socket)


class UnixHTTPConnection(http.client.HTTPConnection):
    """A connection through a Unix socket. urllib calls the instance as it would call the class."""

    def __init__(self, unix_socket: str) -> None:
        self._unix_socket = unix_socket

    def __call__(self, *args: Any, **kwargs: Any) -> Any:
        super().__init__(*args, **kwargs)
        return self

    def connect(self) -> None:
        """Connect to the socket."""
        _connect_to_path(self)


class UnixHTTPSConnection(UnixHTTPConnection, http.client.HTTPSConnection):
    """The same with TLS."""

    _context: ssl.SSLContext

    def connect(self) -> None:
        """Connect to the socket, and start TLS."""
        super().connect()
        self.sock = self._context.wrap_socket(self.sock, server_hostname=self.host)


@contextlib.contextmanager
def unix_socket_patch_httpconnection_connect() -> Iterator[None]:
    """During the block, connect each `HTTPConnection` to the path in its attribute `_unix_socket`."""
    kind: Any = http.client.HTTPConnection
    original, kind.connect = kind.connect, _connect_to_path
    try:
        yield
    finally:
        kind.connect = original


class UnixHTTPHandler(urllib.request.HTTPHandler):
    """Sends `http` requests through a Unix socket."""

    def __init__(self, unix_socket: str, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self._unix_socket = unix_socket

    def http_open(self, req: Any) -> Any:
        """Return the response."""
        return self.do_open(UnixHTTPConnection(self._unix_socket), req)


class UnixHTTPSHandler(urllib.request.HTTPSHandler):
    """Sends `https` requests through a Unix socket."""

    _context: ssl.SSLContext

    def __init__(self, unix_socket: str, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self._unix_socket = unix_socket

    def https_open(self, req: Any) -> Any:
        """Return the response."""
        return self.do_open(UnixHTTPSConnection(self._unix_socket), req, context=self._context)


class HTTPRedirectHandler(urls._Redirects):
    """Follows the redirects that the option `follow_redirects` allows."""

    def __init__(self, follow_redirects: object = None) -> None:
        super().__init__(str(follow_redirects).lower())

    def __call__(self) -> "HTTPRedirectHandler":
        return self


class GzipDecodedReader(gzip.GzipFile):
    """Decompresses a response."""

    def __init__(self, fp: Any) -> None:
        super().__init__(mode="rb", fileobj=fp)
        self._response = fp

    def close(self) -> None:
        """Close the response too."""
        super().close()
        self._response.close()


def get_ca_certs(cafile: "str | None" = None, capath: "str | None" = None) -> tuple:
    """Return the certificates in `cafile`, or else in `capath` and the system's directories, and the paths tried.

    The certificates are in DER, joined into one bytearray.
    """
    directories = [each for each in (capath, ssl.get_default_verify_paths().capath, *_CERTIFICATE_DIRECTORIES) if each]
    files = [
        os.path.join(directory, name)
        for directory in filter(os.path.isdir, directories)
        for name in sorted(os.listdir(directory))
        if name.endswith((".pem", ".crt", ".cer"))
    ]
    certificates = {}
    for path in [cafile] if cafile else filter(lambda file: os.access(file, os.R_OK), files):
        with open(path, encoding="latin-1") as stream:
            certificates.update(dict.fromkeys(map(ssl.PEM_cert_to_DER_cert, PEM_CERT_RE.findall(stream.read()))))
    return bytearray().join(certificates), [cafile] if cafile else directories


def getpeercert(response: Any, binary_form: bool = False) -> Any:
    """Return the certificate of the server that sent an open `response`, or None without TLS."""
    connection = response.fp.raw._sock
    return connection.getpeercert(binary_form) if isinstance(connection, ssl.SSLSocket) else None


def get_channel_binding_cert_hash(certificate_der: bytes) -> bytes:
    """Return the `tls-server-end-point` binding of a certificate. Source: RFC 5929, section 4.1."""
    certificate, _ = _der_element(certificate_der)
    _signed_part, rest = _der_element(certificate)
    algorithm, _ = _der_element(rest)
    for name, identifiers in _SIGNATURE_HASHES.items():
        if any(bytes.fromhex(identifier) in algorithm for identifier in identifiers):
            return hashlib.new(name, certificate_der).digest()
    return hashlib.sha256(certificate_der).digest()


def _der_element(data: bytes) -> tuple:
    """Return the content of the first element in `data`, and what follows it."""
    start, length = 2, data[1]
    if length & 0x80:
        start += length & 0x7F
        length = int.from_bytes(data[2:start], "big")
    return data[start : start + length], data[start + length :]
