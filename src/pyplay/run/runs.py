"""Run a project's playbooks: start the workers, connect them to the scheduler, and run the scheduler.

Every kind of run goes through `run_playbooks`: playbooks, ad-hoc commands, plans, applies, and the module calls of
`state.calls.direct_calls`. The workers are forked by the *zygote*, a process that imports the workers' code
while the controller is still parsing.
"""

from __future__ import annotations

import gc
from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager, closing, nullcontext
from functools import partial
from typing import Any, NamedTuple
lazy import secrets
lazy import string

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.executor.inputs import WorkerInputs
from pyplay.executor.pool import WorkerPool
from pyplay.executor.send_inputs import MAX_BYTES_FOR_SPARE_WORKERS, file_with, pickle_inputs, send_inputs
from pyplay.executor.shared_tasks import SharedTasks
from pyplay.executor.zygote import Zygote, relax_garbage_collection
from pyplay.language.inventory.model import LOCALHOST_NAMES
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.language.templating.syntax import is_template
from pyplay.language.variables.codec import ValueCodec
from pyplay.language.variables.log import LogWriter
from pyplay.run.variables import LazyVariables, preload_vars_plugins
from pyplay.tasks.contract.interrupts import deferrable_ctrl_c
lazy from pyplay.language.templating.filters.passwords import password_hash
lazy from pyplay.language.templating.watch import RenderWatch
lazy from pyplay.language.variables.fact_cache import BoundedCache
lazy from pyplay.plugins.network.modules import is_for_devices
lazy from pyplay.report.names import LOOKALIKES, has_builtin_reporter
lazy from pyplay.run.callbacks import CallbackProcesses, add_callbacks
lazy from pyplay.run.checks.static import check_plays
lazy from pyplay.run.checks.tags import unused_tags
lazy from pyplay.run.cluster import open_cluster
lazy from pyplay.run.console import Console
lazy from pyplay.run.dependencies import targets_of
lazy from pyplay.run.project import Project
lazy from pyplay.run.retry_files import RetryFiles
lazy from pyplay.run.signals import unwinding_on_signals
lazy from pyplay.scheduler.announcer import Announcer
lazy from pyplay.scheduler.changes import InventoryChanges
lazy from pyplay.scheduler.context import Observer, RunContext
lazy from pyplay.scheduler.hidden_values import HiddenValues
lazy from pyplay.scheduler.interactive.stepper import Stepper
lazy from pyplay.scheduler.record import Recorder
lazy from pyplay.scheduler.run import LoadedPlaybook, PlaybookRun
lazy from pyplay.tasks.actions.tables import OptionTables
lazy from pyplay.tasks.run_mode import RunMode

type Observing = Callable[[Observer], AbstractContextManager[Observer]]
type Tracking = Callable[[RunContext], AbstractContextManager[RunContext]]


class Workers(NamedTuple):
    """The pool of a run, and the `log` from which its workers learn of changed variables."""

    pool: WorkerPool
    log: LogWriter

    def close(self) -> None:
        """End the workers."""
        self.pool.close()
        self.log.close()


def run_playbooks(
    project: Project,
    console: Console,
    playbooks: Sequence[LoadedPlaybook],
    zygote: Zygote | None = None,
    *,
    mode: RunMode | Callable[[], RunMode],
    needs_addresses: bool = True,
    observer: Observer | None = None,
    observing: Observing = nullcontext,
    tracking: Tracking = nullcontext,
) -> int:
    """Run the plays of `playbooks` and return the exit code. Raises AuthorError for errors found at run time.

    - `zygote` is the one that `cli.main` forked at start-up, if any.
    - `mode` says how the workers run tasks. `WorkerInputs` explains it and `needs_addresses`.
    - `observer` receives the scheduler's results.
    - `observing` surrounds the scheduler's run. It gets `observer`, and yields the observer to use in its place.
    - `tracking` does the same with the scheduler's whole context, inside `observing`.
    """
    workers = start_workers(project, console, playbooks, zygote, mode=mode, needs_addresses=needs_addresses)
    with closing(workers):
        return run_plays(
            project, console, playbooks, workers, observer=observer, observing=observing, tracking=tracking
        )


