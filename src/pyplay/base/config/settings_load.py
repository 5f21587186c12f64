"""Load settings from the environment and ansible.cfg.

A setting can be set in several places. Each is called a *source* here, and is written as in messages: the name of an
environment variable (`ANSIBLE_FORKS`), or a section and key (`[defaults] forks`).
"""

from __future__ import annotations

import math
import os
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import field
from typing import Any
lazy import configparser
lazy import pwd

from pyplay.base.config.setting import Setting, SettingKind
from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.deprecated import SETTINGS, deprecated, old_form
from pyplay.base.diagnostics.errors import OptionsError, PlaybookError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.diagnostics.suggest import did_you_mean, shell_word
from pyplay.base.source import inputs, pasted
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.decoding import BOM, INI_COMMENT, decode, decode_utf8
from pyplay.base.source.diagnostic_text import source_line
from pyplay.base.source.ownership import is_world_writable, other_owner
lazy from pyplay.base.config.connection_strings import is_mistyped

OWN_SECTION = "pyplay"
DATABASES = ("ledger_url", "history_url")
OTHER_SECTIONS = (
    r"(galaxy_server\.|callback_|inventory_plugin|vars_).*|.*_(lookup|become_plugin|connection|callback)"
    r"|tags|powershell|winrm|profile_tasks|inventory_plugins"
)
"""The sections that are not checked, because they belong to third-party plugins or may have keys of any name."""
OTHER_OWN_VARIABLES = frozenset(
    "PYPLAY_" + name
    for name in (
        *("CONFIG", "KEY", "KEY_FILE", "PLAIN_START", "WORKER_FILES", "WORKER_KEY"),
        # pyplay sets these for programs that it starts, and that may start it again
        *("ASKPASS", "BLOBS", "CHANNEL", "CREATE_BEFORE_DESTROY", "RESPAWNED", "SERVER", "TOKEN"),
        # its own tests read these
        *("AGREED", "ANSIBLE_WHEEL", "CI_CACHE", "CLOUDS", "COLD_STARTS", "DEADLINE", "EXAMPLE_PACKAGES", "EXAMPLES"),
        *("GITEA", "LAB", "NETWORK_COLLECTIONS", "OLD_ORACLE", "OPENTOFU", "ORACLE", "ORACLE_COLLECTIONS", "PULP"),
        *("PYTHONS", "REQUIRE_ALL", "SEED", "TERRAFORM", "TOOLS", "WRITE_DOCS"),
    )
)
"""The `PYPLAY_…` variables that something reads, but that are not settings."""
_MORE_SECTIONS = ("galaxy", "jinja2", "persistent_connection")  # of the settings that are read only when needed
_COMMENTS = "inline comments start with ';', not '#'"
_MACRO = r"\{\{\s*(CWD|ANSIBLE_HOME)\s*\}\}"
_VERSION = r"\d{1,4}\.\d{1,4}\.\d{1,4}"
_LOGIN = r"(?i)@|passw|_url"  # signs that a line may hold a password
_DELIMITER = r"[=:]"
_VARIABLE = r"\$(?:\{(\w+)\}|(\w+))"
_OLD_NAMES = {
    "collections_path": ("ANSIBLE_COLLECTIONS_PATHS", "collections_paths"),
    "fact_path": ("ANSIBLE_FACT_PATH", "fact_path"),
    "gather_subset": ("ANSIBLE_GATHER_SUBSET", "gather_subset"),
    "gather_timeout": ("ANSIBLE_GATHER_TIMEOUT", "gather_timeout"),
}
"""The environment variable and the key in `[defaults]` that a setting also has under `compat`."""
_OLD_DEFAULTS: Mapping[str, Callable[[Any], Any]] = {
    "allow_broken_conditionals": lambda _: True,
    "compatible_version": lambda _: "2.16.20",
    "inventory_ignore_extensions": lambda default: (*default, ".ini"),
    "jinja2_native": lambda _: False,
}
"""Each setting's default under `compat = 2.16`, from its present one."""


