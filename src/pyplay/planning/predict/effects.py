"""Note what a planned task will change, so that the tasks after it are predicted with that in mind.

A plan changes nothing, so the probe of a `copy` does not find the directory that the task before it creates. The
machine's *forecast* holds such effects (see `model.forecast`). If a task's changes are known, they are added as they
are. Otherwise the worst case is added: for a command, that anything on the machine may have changed.
"""

from __future__ import annotations

import os
from typing import TYPE_CHECKING

from pyplay.ledger.resources.model import Change
from pyplay.planning.model.forecast import OPAQUE, PROVISIONS, UNSEEN, Effect
from pyplay.planning.model.steps import CONTROLLER, Step, Verdict
from pyplay.planning.record import traits
from pyplay.playbook.action_table import traits_of
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from pyplay.planning.predict.forecast_log import ForecastLog
    from pyplay.playbook.model import Task
    from pyplay.source.shapes import ModuleOptions


@dataclass(frozen=True, slots=True)
class Effects:
    """Records the effects that `task` has on `machine`.

    `journal` shares the effects with the other workers. `basedir` is the directory of the task's playbook.
    """

    journal: ForecastLog
    task: Task
    machine: str
    basedir: str

    def mark(self, machine: str, *marks: str) -> None:
        """Add flags to the forecast of `machine`. `marks` are constants from `model.forecast`, such as OPAQUE."""
        self.journal.add(machine, Effect(task=self.task.label, marks=marks))

    def add_planned(self, step: Step, args: ModuleOptions) -> None:
        """Add the predicted effects of `step`. If they are not known, add its worst-case effect."""
        managed = [resource for resource in step.resources if resource.change is not Change.READ]
        # A step is not *settled* if an earlier task may affect it. It may then change even what looks right now.
        changing = tuple(resource for resource in managed if resource.changes or not step.settled)
        refreshed = self.add_refreshed(step)
        if changing:
            # An *opaque* change, such as installing a package, may alter anything else on the machine.
            marks = (OPAQUE,) if any(resource.opaque for resource in changing) else ()
            self.journal.add(self.machine, Effect(task=step.name, resources=changing, marks=marks))
            if any(resource.endpoint for resource in changing):  # an object in a cloud may be a new host
                self.mark(CONTROLLER, PROVISIONS)
        elif (step.verdict is Verdict.ACTION and not refreshed) or not step.settled:
            self.add_possible(args)

    def add_refreshed(self, step: Step) -> bool:
        """Add the paths that the reads of `step` write, such as apt's package lists. Return whether there are any."""
        paths = tuple(path for each in step.resources if each.change is Change.READ for path in each.writes)
        if paths:
            marks = (UNSEEN,) if traits.never_changed(self.task) and not step.is_work else ()
            self.journal.add(self.machine, Effect(task=step.name, paths=paths, marks=marks))
        return bool(paths)

    def add_possible(self, args: ModuleOptions) -> None:
        """Add the worst-case effect that the task may have when it runs with the arguments `args`."""
        action = traits_of(self.task.resolved_action)
        # It writes on the controller, not on its host.
        if action.name == "fetch":
            dest = args.get("dest")
            tree = os.path.normpath(os.path.join(self.basedir, dest)) if isinstance(dest, str) else ""  # noqa: PTH118  # plain text
            self.journal.add(CONTROLLER, Effect(task=self.task.label, paths=(tree + "/",)))
            return
        self.journal.add(self.machine, traits.possible_effect(self.task, args))
        # It may be a cloud module. A host that cannot be reached now may then exist by the time of its play.
        if self.machine == CONTROLLER and action.is_third_party:
            self.mark(CONTROLLER, PROVISIONS)
