"""A *relay*: the process on the controller that stands in for one worker process of the cluster.

The pool forks it like a local worker, and sends it the same messages. It passes them on, with the variables that
the worker needs, and passes the answers back. It also does for the worker whatever must happen on the controller.
"""

import asyncio
import os
import signal
import socket
from collections.abc import Awaitable, Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import nullcontext, suppress
from functools import cached_property, partial
from itertools import chain
from pathlib import Path
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source import inputs
from pyplay.base.source.vault import VaultSecrets
from pyplay.executor.cluster import tunnels
from pyplay.executor.cluster.actions import ActionService
from pyplay.executor.cluster.bundles import Bundle, Bundler, NotingView, noting
from pyplay.executor.cluster.calls import CallPickler, Peer, Shared, compressed, dumps, expanded, reduce_vault
from pyplay.executor.cluster.environment import outline
from pyplay.executor.cluster.files import is_installed
from pyplay.executor.cluster.lookups import LookupService
from pyplay.executor.cluster.read_ahead import Readers
from pyplay.executor.cluster.requests import Requests
from pyplay.executor.cluster.rounds import certain_reads
from pyplay.executor.cluster.server import Server
from pyplay.executor.cluster.variable_feed import HOLDS_VAULT, VariableFeed, without_variables
from pyplay.executor.cluster.zones import is_planned, zone_of
from pyplay.executor.forecast import will_connect
from pyplay.executor.frames import FrameReader, frame
from pyplay.executor.inherited import WorkerSetup
from pyplay.executor.wire import Bug, CancelAll, Define, PromptAnswer, Records, RunRound, Unopened
from pyplay.executor.worker import RemotePrompter, run_worker
from pyplay.executor.worker_setup import fork_server_for, load_for_hosts, setup_of
from pyplay.executor.zygote import RunWorker
from pyplay.language.variables import codec
from pyplay.tasks.contract.executor import Notice
from pyplay.tasks.contract.messages import HeldRound
from pyplay.tasks.hosts.host_keys import host_key_asker
from pyplay.tasks.hosts.passphrases import passphrase_asker
from pyplay.tasks.run_mode import REGULAR_MODE
from pyplay.transport.connection.base import ConnectionOptions
from pyplay.transport.shipping.reject_list import DEFAULT_FILE
lazy from pyplay.executor.cluster.logins import LoginService
lazy from pyplay.executor.cluster.nodes import Node
lazy from pyplay.executor.inputs import WorkerInputs

_READ_SIZE = 1 << 18
_MAX_THREADS = 256


def set_up(server: Server, worker_inputs: WorkerInputs, fds: Sequence[int]) -> RunWorker:
    """Return the main function of the zygote's children.

    The first message to a child is its `Node`, and the name of its session. Without a node, the child is no relay, but
    an ordinary worker.
    """
    inputs.view().take_records()  # the controller already has them
    # A plan's mode would check each lookup a second time.
    planned, log = is_planned(worker_inputs.options), fds[0]
    noting_view = NotingView(inputs.view(), is_installed)
    view = inputs.install(noting_view)
    with noting() as bundle:  # the session sets itself up in the same way
        setup = setup_of(replace(worker_inputs, mode=REGULAR_MODE) if planned else worker_inputs, log)
        inputs.on_controller(os.path.exists, worker_inputs.settings.plugin_filters_cfg or DEFAULT_FILE)
    load_for_hosts(contacts_host=False, connects=will_connect(worker_inputs))  # once, for all relays
    inputs.install(view)

    def own_setup() -> WorkerSetup:
        return setup_of(worker_inputs, log) if planned else setup

    fork_server = fork_server_for(own_setup)

    def run(channel: socket.socket) -> None:
        if not (size := int.from_bytes(channel.recv(4, socket.MSG_WAITALL))):
            return
        node, session = codec.decode(channel.recv(size, socket.MSG_WAITALL))
        if node is None:
            own = own_setup()
            own.fork_server = fork_server
            own.transport = partial(tunnels.ControllerConnector, partial(_zone_in, own, own.variables.basedir))
            run_worker(channel, own)
        else:
            inputs.install(noting_view)
            setup.fork_server = fork_server
            feed = VariableFeed(setup, log, worker_inputs.roles.values())
            relay = partial(Relay, setup, node, feed, Requests(server, node, session))
            asyncio.run(_relay(channel, relay, worker_inputs, bundle))

    return run


def _zone_in(setup: WorkerSetup, basedir: str, host: str) -> str | None:
    """Return the zone of a host, or None if it is not in the inventory."""
    with suppress(KeyError):
        return zone_of(setup.variables.host_templar(host, basedir))
    return None


