"""Find the Python libraries that a plugin needs and that pyplay's environment lacks, by reading its source."""

from __future__ import annotations

import re
import sys
from importlib.util import find_spec
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay.commands.doctor.plugin_imports import Need, outside_imports, source_of

if TYPE_CHECKING:
    from collections.abc import Iterator

    from pyplay.language.collections.finder import Collections

_PACKAGES = {
    "azure": "azure-identity", "Crypto": "pycryptodome", "dateutil": "python-dateutil", "dns": "dnspython",
    "gitlab": "python-gitlab", "github": "PyGithub", "google": "google-auth", "jenkins": "python-jenkins",
    "ldap": "python-ldap", "consul": "py-consul", "memcache": "python-memcached", "OpenSSL": "pyOpenSSL",
    "openstack": "openstacksdk", "psycopg2": "psycopg2-binary", "pyVim": "pyvmomi", "pyVmomi": "pyvmomi",
}  # fmt: skip
"""The packages whose name differs from the one that is imported."""
_REQUIREMENTS = re.compile(r"(?m)^ *requirements:(.*(?:\n +-.*|\n-.*)*)")
_FRAGMENTS = re.compile(r"(?m)^ *extends_documentation_fragment:(.*(?:\n *-.*)*)")
_SUPPLIED = ("ansible", "ansible_collections", "__main__")


def missing_libraries(path: str, collections: Collections) -> list[str]:
    """Return the packages that the plugin or module at `path` needs and cannot import.

    Plugins catch the failure of both optional and required imports. So a caught import counts only if the plugin's
    documentation lists it as a requirement.
    """
    required = " ".join(_requirements(Path(path), collections)).lower()
    missing: dict[str, None] = {}
    imports = outside_imports(Path(path), collections)
    for name, need in dict.fromkeys((each.module.partition(".")[0], each.need) for each in imports):
        if name in _SUPPLIED or name in sys.stdlib_module_names:
            continue
        package = _PACKAGES.get(name, name)
        is_listed = any(re.search(rf"\b{re.escape(word.lower())}\b", required) for word in (name, package))
        if (is_listed or need is Need.ALWAYS) and find_spec(name) is None:
            missing[package] = None
    return list(missing)


def _requirements(path: Path, collections: Collections) -> Iterator[str]:
    """Yield the `requirements` of the documentation in `path`, beside it, and in its fragments."""
    text = source_of(path) + "".join(source_of(path.with_suffix(suffix)) for suffix in (".yml", ".yaml"))
    yield from _REQUIREMENTS.findall(text)
    for name, fragment in re.findall(r"(\w+\.\w+)\.(\w+)", " ".join(_FRAGMENTS.findall(text))):
        if collection := collections.find(name):
            yield from _REQUIREMENTS.findall(source_of(Path(collection.directory("doc_fragments"), f"{fragment}.py")))
