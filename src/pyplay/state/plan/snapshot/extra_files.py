"""Choose the files that the apply or a rollback may need although the plan did not read them.

The plan cannot evaluate some tasks, so it does not know which files they will read. For an undecided task with
`src: "conf/{{ name }}.j2"`, this module adds all of `conf/`. A playbook may be located in a home directory, so only the
usual source directories are included. `source_files` decides whose content is kept.

A rollback may need the files of any task, so a revision also gets those that the project's text names. No result
depends on that guess: `replay` refuses a file that was missed and has changed.
"""

# ruff: noqa: PTH113, PTH118, PTH119, PTH120  # paths stay as users wrote them

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from typing import Any, NamedTuple

from pyplay.base.source import inputs
from pyplay.base.source.shapes import ModuleOptions, is_list, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.language.templating.lookups.search import candidates
from pyplay.remote.module_utils.secret_names import SECRET_WORD
from pyplay.state.plan.model.snapshot import records_of
from pyplay.state.plan.snapshot.recorder import CREDENTIAL, Recorder
from pyplay.state.plan.snapshot.source_files import SourceFiles

_CODE_FOLDERS = ("tasks", "handlers", "meta", "defaults", "vars", "group_vars", "host_vars", "library", "module_utils")
_DATA_FOLDERS = ("templates", "files")  # a run reads only what a task names there
_SUFFIXES = (".yml", ".yaml", ".j2")
_FILE_LOOPS = ("file", "fileglob", "first_found", "filetree", "community.general.filetree")
# lookup('env', 'NAME')
_ENV_LOOKUP = re.compile(rb"""env['"]\s{0,9},\s{0,9}['"](\w{1,200})['"]""")
# The arguments of lookup('file', ...) or of {% include ... %}
_FILE_LOOKUP = re.compile(
    rb"""['"](?:[\w.]+\.)?(?:file|fileglob|filetree|first_found|template|ini|csvfile|unvault)['"]\s{0,9},([^)]{1,400})"""
    rb"|\{%[-+]?\s{0,9}(?:include|import|from|extends)\s([^%]{1,400})"
)
# src: app.conf, or src=app.conf
_SOURCE = re.compile(rb"""\bsrc(?:: {1,9}|=)(?:['"]([^'"\n]{1,400})|([^\s,}]{1,400}))""")
_DATA_PATH = re.compile(rb"\b(?:files|templates)/[\w./{*-]{0,400}")  # as in a local command
_QUOTED = re.compile(rb"""['"]([^'"]+)['"]""")
_COMPUTED = re.compile(rb"""^\s*[^\s'"]|[~+]""")  # an argument that is a variable, or is joined from parts
_OWN_DIRECTORY = re.compile(r"\{\{\s*(?:playbook_dir|role_path)\s*\}\}/")
_NAMES_A_PASSWORD = re.compile(rb"ansible_\w{0,40}" + SECRET_WORD.encode())


class _Mention(NamedTuple):
    """The file `source` mentions the file `name`: in a lookup or an `include`, or as a task's `src` if `is_src`."""

    source: str
    name: str
    is_src: bool


