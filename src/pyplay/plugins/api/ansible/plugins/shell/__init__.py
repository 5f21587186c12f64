"""Command lines for a POSIX shell, the only kind that plugins can use here."""

import posixpath
import re
import secrets
import shlex
from typing import Any
lazy from collections.abc import Callable, Iterable

from pyplay.plugins.api.ansible.plugins import AnsiblePlugin


class ShellBase(AnsiblePlugin):
    """The object that plugins see as `connection._shell`."""

    SHELL_FAMILY = "sh"
    COMPATIBLE_SHELLS = frozenset({"sh", "bash", "dash", "ksh", "zsh"})
    ECHO = "echo"
    COMMAND_SEP = ";"
    _SHELL_AND = "&&"
    _SHELL_OR = "||"
    _SHELL_REDIRECT_ALLNULL = "> /dev/null 2>&1"
    pyplay_tmpdir: Callable[[], str] | str | None = None  # `tmpdir`, or the function that makes it

    def __init__(self, executable: str = "/bin/sh") -> None:
        self.executable = executable

    @property
    def tmpdir(self) -> str | None:
        """The temporary directory on the host. Most plugins that ask for one never use it, so it is made late."""
        if callable(self.pyplay_tmpdir):
            self.pyplay_tmpdir = self.pyplay_tmpdir()
        return self.pyplay_tmpdir

    @tmpdir.setter
    def tmpdir(self, path: str | None) -> None:
        self.pyplay_tmpdir = path

    def quote(self, cmd: str) -> str:
        """Quote `cmd` as a single shell word."""
        return shlex.quote(cmd)

    def join(self, cmd_parts: Iterable[str]) -> str:
        """Quote the words in `cmd_parts`, and join them into a command line."""
        return shlex.join(cmd_parts)

    def join_path(self, *args: str) -> str:
        """Return the parts as one path."""
        return posixpath.join(*args)

    def path_has_trailing_slash(self, path: str) -> bool:
        """Whether a path ends with a slash."""
        return path.endswith("/")

    def get_remote_filename(self, pathname: str) -> str:
        """Return the name that a local file gets on the host."""
        return posixpath.basename(pathname.strip())

    def env_prefix(self, **kwargs: Any) -> str:
        """Return the assignments that give a command this environment, without names that a shell would run."""
        return " ".join(f"{name}={self.quote(str(value))}" for name, value in kwargs.items() if name.isidentifier())

    def append_command(self, cmd: str, cmd_to_append: str) -> str:
        """Return a line that runs the second command if the first succeeds."""
        return f"{cmd} && {cmd_to_append}"

    def exists(self, path: str) -> str:
        """Return a command that succeeds if `path` exists."""
        return self.join(["test", "-e", path])

    def remove(self, path: str, recurse: bool = False) -> str:
        """Return a command that removes `path`."""
        return self.join(["rm", "-rf" if recurse else "-f", "--", path])

    def chmod(self, paths: Iterable[str], mode: str) -> str:
        """Return a command that sets the mode of `paths`."""
        return self.join(["chmod", mode, *paths])

    def chown(self, paths: Iterable[str], user: str) -> str:
        """Return a command that makes `user` the owner of `paths`."""
        return self.join(["chown", user, *paths])

    def chgrp(self, paths: Iterable[str], group: str) -> str:
        """Return a command that sets the group of `paths`."""
        return self.join(["chgrp", group, *paths])

    def set_user_facl(self, paths: Iterable[str], user: str, mode: str) -> str:
        """Return a command that grants `user` the permissions `mode` on `paths`."""
        return self.join(["setfacl", "-m", f"u:{user}:{mode}", *paths])

    def expand_user(self, user_home_path: str, username: str = "") -> str:
        """Return a command that prints a home directory, given as `~` or `~name`."""
        path = user_home_path + username if user_home_path == "~" else user_home_path
        return f"echo {path if re.fullmatch(r'~[A-Za-z0-9_.-]*', path) else self.quote(path)}"

    @staticmethod
    def _generate_temp_dir_name() -> str:
        return f"ansible-tmp-{secrets.token_hex(12)}"

    def pwd(self) -> str:
        """Return a command that prints the current directory."""
        return "pwd"
