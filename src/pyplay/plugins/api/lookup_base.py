"""The classes that lookup plugins need, and the adapter that runs such a plugin as one of our lookup functions.

Other kinds of plugin also use `DataLoader` and `AnsiblePlugin`.
"""

# ruff: noqa: PTH118  # pathlib would normalize the paths

from __future__ import annotations

import os
from typing import TYPE_CHECKING, Any

import yaml

from pyplay.config.ini import read_ini
from pyplay.diagnostics.errors import AuthorError, PyplayError
from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.plugins.api.display import display_class
from pyplay.plugins.api.errors import AnsibleError, AnsibleFileNotFound, AnsibleParserError, AnsibleTemplateError
from pyplay.plugins.api.plugin_options import PluginOptions
from pyplay.plugins.api.templar import PluginTemplar
from pyplay.plugins.api.variables import TaskVars
from pyplay.source import inputs
from pyplay.source.prefixes import short_name
from pyplay.source.text import Trusted, may_be_evaluated
from pyplay.source.vault import HEAD_SIZE, is_vault_text
from pyplay.source.yaml import load_text
from pyplay.templating.filters.plain import is_listlike, type_name
from pyplay.templating.lookups.base import LookupFailed
from pyplay.templating.lookups.options import as_terms
from pyplay.templating.lookups.search import find_file

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.source.shapes import Variables
    from pyplay.templating.lookups.base import LookupCall


class DataLoader:
    """The part of `ansible.parsing.dataloader.DataLoader` that plugins use to read files."""

    def __init__(self, call: LookupCall | None = None) -> None:
        self._call = call
        self._basedir = call.templar.basedir if call else ""

    @property
    def default_templar(self) -> Any:
        """The templar that does the rendering when a plugin creates Ansible's `Templar` with this loader, or None."""
        return self._call and self._call.templar

    def get_basedir(self) -> str:
        """Return the playbook's directory."""
        return self._basedir or os.curdir

    def set_basedir(self, basedir: str) -> None:
        """Change the directory that relative names start from."""
        self._basedir = basedir

    def path_dwim(self, given: str) -> str:
        """Return the absolute form of a path. A relative path starts at the playbook's directory."""
        return inputs.abspath(os.path.join(self.get_basedir(), inputs.expanduser(str(given))))

    def path_dwim_relative(self, path: str, dirname: str, source: str, is_role: bool = False) -> str:  # noqa: FBT001, FBT002
        """Return the path of `source`, searched in `dirname` below `path`, then in the playbook's directory."""
        del is_role
        return find_file([path], self.get_basedir(), dirname, source) or self.path_dwim(source)

    def path_dwim_relative_stack(self, paths: list[str], dirname: str, source: str, is_role: bool = False) -> str:  # noqa: FBT001, FBT002
        """Return the path of `source`, searched in `dirname` below each of `paths`. Raises AnsibleFileNotFound."""
        del is_role
        path = find_file(paths, self.get_basedir(), dirname, source)
        if path is None:
            raise AnsibleFileNotFound(f"file {source} not found")
        return path

    def path_exists(self, path: str) -> bool:
        """Whether there is something at a path."""
        return inputs.exists(self.path_dwim(path))

    def is_file(self, path: str) -> bool:
        """Whether there is a file at a path."""
        return inputs.is_file(self.path_dwim(path))

    def is_directory(self, path: str) -> bool:
        """Whether there is a directory at a path."""
        return inputs.is_dir(self.path_dwim(path))

    def list_directory(self, path: str) -> list[str]:
        """Return the names in a directory."""
        return sorted(inputs.listdir(self.path_dwim(path)))

    def get_text_file_contents(self, file_name: str, encoding: str | None = None) -> str:
        """Return the text of a file, decrypted if it is a vault file."""
        return self._read(file_name).decode(encoding or "utf-8", "surrogateescape")

    def _get_file_contents(self, file_name: str) -> tuple[bytes, bool]:
        """Return the decrypted bytes of a file, and whether they may be shown, which is false for a vault file."""
        path = self.path_dwim(file_name)
        try:
            with inputs.open_bytes(path) as stream:
                is_encrypted = is_vault_text(stream.read(HEAD_SIZE))
        except OSError as error:
            raise AnsibleFileNotFound(f"{path}: {error.strerror}") from error
        return self._read(file_name), not is_encrypted

    def load_from_file(self, file_name: str, cache: Any = None, unsafe: bool = False, *_: Any, **options: Any) -> Any:  # noqa: FBT001, FBT002
        """Return the data of a YAML or JSON file."""
        del cache, unsafe
        text = self.get_text_file_contents(file_name)
        return self.load(Trusted(text) if options.get("trusted_as_template") else text)

    def load(self, data: str, *_: Any, **__: Any) -> Any:
        """Return the data of a YAML or JSON text. Raises AnsibleParserError."""
        try:
            return self._parse(data)
        except (yaml.YAMLError, PyplayError) as error:
            raise AnsibleParserError(str(error)) from error

    def _parse(self, data: Any) -> Any:
        return load_text(str.__str__(data), "<plugin>") if may_be_evaluated(data) else yaml.safe_load(data)

    def is_executable(self, path: str) -> bool:
        """Whether the file at a path can be run."""
        return inputs.access(self.path_dwim(path), os.X_OK)

    def get_real_file(self, file_path: str, decrypt: bool = True) -> str:  # noqa: FBT001, FBT002
        """Return the path of a file that can be read without decrypting it. Raises AnsibleError for a vault file."""
        path = self.path_dwim(file_path)
        _, may_be_shown = self._get_file_contents(path)
        if decrypt and not may_be_shown:
            raise AnsibleError(
                f"{path} is encrypted, and pyplay does not write secrets to disk",
                help_text="read it with the unvault lookup",
            )
        return path

    def _read(self, file_name: str) -> bytes:
        path = self.path_dwim(file_name)
        try:
            if self._call is not None:
                return self._call.read_file(path)
            return inputs.read_bytes(path)
        except (LookupFailed, OSError) as error:
            raise AnsibleFileNotFound(str(error)) from error


