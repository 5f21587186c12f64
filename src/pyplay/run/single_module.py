"""`pyplay module`: find a module as tasks do, and run it locally or pack it."""

from __future__ import annotations

import asyncio
import json
import os
import shlex
import sys
from pathlib import Path
from typing import TYPE_CHECKING, Any, cast

from pyplay.actions.registry import find_action
from pyplay.config.settings import load_settings
from pyplay.connection.base import ConnectionOptions
from pyplay.connection.open import Connector
from pyplay.content.collection_finder import Collections
from pyplay.diagnostics.errors import OptionsError, PlaybookError
from pyplay.playbook.builtin import RAW_OPTIONS, takes_command_line
from pyplay.shipping.build import ModuleBuilder
from pyplay.shipping.client import RunnerClient
from pyplay.shipping.result import parse_result
from pyplay.shipping.search import ModuleSearch
from pyplay.source.decoding import decode_utf8
from pyplay.source.splitter import parse_kv
from pyplay.source.text import Trusted

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.config.settings import Settings
    from pyplay.shipping.build import BuiltModule

FAILED = 2
_SHEBANG = b"#!/usr/bin/env python3\n"
_LOCALHOST = "localhost"


def run_module(params: Mapping[str, Any]) -> int:
    """Run the module on this machine and print its result. Return 2 if it failed, otherwise 0. Raises AuthorError."""
    settings = _settings()
    module = find_module(params, settings)
    args = read_arguments(module.name, params["words"])
    internal = {
        "_ansible_check_mode": params["check"],
        "_ansible_diff": params["diff"],
        "_ansible_verbosity": params["verbose"],
        "_ansible_module_name": module.name,
        "_ansible_version": settings.compatible_version,
        "_ansible_no_log": False,
    }
    result = asyncio.run(_call(module, {**args, **internal}, params["interpreter"]))
    sys.stdout.write(json.dumps(result, indent=4, ensure_ascii=False) + "\n")
    return FAILED if result.get("failed") else 0


def pack_module(params: Mapping[str, Any]) -> int:
    """Write the module as an executable zip file, print its path, and return 0. Raises AuthorError."""
    module = find_module(params, _settings())
    if module.style not in ("pyplay", "python"):
        message = f"'{module.name}' is not a Python module, so there is nothing to pack"
        raise OptionsError.of("no-pack", message, help=f"copy {module.main.path}")
    path = Path(params["output"] or f"{module.name.rpartition('.')[2]}.pyz")
    try:
        path.write_bytes(_SHEBANG + module.zip_bytes)
        path.chmod(0o755)
    except OSError as error:
        message = f"cannot write {path}: {error.strerror}"
        raise OptionsError.of("no-pack", message, help="choose another file with -o") from error
    sys.stdout.write(f"{path}\n")
    return 0


def _settings() -> Settings:
    return load_settings(os.environ, os.getcwd())  # noqa: PTH109  # str paths


def find_module(params: Mapping[str, Any], settings: Settings) -> BuiltModule:
    """Find and build the module that the command line names. Raises AuthorError.

    The argument is either a path, or a name that is searched for as in a task.
    """
    directory = Path(params["playbook_dir"] or settings.playbook_dir or ".").expanduser().absolute()
    module_path = [part for path in params["module_path"] for part in path.split(os.pathsep)]
    collections = Collections.of(settings, [str(directory)])
    search = ModuleSearch(settings, [str(directory)], module_path=module_path, collections=collections)
    name: str = params["module"]
    is_path = "/" in name or (name.endswith(".py") and Path(name).is_file())
    roles = sorted(str(role) for role in directory.glob("roles/*") if (role / "library").is_dir())
    try:
        builder = ModuleBuilder(search)
        module = builder.build_file(Path(name)) if is_path else builder.build(name, roles=roles)
    except PlaybookError as error:
        if find_action(name) is None:
            raise
        raise _controller_only_error(name) from error
    if module.action_plugin or (module.builtin and find_action(name) is not None):
        raise _controller_only_error(name)
    return module


def _controller_only_error(name: str) -> OptionsError:
    """Return the error for a module that runs partly or entirely on the controller."""
    message = f"'{name}' runs on the controller, so it cannot be run or packed as a module"
    return OptionsError.of(
        "no-module", message, help=f"run it as a task: pyplay adhoc localhost -c local -m {shlex.quote(name)}"
    )


def read_arguments(name: str, text: str) -> dict[str, Any]:
    """Parse `text` as the arguments of module `name`. Raises AuthorError."""
    if text.startswith("@"):
        try:
            text = decode_utf8(Path(text[1:]).expanduser().read_bytes(), text[1:])
        except OSError as error:
            message = f"cannot read {text[1:]}: {error.strerror}"
            raise OptionsError.of("module-args", message, help="-a @FILE takes a JSON file") from error
        return _json_arguments(text)
    if text.lstrip().startswith("{"):
        return _json_arguments(text)
    options = RAW_OPTIONS if takes_command_line(name) else None
    return {key: str(value) for key, value in parse_kv(Trusted(text), raw_options=options).items()}


def _json_arguments(text: str) -> dict[str, Any]:
    """Parse `text` as a JSON mapping of arguments. An outer `ANSIBLE_MODULE_ARGS` key is removed."""
    try:
        value = json.loads(text)
    except ValueError as error:
        raise OptionsError.of(
            "module-args", f"the arguments are not valid JSON: {error}", help="-a '{\"x\": 1}'"
        ) from error
    if not isinstance(value, dict):
        raise OptionsError.of("module-args", "the arguments must be a mapping of options", help="-a '{\"x\": 1}'")
    inner = cast("dict[str, Any]", value)
    wrapped: Any = inner.get("ANSIBLE_MODULE_ARGS", inner)
    return cast("dict[str, Any]", wrapped) if isinstance(wrapped, dict) else inner


async def _call(module: BuiltModule, args: Mapping[str, Any], interpreter: str | None) -> dict[str, Any]:
    """Run the module on this machine, as a task with `connection: local` would. Raises PyplayError.

    It runs in a Runner, the helper process that executes modules on a host.
    """
    connector = Connector()
    try:
        connection = await connector.open(ConnectionOptions(kind="local", host=_LOCALHOST, address=_LOCALHOST))
        runner = await RunnerClient.start(connection, None, interpreter, host=_LOCALHOST, address=_LOCALHOST)
        try:
            return parse_result(await runner.call(module, args))
        finally:
            await runner.close()
    finally:
        await connector.close()
