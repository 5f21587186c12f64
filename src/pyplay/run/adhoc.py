"""Generate and run the play of an ad-hoc command.

The user never sees that play, so its errors are made to point into the text of `-a`.
"""

import json
import re
from collections.abc import Callable, Generator
from contextlib import contextmanager, nullcontext
from typing import Any

from pyplay.base.config.settings import Settings
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import OptionsError, PlaybookError
from pyplay.base.diagnostics.model import AD_HOC, Diagnostic, Origin, Severity
from pyplay.base.source import pasted
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.splitter import parse_kv
from pyplay.base.source.text import Trusted
from pyplay.base.source.yaml import load_text
from pyplay.language.inventory.patterns import select
from pyplay.language.playbook.action_table import traits_of
from pyplay.report.names import ReporterChoice, select_reporters
from pyplay.report.reporters.tree import TreeReporter
from pyplay.run.runs import Observing, run_playbooks
lazy from pyplay.run.console import Console
lazy from pyplay.run.project import Project
lazy from pyplay.run.request import RunRequest
lazy from pyplay.tasks.run_mode import RunMode

REFUSED_MODULES = frozenset({"import_playbook"})

ARGUMENTS = "<-a>"


def reporters(settings: Settings, *, one_line: bool) -> ReporterChoice:
    """Select the reporters of an ad-hoc command: `minimal` or `oneline`.

    With the setting `bin_ansible_callbacks`, the callbacks configured for playbooks are used too.
    """
    stdout_reporter = "oneline" if one_line else "minimal"
    if not settings.bin_ansible_callbacks:
        return ReporterChoice(stdout_reporter)
    uses_configured = settings.stdout_callback != "default" and not one_line  # as in ansible-core
    return select_reporters(
        settings.stdout_callback if uses_configured else stdout_reporter,
        settings.callbacks_enabled,
    )


def list_hosts(project: Project, pattern: str) -> str:
    """Return the text of --list-hosts."""
    pattern = _render(project, pattern)
    project.check_hosts(pattern)
    hosts = select(project.inventory, pattern, limit=project.options.limit, on_warning=project.warn)
    return "".join([f"  hosts ({len(hosts)}):\n", *(f"    {host.name}\n" for host in hosts)])


def run(project: Project, console: Console, mode: Callable[[], RunMode], observing: Observing = nullcontext) -> int:
    """Run the module on the hosts and return the exit code. Raises AuthorError."""
    request = project.request
    name = _render(project, request.module_name or project.settings.module_name)
    arguments = request.module_args or project.settings.module_args or ""
    pattern = _render(project, request.pattern or "")
    request = replace(request, pattern=pattern, module_args=arguments)
    _check_module(name, request)
    project.check_hosts(pattern)
    if not select(project.inventory, pattern, limit=project.options.limit, on_warning=project.warn):
        project.warn(Diagnostic("no-hosts", "No hosts matched, nothing to do", severity=Severity.WARNING))
        return 0
    if request.tree:
        reporter = console.reporter
        reporter.add(TreeReporter(console.output, request.tree, reporter.warn))
    project.send_warnings_to(lambda diagnostic: console.warn(locate_in_arguments(diagnostic, arguments)))
    if pasted.has_curly_pair(arguments):
        project.warn(pasted.curly_quotes(Origin(ARGUMENTS, 1, 1)))
    with locating_errors(arguments):
        plays = project.loader.load_text(_generate_playbook(name, request), AD_HOC, basedir=project.directory)
        return run_playbooks(project, console, [("", plays)], project.caller.zygote, mode=mode, observing=observing)


def _render(project: Project, text: str) -> str:
    """Return `text` with its templates rendered; only extra variables are available so far."""
    return str(project.render(Trusted(text, Origin(AD_HOC)), project.extra_vars))


def _check_module(name: str, request: RunRequest, where: str = "with -a") -> None:
    short = short_name(name)
    if short in REFUSED_MODULES:
        diagnostic = Diagnostic(
            "adhoc-module",
            f"`{name}` cannot be run on its own",
            Origin("<command line>"),
            help="write a playbook",
        )
        raise OptionsError([diagnostic])
    if _is_command(short) and not request.module_args:
        diagnostic = Diagnostic(
            "adhoc-args",
            f"no argument passed to the {short} module",
            Origin("<command line>"),
            help=f"pass the command {where}",
        )
        raise OptionsError([diagnostic])


def _generate_playbook(name: str, request: RunRequest) -> str:
    play = {"name": "Ad-hoc", "hosts": request.pattern, "gather_facts": False, "tasks": [task_of(name, request)]}
    return json.dumps([play])


def task_of(name: str, request: RunRequest, where: str = "with -a") -> dict[str, Any]:
    """Return the task that runs the module `name`, as a playbook would write it. Raises AuthorError.

    `where` says, for a hint, where the user writes the arguments.
    """
    _check_module(name, request, where)
    task: dict[str, Any] = {"name": name, "action": name}
    arguments = request.module_args.strip()
    if arguments.startswith("{") and (not _is_command(name) or _is_json(arguments)):
        task["args"] = json.loads(arguments) if _is_json(arguments) else load_text(request.module_args, ARGUMENTS)
    elif arguments:
        if not _is_command(name):
            parse_kv(Trusted(request.module_args, Origin(ARGUMENTS, 1, 1)))  # raises with the error's location
        task["action"] = f"{name} {arguments}"
    if request.background:
        task["async"] = request.background
    if request.background and request.poll is not None:
        task["poll"] = request.poll
    if request.task_timeout:
        task["timeout"] = request.task_timeout
    return task


def _is_command(module: str) -> bool:
    return traits_of(module).shown == "output"


def _is_json(arguments: str) -> bool:
    try:
        json.loads(arguments)
    except ValueError:
        return False
    return True


@contextmanager
def locating_errors(arguments: str, place: str = ARGUMENTS) -> Generator[None]:
    """Within the block, relocate any PlaybookError about the generated play to `arguments`, which is called `place`."""
    try:
        yield
    except PlaybookError as error:
        raise PlaybookError(locate_in_arguments(each, arguments, place) for each in error.diagnostics) from error


def locate_in_arguments(diagnostic: Diagnostic, arguments: str, place: str = ARGUMENTS) -> Diagnostic:
    """Return `diagnostic` with a location in `arguments`, the text of `-a`.

    A diagnostic that already points into that text keeps its position. Otherwise, it is pointed at the argument that it
    concerns, or at the start of the text if that argument is not found. If `arguments` is empty, the location is
    removed.
    """
    origin = diagnostic.origin
    if origin is None or origin.path not in (AD_HOC, ARGUMENTS):
        return diagnostic
    if not arguments:
        return replace(diagnostic, origin=None)
    if origin.path == ARGUMENTS and origin.line:
        line, column, length = origin.line, origin.column, diagnostic.length
    else:
        match = (
            re.search(rf"(?<![\w.]){re.escape(diagnostic.key)}(?=['\"]?\s*[=:])", arguments) if diagnostic.key else None
        )
        start, length = (match.start(), len(diagnostic.key)) if match else (0, 0)
        line = arguments.count("\n", 0, start) + 1
        column = start - arguments.rfind("\n", 0, start)
    source = arguments.split("\n")[line - 1]
    return replace(diagnostic, origin=Origin(place, line, column), length=length, source=source)