class AnsiblePlugin:
    """The base of all plugins, with options from their DOCUMENTATION."""

    _load_name = ""
    _options: PluginOptions | None = None
    _display: Any = None

    def set_options(
        self, task_keys: Any = None, var_options: Any = None, direct: Mapping[str, Any] | None = None
    ) -> None:
        """Set the options. Those in `direct` override variables, the environment, the ini file and the defaults."""
        self._table().use(direct or {}, var_options if var_options is not None else {}, task_keys or {})
        if self._display is not None:
            for deprecation in self._table().deprecations():
                self._display.deprecated(deprecation)

    def get_option(self, option: str, hostvars: Any = None) -> Any:
        """Return the value of an option. Raises KeyError if the plugin's documentation has none of that name."""
        return self._table().get(option, hostvars)[0]

    def get_option_and_origin(self, option: str, hostvars: Any = None) -> tuple[Any, str]:
        """Return the value of an option and where it came from."""
        return self._table().get(option, hostvars)

    def get_options(self, hostvars: Any = None) -> dict[str, Any]:
        """Return all options."""
        return {name: self._table().get(name, hostvars)[0] for name in self._table().names()}

    def set_option(self, option: str, value: Any) -> None:
        """Set one option."""
        self._table().direct[option] = value

    def has_option(self, option: str) -> bool:
        """Whether there is an option of that name."""
        return option in self._table().names()

    @property
    def option_definitions(self) -> Any:
        """The documented option definitions."""
        return self._table().definitions

    def matches_name(self, possible_names: list[str]) -> bool:
        """Whether the plugin was loaded by one of these names."""
        return short_name(getattr(self, "ansible_name", self._load_name)) in map(short_name, possible_names)

    def _table(self) -> PluginOptions:
        if self._options is None:
            self._options = PluginOptions({})
        return self._options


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
        ignore_missing: Any = False,  # noqa: FBT002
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
        config: Any = getattr(call.settings, "config_file", None)
        secrets = call.templar.environment.secrets
        options = PluginOptions(self.definitions, lambda: read_ini(config), variables=call.variables, secrets=secrets)
        value, origin = options.get(name)
        if value is None and self.definitions[name].get("required"):
            raise LookupFailed(f"lookup 'config': the required option {name} is not set")
        return value, origin

    def __call__(self, terms: Any, call: LookupCall, /, **options: Any) -> list[Any]:
        """Run the plugin. Its errors propagate; raises LookupFailed if it does not return a list."""
        loader = DataLoader(call)
        config: Any = getattr(call.settings, "config_file", None)
        plugin = self.plugin_class.__new__(self.plugin_class)
        plugin.__dict__.update(  # set first, because some constructors read them
            _load_name=self.__module__,
            _original_path=self._path,
            ansible_name=self.__name__,
            _call=call,
            _display=display_class(call.on_warning)(),
            _options=PluginOptions(
                self.definitions,
                lambda: read_ini(config),
                is_fact=call.templar.scope.is_fact,
                secrets=call.templar.environment.secrets,
            ),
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