class InvalidValueError(ValueError):
    """The value `text`, found at `source`, is not valid for its setting. An empty `text` is not shown."""

    def __init__(self, source: str, expected: str, text: str, help_: str = "") -> None:
        self.source, self.text, self.help = source, text, help_
        first_line, continues, _ = text.partition("\n")  # the next line may be another setting, with a password
        actual = f", not '{first_line}{' …' if continues else ''}'" if text else ""
        super().__init__(f"{source} must be {expected}{actual}")


@dataclass(slots=True)
class LoadedSettings:
    """The result of `read_settings`.

    Attributes:
        values: The value of each setting, by name.
        origins: The source of each setting that was set explicitly.
        general_values: For each setting whose source applies only to SSH, the value that it has without such sources.
        no_effect: The sources that give a non-default value to a setting that pyplay ignores.
    """

    values: dict[str, Any] = field(default_factory=dict[str, Any])
    origins: dict[str, str] = field(default_factory=dict[str, str])
    general_values: dict[str, Any] = field(default_factory=dict[str, Any])
    config_file: str | None = None
    warnings: tuple[Diagnostic, ...] = ()
    no_effect: tuple[str, ...] = ()


def read_settings(
    table: Sequence[Setting], environ: Mapping[str, str], cwd: str, *, whole: bool = True, with_file: bool = True
) -> LoadedSettings:
    """Return the values of all settings in `table`. Raises OptionsError with every error found.

    If `whole` is true, `table` holds all of our settings, so any other key in the `[pyplay]` section is an error.
    Unless `with_file`, only the environment is read.
    """
    path, warnings = find_config(environ, cwd) if with_file else (None, [])
    config = read_config(path) if path else {}
    loaded = LoadedSettings(config_file=path)
    errors: list[Diagnostic] = []
    no_effect: list[str] = []
    parser = _ValueParser(environ, cwd, path)
    compat = None  # it decides how other settings are read
    with suppress(InvalidValueError):  # reported below
        compat = next((_read_setting(row, environ, config, parser)[0] for row in table if row.name == "compat"), None)
    for row in table:
        try:
            value, source = _read_setting(_as_before(row, compat) if compat else row, environ, config, parser)
            if not source and row.name in _OLD_NAMES:
                ignored = _configured_values(_as_before(row, ""), environ, config)
                warnings += (_ignored_old_name(name, row, path) for name, _, _ in ignored)
            if row.name in ("pipelining", "timeout") and "ssh" in source.lower():
                general = replace(row, env=row.env[:-1], ini=row.ini[:-1])
                loaded.general_values[row.name] = _read_setting(general, environ, config, parser)[0]
        except InvalidValueError as error:
            errors.append(_invalid_value_error(row, error, path))
            continue
        loaded.values[row.name] = value
        if source:
            loaded.origins[row.name] = source
            if row.no_effect and value != row.default and not (compat == "2.16" and row.name in _OLD_DEFAULTS):
                no_effect.append(source)
        if row.name == "home":
            parser.home = value
    if whole:
        errors += _unknown_key_errors(table, config, path)
        errors += _swallowed_keys(table, config, path)
        warnings += _unread_variables(table)
        warnings += _misplaced_keys(table, config, path)
        warnings += _comments_in_values(table, config, path)
        warnings += _empty_workspace(loaded)
        warnings += _unread_parts(table, path) if path and inputs.is_file(path) else ()
    if errors:
        raise OptionsError(list(map(without_login, errors)))
    warnings += _deprecated_settings(environ, config, path, compat)
    return replace(loaded, warnings=tuple(map(without_login, warnings)), no_effect=tuple(no_effect))


def without_login(diagnostic: Diagnostic) -> Diagnostic:
    """Return `diagnostic` without its line of the configuration file, if that line may hold a password."""
    line = source_line(diagnostic.origin) if diagnostic.origin else None
    return replace(diagnostic, source="") if line and re.search(_LOGIN, line) else diagnostic


def _as_before(row: Setting, compat: str) -> Setting:
    """Return `row` with the names that it has lost since ansible-core 2.16, and the default of the release `compat`."""
    if row.name in _OLD_NAMES:
        variable, key = _OLD_NAMES[row.name]
        return replace(row, env=(variable, *row.env), ini=(("defaults", key), *row.ini))
    old_default = _OLD_DEFAULTS.get(row.name) if compat == "2.16" else None
    return row if old_default is None else replace(row, default=old_default(row.default))


