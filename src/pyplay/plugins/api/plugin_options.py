"""Resolve the options of users' plugins, of all kinds, as their DOCUMENTATION declares them."""

import os
from collections.abc import Callable, Iterator, Mapping
from configparser import ConfigParser
from contextlib import suppress
from decimal import Decimal
from functools import cached_property
from typing import Any

from jinja2.nativetypes import NativeEnvironment

from pyplay.base.config.ini import read_ini
from pyplay.base.diagnostics.errors import UndefinedError
from pyplay.base.source import inputs
from pyplay.base.source.text import Trusted, may_be_evaluated, origin_of
from pyplay.language.inventory.trust import trusted
from pyplay.language.templating.context import option_variable
from pyplay.language.templating.filters.plain import is_listlike, short_repr
from pyplay.language.templating.undefined import Undefined, UndefinedUse
from pyplay.plugins.api.ansible.errors import AnsibleOptionsError, AnsibleRequiredOptionError
from pyplay.plugins.api.text import boolean
lazy from pyplay.language.templating.secrets import SecretTexts

_DIRECT, _DEFAULT, _ENV = "Direct", "default", "env: "


def unquote(text: str) -> str:
    """Return `text` without the quotes around it."""
    return text[1:-1] if len(text) > 1 and text[0] == text[-1] and text[0] in "'\"" else text


def ensure_type(value: Any, value_type: str | None, origin: str | None = None, origin_ftype: str | None = None) -> Any:
    """Convert `value` to an option's type. Raises TypeError, ValueError.

    If `origin` is a file, relative paths start in its directory. What the user wrote stays a template.
    """
    if value is None:
        return None
    directory = os.path.dirname(origin) if origin and origin.startswith("/") else ""  # noqa: PTH120  # str paths
    converted = _converted(value, str(value_type).lower(), directory)
    if converted is not value and may_be_evaluated(value):
        converted = trusted(converted, origin_of(value))
    return unquote(converted) if origin_ftype == "ini" and isinstance(converted, str) else converted


def _converted(value: Any, kind: str, directory: str) -> Any:  # one for each type
    match kind:
        case "bool" | "boolean":
            return boolean(value, strict=False)
        case "int" | "integer":
            return _integer(value)
        case "float":
            return float(value)
        case "str" | "string":
            return _text(value)
        case "list":
            return _list(value)
        case "dict" | "dictionary":
            return _dictionary(value)
        case "path":
            return _path(value, directory)
        case "pathlist":
            return [_path(part, directory) for part in _list(value)]
        case "pathspec":
            return [_path(part, directory) for part in (value if is_listlike(value) else value.split(os.pathsep))]
        case _:
            return None if kind == "none" and value == "None" else value


def _integer(value: Any) -> int:
    number = Decimal(value) if isinstance(value, str) else value
    if number != int(number):
        raise ValueError("it must be a whole number")
    return int(number)


def _text(value: Any) -> str:
    if isinstance(value, Mapping) or is_listlike(value):
        raise TypeError("it must be text")
    return value if isinstance(value, str) else str(value)


def _list(value: Any) -> list[Any]:
    if isinstance(value, str):
        return [unquote(part.strip()) for part in value.split(",")]
    return list(value) if is_listlike(value) else [value]


def _dictionary(value: Any) -> Any:
    mapping: Any = value
    if not isinstance(value, Mapping):
        raise TypeError("it must be a mapping")
    return mapping if isinstance(value, dict) else dict(mapping)


def _path(value: Any, directory: str) -> str:
    path = os.path.expanduser(os.path.expandvars(_text(value).replace("{{CWD}}", inputs.getcwd())))  # noqa: PTH111
    return inputs.abspath(os.path.join(directory, path))  # noqa: PTH118  # str paths


