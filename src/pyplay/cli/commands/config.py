"""`pyplay config`: list settings, show their values and origins, and validate a configuration."""

import json
import os
import sys
from collections.abc import Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any

import click
lazy import yaml

from pyplay.base.diagnostics.errors import AuthorError, OptionsError
from pyplay.base.source.decoding import to_utf8
from pyplay.base.source.diagnostic_text import render_text
from pyplay.cli import options as o
from pyplay.cli.about import version_option
lazy from pyplay.base.config.catalogue import Catalogue
lazy from pyplay.base.config.listing import default_config, describe_settings, dump_settings, format_dump
lazy from pyplay.base.config.plugin_settings import PLUGIN_OPTIONS, PluginOption
lazy from pyplay.base.config.settings import Settings, load_settings
lazy from pyplay.base.config.validation import unknown_in_file, unknown_variables
lazy from pyplay.commands.doc.plugin_settings import all_plugin_options, plugin_options, unknown_settings

KINDS = (
    *("all", "base", "become", "cache", "callback", "cliconf", "connection", "httpapi", "inventory", "lookup"),
    *("netconf", "shell", "vars", "action"),
)
SOURCE_OPTIONS = (
    o.option("-c", "--config", "config_file", metavar="FILE", help="Read this configuration file."),
    o.option(
        "-t",
        "--type",
        "kind",
        type=click.Choice(KINDS),
        default="base",
        metavar="TYPE",
        help=f"Which settings to show: {', '.join(KINDS)}. The default, base, omits those of plugins.",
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


@click.group(cls=o.Group)
@o.shared(o.COMMON)
@version_option
def command(**_params: Any) -> None:
    """Show the available settings, their values and where they were set."""


@command.command("list")
@o.shared(SOURCE_OPTIONS, (LIST,), o.COMMON)
@PLUGINS
def list_settings(**params: Any) -> int:
    """Describe all settings."""
    return _print_data(describe_settings(params["kind"], _plugins(params)), params["form"])


@command.command()
@o.shared(SOURCE_OPTIONS, (DUMP, CHANGED), o.COMMON)
@PLUGINS
def dump(**params: Any) -> int:
    """Show the value and origin of every setting."""
    settings = _settings(params)
    if settings.config_file is None and params["verbose"]:
        sys.stdout.write("No config file found; using defaults\n")
    catalogue = Catalogue(settings, _environ(params), os.getcwd())  # noqa: PTH109  # str paths
    entries = dump_settings(
        catalogue,
        params["kind"],
        _plugins(params),
        config_file=settings.config_file,
        only_changed=params["only_changed"],
    )
    if params["form"] == "display":
        sys.stdout.write(format_dump(entries))
        return 0
    return _print_data(entries, params["form"])


@command.command()
@o.shared(SOURCE_OPTIONS, o.COMMON)
@PLUGINS
def view(**params: Any) -> int:
    """Show the configuration file in use."""
    path = _settings(params).config_file
    if path is None:
        raise AuthorError.of("no-config", "no configuration file found", help="run `pyplay config init` to create one")
    sys.stdout.write(to_utf8(Path(path).read_bytes()).decode(errors="replace").replace("\r\n", "\n"))
    return 0


@command.command()
@o.shared(SOURCE_OPTIONS, (INIT, DISABLED), o.COMMON)
@PLUGINS
def init(**params: Any) -> int:
    """Print a configuration with every setting at its default."""
    sys.stdout.write(default_config(params["form"], params["kind"], _plugins(params), disabled=params["disabled"]))
    return 0


@command.command()
@o.shared(SOURCE_OPTIONS, (VALIDATE,), o.COMMON)
@PLUGINS
def validate(**params: Any) -> int:
    """Report unknown settings in a configuration.

    Checks the configuration file or the environment. The settings of all plugins are accepted.
    """
    settings = _settings(params)
    Catalogue(settings, _environ(params), os.getcwd()).base()  # noqa: PTH109  # raises for invalid values
    if params["form"] == "env":
        errors = unknown_settings(partial(unknown_variables, os.environ), settings)
    else:
        path = settings.config_file
        errors = unknown_settings(partial(unknown_in_file, path), settings) if path else []
    for error in errors:
        click.echo(render_text(error), err=True)
    if not errors:
        sys.stdout.write("The configuration is valid.\n")
    return 1 if errors else 0


def _plugins(params: Mapping[str, Any]) -> Sequence[PluginOption]:
    """Return the options of the plugins named on the command line, or else of all plugins of the chosen type.

    Raises OptionsError for an unknown plugin.
    """
    if params["kind"] == "base":
        return PLUGIN_OPTIONS
    cwd = str(Path.cwd())
    settings = load_settings(_environ(params), cwd)
    if params["kind"] == "all":
        return all_plugin_options(settings, cwd)
    return plugin_options(params["kind"], params["plugins"], settings, cwd)


def _environ(params: Mapping[str, Any]) -> dict[str, str]:
    """Return the environment, with `--config` applied as `PYPLAY_CONFIG`.

    Raises OptionsError if that file is missing.
    """
    environ = dict(os.environ)
    if params["config_file"]:
        path = Path(params["config_file"]).expanduser()
        if not path.is_file():
            raise OptionsError.of("no-config", f"configuration file {path} not found")
        environ["PYPLAY_CONFIG"] = str(path)
    return environ


def _settings(params: Mapping[str, Any]) -> Settings:
    """Load the settings and print their warnings. Raises OptionsError."""
    settings = load_settings(_environ(params), os.getcwd())  # noqa: PTH109  # str paths
    for warning in settings.warnings:
        click.echo(render_text(warning), err=True)
    return settings


def _print_data(value: Any, form: str) -> int:
    if form == "json":
        sys.stdout.write(json.dumps(value, indent=4) + "\n")
    else:
        write: Any = yaml.safe_dump
        sys.stdout.write(write(value, sort_keys=False, allow_unicode=True))
    return 0
