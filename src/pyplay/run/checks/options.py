"""Check a task's arguments against its module's option table, before the run starts.

Only literal values can be checked. Templates and vault values are skipped, because they are not known yet.
"""

import re
from collections.abc import Iterator, Sequence
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import ModuleOptions, is_list, is_map
from pyplay.base.source.text import SourceMap, Trusted, origin_of
from pyplay.base.source.vault import VaultText
from pyplay.language.playbook.arguments import RAW, VARIABLE
from pyplay.language.playbook.keywords import KEYWORDS, TASK
from pyplay.language.playbook.model import Task
from pyplay.remote.module_utils.core_version import COMPAT_NOTE
from pyplay.tasks.actions.spec import Fault, validate_args, with_old_forms
from pyplay.tasks.actions.tables import OptionTable
lazy from pyplay.base.source.diagnostic_text import source_line
lazy from pyplay.base.source.text_place import name_place, place_in_text

_ACTION_GROUP_PREFIX = "group/"
_KEY_AND_VALUE = r"([A-Za-z_]\w*)(?::| +)(\S.*)"
_PATH_PART = r"[^.\[\]]+"


def is_unknown(value: Any) -> bool:
    """Whether an unrendered value is a template or a vault value, and so is known only when the task runs."""
    if isinstance(value, VaultText):
        return True
    return isinstance(value, str) and ("{{" in value or "{%" in value or "{#" in value)


def option_diagnostics(task: Task, table: OptionTable, *, compat: bool = False) -> list[Diagnostic]:
    """Return the errors in the task's literal arguments, each with its location.

    Options that a template or `module_defaults` may supply are not reported as missing. With `compat`, old forms pass.
    """
    diagnostics = _check(task, table)
    if "old" not in table.spec or not (compat or diagnostics):
        return diagnostics
    remaining = _check(task, OptionTable.of(with_old_forms(table.spec)))
    if compat:
        return remaining
    keys = {fault.key for fault in remaining}
    return [fault if fault.key in keys else replace(fault, notes=(COMPAT_NOTE,)) for fault in diagnostics]


def _check(task: Task, table: OptionTable) -> list[Diagnostic]:
    names, args = table.names, task.args
    may_get_more = VARIABLE in args or (RAW in args and RAW not in names) or _has_defaults(task)
    cache_key = _cache_key(args, table, may_get_more=may_get_more)
    if cache_key in table.passed_keys:
        return []
    known_args = {name: value for name, value in args.items() if name in names}
    unknown_names = [
        name for name in args if name not in names and name not in (RAW, VARIABLE) and not is_unknown(name)
    ]
    diagnostics = list(_unknown_option_diagnostics(task, table, unknown_names))
    faults = validate_args(table.spec, known_args, is_unknown).faults
    # If an unknown option looks like a typo, do not also report the intended option as missing.
    if any(fault.help.startswith(("did you mean", "write:")) for fault in diagnostics):
        may_get_more = True
    diagnostics += [
        _to_diagnostic(fault, task, table) for fault in faults if fault.code != "missing-option" or not may_get_more
    ]
    if not diagnostics and cache_key is not None:
        table.passed_keys.add(cache_key)
    return diagnostics


def _cache_key(args: ModuleOptions, table: OptionTable, *, may_get_more: bool) -> Any:
    """Return a key under which the outcome of checking `args` can be cached, or None if it cannot be cached.

    The key holds all option names, but only the values that could make the check fail. So a hundred `file` tasks that
    differ only in `path` have the same key, and are validated once.
    """
    names, value_checks, accepts_any_name = table.names, table.value_checks, table.spec.get("others") == "taken"
    parts: list[Any] = [may_get_more]
    for name, value in args.items():
        canonical = names.get(name)
        if canonical is None and accepts_any_name:
            continue
        parts.append(name)
        kind = value_checks.get(canonical) if canonical is not None else None
        if is_unknown(value):
            parts.append("{{")
        elif value is None or kind is None:
            parts.append(value is None)
        elif kind == "int" and type(value) is int:
            parts.append(int)
        elif kind == "strings" and (isinstance(value, str) or _is_string_list(value)):
            parts.append(str)
        elif isinstance(value, (str, int, float)):
            parts.append((type(value) is bool, isinstance(value, str), value))
        else:
            return None
    return tuple(parts)


def _is_string_list(value: Any) -> bool:
    return is_list(value) and all(isinstance(item, str) for item in value)


def _has_defaults(task: Task) -> bool:
    """Whether `module_defaults` may add options to the task."""
    if not task.module_defaults:
        return False
    names = {short_name(task.action), short_name(task.resolved_action)}
    for level in task.module_defaults:
        if not is_map(level):
            return True
        if any(
            short_name(str(key)) in names or str(key).startswith(_ACTION_GROUP_PREFIX) or is_unknown(key)
            for key in level
        ):
            return True
    return False


