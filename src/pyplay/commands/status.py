"""Tell the status what the history cannot: the applies of others to a shared ledger, and whether one still runs."""

from collections.abc import Iterator, Sequence
from contextlib import closing, suppress
from datetime import datetime
from functools import partial

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.history.findings import FAILURE, RUN, SUCCESS
from pyplay.ledger.kinds.run import RunRecord, holders_of_running, read_runs
from pyplay.ledger.store.sql import Ledger
from pyplay.run.stack_names import playbooks_of_stack
from pyplay.run.timeouts import without_hanging
from pyplay.state.recording.api import open_ledger, runs_by_stack, sources_digest, sources_of
lazy from pyplay.history.row_states import Document
lazy from pyplay.run.project import Project

_ASPECTS = {"ok": SUCCESS, **dict.fromkeys(("failed", "unreachable", "incomplete", "unfinished"), FAILURE)}


def shared_applies(project: Project) -> list[Document]:
    """Return findings for the applies in a shared ledger, unless a shared history has them. See `history.rows.Rows`."""
    settings = project.settings
    if not (settings.ledger_url and project.has_ledger()) or settings.history_url:
        return []
    try:
        return without_hanging(project, settings.ledger_url, partial(_read_findings, project))
    except AuthorError as error:
        message = f"the applies of other users may be missing, because the ledger cannot be read: {error}"
        project.warn(Diagnostic("status", message, severity=Severity.WARNING))
        return []


def _read_findings(project: Project) -> list[Document]:
    findings: list[Document] = []
    with closing(open_ledger(project)) as ledger:
        for (stack, host, aspect), (run, result) in _newest_results(ledger, sources_digest(sources_of(project))):
            began = datetime.fromisoformat(run.began.replace(" UTC", "Z")).timestamp()
            about_run = {"id": run.name, "began": began, "ended": began, "revision": run.commit, "user": run.who}
            finding = {**about_run, "host": host, "aspect": aspect, "result": result, "number": None, "job": ""}
            playbooks = playbooks_of_stack(project, stack, [run.project] if run.project else ())
            findings += ({**finding, "playbook": playbook} for playbook in playbooks)
    return findings


def _newest_results(ledger: Ledger, sources: str) -> Iterator[tuple[tuple[str, str, str], tuple[RunRecord, str]]]:
    """Yield by stack, host and aspect the newest run and its result. Other inventory `sources` have other hosts."""
    destroys = {run.stack: run for run in read_runs(ledger) if run.operation == "destroy" and not run.undone}
    for stack, runs in runs_by_stack(ledger).items():
        newest: dict[tuple[str, str, str], tuple[RunRecord, str]] = {}
        for run in runs:
            for host in {*run.seen, *run.incomplete} if run.operation == "apply" and run.sources == sources else ():
                result = _result_of(run, host)
                newest[stack, host, RUN] = newest[stack, host, _ASPECTS.get(result, RUN)] = run, result
        if destroy := destroys.get(stack):  # its record names no hosts, but they have lost their resources
            entries = (entry for scope in ledger.scopes(stack) for entry in ledger.entries(scope).values())
            deployed = {claim.host for entry in entries for claim in entry.claims if claim.stack == stack}
            for (_, host, aspect), (run, _) in newest.items():
                if aspect == RUN and run.name < destroy.name and host not in deployed:
                    newest[stack, host, RUN] = destroy, "reverted"
        yield from newest.items()


def _result_of(run: RunRecord, host: str) -> str:
    """Return the result of an apply on `host`."""
    if run.undone or host in run.undone_hosts:
        return "reverted"
    if host in run.incomplete:
        return run.failures.get(host, "incomplete") if run.ended else "unfinished"
    has_outcome = run.succeeded or run.incomplete
    return "ok" if has_outcome and not run.selection else "partial"


def add_locks(project: Project, rows: Sequence[Document]) -> None:
    """Add the key `lock` to the last run of each unfinished row, if the ledger has that run as an apply."""
    with suppress(AuthorError):  # the status must work without the ledger
        locks = without_hanging(project, project.settings.ledger_url, partial(_locks_by_run, project))
        for row in rows:
            if "unfinished" in row["states"] and row["last_run"] and row["last_run"]["id"] in locks:
                row["last_run"] = {**row["last_run"], "lock": locks[row["last_run"]["id"]]}


def _locks_by_run(project: Project) -> dict[str, str | None]:
    """Return the id of the lock that each unfinished apply holds, or None if it holds none."""
    with closing(open_ledger(project)) as ledger:
        applies = [run for run in read_runs(ledger) if run.operation == "apply" and run.process and not run.ended]
        holders = holders_of_running(ledger, applies)
    return {run.name: holders[run.name].id if run.name in holders else None for run in applies}
