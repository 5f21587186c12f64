"""Watch the files that one task changes on one host, and add them to its result. This runs in a worker.

The result's `files` are for the output and the history, and its attachments for the ledger and the summary. Nothing
here alters the task's status, its registered result or its notifications.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from contextlib import nullcontext
from functools import partial
from typing import Literal, NamedTuple, cast

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import Result
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import TaskKind
from pyplay.ledger.claims import Report
from pyplay.ledger.model import IDENTITY, PLAIN_TEXT, SECRET_TEXT, Claim, Key, Observation
from pyplay.ledger.resources.kept import without_text
from pyplay.ledger.resources.model import Attributes, Resource
from pyplay.ledger.resources.undo_data import UndoData
from pyplay.remote.module_utils.no_log import MASK
from pyplay.remote.module_utils.secret_names import names_secret
from pyplay.state.apply.observe.overlaps import Overlaps, may_meet_other_hosts
from pyplay.state.apply.observe.private_names import name_mask, without_hidden
from pyplay.state.apply.observe.script_watch import watching_script
from pyplay.state.apply.observe.watch_report import ChangedFile, WatchReport, parse_report
from pyplay.state.calls.secrecy import holds_secret
from pyplay.state.plan.render.access_lines import controls_access
from pyplay.state.recording.worker.api import Attachments, Claimant, LedgerNotes, naming_fields
from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.contract.messages import FileChange, TaskResult
from pyplay.tasks.file_watch import FileWatch
from pyplay.tasks.parts import ItemParts, RunAction
from pyplay.tasks.remote import TaskRemote
lazy from pyplay.state.recording.worker.api import ItemRecorder, LedgerView

_MAX_DIFF_SIZE = 1 << 17  # if `max_diff_size` is larger or unlimited


class _ItemFiles(NamedTuple):
    """The `files` that changed during one attempt of the item of `recorder`.

    Attributes:
        only_file: The file that is the whole effect of the item's module, if its description says so.
        has_own_diff: Whether the module has returned a diff, so that its files need no second one.
    """

    recorder: ItemRecorder
    claimant: Claimant
    files: Sequence[ChangedFile]
    only_file: str
    has_own_diff: bool


class TaskWatch:
    """The watch of one task on one host. With `is_parallel`, the items of its loop run at the same time."""

    def __init__(self, overlaps: Overlaps, *, reports_files: bool) -> None:
        self._overlaps = overlaps
        self._reports_files = reports_files
        self.is_parallel = False
        self._seen: list[_ItemFiles] = []
        # Dicts serve as ordered sets. `_unattributed` has the changed files that another task may have changed instead,
        # and `_limits` the messages about scans that were cut short.
        self._unattributed: dict[tuple[str, str], None] = {}  # by host and path
        self._limits: dict[tuple[str, str], None] = {}  # by host and text
        self._database: Observation | None = None  # set once a scan has seen the account or package database change
        self._uses_secret = False

    def around(self, recorder: ItemRecorder, parts: ItemParts) -> ItemParts:
        """Return `parts` with the watch for the item of `recorder` added.

        Only commands and third-party modules are scanned. Other actions are wrapped too, to notice overlaps with them.
        """
        directories = recorder.item.context.settings.watched_directories
        if not directories:
            return parts
        action = traits_of(recorder.item.task.resolved_action)
        is_watched = self._reports_files and (action.is_third_party or action.runs_command)
        watch = FileWatch({"directories": list(map(str, directories))}) if is_watched else None
        return replace(parts, around_action=(*parts.around_action, partial(self._act, recorder, watch)), watch=watch)

    async def _act(
        self, recorder: ItemRecorder, watch: FileWatch | None, proceed: RunAction, call: ActionCall
    ) -> Result:
        """Run the action, and note what it overlaps with and which files change."""
        item = recorder.item
        action = traits_of(call.task.resolved_action)
        if watch is not None:
            limit = min(call.settings.max_diff_size or _MAX_DIFF_SIZE, _MAX_DIFF_SIZE)
            watch.request.update(diff=call.diff, diff_size=limit)
        # A `script` runs outside the Runner, so it needs a watch of its own. `item.core`: ansible-core executes it.
        is_script = action.name == "script" and not (call.check_mode or item.core)
        may_write = action.may_manage or action.runs_command
        failure: ActionFailed | None = None  # an action plugin may fail after its modules have changed files
        with self._overlaps.running(item) if may_write else nullcontext() as running:
            async with watching_script(recorder, watch) if watch and is_script else nullcontext():
                try:
                    answer = await proceed(call)
                except ActionFailed as error:
                    answer, failure = error.result, error
        if "ansible_job_id" in answer:  # an async job may change files during later tasks
            background = cast("TaskRemote", call.remote).request.background
            self._overlaps.note_job(item.target, answer, background.seconds if background else None)
        if watch is not None and watch.reports:
            has_overlapped = self.is_parallel or (running is not None and running.has_overlapped)
            await self._note_reports(recorder, watch, call, answer, has_overlapped=has_overlapped)
        if failure is not None:
            raise failure
        return answer

    async def _note_reports(
        self, recorder: ItemRecorder, watch: FileWatch, call: ActionCall, answer: Result, *, has_overlapped: bool
    ) -> None:
        """Take the scans from `watch`, mask secrets in their paths, and keep the files that this item has changed."""
        item = recorder.item
        answers: list[WatchReport] = list(map(parse_report, watch.reports))
        watch.reports.clear()
        self._limits |= {(item.target, each.limit): None for each in answers if each.limit}
        self._database = self._database or next((each.database for each in answers if each.database), None)
        files = [file for each in answers for file in each.files]
        if not files:
            return
        remote = cast("TaskRemote", call.remote)
        claimant = Claimant(item)
        claimant.set_route(*await remote.route())
        only_file = ""
        secret_options = [name for name in call.args if names_secret(str(name))]
        if traits_of(call.task.resolved_action).is_third_party and recorder.calls:
            module = recorder.calls[-1].module
            declaration = remote.declaration(module)
            only_file = declaration.only_file(call.args) if declaration else ""
            secret_options += remote.build(module).secret_options
        secrets = item.base.environment.secrets
        inputs = [call.args, *watch.inputs]  # all that the item has sent to the host
        has_secret_option = any(call.args.get(name) not in (None, "", True, False) for name in secret_options)
        self._uses_secret |= has_secret_option or secrets.occur_in(inputs) or holds_secret(inputs, secrets)
        directories = watch.request["directories"]
        if item.outcome.private:  # as with `no_log`: mask the words in a path that come from the task's variables
            written = [item.task.args, item.task.environment]
            mask = name_mask(written, [call.args, remote.environment], directories, secrets)
            files = [file._replace(shown_path=mask(file.shown_path)) for file in files]
        if recorder.ledger_view is not None:  # a name stays secret, whichever task changes the file later
            hidden = recorder.ledger_view.hidden_paths(claimant.machine)
            hidden.update(file.resource.id.identity for file in files if MASK in file.shown_path)
            files = [file._replace(shown_path=without_hidden(file.shown_path, hidden, directories)) for file in files]
        # If something else ran on the machine meanwhile, only the module's declared file is certain to be its work.
        if has_overlapped or may_meet_other_hosts(item, claimant.machine):
            others = (file for file in files if file.resource.id.identity != only_file)
            self._unattributed |= {(item.target, file.shown_path): None for file in others}
            files = [file for file in files if file.resource.id.identity == only_file]
        self._seen.append(_ItemFiles(recorder, claimant, files, only_file, has_own_diff=bool(answer.get("diff"))))

    def added_to(self, result: TaskResult, ledger_view: LedgerView | None) -> TaskResult:
        """Return the task's `result` with the changed files. Also tell `ledger_view` which paths are secret."""
        attachments: Attachments = result.attachments or Attachments()
        # If the task manages a file with a secret name, hide that name when a later command changes the file.
        if ledger_view is not None and attachments.notes:
            for key in (each.key for each in attachments.notes.reports if IDENTITY in each.resource.secret):
                ledger_view.hidden_paths(key.scope).add(key.id.file)
        if not (self._seen or self._limits):
            return result
        is_secret = self._uses_secret or result.private
        attachments = attachments._replace(unattributed=tuple(self._unattributed), watch_limits=tuple(self._limits))
        if ledger_view is not None:
            reports = [
                report for seen in self._seen for report in self._reports(seen, ledger_view, is_secret=is_secret)
            ]
            notes = attachments.notes or LedgerNotes((), ())
            machines = (*notes.machines, *ledger_view.machines.take_identities((), reports))
            attachments = attachments._replace(notes=notes._replace(observed=tuple(reports), machines=machines))
        return replace(result, files=tuple(_shown(self._seen, is_secret=is_secret)), attachments=attachments)

    def _reports(self, seen: _ItemFiles, ledger_view: LedgerView, *, is_secret: bool) -> Iterator[Report]:
        """Yield the reports of the files in `seen`, except for those that the item has reported as its resources."""
        item, claimant = seen.recorder.item, seen.claimant
        task, machine, key = item.task, claimant.machine, claimant.key()
        secrets = item.base.environment.secrets
        claim = Claim(
            stack=ledger_view.stack,
            host=str.__str__(item.host),
            address=task.address,
            item=key,
            name=str.__str__(task.label),
            action=str.__str__(task.resolved_action),
            module=str.__str__(task.resolved_action),
            machine=machine,
            binding=ledger_view.machines.binding_of(machine) or ledger_view.planned_binding(machine),
            route=claimant.route,
            handler=task.kind is TaskKind.HANDLER,
            **naming_fields(item, key, claimant.route),
        )
        managed = {path for resource in seen.recorder.resources if resource.changes for path in resource.writes}
        shows_diff = not is_secret and task.diff in (None, True)
        for resource, shown_path, is_public_text, _texts in seen.files:
            path = resource.id.identity
            if path in managed:
                continue
            is_whole_effect = path == seen.only_file
            observation = Observation.WHOLE_EFFECT if is_whole_effect else self._database or Observation.OTHER_EFFECTS
            is_access_rule = is_whole_effect and controls_access(resource.id)  # as the module `sudoers` writes it
            secret = _secret_marks(
                has_secret_text=is_secret,
                may_show_text=(is_public_text or is_access_rule) and shows_diff,
                has_secret_name=shown_path != path or holds_secret(path, secrets),
            )
            # No undo restores the files of a task that has changed the account or package database.
            undo_data = resource.undo_data if is_whole_effect or not self._database else UndoData()
            if item.outcome.private:
                undo_data = without_text(undo_data)
            marked = replace(resource, secret=secret, undo_data=undo_data)
            yield Report(key=Key(machine, "path", path), claim=claim, resource=marked, observation=observation)