class ExtraFiles:
    """Chooses the `sources` for the snapshot of `recorder`, which must be the active view of `base.source.inputs`.

    `passwords` holds the paths of password files.
    """

    def __init__(self, recorder: Recorder, passwords: Iterable[str]) -> None:
        self._credentials = {name for name, _ in records_of(recorder.records, CREDENTIAL)}
        self.sources = SourceFiles(recorder.records, (*passwords, *self._credentials), self._scan)
        self._mentions: list[_Mention] = []

    def add_project(self, directory: str) -> None:
        """Add the sources of a playbook's directory or of a role."""
        names = _listed(directory)
        files_and_plugins = [
            name for name in names if name.endswith((*_SUFFIXES, "_plugins")) and not name.startswith(".")
        ]
        folders = [name for name in (*_CODE_FOLDERS, *_DATA_FOLDERS) if name in names]
        # With `is_named=False`, the files get digests, but a revision does not keep their content.
        for name in (*files_and_plugins, *folders):
            self.sources.add_tree(os.path.join(directory, name), is_named=name not in _DATA_FOLDERS)

    def add_roles(self, directory: str) -> None:
        """Add every role in `directory`."""
        for name in _listed(directory):
            self.add_project(os.path.join(directory, name))

    def add_named_by(self, task: Task, basedir: str) -> None:
        """Add the files of the project that `task` names as its source, or in its loop."""
        traits = traits_of(task.resolved_action)
        if task.args.get("remote_src"):
            return
        is_include = traits.statement or traits.name == "include_vars"  # a statement is `include_tasks` or the like
        file_options = ("_raw_params", "file", "dir") if is_include else traits.local_file
        sources = [task.args.get(option) for option in file_options]
        # The loop has the file names with `with_fileglob` and the like, and may have them with `src: "{{ item }}"`.
        if task.loop_with in _FILE_LOOPS or any(isinstance(each, str) and "{" in each for each in sources):
            sources.append(task.loop)
        directories = [*_own_directories(task), basedir]
        # `traits.subdir` is the folder in which the action looks for its file, such as `templates`.
        folders = [name for name in _DATA_FOLDERS if name == traits.subdir or task.loop_with in _FILE_LOOPS]
        for name in strings_in(sources):
            first_word = name.partition(" ")[0] if traits.text == "command" else name  # a script has arguments
            for path in named_paths(first_word, directories, folders):
                self.sources.add_tree(path)

    def add_named_in_files(self, playbook_dirs: Sequence[str], role_dirs: Sequence[str]) -> None:
        """Add the files that the sources so far mention: in a lookup, an `include`, or a task that was not loaded."""
        while self._mentions:  # `add_tree` has each new file scanned, which may add further mentions
            source, name, is_src = self._mentions.pop()
            directories = [*(each for each in role_dirs if source.startswith(f"{each}/")), *playbook_dirs]
            # Omit a directory that a `src` names outside the data folders: it may be a whole build for `synchronize`.
            paths = [path for path in _existing(name, directories) if not is_src or os.path.isfile(path)]
            for path in (*paths, *_in_folders(name, directories, _DATA_FOLDERS)):
                self.sources.add_tree(path)

    def _scan(self, path: str, content: bytes) -> None:
        """Note the files that `content` names, and record the environment variables it looks up, except passwords."""
        if path.endswith(_SUFFIXES):
            names = (*_looked_up(content), *map(os.fsdecode, _DATA_PATH.findall(content)))
            self._mentions += (_Mention(path, name, is_src=False) for name in names)
            names = (os.fsdecode(match[1] or match[2]) for match in _SOURCE.finditer(content))
            self._mentions += (_Mention(path, name, is_src=True) for name in names)
        for match in _ENV_LOOKUP.finditer(content):
            name = match[1].decode()
            if name not in self._credentials and not _names_password(content, match.start()):
                inputs.environ().get(name)  # reading the variable records it


def source_paths(task: Task, args: ModuleOptions, basedir: str) -> Iterator[str]:
    """Yield the paths at which `task` may find the files that its `args` name.

    For a templated name such as `conf/{{ x }}.j2`, yield the whole directory that is known (here, `conf/`).
    """
    traits = traits_of(task.resolved_action)
    directories = _own_directories(task)
    subdirectory = "tasks" if traits.statement else traits.subdir  # a statement is an include, for example
    for name in _file_names(task, args):
        yield from candidates(directories, basedir, subdirectory, name)
    if source := plugin_source(task, args, basedir):
        yield source


def _own_directories(task: Task) -> list[str]:
    """Return the directories of the role and of the file to which `task` belongs."""
    of_file = os.path.dirname(task.origin.path)
    return [task.role.path, of_file] if task.role else [of_file]


def _names_password(content: bytes, position: int) -> bool:
    """Whether the line at `position` is like `ansible_password: "{{ lookup('env', 'PW') }}"`."""
    line_start = content.rfind(b"\n", 0, position) + 1
    return _NAMES_A_PASSWORD.search(content[line_start:position]) is not None


