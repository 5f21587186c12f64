"""Make the test `community.general.ansible_type` accept the names of ansible-core's own classes.

The test compares the name of a value's class. In ansible-core, a string from a playbook is an `_AnsibleTaggedStr`, or
an `AnsibleUnicode` before 2.19. pyplay gives plugins a `str`.
"""

import functools
import re
from collections.abc import Callable
from typing import Any

from pyplay.base.source.shapes import is_list, is_map

_CORE_CLASS = re.compile(r"\b(?:_AnsibleTagged(Str|Int|Float)|AnsibleUnicode)\b")


def with_core_names(test: Callable[..., Any]) -> Callable[..., Any]:
    """Return `test`, changed so that each of those names also stands for the plain type."""

    @functools.wraps(test)
    def ansible_type(data: Any, dtype: Any, alias: Any = None) -> Any:
        if isinstance(dtype, str) or is_list(dtype):
            names = [dtype] if isinstance(dtype, str) else dtype
            dtype = [*names, *map(_plain, names)]
        if is_map(alias):
            alias = {**{_plain(name): value for name, value in alias.items()}, **alias}
        return test(data, dtype, alias)

    return ansible_type


def _plain(name: object) -> str:
    return _CORE_CLASS.sub(lambda match: (match[1] or "str").lower(), str(name))