def _secret_marks(*, has_secret_text: bool, may_show_text: bool, has_secret_name: bool) -> tuple[str, ...]:
    """Return `Resource.secret` for a changed file: the attributes to encrypt, and markers for what may be shown."""
    marks = ["content"]
    if has_secret_text:
        marks += [SECRET_TEXT, "target"]
    if may_show_text:
        marks.append(PLAIN_TEXT)
    if has_secret_name:
        marks.append(IDENTITY)
    return tuple(sorted(marks))


def _shown(all_seen: Iterable[_ItemFiles], *, is_secret: bool) -> Iterator[FileChange]:
    """Yield one change for each file, from its state before the task's first item to that after its last."""
    by_file: dict[tuple[str, str], list[ChangedFile]] = {}
    for seen in all_seen:
        for file in seen.files:
            shown = file._replace(texts=None) if is_secret or seen.has_own_diff else file
            by_file.setdefault((str.__str__(seen.recorder.item.target), file.resource.id.identity), []).append(shown)
    for (host, _), changes in sorted(by_file.items()):
        first, last = changes[0], changes[-1]
        path = next((file.shown_path for file in changes if MASK in file.shown_path), first.shown_path)
        before, after = first.resource.before, last.resource.after
        if before == after and not any(map(_has_unread_content, (first.resource, last.resource))):
            continue
        diff = None
        if first.texts and last.texts:
            old_text, _ = first.texts
            _, new_text = last.texts
            if old_text != new_text:
                diff = {"before": old_text, "after": new_text, "before_header": path, "after_header": path}
        change: Literal["created", "changed", "deleted"] = "changed"
        if after is None:
            change = "deleted"
        elif before is None:
            change = "created"
        detail = "" if is_secret else _detail(before, after)
        yield FileChange(host=host, path=path, change=change, detail=detail, diff=diff, is_secret=is_secret)


def _has_unread_content(resource: Resource) -> bool:
    """Whether the file may have changed although its attributes are equal, because its content was not read."""
    return resource.before == resource.after and resource.undo_data.get("content") is False


def _detail(before: Attributes | None, after: Attributes | None) -> str:
    """Return a text such as `-> ../sites-available/shop.conf` or `(mode 0644 -> 0600)`."""
    if after is not None and "target" in after:
        return f"-> {after['target']}"
    if before is None or after is None:
        return "(directory)" if (before or after or {}).get("type") == "directory" else ""
    names = [name for name in ("type", "owner", "group", "mode") if before.get(name) != after.get(name)]
    changes = [f"{name} {before[name]} -> {after[name]}" for name in names if name in before and name in after]
    return f"({', '.join(changes)})" if changes else ""
