"""List the variables that a playbook defines and reads, without running it.

The result is approximate. If the name of an included file is a template, every candidate counts. All variables and
templates of a role count, whether or not its tasks use them.

A playset's controller serves many applications. So it imports none of their plugins, and renders none of their
templates, which could call a lookup.
"""

# ruff: noqa: ARG002  # the parameters of a protocol

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.reserved import RESERVED
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.yaml import load_file
from pyplay.language.collections.finder import Collections
from pyplay.language.playbook.loader import PlaybookLoader
from pyplay.language.playbook.mentions import Mentions
from pyplay.language.playbook.model import Play, Task
from pyplay.language.templating.environment import TemplateEnvironment
from pyplay.playset.definition.selector import as_list
from pyplay.run.reachable import Reachable, files_like
lazy from pyplay.playset.search_paths import SearchPaths

_JINJA = TemplateEnvironment(Settings(jinja2_extensions=("jinja2.ext.do", "jinja2.ext.loopcontrols"))).jinja
_CONDITIONS = frozenset({"when", "until", "changed_when", "failed_when", "that", "var"})
_SECTIONS = ("pre_tasks", "tasks", "post_tasks", "handlers", "block", "rescue", "always")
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
        self._top = playbook.parent
        self._seen: set[Path] = set()
        files, roles = playbook_files(playbook, paths)
        for file in files:
            self._tasks(file, self._load(file))
        for role in roles:
            self._role(role)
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

    def _tasks(self, file: Path, items: Any) -> None:
        """Note what a list of plays, blocks or tasks in `file` defines."""
        for item in _mappings(items):
            self._define_keys(file, item.get("vars"))
            prompts = _mappings(item.get("vars_prompt"))
            self._define(file, [prompt["name"] for prompt in prompts if "name" in prompt], {})
            if isinstance(item.get("register"), str):
                self._define(file, [item["register"]], {})
            self._role_parameters(file, item.get("roles"))
            for section in _SECTIONS:
                self._tasks(file, item.get(section))
            for alternatives in as_list(item.get("vars_files", [])):
                for name in as_list(alternatives):
                    self._named_variable_files(file, name)
            for key, arguments in item.items():
                self._action(file, short_name(str(key)), arguments)

    def _action(self, file: Path, action: str, arguments: Any) -> None:
        options: Mapping[str, Any] = {}
        if is_map(arguments):
            options = arguments
        elif isinstance(arguments, str):
            options = dict(re.findall(r"(?:^|\s)(\w+)=(\S+)", arguments))
        if action == "set_fact":
            self._define(file, options.keys() - {"cacheable"}, options)
        elif action == "include_vars" and "name" in options:
            self._define(file, [options["name"]], {})
        elif action == "include_vars":
            self._named_variable_files(file, options.get("file") or options.get("dir") or arguments)

    def _named_variable_files(self, file: Path, name: Any) -> None:
        """Note the variables of every file that `name`, which stands in `file`, may mean."""
        if isinstance(name, str):
            folders = (file.parent / "vars", file.parent, self._top / "vars", self._top)
            name = name.replace("{{ playbook_dir }}/", "")
            self._variable_files(map(Path, files_like(name, map(str, folders))))

    def _role_parameters(self, file: Path, entries: Any) -> None:
        """Note what the `roles` of a play or the `dependencies` of a role pass. Keys other than keywords count."""
        for entry in _mappings(entries):
            self._define_keys(file, entry.get("vars"))
            self._define(file, entry.keys() - RESERVED - {"role", "vars"}, entry)

    def _role(self, directory: Path) -> None:
        self._variable_files([directory / "defaults", directory / "vars"])
        self._templates(directory)
        for file in _files([directory / "meta"]):
            meta = self._load(file)
            if is_map(meta):
                self._role_parameters(file, meta.get("dependencies"))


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


def _files(paths: Iterable[Path]) -> Iterator[Path]:
    """Yield the files among `paths`, and those below the directories among them."""
    for path in paths:
        yield from filter(Path.is_file, sorted(path.rglob("*")) if path.is_dir() else [path])


def playbook_files(playbook: Path, paths: SearchPaths) -> tuple[list[Path], list[Path]]:
    """Return the files with the plays and tasks of `playbook`, and the directories of its roles.

    What cannot be loaded is left out; the run reports it.
    """
    settings = Settings(
        roles_path=tuple(paths.roles), collections_path=tuple(paths.collections), collections_scan_sys_path=False
    )
    services = _WithoutPlugins(Collections.of(settings))
    loader = PlaybookLoader(settings, services)
    with suppress(AuthorError):
        loader.load_playbook(str(playbook))
    plays = list(loader.plays.values())
    origins = [play.origin for play in plays]
    walk = _EachTaskOnce(loader)
    for play in plays:
        if play.flush_points:  # it was parsed to its end
            origins += [task.origin for task, _ in walk.walk_play(play)]
    files = dict.fromkeys([playbook, *(Path(origin.path) for origin in origins)])
    return list(files), list(map(Path, services.roles))


class _EachTaskOnce(Reachable):
    """Skips a task that it has met before. Files that may include each other would otherwise come in every order."""

    def __init__(self, loader: PlaybookLoader) -> None:
        super().__init__(loader)
        self._met: set[Origin] = set()

    def runs(self, task: Task) -> bool:
        is_new = task.origin not in self._met
        self._met.add(task.origin)
        return is_new


class _WithoutPlugins:
    """`LoaderServices` that take every module and lookup on trust, and leave templates as they are."""

    def __init__(self, collections: Collections) -> None:
        self.collections = collections
        self.roles: dict[str, None] = {}

    def add_role(self, directory: str) -> None:
        self.roles[directory] = None

    def add_playbook(self, directory: str) -> None:
        pass

    def warn(self, warning: Diagnostic) -> None:
        pass

    def render(self, value: Any, play: Play, task: Task | None) -> Any:
        return value

    def find_module(self, name: str, task: Task) -> bool:
        return True

    def route_module(
        self, name: str, collections: Sequence[str], roles: Sequence[str]
    ) -> tuple[str, Sequence[Diagnostic]]:
        return name, ()

    def is_overridden(self, name: str) -> bool:
        return False

    def runs_once(self, task: Task) -> bool:
        return False

    def check_group(self, name: str) -> None:
        pass

    def find_lookup(self, name: str) -> bool:
        return True

    def module_options(self, name: str) -> Sequence[str]:
        return ()

    def known_modules(self) -> Iterable[str]:
        return ()

    def known_lookups(self) -> Iterable[str]:
        return ()
