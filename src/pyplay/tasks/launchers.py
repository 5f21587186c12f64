"""Let a launcher choose the Python of a task that has an `environment`.

A *launcher* is an `ansible_python_interpreter` that is not Python itself, such as a script that reads `VIRTUAL_ENV`.
ansible-core starts it for each task, with the task's variables on its command line. A Runner serves many tasks, and the
variables may be secret. So a Runner runs the launcher with them, and the task goes to the Python that this reports.
"""

import shlex
from collections.abc import Awaitable, Callable, Mapping
from typing import Any

from pyplay.base.blocking import refuse_ahead
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import OldPythonError, RunnerError
from pyplay.base.source.shapes import is_map
from pyplay.transport.shipping.interpreter import is_automatic, is_launcher, launcher_command
from pyplay.transport.shipping.parts import REMOTE_DIRECTORY
from pyplay.transport.shipping.result import parse_result
lazy from pyplay.tasks.hosts.access import HostAccess
lazy from pyplay.tasks.hosts.connection_options import Destination
lazy from pyplay.transport.shipping.client import RunnerClient


async def runner_under(
    requested: str | None,
    environment: Mapping[str, str],
    destination: Destination,
    get_runner: Callable[[Destination], Awaitable[RunnerClient]],
    access: HostAccess,
) -> tuple[RunnerClient, Mapping[str, str]]:
    """Return the Runner for a task with `environment`, and the variables for its calls. Raises as `get_runner` does.

    `requested` is the task's interpreter.
    """
    failure = None
    if requested is None or is_automatic(requested):
        return await get_runner(destination), environment
    try:
        runner = await get_runner(destination)
        if not is_launcher(requested, runner.interpreter):
            return runner, environment
    except OldPythonError:
        raise
    except RunnerError as error:  # the launcher may need the variables
        failure = error
        try:
            runner = await get_runner(replace(destination, interpreter=None))
        except RunnerError:
            raise error from None
    refuse_ahead()
    module = access.builder.build_file(REMOTE_DIRECTORY / "ask_launcher.py")
    options = {"command": launcher_command(requested), "_ansible_no_log": True, "_ansible_inject_invocation": False}
    answer = parse_result(await runner.call(module, options, environment=environment))
    python, variables = answer.get("python"), answer.get("environment")
    if not (isinstance(python, str) and is_map(variables)):
        if failure:
            raise failure
        return runner, environment  # a launcher that enters a container cannot be run again from inside it
    if failure or python != runner.interpreter.path:
        runner = await get_runner(replace(destination, interpreter=shlex.quote(python)))
    given: dict[Any, Any] = variables
    return runner, {**environment, **{str(name): str(value) for name, value in given.items()}}
