"""Do on the controller the reads that a worker has announced, so that their replies travel in one bundle.

A reader that misses something only costs a round trip. But a reader must not open a file that the task would leave
alone, unless it is code: the file may belong to another zone.
"""

# ruff: noqa: PTH118, PTH120  # the paths must be spelled as the worker spells them

import ast
import os
import re
import threading
from collections import deque
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

import jinja2
from jinja2 import nodes

from pyplay.base.source import inputs
from pyplay.executor.cluster.bundles import PIECE_BYTES, digest_of
from pyplay.language.collections.finder import COLLECTIONS_PACKAGE, split_name
from pyplay.language.templating.file_variables import describe_file
from pyplay.language.templating.globs import matching_files
from pyplay.language.templating.lookups.search import find_file, find_in_role_tasks
from pyplay.transport.shipping.build import ModuleBuilder
from pyplay.transport.shipping.imports import find_imports
from pyplay.transport.shipping.search import ModuleSearch

CODE_TOPICS = frozenset({"collection_module", "library_module", "plugin", "plugin_folder", "code"})
"""A worker loads code only once, so it needs each of these only once."""
_MAX_ENTRIES = 2000  # of a tree, after which its other directories get bundles of their own
_MAY_INCLUDE = re.compile(r"{%[-+\s]*(?:include|import|from|extends)\b")
_INCLUDES = (nodes.Include, nodes.Import, nodes.FromImport, nodes.Extends)


