"""`ansible.plugins.loader`: plugins of every kind by name, for plugins that call others or list them."""

from __future__ import annotations

from types import SimpleNamespace
from typing import TYPE_CHECKING, Any, Protocol

from pyplay.diagnostics.errors import AuthorError
from pyplay.playbook.action_table import traits_of
from pyplay.source.collections import split_name
from pyplay.source.plugin_refusals import unsupported_reason
from pyplay.source.prefixes import CORE_PREFIXES, short_name
from pyplay.startup.dataclass import replace
from pyplay.templating.context import VarsView
from pyplay.templating.shims.errors import AnsibleError, AnsiblePluginRemovedError
from pyplay.templating.shims.plugin_scope import with_plugin_variables
from pyplay.templating.task_bases.table import MODULE_ACTIONS, builtin_class

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping

    from pyplay.source.collections import Collections

FUNCTIONS = ("filter", "test")


class PluginFinder(Protocol):
    """Finds the user, collection and built-in plugins of a run."""

    @property
    def collections(self) -> Collections | None:
        """The installed collections."""
        ...

    def function(self, kind: str, name: str) -> Callable[..., Any] | None:
        """Return the filter, test or lookup `name`, or None if there is none."""
        ...

    def names(self, kind: str) -> Iterator[str]:
        """Return the names of the plugins of `kind` that are ours or users'."""
        ...

    def builtin_path(self, kind: str, name: str) -> str | None:
        """Return the file of the built-in plugin of `kind` with this short name, or None."""
        ...


class PluginContext(SimpleNamespace):
    """Where a search for a plugin led: `resolved`, `plugin_resolved_name`, `plugin_resolved_path`."""


