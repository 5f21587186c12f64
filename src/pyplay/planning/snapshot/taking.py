"""Take the snapshot of a plan, and replay it during the apply.

A *snapshot* holds everything that planning read on the controller, such as files and environment variables, so that the
apply sees the same inputs. It also holds a *reserve*: files that planning did not read, but that the apply may need for
steps that could not be predicted.
"""

# ruff: noqa: PTH112, PTH118  # paths stay as users wrote them

from __future__ import annotations

import contextlib
import os
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay.diagnostics.errors import AuthorError
from pyplay.ledger.location import recording_in
from pyplay.planning.model.steps import CONTROLLER, Plan, Step, Verdict
from pyplay.planning.snapshot.replay import Replay
from pyplay.planning.snapshot.reserve import Reserve
from pyplay.playbook.action_table import traits_of
from pyplay.source import inputs
from pyplay.source.diagnostic_text import source_line
from pyplay.source.project_roots import project_name
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Generator, Iterable, Iterator, Sequence

    from pyplay.diagnostics.model import Diagnostic
    from pyplay.planning.model.snapshot import Snapshot
    from pyplay.planning.snapshot.recorder import Recorder
    from pyplay.playbook.model import Task
    from pyplay.run.project import Project

_NOT_PROBED = (Verdict.UNDECIDED, Verdict.CONTINGENT, Verdict.ACTION)


def take_snapshot(recorder: Recorder, project: Project, plan: Plan) -> Snapshot:
    """Return the snapshot of what `project` read for `plan`, with the reserve added. Raises AuthorError."""
    projects = list(dict.fromkeys(play.basedir for play in project.loader.plays.values()))
    roles = list(dict.fromkeys(role.path for role in project.loader.roles.values()))
    reserve = Reserve(recorder, _password_files(project))
    for directory in project.plugins.folders("callback"):  # planning loads no callbacks, but the apply will
        reserve.add_tree(directory)
    steps = [step for step in _distinct_steps(plan) if step.verdict in _NOT_PROBED or not step.settled]
    if plan.has_work or steps:
        _reserve_step_files(reserve, project, steps)
        for files in project.inventory.vars_files:
            for name in ("group_vars", "host_vars"):
                reserve.add_tree(os.path.join(files.basedir, name))
        for directory in (*roles, *projects):
            reserve.add_project(directory)
        if plan.undecided_plays or any(step.open_ended for step in steps):
            for directory in (*(os.path.join(top, "roles") for top in projects), *project.settings.roles_path):
                reserve.add_roles(directory)
        reserve.add_variables()
    snapshot = recorder.finish(projects, roles, project.secrets)
    # An apply may show these texts before the task that reads their secrets has run.
    in_texts = (secret for text in _file_texts(plan) for secret in project.secrets.parts_of(text))
    return replace(snapshot, secrets=tuple(dict.fromkeys((*snapshot.secrets, *in_texts))))


def _file_texts(plan: Plan) -> Iterator[str]:
    """Yield the contents of files, old and new, that the steps of `plan` hold."""
    for step in _distinct_steps(plan):
        sides = (diff.get(side) for diff in step.diffs for side in ("before", "after"))
        yield from (text for text in (*sides, (step.arguments or {}).get("content")) if isinstance(text, str))


def _reserve_step_files(reserve: Reserve, project: Project, steps: Iterable[Step]) -> None:
    """Add to `reserve` the files that the tasks of `steps` use: source files, and modules that are not built in."""
    tasks = {task.address: task for task in project.loader.tasks.values()}
    step_tasks: dict[str, Task] = {}
    for step in steps:
        if task := tasks.get(step.address):
            step_tasks[step.address] = task
            reserve.add_sources(task, step.arguments or {}, project.loader.plays[task.play_id].basedir)
    for task in step_tasks.values():
        reserve.add_sources(task, task.args, project.loader.plays[task.play_id].basedir)
    for action in {task.resolved_action for task in step_tasks.values() if not traits_of(task.resolved_action).name}:
        with contextlib.suppress(AuthorError):
            module = project.search.find(action)
            plugins, in_collection, _ = module.place.rpartition("/plugins/")
            for path in (module.place, *module.utils, *([f"{plugins}/plugins/module_utils"] if in_collection else ())):
                reserve.add_tree(path)


