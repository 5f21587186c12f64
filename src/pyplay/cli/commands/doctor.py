"""`pyplay doctor [PLAYBOOK…]`: find what stands in the way of running a project with pyplay."""

from __future__ import annotations

import os
from functools import partial
from typing import Any

import click

from pyplay.cli import options as o


@click.command(cls=o.Command)
@o.option("--portable", is_flag=True, help="Also list what ansible-core would refuse, with its portable form.")
@o.option("--executor", metavar="URL", help="Also check this cluster's broker, certificates, workers and zones.")
@o.shared(o.INVENTORY_SOURCES, o.LIMIT, o.PROJECT, o.VAULT, o.COMMON)
@click.argument("playbooks", nargs=-1, metavar="[PLAYBOOK...]")
def command(**params: Any) -> int:
    """Check whether a project can switch to pyplay, without contacting a host."""
    from pyplay.base.config.settings import load_settings  # noqa: PLC0415
    from pyplay.base.config.validation import unknown_in_file  # noqa: PLC0415  # --help needs none of it
    from pyplay.commands.doc.plugin_settings import unknown_settings  # noqa: PLC0415
    from pyplay.commands.doctor.examine import examine  # noqa: PLC0415

    findings = examine(o.request({**params, "verbose": 0}), o.caller(params), portable=params["portable"])
    settings = load_settings(os.environ, os.getcwd())  # noqa: PTH109  # str paths
    config = settings.config_file
    for unknown in unknown_settings(partial(unknown_in_file, config), settings) if config else ():
        findings.add("setting", unknown.message, unknown.origin, unknown.help)
    click.echo(findings.as_text(verbose=bool(params["verbose"])), nl=False)
    return 1 if findings.blockers else 0
