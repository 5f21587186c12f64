"""include_vars: read variables from a file, or from the files of a directory."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import field
from typing import Any, cast

from pyplay.base.blocking import require_thread
from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.deprecated import deprecated
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.diagnostics.suggest import nearest
from pyplay.base.source import inputs
from pyplay.base.source.combining import add_vars
from pyplay.base.source.reserved import reserved_variables
from pyplay.base.source.shapes import ModuleOptions, Result
from pyplay.base.source.text import SourceMap, may_be_evaluated, origin_of
from pyplay.base.source.yaml import check_characters, load_text, read_text
from pyplay.language.templating.filters.plain import type_name
from pyplay.language.templating.scope import MISSING
from pyplay.tasks.actions.base import NO_LOG_KEY, ActionCall, ActionFailed, ActionRefused
from pyplay.tasks.actions.files import search
from pyplay.tasks.actions.options import Options, boolean, integer, strings, text
from pyplay.tasks.actions.spec import names_in, options_in

TRAITS = {
    "text": "free",
    "local_file": ("_raw_params", "file"),
    "subdir": "vars",
    "layer": "include_vars",
    "sets_variables": True,
    "loads_variables": True,
}
OPTIONS = {
    "options": {
        "_raw_params": {"type": "str", "doc": "The file, in free form."},
        "file": {"type": "path", "doc": "The file."},
        "dir": {"type": "path", "doc": "Read all files in this directory, in order of name."},
        "name": {"type": "str", "doc": "Put the variables in a mapping with this name."},
        "depth": {
            "type": "int",
            "default": 0,
            "nullable": True,
            "blank_unset": True,
            "doc": "Maximum directory depth; 0 for no limit.",
        },
        "files_matching": {"type": "str", "doc": "Read only files whose names match this regular expression."},
        "ignore_files": {"type": "list", "elements": "str", "doc": "Regular expressions for file names to skip."},
        "extensions": {
            "type": "list",
            "elements": "str",
            "default": ["json", "yaml", "yml"],
            "doc": "Extensions of the files to read.",
        },
        "ignore_unknown_extensions": {
            "type": "bool",
            "default": False,
            "blank_false": True,
            "doc": "Skip files with other extensions.",
        },
        "hash_behaviour": {
            "type": "str",
            "choices": ["replace", "merge"],
            "nullable": True,
            "blank_unset": True,
            "doc": "Whether to replace or merge existing mappings; defaults to the setting with the same name.",
        },
    },
    "required_one_of": [["_raw_params", "file", "dir"]],
    "check_mode": "full",
    "diff": False,
    "platforms": "all",
    "returns": {
        "ansible_facts": "The variables, as they were written.",
        "ansible_included_var_files": "The files that were read.",
    },
}
_OPTIONS = Options("include_vars", OPTIONS)

_FILE_OPTIONS = ("file", "_raw_params")
_DIRECTORY_OPTIONS = ("dir", "depth", "files_matching", "ignore_files", "extensions", "ignore_unknown_extensions")
_LIST_OPTIONS = ("ignore_files", "extensions")
_DEFAULT_EXTENSIONS = ["yaml", "yml", "json"]


@dataclass(slots=True)
class _FilesRead:
    """The files that were read, and whether one of them is encrypted as a whole."""

    paths: list[str] = field(default_factory=list[str])
    encrypted: bool = False


async def run(call: ActionCall) -> Result:
    """Return the variables as `ansible_facts`, untemplated, and the files they came from.

    If any file is encrypted as a whole, reporters hide the result.
    """
    args = call.args
    _check_names(args)
    files_given = [option for option in _FILE_OPTIONS if args.get(option)]
    if files_given and (directory_options := [option for option in _DIRECTORY_OPTIONS if option in args]):
        raise ActionRefused(
            f"{files_given[0]} reads one file, {directory_options[0]} a directory: these are incompatible"
        )
    if not files_given and not args.get("dir"):
        raise _failure("include_vars: Could not find file: neither 'file' nor 'dir' is set")
    for option in _LIST_OPTIONS:
        _check_list(option, args.get(option))
    _OPTIONS.check(args)
    if isinstance(files := args.get("ignore_files"), str):
        call.templar.notices.append(deprecated("ignore-files-text", {}, origin_of(files)))
        args["ignore_files"] = files.replace(",", " ").split()
    files_read = _FilesRead()
    try:
        variables = await call.render(_read_variables, call, files_read)
    except ActionFailed as error:
        raise _failure(error.msg, files_read) from error
    except AuthorError as error:
        raise _parse_failure(error.diagnostics[0], files_read) from error
    return {
        "ansible_facts": variables,
        "ansible_included_var_files": files_read.paths,
        NO_LOG_KEY: files_read.encrypted,
    }


def _check_names(args: ModuleOptions) -> None:
    option_names = names_in(options_in(OPTIONS))
    for option in args:
        if option not in option_names:
            guess = nearest(option, option_names)
            hint = f"; did you mean {guess}?" if guess else ""
            raise ActionRefused(f"'{option}' is not a valid option in include_vars{hint}")


def _check_list(option: str, value: Any) -> None:
    """Reject a value that is neither a list nor a comma-separated string."""
    if value is not None and not isinstance(value, (str, list, tuple)):
        raise ActionRefused(f"the '{option}' option must be a list, not {type_name(value)}: {value!r}")


def _read_variables(call: ActionCall, files_read: _FilesRead) -> dict[str, Any]:
    """Return the variables of all selected files, and record the files in `files_read`.

    A variable in a later file always replaces one in an earlier file. With the option `hash_behaviour: merge`, the
    result is then merged with the variables that existed before the task. That step is skipped if the global
    `hash_behaviour` setting is `merge`, because the variable store then does the merging.

    Source: observed with ansible-core 2.21.
    """
    args = call.args
    files_read.paths.clear()
    variables: dict[str, Any] = SourceMap()
    for path in _paths(call):
        add_vars(variables, _load(call, path, files_read), merging=False)
        files_read.paths.append(path)
    variables = variables if files_read.encrypted else dict(variables)
    name = text(args, "name")
    if name:
        variables = {name: variables}
    merge = text(args, "hash_behaviour") == "merge" and call.settings.hash_behaviour != "merge"
    return _merge_with_existing(call, variables) if merge else variables


def _paths(call: ActionCall) -> Iterator[str]:
    args = call.args
    name = text(args, "file") or text(args, "_raw_params")
    name = name.rstrip("\n") if name else name  # folded YAML ends in a newline (observed with ansible-core 2.21)
    if name:
        yield _find_path(call, name)
        return
    root = _find_path(call, str(args["dir"]), "directory does not exist: ")
    if not inputs.is_dir(root):
        raise _failure(f"{root} is not a directory")
    if inputs.view().is_remote:
        with suppress(ActionFailed):  # it is raised again below, after the files that come before it
            inputs.read_ahead("files", *_directory_files(call, root))
    yield from _directory_files(call, root)


def _find_path(call: ActionCall, name: str, message_prefix: str = "") -> str:
    try:
        return search(call, "vars", name)
    except ActionFailed as error:
        raise _failure(f"{message_prefix}{error.msg}") from None


def _failure(message: str, files_read: _FilesRead | None = None) -> ActionFailed:
    paths, encrypted = (files_read.paths, files_read.encrypted) if files_read else ([], False)
    details: dict[str, Any] = {"ansible_facts": {}, "ansible_included_var_files": list(paths), NO_LOG_KEY: encrypted}
    return ActionFailed(message, message=message, **details)


def _parse_failure(diagnostic: Diagnostic, files_read: _FilesRead) -> ActionFailed:
    """Return the failure for an error inside a variables file. It points at that file, not at the task."""
    location = diagnostic.origin.shown if diagnostic.origin else ""
    explanation = f"{diagnostic.message} ({location})" if location else diagnostic.message
    failure = _failure(explanation + (f"; {diagnostic.help}" if diagnostic.help else ""), files_read)
    if location:
        failure.result["_ansible_origin"] = location
    return failure


def _directory_files(call: ActionCall, root: str) -> Iterator[str]:
    """Yield the selected files below `root` in name order. A directory's files come before its subdirectories."""
    args = call.args
    depth = args.get("depth") and integer(args, "depth")
    matching, ignored = text(args, "files_matching"), strings(args, "ignore_files")
    listed = strings(args, "extensions") if "extensions" in args else _DEFAULT_EXTENSIONS
    extensions = [extension.lstrip(".") for extension in listed]
    skips_unknown = boolean(args, "ignore_unknown_extensions")
    role = call.task.role
    role_vars = os.path.join(role.path, "vars") if role else None  # noqa: PTH118  # plain strings
    for count, (base, directories, names) in enumerate(inputs.walk(root, followlinks=True)):
        if count >= inputs.MANY_DIRECTORIES:
            require_thread()  # a large tree would block the event loop, so `render` starts again in a thread
        if count >= inputs.MAX_DIRECTORIES:
            raise _failure(f"{root} has more than {inputs.MAX_DIRECTORIES} directories; do its links form a loop?")
        directories.sort()
        level = os.path.relpath(base, root).count(os.sep) + (base != root) + 1
        if depth and level >= depth:
            directories.clear()
        for name in sorted(names):
            if role_vars == base and name in ("main.yml", "main.yaml"):
                continue
            if _is_ignored(name, ignored) or (matching and not re.search(matching, name)):
                continue
            if os.path.splitext(name)[1].lstrip(".") not in extensions:  # noqa: PTH122  # plain strings
                if skips_unknown or matching is not None:
                    continue
                raise _failure(f"{os.path.join(base, name)} does not have a valid extension: {', '.join(extensions)}")  # noqa: PTH118  # plain strings
            yield os.path.join(base, name)  # noqa: PTH118  # plain strings


