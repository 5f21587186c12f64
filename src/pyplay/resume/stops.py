"""After a run has stopped: work out where each host is, conclude the log, and tell the user how to go on.

The journal has only what is cheap to keep. What `resume` needs to notice later edits is computed here, once it is known
to be needed: the fingerprints of the tasks, the hosts' addresses and the environment.

A resumed run may stop again. Its checkpoint then combines the steps that it has replayed with those that it has run.
"""

import shlex
import sys
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial

from pyplay.base.dataclass import replace
from pyplay.base.source import inputs
from pyplay.history.pending_work import stored_form
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.report.shown import some_of
from pyplay.resume import checkpoint_files
from pyplay.resume.fingerprints import Fingerprints, environment_digests, include_items, step_address
from pyplay.resume.journal import ProgressJournal, may_report_change, names_set_by
from pyplay.resume.model import Step, Stop
from pyplay.resume.places import Stages, divide
from pyplay.resume.progress_log import ProgressLog
from pyplay.resume.recovery import Ending
from pyplay.resume.replay import Replay
from pyplay.resume.routes import delegates_of, routes_of
from pyplay.resume.sent_task import SentTask
from pyplay.resume.unfinished import unfinished_hosts
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.run.console import Console

_MAX_LINES = 20


def conclude_stopped(journal: ProgressJournal, console: Console, *, has_succeeded: bool) -> None:
    """Conclude the log and write the note. Under Ansible's program names, only keep the pending handlers.

    A run that `has_succeeded` keeps only the hosts that it has left for later.
    """
    for host, task in journal.abandon_running():
        if console.history is not None:
            console.history().unanswered(host, task.id, task.label)
    has_progress = bool(journal.entries) or isinstance(journal, Replay)
    log = journal.log if has_progress and isinstance(journal.log, ProgressLog) else None
    if log is not None:
        log.catch_up()
    project, conclusion = journal.project, _Conclusion(journal)
    stops = conclusion.stops()
    if has_succeeded:
        held = journal.held_hosts()
        stops = {host: stop for host, stop in stops.items() if host in held}
    journal.end_playbook(unfinished=stops)
    if journal.history is not None:
        journal.history.concluded(stops)
    checkpoint_files.tidy()
    if log is None or not stops:
        return
    try:
        conclusion.write(log, stops)
        # Equal runs write equal text to pipes, so those get no id. But a pull has run in another directory.
        command = "pyplay resume" + (f" {project.run_id}" if sys.stderr.isatty() or project.caller.is_pull else "")
        advice = [f"To resume: {command}", *conclusion.old_values(command)]
    except Exception as error:  # noqa: BLE001  # results may hold anything, and the run must keep its own outcome
        advice = [f"This run cannot be resumed, because its checkpoint was not saved: {error}"]
    hosts_by_line: dict[str, list[str]] = {}
    summarized = console.summarized_hosts
    for host, stop in stops.items():
        handlers = ", ".join(conclusion.handler_names(host, stop))
        place = "" if host in summarized else stop.description
        if line := "; ".join(filter(None, [place, handlers and f"pending handlers: {handlers}"])):
            hosts_by_line.setdefault(line, []).append(host)
    lines = [f"  {some_of(hosts)}: {line}" for line, hosts in hosts_by_line.items()]
    if len(lines) > _MAX_LINES:
        lines[_MAX_LINES:] = [f"  and {len(lines) - _MAX_LINES} more groups of hosts"]
    heading = "Other unfinished work:" if any(host in summarized for host in stops) else "Unfinished hosts:"
    with suppress(OSError):  # the terminal has been closed
        console.close()
        console.remark("\n".join([heading, *lines, *advice] if lines else advice))


