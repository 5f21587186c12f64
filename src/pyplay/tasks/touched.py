"""Name the resources that a changed task has touched, from its arguments and result, without asking the host."""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import ModuleOptions, ResultView, is_list
from pyplay.language.playbook.action_table import traits_of

_OTHER_PACKAGE_MODULES = ("apk", "pacman", "pkgng", "yum", "zypper")
_MAX_PACKAGES = 1000
_DPKG_LINE = re.compile(r"^(?:Setting up|Removing|Purging configuration files for) ([^\s:]++)\S*+ \(", re.MULTILINE)
_DNF_LINE = re.compile(r"^(?:Installed|Removed): (\S+)-[^\s-]++-[^\s-]++$")
_PIP_LINE = re.compile(r"^ *+Successfully (?:un)?installed (.+)", re.MULTILINE)


def touched_by(action: str, arguments: ModuleOptions, result: ResultView) -> list[tuple[str, str]]:
    """Return the kind and name of each resource that a call of `action` acts on. A command usually names none."""
    traits, module = traits_of(action), short_name(action).rpartition(".")[2]
    if not traits.contacts_host or traits.writes_on_controller:
        return []
    if named_by := traits_of("package" if module in _OTHER_PACKAGE_MODULES else module).named_by:
        kind, options = named_by[0], named_by[1:]
        names = [name.strip() for text in _texts(arguments, options) for name in _split(kind, text)]
        reported = _changed_packages(result) if kind == "package" or module == "pip" else []
        return [(kind, name) for name in reported or names]
    paths = list(_texts(arguments, traits.touches.writes or ("path", "dest")))
    if len(paths) == 1:  # the module has expanded `~`, and added the file's name to a directory
        paths = list(_texts(result, ("dest", "path")))[:1] or paths
    return [("path", path) for path in paths] or [(module, name) for name in _texts(arguments, ("name",))]


def _changed_packages(result: ResultView) -> list[str]:
    """Return the packages that the package manager reports as changed. A task also lists those that it leaves alone."""
    output = "".join(_texts(result, ("stdout",)))
    names: list[str] = [*_DPKG_LINE.findall(output), *_texts(result, ("packages",))]  # the latter of apk and pacman
    names += (name for line in _texts(result, ("results",)) for name in _DNF_LINE.findall(line))
    names += (release.rpartition("-")[0] for line in _PIP_LINE.findall(output) for release in line.split())
    return names[:_MAX_PACKAGES]


def _texts(values: Mapping[str, Any], keys: tuple[str, ...]) -> Iterator[str]:
    for key in keys:
        value = values.get(key)
        yield from (str(text) for text in (value if is_list(value) else [value]) if isinstance(text, str) and text)


def _split(kind: str, text: str) -> list[str]:
    return text.split(",") if kind == "package" else [text]
