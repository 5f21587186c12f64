"""The services that `ActionBase` needs from the worker that runs it."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Protocol

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence


class ActionHost(Protocol):
    """The task's host, for the thread of a plugin. Methods block, and raise the errors of `ansible.errors`.

    `task` is always the plugin's `_task`, or a copy of it: its check mode and environment hold for the call.
    """

    @property
    def plugin_env(self) -> Any:
        """The `PluginEnvironment` that the plugin was loaded into."""
        ...

    def module(self, task: Any, name: str, args: Mapping[str, Any], *, background: bool, lenient: bool) -> Any:
        """Run a module and return its result. `lenient` drops the options that the module does not have."""
        ...

    def program(self, name: str, args: Mapping[str, Any], python: str) -> tuple[str, bytes, str]:
        """Return a module's style, the module as a program with its arguments, and its file's name."""
        ...

    def builtin(self, task: Any, name: str, variables: Mapping[str, Any] | None) -> Any:
        """Run one of pyplay's actions with the arguments of `task`, and return its result."""
        ...

    def read(self, name: str, args: Mapping[str, Any], *, become: bool = True) -> Any:
        """Return the result of a built-in module's call that changes nothing. It runs in check mode, too."""
        ...

    def command(self, line: str, stdin: bytes, executable: str | None, *, become: bool) -> dict[str, Any]:
        """Run a shell line, and return `rc`, `stdout` and `stderr`."""
        ...

    def make_directory(self) -> str:
        """Return a new temporary directory, with a slash at its end."""
        ...

    def remove_directory(self, path: str) -> None:
        """Remove a directory that `make_directory` made; any other is left alone."""
        ...

    def put(self, source: bytes | str, path: str) -> None:
        """Write bytes, or the local file at a path, to the host."""
        ...

    def make_executable(self, paths: Sequence[str]) -> None:
        """Let the owner execute files that `put` wrote."""
        ...

    def set_variables(self, layer: str, variables: Mapping[str, Any]) -> None:
        """Set variables of the host in a layer of the store."""
        ...

    def keep_secret(self, value: Any) -> None:
        """Mask the texts in `value` in all output."""
        ...

    def stop_plan(self, reason: str) -> None:
        """End the plugin if it is being planned: what it does next cannot be predicted."""
        ...
