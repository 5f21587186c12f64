"""Options of users' plugins, as their DOCUMENTATION declares them: types, defaults, and where values may come from."""

from __future__ import annotations

import configparser
import os
from typing import TYPE_CHECKING, Any

from pyplay.base.diagnostics.errors import UndefinedError
from pyplay.base.source import inputs
from pyplay.language.templating.context import option_variable
from pyplay.language.templating.filters.plain import is_listlike, short_repr
from pyplay.language.templating.undefined import Undefined, UndefinedUse
from pyplay.plugins.api.ansible.errors import AnsibleError, AnsibleRequiredOptionError
from pyplay.plugins.api.text import boolean

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator, Mapping

    from pyplay.language.templating.secrets import SecretTexts


def _list(value: Any) -> list[Any]:
    if isinstance(value, str):
        return [unquote(part.strip()) for part in value.split(",")]
    return list(value) if is_listlike(value) else [value]


def unquote(text: str) -> str:
    """Return `text` without the quotes around it."""
    return text[1:-1] if len(text) > 1 and text[0] == text[-1] and text[0] in "'\"" else text


_STRING_TYPES = ("", "raw", "str", "string")


def _bool(value: Any) -> bool:
    return boolean(value, strict=False)  # unrecognized words are false, as in ansible-core


def _path(value: Any) -> str:
    return inputs.abspath(os.path.expanduser(os.path.expandvars(str(value))))  # noqa: PTH111


def _dictionary(value: Any) -> dict[Any, Any]:
    if not isinstance(value, dict):
        raise TypeError("it must be a mapping")
    return value  # type: ignore[return-value]


_CONVERSIONS: dict[str, Callable[[Any], Any]] = {
    "bool": _bool, "boolean": _bool, "int": int, "integer": int, "float": float, "list": _list,
    "str": str, "string": str, "path": _path,
    "pathspec": lambda value: [_path(part) for part in str(value).split(os.pathsep)],
    "pathlist": lambda value: [_path(part) for part in _list(value)], "dict": _dictionary, "dictionary": _dictionary,
}  # fmt: skip


def ensure_type(value: Any, value_type: str | None, *_: Any, **__: Any) -> Any:
    """Convert `value` to an option's type. Raises TypeError, ValueError."""
    convert = _CONVERSIONS.get(str(value_type).lower())
    return value if value is None or convert is None else convert(value)


