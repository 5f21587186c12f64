"""`pyplay ledger rekey`: replace the key of a workspace and of the history.

The new key is on disk before anything is encrypted with it. The workspace changes in one transaction, and each later
step can be repeated. So after an interruption, the same command finishes the job.
"""

import os
import shlex
from collections.abc import Iterator
from pathlib import Path

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.source.git import ignored_files, top_of
from pyplay.base.state import state_directory
from pyplay.base.user_key import KEY_FILE_VARIABLE, KEY_VARIABLE, Key, ensure_key_file, find_key
from pyplay.history.rekeying import HistoryRekeying
from pyplay.history.sharing import Sharing
from pyplay.ledger.key import LedgerKey
from pyplay.ledger.model import WORKSPACE
from pyplay.ledger.store import rekeying
from pyplay.ledger.store.sql import Ledger, in_workspace
from pyplay.report.shown import join_names
from pyplay.state.recording.controller.opening import check_recorded_key, has_recorded_key, locks_of, record_key
from pyplay.state.recording.edit.editing import check_exists
lazy from pyplay.run.project import Project


def rekey(project: Project, ledger: Ledger, key_file: Path) -> Iterator[str]:
    """Switch to the key in `key_file`, and yield a line after each step. Raises AuthorError."""
    check_exists(ledger)
    with locks_of(project, ledger, "ledger rekey") as locks:
        locks.take([WORKSPACE])
        if not (ledger.codec.key.replacement and os.path.lexists(key_file)):
            check_recorded_key(ledger)
        key = ensure_key_file(key_file)
        unreadable = _rekey_workspace(ledger, key, key_file)
    yield f"The workspace {ledger.workspace} of {ledger.database.shown} now uses the key in {key_file}."
    if unreadable:
        yield f"Left unchanged: {unreadable} of its saved contents and arguments, which the old key cannot decrypt."
    ledger.database.erase_deleted()
    yield from _rekey_history(project, key)
    yield from _next_steps(project, ledger, key_file)


def _rekey_workspace(ledger: Ledger, key: Key, key_file: Path) -> int:
    """Rekey `ledger`, unless an earlier command has. Return the number of blobs that were found unreadable."""
    old_key = ledger.codec.key
    new_key = in_workspace(ledger.database, ledger.workspace, LedgerKey(lambda: key)).codec.key
    if old_key.replacement and new_key.has_inherited:
        return 0
    check_recorded_key(ledger)
    if new_key.cipher_key.fingerprint == old_key.cipher_key.fingerprint:
        hint = "name a file that does not exist yet; to finish an interrupted rekey, run it again with the old key"
        raise OptionsError.of("ledger-key", f"the workspace already uses the key in {key_file}", help=hint)
    if new_key.replacement:
        message = f"the key in {key_file} is a former key of the workspace, and was replaced {new_key.replacement}"
        raise OptionsError.of("ledger-key", message, help="name a file that does not exist yet")
    record_key(ledger)
    return rekeying.rekey(ledger, new_key)


def _rekey_history(project: Project, key: Key) -> Iterator[str]:
    if (old_key := find_key(os.environ)) is None:  # the ledger's key has come from a vault password
        return
    history, state = HistoryRekeying(old_key, key), state_directory(os.environ)
    if history.rekey_local(state):
        yield "The history on this machine now uses the new key."
    if project.settings.history_url:
        history.rekey_shared(Sharing(state, project.settings))
        yield "The shared history now uses the new key."


def _next_steps(project: Project, ledger: Ledger, key_file: Path) -> Iterator[str]:
    other_names = (name for name in ledger.workspaces() if name != ledger.workspace)
    others = (in_workspace(ledger.database, name, ledger.codec.key) for name in other_names)
    if names := [other.workspace for other in others if has_recorded_key(other)]:
        yield f"These workspaces still use the old key: {join_names(names, len(names))}. Repeat this with --workspace."
    yield (
        "Saved plans, checkpoints for `pyplay resume`, backups, other ledgers and the histories on other machines "
        "still need the old key. Keep it until you have replaced them."
    )
    if project.settings.ledger_vault_id:
        yield "Remove the setting `ledger_vault_id`, because the ledger's key no longer comes from a vault password."
    path = key_file.absolute()
    if top_of(path.parent) and not ignored_files([str(path)], "."):
        yield f"Move {key_file} out of the git repository, so that nobody commits it."
    variable = f"{KEY_FILE_VARIABLE}={shlex.quote(str(path))}"
    yield f"Back up the new key, and use it everywhere: put it in {KEY_VARIABLE}, or unset that and set {variable}."
