"""Read the inventory sources and build the `Inventory`.

Source: Ansible user guide, "Using multiple inventory sources", and the settings of section `inventory`.
"""

import os
import re
from collections.abc import Callable, Sequence

from pyplay.base.config.settings import Settings
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.deprecated import deprecated
from pyplay.base.diagnostics.errors import AuthorError, InventoryError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.source import inputs, limits
from pyplay.base.source.decoding import NOT_UTF8
from pyplay.base.source.paths import similar_file_hint, suffix
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.reserved import RESERVED, reserved_variable
from pyplay.base.source.shapes import Variables
from pyplay.base.source.vault import VaultSecrets
from pyplay.language.inventory.context import ParseContext, Render, SourceParser
from pyplay.language.inventory.model import INVALID_IN_GROUP_NAMES, LOCALHOST_NAMES, Inventory
from pyplay.language.inventory.parsers import NO_PLUGIN_KEY, SELF_MARKING_PARSERS, find_parser, is_program
from pyplay.language.inventory.varfiles import VarsFiles

_DEFAULT_SOURCE = "/etc/ansible/hosts"
_VARS_DIRS = ("group_vars", "host_vars", "vars_plugins")
_MISREAD = (NOT_UTF8, "no-break-space")
_YAML_STARTS = ("{", "---", "all:")
"""If a file without an extension starts with one of these, it is more likely YAML (or JSON) than INI."""


def load_inventory(
    sources: Sequence[str],
    settings: Settings,
    *,
    basedir: str,
    on_warning: Callable[[Diagnostic], None],
    vault: VaultSecrets | None = None,
    render: Render = lambda value, _variables: value,
    extra_vars: Variables | None = None,
    find_plugin: Callable[[str], SourceParser | None] | None = None,
    fresh: bool = False,
    cached_facts: Callable[[str], Variables] = lambda _host: {},
) -> Inventory:
    """Read `sources` in order and return the inventory. Values from later sources win.

    A source is a file, a directory or a comma-separated list of hosts. An unreadable source causes a warning, or an
    InventoryError if the settings demand that.

    - `basedir` is the directory against which relative paths are resolved.
    - `render` renders a template. The `generator` plugin needs it.
    - `find_plugin` returns the parser of `constructed` or of a third-party plugin, given its name.
    - If `fresh` is true, the caches of plugins are bypassed.
    - `cached_facts` returns the facts of a host that are in the fact cache.
    """
    inventory = Inventory(
        precedence=settings.precedence,
        merging=settings.hash_behaviour == "merge",
        replace_invalid=settings.force_valid_group_names in ("always", "silently"),
        mismatch=settings.host_pattern_mismatch,
    )
    context = ParseContext(
        inventory,
        settings,
        on_warning,
        vault,
        render,
        extra_vars or {},
        find_plugin or (lambda _name: None),
        fresh,
        cached_facts,
    )
    loader = _InventoryLoader(context, basedir)
    for source in sources:
        loader.add(source)
    inventory.reconcile()
    inventory.unfilled = frozenset(
        name for name in loader.script_groups if name in inventory.groups and not inventory.hosts_in(name)
    )
    loader.finish()
    return inventory


