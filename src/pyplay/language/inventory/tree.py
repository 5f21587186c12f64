"""Inventories written as a tree of groups: YAML and TOML.

Each group has `hosts`, `vars` and `children`. Source: the documentation of the `yaml` and `toml` inventory plugins.
"""

from collections.abc import Callable, Mapping
from typing import Any

from pyplay.base.diagnostics.errors import InventoryError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.shapes import Variables, as_list, as_mapping
from pyplay.base.source.text import SourceMap, origin_of, origin_of_key
from pyplay.language.inventory.fragment import Fragment, GroupPart
from pyplay.language.inventory.model import merge_vars
from pyplay.language.inventory.ranges import HostRangeError, expand_host

_KEYS = ("hosts", "vars", "children")


def parse_tree(
    data: object, path: str, on_warning: Callable[[Diagnostic], None], *, lists: bool = False, merging: bool = False
) -> Fragment:
    """Parse the groups in `data`, which was read from `path`. Raises InventoryError.

    If `lists` is true, as it is for TOML, `children` and `hosts` may also be lists of names.
    """
    groups = as_mapping(data)
    if groups is None:
        message = "the file is empty" if not data else "an inventory must be a mapping of group names to groups"
        raise InventoryError([Diagnostic("inventory-tree", message, origin_of(data) or Origin(path))])
    reader = _TreeReader(path, on_warning, lists=lists, merging=merging)
    for name, body in groups.items():
        reader.group(str(name), body, groups)
    return reader.result


class _TreeReader:
    """Walks the tree of groups and collects them in `result`."""

    def __init__(self, path: str, on_warning: Callable[[Diagnostic], None], *, lists: bool, merging: bool) -> None:
        self.path, self.on_warning, self.lists = path, on_warning, lists
        self.result = Fragment(merging=merging)

    def group(self, name: str, body: object, holder: Mapping[Any, Any]) -> bool:
        """Read one group and return whether it is valid. A non-mapping is skipped with a warning."""
        origin = origin_of_key(holder, name, self.path)
        parts = SourceMap() if body is None else as_mapping(body)
        if parts is None:
            message = f"'{name}' is not a group: expected a mapping with hosts, vars or children"
            self.warn("inventory-tree", message, origin)
            return False
        part = self.result.group(name, origin)
        for key in parts:  # Keep the file's order, because only the first mention of a host can set its port.
            if key == "vars":
                merge_vars(part.vars, self.section(parts, key, name), merging=self.result.merging)
            elif key == "children":
                self.children(self.section(parts, key, name), part)
            elif key == "hosts":
                self.hosts(self.section(parts, key, name), part)
            else:
                message = f"'{key}' in group '{name}' is ignored: a group can have only hosts, vars and children"
                self.warn(
                    "inventory-tree", message, origin_of_key(parts, key, self.path), did_you_mean(str(key), _KEYS)
                )
        return True

    def children(self, children: Mapping[Any, Any], part: GroupPart) -> None:
        """Read the groups below a group."""
        for child, body in children.items():
            if self.group(str(child), body, children):
                part.children[str(child)] = origin_of_key(children, child, self.path)

    def hosts(self, hosts: Mapping[Any, Any], part: GroupPart) -> None:
        """Read the hosts of a group."""
        for host, values in hosts.items():
            where = origin_of_key(hosts, host, self.path)
            if not isinstance(host, str):
                message = f"YAML does not read this host name as text, so the host is called '{host}'"
                self.warn("inventory-tree", message, where, "put the name in quotes")
            names, port = self.names(str(host), where)
            host_vars = self.host_vars(str(host), values, where)
            for name in names:
                self.result.add_host(
                    name, part, port, SourceMap(host_vars, where, getattr(host_vars, "key_origins", {}))
                )

    def section(self, parts: Mapping[str, Any], key: str, group: str) -> Mapping[str, Any]:
        """Return the `hosts`, `vars` or `children` of a group as a mapping. A single name becomes `{name: None}`."""
        value = parts.get(key)
        if value in (None, ""):
            return {}
        entries = as_mapping(value)
        if entries is not None:
            return entries
        if isinstance(value, str) and key != "vars":
            if len(names := value.split()) > 1:  # YAML joins lines without colons into one string
                message = f"'{key}' of group '{group}' is read as a single name with spaces: '{value}'"
                hint = f"end each name with a colon, as in '{names[0]}:'"
                self.warn("inventory-tree", message, origin_of(value) or origin_of_key(parts, key, self.path), hint)
            return {value: None}
        names = as_list(value)
        if self.lists and names is not None and key != "vars":
            return dict.fromkeys(map(str, names))
        where = origin_of(value) or origin_of_key(parts, key, self.path)
        hint = f"write each name under '{key}' as a key: 'name:' without a dash" if key != "vars" else ""
        message = f"'{key}' of group '{group}' is not a mapping"
        raise InventoryError([Diagnostic("inventory-tree", message, where, help=hint)])

    def names(self, text: str, origin: Origin) -> tuple[list[str], int | None]:
        """Return the hosts that `text` expands to, and their port."""
        try:
            return expand_host(text)
        except HostRangeError as error:
            raise InventoryError([Diagnostic(error.code, str(error), origin, length=len(text))]) from error

    def host_vars(self, host: str, values: object, origin: Origin) -> Variables:
        """Return the variables of a host."""
        mapping = as_mapping(values)
        if not values or mapping is not None:
            return mapping or {}
        message = f"the variables of host '{host}' are not a mapping"
        raise InventoryError([Diagnostic("inventory-tree", message, origin_of(values) or origin)])

    def warn(self, code: str, message: str, origin: Origin, help: str = "") -> None:  # noqa: A002  # as in Diagnostic
        """Warn about an entry that is skipped, or probably a mistake."""
        self.on_warning(Diagnostic(code, message, origin, help=help, severity=Severity.WARNING))
