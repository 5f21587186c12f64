"""The command `pyplay rollback`: a plan and apply, whose files and options come from the ledger.

The revision is read as if it were checked out where the command runs. Without a checkout of the project, it takes the
place that it had, or is unpacked into a temporary directory, since scripts and local tasks need real files.
"""

import os
import tempfile
from collections.abc import Collection, Generator, Mapping, Sequence
from contextlib import ExitStack, chdir, closing, contextmanager
from functools import partial
from pathlib import Path
from typing import Any

from pyplay.base.config.settings import Settings, load_settings
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, OptionsError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source import inputs
from pyplay.base.source.project_roots import project_name
from pyplay.commands.plan_and_apply import ApplyRequest, Rollback, plan_and_apply
from pyplay.commands.rollback_logins import LOGIN_OPTIONS, LOGIN_SETTINGS, Logins, Today
from pyplay.commands.rollback_subject import find_subject, no_revision
from pyplay.commands.rollback_vaults import with_todays_vaults
from pyplay.history.origin import playbook_identity
from pyplay.language.inventory.patterns import HostNames, select_names
from pyplay.ledger.kinds.moves import moves_since
from pyplay.ledger.kinds.run import RunRecord
from pyplay.ledger.location import default_stack, ledger_key, ledger_location, root_of
from pyplay.ledger.moves import Move, apply_moves
from pyplay.ledger.revisions import load_revision
from pyplay.ledger.store.sql import Ledger, connect
from pyplay.report.shown import join_names, one_line
from pyplay.run.console import Console, write_err
from pyplay.run.history_recording.command import CommandRecording
from pyplay.run.passwords import vault_secrets
from pyplay.run.project import Project
from pyplay.run.request import Caller, RunRequest
from pyplay.run.stack_names import renamed_playbooks
from pyplay.state.plan.file.overrides import absolute_options, request_of
from pyplay.state.plan.model.snapshot import STAT
from pyplay.state.plan.render.approval import check_can_ask
from pyplay.state.plan.snapshot.revision import Revision, RevisionRecorder
from pyplay.state.recording.api import Subject, check_key, check_workspace, runs_by_stack
from pyplay.state.removal.api import FAILED, Reverts, Share, shares_of
from pyplay.tasks.contract.exit_codes import INTERRUPTED
lazy from pyplay.history.rows import Playbook

_RECORDS = ("ledger", "ledger_url", "ledger_vault_id", "workspace", "history", "history_url")
"""The settings that are those of today, and not the revision's."""
_CREDENTIALS = ("vault_password_file", "connection_password_file", "become_password_file")
_NOT_OVERRIDES = ("limit", "check", "with_data", "stack", "extra_vars")


