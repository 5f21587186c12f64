"""`Root`, through which the fact collectors read files and run programs.

Tests point it at a directory with the recorded files of another host, instead of at `/`.
"""

import os


class Root:
    """The file tree that facts are read from. `is_real_host` is false for the recorded files that tests use."""

    def __init__(
        self, prefix: str = "", kernel: object = None, commands: object = None, netlink: object = None
    ) -> None:
        """Use `prefix` as the root directory. The default, "", means the real host.

        The other parameters describe a recorded host:

        - `kernel` is its uname(2) result.
        - `commands` maps command lines to their output, such as {"sysctl -n hw.model": text}.
        - `netlink` creates a stand-in for `Netlink` that holds the host's routing tables.
        """
        self.prefix = prefix.rstrip("/")
        self.is_real_host = not self.prefix
        self.commands = commands or {}
        self.netlink = netlink
        self._kernel = kernel

    def uname(self) -> object:
        """Return the result of `os.uname`, or the recorded one."""
        return self._kernel or os.uname()

    def path(self, path: str) -> str:
        """Return the location of the absolute `path` below this root."""
        return self.prefix + path

    def text(self, path: str, default: object = None) -> object:
        """Return a file's text stripped, or `default` if it cannot be read or is empty."""
        try:
            fd = os.open(self.prefix + path, os.O_RDONLY)  # creating a file object would cost more than the read
        except OSError:
            return default
        pieces = [b""]
        try:
            while len(pieces) == 1 or pieces[-1]:
                pieces.append(os.read(fd, 1 << 16))
                if path.startswith("/sys/"):  # a sysfs attribute is always returned by a single read
                    break
        except OSError:
            return default
        finally:
            os.close(fd)
        return b"".join(pieces).decode("utf-8", "replace").strip() or default

    def lines(self, path: str) -> list:
        """Return the lines of a file, or [] if it cannot be read."""
        return self.text(path, "").splitlines()

    def exists(self, path: str) -> bool:
        """Whether `path` exists."""
        return os.path.exists(self.prefix + path)

    def names(self, path: str) -> list:
        """Return the sorted names in a directory, or [] if it cannot be read."""
        try:
            return sorted(os.listdir(self.prefix + path))
        except OSError:
            return []

    def leads_to(self, path: str) -> str:
        """Return the base name of a link's target, or "" if it is not a link."""
        return os.path.basename(self.link(path))

    def link(self, path: str) -> str:
        """Return a link's target, or "" if it is not a link."""
        try:
            return os.readlink(self.prefix + path)
        except OSError:
            return ""

    def program(self, name: str) -> object:
        """Return the path of a program, or None if it is missing.

        On a recorded host, a program exists if there is recorded output for it.
        """
        if not self.is_real_host:
            return name if any(line.split(" ")[0] == name for line in self.commands) else None
        from pyplay.remote.module_utils import process  # noqa: PLC0415  # few facts need a program

        return process.find(name)

    def run(self, argv: list) -> object:
        """Return a program's output, or None if it is missing, fails, or takes more than ten seconds."""
        if not self.is_real_host:
            return self.commands.get(" ".join(argv))
        program = self.program(argv[0])
        if program is None:
            return None
        from pyplay.remote.module_utils import process  # noqa: PLC0415  # few facts need a program

        try:
            rc, out, _ = process.run([program] + list(argv[1:]), timeout=10)
        except OSError:
            return None
        return out if rc == 0 else None


def assignments(text: str) -> dict:
    """Parse `NAME=value` lines, as in /etc/os-release, and remove the quotes around values."""
    values = {}
    for line in text.splitlines():
        name, equals, value = line.strip().partition("=")
        if equals and not name.startswith("#"):
            value = value.strip()
            if len(value) > 1 and value[0] == value[-1] and value[0] in "\"'":
                value = value[1:-1].replace('\\"', '"').replace("\\$", "$")
            values[name] = value
    return values