def _ignored_old_name(source: str, row: Setting, path: str | None) -> Diagnostic:
    fields = {"name": source, "instead": row.name}
    return replace(
        old_form("old-setting", fields, *_locate_source(source, path), accepted=False), severity=Severity.WARNING
    )


def find_config(environ: Mapping[str, str], cwd: str) -> tuple[str | None, list[Diagnostic]]:
    """Return the path of the ansible.cfg to use (None if there is none), and warnings about unsafe files.

    The first readable file wins, in this order:

    1. the file named by PYPLAY_CONFIG or ANSIBLE_CONFIG
    2. ./ansible.cfg, unless the directory is world-writable
    3. ~/.ansible.cfg
    4. /etc/ansible/ansible.cfg

    A world-writable file is skipped unless it is named explicitly. If ./ansible.cfg or its directory belongs to another
    user, the file is used with a warning.
    Source: the Ansible documentation, "The configuration file".
    """
    warnings: list[Diagnostic] = []
    candidates: list[str] = []
    home = _home(environ)
    if explicit_path := environ.get("PYPLAY_CONFIG") or environ.get("ANSIBLE_CONFIG"):
        explicit_path = os.path.join(cwd, _expand_user(explicit_path, home))  # noqa: PTH118  # text, not a Path
        explicit_path = os.path.join(explicit_path, "ansible.cfg") if inputs.is_dir(explicit_path) else explicit_path  # noqa: PTH118  # str paths
        candidates.append(explicit_path)
        if environ.get("PYPLAY_CONFIG") and not inputs.access(explicit_path, os.R_OK):
            message = f"PYPLAY_CONFIG is ignored: {explicit_path} does not exist or cannot be read"
            warnings.append(Diagnostic("bad-config", message, help="correct the path", severity=Severity.WARNING))
    local = os.path.join(cwd, "ansible.cfg")  # noqa: PTH118  # str paths
    if is_world_writable(cwd):
        if inputs.exists(local) and local not in candidates:
            warnings.append(_world_writable_warning(local, cwd))
    else:
        candidates.append(local)
    candidates += [_expand_user("~/.ansible.cfg", home), "/etc/ansible/ansible.cfg"]
    for candidate in candidates:
        if not inputs.is_file(candidate) or not inputs.access(candidate, os.R_OK):
            continue
        if candidate != explicit_path:
            if is_world_writable(candidate):
                warnings.append(_world_writable_warning(candidate, candidate))
                continue
            owner = candidate == local and (other_owner(local, environ) or other_owner(cwd, environ))
            if owner:
                warnings.append(_other_owner_warning(local, owner))
        return inputs.abspath(candidate), warnings
    return None, warnings


def _other_owner_warning(path: str, owner: str) -> Diagnostic:
    return Diagnostic(
        "foreign-config",
        f"{path} is controlled by another user, {owner}, who could use it to run commands as you",
        Origin(path),
        help=f"if you trust the file, name it explicitly: ANSIBLE_CONFIG={shell_word(path)}",
        severity=Severity.WARNING,
    )


def _world_writable_warning(path: str, directory: str) -> Diagnostic:
    return Diagnostic(
        "unsafe-config",
        f"{path} is ignored: {'it' if path == directory else directory} is world-writable",
        Origin(path),
        help=f"remove the write permission (chmod o-w {shell_word(directory)}), or name the file in ANSIBLE_CONFIG",
        severity=Severity.WARNING,
    )


def _deprecated_settings(
    environ: Mapping[str, str], config: Mapping[str, Mapping[str, str]], path: str | None, compat: str | None
) -> Iterator[Diagnostic]:
    """Yield a warning for each deprecated setting that is set, even if pyplay ignores the setting."""
    for name, old in SETTINGS.items():
        if (name, compat) in (("DEFAULT_JINJA2_NATIVE", "2.16"), ("DEFAULT_MANAGED_STR", "2.16")):
            continue  # the advice would change what the project does
        section = config.get(old.section, {})
        sources = [variable for variable in old.env if variable in environ]
        sources += [f"[{old.section}] {key}" for key in old.keys if key in section]
        for source in sources[:1]:
            place, length = _locate_source(source, path)
            yield deprecated("setting", {"name": source, "instead": old.instead}, place, length)


