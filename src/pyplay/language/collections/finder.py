"""Find installed Ansible collections and the plugins in them, following the redirects in `meta/runtime.yml`.

This module only locates files. It never imports a collection's code.
Source: the Ansible documentation, "Collection structure" and "Using collections"; observed in ansible-core 2.21.
"""

# ruff: noqa: PTH118, PTH119  # paths stay strings, spelled as the user wrote them

from __future__ import annotations

import os
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from functools import cached_property
from typing import Any

lazy import yaml

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.source import inputs
from pyplay.base.source.decoding import decode, to_utf8
from pyplay.base.source.shapes import is_list, is_map
from pyplay.language.collections.ansible_package import package_directories
from pyplay.remote.module_utils.core_version import COMPATIBLE
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.language.collections.requires import is_satisfied, read_requirement

COLLECTIONS_PACKAGE = "ansible_collections"
"""The name of the directory that holds collections as NAMESPACE/NAME. It is also their top-level Python package."""

_DIRECTORIES = {"roles": "roles", "playbooks": "playbooks", "tasks": "tasks", "modules": "plugins/modules"}
_MAX_REDIRECTS = 20


@dataclass(frozen=True, slots=True)
class Route:
    """The `plugin_routing` entry of one plugin: its redirect, removal notice or deprecation."""

    redirect: str = ""
    tombstone: str | None = None
    deprecation: str | None = None
    action_plugin: str = ""  # for a module: the action plugin that runs it


@dataclass(frozen=True, slots=True)
class ResolvedPlugin:
    """A plugin's full name and file, after following redirects.

    `path` is empty if the redirects end at a built-in plugin or at one that is not installed. `notices` are the
    deprecation warnings collected on the way; the caller adds their location.
    """

    name: str
    path: str
    notices: tuple[Diagnostic, ...] = ()


class Collection:
    """One collection: its name (`namespace.name`) and its directory."""

    def __init__(self, name: str, path: str) -> None:
        self.name, self.path = name, path
        self._plugins_by_kind: dict[str, dict[str, str]] = {}

    def directory(self, kind: str) -> str:
        """Return the directory of `roles`, `playbooks`, `tasks`, `modules`, or of plugins of any other kind."""
        return os.path.join(self.path, _DIRECTORIES.get(kind) or f"plugins/{kind}")

    def plugins(self, kind: str) -> Mapping[str, str]:
        """Return the files of all plugins or modules of `kind`, by name.

        The file `sub/name.py` is listed as `sub.name`.

        If several files differ only in their extension, the `.py` file wins. Documentation files (`name.yml`) are
        ignored.
        """
        if kind not in self._plugins_by_kind:
            self._plugins_by_kind[kind] = inputs.on_controller(list_plugins, self.directory(kind))
        return self._plugins_by_kind[kind]

    @cached_property
    def runtime(self) -> Mapping[str, Any]:
        """The contents of `meta/runtime.yml`, empty if there is none. Raises PlaybookError if it cannot be read."""
        path = os.path.join(self.path, "meta", "runtime.yml")
        if not inputs.is_file(path):
            return {}
        text = to_utf8(inputs.read_bytes(path)).decode(errors="replace")
        try:
            data: Any = yaml.load(text, Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader))  # noqa: S506  # both are safe
        except yaml.YAMLError as error:
            raise PlaybookError.of(
                "bad-collection", f"the collection {self.name} cannot be used: {error}", Origin(path)
            ) from error
        return data if is_map(data) else {}

    def check_version(self, version: str) -> Diagnostic | None:
        """Return a warning if `requires_ansible` in `meta/runtime.yml` excludes ansible-core `version`, else None."""
        path = os.path.join(self.path, "meta", "runtime.yml")
        if not inputs.is_file(path):
            return None
        requirement = read_requirement(decode(inputs.read_bytes(path), path))
        try:
            if is_satisfied(requirement, version):
                return None
            text = f"it requires ansible-core {requirement}"
        except ValueError as error:
            text = f"its requires_ansible is invalid: {error}"
        return Diagnostic(
            "collection-version",
            f"Collection {self.name} does not support Ansible version {version}: {text}",
            Origin(path),
            severity=Severity.WARNING,
            help="install a compatible version, or set compatible_version or collections_on_ansible_version_mismatch",
        )

    def routes(self, kind: str) -> Mapping[str, Any]:
        """Return the collection's routing entries for plugins of `kind`, by name."""
        return _sub_mapping(_sub_mapping(self.runtime, "plugin_routing"), kind)

    def route(self, kind: str, name: str) -> Route:
        """Return the collection's routing entry for its plugin `name` of `kind`."""
        entry = _sub_mapping(self.routes(kind), name)
        if not entry:
            return Route()
        tombstone, deprecation = entry.get("tombstone"), entry.get("deprecation")
        return Route(
            str(entry.get("redirect") or ""),
            None if tombstone is None else _removal_notice(tombstone, "was removed"),
            None if deprecation is None else _removal_notice(deprecation, "will be removed"),
            str(entry.get("action_plugin") or ""),
        )

    @cached_property
    def action_groups(self) -> dict[str, frozenset[str]]:
        """The full names of the modules that each action group lists itself. See also `extended_groups`."""
        return {group: frozenset(names) for group, (names, _) in self._groups.items()}

    def extended_groups(self, group: str) -> tuple[str, ...]:
        """Return the full names of the action groups that `group` extends. Their modules belong to `group`, too."""
        return self._groups.get(group, ((), ()))[1]

    @cached_property
    def _groups(self) -> dict[str, tuple[tuple[str, ...], tuple[str, ...]]]:
        """The action groups in `meta/runtime.yml`, as `{group: (module names, names of the groups it extends)}`."""
        groups: dict[str, tuple[tuple[str, ...], tuple[str, ...]]] = {}
        for group, members in _sub_mapping(self.runtime, "action_groups").items():
            names: list[str] = []
            extends: list[str] = []
            for member in members if is_list(members) else ():
                if is_map(member):
                    extended = _sub_mapping(member, "metadata").get("extend_group") or ()
                    extends += [self._qualify(str(name)) for name in (extended if is_list(extended) else [extended])]
                else:
                    names.append(self._qualify(str(member)))
            groups[str(group)] = (tuple(names), tuple(extends))
        return groups

    def _qualify(self, name: str) -> str:
        return name if name.count(".") >= 2 else f"{self.name}.{name}"


