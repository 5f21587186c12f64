"""Resolve the options of a become or connection plugin for one task.

Plugins run on the controller and often put their options into shell commands, so a host must not control those options.
Facts are therefore ignored here. A value that comes from a task result is refused unless it is harmless.
"""

import re
import shlex
from collections.abc import Mapping
from typing import Any

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.source.reads import SetBy, data_as_option_error, is_data, who_may_set_plugin_option
from pyplay.base.source.shapes import is_map
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.own_variables import for_option
from pyplay.language.templating.scope import MISSING, OverlayScope, Stage, unwrapped
from pyplay.language.variables.trust import resolve_tracking_data
from pyplay.plugins.api.ansible.errors import AnsibleError
from pyplay.plugins.tasks.action_values import as_data
lazy from pyplay.plugins.loading.class_plugins import LoadedPlugin
lazy from pyplay.plugins.tasks.plugin_code import PluginCode
lazy from pyplay.tasks.hosts.option_sources import OptionSources

_SHELL_SYNTAX = re.compile(r"""^-|[\s;&|$`<>()'"\\]""")
_PLAIN_WORD = re.compile(r"[\w:][\w.:@%+-]*")


def read_options(
    plugin: PluginCode | LoadedPlugin, sources: OptionSources, keywords: Mapping[str, Any]
) -> dict[str, Any]:
    """Return the values of all options that the plugin documents. Raises OptionsError and templating errors.

    `keywords` come from the task and the command line. They rank below variables and above settings.
    """
    definitions = plugin.definitions or {}
    variables = {
        place["name"]: _variable(sources, place["name"], option)
        for option, definition in definitions.items()
        for place in definition.get("vars") or ()
    }
    options = plugin.plugin_env.config.new_options(definitions).use(None, variables, keywords)
    try:
        values = {name: as_data(value) for name, value in options.values().items()}
    except AnsibleError as error:
        file = plugin.file
        message = f"{sources.host}: the {file.kind} plugin '{file.name}': {error}"
        hint = f"run `pyplay doc -t {file.kind} {shlex.quote(file.name)}` to list its options"
        raise OptionsError.of("plugin-option", message, sources.task.origin, help=hint) from error
    values = {name: sources.host if value == "inventory_hostname" else value for name, value in values.items()}
    if _SHELL_SYNTAX.search(sources.host) and sources.host in values.values():  # add_host may take a name from a result
        message = f"the host name {sources.host!r} contains shell syntax, and a plugin may use it in a command"
        raise OptionsError.of("data-as-option", message, sources.task.origin, help="give the host a plain name")
    return values


def _variable(sources: OptionSources, name: str, option: str) -> Any:
    """Return the rendered variable `name` as if there were no facts, or None if it is not set."""
    raw = MISSING if name == "inventory_hostname" else _without_facts(sources, name)
    if raw is MISSING:
        return sources.host if name in ("ansible_host", "inventory_hostname") else None
    strict = who_may_set_plugin_option(name, option) is SetBy.USERS
    if strict and is_data(raw):
        raise data_as_option_error(name, sources.task.origin)
    value, from_data = resolve_tracking_data(raw, for_option(sources.templar.at(Stage.UNCONNECTED), raw, strict=strict))
    if value is OMIT:
        return None
    if from_data and not strict and not option.endswith(("pass", "password")):
        _check_plain(sources, name, value)
    return value


def check_user_and_port(sources: OptionSources) -> None:
    """Raise OptionsError if the user or port comes from a task result and is not a plain name.

    This needs its own check, because a connection plugin receives the user and port even if it documents no variables
    for them.
    """
    for name in ("ansible_user", "ansible_ssh_user"):
        if name in sources.defined:
            _variable(sources, name, "remote_user")
    for name, raw in (("remote_user", sources.task.remote_user), ("port", sources.task.port)):
        value, from_data = resolve_tracking_data(
            raw, for_option(sources.keyword_templar or sources.templar, raw, strict=False)
        )
        if from_data and value is not OMIT:
            _check_plain(sources, name, value)


def _check_plain(sources: OptionSources, name: str, value: Any) -> None:
    if value and not _PLAIN_WORD.fullmatch(str(value)):
        message = f"{sources.host}: {name} came from a result and is not a plain name; a plugin may use it in a command"
        raise OptionsError.of("data-as-option", message, sources.task.origin, help=f"set {name} in the inventory")


def _without_facts(sources: OptionSources, name: str) -> Any:
    """Return the unrendered value that the variable `name` would have if there were no facts, or MISSING."""
    scope: Any = sources.templar.scope
    facts = scope.get("ansible_facts")
    is_fact = is_map(facts) and (name in facts or name.removeprefix("ansible_") in facts)
    while isinstance(scope, OverlayScope):  # the loop's item, and what earlier items have set
        extra, scope = scope.parts
        if name in extra and not is_fact:
            return extra[name]
    return unwrapped(scope).find_without_facts(name)
