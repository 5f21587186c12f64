"""`httpapi` and `netconf` with the published collections, against stand-ins."""

from __future__ import annotations

import asyncio
import re
import ssl
import threading
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from clusters import cluster_with
from devices import Shell
from tls_site import certificate
from web import serving

pytestmark = pytest.mark.long


class Restconf(BaseHTTPRequestHandler):
    """Keeps what is put. The path `endless` has no end, and a put to `mute` gets no answer."""

    def do_GET(self):
        if self.path.endswith("endless"):
            self.answer(200, b"")
            with suppress(OSError):
                while True:
                    self.wfile.write(b" " * 65536)
        elif self.path in self.server.data:
            self.answer(200, self.server.data[self.path])
        else:
            self.answer(404, b'{"errors": {"error": [{"error-message": "no such data"}]}}')

    def do_PUT(self):
        self.server.data[self.path] = self.rfile.read(int(self.headers["Content-Length"]))
        if not self.path.endswith("mute"):
            self.answer(204, b"")

    def answer(self, status, body):
        self.server.logins.add(self.headers["Authorization"])
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


@pytest.mark.full
def test_the_certificate_files_reach_the_worker_and_are_not_kept(rack, tmp_path):
    cert, key = certificate(rack.pyplay.root / "tls")
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=cert)
    context.load_cert_chain(cert, key)
    context.verify_mode = ssl.CERT_REQUIRED
    server = ThreadingHTTPServer(("127.0.0.1", 0), Restconf)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    server.data, server.logins = {"/restconf/data": b"{}"}, set()
    options = {"port": server.server_port, "use_proxy": False, "use_ssl": True}
    options |= {"ca_path": "tls/cert.pem", "client_cert": str(cert), "client_key": str(key)}
    variables = {f"httpapi_{name}": value for name, value in options.items()}
    rack.describe("one", connection="httpapi", network_os="ansible.netcommon.restconf", **variables)
    with serving(server), cluster_with(tmp_path, w1="default") as cluster:
        rack.play("- ansible.netcommon.restconf_get: {path: /data}", "--executor", cluster.url)
        assert key.read_bytes() not in [path.read_bytes() for path in cluster.directory.glob("pyplay-worker-*/*")]
    assert len(server.logins) == 1


def test_restconf(rack):
    with ThreadingHTTPServer(("127.0.0.1", 0), Restconf) as server:
        server.data, server.logins = {}, set()
        threading.Thread(target=server.serve_forever).start()
        options = {"httpapi_port": server.server_port, "httpapi_use_proxy": False, "command_timeout": 120}
        for name in ("one", "two"):
            rack.describe(name, user=name, connection="httpapi", network_os="ansible.netcommon.restconf", **options)
        tasks = """
            - ansible.netcommon.restconf_get: {path: /data/endless}
              register: got
              failed_when: "'more than 32 MiB' not in got.msg"
              run_once: true
            - ansible.netcommon.restconf_config:
                {path: "/data/{{ inventory_hostname }}", method: put, content: "{{ {'a': inventory_hostname} | to_json }}"}
            - ansible.netcommon.restconf_get: {path: "/data/{{ inventory_hostname }}"}
              register: got
              failed_when: got.response.a != inventory_hostname
            - ansible.netcommon.restconf_get: {path: /data/other}
              register: got
              failed_when: "'no such data' not in got.msg"
        """
        try:
            rack.play(tasks)
            change = """
                - ansible.netcommon.restconf_config: {path: /data/one, method: put, content: '{"a": "new"}'}
                  diff: true
            """
            assert '-    "a": "one"\n+    "a": "new"' in rack.play(change)
            mute = """- ansible.netcommon.restconf_config: {path: /data/mute, method: put, content: '{"a": 1}'}"""
            assert "may have run" in rack.play(mute, code=2)
            assert "is unknown" in rack.run("resume", code=None)
        finally:
            server.shutdown()
    assert len(server.logins) == 2


class Netconf(Shell):
    """NETCONF 1.0. It never answers `hang`, and leaves at `depart`."""

    async def serve(self):
        self.switch.logins += 1
        space = 'xmlns="urn:ietf:params:xml:ns:netconf:base:1.0"'
        offer = "<capabilities><capability>urn:ietf:params:netconf:base:1.0</capability></capabilities>"
        self.write(f"<hello {space}>{offer}<session-id>1</session-id></hello>]]>]]>")
        with suppress(asyncio.IncompleteReadError, OSError):
            while "depart" not in (request := await self.process.stdin.readuntil("]]>]]>")):
                if (number := re.search(r'message-id="[^"]*"', request)) and "hang" not in request:
                    self.write(f"<rpc-reply {space} {number[0]}><data><a>{{{{ 6 * 7 }}}}</a></data></rpc-reply>]]>]]>")
        self.process.exit(0)


def test_netconf_goes_on_after_faults(rack):
    device = rack.add(shell=Netconf, connection="netconf", network_os=None, become=None)
    tasks = """
        - &works {ansible.netcommon.netconf_get: {}, register: got, failed_when: "'6 * 7' not in got.stdout"}
        - {ansible.netcommon.netconf_rpc: {rpc: hang}, vars: {ansible_command_timeout: 2}, ignore_errors: true}
        - *works
        - {ansible.netcommon.netconf_rpc: {rpc: depart}, ignore_errors: true}
        - *works
    """
    output = rack.play(tasks)
    assert ("timeout value is 2" in output, "closed the session" in output, device.logins) == (True, True, 3)
