"""The command `pyplay rollback`: an ordinary plan and apply, whose files and options come from the ledger.

The revision is read as if it were checked out where the command runs. Without a checkout of the project, it takes the
place that it had, or is unpacked into a temporary directory, since scripts and local tasks need real files.
"""

from __future__ import annotations

import os
import tempfile
from contextlib import ExitStack, chdir, closing
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pyplay.base.config.settings import load_settings
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, OptionsError
from pyplay.base.source import inputs
from pyplay.base.source.project_roots import project_name
from pyplay.commands.plan_and_apply import ApplyRequest, Rollback, plan_and_apply
from pyplay.language.inventory.patterns import HostNames, select_names
from pyplay.ledger.location import default_stack, is_other_project, ledger_key, ledger_location, root_of
from pyplay.ledger.revisions import load_revision
from pyplay.ledger.store.sql import connect
from pyplay.plan.file.overrides import absolute_options, request_of
from pyplay.plan.model.snapshot import STAT
from pyplay.plan.render.approval import check_can_ask
from pyplay.plan.snapshot.revision import Revision, RevisionRecorder
from pyplay.planning.controller.apply.progress import Returning
from pyplay.recording.controller.opening import check_key, check_workspace
from pyplay.recording.controller.revisions import Target, default_target, runs_by_stack
from pyplay.removal.api import FAILED, Reverts
from pyplay.report.shown import join_names, one_line
from pyplay.run.console import write_err
from pyplay.run.history_recording.command import CommandRecording
from pyplay.run.opening import open_quietly
from pyplay.run.passwords import vault_secrets
from pyplay.run.request import RunRequest

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.base.config.settings import Settings
    from pyplay.ledger.store.sql import Ledger
    from pyplay.run.console import Console
    from pyplay.run.project import Project
    from pyplay.run.request import Caller

_LIST_HINT = "`pyplay runs applied` lists the runs and their revisions"
_RECORDS = ("ledger", "ledger_url", "ledger_vault_id", "workspace", "history", "history_url")
"""The settings that are those of today, and not the revision's."""
_CREDENTIALS = ("vault_password_file", "connection_password_file", "become_password_file")
_NOT_OVERRIDES = ("limit", "check", "with_data", "stack", "extra_vars")


def rollback(name: str | None, given: Mapping[str, Any], caller: Caller, *, auto_approve: bool) -> int:
    """Apply the revision of the run `name`, or the last good one, and return the exit code. Raises AuthorError.

    `given` has the options of the command line. Those for access to hosts and vaults replace the revision's.
    """
    given = absolute_options(given)
    own = RunRequest.of(given)
    if not (own.check or auto_approve):
        check_can_ask((), "add --auto-approve, or use --check to preview the changes")
    settings = load_settings(os.environ, str(Path.cwd()))
    if settings.ledger == "never":
        hint = "set `ledger = apply` under [pyplay], or PYPLAY_LEDGER=apply"
        raise OptionsError.of("no-ledger", "a rollback needs the ledger, but `ledger` is `never`", help=hint)
    location = ledger_location(settings, own)
    key = ledger_key(settings, vault_secrets(own, settings, lambda _: None) if settings.ledger_vault_id else None)
    with closing(connect(location, own.workspace or settings.workspace, key)) as ledger, ExitStack() as stack:
        check_workspace(ledger)
        check_key(ledger)
        target = _target(ledger, settings, own, name)
        revision = _placed(_revision_of(ledger, target), settings, root_of(settings, own), stack)
        hosts = sorted(target.reached_hosts() if name else target.pending_hosts())
        stack.enter_context(chdir(revision.snapshot.directory))
        reads = RevisionRecorder(revision.snapshot)
        with reads.installed():
            current = settings.changed(ledger_url=location) if settings.ledger_url else settings
            settings = _settings_of_revision(current)
        caller, request = replace(caller, settings=settings), _request(revision, target, given, settings)
        earlier = None
        if own.limit and hosts:
            with RevisionRecorder(revision.snapshot).installed():
                earlier, _ = open_quietly(request, caller)
                selected = select_names(earlier.inventory, ["all", "localhost"], limit=own.limit)
            hosts = sorted(set(hosts).intersection(selected))
        if not hosts:
            write_err(f"Nothing to roll back: no selected host has had another revision since run {target.run.name}.\n")
            return 0
        run = target.run
        commit = f" (commit {run.commit[:8]})" if run.commit else ""
        write_err(one_line(f"Rolling {run.stack} back to run {run.name}{commit} on {join_names(hosts)}.") + "\n")
        reverts = Reverts(ledger, target, hosts, with_data=own.with_data)
        request = replace(request, limit=HostNames(",".join(hosts)))
        how = Rollback(reads, Returning(run, reverts), is_preview=own.check, earlier=earlier)
        code = _plan_and_apply(request, how, caller, revision, auto_approve=auto_approve)
        if code and not own.check:
            _name_pending(ledger, target, hosts)
        return code or (FAILED if reverts.remaining else 0)


def _plan_and_apply(
    request: RunRequest, how: Rollback, caller: Caller, revision: Revision, *, auto_approve: bool
) -> int:
    run = how.returning.target
    owner = run.project if run.project != project_name(Path(revision.root)) else None
    with CommandRecording() as history:

        def watch(project: Project, console: Console) -> None:
            project.restored = owner, run.commit
            history.watch(project, console, "plan" if how.is_preview else "apply", ("rollback", run.name))

        code = plan_and_apply(request, ApplyRequest(auto_approve=auto_approve), caller, watch, how)
        return history.ended(1, "declined") if code is None else history.ended(code)


