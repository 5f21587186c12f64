"""`playset sync` and `playset delete`: run the playset controller, with its lock, signals, output and notifications.

The *playset controller* is the loop that starts and watches the applies of a rollout. It is not the same as the
controller process of a playbook run. The docstring of `pyplay.playset` explains the other terms.
"""

import gc
import shutil
import signal
import time
from collections.abc import Callable, Collection, Generator, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial
from pathlib import Path

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.diagnostic_text import render_text
from pyplay.ledger.errors import LockedError
from pyplay.ledger.locks import Locks
from pyplay.playset.compare import Action
from pyplay.playset.definition.model import DAY, EventKind, Playset
from pyplay.playset.documents import reconcile_document
from pyplay.playset.errors import PlaysetError, summary
from pyplay.playset.git import MIRRORS, mirror_name
from pyplay.playset.project import WATCHING, Project, check_names
from pyplay.playset.rollout.gates import compute_status
from pyplay.playset.rollout.orders import Order
from pyplay.playset.rollout.state import Phase, Rollout
from pyplay.playset.rollout.transitions import recover, refresh, remove
from pyplay.playset.rollout.verdict import OverallStatus, verdict
from pyplay.playset.snapshots import remove_unused
from pyplay.playset.sync.controller import Controller, ManagedPlayset
from pyplay.playset.sync.events import Event
from pyplay.playset.sync.notifier import Notifier
from pyplay.playset.sync.store import RolloutStore, lock_name
from pyplay.playset.text import Line, orphans_text, reconcile_lines
from pyplay.report.live.rows import Row, format_duration
from pyplay.tasks.contract.exit_codes import INTERRUPTED

WAITING = 3
"""The exit code of a sync that stops because it must wait for an approval, or for a time at which syncs are allowed."""

_MAX_APPLICATION_ROWS = 5
_KEEP = 7 * DAY  # logs and mirrors, after their last use


def exit_code(statuses: Collection[OverallStatus]) -> int:
    """Return the exit code of a sync whose playsets ended with `statuses`."""
    return 1 if OverallStatus.FAILED in statuses else 0 if set(statuses) == {OverallStatus.COMPLETE} else WAITING


