"""The settings under their Ansible names, and the object `config`."""

from __future__ import annotations

from functools import cache
from typing import TYPE_CHECKING

from pyplay.playbook.action_table import SHORT_NAMES
from pyplay.plugins.api.ansible.errors import AnsibleError
from pyplay.plugins.api.ansible.utils.fqcn import add_internal_fqcns

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.plugins.api.run import PluginRun


MODULE_NO_JSON = tuple(add_internal_fqcns(("command", "shell", "raw")))
MODULE_REQUIRE_ARGS = tuple(add_internal_fqcns(("command", "shell", "raw", "script")))
TREE_DIR = None
LOCALHOST = ("127.0.0.1", "localhost", "::1")


def members_for(run: PluginRun) -> Mapping[str, object]:
    """Return `config`. Settings such as `C.DEFAULT_FORKS` are looked up on first access."""

    @cache
    def lookup(name: str) -> object:
        if (action := name.removeprefix("_ACTION_").lower()) in SHORT_NAMES and name.startswith("_ACTION_"):
            return add_internal_fqcns([action])
        try:
            return run.config.get_config_value(name)
        except AnsibleError as error:
            raise AttributeError(str(error)) from error

    return {"__getattr__": lookup, "config": run.config}
