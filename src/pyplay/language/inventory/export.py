"""Present an inventory the way `ansible-inventory` does, for `--list`, `--host` and `--graph`.

Source: the documentation and output of `ansible-inventory`.
"""

import datetime as dt
import json
from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from typing import Any

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.combining import combine_layers
from pyplay.base.source.shapes import Result, Variables, as_list, as_mapping
from pyplay.base.source.text import Trusted
from pyplay.base.source.vault import SECRET_SCALARS, Secret, VaultText
from pyplay.language.inventory.layers import Layer, VarsSource, host_layers
from pyplay.remote.module_utils.no_log import MASK
lazy from pyplay.language.inventory.members import Group, Host
lazy from pyplay.language.inventory.model import Inventory


class InventoryView:
    """Produces the data that `pyplay inventory` prints.

    Args:
        export: Whether to show each variable on the group or host that sets it. If false, each host shows all its
            variables, including inherited ones.
        hosts: The hosts to show (`--limit`). None means all.
        playbook_vars: The `group_vars` and `host_vars` next to a playbook.
        inventory_vars: If given, these sources replace the `group_vars` and `host_vars` next to the inventory.
        extra_vars: Variables to show with every host.
        with_facts: A function that takes a host's name and layers of variables, and adds the host's cached facts.
        hidden: The names of variables to leave out.
        names_profile: Whether `_meta` names the JSON profile, as it does since ansible-core 2.19.
    """

    def __init__(
        self,
        inventory: Inventory,
        *,
        export: bool = False,
        hosts: Iterable[str] | None = None,
        playbook_vars: Sequence[VarsSource] = (),
        inventory_vars: Sequence[VarsSource] | None = None,
        extra_vars: Variables | None = None,
        with_facts: Callable[[str, list[Layer]], list[Layer]] = lambda _, layers: layers,
        hidden: Container[str] = (),
        names_profile: bool = True,
    ) -> None:
        self.inventory, self.export, self.with_facts = inventory, export, with_facts
        self.playbook_vars, self.extra_vars = playbook_vars, extra_vars or {}
        self.inventory_vars = inventory.vars_files if inventory_vars is None else inventory_vars
        self._hidden, self._names_profile = hidden, names_profile
        self.allowed = None if hosts is None else frozenset(hosts)

    # -- variables

    def host_vars(self, host: Host) -> dict[str, Any]:
        """Return the variables to show for `host`."""
        if not self.export:
            layers = host_layers(self.inventory, host, self.playbook_vars, self.inventory_vars)
            return self._combined([*self.with_facts(host.name, layers), self.extra_vars])
        files = [*self.inventory_vars, *self.playbook_vars]
        own_layers = [host.vars, *(values for source in files if (values := source.host(host.name)))]
        return self._combined(own_layers)

    def group_vars(self, group: Group) -> dict[str, Any]:
        """Return the variables set on `group` itself, including its priority unless that is the default."""
        files = [*self.inventory_vars, *self.playbook_vars]
        layers = [group.vars, *(layer for source in files if (layer := source.group(group.name)))]
        values = self._combined(layers)
        if group.priority != 1:
            values["ansible_group_priority"] = group.priority
        return values

    def hosts_of(self, group: Group) -> list[str]:
        """Return the direct members of `group` that `--limit` allows."""
        if self.allowed is None:
            return list(group.hosts)
        return [name for name in group.hosts if name in self.allowed]

    # -- output formats

    def list_data(self) -> dict[str, Any]:
        """Return the data that `--list` prints as JSON: the groups, and the host variables under `_meta`.

        Host and group names are wrapped in `Trusted`, so that `json_text` does not mark them as `__ansible_unsafe`.
        """
        result: Result = {}
        for name in self._group_names():
            group = self.inventory.groups[name]
            entry: dict[str, Any] = {}
            if name != "all":
                entry["hosts"] = list(map(Trusted, self.hosts_of(group)))
            entry["children"] = list(map(Trusted, group.children))
            if self.export:
                entry["vars"] = self.group_vars(group)
            non_empty = {key: value for key, value in entry.items() if value}
            if non_empty:
                result[name] = non_empty
        meta: dict[str, Any] = {"hostvars": {}}
        if self._names_profile:
            meta["profile"] = Trusted("inventory_legacy")
        for name, host in self.inventory.hosts.items():
            values = self.host_vars(host) if self.allowed is None or name in self.allowed else {}
            if values:
                meta["hostvars"][name] = values
        return {"_meta": meta, **result}

    def tree_data(self) -> dict[str, Any]:
        """Return the data that `--list --yaml` prints: a tree of nested groups.

        A host's variables are shown only where the host first appears.
        """
        seen_hosts: set[str] = set()
        seen_groups: set[str] = set()

        def describe(group: Group) -> dict[str, Any]:
            entry: dict[str, Any] = {}
            children: dict[str, Any] = {}
            for name in group.children:
                if name in seen_groups:
                    children[name] = {}
                    continue
                seen_groups.add(name)
                child_entry = describe(self.inventory.groups[name])
                if child_entry:
                    children[name] = child_entry
            if children:
                entry["children"] = children
            hosts = {
                name: self._host_vars_once(name, seen_hosts) for name in self.hosts_of(group) if group.name != "all"
            }
            if hosts:
                entry["hosts"] = hosts
            variables = self.group_vars(group) if self.export else None
            if variables:
                entry["vars"] = variables
            return entry

        top = describe(self.inventory.groups["all"])
        return {"all": top} if top else {}

    def toml_data(self) -> dict[str, Any]:
        """Return the data that `--list --toml` prints: one table per group, children as lists of names."""
        seen: set[str] = set()
        result: Result = {}
        has_ungrouped = bool(self.inventory.groups["ungrouped"].hosts)

        def add(group: Group) -> None:
            entry: dict[str, Any] = result.setdefault(group.name, {})
            for name in group.children:
                if name == "ungrouped" and not has_ungrouped:
                    continue
                if group.name != "all":
                    entry.setdefault("children", []).append(name)
                if name not in result:
                    add(self.inventory.groups[name])
            hosts = {host: self._host_vars_once(host, seen) for host in self.hosts_of(group) if group.name != "all"}
            variables = self.group_vars(group) if self.export else None
            entry.update({key: value for key, value in (("hosts", hosts), ("vars", variables)) if value})

        add(self.inventory.groups["all"])
        return {name: entry for name, entry in result.items() if entry}

    def host_data(self, name: str) -> dict[str, Any]:
        """Return the data that `--host` prints. Raises OptionsError if there is no such host."""
        host = self.inventory.get_host(name)
        if host is None:
            hint = did_you_mean(name, self.inventory.hosts)
            raise OptionsError([Diagnostic("unknown-host", f"host '{name}' is not in the inventory", help=hint)])
        return self.host_vars(host)

    def graph_text(self, name: str = "all", *, show_vars: bool = False) -> str:
        """Return the text that `--graph` prints for the group `name`. Raises OptionsError if there is no such group."""
        if name not in self.inventory.groups:
            hint = did_you_mean(name, self.inventory.groups)
            raise OptionsError([Diagnostic("unknown-group", f"group '{name}' is not in the inventory", help=hint)])
        return "\n".join(self._graph(self.inventory.groups[name], 0, show_vars=show_vars))

    # -- internals

    def _combined(self, layers: list[Layer]) -> dict[str, Any]:
        values = combine_layers(layers, merging=self.inventory.merging)
        for name in [name for name in values if name in self._hidden]:
            del values[name]
        return values

    def _host_vars_once(self, name: str, seen: set[str]) -> dict[str, Any]:
        if name in seen:
            return {}
        seen.add(name)
        return self.host_vars(self.inventory.hosts[name])

    def _group_names(self) -> list[str]:
        return self.inventory.descendants("all")

    def _graph(self, group: Group, depth: int, *, show_vars: bool) -> list[str]:
        lines = [_branch(f"@{group.name}:", depth)]
        for child in group.children:
            lines += self._graph(self.inventory.groups[child], depth + 1, show_vars=show_vars)
        if group.name != "all":
            for name in self.inventory.groups[group.name].hosts:
                lines.append(_branch(name, depth + 1))
                if show_vars:
                    lines += _variables(self.host_vars(self.inventory.hosts[name]), depth + 2)
        if show_vars:
            lines += _variables(self.group_vars(group), depth + 1)
        return lines


