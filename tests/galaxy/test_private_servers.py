"""Servers that need a login, a proxy or an own certificate authority. With PYPLAY_ORACLE, ansible-galaxy uses them too.

The hub follows RFC 6749 with Keycloak's error answers, and sends downloads on to a store that refuses credentials.
"""

import json
import os
import select
import socket
import socketserver
import ssl
from base64 import b64encode
from contextlib import closing, suppress
from http.server import BaseHTTPRequestHandler
from urllib.parse import parse_qsl

import pytest
from install_project import InProcess, make_role
from tls_site import certificate
from web import Server, serving

from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.network.logins import OAuthLogin, ServerCredentials
from pyplay.galaxy.network.web import HttpWeb

ORACLE = os.environ.get("PYPLAY_ORACLE")
PREFIX = "/api/automation-hub/content/published/"
BASIC = "Basic " + b64encode(b"me:pass").decode()
LOGINS = {
    "refresh token": "auth_url = {hub}/token\ntoken = offline+/=",
    "service account": "auth_url = {hub}/token\nclient_id = robot\nclient_secret = s3cret",
    "password": "username = me\npassword = pass",
    "netrc": "",
}


class Handler(BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def answer(self, status, body, **headers):
        body = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.send_response(status)
        for name, value in {"Content-Type": "application/json", "Content-Length": len(body), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self):
        hub, form = self.server, dict(parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        valid = [
            {"grant_type": "refresh_token", "client_id": "cloud-services", "refresh_token": hub.refresh_token},
            {
                "grant_type": "client_credentials",
                "client_id": "robot",
                "client_secret": "s3cret",
                "scope": "api.console",
            },
        ]
        is_form = self.headers.get_content_type() == "application/x-www-form-urlencoded"
        if not (is_form and any(grant.items() <= form.items() for grant in valid)):
            return self.answer(400, {"error": "invalid_grant", "error_description": "Invalid refresh token"})
        hub.issued.append(token := f"access{len(hub.issued)}")
        hub.uses[f"Bearer {token}"] = hub.uses_per_token
        hub.refresh_token += "next" * hub.rotates
        return self.answer(200, {"access_token": token, "expires_in": 900, "refresh_token": hub.refresh_token})

    def do_GET(self):
        hub, header = self.server, self.headers["Authorization"]
        if self.headers["Host"].startswith("127."):  # the store
            return self.answer(400, {}) if header else self.answer(*hub.galaxy.answer(self.path)[:2])
        if not hub.uses.get(header):
            return self.answer(401, {"errors": [{"status": "401", "code": "not_authenticated"}]})
        hub.uses[header] -= 1
        if self.path.startswith("/files/"):
            return self.answer(302, b"", Location=f"https://127.0.0.1:{hub.server_port}{self.path}")
        return self.answer(*hub.galaxy.answer(self.path.replace(PREFIX, "/api/"))[:2])


@pytest.fixture
def project(tmp_path):
    made = InProcess(tmp_path)
    with closing(made.galaxy):
        yield made


@pytest.fixture
def hub(project, tmp_path):
    cert, key = certificate(tmp_path / "tls")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(cert, key)
    server = Server(("127.0.0.1", 0), Handler)
    server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    server.url = f"https://localhost:{server.server_port}"
    vars(server).update(galaxy=project.galaxy, issued=[], uses={BASIC: 99}, uses_per_token=99)
    vars(server).update(refresh_token="offline+/=", rotates=False)
    project.galaxy.base, project.environ["SSL_CERT_FILE"] = f"{server.url}/", str(cert)
    server.archive = project.galaxy.add("acme.app", "1.0.0")
    with serving(server):
        yield server


def configure(project, hub, login):
    settings = f"[galaxy]\nserver_list = hub\n[galaxy_server.hub]\nurl = {hub.url}{PREFIX}\n"
    (project.root / "ansible.cfg").write_text(settings + LOGINS.get(login, login).format(hub=hub.url))
    (project.root / ".netrc").write_text("machine localhost login me password pass\n" * (login == "netrc"))
    (project.root / ".netrc").chmod(0o600)


@pytest.mark.parametrize("login", LOGINS)
def test_each_kind_of_login_installs_from_a_private_server(project, hub, login):
    configure(project, hub, login)
    project("acme.app")
    assert (project.version("acme.app"), len(hub.issued)) == ("1.0.0", "auth_url" in LOGINS[login])


@pytest.mark.long
@pytest.mark.gate_cases("refresh token")
@pytest.mark.skipif(not ORACLE, reason="PYPLAY_ORACLE is not set")
@pytest.mark.parametrize("login", LOGINS)
def test_ansible_galaxy_logs_in_to_the_same_hub(project, hub, login):
    configure(project, hub, login)
    hub.refresh_token = "offline"  # it does not escape the form
    (config := project.root / "ansible.cfg").write_text(config.read_text().replace("offline+/=", "offline"))
    project.run([f"{ORACLE}/ansible-galaxy", "collection", "install", "acme.app"])
    assert project.version("acme.app") == "1.0.0"


@pytest.mark.long
def test_a_token_that_is_refused_is_renewed_with_the_newest_refresh_token(project, hub):
    configure(project, hub, "refresh token")
    hub.uses_per_token, hub.rotates = 1, True
    project("acme.app")
    assert (project.version("acme.app"), len(hub.issued)) == ("1.0.0", 4)
    hub.uses_per_token, hub.refresh_token = 0, "offline+/="
    assert "returned 401" in project("acme.other", code=1)


def test_a_token_is_renewed_before_it_expires(project, hub, monkeypatch):
    monkeypatch.setenv("SSL_CERT_FILE", project.environ["SSL_CERT_FILE"])
    now = [0]
    login = OAuthLogin(f"{hub.url}/token", HttpWeb(), refresh_token=hub.refresh_token, clock=lambda: now[0])
    assert [login.header() for now[0] in (0, 800, 890)] == ["Bearer access0", "Bearer access0", "Bearer access1"]


@pytest.mark.parametrize(("login", "message"), [
    ("auth_url = {hub}/token\ntoken = wrong", "invalid_grant: Invalid refresh token"),
    ("auth_url = {hub}/token", "neither a token nor a client secret"),
])  # fmt: skip
def test_a_failing_login_blocks_only_what_needs_the_server(project, hub, login, message):
    configure(project, hub, login)
    assert message in project("acme.app", code=1)
    project(str(hub.archive))
    assert project.version("acme.app") == "1.0.0"


def test_secrets_are_not_sent_in_clear():
    """Neither call opens a connection."""
    credentials = ServerCredentials(lambda: {"hub.invalid": BASIC})
    urls = ("http://hub.invalid/", "https://hub.invalid:8443/", "https://other.invalid/")
    assert [*map(credentials.authorization, urls)] == ["", BASIC, ""]
    with pytest.raises(ContentError, match="unencrypted"):
        OAuthLogin("http://sso.invalid/token", HttpWeb(), refresh_token="t").header()


def test_an_archive_at_a_url_gets_the_netrc_entry_and_a_broken_file_is_only_a_warning(project, hub):
    configure(project, hub, "netrc")
    project(url := f"{hub.url}/files/{hub.archive.name}")
    (project.root / ".netrc").write_text("machine localhost hunter2 x")
    output = project(url, "--force", code=1)
    assert ("no password is taken" in output, "401" in output, "hunter2" in output) == (True, True, False)


class Proxy(socketserver.StreamRequestHandler):
    """Tunnels CONNECT requests that have the right password to the hub."""

    def handle(self):
        lines = list(iter(lambda: self.rfile.readline().decode().strip(), ""))
        self.server.requests.append(lines[0].split()[1])
        if f"Proxy-Authorization: {BASIC}" not in lines:
            self.wfile.write(b"HTTP/1.1 407 Proxy Authentication Required\r\n\r\n")
            return
        self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
        with socket.create_connection(self.server.target) as target, suppress(OSError):
            other = {target: self.connection, self.connection: target}
            while data := (source := select.select(list(other), [], [])[0][0]).recv(1 << 16):
                other[source].sendall(data)


@pytest.mark.long
def test_an_https_proxy_gets_its_password_over_tls(project, hub):
    configure(project, hub, "password")
    proxy = Server(("127.0.0.1", 0), Proxy)
    proxy.socket = hub.socket.context.wrap_socket(proxy.socket, server_side=True)
    vars(proxy).update(requests=[], target=hub.server_address)
    with serving(proxy):
        project.environ |= {"https_proxy": f"https://me:pass@localhost:{proxy.server_port}", "no_proxy": "127.0.0.1"}
        project("acme.app")
    assert set(proxy.requests) == {f"localhost:{hub.server_port}"}


@pytest.mark.long
def test_proxies_and_certificate_authorities(project, hub):
    configure(project, hub, "refresh token")
    proxy = Server(("127.0.0.1", 0), Proxy)
    vars(proxy).update(requests=[], target=hub.server_address)
    with serving(proxy):
        project.environ["https_proxy"] = f"http://127.0.0.1:{proxy.server_port}"
        assert "407" in project("acme.app", code=1)
        assert len(proxy.requests) == 1
        project.environ |= {"https_proxy": f"http://me:pass@127.0.0.1:{proxy.server_port}", "no_proxy": "127.0.0.1"}
        project("acme.app")
        assert (set(proxy.requests), len(proxy.requests)) == ({f"localhost:{hub.server_port}"}, 6)
        del project.environ["SSL_CERT_FILE"]
        assert "is not trusted" in project("acme.app", "--force", code=1)


@pytest.mark.parametrize("way", ["core.sshCommand", "GIT_SSH", "GIT_SSH_COMMAND", "none"])
def test_git_runs_the_ssh_that_the_user_chose(project, way):
    project.commit(make_role(project.root / "source", "a"), "v1")
    (project.root / "bin").mkdir()
    for name in ("ssh", "own"):
        script = f'#!/bin/sh\necho {name} "$@" >{project.root}/call\nfor last; do :; done\nexec sh -c "$last"\n'
        (project.root / "bin" / name).write_text(script)
        (project.root / "bin" / name).chmod(0o755)
    project.environ |= {"PATH": f"{project.root}/bin:{os.environ['PATH']}", "GIT_SSH_VARIANT": "ssh", way: "own"}
    (project.root / ".gitconfig").write_text("[core]\nsshCommand = own\n" * (way == "core.sshCommand"))
    project("--role", f"git+ssh://localhost{project.root}/source")
    assert (project.root / "call").read_text().startswith("ssh -o BatchMode=yes" if way == "none" else "own ")