def rollback(name: str | None, given: Mapping[str, Any], caller: Caller, *, auto_approve: bool) -> int:
    """Take back the runs after `name`, or the newest release, and return the exit code. Raises AuthorError.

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
    with closing(connect(location, own.workspace or settings.workspace, key)) as ledger:
        check_workspace(ledger)
        check_key(ledger)
        warnings: list[Diagnostic] = []
        subject, free = find_subject(ledger, settings, own, name, warnings.append)
        if not (shares := shares_of(subject, free)):
            raise no_revision(subject.runs[-1])
        revisions = [revision_of(ledger, share.target) for share in shares]  # none may be found missing halfway
        current = settings.changed(ledger_url=location) if settings.ledger_url else settings
        command = _Command(ledger, subject, given, current, root_of(settings, own), auto_approve=auto_approve)
        caller, code = replace(caller, warnings=(*caller.warnings, *warnings)), 0
        for share, revision in zip(shares, revisions, strict=True):
            own_code = command.run(share, revision, caller)
            if own_code is None:
                return 1
            caller, code = replace(caller, zygote=None, warnings=()), max(code, own_code)
            if code == INTERRUPTED:
                break
        return code


class _Command:
    """Rolls the hosts of `subject` back, one share at a time. `settings` and `root` are those of today."""

    def __init__(
        self,
        ledger: Ledger,
        subject: Subject,
        given: Mapping[str, Any],
        settings: Settings,
        root: Path,
        *,
        auto_approve: bool,
    ) -> None:
        self._ledger, self._subject, self._given, self._own = ledger, subject, given, RunRequest.of(given)
        self._settings, self._root, self._auto_approve = settings, root, auto_approve
        self._asking: Project | None = None  # it has asked for the passwords
        # An apply that has done nothing at all may have been unable to log in.
        applies = (run for run in reversed(subject.runs) if run.revision and not run.rolls_back_to)
        self._newest = next((run for run in applies if run.succeeded or ledger.changes(run.name)), subject.runs[-1])

    def run(self, share: Share, revision: Revision, caller: Caller) -> int | None:
        """Plan and apply `share`. Return the exit code, or None if the user declines."""
        target, members = share.target, self._subject.members(share.target)
        with ExitStack() as stack:
            revision, is_unpacked = _placed(revision, self._settings, self._root, stack)
            stored = self._newest.revision and load_revision(self._ledger, self._newest.revision)
            newest = Revision.unpacked(stored).moved_to(revision.root) if stored else revision
            stack.enter_context(chdir(revision.snapshot.directory))
            logins = {name: getattr(self._settings_of(newest), name) for name in LOGIN_SETTINGS}
            caller = replace(caller, settings=self._settings_of(revision).changed(**logins))
            options = {**revision.options, **{name: newest.options[name] for name in LOGIN_OPTIONS}}
            request = self._request({**options, **self._subject.selection}, caller)
            asking = self._asking = self._asking or Project(replace(request, extra_vars=()), caller)
            revision, warnings = with_todays_vaults(revision, newest.files, asking.vault, target.name)
            newest, _ = with_todays_vaults(newest, {}, asking.vault, self._newest.name)
            for warning in warnings:  # before the error that may follow
                write_err(f"warning[{warning.code}]: {one_line(warning.message)}\n  help: {warning.help}\n")

            today = Today(_new_names(self._ledger, target))
            with self._opened(revision, request, today, caller) as project:
                old = Logins(project, members)
                selected = set(select_names(project.inventory, ["all", "localhost"], limit=self._own.limit))
            current, warnings = (
                self._newest_logins(newest, members, caller) if self._newest.revision != target.revision else (old, [])
            )
            today.log_in_as(current or old, old, self._own)
            departed = old.hosts - (current or old).hosts
            omitted = (members - selected if self._own.limit else set[str]()) | (departed - share.affected)
            if share.affected and share.affected <= omitted:
                write_err(f"Nothing to roll back to run {target.name}: --limit selects no affected host.\n")
                return 0

            self._announce(target, sorted(share.affected - omitted))
            reverts = Reverts(self._ledger, self._subject, share, omitted, with_data=self._own.with_data)
            remark = f"Returns to the plays, although the inventory no longer has it: {join_names(sorted(departed))}."
            reads = partial(RevisionRecorder, revision.snapshot, is_unpacked=is_unpacked)
            how = Rollback(reads, reverts, self._own.check, asking, [remark] if departed else [])
            request = replace(request, limit=HostNames(",".join(sorted(members))))
            caller = replace(caller, warnings=(*caller.warnings, *warnings))
            code = self._plan_and_apply(request, how, caller, revision, today)
        if code and not self._own.check:
            self._name_pending(share.affected - omitted)
        return FAILED if code == 0 and reverts.remaining else code

    def _newest_logins(
        self, newest: Revision, members: Collection[str], caller: Caller
    ) -> tuple[Logins | None, list[Diagnostic]]:
        """Return the logins of the `newest` revision, or else a warning. A source that it needs may be what broke."""
        today, request = Today(_new_names(self._ledger, self._newest)), self._request(newest.options, caller)
        try:
            with self._opened(newest, request, today, replace(caller, settings=self._settings_of(newest))) as project:
                return Logins(project, members), []
        except AuthorError as error:
            message = f"the earlier logins are used, because the revision of run {self._newest.name} cannot be read"
            return None, [Diagnostic("earlier-logins", f"{message}: {error}", severity=Severity.WARNING)]

    @contextmanager
    def _opened(self, revision: Revision, request: RunRequest, today: Today, caller: Caller) -> Generator[Project]:
        with RevisionRecorder(revision.snapshot).installed():
            project = Project(request, caller, self._asking)
            today.adapt(project)
            yield project

    def _announce(self, target: RunRecord, hosts: Sequence[str]) -> None:
        commit = f" (commit {target.commit[:8]})" if target.commit else ""
        where = f" on {join_names(hosts)}" if hosts else ""
        lines = [f"Rolling {target.stack} back to run {target.name}{commit}{where}."]
        if names := [run.name for run in self._subject.taken_runs]:
            lines.append(f"This takes back {', '.join(names)}.")
        write_err("".join(one_line(line) + "\n" for line in lines))

    def _plan_and_apply(
        self, request: RunRequest, how: Rollback, caller: Caller, revision: Revision, today: Today
    ) -> int | None:
        run = how.reverts.share.target
        owner = run.project if run.project != project_name(Path(revision.root)) else None
        with CommandRecording() as history:

            def watch(project: Project, console: Console) -> None:
                project.restored = owner, run.commit
                if request.stack and not revision.options.get("stack"):  # the stack was renamed since
                    project.present_names = _present_names(project, request.stack)
                today.adapt(project)
                history.watch(project, console, "plan" if how.is_preview else "apply", ("rollback", run.name))

            code = plan_and_apply(request, ApplyRequest(auto_approve=self._auto_approve), caller, watch, how)
            history.ended(1 if code is None else code, "declined" if code is None else "")
            return code

    def _name_pending(self, hosts: Collection[str]) -> None:
        last = runs_by_stack(self._ledger)[self._subject.runs[-1].stack][-1]
        pending = sorted(set(hosts).difference(last.returned))
        if pending and last.name != self._subject.runs[-1].name:
            hint = "To finish, repeat the command. If a host that is down stops the others, omit it with --limit."
            write_err(one_line(f"The rollback is not complete on {join_names(pending)}. {hint}") + "\n")

    def _settings_of(self, revision: Revision) -> Settings:
        """Return the revision's settings, with today's ledger, and with password files that exist."""
        with RevisionRecorder(revision.snapshot).installed():
            old, current = load_settings(inputs.environ(), inputs.getcwd()), self._settings
        values = {name: getattr(current, name) for name in _RECORDS}
        for name in _CREDENTIALS:
            values[name] = getattr(current, name) or _if_present(getattr(old, name))
        return old.changed(**values, vault_identity_list=current.vault_identity_list or old.vault_identity_list)

    def _request(self, options: Mapping[str, Any], caller: Caller) -> RunRequest:
        """Return a revision's `options`, with those that are given. A CI job's password files have gone with it."""
        saved, given, stack = dict(options), self._given, self._subject.runs[-1].stack
        for name in ("private_key", "connection_password_file", "become_password_file"):
            saved[name] = _if_present(saved.get(name))
        saved["vault_password_file"] = tuple(path for path in saved["vault_password_file"] if _if_present(path))
        saved["extra_vars"] = (*saved["extra_vars"], *given.get("extra_vars", ()))
        request = request_of(saved, {name: value for name, value in given.items() if name not in _NOT_OVERRIDES})
        is_default = not request.stack and default_stack(caller.settings or self._settings, request.playbooks) == stack
        return request if is_default else replace(request, stack=stack)


def _new_names(ledger: Ledger, run: RunRecord) -> dict[str, str]:
    """Return today's name of each host that has been renamed since `run`."""
    moves = moves_since(ledger, run.name)
    return {move.old: apply_moves(move.old, "host", moves) for move in moves if move.kind == "host"}


