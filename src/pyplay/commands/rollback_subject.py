"""Find what `pyplay rollback` takes back, and refuse where the default would be a guess."""

import os
from collections.abc import Callable, Sequence
from contextlib import closing, suppress
from pathlib import Path

from pyplay.base.config.settings import Settings, load_settings
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, OptionsError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.git import Repositories
from pyplay.base.source.paths import directories_with_ledger
from pyplay.base.source.project_roots import project_name
from pyplay.base.state import state_directory
from pyplay.history.queries import regular_changes
from pyplay.history.sharing import synchronize
from pyplay.language.playbook.addresses import stable_address
from pyplay.ledger.kinds.run import RunRecord, amend
from pyplay.ledger.location import is_other_project, ledger_key, ledger_location, root_of
from pyplay.ledger.store.sql import Ledger, connect
from pyplay.report.shown import join_names
from pyplay.state.recording.api import Subject, newest_release, rollback_command, runs_after, runs_by_stack
lazy from pyplay.run.request import RunRequest

_LIST_HINT = "`pyplay runs applied` lists the runs and their revisions"


def find_subject(
    ledger: Ledger, settings: Settings, own: RunRequest, name: str | None, warn: Callable[[Diagnostic], None]
) -> tuple[Subject, set[tuple[str, str]]]:
    """Return the runs after the one that `name` selects, or by default the newest release. Raises AuthorError.

    Also return the hosts and addresses of the tasks whose work a regular run or an undo has changed since that run.
    """
    synchronize(state_directory(os.environ), settings, warn)
    if name:
        run, runs = _named(ledger, settings, own, name)
        subject = runs_after(ledger, runs, run)
        _refuse_if_purged(subject)
        tasks = {(each.host, each.address) for each in regular_changes(run.name, subject.hosts)}
        tasks.update(
            (claim.host, claim.address) for claim in subject.changes_of(run).undone if run.undone_hosts or run.undone
        )
        own_tasks = ((host, address) for host, address in tasks if address.startswith(run.stack))
        return subject, {(host, stable_address(address)) for host, address in own_tasks}
    runs = _last_applied(ledger, settings, own)
    if not runs:
        hint = "check --workspace and the setting `ledger_url`, or name a run or --stack"
        raise OptionsError.of("unknown-run", "the ledger has no apply of this project", help=hint)
    if (subject := newest_release(ledger, runs)) is None:
        raise no_revision(runs[-1])
    _refuse_if_purged(subject)
    _refuse_if_nothing_changed(ledger, subject, own)
    _refuse_after_regular_run(subject)
    return subject, set()


def no_revision(last: RunRecord) -> OptionsError:
    """Return the error for a stack that has no good apply before its `last` run."""
    message = f"the ledger has no earlier revision of {last.stack} that succeeded on the hosts of its last run"
    hint = f"name a run from `pyplay runs applied`, or revert the last one with `pyplay undo {last.name}`"
    return OptionsError.of("no-revision", message, help=hint)


def _named(ledger: Ledger, settings: Settings, own: RunRequest, name: str) -> tuple[RunRecord, Sequence[RunRecord]]:
    """Return the run `name`, or else the last good apply of that commit, with all runs of its stack."""
    stacks = runs_by_stack(ledger)
    runs = [run for stack in stacks if own.stack in (None, stack) for run in stacks[stack]]
    found = [run for run in runs if run.has_name(name)]
    if not found:
        repositories = Repositories(root_of(settings, own))
        commit = repositories.object_named(repositories.top, f"{name}^{{commit}}") or name
        of_commit = [run for run in runs if run.commit.startswith(commit) and run.succeeded and not run.rolls_back_to]
        last = _last_applied(ledger, settings, own)
        found = ([run for run in of_commit if run in last] or sorted(of_commit, key=lambda run: run.name))[-1:]
    if len(found) != 1:
        message = f"the ledger has {'several applies' if found else 'no apply'} '{name}'"
        raise OptionsError.of("unknown-run", message, help=_LIST_HINT)
    return found[0], stacks[found[0].stack]


def _last_applied(ledger: Ledger, settings: Settings, own: RunRequest) -> Sequence[RunRecord]:
    """Return the runs of `--stack`, or of the stack that the project has applied last."""
    stacks = [runs for stack, runs in runs_by_stack(ledger).items() if own.stack in (None, stack)]
    # Outside any project, a shared ledger with only one project leaves no doubt.
    is_anywhere = project_name(root_of(settings, own)).startswith("/") and settings.ledger_url
    if not (own.stack or (is_anywhere and len({runs[-1].project for runs in stacks}) == 1)):
        last = ((runs, runs[-1]) for runs in stacks)
        stacks = [runs for runs, run in last if not is_other_project(settings, own, run.project or "", run.directory)]
    return max(stacks, key=lambda runs: runs[-1].name) if stacks else ()


def _refuse_if_purged(subject: Subject) -> None:
    if purged := [run.name for run in subject.taken_runs if run.purged and run.trimmed]:
        message = f"cannot roll back {join_names(purged)}: `pyplay ledger purge` has deleted the undo data"
        raise OptionsError.of("no-revision", message, help="check the earlier version out, and apply it with --prune")


def _refuse_if_nothing_changed(ledger: Ledger, subject: Subject, own: RunRequest) -> None:
    """After an apply that has failed without any change, `apply || rollback` must leave the live release alone."""
    last, runs = subject.runs[-1], [run for run in subject.taken_runs if not run.rolls_back_to]
    if all(run.succeeded for run in runs):
        has_missed_hosts = last.incomplete and last is not subject.release and not last.rolls_back_to
        if not (last.is_followed_by_rejection or has_missed_hosts):
            return
    elif any(not run.ended or run.open_actions or run.trimmed or ledger.changes(run.name) for run in runs):
        return
    live = next((run for run in reversed(subject.runs) if run.succeeded), last)
    command = rollback_command(ledger, live.stack, live.name, own.workspace)
    hint = f"to take back the release that is live, name the run to return to: {command or _LIST_HINT}"
    raise OptionsError.of(
        "no-release", "the last apply failed without changing anything, so nothing is rolled back", help=hint
    )


def _refuse_after_regular_run(subject: Subject) -> None:
    first = subject.taken_runs[0].name
    hosts_by_run = {
        run.name: set(run.seen) for run in subject.runs if run.name > first and run.operation == "run" and run.changed
    }
    for change in regular_changes(first, subject.hosts):
        hosts_by_run.setdefault(change.run, set()).add(change.host)
    for name in sorted(hosts_by_run, reverse=True):
        if hosts := sorted(hosts_by_run[name] & subject.hosts):
            message = f"the regular run {name} has changed {join_names(hosts)} since the apply {first}"
            hint = f"name the run to return to, which also takes back regular runs of the same playbook; {_LIST_HINT}"
            raise OptionsError.of("later-run", message, help=hint)


def note_rejected_apply(request: RunRequest) -> None:
    """Record that the apply of `request` has ended with an error. The user is to see that error, and no other."""
    with suppress(AuthorError, OSError):
        settings = load_settings(os.environ, str(Path.cwd()))
        has_ledger = settings.ledger_url or any(map(directories_with_ledger, (".", *request.playbooks[:1])))
        if settings.ledger == "never" or not has_ledger:
            return
        location = ledger_location(settings, request)
        key = ledger_key(settings.changed(ledger_vault_id=None), None)  # the record of a run is not encrypted
        with closing(connect(location, request.workspace or settings.workspace, key)) as ledger:
            if runs := _last_applied(ledger, settings, replace(request, stack=None)):
                amend(ledger, runs[-1].name, is_followed_by_rejection=True)
