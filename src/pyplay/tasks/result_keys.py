"""Decide which keys a task's result can legitimately have, by searching the source code of its module.

In ansible-core, a result key takes precedence over a loop variable of the same name, and playbooks rely on that
(`loop_var: stat` with the module `stat`). A hostile host could abuse this to replace any loop variable. The rule
therefore applies only to keys that the module's code mentions.

The module cannot be asked instead. Its answer would come from the host, and its documentation is no complete list:
modules often return keys that their `RETURN` omits, and those in `library/` seldom have one.
"""

import re
from collections.abc import Iterator
from contextlib import suppress
from functools import lru_cache

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs
from pyplay.language.playbook.action_table import traits_of
from pyplay.tasks.actions.tables import ACTIONS, action_path
from pyplay.transport.shipping.search import ModuleSearch, builtin_directory
lazy from pyplay.language.playbook.model import Task

_COMMON = frozenset({
    "changed", "failed", "skipped", "unreachable", "exception", "attempts", "diff", "warnings", "deprecations",
    "stdout", "stderr", "stdout_lines", "stderr_lines", "uid", "gid", "owner", "group", "mode", "state", "size",
})  # fmt: skip
"""Keys that pyplay or `module_utils` add."""


def may_return(task: Task, key: str, names: ModuleSearch) -> bool:
    """Whether the result of `task` may have `key`.

    It may if `key` is common to all results, or if `key` occurs in the code of the task's module or action.
    """
    if key in _COMMON or not traits_of(task.resolved_action).contacts_host:
        return True
    return any(_mentions(path, key) for path in _sources(task, names))


def _sources(task: Task, names: ModuleSearch) -> Iterator[str]:
    traits = traits_of(task.resolved_action)
    yield from (f"{builtin_directory()}/{name}.py" for name in (traits.name, traits.ahead) if name)
    if traits.name in ACTIONS:
        yield action_path(traits.file)
    if plugin := names.action_plugin(task):
        yield plugin.path
    with suppress(AuthorError):
        yield names.find(task.action, roles=task.role_paths, collections=task.collections).place


@lru_cache(256)
def _mentions(path: str, key: str) -> bool:
    """Whether the file has `key` in quotes, as a keyword argument, or at the top level of its `RETURN` text."""
    word = re.escape(key)
    pattern = rf"""["']{word}\\?["']|\b{word}=|^{word}:""".encode()
    return inputs.is_file(path) and re.search(pattern, inputs.read_bytes(path), re.MULTILINE) is not None
