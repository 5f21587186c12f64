"""`pyplay ledger`: inspect and correct the record of applied resources.

`ledger/model.py` explains the terms used here, such as entry, claim, stack, intent and workspace.
"""

import functools
import json
import os
import shutil
import sys
import tempfile
from collections.abc import Callable, Generator, Iterable, Mapping, Sequence
from contextlib import closing, contextmanager
from datetime import datetime
from itertools import chain
from pathlib import Path
from typing import IO, Any

import click
import yaml

from pyplay.base.wrapping import terminal_columns, wrap_for
from pyplay.cli import options as o
from pyplay.cli.commands.playbook import TAGS
from pyplay.cli.tools import shared_options
from pyplay.cli.tools.ledger_options import LOCK, OF_STACK, STACK, WORKSPACE
from pyplay.history.queries import Document, with_run_keys
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.kinds.run import holders_of_running, read_runs
from pyplay.ledger.locks import describe, is_dead
from pyplay.ledger.model import LedgerEntry
from pyplay.ledger.moves import move_of
from pyplay.ledger.shown import details_of, in_words, summary_of
from pyplay.ledger.store import dump
from pyplay.ledger.store.sql import Ledger
from pyplay.report.shown import one_line
from pyplay.run.history_recording.command import record_findings
from pyplay.run.opening import open_quietly
from pyplay.run.project import Project
from pyplay.run.request import REQUEST_FIELDS
from pyplay.run.status_notes import of_moves
from pyplay.state.recording.api import check_workspace, open_ledger
from pyplay.state.recording.edit import editing
lazy from pyplay.commands.plan_and_apply import import_existing
lazy from pyplay.state.recording.edit.importing import skipped_note
lazy from pyplay.state.recording.edit.purge import purge
lazy from pyplay.state.recording.edit.rekey import rekey

type Subcommand = Callable[..., int | None]

_YAML_WIDTH, _YAML_OVERRUN = 120, 20
_JSON = shared_options.TEXT_OR_JSON
_KEYS = (*OF_STACK, click.argument("keys", nargs=-1, required=True, metavar="KEY..."))


@click.group(cls=o.Group)
def command() -> None:
    """Inspect and edit the ledger, which Terraform calls state.

    The ledger records the resources that were applied. These commands change no host. A stack is the set of resources
    that one playbook manages. A KEY is SCOPE:KIND:IDENTITY, such as web1:path:/etc/motd; * matches any text.
    An absolute path alone selects that path on all hosts.
    """


@contextmanager
def opened(params: Mapping[str, Any]) -> Generator[tuple[Project, Ledger]]:
    """Open the project that a command's options select, and its ledger."""
    project, _ = open_quietly(o.request(params), o.caller(params))
    with closing(open_ledger(project)) as ledger:
        yield project, ledger


def _subcommand(name: str, *options: Sequence[Callable[..., Any]]) -> Callable[[Subcommand], object]:
    """Return a decorator that registers a function as the subcommand `name`.

    The decorated function is called with the project, the open ledger, and the options that are its own.
    """

    def decorate(function: Subcommand) -> object:
        @functools.wraps(function)
        def run(**params: Any) -> int | None:
            with opened(params) as (project, ledger):
                own = {name: params[name] for name in params if name not in REQUEST_FIELDS}
                if "keys" in own:
                    own["keys"] = [editing.as_stored(ledger, key) for key in own["keys"]]
                return function(project, ledger, **own)

        return command.command(name)(o.shared(*options, WORKSPACE, o.VAULT)(run))

    return decorate


def _print_line(line: str) -> None:
    sys.stdout.write(wrap_for(sys.stdout, one_line(line)) + "\n")


def _print_row(document: Mapping[str, Any], line: str, *, as_json: bool) -> None:
    if as_json:
        sys.stdout.write(json.dumps(shared_options.versioned(document)) + "\n")
    else:
        _print_line(line)


