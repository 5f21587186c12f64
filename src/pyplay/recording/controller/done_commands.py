"""Record the commands that `creates` or `removes` made unnecessary when an apply ended, so that drift checks them."""

from __future__ import annotations

import posixpath
from typing import TYPE_CHECKING

from pyplay.base.source.prefixes import short_name
from pyplay.calls.secrecy import holds_secret
from pyplay.inspection.command_paths import CommandPath
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.codec import dumps
from pyplay.ledger.documents import COMMANDS
from pyplay.plan.model.steps import Verdict
from pyplay.recording.controller.host_documents import HostDocuments, documents_of_stacks

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Iterator

    from pyplay.language.templating.secrets import SecretTexts
    from pyplay.ledger.store.sql import Ledger
    from pyplay.plan.model.steps import Step


def command_paths_of(stack: str, host: str, step: Step, secrets: SecretTexts) -> Iterator[CommandPath]:
    """Yield the paths that decide whether `step` runs, if it is a command."""
    if not traits_of(step.action).runs_command or step.verdict is Verdict.FAILURE:
        return
    arguments = step.arguments or {}
    for option in ("creates", "removes"):
        if not (path := str(arguments.get(option) or "")):
            continue
        if short_name(step.action) != "script" and not path.startswith(("~", "$")):
            path = posixpath.join(str(arguments.get("chdir") or ""), path)
        is_secret = step.private or holds_secret(path, secrets)
        task = secrets.mask(step.name)
        yield CommandPath(stack, host, step.scope or host, dumps(step.route), task, option, "" if is_secret else path)


def recorded_command_paths(ledger: Ledger, stack: str | None) -> list[CommandPath]:
    """Return the recorded paths of `stack`, or of all stacks."""
    documents = documents_of_stacks(ledger, COMMANDS, stack)
    return [CommandPath(owner, host, *fields) for owner, host, rows in documents for fields in rows]


def record_command_paths(
    ledger: Ledger, stack: str, hosts: Collection[str], done: Iterable[CommandPath], *, keeps_others: bool = False
) -> None:
    """Record `done` as the paths of `hosts`, or with `keeps_others`, add them. Raises LedgerError."""
    rows: dict[str, list[list[str]]] = {host: [] for host in hosts}
    for command_path in done:
        rows.get(command_path.host, []).append(_row_of(command_path))

    def new_rows(host: str, old: list[list[str]] | None) -> list[list[str]]:
        tasks = {task for _, _, task, _, _ in rows[host]}
        kept = [row for row in old or () if keeps_others and CommandPath(stack, host, *row).task not in tasks]
        return [*kept, *rows[host]]

    HostDocuments(ledger, COMMANDS, stack).write(hosts, new_rows)


def forget_command_path(ledger: Ledger, command_path: CommandPath) -> None:
    """Stop checking `command_path`. Raises LedgerError."""

    def other_rows(_host: str, old: list[list[str]] | None) -> list[list[str]]:
        return [row for row in old or () if row != _row_of(command_path)]

    HostDocuments(ledger, COMMANDS, command_path.stack).write([command_path.host], other_rows)


def _row_of(command_path: CommandPath) -> list[str]:
    return list(command_path[2:])  # the document's name has the stack and the host
