"""Keep the settings of a stopped run, and put them in force again when it is resumed.

`ANSIBLE_INVENTORY=staging pyplay site.yml` may be resumed from a shell that lacks the variable. Its second half must
not go to the default inventory. So the checkpoint has the values themselves, whether they came from the environment or
from a file. It has no passwords; those are read again.
"""

from __future__ import annotations

import os
import re
from collections.abc import Container, Mapping
from pathlib import Path
from typing import Any

from pyplay.base.config.settings import SETTINGS, Settings, load_settings
from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.remote.module_utils.secret_names import may_be_secret

_PREFIXES = ("ANSIBLE_", "PYPLAY_")
_PASSWORD_IN_URL = re.compile(r"(://[^/@:]*):[^/]*(?=@)|\b\w*password=[^&\s]*")
_URLS = ("executor", "ledger_url", "history_url")
_OF_THE_TERMINAL = ("color_", "nocolor", "force_color", "progress", "editor", "pager", "diff_reveal")
"""How the names of the settings begin that depend on where the user sits. They are not kept."""
_SECRET_FILES = ("vault_password_file", "connection_password_file", "become_password_file", "private_key_file")
"""Settings that often name a temporary file. If it is gone, the present value applies."""


@dataclass(frozen=True, slots=True)
class Configuration:
    """The settings of a run.

    Attributes:
        values, origins, config_file: As in `Settings`, without the secret settings.
        locked: The settings among `values` whose URL had a password.
        environment: The variables that plugins and container engines read by themselves.
    """

    values: Mapping[str, Any]
    origins: Mapping[str, str]
    config_file: str | None
    locked: frozenset[str]
    environment: Mapping[str, str]


@dataclass(frozen=True, slots=True)
class Restored:
    """The `settings` to go on with.

    Attributes:
        overruled: The settings that a new run would have another value for.
        lost: The settings that could not be restored, because their password is not given now.
    """

    settings: Settings
    overruled: list[str]
    lost: list[str]


def configuration_of(settings: Settings, compared: Container[str]) -> Configuration:
    """Return what a checkpoint keeps of `settings` and of the environment. `restore` explains `compared`."""
    names = [row.name for row in SETTINGS if not (row.secret or row.name.startswith(_OF_THE_TERMINAL))]
    values = {name: getattr(settings, name) for name in names}
    values |= {name: _without_password(getattr(settings, name)) for name in _URLS}
    return Configuration(
        values,
        {name: origin for name, origin in settings.origins.items() if name in values},
        settings.config_file,
        frozenset(name for name in _URLS if values[name] != getattr(settings, name)),
        {name: os.environ[name] for name in _configuring_variables() if name not in compared},
    )


def restore(stored: Configuration, compared: Container[str]) -> Restored:
    """Give this process the environment of the stopped run, and return its settings. Raises OptionsError.

    The variables in `compared` are the playbook's own, and stay as they are.
    """
    before = dict(os.environ)
    for name in _configuring_variables():
        if name not in compared:
            del os.environ[name]
    os.environ.update({name: value for name, value in stored.environment.items() if name not in compared})
    directory = str(Path.cwd())
    present = load_settings(os.environ, directory)
    values = {row.name: stored.values[row.name] for row in SETTINGS if row.name in stored.values}
    if values.get("max_host_data") is None:  # how 0.3.0 stored the default
        values.pop("max_host_data", None)
    for name in _SECRET_FILES:
        if values.get(name) and not Path(values[name]).exists():
            del values[name]
    lost = [name for name in sorted(stored.locked) if _without_password(getattr(present, name)) != values[name]]
    values = {name: value for name, value in values.items() if name not in stored.locked}
    origins = {name: origin for name, origin in present.origins.items() if name not in values} | {
        name: origin for name, origin in stored.origins.items() if name in values
    }
    config_file = stored.config_file if stored.config_file and Path(stored.config_file).exists() else None
    settings = present.changed(**values, origins=origins, config_file=config_file)
    return Restored(settings, _overruled(settings, before, directory), lost)


def _overruled(settings: Settings, environ: Mapping[str, str], directory: str) -> list[str]:
    try:
        fresh = load_settings(environ, directory)
    except AuthorError:
        return []
    names = sorted(fresh.origins.keys() | settings.origins.keys())
    return [name for name in names if getattr(fresh, name) != getattr(settings, name)]


def _configuring_variables() -> list[str]:
    """Return the names of the environment variables that configure pyplay or a plugin, and hold no secret."""
    secret = {name for row in SETTINGS if row.secret or row.name in _URLS for name in (row.own_env, *row.env)}
    return [
        name
        for name, value in os.environ.items()
        if name.startswith(_PREFIXES)
        and not (name in secret or may_be_secret(name) or _PASSWORD_IN_URL.search(value))
        and not any(word.upper() in name for word in _OF_THE_TERMINAL)
    ]


def _without_password(url: str | None) -> str | None:
    return url and _PASSWORD_IN_URL.sub(lambda found: found[1] or "", url)
