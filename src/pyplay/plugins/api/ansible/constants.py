"""The settings under their Ansible names, and the object `config`."""

import os
import re
import string
import tempfile
from functools import cache
lazy from collections.abc import Mapping

from pyplay.language.playbook.action_table import SHORT_NAMES
from pyplay.plugins.api.ansible.errors import AnsibleError
from pyplay.plugins.api.ansible.module_utils.parsing.convert_bool import BOOLEANS_TRUE
from pyplay.plugins.api.ansible.utils.fqcn import add_internal_fqcns
lazy from pyplay.plugins.api.run import PluginRun

MODULE_NO_JSON = tuple(add_internal_fqcns(("command", "shell", "raw")))
MODULE_REQUIRE_ARGS = tuple(add_internal_fqcns(("command", "shell", "raw", "script")))
TREE_DIR = None
LOCALHOST = ("127.0.0.1", "localhost", "::1")
DEFAULT_PASSWORD_CHARS = string.ascii_letters + string.digits + ".,:-_"
DEFAULT_BECOME_PASS = DEFAULT_REMOTE_PASS = DEFAULT_SUBSET = None
BOOL_TRUE = BOOLEANS_TRUE
INVALID_VARIABLE_NAMES = re.compile(r"^\d|\W")
PYTHON_DOC_EXTENSIONS, YAML_DOC_EXTENSIONS = (".py",), (".yml", ".yaml")
DOC_EXTENSIONS = PYTHON_DOC_EXTENSIONS + YAML_DOC_EXTENSIONS
SYNTHETIC_COLLECTIONS = ("ansible.builtin", "ansible.legacy")
MAGIC_VARIABLE_MAPPING = {
    "remote_addr": ("ansible_ssh_host", "ansible_host"),
    "remote_user": ("ansible_ssh_user", "ansible_user"),
    "password": ("ansible_ssh_pass", "ansible_password"),
    "become_pass": ("ansible_become_password", "ansible_become_pass"),
    "shell": ("ansible_shell_type",),
    "executable": ("ansible_shell_executable",),
    **{
        name: (f"ansible_ssh_{name}", f"ansible_{name}")
        for name in ("port", "pipelining", "timeout", "private_key_file")
    },
    **{
        name: (f"ansible_{name}",)
        for name in (
            "become", "become_exe", "become_flags", "become_method", "become_user", "connection", "connection_user",
            "docker_extra_args", "module_compression", "network_os", "scp_extra_args", "sftp_extra_args",
            "ssh_common_args", "ssh_executable", "ssh_extra_args", "ssh_transfer_method",
        )
    },
}  # fmt: skip
"""The variables that set each attribute of the play context."""

_ACTION_GROUPS = {
    **{name: (name,) for name in SHORT_NAMES},
    "all_includes": ("include_tasks", "include_role"),
    "all_include_role_tasks": ("include_role", "include_tasks"),
    "all_include_import_tasks": ("include_tasks", "import_tasks"),
    "all_proper_include_import_tasks": ("include_tasks", "import_tasks"),
    "all_proper_include_import_roles": ("include_role", "import_role"),
    "fact_gathering": ("setup", "gather_facts"),
    "has_cmd": ("command", "shell", "script"),
    "with_clean_facts": ("set_fact", "include_vars"),
}


def members_for(run: PluginRun) -> Mapping[str, object]:
    """Return `config`. Settings such as `C.DEFAULT_FORKS` are looked up on first access."""

    @cache
    def lookup(name: str) -> object:
        if name.startswith("_ACTION_") and (actions := _ACTION_GROUPS.get(name.removeprefix("_ACTION_").lower())):
            return add_internal_fqcns(actions)
        if name == "DEFAULT_LOCAL_TMP":
            return _usable_directory(run.config.get_config_value(name))
        try:
            return run.config.get_config_value(name)
        except AnsibleError as error:
            raise AttributeError(str(error)) from error

    return {"__getattr__": lookup, "config": run.config}


def _usable_directory(path: str) -> str:
    """Create the directory `path`, which plugins expect to exist. If that fails, return the system's."""
    try:
        os.makedirs(path, 0o700, exist_ok=True)  # noqa: PTH103  # plugins get a string
    except OSError:
        return tempfile.gettempdir()
    return path
