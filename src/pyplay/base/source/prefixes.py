"""The collection names that can qualify Ansible's own modules and plugins, as in `ansible.builtin.copy`."""

BUILTIN_COLLECTION = "ansible.builtin"
LEGACY_COLLECTION = "ansible.legacy"
POSIX_COLLECTION = "ansible.posix"
CORE_COLLECTIONS = (BUILTIN_COLLECTION, LEGACY_COLLECTION)

BUILTIN_PREFIX = f"{BUILTIN_COLLECTION}."
LEGACY_PREFIX = f"{LEGACY_COLLECTION}."
POSIX_PREFIX = f"{POSIX_COLLECTION}."
OVERRIDE_PREFIX = "action_plugins."  # prepended to the name of a built-in action that a user's plugin replaces
HANDED_OVER_PREFIX = "ansible-core."  # prepended to the name of an action that an installed ansible-core executes
CORE_PREFIXES = (BUILTIN_PREFIX, LEGACY_PREFIX)


def short_name(name: str) -> str:
    """Return `name` without `ansible.builtin.` or `ansible.legacy.`; other names are unchanged."""
    if not name.startswith("ansible."):
        return name
    short = name.removeprefix(BUILTIN_PREFIX)  # called several times per task, so kept fast
    return short if len(short) < len(name) else name.removeprefix(LEGACY_PREFIX)