class _InventoryLoader:
    """Reads sources one by one into the inventory of `context`."""

    def __init__(self, context: ParseContext, basedir: str) -> None:
        self.context, self.basedir = context, basedir
        self.inventory = context.inventory
        self.script_groups: set[str] = set()
        patterns = context.settings.inventory_ignore_patterns
        self.ignored = re.compile("|".join(f"(?:{pattern})" for pattern in patterns)) if patterns else None

    def add(self, source: str) -> None:
        """Read one source as given by the user."""
        if "," in source and not inputs.exists(self.absolute(source)):
            self.inventory.sources.append(source)
            self.parse_one(source, where=None)
            return
        path = self.absolute(source)
        self.inventory.sources.append(path)
        self.add_vars_files(path if inputs.is_dir(path) else os.path.dirname(path))  # noqa: PTH120  # str paths
        self.add_path(path)

    def absolute(self, source: str) -> str:
        """Return the path that `source` names."""
        return os.path.normpath(os.path.join(self.basedir, inputs.expanduser(source)))  # noqa: PTH118  # str paths

    def add_vars_files(self, directory: str) -> None:
        """Register the `group_vars` and `host_vars` in `directory`, unless they are registered already."""
        if not self.context.settings.reads_vars_files:
            return
        directories = {files.basedir for files in self.inventory.vars_files}
        if directory in directories or not inputs.is_dir(directory):
            return
        context = self.context
        self.inventory.vars_files.append(
            VarsFiles(
                directory,
                vault=context.vault,
                extensions=context.settings.yaml_valid_extensions,
                on_warning=context.on_warning,
                duplicates=context.settings.duplicate_dict_key,
                merging=self.inventory.merging,
            )
        )

    def add_path(self, path: str) -> bool:
        """Read a file, or a directory's entries in name order; return whether anything could be read."""
        if not inputs.is_dir(path):
            return self.parse_one(path, where=path)
        results = [
            self.add_path(os.path.join(path, name))  # noqa: PTH118  # str paths
            for name in sorted(inputs.listdir(path))
            if self.is_source(name)
        ]
        if not results and path in self.inventory.sources:
            reason = Diagnostic("inventory-source", "the directory has no inventory file", Origin(path))
            self.report_unparsed(path, [("directory", reason)])
        return any(results)

    def is_source(self, name: str) -> bool:
        """Whether an entry of an inventory directory is a source."""
        if name.startswith(".") or name.endswith(self.context.settings.inventory_ignore_extensions):
            return False
        if name in _VARS_DIRS:
            return False
        return not (self.ignored and self.ignored.search(name))

    def parse_one(self, source: str, where: str | None) -> bool:
        """Try each enabled parser on `source`, and return whether one succeeded.

        `where` becomes the `inventory_file` of the hosts.
        """
        reasons: list[tuple[str, Diagnostic]] = []
        for name in self.context.settings.inventory_enabled:
            parser = find_parser(name, self.context)
            if parser is None:
                reasons.append((name, Diagnostic("inventory-source", "unknown inventory plugin", Origin(source))))
                continue
            if self.attempt(name, parser, source, where, reasons):
                self.inventory.parsed[source] = True
                return True
            if name == "script" and is_program(source):
                break  # Ansible would read the program's own lines as an INI inventory
        self.inventory.parsed[source] = False
        self.report_unparsed(source, reasons)
        return False

    def attempt(
        self, name: str, parser: SourceParser, source: str, where: str | None, reasons: list[tuple[str, Diagnostic]]
    ) -> bool:
        """Try one parser, and return whether it accepted and read the source.

        On success, the parser's warnings are reported. On failure, its errors are added to `reasons`.
        """
        warnings: list[Diagnostic] = []
        try:
            with limits.naming_file(source):
                if not parser.accepts(source, self.context):
                    return False
                fragment = parser.parse(source, replace(self.context, on_warning=warnings.append))
                if name not in SELF_MARKING_PARSERS:
                    fragment.trust_option_values()
                fragment.merge_into(self.inventory, where)
        except RecursionError as error:
            raise InventoryError(limits.too_deep(Origin(source)).diagnostics) from error
        except AuthorError as error:
            if error.diagnostics[0].code in limits.CODES:  # the source may be valid, so the run must not go without it
                raise InventoryError(error.with_origin(Origin(source)).diagnostics) from error
            reasons.extend((name, diagnostic) for diagnostic in error.diagnostics)
            return False
        if not fragment.hosts and not any(
            name not in ("all", "ungrouped") or part.vars for name, part in fragment.groups.items()
        ):
            self.inventory.empty.add(source)
        if short_name(name) == "script":
            self.script_groups.update(map(self.inventory.group_name, fragment.groups.keys() - {"all", "ungrouped"}))
        renamed = [group for group in fragment.groups if self.inventory.group_name(group) != group]
        if renamed and self.context.settings.force_valid_group_names == "always":
            message = f"invalid characters in group names become underscores, as in {renamed[0]}"
            hint = "set force_valid_group_names to silently to hide this warning"
            warnings.append(Diagnostic("group-name", message, Origin(source), severity=Severity.WARNING, help=hint))
        warnings += (_ignored_ports(host, ports, source) for host, ports in fragment.ignored_ports(self.inventory))
        for warning in warnings:
            self.context.on_warning(warning)
        for variable, origin in fragment.bad_variable_names():
            if variable not in RESERVED:
                length = len(variable) if origin else 0
                self.context.on_warning(deprecated("variable-name", {"name": variable}, origin, length))
            elif name in SELF_MARKING_PARSERS:  # a plugin's user cannot rename its variables
                self.context.on_warning(reserved_variable(variable, origin))
        return True

    def report_unparsed(self, source: str, reasons: list[tuple[str, Diagnostic]]) -> None:
        """Warn that no parser could read `source`, or raise InventoryError if the settings demand that.

        It is also an error if the user named the file, and only the way it was saved keeps it from being read.
        """
        text, _secret = self.context.texts.get(source, ("", False))
        diagnostic = _unparsed_warning(source, reasons, text)
        is_misread = any(reason.code in _MISREAD and reason.origin == diagnostic.origin for _, reason in reasons)
        if self.context.settings.inventory_any_unparsed_is_failed or (is_misread and source in self.inventory.sources):
            raise InventoryError([replace(diagnostic, severity=Severity.ERROR)])
        self.context.on_warning(diagnostic)

    def finish(self) -> None:
        """Report the problems that concern the inventory as a whole."""
        settings, on_warning = self.context.settings, self.context.on_warning
        if not any(self.inventory.parsed.values()):
            message = "no inventory was parsed, so only the implicit localhost is available"
            was_tried = any(source != _DEFAULT_SOURCE or inputs.exists(source) for source in self.inventory.parsed)
            hint = "" if was_tried else "specify an inventory with -i"
            diagnostic = Diagnostic("no-inventory", message, severity=Severity.WARNING, help=hint)
            if settings.inventory_unparsed_is_failed:
                raise InventoryError([replace(diagnostic, severity=Severity.ERROR)])
            if settings.inventory_unparsed_warning:
                on_warning(diagnostic)
        local = [name for name in LOCALHOST_NAMES if name in self.inventory.hosts]
        if len(local) > 1:
            message = f"several hosts refer to this machine: {', '.join(local)}"
            on_warning(Diagnostic("several-localhosts", message, severity=Severity.WARNING, help="keep one of them"))
        for name in self.inventory.groups:
            if name in self.inventory.hosts:
                message = f"'{name}' is the name of both a group and a host"
                on_warning(Diagnostic("name-twice", message, severity=Severity.WARNING, help="rename one of them"))
        suspects = [name for name in self.inventory.groups if not (name.isidentifier() and name.isascii())]
        invalid = [name for name in suspects if INVALID_IN_GROUP_NAMES.search(name)]
        if invalid and settings.force_valid_group_names == "never":
            names = ", ".join(invalid[:5]) + (", …" if len(invalid) > 5 else "")
            message = f"some group names are not valid variable names: {names}"
            hint = "templates can access them only as groups['name']"
            on_warning(Diagnostic("group-name", message, severity=Severity.WARNING, help=hint))


