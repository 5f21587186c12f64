"""Write the command lines that a prune or destroy suggests, with the same ledger and hosts as the user's own."""

import shlex
from collections.abc import Iterable, Iterator, Sequence

from pyplay.base.dataclass import replace
from pyplay.ledger.model import LedgerEntry
from pyplay.report.shown import join_names
from pyplay.state.plan.model.removals import Orphans
from pyplay.state.removal.common.dispositions import describe
from pyplay.state.removal.common.existing import EVERY_TASK
lazy from pyplay.run.request import RunRequest

PRE_POST_OPTION = "--run-pre-post-tasks"
_LEDGER_OPTIONS = ("vault_id", "vault_password_file", "ask_vault_pass", "workspace")
_BECOME_OPTIONS = ("become", "become_user", "become_method")
_HOST_OPTIONS = (
    "inventory", "module_path", "connection", "user", "private_key", "connection_password_file", "become_password_file",
    "ask_pass", "ask_become_pass", "extra_vars",
)  # fmt: skip


def with_commands(orphans: Orphans, request: RunRequest, stack: str) -> Orphans:
    """Return `orphans` with the commands that remove and forget a resource of `stack`, still without its key."""
    forget = shlex.join(("pyplay", "ledger", "forget", "--stack", stack, *_options(request, _LEDGER_OPTIONS)))
    destroy = removal_command(replace(request, with_data=False), ())
    return replace(orphans, destroy_command=destroy, forget_command=forget)


def removal_command(request: RunRequest, entries: Iterable[LedgerEntry]) -> str:
    """Return the command that removes the resources of `entries`. It uses the same ledger and hosts as `request`."""
    return destroy_command(request, (entry.shown.pattern for entry in entries))


def destroy_command(request: RunRequest, keys: Iterable[str]) -> str:
    """Like `removal_command`, for the resources that the patterns `keys` match."""
    words = ["pyplay", "destroy", *request.playbooks]
    words += _options(request, (*_HOST_OPTIONS, *_LEDGER_OPTIONS, "stack", "with_data"))
    for key in keys:
        words += ["--only", key]
    return shlex.join(words)


def existing_command(
    request: RunRequest, operation: str, max_prune: int | None = None, existing: Sequence[str] = (EVERY_TASK,)
) -> str:
    """Return the command that repeats `request`, with the names `existing` added to its `--prune-existing`.

    It is "" if `request` has a `-e NAME=VALUE`, which is not repeated: an apply without it would do something else.
    """
    if not all(value.startswith("@") for value in request.extra_vars):
        return ""
    request = replace(request, prune_existing=[*dict.fromkeys((*request.prune_existing, *existing))])
    names = (*_HOST_OPTIONS, *_LEDGER_OPTIONS, *_BECOME_OPTIONS, "stack", "limit", "with_data", "prune_existing")
    limit = () if max_prune is None else ("--max-prune", str(max_prune))
    return shlex.join(("pyplay", operation, *request.playbooks, *_options(request, names), *limit))


def suspects_note(request: RunRequest, orphans: Sequence[LedgerEntry]) -> tuple[str, ...]:
    """Return the lines that name the `orphans` of hosts that fail, and the command that removes them."""
    if not orphans:
        return ()
    descriptions = [describe(entry) for entry in orphans]
    names = join_names(list(dict.fromkeys(descriptions)))  # several hosts may have the same orphan
    return (
        f"These orphans still exist, and may be causing the failure: {names}.",
        "If so, remove them with this command, and apply again:",
        f"  {removal_command(request, orphans)}",
    )


def undo_command(request: RunRequest, run: str, *, drains: bool) -> str:
    """Return the command that undoes `run` and runs its handlers. It uses the same ledger and hosts as `request`.

    With `drains`, it also runs the `pre_tasks` and `post_tasks` of rolling plays.
    """
    options = _options(request, (*_HOST_OPTIONS, *_LEDGER_OPTIONS))
    return shlex.join(
        ("pyplay", "undo", run, *request.playbooks, PRE_POST_OPTION if drains else "--run-handlers", *options)
    )


def _options(request: RunRequest, names: Iterable[str]) -> Iterator[str]:
    """Yield the command-line words that repeat the options `names` of `request`, such as `--user`, `ann`."""
    for name in names:
        option = "--" + name.replace("_", "-")
        setting = getattr(request, name)  # a flag, a string, or a list if the option can be repeated
        if name == "extra_vars":
            # Only `-e @FILE` is repeated, because `-e NAME=VALUE` may hold a password.
            option = "-e"
            setting = [value for value in setting if value.startswith("@")]
        if not setting:
            continue
        if setting is True:
            yield option
            continue
        values = [setting] if isinstance(setting, str) else setting
        for value in values:
            if value:
                yield option
                yield value