def _unknown_option_diagnostics(task: Task, table: OptionTable, unknown_names: list[str]) -> Iterator[Diagnostic]:
    """Yield a diagnostic for each name that the table does not list.

    If the table's `others` key is "taken", unlisted names are allowed. If it is "ignored", they cause only a warning.
    """
    policy = table.spec.get("others")
    if policy == "taken":
        return
    option_names = sorted(name for name in table.names if not name.startswith("_"))
    for name in unknown_names:
        if name in table.spec.get("also", ()) or name.startswith("_"):
            continue
        origin, length = name_place(name, task.args, task.arg_origins)
        yield Diagnostic(
            "unknown-option",
            f"'{task.action}' has no option '{name}'" + (" and ignores it" if policy == "ignored" else ""),
            origin or task.origin,
            length=length,
            help=_unknown_option_help(name, option_names, task, origin),
            severity=Severity.WARNING if policy == "ignored" or _may_be_omitted(task.args[name]) else Severity.ERROR,
            key=name,
        )


def _may_be_omitted(value: Any) -> bool:
    """Whether a value may become `omit`, which removes its option. A template with text around it cannot."""
    return isinstance(value, str) and is_unknown(value) and value.strip()[0] + value.strip()[-1] == "{}"


def _unknown_option_help(name: str, option_names: Sequence[str], task: Task, origin: Origin | None) -> str:
    """Return the help for an unknown option: the closest name, or where the key belongs."""
    key_and_value = re.match(_KEY_AND_VALUE, name)
    # Inside braces, YAML parses `key:value` without a space as a single key.
    if key_and_value is not None and key_and_value[1] in option_names and origin is not None:
        line = (source_line(origin) or "").strip()
        return f"write: {line.replace(name, f'{key_and_value[1]}: {key_and_value[2]}', 1)}"
    if name in KEYWORDS and TASK in KEYWORDS[name].on and origin is not None:
        if origin.line > task.origin.line and origin != origin_of(task.args.get(name)):
            return f"'{name}' is a task keyword: indent it by {task.origin.column - 1} spaces"
        return f"'{name}' is a task keyword: put it at the same level as '{task.action}'"
    return did_you_mean(name, option_names) or f"options are: {', '.join(option_names)}"


def _to_diagnostic(fault: Fault, task: Task, table: OptionTable) -> Diagnostic:
    key, origin, length = _locate(fault, task, table)
    secret = bool(table.options.get(table.names.get(key, key), {}).get("no_log")) or task.no_log is not None
    message = "invalid value for this option" if secret and fault.code != "missing-option" else fault.message
    hint = "" if secret else fault.help
    name_origin = origin_of(task.name)
    lacks_name = fault.code == "missing-option" and re.search(r"\bname\b", message)
    if lacks_name and name_origin and name_origin.line > task.origin.line:
        hint = f"'name' is at the level of the task: if it is the option, indent it further than '{task.action}:'"
    return Diagnostic(
        fault.code,
        f"{task.action}: {message}",
        origin,
        length=length,
        help=hint,
        key=fault.option,
    )


def _locate(fault: Fault, task: Task, table: OptionTable) -> tuple[str, Origin, int]:
    """Return (the invalid argument's name as written, origin of the text to underline, length of that text)."""
    parts: list[str] = re.findall(_PATH_PART, fault.option)
    head = parts[0] if parts else ""
    key = next((name for name in task.args if table.names.get(name) == head), head)
    origin, length = name_place(key, task.args, task.arg_origins)
    if key not in task.args:
        return key, task.origin, 0
    value: Any = task.args[key]
    for part in parts[1:]:
        inner, place = item_with_origin(value, part)
        if place is not None:
            origin, length = place, len(part)
        if inner is None:
            break
        value = inner
    if fault.code in ("bad-choice", "wrong-type") and isinstance(value, Trusted) and (place := origin_of(value)):
        if place == task.arg_origins.get(key):
            origin, length = place_in_text(place, key, value)
        else:
            origin, length = place, len(value) if "\n" not in value else 0
    return key, origin or task.origin, length if origin else 0


def item_with_origin(value: Any, part: str) -> tuple[Any, Origin | None]:
    """Return the item of `value` at the key or index `part`, and its origin. Both are None if there is no such item."""
    if isinstance(value, SourceMap):
        return value.get(part), value.key_origins.get(part)
    if is_list(value) and part.isdigit() and int(part) < len(value):
        return value[int(part)], origin_of(value[int(part)])
    return None, None
