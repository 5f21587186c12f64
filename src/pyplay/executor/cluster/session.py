"""A *session*: one worker process of one run, on a node. It is the pool's worker, with Celery behind its socket."""

import gc
import os
import pickle
import signal
import socket
import threading
import time
from collections import deque
from collections.abc import Callable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from typing import Any
lazy from multiprocessing.connection import Connection

from pyplay.base.diagnostics.bugs import describe_crash
from pyplay.base.diagnostics.errors import AuthorError, HostUnreachable
from pyplay.base.portable import name_the_user
from pyplay.base.source import inputs, limits
from pyplay.executor.cluster.actions import ForwardedPools
from pyplay.executor.cluster.bundles import Bundle
from pyplay.executor.cluster.calls import Peer, compressed, counterparts, expanded
from pyplay.executor.cluster.environment import adopt
from pyplay.executor.cluster.files import ControllerView
from pyplay.executor.cluster.lookups import ForwardedLookups
from pyplay.executor.cluster.plugin_files import redirect_reads
from pyplay.executor.cluster.responses import NODE_IS_GONE, Responses
from pyplay.executor.cluster.rounds import prefetch
from pyplay.executor.cluster.store import ContentStore, StoreError
from pyplay.executor.cluster.tunnels import WorkerConnector
from pyplay.executor.cluster.variables import SessionStore, SessionVariables
from pyplay.executor.cluster.vault import ControllerVault
from pyplay.executor.frames import FrameReader, frame
from pyplay.executor.inherited import WorkerSetup
from pyplay.executor.wire import Bug, PromptRequest, Stopped
from pyplay.executor.worker import run_worker
from pyplay.executor.worker_setup import setup_of
from pyplay.executor.zygote import relax_garbage_collection
from pyplay.language.templating.secrets import SecretTexts
from pyplay.language.variables import codec
from pyplay.tasks.contract.messages import Round, TaskResult
lazy from pyplay.executor.inputs import WorkerInputs
lazy from pyplay.language.templating.environment import TemplateEnvironment

_READ_SIZE = 1 << 18
_MAX_CALLS = 4096  # each action plugin may wait for its host
_LETTING_GO_SECONDS = 45  # modules get 30 s to end


def serve(pipe: Connection, lease: float, hold: float, store: ContentStore) -> None:
    """Be a session until its run ends or is lost (see `Responses`)."""
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):  # a supervisor signals every process of the node
        signal.signal(number, signal.SIG_IGN)
    gc.freeze()
    relax_garbage_collection()
    Session(Responses(pipe, lease, hold), store).run()
    os._exit(0)  # a thread may still be busy with a lookup


def _at_once(function: Callable[..., object], *args: Any) -> None:
    function(*args)


