"""List the variables that a playbook defines and reads, by following its files without running it.

The result is approximate. If the name of an included file or role is a template, every candidate counts, and all
files of a role count, whether or not they are included.
"""

from __future__ import annotations

import glob
import re
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.reserved import RESERVED
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.yaml import load_file
from pyplay.language.playbook.mentions import Mentions, literal_parts
from pyplay.language.templating.environment import TemplateEnvironment
from pyplay.playset.definition.selector import as_list

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping

    from pyplay.playset.search_paths import SearchPaths

_JINJA = TemplateEnvironment(Settings(jinja2_extensions=("jinja2.ext.do", "jinja2.ext.loopcontrols"))).jinja
_CONDITIONS = frozenset({"when", "until", "changed_when", "failed_when", "that", "var"})
_SECTIONS = ("pre_tasks", "tasks", "post_tasks", "handlers", "block", "rescue", "always")
_FILE_INCLUDES = frozenset({"import_playbook", "import_tasks", "include_tasks"})
_YAML = ("", ".yml", ".yaml", ".json")


class PlaybookNames:
    """The names in a playbook and in the files that it uses. Files that cannot be read are left to the run.

    Attributes:
        defined: For each variable that they define, the first place, as a file and a line.
        read: For each name that their templates read, the first file. A function's name ends in `()`.
    """

    def __init__(self, playbook: Path, paths: SearchPaths) -> None:
        self.defined: dict[str, tuple[Path, int]] = {}
        self.read: dict[str, Path] = {}
        self._top, self._paths, self._seen = playbook.parent, paths, set[Path]()
        self._tasks_file(playbook)
        self._variable_files([self._top / "group_vars", self._top / "host_vars"])
        self._templates(self._top)

    def _load(self, file: Path) -> Any:
        """Return the document in `file`, or None if it was read before or cannot be read."""
        with suppress(AuthorError, OSError):
            if (real := file.resolve()) not in self._seen and file.is_file():
                self._seen.add(real)
                document = load_file(file, duplicates="ignore")
                self._note_reads(file, document)
                return document
        return None

    def _note_reads(self, file: Path, document: Any) -> None:
        self.read = dict.fromkeys(names_read(document), file) | self.read

    def _templates(self, directory: Path) -> None:
        for file in _files([directory / "templates"]):
            with suppress(OSError):
                self._note_reads(file, file.read_text(errors="replace"))

    def _define(self, file: Path, names: Iterable[Any], mapping: Any) -> None:
        for name in names:
            origin = getattr(mapping, "key_origins", {}).get(name) or getattr(name, "origin", None)
            self.defined.setdefault(str(name), (file, origin.line if origin else 1))

    def _define_keys(self, file: Path, mapping: Any) -> None:
        self._define(file, mapping if is_map(mapping) else (), mapping)

    def _variable_files(self, paths: Iterable[Path]) -> None:
        for file in _files(paths):
            if file.suffix in _YAML:
                self._define_keys(file, self._load(file))

    def _tasks_file(self, file: Path) -> None:
        self._tasks(file, self._load(file))

    def _tasks(self, file: Path, items: Any) -> None:
        """Follow a list of plays, blocks or tasks."""
        for item in _mappings(items):
            self._define_keys(file, item.get("vars"))
            self._define(
                file, [prompt["name"] for prompt in _mappings(item.get("vars_prompt")) if "name" in prompt], {}
            )
            self._define(file, [item["register"]] if isinstance(item.get("register"), str) else (), {})
            self._roles(file, item.get("roles"))
            for section in _SECTIONS:
                self._tasks(file, item.get(section))
            for names in as_list(item.get("vars_files", [])):
                self._variable_files(path for name in as_list(names) for path in self._find(file, name, "vars"))
            for key, arguments in item.items():
                self._action(file, short_name(str(key)), arguments)

    def _action(self, file: Path, action: str, arguments: Any) -> None:
        options: Mapping[str, Any] = arguments if is_map(arguments) else {}
        words = dict(re.findall(r"(?:^|\s)(\w+)=(\S+)", arguments)) if isinstance(arguments, str) else {}
        options = options or words
        if action == "set_fact":
            self._define(file, options.keys() - {"cacheable"}, options)
        elif action in ("import_role", "include_role"):
            self._role(file, options.get("name"))
        elif action in _FILE_INCLUDES:
            for path in self._find(file, options.get("file", arguments), "tasks"):
                self._tasks_file(path)
        elif action == "include_vars" and "name" in options:
            self._define(file, [options["name"]], {})
        elif action == "include_vars":
            self._variable_files(self._find(file, options.get("file") or options.get("dir") or arguments, "vars"))

    def _roles(self, file: Path, entries: Any) -> None:
        """Follow the `roles` of a play or the `dependencies` of a role. Keys other than keywords are parameters."""
        for entry in entries if is_list(entries) else ():
            if is_map(entry):
                self._define_keys(file, entry.get("vars"))
                self._define(file, entry.keys() - RESERVED - {"role", "vars"}, entry)
            self._role(file, entry.get("role", entry.get("name")) if is_map(entry) else entry)

    def _role(self, file: Path, name: Any) -> None:
        places = [self._top / "roles", *map(Path, self._paths.roles), file.parent.parent.parent, file.parent / "roles"]
        roles = _first_matches([*places, self._top], name)
        if not roles and isinstance(name, str) and name.count(".") == 2:
            namespace, collection, role = name.split(".")
            places = (self._top / "collections", *map(Path, self._paths.collections))
            roles = _first_matches(places, f"ansible_collections/{namespace}/{collection}/roles/{role}")
        for role in set(roles) - self._seen:
            self._seen.add(role)
            self._variable_files([role / "defaults", role / "vars"])
            self._templates(role)
            for path in _files([role / "tasks", role / "handlers"]):
                self._tasks_file(path)
            for path in _files([role / "meta"]):
                self._roles(path, meta.get("dependencies") if is_map(meta := self._load(path)) else None)

    def _find(self, file: Path, name: Any, folder: str) -> list[Path]:
        return _first_matches([file.parent / folder, file.parent, self._top / folder, self._top], name)


