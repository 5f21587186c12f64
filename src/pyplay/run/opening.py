"""Open a project together with the console on which its command writes."""

from collections.abc import Callable

from pyplay.base.config.settings import Settings
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.run.console import Console
from pyplay.run.project import Project
lazy from pyplay.report.names import ReporterChoice, select_reporters
lazy from pyplay.run.request import Caller, RunRequest


def open_project(
    request: RunRequest,
    caller: Caller,
    *,
    choose_reporters: Callable[[Settings], ReporterChoice] | None = None,
    earlier: Project | None = None,
    on_warning: Callable[[Diagnostic], None] | None = None,
) -> tuple[Project, Console]:
    """Return the project of `request`, and its console. Raises AuthorError.

    `Console` explains `choose_reporters`, and `Project` explains `earlier`. Warnings go to `on_warning`, or else
    to the console.
    """
    project = Project(request, caller, earlier)
    settings = project.settings
    console = Console(
        settings,
        project.options,
        project.secrets,
        choose_reporters,
        core_form=caller.core_form,
        live=caller.live,
        is_brief=caller.is_brief,
        warned=project.warned,
    )
    console.project = project
    if caller.reporters:
        console.reporter.add(*caller.reporters)
    project.send_warnings_to(on_warning or console.warn)
    if project.options.verbosity:
        path = settings.config_file
        console.remark(f"Using {path} as config file" if path else "No config file found; using defaults")
        if settings.no_effect:
            console.remark(
                f"Settings that have no effect in pyplay (see `pyplay config dump`): {', '.join(settings.no_effect)}",
            )
    return project, console


def open_quietly(request: RunRequest, caller: Caller, *, earlier: Project | None = None) -> tuple[Project, Console]:
    """Like `open_project`, for a command that reports no tasks and loads no callback plugins."""
    return open_project(request, caller, choose_reporters=lambda _: ReporterChoice("null"), earlier=earlier)


def open_for_planning(
    request: RunRequest,
    caller: Caller,
    *,
    earlier: Project | None = None,
    on_warning: Callable[[Diagnostic], None] | None = None,
) -> tuple[Project, Console]:
    """Like `open_project`, for a plan. It reports no tasks, but needs the variables that callback plugins set."""

    def choose(settings: Settings) -> ReporterChoice:
        return ReporterChoice(
            "null", names=select_reporters(settings.stdout_callback, settings.callbacks_enabled).names
        )

    return open_project(
        replace(request, planning=True), caller, choose_reporters=choose, earlier=earlier, on_warning=on_warning
    )
