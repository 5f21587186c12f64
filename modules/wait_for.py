"""Wait until a port is open, closed or drained, or until a file exists or contains a pattern."""

import mmap
import os
import re
import select
import socket
import time

from pyplay.remote.module_utils import files

TRAITS = {"makes": (), "waits": True}
OPTIONS = {
    "options": {
        "host": {"type": "str", "default": "127.0.0.1", "doc": "The name or address to connect to."},
        "port": {"type": "int", "doc": "The TCP port to watch."},
        "path": {"type": "path", "blank_unset": True, "doc": "The file to watch."},
        "state": {
            "type": "str",
            "default": "started",
            "choices": ["absent", "drained", "present", "started", "stopped"],
            "doc": "started/present: open or existing; stopped/absent: closed or missing; drained: no connections.",
        },
        "search_regex": {
            "type": "str",
            "doc": "Regular expression to wait for in the file, or in the data that the port sends.",
        },
        "timeout": {
            "type": "int",
            "default": 300,
            "doc": "Maximum seconds to wait. Without `port` and `path`, the task sleeps this long.",
        },
        "connect_timeout": {"type": "int", "default": 5, "doc": "Timeout for each connection attempt, in seconds."},
        "delay": {"type": "int", "default": 0, "doc": "Seconds before the first check."},
        "sleep": {"type": "int", "default": 1, "doc": "Seconds between checks."},
        "active_connection_states": {
            "type": "list",
            "elements": "str",
            "default": ["ESTABLISHED", "FIN_WAIT1", "FIN_WAIT2", "SYN_RECV", "SYN_SENT", "TIME_WAIT"],
            "doc": "TCP states that count as active for state=drained.",
        },
        "exclude_hosts": {"type": "list", "elements": "str", "doc": "Peers to ignore for state=drained."},
        "msg": {"type": "str", "doc": "The failure message after a timeout."},
    },
    "mutually_exclusive": [["port", "path"]],
    "check_mode": "none",
    "diff": False,
    "platforms": "posix",
    "returns": {
        "elapsed": "Seconds spent waiting.",
        "match_groups": "The groups that `search_regex` matched.",
        "match_groupdict": "The named groups that `search_regex` matched.",
    },
}

# The state numbers in /proc/net/tcp. Source: Linux's include/net/tcp_states.h.
_TCP_STATES = {
    "ESTABLISHED": "01",
    "SYN_SENT": "02",
    "SYN_RECV": "03",
    "FIN_WAIT1": "04",
    "FIN_WAIT2": "05",
    "TIME_WAIT": "06",
}

# The line that a call of this module leaves in the system log. It holds the pattern.
_OWN_ENTRY = re.compile(b"Invoked with .*search_regex=")


def search_file(pattern, content):
    """Return the first match of `pattern` that does not start in a log entry of this module, or None."""
    match = pattern.search(content)
    while match:
        start = content.rfind(b"\n", 0, match.start()) + 1
        end = content.find(b"\n", match.start()) + 1 or len(content)
        if not _OWN_ENTRY.search(content[start:end]):
            return match
        match = pattern.search(content, end)
    return None


class Wait:
    """The state of one module call: its deadline, the conditions that it can poll, and the last pattern match."""

    def __init__(self, module):
        """Start the clock and compile the pattern."""
        self.module = module
        self.args = module.args
        self.start_time = time.monotonic()
        self.deadline = self.start_time + self.args["timeout"]
        self.match = None
        pattern = self.args["search_regex"]
        try:
            self.pattern = re.compile(pattern.encode("utf-8"), re.MULTILINE) if pattern is not None else None
        except re.error as error:
            module.fail("Invalid regular expression in search_regex: %s" % error)

    def elapsed(self):
        """Return the whole seconds since the start."""
        return int(time.monotonic() - self.start_time)

    def seconds_left(self):
        """Return the seconds that are left."""
        return self.deadline - time.monotonic()

    def until(self, test, description):
        """Poll until `test()` is true. On timeout, fail with a message that includes `description`."""
        while not test():
            if self.seconds_left() <= 0:
                self.module.fail(
                    self.args["msg"] or "Timeout when waiting for %s" % description, elapsed=self.elapsed()
                )
            time.sleep(max(0, min(self.args["sleep"], self.seconds_left())))

    def connect(self):
        """Open a connection to the port; returns the socket, or None if it is refused or does not answer."""
        timeout = max(0.1, min(self.args["connect_timeout"], self.seconds_left() or 0.1))
        try:
            return socket.create_connection((self.args["host"], self.args["port"]), timeout)
        except OSError:
            return None

    def is_port_open(self):
        """Whether the port accepts a connection and, if there is a pattern, sends matching data."""
        connection = self.connect()
        if connection is None:
            return False
        with connection:
            if self.pattern is None:
                try:
                    connection.shutdown(socket.SHUT_RDWR)
                except OSError:
                    pass
                return True
            return self.receives_pattern(connection)

    def receives_pattern(self, connection):
        """Read until the pattern matches, the connection closes or time is up. Return whether the pattern matched."""
        data = b""
        while self.seconds_left() > 0:
            ready, _, _ = select.select(
                [connection], [], [], max(0.0, min(self.args["connect_timeout"], self.seconds_left()))
            )
            if not ready:
                continue
            try:
                piece = connection.recv(4096)
            except OSError:
                return False
            if not piece:
                return False
            data += piece
            self.match = self.pattern.search(data)
            if self.match:
                return True
        return False

    def is_port_closed(self):
        """Whether connecting to the port fails."""
        connection = self.connect()
        if connection is not None:
            connection.close()
        return connection is None

    def is_file_present(self):
        """Whether the file exists and, if there is a pattern, contains it."""
        path = self.args["path"]
        if self.pattern is None:
            return os.path.exists(path)
        try:
            with files.open_to_read(path) as stream:
                try:
                    with mmap.mmap(stream.fileno(), 0, access=mmap.ACCESS_READ) as view:
                        # A match is unusable once the map is closed, so search again in a copy of the matched bytes.
                        match = search_file(self.pattern, view)
                        self.match = self.pattern.search(bytes(view[match.start() : match.end()])) if match else None
                        if match and not self.match:  # the pattern uses lookaround
                            self.match = search_file(self.pattern, bytes(view))
                except (ValueError, OSError):  # an empty file, or one in /proc, cannot be mapped
                    self.match = search_file(self.pattern, stream.read())
        except OSError:
            return False
        return self.match is not None

    def is_file_absent(self):
        """Whether the file is gone or no longer contains the pattern."""
        return not self.is_file_present() if self.pattern is not None else not os.path.exists(self.args["path"])

    def is_drained(self):
        """Whether no connection to the port is left."""
        return count_connections(self.args) == 0

    def groups(self):
        """Return the groups of the match, numbered and named."""
        if self.match is None:
            return [], {}
        numbered = [_text(group) for group in self.match.groups()]
        return numbered, {name: _text(group) for name, group in self.match.groupdict().items()}


