"""`netconf`: an ncclient session over a `Link`, without a thread of its own. Source: RFC 6242."""

# pyright: basic

# pyright: basic

import re
from copy import deepcopy
from typing import Any

from lxml import etree  # pyright: ignore[reportAttributeAccessIssue]
from ncclient import manager
from ncclient.capabilities import Capabilities
from ncclient.transport.session import HelloHandler, Session
from ncclient.xml_ import BASE_NS_1_0, parse_root, to_ele

from pyplay.plugins.network.commands import command_request
from pyplay.plugins.network.gate import Effect, Gate, Request
from pyplay.transport.connection.base import SUBSYSTEM
lazy from pyplay.plugins.network.link import Link

_PAUSE_AFTER_HELLO = 0.1  # seconds; netconfd overlooks a request that it reads together with the hello
_NETCONFD = ("http://netconfcentral.org/", "http://yuma123.org/")  # the namespaces of its own modules
_JUNOS_COMMAND = ("xml-mode", "netconf", "need-trailer")
_CANDIDATE = "<target><candidate/></target>"
_ERROR = re.compile(r"error-severity>\s*error")
_CHUNKED = "urn:ietf:params:netconf:base:1.1"
_END = b"]]>]]>"
_CHUNK_HEAD = re.compile(rb"\s*#(#|[1-9]\d{0,9})\n")
_MAX_HEAD = 64
_READS = ("get", "validate", "ping", "traceroute", "file-list", "file-show")
_LOCKS = ("lock", "lock-configuration", "partial-lock")
_UNLOCKS = ("unlock", "unlock-configuration", "partial-unlock")
_COMMITS = ("commit", "commit-configuration")


def connect(link: Link, gate: Gate, *, device_params: Any, timeout: int, **_: Any) -> Any:
    """Stand in for `ncclient.manager.connect`."""
    handler = manager.make_device_handler(device_params)
    programs: list[tuple[str, ...]] = [(SUBSYSTEM, name) for name in handler.get_ssh_subsystem_names()]
    if device_params.get("name") == "junos":  # without `system services netconf`, it has no subsystem
        programs.append(_JUNOS_COMMAND)
    link.open(*programs)
    return manager.Manager(_Session(link, gate, handler), handler, timeout=timeout)


class _Session(Session):
    """Reads the reply to each request as soon as it is sent."""

    def __init__(self, link: Link, gate: Gate, handler: Any) -> None:
        super().__init__(Capabilities(handler.get_capabilities()))
        self._link, self._device_handler, self._unread, self._is_chunked = link, handler, bytearray(), False
        self._gate = gate
        self._write(HelloHandler.build(self.client_capabilities, handler))
        hello = self._read()
        try:
            self._id, self._server_capabilities = HelloHandler.parse(hello[max(0, hello.find("<")) :])
        except SyntaxError:
            link.fail("the device's greeting is not NETCONF; check ansible_port")
        self._is_chunked = _CHUNKED in self._server_capabilities and _CHUNKED in self.client_capabilities
        if any(name.startswith(_NETCONFD) for name in self._server_capabilities):
            self._unread += link.poll(_PAUSE_AFTER_HELLO)
        self._connected = link.is_established = True

    def send(self, message: str) -> None:
        rpc: Any = to_ele(message, huge_tree=True)
        operations = list(rpc.iterchildren("*"))
        requests = list(map(rpc_request, operations))
        if self._gate.admits(requests):
            reply = self._exchange(message)
            if not _ERROR.search(reply):
                for operation in operations:
                    track(operation, self._gate.uncommitted)
        else:
            content = "<ok/>" if rpc.find("{*}command") is None else "<output>assumed</output>"
            success = f'<rpc-reply xmlns="{BASE_NS_1_0}" message-id="{rpc.get("message-id")}">{content}</rpc-reply>'
            reply = self._exchange(message) if self._may_try(requests) else success
            for operation in operations:
                track(operation, self._gate.dry_run.uncommitted)
        self._dispatch_message(reply)

    def _may_try(self, requests: list[Request]) -> bool:
        """Whether a dry run can try `requests` in the candidate, since only the device knows what an edit changes.

        A candidate that holds uncommitted edits cannot be locked (RFC 6241, 7.5), and nobody else can commit a locked
        one. So the trial discards only its own edits, and they never take effect.
        """
        dry_run = self._gate.dry_run
        if any(request.effect is not Effect.STAGE for request in requests):
            return False
        if dry_run.has_tried or dry_run.doubt:
            return dry_run.has_tried
        if self._gate.uncommitted or not self._succeeds(f"<lock>{_CANDIDATE}</lock>"):
            dry_run.doubt = "the candidate cannot be locked, so it may hold uncommitted edits"
            return False
        dry_run.has_tried = True
        dry_run.cleanup.callback(self._end_trial)
        return True

    def _end_trial(self) -> None:
        if not (self._succeeds("<discard-changes/>") and self._succeeds(f"<unlock>{_CANDIDATE}</unlock>")):
            self._link.fail("the candidate could not be restored")  # the end of the session does it (8.3.5.2)

    def _succeeds(self, operation: str) -> bool:
        return "rpc-error" not in self._exchange(f'<rpc xmlns="{BASE_NS_1_0}" message-id="trial">{operation}</rpc>')

    def _exchange(self, message: str) -> str:
        self._write(message)
        while True:
            reply = self._read()
            try:
                tag = parse_root(reply)[0]  # pyright: ignore[reportOptionalSubscript]
            except SyntaxError:  # the device's handler may be able to mend it
                tag = "rpc-reply"
            if tag.endswith("rpc-reply"):
                return reply

    def close(self) -> None:
        self._connected = False
        self._link.close()

    def _write(self, message: str) -> None:
        data = message.encode()
        self._link.write(b"\n#%d\n%s\n##\n" % (len(data), data) if self._is_chunked else data + _END)

    def _read(self) -> str:
        return (self._read_chunks() if self._is_chunked else self._read_delimited()).decode("utf-8", "replace").strip()

    def _read_delimited(self) -> bytes:
        searched = 0
        while (end := self._unread.find(_END, searched)) < 0:
            searched = max(0, len(self._unread) - len(_END))
            self._unread += self._link.read()
        return self._take(end + len(_END))[:end]

    def _read_chunks(self) -> bytes:
        chunks: list[bytes] = []
        while True:
            while not (head := _CHUNK_HEAD.match(bytes(self._unread[:_MAX_HEAD]))):
                if len(self._unread) >= _MAX_HEAD:
                    self._link.fail("the device's reply is not framed as NETCONF 1.1 demands")
                self._unread += self._link.read()
            self._take(head.end())
            if head[1] == b"#":
                return b"".join(chunks)
            chunks.append(self._take(int(head[1])))

    def _take(self, size: int) -> bytes:
        while len(self._unread) < size:
            self._unread += self._link.read()
        data = bytes(self._unread[:size])
        del self._unread[:size]
        return data