def _looked_up(content: bytes) -> Iterator[str]:
    """Yield the file names in lookups, and in a template's `include`. For a computed name, yield `*`."""
    for match in _FILE_LOOKUP.finditer(content):
        if _names_password(content, match.start()):
            continue
        arguments = match[1] or match[2]
        for name in _QUOTED.findall(arguments):
            yield os.fsdecode(name).lstrip("/")  # as in `playbook_dir ~ '/conf'`
        if _COMPUTED.search(arguments):
            yield "*"


def _known_part(name: str) -> str:
    """Return `name` up to the directory before its first template or wildcard.

    For example, `conf/{{ x }}.j2` gives `conf`, and `*.j2` gives `.`. A `{{ role_path }}/` or `{{ playbook_dir }}/` is
    dropped first.
    """
    known, *unknown = re.split(r"[{*?\[]", _OWN_DIRECTORY.sub("", name), maxsplit=1)
    return os.path.normpath(os.path.dirname(known) if unknown else known)


def named_paths(name: str, directories: Sequence[str], folders: Iterable[str]) -> list[str]:
    """Return the paths that a relative `name` may stand for, in `directories` and in their `folders`."""
    return [*_existing(name, directories), *_in_folders(name, directories, folders)]


def _in_folders(name: str, directories: Sequence[str], folders: Iterable[str]) -> list[str]:
    """Return the paths of a relative `name` in `folders` such as `files`. An unknown name may be any file there."""
    relative = _known_part(name)
    return [path for folder in folders for path in _existing(os.path.join(folder, relative), directories)]


def _existing(name: str, directories: Iterable[str]) -> list[str]:
    """Return the paths of the known part of a relative `name` in `directories`."""
    relative = _known_part(name)
    if relative.startswith(("/", "~")) or os.path.basename(relative) in (".", ".."):
        return []
    paths = (os.path.normpath(os.path.join(directory, relative)) for directory in directories)
    return list(filter(os.path.lexists, paths))


def strings_in(value: Any) -> Iterator[str]:
    """Yield the strings in `value`, at any depth."""
    if isinstance(value, str):
        yield value
    elif is_map(value):
        yield from strings_in(list(value.values()))
    elif is_list(value):
        for each in value:
            yield from strings_in(each)


def plugin_source(task: Task, args: ModuleOptions, basedir: str) -> str | None:
    """Return the file of the project that the action plugin of a network module would open for `src`, if any."""
    name = args.get("src")
    if not traits_of(task.resolved_action).is_third_party or not isinstance(name, str):
        return None
    directory = task.role.path if task.role else basedir
    for path in candidates([directory], basedir, "templates", name):
        if path.startswith((f"{directory}/", f"{basedir}/")) and inputs.is_file(path):
            return path
    return None


def _listed(directory: str) -> list[str]:
    with suppress(OSError):
        if inputs.is_dir(directory):
            return sorted(inputs.listdir(directory))
    return []


def _uploads(args: ModuleOptions) -> list[str]:
    """Return the files of a request: its `src`, and those of its form."""
    names = [args.get("src")]
    body = args.get("body")
    if args.get("body_format") == "form-multipart" and is_map(body):
        names += (field.get("filename") for field in body.values() if is_map(field) and field.get("content") is None)
    return [name for name in names if name and isinstance(name, str)]


def _file_names(task: Task, args: ModuleOptions) -> Iterator[str]:
    """Yield the controller's files that `args` name. For a templated name, yield its known directory."""
    if args.get("remote_src"):
        return
    traits = traits_of(task.resolved_action)
    if traits.name == "uri":  # a plan sends no request, so it has not read what that uploads
        yield from _uploads(args)
    options = ("_raw_params", "file") if traits.statement else traits.local_file
    for option in options:
        value = args.get(option)
        if not isinstance(value, str):
            continue
        is_templated = "{" in value
        name, _, _ = value.partition("{")
        if traits.text == "command":  # in `script: run.sh {{ x }}`, the file is the first word, and is not templated
            with suppress(ValueError, IndexError):
                first_word = shlex.split(name)[0]
                is_templated = is_templated and first_word == name
                name = first_word
        if is_templated:
            directory = os.path.normpath(os.path.dirname(name))
            if not directory.startswith(("/", "~", ".")):  # only directories below the playbook's are added whole
                yield directory
        elif name:
            yield name