class Session:
    """Runs the worker. The relay calls the methods from `begin` on, in one thread, so they must not block."""

    def __init__(self, responses: Responses, store: ContentStore) -> None:
        self._responses, self._store = responses, store
        self._ours, self._theirs = socket.socketpair()
        self._begun = Future[tuple[Any, ...] | None]()
        self._secrets, self._writer = SecretTexts(), ThreadPoolExecutor(1)
        self._peer = Peer(self._send, self, calls=ThreadPoolExecutor(_MAX_CALLS).submit, casts=_at_once)
        self._view = ControllerView(self._peer, store)
        self._bundles: deque[Bundle] = deque()  # of the rounds that have not begun
        self._running: set[tuple[str, int]] = set()  # by host and task
        self._can_wait: deque[bool] = deque()  # for each frame that the worker has sent

    def _send(self, message: bytes, *, can_wait: bool) -> None:
        self._responses.send(compressed(message), can_wait=can_wait)

    def run(self) -> None:
        """Run the worker in this thread, until it is closed or has lost the controller."""
        counterparts["vault"] = ControllerVault()
        redirect_reads(self._view)  # before any bundle arrives: those name the functions that this replaces
        self._responses.start(lambda message: self._peer.take(expanded(message)), self._lose)
        (answering := threading.Thread(target=self._forward_answers, daemon=True)).start()
        try:
            with self._theirs, suppress(SystemExit):  # the worker has reported its own crash
                if begun := self._begun.result():
                    run_worker(self._theirs, self._set_up(*begun))
            answering.join()
        except HostUnreachable:  # the controller was lost while the worker asked it something
            pass
        except StoreError as error:
            self._peer.root.forward.cast(frame(codec.encode([Bug(str(error.strerror))])))
        except Exception as error:  # noqa: BLE001  # the process's top-level handler
            self._peer.root.forward.cast(frame(codec.encode([Bug("; ".join(describe_crash(error)))])))
        self._responses.close()

    def _set_up(
        self,
        pickled: bytes,
        bundle: Bundle,
        machine: tuple[str | bytes, dict[str, str | None]],
        lookups: Any,
        feed: Any,
    ) -> WorkerSetup:
        run: WorkerInputs = pickle.loads(pickled)  # noqa: S301  # see `calls`
        (view := self._view).follow(run.view)
        counterparts["settings"] = run.settings
        inputs.install(view)
        limits.install(run.settings)
        own_key = os.path.expanduser(os.environ.get("PYPLAY_WORKER_KEY", ""))  # noqa: PTH111  # it may be empty
        self._imitate(*machine)

        def variables(environment: TemplateEnvironment) -> SessionVariables:
            merging, plays = run.settings.hash_behaviour == "merge", list(run.plays.values())
            store = SessionStore(feed, run.inventory, has_cache=feed.has_cache, merging=merging)
            return SessionVariables(
                feed, run.inventory, plays, run.settings, run.extra_vars, run.options, store, environment=environment
            )

        view.learn(bundle)
        setup = setup_of(run, variables, partial(ForwardedLookups, lookups, view), self._secrets)
        setup.transport = partial(WorkerConnector, self._peer.root, view.forget, own_key)
        setup.plugin_pools = ForwardedPools(self._peer.root, view, setup.codec)
        setup.before_call = self._responses.check_lease
        setup.before_round, setup.before_send = partial(self._before_round, setup), self._before_send
        with suppress(AuthorError):  # each task reports it
            _ = setup.search.rejected  # while the bundle is fresh
        return setup

    def _imitate(self, time_zone: str | bytes, variables: dict[str, str | None]) -> None:
        """Take on the controller's time zone and environment."""
        os.environ["TZ"] = f":{self._store.put(time_zone)}" if isinstance(time_zone, bytes) else time_zone
        time.tzset()
        adopt(variables, lambda name: self._peer.root.call(None, os.getenv, name, ""))
        name_the_user()

    def _before_round(self, setup: WorkerSetup, work: Round) -> None:
        self._running.update((host, work.task_id) for host in work.hosts)
        self._view.forget()
        self._view.learn(self._bundles.popleft())
        with suppress(HostUnreachable):  # the controller is lost
            prefetch(self._view, setup, work)

    def _before_send(self, messages: list[Any]) -> None:
        """Let results wait for those of the other hosts, so that a round needs one answer."""
        self._running -= {(each.host, each.task_id) for each in messages if isinstance(each, TaskResult)}
        is_awaited = any(isinstance(each, (PromptRequest, Stopped, Bug)) for each in messages)
        self._can_wait.append(bool(self._running) and not is_awaited)

    def _forward_answers(self) -> None:
        frames = FrameReader()
        with suppress(ConnectionError):
            while data := self._ours.recv(_READ_SIZE):
                for payload in frames.feed(data):
                    self._peer.root.forward.cast(frame(payload), can_wait=self._can_wait.popleft())

    def _lose(self, reason: str) -> None:
        self.let_go()
        self._peer.fail(reason)
        if not self._begun.done():
            self._begun.set_result(None)
        if reason == NODE_IS_GONE:
            self._store.remove()

    def begin(self, *arguments: Any) -> None:
        """Start the worker with the run and the relay's services, which `_set_up` takes."""
        self._begun.set_result(arguments)

    def mask(self, texts: Sequence[str]) -> None:
        """Learn secrets that the next message contains."""
        for text in texts:
            self._secrets.add(text)

    def learn(self, bundle: Bundle) -> None:
        """Take what the worker will ask about the roles in the next message."""
        self._view.learn(bundle)

    def deliver(self, frames: bytes, bundle: Bundle | None = None) -> None:
        """Pass the pool's messages to the worker. A round comes with a `bundle` of what it is sure to read."""
        if bundle is not None:
            self._bundles.append(bundle)
        self._writer.submit(self._ours.sendall, frames)

    def let_go(self) -> None:
        """Make the worker close its connections, as it does if a local controller exits."""
        signal.alarm(_LETTING_GO_SECONDS)
        self._writer.submit(self._ours.shutdown, socket.SHUT_WR)
