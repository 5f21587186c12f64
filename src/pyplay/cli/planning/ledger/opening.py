"""Derive a command's ledger, stack and locks from its settings and options.

A *workspace* is an independent namespace in the ledger. A *stack* groups the resources that one playbook manages.
"""

from __future__ import annotations

import os
import shlex
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pyplay.cli.running.session import Session
from pyplay.diagnostics.errors import OptionsError, PlaybookError
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.key import LedgerKey
from pyplay.ledger.locks import Locks
from pyplay.ledger.projects import check_project, project_name, project_root
from pyplay.ledger.store.connect import connect
from pyplay.report.names import ReporterChoice
from pyplay.report.shown import printable
from pyplay.source.ownership import other_owner
from pyplay.source.sealing import Key, ensure_key
from pyplay.startup.late_modules import late_modules

with late_modules("pyplay.ledger.moves", "pyplay.ledger.store.moved"):  # few playbooks have `moved`
    from pyplay.ledger import moves as move_rules
    from pyplay.ledger.store import moved

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.ledger.base import Ledger
    from pyplay.ledger.moves import Move
    from pyplay.ledger.store.sql import SqlLedger

DEFAULT_PATH = ".pyplay/ledger.db"


def quiet_session(params: Mapping[str, Any]) -> Session:
    """Return a session that prints only warnings, for a command that runs no playbook."""
    return Session(params, choose_reporters=lambda _: ReporterChoice("null"))


def uses_ledger(session: Session) -> bool:
    """Whether the settings enable the ledger for plans and applies."""
    return session.settings.ledger != "never"


def open_ledger(session: Session) -> SqlLedger:
    """Open the session's workspace of the ledger. The caller must close it. Raises AuthorError.

    The ledger's file is not created until something is written.
    """
    if not uses_ledger(session):
        hint = "set `ledger = apply` under [pyplay], or PYPLAY_LEDGER=apply"
        raise OptionsError.of("no-ledger", "this needs the ledger, but the setting `ledger` is `never`", help=hint)
    ledger = connect(_ledger_location(session), session.args.workspace or session.settings.workspace, _key(session))
    with ExitStack() as on_error:
        on_error.callback(ledger.close)
        moves = _moves(session) if session.args.playbooks else ()
        for move in moves:
            if move.kind == "stack" and session.settings.ledger_url:
                hint = "remove it from `moved`; if the stack is yours, rename it with `pyplay ledger mv`"
                check_project(ledger, move.old, project_of(session), hint)
        view = moved.MovedLedger(ledger, moves) if moves else ledger
        on_error.pop_all()
    return view


def _moves(session: Session) -> list[Move]:
    """Return the `moved` entries of the loaded plays. Raises PlaybookError."""
    moves: list[Move] = []
    for play in session.loader.plays.values():
        raw_moves = play.moved if play.moved is not None else play.vars.get("pyplay_moved", [])
        if raw_moves == []:
            continue
        origin = getattr(raw_moves, "origin", None) or play.origin
        for move in move_rules.moves_of(raw_moves, origin):
            in_use = {"host": session.inventory.hosts, "stack": (stack_of(session),)}.get(move.kind, ())
            if move.old in in_use:
                message = f"the {move.kind} {move.old} has moved, but its name is still in use"
                raise PlaybookError.of("bad-move", message, origin, help="remove the move, or use another name")
            moves += [] if move in moves else [move]
        move_rules.check_order(moves, origin)
    return moves


def project_directory() -> Path:
    """Search upward from the current directory for a ledger that the user owns, and return the directory that has it.

    If no such ledger exists, return the current directory.
    """
    cwd = Path.cwd()
    candidates = (directory for directory in (cwd, *cwd.parents) if os.path.isfile(directory / DEFAULT_PATH))  # noqa: PTH113  # never raises
    return next((directory for directory in candidates if not _foreign_owner(directory)), cwd)


def stack_of(session: Session) -> str:
    """Return the name of the stack.

    Unless `--stack` or a setting gives it, the name is made from the playbooks' paths.
    """
    if explicit_name := session.args.stack or session.settings.stack:
        return explicit_name
    root = _root_of(session)
    return "+".join(os.path.relpath(path, root) for path in session.args.playbooks or ())


def _root_of(session: Session) -> Path:
    return project_root(Path.cwd()) if session.settings.ledger_url else project_directory()


def project_of(session: Session) -> str:
    """Return the name of the session's project.

    It is recorded even in a local ledger, because that ledger may be shared with other projects later.
    """
    return project_name(_root_of(session))


def check_stack(session: Session, ledger: Ledger, stack: str, project: str) -> None:
    """Raise LedgerError if `stack` belongs to another project in a shared ledger.

    There is no check if the user chose the stack's name, with `--stack` or the setting.
    """
    if session.settings.ledger_url and not (session.args.stack or session.settings.stack):
        hint = (
            "if they are different projects, choose another name with --stack or use another --workspace; "
            f"if they are the same project, apply once with --stack {shlex.quote(stack)}"
        )
        check_project(ledger, stack, project, hint)


def locks_of(session: Session, ledger: Ledger, operation: str) -> Locks:
    """Return the lock manager for `operation`. It waits for a busy lock for up to `--lock-timeout` seconds."""
    timeout = session.args.lock_timeout or 0
    return Locks(ledger, operation, timeout=timeout, on_wait=lambda text: session.screen.remark(printable(text)))


def _ledger_location(session: Session) -> str:
    settings = session.settings
    if settings.ledger_url and "://" in settings.ledger_url:
        return settings.ledger_url
    if settings.ledger_url:
        in_file = settings.config_file and "PYPLAY_LEDGER_URL" not in settings.origins.get("ledger_url", "")
        base = Path(settings.config_file or "").parent if in_file else Path.cwd()
        return str(base / os.path.expanduser(settings.ledger_url))  # noqa: PTH111  # never raises
    project = project_directory()
    # Another user's ledger is not trusted, because a ledger holds module calls that will run on hosts.
    if owner := _foreign_owner(project):
        message = f"the ledger {project / DEFAULT_PATH} belongs to another user, {owner}"
        raise LedgerError.of("ledger", message, help="if you trust it, set `ledger_url` to its path")
    return str(project / DEFAULT_PATH)


def _foreign_owner(project: Path) -> str | None:
    path = project / DEFAULT_PATH
    return other_owner(str(path.parent), os.environ) or other_owner(str(path), os.environ)


def _key(session: Session) -> LedgerKey:
    label = session.settings.ledger_vault_id
    if not label:
        return LedgerKey(partial(ensure_key, dict(os.environ)))
    return LedgerKey(partial(_derive_key, session.vault.pick(label).password, label))


def _derive_key(password: bytes, label: str) -> Key:
    import hashlib  # noqa: PLC0415  # few ledgers take their key from a vault password

    return Key(hashlib.scrypt(password, salt=f"pyplay ledger {label}".encode(), n=1 << 14, r=8, p=1))