def names_read(document: Any) -> set[str]:
    """Return the names that the templates and conditions in `document` read. A function's name ends in `()`."""
    mentions = Mentions(_JINJA)
    values, seen = [document], set[int]()
    for value in values:  # the list is the queue of a breadth-first walk
        if isinstance(value, str):
            mentions.add_template(value)
        elif id(value) not in seen:  # YAML aliases can repeat one value many times
            seen.add(id(value))
            values += value.values() if is_map(value) else value if is_list(value) else ()
            conditions = (value[key] for key in _CONDITIONS if key in value) if is_map(value) else ()
            for text in (item for condition in conditions for item in as_list(condition) if isinstance(item, str)):
                mentions.add_condition(text)
    return mentions.variables | {f"{name}()" for name in mentions.functions}


def _mappings(items: Any) -> list[Mapping[Any, Any]]:
    return [item for item in items if is_map(item)] if is_list(items) else []


def _first_matches(directories: Iterable[Path], name: Any) -> list[Path]:
    """Return the paths that `name` may stand for, in the first directory that has any. A template matches any text."""
    if not isinstance(name, str):
        return []
    literals = literal_parts(_JINJA, name)
    if not any(literals):
        return []
    pattern = "*".join(map(glob.escape, literals))
    for directory in directories:
        if found := glob.glob(pattern, root_dir=directory):  # noqa: PTH207  # `Path.glob` refuses absolute patterns
            return [directory / path for path in sorted(found)]
    return []


def _files(paths: Iterable[Path]) -> Iterator[Path]:
    """Yield the files among `paths`, and those below the directories among them."""
    for path in paths:
        yield from filter(Path.is_file, sorted(path.rglob("*")) if path.is_dir() else [path])
