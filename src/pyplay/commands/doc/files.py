"""Find the files that `pyplay doc` can describe: modules and plugins of users and collections, and role specs."""

from collections.abc import Iterator, Sequence
from functools import cache
from pathlib import Path
from typing import Any

from pyplay.base.config.settings import Settings
from pyplay.base.source import inputs
from pyplay.commands.doc.text import DocEntry, module_entry
from pyplay.commands.doc.third_party import (
    SIDECAR_SUFFIXES,
    declared_options,
    has_documentation,
    role_entries,
    third_party_entry,
)
from pyplay.language.collections.finder import Collection, Collections
from pyplay.tasks.actions.spec import options_in
from pyplay.tasks.actions.tables import read_table
from pyplay.transport.shipping.search import USERS_MODULES

_MODULE_SUFFIXES = ("", ".py", ".sh", ".pl", ".rb", ".ps1")
_MULTI_PLUGIN_KINDS = ("filter", "test")
"""The kinds of plugin for which one file may define several plugins."""
_ROLE_SPEC_FILES = ("argument_specs.yml", "argument_specs.yaml", "main.yml", "main.yaml")


class DocFiles:
    """Finds the files that contain documentation.

    `directory` is searched like a playbook's directory. `module_path` and `roles_path` are searched before the
    configured paths.
    """

    def __init__(
        self,
        settings: Settings,
        directory: str,
        *,
        module_path: Sequence[str] = (),
        roles_path: Sequence[str] = (),
    ) -> None:
        self._settings, self._directory = settings, Path(directory)
        self._module_path, self._roles_path = module_path, roles_path
        self._collections = Collections.of(settings, [directory])
        self.paths = cache(self._paths)

    def _paths(self, kind: str) -> dict[str, Path]:
        """Map the name of each plugin of type `kind` to its file. A collection's plugins get their full names."""
        by_name: dict[str, Path] = {}
        for name, path in self._user_files(kind):
            by_name.setdefault(name, path)
        for collection in self._collections.installed().values():
            for name, path in _collection_files(collection, kind):
                by_name.setdefault(f"{collection.name}.{name}", path)
        return dict(sorted(by_name.items()))

    def entry(self, kind: str, name: str, path: Path, entry_point: str = "main") -> DocEntry | None:
        """Describe the module, plugin or role in the file `path`. Return None for a role that lacks `entry_point`."""
        if kind == "role":
            return role_entries(name, path).get(entry_point)
        if kind == "action" and not has_documentation(path):  # the module of the same name has the documentation
            modules = (path.parent.with_name(folder) / path.name for folder in ("modules", "library"))
            path = next((module for module in modules if module.is_file()), path)
        table = read_table(path, builtin=False) if kind == "module" else None
        if table is not None:
            return module_entry(name, path, table, options_in(table))
        return third_party_entry(name, kind, path, self._find_fragment)

    def options(self, path: Path) -> dict[str, dict[str, Any]]:
        """Return the options that the plugin in the file `path` declares."""
        return declared_options(path, self._find_fragment)

    def _user_files(self, kind: str) -> Iterator[tuple[str, Path]]:
        if kind == "role":
            for folder in (self._directory / "roles", *map(Path, (*self._roles_path, *self._settings.roles_path))):
                yield from _roles(folder)
            return
        for folder in self._module_folders() if kind == "module" else self._plugin_folders(kind):
            yield from _plugins(folder, kind)

    def _module_folders(self) -> Iterator[Path]:
        """Yield the directories of modules, in the order in which tasks search them."""
        yield self._directory / "library"
        yield from map(Path, (*self._module_path, *self._settings.library))
        yield Path(USERS_MODULES).expanduser()
        yield from sorted(self._directory.glob("roles/*/library"))

    def _plugin_folders(self, kind: str) -> Iterator[Path]:
        yield self._directory / f"{kind}_plugins"
        yield from map(Path, inputs.with_subdirectories(getattr(self._settings, f"{kind}_plugins", ())))

    def _find_fragment(self, name: str) -> tuple[Path, str] | None:
        """Return the file of the documentation fragment `name`, and the attribute that holds its text."""
        parts = name.strip().split(".")
        collection = self._collections.find(".".join(parts[:2])) if len(parts) > 2 else None
        path = collection.plugins("doc_fragments").get(parts[2]) if collection else None
        return (Path(path), ".".join(parts[3:]) or "DOCUMENTATION") if path else None


def _collection_files(collection: Collection, kind: str) -> Iterator[tuple[str, Path]]:
    if kind == "role":
        yield from _roles(Path(collection.directory("roles")))
    elif kind == "module":
        yield from ((name, Path(path)) for name, path in collection.plugins("modules").items())
    else:
        yield from _plugins(Path(collection.directory(kind)), kind)


def _plugins(folder: Path, kind: str) -> Iterator[tuple[str, Path]]:
    """Yield the name and path of each module or plugin in `folder`.

    A Python file of filters or tests is included only if it has a DOCUMENTATION string.
    """
    if not folder.is_dir():
        return
    suffixes = (
        _MODULE_SUFFIXES
        if kind == "module"
        else (*SIDECAR_SUFFIXES, ".py")
        if kind in _MULTI_PLUGIN_KINDS
        else (".py",)
    )
    for path in sorted(folder.iterdir()):
        if path.suffix in suffixes and path.is_file() and not path.name.startswith((".", "__")):
            if kind in _MULTI_PLUGIN_KINDS and path.suffix == ".py" and not has_documentation(path):
                continue
            yield path.stem, path


def _roles(folder: Path) -> Iterator[tuple[str, Path]]:
    """Yield the name of each role in `folder` that has metadata, and the file for its `argument_specs`."""
    if not folder.is_dir():
        return
    for role in sorted(folder.iterdir()):
        for file in (role / "meta" / name for name in _ROLE_SPEC_FILES):
            if file.is_file():
                yield role.name, file
                break
