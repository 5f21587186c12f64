"""The interface between lookups and their caller.

A lookup is a function `run(terms, call, **options) -> list`. `terms` are the arguments after the name in
`lookup('name', …)`, or the whole value of `with_name:`. Terms and options are already rendered. The result is data, and
is never evaluated as a template.

The caller, `templating.lookup_call`, implements the options that all lookups share: `errors` and `wantlist`.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Sequence
from dataclasses import field
from typing import Any, Protocol

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.deprecated import deprecated
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source import inputs
from pyplay.base.source.pasted import late_vault_header
from pyplay.base.source.shapes import Variables
from pyplay.base.source.text import may_be_evaluated
from pyplay.language.templating.filters.errors import PluginError
from pyplay.language.templating.lookups.search import find_file, find_in_role_tasks
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.language.templating.scope import Scope


class LookupFailed(PluginError):  # noqa: N818  # the established term
    """A lookup could not produce its result."""


class TemplarLike(Protocol):
    """The part of a Templar that lookups need. See `templating.templar.Templar`."""

    @property
    def search_path(self) -> Sequence[str]:
        """The directories to search for files, nearest first: the task's role, its parent roles, the playbook."""
        ...

    @property
    def basedir(self) -> str:
        """The playbook's directory."""
        ...

    @property
    def environment(self) -> Any:
        """The template environment, for plugins that call tests by name."""
        ...

    @property
    def scope(self) -> Scope:
        """The variables, not rendered."""
        ...

    def resolve(self, value: Any) -> Any:
        """Render `value`, including everything nested in it."""
        ...

    def evaluate(self, expression: str) -> Any:
        """Evaluate an expression written without `{{ }}`."""
        ...

    def render_text(self, text: str, **options: Any) -> str:
        """Render the text of a template file."""
        ...

    def render_native(self, text: str, **options: Any) -> Any:
        """Render the text of a template file. If the text is a single expression, return its value, not a string."""
        ...

    def with_vars(self, extra: Variables) -> TemplarLike:
        """Return a templar in which the variables `extra` take precedence over all others."""
        ...


def _no_inventory(pattern: str) -> list[str]:
    raise LookupFailed(f"host pattern {pattern!r}: no inventory is available here")


def _discard_warning(_: Diagnostic) -> None:
    """Discard a warning."""


def _discard_secret(_: str) -> None:
    """Do nothing: without a run, there is no output to mask."""


@dataclass(frozen=True, slots=True)
class LookupCall:
    """The context of one lookup call.

    Attributes:
        variables: The variables by name. Each is rendered when it is read.
        settings: The run's `Settings`, if there are any.
        inventory_hostnames: Returns the names of the hosts that match a pattern.
        read_bytes: Returns the content of a file, decrypted if it is a vault file.
        subdir: The subdirectory that `first_found` searches. It depends on the task's module: `templates` for
            `template`, for example.
        template: The text of the template that calls the lookup.
        keep_secret: Masks a text in all output from then on.
        keep_if_secret: Does so for a value, if the run takes its name for that of a secret.
    """

    templar: TemplarLike
    variables: Variables = field(default_factory=dict[str, Any])
    settings: Settings | None = None
    inventory_hostnames: Callable[[str], list[str]] = _no_inventory
    read_bytes: Callable[[str], bytes] | None = None
    on_warning: Callable[[Diagnostic], None] = _discard_warning
    wantlist: bool = False
    subdir: str = "files"
    template: str = ""
    keep_secret: Callable[[str], None] = _discard_secret
    keep_if_secret: Callable[[str, object], None] = lambda _name, _value: None

    def is_user_written(self, term: object) -> bool:
        """Whether the user wrote `term`, either as the value of a variable or as a string literal in the template."""
        return may_be_evaluated(term) or f"'{term}'" in self.template or f'"{term}"' in self.template

    def deprecate(self, code: str, **details: str) -> None:
        """Record that the call uses the deprecated feature `code`; see `base.diagnostics.deprecated`."""
        self.on_warning(deprecated(code, details))

    def find_file(self, subdir: str, name: str) -> str | None:
        """Return the absolute path of the file `name`, or None if it is not found.

        In each directory of the search path, `subdir` is tried first, and then the directory itself.
        """
        path = find_file(self.templar.search_path, self.templar.basedir, subdir, name)
        return path or find_in_role_tasks(self.templar.search_path, self.templar.basedir, name)

    def read_file(self, path: str) -> bytes:
        """Return the contents of the file at `path`, decrypted if it is a vault file. Raises LookupFailed."""
        try:
            data = (self.read_bytes or inputs.read_bytes)(path)
        except OSError as error:
            raise LookupFailed(f"cannot read {path}: {error.strerror or error}") from error
        if fault := late_vault_header(data, path):
            self.on_warning(replace(fault, severity=Severity.WARNING))
        return data

    def require_file(self, subdir: str, name: str, lookup: str) -> str:
        """Return the path of the file `name` as `find_file` does. Raises LookupFailed if there is none."""
        inputs.read_ahead("source", tuple(self.templar.search_path), self.templar.basedir, subdir, name)
        path = self.find_file(subdir, name)
        if path is None:
            places = ", ".join(dict.fromkeys([*self.templar.search_path, self.templar.basedir or os.curdir]))
            raise LookupFailed(
                f"lookup {lookup}: file {name} not found",
                help=f"searched these directories and their {subdir}/: {places}",
            )
        return path
