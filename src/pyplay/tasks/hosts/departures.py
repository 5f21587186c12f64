"""Decide which Runners must exit before a module call, because they would make the call fail.

Unlike Ansible, pyplay keeps a process (the Runner) on the host between tasks. While a Runner is running, its user
cannot be removed or given a new uid or home. The file system of its working directory cannot be unmounted either.
"""

import re
from collections.abc import Callable

from pyplay.language.playbook.action_table import traits_of
lazy from pyplay.base.source.shapes import ModuleOptions

_USER_COMMANDS = re.compile(r"\b(userdel|deluser|usermod|killall|pkill|loginctl|pw)\b")
_UNMOUNT_COMMANDS = re.compile(r"\b(umount|fuser)\b")
_WORD = re.compile(r"[\w.-]+")
_UNMOUNT_STATES = frozenset(("absent", "absent_from_fstab", "ephemeral", "remounted", "unmounted"))


def blocking_users(module: str, args: ModuleOptions) -> Callable[[str], bool] | None:
    """Return a predicate that selects the users whose Runners would block this call. Return None if no Runner would."""
    if module == "user":
        return {str(args.get("name") or args.get("user"))}.__contains__
    if module == "mount" and args.get("state") in _UNMOUNT_STATES:
        return _any_user
    if traits_of(module).text == "command":
        return _by_command(f"{args.get('_raw_params') or ''} {args.get('cmd') or ''} {args.get('argv') or ''}")
    return None


def _by_command(line: str) -> Callable[[str], bool] | None:
    """Return the predicate of `blocking_users` for the shell command `line`.

    A command that unmounts selects all users. A command that manages users selects those that it names.
    """
    if _UNMOUNT_COMMANDS.search(line):
        return _any_user
    return set(_WORD.findall(line)).__contains__ if _USER_COMMANDS.search(line) else None


def _any_user(_: str) -> bool:
    return True