class PluginOptions:
    """Resolves the options of one plugin instance. `definitions` come from the plugin's DOCUMENTATION.

    An option's value comes from the first of these sources that sets it:

    1. `direct`, the arguments of the call
    2. `variables`
    3. `keywords`, the task's keywords
    4. the environment
    5. the `config_file`, which `read` parses
    6. the option's default

    `is_fact` says which variables are facts, and so set no option. A plugin's own copy of `variables` cannot tell.
    `secrets` receives the values of options that are documented as `secret`.
    """

    def __init__(
        self,
        definitions: Mapping[str, Any],
        config_file: str | None = None,
        *,
        read: Callable[[str | None], ConfigParser | None] = read_ini,
        is_fact: Callable[[str], bool] = lambda _: False,
        secrets: SecretTexts | None = None,
    ) -> None:
        self.definitions, self._is_fact, self._secrets = definitions, is_fact, secrets
        self._config_file, self._read = config_file, read
        self.direct: dict[str, Any] = {}
        self.variables: Any = None
        self.keywords: Mapping[str, Any] = {}

    def use(self, direct: Any = None, variables: Any = None, keywords: Any = None) -> PluginOptions:
        """Set the direct options, variables and task keywords. Return `self`."""
        self.direct, self.variables, self.keywords = dict(direct or {}), variables, keywords or {}
        return self

    def names(self) -> list[str]:
        """Return the names of the documented options."""
        return list(self.definitions)

    def values(self) -> dict[str, Any]:
        """Return the value of each documented option. Raises AnsibleError if one is missing or invalid."""
        values: dict[str, Any] = {}
        for name, definition in self.definitions.items():
            with suppress(UndefinedError, UndefinedUse):  # an error only if the plugin reads this option
                values[name] = self.get(name)[0]
                if values[name] is None and definition.get("required") and not name.startswith("_"):
                    raise AnsibleRequiredOptionError(f"the option {name} is required")
        return values

    def deprecations(self) -> Iterator[str]:
        """Yield the deprecation notice of each deprecated option that is set, from any source."""
        for name, definition in self.definitions.items():
            note: Any = definition.get("deprecated")
            if isinstance(note, dict) and self._given(name, definition, self.variables)[0] is not None:
                details: dict[str, Any] = {str(key): value for key, value in note.items()}  # type: ignore[misc]
                instead = details.get("alternatives") or details.get("alternative")
                why = f": {details['why']}" if details.get("why") else ""
                yield f"the option {name} is deprecated{why}" + (f" (instead: {instead})" if instead else "")

    def get(self, name: str, hostvars: Any = None) -> tuple[Any, str]:
        """Return an option's value and where it came from.

        Raises KeyError for an unknown option, and AnsibleError for an invalid value.
        """
        definition: Mapping[str, Any] | None = self.definitions.get(name)
        if definition is None:
            return self.direct[name], _DIRECT
        variables = self.variables if hostvars is None else hostvars
        value, origin = self._given(name, definition, variables)
        if value is None:
            value, origin = _default(definition, variables), _DEFAULT
        elif definition.get("secret") and self._secrets is not None:
            for secret in value if is_listlike(value) else [value]:
                self._secrets.add(str(secret))
        kind, choices = definition.get("type"), definition.get("choices")
        try:
            value = ensure_type(value, kind, origin, "ini" if origin == self._config_file else None)
        except (TypeError, ValueError, ArithmeticError, AttributeError) as error:
            if origin.startswith(_ENV) and value == "":
                return ensure_type(_default(definition, variables), kind), _DEFAULT
            message = f"Invalid value {short_repr(value)} for the option {name}: it must be {kind}"
            raise AnsibleOptionsError(message) from error
        items: list[Any] = list(value) if is_listlike(value) else [] if value is None else [value]
        if choices and not all(item in choices for item in items):
            raise AnsibleOptionsError(
                f"Invalid value {short_repr(value)} for the option {name}",
                help_text=f"it must be one of {', '.join(map(str, choices))}",
            )
        return value, origin

    def _given(self, name: str, definition: Mapping[str, Any], variables: Any) -> tuple[Any, str]:
        """Return the value that the first source gives to an option, and its origin. The value is None if none does."""
        return next((pair for pair in self._sources(name, definition, variables) if pair[0] is not None), (None, ""))

    def _sources(self, name: str, definition: Mapping[str, Any], variables: Any) -> Iterator[tuple[Any, str]]:
        """Yield what each source says. Of several variables or keys, the one that is documented last comes first."""
        names = (name, *(definition.get("aliases") or ()))
        yield next((self.direct[each] for each in names if each in self.direct), None), _DIRECT
        for source in reversed(definition.get("vars") or ()):
            value = None if self._is_fact(source["name"]) else option_variable(variables, source["name"])
            if isinstance(value, Undefined):
                value.fail()
            yield value, f"var: {source['name']}"
        for keyword in (*(source["name"] for source in reversed(definition.get("keyword") or ())), *names):
            yield self.keywords.get(keyword), f"keyword: {keyword}"
        for source in reversed(definition.get("env") or ()):
            yield _written(os.environ.get(source["name"])), _ENV + source["name"]
        for source in reversed(definition.get("ini") or ()):
            section, key = str(source.get("section", "defaults")), str(source["key"])
            yield _written(self._ini.get(section, key, fallback=None) if self._ini else None), str(self._config_file)

    @cached_property
    def _ini(self) -> ConfigParser | None:
        return self._read(self._config_file)


def _written(text: str | None) -> Trusted | None:
    return None if text is None else Trusted(text)


def _default(definition: Mapping[str, Any], variables: Any) -> Any:
    """Return an option's default. One that is a single template is rendered with `variables`, if that is possible."""
    default = definition.get("default")
    if isinstance(default, str) and default.startswith("{{") and default.endswith("}}") and variables is not None:
        with suppress(Exception):
            return NativeEnvironment().from_string(default).render(variables)
    return trusted(default, None)
