"""The members of an inventory: hosts and groups."""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import field
from types import MappingProxyType
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.text import SourceMap
lazy from pyplay.base.source.shapes import Variables

NO_VARS: Mapping[str, Any] = MappingProxyType({})
"""The mapping shared by all hosts without variables; see `Host.own_vars`."""


@dataclass(slots=True)
class Host:
    """One host.

    To save time and memory, hosts without variables share `NO_VARS`, and hosts in the same groups share one `groups`
    tuple.

    Attributes:
        groups: The groups that list the host directly, in order.
        source: The inventory source that first listed the host.
        implicit: Whether this is the localhost that exists although no inventory lists it.
    """

    name: str
    vars: Variables = field(default_factory=lambda: NO_VARS)
    groups: tuple[str, ...] = ()
    source: str | None = None
    implicit: bool = False

    def own_vars(self) -> SourceMap:
        """Return the host's variables as a mapping that is safe to change, replacing a shared mapping if necessary."""
        variables = self.vars
        if not isinstance(variables, SourceMap):
            self.vars = variables = SourceMap(variables)
        return variables

    @property
    def inventory_file(self) -> str | None:
        """The file that first listed this host. None if the host came from a host list or was added at run time."""
        return self.source

    @property
    def inventory_dir(self) -> str | None:
        """The directory of `inventory_file`."""
        return os.path.dirname(self.source) if self.source else None  # noqa: PTH120  # str paths


@dataclass(slots=True)
class Group:
    """One group. `hosts` and `children` hold names, in the order in which they were added.

    If two groups have the same depth, the variables of the group with the higher `priority` win.
    """

    name: str
    vars: SourceMap = field(default_factory=SourceMap)
    hosts: dict[str, None] = field(default_factory=dict[str, None])
    children: dict[str, Origin | None] = field(default_factory=dict[str, "Origin | None"])
    parents: dict[str, None] = field(default_factory=dict[str, None])
    priority: int = 1


def short_hostname(name: str) -> str:
    """Return `inventory_hostname_short`: the name without its domain. An IPv4 address stays whole."""
    parts = name.split(".")
    return name if len(parts) == 4 and all(word.isdigit() for word in parts) else parts[0]
