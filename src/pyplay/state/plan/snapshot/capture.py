"""Take the snapshot of a plan, and replay it during the apply.

Besides what the plan has read, the snapshot gets the files that the apply may need for steps that could not be
predicted. This module chooses those files, and `extra_files` adds them.

`replaying` also changes to the directory in which the plan was made, and decides where the apply looks for the ledger.
"""

# ruff: noqa: PTH112, PTH118  # paths stay as users wrote them

import contextlib
import os
import tempfile
from collections.abc import Callable, Generator, Iterable, Iterator, Sequence
from pathlib import Path
from typing import cast

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source import inputs
from pyplay.base.source.diagnostic_text import source_line
from pyplay.base.source.project_roots import project_name
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.ledger.location import path_in_project, recording_in
from pyplay.report.shown import join_names
from pyplay.state.plan.model.snapshot import CONTENT, Snapshot, SourceFile, records_of
from pyplay.state.plan.model.steps import CONTROLLER, Plan, Step, Verdict
from pyplay.state.plan.snapshot.extra_files import ExtraFiles, named_paths, source_paths
from pyplay.state.plan.snapshot.observations import LOOKUP_WRITES
from pyplay.state.plan.snapshot.recorder import Recorder
from pyplay.state.plan.snapshot.replay import HOW_TO_SUPPLY, Replay
from pyplay.state.plan.snapshot.replay_keys import key_of
from pyplay.state.plan.snapshot.revision import RevisionRecorder
lazy from pyplay.run.project import Project

_NOT_PROBED = (Verdict.UNDECIDED, Verdict.CONTINGENT, Verdict.ACTION)


def take_snapshot(recorder: Recorder, project: Project, plan: Plan, *, is_saved: bool) -> Snapshot:
    """Return the snapshot of what `project` read for `plan`, with the extra files added. Raises AuthorError."""
    if isinstance(recorder, RevisionRecorder):  # a rollback must take no sources from the checkout
        sources = recorder.sources
        _check_lacking_files(recorder, project, plan)
    else:
        sources = _sources(recorder, project, plan, is_saved=is_saved)
    snapshot = replace(recorder.finish(_playbook_dirs(project), _role_dirs(project), project.secrets), sources=sources)
    # An apply may show these texts before the task that reads their secrets has run.
    secrets_in_texts = (secret for text in _file_texts(plan) for secret in project.secrets.parts_of(text))
    return replace(snapshot, secrets=tuple(dict.fromkeys((*snapshot.secrets, *secrets_in_texts))))


def _playbook_dirs(project: Project) -> list[str]:
    return list(dict.fromkeys(play.basedir for play in project.loader.plays.values()))


def _role_dirs(project: Project) -> list[str]:
    return list(dict.fromkeys(role.path for role in project.loader.roles.values()))


def _uncertain_steps(plan: Plan) -> list[Step]:
    """Return the steps that were not run in check mode, or whose work an earlier step may change."""
    return [step for step in _distinct_steps(plan) if step.verdict in _NOT_PROBED or not step.settled]


def _check_lacking_files(recorder: RevisionRecorder, project: Project, plan: Plan) -> None:
    """Raise AuthorError if a rollback needs a file that it cannot get. Warn if its plan cannot tell."""

    def lacks(paths: Iterable[str]) -> str:
        return f"the revision lacks {join_names(sorted(map(path_in_project, paths)))}"

    # `is_unpacked`: there is no checkout, so only the files that the revision holds are on disk. If `synchronize` sent
    # an incomplete directory, rsync might delete the missing files on the hosts.
    if recorder.is_unpacked and (lacking := recorder.lacking_files(set(_sent_trees(project, plan)))):
        hint = "run the rollback in a checkout of the project"
        raise AuthorError.of("plan-source", f"{lacks(lacking)}, which synchronize sends", help=hint)
    steps = _uncertain_steps(plan)
    lacking = recorder.lacking_files(set(_step_paths(project, steps)))
    likely_used = set(_step_paths(project, (step for step in steps if not step.is_expected_idle)))
    if needed := recorder.missed_files() | likely_used.intersection(lacking):
        raise AuthorError.of("plan-source", f"{lacks(needed)}, so nothing is rolled back", help=HOW_TO_SUPPLY)
    if lacking:
        message = f"{lacks(lacking)}; a host that needs such a file will stop, after its earlier tasks have run"
        project.warn(Diagnostic("lacking-files", message, help=HOW_TO_SUPPLY, severity=Severity.WARNING))


