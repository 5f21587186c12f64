"""The server's URL and TLS, and what the controller agrees to sign."""

from __future__ import annotations

import asyncio
import shutil
import socket

import pytest
from clusters import cluster_with, redis_client

pytest.importorskip("celery", reason="the extra `cluster`, for Redis, is not installed")

import asyncssh
from local_cluster import write_certificates

from pyplay.base.diagnostics.errors import HostUnreachable, OptionsError
from pyplay.executor.cluster.logins import LoginService
from pyplay.executor.cluster.server import Server
from pyplay.executor.frames import frame
from pyplay.transport.connection.base import ConnectionOptions
from pyplay.transport.connection.login.table import NeedsSsh
from pyplay.transport.connection.ssh.credentials import LocalCredentials

FILES = "ssl_ca_certs=a&ssl_certfile=b&ssl_keyfile=c"


@pytest.fixture(scope="module")
def bare(tmp_path_factory):
    """A cluster without workers."""
    with cluster_with(tmp_path_factory.getbasetemp()) as cluster:
        yield cluster


@pytest.mark.parametrize(
    ("url", "message"),
    [
        ("ray://127.0.0.1:1", "unknown executor"),
        ("redis://127.0.0.1:1", "has no TLS"),
        ("amqp://127.0.0.1:1", "has no TLS"),
        ("rediss://127.0.0.1:1?ssl_ca_certs=a", "lacks ssl_certfile, ssl_keyfile"),
        (f"rediss://127.0.0.1?{FILES}", "needs a host and a port"),
        (f"rediss://127.0.0.1:x?{FILES}", "is invalid"),
        (f"rediss://:word@127.0.0.1:1?{FILES}", "has a user or password"),
        (f"rediss://127.0.0.1:1?{FILES}&ssl_cert_reqs=none", "unknown parameter ssl_cert_reqs"),
        (f"rediss://127.0.0.1:1?{FILES}", "cannot read"),
    ],
)
def test_a_bad_url_is_explained(url, message):
    with pytest.raises(OptionsError, match=message):
        Server.of(url).check()


@pytest.mark.parametrize("broker", ["bare", pytest.param("rabbitmq", marks=[pytest.mark.long, pytest.mark.heavy])])
@pytest.mark.long
def test_both_sides_must_prove_who_they_are(broker, request, tmp_path, monkeypatch):
    bare = request.getfixturevalue(broker)
    monkeypatch.setenv("SSL_CERT_FILE", f"{bare.directory}/ca.pem")  # the authorities of the system do not count
    write_certificates(tmp_path, "127.0.0.1")
    Server.of(bare.url).check()
    for ours, foreign in (
        (f"{bare.directory}/ca.", f"{tmp_path}/ca."),
        (f"{bare.directory}/controller.", f"{tmp_path}/controller."),
        (f"{bare.directory}/controller.key", f"{tmp_path}/controller.key"),
        ("127.0.0.1", "localhost"),  # not the name in the certificate
    ):
        with pytest.raises(OptionsError, match=r"cannot reach|cannot use the files") as caught:
            Server.of(bare.url.replace(ours, foreign)).check()
        assert ("subjectAltName" in caught.value.diagnostics[0].help) == (foreign == "localhost")


def test_a_server_that_admits_anybody_is_refused(bare):
    server = Server.of(bare.url)
    with socket.socket() as held, redis_client(bare) as client:
        # A port that is bound in this way goes to no other test, but Redis may listen on it.
        held.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        held.bind(("127.0.0.1", 0))
        port = held.getsockname()[1]
        for name, lax, strict, message in (
            ("tls-auth-clients", "optional", "yes", "admits clients that have no certificate"),
            ("port", port, 0, "also listens without TLS"),
        ):
            client.config_set(name, lax)
            with pytest.raises(OptionsError, match=message):
                server.check()
            client.config_set(name, strict)


@pytest.mark.long
@pytest.mark.full
def test_rabbitmq_may_take_the_user_from_the_certificate_but_must_ask_for_one(tmp_path):
    with cluster_with(tmp_path, broker="rabbitmq") as cluster:
        cluster.kill_server()
        cluster.start_server("ssl_options.fail_if_no_peer_cert = false")
        with pytest.raises(OptionsError, match="admits clients that have no certificate"):
            Server.of(cluster.url).check()
        cluster.kill_server()
        shutil.rmtree(top := cluster.directory / "rabbitmq")
        top.mkdir()
        (top / "enabled_plugins").write_text("[rabbitmq_auth_mechanism_ssl].")
        cluster.start_server(
            "auth_mechanisms.1 = EXTERNAL", "ssl_cert_login_from = common_name", "default_user = worker"
        )
        Server.of(cluster.url_of("worker")).check()
        with pytest.raises(OptionsError, match="ACCESS_REFUSED") as caught:
            Server.of(cluster.url).check()
        assert "the certificate's user" in caught.value.diagnostics[0].help


def test_the_controller_signs_only_logins_to_the_hosts_of_the_run(tmp_path):
    ours, known, unknown = (asyncssh.generate_private_key("ssh-ed25519") for _ in range(3))
    ours.write_private_key(tmp_path / "key")
    (tmp_path / "known").write_bytes(b"127.0.0.1 " + known.export_public_key())

    def options(host):
        arguments = f"-F none -o IdentityAgent=none -o UserKnownHostsFile={tmp_path}/known -i {tmp_path}/key"
        return ConnectionOptions(host=host, address="127.0.0.1", user="deploy", ssh_common_args=arguments)

    def request(user, *host_key):
        method = b"publickey-hostbound-v00@openssh.com" if host_key else b"publickey"
        start = frame(b"session") + b"\x32" + b"".join(map(frame, (user, b"ssh-connection", method))) + b"\x01"
        return start + b"".join(map(frame, (b"ssh-ed25519", ours.public_data, *host_key)))

    async def check():
        service = LoginService(LocalCredentials(), ["east"], {"web": "east", "db": "west"}.get)
        with pytest.raises(NeedsSsh):
            await service.target(options("stranger"))
        with pytest.raises(HostUnreachable, match="zone 'west'"):
            await service.target(options("db"))
        with pytest.raises(HostUnreachable, match="only for the run's own hosts"):
            await service.offer(options("db"))
        await service.target(options("web"))
        (signer,), _, _ = await service.offer(options("web"))
        for data in request(b"deploy"), request(b"deploy", known.public_data):
            assert ours.convert_to_public().verify(data, await signer.value.sign(b"ssh-ed25519", data))
        for data in b"anything", request(b"root"), request(b"deploy", unknown.public_data):
            with pytest.raises(HostUnreachable, match="signs only"):
                await signer.value.sign(b"ssh-ed25519", data)

    asyncio.run(check())