def _text(group):
    return None if group is None else group.decode("utf-8", "backslashreplace")


def _parse_address(text):
    """Return the bytes of an address from /proc/net/tcp, which prints little-endian 32-bit words in hex.

    An IPv4-mapped IPv6 address is returned as the IPv4 address.
    """
    data = b"".join(bytes(reversed(bytes.fromhex(text[at : at + 8]))) for at in range(0, len(text), 8))
    if len(data) == 16 and data[:12] == b"\0" * 10 + b"\xff\xff":
        data = data[12:]
    return data


def _resolve(names):
    """Return the IP addresses of the hosts `names`, as bytes. Names that cannot be resolved are skipped."""
    addresses = set()
    for name in names:
        try:
            rows = socket.getaddrinfo(name, None)
        except OSError:
            continue
        for family, _, _, _, address in rows:
            addresses.add(socket.inet_pton(family, address[0].partition("%")[0]))
    return addresses


def count_connections(args):
    """Return the number of connections to the port in an active state, ignoring excluded peers."""
    states = {_TCP_STATES[name] for name in args["active_connection_states"] if name in _TCP_STATES}
    excluded = _resolve(args["exclude_hosts"] or ())
    is_any_address = args["host"] in ("0.0.0.0", "::", "")
    local_addresses = _resolve([args["host"]])
    count = 0
    for path in ("/proc/net/tcp", "/proc/net/tcp6"):
        try:
            with open(path) as stream:
                rows = stream.read().splitlines()[1:]
        except OSError:
            continue
        for row in rows:
            words = row.split()
            local, remote, state = words[1], words[2], words[3]
            address, _, port = local.partition(":")
            if (
                state not in states
                or int(port, 16) != args["port"]
                or _parse_address(remote.partition(":")[0]) in excluded
            ):
                continue
            if is_any_address or _parse_address(address) in local_addresses or not any(_parse_address(address)):
                count += 1
    return count


def run(module):
    """Wait until the condition holds, or fail after `timeout` seconds."""
    args = module.args
    wait = Wait(module)
    state = args["state"]
    if args["path"] and state in ("stopped", "drained"):
        module.fail("state=%s applies only to ports, not to files" % state)
    if args["port"] is None and state == "drained":
        module.fail("state=drained needs a port")
    unknown = [name for name in args["active_connection_states"] if name not in _TCP_STATES]
    if args["exclude_hosts"] is not None and state != "drained":
        module.fail("exclude_hosts needs state=drained")
    if unknown:
        state_names = ", ".join(sorted(_TCP_STATES))
        module.fail("unknown active_connection_state (%s); choose from: %s" % (unknown[0], state_names), elapsed=0)
    if args["delay"]:
        time.sleep(args["delay"])
    where = args["path"] or "%s:%s" % (args["host"], args["port"])
    wanted = "file %s" % where if args["path"] else where
    if args["search_regex"]:
        wanted = "search string %s in %s" % (args["search_regex"], where)
    if args["port"] is None and args["path"] is None:
        time.sleep(args["timeout"])  # with nothing to poll, this is in addition to `delay`
    elif state in ("absent", "stopped"):
        test = wait.is_file_absent if args["path"] else wait.is_port_closed
        wait.until(test, "%s to %s" % (where, "be absent" if args["path"] else "stop"))
    elif state == "drained":
        wait.until(wait.is_drained, "%s to drain" % where)
    else:
        test = wait.is_file_present if args["path"] else wait.is_port_open
        wait.until(test, wanted)
    numbered, named = wait.groups()
    result = {"state": state, "port": args["port"], "search_regex": args["search_regex"], "path": args["path"]}
    result.update(match_groups=numbered, match_groupdict=named, elapsed=wait.elapsed())
    if args["path"]:
        result.update(
            {key: value for key, value in files.describe(args["path"]).items() if key != "state" or value != "absent"}
        )
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