def rpc_request(operation: Any) -> Request:
    """Describe `operation`, which is a child of `<rpc>`.

    Sources: RFC 6241, and the operations of ncclient's Junos handler.
    """
    name, target = _name(operation), _target(operation)
    if name == "command" and not len(operation):
        return command_request(operation.text or "")
    head = f"{name} of the {target} configuration" if target else name
    attributes = [f"{key}={value}" for key, value in sorted(operation.items())]
    parts = [_as_text(child) for child in operation.iterchildren("*") if not (target and _name(child) == "target")]
    lines = [" ".join([head, *attributes]), (operation.text or "").strip(), *parts]
    return Request(_effect(operation), "\n".join(filter(None, lines)))


def track(operation: Any, uncommitted: set[str]) -> None:
    """Update what the session holds, now that the device has accepted `operation`."""
    name, target, effect = _name(operation), _target(operation), _effect(operation)
    lock = f"lock of {target or 'candidate'}"
    if name in (*_LOCKS, "open-configuration"):
        uncommitted.add(lock)
    elif name in (*_UNLOCKS, "close-configuration"):
        uncommitted.discard(lock)
        if target in ("", "candidate") and "loaded edits" in uncommitted:  # Junos drops them with the lock
            uncommitted.remove("loaded edits")
    elif effect is Effect.STAGE or target == "candidate":
        uncommitted.add("edits" if target else "loaded edits")
    elif effect in (Effect.COMMIT, Effect.DISCARD):
        uncommitted -= {"edits", "loaded edits"}
    if effect is Effect.COMMIT or name == "cancel-commit":
        needs_confirmation = operation.find("{*}confirmed") is not None
        (uncommitted.add if needs_confirmation else uncommitted.discard)("unconfirmed commit")


def _effect(operation: Any) -> Effect:
    name = _name(operation)
    only_checks = name == "commit-configuration" and operation.find("{*}check") is not None
    if name in _READS or name.startswith("get-") or only_checks:
        return Effect.READ
    if name in _COMMITS:
        return Effect.COMMIT
    if name == "load-configuration" or (name == "edit-config" and _target(operation) == "candidate"):
        return Effect.STAGE
    if name in (*_LOCKS, *_UNLOCKS):
        return Effect.MODE
    return Effect.DISCARD if name == "discard-changes" else Effect.WRITE


def _name(element: Any) -> str:
    return element.tag.rpartition("}")[2]


def _target(operation: Any) -> str:
    """Return the datastore that `operation` acts on, or "" if it names none or a URL."""
    names = [_name(element) for element in operation.findall("{*}target/*")]
    return names[0] if len(names) == 1 and names != ["url"] else ""


def _as_text(element: Any) -> str:
    if not len(element) and not element.attrib:
        text = (element.text or "").strip()
        return text if "\n" in text else f"{_name(element)} {text}".strip()
    element = deepcopy(element)
    etree.indent(element)
    return etree.tostring(element, encoding="unicode", with_tail=False)
