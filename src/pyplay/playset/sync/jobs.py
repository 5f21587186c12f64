"""Run a rollout's jobs as child processes, so that each application has its own variables, log and recap.

A *member* is the state of one application in a rollout. `rollout/state.py` lists the kinds of job.
"""

import io
import shutil
import time
from collections.abc import Generator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.ledger.model import Key
from pyplay.ledger.projects import has_resources
from pyplay.ledger.store.sql import Ledger
from pyplay.playset.application import Application
from pyplay.playset.definition.model import Playset
from pyplay.playset.errors import summary
from pyplay.playset.programs import file_lock
from pyplay.playset.rollout.state import Health, Job, JobEnd, Member, Rollout
from pyplay.playset.sync.claims import SHARED, Reservations
from pyplay.playset.sync.commands import CommandError, Commands, Setup
from pyplay.playset.sync.handover import Departures, after_handover, hand_over, left_behind
from pyplay.playset.sync.outcomes import drift_outcome, orphans_of
from pyplay.report.output import Output
from pyplay.report.shown import join_names
from pyplay.state.plan.render.removals_text import totals_text, write_removals
lazy from pyplay.playset.sync.children import Children

_MIN_CHECK_TIMEOUT = 60


def application_directory(directory: Path, playset: str, name: str) -> Path:
    """Return the directory that holds an application's logs, lock and temporary files."""
    return directory / playset / "applications" / name


class ProcessJobs:
    """Carries out jobs with `pyplay plan`, `apply`, `playbook` and `destroy`."""

    def __init__(self, setup: Setup, children: Children, ledger: Ledger) -> None:
        self._setup, self._children, self._ledger, self.reservations = setup, children, ledger, Reservations(ledger)

    def run(self, playset: Playset, member: Member) -> JobEnd:
        """Do the member's job."""
        try:
            with self._commands(playset, member.live or member.target, str(member.job)) as commands:
                return self._run_job(member, commands)
        except (CommandError, AuthorError, OSError) as error:
            outcome = _outcome_of(error)
            return replace(outcome, health=Health.UNKNOWN) if member.job is Job.DRIFT else outcome
        finally:
            self.reservations.release(member.name)

    def preview(self, playset: Playset, rollout: Rollout, member: Member) -> dict[str, Any]:
        """Plan a member of `rollout` without applying it, and return `{"plan": …}` or `{"error": …}`.

        Its resources stay reserved, so that the preview of another application detects a conflict.
        """
        stacks = {new: old for old, new in rollout.renaming.items()}  # the ledger still has the old names
        stack, members = stacks.get(member.name, member.name), rollout.members.items()
        by_stack = (
            replace(rollout, members={stacks.get(name, name): each for name, each in members}) if stacks else rollout
        )
        try:
            with self._commands(playset, member.target, "plan") as commands:
                plan = commands.plan(stack=stack, prune=member.is_rolled_back and member.prunes)
            has_left = Departures(self._ledger, playset.name, by_stack).has_left
            self.reservations.take(stack, plan, playset.shared_resources, has_left)
        except (CommandError, AuthorError, OSError) as error:
            return {"error": _outcome_of(error).reason}
        return {"plan": plan}

    def preview_destroy(self, playset: Playset, application: Application, heirs: Mapping[Key, str]) -> dict[str, Any]:
        """Return `{"removals": lines}` with what destroying `application` would do to its hosts, or `{"error": …}`.

        `heirs` names the applications that will have taken over resources by then.
        """
        try:
            if not has_resources(self._ledger, application.name):
                return {"removals": ["Nothing to destroy."]}
            with self._commands(playset, application, "plan") as commands:
                removals = after_handover(self._ledger, commands.plan_destroy(), heirs)
        except (CommandError, AuthorError, OSError) as error:
            return {"error": _outcome_of(error).reason}
        text = io.StringIO()
        write_removals(Output(text.write, text.write), removals)
        return {"removals": [*text.getvalue().splitlines(), f"Destroy: {totals_text(removals) or 'nothing to do'}."]}

    def cancel(self) -> None:
        """End all running jobs now."""
        self._children.cancel()

    def _run_job(self, member: Member, commands: Commands) -> JobEnd:
        job, playset, application = member.job, commands.playset, commands.application
        if job is Job.SYNC:
            return self._sync(member, commands)
        if job is Job.DRIFT:
            return drift_outcome(commands.plan())
        if job is Job.CHECK and application.spec["health"] and application.hosts:
            timeout = max(_MIN_CHECK_TIMEOUT, playset.progress_deadline)
            outcome = commands.play(application.spec["health"], timeout, is_check=True)
            return JobEnd(hosts=dict.fromkeys(outcome.hosts, "ok"))
        if job is Job.DESTROY:
            if playset.on_delete and member.live and application.hosts:
                commands.play(playset.on_delete)
            if has_resources(self._ledger, application.name):
                return commands.destroy()
        return JobEnd()  # recovery only has to acquire the lock

    def _sync(self, member: Member, commands: Commands) -> JobEnd:
        """Plan and apply, and then take over the resources on the hosts that came from other applications."""
        playset, has_left = commands.playset, Departures(self._ledger, commands.playset.name).has_left
        plan = commands.plan(save=True, prune=member.is_rolled_back and member.prunes)
        scopes = self.reservations.take(member.name, plan, playset.shared_resources, has_left)
        outcome = commands.apply()
        taken = hand_over(self._ledger, member.name, scopes, has_left)
        orphans = orphans_of(plan) if member.is_rolled_back else ()
        notes = [
            _takeover_note(other, hosts, left_behind(self._ledger, other, scopes, hosts))
            for other, hosts in taken.items()
        ]
        return replace(outcome, reason=" ".join((outcome.reason, *notes)), taken=taken, orphans=orphans)

    @contextmanager
    def _commands(self, playset: Playset, application: Application, job: str) -> Generator[Commands]:
        """Lock the application, rotate the job's log, and yield the object that runs the application's commands."""
        directory = application_directory(self._setup.directory, playset.name, application.name)
        log, scratch = directory / f"{job}.log", directory / "scratch"
        with file_lock(directory / "lock", partial(self._children.pause, time.monotonic() + playset.timeout)) as lock:
            if log.exists():
                log.replace(log.with_suffix(".previous.log"))
            scratch.mkdir(exist_ok=True)
            try:
                yield Commands(self._setup, self._children, playset, application, scratch, log, lock)
            finally:
                shutil.rmtree(scratch, ignore_errors=True)


def _takeover_note(other: str, hosts: Sequence[str], left: Sequence[str]) -> str:
    rest = f", which still has {join_names(left)} there" if left else ""
    return f"Took over {', '.join(hosts)} from {other}{rest}."


def _outcome_of(error: Exception) -> JobEnd:
    if isinstance(error, CommandError):
        return error.outcome
    if isinstance(error, AuthorError):
        diagnostic = error.diagnostics[0]
        return JobEnd(
            Health.DEGRADED,
            "; ".join(filter(None, (diagnostic.message, diagnostic.help))),
            final=diagnostic.code == SHARED,
        )
    return JobEnd(Health.DEGRADED, summary(error))