def _present_names(project: Project, stack: str) -> dict[Playbook, Playbook]:
    """Return what the status calls each playbook of `project`, now that their default stack is called `stack`."""
    playbooks = project.request.playbooks
    move = Move("stack", default_stack(project.settings, playbooks), stack)
    unchanged = {name: name for name in map(playbook_identity, playbooks)}
    return unchanged | dict(renamed_playbooks(project, move))


def revision_of(ledger: Ledger, run: RunRecord) -> Revision:
    """Return the revision of `run`. Raises OptionsError if the ledger does not have it."""
    if stored := run.revision and load_revision(ledger, run.revision):
        return Revision.unpacked(stored)
    cause = "has expired, was purged, or is encrypted with another key" if run.revision else "was not stored"
    hint = "check that version out, and apply it with --prune; for a playset, use `pyplay playset rollback`"
    raise OptionsError.of("no-revision", f"the revision of run {run.name} {cause}", help=hint)


def _placed(revision: Revision, settings: Settings, root: Path, stack: ExitStack) -> tuple[Revision, bool]:
    """Return `revision` at the place where it is applied, and whether it was unpacked there.

    Directories that it needs exist until `stack` is closed.
    """
    here, is_unpacked = revision.moved_to(str(root)), False
    if not settings.ledger_url or Path(here.snapshot.directory, here.options["playbooks"][0]).exists():
        revision = here
    elif not Path(revision.root).is_dir():
        top = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="pyplay-rollback-"))).resolve()
        revision = revision.moved_to(os.path.normpath(top / os.path.relpath(revision.root, revision.top)))
        records, is_unpacked = revision.snapshot.all_records(), True
        for name, content in revision.files.items():
            Path(name).parent.mkdir(parents=True, exist_ok=True)
            Path(name).write_bytes(content)
            Path(name).chmod(getattr(records.get(f"{STAT} {name}"), "st_mode", 0o600) & 0o700)
    for needed in map(Path, (revision.snapshot.directory, *revision.snapshot.projects)):
        for directory in (each for each in reversed((needed, *needed.parents)) if not each.exists()):
            try:
                directory.mkdir()
            except OSError as error:
                message = f"the revision needs the directory {directory}, which cannot be created: {error.strerror}"
                raise AuthorError.of("plan-source", message, help="create that directory") from error
            stack.callback(_remove_if_empty, directory)
    return revision, is_unpacked


def _remove_if_empty(directory: Path) -> None:
    if directory.is_dir() and not any(directory.iterdir()):
        directory.rmdir()


def _if_present(path: str | None) -> str | None:
    return path if path and (path == "-" or os.path.exists(os.path.expanduser(path))) else None  # noqa: PTH110, PTH111
