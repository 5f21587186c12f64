"""Find the variables that are set, that no file mentions, and whose names are close to one that is read.

Only the parser decides what is read. A search of the files' text can only excuse a name: it also covers what `doctor`
has not loaded, such as other playbooks, their roles, and plugins.
"""

import os
import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from functools import cached_property
from itertools import islice
from pathlib import Path
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.diagnostics.suggest import distance
from pyplay.base.source.combining import key_origin
from pyplay.base.source.paths import is_file
from pyplay.base.source.project_roots import project_root
from pyplay.base.source.shapes import Variables, is_list, is_map
from pyplay.base.source.text import may_be_evaluated
from pyplay.base.source.vars_directories import misnamed_directories
from pyplay.base.source.yaml import load_file, read_text
from pyplay.commands.doctor.installs import needed_roles
from pyplay.language.playbook.mentions import Mentions
from pyplay.language.variables.magic import MAGIC
lazy from pyplay.commands.doctor.findings import Findings
lazy from pyplay.run.project import Project

_ROLE_FOLDERS = ("defaults", "handlers", "meta", "tasks", "templates", "vars")
_DECLARING_FOLDERS = ("defaults", "meta", "vars")  # a role knows every name in these, even if it never reads it
_YAML_SUFFIXES = (".yml", ".yaml", ".json")
_SOURCE_SUFFIXES = (*_YAML_SUFFIXES, ".j2", ".jinja", ".jinja2", ".py", ".ini", ".toml", "")
_FOREIGN_FOLDERS = ("node_modules", "site-packages", "__pycache__")
_MAX_FILES, _MAX_FILE_BYTES = 20_000, 1 << 20
_EXPRESSION_KEYS = ("when", "until", "changed_when", "failed_when", "that", "var")
_RESERVED_PREFIXES = ("ansible_", "pyplay_")  # pyplay and plugins read these without a template
_TLS_PROTOCOLS = frozenset({"amqps", "ftps", "https", "imaps", "ldaps", "mqtts", "sftp", "smtps"})

_NOT_ASSIGNED = r"""(?!["']?[ \t]*(?::|=(?!=)))"""
_INDIRECT_READ = re.compile(r"""\b(?:host)?vars *[\[|]|\bvars\.get\b|\b(?:with_)?vars["']|\bwith_vars\b""")
_PATTERN_LOOKUP = re.compile(
    r"""(?:varnames|merge_variables)(?:["'] *,([^)]{,200})|:(.*(?:\n *- *\S+$)*))""", re.MULTILINE
)
_PREFIX = re.compile(r"""["' ^](\w+_)(?=["'{%(\[\\]|\.[*+])|["'](\w+_\w+)["'] *[~+]|["']\^(\w{3,})""")
_SUFFIX = re.compile(r"""(?:["'}*+)]|%s)(_\w+)(?=["'$\s])""")


def is_misspelling(name: str, other: str) -> bool:
    """Whether `name` looks like a mistake for `other`, and not like its sibling, as `dns2` or `app_gid` would."""
    words, other_words = (re.split(r"[_-]+", each.lower()) for each in (name, other))
    if "".join(words) == "".join(other_words):
        return name.lstrip("_") != other.lstrip("_")  # a leading `_` marks a private variable
    if re.findall(r"\d+", name) != re.findall(r"\d+", other):
        return False
    if len(words) != len(other_words):
        return distance(name, other, 1) == 1
    different = [pair for pair in zip(words, other_words, strict=True) if pair[0] != pair[1]]
    return len(different) == 1 and _is_mistyped(*sorted(different[0], key=len))


def _is_mistyped(short: str, long: str) -> bool:
    if len(long) < 3 or (long in _TLS_PROTOCOLS and short in (long[1:], long[:-1])):
        return False
    if len(short) == len(long) == 3:  # with another letter, it is another word
        return sorted(short) == sorted(long)
    # A different start makes an opposite, as in `internal` and `external`.
    limit = 2 if len(long) >= 8 and short[:3] == long[:3] else 1
    return distance(short, long, limit) <= limit


