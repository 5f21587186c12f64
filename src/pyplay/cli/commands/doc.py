"""`pyplay doc`: describe keywords, modules, filters, tests and lookups, or print a schema for editors."""

import json
import os
import sys
from collections.abc import Mapping
from typing import Any

import click

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.cli import options as o
from pyplay.cli.about import version_option
lazy from pyplay.base.config.settings import load_settings
lazy from pyplay.base.source.diagnostic_text import render_core_form
lazy from pyplay.commands.doc import builtin, core_json, files, lookup, text
lazy from pyplay.language.inventory.export import json_text

KINDS = (
    *("module", "keyword", "filter", "test", "lookup", "become", "cache", "callback", "cliconf", "connection"),
    *("httpapi", "inventory", "netconf", "role", "shell", "strategy", "vars", "action"),
)
SNIPPETS = ("module", "lookup", "inventory")
OUTPUT_OPTIONS = (
    o.option(
        "-t",
        "--type",
        "kind",
        type=click.Choice(KINDS),
        default="module",
        metavar="TYPE",
        help=f"What to describe (default: module): {', '.join(KINDS)}.",
    ),
    o.option(
        "-l", "--list", "as_list", is_flag=True, help="List names with summaries; arguments filter by collection."
    ),
    o.option("-F", "--list_files", "as_files", is_flag=True, help="Like --list, with files instead of summaries."),
    o.option("-s", "--snippet", is_flag=True, help="Print a task or call with all options, ready to edit."),
    o.option("-j", "--json", "as_json", is_flag=True, help="Print JSON."),
    o.option("-e", "--entry-point", metavar="NAME", help="The role entry point to describe (default: main)."),
    o.option("--schema", is_flag=True, yields_prefix=True, help="Print a JSON Schema of playbooks for editors."),
)
PATH_OPTIONS = (
    o.option(
        "-M", "--module-path", multiple=True, metavar="PATH", help="Additional directories to search for modules."
    ),
    o.option("-r", "--roles-path", multiple=True, metavar="PATH", help="Additional directories to search for roles."),
    o.option(
        "--playbook-dir", metavar="DIRECTORY", help="Find library, plugins, roles and collections in this directory."
    ),
)
UNSUPPORTED_OPTIONS = (
    o.option("--metadata-dump", is_flag=True, help="Not supported: it only builds Ansible's own documentation."),
    o.option("--no-fail-on-errors", is_flag=True, help="Not supported, like --metadata-dump."),
)


@click.command(cls=o.Command)
@o.shared(OUTPUT_OPTIONS, PATH_OPTIONS, UNSUPPORTED_OPTIONS, o.COMMON)
@version_option
@click.argument("names", nargs=-1, metavar="[NAME]...")
def command(**params: Any) -> int:
    """Describe modules, keywords and plugins; without names, describe all built-in ones of the chosen type."""
    if params["metadata_dump"] or params["no_fail_on_errors"]:
        hint = "run `pyplay doc --list --json` to see what is available"
        raise OptionsError.of(
            "metadata-dump", "--metadata-dump is not supported: it only builds Ansible's own documentation", help=hint
        )
    if sum(params[name] for name in ("as_list", "as_files", "snippet", "schema")) > 1:
        raise click.UsageError("--list, --list_files, --snippet and --schema are mutually exclusive")
    sys.stdout.write(_text(params))
    return 0


def _text(params: Mapping[str, Any]) -> str:
    """Return what the options ask for: the schema, a list, snippets or descriptions."""
    if params["schema"]:
        return json.dumps(builtin.schema(), indent=2) + "\n"
    settings = load_settings(os.environ, os.getcwd())  # noqa: PTH109  # str paths
    directory = os.path.abspath(os.path.expanduser(params["playbook_dir"] or settings.playbook_dir or ""))  # noqa: PTH100, PTH111
    split = {
        name: [part for path in params[name] for part in path.split(os.pathsep)]
        for name in ("module_path", "roles_path")
    }
    doc_files, kind, names = files.DocFiles(settings, directory, **split), params["kind"], params["names"]
    core_form = o.running_program().is_ansible
    if core_form and params["as_json"] and not params["as_files"]:
        if params["as_list"]:
            data = core_json.listing(doc_files, kind, names)
        else:
            data = core_json.descriptions(doc_files, kind, names, params["entry_point"], _warn)
        return json_text(data, mark=False) + "\n"
    entry_point = params["entry_point"] or "main"
    if params["as_files"]:
        paths = lookup.list_files(doc_files, kind, names)
        return json.dumps(paths, indent=4, default=str) + "\n" if params["as_json"] else text.format_file_list(paths)
    if params["as_list"]:
        listed = lookup.list_entries(doc_files, kind, names, entry_point, full_names=core_form)
        summaries = {name: entry.summary for name, entry in listed.items()}
        return json.dumps(summaries, indent=2) + "\n" if params["as_json"] else text.format_summary_list(listed)
    if params["snippet"] and kind not in SNIPPETS:
        raise OptionsError.of(
            "no-snippet", f"snippets are not available for -t {kind}", help=f"use -t {' or -t '.join(SNIPPETS)}"
        )
    entries = lookup.find_entries(doc_files, kind, names, entry_point, as_typed=core_form)
    if params["snippet"] or not params["as_json"]:
        return "\n".join(map(text.snippet if params["snippet"] else text.format_entry, entries.values()))
    return json.dumps({name: entry.as_data() for name, entry in entries.items()}, indent=2, default=str) + "\n"


def _warn(warning: Diagnostic) -> None:
    click.echo(render_core_form(warning), err=True)