class _Conclusion:
    """What the log of `journal` gets when the run stops in good order."""

    def __init__(self, journal: ProgressJournal) -> None:
        self._journal, self._context, self._plays = journal, journal.context, journal.project.loader.plays
        self._fingerprints = Fingerprints(self._context, self._plays)
        self._resumed = journal if isinstance(journal, Replay) else None
        self._kept: dict[str, list[SentTask]] = dict(journal.entries)
        self._places: dict[str, list[SentTask]] = {}
        self._stages = Stages()
        for stage, hosts in journal.stages:
            self._stages.add(stage, hosts)

    def handler_names(self, host: str, stop: Ending | Stop) -> Iterator[str]:
        """Yield the names of the pending handlers in the `stop` of `host`."""
        earlier_names: Mapping[str, str] = self._resumed.checkpoint.handler_labels if self._resumed else {}
        for key in stop.pending:
            work = self._journal.handlers.of(host).get(key)
            yield work.name if work else earlier_names.get(key, key)

    def stops(self) -> dict[str, Ending | Stop]:
        """Return how each unfinished host has ended, or else its stop from the resumed run."""
        stops: dict[str, Ending | Stop] = {
            host: self._stop(host, upcoming)
            for host, upcoming in unfinished_hosts(self._journal, self._context).items()
        }
        if self._resumed:  # a host that has run nothing this time is still where it was
            waiting = self._resumed.waiting_hosts()
            stops = {host: stop for host, stop in stops.items() if host not in waiting}
            stops |= {
                host: stop if self._resumed.is_held(host) else self._still_waiting(self._resumed, host, stop)
                for host, stop in self._resumed.checkpoint.stops.items()
                if host in waiting
            }
        return dict(sorted(stops.items()))

    @staticmethod
    def _still_waiting(resumed: Replay, host: str, stop: Stop) -> Stop:
        """Return `stop` without the places of include items that are gone, since their steps are gone too."""
        cursor = resumed.cursors[host]
        return replace(stop, run="", places=[place for place in stop.places if place.key not in cursor.dropped_places])

    def _stop(self, host: str, upcoming: str) -> Ending:
        entries, has_failed = self._journal.entries.get(host, ()), not upcoming or self._is_failing(host)
        division = divide(host, entries, self._stages, has_failed=has_failed)
        self._kept[host], self._places[host] = division.finished, division.places
        self._complete_notifications(host, division.unanswered)
        if division.cause is not None:
            description = division.describe(self._shown_name(division.cause, host))
        else:
            description = upcoming or division.describe()
        return Ending(has_failed, description, stored_form(self._journal.handlers.of(host).values()))

    def _shown_name(self, entry: SentTask, host: str) -> str:
        """Return the task's name as its banner had it. A host's data may be part of it."""
        task, batch = entry.task, self._journal.batch
        name = task.label
        if isinstance(entry.outcome, TaskResult) and entry.outcome.name:
            name = task.titled(entry.outcome.name)
        elif task.name and batch and batch.play.id == task.play_id:
            name = batch.renderer.name(task, host)
        return name if name.isprintable() else repr(name)

    def _is_failing(self, host: str) -> bool:
        """Whether `host` was interrupted in an `always` after a failure."""
        batch = self._journal.batch
        return bool(batch and host in batch.live and any(frame.failed for frame in batch.iterator.state(host).frames))

    def _complete_notifications(self, host: str, unanswered: Sequence[SentTask]) -> None:
        """Notify for the `unanswered` tasks, and for a result that an interrupt may have kept from doing that."""
        journal = self._journal
        if journal.batch is None:  # the run has stopped between two plays
            return
        for entry in unanswered:
            if may_report_change(entry.task):
                journal.handlers.notify_for(host, entry.task)
        if not (journal.was_interrupted and journal.entries.get(host)):
            return
        last = journal.entries[host][-1]
        if isinstance(last.outcome, TaskResult):
            changed, notify = last.outcome.changed and not last.outcome.failed, last.outcome.notify
        else:
            changed, _, notify = last.outcome or (False, False, ())
        if changed and notify:
            journal.handlers.notify_for(host, last.task, notify)

    def old_values(self, command: str) -> list[str]:
        """Return advice for each check, such as an `assert`, that has failed on what the earlier run had registered."""
        lines: dict[str, None] = {}
        for host, places in self._places.items() if self._resumed else ():
            for entry in places:
                if entry.has_failed and not traits_of(entry.task.resolved_action).contacts_host:
                    lines |= dict.fromkeys(self._old_value(host, entry.task, command))
        return [*lines][:_MAX_LINES]

    def _old_value(self, host: str, check: Task, command: str) -> Iterator[str]:
        """Yield advice that names the first replayed task from whose registered value `check` derives."""
        steps = self._resumed.kept_steps(host) if self._resumed else []
        done = [
            *((task, step.outcome, True) for step, task in steps),
            *((e.task, e.outcome, False) for e in self._kept[host]),
        ]
        produced = {name for _, outcome, _ in done for name in names_set_by(outcome)}
        wanted, source = self._fingerprints.variables_of(check, host, produced), None
        for task, outcome, is_old in reversed(done):
            if task is None or not (names := wanted & names_set_by(outcome)):
                continue
            wanted -= names
            if not traits_of(task.resolved_action).contacts_host:
                wanted |= self._fingerprints.variables_of(task, host, produced)
            elif is_old and not task.implicit:
                source = min(names), task
        if source is not None:
            name, task = source
            namesakes = {
                step_address(other, self._plays)
                for other in self._context.loader.tasks.values()
                if other.name == task.name
            }
            start = task.name if task.name and len(namesakes) == 1 else step_address(task, self._plays)
            yield (
                f"'{check.label}' will use the old value of {name}, from before the run stopped. "
                f"To refresh the value: {command} --from {shlex.quote(str(start))}"
            )

    def write(self, log: ProgressLog, stops: Mapping[str, Ending | Stop]) -> None:
        """Add the fingerprints and `stops` to the log, and keep it. Raises the error that has made the log unusable."""
        journal, resumed = self._journal, self._resumed
        known = [*(host for _, hosts in journal.plays for host in hosts), *stops]
        hosts = dict.fromkeys([*known, *(resumed.checkpoint.steps if resumed else ())])
        produced = {
            name for entries in journal.entries.values() for entry in entries for name in names_set_by(entry.outcome)
        }
        produced.update(resumed.checkpoint.produced if resumed else ())
        for host in hosts:
            if not (resumed and resumed.is_held(host)):
                self._note_fingerprints(log, host, produced)
        endings = {host: [*stop] for host, stop in stops.items() if isinstance(stop, Ending)}
        waiting = {host: stop for host, stop in stops.items() if isinstance(stop, Stop)}
        log.note("stopped", endings, waiting, *self._surroundings(hosts))
        log.flush()
        log.close(keep=True)
        if log.error is not None:
            raise log.error

    def _note_fingerprints(self, log: ProgressLog, host: str, produced: set[str]) -> None:
        fingerprint = partial(self._fingerprints.of, host=host, produced=produced)
        earlier = [
            replace(step, fingerprint=fingerprint(task, ended=self._journal.began), unchanged_since=None)
            if task
            else step
            for step, task in (self._resumed.kept_steps(host) if self._resumed else ())
        ]
        log.note("live", host, earlier, [])
        places = self._places.get(host, [])
        for entry in (*self._kept.get(host, ()), *places):
            task, is_place = entry.task, entry in places
            step = Step(
                address=step_address(task, self._plays),
                label=str(task.label),
                include_items=include_items(task),
                fingerprint=fingerprint(task, ended=entry.ended, with_loop=not is_place),
                namesakes=self._fingerprints.namesakes(task) if is_place else (),
            )
            log.note_step(entry, step)

    def _surroundings(self, hosts: Iterable[str]) -> tuple[dict[str, Mapping[str, str]], dict[str, str]]:
        """Return the routes and the environment. For held hosts, the user has yet to confirm what has changed."""
        journal, resumed = self._journal, self._resumed
        hosts, variables = {*hosts, *delegates_of(journal)}, set(inputs.variables_read)
        if resumed is None:
            return dict(routes_of(journal, hosts)), environment_digests(variables)
        old = resumed.checkpoint
        held = {host: route for host, route in old.routes.items() if resumed.is_held(host)}
        environment = environment_digests(variables.union(old.environment))
        return (
            {**routes_of(journal, hosts.union(old.routes).difference(held)), **held},
            {**environment, **old.environment} if resumed.held_hosts() else environment,
        )