class Syncer:
    """Runs the controller for the playsets of `project`. Any method may raise AuthorError.

    If `only` is given, just the applications that it names are handled. If `interval` is given, the controller
    reconciles every `interval` seconds until it is stopped.
    """

    def __init__(self, project: Project, only: Collection[str] | None, interval: float | None = None) -> None:
        self._project, self._only, self._interval = project, only, interval
        managed = [
            ManagedPlayset(playset, project.stores[playset.name], project.stores[playset.name].read())
            for playset in project.playsets
        ]
        self._controller = Controller(managed, project.jobs, self._emit, only)
        self._locks = Locks(project.ledger, WATCHING if interval and not only else "playset sync")
        self._notifier = Notifier(project.endpoint, self._project.print_warning)
        self._initial_reasons = {
            managed_playset.playset.name: _current_reason(managed_playset, only)
            for managed_playset in managed
            if managed_playset.playset.notify
        }
        self._next_reconcile: float | None = None
        self._start, self._refreshes = time.time(), False

    def sync(self, *, refresh: bool) -> int:
        """Reconcile and sync; return the exit code. `refresh` also checks the synced applications."""
        self._refreshes = refresh
        with self._take_control():
            self._reconcile_all(first=True)
            if self._only and not any(managed.seen.error for managed in self._controller.managed):
                application_names = {
                    name
                    for managed in self._controller.managed
                    for name in (*managed.seen.members, *managed.seen.alarms)
                }
                check_names("application", self._only, application_names)
                for managed in self._controller.managed:
                    self._controller.change(managed, Order(managed.playset, time.time(), self._only).sync)
            return self._run()

    def delete(self, *, cascade: bool | None) -> int:
        """Remove the applications that the constructor received in `only`, and return the exit code."""
        with self._take_control():
            for managed in self._controller.managed:
                names = managed.seen.members.keys() & set(self._only or ())
                destroy = managed.playset.destroys(cascade=cascade)
                self._controller.change(
                    managed, partial(remove, names=names, now=time.time(), destroy=destroy, confirmed=True)
                )
                self._controller.change(managed, lambda rollout: replace(rollout, error="", alarms={}))
            return self._run()

    @contextmanager
    def _take_control(self) -> Generator[None]:
        """Lock the playsets against other controllers, and recover from a previous controller that was interrupted."""
        with self._locks, self._notifier:
            try:
                self._locks.take([lock_name(playset.name) for playset in self._project.playsets])
            except LockedError as error:
                hint = (
                    "a playset can have only one controller: stop the running one, or control it with `pyplay "
                    "rollout` and SIGHUP"
                )
                raise PlaysetError.of("playset-locked", summary(error), help=hint) from error
            if self._interval:
                signal.signal(signal.SIGHUP, lambda _number, _frame: self._controller.call_soon(self._reread))
            for managed in self._controller.managed:
                managed.store.record_project(self._project.name)
                managed.store.rename_stacks()
                self._controller.change(managed, partial(recover, now=time.time()))
                self._controller.change(managed, partial(replace, requests=()))  # whoever made them has given up
            yield

    def _run(self) -> int:
        gc.freeze()  # otherwise the first garbage collection would scan everything that was loaded and reconciled
        for number in (signal.SIGINT, signal.SIGTERM):
            signal.signal(number, self._stop)
        if not self._project.request.as_json:
            self._project.print_lines([Line("  apply")])
        try:
            self._controller.run(self._poll, forever=self._interval is not None)
        finally:
            self._project.console.close()
        self._clean_up()
        if self._controller.stopping:
            return 0 if self._interval else INTERRUPTED
        statuses = {managed.announced.status for managed in self._controller.managed if managed.announced}
        stalled = [
            member for managed in self._controller.managed for member in managed.seen.members.values() if member.stalled
        ]
        if any(member.removal for member in stalled):
            self._project.print_warning(
                "Continue with `pyplay playset retry`, or give up with `pyplay playset delete --no-cascade --app NAME`."
            )
        elif stalled:
            self._project.print_warning(
                "Continue with a new revision, or with `pyplay playset retry`, `rollback` or `skip`."
            )
        return exit_code(statuses)

    def _stop(self, *_: object) -> None:
        if self._controller.stopping:
            raise KeyboardInterrupt
        self._controller.stop()
        self._controller.call_soon(
            partial(
                self._project.print_warning,
                "Stopping after the running jobs finish; send a second signal to stop them now.",
            )
        )

    def _draw(self) -> None:
        screen, mask = self._project.console.screen, self._project.context.secrets.mask
        if screen is not None and not self._project.request.as_json:
            screen.draw(lambda: list(_rollout_rows(self._controller.managed, self._start, time.time(), mask)))

    def _poll(self) -> None:
        self._draw()
        if self._locks.lost:
            raise PlaysetError.of("playset-locked", "the controller has lost its lock", help="start it again")
        if self._next_reconcile and time.monotonic() >= self._next_reconcile and not self._controller.stopping:
            self._next_reconcile = None
            self._controller.call_soon(self._reconcile_all)
        elif self._interval and any(managed.store.read().requests for managed in self._controller.managed):
            self._controller.call_soon(self._serve_requests)

    def _serve_requests(self) -> None:
        """Carry out the requests of `sync --app` from other processes."""
        requests = [
            (managed, names) for managed in self._controller.managed if (names := managed.store.read().requests)
        ]
        if requests:
            self._reconcile_all()
        for managed, names in requests:
            self._controller.change(managed, Order(managed.playset, time.time(), names).serve)

    def _reread(self) -> None:
        try:
            self._project.reread()
        except AuthorError as error:
            self._print_error(error)
            self._project.print_warning("The previously loaded playsets remain in use.")
            return
        self._controller.redefine(self._project.playsets)
        self._reconcile_all()

    def _reconcile_all(self, *, first: bool = False) -> None:
        for managed in self._controller.managed:
            try:
                self._reconcile(managed, first=first)
            except PlaysetError as error:
                message = summary(error).removeprefix(f"{managed.playset.name}: ")
                if first or message != managed.seen.error:
                    self._print_error(error)
                self._controller.change(managed, partial(replace, error=message))
        if self._interval:
            self._clean_up()
            self._next_reconcile = time.monotonic() + self._interval

    def _clean_up(self) -> None:
        project = self._project

        def rollout_of(name: str) -> Rollout:
            return (project.stores.get(name) or RolloutStore(project.ledger, name)).read()

        with suppress(OSError):  # a file that cannot be deleted is no reason to stop a rollout
            clean_up(project.directory, project.stores, rollout_of, time.time())

    def _reconcile(self, managed: ManagedPlayset, *, first: bool) -> None:
        project, playset = self._project, managed.playset
        managed.store.rename_stacks()
        reconciled = project.reconcile(playset)
        has_changes = any(
            difference.action in (Action.CREATE, Action.UPDATE, Action.RENAME) and not difference.held
            for difference in reconciled.differences
        )
        if (first or has_changes) and not project.request.as_json:
            project.print_lines(reconcile_lines(reconcile_document(reconciled)))
        self._controller.change(managed, partial(reconciled.enter, now=time.time()))
        managed.store.rename_stacks()
        project.store_snapshots(playset)
        if self._interval or self._refreshes:
            self._controller.change(managed, partial(refresh, playset=playset))

    def _emit(self, playset: Playset, event: Event) -> None:
        self._project.print_event(event)
        if event.application is None and event.event is not EventKind.PROGRESSING:
            self._name_orphans(playset)
        # Send no notification if the first event only repeats the status from before this sync. Otherwise, most syncs
        # that cron starts would send one.
        if self._initial_reasons.pop(playset.name, None) != event.reason:
            self._notifier.notify(playset, event)

    def _print_error(self, error: AuthorError) -> None:
        for diagnostic in error.diagnostics:
            self._project.print_warning(render_text(diagnostic))

    def _name_orphans(self, playset: Playset) -> None:
        for member in self._project.stores[playset.name].read().members.values():
            if member.is_rolled_back and member.orphans:
                self._project.print_warning(f"{member.name}: {orphans_text(member.name, member.orphans)}")