class Collections:
    """The collections of one run. `roots` are directories called `ansible_collections`, in search order."""

    def __init__(
        self,
        roots: Iterable[str] = (),
        *,
        mismatch: str = "ignore",
        version: str = COMPATIBLE,
        on_warning: Callable[[Diagnostic], None] | None = None,
    ) -> None:
        """`mismatch` says how to treat a collection that does not support `version`: error, warning or ignore."""
        self.roots = list(dict.fromkeys(roots))
        self._version = version
        self._mismatch, self._on_warning, self._controller_pid = mismatch, on_warning, os.getpid()
        self._checked_names: set[str] = set()
        self._playbook_root_count = 0
        self._by_name: dict[str, Collection | None] = {}
        self._installed: dict[str, Collection] | None = None
        self._resolved: dict[tuple[str, str], ResolvedPlugin | None] = {}

    @classmethod
    def of(
        cls,
        settings: Settings,
        directories: Iterable[str] = (),
        on_warning: Callable[[Diagnostic], None] | None = None,
    ) -> Collections:
        """Create the collections of a run.

        `directories` are the playbooks' directories. They are searched before the configured paths. Last come
        pyplay's own Python path, and that of an installed Ansible.
        """
        on_sys_path: list[str] = []
        if settings.collections_scan_sys_path:
            of_ansible = inputs.constant(("ansible package",), lambda: inputs.on_controller(package_directories))
            on_sys_path = [*inputs.on_controller(_python_path), *of_ansible]
        collections = cls(
            map(_collections_root, (*settings.collections_path, *on_sys_path)),
            mismatch=settings.collections_on_ansible_version_mismatch,
            version=settings.compatible_version,
            on_warning=on_warning,
        )
        for directory in directories:
            collections.add_base_directory(directory)
        return collections

    def add_base_directory(self, directory: str) -> None:
        """Add the `collections/` directory next to a playbook to the search. `directory` contains the playbook.

        The new directory is searched after those of earlier playbooks, but before the configured paths.
        """
        root = _collections_root(os.path.join(directory, "collections"))
        if root in self.roots[: self._playbook_root_count] or not inputs.is_dir(root):
            return
        self.roots.insert(self._playbook_root_count, root)
        self._playbook_root_count += 1
        self._by_name.clear()
        self._resolved.clear()
        self._installed = None

    def find(self, name: str) -> Collection | None:
        """Return the collection `namespace.name`, or None if it is not installed.

        Raises PlaybookError if the collection does not support our ansible-core version and the settings make that an
        error.
        """
        collection = self._look_up(name)
        if collection is not None and name not in self._checked_names:
            self._report_version_mismatch(collection)
            self._checked_names.add(name)
        return collection

    def used(self) -> dict[str, str]:
        """Return the directory of each collection that `find` has returned, by name."""
        return {name: found.path for name in sorted(self._checked_names) if (found := self._look_up(name))}

    def _report_version_mismatch(self, collection: Collection) -> None:
        """Warn or raise if `collection` does not support our ansible-core version.

        Only the controller process warns.
        """
        problem = collection.check_version(self._version) if self._mismatch != "ignore" else None
        if problem is None:
            return
        if self._mismatch == "error":
            raise PlaybookError([replace(problem, severity=Severity.ERROR)])
        if self._on_warning is not None and os.getpid() == self._controller_pid:
            self._on_warning(problem)

    def _look_up(self, name: str) -> Collection | None:
        if name not in self._by_name:
            namespace, _, rest = name.partition(".")
            places = [os.path.join(root, namespace, rest) for root in self.roots] if namespace and rest else []
            path = next((place for place in places if inputs.is_dir(place)), None)
            self._by_name[name] = Collection(name, path) if path else None
        return self._by_name[name]

    def installed(self) -> Mapping[str, Collection]:
        """Return all installed collections by name. If one is installed twice, the first in search order wins."""
        if self._installed is None:
            names = {name for root in self.roots for name in _collection_names(root)}
            by_name = {name: self._look_up(name) for name in sorted(names)}
            self._installed = {name: collection for name, collection in by_name.items() if collection is not None}
        return self._installed

    def full_names_of(self, kind: str, name: str) -> list[str]:
        """Return the full names of all installed plugins of `kind` whose short name is `name`.

        If there are none, return those of the plugins that had this name, by the collections' redirects.
        """
        if inputs.view().is_remote:  # this reads all collections, so only the result travels
            return inputs.on_controller(full_names_in, tuple(self.roots), kind, name)
        installed = self.installed().values()
        names = [f"{collection.name}.{name}" for collection in installed if name in collection.plugins(kind)]
        if names:
            return names
        by_target: dict[str, str] = {}
        for collection in installed:
            with suppress(PlaybookError):  # the plugin was removed, or the collection is broken
                old_name = f"{collection.name}.{name}"
                if collection.route(kind, name).redirect and (resolved := self.resolve(kind, old_name)):
                    by_target.setdefault(resolved.name, old_name)
        return list(by_target.values())

    def resolve(self, kind: str, name: str) -> ResolvedPlugin | None:
        """Follow the redirects of the full plugin name `name`.

        Return None if the plugin has neither a file nor a redirect. The result's `path` is empty if the redirects end
        at a built-in plugin or at one that is not installed.
        Raises PlaybookError (`removed-plugin`), with the collection's own message, if the plugin was removed.
        """
        key = (kind, name)
        if key not in self._resolved:
            self._resolved[key] = self._follow_redirects(kind, name)
        return self._resolved[key]

    def _follow_redirects(self, kind: str, name: str) -> ResolvedPlugin | None:
        notices: list[Diagnostic] = []
        for redirects in range(_MAX_REDIRECTS):
            parts = split_name(name)
            collection = self.find(parts[0]) if parts else None
            if parts is None or collection is None:
                return ResolvedPlugin(name, "", tuple(notices)) if redirects else None
            route = collection.route(kind, parts[1])
            if route.tombstone is not None:
                raise PlaybookError.of("removed-plugin", f"'{name}' {route.tombstone}")
            if route.deprecation is not None:
                text = f"'{name}' {route.deprecation}"
                notices.append(Diagnostic("deprecated-plugin", text, severity=Severity.DEPRECATION))
            if not route.redirect:
                path = collection.plugins(kind).get(parts[1], "")
                return ResolvedPlugin(name, path, tuple(notices)) if path or redirects else None
            name = route.redirect
        raise PlaybookError.of("plugin-circle", f"redirect loop in the collections' routing for '{name}'")

    def group_members(self, group: str) -> frozenset[str] | None:
        """Return the full names of all modules in an action group, or None if the group does not exist.

        `group` is a full name, such as `amazon.aws.aws`. The modules of the groups that it extends are included.
        """
        members: set[str] = set()
        pending, seen = [group], {group}
        while pending:
            parts = split_name(pending.pop())
            collection = self.find(parts[0]) if parts else None
            if parts is None or collection is None or parts[1] not in collection.action_groups:
                if len(seen) == 1:  # `group` itself is missing, not just a group that it extends
                    return None
                continue
            members |= collection.action_groups[parts[1]]
            new_groups = [name for name in collection.extended_groups(parts[1]) if name not in seen]
            seen.update(new_groups)
            pending += new_groups
        return frozenset(members)


