"""State shared by the parsers of one run: settings, the file cache, the id counter and collected errors."""

from __future__ import annotations

import os
from contextlib import contextmanager
from itertools import count
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.deprecated import deprecated
from pyplay.diagnostics.errors import AuthorError, PlaybookError
from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.diagnostics.suggest import nearest
from pyplay.source import outside

if TYPE_CHECKING:
    from collections.abc import Callable, Generator, Iterable, Mapping, Sequence

    from pyplay.diagnostics.model import Origin
    from pyplay.playbook.model import Block, Play, Role, Task
    from pyplay.playbook.services import LoaderServices
    from pyplay.source.settings import Settings
    from pyplay.source.vault import VaultSecrets


class FaultCollector:
    """Collects the diagnostics of an AuthorError in `faults`. A class for speed, since each task needs one."""

    __slots__ = ("_faults",)

    def __init__(self, faults: list[Diagnostic]) -> None:
        self._faults = faults

    def __enter__(self) -> None:
        """Do nothing."""

    def __exit__(self, _kind: object, error: BaseException | None, _trace: object) -> bool:
        """Record and suppress an AuthorError."""
        if not isinstance(error, AuthorError):
            return False
        self._faults.extend(error.diagnostics)
        return True


class Workspace:
    """Shared by the parsers of one run. `tasks`, `roles`, `plays` hold every object created, by id."""

    def __init__(
        self, settings: Settings, services: LoaderServices, *, extra_vars: Mapping[str, Any], vault: VaultSecrets | None
    ) -> None:
        self.settings, self.services, self.extra_vars, self.vault = settings, services, extra_vars, vault
        self.collections = services.collections
        self.tasks: dict[int, Task] = {}
        self.rescues: list[Task | Block] = []
        self.roles: dict[int, Role] = {}
        self.plays: dict[int, Play] = {}
        self._ids = count(1)
        self._faults: list[Diagnostic] = []
        self._at_end: list[Callable[[], None]] = []
        self._files: dict[str, Any] = {}
        self._exists: dict[str, str] = {}

    @property
    def takes_old(self) -> bool:
        """Whether syntax that ansible-core 2.18 accepted, or still explained, is accepted with a warning."""
        return self.settings.compat == "2.18"

    def new_id(self) -> int:
        """Return the next id. Tasks, roles and plays share one counter."""
        return next(self._ids)

    def add_playbook(self, directory: str) -> None:
        """Add the collections, plugins and modules in a playbook's `directory` to the search paths."""
        self.collections.add_base_directory(directory)
        self.services.add_playbook(directory)

    # faults

    @contextmanager
    def collecting(self) -> Generator[None]:
        """Collect faults, and raise all of them as one PlaybookError at the end."""
        outer, self._faults = self._faults, []
        try:
            yield
            for check in self._at_end:
                check()
            faults = self._faults
        finally:
            self._faults = outer
            self._at_end.clear()
        if faults:
            raise PlaybookError(dict.fromkeys(faults))

    def judge_at_end(self, check: Callable[[], None]) -> None:
        """Defer `check`, which may record errors, until the current load is complete."""
        self._at_end.append(check)

    def fault(
        self, code: str, message: str, origin: Origin | None, *, label: str = "", hint: str = "", length: int = 0,
        notes: Sequence[str] = (),
    ) -> None:  # fmt: skip
        """Record an error and continue; the enclosing `collecting` raises it."""
        self._faults.append(
            Diagnostic(code, message, origin, label=label, help=hint, length=length, notes=tuple(notes))
        )

    def warn(
        self, code: str, message: str, origin: Origin | None, *, hint: str = "", length: int = 0, label: str = "",
        severity: Severity = Severity.WARNING,
    ) -> None:  # fmt: skip
        """Report a problem that does not stop the run."""
        self.services.warn(Diagnostic(code, message, origin, help=hint, length=length, label=label, severity=severity))

    def deprecate(self, code: str, origin: Origin | None, *, length: int = 0, **words: str) -> None:
        """Report a deprecated spelling; see `diagnostics.deprecated`."""
        self.services.warn(deprecated(code, words, origin, length))

    def noting(self) -> FaultCollector:
        """Return a context manager that records and suppresses an AuthorError."""
        return FaultCollector(self._faults)

    # files

    def read(self, path: str) -> Any:
        """Return the value of the YAML file at `path`, parsed once in a run. Raises PlaybookError."""
        if path not in self._files:
            policy: Any = self.settings.duplicate_dict_key
            from pyplay.source.yaml import load_file  # noqa: PLC0415  # workers import this module but parse no YAML

            self._files[path] = load_file(
                path, vault=self.vault, on_warning=self.services.warn, duplicates=policy, scorer=_objections
            )
        return self._files[path]

    def existing(self, path: str) -> str | None:
        """Return the normalised `path` if the file exists.

        Misses are not cached, because a task may create the file later.
        """
        normalized = self._exists.get(path)
        if normalized is None and outside.is_file(path):
            normalized = self._exists[path] = os.path.normpath(path)
        return normalized

    def first_existing(self, candidates: Iterable[str]) -> str | None:
        """Return the first of the files that exists."""
        return next((normalized for path in candidates if (normalized := self.existing(path))), None)

    def render_name(self, value: Any, variables: Mapping[str, Any]) -> Any:
        """Return `value` with its templates rendered. Templating errors propagate."""
        return self.services.render(value, variables) if is_template(value) else value


def _objections(node: Any) -> float:
    from pyplay.playbook.plausible import objections  # noqa: PLC0415  # only needed for invalid YAML

    return objections(node)


def is_template(value: Any) -> bool:
    """Whether `value` is text with template syntax in it."""
    return isinstance(value, str) and ("{{" in value or "{%" in value)


def similar_file(path: str) -> str:
    """Suggest a similarly named file next to `path`; return an empty string if there is none."""
    directory, name = os.path.split(path)
    try:
        names = outside.listdir(directory or ".")
    except OSError:
        return ""
    match = nearest(name, names)
    return f"did you mean '{match}'?" if match else ""
