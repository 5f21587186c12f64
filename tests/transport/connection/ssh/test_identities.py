"""Logins that the system's ssh makes, pyplay makes too. Each row is tried with both, on a real agent and server."""

from __future__ import annotations

import asyncio
import os
import shutil
import subprocess
from contextlib import asynccontextmanager

import asyncssh
import pytest
from hosts import drive
from waiting import wait_until

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.transport.connection.base import ConnectionOptions
from pyplay.transport.connection.open import Connector
from pyplay.transport.connection.ssh import internals
from pyplay.transport.connection.ssh.keys import read_certificate

pytestmark = pytest.mark.skipif(not shutil.which("ssh-agent"), reason="needs OpenSSH's client")

# The server accepts the keys whose names begin with `ok`, and certificates from `ca`.
MAKE_KEYS = """
new() { for name; do ssh-keygen -q -t ed25519 -N '' -f "$name"; done; }
sign() { for name; do ssh-keygen -q -s ca -I me -n me "$name.pub"; done; }
new host other_host ca other_ca ok_plain ok_agent ok_sealed ok_bound sealed agent certified only_cert stranger
ssh-keygen -q -t rsa -b 2048 -N '' -f rsa
sign sealed agent certified only_cert rsa
new signed; sign signed; mv signed-cert.pub issued.pub
new expired; ssh-keygen -q -s ca -I old -n me -V 20200101Z:20200102Z expired.pub
echo "bound $(cat host.pub)" > bound_hosts
mv agent-cert.pub apart.pub; mv sealed-cert.pub later; mv rsa-cert.pub rsa-later
ssh-add -q ok_agent ok_sealed sealed agent rsa only_cert
ssh-add -q -H bound_hosts -h bound ok_bound
ssh-add -q -d -k only_cert
mv later sealed-cert.pub; mv rsa-later rsa-cert.pub
for name in ok_sealed sealed; do ssh-keygen -q -p -a 1 -N secret123 -f $name; done
cat ok_*.pub > authorized; echo "cert-authority $(cat ca.pub)" >> authorized
rm ok_agent ok_sealed.pub ok_bound agent only_cert rsa
mkdir -p "a b" home/.ssh; cp ok_plain "a b/it's#1"; ln -s ../socket "a b/socket"
cp sealed home/.ssh/id_ed25519; cp sealed-cert.pub home/.ssh/id_ed25519-cert.pub
cp host certified_host; cp host.pub certified_host.pub; ssh-keygen -q -s other_ca -I host -h certified_host.pub
"""


@pytest.fixture(scope="module")
def keys(tmp_path_factory):
    """Yield a directory of keys, with the `socket` of an agent that holds some of them."""
    directory = tmp_path_factory.mktemp("keys")
    agent = subprocess.Popen(["ssh-agent", "-D", "-a", directory / "socket"], stdout=subprocess.DEVNULL)
    try:
        assert wait_until((directory / "socket").exists)
        environment = {**os.environ, "SSH_AUTH_SOCK": str(directory / "socket")}
        subprocess.run(["sh", "-ec", MAKE_KEYS], cwd=directory, env=environment, check=True, capture_output=True)
        yield directory
    finally:
        agent.terminate()
        agent.wait()


