"""The steps that `pyplay destroy` and `pyplay undo` share.

Both work from the ledger, in the same steps: lock the hosts, choose the removals, try them in check mode, show them,
get approval, and carry them out. The locks are held throughout, so no apply comes between the preview and the removal.
"""

from collections import defaultdict
from collections.abc import Callable, Generator, Iterable, Sequence
from contextlib import contextmanager
from functools import partial

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.inventory.patterns import select_names
from pyplay.ledger.kinds.intent import all_intents
from pyplay.ledger.lock_names import scope_lock
from pyplay.ledger.locks import busy_warning, running_elsewhere
from pyplay.ledger.model import CONTROLLER, Claim, LedgerEntry
from pyplay.ledger.store.sql import Ledger
from pyplay.report.diffs import diff_text
from pyplay.report.masking import mask_value
from pyplay.report.secret_files import HOW_TO_REVEAL
from pyplay.report.shown import join_names
from pyplay.run.project import Project
from pyplay.scheduler.rollout import Rollout
from pyplay.state.plan.model.removals import Orphans, Removal, by_scope
from pyplay.state.plan.render.approval import is_approved
from pyplay.state.plan.render.host_names import host_groups
from pyplay.state.plan.render.plan_text import pluralize
from pyplay.state.plan.render.removals_document import orphans_document
from pyplay.state.plan.render.removals_text import cause_lines, totals_text, write_removals
from pyplay.state.recording.api import locks_of, recover
from pyplay.state.removal.common.batches import playbook_rollouts
from pyplay.state.removal.common.dispositions import describe
from pyplay.state.removal.execute.removal_handlers import with_playbooks
from pyplay.state.removal.execute.removal_recorder import NOTHING
from pyplay.state.removal.execute.removal_reporter import FAILED
from pyplay.state.removal.undo.remaining_changes import not_undone
from pyplay.state.removal.undo.run_actions import has_reported_change
lazy from pyplay.state.removal.execute.remover import Remover

DECLINED = 1
"""The exit code if the user does not approve."""


def current_rollouts(project: Project, find_playbooks: Callable[[], Sequence[str]]) -> list[Rollout] | None:
    """Return the rollouts that the playbooks have now, or None if those cannot be read."""
    try:
        current = with_playbooks(project, find_playbooks())
        return playbook_rollouts(current, [play for _, plays in current.load_plays() for play in plays])
    except AuthorError:
        return None


def report_unknown_outcomes(remover: Remover, stack: str, run: str = "") -> int:
    """Name the resources whose outcome in an apply of `stack`, or only in `run`, is unknown. Return the exit code."""
    entries = [
        entry for entry in with_unknown_outcome(remover.project, remover.ledger, stack) if run in ("", entry.run)
    ]
    if not entries:
        return 0
    names = join_names([f"{describe(entry)} on {entry.key.scope}" for entry in entries])
    remover.reporter.print_line(f"Not reverted, because the outcome of an apply is unknown: {names}.")
    remover.reporter.print_line("Rerun this command when that apply has finished and the host is reachable.")
    for hint in remover.hosts.forget_hint({entry.key.scope for entry in entries}):
        remover.reporter.print_line(hint)
    return FAILED


@contextmanager
def lock_scopes(
    remover: Remover,
    scopes: Iterable[str],
    claims_in: Callable[[str], Iterable[Claim]],
    stack: str,
    operation: str,
    *,
    takes: bool,
) -> Generator[list[str]]:
    """Yield the scopes that this command affects. With `takes`, they are locked.

    A scope is affected if `claims_in(scope)` has a claim of `stack` for one of the selected hosts. Without `takes`, a
    scope that another command has locked only gives a warning.
    """

    def is_covered(scope: str) -> bool:
        return any(claim.stack == stack and remover.hosts.covers(claim) for claim in claims_in(scope))

    covered = sorted(filter(is_covered, scopes))
    with locks_of(remover.project, remover.ledger, f"{operation} {stack}") as locks:
        if takes:
            locks.take([scope_lock(scope) for scope in covered])
        elif holders := running_elsewhere(remover.ledger, covered):
            hint = "that command is still running, so this preview may be outdated"
            remover.project.warn(busy_warning(holders, hint))
        yield covered