class PluginOptions:
    """The option values of one plugin instance. `definitions` come from the plugin's DOCUMENTATION.

    An option's value comes from the first of these sources that sets it:

    1. `direct`, the arguments of the call
    2. `variables`
    3. `keywords`, the task's keywords
    4. the environment
    5. the configuration file, which `ini()` returns
    6. the option's default

    `is_fact` says which variables are facts, and so set no option. A plugin's own copy of `variables` cannot tell.
    `secrets` receives the values of options that are documented as `secret`.
    """

    def __init__(
        self,
        definitions: Mapping[str, Any],
        ini: Callable[[], configparser.ConfigParser | None] = lambda: None,
        *,
        direct: Mapping[str, Any] | None = None,
        variables: Any = None,
        is_fact: Callable[[str], bool] = lambda _: False,
        secrets: SecretTexts | None = None,
    ) -> None:
        self.definitions, self._is_fact, self._secrets = definitions, is_fact, secrets
        self.direct = dict(direct or {})
        self.variables: Any = {} if variables is None else variables
        self.keywords: Mapping[str, Any] = {}
        self._ini = ini
        self._parsed: configparser.ConfigParser | None = None

    def names(self) -> Iterable[str]:
        """Return the names of all options."""
        return dict.fromkeys([*(name for name in self.definitions if not name.startswith("_")), *self.direct])

    def use(self, direct: Mapping[str, Any], variables: Any, keywords: Mapping[str, Any] | None = None) -> None:
        """Set the direct options, variables and task keywords.

        Raises AnsibleError if an option is missing or invalid.
        """
        if keywords is not None:
            self.keywords = keywords
        self.direct = self._resolve_aliases(direct)
        self.variables = variables
        for name, definition in self.definitions.items():
            try:
                value, _ = self.get(name)
            except (UndefinedError, UndefinedUse):
                continue  # an error only if the plugin reads this option
            if value is None and definition.get("required") and not name.startswith("_"):
                raise AnsibleRequiredOptionError(f"the option {name} is required")

    def deprecations(self) -> Iterator[str]:
        """Yield the deprecation notice of each deprecated option that is set, from any source."""
        for name, definition in self.definitions.items():
            note: Any = definition.get("deprecated")
            if isinstance(note, dict) and self._value_and_origin(name, definition, self.variables)[1] != "default":
                details: dict[str, Any] = {str(key): value for key, value in note.items()}  # type: ignore[misc]
                instead = details.get("alternatives") or details.get("alternative")
                why = f": {details['why']}" if details.get("why") else ""
                yield f"the option {name} is deprecated{why}" + (f" (instead: {instead})" if instead else "")

    def _resolve_aliases(self, direct: Mapping[str, Any]) -> dict[str, Any]:
        aliases = {alias: name for name, option in self.definitions.items() for alias in option.get("aliases") or ()}
        return {aliases.get(name, name): value for name, value in direct.items()}

    def get(self, name: str, hostvars: Any = None) -> tuple[Any, str]:
        """Return an option's value and where it came from.

        Raises KeyError for an unknown option, and AnsibleError for an invalid value.
        """
        definition: Mapping[str, Any] | None = self.definitions.get(name)
        if definition is None:
            return self.direct[name], "Direct"
        value, origin = self._value_and_origin(name, definition, self.variables if hostvars is None else hostvars)
        if value is None:
            return None, origin
        if definition.get("secret") and self._secrets is not None and origin != "default":
            for secret in value if is_listlike(value) else [value]:
                self._secrets.add(str(secret))
        value = _convert(name, value, definition)
        choices: Any = definition.get("choices")
        items = list(value) if is_listlike(value) else [value]
        if choices and not all(item in choices for item in items):
            raise AnsibleError(
                f"Invalid value {short_repr(value)} for the option {name}",
                help_text=f"it must be one of {', '.join(map(str, choices))}",
            )
        return value, origin

    def _value_and_origin(self, name: str, definition: Mapping[str, Any], variables: Any) -> tuple[Any, str]:
        if self.direct.get(name) is not None:
            return self.direct[name], "Direct"
        for source in reversed(definition.get("vars") or ()):  # the last name wins
            value = None if self._is_fact(source["name"]) else option_variable(variables, source["name"])
            if isinstance(value, Undefined):
                value.fail()
            if value is not None:
                return value, f"var: {source['name']}"
        for keyword in (*(source["name"] for source in reversed(definition.get("keyword") or ())), name):
            if self.keywords.get(keyword) is not None:
                return self.keywords[keyword], f"keyword: {keyword}"
        return self._from_configuration(definition)

    def _from_configuration(self, definition: Mapping[str, Any]) -> tuple[Any, str]:
        for source in reversed(definition.get("env") or ()):
            if source["name"] in os.environ:
                return os.environ[source["name"]], f"env: {source['name']}"
        for source in reversed(definition.get("ini") or ()):
            value = self._from_ini(str(source["section"]), str(source["key"]))
            if value is not None:
                value = unquote(value) if str(definition.get("type", "")).lower() in _STRING_TYPES else value
                return value, f"ini: [{source['section']}] {source['key']}"
        return definition.get("default"), "default"

    def _from_ini(self, section: str, key: str) -> str | None:
        if self._parsed is None:
            self._parsed = self._ini() or configparser.ConfigParser()
        return self._parsed.get(section, key, fallback=None)


def _convert(name: str, value: Any, definition: Mapping[str, Any]) -> Any:
    kind = str(definition.get("type", "raw")).lower()
    convert = _CONVERSIONS.get(kind)
    try:
        value = convert(value) if convert else value
        element = _CONVERSIONS.get(str(definition.get("elements", "")).lower())
        return [element(item) for item in value] if element and is_listlike(value) else value
    except (TypeError, ValueError) as error:
        raise AnsibleError(f"Invalid value {short_repr(value)} for the option {name}: it must be {kind}") from error
