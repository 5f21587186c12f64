"""Read ufw's rules around a call of the module `ufw`, whose result does not say whether a rule is new.

ufw stores each rule as a line `### tuple ### ACTION PROTOCOL PORT DESTINATION PORT SOURCE [APPS] DIRECTION [comment=]`.
With `--dry-run`, it prints the files that it would write.
"""

import os
import re

from pyplay.remote.module_utils import files

_DIRECTORIES = ("/etc/ufw", "/lib/ufw", "/var/lib/ufw")
_RULE = re.compile(r"^### tuple ### (.+?)(?: comment=\w*)?$", re.MULTILINE)


class Rules:
    """The rules before the call, and those that `ufw reset` has backed up: playbooks reset, and add all rules again."""

    def __init__(self) -> None:
        self._current, self._known = _stored(r"user6?\.rules"), _stored(r"user6?\.rules.*")

    def has_gained(self, result: dict, check: bool) -> bool:
        """Whether the call adds a rule. It does not if it gives a rule another action, comment or address family."""
        after = _dry_run(result) if check else _stored(r"user6?\.rules")
        return bool(_matches(after) - _matches(self._known))

    def ends_login(self, result: dict) -> bool:
        """Whether the checked call deletes the last rule of an enabled firewall that admits this SSH connection."""
        connection = _ssh_connection()
        if len(connection) != 4 or not re.search(r"(?m)^ENABLED=.?yes", _stored(r"ufw\.conf")):
            return False
        client, port, after = connection[0].partition("%")[0], int(connection[3]), _dry_run(result)
        is_of_family = (":ufw6-user-input" if ":" in client else ":ufw-user-input") in after
        return is_of_family and _admits(self._current, client, port) and not _admits(after, client, port)


def _read(path: str) -> str:
    try:
        return files.read_bytes(path).decode("utf-8", "replace")
    except OSError:
        return ""


def _stored(pattern: str) -> str:
    """Return the text of ufw's files whose names match `pattern`."""
    readable = [directory for directory in _DIRECTORIES if os.access(directory, os.R_OK)]
    paths = [os.path.join(top, name) for top in readable for name in os.listdir(top) if re.fullmatch(pattern, name)]
    return "\n".join(map(_read, paths))


def _dry_run(result: dict) -> str:
    """Repeat the dry run of the module's check mode, and return its output."""
    import shlex  # noqa: PLC0415  # few tasks manage ufw
    import subprocess  # noqa: PLC0415

    commands = [shlex.split(command) for command in result.get("commands", ()) if command.split()[1:2] == ["--dry-run"]]
    output = subprocess.run(commands[-1], stdout=subprocess.PIPE, check=False).stdout if commands else b""
    return output.decode("utf-8", "replace")


def _matches(text: str) -> set:
    """Return what the rules in `text` match, without their actions, and with one spelling for any address."""
    return {re.sub(r"^(route:)?\w+", r"\1", rule).replace(" ::/0", " 0.0.0.0/0") for rule in _RULE.findall(text)}


def _admits(text: str, client: str, port: int) -> bool:
    import ipaddress  # noqa: PLC0415  # slow to import

    for action, protocol, ports, _, _, source, *_, direction in map(str.split, _RULE.findall(text)):
        if action.startswith(("allow", "limit")) and protocol in ("tcp", "any") and direction.startswith("in"):
            ranges = [list(map(int, each.split(":"))) for each in ports.replace("any", "1:65535").split(",")]
            is_from_client = ipaddress.ip_address(client) in ipaddress.ip_network(source, strict=False)
            if is_from_client and any(each[0] <= port <= each[-1] for each in ranges):
                return True
    return False


def _ssh_connection() -> list:
    """Return the words of SSH_CONNECTION. sudo drops that variable, so the parent processes are searched, too."""
    pid = "self"
    while pid != "0":
        found = re.search(r"(?:^|\0)SSH_CONNECTION=([^\0]*)", _read("/proc/%s/environ" % pid))
        if found:
            return found.group(1).split()
        parent = re.search(r"(?m)^PPid:\s*(\d+)", _read("/proc/%s/status" % pid))
        pid = parent.group(1) if parent else "0"
    return []
