"""The `ansible.*` modules that only callback plugins import."""

import multiprocessing
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any

from pyplay.base.config.fragments import callback_options
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.source.prefixes import short_name
from pyplay.plugins.api.ansible.vars.clean import copy_as_plain, strip_internal_keys
from pyplay.plugins.callbacks import builtin, views
from pyplay.plugins.callbacks.base import CallbackBase, default_methods
from pyplay.plugins.callbacks.results import AggregateStats, CallbackTaskResult
from pyplay.report.colour import COLOUR_CODES, colour_code
lazy from pyplay.plugins.adapters.user_plugins import UserPlugins
lazy from pyplay.plugins.api.ansible.playbook.play_context import PlayContext
lazy from pyplay.plugins.callbacks.console import Console
lazy from pyplay.plugins.callbacks.run_access import RunAccess


def register_modules(
    plugins: UserPlugins, console: Console, run: RunAccess, arguments: Mapping[str, Any],
    on_result_warnings: Callable[[Mapping[str, Any]], None],
) -> None:  # fmt: skip
    """Make the `ansible.*` modules that callback plugins need importable.

    `arguments` are the command line options under ansible-core's names. They become `ansible.context.CLIARGS`.
    """
    plugin_env = plugins.plugin_env()
    services = {"_pyplay_console": console, "_pyplay_config": plugin_env.config, "_pyplay_warnings": on_result_warnings}
    base = type("CallbackBase", (CallbackBase,), {**default_methods(), **services, "_display": plugin_env.display})
    classes: dict[str, type] = {}
    for name, cls in (("default", builtin.Default), ("minimal", builtin.Minimal), ("oneline", builtin.OneLine)):
        classes[name] = type("CallbackModule", (cls, base), {"CALLBACK_NAME": name, "_load_name": name})
        plugin_env.config.initialize_plugin_configuration_definitions(
            "callback", name, callback_options(name, run.settings)
        )
    modules: dict[str, dict[str, Any]] = {
        **{f"plugins.callback.{name}": {"CallbackModule": cls} for name, cls in classes.items()},
        **_view_modules(),
        "constants": {"COLOR_CODES": dict(COLOUR_CODES)},
        "context": {"CLIARGS": arguments},
        "plugins.callback": {
            "CallbackBase": base,
            "module_response_deepcopy": copy_as_plain,
            "strip_internal_keys": strip_internal_keys,
        },
        "playbook.play_context": {"PlayContext": partial(_play_context, run)},
        "utils.color": {
            **{name: getattr(console, name) for name in ("stringc", "colorize", "hostcolor")},
            "parsecolor": colour_code,
            "ANSIBLE_COLOR": console.output.colour,
        },
        "utils.multiprocessing": {"context": multiprocessing.get_context("fork")},
        "vars.manager": {"VariableManager": partial(_get_shared_manager, run.variable_manager)},
    }
    for name, members in modules.items():
        plugin_env.importer.extend(f"ansible.{name}", members)
    plugin_env.importer.import_module("ansible.plugins.loader").callback_loader.get = partial(
        _load_callback, plugins, classes
    )


def _play_context(run: RunAccess, play: views.Play | None = None, *_: Any, **__: Any) -> PlayContext:
    """Implement `PlayContext(play, passwords)`, with the settings of the run and the connection of `play`."""
    return run.play_context(connection=play.connection) if play else run.play_context()


def _get_shared_manager(manager: Any, *_: Any, **__: Any) -> Any:
    """Implement `VariableManager(…)`: a plugin that creates a variable manager gets the run's existing one."""
    return manager


def added_names() -> set[str]:
    """Return the full names of the modules and members that only callback plugins can import."""
    modules = {
        **_view_modules(),
        **{f"plugins.callback.{name}": ["CallbackModule"] for name in ("default", "minimal", "oneline")},
        "constants": ["COLOR_CODES"],
        "plugins.callback": ["module_response_deepcopy", "strip_internal_keys"],
        "utils.color": ["parsecolor", "ANSIBLE_COLOR"],
        "utils.multiprocessing": ["context"],
        "vars.manager": ["VariableManager"],
    }
    return {f"ansible.{module}.{member}".rstrip(".") for module in modules for member in ("", *modules[module])}


def _view_modules() -> dict[str, dict[str, Any]]:
    return {
        "executor.stats": {"AggregateStats": AggregateStats},
        "executor.task_result": {"CallbackTaskResult": CallbackTaskResult, "TaskResult": CallbackTaskResult},
        "playbook": {"Playbook": views.Playbook, "Play": views.Play},
        "playbook.handler": {"Handler": views.Handler},
        "playbook.included_file": {"IncludedFile": views.IncludedFile},
        "playbook.play": {"Play": views.Play},
        "playbook.role": {"Role": views.Role},
        "playbook.role_include": {"IncludeRole": views.IncludeRole},
        "playbook.task": {"Task": views.Task},
        "playbook.task_include": {"TaskInclude": views.TaskInclude},
    }


def _load_callback(
    plugins: UserPlugins, builtin_classes: Mapping[str, type], name: str, *, class_only: bool = False
) -> Any:
    """Implement `callback_loader.get`, which callbacks such as ansible-runner's use to wrap another callback.

    If the wrapped callback is not installed, `default` is used instead, so that the wrapper still receives its events.
    """
    cls = builtin_classes.get(short_name(name))
    try:
        file = None if cls else plugins.classes.find("callback", name)
    except PlaybookError:
        file = None  # the plugin was removed from its collection
    if file is not None:
        loaded = plugins.classes.load(file)
        loaded.cls._load_name = file.name  # noqa: SLF001  # read by callbacks that wrap this one
        return loaded.cls if class_only else loaded.create()
    if cls is None:
        plugins.plugin_env().display.warning(f"the parent callback plugin '{name}' was not found: using `default`")
        cls = builtin_classes["default"]
    return cls if class_only else cls()