class PluginLoader:
    """The loader of one kind of plugins."""

    def __init__(self, kind: str, finder: PluginFinder) -> None:
        self.type = kind
        self._kind = "modules" if kind == "module" else kind
        self._finder = finder

    def find_plugin_with_context(self, name: str, *_: Any, **__: Any) -> PluginContext:
        """Return where the plugin `name` is. Raises AnsiblePluginRemovedError."""
        for prefix in CORE_PREFIXES:
            if name.startswith(prefix):
                return self._context(name, name, self._finder.builtin_path(self.type, name.removeprefix(prefix)))
        if split_name(name) is None:
            return self._context(name, f"{CORE_PREFIXES[0]}{name}", self._finder.builtin_path(self.type, name))
        try:
            resolved = self._finder.collections.resolve(self._kind, name) if self._finder.collections else None
        except AuthorError as error:
            raise AnsiblePluginRemovedError(str(error)) from error
        if resolved is None:
            return self._context(name, name, None)
        path = resolved.path
        if not path and resolved.name.startswith(CORE_PREFIXES):
            path = self._finder.builtin_path(self.type, resolved.name.rpartition(".")[2])
        return self._context(name, resolved.name, path or None)

    @staticmethod
    def _context(asked: str, name: str, path: str | None) -> PluginContext:
        there = path is not None
        return PluginContext(
            resolved=there,
            original_name=asked,
            plugin_resolved_name=name if there else None,
            resolved_fqcn=name if there else None,
            plugin_resolved_path=path,
            plugin_resolved_collection=".".join(name.split(".")[:2]) if there else None,
            redirect_list=[asked] if asked == name else [asked, name],
            removal_date=None,
            removal_version=None,
            deprecated=False,
        )

    def find_plugin(self, name: str, *_: Any, **__: Any) -> str | None:
        """Return the file of the plugin `name`, or None if there is none. Raises AnsiblePluginRemovedError."""
        return self.find_plugin_with_context(name).plugin_resolved_path

    def find_plugin_with_name(self, name: str, *_: Any, **__: Any) -> tuple[str | None, str | None]:
        """Return name and file of the plugin `name`, None for both if there is none."""
        context = self.find_plugin_with_context(name)
        return context.plugin_resolved_name, context.plugin_resolved_path

    def has_plugin(self, name: str, *_: Any, **__: Any) -> bool:
        """Whether there is a plugin of this name."""
        if self.type == "action":
            return self.get(name, class_only=True) is not None
        return self.find_plugin(name) is not None or self._function(name) is not None

    __contains__ = has_plugin

    def get(self, name: str, *words: Any, class_only: bool = False, **named: Any) -> Any:
        """Return a plugin object, or None if there is none. Lookups need the caller's loader or templar."""
        if self.type == "action":
            return self._action(name, words, named, class_only=class_only)
        if self.type == "connection" and short_name(name) == "local":
            from pyplay.templating.task_bases.connection_programs import Local  # noqa: PLC0415  # few plugins ask

            return Local if class_only else Local(*words, **named)
        function = self._function(name)
        if function is None:
            return None
        if self.type in FUNCTIONS:
            return SimpleNamespace(j2_function=function, ansible_name=name, plugin_type=self.type)
        plugin_class: Any = getattr(function, "plugin_class", None)
        if class_only:
            return plugin_class or LookupObject
        call = next(
            (candidate for word in (*words, *named.values()) if (candidate := _call_of(word)) is not None), None
        )
        if call is None:
            raise AnsibleError(f"the lookup {name} needs the loader of the plugin that calls it")
        return LookupObject(function, call)

    def _action(self, name: str, words: Any, named: dict[str, Any], *, class_only: bool) -> Any:
        classes, collections = getattr(self._finder, "classes", None), named.pop("collection_list", None) or ()
        row = traits_of(name)
        file = classes.find("action", name, collections) if classes and name != row.full_name else None
        if classes and file and not unsupported_reason("action", file.name):
            loaded = classes.load(file)
            return loaded.cls if class_only else loaded.create(*words, **named)
        if not row.file and short_name(name) not in MODULE_ACTIONS:
            return None
        cls = builtin_class(row.full_name if row.name else "normal")
        return cls if class_only else cls(*words, **named)

    def get_with_context(self, name: str, *words: Any, **named: Any) -> Any:
        """Return a plugin object as `get` does, and where it is."""
        return SimpleNamespace(
            object=self.get(name, *words, **named), plugin_load_context=self.find_plugin_with_context(name)
        )

    def all(self, *_: Any, **__: Any) -> Iterator[Any]:
        """Return the plugins that are ours or users'."""
        return (self.get(name) for name in self._finder.names(self.type) if self.type in FUNCTIONS)

    def add_directory(self, *_: Any, **__: Any) -> None:
        """Do nothing: the settings determine the plugin directories."""

    def _function(self, name: str) -> Callable[..., Any] | None:
        return self._finder.function(self.type, name) if self.type in (*FUNCTIONS, "lookup") else None


def _call_of(word: Any) -> Any:
    """Return the lookup call that the loader or templar `word` belongs to, or None."""
    return getattr(word, "_call", None) or getattr(getattr(word, "_loader", None), "_call", None)


class LookupObject:
    """A lookup as an object with `run`."""

    def __init__(self, function: Callable[..., list[Any]], call: Any) -> None:
        self._function, self._call = function, call

    def run(self, terms: Any, variables: Any = None, **options: Any) -> list[Any]:
        """Return its results. It sees `variables` before those of the plugin that calls it."""
        call = self._call
        if variables is not None and variables is not call.variables:
            templar = with_plugin_variables(call.templar, variables)
            call = replace(call, templar=templar, variables=VarsView(templar))
        return self._function(terms, call, **options)


LOADERS = ("action", "become", "cache", "callback", "connection", "filter", "inventory", "lookup", "module",
           "module_utils", "shell", "strategy", "terminal", "test", "vars")  # fmt: skip


def _nothing(*_: Any) -> None:
    """Do nothing: plugins are found already."""


def contents(finder: PluginFinder) -> Mapping[str, Any]:
    """Return the members that `ansible.plugins.loader` holds."""
    return {
        **{f"{kind}_loader": PluginLoader(kind, finder) for kind in LOADERS},
        "PluginLoader": PluginLoader,
        "AnsiblePluginRemovedError": AnsiblePluginRemovedError,
        "init_plugin_loader": _nothing,
    }
