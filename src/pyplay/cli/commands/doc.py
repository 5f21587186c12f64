"""`pyplay doc`: describe keywords, modules, filters, tests and lookups, or print a schema for editors."""

from __future__ import annotations

import json
import os
import sys
from typing import TYPE_CHECKING, Any, cast

import click

from pyplay.cli import options as o
from pyplay.cli.about import version_option
from pyplay.cli.names import Program
from pyplay.diagnostics.errors import OptionsError
from pyplay.diagnostics.suggest import did_you_mean
from pyplay.source.prefixes import BUILTIN_COLLECTION, POSIX_PREFIX, short_name

if TYPE_CHECKING:
    from collections.abc import Collection, Mapping

    from pyplay.cli.tools.doc_files import DocFiles
    from pyplay.cli.tools.doc_text import DocEntry

_PATHS = ("module_path", "roles_path")
OWN_KINDS = ("module", "keyword", "filter", "test", "lookup")
FILE_KINDS = (
    *("become", "cache", "callback", "cliconf", "connection", "httpapi", "inventory", "netconf", "role", "shell"),
    *("strategy", "vars", "action"),
)
"""Kinds whose descriptions come from files of users and collections. For built-ins, `doc` points to other docs."""
SNIPPETS = ("module", "lookup", "inventory")
JINJA_PAGE = "https://jinja.palletsprojects.com/en/stable/templates/"
SHOW = (
    o.option(
        "-t",
        "--type",
        "kind",
        type=click.Choice((*OWN_KINDS, *FILE_KINDS)),
        default="module",
        help="The type of item to describe.",
    ),
    o.option(
        "-l", "--list", "as_list", is_flag=True, help="List names with summaries; arguments filter by collection."
    ),
    o.option("-F", "--list_files", "as_files", is_flag=True, help="Like --list, with files instead of summaries."),
    o.option("-s", "--snippet", is_flag=True, help="Print a task or call with all options, ready to edit."),
    o.option("-j", "--json", "as_json", is_flag=True, help="Print JSON."),
    o.option("-e", "--entry-point", metavar="NAME", default="main", help="The role entry point to describe."),
    o.option("--schema", is_flag=True, help="Print a JSON Schema of playbooks for editors."),
)
WHERE = (
    o.option(
        "-M", "--module-path", multiple=True, metavar="PATH", help="Additional directories to search for modules."
    ),
    o.option("-r", "--roles-path", multiple=True, metavar="PATH", help="Additional directories to search for roles."),
    o.option(
        "--playbook-dir", metavar="DIRECTORY", help="Find library, plugins, roles and collections in this directory."
    ),
)
REFUSED = (
    o.option("--metadata-dump", is_flag=True, help="Not supported: it only builds Ansible's own documentation."),
    o.option("--no-fail-on-errors", is_flag=True, help="Not supported, like --metadata-dump."),
)


@click.command(cls=o.Command, context_settings={"help_option_names": ["-h", "--help"]})
@o.shared(SHOW, WHERE, REFUSED, o.COMMON)
@version_option
@click.argument("names", nargs=-1, metavar="[NAME]...")
@click.pass_context
def command(context: click.Context, **params: Any) -> int:
    """Describe modules, keywords and plugins; without names, describe all of the chosen kind."""
    if params["metadata_dump"] or params["no_fail_on_errors"]:
        hint = "run `pyplay doc --list --json` to see what is available"
        raise OptionsError.of(
            "metadata-dump", "--metadata-dump is not supported: it only builds Ansible's own documentation", help=hint
        )
    if sum(params[name] for name in ("as_list", "as_files", "snippet", "schema")) > 1:
        raise click.UsageError("--list, --list_files, --snippet and --schema are mutually exclusive")
    if params["schema"]:
        sys.stdout.write(json.dumps(_schema(), indent=2) + "\n")
        return 0
    files = _files(params)
    sys.stdout.write(
        _listing(files, params) if params["as_list"] or params["as_files"] else _text(context, files, params)
    )
    return 0


def _files(params: Mapping[str, Any]) -> DocFiles:
    from pyplay.cli.tools.doc_files import DocFiles  # noqa: PLC0415  # --help needs none of it
    from pyplay.source.settings import load_settings  # noqa: PLC0415  # as above

    settings = load_settings(os.environ, os.getcwd())  # noqa: PTH109  # str paths
    directory = os.path.abspath(os.path.expanduser(params["playbook_dir"] or settings.playbook_dir or ""))  # noqa: PTH100, PTH111
    split = {name: [part for path in params[name] for part in path.split(os.pathsep)] for name in _PATHS}
    return DocFiles(settings, directory, **split)


