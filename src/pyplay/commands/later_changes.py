"""Before a run is resumed, find out whether anybody has changed its hosts since it stopped.

Going on would then mix the old run's values into the newer state. The history knows of the user's own runs, and of
the team's if it is shared. The ledger knows of all that it has recorded. A source that cannot be read is named.
"""

import os
from collections.abc import Iterator, Mapping
from contextlib import closing

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.state import state_directory
from pyplay.history.queries import known_runs, later_changes
from pyplay.history.sharing import synchronize
from pyplay.ledger.kinds.run import read_runs
from pyplay.ledger.model import ACTION
from pyplay.resume.dry_run import Findings
from pyplay.state.recording.api import open_ledger
lazy from pyplay.run.project import Project

_UNKNOWN = "so pyplay cannot check whether later runs changed the same hosts"


def risks_of_later_runs(project: Project, stopped_in: Mapping[str, str]) -> list[str]:
    """Return what the user must confirm. `stopped_in` has the id of the run in which each host has stopped."""
    unknown: dict[str, None] = {}
    changes: dict[str, str] = {}
    if not synchronize(state_directory(os.environ), project.settings, project.warn):
        unknown[f"the shared history cannot be read, {_UNKNOWN}"] = None
    try:
        if stopped_in and project.has_ledger():
            changes.update(_in_ledger(project, stopped_in))
    except AuthorError as error:
        unknown[f"the ledger cannot be read ({error}), {_UNKNOWN}"] = None
    for run_id in set(stopped_in.values()):
        later = later_changes(run_id, {host for host, run in stopped_in.items() if run == run_id})
        if later is None:
            unknown[f"this run is not in the history, {_UNKNOWN}"] = None
        else:
            changes |= {host: f"was changed by the later run {run}" for host, run in later.items()}
    findings = Findings()
    for host, change in sorted(changes.items()):
        findings.add(host, change)
    return [*unknown, *findings.lines()]


def _in_ledger(project: Project, stopped_in: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield hosts with what the runs have done to them of which only the ledger knows, oldest first."""
    first = min(stopped_in.values())
    known = known_runs(first)
    with closing(open_ledger(project)) as ledger:
        for run in read_runs(ledger):
            if run.name <= first or run.name in known:
                continue
            entries = [record.entry for record in ledger.changes(run.name) if record.entry.key.kind != ACTION]
            changed = {name for entry in entries for name in (entry.key.scope, *(c.host for c in entry.claims))}
            # The ledger cannot tell what a command has changed, so any task that ran counts.
            visited = {host for host, tasks in run.seen.items() if tasks}
            for host in (changed | visited) & stopped_in.keys():
                if run.name > stopped_in[host]:
                    verb = "was" if host in changed else "may have been"
                    yield host, f"{verb} changed by the later run {run.name} of {run.who!r}"
