"""Decide whether two hosts of one name are the same, such as `web1` of staging and `web1` of production.

The history, the status, pending handlers and `resume` all ask here. No host is contacted and no template is rendered.
"""

from __future__ import annotations

import os
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.diagnostics.errors import AuthorError
from pyplay.history.origin import digest, playbook_identity
from pyplay.inventory.layers import host_layers
from pyplay.inventory.varfiles import VarsFiles
from pyplay.source import inputs
from pyplay.source.project_roots import project_root
from pyplay.startup.fork_safety import cached_property
from pyplay.templating.syntax import is_template

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.inventory.model import Inventory

_ADDRESS_VARIABLES = ("ansible_host", "ansible_ssh_host")
_ROUTE_VARIABLES = (
    *_ADDRESS_VARIABLES,
    "ansible_connection",
    "ansible_port",
    "ansible_ssh_port",
    "ansible_ssh_args",
    "ansible_ssh_common_args",
    "ansible_ssh_extra_args",
)


class HostIdentity(NamedTuple):
    """What tells a host from its namesakes. Each part is a digest, or empty if it is unknown.

    Attributes:
        address: Its `ansible_host`. The records of 0.4.0 have only this part.
        route: Its address, port, connection and SSH arguments, if all are written out.
        inventory: The file that lists it. The digest of a directory is a prefix of those of its files.
        workspace: The workspace of the ledger, if one is named.
    """

    address: str = ""
    route: str = ""
    inventory: str = ""
    workspace: str = ""

    def __str__(self) -> str:
        return ":".join(self).rstrip(":")

    @classmethod
    def parse(cls, text: str) -> HostIdentity:
        """Return the identity that `str` has turned into `text`."""
        return cls(*text.split(":", 3))

    def matches(self, other: HostIdentity) -> bool:
        """Whether both have the same route, or else differ in nothing that both know."""
        if self.route and self.route == other.route:
            return True
        pairs = (self.address, other.address), (self.inventory, other.inventory), (self.workspace, other.workspace)
        return all(ours.startswith(theirs) or theirs.startswith(ours) for ours, theirs in pairs)


def inventory_name(source: str) -> str:
    """Return a name for an inventory's file or directory that is the same in every checkout. A host list has none."""
    path = os.path.expanduser(source)  # noqa: PTH111  # never raises
    if not path or ("," in path and not os.path.lexists(path)):
        return ""
    if os.path.isdir(path):  # noqa: PTH112  # never raises
        return inventory_name(f"{path}/*").removesuffix("/*")
    return os.path.normpath("/".join(playbook_identity(path)))


def _short(text: str) -> str:
    return digest(text)[:8] if text else ""


def source_identity(source: str, workspace: str) -> HostIdentity:
    """Return the identity that matches all hosts of the inventory `source`."""
    inventory = "".join(map(_short, inventory_name(source).split("/")))
    return HostIdentity(inventory=inventory, workspace="" if workspace == "default" else _short(workspace))


def _in_checkout(path: str) -> str:
    """Return where `path` is now. A saved plan may be applied in another checkout than the one that it has read."""
    if not path.startswith("/"):  # a host list
        return ""
    return path if os.path.lexists(path) else os.path.abspath(os.path.relpath(path, inputs.getcwd()))  # noqa: PTH100  # str paths


class HostIdentities:
    """The identities of the hosts of `inventory`. Each stays as it was when it was first asked for.

    `playbook_vars` are the `group_vars` and `host_vars` beside the playbook. A machine that `is_pulling` speaks for
    itself, whichever file lists it.
    """

    def __init__(
        self,
        inventory: Inventory,
        playbook_vars: VarsFiles,
        extra_vars: Mapping[str, Any],
        workspace: str,
        *,
        is_pulling: bool = False,
    ) -> None:
        self._inventory, self._playbook_vars, self._extra_vars = inventory, playbook_vars, extra_vars
        self._workspace, self._is_pulling = workspace, is_pulling
        self._of_source, self._in_checkout = cache(source_identity), cache(_in_checkout)
        self._known: dict[str, HostIdentity] = {}

    def of(self, host: str) -> HostIdentity:
        """Return the identity of `host`."""
        if host not in self._known:
            listed, values = self.as_listed(host), self._route_values(host)
            address = next(filter(None, map(values.get, _ADDRESS_VARIABLES)), "")
            is_written_out = address and not any(map(is_template, values.values()))
            route = _short(repr(sorted(values.items()))) if is_written_out else ""
            self._known[host] = listed._replace(address=listed.address or _short(address), route=route)
        return self._known[host]

    def as_listed(self, host: str) -> HostIdentity:
        """Return the parts of the identity that need no `group_vars` or `host_vars`."""
        return self._of_source(self._file_of(host), self._workspace)._replace(address=_short(self.listed_address(host)))

    def listed_address(self, host: str) -> str:
        """Return the `ansible_host` that stands beside `host` in the inventory, or ""."""
        listed = self._inventory.hosts.get(host)
        try:
            return str(listed.vars.get("ansible_host") or "") if listed else ""
        except AuthorError:  # it is encrypted
            return ""

    def _file_of(self, host: str) -> str:
        listed = self._inventory.hosts.get(host)
        return self._in_checkout(listed.inventory_file or "") if listed and not self._is_pulling else ""

    def _route_values(self, host: str) -> dict[str, str]:
        if (listed := self._inventory.hosts.get(host)) is None:
            return {}
        files = [source for source in self._inventory.vars_files if type(source) is VarsFiles]  # no plugins
        try:
            layers = *host_layers(self._inventory, listed, [self._playbook_vars], files), self._extra_vars
            return {name: f"{layer[name]}" for layer in layers for name in _ROUTE_VARIABLES if name in layer}
        except AuthorError:  # a run reports that itself, and `status` needs no vault password
            return {}

    @cached_property
    def _root(self) -> Path:
        return project_root(Path(self._in_checkout(self._playbook_vars.basedir)))

    def mark(self, host: str, *, for_ledger: bool = False) -> str:
        """Return the identity as pending handlers store it: with the inventory's path in the project.

        A ledger has its workspace already, and follows a host to a new address.
        """
        identity, file = self.of(host), self._file_of(host)
        kept = HostIdentity(route=identity.route) if for_ledger else identity._replace(inventory="")
        return f"{kept} {file and os.path.relpath(file, self._root)}"

    def has_mark(self, host: str, mark: str) -> bool:
        """Whether `host` is the one that had this `mark`. An inventory that is gone may have been renamed."""
        kept, _, file = mark.partition(" ")
        source = str(self._root / file) if file and os.path.lexists(self._root / file) else ""
        return self.of(host).matches(HostIdentity.parse(kept)._replace(inventory=self._of_source(source, "").inventory))
