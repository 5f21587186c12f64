"""The exceptions that are shared between pyplay's packages.

    PyplayError
    ├── AuthorError            something a user wrote is wrong; holds every Diagnostic found
    │   ├── PlaybookError      in a playbook, role, vars file
    │   ├── InventoryError     in an inventory source or a host pattern
    │   ├── OptionsError       in options, settings or their combination
    │   └── TemplateError      in a template or an expression (often found only on a host)
    │       └── UndefinedError a variable or attribute is not defined
    ├── HostUnreachable        no connection to a host, or it was lost
    │   └── RunnerEnded        the Runner (pyplay's process on the host) exited; the host may still be up
    ├── BecomeError            becoming another user was refused
    ├── RunnerError            a host was reached but could not run our code (no usable Python, …)
    └── WorkerError            a worker process could not be started

A task that failed is not an exception: it is a `TaskResult`. Any other exception is a bug and is caught in `cli.edge`.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Self

from pyplay.diagnostics.model import Diagnostic
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.diagnostics.model import Origin


class PyplayError(Exception):
    """The base class of all exceptions that pyplay raises on purpose."""


class AuthorError(PyplayError):
    """An error in something that the user wrote. `diagnostics` lists all the problems found, at least one."""

    exit_code = 1  # unless `cli.edge` maps it to one of Ansible's exit codes

    def __init__(self, diagnostics: Iterable[Diagnostic]) -> None:
        self.diagnostics = tuple(diagnostics)
        super().__init__("; ".join(d.message for d in self.diagnostics))

    @classmethod
    def of(
        cls,
        code: str,
        message: str,
        origin: Origin | None = None,
        *,
        label: str = "",
        help: str = "",  # noqa: A002  # the field's name
        length: int = 0,
    ) -> Self:
        """Create the error with a single diagnostic. The arguments are fields of `Diagnostic`."""
        return cls([Diagnostic(code, message, origin, label=label, help=help, length=length)])

    def with_origin(self, origin: Origin | None) -> Self:
        """Return the same error with `origin` set on every diagnostic that has none."""
        return type(self)(d if d.origin is not None else replace(d, origin=origin) for d in self.diagnostics)

    def with_prefix(self, prefix: str) -> Self:
        """Return the same error with `prefix`, such as `environment:`, put in front of every message."""
        return type(self)(replace(d, message=f"{prefix} {d.message}") for d in self.diagnostics)


class PlaybookError(AuthorError):
    """An error in a playbook, role or vars file."""


class InventoryError(AuthorError):
    """An error in an inventory source or a host pattern."""


class OptionsError(AuthorError):
    """An error in command-line options, settings or their combination."""


class TemplateError(AuthorError):
    """An error in a template or an expression."""


class UndefinedError(TemplateError):
    """A variable or attribute that is not defined."""


class HostUnreachable(PyplayError):  # noqa: N818  # the established term
    """There is no connection to `host` at `address`, or it was lost; `reason` is the transport's message."""

    def __init__(self, host: str, address: str, reason: str) -> None:
        self.host, self.address, self.reason = host, address, reason
        super().__init__(f"{host} ({address}): {reason}" if address != host else f"{host}: {reason}")


class RunnerEnded(HostUnreachable):
    """The Runner, pyplay's process on the host, exited unexpectedly: it was killed, or the host is shutting down."""


class BecomeError(PyplayError):
    """Becoming `user` by `method` was refused; `reason` explains why, without secrets."""

    def __init__(self, method: str, user: str, reason: str) -> None:
        self.method, self.user, self.reason = method, user, reason
        super().__init__(f"{method} to {user}: {reason}")

    @property
    def no_such_user(self) -> bool:
        """Whether the message from sudo, su or doas says that the user does not exist."""
        reason = self.reason.lower()
        return any(words in reason for words in ("unknown user", "does not exist", "no passwd entry", "unknown id"))


class RunnerError(PyplayError):
    """The host was reached, but our code could not run there."""


class WorkerError(PyplayError):
    """A worker process could not be started.

    `is_bug` is true if the cause is a crash of the zygote, the process that forks the workers. In that case the zygote
    has already printed a request for a bug report.
    """

    def __init__(self, message: str, *, is_bug: bool = False) -> None:
        super().__init__(message)
        self.is_bug = is_bug
