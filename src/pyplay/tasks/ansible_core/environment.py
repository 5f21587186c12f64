"""The settings of ansible-core, beyond those that it finds in the same ansible.cfg and environment as pyplay."""

import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any, cast

from pyplay.base.config.setting import Setting, SettingKind
from pyplay.base.config.settings import SETTINGS, Settings
from pyplay.base.source import inputs
lazy from pyplay.tasks.context import TaskContext

PLAYBOOK = Path(__file__).with_name("playbook") / "serve.yml"
_ONLY_EXECUTING = {
    **dict.fromkeys(("ASK_PASS", "ASK_VAULT_PASS", "BECOME_ASK_PASS", "ENABLE_TASK_DEBUGGER", "TASK_TIMEOUT"), "0"),
    **dict.fromkeys(("RETRY_FILES_ENABLED", "DEBUG"), "0"),
    **dict.fromkeys(("CALLBACKS_ENABLED", "STDOUT_CALLBACK"), "default"),
    **dict.fromkeys(("CALLBACK_PLUGINS", "VARS_PLUGINS"), str(PLAYBOOK)),  # no directory, so it holds no plugins
    "CACHE_PLUGIN": "memory",
    "INVENTORY_ENABLED": "host_list",
    "LOG_PATH": os.devnull,
    "VARS_ENABLED": "",
}
READ_AT_START = ("ANSIBLE_COLLECTIONS_PATH", "ANSIBLE_CONFIG", "ANSIBLE_LIBRARY", "ANSIBLE_VERBOSITY")
"""The variables of `passed_on` that no plugin reads later, so that local tasks can see the user's own values."""
_PASSWORD_FILES = ("BECOME_PASSWORD_FILE", "CONNECTION_PASSWORD_FILE", "VAULT_IDENTITY_LIST", "VAULT_PASSWORD_FILE")


def switched_off(directory: Path) -> dict[str, str]:
    """Return the variables that switch off what pyplay does itself. `directory` is that of the server."""
    (unused := directory / "unused").write_text("the passwords come with each task")  # no script is run again
    values = _ONLY_EXECUTING | dict.fromkeys(_PASSWORD_FILES, str(unused)) | {"LOCAL_TEMP": str(directory)}
    return {f"ANSIBLE_{name}": value for name, value in values.items()}


def passed_on(context: TaskContext) -> dict[str, str]:
    """Return the variables for what ansible-core would not find by itself.

    These are the command line, the settings that were made under pyplay's names, and the environment of a saved plan.
    """
    settings, options = context.settings, context.options
    variables = {row.env[-1]: _as_text(row, getattr(settings, row.name)) for row in _own(settings) if not row.secret}
    for row in SETTINGS:
        if (origin := settings.origins.get(row.name, "")) in row.env:
            variables[origin] = inputs.environ().get(origin, "")
    variables |= {
        "ANSIBLE_CONFIG": settings.config_file or "",
        "ANSIBLE_COLLECTIONS_PATH": os.pathsep.join(map(os.path.dirname, context.names.collections.roots)),
        "ANSIBLE_VERBOSITY": str(options.verbosity or ""),
    }
    if options.module_path:
        variables["ANSIBLE_LIBRARY"] = os.pathsep.join((*options.module_path, *settings.library))
    return {name: value for name, value in variables.items() if value}


def secret_settings(settings: Settings) -> dict[str, Any]:
    """Return the secrets that were set under pyplay's names, as host variables: they belong in no environment."""
    return {row.variables[0]: getattr(settings, row.name) for row in _own(settings) if row.secret and row.variables}


def _own(settings: Settings) -> Iterator[Setting]:
    """Yield Ansible's settings that `[pyplay]` or a `PYPLAY_*` variable has set."""
    own = {name for name, origin in settings.origins.items() if origin.startswith(("PYPLAY_", "[pyplay]"))}
    return (row for row in SETTINGS if row.env and row.name in own)


def _as_text(row: Setting, value: object) -> str:
    if isinstance(value, tuple):
        return (os.pathsep if row.kind is SettingKind.PATHS else ",").join(map(str, cast("tuple[Any, ...]", value)))
    return "" if value is None else str(value)