def _branch(text: str, depth: int) -> str:
    return f"{'  |' * depth}--{text}" if depth else text


def _variables(values: Mapping[str, Any], depth: int) -> list[str]:
    return [_branch(f"{{{key} = {_mask_vault(values[key])}}}", depth) for key in sorted(values, key=str)]


def _mask_vault(value: Any) -> Any:
    """Return `value` for display, with encrypted values masked (`ansible-inventory` would show them)."""
    return MASK if isinstance(value, VaultText) else plain(value)


def plain(value: Any, *, mark: bool = False, reveal: bool = False) -> Any:
    """Convert `value` to plain Python types. A `!vault` value becomes `{"__ansible_vault": ciphertext}`.

    If `mark` is true, an untrusted string, which must not be rendered, becomes `{"__ansible_unsafe": text}`. Values
    from fully encrypted files are replaced by asterisks, unless `reveal` is true.
    """
    if isinstance(value, VaultText):
        return {"__ansible_vault": str.__str__(value)}
    if isinstance(value, str):
        if isinstance(value, Secret) and not reveal:
            return MASK
        return {"__ansible_unsafe": value} if mark and not isinstance(value, Trusted) else str.__str__(value)
    if isinstance(value, SECRET_SCALARS):
        return value if reveal else MASK
    mapping = as_mapping(value)
    if mapping is not None:
        return {plain(key): plain(item, mark=mark, reveal=reveal) for key, item in mapping.items()}
    items = as_list(value)
    if items is None:
        return value
    return [plain(item, mark=mark, reveal=reveal) for item in items]


def json_text(data: Mapping[str, Any], *, reveal: bool = False, mark: bool = True) -> str:
    """Return `data` as `ansible-inventory` prints JSON: keys sorted, indented by four spaces. See also `plain`."""
    converted = _with_text_keys(plain(data, mark=mark, reveal=reveal))
    return json.dumps(converted, indent=4, sort_keys=True, ensure_ascii=False, default=_json_default)


def _with_text_keys(value: Any) -> Any:
    """Return `value` with the keys that JSON will show. Only those can be sorted: YAML's may be of mixed types."""
    if (mapping := as_mapping(value)) is not None:
        return {_key_text(key): _with_text_keys(item) for key, item in mapping.items()}
    return value if (items := as_list(value)) is None else list(map(_with_text_keys, items))


def _key_text(key: Any) -> str:
    return json.dumps(key) if key is None or isinstance(key, int | float) else _json_default(key)


def _json_default(value: Any) -> Any:
    if isinstance(value, dt.date | dt.datetime):
        return value.isoformat()
    if isinstance(value, bytes):
        return value.decode(errors="replace")
    return sorted(value, key=str) if isinstance(value, set | frozenset) else str(value)  # pyright: ignore[reportUnknownArgumentType, reportUnknownVariableType]  # any set
