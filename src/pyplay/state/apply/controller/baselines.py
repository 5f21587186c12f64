"""Before the first task of an apply, evaluate the lookups whose results the apply itself may change.

Each result is a *baseline*. If the lookup later returns something else, the apply has caused that. See
`plan.snapshot.observations`.
"""

from functools import partial
from typing import Any

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source import inputs
from pyplay.language.playbook.addresses import Address
from pyplay.language.templating.lookup_call import run_lookup
from pyplay.state.plan.snapshot.observations import OBSERVED_LOOKUP, ObservedLookup, baseline_of
from pyplay.state.plan.snapshot.replay import Replay
lazy from pyplay.run.project import Project


def take_baselines(project: Project) -> dict[str, str]:
    """Return the baseline of each observed lookup of the plan that is being applied, by its key."""
    replay = inputs.view()
    records = replay.answers(OBSERVED_LOOKUP) if isinstance(replay, Replay) else ()
    if not records:
        return {}
    loader = project.loader
    plays = list(loader.plays.values())
    variables = project.new_variables(plays)
    tasks = {task.address: task for task in loader.tasks.values()}

    def result_of(lookup: ObservedLookup) -> list[Any]:
        task = tasks.get(Address(lookup.address).loaded_in(tasks))
        templar = variables.templar(lookup.host or None, loader.plays[task.play_id] if task else plays[0], task)
        return run_lookup(templar, lookup.name, lookup.terms, lookup.options)

    lookups = [ObservedLookup(*record) for record in records]
    baselines = {lookup.key: baseline_of(partial(result_of, lookup)) for lookup in lookups}
    for name in sorted({lookup.name for lookup in lookups if not baselines[lookup.key]}):
        message = f"the lookup '{name}' fails here; unless a task makes it work, the apply uses the plan's result"
        hint = "if the playbook changes what the lookup reads, give this job the access that the plan had"
        project.warn(Diagnostic("saved-result", message, help=hint, severity=Severity.WARNING))
    return baselines