class MisspellingCheck:
    """Collects the variables that the user sets, and then adds the misspelt ones to `findings`."""

    def __init__(self, project: Project, findings: Findings) -> None:
        self._project, self._findings = project, findings
        self._mappings: dict[int, tuple[Variables, Origin | str]] = {}  # by id
        self._reads: dict[Path, set[str]] = {}

    def add(self, *mappings: Variables, place: Origin | str) -> None:
        """Note variables that the inventory, `-e` or a play sets. `place` is for those without an origin."""
        for values in mappings:
            self._mappings.setdefault(id(values), (values, place))

    def run(self) -> None:
        """Add the findings about variables, and about the directories that hold them."""
        for directory, name in misnamed_directories(self._directories):
            if not self._is_mentioned(directory.name):  # as in `vars_files`
                message = f"the directory {directory.name} is not read"
                self._findings.add("mistake", message, str(directory), f"rename it to {name}")
        names = {str(name) for values, _ in self._mappings.values() for name in values}
        for name in sorted(names):
            if name.startswith(_RESERVED_PREFIXES) or name in self._words:
                continue
            match = next(self._similar_reads(name), None)
            if match is None or self._may_be_read(name):
                continue
            for values, place in self._mappings.values():
                if name in values and match not in values:  # whoever sets both knows that they differ
                    message = f"the variable '{name}' is set, but never used"
                    self._findings.add(
                        "mistake", message, key_origin(values, name) or place, f"did you mean '{match}'?"
                    )

    def _similar_reads(self, name: str) -> Iterator[str]:
        """Yield the variables that are read, and of which `name` may be a misspelling."""
        first, last = name[:1].lower(), name[-1:].lower()
        words = (word for word in self._words if word[0].lower() == first or word[-1].lower() == last)
        for word in sorted(word for word in words if abs(len(word) - len(name)) <= 2 and word not in MAGIC):
            if is_misspelling(name, word) and any(word in self._read_by(file) for file in self._words[word]):
                yield word

    def _may_be_read(self, name: str) -> bool:
        """Whether any file mentions `name` or may build it, or a role that is not installed may read it."""
        absent_roles = needed_roles(self._project, self._findings) - {role.name for role in self._roles}
        prefix = name.lower().partition("_")[0]  # by convention, the name of the role
        if any(prefix in re.split(r"[\W_]+", role.lower()) for role in absent_roles):
            return True
        templates = (text for file, text in self._texts.items() if file.suffix not in (".py", ".json"))
        return self._is_mentioned(name) or _may_be_built(name, templates)

    def _is_mentioned(self, name: str) -> bool:
        texts = ((file, text) for file, text in self._texts.items() if name in text)
        return any(re.search(self._mention(re.escape(name), file), text) for file, text in texts)

    def _mention(self, name: str, file: Path) -> str:
        """Return a pattern for a mention of the pattern `name` in `file`. An assignment counts only in a role."""
        owners = (folder.parent for folder in file.parents[:2] if folder.name in _DECLARING_FOLDERS)
        is_declaring = any((owner / "tasks").is_dir() and str(owner) not in self._directories for owner in owners)
        return rf"\b{name}\b" if is_declaring else rf"\b{name}\b{_NOT_ASSIGNED}"

    @cached_property
    def _directories(self) -> list[str]:
        """The directories of the playbooks and of the inventory."""
        project = self._project
        directories = [play.basedir for play in project.loader.plays.values()]
        with suppress(AuthorError):
            directories += [files.basedir for files in project.inventory.vars_files]
        return list(dict.fromkeys(directories))

    @cached_property
    def _roles(self) -> list[Path]:
        """The roles that are loaded or could be. Without a playbook, none is loaded."""
        folders = [*(f"{path}/roles" for path in self._directories), *self._project.settings.roles_path]
        roles = [Path(role.path) for role in self._project.loader.roles.values()]
        return list(dict.fromkeys([*roles, *(role for folder in folders for role in sorted(Path(folder).glob("*")))]))

    @cached_property
    def _role_texts(self) -> dict[Path, str]:
        """The text of the roles, and of the loaded plays and their templates."""
        loader = self._project.loader
        folders = [role / name for role in self._roles for name in _ROLE_FOLDERS]
        folders += [Path(play.basedir, "templates") for play in loader.plays.values()]
        loaded = [Path(each.origin.path) for each in (*loader.plays.values(), *loader.tasks.values())]
        return self._read([*loaded, *_files_in(folders)])

    @cached_property
    def _texts(self) -> dict[Path, str]:
        """The text of the whole project, and of the neighbours of its roles."""
        folders = [*self._roles, *(project_root(Path(path)) for path in self._directories)]
        folders += [role.parent for role in self._roles]
        files = [*_files_in(folders), *(Path(file[1:]).absolute() for file in self._project.extra_vars_files.values())]
        return self._role_texts | self._read(file for file in files if file not in self._role_texts)

    @cached_property
    def _words(self) -> dict[str, list[Path]]:
        """The words that `_role_texts` mention, each with its files."""
        words: dict[str, list[Path]] = {}
        for file, text in self._role_texts.items():
            for word in set(re.findall(self._mention(r"\w+", file), text)):
                words.setdefault(word, []).append(file)
        return words

    def _read(self, files: Iterable[Path]) -> dict[Path, str]:
        texts: dict[Path, str] = {}
        for file in dict.fromkeys(files):
            with suppress(AuthorError, OSError):  # it is binary, or the vault's password is missing
                if is_file(file) and file.stat().st_size <= _MAX_FILE_BYTES:
                    texts[file] = read_text(str(file), vault=self._project.vault)[0]
        return texts

    def _read_by(self, file: Path) -> set[str]:
        """Return the variables that `file` reads. The defaults of a role count as read."""
        if file not in self._reads:
            mentions = Mentions(self._project.environment.jinja)
            if file.suffix not in _YAML_SUFFIXES or "templates" in file.parts[-4:-1]:
                mentions.add_template(self._role_texts[file])
            else:
                with suppress(AuthorError):
                    content: Any = load_file(str(file), vault=self._project.vault)
                    _add_content(mentions, content)
                    if "defaults" in file.parts[-3:-1] and is_map(content):
                        mentions.variables.update(content)
            self._reads[file] = mentions.variables
        return self._reads[file]


