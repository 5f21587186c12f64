"""The entry point of this package. Other packages in the controller import only from here.

undo       `open_undo` yields an `UndoOperation`, which the caller has `confirm` and then `carry_out`
destroy    `open_destroy` yields a `DestroyOperation`, likewise
prune      `with_removals` adds the orphans to a plan, and `prune` removes them after the tasks of its apply;
               a rolling play calls `prune_batch` before its handlers
rollback   `shares_of` divides it by revision, and `Reverts` adds to each plan what is restored from the record
"""

# ruff: noqa: F401
# pyright: reportUnusedImport=false

lazy from pyplay.state.removal.common.readers import ChangedPaths
lazy from pyplay.state.removal.destroy_operation import DestroyOperation, open_destroy, refuse_stale
lazy from pyplay.state.removal.execute.derived_files import DerivedFiles
lazy from pyplay.state.removal.execute.removal_reporter import FAILED
lazy from pyplay.state.removal.execute.remover import Remover
lazy from pyplay.state.removal.orphans.trace import Trace
lazy from pyplay.state.removal.prune_plan import check_options, report_leftovers, restricting_option, with_removals
lazy from pyplay.state.removal.pruning import TaskOutcome, name_suspects, prune, prune_batch, remove_old_resources
lazy from pyplay.state.removal.rollback.reverts import Reverts, run_in_order
lazy from pyplay.state.removal.rollback.shares import Share, shares_of
lazy from pyplay.state.removal.rollback.slots import EARLY, LATE, Slot
lazy from pyplay.state.removal.shared_steps import DECLINED
lazy from pyplay.state.removal.undo.observed import RESTORE_FILES_OPTION
lazy from pyplay.state.removal.undo.run_selection import playbooks_of_run
lazy from pyplay.state.removal.undo_operation import UndoOperation, open_lockout_undo, open_undo
