"""Check a cluster: its certificates, its broker, its workers, and that each zone has one. No task is sent."""

import datetime as dt
from collections import Counter
from collections.abc import Sequence
from contextlib import suppress

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.executor.cluster.nodes import await_replies, fit_nodes, why_unfit
from pyplay.executor.cluster.server import Server, validity
from pyplay.language.playbook.model import Play
from pyplay.run.cluster import Zones, check_served, refusals
lazy from pyplay.commands.doctor.findings import Findings
lazy from pyplay.run.project import Project

_NOTICE = dt.timedelta(days=14)


def check_cluster(project: Project, plays: Sequence[Play], findings: Findings) -> None:
    """Add the findings about the project's executor. Raises AuthorError for the fault that ends the check."""
    server = Server.of(project.settings.executor, project.settings.executor_timeout)
    for refusal in refusals(project, plays):
        findings.add_diagnostic(refusal, is_ours=True)
    for path in server.files[:2]:
        with suppress(OSError, ValueError):  # `check` explains these
            _check_dates(findings, f"the certificate {path}", *validity(path))
    server.check()
    findings.add("cluster", f"the broker at {server} accepts messages, and requires mutual TLS")
    with suppress(OSError):
        _check_dates(findings, "the broker's certificate", *validity(server.certificate()))
    hosts = _hosts_by_zone(project, plays, findings)
    replies = await_replies(server, hosts, 2 * server.interval, quiet=server.interval / 2)
    for name, reply in replies:
        if why := why_unfit(reply):
            hint = "a worker needs the controller's version of pyplay, and its minor version of Python"
            findings.add(
                "warning", f"the worker {name} is not used: it {why}", hint=hint if why.startswith("runs") else ""
            )
            continue
        versions = f"pyplay {reply['version']} on Python {reply['python']}"
        findings.add("cluster", f"the worker {name} runs {versions}, and serves {', '.join(reply['zones'])}")
        if dates := reply.get("certificate"):
            _check_dates(findings, f"the certificate of {name}", *map(dt.datetime.fromisoformat, dates))
    for name, count in Counter(name for name, _ in replies).items():
        if count > 1:
            findings.add("warning", f"{count} workers are named {name}", hint="give each a unique --hostname")
    check_served(server, fit_nodes(replies), hosts)
    if hosts:
        findings.add("cluster", f"every zone has a worker: {', '.join(sorted(hosts))}")


def _check_dates(findings: Findings, name: str, begins: dt.datetime, ends: dt.datetime) -> None:
    now = dt.datetime.now(dt.UTC)
    if now < begins:
        findings.add("blocker", f"{name} is not valid before {begins:%F %R} UTC", hint="check this machine's clock")
    elif now > ends:
        findings.add("blocker", f"{name} expired on {ends:%F}", hint="renew it")
    elif now > ends - _NOTICE:
        findings.add("warning", f"{name} expires on {ends:%F}", hint="renew it")
    else:
        findings.add("cluster", f"{name} is valid until {ends:%F}")


def _hosts_by_zone(project: Project, plays: Sequence[Play], findings: Findings) -> dict[str, list[str]]:
    """Return the hosts of `plays`, or without any, those of the inventory."""
    try:
        everywhere = project.loader.empty_play(project.directory)
        return Zones(project, plays or [everywhere]).hosts
    except AuthorError:  # the other checks report it
        findings.add("not_checked", "the zones, since the hosts are not known")
        return {}