class Readers:
    """Has a method for each topic of `InputView.read_ahead`.

    `search` caches what it has read, as the worker's own does. So neither reads anything twice.
    """

    def __init__(self, search: ModuleSearch) -> None:
        self._collections, self._builder = search.collections, ModuleBuilder(search)
        self._seen: set[str] = set()  # files of code, and names of Python modules
        self._lock = threading.RLock()

    def read(self, topic: str, *args: Any) -> None:
        """Do the reads of `topic`."""
        inputs.read_ahead(topic, *args)
        with self._lock:
            getattr(self, topic)(*args)

    def source(self, places: tuple[str, ...], basedir: str, subdir: str, name: str) -> None:
        """Find and read a file, with the templates that it always includes. A directory is only listed."""
        if not (path := find_file(places, basedir, subdir, name)):
            return
        if inputs.is_dir(path):
            inputs.realpath(path)
            self.listing(path)
            return
        self.files(path)
        if subdir == "templates":
            inputs.on_controller(describe_file, inputs.stat(path))
            places, paths = (os.path.dirname(path), *places), [path]
            for included in (included for each in paths for included in _always_included(each)):
                inputs.read_ahead("source", places, basedir, subdir, included)
                if (path := find_file(places, basedir, subdir, included)) and path not in paths:
                    paths.append(path)

    def sources(self, places: tuple[str, ...], basedir: str, subdir: str, *names: str) -> None:
        """Find and read several files."""
        for name in names:
            self.read("source", places, basedir, subdir, name)

    def copied(self, places: tuple[str, ...], basedir: str, subdir: str, name: str) -> None:
        """Read the source of `copy`, which may be a tree."""
        self.read("source", places, basedir, subdir, name)
        if (path := find_file(places, basedir, subdir, name)) and inputs.is_dir(path):
            self.tree(os.path.join(path, ""), follows_links=True)

    def first_found(self, places: tuple[str, ...], basedir: str, subdir: str, *names: str) -> None:
        """Search for files until one exists."""
        any(find_file(places, basedir, subdir, name) or find_in_role_tasks(places, basedir, name) for name in names)

    def glob(self, *patterns: str) -> None:
        """Try patterns until one matches."""
        any(map(matching_files, patterns))

    def files(self, *paths: str) -> None:
        """Read files."""
        for path in filter(inputs.is_file, paths):
            with suppress(OSError):
                inputs.on_controller(digest_of, path)

    def listing(self, top: str) -> None:
        """List a tree."""
        count = 0
        for _, directories, names in inputs.walk(top):
            if (count := count + len(directories) + len(names)) > _MAX_ENTRIES:
                return

    def tree(self, top: str, follows_links: bool) -> None:  # noqa: FBT001  # topics have no keywords
        """Read a tree as `copy` does. That decides for itself about a link to a directory."""
        directories, count = deque([top]), 0
        while directories and count < _MAX_ENTRIES:
            inputs.read_ahead("tree", directory := directories.popleft(), follows_links)
            for name in sorted(inputs.listdir(directory)):
                path, count = os.path.join(directory, name), count + 1
                if inputs.is_link(path):
                    inputs.readlink(path)
                    if follows_links:
                        inputs.realpath(path)
                        self.files(path)
                elif inputs.is_dir(path):
                    inputs.realpath(path)
                    directories.append(path)
                else:
                    self.files(path)

    def collection_module(self, name: str) -> None:
        """Resolve a collection's module, and read it with all that it imports."""
        self._builder.build(name)

    def library_module(self, name: str, roles: tuple[str, ...]) -> None:
        """Read a module of a `library` directory with all that it imports."""
        self._builder.build(name, roles=roles)

    def plugin_folder(self, kind: str, directory: str) -> None:
        """Read the plugins of a directory such as `filter_plugins`. Lookups run here, so they are only listed."""
        for name in inputs.listdir(directory):
            path = os.path.join(directory, name)
            if name.endswith(".py") and not name.startswith((".", "__")) and inputs.is_file(path) and kind != "lookup":
                self.code(path)

    def plugin(self, kind: str, name: str) -> None:
        """Resolve a collection's plugin, and read it. If no file has its name, any of them may define it."""
        resolved = self._collections.resolve(kind, name)
        parts = split_name(resolved.name if resolved else name)
        if kind != "lookup" and parts and (collection := self._collections.find(parts[0])):
            for path in [resolved.path] if resolved and resolved.path else collection.plugins(kind).values():
                self.code(path)

    def code(self, path: str) -> None:
        """Read a plugin's Python file, and what it imports from collections."""
        if path in self._seen:
            return
        self._seen.add(path)
        inputs.read_ahead("code", path)
        _, root, inner = os.path.dirname(path).rpartition(f"/{COLLECTIONS_PACKAGE}/")
        package = f"{COLLECTIONS_PACKAGE}.{inner.replace('/', '.')}" if root else ""
        with suppress(OSError, SyntaxError, ValueError):
            for entry in find_imports(ast.parse(inputs.read_bytes(path)), package):
                words = f"{entry.name}.{entry.member}".rstrip(".*").split(".")
                for count in range(len(words) if words[0] == COLLECTIONS_PACKAGE else 0):
                    self._import(words[1 : count + 1])

    def _import(self, words: list[str]) -> None:
        """Search for a module of the package `ansible_collections`, as `plugins.loading.importer` does."""
        if (name := ".".join(words)) in self._seen:
            return
        self._seen.add(name)
        if collection := self._collections.find(".".join(words[:2])):
            stems = [os.path.join(collection.path, *words[2:])]
        else:
            stems = [os.path.join(root, *words) for root in self._collections.roots]
        for stem in stems:
            inputs.is_dir(stem)
            for path in filter(inputs.is_file, (f"{stem}.py", f"{stem}/__init__.py")):
                self.code(path)


def _always_included(path: str) -> Iterator[str]:
    """Yield the literal names that a template includes, imports or extends outside of any other statement."""
    text = inputs.read_bytes(path).decode(errors="replace") if inputs.stat(path).st_size <= PIECE_BYTES else ""
    if _MAY_INCLUDE.search(text):
        with suppress(jinja2.TemplateSyntaxError):
            for node in jinja2.Environment(autoescape=True).parse(text).body:
                if isinstance(node, _INCLUDES) and isinstance(node.template, nodes.Const):
                    yield str(node.template.value)
