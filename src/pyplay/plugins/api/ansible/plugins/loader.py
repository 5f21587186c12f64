"""The loaders, with which a plugin finds, lists and calls other plugins."""

import sys
from types import SimpleNamespace
from typing import Any
lazy from collections.abc import Callable, Iterator, Mapping

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.prefixes import short_name
from pyplay.language.collections.finder import split_name
from pyplay.language.playbook.action_table import traits_of
from pyplay.plugins.api.ansible.errors import AnsibleError as AnsibleError
from pyplay.plugins.api.ansible.errors import AnsiblePluginRemovedError
from pyplay.plugins.api.ansible.plugins.action import MODULE_ACTIONS, builtin_action
from pyplay.plugins.api.ansible.plugins.lookup import LookupObject
from pyplay.transport.connection.kinds import WINDOWS_COLLECTIONS
lazy from pyplay.base.diagnostics.model import Diagnostic
lazy from pyplay.language.templating.lookups.base import LookupCall
lazy from pyplay.plugins.api.run import PluginRun

FUNCTIONS = ("filter", "test")


def unsupported_reason(kind: str, name: str) -> str:
    """Return why another plugin cannot load the plugin `name` of `kind`, or "" if it can."""
    is_for_windows = kind in ("action", "become", "connection") and name.startswith(WINDOWS_COLLECTIONS)
    return "it is for Windows hosts" if is_for_windows else ""


class PluginContext(SimpleNamespace):
    """The result of a plugin search, with attributes such as `resolved` and `plugin_resolved_path`."""


