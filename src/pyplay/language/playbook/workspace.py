"""State shared by the parsers of one run: settings, the file cache, the id counter and collected errors.

The parsers pass the `Workspace` around as `space`. They record errors in it and continue, so that the user sees all
errors at once.
"""

import os
from collections.abc import Callable, Generator, Iterable, Sequence
from contextlib import contextmanager
from itertools import count
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.deprecated import deprecated, old_form
from pyplay.base.diagnostics.errors import AuthorError, PlaybookError, UndefinedError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.diagnostics.suggest import nearest
from pyplay.base.source import decoding, inputs
from pyplay.base.source.vault import VaultSecrets, is_vault_text
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.base.source.shapes import Variables
lazy from pyplay.base.source.yaml import load_file
lazy from pyplay.language.playbook.context import Context
lazy from pyplay.language.playbook.model import Play, Role, Task
lazy from pyplay.language.playbook.plausible import implausibility
lazy from pyplay.language.playbook.services import LoaderServices


class ErrorCollector:
    """A context manager that catches an AuthorError and appends its diagnostics to `errors`.

    It is entered for every task, and a class is faster than `contextlib.contextmanager`.
    """

    __slots__ = ("_errors",)

    def __init__(self, errors: list[Diagnostic]) -> None:
        self._errors = errors

    def __enter__(self) -> None:
        """Do nothing."""

    def __exit__(self, _kind: object, error: BaseException | None, _trace: object) -> bool:
        """Record and suppress an AuthorError."""
        if not isinstance(error, AuthorError):
            return False
        self._errors.extend(error.diagnostics)
        return True


