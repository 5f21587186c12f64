"""The modules that an administrator has blocked in the file that the setting `plugin_filters_cfg` names.

The file is read from the disk and never from a plan's snapshot, so that a block also holds for plans made before it.
Source: the Ansible documentation, "Rejecting modules".
"""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable, Mapping
from functools import cache
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import OptionsError, PlaybookError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source import inputs
from pyplay.base.source.prefixes import CORE_PREFIXES, HANDED_OVER_PREFIX, OVERRIDE_PREFIX, short_name
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import origin_of
from pyplay.language.playbook.builtin import is_builtin, resolve_action
lazy from pyplay.base.source.yaml import load_file

DEFAULT_FILE = "/etc/ansible/plugin_filters.yml"
_SAME_MODULE = {"systemd": "systemd_service"}
_FORMAT = "the file holds `filter_version: '1.0'` and `module_rejectlist`, a list of module names"


@dataclass(frozen=True, slots=True)
class RejectList:
    """The blocked modules and actions. `entries` maps the identity of each to its name in the file at `path`."""

    path: str
    entries: Mapping[str, str]

    def check(self, *names: str, origin: Origin | None = None) -> None:
        """Raise PlaybookError if any of `names` is blocked. They are names of one module, as written or resolved."""
        for name in names if self.entries else ():
            if (entry := self.entries.get(_identity(name))) is not None:
                raise PlaybookError.of(
                    "rejected-module", f"the module `{names[0]}` is blocked: {self.path} rejects `{entry}`", origin,
                    help="use another module, or ask the administrator to remove it from `module_rejectlist`",
                )  # fmt: skip

    def with_targets(self, targets_of: Callable[[str], Iterable[str]]) -> RejectList:
        """Return a list that also blocks the modules that `targets_of` resolves each entry to."""
        targets = {_identity(target): entry for entry in self.entries.values() for target in targets_of(entry)}
        return RejectList(self.path, {**targets, **self.entries})


def _identity(name: str) -> str:
    """Return the one name that stands for all names of a built-in or `library` module. Other names are unchanged."""
    name = name.removeprefix(HANDED_OVER_PREFIX).removeprefix(OVERRIDE_PREFIX)
    if is_builtin(name) or name.startswith(CORE_PREFIXES):
        name = short_name(resolve_action(name))
    return _SAME_MODULE.get(name, name)


@cache
def read_reject_list(configured: str | None) -> RejectList:
    """Return the list in the file `configured`, or in the default file. It is empty if the file does not exist.

    Raises AuthorError if the file cannot be understood, because ignoring it would let the blocked modules run.
    """
    path = configured or DEFAULT_FILE
    if not inputs.on_controller(os.path.exists, path):
        return RejectList(path, {})
    with inputs.view().live():
        document = load_file(path)
    if not is_map(document) or str(document.get("filter_version")).strip() != "1.0":
        raise _invalid(path, document, "its `filter_version` is not 1.0")
    names: Any = document.get("module_rejectlist", False)
    if names is not None and not (is_list(names) and all(isinstance(name, str) for name in names)):
        raise _invalid(path, names, "its `module_rejectlist` is not a list of names")
    return RejectList(path, {_identity(str(name)): str(name) for name in names or ()})


def _invalid(path: str, value: Any, reason: str) -> OptionsError:
    message = f"the plugin filter file {path} is invalid: {reason}"
    return OptionsError.of("plugin-filters", message, origin_of(value), help=_FORMAT)
