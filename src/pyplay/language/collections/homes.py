"""Find the collection that a short plugin name belongs to: `ufw` is now `community.general.ufw`.

Playbooks written before Ansible had collections use such short names. If a short name is neither built in nor one of
the user's own plugins, it is looked up in the tables of `names`. These list only common names; for other
names, callers search the installed collections.
Source: the indexes of the collections' documentation.
"""

from functools import cache

from pyplay.base.diagnostics.suggest import shell_word
from pyplay.base.source.prefixes import BUILTIN_PREFIX
lazy from pyplay.language.collections import names as tables
lazy from pyplay.language.collections.names import DROPPED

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
def _full_names(kind: str) -> dict[str, str]:
    names = {name: f"{home}.{name}" for home, words in tables.KINDS.get(kind, {}).items() for name in words.split()}
    for home, words in tables.RENAMED_MODULES.items() if kind == "modules" else ():
        names.update((old, f"{home}.{new}") for old, new in (word.split("=") for word in words.split()))
    return names | {old: new for (its_kind, old), new in tables.RENAMED_OTHERS.items() if its_kind == kind}


def full_name(kind: str, name: str) -> str | None:
    """Return the full name of the short plugin `name`, or None if it is not listed.

    `kind` is the type of plugin, such as "modules" or "filter".
    """
    if listed := _full_names(kind).get(name):
        return listed
    if kind == "modules" and name.startswith("os_"):
        return f"openstack.cloud.{name.removeprefix('os_')}"
    if kind == "modules" and name.startswith("gcp_") and name.endswith("_facts"):
        return f"google.cloud.{name.removesuffix('_facts')}_info"
    return None


def install_hint(name: str) -> str:
    """Return a hint on how to install the collection of the plugin or module with the full name `name`."""
    collection = ".".join(name.split(".")[:2])
    return f"install the collection {collection}: pyplay install {_requirement('modules', name)}"


def home_hint(kind: str, name: str) -> str:
    """Return a hint that names the collection of a plugin that was not found, or "" if the collection is unknown."""
    qualified_name = name if name.count(".") >= 2 else full_name(kind, name)
    if not qualified_name or qualified_name.startswith(BUILTIN_PREFIX):
        return ""
    collection = ".".join(qualified_name.split(".")[:2])
    return f"it is part of the collection {collection} (pyplay install {_requirement(kind, qualified_name)})"


def _requirement(kind: str, name: str) -> str:
    """Return the collection of the full name `name` as a shell word, without the versions that have dropped it."""
    collection, short = ".".join(name.split(".")[:2]), name.rpartition(".")[2]
    word = short if kind == "modules" else f"{kind}/{short}"
    limit = next((f":<{major}" for major, words in DROPPED.get(collection, {}).items() if word in words.split()), "")
    return shell_word(collection + limit)