def _name_pending(ledger: Ledger, target: Target, hosts: list[str]) -> None:
    runs = runs_by_stack(ledger)[target.run.stack]
    pending = sorted(target._replace(runs=runs).pending_hosts().intersection(hosts))
    if pending and runs[-1].name != target.runs[-1].name:
        hint = "To finish, repeat the command. If a host that is down stops the others, omit it with --limit."
        write_err(one_line(f"The rollback is not complete on {join_names(pending)}. {hint}") + "\n")


def _target(ledger: Ledger, settings: Settings, own: RunRequest, name: str | None) -> Target:
    """Return the apply that `name` selects, or by default the last good one of the stack that was last applied."""
    stacks = [runs for stack, runs in runs_by_stack(ledger).items() if own.stack in (None, stack)]
    if name:
        found = [Target(run, runs) for runs in stacks for run in runs if run.has_name(name)]
        if len(found) != 1:
            message = f"the ledger has {'several applies' if found else 'no apply'} '{name}'"
            raise OptionsError.of("unknown-run", message, help=_LIST_HINT)
        return found[0]
    # Outside any project, a shared ledger with only one project leaves no doubt.
    is_anywhere = project_name(root_of(settings, own)).startswith("/") and settings.ledger_url
    if not (own.stack or (is_anywhere and len({runs[-1].project for runs in stacks}) == 1)):
        last = ((runs, runs[-1]) for runs in stacks)
        stacks = [runs for runs, run in last if not is_other_project(settings, own, run.project or "", run.directory)]
    runs = max(stacks, key=lambda runs: runs[-1].name) if stacks else ()
    if target := default_target(runs):
        return target
    if not runs:
        hint = "check --workspace and the setting `ledger_url`, or name a run or --stack"
        raise OptionsError.of("unknown-run", "the ledger has no apply of this project", help=hint)
    message = f"the ledger has no earlier revision of {runs[-1].stack} that succeeded on the hosts of its last run"
    hint = f"name a run from `pyplay runs applied`, or revert the last one with `pyplay undo {runs[-1].name}`"
    raise OptionsError.of("no-revision", message, help=hint)


def _revision_of(ledger: Ledger, target: Target) -> Revision:
    run = target.run
    if stored := run.revision and load_revision(ledger, run.revision):
        return Revision.unpacked(*stored)
    cause = "has expired, or is encrypted with another key" if run.revision else "was not stored"
    hint = "check that version out, and apply it with --prune; for a playset, use `pyplay playset rollback`"
    raise OptionsError.of("no-revision", f"the revision of run {run.name} {cause}", help=hint)


def _placed(revision: Revision, settings: Settings, root: Path, stack: ExitStack) -> Revision:
    """Return `revision` at the place where it is applied. Directories that it needs exist until `stack` is closed."""
    here = revision.moved_to(str(root))
    if not settings.ledger_url or Path(here.snapshot.directory, here.options["playbooks"][0]).exists():
        revision = here
    elif not Path(revision.root).is_dir():
        top = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="pyplay-rollback-"))).resolve()
        revision = revision.moved_to(os.path.normpath(top / os.path.relpath(revision.root, revision.top)))
        for name, content in revision.files.items():
            Path(name).parent.mkdir(parents=True, exist_ok=True)
            Path(name).write_bytes(content)
            Path(name).chmod(getattr(revision.snapshot.records.get(f"{STAT} {name}"), "st_mode", 0o600) & 0o700)
    for needed in map(Path, (revision.snapshot.directory, *revision.snapshot.projects)):
        for directory in (each for each in reversed((needed, *needed.parents)) if not each.exists()):
            try:
                directory.mkdir()
            except OSError as error:
                message = f"the revision needs the directory {directory}, which cannot be created: {error.strerror}"
                raise AuthorError.of("plan-source", message, help="create that directory") from error
            stack.callback(_remove_if_empty, directory)
    return revision


def _remove_if_empty(directory: Path) -> None:
    if directory.is_dir() and not any(directory.iterdir()):
        directory.rmdir()


def _settings_of_revision(current: Settings) -> Settings:
    """Return the revision's settings, with the `current` ledger, and with password files that exist."""
    old = load_settings(inputs.environ(), inputs.getcwd())
    values = {name: getattr(current, name) for name in _RECORDS}
    for name in _CREDENTIALS:
        values[name] = getattr(current, name) or _if_present(getattr(old, name))
    return old.changed(**values, vault_identity_list=current.vault_identity_list or old.vault_identity_list)


def _if_present(path: str | None) -> str | None:
    return path if path and (path == "-" or os.path.exists(os.path.expanduser(path))) else None  # noqa: PTH110, PTH111


def _request(revision: Revision, target: Target, given: Mapping[str, Any], settings: Settings) -> RunRequest:
    """Return the revision's options, with those that are `given`. A CI job's password files have gone with it."""
    saved = {**revision.options, **target.run.selection}
    for name in ("private_key", "connection_password_file", "become_password_file"):
        saved[name] = _if_present(saved.get(name))
    saved["vault_password_file"] = tuple(path for path in saved["vault_password_file"] if _if_present(path))
    saved["extra_vars"] = (*saved["extra_vars"], *given.get("extra_vars", ()))
    request = request_of(saved, {name: value for name, value in given.items() if name not in _NOT_OVERRIDES})
    is_default = not request.stack and default_stack(settings, request.playbooks) == target.run.stack
    return request if is_default else replace(request, stack=target.run.stack)
