"""The options of `pyplay apply FILE`: they may change how hosts are reached and what is shown, never what is done."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING, Any

import click
from click.core import ParameterSource

from pyplay.cli import options as o
from pyplay.diagnostics.errors import OptionsError

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

_PASSWORDS = (
    {"ask_pass", "connection_password_file"},
    {"ask_become_pass", "become_password_file"},
    {"ask_vault_pass", "vault_password_file", "vault_id"},
)
"""The ways to give each password. If the apply uses one, the plan's is dropped."""
_FILES = frozenset({"private_key", "connection_password_file", "become_password_file", "vault_password_file"})
_ALLOWED = frozenset({"forks", "parallelism", "lock_timeout", "no_refresh", "diff", "verbose"}).union(*_PASSWORDS)


def options_beside_file(context: click.Context, own: Sequence[Callable[..., Any]]) -> dict[str, Any]:
    """Return the options that replace those of a saved plan; `own` are the options of applying itself.

    Raises OptionsError for an option that would have changed the plan.
    """
    allowed = _ALLOWED | {each.name for each in click.command()(o.shared(own, o.CONNECTION)(lambda: None)).params}
    options: dict[str, Any] = {}
    for parameter in context.command.params:
        name = parameter.name or ""
        if isinstance(parameter, click.Option) and context.get_parameter_source(name) is ParameterSource.COMMANDLINE:
            if name not in allowed:
                flag = next(word for word in parameter.opts if word.startswith("--"))
                message = f"{flag} cannot be used with a saved plan; pass it to `pyplay plan`"
                raise OptionsError.of("plan-option", message)
            options[name] = _anchored(name, context.params[name])
    dropped = {name: None for ways in _PASSWORDS if not ways.isdisjoint(options) for name in ways}
    return {"verbose": 0, **dropped, **options}


def _anchored(name: str, value: Any) -> Any:
    """Return an option's value with absolute paths: the apply continues in the plan's directory."""
    if value.__class__ is tuple:
        return tuple(_anchored(name, each) for each in value)
    if name == "vault_id":
        label, at, source = value.partition("@") if "@" in value else ("", "", value)
        return value if source in ("prompt", "prompt_ask_vault_pass") else label + at + _absolute(source)
    return _absolute(value) if name in _FILES and value != "-" else value


def _absolute(path: str) -> str:
    return os.path.abspath(os.path.expanduser(path))  # noqa: PTH100, PTH111  # links stay as written
