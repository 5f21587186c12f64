"""Build the setup that all workers share. This runs in the zygote, the process that forks the workers.

It also runs in each worker that an earlier run has left (see `spare`).

Importing this module imports the worker code, so the controller does not import it.
"""

import functools
import importlib
import mmap
import os
import pickle
import socket
from collections.abc import Callable, Generator, Mapping
from contextlib import contextmanager
from functools import partial
from typing import Any

from pyplay.base.source import inputs as outside
from pyplay.base.source import limits
from pyplay.executor.forecast import actions_of, will_connect, will_read_yaml, will_talk
from pyplay.executor.inherited import Notices, WorkerSetup
from pyplay.executor.plugin_services import PluginServices
from pyplay.executor.shared_tasks import SharedTasks
from pyplay.executor.worker import run_worker
from pyplay.executor.zygote import RunWorker, fork_on_demand
from pyplay.language.templating.secrets import SecretTexts
from pyplay.language.variables.codec import ValueCodec
from pyplay.language.variables.fact_cache import fact_cache
from pyplay.language.variables.log import LogReader
from pyplay.language.variables.manager import VariableManager
from pyplay.language.variables.store import Store
from pyplay.tasks.actions.registry import find_action
from pyplay.tasks.evaluate import GuardedLookups
from pyplay.tasks.run_mode import RunMode
lazy from pyplay.executor.inputs import WorkerInputs
lazy from pyplay.plugins.tasks.warm import server

type Lookups = Mapping[str, Callable[..., Any]]


HOST_ACCESS_MODULES = (
    "pyplay.transport.connection.open",
    "pyplay.transport.shipping.build",
    "pyplay.transport.shipping.client",
    "pyplay.tasks.hosts.connection_options",
    "pyplay.tasks.hosts.connections",
    "pyplay.tasks.hosts.host_keys",
    "pyplay.tasks.hosts.passphrases",
)
"""The modules that `HostAccess` and `TaskRemote` import when the first task contacts a host."""

ACTION_PLUGIN_MODULES = (
    "pyplay.plugins.api.ansible.plugins.action",
    "pyplay.plugins.api.ansible.plugins.loader",
    "pyplay.plugins.tasks.runtime",
    "pyplay.plugins.tasks.warm.server",
)
"""The modules that the workers and the fork server import for the first action plugin."""


def unpack(log: int, inputs_fd: int) -> RunWorker:
    """Call `set_up` with the inputs pickled in `inputs_fd`. Both arguments are file descriptors."""
    return set_up(_unpickle(inputs_fd), log)


def _unpickle(inputs_fd: int) -> WorkerInputs:
    with mmap.mmap(inputs_fd, 0, access=mmap.ACCESS_READ) as pickled:  # other processes share the file's offset
        os.close(inputs_fd)
        return pickle.loads(pickled)  # noqa: S301  # written by our own controller


def _next_setup(log: int, inputs_fd: int) -> WorkerSetup:
    return _load_setup(_unpickle(inputs_fd), log)


def set_up(inputs: WorkerInputs, log: int) -> RunWorker:
    """Return the worker's main function for `inputs`. `log` is the file descriptor of the log of variable changes."""
    return partial(run_worker, setup=_load_setup(inputs, log), next_setup=_next_setup)


def _load_setup(inputs: WorkerInputs, log: int) -> WorkerSetup:
    """Install the process-wide part of `inputs`, and return the setup.

    Optional code is imported here if this run will probably need it: the run's actions, the code that sends modules to
    hosts, asyncssh, PyYAML, and the code that runs plugins. No plugin's own code runs here.
    """
    outside.install(inputs.view)
    limits.install(inputs.settings)
    inputs.view.take_records()  # discard the reads recorded so far, which the controller already has
    setup = setup_of(inputs, log)
    setup.environment.warm_up()
    for name in actions_of(inputs):
        find_action(name)
    load_for_hosts(contacts_host=will_talk(inputs), connects=will_connect(inputs))
    if will_read_yaml(inputs):
        importlib.import_module("pyplay.base.source.yaml")
    if inputs.has_action_plugins or setup.plugins.has_directories:
        setup.plugins.plugin_env()
    if inputs.has_action_plugins:
        for name in ACTION_PLUGIN_MODULES:
            importlib.import_module(name)
    setup.fork_server, setup.run_key = fork_server_for(lambda: setup), inputs.run_key
    return setup