def _explain_if_unused(ledger: Ledger) -> None:
    """Say why a list is empty if nothing has ever been recorded, as after a regular run."""
    if not ledger.lineage():
        note = "The ledger is empty. By default, only `pyplay apply` records resources; a regular run does not.\n"
        sys.stderr.write(wrap_for(sys.stderr, note))


def _print_entries(verb: str, entries: Iterable[LedgerEntry]) -> None:
    for entry in entries:
        _print_line(f"{verb} {entry.shown}")


@_subcommand("list", _JSON, OF_STACK, [click.argument("keys", nargs=-1, metavar="[KEY]...")])
def list_entries(project: Project, ledger: Ledger, *, keys: Sequence[str], as_json: bool) -> None:
    """List resources and the stacks that manage them.

    A resource is `owned` if pyplay created it, `modified` if it already existed and pyplay changed it, and otherwise
    `pre-existing`. In JSON, the last two are `adopted` and `observed`.

    The files of an unpacked archive are listed only with a KEY, such as '*', or with --json.
    """
    check_workspace(ledger)
    _explain_if_unused(ledger)
    stack = project.request.stack
    planned = [
        summary_of(entry) | {"status": "pending" if entry.pending else "intended"}
        for entry in editing.matching_intents(ledger, keys, stack)
    ]
    entries = editing.matching_entries(ledger, keys, stack, with_members=as_json or bool(keys))
    for row in chain(map(summary_of, entries), planned):
        worded = in_words(row)
        flags = "".join(f" ({flag})" for flag in worded["flags"])
        text = f"{worded['status']:<12} {row['key']}{flags}  [{', '.join(row['stacks'])}]  {row.get('label', '')}"
        _print_row(row, text.rstrip(), as_json=as_json)


@_subcommand("show", _JSON, _KEYS)
def show(project: Project, ledger: Ledger, *, keys: Sequence[str], as_json: bool) -> None:
    """Show the attributes of resources, and the tasks that manage them."""
    entries = list(editing.matching_entries(ledger, keys, project.request.stack))
    editing.check_each_matches(entries, keys)
    # PyYAML breaks a line only after it has passed `width`, so a narrow terminal gets one value on each line.
    columns = terminal_columns(sys.stdout)
    flow_style, width = (False, columns - _YAML_OVERRUN) if columns and columns <= _YAML_WIDTH else (None, _YAML_WIDTH)
    for entry in entries:
        details = details_of(ledger, entry)
        line = json.dumps(shared_options.versioned(details) if as_json else in_words(details))
        as_yaml = functools.partial(yaml.safe_dump, sort_keys=False, default_flow_style=flow_style, width=width)
        sys.stdout.write(line + "\n" if as_json else as_yaml([json.loads(line)]))


def applied_runs(project: Project, ledger: Ledger) -> list[Document]:
    """Return the runs of the project's stack, or of all stacks, as `runs applied --json` has them."""
    check_workspace(ledger)
    _explain_if_unused(ledger)
    runs = [run for run in read_runs(ledger) if project.request.stack in (None, run.stack)]
    holders = holders_of_running(ledger, runs)
    return with_run_keys([
        {
            "id": run.name,
            "began": _iso_time(run.began),
            "ended": _iso_time(run.ended),
            "user": run.who,
            "kind": run.operation,
            "stack": run.stack,
            "changed": (run.changed or 0) if run.ended else None,
            "undone": run.undone,
            "stored_revision": run.revision[:12] or None,
            "rolled_back_to": run.rolls_back_to or None,
            "lock": holders[run.name].id if run.name in holders else None,
        }
        for run in runs
    ])  # fmt: skip


def _iso_time(stored: str) -> str | None:
    return datetime.fromisoformat(stored.replace(" UTC", "Z")).isoformat() if stored else None


