"""Decide whether two hosts of one name are the same, such as `web1` of staging and `web1` of production.

The history, the status, pending handlers and `resume` all ask here. No host is contacted.

There are three answers: the same on evidence (`is_same`), possibly the same (`matches`), and different. Only the first
lets a run end another's failure, or use up its pending handler.
"""

from __future__ import annotations

import os
from collections import ChainMap
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from functools import cache, cached_property, partial
from pathlib import Path
from typing import Any, NamedTuple

from pyplay.base.blocking import AHEAD, NotAhead
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.project_roots import project_root
from pyplay.history.origin import digest, playbook_identity
from pyplay.language.inventory.layers import host_layers
from pyplay.language.inventory.model import LOCALHOST_NAMES, Inventory
from pyplay.language.inventory.varfiles import VarsFiles
from pyplay.language.templating.syntax import is_template

_ADDRESS_VARIABLES = ("ansible_host", "ansible_ssh_host")
_PORT_VARIABLES = ("ansible_port", "ansible_ssh_port")
_CONNECTION = "ansible_connection"
_SSH_VARIABLES = ("ansible_ssh_args", "ansible_ssh_common_args", "ansible_ssh_extra_args")
_ROUTE_VARIABLES = (*_ADDRESS_VARIABLES, *_PORT_VARIABLES, _CONNECTION, *_SSH_VARIABLES)
_SSH_CONNECTIONS = ("ssh", "smart", "openssh", "paramiko", "paramiko_ssh")


class HostIdentity(NamedTuple):
    """What tells a host from its namesakes. Each part is a digest, or empty if it is unknown.

    Attributes:
        address: Its `ansible_host`, as written. The records of 0.4.0 have only this part.
        route: Its address, port, connection and SSH arguments, if all are written out.
        inventory: The file that lists it. The digest of a directory is a prefix of those of its files.
        workspace: The workspace of the ledger, if one is named.
        overlays: The inventory's other sources, separated by spaces. Any of them may decide where the host is.
        target, port: Its address and port, with templates rendered.
        overrides: What the command line has changed about its route, even if that is nothing.
    """

    address: str = ""
    route: str = ""
    inventory: str = ""
    workspace: str = ""
    overlays: str = ""
    target: str = ""
    port: str = ""
    overrides: str = ""

    def __str__(self) -> str:
        return ":".join(self).rstrip(":")

    @classmethod
    def parse(cls, text: str) -> HostIdentity:
        """Return the identity that `str` has turned into `text`."""
        return cls(*text.split(":", len(cls._fields) - 1))

    def matches(self, other: HostIdentity) -> bool:
        """Whether both may be one host: they have the same route, or else differ in nothing that both know."""
        if self == other or (self.route and self.route == other.route):
            return True
        parts = "address", "inventory", "workspace", "target", "port"
        are_nested = self._has_overlays_of(other) or other._has_overlays_of(self)
        return are_nested and all(_agree(getattr(self, part), getattr(other, part)) for part in parts)

    def is_same(self, other: HostIdentity) -> bool:
        """Whether there is evidence that both are one host: the same route, or the same entry of one inventory."""
        return bool(self.route and self.route == other.route) or (self.is_same_entry(other) and self.matches(other))

    def is_same_entry(self, other: HostIdentity) -> bool:
        """Whether both come from the same sources and options, whichever address those have given them."""
        return (
            (self.inventory, self.overrides) == (other.inventory, other.overrides)
            and _agree(self.workspace, other.workspace)
            and self._has_overlays_of(other)
            and other._has_overlays_of(self)
        )

    def answers_for(self, other: HostIdentity) -> bool:
        """Whether a run on this host settles what a run has left on `other`. A record of 0.4.0 allows no evidence."""
        return self.is_same(other) if other.overrides else self.matches(other)

    def _has_overlays_of(self, other: HostIdentity) -> bool:
        return all(any(_agree(ours, theirs) for ours in self.overlays.split()) for theirs in other.overlays.split())


