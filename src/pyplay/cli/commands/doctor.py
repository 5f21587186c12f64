"""`pyplay doctor [PLAYBOOK…]`: find what stands in the way of running a project with pyplay."""

import os
from collections.abc import Iterable
from contextlib import closing
from functools import partial
from typing import Any
lazy import json

import click

from pyplay.base.diagnostics.model import Diagnostic
from pyplay.cli import options as o
from pyplay.cli.tools import shared_options
lazy from pyplay.base.config.settings import Settings, load_settings
lazy from pyplay.base.config.validation import unknown_in_file
lazy from pyplay.cli.tools.step_line import StepLine
lazy from pyplay.commands.doc.plugin_settings import unknown_settings
lazy from pyplay.commands.doctor.examine import Scope, examine


@click.command(cls=o.Command)
@o.option(
    "--portable", is_flag=True, help="Also list the syntax that ansible-core would reject, and portable alternatives."
)
@o.option("--executor", metavar="URL", help="Also check this cluster's broker, certificates, workers and zones.")
@o.shared(shared_options.TEXT_OR_JSON, o.INVENTORY_SOURCES, o.LIMIT, o.PROJECT, o.VAULT, o.COMMON)
@click.argument("playbooks", nargs=-1, metavar="[PLAYBOOK...]")
def command(**params: Any) -> int:
    """Check whether a project can switch to pyplay, without contacting a host."""
    with closing(StepLine(load_settings(os.environ, os.getcwd()).progress)) as line:  # noqa: PTH109  # str paths
        scope = Scope(_unknown, line.show, params["portable"])
        findings = examine(o.request({**params, "verbose": 0}), o.caller(params), scope)
    if params["as_json"]:
        click.echo(json.dumps(shared_options.versioned(findings.document()), indent=2))
    else:
        click.echo(findings.as_text(verbose=bool(params["verbose"])), nl=False)
    return 0 if findings.is_ready else 1


def _unknown(settings: Settings) -> Iterable[Diagnostic]:
    return unknown_settings(partial(unknown_in_file, settings.config_file), settings) if settings.config_file else ()