def run_line(run: Document) -> str:
    """Return one of the `applied_runs` as text."""
    outcome = "unfinished" if run["changed"] is None else f"{run['changed']} changed"
    if run["lock"]:
        outcome = f"running, holds the lock {run['lock']}"
    if run["stored_revision"]:
        outcome += f"  revision {run['stored_revision']}"
    if run["rolled_back_to"]:
        outcome += f", rollback to {run['rolled_back_to']}"
    return one_line(f"{run['id']}  {run['kind']} {run['stack']}  {run['user']}  {outcome}")


@_subcommand("workspaces")
def workspaces(_project: Project, ledger: Ledger) -> None:
    """List the workspaces. The first apply in a workspace creates it."""
    for name in ledger.workspaces():
        _print_line(f"{'*' if name == ledger.workspace else ' '} {name}")


@_subcommand("mv", LOCK, [click.argument("old"), click.argument("new")])
def move(project: Project, ledger: Ledger, *, old: str, new: str) -> None:
    """Rename a host, stack, task address or resource in the ledger.

    OLD and NEW have the form host:NAME, stack:NAME, address:ADDRESS or key:KIND:IDENTITY.
    """
    editing.move(project, ledger, old, new)
    if findings := [*of_moves(project, [move_of(old, new)])]:
        reopened = open_quietly(project.request, project.caller, earlier=project)
        record_findings(*reopened, "move", findings, ("ledger", "mv", old, new))
    _print_line(f"Moved {old} to {new}")


@_subcommand("own", LOCK, _KEYS)
def own(project: Project, ledger: Ledger, *, keys: Sequence[str]) -> None:
    """Treat resources as created by pyplay, so that --prune and destroy remove them."""
    _print_entries("Owned", editing.own(project, ledger, keys))


@_subcommand("untaint", LOCK, _KEYS)
def untaint(project: Project, ledger: Ledger, *, keys: Sequence[str]) -> None:
    """Remove the `tainted` mark that a failed change left on resources."""
    _print_entries("Untainted", editing.untaint(project, ledger, keys))


@_subcommand("rebind", LOCK, [click.argument("hosts", nargs=-1, required=True)])
def rebind(project: Project, ledger: Ledger, *, hosts: Sequence[str]) -> None:
    """Accept a new address and host key for hosts that have moved.

    The next run records them, if the host still has the same machine id.
    """
    editing.rebind(project, ledger, hosts)
    _print_line(f"The next run will record the new address and host key of {', '.join(hosts)}")


@_subcommand("forget", LOCK, _KEYS)
def forget(project: Project, ledger: Ledger, *, keys: Sequence[str]) -> None:
    """Stop managing resources without removing them, like `terraform state rm`.

    'HOST:*' also removes the host's other records, such as its pending work. With --stack, only that stack forgets.
    """
    for name in editing.forget(project, ledger, keys):
        _print_line(f"Forgot {name}")


@_subcommand("adopt-key", LOCK)
def adopt_key(project: Project, ledger: Ledger) -> None:
    """Replace the workspace's lost encryption key with your key.

    Data that was encrypted with the old key stays unreadable.
    """
    editing.adopt_key(project, ledger)
    _print_line(
        f"The workspace {ledger.workspace} now uses your key; apply each playbook once to re-encrypt its records"
    )


_NEW_KEY_FILE = o.option(
    "--new-key-file", required=True, metavar="FILE", help="The file with the new key; created if it is missing."
)


@_subcommand("rekey", LOCK, [_NEW_KEY_FILE])
def rekey_workspace(project: Project, ledger: Ledger, *, new_key_file: str) -> None:
    """Encrypt the workspace and the history with a new key.

    Run this with the current key, which the workspace then no longer accepts. No data is lost. If the command is
    interrupted, run it again.
    """
    for line in rekey(project, ledger, Path(os.path.expanduser(new_key_file))):  # noqa: PTH111  # never raises
        _print_line(line)


