"""Replay a checkpoint without any host, to find out whether the run can go on and what the user has to decide.

A real replay would find an edited or missing task only on its way, when other hosts may already be running. So the
playbooks first go through the scheduler once with every unfinished task skipped. That finds three kinds of thing:

- Errors, such as that the task at which a host stopped is gone.
- Questions, such as a finished task that was edited, or a command that was sent and never answered.
- Where each host would go on, which `resume --check` shows.
"""

import os
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.diagnostics.suggest import nearest
from pyplay.base.shortening import shorten
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import Variables, is_map
from pyplay.history.pending_work import PendingWork
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Play, Task
from pyplay.report.shown import MAX_NAMED_HOSTS, some_of
from pyplay.resume.cursor import Cursor, Revision
from pyplay.resume.fingerprints import DEFINITION, FILE, LOOP, VARIABLE, Fingerprints, differences, removed_items
from pyplay.resume.journal import names_set_by
from pyplay.resume.model import RUN_AGAIN, Checkpoint, Step, StepKey
from pyplay.resume.replay import Choices, Replay
from pyplay.resume.routes import delegates_of, routes_of
from pyplay.scheduler.context import RunContext
from pyplay.scheduler.iterator import PlayIterator
from pyplay.scheduler.render import Renderer
from pyplay.tasks.contract.messages import Round, TaskResult
from pyplay.tasks.loops import has_loop
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler.run import LoadedPlaybook

_COMMANDS = ("command", "shell", "script", "raw", "expect")  # other modules look at the host before they act
_DOUBTS = {
    "unknown": "the outcome of {} is unknown, and its command may still be running",
    "killed": "the outcome of {} is unknown because the run was killed",
    "still running": "the command of {} is still running",
    "may still be running": "the command of {} may still be running",
    "cancelled": "the command of {} was cancelled, and may have partly run",
    "finished": "{} finished, but its result was lost",
}
_MAX_LABEL = 60
_MAX_NAMED_ITEMS = 20  # more than are ever sent ahead
_REMAINING_HOSTS = frozenset({"ansible_play_hosts", "ansible_play_batch", "play_hosts"})


def _is_of(part: str, variables: Collection[str]) -> bool:
    return part.startswith(VARIABLE) and part.removeprefix(VARIABLE) in variables


def _check_can_be_done(host: str, place: Step, task: Task, *, is_only_doubt: bool) -> None:
    """Raise AuthorError unless the user's word that `task` has finished on `host` is enough to go on after it."""
    has_several_items = len(place.loop.in_doubt) > 1 if place.loop else has_loop(task)
    if not is_only_doubt or has_several_items:
        several = f"items of '{place.label}'" if is_only_doubt else "tasks"
        hint = "remove the finished tasks or loop items from the playbook, and resume without --done"
        raise AuthorError.of(
            "resume-done", f"cannot use --done: the outcome of several {several} is unknown on {host}", help=hint
        )
    # Saving comes last, so a device that shows the task's lines may still lose them when it restarts.
    if _may_save_device(task):
        message = f"cannot use --done: '{place.label}' has `save_when`, and {host} may not have saved its configuration"
        raise AuthorError.of(
            "resume-done", message, help="resume without --done to repeat the task and save the configuration"
        )


def _may_save_device(task: Task) -> bool:
    if traits_of(task.resolved_action).name:  # a built-in module
        return False
    defaults = (options for layer in task.module_defaults if is_map(layer) for options in layer.values())
    return any(is_map(options) and options.get("save_when", "never") != "never" for options in (task.args, *defaults))


class Findings:
    """Statements about hosts. Hosts with the same statement share a line."""

    def __init__(self) -> None:
        self._hosts: dict[str, dict[str, None]] = {}

    def add(self, host: str, statement: str) -> None:
        """Add a statement about `host`."""
        self._hosts.setdefault(statement, {})[host] = None

    def lines(self, most: int | None = MAX_NAMED_HOSTS) -> list[str]:
        """Return one line for each statement. It names the first `most` hosts."""
        return [f"{some_of([*hosts], most)}: {statement}" for statement, hosts in self._hosts.items()]


