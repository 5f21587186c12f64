"""The options that choose the format of a plan or a drift report, and the output in that format."""

from collections.abc import Collection, Mapping
from typing import Any
lazy import json

import click
from click.core import ParameterSource

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.cli import options as o
from pyplay.cli.tools import shared_options
lazy from pyplay.run.console import Console
lazy from pyplay.state.plan.render import drift_text, markdown, plan_text
lazy from pyplay.state.plan.render.document import without_diffs

FORMAT = shared_options.formats(
    "text", "json", "markdown", text="The output format; markdown is for pull request comments."
)
NO_DIFF = (o.option("--no-diff", is_flag=True, help="Omit file contents from the output."),)


def format_of(params: Mapping[str, Any], default: str = "text") -> str:
    """Return the format that a command's options ask for. Raises OptionsError if they ask for two."""
    chosen = params["output_format"]
    if params["as_json"] and chosen not in (None, "json"):
        raise OptionsError.of("plan-option", f"--json cannot be used with --format {chosen}", help="omit one of them")
    return "json" if params["as_json"] else chosen or default


def show(document: Any, console: Console, output_format: str, *, is_drift: bool = False, no_diff: bool = False) -> None:
    """Write the document of a plan, or of a drift report."""
    if no_diff:
        document = without_diffs(document)
    output = console.output if output_format == "text" else console.verbatim_output
    if output_format == "json":
        output.out(json.dumps(document, indent=2) + "\n")
    elif output_format == "markdown":
        (markdown.write_drift if is_drift else markdown.write_plan)(document, output)
    elif is_drift:
        drift_text.write_drift(document, output)
    else:
        plan_text.PlanText(output).write(document)


def refuse_other_options(mode: str, allowed: Collection[str | None]) -> None:
    """Raise OptionsError if the current command line has an option that means nothing with the option `mode`."""
    context = click.get_current_context()
    for parameter in context.command.params:
        is_given = context.get_parameter_source(parameter.name or "") is ParameterSource.COMMANDLINE
        if isinstance(parameter, click.Option) and is_given and mode not in parameter.opts:
            if parameter.name in allowed:
                continue
            name = max(parameter.opts, key=len)
            raise OptionsError.of("plan-option", f"{name} cannot be used with {mode}")
