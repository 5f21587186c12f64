"""A node of the cluster: `PYPLAY_EXECUTOR=URL celery -A pyplay.executor.cluster.app worker`.

It takes tasks from a queue of its own, and passes them to its `sessions`. The queues of `--queues` only name its zones.
"""

# pyright: reportUnknownMemberType=false, reportMissingTypeStubs=false, reportUntypedFunctionDecorator=false

import atexit
import logging
import os
import secrets
import signal
import sys
import threading
from base64 import b64decode, b64encode
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any

import amqp
from celery import signals
from celery.backends.rpc import RPCBackend
from celery.concurrency.thread import TaskPool
from celery.worker.control import control_command, inspect_command  # pyright: ignore[reportUnknownVariableType]
from kombu.entity import Exchange

from pyplay import VERSION
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.executor.cluster.consumer import BackgroundEvents, PromptConsumer, lanes
from pyplay.executor.cluster.nodes import PYTHON
from pyplay.executor.cluster.requests import results_queue
from pyplay.executor.cluster.responses import Request
from pyplay.executor.cluster.server import SERVER_ERRORS, Server, connected, validity
from pyplay.executor.cluster.sessions import Sessions
from pyplay.executor.cluster.zones import DEFAULT_ZONE

_MEMORY = "/dev/shm"  # noqa: S108  # only as the parent of a private directory
_MAX_WAITING_TASKS = 4096
_QUEUE = f"pyplay.node.{secrets.token_hex(8)}"


def _checked_server() -> Server:
    url, timeout = os.environ.get("PYPLAY_EXECUTOR"), os.environ.get("PYPLAY_EXECUTOR_TIMEOUT") or "30"
    try:
        if not url:
            raise OptionsError.of("executor", "PYPLAY_EXECUTOR is not set", help="set it to the cluster's URL")
        if not timeout.isdecimal():
            raise OptionsError.of("executor", "PYPLAY_EXECUTOR_TIMEOUT is no whole number", help="give it in seconds")
        server = Server.of(url, int(timeout))
        server.check(patience=server.timeout)  # nobody waits for a worker, and nothing tries this again
    except OptionsError as error:
        sys.exit(f"error: {error}\n  = help: {error.diagnostics[0].help}")
    return server


class _Results(RPCBackend):
    """Sends each result to the controller's queue, which expires if the controller has gone."""

    retry_policy = {"max_retries": 2, "interval_start": 0, "interval_step": 0.5}  # noqa: RUF012  # as in the base class

    def store_result(self, *args: Any, **options: Any) -> Any:
        try:
            super().store_result(*args, **options)
        except SERVER_ERRORS as error:  # the controller will ask again
            logging.getLogger("pyplay").warning("A result was not sent: %s", _server.describe(error))

    def on_reply_declare(self, task_id: str) -> Any:
        return _server.to_declare(results_queue(_server, task_id.rpartition(".")[0]))


class _Threads(TaskPool):
    """A thread for each task, since a task only waits for its session. `--concurrency` counts a run's sessions."""

    def __init__(self, *_: Any, **options: Any) -> None:
        super().__init__(_MAX_WAITING_TASKS, **options)


_server = _checked_server()
_own_queue = _server.queue(_QUEUE, exchange=Exchange(_QUEUE, auto_delete=True), routing_key=_QUEUE)
_sessions: Sessions

app = _server.celery(backend=_Results)
app.conf.update(
    broker_channel_error_retry=True,
    broker_connection_retry_on_startup=True,
    broker_pool_limit=64,
    result_backend_thread_safe=True,
    task_default_queue=DEFAULT_ZONE,
    worker_cancel_long_running_tasks_on_connection_loss=True,  # it concerns no task here, and warns if it is not set
    worker_enable_prefetch_count_reduction=False,
    worker_pool="threads",
    worker_prefetch_multiplier=0,
    worker_send_task_events=True,
)
if _server.scheme == "amqps":  # results have no heartbeat, so only this shows that their connection has died
    app.conf.broker_transport_options["confirm_publish"] = True
else:
    app.events.dispatcher_cls = BackgroundEvents
    app.steps["consumer"].add(lanes(_own_queue))


def _answer(session: str, number: int, data: str, confirmed: int, limit: int) -> str | None:
    answer = _sessions.answer(session, Request(number, b64decode(data), confirmed, limit))
    return None if answer is None else b64encode(answer).decode()


@app.task(name="pyplay.open", resultrepr_maxsize=16)
def open_session(session: str, number: int, key: str, timeout: float) -> str | None:
    """Start a session for a controller with this public `key` and `executor_timeout`. Return the session's key."""
    times = replace(_server, timeout=timeout)
    _sessions.open(session, times.lease, times.interval / 2)
    return _answer(session, number, key, 0, 0)


@app.task(name="pyplay.round", resultrepr_maxsize=16)
def run_round(session: str, number: int, data: str, confirmed: int, limit: int) -> str | None:
    """Start a round, and return the first messages about it."""
    return _answer(session, number, data, confirmed, limit)


