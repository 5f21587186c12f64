"""The interface between actions and the worker that runs them.

An action is the controller side of a task. It is an async function that receives an `ActionCall` and returns the task's
result. It runs in the worker process that is responsible for the host, and reaches the host through `Remote`. On the
host, modules are run by a *Runner*: a small Python program that stays there while the host is connected.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import field
from typing import Any, Protocol

from pyplay.base.dataclass import dataclass
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.base.source.shapes import ModuleOptions, Result
lazy from pyplay.base.source.vault import VaultSecrets
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.transport.connection.base import BecomeOptions, ConnectionOptions, Process
lazy from pyplay.transport.shipping.result import CallResult

GROUP_KEY = "_ansible_group"
"""The result key with the group that `group_by` asks for. As in ansible-core, `add_group` shows it with dashes."""
REQUEST_KEY = "_ansible_asks"
"""The result key with which an action asks the controller for a change: "add_host", "add_group" or "stats".

Only built-in actions can set this key, because `transport.shipping.sanitizer` strips `_ansible_` keys from a host's
results.
"""

NO_LOG_KEY = "_ansible_no_log"
"""The result key with which a built-in action hides its result from the output, as `no_log` does.

`register` still gets the whole result.
"""

NO_JOB_KEY = "_ansible_no_job"
"""The result key that marks an action plugin's result as final, although the task has `async`.

The worker then does not poll for a background job.
"""


class ActionFailed(Exception):  # noqa: N818  # named after the task's outcome
    """Raised by an action to fail its task. The worker turns it into a failed result.

    `msg` is the result's message, and `result` holds its other keys.
    """

    def __init__(self, /, msg: Any, **result: Any) -> None:
        self.msg, self.result = msg, result
        super().__init__(msg)


class ActionRefused(ActionFailed):
    """The action's arguments are invalid, so it did not run.

    Unlike with `ActionFailed`, `failed_when` and `until` are not evaluated, because there is no result.
    """


class Prompter(Protocol):
    """Prompts the user at the controller's terminal. Implemented in `workers`."""

    async def ask(self, text: str, *, echo: bool, keep: bool = False) -> str | None:
        """Show `text`, and return the line that the user typed, or None at the end of the input.

        If `keep` is true, the answer is reused for identical questions for the rest of the run.
        """
        ...

    async def pause(self, text: str, *, echo: bool, seconds: float | None) -> str | None:
        """Show `text`, and return the line that the user typed.

        Returns None if there is no terminal, or if `seconds` pass without an answer. Raises ActionFailed if the user
        aborts.
        """
        ...

    async def show(self, text: str) -> None:
        """Show a line on the controller's output."""
        ...

    @property
    def interactive(self) -> bool:
        """Whether a user can answer prompts."""
        ...


class Remote(Protocol):
    """An action's access to the host that the task runs on, which may be a delegate. Implemented in `workers`."""

    async def module(
        self,
        name: str,
        args: ModuleOptions,
        *,
        blobs: Mapping[str, bytes | str] | None = None,
        check_mode: bool | None = None,
        sink: Callable[[bytes], None] | None = None,
        main: bool = False,
    ) -> Result:
        """Run the module `name` on the host with the rendered `args`, and return its result.

        The environment, become settings, module search path and timeout come from the task. Raises HostUnreachable,
        BecomeError, RunnerError.

        Args:
            name: The module's name.
            args: The module's arguments.
            blobs: Contents that the module may request by name, each as bytes or as the path of a local file. A blob is
                sent only if the module requests it.
            check_mode: Overrides the task's check mode, unless it is None.
            sink: Receives the bytes that the module streams back, as fetch does.
            main: Whether this call does the task's real work, as opposed to a helper call such as gathering a fact.
                Only such a call runs in the background if the task has `async`.
        """
        ...

    async def start(self, argv: Sequence[str], *, on_controller: bool = False) -> Process:
        """Start a program as the login user, on the host or else `on_controller`. Raises HostUnreachable."""
        ...

    async def accept(self, answer: CallResult) -> Result:
        """Return the result of a module that the action ran by itself, within the limits for this host's results.

        Raises RunnerError.
        """
        ...

    async def raw(
        self,
        command: str,
        *,
        executable: str | None = None,
        stdin: bytes = b"",
        terminal: bool = False,
        with_environment: bool = True,
    ) -> Result:
        """Run a shell command line on the host, without using Python there. Return `rc`, `stdout` and `stderr`.

        With `terminal`, it runs on one if the setting `use_tty` applies. All its output is then in `stdout`.
        `with_environment` says whether it gets the task's `environment`.
        """
        ...

    async def temporary_places(self) -> tuple[str, ...]:
        """Return `remote_tmp` as it is written, and then the `system_tmpdirs`."""
        ...

    async def reset(self, connect_timeout: float | None = None) -> None:
        """Close the connection and its Runners. The next call reconnects, with `connect_timeout` if it is given."""
        ...

    async def route(self) -> tuple[ConnectionOptions, BecomeOptions | None]:
        """Return the host's connection options, and the task's become options (None without become)."""
        ...

    def check_allowed(self, name: str) -> None:
        """Raise PlaybookError if an administrator has blocked the module `name`."""
        ...

    def action_plugin(self) -> Action | None:
        """Return the task's action plugin (from the user or a collection), or None if the task has no such plugin."""
        ...

    async def is_local(self) -> bool:
        """Whether the task runs on the controller's own host, without a connection."""
        ...


class ObservedRemote:
    """Marks a `Remote` whose calls are planned or recorded. An action must make one call for each resource."""

    async def prefetch(self, name: str, calls: Sequence[ModuleOptions]) -> None:
        """Ask the host at once about many `calls` of the module `name`, whose check mode must be exact.

        Those that would change nothing then need no round trip, and their result is just `changed: false`. The calls
        must not affect each other, and must be made with these very objects as their arguments.
        """


@dataclass(slots=True, kw_only=True)
class ActionCall:
    """Everything that an action needs to run for one host and one loop item. `args` is already rendered."""

    task: Task
    host: str  # the host the task is for (not the delegate)
    delegate: str | None
    args: dict[str, Any]
    templar: Templar
    remote: Remote
    check_mode: bool
    diff: bool
    verbosity: int
    search_path: tuple[str, ...]  # ansible_search_path: role, parent roles, playbook directory
    settings: Settings
    prompter: Prompter
    vault: VaultSecrets | None
    # Returns the rendered `module_defaults` for a module that the action calls, given that module's name.
    defaults: Callable[[str], dict[str, Any]]
    # `await render(function, *args)` runs a function that renders templates. If the function reaches a lookup that
    # would block the event loop, it is run again in a thread.
    render: Callable[..., Awaitable[Any]]
    explains_failures: bool = False  # see `RunOptions`
    # Variables that an action plugin sets, as {layer: {host: {name: value}}}.
    store: dict[str, dict[str, dict[str, Any]]] = field(default_factory=dict[str, dict[str, dict[str, Any]]])


class Action(Protocol):
    """The controller side of one module. It returns the task's result, with Ansible's keys.

    To fail the task, an action returns `failed: True` or raises `ActionFailed`.
    """

    def __call__(self, call: ActionCall) -> Awaitable[Result]:
        """Run the action for one host and item."""
        ...


def group_request(result: Result) -> dict[str, Any]:
    """Return the group and its parents from a result that asks for "add_group"."""
    return {"add_group": result.get(GROUP_KEY, result["add_group"]), "parent_groups": result["parent_groups"]}
