"""The settings of container engines and libssh, read from the environment and ansible.cfg on first use."""

import os
from collections.abc import Mapping, Sequence
from typing import Any

from pyplay.base.config.setting import Setting
from pyplay.base.config.settings_load import read_settings
from pyplay.base.source import inputs


class EngineSettings:
    """The settings of each engine's options, for one worker."""

    def __init__(self) -> None:
        self._cache: dict[str, Mapping[str, Any]] = {}

    def of(self, connection: str, options: Sequence[Setting]) -> Mapping[str, Any]:
        """Return the configured `options` of a connection by name; unset ones are None.

        Raises OptionsError for a bad value.
        """
        values = self._cache.get(connection)
        if values is None:
            rows = tuple(row for row in options if row.env or row.ini)
            values = self._cache[connection] = inputs.on_controller(_read, rows) if rows else {}
        return values


def _read(rows: Sequence[Setting]) -> Mapping[str, Any]:
    return read_settings(rows, os.environ, inputs.getcwd(), whole=False).values
