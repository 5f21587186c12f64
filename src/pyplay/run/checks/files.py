"""Static checks of a task's file options: modes parsed as decimal, and missing sources."""

import re
from collections.abc import Iterator, Sequence
from typing import Any
lazy from shlex import split

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.booleans import may_be_true, read_boolean
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.text import origin_of
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.arguments import RAW, VARIABLE
from pyplay.language.playbook.model import Task
from pyplay.language.playbook.workspace import similar_file
from pyplay.language.templating.lookups.search import candidates, find_file
from pyplay.run.checks.options import is_unknown
lazy from pyplay.base.source.diagnostic_text import source_line
lazy from pyplay.base.source.text_place import place_in_text

_MODE_OPTIONS = ("mode", "directory_mode")
_OCTAL = r"[0-7]{3,4}"
_DIGITS_AFTER_KEY = re.compile(r"\s*:\s*([0-9]+)\s*(?:[#,}].*)?")


def decimal_mode_warnings(task: Task) -> Iterator[Diagnostic]:
    """Warn about a mode written as `644`: YAML parses it as decimal, which sets different permission bits."""
    for name in _MODE_OPTIONS:
        value = task.args.get(name)
        if type(value) is not int or not re.fullmatch(_OCTAL, str(value)):
            continue
        origin = task.arg_origins.get(name)
        line = source_line(origin) if origin else None
        if origin is None or line is None:
            continue
        digits_match = _DIGITS_AFTER_KEY.fullmatch(line, origin.column - 1 + len(name))
        if digits_match and not digits_match[1].startswith("0"):  # 0644 is octal in YAML 1.1
            yield Diagnostic(
                "decimal-mode",
                "file mode is read as a decimal number",
                type(origin)(origin.path, origin.line, digits_match.start(1) + 1),
                length=len(digits_match[1]),
                label=f"means {value:#o}",
                help=f"quote it: '0{digits_match[1]}'"
                if len(digits_match[1]) == 3
                else f"quote it: '{digits_match[1]}'",
                severity=Severity.WARNING,
                key=name,
            )


def reads_file(task: Task) -> bool:
    """Whether the task's module reads a local file."""
    return bool(traits_of(task.resolved_action).local_file)


def missing_source(task: Task, search_path: Sequence[str], basedir: str) -> Diagnostic | None:
    """Return an error if the task's local file is known to be missing, otherwise None.

    Call this only for tasks for which `reads_file` is true.
    """
    name = _local_source(task)
    if name is None:
        return None
    subdir = traits_of(task.resolved_action).subdir
    if find_file(search_path, basedir, subdir, name) is not None:
        return None
    searched = list(candidates(search_path, basedir, subdir, name))
    key = _source_option(task)
    raw_value = task.args.get(key)
    origin = origin_of(raw_value) or task.arg_origins.get(key) or task.origin
    is_literal = isinstance(raw_value, str) and str(raw_value) == name and origin_of(raw_value) is not None
    length = len(name) if is_literal else 0
    if is_literal and key != RAW and origin == task.arg_origins.get(key):
        origin, length = place_in_text(origin, key, name)
    return Diagnostic(
        "missing-file",
        f"{task.action}: file '{name}' not found",
        origin,
        length=length,
        help=next((text for path in searched if (text := similar_file(path))), ""),
        notes=(f"searched: {', '.join(searched)}",),
        key=key,
    )


def _source_option(task: Task) -> str:
    """Return the name of the option in which the task names its local file, such as `src`."""
    names = traits_of(task.resolved_action).local_file
    return next((name for name in names if task.args.get(name)), names[-1])


def _local_source(task: Task) -> str | None:
    """Return the name of the local file or directory that the task needs, or None if that is not certain.

    For example, it is not certain if the name is a template, or if `module_defaults` could add `remote_src`.
    """
    short, args = short_name(task.resolved_action), task.args
    if VARIABLE in args:
        return None
    value = args.get(_source_option(task))
    if not isinstance(value, str) or is_unknown(value) or not value.strip():
        return None
    if task.module_defaults or (RAW in args and RAW not in traits_of(short).local_file):
        return None
    if short == "script":
        return _first_word(value)
    if short == "copy" and ("content" in args or may_be_true(args.get("remote_src"))):
        return None
    if short == "unarchive" and _is_remote_archive(args, value):
        return None
    return str(value)


def _is_remote_archive(args: Any, src: str) -> bool:
    """Whether unarchive might run without a local file, because `src` may be remote or `creates` may skip the task."""
    is_remote_or_optional = "creates" in args or may_be_true(args.get("remote_src")) or "://" in src
    return is_remote_or_optional or ("copy" in args and read_boolean(args["copy"]) is not True)


def _first_word(line: str) -> str | None:
    try:
        words = split(line)
    except ValueError:
        return None
    return words[0] if words else None