def fork_server_for(setup: Callable[[], WorkerSetup]) -> socket.socket:
    """In the zygote, return the value for `WorkerSetup.fork_server`. The server starts when a worker first uses it."""

    def serve(listener: socket.socket) -> None:
        server.serve(listener, setup())

    return fork_on_demand(serve)


def load_for_hosts(*, contacts_host: bool, connects: bool) -> None:
    """Import the code for sending modules to hosts if `contacts_host`, and the SSH client if `connects`."""
    if contacts_host:
        for name in HOST_ACCESS_MODULES:
            importlib.import_module(name)
    if connects:
        with _without_compilers():
            importlib.import_module("pyplay.transport.connection.ssh.transport")


@contextmanager
def _without_compilers() -> Generator[None]:
    """Hide gcc and ld, which `ctypes.util.find_library` runs for each optional library that asyncssh does not find.

    That takes a tenth of a short run. Beyond the loader's cache, they find only what is in LD_LIBRARY_PATH.
    """
    path = os.environ.get("PATH")
    if path is None or "LD_LIBRARY_PATH" in os.environ:
        yield
        return
    os.environ["PATH"] = os.devnull
    try:
        yield
    finally:
        os.environ["PATH"] = path


def setup_of(
    inputs: WorkerInputs,
    source: int | Callable[..., VariableManager],
    wrap_lookups: Callable[[Lookups], Lookups] = lambda lookups: lookups,
    secrets: SecretTexts | None = None,
) -> WorkerSetup:
    """Return the workers' setup for `inputs`. `secrets` receives the secret texts.

    `source` is the file descriptor of the log of variable changes. On a cluster, it is a function that takes the
    template environment, and returns the variables.
    """
    options, settings, inventory = inputs.options, inputs.settings, inputs.inventory
    plays, roles, tasks = inputs.plays, inputs.roles, inputs.tasks
    notices, secrets = Notices(), SecretTexts() if secrets is None else secrets
    for text in inputs.secrets:
        secrets.add(text)
    for files in inventory.vars_files:
        files.send_warnings_to(notices)
    if inputs.vars_plugins is not None:
        inputs.vars_plugins.send_warnings_to(notices)
    services = PluginServices(
        options,
        settings,
        inputs.directories,
        inventory=lambda: inventory,
        loaded=lambda: inputs,
        vault=inputs.vault,
        secrets=secrets,
        warn=notices,
    )
    for role in roles.values():
        services.add_role(role.path)
    mode = inputs.mode if isinstance(inputs.mode, RunMode) else inputs.mode()

    def guard_lookups(lookups: Lookups) -> GuardedLookups:
        return GuardedLookups(wrap_lookups(lookups))

    environment = services.new_environment(guard_lookups=guard_lookups, reader=mode.read)
    if isinstance(source, int):
        cache = fact_cache(settings, notices, services.plugins.cache)
        variables = VariableManager(
            inventory,
            list(plays.values()),
            settings,
            inputs.extra_vars,
            options,
            Store(inventory, log=LogReader(source), cache=cache, merging=settings.hash_behaviour == "merge"),
            environment=environment,
            vault=inputs.vault,
            on_warning=notices,
            vars_plugins=inputs.vars_plugins,
        )
    else:
        variables = source(environment)

    @functools.cache
    def add_role(directory: str) -> None:
        services.add_role(directory)
        if outside.is_dir(folder := f"{directory}/vars_plugins"):
            variables.add_vars_plugins(folder, services.vars_plugins)

    return WorkerSetup(
        options=options,
        settings=settings,
        variables=variables,
        environment=environment,
        shared_tasks=SharedTasks(
            tasks,
            plays,
            ValueCodec(plays.values(), roles.values(), tasks.values()),
            on_role=add_role,
        ),
        search=services.search,
        plugins=services.plugins,
        log=source if isinstance(source, int) else None,
        vault=inputs.vault,
        interactive=inputs.interactive,
        progress=inputs.progress,
        notices=notices,
        mode=mode,
    )