def _listing(files: DocFiles, params: Mapping[str, Any]) -> str:
    """Return the text of --list and --list_files."""
    from pyplay.cli.tools.doc_text import filed, listed  # noqa: PLC0415  # --help needs none of it

    kind, names = params["kind"], params["names"]
    paths = {name: path for name, path in files.paths(kind).items() if _is_chosen(name, names) and _runs(kind, name)}
    if params["as_files"]:
        return json.dumps(paths, indent=4, default=str) + "\n" if params["as_json"] else filed(paths)
    own = _own(kind)
    point, all_own = params["entry_point"], BUILTIN_COLLECTION in names
    entries = {name: own[name] for name in own if name not in paths and (all_own or _is_chosen(name, names))}
    entries |= {name: entry for name, path in paths.items() if (entry := files.entry(kind, name, path, point))}
    if params["as_json"]:
        return json.dumps({name: entry.summary for name, entry in entries.items()}, indent=2) + "\n"
    return listed(entries)


def _own(kind: str) -> Mapping[str, DocEntry]:
    """Return the descriptions of the built-ins of `kind`."""
    if kind in OWN_KINDS:
        return _entries(kind)
    from pyplay.cli.tools.doc_builtin import builtin_entries  # noqa: PLC0415  # --help needs none of it

    return builtin_entries(kind)


def _runs(kind: str, name: str) -> bool:
    """Whether pyplay can run this plugin, which comes from a user or a collection."""
    from pyplay.source.plugin_refusals import unsupported_reason  # noqa: PLC0415  # --help needs none of it

    return kind != "strategy" and not unsupported_reason(kind, name)


def _is_chosen(name: str, names: Collection[str]) -> bool:
    """Whether `name` is selected by `names`, which may include collections and namespaces."""
    return not names or any(name == each or name.startswith(f"{each}.") for each in map(short_name, names))


def _text(context: click.Context, files: DocFiles, params: Mapping[str, Any]) -> str:
    """Return the requested descriptions as text, snippets or JSON."""
    from pyplay.cli.tools.doc_text import rendered, snippet  # noqa: PLC0415  # --help needs none of it

    kind = params["kind"]
    if params["snippet"] and kind not in SNIPPETS:
        raise OptionsError.of(
            "no-snippet", f"snippets are not available for -t {kind}", help=f"use -t {' or -t '.join(SNIPPETS)}"
        )
    entries = _described(files, kind, params["names"], params["entry_point"])
    if params["snippet"]:
        return "\n".join(map(snippet, entries.values()))
    if params["as_json"]:
        as_core = (context.find_object(Program) or Program()).is_ansible
        data = {name: entry.as_core_data() if as_core else entry.as_data() for name, entry in entries.items()}
        return json.dumps(data, indent=4 if as_core else 2, default=str) + "\n"
    return "\n".join(map(rendered, entries.values()))


def _described(files: DocFiles, kind: str, names: Collection[str], point: str) -> Mapping[str, DocEntry]:
    """Return the entries for `names` in order, or all built-in entries if there are no names. Raises OptionsError."""
    own = _own(kind)
    if not names:
        return own
    paths = files.paths(kind)
    described: dict[str, DocEntry] = {}
    for written in names:
        name = written if written in paths else short_name(written).removeprefix(POSIX_PREFIX)
        path = paths.get(name)
        if path is None and name not in own:
            raise OptionsError.of("no-doc", f"unknown {kind} '{name}'", help=_hint(name, kind, {**own, **paths}))
        entry = own[name] if path is None else files.entry(kind, name, path, point)
        if entry is None:
            raise OptionsError.of("no-doc", f"the {kind} '{name}' has no entry point '{point}'")
        described[name] = entry
    return described


