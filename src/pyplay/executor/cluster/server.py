"""The cluster's server, which is Celery's broker: its URL, and connections to it over mutual TLS."""

# pyright: reportUnknownMemberType=false, reportMissingTypeStubs=false

from __future__ import annotations

import socket
import ssl
from collections.abc import Generator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, urlsplit
lazy import datetime as dt

import amqp
import redis
from amqp import sasl
from celery import Celery
from kombu.entity import Queue
from kombu.exceptions import KombuError
from kombu.transport import TRANSPORT_ALIASES
from kombu.transport import redis as kombu_redis
lazy from cryptography import x509

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import OptionsError

SERVER_ERRORS = (redis.RedisError, amqp.AMQPError, KombuError, OSError)
MIN_TIMEOUT = 3
"""The smallest `executor_timeout`."""
_FILES = ("ssl_ca_certs", "ssl_certfile", "ssl_keyfile")
_FORM = "write rediss:// or amqps://HOST:PORT?ssl_ca_certs=CA.pem&ssl_certfile=CERT.pem&ssl_keyfile=KEY.pem, or local"
_REQUIRE_TLS = {
    "rediss": "start redis-server with --port 0 --tls-port PORT --tls-auth-clients yes",
    "amqps": "set ssl_options.verify = verify_peer and ssl_options.fail_if_no_peer_cert = true in rabbitmq.conf",
}
_AMQP_LOGINS = (sasl.EXTERNAL(), sasl.PLAIN("guest", "guest"))  # the first that the server offers