def _invalid_value_error(row: Setting, error: InvalidValueError, path: str | None) -> Diagnostic:
    place, length = _locate_source(error.source, path)
    remark = _COMMENTS if place and " #" in error.text else ""
    return Diagnostic(
        "bad-setting",
        f"the setting {row.ansible_name} has an invalid value: {error}",
        place,
        length=length,
        help=error.help or remark,
    )


def _locate_source(source: str, path: str | None) -> tuple[Origin | None, int]:
    """Return the origin and length of the key that `source` names, or (None, 0) for an environment variable."""
    if path is None or not source.startswith("["):
        return None, 0
    section, _, key = source[1:].partition("] ")
    return find_key(path, section, key)


def find_key(path: str, section: str, key: str) -> tuple[Origin, int]:
    """Return the origin and length of `key` (in lower case) in `[section]` of the file at `path`.

    If the key occurs several times, the last occurrence counts. If it is missing, the origin has no line and the length
    is 0.
    """
    origin, current = Origin(path), ""
    for number, line in enumerate(decode(inputs.read_bytes(path), path).split("\n"), 1):
        if line.startswith("["):
            current = line[1:].split("]")[0]
        elif current == section and re.split(_DELIMITER, line, maxsplit=1)[0].strip().lower() == key:
            origin = Origin(path, number, len(line) - len(line.lstrip()) + 1)
    return origin, len(key) if origin.line else 0


def read_config(path: str) -> dict[str, dict[str, str]]:
    """Return the ini file at `path` as `{section: {key: value}}`, with lower-case keys. Raises OptionsError."""
    parser, text = configparser.RawConfigParser(inline_comment_prefixes=(";",)), ""
    try:
        text = decode_utf8(inputs.read_bytes(inputs.named_by_user(path)), path, comment=INI_COMMENT)
        parser.read_string(text)
    except PlaybookError as error:
        raise OptionsError(error.diagnostics) from error
    except configparser.Error as error:
        line = getattr(error, "lineno", None) or next((n for n, _ in getattr(error, "errors", ())), 0)
        if "".join(text.split("\n")[line - 1 : line]).startswith(BOM):
            raise OptionsError([pasted.second_bom(Origin(path, line, 1), Severity.ERROR)]) from error
        duplicate, reason = "", str(error).split("\n")[0]
        if isinstance(error, configparser.DuplicateOptionError):  # as in ansible-core, this makes the file unusable
            duplicate = f"'{error.option}'"
        elif isinstance(error, configparser.DuplicateSectionError):
            duplicate = f"[{error.section}]"
        message = (
            f"{duplicate} appears twice in this configuration file"
            if duplicate
            else "this configuration file is not a valid INI file"
        )
        label, hint = ("", "keep one") if duplicate else (reason, "")
        problem = Diagnostic("bad-config", message, Origin(path, line), label=label, help=hint)
        raise OptionsError([without_login(problem)]) from error
    except OSError as error:
        raise OptionsError.of("bad-config", f"cannot read {path}: {error.strerror}", Origin(path)) from error
    return {section: dict(parser.items(section)) for section in parser.sections()}


def _read_setting(
    row: Setting, environ: Mapping[str, str], config: Mapping[str, Mapping[str, str]], parser: _ValueParser
) -> tuple[Any, str]:
    """Return the value of `row` and its source. The source is "" if the default applies."""
    if config or not environ.keys().isdisjoint((row.own_env, *row.env)):  # most settings are not set
        for source, text, in_file in _configured_values(row, environ, config):
            return parser.read(row, text, source, in_file=in_file), source
    return parser.default(row), ""