class Workspace:
    """The state that the parsers of one run share.

    `tasks`, `roles` and `plays` hold every object created so far, by id.
    """

    def __init__(
        self, settings: Settings, services: LoaderServices, *, extra_vars: Variables, vault: VaultSecrets | None
    ) -> None:
        self.settings, self.services, self.extra_vars, self.vault = settings, services, extra_vars, vault
        self.collections = services.collections
        self.tasks: dict[int, Task] = {}
        self.roles: dict[int, Role] = {}
        self.plays: dict[int, Play] = {}
        self.own_keywords: list[tuple[str, Origin | None]] = []  # each use of a keyword that Ansible lacks
        self._ids = count(1)
        self._errors: list[Diagnostic] = []
        self._deferred_checks: list[Callable[[], None]] = []
        self._files: dict[str, Any] = {}
        self._vars_files: dict[str, tuple[bytes, Any]] = {}  # as last read, and parsed
        self._final_vars_files: set[str] = set()
        self._existing_files: dict[str, str] = {}

    def new_id(self) -> int:
        """Return the next id. Tasks, roles and plays share one counter."""
        return next(self._ids)

    def add_playbook(self, directory: str) -> None:
        """Add the collections, plugins and modules in a playbook's `directory` to the search paths."""
        self.collections.add_base_directory(directory)
        self.services.add_playbook(directory)

    # errors

    @contextmanager
    def collecting_errors(self) -> Generator[None]:
        """Collect the errors recorded inside the `with` block, and raise them as one PlaybookError when it ends."""
        outer, self._errors = self._errors, []
        try:
            yield
            for check in self._deferred_checks:
                check()
            errors = self._errors
        finally:
            self._errors = outer
            self._deferred_checks.clear()
        if errors:
            raise PlaybookError(dict.fromkeys(errors))

    def defer_check(self, check: Callable[[], None]) -> None:
        """Defer `check`, which may record errors, until the current load is complete."""
        self._deferred_checks.append(check)

    def error(
        self, code: str, message: str, origin: Origin | None, *, label: str = "", hint: str = "", length: int = 0,
        notes: Sequence[str] = (),
    ) -> None:  # fmt: skip
        """Record an error and continue. The enclosing `collecting_errors` block raises it later."""
        self._errors.append(
            Diagnostic(code, message, origin, label=label, help=hint, length=length, notes=tuple(notes))
        )

    def warn(
        self, code: str, message: str, origin: Origin | None, *, hint: str = "", length: int = 0, label: str = "",
        severity: Severity = Severity.WARNING,
    ) -> None:  # fmt: skip
        """Report a problem that does not stop the run."""
        self.services.warn(Diagnostic(code, message, origin, help=hint, length=length, label=label, severity=severity))

    def deprecate(self, code: str, origin: Origin | None, *, length: int = 0, **placeholders: str) -> None:
        """Report deprecated syntax. `placeholders` fill in the message for `code` in `base.diagnostics.deprecated`."""
        self.services.warn(deprecated(code, placeholders, origin, length))

    def old_form(self, code: str, origin: Origin | None, *, length: int = 0, **placeholders: str) -> None:
        """Report a form that ansible-core has removed: a warning under `compat`, and otherwise an error."""
        accepted = self.settings.accepts_legacy_syntax
        report = self.services.warn if accepted else self._errors.append
        report(old_form(code, placeholders, origin, length, accepted=accepted))

    def recording_errors(self) -> ErrorCollector:
        """Return a context manager that records and suppresses an AuthorError."""
        return ErrorCollector(self._errors)

    # files

    def read(self, path: str) -> Any:
        """Return the contents of the YAML file at `path`. Each file is parsed only once. Raises PlaybookError."""
        if path not in self._files:
            self._files[path] = self._parse(path)
        return self._files[path]

    def read_vars_file(self, path: str, *, for_tasks: bool = False) -> Any:
        """Return the present contents of a file in `vars_files`: the same object as before, unless it has changed.

        As in ansible-core 2.22, an encrypted file is not read again once it has been read `for_tasks`.
        Raises PlaybookError.
        """
        old_data, contents = self._vars_files.get(path, (None, None))
        if path in self._final_vars_files:
            return contents
        data = decoding.read_bytes(path)
        if data != old_data:
            contents = self._parse(path, data)
            self._vars_files[path] = data, contents
        if for_tasks and is_vault_text(data) and not self.settings.gives_old_values:
            self._final_vars_files.add(path)
        return contents

    def _parse(self, path: str, data: bytes | None = None) -> Any:
        policy: Any = self.settings.duplicate_dict_key
        return load_file(
            path, vault=self.vault, on_warning=self.services.warn, duplicates=policy, scorer=_implausibility, data=data
        )

    def read_role_file(self, path: str) -> Any:
        """Return the contents of a role's YAML file, or None for any empty value, such as `[]` in place of `{}`."""
        return self.read(path) or None

    def find_file(self, path: str) -> str | None:
        """Return the normalised `path` if the file exists, otherwise None.

        Misses are not cached, because a task may create the file later.
        """
        normalized = self._existing_files.get(path)
        if normalized is None and inputs.is_file(path):
            normalized = self._existing_files[path] = os.path.normpath(path)
        return normalized

    def first_existing(self, candidates: Iterable[str]) -> str | None:
        """Return the first of the files that exists."""
        return next((normalized for path in candidates if (normalized := self.find_file(path))), None)

    def render_name(self, value: Any, context: Context) -> Any:
        """Render `value` with the variables that a task in `context` sees without a host. Raises AuthorError."""
        try:
            return self.services.render(value, context.play, context.stand_in()) if is_template(value) else value
        except UndefinedError as error:
            raise UndefinedError([_with_parsing_hint(found) for found in error.diagnostics]) from error


def _with_parsing_hint(undefined: Diagnostic) -> Diagnostic:
    if undefined.help.startswith("did you mean"):
        return undefined
    hint = "tags and the names of imports are rendered as the file is read, without the variables of any host"
    return replace(undefined, help=f"{hint}; the name of an include can use them")


def _implausibility(node: Any) -> float:
    return implausibility(node)


def is_template(value: Any) -> bool:
    """Whether `value` is text with template syntax in it."""
    return isinstance(value, str) and ("{{" in value or "{%" in value)


def similar_file(path: str) -> str:
    """Suggest a similarly named file next to `path`; return an empty string if there is none."""
    directory, name = os.path.split(path)
    try:
        names = inputs.listdir(directory or ".")
    except OSError:
        return ""
    match = nearest(name, names)
    return f"did you mean '{match}'?" if match else ""
