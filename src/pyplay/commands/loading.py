"""Load the playbooks of a run, a plan or an apply."""

from pyplay.base.diagnostics.errors import PlaybookError
lazy from pyplay.run.checks.static import with_check_errors
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler.run import LoadedPlaybook
lazy from pyplay.state.plan.file.archive import is_plan_file, plan_file_error


def load(project: Project, *, run: bool = True) -> list[LoadedPlaybook]:
    """Return the project's playbooks. Raises AuthorError with every error that can be found without a host.

    `run` is false for listings and `--syntax-check`.
    """
    try:
        playbooks = project.load_plays()
    except PlaybookError as error:
        for path in filter(is_plan_file, project.request.playbooks):
            hint = "use `pyplay show` or `pyplay apply`"
            raise plan_file_error(path, "is a saved plan, not a playbook", hint) from error
        raise with_check_errors(project, error, run=run) from error
    project.check_hosts()
    project.check_limit()
    project.playbooks = playbooks
    return list(playbooks)
