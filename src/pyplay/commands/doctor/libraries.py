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
    "ruamel": "ruamel.yaml",
}  # fmt: skip
"""The packages whose name differs from the one that is imported."""
_REQUIREMENTS = re.compile(r"(?m)^ *requirements:(.*(?:\n +-.*|\n-.*)*)")
_FRAGMENTS = re.compile(r"(?m)^ *extends_documentation_fragment:(.*(?:\n *-.*)*)")
_ENTRY_START = re.compile(r"(?m)^ *-|[\[\]]")
_CONDITION = re.compile(
    r"\b(when|if|only|optional\w*|unless|either|for (?!python:)|with|on|python_version|python ?2)\b"
)
_SUPPLIED = ("ansible", "ansible_collections", "__main__")


def missing_libraries(path: str, collections: Collections, failed: str = "") -> dict[str, bool]:
    """Return what the plugin or module at `path` needs and cannot import, each with whether it is a package's name.

    Plugins catch the failure of both optional and required imports. So a caught import counts only if the plugin's
    documentation lists it as a requirement, without a condition, or if it is the module `failed`, for lack of which
    the plugin did not load. The first part of a dotted name may be a namespace,
    whose name belongs to another package.
    """
    entries = _ENTRY_START.split("\n".join(_requirements(Path(path), collections)).lower())
    required = {word for entry in entries if not _CONDITION.search(entry) for word in re.findall(r"[\w.-]*\w", entry)}
    missing: dict[str, tuple[str, bool]] = {}  # by the first part of the name
    for module, member, written, _ in outside_imports(Path(path), collections):
        name = module.partition(".")[0]
        if name in _SUPPLIED or name in sys.stdlib_module_names or find_spec(name) is not None:
            continue
        package, need = _PACKAGES.get(name, name), Need.ALWAYS if name == failed else written
        dotted = ".".join(f"{module}.{member}".split(".")[:2])
        if dotted.lower() in required:
            missing[dotted] = dotted, True
        elif {name.lower(), package.lower()} & required or (
            need is Need.ALWAYS and (module == name or name in _PACKAGES)
        ):
            missing[name] = package, True
        elif need is Need.ALWAYS:
            missing.setdefault(name, (module, False))
    return dict(missing.values())


def _requirements(path: Path, collections: Collections) -> Iterator[str]:
    """Yield the `requirements` of the documentation in `path`, beside it, and in its fragments."""
    text = source_of(path) + "".join(source_of(path.with_suffix(suffix)) for suffix in (".yml", ".yaml"))
    yield from _REQUIREMENTS.findall(text)
    for name, fragment in re.findall(r"(\w+\.\w+)\.(\w+)", " ".join(_FRAGMENTS.findall(text))):
        if collection := collections.find(name):
            yield from _REQUIREMENTS.findall(source_of(Path(collection.directory("doc_fragments"), f"{fragment}.py")))
