"""The base class of lookup plugins, and the adapters between such a plugin and our lookup functions."""

import os
from typing import Any
lazy from collections.abc import Callable, Mapping

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.language.templating.context import VarsView
from pyplay.language.templating.filters.plain import is_listlike, type_name
from pyplay.language.templating.lookups.base import LookupFailed
from pyplay.language.templating.lookups.options import as_terms
from pyplay.language.templating.lookups.registry import LOOKUPS
from pyplay.language.templating.lookups.search import find_file
from pyplay.plugins.api.ansible.errors import AnsibleError, AnsibleTemplateError
from pyplay.plugins.api.ansible.errors import AnsibleFileNotFound as AnsibleFileNotFound
from pyplay.plugins.api.ansible.parsing.dataloader import DataLoader
from pyplay.plugins.api.ansible.plugins import AnsiblePlugin
from pyplay.plugins.api.ansible.utils.display import display_class
from pyplay.plugins.api.plugin_options import PluginOptions
from pyplay.plugins.api.templar import PluginTemplar
from pyplay.plugins.api.variables import TaskVars, with_plugin_variables
lazy from pyplay.base.source.shapes import Variables
lazy from pyplay.language.templating.lookups.base import LookupCall
lazy from pyplay.plugins.api.run import PluginRun


class LookupBase(AnsiblePlugin):
    """The base class of user lookups. They define `run(terms, variables=None, **kwargs)`, which returns a list."""

    accept_args_markers = False
    accept_lazy_markers = False

    def __init__(self, loader: Any = None, templar: Any = None, **_: Any) -> None:
        self._loader = loader
        self._templar = templar
        self._call: LookupCall | None = getattr(loader, "_call", None)
        super().__init__()

    def run(self, terms: Any, variables: Any = None, **kwargs: Any) -> list[Any]:
        """Return the results. Plugins define it."""
        raise NotImplementedError(f"{type(self).__name__} has no run method")

    def get_basedir(self, variables: Variables) -> str:
        """Return the directory that relative names start from: the role's, else the playbook's."""
        return str(variables.get("role_path") or (self._loader.get_basedir() if self._loader else os.curdir))

    def find_file_in_search_path(
        self,
        myvars: Any,
        subdir: str,
        needle: Any,
        ignore_missing: Any = False,
    ) -> str | None:
        """Return the path of the file `needle` on the task's search path, or None.

        A missing file causes a warning, unless `ignore_missing` is true.
        """
        name = str(needle) if needle is None else os.fsdecode(needle)
        if self._call is not None:
            path = self._call.find_file(subdir, name)
        else:
            paths = myvars.get("ansible_search_path") or [self.get_basedir(myvars)]
            path = find_file(paths, self.get_basedir(myvars), subdir, name)
        if path is None and not ignore_missing and self._call is not None:
            message = f"file {name} not found in {subdir}/ on the search path"
            self._call.on_warning(Diagnostic("file-not-found", message, severity=Severity.WARNING))
        return path

    def _deprecate_inline_kv(self) -> None:
        """Do nothing: lookups call this when a term holds options."""

    @staticmethod
    def _flatten(terms: Any) -> list[Any]:
        flat: list[Any] = []
        for term in terms:
            flat.extend(term) if is_listlike(term) else flat.append(term)
        return flat

    @staticmethod
    def _combine(a: Any, b: Any) -> list[list[Any]]:
        return [LookupBase._flatten([x, y]) for x in a for y in b]

    @staticmethod
    def _flatten_hash_to_list(terms: Mapping[Any, Any]) -> list[dict[str, Any]]:
        return [{"key": key, "value": value} for key, value in terms.items()]


class PluginLookup:
    """Adapts a plugin class to our calling convention: `lookup(terms, call, **options)`.

    `path` is the plugin's file, `module` the full name of its module, and `definitions` its documented options.
    """

    def __init__(self, plugin_class: Any, name: str, module: str, path: str, definitions: Mapping[str, Any]) -> None:
        self.__name__, self.__module__ = name, module
        self.plugin_class, self.definitions, self._path = plugin_class, definitions, path
        self.pyplay_lazy = bool(
            getattr(plugin_class, "accept_args_markers", False) or getattr(plugin_class, "accept_lazy_markers", False)
        )

    def option(self, name: str, call: LookupCall) -> tuple[Any, str] | None:
        """Return an option's value and origin for the `config` lookup, or None if the plugin has no such option."""
        if name not in self.definitions:
            return None
        value, origin = self._new_options(call).use(variables=call.variables).get(name)
        if value is None and self.definitions[name].get("required"):
            raise LookupFailed(f"lookup 'config': the required option {name} is not set")
        return value, origin

    def _new_options(self, call: LookupCall) -> PluginOptions:
        config, templar = getattr(call.settings, "config_file", None), call.templar
        return PluginOptions(
            self.definitions, config, is_fact=templar.scope.is_fact, secrets=templar.environment.secrets
        )

    def __call__(self, terms: Any, call: LookupCall, /, **options: Any) -> list[Any]:
        """Run the plugin. Its errors propagate; raises LookupFailed if it does not return a list."""
        loader = DataLoader(call)
        plugin = self.plugin_class.__new__(self.plugin_class)
        plugin.__dict__.update(  # set first, because some constructors read them
            _load_name=self.__module__,
            _original_path=self._path,
            ansible_name=self.__name__,
            _call=call,
            _display=display_class(call.on_warning)(),
            _pyplay_options=self._new_options(call),
        )
        variables = TaskVars.of(call.templar)
        plugin.__init__(loader=loader, templar=PluginTemplar(loader, variables))
        try:
            results: Any = plugin.run(as_terms(terms), variables=variables, **options)
        except AnsibleTemplateError as error:
            if isinstance(error.__cause__, AuthorError):  # from the templar: ours has the place and the hint
                raise error.__cause__ from None
            raise
        if not is_listlike(results):
            raise LookupFailed(f"lookup '{self.__name__}' must return a list, not {type_name(results)}")
        return list(results)


def as_lookup(module: Any, name: str, full_name: str, definitions: Mapping[str, Any]) -> PluginLookup:
    """Return the `LookupModule` class of a plugin's `module` as a `PluginLookup`.

    Raises AnsibleError if the module has no such class.
    """
    cls = getattr(module, "LookupModule", None)
    if cls is None:
        raise AnsibleError(f"{module.__file__} has no class LookupModule")
    return PluginLookup(cls, name, full_name, str(module.__file__), definitions)


class LookupObject:
    """Wraps a lookup function as an object with a `run` method, which is what plugins expect."""

    def __init__(self, function: Callable[..., list[Any]], call: Any) -> None:
        self._function, self._call = function, call

    def run(self, terms: Any, variables: Any = None, **options: Any) -> list[Any]:
        """Run the lookup and return its results. `variables` take precedence over those of the calling plugin."""
        call = self._call
        if variables is not None:
            templar = with_plugin_variables(call.templar, variables)
            call = replace(call, templar=templar, variables=VarsView(templar))
        return self._function(terms, call, **options)


BUILTINS = LOOKUPS


def builtin_members(name: str) -> Mapping[str, object]:
    """Return the members of `ansible.plugins.lookup.NAME`."""

    class LookupModule(LookupBase):
        def run(self, terms: Any, variables: Any = None, **kwargs: Any) -> list[Any]:
            return LookupObject(LOOKUPS[name], self._call).run(terms, variables, **kwargs)

    return {"LookupModule": LookupModule}


def members_for(run: PluginRun) -> Mapping[str, object]:
    """Return the run's `Display`, and its instance."""
    return {"Display": run.display_class, "display": run.display_class()}
