"""The `Display`, through which plugins print messages.

Normally a message becomes a diagnostic, which a worker sends to the controller. In the process of a callback plugin,
text is written to that plugin's console instead. Parameter names must match Ansible's, because wrappers such as
ansible-runner pass arguments by name.
"""

import threading
import unicodedata
from typing import Any, ClassVar, Self
lazy from collections.abc import Callable, Mapping

from pyplay.base.diagnostics.model import PLUGIN_MESSAGE, Diagnostic, Severity
lazy from pyplay.plugins.api.run import PluginRun


def _at_level(level: int) -> Callable[..., None]:
    """Return the method that writes a message at verbosity `level` or higher: `v` for 1, `vv` for 2, and so on."""

    def write(self: Display, msg: Any, host: Any = None) -> None:
        self.verbose(msg, host=host, caplevel=level - 1)

    return write


class Display:
    """Writes messages for the user. Each class that `display_class` returns has one instance."""

    verbosity = 0
    columns = 79
    b_cowsay = None
    _console: Any = None
    _on_warning: Callable[[Diagnostic], None]
    _instances: ClassVar[list[Any]]

    def __new__(cls, *_: Any, **__: Any) -> Self:
        """Return the one instance."""
        if not cls._instances:
            cls._instances.append(super().__new__(cls))
        return cls._instances[0]

    def display(  # Ansible's signature
        self, msg: Any, color: str | None = None, stderr: Any = None, screen_only: Any = None, log_only: Any = None,
        newline: bool = True, caplevel: int | None = None,
    ) -> None:  # fmt: skip
        """Write a message."""
        del caplevel
        text = str(msg)
        if self._console is not None:
            end = "\n" if newline or text.endswith("\n") else ""
            self._console.write(
                text.removesuffix("\n") + end, color, error=stderr, screen=not log_only, log=not screen_only
            )
        elif not log_only:
            self._report(text, Severity.WARNING, PLUGIN_MESSAGE)

    def banner(self, msg: Any, color: str | None = None, cows: Any = None) -> None:
        """Write a heading that is padded with stars."""
        del cows
        title = str(msg).strip()
        self.display(f"\n{title} {'*' * max(3, self.columns - get_text_width(title))}", color=color)

    def prompt(self, msg: Any, private: bool = False) -> str:
        """Ask the user for a line. If `private` is true, the input is not echoed."""
        import getpass  # noqa: PLC0415  # few plugins prompt

        return (getpass.getpass if private else input)(str(msg))

    def prompt_until(self, msg: Any, private: bool = False) -> bytes:
        """Ask as `prompt` does, and return the line as bytes."""
        return self.prompt(msg, private).encode()

    def warning(self, msg: Any, *_: Any, **__: Any) -> None:
        """Report a warning."""
        self._report(msg, Severity.WARNING, "plugin-warning")

    system_warning = warning

    def error_as_warning(self, msg: Any, exception: BaseException, **_: Any) -> None:
        """Report an exception as a warning."""
        self.warning(f"{msg}: {exception}" if msg else exception)

    def error(self, msg: Any, *_: Any, **__: Any) -> None:
        """Report an error as a warning. The run continues."""
        self._report(msg, Severity.WARNING, "plugin-error")

    def deprecated(self, msg: Any, *_: Any, **__: Any) -> None:
        """Report that something will be removed."""
        self._report(msg, Severity.DEPRECATION, "plugin-deprecation")

    def verbose(self, msg: Any, host: Any = None, caplevel: int = 2) -> None:
        """Write a message if the verbosity (the number of `-v` options) is greater than `caplevel`."""
        if self.verbosity > caplevel:
            self.display(f"<{host}> {msg}" if host else msg, color="blue")

    v, vv, vvv, vvvv, vvvvv, vvvvvv = map(_at_level, range(1, 7))
    debug = vvvvvv

    def _report(self, message: Any, severity: Severity, code: str) -> None:
        is_diagnostic = isinstance(message, Diagnostic)
        self._on_warning(message if is_diagnostic else Diagnostic(code, str(message), severity=severity))


def display_class(on_warning: Callable[[Diagnostic], None], verbosity: int = 0) -> type:
    """Return a new `Display` subclass that reports to `on_warning`, so that a plugin can patch it in isolation."""
    members: dict[str, Any] = {"_on_warning": staticmethod(on_warning), "_instances": [], "_lock": threading.RLock()}
    return type("Display", (Display,), {**members, "verbosity": verbosity})


def redirect(display: Any, on_warning: Callable[[Diagnostic], None], console: Any = None) -> None:
    """Send the warnings of `display` to `on_warning` from now on, and its text to `console`."""
    display.__dict__.update(_on_warning=on_warning, _console=console)


def get_text_width(text: str) -> int:
    """Return the number of terminal columns that `text` takes."""
    return sum(1 + (unicodedata.east_asian_width(c) in "WF") for c in text if not unicodedata.combining(c))


def members_for(run: PluginRun) -> Mapping[str, object]:
    """Return the run's own `Display`."""
    return {"Display": run.display_class}
