"""What the controller's other packages use of this one. For the workers' side, see `worker.api`.

open       `open_ledger` and `check_key` open the ledger; `stack_of`, `check_stack` and `locks_of` say which part of it
before     `review_machines` and `resolve_intents` check the hosts; `FirstScans` and `read_unchecked` read them
during     a `Recording` writes what the tasks of one run report
after      `Refresh` reads the resources again; `AppliedActions`, `AppliedReversals` and `StepSignatures` note the rest
pending    `pending_store` and `LedgerWork` hold the work that a run has left
prune      `ReadRecords`, `LastDeclared`, `missing_sources` and `Git` say why a resource was declared
undo       `rollouts_of` gives a run's batches, and `record_undone` marks the run
rollback   `newest_release` and `runs_after` choose a `Subject`, whose `NetChanges` have the `Goal` of each resource

Each command needs only a few of these, so all imports are lazy.
"""

# ruff: noqa: F401
# pyright: reportUnusedImport=false

lazy from pyplay.state.recording.controller.applied_actions import AppliedActions, is_action
lazy from pyplay.state.recording.controller.done_commands import deciding_paths, replacing_command_paths
lazy from pyplay.state.recording.controller.effects import NewEffects, following_tasks, task_texts
lazy from pyplay.state.recording.controller.first_reading import read_unchecked
lazy from pyplay.state.recording.controller.first_scans import FirstScans
lazy from pyplay.state.recording.controller.hosts import hosts_of, resolve_intents, review_machines
lazy from pyplay.state.recording.controller.last_declared import ClaimId, LastDeclared, is_given_up, outdated_removals
lazy from pyplay.state.recording.controller.ledger_recorder import MachineTracker
lazy from pyplay.state.recording.controller.net_changes import Goal, NetChanges
lazy from pyplay.state.recording.controller.opening import (
    check_key,
    check_stack,
    check_workspace,
    is_new_workspace,
    key_problem,
    locks_of,
    open_ledger,
    project_of,
    stack_of,
    uses_ledger,
)
lazy from pyplay.state.recording.controller.pending_work import (
    LedgerWork,
    discard_ended_units,
    ended_units,
    in_ledger,
    loaded_tasks,
    loads_among,
    pending_store,
    tasks_to_load,
)
lazy from pyplay.state.recording.controller.plan_drift import warn_of_drift
lazy from pyplay.state.recording.controller.read_records import (
    ReadRecord,
    ReadRecords,
    portable,
    project_reads,
    task_digest,
)
lazy from pyplay.state.recording.controller.rebuilt_hosts import findings_of_rebuilt, forget_rebuilt
lazy from pyplay.state.recording.controller.recorded_runs import Recording, join_stack
lazy from pyplay.state.recording.controller.recovery import recover
lazy from pyplay.state.recording.controller.refresh import Refresh
lazy from pyplay.state.recording.controller.releases import (
    Subject,
    digest_of,
    newest_release,
    rollback_command,
    runs_after,
)
lazy from pyplay.state.recording.controller.reversals import AppliedReversals, PlannedReversals
lazy from pyplay.state.recording.controller.revisions import expire_revisions, rolled_back, runs_by_stack
lazy from pyplay.state.recording.controller.rollout_recorder import (
    latest_rollouts,
    manages_resources,
    rollouts_of,
    unfinished_of,
)
lazy from pyplay.state.recording.controller.run_scans import RunScans
lazy from pyplay.state.recording.controller.sources import lost_sources, missing_sources, sources_digest, sources_of
lazy from pyplay.state.recording.controller.step_signatures import StepSignatures
lazy from pyplay.state.recording.controller.undone_runs import (
    record_restored,
    record_undone,
    restored_task,
    restored_tasks,
    undone_hosts,
)
lazy from pyplay.state.recording.controller.used_secrets import noting_secrets
lazy from pyplay.state.recording.git import Git, git_of
