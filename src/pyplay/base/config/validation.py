"""`pyplay config validate`: find unknown settings in a configuration file or the environment."""

import re
from collections.abc import Mapping, Sequence

from pyplay.base.config.catalogue import all_rows
from pyplay.base.config.setting import Setting
from pyplay.base.config.settings_load import (
    OTHER_OWN_VARIABLES,
    OTHER_SECTIONS,
    OWN_SECTION,
    find_key,
    read_config,
    without_login,
)
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.diagnostics.suggest import did_you_mean

OTHER_VARIABLES = re.compile(
    r"ANSIBLE_(GALAXY_SERVER|TEST|LOOKUP|CALLBACK|INVENTORY_PLUGIN|VARS_PLUGIN|RUNAS|PSRP|WINRM)_.*"
)
"""The environment variables that correspond to `OTHER_SECTIONS`, and are not checked either."""


def unknown_in_file(path: str, plugin_rows: Sequence[Setting]) -> list[Diagnostic]:
    """Return an error for each unknown section or key in the configuration file at `path`."""
    known_keys: dict[str, set[str]] = {OWN_SECTION: set()}
    for row in (*all_rows(), *plugin_rows):
        if row.own:
            known_keys[OWN_SECTION].add(row.name)
        for section, key in row.ini:
            known_keys.setdefault(section, set()).add(key)
    errors: list[Diagnostic] = []
    for section, values in read_config(path).items():
        if section not in known_keys:
            if not re.fullmatch(OTHER_SECTIONS, section):
                hint = did_you_mean(section, known_keys)
                errors.append(Diagnostic("unknown-section", f"unknown section [{section}]", Origin(path), help=hint))
            continue
        unknown = [key for key in values if key not in known_keys[section]]
        errors += [_unknown_key(path, section, key, known_keys) for key in unknown]
    return errors


def _unknown_key(path: str, section: str, key: str, known_keys: Mapping[str, set[str]]) -> Diagnostic:
    origin, length = find_key(path, section, key)
    message = f"[{section}] has no setting '{key}'"
    hint = _home_hint(key, known_keys) or did_you_mean(key, known_keys[section])
    return without_login(Diagnostic("unknown-setting", message, origin, length=length, help=hint))


def _home_hint(key: str, known_keys: Mapping[str, set[str]]) -> str:
    """Return where `key` belongs, or "". If Ansible has the setting too, that is the place where both read it."""
    if home := next((name for name, keys in known_keys.items() if key in keys and name != OWN_SECTION), None):
        return f"it belongs under [{home}]"
    if place := next((row.ini[-1] for row in all_rows() if row.name == key and row.ini), None):
        return f"write it as '{place[1]}' under [{place[0]}]"
    return f"it belongs under [{OWN_SECTION}]" if key in known_keys[OWN_SECTION] else ""


def unknown_variables(environ: Mapping[str, str], plugin_rows: Sequence[Setting]) -> list[Diagnostic]:
    """Return an error for each environment variable that looks like a setting but is not one."""
    known_names = {"ANSIBLE_CONFIG", *OTHER_OWN_VARIABLES}
    for row in (*all_rows(), *plugin_rows):
        known_names |= {*row.env, *([row.own_env] if row.own else [])}
    of_both = {name for name in known_names if not name.startswith("PYPLAY_")}
    return [
        Diagnostic(
            "unknown-variable",
            f"{name} is not a known setting",
            help=did_you_mean(name, known_names if name.startswith("PYPLAY_") else of_both),
        )
        for name in sorted(environ)
        if name.startswith(("ANSIBLE_", "PYPLAY_")) and name not in known_names and not OTHER_VARIABLES.fullmatch(name)
    ]