class PluginLoader:
    """The loader of one kind of plugins."""

    def __init__(self, kind: str, run: PluginRun) -> None:
        self.type = kind
        self._run, self._finder = run, run.finder

    def find_plugin_with_context(self, name: str, *_: Any, collection_list: Any = None, **__: Any) -> PluginContext:
        """Search for the plugin `name`, and return a `PluginContext`. Raises AnsiblePluginRemovedError."""
        try:
            found = self._finder.locate(self.type, str(name), tuple(collection_list or ()))
        except AuthorError as error:
            raise AnsiblePluginRemovedError(str(error)) from error
        return self._context(name, *found or (name, None))

    @staticmethod
    def _context(requested_name: str, name: str, path: str | None) -> PluginContext:
        is_found = path is not None
        return PluginContext(
            resolved=is_found,
            original_name=requested_name,
            plugin_resolved_name=name if is_found else None,
            resolved_fqcn=name if is_found else None,
            plugin_resolved_path=path,
            plugin_resolved_collection=(parts[0] if (parts := split_name(name)) else "") if is_found else None,
            redirect_list=[requested_name] if requested_name == name else [requested_name, name],
            removal_date=None,
            removal_version=None,
            deprecated=False,
        )

    def find_plugin(self, name: str, *_: Any, **options: Any) -> str | None:
        """Return the file of the plugin `name`, or None if there is none. Raises AnsiblePluginRemovedError."""
        return self.find_plugin_with_context(name, **options).plugin_resolved_path

    def find_plugin_with_name(self, name: str, *_: Any, **options: Any) -> tuple[str | None, str | None]:
        """Return name and file of the plugin `name`, None for both if there is none."""
        context = self.find_plugin_with_context(name, **options)
        return context.plugin_resolved_name, context.plugin_resolved_path

    def has_plugin(self, name: str, collection_list: Any = None) -> bool:
        """Whether there is a plugin of this name."""
        if self.type == "action":
            return self.get(name, class_only=True, collection_list=collection_list) is not None
        return self.find_plugin(name, collection_list=collection_list) is not None or self._function(name) is not None

    __contains__ = has_plugin

    def get(self, name: str, *args: Any, class_only: bool = False, **kwargs: Any) -> Any:
        """Return a plugin object, or None if there is no such plugin.

        A lookup sees the task's variables only if the calling plugin passes its own loader or templar.
        """
        if self.type == "action":
            return self._action(name, args, kwargs, class_only=class_only)
        if self.type == "connection" and short_name(name) == "local":
            from pyplay.plugins.api.ansible.plugins.connection.local import Connection  # noqa: PLC0415  # rarely needed

            return Connection if class_only else Connection(*args, **kwargs)
        classes: Any = getattr(self._finder, "classes", None)
        if self.type == "inventory" and (file := classes.find("inventory", name)):
            return classes.load(file).cls if class_only else classes.load(file).create()
        if self.type not in (*FUNCTIONS, "lookup"):
            self._warn(f"get('{name}') returns None")
        function = self._function(name)
        if function is None:
            return None
        if self.type in FUNCTIONS:
            return SimpleNamespace(j2_function=function, ansible_name=name, plugin_type=self.type)
        plugin_class: Any = getattr(function, "plugin_class", None)
        if class_only:
            return plugin_class or LookupObject
        call = next(
            (candidate for argument in (*args, *kwargs.values()) if (candidate := _call_of(argument)) is not None), None
        )
        return LookupObject(function, call or self._call_without_task())

    def _call_without_task(self) -> LookupCall:
        from pyplay.language.templating.lookup_call import lookup_call  # noqa: PLC0415  # rarely needed
        from pyplay.language.templating.scope import MapScope  # noqa: PLC0415
        from pyplay.language.templating.templar import Templar  # noqa: PLC0415
        from pyplay.plugins.api.standard import standard_environment  # noqa: PLC0415

        run = self._run
        call = lookup_call(Templar(standard_environment(run.settings, secrets=run.secrets), MapScope({})))

        def warn(warning: Diagnostic) -> None:
            run.display_class().warning(warning.message)

        return replace(call, on_warning=warn)

    def _action(self, name: str, args: Any, kwargs: dict[str, Any], *, class_only: bool) -> Any:
        classes, collections = getattr(self._finder, "classes", None), kwargs.pop("collection_list", None) or ()
        row = traits_of(name)
        file = classes.find("action", name, collections) if classes and name != row.full_name else None
        if classes and file and not unsupported_reason("action", file.name):
            loaded = classes.load(file)
            return loaded.cls if class_only else loaded.create(*args, **kwargs)
        if not row.file and short_name(name) not in MODULE_ACTIONS:
            return None
        cls = builtin_action(row.full_name if row.name else "normal")
        return cls if class_only else cls(*args, **kwargs)

    def get_with_context(self, name: str, *args: Any, **kwargs: Any) -> Any:
        """Return the plugin object that `get` returns, together with its `PluginContext`."""
        return SimpleNamespace(
            object=self.get(name, *args, **kwargs), plugin_load_context=self.find_plugin_with_context(name)
        )

    def all(self, *_: Any, **__: Any) -> Iterator[Any]:
        """Return the built-in and the user's filters or tests. For other kinds of plugin, return nothing."""
        return (self.get(name) for name in self._finder.names(self.type) if self.type in FUNCTIONS)

    def add_directory(self, directory: Any, *_: Any, **__: Any) -> None:
        """Only warn: the settings determine the plugin directories."""
        self._warn(f"add_directory('{directory}') has no effect")

    def _warn(self, text: str) -> None:
        caller = sys._getframe(2).f_code.co_filename  # pyright: ignore[reportPrivateUsage]  # documented
        self._run.display_class().warning(f"in pyplay, {self.type}_loader.{text}; it was called by {caller}")

    def _function(self, name: str) -> Callable[..., Any] | None:
        return self._finder.function(self.type, name) if self.type in (*FUNCTIONS, "lookup") else None


def _call_of(argument: Any) -> Any:
    """Return the `LookupCall` behind `argument`, which may be a plugin's loader or templar. Otherwise return None."""
    return getattr(argument, "_call", None) or getattr(getattr(argument, "_loader", None), "_call", None)


LOADERS = ("action", "become", "cache", "callback", "connection", "filter", "inventory", "lookup", "module",
           "module_utils", "shell", "strategy", "terminal", "test", "vars",
           "cliconf", "httpapi", "netconf")  # fmt: skip


def init_plugin_loader(*_: object) -> None:
    """Do nothing: our loaders need no initialization."""


def members_for(run: PluginRun) -> Mapping[str, object]:
    """Return the loader of each kind of plugin."""
    return {f"{kind}_loader": PluginLoader(kind, run) for kind in LOADERS}