def _sent_trees(project: Project, plan: Plan) -> Iterator[str]:
    """Yield the paths on the controller that the `synchronize` steps of `plan` may send."""
    for step in _distinct_steps(plan):
        if step.transfer is not None:
            if step.transfer.source:
                yield step.transfer.source
        elif traits_of(step.action).name == "synchronize":  # it is undecided
            name = (step.arguments or {}).get("src")
            directories = (*_role_dirs(project), *_playbook_dirs(project))
            yield from named_paths(name if isinstance(name, str) else "*", directories, ["files"])


def _sources(recorder: Recorder, project: Project, plan: Plan, *, is_saved: bool) -> dict[str, SourceFile]:
    """Choose the files that the snapshot lists besides those that the plan has read, and return them by path."""
    extra = ExtraFiles(recorder, _password_files(project))
    for directory in project.plugins.folders("callback"):  # planning loads no callbacks, but the apply will
        extra.sources.add_for_apply(directory)
    uncertain_steps = _uncertain_steps(plan)
    may_read_more = plan.has_work or bool(uncertain_steps)
    if may_read_more or plan.ledger is not None:  # with a ledger, a later rollback may need the files, too
        for path in _step_paths(project, uncertain_steps):
            extra.sources.add_for_apply(path)
        for files in project.inventory.vars_files:
            for name in ("group_vars", "host_vars"):
                extra.sources.add_tree(os.path.join(files.basedir, name))
        for directory in (*_role_dirs(project), *_playbook_dirs(project)):
            extra.add_project(directory)
        if plan.undecided_plays or any(step.open_ended for step in uncertain_steps):
            _add_all_roles(extra, project)  # there are tasks that the plan has not seen, and they may use any role
        _add_named_files(extra, project, recorder)
    project_directory = next(iter(_playbook_dirs(project)), inputs.getcwd())
    return extra.sources.finish(project_directory, keeps_all=is_saved and may_read_more)


def _add_all_roles(extra: ExtraFiles, project: Project) -> None:
    beside_playbooks = [os.path.join(basedir, "roles") for basedir in _playbook_dirs(project)]
    for directory in (*beside_playbooks, *project.settings.roles_path):
        extra.add_roles(directory)


def _add_named_files(extra: ExtraFiles, project: Project, recorder: Recorder) -> None:
    """Add the files that any task names. A rollback may run the tasks and handlers that this plan has skipped."""
    loaded_roles = [role.name for role in project.loader.roles.values()]
    for task in project.loader.tasks.values():
        extra.add_named_by(task, project.loader.plays[task.play_id].basedir)
        if traits_of(task.resolved_action).name == "include_role" and task.args.get("name") not in loaded_roles:
            _add_all_roles(extra, project)
    for source in project.options.inventory_sources:  # the plan has run an inventory script, but has not read it
        extra.sources.add_tree(source)
    for path, _ in records_of(recorder.records, CONTENT):  # scan the files that the plan has read for further names
        extra.sources.add_tree(path, is_named=False)
    extra.add_named_in_files(_playbook_dirs(project), _role_dirs(project))


def _file_texts(plan: Plan) -> Iterator[str]:
    """Yield the contents of files, old and new, that the steps of `plan` hold."""
    for step in _distinct_steps(plan):
        texts = [diff.get(side) for diff in step.diffs for side in ("before", "after")]
        texts.append((step.arguments or {}).get("content"))
        yield from (text for text in texts if isinstance(text, str))


def _step_paths(project: Project, steps: Iterable[Step]) -> Iterator[str]:
    """Yield the paths that the tasks of `steps` may use: source files, and modules that are not built in."""
    tasks = {task.address: task for task in project.loader.tasks.values()}
    step_tasks: dict[str, Task] = {}
    for step in steps:
        if task := tasks.get(step.address):
            step_tasks[step.address] = task
            yield from source_paths(task, step.arguments or {}, project.loader.plays[task.play_id].basedir)
    for task in step_tasks.values():  # the raw arguments may name a directory, as `conf/{{ x }}.j2` does
        yield from source_paths(task, task.args, project.loader.plays[task.play_id].basedir)
    actions = {task.resolved_action for task in step_tasks.values()}
    for action in actions:
        if traits_of(action).name:  # it is built in
            continue
        with contextlib.suppress(AuthorError):
            module = project.search.find(action)
            yield from (module.place, *module.utils)
            collection, separator, _ = module.place.rpartition("/plugins/")
            if separator:
                yield f"{collection}/plugins/module_utils"


def _password_files(project: Project) -> Iterator[str]:
    """Yield the paths of the password and key files, which must stay out of the snapshot."""
    args = project.request
    settings = project.settings
    for vault_id in (*(args.vault_id or ()), *settings.vault_identity_list):
        yield vault_id.split("@", 1)[-1]  # `label@file`, or just `file`
    yield from args.vault_password_file or ()
    yield from filter(None, (settings.vault_password_file, os.environ.get("PYPLAY_KEY_FILE")))
    for source in (args, settings):
        yield from filter(None, (source.connection_password_file, source.become_password_file))


