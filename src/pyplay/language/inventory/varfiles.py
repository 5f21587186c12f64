"""Read `group_vars/` and `host_vars/`, which are located next to inventory sources and playbooks.

The variables of a group or host are in a file of that name, with a YAML extension or none. Alternatively, they are in a
directory of that name, whose files are read in sorted order.

Source: Ansible user guide, "Organizing host and group variables".
"""

from __future__ import annotations

import os
from typing import TYPE_CHECKING, Any, Literal

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.source import inputs
from pyplay.base.source.combining import add_vars
from pyplay.base.source.paths import suffix
from pyplay.base.source.reserved import reserved_variables
from pyplay.base.source.text import SourceMap, origin_of

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.base.source.vault import VaultSecrets

VarsDirName = Literal["group_vars", "host_vars"]
EXTENSIONS = (".yml", ".yaml", ".json")


def load_vars_file(
    path: str,
    *,
    vault: VaultSecrets | None = None,
    on_warning: Callable[[Diagnostic], None] | None = None,
    duplicates: Any = "warn",
) -> SourceMap:
    """Return the variables in the file at `path`. Raises PlaybookError if it cannot be read or holds no mapping.

    `duplicates` is the `duplicate_dict_key` policy for repeated keys.
    """
    from pyplay.base.source.yaml import load_file  # noqa: PLC0415  # workers need it only for such files

    data = load_file(path, vault=vault, on_warning=on_warning, duplicates=duplicates)
    if not data:
        return SourceMap((), Origin(path))
    if not isinstance(data, SourceMap):
        raise PlaybookError.of(
            "vars-file",
            "a variable file must contain a mapping",
            origin_of(data) or Origin(path),
            help="write name: value",
        )
    if on_warning is not None:
        for warning in reserved_variables(data):
            on_warning(warning)
    return data


def files_for(
    directory: str, name: str, extensions: tuple[str, ...], on_warning: Callable[[Diagnostic], None] | None = None
) -> list[str]:
    """Return the variable files of the group or host `name` in `directory`.

    The bare name is tried first, then each extension, and the first match is used. If the match is a directory,
    all its files are returned.
    """
    if not {"", ".", ".."}.isdisjoint(name.split("/")):  # a host may have chosen the name
        return []
    for extension in ("", *extensions):
        path = os.path.join(directory, f"{name}{extension}")  # noqa: PTH118  # str paths
        if inputs.is_file(path):
            return [path]
        if inputs.is_dir(path):
            return _files_in(path, extensions, on_warning)
    return []


def _files_in(
    directory: str, extensions: tuple[str, ...], on_warning: Callable[[Diagnostic], None] | None
) -> list[str]:
    """Return the variable files below `directory`, sorted. Hidden files, backups and non-YAML files are skipped."""
    paths: list[str] = []
    for name in sorted(inputs.listdir(directory)):
        if name.startswith(".") or name.endswith("~"):
            continue
        path = os.path.join(directory, name)  # noqa: PTH118  # str paths
        if inputs.is_dir(path) and not suffix(path):
            paths += _files_in(path, extensions, on_warning)
        elif inputs.is_dir(path):
            _warn_of_unread(path, "it is a directory with a dot in its name", "rename it, or move it away", on_warning)
        elif suffix(path) not in ("", *extensions):
            _check_case(path, extensions, on_warning)
        elif inputs.is_file(path):
            paths.append(path)
        else:
            _warn_of_unread(path, "it leads to no file", "create the file that it links to, or remove it", on_warning)
    return paths


def _warn_of_unread(path: str, reason: str, hint: str, on_warning: Callable[[Diagnostic], None] | None) -> None:
    if on_warning is not None:
        message = f"{path} is not read, because {reason}"
        on_warning(Diagnostic("vars-file", message, Origin(path), help=hint, severity=Severity.WARNING))