class Site:
    """A server on loopback, and a configuration that reaches it as `web`."""

    def __init__(self, keys, tmp_path):
        self.keys, self.config, self.known_hosts = keys, tmp_path / "config", tmp_path / "known hosts"
        self.connections, self.passwords, self.notes = 0, [], []

    @asynccontextmanager
    async def running(self, lines, known="[127.0.0.1]:{port} {host}"):
        site, accepted = self, []

        class Server(asyncssh.SSHServer):
            def connection_made(self, conn):
                site.connections += 1
                accepted.append(conn)

            def password_auth_supported(self):
                return True

            def validate_password(self, username, password):
                site.passwords.append(password)
                return False

        host_key = str(self.keys / ("certified_host" if "@cert-authority" in known else "host"))
        async with asyncssh.listen(
            "127.0.0.1", 0, server_host_keys=[host_key], server_factory=Server,
            authorized_client_keys=str(self.keys / "authorized"), process_factory=lambda process: process.exit(0),
        ) as server:  # fmt: skip
            public = {name: (self.keys / f"{name}.pub").read_text().strip() for name in ("host", "other_host", "ca")}
            self.known_hosts.write_text(known.format(port=server.get_port(), **public) + "\n")
            self.config.write_text(
                f"{lines.format(k=self.keys)}\nHostName 127.0.0.1\nPort {server.get_port()}\nUser me\nIdentitiesOnly yes\n"
                f'IdentityAgent {self.keys}/socket\nUserKnownHostsFile "{self.known_hosts}"\nGlobalKnownHostsFile none\n'
                "StrictHostKeyChecking yes\nUpdateHostKeys no\n"
            )
            try:
                yield
            finally:
                for connection in accepted:
                    connection.abort()
                    await connection.wait_closed()

    async def ssh_logs_in(self):
        words = ("-F", self.config, "-o", "BatchMode=yes", "web", "true")
        ssh = await asyncio.create_subprocess_exec("ssh", *words, stdin=subprocess.DEVNULL)
        return await ssh.wait() == 0

    async def log_in(self, **options):
        """Run a command with pyplay, and return which client it used."""
        connector = Connector(report=self.notes.append)
        try:
            connection = await connector.open(ConnectionOptions(host="web", ssh_args=f"-F {self.config}", **options))
            assert await (await connection.start(["true"])).wait() == 0
        finally:
            await connector.close()
        return "ssh" if self.notes else "built in"


@pytest.fixture
def site(keys, tmp_path):
    return Site(keys, tmp_path)


@pytest.mark.parametrize(
    ("lines", "client"),
    [
        pytest.param("IdentityFile {k}/ok_agent.pub", "built in", id="public key of an agent key"),
        pytest.param("IdentityFile {k}/ok_agent", "built in", id="only the .pub file exists"),
        pytest.param("IdentityFile {k}/ok_sealed", "built in", id="encrypted key in the agent, no .pub file"),
        pytest.param("IdentityFile {k}/sealed", "built in", id="certificate beside an agent key"),
        pytest.param("IdentityFile {k}/rsa", "built in", id="certificate beside an RSA key in the agent"),
        pytest.param("IdentityFile {k}/only_cert\nIdentitiesOnly no", "built in", id="the agent holds only the certificate"),
        pytest.param("IdentityFile {k}/agent.pub\nCertificateFile {k}/apart.pub", "built in", id="CertificateFile"),
        pytest.param("IdentityFile {k}/stranger\nCertificateFile {k}/apart.pub\nIdentitiesOnly no", "built in", id="unnamed agent key"),
        pytest.param("IdentityFile {k}/certified\nCertificateFile {k}/certified-cert.pub", "built in", id="named twice"),
        pytest.param("IdentityFile {k}/issued.pub\nIdentityFile {k}/signed", "built in", id="certificate, then key"),
        pytest.param("IdentityFile {k}/signed\nIdentityFile {k}/issued.pub", "built in", id="key, then certificate"),
        pytest.param("IdentityFile {k}/ok_plain\nCertificateFile {k}/certified-cert.pub", "built in", id="another's"),
        pytest.param("IdentityFile {k}/ok_plain\nCertificateFile {k}/missing", "built in", id="missing certificate"),
        pytest.param('IdentityFile {k}/"a b"/it\\\'s#1', "built in", id="quotes and escapes"),
        pytest.param("IdentityFile {k}/ok_agent.pub\nIdentityAgent {k}/a\\ b/socket", "built in", id="escaped space"),
        pytest.param("IdentityFile {k}/ok_plain\nRekeyLimit 1G # why", "built in", id="comment after a limit"),
        pytest.param("IdentityFile {k}/ok_bound.pub", "ssh", id="agent key bound to destinations"),
    ],
)  # fmt: skip
def test_we_log_in_with_the_identities_that_ssh_uses(site, lines, client):
    async def go():
        async with site.running(lines):
            assert await site.ssh_logs_in()
            assert await site.log_in() == client

    drive(go())


def test_a_default_identity_in_the_agent_brings_its_certificate(site, monkeypatch):
    monkeypatch.setenv("HOME", str(site.keys / "home"))

    async def go():
        async with site.running(""):
            assert await site.log_in() == "built in"

    drive(go())


@pytest.mark.parametrize("kind", ["ssh-ed25519", "ssh-mldsa44-ed25519"])
def test_a_certificate_is_recognised_by_its_type_and_not_by_its_comment(tmp_path, kind):
    key = asyncssh.generate_private_key(kind, comment="web-cert for me")
    key.write_public_key(tmp_path / "key")
    key.generate_user_certificate(key, "me").write_certificate(tmp_path / "certificate")
    assert read_certificate(str(tmp_path / "key")) is None
    assert read_certificate(str(tmp_path / "certificate")).key.public_data == key.public_data