_RUNS = click.argument("names", nargs=-1, metavar="[RUN]...")
_PURGE_OPTIONS = (
    o.option("--keep", type=click.IntRange(1), metavar="N", help="Do not purge the newest N runs of each stack."),
    o.option("--stack", metavar="NAME", help="Only the runs of this stack."),
    shared_options.auto_approve(),
    shared_options.check(),
)


@_subcommand("purge", _PURGE_OPTIONS, LOCK, [_RUNS])
def purge_history(
    project: Project, ledger: Ledger, *, names: Sequence[str], keep: int | None, auto_approve: bool
) -> int:
    """Permanently delete the revisions and undo data of runs.

    Without a RUN, this deletes all undo data, and all revisions but the newest of each stack. It also deletes what
    remains of replaced machines, and of stacks that were destroyed or forgotten.
    """
    if names and keep:
        raise click.UsageError("specify either the runs to purge or --keep")
    return purge(project, ledger, names, keep or 0, auto_approve=auto_approve, show=_print_line)


@_subcommand("pull")
def pull(_project: Project, ledger: Ledger) -> None:
    """Write the whole workspace to standard output, for a backup or for `push`. Secrets stay encrypted."""
    editing.check_exists(ledger)
    with tempfile.TemporaryFile("w+") as spool:  # so that a slow pipe does not block the ledger's writers
        dump.pull(ledger, spool)
        spool.seek(0)
        shutil.copyfileobj(spool, sys.stdout)


_FORCE = o.option("--force", is_flag=True, help="Overwrite a newer or unrelated workspace.")


@_subcommand("push", LOCK, [_FORCE, click.argument("file", type=click.File("rb"))])
def push(project: Project, ledger: Ledger, *, file: IO[bytes], force: bool) -> None:
    """Replace the workspace with a FILE from `pull`; use - for standard input."""
    with tempfile.TemporaryFile() as spool:
        shutil.copyfileobj(file, spool)
        spool.seek(0)
        editing.push(project, ledger, spool, force=force)
    _print_line(f"Pushed to the workspace {ledger.workspace} of {ledger.database.shown}")


@_subcommand("unlock", [click.argument("holder_id", required=False, metavar="[ID]")])
def unlock(_project: Project, ledger: Ledger, *, holder_id: str | None) -> None:
    """Release the locks of a process that has ended. Without an ID, list the lock holders."""
    if not (locks := ledger.locks()):  # a first apply takes its locks before it creates the workspace
        check_workspace(ledger)
    holders = sorted({holder.id for holder in locks.values()})
    if holder_id is None:
        for held_by in holders:
            own_locks = {name: holder for name, holder in locks.items() if holder.id == held_by}
            state = (
                " (that process has ended, so these locks are ignored)" if any(map(is_dead, own_locks.values())) else ""
            )
            _print_line(f"{held_by}  {describe(own_locks)}{state}")
    elif holder_id in holders:
        ledger.unlock(holder_id)
        _print_line(f"Unlocked {holder_id}")
    else:
        hint = "run `pyplay ledger unlock` to list the holders"
        raise LedgerError.of("no-lock", f"'{holder_id}' holds no lock", help=hint)


@command.command("import", cls=o.Command)
@o.option("--only", multiple=True, metavar="KEY", help="Import only these resources.")
@o.option(
    "--own", is_flag=True, help="Treat the resources as created by pyplay, so that --prune and destroy remove them."
)
@o.shared(STACK, WORKSPACE, LOCK, o.INVENTORY, TAGS, o.FORKS, o.PROJECT, o.CONNECTION, o.BECOME, o.VAULT, o.COMMON)
@click.argument("playbooks", nargs=-1, required=True, metavar="PLAYBOOK...")
def import_resources(**params: Any) -> int:
    """Add existing resources that the playbooks declare to the ledger."""
    plan, entries = import_existing(o.request(params), o.caller(params), patterns=params["only"], own=params["own"])
    _print_entries("Imported", entries)
    _print_line(f"{len(entries)} imported.{skipped_note(plan)}")
    return 0 if plan.is_complete else 1