@contextlib.contextmanager
def replaying(snapshot: Snapshot, plan: Plan, playbooks: Sequence[str]) -> Generator[Replay]:
    """Within the block, reads on the controller return the content of `snapshot`. Raises AuthorError."""
    _check_local_directories(snapshot, plan)
    # If the apply may write on the controller, it logs its tasks, to tell their writes from a user's edits.
    writes_on_controller = (
        bool(plan.undecided_plays)
        or CONTROLLER in plan.hosts
        or key_of((LOOKUP_WRITES,)) in snapshot.records
        or any(map(_may_write_to_controller, _distinct_steps(plan)))
    )
    started_in = Path.cwd()
    planned_in = Path(snapshot.directory)
    checkouts = [str(directory) for directory in (started_in, *started_in.parents)]
    with (
        tempfile.NamedTemporaryFile(prefix="pyplay-apply-") as task_log,
        contextlib.chdir(planned_in if os.access(planned_in, os.X_OK) else "."),
        (replay := Replay(snapshot, task_log.name if writes_on_controller else "", checkouts)).installed(),
        recording_in(_checkout_of(plan, playbooks, planned_in, started_in), planned_in),
    ):
        try:
            yield replay
        # Attach the source lines now. By the time the error is printed, the snapshot's files are no longer available.
        except AuthorError as error:
            raise type(error)(map(_with_source_line, error.diagnostics)) from error


def read_contents(snapshot: Snapshot, is_selected: Callable[[str], bool]) -> Iterator[bytes]:
    """Yield the contents of the selected files that the plan or the apply has read. Call this within `replaying`."""
    yield from (content for path, content in snapshot.read_files().items() if is_selected(path))
    yield from cast("Replay", inputs.view()).read_sources(is_selected)


def _checkout_of(plan: Plan, playbooks: Sequence[str], planned_in: Path, started_in: Path) -> Path:
    """Return the directory that replaces `planned_in` when the apply looks for the ledger.

    If the apply was `started_in` another checkout of the project, the result is in that checkout. A checkout is
    recognized by having the same playbook, or the same git remote.
    """
    if started_in != planned_in and plan.ledger is not None and playbooks:
        playbook = os.path.normpath(planned_in / playbooks[0])
        for directory in (started_in, *started_in.parents):
            candidate = Path(os.path.normpath(directory / os.path.relpath(playbook, planned_in)))
            with contextlib.suppress(OSError):
                identity = plan.ledger.project  # a git remote, or else a path
                has_same_remote = not identity.startswith("/") and identity in map(project_name, candidate.parents)
                if candidate.is_file() and (has_same_remote or candidate.read_bytes() == inputs.read_bytes(playbook)):
                    return directory
    return planned_in if os.access(planned_in, os.X_OK) else started_in


def _check_local_directories(snapshot: Snapshot, plan: Plan) -> None:
    """Raise AuthorError if a playbook directory no longer exists, but the plan has local tasks that would run in it."""
    missing = next((directory for directory in snapshot.projects if not os.path.isdir(directory)), None)
    if missing and _runs_local_tasks(plan):
        message = f"the plan runs local tasks in {missing}, which no longer exists; restore it, or make a new plan"
        raise AuthorError.of("plan-source", message)


def _runs_local_tasks(plan: Plan) -> bool:
    """Whether a module runs on the controller, apart from the reads and failures whose `answer` the plan holds."""
    for name, host in plan.hosts.items():
        for step in host.steps:
            machine = step.scope or name
            if machine == CONTROLLER and step.answer is None and traits_of(step.action).contacts_host:
                return True
    return False


def _with_source_line(diagnostic: Diagnostic) -> Diagnostic:
    if diagnostic.origin is None or diagnostic.source is not None:
        return diagnostic
    return replace(diagnostic, source=source_line(diagnostic.origin) or "")


def _distinct_steps(plan: Plan) -> Iterable[Step]:
    """Return the distinct steps of all hosts."""
    return {id(step): step for host in plan.hosts.values() for step in host.steps}.values()


def _may_write_to_controller(step: Step) -> bool:
    """Whether `step` may write a file on the controller, as `fetch`, a local task or a third-party action may."""
    if step.verdict is Verdict.READ or (step.verdict is Verdict.NONE and step.settled):
        return False
    if step.is_uncertain:  # then `delegate_to` is uncertain too
        return True
    traits = traits_of(step.action)
    is_third_party = not traits.name
    # An include (a `statement`) has `writes_on_controller` only on behalf of its tasks, which have steps of their own.
    return step.scope == CONTROLLER or is_third_party or (traits.writes_on_controller and not traits.statement)