def test_a_key_file_from_the_inventory_is_not_split(site):
    async def go():
        async with site.running(""):
            for kind in ("ssh", "openssh"):
                await site.log_in(kind=kind, private_key_file=f"{site.keys}/a b/it's#1")
            assert site.connections == 2

    drive(go())


def test_a_key_that_asyncssh_cannot_read_goes_to_ssh_before_any_login(site, tmp_path):
    (tmp_path / "odd").write_text("-----BEGIN FUTURE PRIVATE KEY-----\nAAAA\n-----END FUTURE PRIVATE KEY-----\n")

    async def go():
        async with site.running(f"IdentityFile {tmp_path}/odd\nIdentityFile {{k}}/ok_plain"):
            assert (await site.log_in(), site.connections) == ("ssh", 1)

    drive(go())


@pytest.mark.parametrize(
    ("known", "checking", "client"),
    [
        pytest.param("127.0.0.1 {host}", "yes", "built in", id="without its port"),
        pytest.param("127.0.0.1 {host}\n@revoked * {other_host}\n|1|a|b {host}", "yes", "built in", id="among others"),
        pytest.param("127.0.0.1 {other_host}", "yes", None, id="another key without the port"),
        pytest.param("127.0.0.1 {other_host}", "accept-new", "built in", id="which is no changed key"),
        pytest.param("127.0.0.1 {host}\n[127.0.0.1]:{port} {other_host}", "yes", None, id="the port's key comes first"),
        pytest.param("127.0.0.1 {host}\n@revoked 127.0.0.1 {host}", "yes", None, id="revoked without the port"),
        pytest.param("@cert-authority * {ca}\n[127.0.0.1]:{port} {host}", "yes", "ssh", id="foreign certificate"),
        pytest.param("@cert-authority * {ca}", "yes", None, id="foreign certificate, unknown key"),
    ],
)
def test_we_accept_the_host_keys_that_ssh_accepts(site, known, checking, client):
    async def go():
        lines = f"IdentityFile {{k}}/ok_plain\nStrictHostKeyChecking {checking}"
        async with site.running(lines, known):
            assert await site.ssh_logs_in() is (client is not None)
        async with site.running(lines, known):
            if client is None:
                with pytest.raises(HostUnreachable):
                    await site.log_in()
            else:
                assert await site.log_in() == client

    drive(go())


@pytest.mark.parametrize("kind", ["ssh", "openssh"])
def test_a_refused_login_is_made_once_and_sends_no_password(site, kind):
    async def go():
        async with site.running("IdentityFile {k}/stranger\nConnectionAttempts 3"):
            with pytest.raises(HostUnreachable, match="Permission denied: login as me was refused"):
                await site.log_in(kind=kind, retries=3)
            assert (site.connections, site.passwords, site.notes) == (1, [], [])

    drive(go())


PRIVATE_NAMES = [name for name, value in vars(internals).items() if name.isupper() and isinstance(value, str)]


@pytest.mark.parametrize("name", PRIVATE_NAMES)
def test_a_login_needs_no_private_name_of_asyncssh(site, monkeypatch, name):
    monkeypatch.setattr(internals, name, "_dropped_in_a_new_release")

    async def go():
        async with site.running("IdentityFile {k}/stranger\nIdentityFile {k}/ok_agent.pub"):
            assert await site.log_in() == "built in"

    drive(go())


def test_without_the_lists_of_algorithms_ssh_is_used(site, monkeypatch):
    monkeypatch.setitem(internals.ALGORITHM_LISTS, "keys", ("dropped", "dropped", "dropped"))

    async def go():
        async with site.running("IdentityFile {k}/ok_plain"):
            assert await site.log_in() == "ssh"

    drive(go())


@pytest.mark.parametrize("kind", ["ssh", "openssh"])
def test_an_expired_certificate_is_named(site, kind):
    async def go():
        async with site.running("IdentityFile {k}/expired"):
            with pytest.raises(HostUnreachable, match="the certificate 'old' expired on 2020-01-02 at 00:00 UTC"):
                await site.log_in(kind=kind)

    drive(go())