def _is_ignored(name: str, patterns: list[str]) -> bool:
    return any(re.search(f"{pattern}$", name) for pattern in patterns)


def _load(call: ActionCall, path: str, files_read: _FilesRead) -> Mapping[str, Any]:
    policy: Any = call.settings.duplicate_dict_key
    is_users_choice = may_be_evaluated(call.args.get("file") or call.args.get("_raw_params"))
    inputs.note_parsed(path)
    content, encrypted = read_text(inputs.named_by_user(path) if is_users_choice else path, vault=call.vault)
    files_read.encrypted = files_read.encrypted or encrypted
    content = check_characters(content, Origin(path, 1), call.templar.notices.append)
    values = load_text(content, path, vault=call.vault, duplicates=policy, secret=encrypted)
    if values is None:
        return {}
    if not isinstance(values, Mapping):
        raise _failure(f"{path} must contain a mapping (dictionary) of variables, not {type_name(values)}")
    call.templar.notices.extend(reserved_variables(cast("Mapping[Any, Any]", values)))
    return values  # pyright: ignore[reportUnknownVariableType]  # variables


def _merge_recursively(old: Mapping[str, Any], new: Mapping[str, Any]) -> dict[str, Any]:
    """Return `new` merged recursively over `old`."""
    merged = dict(old)
    for name, value in new.items():
        before: Any = merged.get(name)
        both = isinstance(before, Mapping) and isinstance(value, Mapping)
        merged[name] = _merge_recursively(before, value) if both else value  # pyright: ignore[reportUnknownArgumentType]  # checked
    return merged


def _merge_with_existing(call: ActionCall, variables: dict[str, Any]) -> dict[str, Any]:
    """Merge mappings into the current values of the same variables."""
    scope = call.templar.scope
    merged: dict[str, Any] = {}
    for name, value in variables.items():
        raw: Any = scope.get(name)
        merged[name] = value
        if isinstance(value, Mapping) and raw is not MISSING:
            before: Any = call.templar.resolve(raw)
            if isinstance(before, Mapping):
                merged[name] = _merge_recursively(before, value)  # pyright: ignore[reportUnknownArgumentType]  # variables
    return merged