def _configured_values(
    row: Setting, environ: Mapping[str, str], config: Mapping[str, Mapping[str, str]]
) -> Iterator[tuple[str, str, bool]]:
    """Yield `(source, text, is in ansible.cfg)` for each place that sets `row`, highest precedence first."""
    if row.own:
        if row.own_env in environ:
            yield row.own_env, environ[row.own_env], False
        if (text := config.get(OWN_SECTION, {}).get(row.name)) is not None:
            yield f"[{OWN_SECTION}] {row.name}", text, True
    for name in reversed(row.env):  # as in Ansible's configuration, the last name wins
        if name in environ:
            yield name, "1" if name == "NO_COLOR" and environ[name] else environ[name], False
    for section, key in reversed(row.ini):
        if (text := config.get(section, {}).get(key)) is not None:
            yield f"[{section}] {key}", text, True


def _unknown_key_errors(
    table: Sequence[Setting], config: Mapping[str, Mapping[str, str]], path: str | None
) -> Iterator[Diagnostic]:
    """Yield an error for each unknown key in our own section. Other sections may belong to other tools."""
    valid_keys = [row.name for row in table]
    for key in config.get(OWN_SECTION, {}):
        if key not in valid_keys:
            place, length = _locate_source(f"[{OWN_SECTION}] {key}", path)
            message = f"[{OWN_SECTION}] has no setting '{key}'"
            sections = [section for row in table for section, name in row.ini if name == key]
            hint = f"it belongs under [{sections[-1]}]" if sections else did_you_mean(key, valid_keys)
            hint = hint or "if it is one of Ansible's settings, `pyplay config validate` names its section"
            yield Diagnostic("unknown-setting", message, place, length=length, help=hint)


def _swallowed_keys(
    table: Sequence[Setting], config: Mapping[str, Mapping[str, str]], path: str | None
) -> Iterator[Diagnostic]:
    """Yield an error for each setting in our own section that is indented, and so continues the previous value."""
    for key, text in config.get(OWN_SECTION, {}).items():
        # A connection string may continue with options of libpq that are named like Ansible's settings.
        names = {row.name for row in table if row.is_only_ours or key not in DATABASES}
        for name in filter(names.__contains__, re.findall(r"\n(\w+)\s*=", text)):
            place, length = _locate_source(f"[{OWN_SECTION}] {name}", path)
            message = f"'{name}' is indented, so it is read as a part of the value of '{key}'"
            yield Diagnostic("bad-setting", message, place, length=length, help="remove the indentation")


def _misplaced_keys(
    table: Sequence[Setting], config: Mapping[str, Mapping[str, str]], path: str | None
) -> Iterator[Diagnostic]:
    """Yield a warning for each setting that only pyplay has, and that is in another section than ours.

    The sections of plugins and other tools may have keys such as `workspace`, so only `DATABASES` count there.
    """
    ansible_sections = {*_MORE_SECTIONS, *(section for row in table for section, _ in row.ini)} if config else ()
    unset = {row.name for row in table if row.is_only_ours} - config.get(OWN_SECTION, {}).keys()
    for section, values in config.items():
        for key in values:
            if key in unset and (section in ansible_sections or key in DATABASES):
                place, length = _locate_source(f"[{section}] {key}", path)
                message = f"'{key}' has no effect under [{section}]"
                hint = f"move it to the section [{OWN_SECTION}]"
                yield Diagnostic(
                    "misplaced-setting", message, place, length=length, help=hint, severity=Severity.WARNING
                )


def _comments_in_values(
    table: Sequence[Setting], config: Mapping[str, Mapping[str, str]], path: str | None
) -> Iterator[Diagnostic]:
    """Yield a warning for each of our own settings whose value ends with what looks like a comment."""
    values = config.get(OWN_SECTION, {})
    for row in table:
        holds_task_names = row.name == "read_only_tasks"
        if " #" in values.get(row.name, "") and row.is_only_ours and not holds_task_names:
            place, length = _locate_source(f"[{OWN_SECTION}] {row.name}", path)
            message = f"the '#' and the text after it are part of the value of '{row.name}'"
            yield Diagnostic("bad-setting", message, place, length=length, help=_COMMENTS, severity=Severity.WARNING)