def _add_content(mentions: Mentions, content: Any) -> None:
    """Add the templates and conditions in the content of a YAML file."""
    pending: list[tuple[Any, Any]] = [("", content)]
    seen: set[int] = set()  # aliases can repeat a container any number of times
    while pending:
        key, value = pending.pop()
        if may_be_evaluated(value):
            (mentions.add_condition if key in _EXPRESSION_KEYS else mentions.add_template)(value)
        elif (is_map(value) or is_list(value)) and id(value) not in seen:
            seen.add(id(value))
            pending += value.items() if is_map(value) else [(key, member) for member in value]


def _may_be_built(name: str, texts: Iterable[str]) -> bool:
    """Whether the project reads variables by a computed name or a pattern, and writes a part of `name` for that."""
    has_indirect_read = has_part = False
    for text in texts:
        for match in _PATTERN_LOOKUP.finditer(text):
            has_indirect_read = True
            if any(part in name for part in re.findall(r"\w{3,}", match[1] or match[2] or "")):
                return True
        has_indirect_read = has_indirect_read or bool(_INDIRECT_READ.search(text))
        if not has_part:
            prefixes = tuple("".join(groups) for groups in _PREFIX.findall(text))
            has_part = name.startswith(prefixes) or name.endswith(tuple(_SUFFIX.findall(text)))
    return has_indirect_read and has_part


def _files_in(folders: Iterable[Path]) -> Iterator[Path]:
    """Yield the files below `folders` that may hold templates or code. A folder may be as large as a home directory."""
    return islice(_walk(folders), _MAX_FILES)


def _walk(folders: Iterable[Path]) -> Iterator[Path]:
    visited: set[str] = set()
    for folder in folders:
        for directory, subdirectories, names in os.walk(folder):
            if directory in visited:
                subdirectories.clear()
                continue
            visited.add(directory)
            own = (name for name in subdirectories if name[0] != "." and name not in _FOREIGN_FOLDERS)
            subdirectories[:] = sorted(own, key=lambda name: ("collections" in name, name))  # the largest come last
            files = (Path(directory, name) for name in sorted(names) if name[0] != ".")
            yield from (file for file in files if file.suffix in _SOURCE_SUFFIXES or "templates" in file.parts)
