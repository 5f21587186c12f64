"""The collections in which Ansible's own modules and plugins can be named."""

from __future__ import annotations

BUILTIN_COLLECTION = "ansible.builtin"
LEGACY_COLLECTION = "ansible.legacy"
POSIX_COLLECTION = "ansible.posix"
CORE_COLLECTIONS = (BUILTIN_COLLECTION, LEGACY_COLLECTION)

BUILTIN_PREFIX = f"{BUILTIN_COLLECTION}."
LEGACY_PREFIX = f"{LEGACY_COLLECTION}."
POSIX_PREFIX = f"{POSIX_COLLECTION}."
OVERRIDE_PREFIX = "action_plugins."  # before the name of a built-in that a user's action plugin replaces
CORE_PREFIXES = (BUILTIN_PREFIX, LEGACY_PREFIX)


def short_name(name: str) -> str:
    """Return `name` without `ansible.builtin.` or `ansible.legacy.`; other names are unchanged."""
    if not name.startswith("ansible."):
        return name
    short = name.removeprefix(BUILTIN_PREFIX)  # hot: for each task, several times
    return short if len(short) < len(name) else name.removeprefix(LEGACY_PREFIX)
