"""Digests that tell whether a case of a table is new or changed. They are the same on every machine."""

from __future__ import annotations

import functools
import hashlib
import inspect
import os
import re
import sys
from collections.abc import Mapping
from enum import Enum
from pathlib import Path, PurePath
from types import ModuleType


def digest_of_values(item):
    """Return a digest of the test's name, its parameters, and the data that they name. The case's id is not in it."""
    parameters = dict(item.callspec.params) if hasattr(item, "callspec") else {}
    tests = item.config.rootpath / "tests"
    # A sweep multiplies its data by every variant, so one edited line would start hundreds of cases.
    named = [] if item.get_closest_marker("sweep") else list(_named_data(parameters.values(), item.module, tests))
    text = _describe([parameters, named], tests, ())
    for path in _paths_of_this_machine(item.config.rootpath):
        text = text.replace(path, "")
    return _digest(f"{item.path.name} {item.originalname} {text}")


def _digest(text):
    return hashlib.sha256(text.encode(errors="backslashreplace")).hexdigest()[:10]


@functools.cache
def _paths_of_this_machine(root):
    provided = [value for name, value in os.environ.items() if name.startswith("PYPLAY_") and value.startswith("/")]
    return sorted([sys.executable, str(root), *provided], key=len, reverse=True)


def _named_data(values, module, tests):
    """Yield what the strings among `values` select from the module's constants: a dict's entry, or a directory's."""
    for table in _tables(module, tests):
        yield from (table[value] for value in values if isinstance(value, str) and value in table)


@functools.cache
def _tables(module, tests):
    tables = []
    for name, value in sorted(vars(module).items()):
        if name.isupper() and isinstance(value, dict):
            tables.append(value)
        elif name.isupper() and isinstance(value, Path) and value.is_relative_to(tests) and value.is_dir():
            files = sorted(path for path in value.iterdir() if path.suffix != ".py")
            tables.append({key: path for path in files for key in (path.stem, path.name)})
    return tables


def _describe(value, tests, above):
    """Return a text that has all of `value`, but no address in memory. `above` has the ids of its containers."""
    if value is None or isinstance(value, (str, bytes, int, float, Enum, range)):
        return repr(value)
    if isinstance(value, PurePath):
        return _describe_path(Path(value), tests)
    if isinstance(value, (type, ModuleType)):
        return value.__name__
    if id(value) in above:
        return "cycle"
    parts = [_describe(part, tests, (*above, id(value))) for part in _parts(value)]
    if isinstance(value, (set, frozenset)):
        parts.sort()
    return f"{type(value).__name__}({', '.join(parts)})"


def _parts(value):
    """Return the values that `value` consists of."""
    if isinstance(value, Mapping):
        return list(value.items())
    if isinstance(value, (list, tuple, set, frozenset)):
        return value
    if isinstance(value, functools.partial):
        return value.func, value.args, value.keywords
    if inspect.isfunction(value):
        return _source(value.__code__), value.__defaults__, [cell.cell_contents for cell in value.__closure__ or ()]
    if isinstance(value, re.Pattern):
        return value.pattern, value.flags
    slots = [name for kind in type(value).__mro__ for name in vars(kind).get("__slots__", ())]
    attributes = {name: getattr(value, name, None) for name in slots} | getattr(value, "__dict__", {})
    if attributes:
        return attributes, getattr(value, "args", None)
    return [re.sub(r" at 0x\w+", "", repr(value))]


def _source(code):
    try:
        return inspect.getsource(code)
    except OSError:  # generated code
        return code.co_name


@functools.cache
def _describe_path(path, tests):
    """Return the name of `path`, and its contents if it belongs to the tests."""
    if not path.is_relative_to(tests):
        return path.name if path.is_absolute() else str(path)
    files = [file for file in (path, *sorted(path.rglob("*"))) if file.is_file() and "__pycache__" not in file.parts]
    contents = [f"{file.relative_to(path)} {hashlib.sha256(file.read_bytes()).hexdigest()}" for file in files]
    return " ".join([path.name, *contents])
