"""The `generator` inventory plugin. It creates a host for every combination of the values under `layers`.

Source: the documentation of Ansible's `generator` inventory plugin.
"""

from collections.abc import Mapping
from itertools import product
from math import prod
from typing import Any

from pyplay.base.diagnostics.errors import InventoryError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source import limits
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.shapes import Variables, as_list, as_mapping
from pyplay.base.source.text import SourceMap, origin_of, origin_of_key
from pyplay.language.inventory.fragment import Fragment, GroupPart
from pyplay.language.inventory.ranges import MAX_NAMES
lazy from pyplay.language.inventory.context import ParseContext, Render

_OPTIONS = ("plugin", "hosts", "layers", "use_extra_vars")


def parse_generator(config: SourceMap, path: str, context: ParseContext) -> Fragment:
    """Return the hosts and groups that `config`, read from `path`, generates. Raises AuthorError."""
    for key in config.keys() - _OPTIONS:
        message, origin = f"the plugin 'generator' has no option '{key}'", origin_of_key(config, key, path)
        hint = did_you_mean(str(key), _OPTIONS)
        context.on_warning(
            Diagnostic("unknown-option", message, origin, len(str(key)), help=hint, severity=Severity.WARNING)
        )
    hosts = as_mapping(config.get("hosts"))
    if hosts is None or not isinstance(hosts.get("name"), str):
        raise _error("'hosts' must be a mapping with a 'name' template", origin_of_key(config, "hosts", path))
    layers = _layers(config, path)
    if prod(map(len, layers.values())) > MAX_NAMES:
        raise _error(
            f"the layers produce {prod(map(len, layers.values())):,} hosts; the limit is {MAX_NAMES:,}",
            origin_of_key(config, "layers", path),
            limits.EXCEEDED,
        )
    uses_extra_vars = read_boolean(config.get("use_extra_vars", context.settings.inventory_use_extra_vars))
    extra: Mapping[str, Any] = context.extra_vars if uses_extra_vars else {}
    generator = _Generator(path, context.render)
    for combination in product(*layers.values()):
        generator.host(hosts, {**dict(zip(layers, combination, strict=True)), **extra})
    return generator.result


def _layers(config: SourceMap, path: str) -> dict[str, list[Any]]:
    layers = as_mapping(config.get("layers"))
    origin = origin_of_key(config, "layers", path)
    if layers is None:
        raise _error("'layers' must be a mapping of names to lists", origin)
    for name, values in layers.items():
        if as_list(values) is None:
            raise _error(f"layer '{name}' is not a list", origin_of(values) or origin)
    return dict(layers)


class _Generator:
    """Makes hosts and their groups, one combination at a time."""

    def __init__(self, path: str, render: Render) -> None:
        self.path, self.render = path, render
        self.result = Fragment()

    def host(self, template: Mapping[str, Any], variables: Variables) -> None:
        """Add the host for one combination of layers, with its groups."""
        name = str(self.render(template["name"], variables))
        self.result.add_host(name, None)
        for parent in template.get("parents") or ():
            group = self.group(parent, variables, name)
            self.result.add_host(name, group[1])

    def group(self, template: Any, variables: Variables, child: str) -> tuple[str, GroupPart]:
        """Add the group that `template` describes, with its own parents and variables.

        `template` is an entry in the `parents` list of the host or group `child`.
        """
        entry = as_mapping(template)
        if entry is None or not entry.get("name"):
            message = (
                f"Element {child} has a parent with no name. Each entry of 'parents' must be a mapping with 'name'"
            )
            raise _error(message, origin_of(template) or Origin(self.path))
        name = str(self.render(entry["name"], variables))
        part = self.result.group(name, origin_of(entry["name"]))
        for key, value in (as_mapping(entry.get("vars")) or SourceMap()).items():
            # Templates nested in mappings and lists are rendered later, by plays (observed with ansible-core 2.21).
            part.vars[str(key)] = self.render(value, variables) if isinstance(value, str) else value
        for parent in entry.get("parents") or ():
            _, parent_part = self.group(parent, variables, name)
            parent_part.children[name] = origin_of(entry["name"]) or Origin(self.path)
        return name, part


def _error(message: str, origin: Origin, code: str = "generator") -> InventoryError:
    return InventoryError([Diagnostic(code, message, origin)])
