"""Create a worker's `TaskContext` and `HostAccess` from the setup that it inherits when it is forked."""

from __future__ import annotations

import asyncio
import threading
from typing import TYPE_CHECKING

from pyplay.contract.executor import Notice
from pyplay.diagnostics.model import Severity
from pyplay.startup.fork_safety import ForkSafeLock
from pyplay.tasks.context import TaskContext
from pyplay.tasks.evaluate import Evaluator
from pyplay.tasks.hosts.access import HostAccess
from pyplay.tasks.remote import TaskPlugins, TaskRemote

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.actions.base import Prompter, Remote
    from pyplay.contract.messages import Activity, ItemResult, JobReport, LoopStart, OutputLines, TaskResult
    from pyplay.diagnostics.model import Diagnostic
    from pyplay.executor.inherited import WorkerSetup
    from pyplay.tasks.context import RemoteRequest


def assemble(
    setup: WorkerSetup,
    emit: Callable[[ItemResult | JobReport | Notice | TaskResult | Activity | OutputLines | LoopStart], None],
    prompter: Prompter,
) -> tuple[TaskContext, HostAccess]:
    """Create the objects that this worker's tasks share. Call on the worker's event loop."""

    def report(diagnostic: Diagnostic) -> None:
        if diagnostic.severity is not Severity.NOTE or setup.options.verbosity > 0:
            emit(Notice(diagnostic))

    loop, loop_thread = asyncio.get_running_loop(), threading.get_ident()

    def report_from_any_thread(diagnostic: Diagnostic) -> None:
        if threading.get_ident() == loop_thread:
            report(diagnostic)
        else:
            loop.call_soon_threadsafe(report, diagnostic)

    setup.notices.listen(report_from_any_thread)
    access = HostAccess(
        setup.search, setup.settings, prompter, report, setup.options.verbosity, transport=setup.transport
    )

    runtimes: list[TaskPlugins] = []
    runtime_lock = ForkSafeLock()

    def plugins() -> TaskPlugins:
        with runtime_lock:
            if not runtimes:
                from pyplay.plugins.tasks.runtime import PluginRuntime  # noqa: PLC0415  # few runs have plugins

                runtimes.append(PluginRuntime(setup.plugins))
        return runtimes[0]

    def remote(request: RemoteRequest) -> Remote:
        return TaskRemote(request, context, access, plugins)

    context = TaskContext(
        options=setup.options,
        settings=setup.settings,
        variables=setup.variables,
        vault=setup.vault,
        plays=setup.shared_tasks.plays,
        tasks=setup.shared_tasks.tasks,
        evaluator=Evaluator(setup.settings.template_timeout),
        remote=remote,
        emit=emit,
        prompter=prompter,
        sleep=asyncio.sleep,
        names=setup.search,
    )
    return context, access
