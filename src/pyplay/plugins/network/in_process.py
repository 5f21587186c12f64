"""The `AnsibleModule` of a module that shares its process with the worker."""

from __future__ import annotations

from contextlib import ExitStack
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from pyplay.base.source.shapes import Result


class ModuleCall:
    """What a process of its own would keep for one call of a module."""

    def __init__(self) -> None:
        self.environment: Mapping[str, str] = {}
        self.instances: list[Any] = []
        self.output = ""
        self.at_exit = ExitStack()


def in_process_class(basic: Any, call: ModuleCall) -> type:
    """Return the class for `call`. Each call has its own module `basic`, since collections change its globals."""

    class AnsibleModule(basic.AnsibleModule):
        _masks_result = False  # playbooks send `rendered` and `gathered` to devices; the worker masks the output

        def _check_locale(self) -> None:
            """Leave the worker's locale alone. This is the first step of a module's start."""
            call.instances.append(self)
            self.run_command_environ_update = dict(call.environment)

        def _catch_signals(self) -> None:
            """Leave the worker's signal handlers alone."""

        def _set_cwd(self) -> None:
            """Leave the worker's directory alone."""

        def _log_invocation(self) -> None:
            """Write nothing to the controller's syslog."""

        def log(self, msg: object, log_args: object = None) -> None:
            """Write nothing to the controller's syslog."""

        def _at_exit(self, function: Callable[..., object], *args: object) -> None:
            call.at_exit.callback(function, *args)

        def _record_module_result(self, o: Result) -> None:
            o.pop("_secrets", None)
            call.output = basic.jsonify(o)

    return AnsibleModule