@dataclass(frozen=True, slots=True)
class Server:
    """The server's address, and the files with which this side authenticates it and itself.

    `timeout` is the setting `executor_timeout`: the longest outage that loses nothing. All other times follow from it.
    """

    scheme: str
    host: str
    port: int
    path: str  # RabbitMQ's virtual host
    files: tuple[str, ...]  # in the order of `_FILES`
    timeout: float

    @classmethod
    def of(cls, url: str, timeout: float = 30) -> Server:
        """Read an executor's URL. Raises OptionsError."""
        try:
            parts = urlsplit(url)
            scheme, port, query = parts.scheme, parts.port, dict(parse_qsl(parts.query))
        except ValueError as error:
            raise _error(f"the executor's URL is invalid: {error}", _FORM) from None
        if scheme not in _REQUIRE_TLS:
            is_plain = f"{scheme}s" in _REQUIRE_TLS
            raise _error(f"{scheme}:// has no TLS, which a cluster requires" if is_plain else "unknown executor", _FORM)
        if parts.username or parts.password:
            raise _error("the executor's URL has a user or password, but certificates are the only login", _FORM)
        if not (parts.hostname and port) or (scheme == "rediss" and parts.path.strip("/0")):
            raise _error("the executor's URL needs a host and a port, and takes no database", _FORM)
        if names := sorted(query.keys() - set(_FILES)):
            raise _error(f"the executor's URL has the unknown parameter {names[0]}", _FORM)
        if names := [name for name in _FILES if name not in query]:
            raise _error(f"a cluster requires mutual TLS, but the executor's URL lacks {', '.join(names)}", _FORM)
        if timeout < MIN_TIMEOUT:
            raise _error(f"executor_timeout must be at least {MIN_TIMEOUT} seconds", "the default is 30")
        files = tuple(str(Path(query[name]).expanduser().absolute()) for name in _FILES)
        return cls(scheme, parts.hostname, port, parts.path, files, timeout)

    def __str__(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"

    @property
    def interval(self) -> float:
        """The seconds between health checks, and before an unanswered task is sent again."""
        return max(1, self.timeout / 10)

    @property
    def lease(self) -> float:
        """The seconds for which a session may work unconfirmed: an outage, and the time to reconnect after it."""
        return self.timeout + 3 * self.interval

    @property
    def broker_url(self) -> str:
        """The URL for Celery, which gets the files separately."""
        return f"{self.scheme}://{self}{self.path}"

    def celery(self, patience: float = 0, **options: Any) -> Any:
        """Return a Celery application that uses this server. `options` are those of `Celery`.

        It waits at least `patience` seconds for an answer.
        """
        app: Any = Celery("pyplay", set_as_current=False, **options)
        seconds = max(3, self.interval * 1.5, patience)
        transport: dict[str, Any]
        if self.scheme == "rediss":
            transport = {"socket_timeout": seconds, "socket_connect_timeout": seconds, "priority_steps": [0]}
            # Acknowledging would cost two round trips, and a lost task is sent again anyway.
            transport |= {"health_check_interval": self.interval, "ack_emulation": False}
        else:
            transport = {"authentication": _AMQP_LOGINS}
        app.conf.update(
            broker_url=self.broker_url,
            broker_read_url=self.broker_url,  # unlike the first, these two do not yield to CELERY_BROKER_URL
            broker_write_url=self.broker_url,
            broker_use_ssl=self._tls(*self.files),
            broker_transport_options=transport,
            broker_connection_timeout=seconds,
            broker_heartbeat=round(self.interval),
            control_exchange="pyplay",
            task_default_delivery_mode="transient",
        )
        return app

    def _tls(self, authority: str, certificate: str | None = None, key: str | None = None) -> dict[str, Any]:
        if self.scheme == "rediss":
            return {"files": (authority, certificate, key)}
        files = {"ca_certs": authority, "certfile": certificate, "keyfile": key}
        return {**files, "cert_reqs": ssl.CERT_REQUIRED, "server_hostname": self.host}

    def queue(self, name: str, **options: Any) -> Any:
        """Return a queue that the server removes once nobody uses it."""
        return _Queue(name, expires=2 * self.lease, **options)

    def to_declare(self, queue: Any) -> list[Any]:
        """Return what a sender to `queue` must declare. On Redis, it is the sender who makes a queue expire."""
        return [queue] if self.scheme == "rediss" else []

    def check(self, patience: float = 0) -> None:
        """Raise OptionsError unless the server takes messages, and admits only clients that have a certificate."""
        for name, path in zip(_FILES, self.files, strict=True):
            try:
                Path(path).open("rb").close()
            except OSError as error:
                raise _error(f"cannot read {path}: {error.strerror}", f"correct {name} in the URL") from None
        try:
            _tls_context(*self.files)
        except OSError as error:
            hint = "all three must be in PEM form, and the key must belong to the certificate and have no passphrase"
            raise _error(f"cannot use the files in the executor's URL: {error}", hint) from None
        app, strict = self.celery(patience), _REQUIRE_TLS[self.scheme]
        try:
            with connected(app) as connection:
                port = _plain_port(connection) if self.scheme == "rediss" else "0"
                self._try_writing(connection)
        except SERVER_ERRORS as error:
            raise self.error_for(error) from None
        if port != "0":
            raise _error(f"the server at {self} also listens without TLS, on port {port}", strict)
        with suppress(*SERVER_ERRORS), connected(app, ssl=self._tls(self.files[0])):
            raise _error(f"the server at {self} admits clients that have no certificate", strict)

    def certificate(self) -> bytes:
        """Return the server's certificate as DER. Raises OSError."""
        with (
            socket.create_connection((self.host, self.port), self.timeout) as line,
            _tls_context(*self.files).wrap_socket(line, server_hostname=self.host) as secured,
        ):
            return secured.getpeercert(binary_form=True) or b""

    def _try_writing(self, connection: Any) -> None:
        if self.scheme == "rediss":
            connection.default_channel.client.set("pyplay.check", "", px=1)
            connection.default_channel.client.eval("return 1", 0)  # kombu makes queues expire with scripts
        else:  # RabbitMQ tells only a sender that it is full, and drops a message that has no queue
            connection.default_channel.basic_publish_confirm(amqp.Message("?"), routing_key="pyplay.check")

    def describe(self, error: BaseException) -> str:
        """Return what one of `SERVER_ERRORS` says about the server."""
        if (refusal := _refusal(error)) is None:
            return f"cannot reach the cluster's server at {self}: {str(error) or type(error).__name__}"
        # redis-py quotes the whole message before this phrase.
        return f"the cluster's server at {self} refuses: {str(refusal).rpartition('caused error: ')[2]}"

    def error_for(self, error: BaseException) -> OptionsError:
        """Return the error for users that stands for one of `SERVER_ERRORS`."""
        return _error(self.describe(error), self._hint(error))

    def _hint(self, cause: BaseException) -> str:
        error = str(cause)
        if "certificate has expired" in error or "certificate expired" in error:
            return "renew the certificate; `pyplay doctor --executor URL` shows the dates of this side's"
        if "mismatch, certificate is not valid for" in error:  # the libraries pass on only the text
            return f"use a name that the server's certificate has, or add {self.host} to its subjectAltName"
        if "Authentication required" in error or "client already authenticated" in error:  # RESP2 and RESP3
            return "remove `requirepass` from Redis; certificates are the only login"
        if "Connection refused" in error:
            return "start the broker, or correct the address and the port in the URL"
        if "ACCESS_REFUSED" in error or "NOT_ALLOWED" in error:
            return "let the certificate's user, or else the user guest, use the virtual host from this machine"
        if _refusal(cause) and any(word in error.lower() for word in ("eval", "script")):
            return "let Redis run Lua scripts: allow +@scripting in its ACL, and do not rename EVAL, EVALSHA or SCRIPT"
        if "no permissions" in error.lower():
            return "allow that command, and all keys and channels, for the user `default` in Redis's ACL"
        if _refusal(cause):
            return "see the server's log; it needs free memory and disk space, and must let pyplay write"
        return "check the scheme and the address, and that the same authority has signed its certificate and ours"


def connect(app: Any, **options: Any) -> Any:
    """Return a new connection of the Celery application `app`, after one attempt. Raises one of `SERVER_ERRORS`."""
    connection = app.connection_for_write(**options).ensure_connection(max_retries=0)
    if connection.transport.driver_type == "amqp":  # a full RabbitMQ stops reading, and the library would wait for ever
        connection.connection.on_blocked = _raise_blocked
        connection.connection.sock.settimeout(2 * app.conf.broker_connection_timeout)
    return connection


def _raise_blocked(_reason: str) -> None:  # the library does not pass on the server's own
    raise amqp.ResourceError("it is low on memory or disk space, and blocks all senders")


def _refusal(error: BaseException | None) -> BaseException | None:
    """Return the server's own objection behind `error`, or None if it was the connection that failed."""
    while error and not isinstance(error, (redis.ResponseError, amqp.ChannelError, amqp.ResourceError)):
        error = error.__cause__ or error.__context__
    return error


def abandon(connection: Any) -> None:
    """Close a connection without waiting for the server, which may be gone."""
    with suppress(*SERVER_ERRORS):
        connection.collect(socket_timeout=1)


@contextmanager
def connected(app: Any, **options: Any) -> Generator[Any]:
    """Yield a connection from `connect`. It is closed in good order unless the block fails."""
    connection = connect(app, **options)
    try:
        yield connection
        connection.close()
    finally:
        abandon(connection)


def validity(certificate: str | bytes) -> tuple[dt.datetime, dt.datetime]:
    """Return when a certificate begins and ends. It is a PEM file's first, or DER. Raises OSError, ValueError."""
    if isinstance(certificate, bytes):
        parsed = x509.load_der_x509_certificate(certificate)
    else:
        parsed = x509.load_pem_x509_certificate(Path(certificate).read_bytes())
    return parsed.not_valid_before_utc, parsed.not_valid_after_utc


def _plain_port(connection: Any) -> str:
    with suppress(redis.ResponseError):  # a server may forbid this command
        return connection.default_channel.client.config_get("port").get("port", "0")
    return "0"


def _error(message: str, hint: str) -> OptionsError:
    return OptionsError.of("executor", message, help=hint)


def _tls_context(authority: str, certificate: str | None = None, key: str | None = None) -> ssl.SSLContext:
    context = ssl.create_default_context(cafile=authority)
    if certificate:
        context.load_cert_chain(certificate, key, password="")  # OpenSSL would ask at the terminal
    return context


class _Queue(Queue):
    """A queue that is declared once for each connection, although it expires. Each time takes a round trip."""

    can_cache_declaration = True  # pyright: ignore[reportAssignmentType, reportIncompatibleMethodOverride]


class _TlsConnection(redis.Connection):
    """A connection that trusts only the given authority. The library's own also trusts all public ones."""

    def __init__(self, files: tuple[str, str | None, str | None], **options: Any) -> None:
        super().__init__(**options)
        self._files = files

    def _connect(self) -> socket.socket:
        return _tls_context(*self._files).wrap_socket(super()._connect(), server_hostname=self.host)


class RedisTransport(kombu_redis.Transport):
    """kombu's transport for `rediss://`, with `_TlsConnection`."""

    class Channel(kombu_redis.Channel):
        """See kombu."""

        connection_class_ssl = _TlsConnection


TRANSPORT_ALIASES["rediss"] = f"{__name__}:RedisTransport"