def _empty_workspace(loaded: LoadedSettings) -> Iterator[Diagnostic]:
    """Yield a warning if `workspace` is empty. The default is no safe substitute: it may be the one for production."""
    if loaded.values.get("workspace") == "":
        message = f"{loaded.origins['workspace']} is empty, which selects a workspace without a name, not 'default'"
        yield Diagnostic("bad-setting", message, help="name a workspace", severity=Severity.WARNING)


def _unread_variables(table: Sequence[Setting]) -> Iterator[Diagnostic]:
    """Yield a warning for each `PYPLAY_…` variable that pyplay does not read, or that is written as `ANSIBLE_…`.

    These are the variables of this process, since a plan records only those that are read.
    """
    names = sorted(name for name in os.environ if name.startswith("PYPLAY_"))
    known = OTHER_OWN_VARIABLES.union(row.own_env for row in table) if names else OTHER_OWN_VARIABLES
    for name in names:
        if name not in known:
            message = f"{name} is not a setting of pyplay, so it has no effect"
            yield Diagnostic("unknown-variable", message, help=did_you_mean(name, known), severity=Severity.WARNING)
    for row in table:
        # A team's own scripts may use a name of one word, such as ANSIBLE_WORKSPACE.
        if row.is_only_ours and "_" in row.name and (name := f"ANSIBLE_{row.name.upper()}") in os.environ:
            message = f"{name} is not a setting of pyplay, so it has no effect"
            yield Diagnostic("unknown-variable", message, help=f"set {row.own_env}", severity=Severity.WARNING)


def _unread_parts(table: Sequence[Setting], path: str) -> Iterator[Diagnostic]:
    """Yield a warning for each section that is nearly a known one, and for the characters that `pasted` names."""
    text = decode(inputs.read_bytes(path), path)
    yield from pasted.in_ini(text, path)
    known = {OWN_SECTION, *_MORE_SECTIONS, *(section for row in table for section, _ in row.ini)}
    headers = list(re.finditer(r"(?m)^\[(.+?)\]", text))
    for header in headers:
        name = header[1]
        if name in known or re.fullmatch(OTHER_SECTIONS, name):
            continue
        if name == "DEFAULT" and any(other[1] == "defaults" for other in headers):  # every section inherits from it
            continue
        if hint := did_you_mean(name.strip(), known):
            origin = pasted.place_of(text, header.start(), Origin(path, 1))
            message = f"the section [{name}] is not read, so its settings have no effect"
            yield Diagnostic(
                "unknown-section", message, origin, length=len(name) + 2, help=hint, severity=Severity.WARNING
            )