def confirm(
    remover: Remover, orphans: Orphans, operation: str, *, ask: bool, other_work: str = "", refusal: str = ""
) -> int | None:
    """Show `orphans`. Return None if their removals are to be carried out, and otherwise the exit code.

    `other_work` names what there is to do besides removals. With a `refusal`, nothing may be done.
    """
    project, console, removals = remover.project, remover.console, orphans.removals
    hide = partial(mask_value, mask=project.secrets.mask)
    diffs = partial(diff_text, safe=str)
    document = orphans_document(orphans, hide, diffs, project.clear_text, shows_private=project.shows_private_text)
    document.update(host_groups(by_scope(removals), project.inventory, hide))
    document["is_undo"] = operation == "undo"
    write_removals(console.output, document, has_causes=True)
    if project.secret_files.has_hidden:
        console.output.line(HOW_TO_REVEAL)
    for line in cause_lines(console.output, document, operation):
        console.output.line(line)
    has_only_unknown_hosts = remover.hosts.unknown and not removals
    if other_work:
        fallback = f"only {other_work} to run"
    elif removals:  # those that the preview does not list
        fallback = "only the ledger to update"
    elif has_only_unknown_hosts:
        fallback = "not possible, because the hosts are not in the inventory"
    else:
        fallback = "nothing to do"
    totals = totals_text(document) or fallback
    if refusal:
        console.output.line(refusal)
        return FAILED
    console.output.line(f"{operation.capitalize()}: {totals}.")
    left = not_undone(removals) if operation == "undo" else ()
    if left:
        console.output.line(
            f"The undo is incomplete: {pluralize(len(left), 'change')} will not be undone (exit code {FAILED})."
        )
    is_incomplete = left or _has_undecryptable(removals)
    if project.request.check or not (removals or other_work):
        return FAILED if is_incomplete or orphans.has_failures or has_only_unknown_hosts else 0
    return DECLINED if ask and not is_approved(console) else None


def conclude(remover: Remover, removals: Sequence[Removal], operation: str, *, ran_handlers: bool = False) -> int:
    """Print the totals of `removals`, which have been carried out, and return the exit code."""
    left = not_undone(removals) if operation == "undo" else ()
    unreported_actions = [removal for removal in removals if removal.is_action and not has_reported_change(removal)]
    for heading, named in ("Not undone", left), ("Possibly not undone", unreported_actions):
        hosts: defaultdict[str, list[str]] = defaultdict(list)
        for scope, group in by_scope(named).items():
            distinct_names = list(dict.fromkeys(map(_name_of, group)))
            hosts[join_names(distinct_names, 20)].append(scope)
        for names, scopes in hosts.items():
            remover.reporter.print_line(f"{heading} on {join_names(scopes)}: {names}.")
    missed = len(remover.recorder.missed(removals))
    if missed or remover.recorder.totals != NOTHING or not ran_handlers:  # the handlers have their own lines
        failures = f" Failed or not attempted: {missed}." if missed else ""
        remover.reporter.print_line(f"Done: {remover.recorder.totals}.{failures}")
    is_incomplete = left or _has_undecryptable(removals)
    return remover.reporter.code or (FAILED if is_incomplete else 0)


def _has_undecryptable(removals: Sequence[Removal]) -> bool:
    """Whether a resource is kept because its record is encrypted with another key."""
    return any(removal.sealed for removal in removals)


def _name_of(removal: Removal) -> str:
    place = removal.claim.place and f" ({removal.claim.place})"
    return f"the task '{removal.claim.shown_name}'{place}" if removal.is_action else describe(removal.entry)


def settle_applies(project: Project, ledger: Ledger, stack: str, *, waits: bool) -> None:
    """Record what interrupted applies of `stack` have changed. Hosts outside `--limit` do not hold this up.

    An apply records a change as an *intent* before it makes it. While it runs, or while its host cannot be asked, the
    resource has no entry. A command that looked only at entries would report that nothing is left.

    So both commands first wait for running applies, and ask the hosts what interrupted ones have done. They name
    whatever is still unknown, and fail.

    With `waits`, first wait up to `--lock-timeout` for the applies that still run. Raises LockedError.
    """
    hosts = _limited_hosts(project)
    running = {name for name, holder in ledger.locks().items() if holder.operation == f"apply {stack}"}
    if hosts is not None:
        running &= set(map(scope_lock, hosts))
    if waits and running:
        with locks_of(project, ledger, f"wait for {stack}") as locks:
            locks.take(running)  # only to wait for them; they are released at once
    if hosts is None:
        recover(project, ledger, ledger.scopes(stack), stack)
    else:
        recover(project, ledger, hosts)


def with_unknown_outcome(project: Project, ledger: Ledger, stack: str) -> list[LedgerEntry]:
    """Return the resources on the selected hosts that an apply of `stack` may or may not have changed."""
    hosts = _limited_hosts(project)
    entries = (intent.entry for intent in all_intents(ledger))
    # The entry of an intent has one claim, which names the playbook (`stack`) and host of the task.
    of_stack = (entry for entry in entries if entry.claims[0].stack == stack)
    return [entry for entry in of_stack if hosts is None or entry.claims[0].host in hosts]


def _limited_hosts(project: Project) -> set[str] | None:
    """Return the hosts that `--limit` selects, or None without that option."""
    limit = project.options.limit
    return set(select_names(project.inventory, ["all", CONTROLLER], limit=limit)) if limit else None