def _ignored_ports(host: str, ports: list[str], source: str) -> Diagnostic:
    message = f"the entries for '{host}' are one host with one port, so port {' and '.join(ports)} is ignored"
    hint = "give each machine a name of its own, with ansible_host and ansible_port"
    return Diagnostic("two-ports", message, Origin(source), severity=Severity.WARNING, help=hint)


def _unparsed_warning(source: str, reasons: list[tuple[str, Diagnostic]], text: str = "") -> Diagnostic:
    """Return the warning for a source that no parser accepts. `text` is the content of the source.

    The warning shows the error of the plugin that the file names, or else of the parser that was most likely intended.
    """
    if not inputs.exists(source) and "," not in source:
        message = f"the inventory source {source} does not exist"
        hint = similar_file_hint(source)
        return Diagnostic("unparsed-inventory", message, Origin(source), severity=Severity.WARNING, help=hint)
    named = next((reason for name, reason in reasons if name == "auto" and reason.code != NO_PLUGIN_KEY), None)
    likeliest = named or _most_likely(source, reasons, looks_like_yaml=text.lstrip().startswith(_YAML_STARTS))
    if (end := suffix(source)) != end.lower() and end.lower() in (".yml", ".yaml", ".json", ".toml"):
        reason, hint = "its extension is not in lower case", f"rename it to end in {end.lower()}"
        likeliest = Diagnostic("unparsed-inventory", reason, Origin(source), help=hint)
    # Another file format's complaint is noise, but a plugin that the user has enabled may be the one that was meant.
    others = ((name, reason) for name, reason in reasons if reason is not likeliest and not named)
    notes = [
        f"{name}: {each.message}" for name, each in others if short_name(name) not in {"auto", *SELF_MARKING_PARSERS}
    ]
    message = f"{source} cannot be read as an inventory"
    if not likeliest:
        return Diagnostic("unparsed-inventory", message, Origin(source), severity=Severity.WARNING, notes=tuple(notes))
    return Diagnostic(
        "unparsed-inventory",
        f"{message}: {likeliest.message}",
        likeliest.origin,
        length=likeliest.length,
        label=likeliest.label,
        help=likeliest.help,
        severity=Severity.WARNING,
        notes=(*likeliest.notes, *notes),
    )


def _most_likely(source: str, reasons: list[tuple[str, Diagnostic]], *, looks_like_yaml: bool) -> Diagnostic | None:
    """Return the error of the parser that the user most likely intended.

    That is the parser that the file's content or extension suggests, or else the last whose error has a line number.
    """
    if not reasons:
        return None
    by_parser = dict(reversed(reasons))
    if "yaml" in by_parser and looks_like_yaml:
        return by_parser["yaml"]
    end = suffix(source)
    for name, suffixes in (("yaml", (".yml", ".yaml", ".json")), ("toml", (".toml",)), ("script", ("",))):
        if name in by_parser and end in suffixes and (name != "script" or inputs.access(source, os.X_OK)):
            return by_parser[name]
    located = [diagnostic for _, diagnostic in reasons if diagnostic.origin and diagnostic.origin.line]
    return located[-1] if located else reasons[-1][1]
