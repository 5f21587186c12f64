"""Open the ledger for a pyplay subcommand, and check that it is the right one.

All subcommands must agree on the database, the workspace in it, and the stack. So they derive these here, from the
settings and options. The checks catch what would mix up records without an error: a mistyped workspace, another
project's `site.yml` in a shared ledger, or another encryption key.

The ledger is opened as it looks after the renames under `moved`. `locks_of` makes the locks for an operation.
"""

import shlex
from contextlib import ExitStack
from itertools import islice

from pyplay.base.diagnostics.errors import OptionsError, PlaybookError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.project_roots import project_name
from pyplay.base.user_key import KEY_FILE_VARIABLE, KEY_VARIABLE
from pyplay.ledger.errors import LedgerError, rekeyed_error
from pyplay.ledger.kinds.key import KEY
from pyplay.ledger.location import default_stack, ledger_key, ledger_location, root_of
from pyplay.ledger.locks import Locks
from pyplay.ledger.moves import Move, check_order, moves_of
from pyplay.ledger.projects import check_project
from pyplay.ledger.store.sql import Ledger, connect
from pyplay.report.shown import printable
from pyplay.run.console import write_err
lazy from pyplay.ledger.store.moved import MovedLedger
lazy from pyplay.run.project import Project

_SAMPLE = 50  # how many encrypted values a key is tried on


def uses_ledger(project: Project) -> bool:
    """Whether the settings enable the ledger for plans and applies."""
    return project.settings.ledger != "never"


def open_ledger(project: Project) -> Ledger:
    """Open the project's workspace of the ledger. The caller must close it. Raises AuthorError.

    The ledger's file is not created until something is written.
    """
    if not uses_ledger(project):
        hint = "set `ledger = apply` under [pyplay], or PYPLAY_LEDGER=apply"
        raise OptionsError.of(
            "no-ledger", "this command needs the ledger, but the setting `ledger` is `never`", help=hint
        )
    settings = project.settings
    location = ledger_location(settings, project.request)
    key = ledger_key(settings, project.vault)
    ledger = connect(location, project.request.workspace or settings.workspace, key)
    with ExitStack() as on_error:
        on_error.callback(ledger.close)
        view = _with_moves(project, ledger)
        on_error.pop_all()
    return view


def _with_moves(project: Project, ledger: Ledger) -> Ledger:
    """Return `ledger` as it looks after the renames in the plays' `moved` keyword. Raises AuthorError."""
    moves = _moves(project) if project.request.playbooks else ()
    if not moves:
        return ledger
    for move in moves:
        if move.kind == "stack" and project.settings.ledger_url:  # in a shared ledger, it may be another project's
            hint = "remove it from `moved`; if the stack is yours, rename it with `pyplay ledger mv`"
            check_project(ledger, move.old, project_of(project), hint)
    return MovedLedger(ledger, moves)


def _moves(project: Project) -> list[Move]:
    """Return the moves under `moved` in the loaded plays. Raises PlaybookError."""
    moves: list[Move] = []
    for play in project.loader.plays.values():
        raw_moves = play.moved if play.moved is not None else play.vars.get("pyplay_moved", [])
        if raw_moves == []:
            continue
        origin = getattr(raw_moves, "origin", None) or play.origin
        for move in moves_of(raw_moves, origin):
            names_in_use = {"host": project.inventory.hosts, "stack": (stack_of(project),)}
            if move.old in names_in_use.get(move.kind, ()):
                message = f"the {move.kind} {move.old} is listed in `moved`, but its old name is still in use"
                raise PlaybookError.of("bad-move", message, origin, help="remove the move, or use another name")
            if move not in moves:
                moves.append(move)
        check_order(moves, origin)
    return moves


def is_new_workspace(ledger: Ledger) -> bool:
    """Whether the next write creates a workspace that the user has named, perhaps by mistake."""
    return ledger.workspace != "default" and not ledger.lineage()  # a workspace gets that id with its first write


def check_workspace(ledger: Ledger) -> None:
    """Raise LedgerError if the user has named a workspace that does not exist."""
    if is_new_workspace(ledger):
        hint = did_you_mean(ledger.workspace, ledger.workspaces()) or "`pyplay ledger workspaces` lists all workspaces"
        raise LedgerError.of("empty-ledger", f"the workspace {ledger.workspace} does not exist", help=hint)


