"""Resolve the options of connections to containers, pods and chroots from variables and settings.

An *engine* is the program behind such a connection, such as docker or kubectl (see `transport.connection.containers`).
"""

import json
from collections.abc import Mapping
from typing import Any

from pyplay.base.config.setting import Setting, SettingKind
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.reads import SetBy, who_may_set
from pyplay.base.source.text import origin_of
from pyplay.language.collections.homes import home_hint
from pyplay.tasks.contract.values import number, truth
from pyplay.tasks.hosts.option_sources import OptionSources, text
from pyplay.transport.connection.base import ConnectionOptions
from pyplay.transport.connection.containers.registry import ALL_ENGINES, ENGINES
from pyplay.transport.connection.kinds import DEVICE_KINDS
from pyplay.transport.connection.login.names import check_no_option
lazy from pyplay.tasks.hosts.container_settings import EngineSettings

_NON_ENGINE_KINDS = ("ssh", "openssh", "local")


def engine_name(kind: str, host: str, origin: Origin | None) -> str:
    """Return the canonical engine name for `kind`. Raises OptionsError for an unknown connection."""
    engine = ENGINES.get(kind)
    if engine is not None:
        return engine.name
    problem = "was not found" if home_hint("connection", kind) else "is not supported"
    kinds = sorted({*_NON_ENGINE_KINDS, *DEVICE_KINDS.values(), *(engine.name for engine in ALL_ENGINES)})
    hint = home_hint("connection", kind) or did_you_mean(kind, kinds) or f"choose from {', '.join(kinds)}"
    raise OptionsError.of("connection-unknown", f"{host}: connection {kind!r} {problem}", origin, help=hint)


def read_engine(
    sources: OptionSources, kind: str, cache: EngineSettings, *, shell: str, user: Any, timeout: float
) -> ConnectionOptions:
    """Return the options of a connection through the engine `kind`.

    `shell`, `user` and `timeout` apply unless the engine's own variables or settings override them. Raises OptionsError
    for invalid settings and PlaybookError for invalid variables.
    """
    engine = ENGINES[kind]
    settings = cache.of(engine.name, (*engine.options, *engine.ignored))
    for row in engine.ignored:
        if sources.variable(*row.variables) is not None or settings.get(row.name) is not None:
            name = row.variables[0]
            message = f"{name} has no effect in pyplay"
            sources.warnings.append(
                Diagnostic("ignored-option", message, help=row.doc, severity=Severity.WARNING, key=name)
            )
    values: dict[str, str] = {}
    for row in engine.options:
        value = sources.variable(*row.variables)
        value = settings.get(row.name) if value is None else value
        if value is not None:
            values[row.name] = _mapping_as_json(row, value) if row.name in engine.mappings else _as_text(row, value)
            # The value may come from a host. Secrets never go on the command line.
            if not row.secret and SetBy.PLAYBOOKS in map(who_may_set, row.variables):
                check_no_option(sources.host, row.name, values[row.name])
    if "timeout" in values:
        timeout = number(values.pop("timeout"), "timeout")
    engine_user = sources.variable(*engine.users) if engine.users else None
    address = str(sources.variable("ansible_host", *engine.hosts) or sources.host)
    login = text(user if engine_user is None else engine_user) if engine.takes_user else None
    check_no_option(sources.host, "address", address)
    check_no_option(sources.host, "user", login)
    return ConnectionOptions(
        kind=kind,
        host=sources.host,
        address=address,
        user=login,
        timeout=timeout,
        shell_executable=str((sources.variable(*engine.shells) if engine.shells else None) or shell),
        engine_options=tuple(values.items()),
    )


def _as_text(row: Setting, value: Any) -> str:
    if row.kind is SettingKind.BOOL:
        return str(truth(value, row.variables[0])).lower()
    return str(value)


def _mapping_as_json(row: Setting, value: Any) -> str:
    if not isinstance(value, Mapping):
        message = f"{row.variables[0]} is not a mapping of names to values: {value!r}"
        raise OptionsError.of("not-mapping", message, origin_of(value))
    return json.dumps(value, sort_keys=True)