def _hint(name: str, kind: str, entries: Mapping[str, Any]) -> str:
    """Suggest where to find the unknown `name`: under another kind, in Jinja, or under a similar name."""
    from pyplay.source.plugin_refusals import unsupported_reason  # noqa: PLC0415  # --help needs none of it

    if reason := unsupported_reason(kind, name, installed=False):
        return f"pyplay does not support it: {reason}"
    if kind in FILE_KINDS:
        return did_you_mean(name, entries) or f"run `pyplay doc -t {kind} -l` to list what is available"
    for other in OWN_KINDS:
        if other != kind and name in _names(other):
            return f"there is a {other} with this name: pyplay doc -t {other} {name}"
    for other in ("test", "filter") if kind == "test" else ("filter", "test"):
        if name in _jinja_names(other):
            return f"a {other} of Jinja: {JINJA_PAGE}#jinja-{other}s.{name}"
    return did_you_mean(name, entries)


def _names(kind: str) -> Collection[str]:
    if kind == "module":
        return _modules()
    return _entries(kind) if kind == "keyword" else _functions(kind)


def _jinja_names(kind: str) -> Collection[str]:
    from jinja2 import Environment  # noqa: PLC0415  # only for names that are not built in

    plain = Environment(autoescape=False)  # noqa: S701  # renders nothing
    return cast("dict[str, object]", plain.filters if kind == "filter" else plain.tests)  # pyright: ignore[reportUnknownMemberType]  # Jinja's own type is partial


def _entries(kind: str) -> Mapping[str, DocEntry]:
    from pyplay.cli.tools import doc_text  # noqa: PLC0415  # --help needs none of it

    if kind == "keyword":
        return doc_text.keyword_entries()
    if kind == "module":
        return {name: _module(name) for name in _modules()}
    functions = _functions(kind)
    return {name: doc_text.function_entry(name, kind, functions[name]) for name in sorted(functions)}


def _functions(kind: str) -> Mapping[str, Any]:
    from pyplay.templating.filters.registry import FILTERS  # noqa: PLC0415  # heavy
    from pyplay.templating.lookups.registry import LOOKUPS  # noqa: PLC0415  # heavy
    from pyplay.templating.tests.registry import TESTS  # noqa: PLC0415  # heavy

    return {"filter": FILTERS, "test": TESTS, "lookup": LOOKUPS}[kind]


def _modules() -> list[str]:
    """Return the short names of the documented built-ins: modules, actions and statements (includes, imports, meta)."""
    from pyplay.actions.registry import ACTIONS  # noqa: PLC0415  # --help needs none of it
    from pyplay.playbook.action_table import DATA, SHORT_NAMES  # noqa: PLC0415  # as above
    from pyplay.playbook.statements import STATEMENTS  # noqa: PLC0415  # as above
    from pyplay.shipping.search import builtin_directory  # noqa: PLC0415  # as above

    shipped = {path.stem for path in builtin_directory().glob("*.py")}
    return sorted({DATA, *(SHORT_NAMES.keys() & (shipped | ACTIONS.keys() | STATEMENTS.keys()))})


def _module(name: str) -> DocEntry:
    from pathlib import Path  # noqa: PLC0415  # --help needs none of it

    import pyplay.actions  # noqa: PLC0415  # as above
    from pyplay.actions.spec import options_in  # noqa: PLC0415  # as above
    from pyplay.actions.tables import action_table, read_table  # noqa: PLC0415  # as above
    from pyplay.cli.tools.doc_text import builtin_example, module_entry  # noqa: PLC0415  # as above
    from pyplay.playbook.action_table import traits_of  # noqa: PLC0415  # as above
    from pyplay.shipping.search import builtin_directory  # noqa: PLC0415  # as above

    own = action_table(name) or {}
    shipped = builtin_directory() / f"{own.get('extends', name)}.py"
    table = read_table(shipped) or {}
    merged = {**table, **own, "options": {**table.get("options", {}), **own.get("options", {})}}
    described = builtin_directory() / f"{name}.py"
    if (file := traits_of(name).file) and not described.exists():
        described = Path(pyplay.actions.__path__[0]) / f"{file}.py"
    return module_entry(name, described, merged, options_in(merged), builtin_example(name))


def _schema() -> dict[str, Any]:
    from pyplay.playbook.builtin import resolve_action  # noqa: PLC0415  # --help needs none of it
    from pyplay.playbook.schema import playbook_schema  # noqa: PLC0415  # --help needs none of it

    modules: dict[str, Any] = {}
    for name, entry in _entries("module").items():
        if name == "import_playbook":  # takes the place of a play, not of a task
            continue
        modules[name] = modules[resolve_action(name)] = entry.options
    return playbook_schema(modules)
