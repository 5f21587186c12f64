"""Find the file of a module by its name: in `library` directories, among the built-in modules, or in collections.

The controller uses this to check tasks, and the worker processes use it to build modules. A *bare* name is one without
a collection, such as `copy`.
"""

from __future__ import annotations

import os
from collections.abc import Iterable, Sequence
from contextlib import suppress
from functools import cache, cached_property
lazy from pathlib import Path

from pyplay.base.config.platforms import NETWORK_GROUPS
from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.deprecated import deprecated
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.diagnostics.suggest import nearest
from pyplay.base.source import inputs
from pyplay.base.source.prefixes import (
    BUILTIN_PREFIX,
    CORE_COLLECTIONS,
    CORE_PREFIXES,
    LEGACY_COLLECTION,
    OVERRIDE_PREFIX,
    POSIX_PREFIX,
    short_name,
)
from pyplay.base.source.shapes import ModuleOptions
from pyplay.language.collections.finder import Collections, ResolvedPlugin, split_name
from pyplay.language.collections.homes import ACTION_GROUPS, full_name, install_hint
from pyplay.language.playbook.action_table import DATA, MODULES_DIRECTORY, traits_of
from pyplay.language.playbook.builtin import is_builtin, resolve_action
from pyplay.transport.connection.kinds import WINDOWS_COLLECTIONS
from pyplay.transport.shipping.reject_list import RejectList, read_reject_list
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.language.playbook.model import Task

USERS_MODULES = "~/.ansible/plugins/modules"
"""The default directory for a user's modules."""
_ON_THE_CONTROLLER = ("microsoft.ad.debug_ldap_client",)
IGNORED_SUFFIXES = frozenset(
    {
        ".pyc",
        ".pyo",
        ".swp",
        ".bak",
        "~",
        ".rpm",
        ".md",
        ".txt",
        ".rst",
        ".json",
        ".ini",
        ".cfg",
        ".yml",
        ".yaml",
        ".orig",
    }
)


@dataclass(frozen=True, slots=True)
class ModuleFile:
    """Where a module is, and what else is needed to build it.

    Attributes:
        name: The module's name; fully qualified for a module in a collection.
        place: The path of the module's file. If the name has only an action plugin, this is the plugin's path.
        builtin: Whether the module is part of pyplay.
        utils: Additional `module_utils` directories that it may import from.
        package: The package against which its relative imports are resolved.
        action: The action plugin that does part of its work, if there is one.
        notices: The deprecation warnings that came up while its name was resolved.
    """

    name: str
    place: str
    builtin: bool
    utils: tuple[str, ...] = ()
    package: str = ""
    action: ResolvedPlugin | None = None
    notices: tuple[Diagnostic, ...] = ()

    @property
    def path(self) -> Path:
        """`place` as a Path, for workers that build modules.

        The controller avoids `pathlib`, which takes 3 ms to import.
        """
        return Path(self.place)


@dataclass(frozen=True, slots=True)
class CanonicalName:
    """The fully qualified name of a task's module, and the deprecation warnings that came up while resolving it.

    The warnings have no source location yet. The caller adds the location.
    """

    name: str
    notices: tuple[Diagnostic, ...] = ()


def is_portable_device_action(plugin: ResolvedPlugin, args: ModuleOptions) -> bool:
    """Whether an action plugin only runs a module on a network device, and so needs no files of the controller."""
    if not plugin.path or args.get("src") or args.get("backup") or plugin.name.endswith("cli_backup"):
        return False
    return b"ansible.netcommon.plugins.action.network" in inputs.read_bytes(plugin.path)


def builtin_directory() -> Path:
    """Return the directory of the built-in modules."""
    return Path(MODULES_DIRECTORY)


