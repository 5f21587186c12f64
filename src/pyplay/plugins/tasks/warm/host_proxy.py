"""The replacement for `TaskHost` in a warm process."""

from __future__ import annotations

import os
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from jinja2 import TemplateError

from pyplay.base.diagnostics.errors import PyplayError
from pyplay.base.source import inputs
from pyplay.plugins.api.variables import touched_variables
from pyplay.plugins.tasks.action_values import as_data, unknown_of

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping

    from pyplay.base.diagnostics.model import Diagnostic
    from pyplay.base.source.shapes import Variables
    from pyplay.plugins.isolation.forking import Parent
    from pyplay.plugins.loading.environment import PluginEnvironment


def _forwarded(method: str) -> Callable[..., Any]:
    def call(self: HostProxy, /, *args: Any, **kwargs: Any) -> Any:
        return self.call(method, *(arg if type(arg) is bytes else as_data(arg) for arg in args), **kwargs)

    return call


class HostProxy:
    """Forwards the methods of `TaskHost` to the worker. Arguments are converted to plain data first.

    `take_notices` returns the warnings of the running call's templates. `plans` is true during planning.
    """

    def __init__(self, parent: Parent, plugin_env: PluginEnvironment, *, plans: bool) -> None:
        self._parent, self.plugin_env, self._plans = parent, plugin_env, plans
        self._secrets_sent = len(plugin_env.secrets)
        self.take_notices: Callable[[], list[Diagnostic]] = list

    command = _forwarded("command")
    keep_changed_variables = _forwarded("keep_changed_variables")
    keep_secret = _forwarded("keep_secret")
    make_copy = _forwarded("make_copy")
    make_directory = _forwarded("make_directory")
    make_executable = _forwarded("make_executable")
    program = _forwarded("program")
    read = _forwarded("read")
    remove_copies = _forwarded("remove_copies")
    remove_directory = _forwarded("remove_directory")
    request = _forwarded("request")
    reset = _forwarded("reset")
    set_variables = _forwarded("set_variables")
    stop_plan = _forwarded("stop_plan")

    def module(self, task: Any, name: str, args: Mapping[str, Any], **flags: bool) -> Any:
        """Run a module and return its result."""
        return self.call("module", task.portable({}), str(name), as_data(args), **flags)

    def builtin(self, task: Any, name: str, variables: Variables | None) -> Any:
        """Run a built-in action and return its result.

        Variables that cannot be converted to plain data are left out.
        """
        values: dict[str, Any] = {}
        for key, value in touched_variables(variables).items():
            if key not in ("hostvars", "vars"):
                with suppress(PyplayError, TemplateError):
                    values[key] = as_data(value)
        return self.call("builtin", task.portable(task.args), name, values)

    def put(self, source: bytes | str, path: str) -> None:
        """Write bytes, or a local file, to the host."""
        self.call("put", source if isinstance(source, bytes) else os.path.abspath(source), str(path))  # noqa: PTH100

    def fetch(self, path: str, local: str) -> None:
        """Copy a file from the host to the controller."""
        self.call("fetch", str(path), os.path.abspath(local))  # noqa: PTH100

    def check_known(self, value: Any) -> None:
        """During planning, end the plugin if `value` is not known until apply."""
        if self._plans and (unknown := unknown_of(value)) is not None:
            self.call("check_known", unknown)

    def share(self) -> None:
        """Send this process's new secrets, warnings and recorded reads (for a plan) to the worker."""
        secrets = self.plugin_env.secrets.since(self._secrets_sent)
        updates = secrets, self.take_notices(), inputs.view().take_records()
        self._secrets_sent += len(secrets)
        if any(updates):
            self._parent.call("call_host", "learn", *updates)

    def learn_secrets(self, secrets: Iterable[str]) -> None:
        """Add the worker's `secrets` to those of this process."""
        for secret in secrets:
            self.plugin_env.secrets.add(secret)

    def warn(self, diagnostic: Diagnostic) -> None:
        """Show a warning."""
        self.call("warn", diagnostic)

    def prompt(self, msg: Any, private: bool = False) -> str:  # noqa: FBT001, FBT002
        """Implement `Display.prompt`."""
        return self.call("ask", str(msg), private=bool(private))

    def call(self, method: str, /, *args: Any, **kwargs: Any) -> Any:
        """Call a method of the worker's `TaskHost`."""
        self.share()
        return self._parent.call("call_host", method, *args, **kwargs)