def _time_zone() -> str | bytes:
    """Return the controller's time zone, as a value of TZ or as the content of its file."""
    with suppress(OSError):
        return os.environ.get("TZ") or Path("/etc/localtime").read_bytes()
    return "UTC"


async def _relay(channel: socket.socket, new: Callable[..., Relay], *for_session: Any) -> None:
    reader, writer = await asyncio.open_unix_connection(sock=channel)
    relay = new(writer)
    relay.connect(*for_session)
    for number in (signal.SIGTERM, signal.SIGHUP):  # a supervisor or a closing terminal signals the whole process group
        if signal.getsignal(number) != signal.SIG_IGN:
            # With `add_signal_handler`, the controller's exit could be seen first, and no command would be cancelled.
            signal.signal(number, lambda _number, _frame: relay.soon(relay.terminate))
    reading = asyncio.create_task(relay.read_from(reader))
    await asyncio.wait([reading, relay.ended], return_when=asyncio.FIRST_COMPLETED)
    if reading.done():
        reading.result()
    if reason := await relay.ended:
        relay.tell(Bug(reason), *([] if relay.requests.is_open else [Unopened()]))
    await relay.connector.close()
    writer.close()
    with suppress(OSError):
        await writer.wait_closed()


class Relay:
    """Connects the pool with one worker process. The worker calls the methods from `forward` on."""

    def __init__(
        self, setup: WorkerSetup, node: Node, feed: VariableFeed, requests: Requests, writer: asyncio.StreamWriter
    ) -> None:
        self._setup, self._node, self._feed, self.requests, self._writer = setup, node, feed, requests, writer
        self._loop, self._threads = asyncio.get_running_loop(), ThreadPoolExecutor(_MAX_THREADS)
        self.ended: asyncio.Future[str] = self._loop.create_future()  # the reason, or "" after an orderly end
        self._peer = Peer(self._send, self, calls=self.soon, casts=self.soon)
        self._worker, self._rounds, self._bundler = self._peer.root, 0, Bundler(Readers(setup.search).read)
        # The secrets that the controller had found when the run began, until a message contains them.
        self._secrets = {text.encode("utf-8", "surrogatepass"): text for text in setup.environment.secrets}
        setup.shared_tasks.codec.encode_as(VaultSecrets, reduce_vault)
        self._basedir = setup.variables.basedir
        # Its prompts have negative numbers, which the worker's do not.
        self._prompter = RemotePrompter(
            lambda request: self.tell(replace(request, number=-request.number)), interactive=setup.interactive
        )
        setup.notices.listen(partial(self._loop.call_soon_threadsafe, self._report))
        self.connector = tunnels.ControllerConnector(
            self._zone_of,
            ask_host_key=host_key_asker(self._prompter),
            ask_passphrase=passphrase_asker(self._prompter),
            report=self._report,
        )

    async def read_from(self, reader: asyncio.StreamReader) -> None:
        """Pass on the pool's messages until the controller exits, and then tell the worker to let go of its hosts."""
        frames = FrameReader()
        with suppress(ConnectionError):
            while data := await reader.read(_READ_SIZE):
                for payload in frames.feed(data):
                    self._pass_on(payload)
        self._worker.let_go.cast()

    def terminate(self) -> None:
        """Make the worker cancel its commands and exit, as a local worker does on a signal."""
        self._worker.deliver.cast(frame(codec.encode(CancelAll())))
        self._worker.let_go.cast()

    def _pass_on(self, payload: bytes) -> None:
        """Take note of a message from the pool, and pass it on if it is for the worker."""
        shared, variables, bundle = self._setup.shared_tasks, b"", None
        match message := shared.codec.decode(payload):
            case PromptAnswer(number) if number < 0:
                self._prompter.answer(replace(message, number=-number))
                return
            case Define(tasks, roles):
                self._setup.definitions.append(bytes(payload))
                self._feed.withhold([*(task.role for task in tasks), *chain(*roles.values())])
                payload = shared.codec.encode(message)
                with noting() as of_roles, suppress(OSError):
                    shared.learn(message)
                    self._setup.search.list_folders()
                self._worker.learn.cast(of_roles, can_wait=True)
            case RunRound(work):
                play = shared.plays[(task := shared.tasks[work.task_id]).play_id]
                self._basedir, bundle = play.basedir, self._bundler.answer(certain_reads(play, task))
                variables, self._rounds = frame(shared.codec.encode(self._feed.before(work))), self._rounds + 1
                if HOLDS_VAULT in payload or isinstance(work, HeldRound):  # the mode of that may have the ledger
                    payload = shared.codec.encode(message, CallPickler)
                self.requests.begin_round(f"round={self._rounds}, hosts={len(work.hosts)}")
            case _:
                pass
        self._worker.deliver.cast(variables + frame(payload), bundle, can_wait=isinstance(message, Define))

    def connect(self, run: WorkerInputs, bundle: Bundle) -> None:
        """Open the session, and send it the run without the variables of hosts, and without passwords."""
        bare = replace(
            run,
            inventory=without_variables(run.inventory),
            settings=run.settings.changed(ledger_url=None, history_url=None),
            secrets=(),
            view=run.view.without_files(),
            vars_plugins=None,
        )
        lookups = Shared(LookupService(self._setup, self._in_thread, self._feed.catch_up))
        feed = Shared(self._feed, has_cache=self._setup.variables.store.cache is not None)
        pickled = dumps(bare)  # before the next reads, which a plan records
        with noting() as listings, suppress(OSError):
            self._setup.search.list_folders()
        self._worker.learn.cast(listings)
        self._worker.begin.cast(pickled, bundle, (_time_zone(), outline(run.vault)), lookups, feed)
        self.requests.start(
            lambda message: self._peer.take(expanded(message)),
            lambda reason: (self._peer.fail(reason), self.soon(self._end, reason)),
        )

    def _send(self, message: bytes, *, can_wait: bool) -> None:
        if texts := [self._secrets.pop(text, "") for text in list(self._secrets) if text in message]:
            self._worker.mask.cast(texts)
        self.requests.send(compressed(message), can_wait=can_wait)

    def soon(self, function: Callable[..., object], *args: Any) -> None:
        """Call `function` on the event loop, from any thread or a signal handler."""
        with suppress(RuntimeError):  # the loop has closed
            self._loop.call_soon_threadsafe(function, *args)

    def _end(self, reason: str) -> None:
        if not self.ended.done():
            self.ended.set_result(reason)

    def tell(self, *messages: Any) -> None:
        """Send messages to the pool."""
        self._write(frame(self._setup.shared_tasks.codec.encode(messages)))

    def _write(self, data: bytes) -> None:
        if not self._writer.is_closing():
            self._writer.write(data)

    def _report(self, diagnostic: Diagnostic) -> None:
        if diagnostic.severity is not Severity.NOTE or self._setup.options.verbosity > 0:
            self.tell(Notice(diagnostic))

    def _in_thread(self, circumstances: Any, function: Callable[..., Any], *args: Any) -> Awaitable[Any]:
        def work() -> Any:
            with (circumstances or nullcontext)():
                return function(*args)

        return self._loop.run_in_executor(self._threads, work)

    def _zone_of(self, host: str) -> str | None:
        self._feed.catch_up()
        return _zone_in(self._setup, self._basedir, host)

    def forward(self, frames: bytes) -> None:
        """Pass whole frames from the worker to the pool, after the record of what was read here for a plan."""
        if records := inputs.view().take_records():
            self.tell(Records(records))
        self._write(frames)

    def call(self, circumstances: Any, function: Callable[..., Any], *args: Any) -> Awaitable[Any]:
        """Return `function(*args)`."""
        return self._in_thread(circumstances, function, *args)

    def answer(self, circumstances: Any, *args: Any) -> Awaitable[Bundle]:
        """See `Bundler`."""
        return self._in_thread(circumstances, self._bundler.answer, *args)

    def renew(self, circumstances: Any, *args: Any) -> Awaitable[Bundle | None]:
        """See `Bundler`."""
        return self._in_thread(circumstances, self._bundler.renew, *args)

    def create(self, circumstances: Any, factory: Callable[..., Any], *args: Any) -> Shared:
        """See `InputView.create_on_controller`."""
        with circumstances():
            return Shared(factory(*args))

    def login(self, method: str, *args: Any) -> Awaitable[Any]:
        """Call a method of the `LoginService`."""
        return getattr(self._logins, method)(*args)

    @cached_property
    def _logins(self) -> Any:
        return LoginService(self.connector.credentials, self._node.zones, self._zone_of)

    def action(self, method: str, *args: Any) -> Any:
        """Call a method of the `ActionService`."""
        return getattr(self._actions, method)(*args)

    @cached_property
    def _actions(self) -> ActionService:
        return ActionService(self._setup, self._feed.catch_up)

    def open_tunnel(self, options: ConnectionOptions, reason: str) -> Awaitable[Shared]:
        """Make a connection that the worker cannot make, for `reason`. Raises HostUnreachable."""
        self.connector.check_zone(options, reason)
        return tunnels.open_tunnel(self.connector, options)
