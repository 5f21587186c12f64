"""Compute host variables and groups from expressions: the options `compose`, `groups` and `keyed_groups`.

The `constructed` inventory plugin is built on these options, and third-party inventory plugins accept them too.

Source: the documentation of Ansible's `constructed` inventory plugin.
"""

from __future__ import annotations

from dataclasses import field
from typing import TYPE_CHECKING, Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import AuthorError, InventoryError
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.shapes import as_list, as_mapping
from pyplay.base.source.text import SourceList, SourceMap, Trusted, origin_of
from pyplay.language.inventory.model import INVALID_IN_GROUP_NAMES

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.base.source.shapes import Variables
    from pyplay.language.inventory.context import Render
    from pyplay.language.inventory.fragment import Fragment


@dataclass(frozen=True, slots=True)
class Constructor:
    """Applies the options in `config` to one host at a time, and collects the new variables and groups in `result`.

    `path` is the file that `config` was read from. An expression that fails is skipped, unless the option `strict` is
    set. `skipped` lists what could not be constructed.
    """

    config: Mapping[str, Any]
    path: str
    render: Render
    result: Fragment
    skipped: list[str] = field(default_factory=list[str])

    @property
    def strict(self) -> bool:
        """Whether a failing expression is an error."""
        return flag(self.config, "strict", default=False)

    def apply(self, host: str, variables: Variables) -> None:
        """Compute the variables and groups of `host`, given its existing `variables`. Raises AuthorError."""
        scope = dict(variables)
        composed = self.compose(host, scope)
        scope.update(composed)
        if composed:
            self.result.add_host(host, None, None, composed)
        self.conditional_groups(host, scope)
        for entry in self.entries():
            self.keyed_group(host, entry, scope)

    def compose(self, host: str, variables: Variables) -> SourceMap:
        """Return the variables that `compose` defines for `host`. Each expression can use the earlier ones."""
        composed = SourceMap()
        for name, expression in self.mapping("compose").items():
            try:
                composed[str(name)] = self.evaluate(expression, {**variables, **composed})
            except AuthorError as error:
                self.raise_if_strict(f"variable '{name}' of host '{host}'", error)
        return composed

    def conditional_groups(self, host: str, variables: Variables) -> None:
        """Add `host` to the groups whose condition holds for it."""
        for name, condition in self.mapping("groups").items():
            try:
                is_true = condition if isinstance(condition, bool) else self.condition(condition, variables)
            except AuthorError as error:
                self.raise_if_strict(f"group '{name}' for host '{host}'", error)
                continue
            if is_true:
                self.result.add_host(host, self.result.group(safe_group_name(str(name))))

    def condition(self, expression: Any, variables: Variables) -> bool:
        """Evaluate a condition. Raises AuthorError if that fails, or if the result is not a boolean."""
        is_true = self.evaluate(expression, variables)
        if not isinstance(is_true, bool):
            raise self.error(f"the condition '{expression}' does not return a boolean", origin_of(expression))
        return is_true

    def keyed_group(self, host: str, entry: Mapping[str, Any], variables: Variables) -> None:
        """Add `host` to the groups that are named after the value of the entry's `key` expression."""
        try:
            value = self.evaluate(entry["key"], variables)
            parent = self.template(entry.get("parent_group"), variables)
        except AuthorError as error:
            self.raise_if_strict(f"keyed group of host '{host}'", error)
            return
        separator = str(entry.get("separator", "_"))
        prefix = str(entry.get("prefix") or "")
        lead = f"{prefix}{separator}" if prefix or flag(self.config, "leading_separator", default=True) else ""
        for name in self.names(host, value, entry, separator):
            self.join(host, safe_group_name(lead + name), parent)

    def names(self, host: str, value: Any, entry: Mapping[str, Any], separator: str) -> list[str]:
        """Return the unprefixed group names for the value of a key. Raises InventoryError for unsupported values."""
        pairs, items, default = as_mapping(value), as_list(value), entry.get("default_value")
        if value in (None, "") and default is not None:
            return [str(default)]
        if not value and (value is None or value == "" or pairs is not None or items is not None):
            if self.strict:
                raise self.error(f"the key of a keyed group is empty for host '{host}'", origin_of(entry["key"]))
            return []
        if pairs is not None:
            return [self.pair(key, item, entry, separator) for key, item in pairs.items()]
        if items is not None:
            return [str(default if item in ("", None) and default is not None else item) for item in items]
        if not isinstance(value, str):
            kind = type(value).__name__
            message = (
                f"the key of a keyed group must be a string, a list or a mapping, but for host '{host}' it is of "
                f"type {kind}"
            )
            raise self.error(message, origin_of(entry["key"]))
        return [value]

    def pair(self, key: Any, item: Any, entry: Mapping[str, Any], separator: str) -> str:
        """Return the group name for one `key` and `item` of a mapping value, such as `env_prod`."""
        if item in ("", None):
            if entry.get("default_value") is not None:
                return f"{key}{separator}{entry['default_value']}"
            if not flag(entry, "trailing_separator", default=True):
                return str(key)
        return f"{key}{separator}{item}"

    def join(self, host: str, name: str, parent: Any) -> None:
        """Add `host` to the group `name`. If `parent` is given, also make that group a child of `parent`."""
        self.result.add_host(host, self.result.group(name))
        if parent:
            parent_name = safe_group_name(str(parent))
            self.result.group(parent_name).children[name] = Origin(self.path)

    def entries(self) -> list[Mapping[str, Any]]:
        """Return the validated entries of `keyed_groups`."""
        raw: object = self.config.get("keyed_groups") or SourceList()
        entries = as_list(raw)
        if entries is None:
            raise self.error("'keyed_groups' must be a list", origin_of(raw))
        return [entry for item in entries if (entry := self.entry(item)) is not None]

    def entry(self, raw: Any) -> Mapping[str, Any] | None:
        """Validate one entry of `keyed_groups`, and return it.

        An entry without a `key` raises InventoryError if `strict` is set, and gives None otherwise.
        """
        entry = as_mapping(raw)
        if entry is None or (self.strict and entry.get("key") is None):
            raise self.error("a keyed group must be a mapping with 'key'", origin_of(raw))
        if entry.get("key") is None:
            return None
        if entry.get("default_value") is not None and "trailing_separator" in entry:
            raise self.error("'default_value' and 'trailing_separator' are mutually exclusive", origin_of(entry))
        return entry

    def mapping(self, option: str) -> Mapping[Any, Any]:
        """Return the value of `option`. Raises InventoryError unless it is a mapping."""
        raw = self.config.get(option) or SourceMap()
        value = as_mapping(raw)
        if value is None:
            raise self.error(f"'{option}' must be a mapping of names to expressions", origin_of(raw))
        return value

    def evaluate(self, expression: Any, variables: Variables) -> Any:
        """Evaluate a Jinja expression that is written without `{{ }}`.

        Raises AuthorError if that fails, or if `expression` is not a string.
        """
        if not isinstance(expression, str):
            raise self.error(f"an expression must be a string, not {expression!r}: quote it", origin_of(expression))
        return self.render(Trusted(f"{{{{ {expression} }}}}", origin_of(expression)), variables)

    def template(self, value: Any, variables: Variables) -> Any:
        """Render `value` if it is a template, and otherwise return it unchanged."""
        return self.render(value, variables) if isinstance(value, str) and "{" in value else value

    def raise_if_strict(self, what: str, error: AuthorError) -> None:
        """Raise `error` as an InventoryError if `strict` is set. `what` names the thing being constructed."""
        if self.strict:
            origin = error.diagnostics[0].origin or Origin(self.path)
            raise self.error(f"cannot construct {what}: {error}", origin) from error
        self.skipped.append(what)

    def error(self, message: str, origin: Origin | None) -> InventoryError:
        """Return an InventoryError for the caller to raise."""
        return InventoryError([Diagnostic("constructed", message, origin or Origin(self.path))])


def flag(config: Mapping[str, Any], option: str, *, default: bool) -> bool:
    """Return the value of a boolean option, in any of Ansible's spellings.

    An invalid or missing value gives `default`.
    """
    boolean = read_boolean(config.get(option))
    return default if boolean is None else boolean


def safe_group_name(name: str) -> str:
    """Replace characters that are invalid in variable names with `_`, as is always done for constructed groups."""
    return INVALID_IN_GROUP_NAMES.sub("_", name)
