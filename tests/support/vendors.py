"""Recording stand-ins for the devices of many vendors. They accept everything, and have next to no configuration.

They tell reads from writes by rules of their own, so that they can judge pyplay's gate.
"""

from __future__ import annotations

import json
import re
import threading
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import asyncssh
from devices import Shell
from lxml import etree

_READ = re.compile(
    r"(show?|sh|dir|ping6?|terminal|set terminal|set cli|bash timeout 5 cat)\b|enable$|/.* print|/export|$"
)
_VERSION = """\
Cisco IOS XR Software, Version 7.9.1
  NXOS: version 10.2(5)
Hardware
  cisco Nexus9000 C9336C Chassis
Version:          VyOS 1.4.1
  Device name: box"""
_FACTS = {"version": "4.31.2F", "modelName": "box", "hostname": "box", "fqdn": "box", "serialNumber": "7"}
_BASE = "urn:ietf:params:xml:ns:netconf:base:1.0"


def _output(device, line):
    """Record a command, and return its output."""
    device.heard.append(line)
    if not _READ.match(line):
        device.writes.append(line)
    outputs = {
        "show version": _VERSION,
        "show privilege": "Current privilege level is 15",
        "show inventory": 'NAME: "Chassis",  DESCR: "box"\nPID: N9K-C9336C ,  VID: V01 ,  SN: 7',
        "show session-config diffs": "+something",
        "compare": "+something",
    }
    if line == "show | compare":
        return outputs["compare"]
    usual = json.dumps(_FACTS) if line.endswith("json") else outputs.get(line.partition(" |")[0], "")
    return device.answers.get(line, usual)


class CommandLine(Shell):
    """The name of its device chooses the prompt."""

    async def serve(self):
        name, is_configuring = self.switch.name, False
        prompts = {
            "vyos": ("admin@box:~$ ", "[edit]\nadmin@box# "),
            "junos": ("admin@box> ", "[edit]\nadmin@box# "),
            "routeros": ("[admin@box] > ",) * 2,
        }.get(name, ("box#", "box(config)#"))
        with suppress(asyncssh.Error, EOFError, OSError):
            while True:
                line = await self.ask("\n" + prompts[is_configuring])
                self.write(_output(self.switch, line))
                if line.startswith("configure") or line in ("end", "abort", "exit", "exit discard"):
                    is_configuring = line.startswith("configure")
        self.process.exit(0)


class Netconf(Shell):
    """The edits of a locked candidate end with the session. They count as writes unless they are discarded."""

    async def serve(self):
        self.edits, self.is_locked = [], False
        names = ("base:1.0", *(f"capability:{name}:1.0" for name in ("candidate", "validate", "confirmed-commit")))
        offer = "".join(f"<capability>urn:ietf:params:netconf:{name}</capability>" for name in names)
        self.write(
            f'<hello xmlns="{_BASE}"><capabilities>{offer}</capabilities><session-id>1</session-id></hello>]]>]]>'
        )
        with suppress(asyncssh.Error, EOFError, OSError):
            while text := await self.process.stdin.readuntil("]]>]]>"):
                rpc = etree.fromstring(text[:-6].strip().encode())
                if number := rpc.get("message-id"):
                    self.write(
                        f'<rpc-reply xmlns="{_BASE}" message-id="{number}">{self.reply(rpc[0])}</rpc-reply>]]>]]>'
                    )
        self.process.exit(0)

    def reply(self, operation):
        device, name = self.switch, etree.QName(operation).localname
        if name == "command":
            return f"<output>{_output(device, operation.text) or 'nothing'}</output>"
        device.heard.append(name)
        is_candidate = operation.find(".//{*}running") is None
        if name.startswith("get"):
            return self.data(name, operation, self.edits if is_candidate else [])
        if name in ("edit-config", "load-configuration") and self.is_locked and is_candidate:
            self.edits.append(re.sub(r"\W+", " ", "".join(operation.itertext())).strip())
            device.writes.append(name)
        elif name == "discard-changes" and self.is_locked:
            del device.writes[len(device.writes) - len(self.edits) :]
            self.edits = []
        elif name in ("lock", "unlock"):
            self.is_locked = name == "lock"
        elif name not in ("validate", "close-session") and operation.find("{*}check") is None:
            device.writes.append(name)
            if name.startswith("commit"):
                device.config |= {edit: {} for edit in self.edits}
                self.edits = []
        return "<ok/>"

    def data(self, name, operation, edits):
        new = [edit for edit in edits if edit not in self.switch.config]
        if operation.get("compare"):
            diff = "".join(f"+ {edit}\n" for edit in new)
            return f"<configuration-information><configuration-output>\n{diff}</configuration-output></configuration-information>"
        if name == "get-configuration":
            tag = {"set": "configuration-set", "text": "configuration-text"}.get(
                operation.get("format"), "configuration"
            )
            return f"<{tag}>\n</{tag}>"
        if name == "get-software-information":
            return "<software-information><junos-version>23.2</junos-version></software-information>"
        return f"<data>{''.join(f'<line>{line}</line>' for line in [*self.switch.config, *new])}</data>"