def _check_case(path: str, extensions: tuple[str, ...], on_warning: Callable[[Diagnostic], None] | None) -> None:
    """Warn if the file at `path` is passed over only because its extension has capitals."""
    extension = suffix(path)
    if extension not in extensions and extension.lower() in extensions:
        hint = f"rename it to end in {extension.lower()}"
        _warn_of_unread(path, "its extension is not in lower case", hint, on_warning)


class VarsFiles:
    """The `group_vars` and `host_vars` of one directory. Each file is read once, when it is first needed.

    The two directories are listed once, so that thousands of hosts without a file need no further disk access.
    """

    def __init__(
        self,
        basedir: str,
        *,
        vault: VaultSecrets | None = None,
        extensions: tuple[str, ...] = EXTENSIONS,
        on_warning: Callable[[Diagnostic], None] | None = None,
        duplicates: Any = "warn",
        merging: bool = False,
    ) -> None:
        self.basedir, self.duplicates, self.merging = basedir, duplicates, merging
        self.vault, self.extensions, self.on_warning = vault, extensions, on_warning
        self._files: dict[str, SourceMap] = {}
        self._names: dict[VarsDirName, frozenset[str]] = {}
        self._values: dict[tuple[VarsDirName, str], SourceMap | None] = {}

    def __getstate__(self) -> dict[str, object]:
        """Return the state to pickle. The warning callback is left out, because it only works in this process."""
        return {**self.__dict__, "on_warning": None}

    def send_warnings_to(self, on_warning: Callable[[Diagnostic], None]) -> None:
        """Set the warning callback. A process calls this after it has received this object from another process."""
        self.on_warning = on_warning

    def group(self, name: str) -> SourceMap | None:
        """Return the variables of the group `name`, or None if there are none. Raises PlaybookError."""
        return self._get("group_vars", name)

    def host(self, name: str) -> SourceMap | None:
        """Return the variables of the host `name`, or None if there are none. Raises PlaybookError."""
        return self._get("host_vars", name)

    def _get(self, kind: VarsDirName, name: str) -> SourceMap | None:
        key = (kind, name)
        if key not in self._values:
            may_exist = name.partition("/")[0] in self._candidate_names(kind)
            self._values[key] = self._load(kind, name) if may_exist else None
        return self._values[key]

    def _load(self, kind: VarsDirName, name: str) -> SourceMap | None:
        variables = SourceMap()
        for path in files_for(os.path.join(self.basedir, kind), name, self.extensions, self.on_warning):  # noqa: PTH118  # str paths
            if path not in self._files:
                self._files[path] = load_vars_file(
                    path, vault=self.vault, on_warning=self.on_warning, duplicates=self.duplicates
                )
            add_vars(variables, self._files[path], merging=self.merging)
            variables.add_origins(self._files[path])
        return variables or None

    def _candidate_names(self, kind: VarsDirName) -> frozenset[str]:
        """Return the group or host names that may have a file or directory under `kind`."""
        names = self._names.get(kind)
        if names is None:
            directory = os.path.join(self.basedir, kind)  # noqa: PTH118  # str paths
            names = self._names[kind] = frozenset(_stems(directory, self.extensions, self.on_warning))
        return names


def _stems(directory: str, extensions: tuple[str, ...], on_warning: Callable[[Diagnostic], None] | None) -> list[str]:
    """Return the names of the entries of `directory`, with and without the extensions of YAML files."""
    try:
        entries = inputs.listdir(directory)
    except FileNotFoundError:
        return []
    except NotADirectoryError:
        hint = "make it a directory, with a file for each group or host"
        _warn_of_unread(directory, "it is not a directory", hint, on_warning)
        return []
    except OSError as error:
        reason = error.strerror or str(error)
        raise PlaybookError.of("unreadable-file", f"cannot list {directory}: {reason}", Origin(directory)) from error
    for entry in entries:
        if not entry.islower():
            _check_case(os.path.join(directory, entry), extensions, on_warning)  # noqa: PTH118  # str paths
    stems = [
        entry.removesuffix(extension) for entry in entries for extension in extensions if entry.endswith(extension)
    ]
    return entries + stems