def full_names_in(roots: Iterable[str], kind: str, name: str) -> list[str]:
    """Return `Collections.full_names_of` for the collections in `roots`."""
    return Collections(roots).full_names_of(kind, name)


def split_name(name: str) -> tuple[str, str] | None:
    """Split `community.general.ufw` into `("community.general", "ufw")`. Return None if `name` is not a full name."""
    parts = name.split(".")
    if len(parts) < 3 or not all(part.isidentifier() for part in parts):
        return None
    return f"{parts[0]}.{parts[1]}", ".".join(parts[2:])


def owner_of(path: str) -> str | None:
    """Return the name of the collection that the file at `path` belongs to, or None if it is in none."""
    parts = path.replace(os.sep, "/").split("/")
    at = next((index for index, part in enumerate(parts) if part == COLLECTIONS_PACKAGE), None)
    if at is None or len(parts) < at + 4:
        return None
    return f"{parts[at + 1]}.{parts[at + 2]}"


def _python_path() -> list[str]:
    return [path for path in sys.path if path]


def _collections_root(place: str) -> str:
    return place if os.path.basename(place) == COLLECTIONS_PACKAGE else os.path.join(place, COLLECTIONS_PACKAGE)


def _collection_names(root: str) -> Iterator[str]:
    for namespace in _directories(root):
        for name in _directories(os.path.join(root, namespace)):
            yield f"{namespace}.{name}"