def start_workers(
    project: Project,
    console: Console,
    playbooks: Sequence[LoadedPlaybook],
    early_zygote: Zygote | None,
    *,
    mode: RunMode | Callable[[], RunMode],
    needs_addresses: bool = True,
) -> Workers:
    """The first half of `run_playbooks`. Raises AuthorError."""
    _check_settings(project)
    if project.vars_plugins is not None:
        preload_vars_plugins(project, [play for _, plays in playbooks for play in plays])
    loader, log, terminal = project.loader, LogWriter(), console.terminal
    inputs = WorkerInputs(
        options=console.worker_options,
        settings=project.settings,
        directories=project.all_directories,
        extra_vars=project.extra_vars,
        vault=project.vault,
        secrets=tuple(project.secrets),
        inventory=project.inventory,
        plays=loader.plays,
        roles=loader.roles,
        tasks=loader.tasks,
        interactive=terminal.interactive,
        progress=console.screen is not None or project.settings.show_per_host_start,
        mode=mode,
        needs_addresses=needs_addresses,
        has_action_plugins=any(map(project.search.action_plugin, loader.tasks.values())),
        vars_plugins=project.vars_plugins,
    )
    codec = ValueCodec(loader.plays.values(), loader.roles.values(), loader.tasks.values())
    shared_tasks = SharedTasks(loader.tasks, loader.plays, codec, on_role=project.plugins.add_base_directory)
    is_local = project.settings.executor == "local"
    # If a plugin has run, the inputs may hold instances of its classes. The processes that are running already have not
    # loaded those classes, so a new zygote must be forked.
    may_pickle = is_local and not project.plugins.may_have_run
    # A device's session lives in a worker. So the hosts that delegate to it must share that with each other, and
    # with the device. For a task that an include loads later, only the first can still be arranged.
    may_reach_device = partial(_is_delegated_to_device, project)
    size = 1 if is_local and any(map(may_reach_device, loader.tasks.values())) else None
    may_share = may_pickle and size is None
    spare = project.caller.spare_workers
    waiting = spare and spare.take()
    reuses = waiting and may_share and waiting.are_usable
    pickled = pickle_inputs(inputs, MAX_BYTES_FOR_SPARE_WORKERS) if reuses else None
    if waiting and not pickled:
        waiting.close()
    if early_zygote is not None and (waiting or not may_pickle):
        early_zygote.close()
        early_zygote = None
    if is_local:
        pool = WorkerPool(
            shared_tasks,
            project.secrets,
            size=size,
            terminal=terminal,
            relays_secrets=True,
            needs_one_worker=may_reach_device,
        )
        if waiting and pickled:
            start = partial(pool.take_over, waiting, log.fd, file_with(pickled))
        else:
            start = partial(pool.start, send_inputs(inputs, log.fd, early_zygote))
    else:
        pool, zygote = open_cluster(project, inputs, shared_tasks, log.fd, terminal=terminal)
        start = partial(pool.start, zygote)
    if spare is not None:
        pool.join(spare, may_be_kept=may_share, is_preview=project.options.planning)
    gc.freeze()  # freeze + unfreeze moves all objects to the oldest generation, which is rarely scanned
    gc.unfreeze()
    relax_garbage_collection()
    workers = Workers(pool, log)
    try:
        start()
    except BaseException:
        workers.close()
        raise
    return workers


def _is_delegated_to_device(project: Project, task: Task) -> bool:
    """Whether `task` has a module for network devices, and is delegated to a host that may be one."""
    is_delegated = task.delegate_to and task.delegate_to not in LOCALHOST_NAMES
    if not is_delegated or not traits_of(task.resolved_action).is_third_party:
        return False
    try:
        file = project.search.find(task.action, roles=task.role_paths, collections=task.collections)
        return is_for_devices(file, project.search.collections)
    except AuthorError, OSError:  # the task reports that, if it runs
        return False


def _check_settings(project: Project) -> None:
    """Raise OptionsError for invalid fact cache or Jinja extension settings, before they make the zygote fail.

    Creating the variable store and the template environment is what validates these settings.
    """
    _ = project.store
    if project.settings.jinja2_extensions:
        _ = project.environment


