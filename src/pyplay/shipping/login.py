"""Tell a Runner which shell has read start-up files on the way to it, so that `remote.login` can watch them."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, TypedDict

if TYPE_CHECKING:
    from pyplay.connection.base import BecomeOptions

# `sudo -i`, `sudo -Hi`, `su -`, `su -l`, `bash --login`
_LOGIN_FLAG = r"(?:^|\s)(?:-|--login|-[A-Za-z]{0,4}[il][A-Za-z]{0,4})(?!\S)"


class LoginDescription(TypedDict):
    """How a Runner was started."""

    become: bool
    shell: str | None  # "" for the shell of the Runner's user; None if no shell of that user has read start-up files
    profile: bool  # whether that shell was a login shell


def describe_login(become: BecomeOptions | None, shell: str, *, over_ssh: bool) -> LoginDescription:
    """Describe the start of a Runner. `shell` is the setting `executable`, such as `/bin/bash -l`."""
    if re.search(_LOGIN_FLAG, shell):
        return LoginDescription(become=become is not None, shell=shell.split(maxsplit=1)[0], profile=True)
    if become is None:
        return LoginDescription(become=False, shell="" if over_ssh else None, profile=False)
    is_login = re.search(_LOGIN_FLAG, f"{become.exe or ''} {become.flags or ''}") is not None
    return LoginDescription(become=True, shell="" if is_login or become.method == "su" else None, profile=is_login)