class _Api(BaseHTTPRequestHandler):
    def do_GET(self):
        device, text = self.server.device, self.rfile.read(int(self.headers["Content-Length"] or 0))
        body = {}
        with suppress(ValueError):
            body = json.loads(text)
        is_read, status, answer = self.reply(device, body)
        device.heard.append(request := f"{self.command} {self.path} {text.decode(errors='replace')}".strip())
        if not is_read and not re.search(r"(?i)(log(in|out)(\.json)?|api/v2/authentication)$", self.path):
            device.writes.append(request)
        data = json.dumps(device.answers.get(self.path, answer)).encode()
        self.send_response(status)
        self.send_header("Set-Cookie", "session=stand-in")
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    do_POST = do_PUT = do_PATCH = do_DELETE = do_GET  # noqa: N815

    def reply(self, device, body):
        """Return whether the request only reads, the status, and the answer."""
        if self.path == "/command-api":
            lines = [each["cmd"] if isinstance(each, dict) else each for each in body["params"]["cmds"]]
            outputs = [{"output": _output(device, line)} for line in lines]
            return True, 200, {"result": outputs if body["params"]["format"] == "text" else [_FACTS] * len(lines)}
        if self.path == "/ins":
            texts = [_output(device, line) for line in body["ins_api"]["input"].split(" ;")]
            bodies = [_FACTS] * len(texts) if body["ins_api"]["type"] == "cli_show" else texts
            return True, 200, {"ins_api": {"outputs": {"output": [{"code": "200", "body": each} for each in bodies]}}}
        if "jsonrpc" in self.path:
            return self.json_rpc(body["method"], body["params"])
        if self.path.startswith("/web_api/"):
            is_read = self.path.rpartition("/")[2].startswith(("show-", "equals", "where-used", "keepalive"))
            is_missing = self.path.endswith("/equals")
            return (
                is_read,
                404 if is_missing else 200,
                {"sid": "stand-in", "uid": "7", "code": "generic_err_object_not_found"},
            )
        answer = {
            "fortios": {"status": "success", "http_status": 200, "http_method": self.command, "version": "v7.6.0",
                        "results": [], "status_message": "LOGIN_SUCCESS", "session_key": "stand-in"},
            "aci": {"imdata": [], "totalCount": "0"},
            "mso": {"token": "stand-in", "schemas": [], "tenants": [], "sites": [], "users": []},
        }.get(device.name, {})  # fmt: skip
        return self.command == "GET", 201 if self.path.endswith("auth/login") else 200, answer

    def json_rpc(self, method, params):
        if self.path.endswith(".php"):
            result = {"apiinfo.version": "7.0.0", "user.login": "stand-in"}.get(method, [])
            return method.endswith((".get", "version", "login", "logout", "export", "compare")), 200, {"result": result}
        url = params[0]["url"]
        data = {"Major": 7, "Minor": 6, "Patch": 2, "workspace-mode": "disabled", "adom-status": "enable"}
        result = {"status": {"code": 0, "message": "OK"}, "url": url, "data": data}
        is_read = method == "get" or url.strip("/") in ("sys/login/user", "sys/logout")
        return is_read, 200, {"result": [result], "session": "stand-in"}

    def log_message(self, *_):
        pass


@contextmanager
def vendor_device(rack, connection, network_os):
    """Add a device to `rack`, and yield it. Its name is the last part of `network_os`."""
    name = network_os.rpartition(".")[2]
    with ThreadingHTTPServer(("127.0.0.1", 0), _Api) as server:
        http = {"httpapi_port": server.server_port, "httpapi_use_proxy": False, "httpapi_use_ssl": False}
        server.device = rack.add(
            name,
            shell=Netconf if connection == "netconf" else CommandLine,
            connection=f"ansible.netcommon.{connection}",
            network_os=network_os,
            become=None,
            **{**http, "port": server.server_port} if connection == "httpapi" else {},
        )
        threading.Thread(target=server.serve_forever, args=(0.02,)).start()
        try:
            yield server.device
        finally:
            server.shutdown()
