"""Read `group_vars/` and `host_vars/`, which are located next to inventory sources and playbooks.

The variables of a group or host are in a file of that name, with a YAML extension or none. Alternatively, they are in a
directory of that name, whose files are read in sorted order.

A run keeps the files of a host and its groups as they are when the host gets its first task. The controller reads them
at that point, and gives the workers this *snapshot*. So all workers see the same values, even if a task edits a file.

Source: Ansible user guide, "Organizing host and group variables", and the observed behaviour of ansible-core 2.22.
"""

import os
from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Any, Literal

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.source import decoding, inputs
from pyplay.base.source.combining import add_vars
from pyplay.base.source.paths import change_stamp, suffix
from pyplay.base.source.reserved import reserved_variables
from pyplay.base.source.text import SourceMap, origin_of
from pyplay.base.source.vault import VaultSecrets
lazy from pyplay.base.source.yaml import load_file

VarsDirName = Literal["group_vars", "host_vars"]
Contents = dict[str, bytes]
"""The content of each file of one group or host, by path."""
Snapshot = dict[str, dict[str, Contents] | None]
"""By `group_vars` or `host_vars` directory, the files of each name. None stands for a directory that is missing."""
EXTENSIONS = (".yml", ".yaml", ".json")
_FEW_NAMES = 20  # for a small batch, looking for each file is faster than listing a large directory again


def load_vars_file(
    path: str,
    content: bytes,
    *,
    vault: VaultSecrets | None = None,
    on_warning: Callable[[Diagnostic], None] | None = None,
    duplicates: Any = "warn",
) -> SourceMap:
    """Return the variables in `content`, the file at `path`. Raises PlaybookError if it holds no valid mapping.

    `duplicates` is the `duplicate_dict_key` policy for repeated keys.
    """
    data = load_file(path, vault=vault, on_warning=on_warning, duplicates=duplicates, data=content)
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
    """The `group_vars` and `host_vars` of one directory. Files are read when needed, unless `snapshot` has them.

    The two directories are listed, so that thousands of hosts without a file need no further disk access.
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
        snapshot: Snapshot | None = None,
    ) -> None:
        self._snapshot: Snapshot = {} if snapshot is None else snapshot
        self.basedir, self.duplicates, self.merging = basedir, duplicates, merging
        self.vault, self.extensions, self.on_warning = vault, extensions, on_warning
        self._files: dict[tuple[str, bytes], SourceMap] = {}  # by path and content
        self._names: dict[VarsDirName, frozenset[str]] = {}
        self._stamps: dict[str, object] = {}  # of what was read from disk, by path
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

    def forget(self) -> None:
        """Look for the files again when they are next needed. A file is parsed again only if its content is new."""
        self._names, self._values, self._stamps = {}, {}, {}

    def is_stale(self) -> bool:
        """Whether a file or directory that was read from disk, and not from the snapshot, may have changed."""
        return any(change_stamp(path) != stamp for path, stamp in list(self._stamps.items()))

    def read_new(self, kind: VarsDirName, names: Iterable[str]) -> Snapshot:
        """Return what the snapshot lacks for `names`. A name whose files cannot be read is omitted."""
        directory = os.path.join(self.basedir, kind)  # noqa: PTH118  # str paths
        known = self._snapshot.get(directory, {})
        if known is None or not (new_names := [name for name in names if name not in known]):
            return {}
        if not known and not inputs.exists(directory):
            return {directory: None}
        if known and len(new_names) <= _FEW_NAMES:
            self._names[kind] = frozenset(name.partition("/")[0] for name in new_names)
        contents: dict[str, Contents] = {}
        for name in new_names:
            with suppress(PlaybookError, OSError):  # it fails the hosts that need the file
                contents[name] = self._contents(kind, name)
        return {directory: contents} if contents else {}

    def _get(self, kind: VarsDirName, name: str) -> SourceMap | None:
        key = (kind, name)
        if key not in self._values:
            self._values[key] = self._load(kind, name)
        return self._values[key]

    def _contents(self, kind: VarsDirName, name: str) -> Contents:
        directory = os.path.join(self.basedir, kind)  # noqa: PTH118  # str paths
        known = self._snapshot.get(directory, {})
        if known is None:
            return {}
        if name in known:
            return known[name]
        if name.partition("/")[0] not in self._candidate_names(kind):
            return {}
        paths = files_for(directory, name, self.extensions, self.on_warning)
        self._stamps.update({path: change_stamp(path) for path in paths})
        return {path: decoding.read_bytes(path) for path in paths}

    def _load(self, kind: VarsDirName, name: str) -> SourceMap | None:
        variables = SourceMap()
        for file in self._contents(kind, name).items():
            if file not in self._files:
                self._files[file] = load_vars_file(
                    *file, vault=self.vault, on_warning=self.on_warning, duplicates=self.duplicates
                )
            add_vars(variables, self._files[file], merging=self.merging)
            variables.add_origins(self._files[file])
        return variables or None

    def _candidate_names(self, kind: VarsDirName) -> frozenset[str]:
        """Return the group or host names that may have a file or directory under `kind`."""
        names = self._names.get(kind)
        if names is None:
            directory = os.path.join(self.basedir, kind)  # noqa: PTH118  # str paths
            self._stamps[directory] = change_stamp(directory)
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