class _ValueParser:
    """Parses the text of settings into booleans, numbers, lists and paths.

    A relative path starts at the directory of ansible.cfg if it was written there, and at `cwd` otherwise.
    """

    def __init__(self, environ: Mapping[str, str], cwd: str, config_file: str | None) -> None:
        self.environ, self.cwd = environ, cwd
        self.file_dir = os.path.dirname(config_file) if config_file else cwd  # noqa: PTH120  # str paths
        self.user_home = _home(environ)
        self.home = ""

    def default(self, row: Setting) -> Any:
        """Return the default value of a setting, with paths made absolute."""
        if row.kind in (SettingKind.PATHS, SettingKind.PATH_LIST) and row.default:
            return tuple(self._path(path, self.cwd) for path in row.default)
        if row.kind is SettingKind.PATH and row.default is not None:
            return self._path(row.default, self.cwd)
        return row.default

    def read(self, row: Setting, text: str, source: str, *, in_file: bool) -> Any:
        """Parse `text` from `source` as the value of a setting. Raises InvalidValueError."""
        text = self._expand_macros(text.strip())
        if in_file and row.kind not in (SettingKind.LIST, SettingKind.PATH_LIST):
            text = _unquote(text)
        base = self.file_dir if in_file else self.cwd
        kind = row.kind
        if kind is SettingKind.BOOL:
            return self._bool(text, source)
        if kind in (SettingKind.INT, SettingKind.FLOAT):
            return self._number(row, text, source)
        if kind is SettingKind.VERSION:
            return self._version(row, text, source)
        if kind is SettingKind.CHOICE:
            return self._choice(row, text, source)
        if kind is SettingKind.LIST:
            return self._list(row, text, source)
        if kind is SettingKind.PATHS:
            return tuple(self._path(part.strip(), base) for part in text.split(":") if part.strip())
        if kind is SettingKind.PATH_LIST:
            return tuple(self._path(_unquote(part.strip()), base) for part in text.split(",") if part.strip())
        if kind is SettingKind.PATH:
            return self._path(text, base) if text else row.default
        if row.name in DATABASES and text:
            _check_location(text, source)
        return None if text == "" and row.default is None else text

    @staticmethod
    def _list(row: Setting, text: str, source: str) -> tuple[str, ...]:
        words = re.split(r"[,\n]", text) if row.is_only_ours else text.split(",")
        items = tuple(part for part in (_unquote(word.strip()) for word in words) if part)
        if row.absolute and not all(item.startswith("/") for item in items):
            hint = "separate the paths with commas; for an empty list, leave the value empty"
            raise InvalidValueError(source, "a list of absolute paths", text, hint)
        return items

    @staticmethod
    def _bool(text: str, source: str) -> bool:
        value = read_boolean(text or "no")
        if value is not None:
            return value
        raise InvalidValueError(source, "yes or no", text)

    @staticmethod
    def _version(row: Setting, text: str, source: str) -> str:
        if text and not re.fullmatch(_VERSION, text):
            raise InvalidValueError(source, "a three-part version, such as 2.21.5", text)
        return text or row.default

    @staticmethod
    def _number(row: Setting, text: str, source: str) -> Any:
        if not text or text.lower() == "none":
            return row.default
        try:
            value = float(text)
        except ValueError:
            raise InvalidValueError(source, "a number", text) from None
        if row.is_only_ours:
            if not math.isfinite(value):
                raise InvalidValueError(source, "a finite number", text)
            value = max(value, 0.0)  # -1 is a common way to write "no limit"
        if row.kind is SettingKind.FLOAT:
            return value
        if not value.is_integer():
            raise InvalidValueError(source, "an integer", text)
        return int(value)

    @staticmethod
    def _choice(row: Setting, text: str, source: str) -> str | None:
        if not text and row.default is None:
            return None
        for choice in row.choices:
            if choice == text.lower():
                return choice
        hint = did_you_mean(text, row.choices)
        raise InvalidValueError(source, f"one of {', '.join(row.choices)}", text, hint)

    def _expand_macros(self, text: str) -> str:
        if "{{" not in text:
            return text
        text = text.replace("{{ANSIBLE_HOME}}", self.home)  # shortcut for the spelling that the defaults use
        values = {"CWD": self.cwd, "ANSIBLE_HOME": self.home}
        return re.sub(_MACRO, lambda match: values[match.group(1)], text)

    def _path(self, text: str, base: str) -> str:
        text = self._expand_macros(text)
        if "$" in text:
            text = re.sub(_VARIABLE, lambda m: self.environ.get(m.group(1) or m.group(2), m.group()), text)
        return os.path.normpath(os.path.join(base, _expand_user(text, self.user_home)))  # noqa: PTH118  # str paths


def _check_location(text: str, source: str) -> None:
    """Raise InvalidValueError for a mistyped URL, which would otherwise name a file after its password."""
    if is_mistyped(text):
        hint = "variables are not expanded in it; start the path of a ledger with ./, or with ~/ in place of $HOME/"
        raise InvalidValueError(source, "a URL of the form postgresql://USER@HOST/DATABASE", "", hint)


def _unquote(text: str) -> str:
    """Return `text` without the quotes around it."""
    return text[1:-1] if len(text) > 1 and text[0] == text[-1] and text[0] in "'\"" else text


def _expand_user(text: str, home: str) -> str:
    """Return `text` with `~` replaced by `home`, `~user` by that user's home."""
    if text == "~" or text.startswith("~/"):
        return home.rstrip("/") + text[1:] or "/"
    return inputs.expanduser(text) if text.startswith("~") else text


def _home(environ: Mapping[str, str]) -> str:
    """Return the user's home directory. Try HOME, then the user database, and fall back to `/`."""
    if home := environ.get("HOME"):
        return home
    try:
        return pwd.getpwuid(os.getuid()).pw_dir
    except KeyError:
        return "/"
