"""The commands `pyplay destroy` and `plan --destroy`, and the apply of such a plan."""

from contextlib import closing

from pyplay.commands.drift import check_drift_again, read_after_removals
from pyplay.commands.lockouts import guarding_logins
from pyplay.commands.reverting import add_departed_hosts, end_command, open_command
from pyplay.run.console import Console
from pyplay.run.project import Project
from pyplay.run.request import Caller, RunRequest
from pyplay.state.plan.model.basis import stale_reasons
from pyplay.state.plan.model.steps import Basis, Plan
from pyplay.state.recording.api import open_ledger, project_of, stack_of
from pyplay.state.removal.api import DestroyOperation, open_destroy, refuse_stale


def destroy(request: RunRequest, caller: Caller, *, auto_approve: bool) -> int:
    """Revert every resource that a stack manages, and return the exit code. Raises AuthorError."""
    with open_command(request, caller, "destroy", auto_approve=auto_approve) as (project, console, ledger, history):
        stack, owner = stack_of(project), project_of(project)
        with open_destroy(project, console, ledger, stack, owner, locks=not request.check) as operation:
            code = operation.confirm(ask=not auto_approve)
            if code is None:
                code = _carry_out(operation, auto_approve=auto_approve)
            return end_command(history, operation.report_remainder(code))


def plan_destroy(project: Project, console: Console) -> Plan:
    """Return the plan of what `destroy` would do. No host is changed, and no lock is taken. Raises AuthorError."""
    with closing(open_ledger(project)) as ledger:
        add_departed_hosts(project, ledger)
        project.check_limit()
        stack, owner = stack_of(project), project_of(project)
        with open_destroy(project, console, ledger, stack, owner, locks=False) as operation:
            orphans = operation.planned()
        basis = Basis(
            lineage=ledger.lineage(),
            workspace=ledger.workspace,
            stack=stack,
            versions={},
            machines={},
            serial=ledger.serial(),
            project=owner,
        )
    return Plan(hosts={}, ledger=basis, orphans=orphans, destroys=True)


def apply_destroy(project: Project, console: Console, plan: Plan, basis: Basis, *, auto_approve: bool) -> int:
    """Carry out the removals of `plan`, and return the exit code.

    Raises StaleError, and changes nothing, unless a new plan would have the same removals.
    """
    with closing(open_ledger(project)) as ledger:
        add_departed_hosts(project, ledger)
        refuse_stale(stale_reasons(plan, ledger, trusts_unchanged=False))
        with open_destroy(project, console, ledger, basis.stack, basis.project, locks=True) as operation:
            operation.check_plan(plan)
            return _carry_out(operation, auto_approve=auto_approve) or operation.report_remainder(0)


def _carry_out(operation: DestroyOperation, *, auto_approve: bool) -> int:
    """Carry out `operation`, update the readings and the drift of its hosts, and return the exit code."""
    if not operation.removals:
        return 0
    remover, stack = operation.remover, operation.stack
    with guarding_logins(remover.project, remover.console, "destroy", auto_approve=auto_approve) as guard:
        code = operation.carry_out(guard)
        read_after_removals(remover, stack)
    if operation.reverted_hosts:
        check_drift_again(remover.project, remover.console, remover.ledger, stack, operation.reverted_hosts)
    return code
