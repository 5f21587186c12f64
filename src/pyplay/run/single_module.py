"""`pyplay module`: find a module as tasks do, and run it locally or pack it."""

import asyncio
import json
import os
import shlex
from pathlib import Path
from typing import Any, cast

from pyplay.base.config.settings import Settings, load_settings
from pyplay.base.diagnostics.errors import OptionsError, PlaybookError
from pyplay.base.source.decoding import decode_utf8
from pyplay.base.source.shapes import ModuleOptions, Result
from pyplay.base.source.splitter import parse_kv
from pyplay.base.source.text import Trusted
from pyplay.language.collections.finder import Collections
from pyplay.language.playbook.builtin import RAW_OPTIONS, takes_command_line
from pyplay.tasks.actions.registry import find_action
from pyplay.transport.connection.base import ConnectionOptions
from pyplay.transport.connection.open import Connector
from pyplay.transport.shipping.build import BuiltModule, ModuleBuilder
from pyplay.transport.shipping.client import RunnerClient
from pyplay.transport.shipping.result import parse_result
from pyplay.transport.shipping.search import ModuleSearch
lazy from pyplay.run.request import RunRequest

_SHEBANG = b"#!/usr/bin/env python3\n"
_LOCALHOST = "localhost"


def run_module(name: str, request: RunRequest, interpreter: str | None) -> Result:
    """Run the module `name` on this machine with the request's `module_args`. Raises AuthorError."""
    settings = load_settings(os.environ, str(Path.cwd()))
    module = _find_module(name, request, settings)
    args = _read_arguments(module.name, request.module_args)
    internal = {
        "_ansible_check_mode": request.check,
        "_ansible_diff": request.diff,
        "_ansible_verbosity": request.verbose,
        "_ansible_module_name": module.name,
        "_ansible_version": settings.compatible_version,
        "_ansible_no_log": False,
        **({"_ansible_compat": settings.compat} if module.builtin else {}),
    }
    return asyncio.run(_call(module, {**args, **internal}, interpreter))


def pack_module(name: str, request: RunRequest, output: str | None) -> Path:
    """Write the module `name` as an executable zip file, and return its path. Raises AuthorError."""
    module = _find_module(name, request, load_settings(os.environ, str(Path.cwd())))
    if module.style not in ("pyplay", "python"):
        message = f"'{module.name}' is not a Python module, so there is nothing to pack"
        raise OptionsError.of("no-pack", message, help=f"copy {module.main.path}")
    path = Path(output or f"{module.name.rpartition('.')[2]}.pyz")
    try:
        if path.is_file() and path.read_bytes() == module.main.source:
            raise OptionsError.of("no-pack", f"{path} is the module's source", help="choose another file with -o")
        path.write_bytes(_SHEBANG + module.zip_bytes)
        path.chmod(0o755)
    except OSError as error:
        message = f"cannot write {path}: {error.strerror}"
        raise OptionsError.of("no-pack", message, help="choose another file with -o") from error
    return path


def _find_module(name: str, request: RunRequest, settings: Settings) -> BuiltModule:
    """Find and build the module that the command line names. Raises AuthorError.

    The argument is either a path, or a name that is searched for as in a task.
    """
    directory = Path(request.playbook_dir or settings.playbook_dir or ".").expanduser().absolute()
    module_path = [part for path in request.module_path for part in path.split(os.pathsep)]
    collections = Collections.of(settings, [str(directory)])
    search = ModuleSearch(settings, [str(directory)], module_path=module_path, collections=collections)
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


def _read_arguments(name: str, text: str) -> dict[str, Any]:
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


async def _call(module: BuiltModule, args: ModuleOptions, interpreter: str | None) -> Result:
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
