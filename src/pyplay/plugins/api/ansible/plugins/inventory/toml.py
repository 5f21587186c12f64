"""The TOML functions that filters import from the inventory plugin of ansible-core 2.18 and older.

The library `toml` is preferred if it is installed, because it lays a file out differently from `tomli_w`.
"""

import importlib.util
import tomllib
from typing import Any

import tomli_w

from pyplay.base.source.shapes import is_list, is_map
from pyplay.language.templating.values import finish

HAS_TOML = importlib.util.find_spec("toml") is not None
HAS_TOMLIW = HAS_TOMLLIB = True

if HAS_TOML:
    toml = importlib.import_module("toml")
    _dumps, toml_loads = toml.dumps, toml.loads
else:
    _dumps, toml_loads = tomli_w.dumps, tomllib.loads


def toml_dumps(data: Any) -> str:
    """Return the mapping `data` as TOML."""
    return _dumps(_with_exact_types(finish(data)))


def _with_exact_types(value: Any) -> Any:
    """Replace subclasses, since `toml` writes a subclass of `str`, such as a vault value, as a list of characters."""
    if is_map(value):
        return {key: _with_exact_types(member) for key, member in value.items()}
    if is_list(value):
        return [_with_exact_types(member) for member in value]
    return str.__str__(value) if isinstance(value, str) else value