def _directories(place: str) -> list[str]:
    if not inputs.is_dir(place):
        return []
    return [name for name in inputs.listdir(place) if name.isidentifier() and inputs.is_dir(os.path.join(place, name))]


_IGNORED_EXTENSIONS = frozenset({".yml", ".yaml", ".json", ".md", ".rst", ".txt", ".pyc", ".pyo", ".orig", ".bak"})


def list_plugins(directory: str) -> dict[str, str]:
    """Return the path of each plugin below `directory`, by name."""
    return dict(_plugin_files(directory, ""))


def _plugin_files(directory: str, prefix: str) -> Iterator[tuple[str, str]]:
    """Yield the name and path of each plugin below `directory`. Python files come last, so that they win in a dict."""
    if not inputs.is_dir(directory):
        return
    entries = sorted(inputs.listdir(directory), key=lambda name: (name.endswith(".py"), name))
    for entry in entries:
        path = os.path.join(directory, entry)
        stem, extension = os.path.splitext(entry)  # noqa: PTH122
        if entry.startswith((".", "__")) or entry.endswith("~") or extension in _IGNORED_EXTENSIONS:
            continue
        if inputs.is_file(path):
            yield prefix + stem, path
        elif entry.isidentifier() and inputs.is_dir(path):
            yield from _plugin_files(path, f"{prefix}{entry}.")


def _sub_mapping(mapping: Any, key: str) -> Mapping[str, Any]:
    value: Any = mapping.get(key) if is_map(mapping) else None
    return value if is_map(value) else {}


def _removal_notice(entry: Any, what: str) -> str:
    """Return the phrase `what`, followed by the version or date and the advice from a routing entry.

    An example is "will be removed in version 3.0.0: use x instead".
    """
    if not is_map(entry):
        return what
    version, date = entry.get("removal_version"), entry.get("removal_date")
    when = f" in version {version}" if version else f" after {date}" if date else ""
    text = " ".join(str(entry.get("warning_text") or "").split())
    return f"{what}{when}" + (f": {text}" if text else "")