@app.task(name="pyplay.collect", send_events=False)
def collect(session: str, number: int, data: str, confirmed: int, limit: int) -> str | None:
    """Deliver any other messages, such as files, and return the session's next ones."""
    return _answer(session, number, data, confirmed, limit)


@app.task(name="pyplay.close", ignore_result=True)
def close_session(session: str) -> None:
    """End a session, and forget its answers."""
    _sessions.close(session)


@inspect_command()
def pyplay_describe(state: Any) -> dict[str, Any]:
    """Return this node's queue, versions, zones, runs and health, and its number of processes for each run."""
    return {
        "queue": _QUEUE,
        "version": VERSION,
        "python": PYTHON,
        "zones": sorted(state.app.amqp.queues.consume_from.keys() - {_QUEUE}),
        "processes": state.consumer.controller.concurrency,
        "runs": _sessions.runs,
        "fault": _sessions.fault(),
        "certificate": _certificate_dates(),
        "is_stopping": _sessions.is_stopping,
    }


def _certificate_dates() -> list[str]:
    with suppress(OSError, ValueError):  # it may be being renewed
        return [date.isoformat() for date in validity(_server.files[1])]
    return []


@control_command()
def shutdown(_state: Any, **_: Any) -> None:
    """Shut down once the runs have ended. This replaces Celery's command of the same name."""
    os.kill(os.getpid(), signal.SIGTERM)


@signals.worker_init.connect
def prepare(sender: Any, **_: Any) -> None:
    """Start the fork server, and add the node's queue."""
    global _sessions  # noqa: PLW0603  # other commands of Celery's load this module, too, and need none
    if app.conf.broker_url != _server.broker_url:
        sys.exit("error: name the server only in PYPLAY_EXECUTOR, not with --broker or CELERY_BROKER_URL")
    if (key := os.environ.get("PYPLAY_WORKER_KEY")) and not os.access(Path(key).expanduser(), os.R_OK):
        sys.exit(f"error: cannot read {key}; correct PYPLAY_WORKER_KEY")
    if _server.scheme == "amqps" and _is_taken(sender.hostname):
        sys.exit(
            f"error: a worker named {sender.hostname} is already running; on RabbitMQ, give each a unique --hostname"
        )
    parent = os.environ.get("PYPLAY_WORKER_FILES") or (_MEMORY if os.access(_MEMORY, os.W_OK) else None)
    try:
        _sessions = Sessions(parent)
    except OSError as error:
        sys.exit(f"error: cannot create a directory in {parent}: {error.strerror}; correct PYPLAY_WORKER_FILES")
    atexit.register(_sessions.close_all)  # Celery does not tell of every end, such as one by an error of its own
    sender.pool_cls, sender.consumer_cls = _Threads, PromptConsumer
    app.amqp.queues.select_add(_own_queue)


def _is_taken(name: str) -> bool:
    """Whether a live worker holds RabbitMQ's control queue for `name`. One that has crashed loses it in a moment."""
    with suppress(*SERVER_ERRORS), connected(app) as connection:
        try:
            connection.channel().queue_declare(app.control.mailbox.get_queue(name).name, passive=True)
        except amqp.ResourceLocked:
            return bool(app.control.ping([name], timeout=_server.interval, connection=connection))
    return False


@signals.worker_ready.connect
def stay_ready(sender: Any, **_: Any) -> None:
    """Keep the connection for replies open. To open one, or to find one dead, takes longer than a controller waits."""

    def use() -> None:
        with suppress(*SERVER_ERRORS), app.producer_or_acquire() as producer:
            producer.connection.ensure(producer, lambda: _own_queue(producer.channel).queue_declare(), max_retries=1)()

    use()
    sender.timer.call_repeatedly(_server.interval, lambda: _sessions.runs or use())


@signals.worker_ready.connect
def drain_on_signals(**_: Any) -> None:
    """Hold back the signals that stop Celery until the runs have ended, because the sessions still need their tasks."""
    for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
        if (handler := signal.getsignal(number)) != signal.SIG_IGN:
            signal.signal(number, partial(_on_signal, handler if callable(handler) else _terminate))
    if not logging.getLogger().isEnabledFor(logging.DEBUG):  # two lines for each task
        for name in ("celery.app.trace", "celery.worker.strategy"):
            logging.getLogger(name).setLevel(logging.WARNING)


def _terminate(*_: object) -> None:
    os.kill(os.getpid(), signal.SIGTERM)


def _on_signal(stop: Any, number: int, frame: object) -> None:
    def drain() -> None:
        _sessions.drain()
        os.kill(os.getpid(), number)

    if not _sessions.is_stopping:
        threading.Thread(target=drain, daemon=True).start()
    elif number == signal.SIGINT or not _sessions.runs:
        stop(number, frame)


@signals.worker_shutdown.connect
def finish(**_: Any) -> None:
    """End the sessions that are left."""
    _sessions.close_all()