def stack_of(project: Project) -> str:
    """Return the name of the stack.

    Unless `--stack` or a setting gives it, the name is made from the playbooks' paths.
    """
    return project.request.stack or default_stack(project.settings, project.request.playbooks)


def project_of(project: Project) -> str:
    """Return the name of the project.

    It is recorded even in a local ledger, because that ledger may be shared with other projects later.
    """
    name_in_revision = project.restored and project.restored[0]  # `restored` is set only in a rollback
    return name_in_revision or project_name(root_of(project.settings, project.request))


def check_stack(project: Project, ledger: Ledger, stack: str, owner: str) -> None:
    """Raise LedgerError if `stack` belongs to another project than `owner` in a shared ledger.

    There is no check if the user chose the stack's name, with `--stack` or the setting.
    """
    if project.settings.ledger_url and not (project.request.stack or project.settings.stack):
        hint = (
            "if they are different projects, choose another name with --stack or use another --workspace; "
            f"if they are the same project, apply once with --stack {shlex.quote(stack)}"
        )
        check_project(ledger, stack, owner, hint)


def locks_of(project: Project, ledger: Ledger, operation: str) -> Locks:
    """Return the lock manager for `operation`. It waits for a busy lock for up to `--lock-timeout` seconds.

    `Holder.stack` parses the stack out of an `operation` such as "apply site.yml". A new command that names a stack
    must be added to its list.
    """

    def show_waiting(text: str) -> None:
        write_err(project.secrets.mask(printable(text)) + "\n")

    return Locks(ledger, operation, timeout=project.request.lock_timeout or 0, on_wait=show_waiting)


def check_key(ledger: Ledger) -> None:
    """Raise LedgerError if there is a `key_problem`."""
    if problem := key_problem(ledger):
        raise LedgerError([problem])


def key_problem(ledger: Ledger) -> Diagnostic | None:
    """Return an error if the workspace has entries, and its key is not the one that `ledger` was opened with.

    Everybody who writes to one workspace must use the same key: what one key has encrypted, another cannot revert.
    """
    if replacement := ledger.codec.key.replacement:
        return rekeyed_error(ledger.workspace, replacement).diagnostics[0]
    return None if _has_right_key(ledger) else _other_key(ledger)


def check_recorded_key(ledger: Ledger) -> None:
    """Like `check_key`, also for a workspace without entries, which may still have a history."""
    check_key(ledger)
    if KEY.read(ledger, "") not in (None, _key_digest(ledger)):
        raise LedgerError([_other_key(ledger)])


def has_recorded_key(ledger: Ledger) -> bool:
    """Whether the workspace has recorded the key that `ledger` was opened with, and has not replaced it."""
    return not ledger.codec.key.replacement and KEY.read(ledger, "") == _key_digest(ledger)


def _other_key(ledger: Ledger) -> Diagnostic:
    message = f"the ledger's workspace {ledger.workspace} was written with another key"
    hint = (
        f"provide that key in {KEY_VARIABLE} or {KEY_FILE_VARIABLE}; "
        "if the key is lost, run `pyplay ledger adopt-key` (existing backups can then no longer be restored)"
    )
    return Diagnostic("ledger-key", message, help=hint)


def _has_right_key(ledger: Ledger) -> bool:
    if not (scopes := ledger.scopes()):  # any key will do for an empty workspace
        return True
    if (recorded := KEY.read(ledger, "")) is not None:
        return recorded == _key_digest(ledger)
    # Before schema 3, the key was not recorded. One that decrypts any of the data kept for undoing has been in use.
    digests = (entry.kept for scope in scopes for entry in ledger.entries(scope).values() if entry.kept)
    blobs = [blob for digest in islice(digests, _SAMPLE) if (blob := ledger.blob(digest))]
    return not blobs or any(map(ledger.codec.can_decrypt, blobs))


def record_key(ledger: Ledger) -> None:
    """Make the key that `ledger` was opened with the key of its workspace. Raises LedgerError."""
    if replacement := ledger.codec.key.replacement:
        raise rekeyed_error(ledger.workspace, replacement)
    KEY.edit(ledger, "", lambda _: _key_digest(ledger))


def _key_digest(ledger: Ledger) -> str:
    """Return the keyed digest of a fixed text, which identifies the key without revealing it."""
    return ledger.codec.digest("the ledger's key", secret=True)
