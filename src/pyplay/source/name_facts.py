"""Check the standard facts that playbooks put into file names, as in `include_vars: "{{ ansible_os_family }}.yml"`.

A host that reported `../../secrets` for such a fact could make the controller read another file.
"""

from __future__ import annotations

from itertools import pairwise
from typing import Any

from pyplay.source.shapes import is_list, is_map

CHECKED = "_pyplay_checked_facts"
"""The key that marks cached facts as checked. Caches keep it outside the payload, where no host can write."""

_NAME_FACTS = frozenset(prefix + name for prefix in ("", "ansible_") for name in (
    "architecture", "distribution", "distribution_file_variety", "distribution_major_version",
    "distribution_minor_version", "distribution_release", "distribution_version", "domain", "fqdn", "hostname",
    "kernel", "lsb", "machine", "machine_id", "nodename", "os_family", "pkg_mgr", "service_mgr", "system",
    "userspace_architecture", "userspace_bits", "virtualization_role", "virtualization_type",
))  # fmt: skip
"""The standard facts that playbooks use in file names. On an honest host, none of them is a path."""


def drop_paths(facts: dict[str, Any]) -> list[str]:
    """Remove the standard facts that would make a file name escape its directory, and return a warning for each."""
    names = sorted(name for name in facts.keys() & _NAME_FACTS if _is_path(name, facts[name]))
    for name in names:
        del facts[name]
    return [f"the fact {name} is ignored: it must be a name, but the host sent a path" for name in names]


def _is_path(name: str, value: Any) -> bool:
    if name.endswith("lsb") and is_map(value):
        return any(_is_path_text(value.get(key)) for key in ("id", "codename", "release", "major_release"))
    if not name.startswith("ansible_") and (is_map(value) or is_list(value)):  # perhaps another module's unrelated fact
        return ".." in str(value) or "$" in str(value) or any(_is_path_text(str(member)) for member in value)
    return _is_path_text(value)


def _is_path_text(value: Any) -> bool:
    if isinstance(value, (dict, list)):
        return True
    text = str(value).lstrip()
    # Playbooks also split these facts and remove spaces, so a slash is allowed only as in `GNU/Linux` or `12/sid`.
    parts = text.split("/", 3)
    has_odd_slash = len(parts) > 3 or not all(a[-1:].isalnum() and b[:1].isalnum() for a, b in pairwise(parts))
    return has_odd_slash or text.startswith((".", "~")) or ".." in text or "$" in text
