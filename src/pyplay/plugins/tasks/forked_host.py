"""The replacement for `TaskHost` in an action plugin that runs in a forked process (see `action_process`)."""

from __future__ import annotations

import os
from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING, Any

from jinja2 import TemplateError

from pyplay.diagnostics.errors import PyplayError
from pyplay.plugins.api.ansible.utils.display import redirect
from pyplay.plugins.api.variables import touched_variables
from pyplay.plugins.tasks.action_values import as_data
from pyplay.source import inputs

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.plugins.isolation.forking import Parent
    from pyplay.plugins.tasks.action_host import TaskHost
    from pyplay.source.shapes import Variables
    from pyplay.templating.templar import Templar


class ForkedHost:
    """Forwards the methods of `TaskHost` to the worker. Arguments are converted to plain data first."""

    def __init__(self, parent: Parent, inherited: TaskHost, templar: Templar) -> None:
        self._parent, self._inherited, self._templar, self.plugin_env = parent, inherited, templar, inherited.plugin_env
        self._secrets_sent = len(templar.environment.secrets)
        templar.notices.clear()
        inputs.view().take_records()
        redirect(self.plugin_env.display, partial(self._call, "warn"))
        self.plugin_env.display.prompt = self._prompt

    def __getattr__(self, method: str) -> Any:
        def call(*args: Any, **kwargs: Any) -> Any:
            return self._call(method, *(arg if type(arg) is bytes else as_data(arg) for arg in args), **kwargs)

        return call

    def module(self, task: Any, name: str, args: Mapping[str, Any], **flags: bool) -> Any:
        """Run a module and return its result."""
        return self._call("module", task.portable({}), str(name), as_data(args), **flags)

    def builtin(self, task: Any, name: str, variables: Variables | None) -> Any:
        """Run a built-in action and return its result.

        Variables that cannot be converted to plain data are left out.
        """
        values: dict[str, Any] = {}
        for key, value in touched_variables(variables).items():
            if key not in ("hostvars", "vars"):
                with suppress(PyplayError, TemplateError):
                    values[key] = as_data(value)
        return self._call("builtin", task.portable(task.args), name, values)

    def put(self, source: bytes | str, path: str) -> None:
        """Write bytes, or a local file, to the host."""
        self._call("put", source if isinstance(source, bytes) else os.path.abspath(source), str(path))  # noqa: PTH100

    def fetch(self, path: str, local: str) -> None:
        """Copy a file from the host to the controller."""
        self._call("fetch", str(path), os.path.abspath(local))  # noqa: PTH100

    def check_known(self, value: Any) -> None:
        """During planning, end the plugin if `value` is not known until apply."""
        if (unknown := self._inherited.unknown_of(value)) is not None:
            self._call("check_known", unknown)

    def share(self) -> None:
        """Send this process's new secrets, warnings and recorded reads (for a plan) to the worker."""
        secrets = list(self._templar.environment.secrets)[self._secrets_sent :]
        updates = secrets, self._templar.take_notices(), inputs.view().take_records()
        self._secrets_sent += len(secrets)
        if any(updates):
            self._parent.call("learn", *updates)

    # the signature of `Display.prompt`
    def _prompt(self, msg: Any, private: bool = False) -> str:  # noqa: FBT001, FBT002
        return self._call("ask", str(msg), private=bool(private))

    def _call(self, method: str, *args: Any, **kwargs: Any) -> Any:
        self.share()
        return self._parent.call(method, *args, **kwargs)
