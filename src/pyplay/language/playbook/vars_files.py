"""Locate a play's vars_files and read the ones that do not depend on a host.

An entry is a file or a list of alternatives. From a list, the first file that exists is used. Files are searched for in
the playbook's `vars` directory, and then next to the playbook.

Source: the Ansible documentation, "Using variables", and the observed behaviour of ansible-core 2.21.
"""

import os
from collections.abc import Iterator, Mapping
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs
from pyplay.base.source.shapes import is_list, is_map
lazy from pyplay.language.playbook.context import Context
lazy from pyplay.language.playbook.workspace import Workspace


class FileVars(Mapping[str, Any]):
    """The variables from a play's `vars_files`, for values that are rendered without a host.

    Such values are import names, `hosts`, `serial` and tags. The files are read on first access. A file whose name
    needs host variables is skipped.
    """

    def __init__(self, workspace: Workspace, entries: tuple[Any, ...], context: Context) -> None:
        self._workspace, self._entries = workspace, entries
        self._context = replace(context, play=replace(context.play, file_vars=self))  # a name sees the earlier files
        self._merged: dict[str, Any] | None = None

    def __getitem__(self, name: str) -> Any:
        return self._values[name]

    def __iter__(self) -> Iterator[str]:
        return iter(self._values)

    def __len__(self) -> int:
        return len(self._values)

    def forget(self) -> None:
        """Read the files again on the next access."""
        self._merged = None

    def __reduce__(self) -> tuple[Any, ...]:
        """Pickle as a plain dict."""
        return dict, (dict(self._values),)

    @property
    def _values(self) -> Mapping[str, Any]:
        if self._merged is None:
            self._merged = {}
            for entry in self._entries:
                path = self._path(choices(entry))
                value = self._workspace.read_vars_file(path) if path is not None else None
                if is_map(value):  # other types are reported when the play starts
                    self._merged.update(value)
        return self._merged

    def _path(self, names: list[Any]) -> str | None:
        for raw in names:
            try:
                name = str(self._workspace.render_name(raw, self._context))
            except AuthorError:
                continue
            if path := next(filter(inputs.is_file, places(name, self._context.play.basedir)), None):
                return os.path.normpath(path)
        return None


def choices(entry: Any) -> list[Any]:
    """Return the alternative file names in one entry of `vars_files`. An entry that is not a list has just one."""
    return list[Any](entry) if is_list(entry) or isinstance(entry, tuple) else [entry]  # pyright: ignore[reportUnknownArgumentType]


def places(name: str, basedir: str) -> list[str]:
    """Return the candidate paths of the file `name`, in search order."""
    path = inputs.expanduser(name)
    # If `path` is absolute, `os.path.join` returns it unchanged.
    return [os.path.join(basedir, "vars", path), os.path.join(basedir, path)]  # noqa: PTH118