def _agree(ours: str, theirs: str) -> bool:
    return ours.startswith(theirs) or theirs.startswith(ours)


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


def _source_digest(source: str) -> str:
    return "".join(map(_short, inventory_name(source).split("/")))


def source_identity(source: str, workspace: str, sources: Iterable[str] = ()) -> HostIdentity:
    """Return the identity that matches all hosts which `source` lists, in an inventory made of `sources`."""
    inventory = _source_digest(source)
    overlays = sorted({each for each in map(_source_digest, sources) if not inventory.startswith(each)})
    named = "" if workspace == "default" else _short(workspace)
    return HostIdentity(inventory=inventory, workspace=named, overlays=" ".join(overlays))


def _route_of(layers: Iterable[Mapping[str, Any]]) -> dict[str, str]:
    route = {name: f"{layer[name]}" for layer in layers for name in _ROUTE_VARIABLES if name in layer}
    if short_name(route.get(_CONNECTION, "")) in _SSH_CONNECTIONS:  # any client reaches the same host
        del route[_CONNECTION]
    return route


def _in_checkout(path: str) -> str:
    """Return where `path` is now. A saved plan may be applied in another checkout than the one that it has read."""
    if not path.startswith("/"):  # a host list
        return ""
    return path if os.path.lexists(path) else os.path.abspath(os.path.relpath(path, inputs.getcwd()))  # noqa: PTH100  # str paths


