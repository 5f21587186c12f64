"""A *session*: one worker process of one run, on a node. It is the pool's worker, with Celery behind its socket."""

from __future__ import annotations

import gc
import os
import pickle
import shutil
import signal
import socket
import threading
import time
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.bugs import describe_crash
from pyplay.diagnostics.errors import HostUnreachable
from pyplay.executor.cluster.calls import Peer, counterparts
from pyplay.executor.cluster.files import ControllerView, PluginEnviron
from pyplay.executor.cluster.lookups import ForwardedLookups
from pyplay.executor.cluster.responses import NODE_IS_GONE, Responses
from pyplay.executor.cluster.tunnels import WorkerConnector
from pyplay.executor.cluster.variables import SessionStore, SessionVariables
from pyplay.executor.cluster.vault import ControllerVault
from pyplay.executor.frames import FrameReader, frame
from pyplay.executor.wire import Bug
from pyplay.executor.worker import run_worker
from pyplay.executor.worker_setup import setup_of
from pyplay.executor.zygote import relax_garbage_collection
from pyplay.source import inputs, limits
from pyplay.templating.secrets import SecretTexts
from pyplay.variables import codec

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence
    from multiprocessing.connection import Connection
    from pathlib import Path

    from pyplay.executor.inherited import WorkerSetup
    from pyplay.executor.inputs import WorkerInputs
    from pyplay.templating.environment import TemplateEnvironment

_READ_SIZE = 1 << 18
_LETTING_GO_SECONDS = 45  # modules get 30 s to end


def serve(pipe: Connection, lease: float, hold: float, store: Path) -> None:
    """Be a session until its run ends or is lost (see `Responses`). `store` is the node's directory of contents."""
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

    def __init__(self, responses: Responses, store: Path) -> None:
        self._responses, self._store = responses, store
        self._ours, self._theirs = socket.socketpair()
        self._begun = Future[tuple[Any, ...] | None]()
        self._secrets, self._writer = SecretTexts(), ThreadPoolExecutor(1)
        self._peer = Peer(responses.send, self, calls=ThreadPoolExecutor().submit, casts=_at_once)
        self._view = ControllerView(self._peer, store)

    def run(self) -> None:
        """Run the worker in this thread, until it is closed or has lost the controller."""
        counterparts["vault"] = ControllerVault()
        self._responses.start(self._peer.take, self._lose)
        (answering := threading.Thread(target=self._forward_answers, daemon=True)).start()
        try:
            with self._theirs, suppress(SystemExit):  # the worker has reported its own crash
                if begun := self._begun.result():
                    run_worker(self._theirs, self._set_up(*begun))
            answering.join()
        except HostUnreachable:  # the controller was lost while the worker asked it something
            pass
        except Exception as error:  # noqa: BLE001  # the process's top-level handler
            self._peer.root.forward.cast(frame(codec.encode([Bug("; ".join(describe_crash(error)))])))
        self._responses.close()

    def _set_up(
        self, pickled: bytes, replies: dict[bytes, bytes], time_zone: str | bytes, lookups: Any, feed: Any
    ) -> WorkerSetup:
        run: WorkerInputs = pickle.loads(pickled)  # noqa: S301  # see `calls`
        (view := self._view).follow(run.view)
        counterparts["settings"] = run.settings
        inputs.install(view)
        limits.install(run.settings)
        self._use_time_zone(time_zone)
        os.environ = PluginEnviron(os.environ)  # noqa: B003

        def variables(environment: TemplateEnvironment) -> SessionVariables:
            merging, plays = run.settings.hash_behaviour == "merge", list(run.plays.values())
            store = SessionStore(feed, run.inventory, has_cache=feed.has_cache, merging=merging)
            return SessionVariables(
                feed, run.inventory, plays, run.settings, run.extra_vars, run.options, store, environment=environment
            )

        view.setup_replies = replies
        setup = setup_of(run, variables, partial(ForwardedLookups, lookups, view), self._secrets)
        view.setup_replies = {}
        own_key = os.environ.get("PYPLAY_WORKER_KEY", "")
        setup.transport = partial(WorkerConnector, self._peer.root, view.forget, own_key)
        setup.before_call = self._responses.check_lease
        return setup

    def _use_time_zone(self, zone: str | bytes) -> None:
        if isinstance(zone, bytes):
            (file := self._store / f"zone-{os.getpid()}").write_bytes(zone)
            zone = f":{file}"
        os.environ["TZ"] = zone
        time.tzset()

    def _forward_answers(self) -> None:
        frames = FrameReader()
        with suppress(ConnectionError):
            while data := self._ours.recv(_READ_SIZE):
                if whole := b"".join(map(frame, frames.feed(data))):
                    self._peer.root.forward.cast(whole)

    def _lose(self, reason: str) -> None:
        self.let_go()
        self._peer.fail(reason)
        if not self._begun.done():
            self._begun.set_result(None)
        if reason == NODE_IS_GONE:
            shutil.rmtree(self._store, ignore_errors=True)

    def begin(self, *arguments: Any) -> None:
        """Start the worker with the run and the relay's services, which `_set_up` takes."""
        self._begun.set_result(arguments)

    def mask(self, texts: Sequence[str]) -> None:
        """Learn secrets that the next message contains."""
        for text in texts:
            self._secrets.add(text)

    def deliver(self, frames: bytes, *files: Any) -> None:
        """Pass the pool's messages to the worker. A round comes with `files` for `ControllerView.expect`."""
        if files:
            self._view.expect(*files)
        self._writer.submit(self._ours.sendall, frames)

    def let_go(self) -> None:
        """Make the worker close its connections, as it does if a local controller exits."""
        signal.alarm(_LETTING_GO_SECONDS)
        self._writer.submit(self._ours.shutdown, socket.SHUT_WR)