def _current_reason(managed: ManagedPlayset, only: Collection[str] | None) -> str:
    return verdict(managed.seen, compute_status(managed.seen, managed.playset, time.time(), only), only).reason


def _rollout_rows(
    playsets: Sequence[ManagedPlayset], start: float, now: float, mask: Callable[[str], str]
) -> Iterator[Row]:
    """Yield a row for each playset, and below it the applications that have been busy longest."""
    for managed in playsets:
        members = managed.seen.members.values()
        healthy = sum(member.phase is Phase.HEALTHY for member in members)
        head = f"{healthy}/{len(members)} healthy  {format_duration(now - start)}"
        yield Row(head, mask(managed.playset.name), bar=(healthy, len(members)))
        busy = sorted(
            (member.job_started if member.job else member.since, member.name, str(member.job or member.reason))
            for member in members
            if member.job or (member.phase is Phase.PROGRESSING and not member.stalled)
        )
        for since, name, what in busy[:_MAX_APPLICATION_ROWS]:
            yield Row(f"  {format_duration(now - since)}  {mask(name)}", detail=mask(what))
        if len(busy) > _MAX_APPLICATION_ROWS:
            yield Row(f"  and {len(busy) - _MAX_APPLICATION_ROWS} more", style="dim")


def clean_up(directory: Path, playsets: Collection[str], rollout_of: Callable[[str], Rollout], now: float) -> None:
    """Delete the snapshots, logs and git mirrors in a workspace's `directory` that no application needs any more.

    Only the snapshots of `playsets` are deleted, because the ledger lacks those that release 0.9 took of others.
    """
    repositories: set[str] = set()
    for path in directory.glob("[!.]*/"):
        members = rollout_of(path.name).members
        applications = [app for m in members.values() for app in (m.desired, m.live, m.fallback) if app]
        repositories.update(app.spec["playbook"].get("repo", "") for app in applications)
        if path.name in playsets:
            remove_unused(path / "snapshots", {app.snapshot for app in applications}, now)
        for logs in path.glob("applications/*/"):
            if logs.name not in members and _is_old(logs, now):
                shutil.rmtree(logs, ignore_errors=True)
    used = set(map(mirror_name, repositories))
    for mirror in directory.glob(f"{MIRRORS}/*/"):
        if mirror.name not in used and _is_old(mirror, now):
            shutil.rmtree(mirror, ignore_errors=True)
            mirror.with_suffix(".lock").unlink(missing_ok=True)


def _is_old(directory: Path, now: float) -> bool:
    with suppress(FileNotFoundError):  # another playset's controller may clean up at the same time
        return directory.stat().st_mtime < now - _KEEP
    return False
