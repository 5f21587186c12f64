"""The built-in documentation fragments that plugins name in `extends_documentation_fragment`.

A fragment is a shared set of option definitions. These are generated from our settings table.
"""

from typing import Any

from pyplay.base.config.plugin_settings import PLUGIN_OPTIONS
from pyplay.base.config.setting import Setting, SettingKind
from pyplay.base.config.settings import SETTINGS, Settings
from pyplay.base.source.prefixes import short_name

_CONSTRUCTED: dict[str, Any] = {
    "compose": {"description": "Variables, each with its expression.", "type": "dict", "default": {}},
    "groups": {"description": "Groups, each with the condition for a host to join it.", "type": "dict", "default": {}},
    "keyed_groups": {"description": "Groups that are named after the value of a `key`.", "type": "list", "default": []},
    "leading_separator": {
        "description": "Whether a keyed group without a prefix starts with its separator.",
        "type": "bool",
        "default": True,
    },
    "strict": {"description": "Whether an expression that fails is an error.", "type": "bool", "default": False},
}


def builtin_fragment(name: str, settings: Settings | None = None) -> dict[str, Any] | None:
    """Return the options of the fragment `name`, or None if it is not built in.

    If `settings` is given, its values become the options' defaults.
    """
    match short_name(name):
        case "vars_plugin_staging":
            text = "When the plugin runs; by default the setting run_vars_plugins decides."
            return {"stage": {"description": text, "type": "str", "choices": ["all", "task", "inventory"]}}
        case "inventory_cache":
            rows = (row for row in SETTINGS if row.name.startswith("inventory_cache"))
            return {row.name.removeprefix("inventory_"): _option_definition(row, settings) for row in rows}
        case "constructed":
            extra = next(row for row in SETTINGS if row.name == "inventory_use_extra_vars")
            return {**_CONSTRUCTED, "use_extra_vars": _option_definition(extra, settings)}
        case "result_format_callback":
            return callback_options("minimal", settings)
        case "default_callback":
            formats = callback_options("minimal")
            return {key: value for key, value in callback_options("default", settings).items() if key not in formats}
        case _:
            return None


def callback_options(plugin: str, settings: Settings | None = None) -> dict[str, Any]:
    """Return the options of a built-in callback, in the form of a plugin's DOCUMENTATION."""
    options = (option for option in PLUGIN_OPTIONS if (option.type, option.plugin) == ("callback", plugin))
    return {option.name: _option_definition(option.rows[0], settings) for option in options}


def _option_definition(row: Setting, settings: Settings | None) -> dict[str, Any]:
    return {
        "description": row.doc,
        "type": row.kind.value if row.kind in (SettingKind.BOOL, SettingKind.INT) else "str",
        "default": row.default if settings is None else getattr(settings, row.name),
        "env": [{"name": name} for name in (*row.env, row.own_env)],
        "ini": [{"section": section, "key": key} for section, key in row.ini],
    }
