"""The base of cliconf plugins, which know how to read and change a platform's configuration."""

import functools
from typing import Any, ClassVar
lazy from collections.abc import Callable

from pyplay.base.source.shapes import is_list
from pyplay.plugins.api.ansible.errors import AnsibleConnectionFailure, AnsibleError
from pyplay.plugins.api.resolved_options import ResolvedOptions
from pyplay.plugins.api.text import to_bytes


def enable_mode(method: Callable[..., Any]) -> Callable[..., Any]:
    """Decorate a method that needs the privileged mode."""

    @functools.wraps(method)
    def privileged(self: Any, *args: Any, **kwargs: Any) -> Any:
        if not self._prompt_ends_with("#"):
            raise AnsibleError("operation requires privilege escalation", help_text="set `become: true`")
        return method(self, *args, **kwargs)

    return privileged


class CliconfBase(ResolvedOptions):
    """Plugins define `get`, `get_config`, `edit_config` and `get_device_info`."""

    __rpc__: ClassVar[list[str]] = [
        "get_config", "edit_config", "get_capabilities", "get", "enable_response_logging", "disable_response_logging",
    ]  # fmt: skip
    response_logging = False

    def __init__(self, connection: Any) -> None:
        self._connection = connection
        self.history: list[tuple[Any, Any]] = []

    def send_command(
        self, command: Any = None, prompt: Any = None, answer: Any = None, sendonly: bool = False,
        newline: bool = True, prompt_retry_check: bool = False, check_all: bool = False,
    ) -> Any:  # fmt: skip
        """Send `command`, give the `answer` to each `prompt`, and return the output."""
        dialogue = {
            name: [to_bytes(text) for text in value] if is_list(value) else to_bytes(value)
            for name, value in (("command", command), ("prompt", prompt), ("answer", answer))
            if value is not None
        }
        output = self._connection.send(
            **dialogue, sendonly=sendonly, newline=newline, prompt_retry_check=prompt_retry_check, check_all=check_all
        )
        self.history.append((dialogue["command"], output) if self.response_logging else ("*****", "*****"))
        return output

    def get_base_rpc(self) -> list[str]:
        """Return the methods that every plugin has."""
        return list(self.__rpc__)

    def get_capabilities(self) -> Any:
        """Return the methods, and the facts about the device. Plugins add to them, and return JSON text."""
        device_info = self._connection.get_device_info()
        return {"rpc": self.get_base_rpc(), "device_info": device_info, "network_api": "cliconf"}

    def get_history(self) -> list[tuple[Any, Any]]:
        """Return the task's commands with their output."""
        return self.history

    def reset_history(self) -> None:
        """Forget the commands."""
        self.history = []

    def enable_response_logging(self) -> None:
        """Keep the real text in the history."""
        self.response_logging = True

    def disable_response_logging(self) -> None:
        """Keep only placeholders in the history."""
        self.response_logging = False

    def commit(self, *_: Any, **__: Any) -> None:
        """Raise AnsibleConnectionFailure, unless the platform has a candidate configuration."""
        raise AnsibleConnectionFailure("this platform has no candidate configuration to commit or discard")

    discard_changes = commit

    def check_edit_config_capability(
        self, operations: Any, candidate: Any = None, commit: Any = True, replace: Any = None, comment: Any = None
    ) -> None:
        """Raise ValueError if the platform's `operations` do not cover such an edit."""
        if not (candidate or replace):
            raise ValueError("there is no configuration to load")
        for name, is_wanted in (("replace", replace), ("commit_comment", comment)):
            if is_wanted and not operations.get(f"supports_{name}"):
                raise ValueError(f"this platform does not support {name}")

    def set_cli_prompt_context(self) -> None:
        """Leave the configuration mode, before a task."""

    def _update_cli_prompt_context(self, config_context: str | None = None, exit_command: str = "exit") -> None:
        while config_context and self._prompt_ends_with(config_context):
            self.send_command(exit_command)

    def _prompt_ends_with(self, end: str) -> bool:
        return to_bytes(self._connection.get_prompt() or b"").rstrip().endswith(end.encode())
