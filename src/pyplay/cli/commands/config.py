"""`pyplay config`: list settings, show their values and origins, and validate a configuration."""

from __future__ import annotations

import json
import os
import sys
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from pyplay.cli import options as o
from pyplay.cli.about import version_option
from pyplay.diagnostics.errors import AuthorError, OptionsError
from pyplay.diagnostics.render import render_text

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from pyplay.source.config.plugin_settings import PluginOption
    from pyplay.source.settings import Settings

HELP = {"help_option_names": ["-h", "--help"]}
KINDS = (
    *("all", "base", "become", "cache", "callback", "cliconf", "connection", "httpapi", "inventory", "lookup"),
    *("netconf", "shell", "vars", "action"),
)
WHERE = (
    o.option("-c", "--config", "config_file", metavar="FILE", help="Read this configuration file."),
    o.option(
        "-t",
        "--type",
        "kind",
        type=click.Choice(KINDS),
        default="base",
        help="Which settings to show: a plugin type, all, or base (no plugins).",
    ),
)
CHANGED = o.option(
    "--only-changed", "--changed-only", "only_changed", is_flag=True, help="Show only non-default values."
)
DUMP = o.option(
    "-f",
    "--format",
    "form",
    type=click.Choice(("display", "json", "yaml")),
    default="display",
    help="The output format.",
)
LIST = o.option(
    "-f", "--format", "form", type=click.Choice(("yaml", "json")), default="yaml", help="The output format."
)
INIT = o.option(
    "-f", "--format", "form", type=click.Choice(("ini", "env", "vars")), default="ini", help="The format to write."
)
VALIDATE = o.option(
    "-f", "--format", "form", type=click.Choice(("ini", "env")), default="ini", help="The source to check."
)
DISABLED = o.option("--disabled", is_flag=True, help="Comment out every setting.")
PLUGINS = click.argument("plugins", nargs=-1, metavar="[PLUGIN]...")


@click.group(context_settings=HELP)
@o.shared(o.COMMON)
@version_option
def command(**_params: Any) -> None:
    """Show the available settings, their values and where they were set."""


@command.command("list", cls=o.Command, context_settings=HELP)
@o.shared(WHERE, (LIST,), o.COMMON)
@PLUGINS
def list_settings(**params: Any) -> int:
    """Describe all settings."""
    from pyplay.cli.tools.config_text import described  # noqa: PLC0415  # the tables of settings are long

    return _show(described(params["kind"], _plugins(params)), params["form"])


@command.command(cls=o.Command, context_settings=HELP)
@o.shared(WHERE, (DUMP, CHANGED), o.COMMON)
@PLUGINS
def dump(**params: Any) -> int:
    """Show the value and origin of every setting."""
    from pyplay.cli.tools.config_text import dumped, dumped_text  # noqa: PLC0415  # the tables of settings are long
    from pyplay.source.config.catalogue import Catalogue  # noqa: PLC0415  # as above

    settings = _settings(params)
    if settings.config_file is None and params["verbose"]:
        sys.stdout.write("No config file found; using defaults\n")
    catalogue = Catalogue(settings, _environ(params), os.getcwd())  # noqa: PTH109  # str paths
    entries = dumped(
        catalogue,
        params["kind"],
        _plugins(params),
        config_file=settings.config_file,
        only_changed=params["only_changed"],
    )
    if params["form"] == "display":
        sys.stdout.write(dumped_text(entries))
        return 0
    return _show(entries, params["form"])


@command.command(cls=o.Command, context_settings=HELP)
@o.shared(WHERE, o.COMMON)
@PLUGINS
def view(**params: Any) -> int:
    """Show the configuration file in use."""
    path = _settings(params).config_file
    if path is None:
        raise AuthorError.of("no-config", "no configuration file found", help="run `pyplay config init` to create one")
    sys.stdout.write(Path(path).read_text(encoding="utf-8-sig"))
    return 0


@command.command(cls=o.Command, context_settings=HELP)
@o.shared(WHERE, (INIT, DISABLED), o.COMMON)
@PLUGINS
def init(**params: Any) -> int:
    """Write a configuration with every setting at its default."""
    from pyplay.cli.tools.config_text import initial  # noqa: PLC0415  # the tables of settings are long

    sys.stdout.write(initial(params["form"], params["kind"], _plugins(params), disabled=params["disabled"]))
    return 0


@command.command(cls=o.Command, context_settings=HELP)
@o.shared(WHERE, (VALIDATE,), o.COMMON)
@PLUGINS
def validate(**params: Any) -> int:
    """Report unknown settings in a configuration.

    Checks the configuration file or the environment. The settings of all plugins are accepted.
    """
    from pyplay.cli.tools.config_check import unknown_in_file, unknown_variables  # noqa: PLC0415  # as above
    from pyplay.source.config.catalogue import Catalogue  # noqa: PLC0415  # as above

    settings = _settings(params)
    Catalogue(settings, _environ(params), os.getcwd()).base()  # noqa: PTH109  # raises for invalid values
    if params["form"] == "env":
        faults = unknown_variables(os.environ)
    else:
        faults = unknown_in_file(settings.config_file) if settings.config_file else []
    for fault in faults:
        click.echo(render_text(fault), err=True)
    if not faults:
        sys.stdout.write("The configuration is valid.\n")
    return 1 if faults else 0


def _plugins(params: Mapping[str, Any]) -> Sequence[PluginOption]:
    """Return the options of the plugins that the command names, else of all of its type. Raises OptionsError."""
    from pyplay.cli.tools.config_plugins import plugin_options  # noqa: PLC0415  # the tables of settings are long
    from pyplay.source.config.plugin_settings import PLUGIN_OPTIONS  # noqa: PLC0415  # as above
    from pyplay.source.settings import load_settings  # noqa: PLC0415  # as above

    if params["kind"] in ("base", "all"):
        return PLUGIN_OPTIONS
    here = str(Path.cwd())
    return plugin_options(params["kind"], params["plugins"], load_settings(_environ(params), here), here)


def _environ(params: Mapping[str, Any]) -> dict[str, str]:
    """Return the effective environment. Raises OptionsError if the configuration file is missing."""
    environ = dict(os.environ)
    if params["config_file"]:
        path = Path(params["config_file"]).expanduser()
        if not path.is_file():
            raise OptionsError.of("no-config", f"configuration file {path} not found")
        environ["PYPLAY_CONFIG"] = str(path)
    return environ


def _settings(params: Mapping[str, Any]) -> Settings:
    """Return the settings. Raises OptionsError."""
    from pyplay.source.settings import load_settings  # noqa: PLC0415  # --help needs no table

    settings = load_settings(_environ(params), os.getcwd())  # noqa: PTH109  # str paths
    for warning in settings.warnings:
        click.echo(render_text(warning), err=True)
    return settings


def _show(value: Any, form: str) -> int:
    if form == "json":
        sys.stdout.write(json.dumps(value, indent=4) + "\n")
    else:
        import yaml  # noqa: PLC0415  # only for this form

        write: Any = yaml.safe_dump
        sys.stdout.write(write(value, sort_keys=False, allow_unicode=True))
    return 0
