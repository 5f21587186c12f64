"""The services that `ActionBase` needs from the worker that runs it."""

from collections.abc import Mapping, Sequence
from typing import Any, Protocol

lazy from pyplay.base.source.shapes import Variables


class ActionHost(Protocol):
    """The task's managed host, as an action plugin uses it. Methods block, and raise errors from `ansible.errors`.

    The argument `task` is always the plugin's `_task` or a copy of it. Its check mode and environment apply to the
    call.
    """

    @property
    def plugin_env(self) -> Any:
        """The `PluginEnvironment` that the plugin was loaded into."""
        ...

    def module(self, task: Any, name: str, args: Mapping[str, Any], *, background: bool, lenient: bool) -> Any:
        """Run a module and return its result. If `lenient` is true, options that the module lacks are dropped."""
        ...

    def program(self, name: str, args: Mapping[str, Any], python: str) -> tuple[str, bytes, str]:
        """Build a standalone program that runs the module `name` with `args`.

        Return `(module style, program, path of the module's file)`. The style is Ansible's term, such as "new".
        """
        ...

    def builtin(self, task: Any, name: str, variables: Variables | None) -> Any:
        """Run one of pyplay's actions with the arguments of `task`, and return its result."""
        ...

    def read(self, name: str, args: Mapping[str, Any], *, become: bool = True) -> Any:
        """Run a built-in module that changes nothing, such as `stat`, and return its result.

        It runs in check mode, too.
        """
        ...

    def command(self, line: str, stdin: bytes, executable: str | None, *, become: bool) -> dict[str, Any]:
        """Run a shell line, and return `rc`, `stdout` and `stderr`."""
        ...

    def make_directory(self) -> str:
        """Return a new temporary directory, with a slash at its end."""
        ...

    def remove_directory(self, path: str) -> None:
        """Remove a directory that `make_directory` created. Any other path is ignored."""
        ...

    def put(self, source: bytes | str, path: str) -> None:
        """Write `source` to `path` on the host.

        `source` is either the content as bytes, or the path of a local file.
        """
        ...

    def make_executable(self, paths: Sequence[str]) -> None:
        """Let the owner execute files that `put` wrote."""
        ...

    def set_variables(self, layer: str, variables: Variables) -> None:
        """Set variables of the host in `layer`: "facts", "include_vars" or "set_facts"."""
        ...

    def keep_secret(self, value: Any) -> None:
        """Mask the texts in `value` in all output."""
        ...

    def stop_plan(self, reason: str) -> None:
        """If a plan is being made, stop the plugin, because its next step cannot be predicted. Otherwise do nothing."""
        ...
