"""The options that a plugin's DOCUMENTATION declares, including its fragments' options."""

import os
from collections.abc import Mapping
from typing import Any

import yaml

from pyplay.base.source import inputs
from pyplay.base.source.decoding import to_utf8
from pyplay.base.source.prefixes import BUILTIN_PREFIX
from pyplay.base.source.shapes import is_list, is_map
from pyplay.language.collections.finder import COLLECTIONS_PACKAGE, Collections, split_name
lazy from pyplay.base.config.fragments import builtin_fragment
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.plugins.loading.importer import Importer

_LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


class PluginDocumentation:
    """Reads the options in plugins' DOCUMENTATION. `importer` loads the fragments that `collections` provide."""

    def __init__(self, importer: Importer, collections: Collections | None, settings: Settings) -> None:
        self._importer, self._collections = importer, collections
        self._settings = settings
        self._fragments: dict[str, Mapping[str, Any]] = {}

    def options(self, module: Any, path: str) -> dict[str, Any]:
        """Return the option definitions of a plugin, by name. `module` is the plugin's module, loaded from `path`."""
        return self._definitions(_documentation(module, path))

    def _definitions(self, documentation: Mapping[str, Any]) -> dict[str, Any]:
        options: dict[str, Any] = {}
        _merge_options(options, documentation.get("options"))
        extended: Any = documentation.get("extends_documentation_fragment") or ()
        for fragment in extended if is_list(extended) else str(extended).split(","):
            _merge_options(options, self._fragment(str(fragment).strip()))
        return options

    def _fragment(self, name: str) -> Mapping[str, Any]:
        name = name.removeprefix(BUILTIN_PREFIX)
        if name not in self._fragments:
            self._fragments[name] = self._read_fragment(name)
        return self._fragments[name]

    def _read_fragment(self, name: str) -> Mapping[str, Any]:
        name_parts = name.split(".")
        parts = split_name(name)
        collection = self._collections.find(parts[0]) if parts and self._collections is not None else None
        if parts is None or collection is None:
            return builtin_fragment(name, self._settings) or {}
        stem, variable = name_parts[2], ".".join(name_parts[3:])
        path = os.path.join(collection.directory("doc_fragments"), f"{stem}.py")  # noqa: PTH118  # str paths
        try:
            module = self._importer.load(path, f"{COLLECTIONS_PACKAGE}.{parts[0]}.plugins.doc_fragments.{stem}")
            text: Any = getattr(module.ModuleDocFragment, (variable or "documentation").upper(), "")
            return self._definitions(_parse_yaml(text))
        except Exception:  # noqa: BLE001  # a fragment only adds options; the plugin reports any missing one
            return {}


def _merge_options(options: dict[str, Any], new_options: Any) -> None:
    """Merge `new_options` into `options`. An option keeps its earlier attributes."""
    for name, option in new_options.items() if is_map(new_options) else ():
        options[str(name)] = {**(option if is_map(option) else {}), **options.get(str(name), {})}


def _documentation(module: Any, path: str) -> Mapping[str, Any]:
    """Return a plugin's DOCUMENTATION, from its module or from a YAML file with the same name."""
    text: Any = getattr(module, "DOCUMENTATION", "")
    for extension in (".yml", ".yaml") if not text else ():
        sidecar_path = path.removesuffix(".py") + extension
        if inputs.is_file(sidecar_path):
            sidecar = _parse_yaml(to_utf8(inputs.read_bytes(sidecar_path)).decode(errors="replace"))
            documentation = sidecar.get("DOCUMENTATION")
            return documentation if is_map(documentation) else {}
    return _parse_yaml(text)


def _parse_yaml(text: Any) -> dict[str, Any]:
    try:
        data: Any = yaml.load(text, _LOADER) if isinstance(text, str) else text  # noqa: S506  # a safe loader
    except yaml.YAMLError:
        return {}
    return data if is_map(data) else {}
