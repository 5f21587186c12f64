"""The options that mean the same on all of pyplay's own commands. Ansible's commands keep Ansible's options."""

from collections.abc import Callable
from typing import Any

import click

from pyplay.base.source.shapes import is_map
from pyplay.cli.options import option

type Decorator = Callable[[Any], Any]

_FORMAT_KEY = "pyplay.format"


def check(name: str = "check", text: str = "Show what would be done, and change nothing.", **more: Any) -> Decorator:
    """Return the option to change nothing, as the parameter `name`."""
    return option("-C", "--check", name, is_flag=True, help=text, **more)


def auto_approve(text: str = "Do not ask for confirmation.") -> Decorator:
    """Return the option not to ask."""
    return option("-y", "--auto-approve", is_flag=True, help=text)


def output(text: str, **more: Any) -> Decorator:
    """Return the option that names the file to write."""
    return option("-o", "--output", metavar="FILE", help=text, **more)


def exit_code(finding: str, *, default: bool = False) -> Decorator:
    """Return the option to exit with 2 on a `finding`. Where that is the `default`, it has a negation."""
    name = "--exit-code" + "/--no-exit-code" * default
    text = f"Exit with 2 if {finding}{' (default)' * default}."
    return option(name, is_flag=True, default=default, help=text)


def formats(*names: str, text: str = "The output format.") -> tuple[Decorator, ...]:
    """Return `--format` and `--json`, as the parameters `output_format` and `as_json`."""
    return _format(names, help=text), _json()


def _format(names: tuple[str, ...], **more: Any) -> Decorator:
    return option("--format", "output_format", type=click.Choice(names), metavar="|".join(names), **more)


def _json(**more: Any) -> Decorator:
    return option("--json", "as_json", is_flag=True, help="The same as --format json.", **more)


def _note_format(context: click.Context, _option: click.Parameter, value: str | None) -> None:
    context.meta[_FORMAT_KEY] = value


def _wants_json(context: click.Context, _option: click.Parameter, value: bool) -> bool:  # noqa: FBT001  # called by click
    if value and context.meta[_FORMAT_KEY] == "text":
        raise click.UsageError("--json cannot be used with --format text", context)
    return value or context.meta[_FORMAT_KEY] == "json"


TEXT_OR_JSON = (
    _format(("text", "json"), help="The output format.", is_eager=True, expose_value=False, callback=_note_format),
    _json(callback=_wants_json),
)
"""The options of a command with just these two formats. It gets only the parameter `as_json`."""


def versioned(document: Any) -> Any:
    """Return a JSON object with its `format_version`. An array has no place for one, so each of its objects gets it."""
    if is_map(document):
        return {"format_version": 1, **document}
    return [versioned(member) for member in document]
