"""Tell a Runner which shell has read start-up files on the way to it, and which calls can see their work."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import NotRequired, TypedDict

lazy from pyplay.transport.connection.base import BecomeOptions

# `sudo -i`, `sudo -Hi`, `su -`, `su -l`, `bash --login`
_LOGIN_FLAG = r"(?:^|\s)(?:-|--login|-[A-Za-z]{0,4}[il][A-Za-z]{0,4})(?!\S)"
# For built-in modules, the options that involve no variable, umask, time zone or working directory.
_BLIND_OPTIONS = {
    "blockinfile": {"block", "state", "marker", "marker_begin", "marker_end", "insertafter", "insertbefore"},
    "copy": {"content", "checksum", "force", "follow", "_name", "_size", "_source", "_diff_limit"},
    "file": {"state", "force", "follow", "recurse"},
    "lineinfile": {"line", "state", "regexp", "search_string", "backrefs", "insertafter", "insertbefore", "firstmatch"},
    "replace": {"regexp", "replace", "after", "before"},
    "slurp": set[str](),
}
_MAY_CREATE = ("copy", "file")  # without a `mode`, the umask decides
_PLAIN_PATH = r"/[^$]*[^$/]"  # with a final slash, `copy` creates directories


class LoginDescription(TypedDict):
    """How a Runner was started."""

    become: bool
    shell: str | None  # "" for the shell of the Runner's user; None if no shell of that user has read start-up files
    profile: bool  # whether that shell was a login shell
    launcher: NotRequired[tuple[str, str] | None]  # see `interpreter.describe_launcher`


def describe_login(become: BecomeOptions | None, shell: str, *, over_ssh: bool) -> LoginDescription:
    """Describe the start of a Runner. `shell` is the setting `executable`, such as `/bin/bash -l`."""
    if re.search(_LOGIN_FLAG, shell):
        return LoginDescription(become=become is not None, shell=shell.split(maxsplit=1)[0], profile=True)
    if become is None:
        return LoginDescription(become=False, shell="" if over_ssh else None, profile=False)
    is_login = re.search(_LOGIN_FLAG, f"{become.exe or ''} {become.flags or ''}") is not None
    return LoginDescription(become=True, shell="" if is_login or become.method == "su" else None, profile=is_login)


def is_blind_to_shell(module: str, args: Mapping[str, object]) -> bool:
    """Whether a call of a built-in module does the same whatever the shell's start-up files have set."""
    if module not in _BLIND_OPTIONS or (module in _MAY_CREATE and "mode" not in args):
        return False
    return all(name in _BLIND_OPTIONS[module] or _is_blind_option(name, value) for name, value in args.items())


def _is_blind_option(name: str, value: object) -> bool:
    if name in ("path", "dest", "src"):
        return re.fullmatch(_PLAIN_PATH, str(value)) is not None
    if name == "mode":
        return str(value).isdigit()
    return name in ("owner", "group") or name.startswith("_ansible_")
