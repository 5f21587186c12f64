"""`playset sync --app` beside a running controller: ask the controller for the sync, and follow it.

The docstring of `pyplay.playset` explains the terms, such as rollout and member.
"""

import time
from collections.abc import Collection
from functools import partial

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.playset.definition.model import Playset
from pyplay.playset.errors import PlaysetError
from pyplay.playset.project import Project
from pyplay.playset.rollout.gates import compute_status
from pyplay.playset.rollout.orders import Order
from pyplay.playset.rollout.state import Rollout
from pyplay.playset.rollout.verdict import OverallStatus, Verdict, verdict
from pyplay.playset.sync.events import events_between, playset_event
from pyplay.playset.sync.syncer import exit_code
from pyplay.playset.text import Line

_POLL_SECONDS = 0.3


def request_sync(project: Project) -> int | None:
    """Have the running controllers sync the applications of `--app`, and return the exit code when they are done.

    Returns None if a playset with such an application has no controller that takes requests. Raises AuthorError.
    """
    if not any(map(project.takes_requests, project.playsets)):
        return None
    wanted = [
        (result.playset, names)
        for result in project.reconcile_all()
        if (names := [change.name for change in result.differences if change.name in project.request.app])
    ]
    if not all(project.takes_requests(playset) for playset, _ in wanted):
        return None
    if project.request.ignore_windows:
        message = "the running controller syncs the application, and it obeys the windows"
        raise OptionsError.of("playset-option", message, help="stop the controller, or leave out --ignore-windows")
    return exit_code({_follow(project, playset, names).status for playset, names in wanted})


def _follow(project: Project, playset: Playset, names: Collection[str]) -> Verdict:
    """Make the request, print the events of the applications `names`, and return how they ended."""
    store = project.stores[playset.name]
    seen = store.change(Order(playset, time.time(), names).request)
    if not project.request.as_json:
        project.print_lines([Line(f"{playset.name}: asked the controller ({project.controller_of(playset)})")])
    while (result := _result(seen, playset, names)) is None:
        if not project.takes_requests(playset):
            message = f"the controller of {playset.name} stopped before the sync had ended"
            raise PlaysetError.of("playset-state", message, help="run the command again")
        time.sleep(_POLL_SECONDS)
        old, seen = seen, store.read()
        for event in events_between(old, seen, playset, time.time()):
            if event.application in names:
                project.print_event(event)
    differences = project.reconcile(playset).differences
    if stale := [change.name for change in differences if change.name in names and change.is_pending]:
        message = f"the controller did not generate the revision of {stale[0]} that this command sees"
        hint = "if the playset file was edited, send the controller SIGHUP; otherwise run the command again"
        raise PlaysetError.of("playset-state", message, help=hint)
    project.print_event(playset_event(playset, seen, result, time.time()))
    return result


def _result(rollout: Rollout, playset: Playset, names: Collection[str]) -> Verdict | None:
    """Return the status of the applications `names`, or None while the controller is still working towards it."""
    status_of = partial(verdict, rollout, compute_status(rollout, playset, time.time()))
    own = status_of(names)
    is_queued = own.status is OverallStatus.WAITING and status_of().status is OverallStatus.PROGRESSING
    is_open = not set(names).isdisjoint(rollout.requests)
    return None if is_open or is_queued or own.status is OverallStatus.PROGRESSING else own