def run_plays(
    project: Project,
    console: Console,
    playbooks: Sequence[LoadedPlaybook],
    workers: Workers,
    *,
    observer: Observer | None = None,
    observing: Observing = nullcontext,
    tracking: Tracking = nullcontext,
) -> int:
    """The second half of `run_playbooks`: check the plays, run them in the scheduler, and return the exit code.

    This is the first use of the scheduler, so that its import runs in parallel with the zygote's import of the workers'
    code.
    """
    plays = [play for _, playbook_plays in playbooks for play in playbook_plays]
    variables, (pool, log) = LazyVariables(project, plays), workers
    if any(is_template(task.name) for task in project.loader.tasks.values()):
        variables.load()  # the banners need the template engine
    callbacks = _add_callbacks(project, console, playbooks, variables, log)
    check_plays(project, plays, variables, run=True)
    if (project.request.tags or project.request.skip_tags) and callbacks is None:  # a callback plugin may add tags
        for warning in unused_tags(project.loader.tasks.values(), project.request.tags, project.request.skip_tags):
            project.warn(warning)
    loader, terminal = project.loader, console.terminal
    cache = None if project.options.planning else project.store.cache
    keeper = BoundedCache(cache, project.settings.max_host_data, project.warn) if cache else None
    recorder = Recorder(project.store, log, keeper)
    context = RunContext(
        options=project.options,
        settings=project.settings,
        inventory=project.inventory,
        variables=variables,
        loader=loader,
        pool=pool,
        recorder=recorder,
        changes=InventoryChanges(recorder, project.inventory),
        reporter=Announcer(console.reporter, loader.tasks, detailed=callbacks is not None),
        terminal=terminal,
        stepper=Stepper(terminal, active=project.options.step),
        reload_inventory=project.reload_inventory,
        encrypt=hash_answer,
        read_file=loader.read_file,
        finishes=OptionTables(project.search).finishes,
        targeted=_target_filter(project),
        add_vars_plugins=variables.add_vars_plugins,
        find_strategy_plugin=lambda name: getattr(project.plugins.classes.find("strategy", name), "path", None),
        beat=console.beat,
        observer=observer or Observer(),
        hidden_values=HiddenValues(project.secrets),
        playbook_ended=RetryFiles(project.settings, console.write_note, project.warn).write,
    )
    if project.caller.on_start is not None and not project.options.planning:
        project.caller.on_start(project.run_id)

    with (
        closing(console),
        unwinding_on_signals(console.before_dying) as defer_signals,
        deferrable_ctrl_c(),
        RenderWatch(project.settings.template_timeout).watching(),
        callbacks or nullcontext(),
        observing(context.observer) as combined_observer,
        tracking(replace(context, observer=combined_observer)) as tracked,
    ):
        try:
            return PlaybookRun(tracked).run(playbooks)
        finally:
            defer_signals()  # they must not cost the checkpoint


def _target_filter(project: Project) -> Callable[[Task], bool] | None:
    if not project.options.targets:
        return None
    return targets_of(project).selector(project.options.targets, project.warn)


def _add_callbacks(
    project: Project,
    console: Console,
    playbooks: Sequence[LoadedPlaybook],
    variables: LazyVariables,
    log: LogWriter,
) -> CallbackProcesses | None:
    """Start the run's callback plugins, and return them if there are any."""
    names = console.choice.names
    if not names or (
        all(map(has_builtin_reporter, names))
        and names[0] not in LOOKALIKES
        and not project.automatic_folders("callback")
    ):
        return None
    return add_callbacks(project, console, playbooks, variables, log)


def hash_answer(answer: str, prompt: Mapping[str, Any]) -> str:
    """Hash an answer according to the `encrypt`, `salt` and `salt_size` of its vars_prompt."""
    alphabet = string.ascii_letters + string.digits
    salt = prompt.get("salt") or "".join(secrets.choice(alphabet) for _ in range(int(prompt.get("salt_size") or 8)))
    return password_hash(answer, str(prompt["encrypt"]).removesuffix("_crypt"), str(salt))
