"""Find the cluster's *nodes*, which are Celery workers (see `app`)."""

# pyright: reportUnknownMemberType=false, reportMissingTypeStubs=false

from __future__ import annotations

import sys
import time
from collections.abc import Callable, Collection
from typing import Any

from pyplay import VERSION
from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.executor.cluster.server import SERVER_ERRORS, Server, connected

PYTHON = "{}.{}".format(*sys.version_info)
"""Both sides need the same: their pickles name parts of the standard library that move between versions."""
Replies = list[tuple[str, dict[str, Any]]]
"""The name and the reply of each node that has answered, by name."""
_QUIET_SECONDS = 0.5  # after which no further node is expected to answer


@dataclass(frozen=True, slots=True)
class Node:
    """A Celery worker. `processes` is how many worker processes it offers to each run.

    Its `queue` is new each time that it starts. Nothing keeps two workers from having the same `name`.
    """

    name: str
    queue: str
    zones: tuple[str, ...]
    processes: int


def find_nodes(
    server: Server,
    warn: Callable[[Diagnostic], None],
    zones: Collection[str] = (),
    seconds: float = 0,
    run: str = "",
) -> list[Node]:
    """Return the nodes that can take part in `run`, and `warn` of the others. See `await_replies`."""
    replies = await_replies(server, zones, seconds, run)
    for name, reply in replies:
        if why := why_unfit(reply, run):
            warn(Diagnostic("worker-refused", f"the worker {name} is not used: it {why}", severity=Severity.WARNING))
    return fit_nodes(replies, run)


def fit_nodes(replies: Replies, run: str = "") -> list[Node]:
    """Return the nodes that can take part in `run`."""
    fit = [(name, reply) for name, reply in replies if not why_unfit(reply, run)]
    return [Node(name, reply["queue"], tuple(reply["zones"]), reply["processes"]) for name, reply in fit]


def await_replies(
    server: Server, zones: Collection[str], seconds: float, run: str = "", quiet: float = _QUIET_SECONDS
) -> Replies:
    """Have the nodes describe themselves. Raises OptionsError.

    It asks again for up to `seconds`, until there is a fit node, and one for each of `zones`.
    """
    deadline = time.monotonic() + seconds
    while True:
        try:
            replies = _describe(server, quiet)
        except SERVER_ERRORS as error:
            if time.monotonic() > deadline:
                raise server.error_for(error) from None
            time.sleep(_QUIET_SECONDS)
            continue
        served = {zone for node in fit_nodes(replies, run) for zone in node.zones}
        if (served and served.issuperset(zones)) or time.monotonic() > deadline:
            return replies
        quiet = min(2 * quiet, 1.5 * server.interval)


def _describe(server: Server, quiet: float) -> Replies:
    app = server.celery()
    polling = {"polling_interval": 0.05} if server.scheme == "rediss" else {}  # closing waits for the last poll
    with connected(app, transport_options=polling) as connection:
        mailbox = app.control.mailbox(connection)
        mailbox.producer_pool = None  # its connections would stay open, also in the processes that are forked later
        replies: list[dict[str, Any]] = mailbox.multi_call("pyplay_describe", timeout=quiet)
    return sorted((item for reply in replies for item in reply.items()), key=lambda item: item[0])


def why_unfit(reply: dict[str, Any], run: str = "") -> str:
    """Return why the node that gave `reply` cannot take part in `run`, or "" if it can."""
    if reply.get("version") != VERSION:
        return f"runs pyplay {reply.get('version')}, not {VERSION}"
    if reply.get("python") != PYTHON:
        return f"runs on Python {reply.get('python')}, not {PYTHON}"
    if reply.get("fault"):
        return reply["fault"]
    return "is stopping" if reply["is_stopping"] and run not in reply["runs"] else ""
