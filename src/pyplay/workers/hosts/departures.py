"""Which Runners end before a call that they would be in the way of.

A Runner lives from task to task as the user that it runs as: the user cannot be removed, renumbered or moved as long as
it does, and no file system be unmounted that it stands in. With Ansible nothing of a task is left when the next begins.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

from pyplay.playbook.action_table import traits_of

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping


_ABOUT_USERS = re.compile(r"\b(userdel|deluser|usermod|killall|pkill|loginctl|pw)\b")
_ABOUT_MOUNTS = re.compile(r"\b(umount|fuser)\b")
_WORD = re.compile(r"[\w.-]+")
_UNMOUNTING = frozenset(("absent", "absent_from_fstab", "ephemeral", "remounted", "unmounted"))


def departing(module: str, args: Mapping[str, Any]) -> Callable[[str], bool] | None:
    """Return what tells whether Runners as a user are in the way of a call; None if none are."""
    if module == "user":
        return {str(args.get("name") or args.get("user"))}.__contains__
    if module == "mount" and args.get("state") in _UNMOUNTING:
        return _everybody
    if traits_of(module).text == "command":
        return _by_command(f"{args.get('_raw_params') or ''} {args.get('cmd') or ''} {args.get('argv') or ''}")
    return None


def _by_command(line: str) -> Callable[[str], bool] | None:
    """Return the users whom a command line names that is about users; everybody if it unmounts."""
    if _ABOUT_MOUNTS.search(line):
        return _everybody
    return set(_WORD.findall(line)).__contains__ if _ABOUT_USERS.search(line) else None


def _everybody(_: str) -> bool:
    return True
