"""Generate and run the play of an ad-hoc command."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Any

from pyplay.cli.running.adhoc_faults import ARGUMENTS, placed, placing
from pyplay.cli.running.run import run_playbooks
from pyplay.diagnostics.errors import OptionsError
from pyplay.diagnostics.model import AD_HOC, Diagnostic, Origin, Severity
from pyplay.inventory.patterns import select
from pyplay.playbook.action_table import traits_of
from pyplay.report.names import ReporterChoice, select_reporters
from pyplay.report.reporters.tree import TreeReporter
from pyplay.source.prefixes import short_name
from pyplay.source.splitter import parse_kv
from pyplay.source.text import Trusted
from pyplay.source.yaml import load_text

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.cli.running.session import Session
    from pyplay.source.settings import Settings
    from pyplay.workers.processes.zygote import Zygote

REFUSED = frozenset({"import_playbook"})


def reporters(settings: Settings, *, one_line: bool) -> ReporterChoice:
    """Return the reporters of an ad-hoc command: its own, and with `bin_ansible_callbacks` the playbook ones."""
    shows = "oneline" if one_line else "minimal"
    if not settings.bin_ansible_callbacks:
        return ReporterChoice(shows)
    chosen = settings.stdout_callback != "default" and not one_line  # as in ansible-core
    return select_reporters(settings.stdout_callback if chosen else shows, settings.callbacks_enabled)


def list_hosts(session: Session, pattern: str) -> str:
    """Return the text of --list-hosts."""
    pattern = _rendered(session, pattern)
    session.check_hosts(pattern)
    hosts = select(session.inventory, pattern, limit=session.options.limit, on_warning=session.warn)
    return "".join([f"  hosts ({len(hosts)}):\n", *(f"    {host.name}\n" for host in hosts)])


def run(session: Session, params: Mapping[str, Any], zygote: Zygote | None = None) -> int:
    """Run the module on the hosts and return the exit code; `zygote` as for `run_playbooks`. Raises AuthorError."""
    name = _rendered(session, params["module_name"] or session.settings.module_name)
    arguments = params["module_args"] or session.settings.module_args or ""
    params = {**params, "pattern": _rendered(session, params["pattern"]), "module_args": arguments}
    _check(name, params)
    session.check_hosts(params["pattern"])
    if not select(session.inventory, params["pattern"], limit=session.options.limit, on_warning=session.warn):
        session.warn(Diagnostic("no-hosts", "No hosts matched, nothing to do", severity=Severity.WARNING))
        return 0
    if params["tree"]:
        reporter = session.screen.reporter
        reporter.add(TreeReporter(session.screen.output, params["tree"], reporter.warn))
    session.place_warnings(lambda fault: placed(fault, arguments))
    with placing(arguments):
        plays = session.loader.load_text(_playbook(name, params), AD_HOC, basedir=session.directory)
        return run_playbooks(session, [("", plays)], zygote)


def _rendered(session: Session, text: str) -> str:
    """Return `text` with its templates rendered; only extra variables are available so far."""
    return str(session.render(Trusted(text, Origin(AD_HOC)), session.extra_vars))


def _check(name: str, params: Mapping[str, Any]) -> None:
    short = short_name(name)
    if short in REFUSED:
        fault = Diagnostic(
            "adhoc-module", f"`{name}` cannot be run on its own", Origin("<command line>"), help="write a playbook"
        )
        raise OptionsError([fault])
    if _is_command(short) and not params["module_args"]:
        fault = Diagnostic(
            "adhoc-args",
            f"no argument passed to the {short} module",
            Origin("<command line>"),
            help="pass the command with -a",
        )
        raise OptionsError([fault])


def _playbook(name: str, params: Mapping[str, Any]) -> str:
    task: dict[str, Any] = {"name": name, "action": name}
    words = params["module_args"].strip()
    if words.startswith("{") and (not _is_command(name) or _is_json(words)):
        task["args"] = json.loads(words) if _is_json(words) else load_text(params["module_args"], ARGUMENTS)
    elif words:
        if not _is_command(name):
            parse_kv(Trusted(params["module_args"], Origin(ARGUMENTS, 1, 1)))  # raises with the error's location
        task["action"] = f"{name} {words}"
    if params["background"]:
        task["async"] = params["background"]
    if params["background"] and params["poll"] is not None:
        task["poll"] = params["poll"]
    if params["task_timeout"]:
        task["timeout"] = params["task_timeout"]
    play = {"name": "Ad-hoc", "hosts": params["pattern"], "gather_facts": False, "tasks": [task]}
    return json.dumps([play])


def _is_command(module: str) -> bool:
    return traits_of(module).shown == "output"


def _is_json(words: str) -> bool:
    try:
        json.loads(words)
    except ValueError:
        return False
    return True
