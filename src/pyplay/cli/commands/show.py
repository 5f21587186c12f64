"""`pyplay show`: show a saved plan."""

import os
from typing import Any

import click

from pyplay.cli import options as o
from pyplay.cli.tools.report_options import FORMAT, NO_DIFF, format_of, show
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.base.config.settings import load_settings
lazy from pyplay.base.user_key import find_key
lazy from pyplay.language.templating.secrets import SecretTexts
lazy from pyplay.run.console import Console
lazy from pyplay.state.plan.file.plan_file import read_document


@click.command(cls=o.Command)
@o.shared(FORMAT, o.DIFF, NO_DIFF, o.COMMON)
@click.argument("path", metavar="PLAN")
def command(*, path: str, verbose: int, **params: Any) -> int:
    """Show a saved plan."""
    document = read_document(path, find_key(os.environ), shows_private=params["diff"])
    settings = load_settings(os.environ, os.getcwd()).changed(progress="never")  # noqa: PTH109  # str paths
    console = Console(settings, RunOptions(verbosity=verbose), SecretTexts())
    show(document, console, format_of(params), no_diff=params["no_diff"])
    return 0
