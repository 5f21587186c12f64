"""Name the hosts that joined the inventory after a plan was saved. Its apply omits them."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source import inputs
from pyplay.ledger.location import in_checkout
from pyplay.recording.controller.hosts import hosts_of
from pyplay.report.shown import join_names

if TYPE_CHECKING:
    from pyplay.language.inventory.model import Inventory
    from pyplay.plan.model.steps import Plan
    from pyplay.run.project import Project


def warn_of_new_hosts(project: Project, plan: Plan) -> None:
    """Warn of the hosts that the plays of `project` would select now, but that `plan` lacks."""
    if (inventory := _current_inventory(project)) is None:
        return
    if new_hosts := sorted(hosts_of(project, inventory).difference(hosts_of(project), plan.hosts)):
        message = f"apply skipped hosts that were added to the inventory after the plan: {join_names(new_hosts)}"
        hint = "to include those hosts, make a new plan"
        project.warn(Diagnostic("new-hosts", message, help=hint, severity=Severity.WARNING))


def _current_inventory(project: Project) -> Inventory | None:
    """Read the inventory as it is now, without warnings. The apply does not need it, so None stands for an error."""
    replay = inputs.install(inputs.InputView())
    try:
        # The apply may run in another checkout than the plan. A source with a comma is a list of hosts.
        sources = [
            each if "," in each else in_checkout(inputs.expanduser(each)) for each in project.options.inventory_sources
        ]
        return project.parse_inventory(sources, lambda _warning: None, fresh=False)
    except AuthorError:
        return None
    finally:
        inputs.install(replay)