def _password_files(project: Project) -> Iterator[str]:
    """Yield the paths of the password and key files, which must stay out of the reserve."""
    args, settings = project.request, project.settings
    yield from (name.split("@", 1)[-1] for name in (*(args.vault_id or ()), *settings.vault_identity_list))
    yield from args.vault_password_file or ()
    yield from filter(None, (settings.vault_password_file, os.environ.get("PYPLAY_KEY_FILE")))
    for source in (args, settings):
        yield from filter(None, (source.connection_password_file, source.become_password_file))


@contextlib.contextmanager
def replaying(snapshot: Snapshot, plan: Plan, playbooks: Sequence[str]) -> Generator[Replay]:
    """Within the block, reads on the controller return the content of `snapshot`. Raises AuthorError."""
    _check_local_directories(snapshot, plan)
    writes_here = (
        bool(plan.undecided_plays)
        or CONTROLLER in plan.hosts
        or any(map(_may_write_to_controller, _distinct_steps(plan)))
    )
    replay = Replay(snapshot, writes_here=writes_here)
    started_in, planned_in = Path.cwd(), Path(snapshot.directory)
    with (
        contextlib.chdir(planned_in if os.access(planned_in, os.X_OK) else "."),
        replay.installed(),
        recording_in(_checkout_of(plan, playbooks, planned_in, started_in), planned_in),
    ):
        try:
            yield replay
        # Attach the source lines now. By the time the error is printed, the snapshot's files are no longer available.
        except AuthorError as error:
            raise type(error)(map(_with_source_line, error.diagnostics)) from error


def _checkout_of(plan: Plan, playbooks: Sequence[str], planned_in: Path, started_in: Path) -> Path:
    """Return the directory that stands for `planned_in` when the apply looks for the ledger.

    That is another one if the apply is started in another checkout of the project: one with the plan's playbook, or
    with the same git remote.
    """
    if started_in != planned_in and plan.ledger is not None and playbooks:
        planned = os.path.normpath(planned_in / playbooks[0])
        for directory in (started_in, *started_in.parents):
            other = Path(os.path.normpath(directory / os.path.relpath(planned, planned_in)))
            with contextlib.suppress(OSError):
                has_remote = not plan.ledger.project.startswith("/") and plan.ledger.project in map(
                    project_name, other.parents
                )
                if other.is_file() and (has_remote or other.read_bytes() == inputs.read_bytes(planned)):
                    return directory
    return planned_in if os.access(planned_in, os.X_OK) else started_in


def _check_local_directories(snapshot: Snapshot, plan: Plan) -> None:
    """Raise AuthorError if a playbook directory no longer exists, but the plan has local tasks that would run in it."""
    missing = next((directory for directory in snapshot.projects if not os.path.isdir(directory)), None)
    if missing and any(
        (step.scope or name) == CONTROLLER and step.answer is None and traits_of(step.action).contacts_host
        for name, host in plan.hosts.items()
        for step in host.steps
    ):
        message = f"the plan runs local tasks in {missing}, which no longer exists; restore it, or make a new plan"
        raise AuthorError.of("plan-source", message)


def _with_source_line(diagnostic: Diagnostic) -> Diagnostic:
    if diagnostic.origin is None or diagnostic.source is not None:
        return diagnostic
    return replace(diagnostic, source=source_line(diagnostic.origin) or "")


def _distinct_steps(plan: Plan) -> Iterable[Step]:
    """Return the distinct steps of all hosts."""
    return {id(step): step for host in plan.hosts.values() for step in host.steps}.values()


def _may_write_to_controller(step: Step) -> bool:
    if step.verdict is Verdict.READ or (step.verdict is Verdict.NONE and step.settled):
        return False
    if step.is_uncertain:  # then `delegate_to` is uncertain too
        return True
    traits = traits_of(step.action)
    return step.scope == CONTROLLER or not traits.name or (traits.writes_here and not traits.statement)