class HostIdentities:
    """The identities of the hosts of `inventory`. Each stays as it was when it was first asked for.

    `playbook_vars` are the `group_vars` and `host_vars` beside the playbook, and `connection` is the value of `-c`.
    A machine that `is_pulling` speaks for itself, unless a file of its checkout lists it.
    """

    def __init__(
        self,
        inventory: Inventory,
        playbook_vars: VarsFiles,
        extra_vars: Mapping[str, Any],
        workspace: str,
        render: Callable[[Any, Mapping[str, Any]], Any],
        *,
        connection: str | None = None,
        is_pulling: bool = False,
    ) -> None:
        self._inventory, self._playbook_vars, self._extra_vars = inventory, playbook_vars, extra_vars
        self._workspace, self._is_pulling, self._render = workspace, is_pulling, render
        self._options = {_CONNECTION: connection} if connection and not is_pulling else {}
        self._of_source, self._in_checkout = cache(source_identity), cache(_in_checkout)
        self._known: dict[str, HostIdentity] = {}

    def of(self, host: str) -> HostIdentity:
        """Return the identity of `host`."""
        if host not in self._known:
            file, *sources = self._paths_of(host)
            identity = self._of_source(file, self._workspace, tuple(sources))
            identity = identity._replace(address=_short(self.listed_address(host)), overrides=_short("[]"))
            with suppress(AuthorError):  # a run reports that itself, and `status` needs no vault password
                identity = self._with_route(host, identity)
            self._known[host] = identity
        return self._known[host]

    @cached_property
    def of_inventory(self) -> str:
        """A digest of all the files and lists that make up the inventory."""
        names = {inventory_name(self._in_checkout(source)) or source for source in self._inventory.parsed}
        return digest("\n".join(sorted(names)))

    def listed_address(self, host: str) -> str:
        """Return the `ansible_host` that stands beside `host` in the inventory, or ""."""
        listed = self._inventory.hosts.get(host)
        try:
            return str(listed.vars.get("ansible_host") or "") if listed else ""
        except AuthorError:  # it is encrypted
            return ""

    def _paths_of(self, host: str) -> list[str]:
        """Return the file that lists `host`, or "", and then all sources."""
        listed = self._inventory.hosts.get(host)
        file = self._in_checkout(listed.inventory_file or "") if listed else ""
        if self._is_pulling and (host in LOCALHOST_NAMES or not Path(file).is_relative_to(inputs.getcwd())):
            return [""]
        return [file, *map(self._in_checkout, self._inventory.sources)]

    def _with_route(self, host: str, identity: HostIdentity) -> HostIdentity:
        """Return `identity` with the parts that come from variables. Raises AuthorError."""
        if (listed := self._inventory.hosts.get(host)) is None:
            return identity
        files = [source for source in self._inventory.vars_files if type(source) is VarsFiles]  # no plugins
        layers = host_layers(self._inventory, listed, [self._playbook_vars], files)
        route = _route_of([{} if host in LOCALHOST_NAMES else self._options, *layers, self._extra_vars])
        overrides = route.items() ^ _route_of(layers).items()
        if not (route or overrides):
            return identity
        address = next(filter(None, map(route.get, _ADDRESS_VARIABLES)), "")
        is_written_out = address and not any(map(is_template, route.values()))
        # `status` may not see the playbook's variables, so those of the inventory come first.
        stack: list[Any] = [*layers, *host_layers(self._inventory, listed, (), files), self._extra_vars]
        variables = ChainMap[str, Any]({"inventory_hostname": host}, *reversed(stack))
        return identity._replace(
            address=identity.address or _short(address),
            route=_short(repr(sorted(route.items()))) if is_written_out else "",
            target=_short(self._rendered(host, route.keys() & _ADDRESS_VARIABLES, variables)),
            port=_short(self._rendered(host, route.keys() & _PORT_VARIABLES, variables)),
            overrides=_short(repr(sorted(overrides))),
        )

    def _rendered(self, host: str, names: set[str], variables: Mapping[str, Any]) -> str:
        """Return the value of one of `names`, or "" if it needs more than `variables`, or would run a program."""
        value = variables[min(names)] if names else ""
        if not is_template(f"{value}"):
            return f"{value}"
        token = AHEAD.set(True)
        try:
            with inputs.view().continuation()(None):
                return f"{self._render(value, variables)}".replace(host, "*")  # it outlasts a rename of the host
        except AuthorError, NotAhead:
            return ""
        finally:
            AHEAD.reset(token)

    @cached_property
    def _root(self) -> Path:
        return project_root(Path(self._in_checkout(self._playbook_vars.basedir)))

    def mark(self, host: str) -> str:
        """Return the identity as a pending handler stores it: with the inventory's paths in the project."""
        paths = (path and os.path.relpath(path, self._root) for path in self._paths_of(host))
        return f"{self.of(host)._replace(inventory='', overlays='')} " + "\t".join(paths)

    def owes(self, host: str, marks: str) -> bool:
        """Whether a pending handler with these `marks` is due on `host`.

        The first line is the `mark` of the host that was notified. A host that only may be that one, as after a change
        of address, runs the handler once, but cannot use it up: `after_run` adds its mark as another line.
        """
        owner, *done = marks.split("\n")
        may_be = partial(self._may_be, host)
        return self._is_owner(host, owner) or (may_be(owner) and not any(map(may_be, done)))

    def after_run(self, host: str, marks: str) -> str:
        """Return the `marks` of a pending handler once `host` has run it, or "" if that has used it up."""
        return "" if self._is_owner(host, marks.partition("\n")[0]) else f"{marks}\n{self.mark(host)}"

    def _is_owner(self, host: str, mark: str) -> bool:
        return self.of(host).answers_for(self._marked(mark, bool))

    def _may_be(self, host: str, mark: str) -> bool:
        marked = self._marked(mark, os.path.lexists)  # a source that is gone may have been renamed
        return self.of(host).matches(marked) or self.of(host).is_same_entry(marked)

    def _marked(self, mark: str, counts: Callable[[str], bool]) -> HostIdentity:
        kept, _, names = mark.partition(" ")
        paths = (name and os.path.normpath(self._root / name) for name in names.split("\t"))
        file, *sources = (path if counts(path) else "" for path in paths)
        place = self._of_source(file, "", tuple(sources))
        return HostIdentity.parse(kept)._replace(inventory=place.inventory, overlays=place.overlays)