class ModuleSearch:
    """Finds a module's file by name. Each directory is listed only once.

    A bare name such as `ping` is looked up in this order:

    1. the `collections` passed to `find`;
    2. the `library` directories next to the playbooks;
    3. the `library` directories of the roles in the order in which the run has loaded them, then of `roles`;
    4. `module_path` (-M), the setting `library`, and `~/.ansible/plugins/modules`;
    5. the built-in modules;
    6. the collection to which the module is known to have moved, and then all installed collections.

    `ansible.legacy.X` is looked up in steps 2 to 6, and `ansible.builtin.X` in steps 5 and 6. `ansible.posix.X` is the
    built-in module if there is one. Any other qualified name is looked up in its collection, following redirects.
    """

    def __init__(
        self,
        settings: Settings | None,
        playbook_dirs: Sequence[str] = (),
        *,
        module_path: Sequence[str] = (),
        builtin: str | None = None,
        collections: Collections | None = None,
    ) -> None:
        self.collections = Collections() if collections is None else collections
        self._builtin = builtin or MODULES_DIRECTORY
        configured = settings.library if settings else ()
        self._playbook_dirs = list(playbook_dirs)
        self._roles: dict[str, None] = {}
        directories = (*module_path, *configured, inputs.expanduser(USERS_MODULES))
        self._configured_dirs = [os.path.normpath(path) for path in directories]
        self._action_folders = inputs.with_subdirectories(getattr(settings, "action_plugins", ()))
        self._filters_file: str | None = getattr(settings, "plugin_filters_cfg", None)
        self._actions: dict[tuple[object, ...], ResolvedPlugin | None] = {}
        self._is_dir = cache(inputs.is_dir)
        self._listings: dict[str, dict[str, str]] = {}
        self._canonical: dict[tuple[str, tuple[str, ...], tuple[str, ...]], CanonicalName] = {}
        self._group_members: dict[str, frozenset[str]] = {}

    @property
    def playbook_directories(self) -> Sequence[str]:
        """The directories of the playbooks, in the order in which they are searched."""
        return self._playbook_dirs

    @property
    def role_count(self) -> int:
        """How many roles are searched. A cache of results needs it in its key: a new role may override a module."""
        return len(self._roles)

    @cached_property
    def rejected(self) -> RejectList:
        """The blocked modules, including those that the listed names redirect to. Raises AuthorError."""
        return read_reject_list(self._filters_file).with_targets(self._targets_of)

    def _targets_of(self, name: str) -> list[str]:
        """Return the names of the modules in collections that `name` stands for."""
        bare = short_name(name)
        if is_builtin(name):
            return []
        names = (
            [name]
            if split_name(bare)
            else [full_name("modules", bare), *self.collections.full_names_of("modules", bare)]
        )
        targets: list[str] = []
        for candidate in filter(None, names):
            with suppress(PlaybookError):  # the module was removed, so no task can use it
                targets += [file.name] if (file := self._in_collection(candidate)) else []
        return targets

    def add_playbook(self, directory: str) -> None:
        """Add the `library` in a playbook's directory to the search. Playbooks that were added earlier come first."""
        if directory not in self._playbook_dirs:
            self._playbook_dirs.append(directory)
            self._canonical.clear()

    def add_role(self, directory: str) -> None:
        """Make the `library` of the role in `directory` available to other roles and to plays."""
        self._roles[os.path.normpath(directory)] = None

    def find(self, name: str, *, roles: Sequence[str] = (), collections: Sequence[str] = ()) -> ModuleFile:
        """Return the file of the module `name`. The class docstring gives the search order.

        `roles` are the directories of the task's role and its parents, and `collections` is the task's `collections`
        keyword. Raises PlaybookError with the code `unknown-module`, `ambiguous-module` or `removed-plugin`.
        """
        if not name.startswith(CORE_PREFIXES) and split_name(name):
            file = self._in_collection(name)
            if file is None:
                raise self._not_in_collection_error(name)
            return file
        bare = short_name(name)
        for collection in _collections_to_search(collections if name == bare else ()):
            is_core = collection in CORE_COLLECTIONS
            file = self._find_local(name, bare, roles) if is_core else self._in_collection(f"{collection}.{bare}")
            if file is not None:
                return file
        file = None if is_builtin(name) else self._find_in_any_collection(bare)  # a built-in action may have no module
        if file is None:
            raise self._unknown_module_error(name, bare, roles)
        return file

    def list_folders(self) -> None:
        """List now the directories that any bare name is searched in."""
        self._find_local("", "", ())

    def is_overridden(self, name: str, roles: Sequence[str]) -> bool:
        """Whether a user's `library` has a module that replaces the built-in `name`. No collection is read."""
        file = self._find_local(name, short_name(name), roles)
        return file is not None and not file.builtin

    def canonical(self, name: str, *, roles: Sequence[str] = (), collections: Sequence[str] = ()) -> CanonicalName:
        """Return the fully qualified name of the module or action `name`. Raises PlaybookError, like `find`."""
        key = (name, tuple(roles), tuple(collections))
        canonical = self._canonical.get(key)
        if canonical is None:
            canonical = self._canonical[key] = self._resolve(*key)
        return canonical

    def action_plugin(self, task: Task) -> ResolvedPlugin | None:
        """Return the action plugin that runs `task`; None if pyplay runs it, or if its module is unknown."""
        if traits_of(task.resolved_action).name:
            return None
        key = (task.action, task.role, task.collections, self.role_count)
        if key not in self._actions:
            self._actions[key] = self._action_of(task)
        return self._actions[key]

    def is_for_windows(self, task: Task) -> bool:
        """Whether the third-party module of `task` is written in PowerShell, or has an action plugin for Windows."""
        try:
            file = self.find(task.action, roles=task.role_paths, collections=task.collections)
        except PlaybookError:
            return False
        if file.action is not None and file.action.name.startswith(WINDOWS_COLLECTIONS):
            return file.action.name not in _ON_THE_CONTROLLER
        return inputs.is_file(os.path.splitext(file.place)[0] + ".ps1")  # noqa: PTH122  # plain text

    def _action_of(self, task: Task) -> ResolvedPlugin | None:
        if task.resolved_action.startswith(OVERRIDE_PREFIX):
            return self._users_action(task.role_paths, short_name(task.action))
        try:
            return self.find(task.action, roles=task.role_paths, collections=task.collections).action
        except PlaybookError:
            return None

    def in_group(self, name: str, group: str) -> bool:
        """Whether a module belongs to an action group, as used in `module_defaults`. `name` must be fully qualified.

        Raises PlaybookError (`unknown-group`) if there is no such group.
        """
        members = self._group_members.get(group)
        if members is None:
            full = ACTION_GROUPS.get(group, group)
            listed_members = self.collections.group_members(full)
            if listed_members is None and group in ACTION_GROUPS:
                listed_members = frozenset[str]()  # a legacy group whose collection is not installed
            if listed_members is None:
                collection = self.collections.find(".".join(full.split(".")[:2]))
                hint = "" if collection or "." not in full else install_hint(full)
                raise PlaybookError.of("unknown-group", f"unknown module group '{group}'", help=hint)
            members = self._group_members[group] = listed_members | {
                self._redirect_target(member) for member in listed_members
            }
        return name in members

    def _redirect_target(self, name: str) -> str:
        try:
            resolved = self.collections.resolve("modules", name) or self.collections.resolve("action", name)
        except PlaybookError:  # the module was removed, so no task can use it
            return name
        return resolved.name if resolved else name

    def _resolve(self, name: str, roles: tuple[str, ...], collections: tuple[str, ...]) -> CanonicalName:
        default_name = resolve_action(name)
        if name == DATA:
            return CanonicalName(name)
        if is_builtin(name):
            for place in _collections_to_search(collections) if name == short_name(name) else ():
                file = None if place in CORE_COLLECTIONS else self._in_collection(f"{place}.{name}")
                if place in CORE_COLLECTIONS or file is not None:
                    return CanonicalName(default_name) if file is None else _canonical(file, default_name)
            return CanonicalName(default_name)
        return _canonical(self.find(name, roles=roles, collections=collections), default_name)

    def directories(self, roles: Sequence[str]) -> Iterable[str]:
        """Return the directories of playbooks and roles. As in ansible-core, a task's own role has no priority."""
        return dict.fromkeys((*self._playbook_dirs, *self._roles, *roles))

    def _find_local(self, name: str, bare: str, roles: Sequence[str]) -> ModuleFile | None:
        """Return the user's or the built-in module of this name."""
        if not name.startswith(BUILTIN_PREFIX):
            bases = self.directories(roles)
            for folder in [*(os.path.join(base, "library") for base in bases), *self._configured_dirs]:  # noqa: PTH118  # plain text
                listed = self._list(folder)
                path = listed.get(bare) or listed.get(f"_{bare}")
                if path is not None:
                    utils = [os.path.join(base, "module_utils") for base in (*bases, os.path.dirname(folder))]  # noqa: PTH118, PTH120  # plain text
                    inputs.read_ahead("library_module", bare, tuple(roles))
                    return ModuleFile(
                        bare,
                        path,
                        builtin=False,
                        utils=tuple(filter(self._is_dir, utils)),
                        action=self._users_action(roles, bare),
                        notices=() if bare in listed else (deprecated("module-alias", {"name": bare}, None),),
                    )
            action = self._users_action(roles, bare)
            if action and bare not in self._list(self._builtin):  # a user's action plugin that has no module
                return ModuleFile(bare, action.path, builtin=False, action=action)
        return self._built_in(bare)

    def _users_action(self, roles: Sequence[str], bare: str) -> ResolvedPlugin | None:
        """Return the user's action plugin with this bare name, from a role, a playbook or a configured directory."""
        folders = [
            *(f"{base}/action_plugins" for base in self.directories(roles)),
            *self._action_folders,
        ]
        paths = (self._list(folder).get(bare, "") for folder in folders)
        return next((ResolvedPlugin(bare, path) for path in paths if path.endswith(".py")), None)

    def _collection_action(self, name: str, module: ResolvedPlugin | None) -> ResolvedPlugin | None:
        """Return the action plugin for a fully qualified name, or None. `module` is what that name resolved to."""
        parts = split_name(name if module is None else module.name)
        collection = self.collections.find(parts[0]) if parts else None
        if parts and collection and (routed := collection.route("modules", parts[1]).action_plugin):
            full = routed if split_name(routed) else f"{parts[0]}.{routed}"
            action = self.collections.resolve("action", full) or ResolvedPlugin(full, "")
        else:
            action = self.collections.resolve("action", name)
            action = action or (module and self.collections.resolve("action", module.name))
            action = action or (module and parts and self._platform_action(*parts))
        return None if action is None or short_name(action.name) == "normal" else action

    def _platform_action(self, collection: str, module: str) -> ResolvedPlugin | None:
        """Return the action plugin that all modules of a network platform share, such as `ios` for `ios_config`."""
        platform = module.partition("_")[0]
        return self.collections.resolve("action", f"{collection}.{platform}") if platform in NETWORK_GROUPS else None

    def _built_in(self, bare: str) -> ModuleFile | None:
        path = self._list(self._builtin).get(bare)
        return None if path is None else ModuleFile(bare, path, builtin=True)

    def _in_collection(self, name: str) -> ModuleFile | None:
        """Return the file of the module with this full name, following redirects; None if its collection lacks it."""
        if name.startswith(POSIX_PREFIX) and (builtin_file := self._built_in(name.removeprefix(POSIX_PREFIX))):
            return builtin_file
        inputs.read_ahead("collection_module", name)
        resolved = self.collections.resolve("modules", name)
        action = self._collection_action(name, resolved)
        if resolved is None and action and is_builtin(action.name):
            resolved = action  # only the action is redirected
        if resolved is None:
            return ModuleFile(action.name, action.path, builtin=False, action=action) if action else None
        if not resolved.path:
            if not is_builtin(resolved.name):
                message = f"'{name}' has moved to '{resolved.name}', which was not found"
                raise PlaybookError.of("unknown-module", message, help=install_hint(resolved.name))
            short = short_name(resolved.name)  # some built-ins are only actions, without a module file
            return replace(self._built_in(short) or ModuleFile(short, "", builtin=True), notices=resolved.notices)
        parts = split_name(resolved.name)
        assert parts is not None  # noqa: S101  # only full names have files
        inner = "".join(f".{word}" for word in parts[1].split(".")[:-1])
        package = f"ansible_collections.{parts[0]}.plugins.modules{inner}"
        return ModuleFile(
            resolved.name, resolved.path, builtin=False, package=package, action=action, notices=resolved.notices
        )

    def _find_in_any_collection(self, bare: str) -> ModuleFile | None:
        """Find a module by its bare name in the installed collections.

        The collection to which the module has moved is tried first. Otherwise the name must be unique, or PlaybookError
        is raised.
        """
        moved_to = full_name("modules", bare)
        if moved_to and (file := self._in_collection(moved_to)):
            return file
        full_names = self.collections.full_names_of("modules", bare)
        if len(full_names) > 1:
            raise PlaybookError.of(
                "ambiguous-module", f"several collections have a module '{bare}'",
                help=f"use its full name: {', '.join(full_names)}",
            )  # fmt: skip
        return self._in_collection(full_names[0]) if full_names else None

    def names(self, roles: Sequence[str] = ()) -> Iterable[str]:
        """Return the names of all built-in modules and of all modules in `library` directories."""
        folders = [os.path.join(base, "library") for base in (*roles, *self._playbook_dirs)]  # noqa: PTH118  # str paths
        return sorted(
            {name for folder in [*folders, *self._configured_dirs, self._builtin] for name in self._list(folder)}
        )

    def _unknown_module_error(self, name: str, bare: str, roles: Sequence[str]) -> PlaybookError:
        moved_to = full_name("modules", bare)
        suggestion = None if moved_to else nearest(bare, self.names(roles))
        hint = (
            f"did you mean `{suggestion}`?"
            if suggestion
            else "put it in a `library` directory beside the playbook or role"
        )
        hint = install_hint(moved_to) if moved_to else hint
        return PlaybookError.of("unknown-module", f"module `{name}` not found", help=hint)

    def _not_in_collection_error(self, name: str) -> PlaybookError:
        """Return the error for a fully qualified name whose collection is not installed, or lacks the module."""
        parts = split_name(name)
        collection = self.collections.find(parts[0]) if parts else None
        if parts is None or collection is None:
            return PlaybookError.of("unknown-module", f"module `{name}` not found", help=install_hint(name))
        suggestion = nearest(parts[1], collection.plugins("modules"))
        hint = f"did you mean `{parts[0]}.{suggestion}`?" if suggestion else f"the collection is in {collection.path}"
        return PlaybookError.of("unknown-module", f"the collection {parts[0]} has no module `{parts[1]}`", help=hint)

    def _list(self, folder: str) -> dict[str, str]:
        listing = self._listings.get(folder)
        if listing is None:
            listing = list_modules(folder) if folder == self._builtin else inputs.on_controller(list_modules, folder)
            self._listings[folder] = listing
        return listing