class DryRun(Replay):
    """A replay in which every task without a step is skipped. `choices.start` is the value of `--from`.

    Attributes:
        edits: How the playbook differs in the part that has run.
        risks: What else needs the user's confirmation.
        notes: What the user should know, but need not confirm.
        outlook: Where each host would go on.
        routes: Where the hosts and the delegates lead now.
        unclear_loops: The hosts and addresses of the loops whose finished items are unclear.
    """

    def __init__(
        self,
        project: Project,
        playbooks: Sequence[LoadedPlaybook],
        context: RunContext,
        checkpoint: Checkpoint,
        choices: Choices,
    ) -> None:
        super().__init__(
            project, playbooks, context, checkpoint, replace(choices, start=None, answers=checkpoint.answers)
        )
        self._start_name = choices.start
        self._reached_places: list[tuple[str, Step, Task]] = []
        self._doubts: dict[tuple[str, StepKey], str] = {}  # by host and place, what is in doubt there
        self._evaluated: set[tuple[str, int]] = set()  # by host and index, the includes that were evaluated again
        self._picked = PickedHosts(checkpoint, self._fingerprints, self.cursors)
        self._unfinished: list[str] = []  # the hosts of the latest play that go on
        self._has_compared = False
        self.edits, self.risks, self.notes, self._ambiguous = Findings(), Findings(), Findings(), Findings()
        self.outlook: dict[str, str] = {}
        self.routes: dict[str, dict[str, str]] = {}
        self.unclear_loops: set[tuple[str, str]] = set()

    def _is_named(self, task: Task) -> bool:
        names = (task.name, task.label, task.own_id, super()._key(task)[0])
        return self._start_name is not None and not task.implicit and self._start_name in names

    def _key(self, task: Task) -> StepKey:
        key = super()._key(task)
        if self.start is None and self._is_named(task):
            self.start = key[0]
        return key

    def play_began(self, play: Play, hosts: Sequence[str]) -> None:
        """Note which hosts of the play go on."""
        super().play_began(play, hosts)
        self._unfinished = [host for host in hosts if host in self.checkpoint.stops and not self.is_held(host)]

    def _pass_by(self, host: str, task: Task) -> None:
        if not self._is_live(host):
            self.edits.add(host, f"'{task.label}' was added before the resume point, and would not run")
        super()._pass_by(host, task)

    def _replace_handler(self, host: str, gone: PendingWork, successors: Sequence[PendingWork]) -> None:
        names = " and ".join(f"'{work.name}'" for work in successors) or "nothing"
        self.risks.add(host, f"the pending handler '{gone.name}' no longer exists; {names} would run instead")

    def _replay(self, host: str, index: int, task: Task) -> None:
        step = self.cursors[host].steps[index]
        if (task.when or isinstance(step.outcome, TaskResult)) and self.batch is not None:
            for other in self._picked.also_picked(host, step, task, self._unfinished, self.batch.renderer):
                picked = f"its `when` condition already selected {some_of([host])} in the original run"
                self.risks.add(other, f"'{step.label}' may also run on this host, although {picked}")
        super()._replay(host, index, task)
        if (host, task.id) in self._pool.revisers:
            self._evaluated.add((host, index))

    def _check_revision(self, host: str, task: Task, revision: Revision | None) -> None:
        if revision is None:
            self.unclear_loops.add((host, self._key(task)[0]))
            self.risks.add(
                host, f"the loop of '{task.label}' cannot be evaluated; the host would continue with the old items"
            )
            return
        fresh = self._labels(host, task, [call.item_vars for call in revision.fresh])
        if revision.is_unclear:
            self._add_unclear(host, task, fresh)
        elif revision.has_lost_place:
            self.notes.add(
                host,
                f"the unfinished loop item of '{task.label}' was removed; the host would continue with {fresh}",
            )

    def _add_unclear(self, host: str, task: Task, items: str) -> None:
        self.unclear_loops.add((host, self._key(task)[0]))
        unclear = f"the loop items of '{task.label}' changed, so pyplay cannot tell which ones finished"
        self.risks.add(host, f"{unclear}; the task would run {items}")

    def _labels(self, host: str, task: Task, items: Sequence[Variables]) -> str:
        """Return the loop items with these variables for a message."""
        if not items or self.batch is None or self.batch.is_no_log(task, host):
            return f"{len(items)} of its items" if items else "no other item"
        labels = (
            self.project.secrets.mask(str(self.batch.renderer.label(task, host, item)))
            for item in items[:_MAX_NAMED_ITEMS]
        )
        shown = ", ".join(repr(shorten(label, _MAX_LABEL)) for label in labels)
        more = f" and {len(items) - _MAX_NAMED_ITEMS} more" if items[_MAX_NAMED_ITEMS:] else ""
        return f"the item{'s' if items[1:] else ''} {shown}{more}"

    def _run(self, iterator: PlayIterator, task: Task, work: Round, places: Mapping[str, Step]) -> Sequence[Round]:
        del iterator
        for host in work.hosts:
            if host in places:
                self._examine(host, places[host], task)
            self.outlook.setdefault(host, f"would resume at '{task.label}'")
            self._pass_by(host, task)
        return ()

    def _examine(self, host: str, place: Step, task: Task) -> None:
        """Find out what it means for `host` to run `task` again."""
        self._reached_places.append((host, place, task))
        progress = place.loop
        if progress is None or not (progress.finished or progress.in_doubt):
            return
        loop = self._loop_of(host, task)
        if loop is None and not has_loop(task):
            self._add_unclear(host, task, "without its loop")
        if loop is None:  # the real run says why, or can evaluate it and checks it then
            return
        digests, items = loop.digests(), [*loop.variables()]
        now = progress.carried_over(digests)
        remaining = [item for position, item in enumerate(items) if position not in now.finished]
        if progress.match(digests, uses_positions=loop.shows_positions).is_unclear:
            self._add_unclear(host, task, self._labels(host, task, remaining))
        if now.in_doubt and len(now.in_doubt) == len(progress.in_doubt):
            self._doubts[host, place.key] = self._labels(
                host, task, [items[position] for position in sorted(now.in_doubt)]
            )
        left = f"{len(remaining)} of {len(items)} items left to run"
        self.outlook.setdefault(host, f"would resume at '{task.label}', with {left}")

    def play_ended(self, failed: Collection[str], unreachable: Collection[str]) -> None:
        """Compare the tasks after the play in which the run stopped, which is when their fingerprints were made."""
        del failed, unreachable
        play, hosts = self.plays[-1]
        if self._has_compared:
            return
        for host in hosts:
            if host not in self.checkpoint.steps and not self.is_held(host):
                self.risks.add(host, "was not part of the stopped run, and would run from the start")
        if play.address == self.checkpoint.last_play:
            self._compare_steps()

    def _compare_steps(self) -> None:
        # The tasks that the dry run skips register values, too.
        registers = (task.register for task in self.context.loader.tasks.values())
        produced = self.checkpoint.produced.union(name for name in registers if isinstance(name, str))
        if self._has_compared:
            return
        self._has_compared = True
        for host, cursor in self.cursors.items():
            if self.is_held(host):
                continue
            for index, task in cursor.replayed.items():
                self._compare(host, cursor.steps[index], task, produced, is_open=(host, index) in self._evaluated)
        for host, place, task in self._reached_places:
            if place.loop is not None and place.loop.finished:
                self._compare(host, place, task, produced, is_open=True)
        self.routes = routes_of(self, self.checkpoint.routes)

    def _compare(self, host: str, step: Step, task: Task, produced: Collection[str], *, is_open: bool) -> None:
        """Compare a task with its `step`. If its loop `is_open`, the list has been compared by its values."""
        fingerprint = self._fingerprints.of(task, host, produced, with_loop=not is_open)
        old = {part: digest for part, digest in step.fingerprint.items() if not _is_of(part, produced)}
        if step.unchanged_since is not None:
            old = self._fingerprints.of(task, host, produced, step.unchanged_since, with_loop=not is_open) | old
        if is_open and step.outcome is not None:
            old = {part: digest for part, digest in old.items() if part in fingerprint}
        for part in self._fingerprints.unused_parts(old, fingerprint, task, host):
            del old[part]
        outcome, parts = step.outcome, differences(old, fingerprint)
        has_values = isinstance(outcome, TaskResult) and (outcome.register or outcome.register_vars or outcome.store)
        if has_values and self.cursors[host].stop and removed_items(old, fingerprint):
            parts.append(LOOP)  # the host's later tasks would still see the removed items
        if parts:
            names = [FILE + os.path.relpath(part[len(FILE) :]) if part.startswith(FILE) else part for part in parts]
            if outcome is None:
                done = "finished some of its loop items"
            else:
                done = "was skipped" if was_skipped(step) else "already ran"
            statement = f"'{step.label}' {done}, but has changed since ({some_of(names)})"
            if isinstance(outcome, TaskResult) and outcome.includes and self.cursors[host].ends_in(step.address):
                statement += "; the host would continue with the tasks that were included before"
            self.edits.add(host, statement)

    def contacted_hosts(self) -> list[str]:
        """Return the hosts that the resumed run may contact."""
        going_on = (host for host, cursor in self.cursors.items() if cursor.stop or cursor.is_live)
        delegates = delegates_of(self) | {host for host in self.checkpoint.routes if host not in self.checkpoint.steps}
        return sorted({host for host in going_on if not self.is_held(host)} | delegates)

    def has_found_places(self) -> bool:
        """Whether every host has come to where it stopped."""
        return not self._lost_places().lines()

    def conclude(self) -> None:
        """Complete the findings. Raises AuthorError if the run cannot go on."""
        self._compare_steps()
        self._check_start()
        self._check_selections()
        self._note_repeated_start()
        for host, place, task in self._reached_places:
            # Tasks of the same name differ only by position. Another definition here may be the user's fix, or another
            # task that has moved up. It is the fix only if their number is the same, and the old definition has gone.
            old, namesakes = place.fingerprint[DEFINITION], self._fingerprints.namesakes(task)
            before = place.namesakes or [old]  # the log of a killed run has only the task itself
            if self._fingerprints.definition(task) != old and (
                len(namesakes) != len(before) or namesakes.count(old) >= before.count(old)
            ):
                changed = f"the tasks named '{place.label}' have changed"
                self._ambiguous.add(host, f"{changed}, so pyplay cannot tell which one to resume at")
        if problems := [*self._lost_places().lines(), *self._ambiguous.lines()]:
            hint = f"use --from TASK with a task that these hosts reached, or {RUN_AGAIN}"
            raise AuthorError(Diagnostic("resume-place", f"cannot resume {line}", help=hint) for line in problems)
        matched = self._matched_hosts()
        for host, stop in self.checkpoint.stops.items():
            if self.is_held(host):
                self.outlook[host] = "would not be resumed"
                continue
            if host not in matched and self.checkpoint.steps[host]:
                self.risks.add(host, "is no longer targeted by the playbook, and would not be resumed")
                continue
            for uncertainty in stop.uncertainties:
                self.risks.add(host, f"{uncertainty}; the task would run again")
            self.outlook.setdefault(host, "has no remaining tasks")
            self._add_doubts(host, stop.places)
            if stop.has_recovered and not self.cursors[host].is_rewound:
                self.risks.add(
                    host,
                    f"{stop.description}; `rescue` or `always` ran afterwards, and may have reverted earlier tasks",
                )

    def _note_repeated_start(self) -> None:
        """Say how far `--from` goes back if a host has reached its task more than once, as in a looped include."""
        for host, cursor in self.cursors.items():
            if not cursor.is_rewound:
                continue
            places = cursor.stop.places if cursor.stop else ()
            count = sum(step.address == self.start for step in (*cursor.steps, *places))
            if count > 1:
                reached = f"reached '{self._start_name}' {count} times"
                self.notes.add(
                    host, f"{reached}; --from restarts at the first occurrence, and repeats every later task"
                )

    def _add_doubts(self, host: str, places: Iterable[Step]) -> None:
        """Name what was sent to `host` and not answered."""
        tasks = {place.key: task for at, place, task in self._reached_places if at == host}
        for place in (place for place in places if place.doubt):
            subject, task = f"'{place.label}'", tasks.get(place.key)
            if place.loop is not None:
                numbers = ", ".join(str(position + 1) for position in sorted(place.loop.in_doubt))
                subject += f" ({self._doubts.get((host, place.key), f'item number {numbers}')})"
            if host in self._done:
                result = ", but has no result to register" if task and task.register else ""
                self.notes.add(host, f"{subject} counts as finished{result}")
                continue
            if place.doubt == "cancelled" and task and short_name(task.resolved_action) not in _COMMANDS:
                self.notes.add(host, f"{subject} was cancelled; the task would run again")
            else:
                self.risks.add(host, f"{_DOUBTS[place.doubt].format(subject)}; the task would run again")

    def _check_selections(self) -> None:
        """Raise AuthorError if `--limit` or `--done` cannot do what the user means."""
        going_on = [
            host for host, cursor in self.cursors.items() if (cursor.stop or cursor.is_live) and not self.is_held(host)
        ]
        if self.choices.limit is not None and not going_on:
            hint = f"the unfinished hosts are {some_of([*self.checkpoint.stops])}"
            raise AuthorError.of(
                "resume-limit", f"--limit '{self.choices.limit}' matches no unfinished host", help=hint
            )
        tasks = {(host, place.key): task for host, place, task in self._reached_places}
        stops = self.checkpoint.stops
        doubts = {
            host: [place for place in stops[host].places if place.doubt]
            for host in going_on
            if host in stops and host in self._done
        }
        if self.choices.done is not None and not any(doubts.values()):
            message = f"--done '{self.choices.done}' matches no host that has a task with an unknown outcome"
            raise AuthorError.of("resume-done", message, help="to skip a failed task, add `when: false` to it")
        for host, places in doubts.items():
            if places and stops[host].has_lost_work:
                message = f"cannot use --done: the uncommitted changes on {host} were lost when the session ended"
                raise AuthorError.of("resume-done", message, help="resume without --done to send the changes again")
            for place in places:
                if (task := tasks.get((host, place.key))) is None:
                    message = f"--done cannot apply to {host}, which would not resume at '{place.label}'"
                    raise AuthorError.of(
                        "resume-done", message, help="omit --from, or restore the task and its loop item"
                    )
                _check_can_be_done(host, place, task, is_only_doubt=len(places) == 1)

    def _matched_hosts(self) -> set[str]:
        return {host for _, hosts in self.plays for host in hosts}

    def _lost_places(self) -> Findings:
        """Return the hosts that the dry run has not brought to where they stopped."""
        lost, matched = Findings(), self._matched_hosts()
        for host, cursor in self.cursors.items():
            if (
                cursor.stop is None
                or cursor.is_rewound
                or self.is_held(host)
                or (host not in matched and host not in self.context.inventory.hosts)
            ):
                continue
            missing: Iterable[Step] = cursor.places.values()
            if not cursor.places and len(cursor.dropped_places) == len(cursor.stop.places) and not cursor.is_past_steps:
                missing = cursor.steps[-1:]
            for step in missing:
                lost.add(host, f"the task to resume at no longer exists ({step.address})")
        return lost

    def _check_start(self) -> None:
        """Raise AuthorError unless `--from` names one task, which some host had reached."""
        if self._start_name is None:
            return
        tasks = self.context.loader.tasks.values()
        addresses = sorted({self._key(task)[0] for task in tasks if self._is_named(task)})
        if len(addresses) > 1:
            hint = "use one of these addresses:\n" + "\n".join(addresses)
            raise AuthorError.of("resume-from", f"--from '{self._start_name}' matches several tasks", help=hint)
        if not addresses:
            match: Any = nearest(self._start_name, sorted({str(task.name) for task in tasks if task.name}))
            hint = f"did you mean '{match}'?" if match else "specify the name, id or address of a task"
            raise AuthorError.of(
                "resume-from", f"--from '{self._start_name}' matches no task of the stopped run", help=hint
            )
        if not any(cursor.is_rewound for cursor in self.cursors.values()):
            hint = "--from can only restart at an earlier task; to skip a task, add `when: false` to it"
            raise AuthorError.of("resume-from", f"no host reached '{self._start_name}'", help=hint)


