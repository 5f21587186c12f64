"""What other packages use of this one. Each command needs only a few of these, so all imports are lazy.

record     a `TaskRecorder` has an `ItemRecorder` for each loop item, whose `Claimant` makes the claims
ledger     a `LedgerView` is a worker's access to the ledger
results    `Attachments` travel to the controller with a result; `steps_of`, `notes_of` and `reads_of` unpack them
protect    `Protections`, `check_tasks` and `check_removals` enforce `prevent_destroy`
rollback   `Holding` keeps the old revision's tasks from changing what they must not
"""

# ruff: noqa: F401
# pyright: reportUnusedImport=false

lazy from pyplay.state.recording.worker.attachments import (
    NO_READS,
    NO_VARIABLE_READS,
    Attachments,
    LedgerNotes,
    Signature,
    TaskReads,
    VariableReads,
    notes_of,
    reads_of,
    steps_of,
)
lazy from pyplay.state.recording.worker.claim_metadata import naming_fields
lazy from pyplay.state.recording.worker.claiming import ABSENT_STATES, Claimant, machine_behind, may_destroy, may_manage
lazy from pyplay.state.recording.worker.holding import HELD, NAMED, Holding, Revert, Roles, at_and_above, file_of
lazy from pyplay.state.recording.worker.item_recorder import (
    KNOWN_FINDING,
    ItemRecorder,
    contacts_host,
    replay_key_name,
    uses_result,
)
lazy from pyplay.state.recording.worker.known_claims import KnownClaims
lazy from pyplay.state.recording.worker.ledger_view import LedgerView
lazy from pyplay.state.recording.worker.loop_items import UNKNOWN_ITEM
lazy from pyplay.state.recording.worker.protected_calls import check_unprotected
lazy from pyplay.state.recording.worker.protection import (
    RULE,
    Protections,
    check_removals,
    check_tasks,
    destruction_of,
    refuse,
)
lazy from pyplay.state.recording.worker.round_reads import RoundReads
lazy from pyplay.state.recording.worker.rule_records import RuleRecords
lazy from pyplay.state.recording.worker.seen_machines import SeenMachines
lazy from pyplay.state.recording.worker.task_reads import ReadLoggingMode
lazy from pyplay.state.recording.worker.task_recorder import RecordedTask, TaskRecorder
lazy from pyplay.state.recording.worker.trigger_history import TriggerHistory
lazy from pyplay.state.recording.worker.watched_task import WatchedTask