def _collections_to_search(collections: Sequence[str]) -> Sequence[str]:
    """Return the collections in which to look up a bare name.

    `ansible.legacy` is appended, unless `collections` already contains it or `ansible.builtin`.
    """
    return collections if any(place in CORE_COLLECTIONS for place in collections) else (*collections, LEGACY_COLLECTION)


def _canonical(file: ModuleFile, default_name: str) -> CanonicalName:
    """Return the fully qualified name of `file`. `default_name` is used for a module in a `library` directory."""
    if file.builtin:
        return CanonicalName(resolve_action(file.name), file.notices)
    return CanonicalName(file.name if split_name(file.name) else default_name, file.notices)


def list_modules(folder: str) -> dict[str, str]:
    """Return {module name: path} for a directory. If several files have the same stem, the `.py` file wins."""
    paths: dict[str, str] = {}
    if not inputs.is_dir(folder):
        return paths
    for name in sorted(inputs.listdir(folder)):
        path = os.path.join(folder, name)  # noqa: PTH118  # str, not Path
        stem, end = os.path.splitext(name)  # noqa: PTH122  # str, not Path
        if end in IGNORED_SUFFIXES or name.startswith((".", "__")) or name.endswith("~") or not inputs.is_file(path):
            continue
        if end == ".py" or stem not in paths:
            paths[stem] = path
    return paths
