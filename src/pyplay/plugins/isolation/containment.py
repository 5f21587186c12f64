"""Convert a plugin's exceptions, exits and timeouts into errors that name its file and line.

This code runs inside the plugin's process. A *step* is one call into the plugin. The `step` argument describes that
call for error messages: "its setup" gives "the plugin failed in its setup".
"""

import os
import signal
from collections.abc import Generator
from contextlib import contextmanager, nullcontext, suppress

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, PluginExit
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.plugins.api.ansible.errors import AnsibleError
from pyplay.plugins.isolation.forking import exit_status
from pyplay.plugins.loading.class_plugins import PluginFile, describe_exception


class PluginError(AuthorError):
    """A plugin raised an exception or tried to exit."""


class PluginLostError(PluginError):
    """A plugin did not return in time, or its process has ended."""


class _Expired(BaseException):
    """Raised to interrupt a plugin at its time limit. It is a BaseException, so `except Exception` misses it."""


@contextmanager
def contain_errors(file: PluginFile, step: str, seconds: float) -> Generator[None]:
    """Run one `step` of a plugin. Raises AuthorError if it fails, exits, or takes more than `seconds` (0: no limit).

    The working directory and umask are restored afterwards. If the plugin forks, its child process may also return from
    the step. That child exits here, so that it does not go on to run pyplay's code.
    """
    # pathlib is slower, and this runs for every callback event
    pid, directory, umask = os.getpid(), os.getcwd(), os.umask(0o077)  # noqa: PTH109
    os.umask(umask)  # the umask can only be read by changing it
    try:
        with _time_limit(seconds) if seconds > 0 else nullcontext():
            yield
    except _Expired as error:
        raise timeout_error(file, step, seconds, file.origin_of(error)) from None
    except BaseException as error:
        if os.getpid() != pid:
            os._exit(exit_status(error))
        if isinstance(error, AuthorError | PluginExit) and not isinstance(
            error, AnsibleError
        ):  # it already has a location
            raise
        message = f"the {file.kind} plugin '{file.name}' failed in {step}: {describe_exception(error)}"
        raise PluginError.of("plugin-failed", message, file.origin_of(error)) from None
    finally:
        if os.getpid() != pid:
            os._exit(0)
        os.umask(umask)
        with suppress(OSError):
            os.chdir(directory)


def timeout_error(file: PluginFile, step: str, seconds: float, origin: Origin) -> PluginLostError:
    """Return the error of a step that has reached its time limit."""
    message = f"the {file.kind} plugin '{file.name}' was stopped after {seconds:g} s in {step}"
    return PluginLostError.of("plugin-timeout", message, origin, help="if it needs more time, raise plugin_timeout")


def as_warning(error: AuthorError, consequence: str = "") -> Diagnostic:
    """Return a plugin's failure as a warning. `consequence`, if given, is appended to the message."""
    diagnostic = error.diagnostics[0]
    message = f"{diagnostic.message.rstrip('.')}; {consequence}" if consequence else diagnostic.message
    return replace(diagnostic, message=message, severity=Severity.WARNING)


@contextmanager
def _time_limit(seconds: float) -> Generator[None]:
    previous_handler = signal.signal(signal.SIGALRM, _expire)
    previous_timer = signal.setitimer(signal.ITIMER_REAL, seconds)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_REAL, *previous_timer)
        signal.signal(signal.SIGALRM, previous_handler)


def _expire(*_: object) -> None:
    raise _Expired
