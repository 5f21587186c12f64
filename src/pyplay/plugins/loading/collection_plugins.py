"""Find the filters, tests and lookups of collections, by full name or by short name.

The filter NAME is usually in `plugins/filter/NAME.py`, so that file is loaded first. But a file may define several
filters, so the collection's other files are tried next. The `collections` keyword has no effect here: it applies only
to modules, actions and roles.
Source: the Ansible documentation, "Using collections in playbooks".
"""

from collections.abc import Callable, Mapping
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, TemplateError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source import inputs
from pyplay.base.source.prefixes import CORE_PREFIXES, short_name
from pyplay.language.collections.finder import COLLECTIONS_PACKAGE, Collections, split_name
from pyplay.language.collections.homes import full_name
lazy from pyplay.plugins.loading.type_names import with_core_names

type Function = Callable[..., Any]
type LoadFile = Callable[[str, str], Mapping[str, Function]]


class CollectionPlugins:
    """The plugins of one kind in `collections`. `load_file(path, module)` returns a file's plugins by name.

    `find_core` returns the plugin for a name in `ansible.builtin` or `ansible.legacy`, where a redirect may end.
    """

    def __init__(
        self,
        kind: str,
        collections: Collections,
        load_file: LoadFile,
        on_warning: Callable[[Diagnostic], None],
        find_core: Callable[[str], Function | None],
    ) -> None:
        self._find_core = find_core
        self._kind, self._collections, self._load_file, self._on_warning = kind, collections, load_file, on_warning
        self._files: dict[str, Mapping[str, Function]] = {}
        self._warned: set[str] = set()

    def find(self, name: str) -> Function | None:
        """Return the plugin of this full name, following redirects, or None if there is none. Raises TemplateError."""
        if name.startswith(CORE_PREFIXES) and "." not in short_name(name):  # it has moved to a collection
            return self.find_short(short_name(name))
        parts = split_name(name)
        if parts is None:
            return None
        inputs.read_ahead("plugin", self._kind, name)
        try:
            resolved = self._collections.resolve(self._kind, name)
        except AuthorError as error:
            raise TemplateError(error.diagnostics) from error
        if resolved is not None:
            for notice in resolved.notices:
                self._warn_once(notice)
            if resolved.name.startswith(CORE_PREFIXES):
                return self._find_core(resolved.name)
            parts = split_name(resolved.name) or parts
        function = self._search(*parts)
        return with_core_names(function) if function and parts == ("community.general", "ansible_type") else function

    def find_short(self, name: str) -> Function | None:
        """Return the plugin with the short `name`, or None.

        It is taken from the collection that `language.collections.homes` lists for it, or else from the only installed
        collection that has it. Raises TemplateError if several collections have it.
        """
        qualified_name = full_name(self._kind, name)
        if qualified_name is not None and (function := self.find(qualified_name)) is not None:
            return function
        candidates = self._collections.full_names_of(self._kind, name)
        if len(candidates) > 1:
            raise TemplateError.of(
                f"ambiguous-{self._kind}",
                f"several collections have a {self._kind} '{name}'",
                help=f"use its full name: {', '.join(candidates)}",
            )
        return self.find(candidates[0]) if candidates else None

    def _search(self, collection_name: str, name: str) -> Function | None:
        """Return the plugin `name` of one collection. Try the file of that name first, then all other files."""
        collection = self._collections.find(collection_name)
        if collection is None:
            return None
        files = collection.plugins(self._kind)
        if name in files:
            functions = self._functions_in(collection_name, name, files[name])
            if not functions:
                plugin = f"{collection_name}.{name}"
                raise TemplateError.of(
                    "broken-plugin", f"the {self._kind} '{plugin}' cannot be loaded from {files[name]}"
                )
            if (function := functions.get(name.rpartition(".")[2])) is not None:
                return function
        for stem, path in files.items() if self._kind != "lookup" else ():
            if (function := self._functions_in(collection_name, stem, path).get(name)) is not None:
                return function
        return None

    def _functions_in(self, collection: str, stem: str, path: str) -> Mapping[str, Function]:
        if path not in self._files:
            self._files[path] = self._load_file(path, f"{COLLECTIONS_PACKAGE}.{collection}.plugins.{self._kind}.{stem}")
        return self._files[path]

    def _warn_once(self, notice: Diagnostic) -> None:
        if notice.message not in self._warned:
            self._warned.add(notice.message)
            self._on_warning(replace(notice, message=f"{self._kind} {notice.message}"))