class PickedHosts:
    """Finds the steps of `checkpoint` whose condition picked another host because the resumed one was out of the play.

    `when: inventory_hostname == ansible_play_hosts[0]` is the usual form. With the first host back, it holds for that
    one, and the task would run a second time.
    """

    def __init__(self, checkpoint: Checkpoint, fingerprints: Fingerprints, cursors: Mapping[str, Cursor]) -> None:
        self._produced, self._fingerprints, self._cursors = checkpoint.produced, fingerprints, cursors
        ran = ({step.key for step in steps if not was_skipped(step)} for steps in checkpoint.steps.values())
        self._host_counts = Counter(key for keys in ran for key in keys)
        self._derived: dict[str, StepKey] = {}  # the variables that a task has computed from the remaining hosts
        self._conditions: dict[int, list[tuple[Any, set[str]]]] = {}  # by task id, with the variables that matter

    def also_picked(self, host: str, step: Step, task: Task, others: Iterable[str], renderer: Renderer) -> list[str]:
        """Return those of the unfinished `others` that the condition of `task` may pick in place of `host`."""
        traits = traits_of(task.resolved_action)
        if task.id not in self._conditions:
            self._conditions[task.id] = [
                (when, names) for when in task.when if (names := self._reads(task, host, when))
            ]
        if not traits.contacts_host and (names := names_set_by(step.outcome)) and self._reads(task, host):
            self._derived.update(dict.fromkeys(names, step.key))
        conditions = self._conditions[task.id]
        if (
            not conditions
            or was_skipped(step)
            or task.run_once is True
            or not (traits.contacts_host or traits.statement)
        ):
            return []
        sources = {self._derived[name] for _, names in conditions for name in names - _REMAINING_HOSTS}

        def holds(on: str) -> bool | None:
            if not all(self._cursors[on].knows(source) for source in sources):
                return None  # the dry run does not compute variables
            try:
                return renderer.conditions([when for when, _ in conditions], on, task)
            except AuthorError:
                return None

        still_holds = None if sources else holds(host)
        # It would pick `host` again. If that is unknown, a task that ran on several hosts has not picked just one.
        if still_holds or (still_holds is None and self._host_counts[step.key] > 1):
            return []
        return [other for other in others if not self._cursors[other].knows(step.key) and holds(other) is not False]

    def _reads(self, task: Task, host: str, condition: Any = None) -> set[str]:
        """Return the variables that make `task`, or its `condition`, depend on the remaining hosts."""
        names = self._fingerprints.variables_of(task, host, self._produced, condition)
        return names & {*_REMAINING_HOSTS, *self._derived}


def was_skipped(step: Step) -> bool:
    """Whether the task of `step` was skipped."""
    outcome = step.outcome
    return outcome.skipped if isinstance(outcome, TaskResult) else outcome is not None and outcome[1]
