"""Check the standard facts that playbooks put into file names, as in `include_vars: "{{ ansible_os_family }}.yml"`.

A host that reported `../../secrets` or `host_vars/db1` for such a fact could make the controller read another file.
With `a; reboot`, it could add to a command that a playbook runs on the controller or on another host.
"""

import re
from typing import Any

from pyplay.base.source.shapes import is_map

CHECKED = "_pyplay_checked_facts"
"""The key that marks a host's cached facts as already checked, so that they are not checked again when loaded.

Caches store this key separately from the facts themselves, so a host cannot forge it.
"""

_NAME_FACTS = frozenset(prefix + name for prefix in ("", "ansible_") for name in (
    "architecture", "distribution", "distribution_file_variety", "distribution_major_version",
    "distribution_minor_version", "distribution_release", "distribution_version", "domain", "fqdn", "hostname",
    "kernel", "machine", "machine_id", "nodename", "os_family", "pkg_mgr", "service_mgr", "system",
    "userspace_architecture", "userspace_bits", "virtualization_role", "virtualization_type",
))  # fmt: skip
"""The standard facts that playbooks use in file names. On an honest host, none of them is a path."""

_NUMBER_FACTS = frozenset(prefix + name for prefix in ("", "ansible_") for name in (
    "memfree_mb", "memtotal_mb", "processor_cores", "processor_count", "processor_nproc", "processor_threads_per_core",
    "processor_vcpus", "swapfree_mb", "swaptotal_mb",
))  # fmt: skip
"""The standard facts that playbooks multiply. A long text would be repeated: `ansible_memtotal_mb * 1024 * 1024`."""
_NUMBER = r"[\w.]{0,20}"

_ADDRESS_KEYS = ("address", "alias", "broadcast", "gateway", "interface", "macaddress", "netmask", "network", "prefix")
_NAME_KEYS = {prefix + name: keys for prefix in ("", "ansible_") for name, keys in (
    ("lsb", ("id", "codename", "release", "major_release")),
    ("default_ipv4", _ADDRESS_KEYS),
    ("default_ipv6", _ADDRESS_KEYS),
    ("date_time", (
        "date", "time", "epoch", "epoch_int", "iso8601", "iso8601_basic", "iso8601_basic_short", "iso8601_micro",
        "year", "month", "day", "hour", "minute", "second", "weekday", "weekday_number", "weeknumber",
    )),
)}  # fmt: skip
"""The standard facts that are mappings, and their keys that playbooks use in file names and commands."""

_VARS_DIRECTORY = r"(?i)(?:host|group).vars"
_HOST_NAME_ENDINGS = ("domain", "fqdn", "hostname", "machine_id", "nodename")
_NEVER_EMPTY = (
    *("architecture", "distribution", "fqdn", "hostname", "kernel", "machine", "nodename", "os_family"),
    *("pkg_mgr", "service_mgr", "system"),
)
"""Real systems always have these. An empty one would turn `{{ ansible_hostname }}/etc` into `/etc`."""
_MAX_LENGTH = 255
_NAME = r"(?:[\w .:+~@#!%^()/-]|[^\w\0-\x7f]|(?<=\w)'(?=\w))*"
"""The characters of a name. None of them starts a command in a shell, is a wildcard, or sets an option of a lookup.

There is no comma, because `first_found` and other lists would make several names of one.
"""
_IPV6_ADDRESS = r"[0-9a-fA-F:]{0,37}::|::[0-9a-fA-F][0-9a-fA-F:]{0,36}"  # with a colon at one end
_HOST_NAME = r"[\w.:+@()-]*"
_WORD_WITH_SLASH = r"(?i)n/a|gnu/\w+|[\w.]*\w/(?:sid|ceres|unstable)|os/\d+|z/os|pr/sm|[\d.(]*\d(?:/\d+)+\)?"
"""The words with a slash that real systems report. Any other could name a file such as `host_vars/db1`."""


def drop_paths(facts: dict[str, Any]) -> list[str]:
    """Remove the standard facts that are not plain names, and return a warning for each."""
    names = sorted(
        name
        for name in (*_NAME_FACTS, *_NAME_KEYS, *_NUMBER_FACTS)
        if name in facts and not _is_harmless(name, facts[name])
    )
    for name in names:
        del facts[name]
    return [
        f"the fact {name} is ignored: it must be a name or number, but the host sent a path or other text"
        for name in names
    ]


def _is_harmless(name: str, value: Any) -> bool:
    """Whether the value of the fact `name` is safe to use in a file name."""
    if name in _NUMBER_FACTS:  # some systems report digits as text
        return value is None or (isinstance(value, (int, float, str)) and re.fullmatch(_NUMBER, str(value)) is not None)
    if name in _NAME_KEYS:
        texts = [value.get(key) for key in _NAME_KEYS[name]] if is_map(value) else []
        if is_map(value) and value.get("address") == "":  # "certs/{{ address }}/" would name all hosts' directories
            return False
        return all(
            _is_name(text) or (name.endswith("ipv6") and re.fullmatch(_IPV6_ADDRESS, str(text))) for text in texts
        )
    if name.endswith(_NEVER_EMPTY) and (value is None or not str(value).strip()):
        return False
    return _is_name(value) and (
        not name.endswith(_HOST_NAME_ENDINGS) or re.fullmatch(_HOST_NAME, str(value)) is not None
    )


def _is_name(value: Any) -> bool:
    text = str(value)
    if isinstance(value, (dict, list)) or len(text) > _MAX_LENGTH or not text.isprintable():
        return False
    # In a command, each word is an argument of its own. In the `paths` of `first_found`, a colon starts another path.
    # After a final space or colon, the playbook's "/etc" in "{{ ansible_hostname }}/etc" would be an absolute path.
    # Before a first one, the "cache/" in "cache/{{ ansible_hostname }}" would name the whole directory.
    words = text.replace(":", " ").split()
    if text != text.strip(" :"):
        return False
    if any(word.startswith((".", "~", "-")) for word in words) or ".." in text or not re.fullmatch(_NAME, text):
        return False
    if re.search(_VARS_DIRECTORY, text):  # as in "{{ ansible_distribution }}/{{ ansible_distribution_version }}.yml"
        return False
    return all(re.fullmatch(_WORD_WITH_SLASH, word) for word in text.split() if "/" in word)
