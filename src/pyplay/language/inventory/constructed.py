"""The `constructed` inventory plugin, which adds groups and variables to the hosts from earlier sources.

Source: the documentation of Ansible's `constructed` inventory plugin.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.base.diagnostics.errors import InventoryError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.combining import combine_layers
from pyplay.base.source.text import origin_of_key
from pyplay.language.inventory.construct import Constructor, flag
from pyplay.language.inventory.fragment import Fragment
from pyplay.language.inventory.layers import host_layers
from pyplay.language.inventory.members import short_hostname

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.base.source.text import SourceMap
    from pyplay.language.inventory.context import ParseContext, Render
    from pyplay.language.inventory.members import Host

_OPTIONS = (
    "plugin",
    "compose",
    "groups",
    "keyed_groups",
    "leading_separator",
    "strict",
    "use_extra_vars",
    "use_vars_plugins",
)


def parse_constructed(config: SourceMap, path: str, context: ParseContext) -> Fragment:
    """Apply `config`, read from `path`, to the hosts loaded so far. Raises AuthorError."""
    check_options(config, _OPTIONS, path, context)
    result = Fragment()
    constructor = Constructor(config, path, require_render(context, path, config), result)
    extra: Mapping[str, Any] = context.extra_vars if uses_extra_vars(config, context) else {}
    for name, host in context.inventory.hosts.items():
        result.add_host(name, None)
        constructor.apply(
            name, combine_layers([_variables(host, config, context), extra], merging=context.inventory.merging)
        )
        if constructor.skipped and context.settings.fact_caching != "memory" and not context.cached_facts(name):
            context.inventory.incomplete[path] = f"could not construct everything for {name}, which has no cached facts"
        constructor.skipped.clear()
    return result


def _variables(host: Host, config: SourceMap, context: ParseContext) -> dict[str, Any]:
    """Return the variables that expressions see for `host`.

    `group_vars` and `host_vars` are included only if the option `use_vars_plugins` is set. Cached facts are a
    host's words, so they replace no variable of the inventory.
    """
    inventory = context.inventory
    variables: dict[str, Any] = {
        **context.cached_facts(host.name),
        "inventory_hostname": host.name,
        "inventory_hostname_short": short_hostname(host.name),
        "inventory_file": host.inventory_file,
        "inventory_dir": host.inventory_dir,
        "group_names": inventory.group_names(host),
    }
    if flag(config, "use_vars_plugins", default=False):
        layers = host_layers(inventory, host)
    else:
        layers = [*(group.vars for group in inventory.groups_of(host)), host.vars]
    return variables | combine_layers(layers, merging=inventory.merging)


def require_render(context: ParseContext, path: str, config: SourceMap) -> Render:
    """Return the function that renders templates. Raises InventoryError if the caller did not provide one."""
    if context.render is None:
        message = "this inventory plugin needs templating, which is not available here"
        raise InventoryError([Diagnostic("inventory-source", message, origin_of_key(config, "plugin", path))])
    return context.render


def check_options(config: SourceMap, valid_options: tuple[str, ...], path: str, context: ParseContext) -> None:
    """Warn about options that the plugin does not have. ansible-core ignores them silently."""
    for key in config:
        if key not in valid_options:
            context.on_warning(
                Diagnostic(
                    "unknown-option",
                    f"the plugin '{config.get('plugin')}' has no option '{key}'",
                    origin_of_key(config, key, path),
                    length=len(str(key)),
                    help=did_you_mean(str(key), valid_options),
                    severity=Severity.WARNING,
                )
            )


def uses_extra_vars(config: SourceMap, context: ParseContext) -> bool:
    """Whether expressions can use the extra vars (`-e`). The plugin's option overrides the global setting."""
    return flag(config, "use_extra_vars", default=context.settings.inventory_use_extra_vars)
