"""Where modules are: users' `library` directories first for bare names, then the built-in ones, then collections."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING, Protocol

from pyplay.diagnostics.deprecated import deprecated
from pyplay.diagnostics.errors import PlaybookError
from pyplay.diagnostics.suggest import nearest
from pyplay.playbook.action_table import DATA, traits_of
from pyplay.playbook.builtin import is_builtin, resolve_action
from pyplay.source import outside
from pyplay.source.collection_homes import ACTION_GROUPS, full_name, install_hint
from pyplay.source.collections import Collections, ResolvedPlugin, split_name
from pyplay.source.paths import is_dir
from pyplay.source.prefixes import (
    BUILTIN_PREFIX,
    CORE_COLLECTIONS,
    CORE_PREFIXES,
    LEGACY_COLLECTION,
    OVERRIDE_PREFIX,
    POSIX_PREFIX,
    short_name,
)
from pyplay.startup.dataclass import dataclass, replace

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence
    from pathlib import Path

    from pyplay.diagnostics.model import Diagnostic
    from pyplay.playbook.model import Task

USERS_MODULES = "~/.ansible/plugins/modules"
"""The default directory for a user's modules."""
IGNORED = frozenset(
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


class LibrarySettings(Protocol):
    """The settings that list module directories."""

    @property
    def library(self) -> Sequence[str]:
        """Directories of modules (ANSIBLE_LIBRARY)."""
        ...


@dataclass(frozen=True, slots=True)
class ModuleFile:
    """A module's file. `builtin`: it is part of pyplay; `utils`: `module_utils` directories that it may import from.

    For a collection module, `name` is the full name, and `package` the base for relative imports. `action` is the
    action plugin that does a part of its work, if there is one; without a module its file is `place`.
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
        """`place` as a Path, for packing modules. The controller avoids `pathlib`, which takes 3 ms to import."""
        from pathlib import Path  # noqa: PLC0415  # see above

        return Path(self.place)


@dataclass(frozen=True, slots=True)
class CanonicalName:
    """The full name of a task's module, and the deprecations found while resolving it, without locations."""

    name: str
    notices: tuple[Diagnostic, ...] = ()


def builtin_directory() -> Path:
    """Return the directory of the built-in modules: inside the installed package, else beside the source tree."""
    from pathlib import Path  # noqa: PLC0415  # see ModuleFile.path

    return Path(_builtin_place())


def _builtin_place() -> str:
    package = os.path.dirname(os.path.dirname(os.path.realpath(__file__)))  # noqa: PTH120  # str, not Path
    installed = os.path.join(package, "_modules")  # noqa: PTH118  # str, not Path
    return installed if is_dir(installed) else os.path.join(os.path.dirname(os.path.dirname(package)), "modules")  # noqa: PTH118, PTH120  # plain text


class ModuleSearch:
    """Finds a module's file by name; directories are listed once per process.

    A bare `X` is searched in the `collections` given with the call. It and `ansible.legacy.X` look into the `library`
    of the roles given with the call, those beside the playbooks, `module_path` (-M), the setting `library`,
    `~/.ansible/plugins/modules`, then the built-in ones, then the `library` of the run's other roles; then a bare `X`
    is searched in the collection that it is known to have moved to, and in the collections that are installed.
    `ansible.builtin.X` is built in, and so is `ansible.posix.X` if pyplay has it; other full names are in the
    collection that they name, or where it redirects them.
    """

    def __init__(
        self,
        settings: LibrarySettings | None,
        playbook_dirs: Sequence[str] = (),
        *,
        module_path: Sequence[str] = (),
        builtin: str | None = None,
        collections: Collections | None = None,
    ) -> None:
        self.collections = Collections() if collections is None else collections
        self._builtin = builtin or _builtin_place()
        configured = settings.library if settings else ()
        self._beside = list(playbook_dirs)
        self._roles: dict[str, None] = {}
        after = (*module_path, *configured, outside.expanduser(USERS_MODULES))
        self._after = [os.path.normpath(path) for path in after]
        self._action_folders: Sequence[str] = getattr(settings, "action_plugins", ())
        self._actions: dict[tuple[object, ...], ResolvedPlugin | None] = {}
        self._listings: dict[str, dict[str, str]] = {}
        self._canonical: dict[tuple[str, tuple[str, ...], tuple[str, ...]], CanonicalName] = {}
        self._members: dict[str, frozenset[str]] = {}

    @property
    def playbook_directories(self) -> Sequence[str]:
        """The directories of the playbooks, in the order in which they are searched."""
        return self._beside

    def add_playbook(self, directory: str) -> None:
        """Search beside the playbook in `directory`, too, after those known before."""
        if directory not in self._beside:
            self._beside.append(directory)
            self._canonical.clear()

    def add_role(self, directory: str) -> None:
        """Make the `library` of the role in `directory` available to other roles and to plays."""
        self._roles[os.path.normpath(directory)] = None

    def find(self, name: str, *, roles: Sequence[str] = (), collections: Sequence[str] = ()) -> ModuleFile:
        """Return the file of module `name`; `roles` are directories of roles whose `library` comes first.

        `collections` are searched for bare names. Raises PlaybookError: `unknown-module` with a suggested fix,
        `ambiguous-module`, `removed-plugin`.
        """
        if not name.startswith(CORE_PREFIXES) and split_name(name):
            file = self._in_collection(name)
            if file is None:
                raise self._not_in_collection(name)
            return file
        bare = short_name(name)
        for place in _places(collections if name == bare else ()):
            ours = place in CORE_COLLECTIONS
            file = self._own(name, bare, roles) if ours else self._in_collection(f"{place}.{bare}")
            if file is None and ours and self._roles:
                file = self._own(name, bare, (*roles, *self._roles))
            if file is not None:
                return file
        file = self._elsewhere(bare) if name == bare else None
        if file is None:
            raise self._unknown(name, bare, roles)
        return file

    def canonical(self, name: str, *, roles: Sequence[str] = (), collections: Sequence[str] = ()) -> CanonicalName:
        """Return the full name of the module or action that a task calls `name`. Raises PlaybookError, as `find`."""
        key = (name, tuple(roles), tuple(collections))
        canonical = self._canonical.get(key)
        if canonical is None:
            canonical = self._canonical[key] = self._resolve(*key)
        return canonical

    def action_plugin(self, task: Task) -> ResolvedPlugin | None:
        """Return the action plugin that runs `task`; None if pyplay runs it, or if its module is unknown."""
        if traits_of(task.resolved_action).name:
            return None
        key = (task.action, task.role, task.collections, len(self._roles))
        if key not in self._actions:
            self._actions[key] = self._action_of(task)
        return self._actions[key]

    def _action_of(self, task: Task) -> ResolvedPlugin | None:
        roles = [role.path for role in (task.role, *task.role.parents)] if task.role else []
        if task.resolved_action.startswith(OVERRIDE_PREFIX):
            return self._users_action(roles, short_name(task.action))
        try:
            return self.find(task.action, roles=roles, collections=task.collections).action
        except PlaybookError:
            return None

    def in_group(self, name: str, group: str) -> bool:
        """Whether the module of the full name `name` is in the action group `group` of module_defaults.

        Raises PlaybookError (`unknown-group`) if there is no such group.
        """
        members = self._members.get(group)
        if members is None:
            full = ACTION_GROUPS.get(group, group)
            written = self.collections.group_members(full)
            if written is None and group in ACTION_GROUPS:
                written = frozenset[str]()  # a legacy group whose collection is not installed
            if written is None:
                known = self.collections.find(".".join(full.split(".")[:2]))
                hint = "" if known or "." not in full else install_hint(full)
                raise PlaybookError.of("unknown-group", f"unknown module group '{group}'", help=hint)
            members = self._members[group] = written | {self._target(each) for each in written}
        return name in members

    def _target(self, name: str) -> str:
        try:
            resolved = self.collections.resolve("modules", name)
        except PlaybookError:  # removed: no task can name it
            return name
        return resolved.name if resolved else name

    def _resolve(self, name: str, roles: tuple[str, ...], collections: tuple[str, ...]) -> CanonicalName:
        ours = resolve_action(name)
        if name == DATA:
            return CanonicalName(name)
        if is_builtin(name):
            for place in _places(collections) if name == short_name(name) else ():
                file = None if place in CORE_COLLECTIONS else self._in_collection(f"{place}.{name}")
                if place in CORE_COLLECTIONS or file is not None:
                    return CanonicalName(ours) if file is None else _canonical(file, ours)
            return CanonicalName(ours)
        return _canonical(self.find(name, roles=roles, collections=collections), ours)

    def _own(self, name: str, bare: str, roles: Sequence[str]) -> ModuleFile | None:
        """Return the user's or the built-in module of this name."""
        if not name.startswith(BUILTIN_PREFIX):
            homes = [*roles, *self._beside]
            for folder in [*(os.path.join(home, "library") for home in homes), *self._after]:  # noqa: PTH118  # plain text
                listed = self._list(folder)
                path = listed.get(bare) or listed.get(f"_{bare}")
                if path is not None:
                    utils = [os.path.join(home, "module_utils") for home in (*homes, os.path.dirname(folder))]  # noqa: PTH118, PTH120  # plain text
                    return ModuleFile(
                        bare,
                        path,
                        builtin=False,
                        utils=tuple(p for p in utils if outside.is_dir(p)),
                        action=self._users_action(roles, bare),
                        notices=() if bare in listed else (deprecated("module-alias", {"name": bare}, None),),
                    )
            action = self._users_action(roles, bare)
            if action and bare not in self._list(self._builtin):  # an action of the user's without a module
                return ModuleFile(bare, action.path, builtin=False, action=action)
        return self._built_in(bare)

    def _users_action(self, roles: Sequence[str], bare: str) -> ResolvedPlugin | None:
        """Return the user's own action plugin of this name: in `roles`, beside the playbooks, or where settings say."""
        folders = [*(f"{home}/action_plugins" for home in (*roles, *self._beside, *self._roles)), *self._action_folders]
        paths = (self._list(folder).get(bare, "") for folder in folders)
        return next((ResolvedPlugin(bare, path) for path in paths if path.endswith(".py")), None)

    def _collection_action(self, name: str, module: ResolvedPlugin | None) -> ResolvedPlugin | None:
        """Return the action plugin for the full name `name`, which leads to `module`."""
        parts = split_name(name if module is None else module.name)
        collection = self.collections.find(parts[0]) if parts else None
        if parts and collection and (routed := collection.route("modules", parts[1]).action_plugin):
            full = routed if split_name(routed) else f"{parts[0]}.{routed}"
            action = self.collections.resolve("action", full) or ResolvedPlugin(full, "")
        else:
            action = self.collections.resolve("action", name)
            action = action or (module and self.collections.resolve("action", module.name))
        return None if action is None or short_name(action.name) == "normal" else action

    def _built_in(self, bare: str) -> ModuleFile | None:
        path = self._list(self._builtin).get(bare)
        return None if path is None else ModuleFile(bare, path, builtin=True)

    def _in_collection(self, name: str) -> ModuleFile | None:
        """Return the file of the module with this full name, following redirects; None if its collection lacks it."""
        if name.startswith(POSIX_PREFIX) and (ours := self._built_in(name.removeprefix(POSIX_PREFIX))):
            return ours
        resolved = self.collections.resolve("modules", name)
        action = self._collection_action(name, resolved)
        if resolved is None:
            return ModuleFile(name, action.path, builtin=False, action=action) if action else None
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

    def _elsewhere(self, bare: str) -> ModuleFile | None:
        """Find a third-party module by its bare name: in its known collection, or the only one that has it."""
        known = full_name("modules", bare)
        if known and (file := self._in_collection(known)):
            return file
        holders = self.collections.full_names_of("modules", bare)
        if len(holders) > 1:
            raise PlaybookError.of(
                "ambiguous-module", f"several collections have a module '{bare}'",
                help=f"use its full name: {', '.join(holders)}",
            )  # fmt: skip
        return self._in_collection(holders[0]) if holders else None

    def names(self, roles: Sequence[str] = ()) -> Iterable[str]:
        """Return every bare name that `find` knows."""
        folders = [os.path.join(home, "library") for home in (*roles, *self._beside)]  # noqa: PTH118  # str paths
        return sorted({name for folder in [*folders, *self._after, self._builtin] for name in self._list(folder)})

    def _unknown(self, name: str, bare: str, roles: Sequence[str]) -> PlaybookError:
        known = full_name("modules", bare)
        close = None if known else nearest(bare, self.names(roles))
        hint = f"did you mean `{close}`?" if close else "put it in a `library` directory beside the playbook or role"
        hint = install_hint(known) if known else hint
        return PlaybookError.of("unknown-module", f"module `{name}` not found", help=hint)

    def _not_in_collection(self, name: str) -> PlaybookError:
        """Return the error for a full name: its collection is not installed, or has no such module."""
        parts = split_name(name)
        collection = self.collections.find(parts[0]) if parts else None
        if parts is None or collection is None:
            return PlaybookError.of("unknown-module", f"module `{name}` not found", help=install_hint(name))
        close = nearest(parts[1], collection.plugins("modules"))
        hint = f"did you mean `{parts[0]}.{close}`?" if close else f"the collection is in {collection.path}"
        return PlaybookError.of("unknown-module", f"the collection {parts[0]} has no module `{parts[1]}`", help=hint)

    def _list(self, folder: str) -> dict[str, str]:
        known = self._listings.get(folder)
        if known is None:
            known = self._listings[folder] = _listed(folder)
        return known


def _places(collections: Sequence[str]) -> Sequence[str]:
    """Return where a bare name is searched: in `collections`, then among the user's and built-in ones."""
    return collections if any(place in CORE_COLLECTIONS for place in collections) else (*collections, LEGACY_COLLECTION)


def _canonical(file: ModuleFile, ours: str) -> CanonicalName:
    """Return the full name of a module's file; `ours` is the name to use for a built-in or user module."""
    if file.builtin:
        return CanonicalName(resolve_action(file.name), file.notices)
    return CanonicalName(file.name if split_name(file.name) else ours, file.notices)


def _listed(folder: str) -> dict[str, str]:
    """Return the modules of a directory by name; `X.py` wins over other files of that name."""
    paths: dict[str, str] = {}
    if not outside.is_dir(folder):
        return paths
    for name in sorted(outside.listdir(folder)):
        path = os.path.join(folder, name)  # noqa: PTH118  # str, not Path
        stem, end = os.path.splitext(name)  # noqa: PTH122  # str, not Path
        if end in IGNORED or name.startswith((".", "__")) or name.endswith("~") or not outside.is_file(path):
            continue
        if end == ".py" or stem not in paths:
            paths[stem] = path
    return paths
