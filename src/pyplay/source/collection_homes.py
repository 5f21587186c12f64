"""Map short plugin names from before collections existed to their current collections.

A short name that is neither the user's nor built in is searched there. Only common names are listed; others are found
if one installed collection has them. Source: the indexes of the collections' documentation.
"""

from __future__ import annotations

from functools import cache

from pyplay.source.prefixes import BUILTIN_PREFIX

ACTION_GROUPS = {
    "acme": "community.crypto.acme",
    "aws": "amazon.aws.aws",
    "azure": "azure.azcollection.azure",
    "docker": "community.docker.docker",
    "gcp": "google.cloud.gcp",
    "k8s": "kubernetes.core.k8s",
    "os": "openstack.cloud.os",
    "ovirt": "ovirt.ovirt.ovirt",
    "vmware": "community.vmware.vmware",
}
"""Short names of action groups (`group/aws` in module_defaults) and their full names."""


@cache
def _homes(kind: str) -> dict[str, str]:
    from pyplay.source.collection_names import KINDS  # noqa: PLC0415  # most runs use only built-in or full names

    return {name: home for home, names in KINDS.get(kind, {}).items() for name in names.split()}


def full_name(kind: str, name: str) -> str | None:
    """Return the full name of the well known plugin of `kind` (modules, filter, …) `name`, or None if there is none."""
    home = _homes(kind).get(name)
    return None if home is None else f"{home}.{name}"


def install_hint(name: str) -> str:
    """Return the help text for the full `name` of something whose collection is not installed."""
    collection = ".".join(name.split(".")[:2])
    return network_hint(name) or f"install the collection {collection}: pyplay install {collection}"


_NETWORK = frozenset({
    "ansible.netcommon", "ansible.network", "arista.eos", "cisco.aci", "cisco.asa", "cisco.ios", "cisco.iosxr",
    "cisco.nxos", "community.network", "f5networks.f5_modules", "junipernetworks.junos", "vyos.vyos",
})  # fmt: skip
"""Collections for network devices: their modules talk to command lines of devices, which run no Python."""


def network_hint(name: str) -> str:
    """Return the help text for the full name of a module for network devices, "" for others."""
    if ".".join(name.split(".")[:2]) not in _NETWORK:
        return ""
    return "pyplay does not support network devices: run this play with ansible-core"


def home_hint(kind: str, name: str) -> str:
    """Return the help text for a plugin of `kind` that was not found: its collection, empty if that is not known."""
    known = name if name.count(".") >= 2 else full_name(kind, name)
    if not known or known.startswith(BUILTIN_PREFIX):
        return ""
    collection = ".".join(known.split(".")[:2])
    return f"it is part of the collection {collection} (pyplay install {collection})"
