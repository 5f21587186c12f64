"""Parts: the Python source files sent to hosts. Each is identified by its digest and compressed once per process."""

from __future__ import annotations

import ast
import os
import zlib
from hashlib import sha256
from typing import TYPE_CHECKING

from pyplay.shipping.imports import find_imports
from pyplay.shipping.module_text import OURS
from pyplay.shipping.prepared import prepared
from pyplay.source import outside
from pyplay.source.collections import COLLECTIONS_PACKAGE
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence
    from os import PathLike

    from pyplay.shipping.imports import Import
    from pyplay.shipping.prepared import Prepared
    from pyplay.source.collections import Collection, Collections


@dataclass(frozen=True, slots=True)
class Part:
    """One source file: module `name` (dotted), its `path` in a zip, its source, its SHA-256 and its packed form.

    For our own sources, `code` is the packed bytecode for compatible hosts, if any, and `ready` holds the remaining
    cached data.
    """

    name: str
    path: str
    package: bool
    source: bytes
    digest: str
    packed: bytes
    code: bytes = b""
    ready: Prepared | None = None

    @classmethod
    def of(cls, name: str, path: str, source: bytes, *, package: bool = False) -> Part:
        """Return the part of this source."""
        return cls(name, path, package, source, sha256(source).hexdigest()[:32], zlib.compress(source, 9))

    @classmethod
    def of_builtin(cls, name: str, path: str, file: str, *, package: bool = False) -> Part:
        """Return the part for one of our files, without docstrings, which would be a quarter of its size."""
        source = _content(file)
        digest = sha256(source).hexdigest()[:32]
        ready = prepared(file, source, digest, path, name if package else name.rpartition(".")[0])
        return cls(name, path, package, source, digest, ready.packed, ready.code, ready)


class PartLibrary:
    """Finds parts by module name below the packages that may be shipped.

    `packages` maps a dotted prefix to the directories that hold it, in search order. The packages above them (`pyplay`,
    `pyplay.remote`) are shipped empty, because their contents are for the controller. `collections` are those whose
    `ansible_collections.NAMESPACE.NAME` may be shipped, following their routing.
    """

    def __init__(
        self, packages: Mapping[str, Sequence[str | PathLike[str]]], collections: Collections | None = None
    ) -> None:
        self._packages = {prefix: [os.fspath(folder) for folder in folders] for prefix, folders in packages.items()}
        self._collections = collections
        self._above = {
            ".".join(words[:count])
            for words in (prefix.split(".") for prefix in packages)
            for count in range(1, len(words))
        }
        self._by_name: dict[str, Part | None] = {}
        self._imports: dict[str, list[Import]] = {}

    def find(self, name: str) -> Part | None:
        """Return the part that module `name` names, or None if it is not shipped."""
        if name not in self._by_name:
            self._by_name[name] = self._read(name)
        return self._by_name[name]

    def imports(self, part: Part) -> list[Import]:
        """Return a part's imports, cached. Raises SyntaxError, ValueError."""
        imports = self._imports.get(part.name)
        if imports is None:
            if part.ready is not None:
                imports = part.ready.imports
            else:
                package = part.name if part.package else part.name.rpartition(".")[0]
                imports = find_imports(ast.parse(part.source), package)
            self._imports[part.name] = imports
        return imports

    def extended(self, packages: Mapping[str, Sequence[str | PathLike[str]]]) -> PartLibrary:
        """Return a library that looks into these directories first."""
        merged = {
            prefix: [*packages.get(prefix, ()), *self._packages.get(prefix, ())]
            for prefix in {**self._packages, **packages}
        }
        return PartLibrary(merged, self._collections)

    def _read(self, name: str) -> Part | None:
        if self._collections is not None and (
            name == COLLECTIONS_PACKAGE or name.startswith(COLLECTIONS_PACKAGE + ".")
        ):
            return _read_collection(self._collections, name)
        for prefix, folders in self._packages.items():
            if name != prefix and not name.startswith(prefix + "."):
                continue
            words = name[len(prefix) + 1 :].split(".") if name != prefix else []
            for folder in folders:
                part = _read_part(name, os.path.join(folder, *words))  # noqa: PTH118  # str is faster than Path
                if part is not None:
                    return part
            if not words:
                return empty_package(name)
        return empty_package(name) if name in self._above else None


def empty_package(name: str) -> Part:
    """Return an empty package of this name."""
    return Part.of(name, name.replace(".", "/") + "/__init__.py", b"", package=True)


def _read_collection(collections: Collections, name: str) -> Part | None:
    """Return the part for the module `ansible_collections.…`; directories without `__init__.py` are packages, too."""
    words = name.split(".")
    if len(words) < 3:
        return empty_package(name)
    collection = collections.find(".".join(words[1:3]))
    if collection is None:
        return None
    stem = os.path.join(collection.path, *words[3:])  # noqa: PTH118  # as above
    part = _read_part(name, stem) if words[3:] else None
    if part is None and outside.is_dir(stem):
        return empty_package(name)
    return part or _redirected(collection, name, words[3:])


def _redirected(collection: Collection, name: str, inner: Sequence[str]) -> Part | None:
    """Return a part that forwards a `module_utils` import to the target of the collection's redirect."""
    if tuple(inner[:2]) != ("plugins", "module_utils"):
        return None
    target = collection.route("module_utils", ".".join(inner[2:])).redirect
    if not target:
        return None
    if not target.startswith(COLLECTIONS_PACKAGE + "."):
        namespace, home, *rest = target.split(".")
        target = ".".join([COLLECTIONS_PACKAGE, namespace, home, "plugins", "module_utils", *rest])
    source = f"import sys\nimport {target}\nsys.modules[__name__] = sys.modules['{target}']\n"
    return Part.of(name, name.replace(".", "/") + ".py", source.encode())


def _read_part(name: str, stem: str) -> Part | None:
    base = name.replace(".", "/")
    package = outside.is_file(f"{stem}/__init__.py")
    end = "/__init__.py" if package else ".py"
    file = stem + end
    if not package and not outside.is_file(file):
        return None
    if name == OURS or name.startswith(OURS + "."):
        return Part.of_builtin(name, base + end, file, package=package)
    return Part.of(name, base + end, _content(file), package=package)


def _content(file: str) -> bytes:
    with outside.open_bytes(file) as stream:
        return stream.read()
