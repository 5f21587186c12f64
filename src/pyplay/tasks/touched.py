"""Name the resources that a changed task has touched, from its arguments and without asking the host."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import is_list
from pyplay.language.playbook.action_table import traits_of

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from pyplay.base.source.shapes import ModuleOptions, ResultView

_OTHER_PACKAGE_MODULES = ("apk", "pacman", "pkgng", "yum", "zypper")


def touched_by(action: str, arguments: ModuleOptions, result: ResultView) -> list[tuple[str, str]]:
    """Return the kind and name of each resource that a call of `action` acts on. A command usually names none."""
    traits, module = traits_of(action), short_name(action).rpartition(".")[2]
    if not traits.contacts_host or traits.writes_here:
        return []
    if named_by := traits_of("package" if module in _OTHER_PACKAGE_MODULES else module).named_by:
        kind, options = named_by[0], named_by[1:]
        return [(kind, name.strip()) for text in _texts(arguments, options) for name in _split(kind, text)]
    paths = list(_texts(arguments, traits.touches.writes or ("path", "dest")))
    if len(paths) == 1:  # the module has expanded `~`, and added the file's name to a directory
        paths = list(_texts(result, ("dest", "path")))[:1] or paths
    return [("path", path) for path in paths] or [(module, name) for name in _texts(arguments, ("name",))]


def _texts(values: Mapping[str, Any], keys: tuple[str, ...]) -> Iterator[str]:
    for key in keys:
        value = values.get(key)
        yield from (str(text) for text in (value if is_list(value) else [value]) if isinstance(text, str) and text)


def _split(kind: str, text: str) -> list[str]:
    return text.split(",") if kind == "package" else [text]
