"""The exceptions that are shared between pyplay's packages.

    PyplayError
    ├── AuthorError            something a user wrote is wrong; holds every Diagnostic found
    │   ├── PlaybookError      in a playbook, role, vars file
    │   ├── InventoryError     in an inventory source or a host pattern
    │   ├── OptionsError       in options, settings or their combination
    │   └── TemplateError      in a template or an expression (often found only on a host)
    │       └── UndefinedError a variable or attribute is not defined
    ├── HostUnreachable        no connection to a host, or it was lost
    │   ├── NoAnswer           no server has answered, so no key or password was sent
    │   ├── UntrustedHost      its host key is unknown or has changed
    │   └── RunnerEnded        the Runner (pyplay's process on the host) exited; the host may still be up
    ├── BecomeError            becoming another user was refused
    ├── RunnerError            a host was reached but could not run our code (no usable Python, …)
    │   └── OldPythonError     its Python is older than 3.6
    ├── PluginExit             a callback plugin has called `exit` to stop the run
    └── WorkerError            a worker process could not be started

A task that failed is not an exception: it is a `TaskResult`. Any other exception is a bug and is caught in `cli.edge`.
"""

from collections.abc import Iterable
from typing import Self

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic, Origin


class PyplayError(Exception):
    """The base class of all exceptions that pyplay raises on purpose."""


class AuthorError(PyplayError):
    """An error in something that the user wrote. `diagnostics` lists all the problems found, at least one."""

    exit_code = 1  # the default; `cli.edge` uses Ansible's exit codes for some errors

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
        help: str = "",  # noqa: A002  # named after `Diagnostic.help`
        length: int = 0,
        notes: tuple[str, ...] = (),
    ) -> Self:
        """Create the error with a single diagnostic. The arguments are fields of `Diagnostic`."""
        return cls([Diagnostic(code, message, origin, label=label, help=help, length=length, notes=notes)])

    def with_origin(self, origin: Origin | None) -> Self:
        """Return a copy of this error in which the diagnostics without a location point at `origin`."""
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


class HostUnreachable(PyplayError):  # noqa: N818  # "unreachable" is Ansible's term
    """The connection to a host could not be opened, or was lost. `reason` is the message from the transport."""

    def __init__(self, host: str, address: str, reason: str) -> None:
        self.host, self.address, self.reason = host, address, reason
        super().__init__(f"{host} ({address}): {reason}" if address != host else f"{host}: {reason}")


class NoAnswer(HostUnreachable):
    """No SSH server has answered. No key or password was sent, so it does no harm to try again."""


class UntrustedHost(HostUnreachable):
    """The host's key is unknown, or has changed."""


class RunnerEnded(HostUnreachable):
    """The Runner, pyplay's process on the host, exited unexpectedly: it was killed, or the host is shutting down."""


class BecomeError(PyplayError):
    """Becoming another user was refused.

    `method` is the become method, such as sudo. `reason` explains the refusal and contains no secrets.
    """

    def __init__(self, method: str, user: str, reason: str) -> None:
        self.method, self.user, self.reason = method, user, reason
        super().__init__(f"{method} to {user}: {reason}")

    @property
    def no_such_user(self) -> bool:
        """Whether the message from sudo, su or doas says that the user does not exist."""
        reason = self.reason.lower()
        return any(phrase in reason for phrase in ("unknown user", "does not exist", "no passwd entry", "unknown id"))


class RunnerError(PyplayError):
    """The host was reached, but our code could not run there."""


class OldPythonError(RunnerError):
    """The host has only a Python that is older than 3.6."""


class PluginExit(PyplayError):  # noqa: N818  # named after SystemExit
    """A callback plugin has stopped the run. pyplay exits with `status`."""

    def __init__(self, message: str, status: int = 1) -> None:
        super().__init__(message)
        self.status = status


class WorkerError(PyplayError):
    """A worker process could not be started.

    Workers are forked by a helper process, the zygote. `is_bug` is true if the zygote crashed. In that case it has
    already asked the user for a bug report.
    """

    def __init__(self, message: str, *, is_bug: bool = False) -> None:
        super().__init__(message)
        self.is_bug = is_bug


def not_on_cluster(what: str, origin: Origin | None = None, instead: str = "") -> Diagnostic:
    """Return the error that `what` cannot be used on a cluster. `instead` suggests something that can."""
    hint = f"{instead and f'{instead}, or '}run this with --executor local"
    return Diagnostic("not-on-cluster", f"{what} cannot be used on a cluster", origin, help=hint)
