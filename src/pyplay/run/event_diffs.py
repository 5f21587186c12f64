"""Take the old text of files with secrets out of a run's events, before any reporter or the history sees them."""

from collections.abc import Callable
from contextlib import closing
from functools import partial
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import ModuleOptions, ResultView, is_list, is_map
from pyplay.language.templating.syntax import is_template
from pyplay.ledger.model import CONTROLLER
from pyplay.report.old_text import Writer
from pyplay.report.secret_files import HOW_TO_REVEAL, path_in
from pyplay.run.timeouts import without_hanging
from pyplay.tasks.contract.events import HostEnd, ItemEnd
lazy from pyplay.ledger.location import ledger_key, ledger_location
lazy from pyplay.ledger.store.sql import connect
lazy from pyplay.run.project import Project
lazy from pyplay.tasks.contract.messages import FileChange, ItemResult, TaskResult


class EventDiffs:
    """Passes the diffs in a run's events through the project's `secret_files`. `remark` shows a line to the user."""

    def __init__(self, project: Project, remark: Callable[[str], None]) -> None:
        self._project, self._remark = project, remark
        self.files = project.secret_files
        self._created = set[tuple[str, str]]()  # the host and path of each file that a command has created
        self._has_explained = project.options.planning  # a plan says it in its own text

    def shown(self, event: HostEnd | ItemEnd) -> HostEnd | ItemEnd:
        """Return `event` with what may be shown of its diffs."""
        ended = event.item if isinstance(event, ItemEnd) else event.result
        task = self._project.loader.tasks.get(ended.task_id)
        arguments: ModuleOptions = task.args if task else {}
        is_loop = isinstance(event, ItemEnd) or event.result.looped
        # Such a task has no diff, so only the path as it is written tells its file. In a loop, that may be any file.
        if (ended.private or (task and task.diff is False)) and not (is_loop and is_template(path_in(arguments))):
            self.files.add([path_in(arguments)])
        show = partial(self._shown_result, ended, event.action, arguments)
        result = show(ended.result)
        if is_loop and is_list(items := result.get("results")):
            result = {**result, "results": [show(item) if is_map(item) else item for item in items]}
        files = tuple(map(self._shown_file, event.result.files)) if isinstance(event, HostEnd) else ()
        if ended.diff and self.files.has_hidden and not self._has_explained:
            self._has_explained = True
            self._remark(HOW_TO_REVEAL)
        if isinstance(event, ItemEnd):
            return replace(event, item=replace(event.item, result=result))
        return replace(event, result=replace(event.result, result=result, files=files))

    def _shown_file(self, file: FileChange) -> FileChange:
        if file.is_secret:
            self.files.add([file.path])
        if file.change == "created":
            self._created.add((file.host, file.path))
        if not file.diff or (file.host, file.path) in self._created:  # the next command's diff would show the text
            return replace(file, diff=None)
        self._ask_ledger({file.host, CONTROLLER})
        return replace(file, diff=self.files.shown(file.diff, Writer(), [file.path]))

    def _shown_result(
        self, ended: ItemResult | TaskResult, action: str, arguments: ModuleOptions, result: ResultView
    ) -> ResultView:
        if not (diff := result.get("diff")):
            return result
        parts: list[Any] = diff if is_list(diff) else [diff]
        if any(is_map(part) and (_has_text(part) or (ended.diff and result.get("changed"))) for part in parts):
            self._ask_ledger({ended.delegate or ended.host, CONTROLLER})  # a local connection records as the latter
        writer = Writer(action, {**arguments, "item": result.get(str(result.get("ansible_loop_var")))})
        names = [path_in(result)] if len(parts) == 1 else []
        related = action, path_in(arguments)
        shown = [self.files.shown(part, writer, names, related) if is_map(part) else part for part in parts]
        return {**result, "diff": shown if is_list(diff) else shown[0]}

    def _ask_ledger(self, scopes: set[str]) -> None:
        project, files = self._project, self.files
        if files.covers_all or scopes <= files.scopes_read or not project.has_ledger():
            return

        def read() -> None:
            settings, request = project.settings, project.request
            location, key = ledger_location(settings, request), ledger_key(settings, project.vault)
            with closing(connect(location, request.workspace or settings.workspace, key)) as ledger:
                files.add_recorded(ledger, scopes)

        try:
            without_hanging(project, project.settings.ledger_url, read)
        except AuthorError as error:
            files.covers_all = True
            self._remark(
                f"The ledger cannot be read, so every file is treated as if it had contained a secret: {error}"
            )


def _has_text(diff: ResultView) -> bool:
    return any(isinstance(text := diff.get(side), str) and text for side in ("before", "after"))
