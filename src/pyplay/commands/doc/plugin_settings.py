"""Read the settings of third-party plugins from their DOCUMENTATION, for `pyplay config`."""

from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

from pyplay.base.config.plugin_settings import PLUGIN_OPTIONS, PluginOption
from pyplay.base.config.setting import Setting, SettingKind
from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import is_list, is_map
from pyplay.commands.doc.files import DocFiles
from pyplay.commands.doc.text import plain_text
from pyplay.remote.module_utils.secret_names import mentions_secret

_PLUGIN_TYPES = "action become cache callback cliconf connection httpapi inventory lookup netconf shell vars"
_KINDS = {
    "bool": SettingKind.BOOL,
    "boolean": SettingKind.BOOL,
    "int": SettingKind.INT,
    "integer": SettingKind.INT,
    "float": SettingKind.FLOAT,
    "list": SettingKind.LIST,
    "path": SettingKind.PATH,
    "pathspec": SettingKind.PATHS,
    "pathlist": SettingKind.PATH_LIST,
}


def plugin_options(kind: str, names: Sequence[str], settings: Settings, directory: str) -> Sequence[PluginOption]:
    """Return the options of the plugins of type `kind`. If `names` is not empty, only those plugins are included.

    Raises OptionsError for an unknown name.
    """
    files = DocFiles(settings, directory)
    builtin = [option for option in PLUGIN_OPTIONS if option.type == kind]
    paths = files.paths(kind)
    options: list[PluginOption] = []
    for name in names or dict.fromkeys([*(option.plugin for option in builtin), *paths]):
        if builtin_options := [option for option in builtin if option.plugin == short_name(name)]:
            options += builtin_options
        elif name in paths:
            rows = [_setting(key, declared) for key, declared in files.options(paths[name]).items()]
            options += [PluginOption(kind, name, row.name, (row,), row.variables) for row in rows]
        else:
            hint = did_you_mean(name, {*paths, *(option.plugin for option in builtin)})
            raise OptionsError.of("unknown-plugin", f"no settings are known for the {kind} plugin '{name}'", help=hint)
    return options


def all_plugin_options(settings: Settings, directory: str) -> list[PluginOption]:
    """Return the options of the built-in plugins, and of all others that can be found."""
    return [option for kind in _PLUGIN_TYPES.split() for option in plugin_options(kind, (), settings, directory)]


def unknown_settings(check: Callable[[Sequence[Setting]], list[Diagnostic]], settings: Settings) -> list[Diagnostic]:
    """Return what `check` finds, given the settings of all plugins. These are read only if they can matter."""
    if not check(()):
        return []
    return check([row for option in all_plugin_options(settings, str(Path.cwd())) for row in option.rows])


def _setting(name: str, declared: Mapping[str, Any]) -> Setting:
    kind, default = _KINDS.get(str(declared.get("type")), SettingKind.TEXT), declared.get("default")
    if kind in (SettingKind.LIST, SettingKind.PATHS, SettingKind.PATH_LIST) and default is not None:
        default = tuple(default) if is_list(default) else (default,)
    text = declared.get("description")
    return Setting(
        name,
        kind,
        default,
        " ".join(plain_text(" ".join(map(str, text)) if is_list(text) else text).split()),
        env=_fields(declared.get("env"), "name"),
        ini=tuple(zip(_fields(declared.get("ini"), "section"), _fields(declared.get("ini"), "key"), strict=True)),
        variables=_fields(declared.get("vars"), "name"),
        own=False,
        secret=bool(declared.get("secret")) or mentions_secret(name) or "key" in name,
    )


def _fields(entries: Any, key: str) -> tuple[str, ...]:
    return tuple(str(entry.get(key)) for entry in entries if is_map(entry)) if is_list(entries) else ()
