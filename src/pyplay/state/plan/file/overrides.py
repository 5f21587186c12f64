"""Combine the options of a saved plan or a stopped run with those of the command that continues it.

`pyplay apply site.plan` runs with the inventory, tags and variables that were reviewed. But it may run on another
machine, where the passwords and keys are elsewhere. So its own options for those replace the saved ones.
"""

import os
from collections.abc import Mapping
from typing import Any

from pyplay.run.request import RunRequest

PASSWORD_OPTIONS = (
    {"ask_pass", "connection_password_file"},
    {"ask_become_pass", "become_password_file"},
    {"ask_vault_pass", "vault_password_file", "vault_id"},
)
"""For each password, the options that can supply it.

If `apply` is given any option of a group, all the options of that group in the saved plan are ignored.
"""
_PATH_OPTIONS = frozenset({"private_key", "connection_password_file", "become_password_file", "vault_password_file"})


def request_of(saved: Mapping[str, Any], overrides: Mapping[str, Any]) -> RunRequest:
    """Return the request with which to apply a plan that was made with the options `saved`."""
    dropped: dict[str, None] = {}
    for group in PASSWORD_OPTIONS:
        if not group.isdisjoint(overrides):
            dropped |= dict.fromkeys(group)
    return RunRequest.of({**saved, "verbose": 0, **dropped, **absolute_options(overrides)})


def absolute_options(options: Mapping[str, Any]) -> dict[str, Any]:
    """Return `options` with absolute paths, so that they work in any directory."""
    return {name: _with_absolute_paths(name, value) for name, value in options.items()}


def _with_absolute_paths(name: str, value: Any) -> Any:
    """Make the paths in an option's value absolute.

    The apply will change to the directory where the plan was made, which would break relative paths.
    """
    if value.__class__ in (tuple, list):
        return tuple(_with_absolute_paths(name, item) for item in value)
    if name == "vault_id":  # `label@source`, or just `source`
        source = value.split("@", 1)[-1]
        if source in ("prompt", "prompt_ask_vault_pass"):
            return value
        return value.removesuffix(source) + absolute(source)
    if name in ("extra_vars", "limit") and value and value.startswith("@"):
        return "@" + absolute(value[1:])
    if name in _PATH_OPTIONS and value != "-":
        return absolute(value)
    return value


def absolute(path: str) -> str:
    """Return `path` as an absolute path, with `~` expanded."""
    return os.path.abspath(os.path.expanduser(path))  # noqa: PTH100, PTH111  # keep symlinks
