"""The base class of action plugins.

Its methods reach the managed host through an `ActionHost`, which the worker attaches to the connection object.
"""

import base64
import enum
import json
import os
import re
import shlex
from contextlib import suppress
from pathlib import Path
from types import SimpleNamespace
from typing import Any
lazy from collections.abc import Mapping, Sequence

from pyplay.plugins.api.ansible.errors import *
from pyplay.plugins.api.ansible.errors import AnsibleActionFail, AnsibleActionSkip, AnsibleError
from pyplay.plugins.api.ansible.plugins import AnsiblePlugin
from pyplay.plugins.api.text import to_bytes
from pyplay.tasks.actions.tables import ACTIONS
lazy from pyplay.plugins.api.action_host import ActionHost
lazy from pyplay.plugins.api.run import PluginRun

MODULE_ACTIONS = ("normal", "command", "dnf")
"""The action plugins of ansible-core that pyplay implements as a single module call."""


class VariableLayer(enum.Enum):
    """Where `register_host_variables` puts variables."""

    CACHEABLE_FACT = enum.auto()
    INCLUDE_VARS = enum.auto()
    EPHEMERAL_FACT = enum.auto()
    REGISTER_VARS = enum.auto()


_LAYERS = {VariableLayer.CACHEABLE_FACT: "facts", VariableLayer.INCLUDE_VARS: "include_vars"}


class ActionBase(AnsiblePlugin):
    """The base class of action plugins. They define `run(tmp, task_vars)`, which returns the task's result."""

    TRANSFERS_FILES = False
    BYPASS_HOST_LOOP = False
    _VALID_ARGS = frozenset[str]()
    _requires_connection = True
    _supports_check_mode = True
    _supports_async = False

    def __init__(
        self, task: Any, connection: Any, play_context: Any, loader: Any, templar: Any, shared_loader_obj: Any = None
    ) -> None:
        self._task, self._connection, self._play_context = task, connection, play_context
        self._loader, self._templar = loader, templar
        self.__host: ActionHost = connection.pyplay_host
        self._shared_loader_obj = shared_loader_obj or self.__host.plugin_env.importer.import_module(
            "ansible.plugins.loader"
        )
        self._display = self.__host.plugin_env.display
        # Beyond ansible-core: these modules take `async`, and `k8s_cp` needs no `state` to search `files/`.
        self.__is_kubernetes = type(self).__module__.startswith("ansible_collections.kubernetes.core.")
        if self.__is_kubernetes and str(task.action).endswith("k8s_cp"):
            task.args.setdefault("state", "to_pod")

    def __setattr__(self, name: str, value: Any) -> None:
        """Set an attribute.

        Some plugins turn off `_supports_check_mode` only once they are running. If a plan is being made, such a plugin
        is stopped at that point.
        """
        super().__setattr__(name, value)
        if name == "_supports_check_mode" and not value and "_connection" in vars(self):
            self._connection.pyplay_host.stop_plan("it does not support check mode")

    def run(self, tmp: Any = None, task_vars: Any = None) -> dict[str, Any]:
        """Check the task's use of async, check mode and options against the class attributes, and return `{}`.

        Raises AnsibleActionFail or AnsibleActionSkip.
        """
        task = self._task
        if task.async_val and not (self._supports_async or self.__is_kubernetes):
            raise AnsibleActionFail(f"{task.action} does not support async")
        if task.check_mode and not self._supports_check_mode:
            raise AnsibleActionSkip(f"{task.action} does not support check mode")
        if self._VALID_ARGS and (unknown := sorted(set(task.args).difference(self._VALID_ARGS))):
            valid_args = ", ".join(sorted(self._VALID_ARGS))
            raise AnsibleActionFail(f"{task.action} has no option {', '.join(unknown)}; its options are {valid_args}")
        if self._early_needs_tmp_path() and self._connection._shell.pyplay_tmpdir is None:
            self._connection._shell.pyplay_tmpdir = self._make_tmp_path
        return {}

    def cleanup(self, force: bool = False) -> None:
        """Do nothing; called after `run`. Temporary directories are removed when the task ends."""

    def validate_argument_spec(self, argument_spec: Any = None, *rules: Any, **kwargs: Any) -> tuple[Any, Any]:
        """Return the validation's result and the arguments with their defaults. Raises AnsibleActionFail."""
        arg_spec = self.__host.plugin_env.importer.import_module("ansible.module_utils.common.arg_spec")
        result = arg_spec.ArgumentSpecValidator(argument_spec or {}, *rules, **kwargs).validate(self._task.args)
        self.__host.keep_secret(list(result._no_log_values))
        if result.error_messages:
            raise AnsibleActionFail(result.error_messages[0])
        return result, result.validated_parameters

    def register_host_variables(self, variables: Any, layer: VariableLayer = VariableLayer.REGISTER_VARS) -> None:
        """Set variables of the task's host."""
        self.__host.set_variables(_LAYERS.get(layer, "set_facts"), variables)

    def get_plugin_option(self, plugin: Any, option: str, default: Any = None) -> Any:
        """Return an option of another plugin, or `default` if there is no such plugin or option."""
        return plugin.get_option(option) if plugin is not None and plugin.has_option(option) else default

    def get_become_option(self, option: str, default: Any = None) -> Any:
        """Return an option of the become method."""
        return self.get_plugin_option(self._connection.become, option, default)

    def get_connection_option(self, option: str, default: Any = None) -> Any:
        """Return an option of the connection."""
        return self.get_plugin_option(self._connection, option, default)

    def get_shell_option(self, option: str, default: Any = None) -> Any:
        """Return an option of the shell."""
        return self.get_plugin_option(self._connection._shell, option, default)

    def _get_remote_user(self) -> str | None:
        return self._play_context.remote_user or self._play_context.connection_user

    def _get_admin_users(self) -> list[str]:
        return self.get_shell_option("admin_users")

    def _is_become_unprivileged(self) -> bool:
        return self.get_become_option("become_user") not in (None, self._get_remote_user(), *self._get_admin_users())

    def _is_pipelining_enabled(self, module_style: str, wrap_async: bool = False) -> bool:
        return module_style == "new" and not wrap_async

    def _strip_success_message(self, data: str) -> str:
        return re.sub(r"\A\s*BECOME-SUCCESS-\w+\r?\n", "", data)

    def _early_needs_tmp_path(self) -> bool:
        return self.TRANSFERS_FILES

    def _find_needle(self, dirname: str, needle: str) -> str:
        return self._loader.path_dwim_relative_stack(self._task.get_search_path(), dirname, needle)

    def _compute_environment_string(self, raw_environment_out: dict[str, str] | None = None) -> str:
        environment = self._task.merged_environment()
        if raw_environment_out is not None:
            raw_environment_out.update(environment)
        return self._connection._shell.env_prefix(**environment)

    # -- modules and commands ------------------------------------------------------------------------------------

    def _execute_module(
        self,
        module_name: str | None = None,
        module_args: Mapping[str, Any] | None = None,
        tmp: Any = None,
        task_vars: Any = None,
        persist_files: bool = False,
        delete_remote_tmp: Any = None,
        wrap_async: Any = False,
        ignore_unknown_opts: bool = False,
    ) -> dict[str, Any]:
        name, args = module_name or self._task.action, self._task.args if module_args is None else module_args
        background = bool(wrap_async or (self.__is_kubernetes and self._task.async_val))
        return self.__host.module(self._task, name, args, background=background, lenient=ignore_unknown_opts)

    def _update_module_args(
        self, module_name: str, module_args: dict[str, Any], task_vars: Any, ignore_unknown_opts: bool = False
    ) -> None:
        task = self._task
        module_args.update(_ansible_check_mode=task.check_mode, _ansible_diff=task.diff, _ansible_no_log=task.no_log)
        module_args.update(_ansible_module_name=module_name, _ansible_ignore_unknown_opts=ignore_unknown_opts)

    def _configure_module(self, module_name: str, module_args: Any, task_vars: Any) -> tuple[Any, str]:
        interpreter = str(self._templar.template(task_vars.get("ansible_python_interpreter")))
        python = interpreter if interpreter.startswith("/") else "/usr/bin/env python3"
        style, program, path = self.__host.program(module_name, module_args, python)
        shebang = os.fsdecode(program.partition(b"\n")[0]) if program.startswith(b"#!") else None
        built = {"b_module_data": program, "module_style": style, "shebang": shebang, "serialization_profile": "legacy"}
        return SimpleNamespace(**built), path

    def _parse_returned_data(self, res: Mapping[str, Any], profile: Any = None) -> dict[str, Any]:
        out = res.get("stdout", "")
        if start := re.search(r"(?m)^\{", out):
            with suppress(ValueError):
                return json.JSONDecoder().raw_decode(out, start.start())[0]
        details = {"module_stdout": out, "module_stderr": res.get("stderr", ""), "rc": res.get("rc")}
        return {"failed": True, "msg": "the module printed no result", **details}

    def _low_level_execute_command(
        self,
        cmd: str,
        sudoable: bool = True,
        in_data: Any = None,
        executable: str | None = None,
        encoding_errors: Any = None,
        chdir: str | None = None,
    ) -> dict[str, Any]:
        line = f"cd {shlex.quote(chdir)} && {cmd}" if chdir else cmd
        result = self.__host.command(line, to_bytes(in_data or b""), executable, become=sudoable)
        return {**result, **{f"{stream}_lines": result[stream].splitlines() for stream in ("stdout", "stderr")}}

    # -- files of the host ---------------------------------------------------------------------------------------

    def _execute_remote_stat(
        self, path: str, all_vars: Any = None, follow: bool = False, tmp: Any = None, checksum: bool = True
    ) -> dict[str, Any]:
        stat_result = self.__host.read("stat", {"path": path, "follow": follow, "get_checksum": checksum})["stat"]
        return {"checksum": "" if stat_result["exists"] else "1", **stat_result}

    def _remote_file_exists(self, path: str) -> bool:
        return self.__shell_output(f"{self._connection._shell.exists(path)} && echo yes || :") == "yes"

    def _remote_expand_user(self, path: str, sudoable: bool = True, pathsep: Any = None) -> str:
        user, slash, rest = path.partition("/")
        if not re.fullmatch(r"~[\w.-]*", user):
            return path
        home = self.__shell_output(f"echo {user}", become=sudoable)
        if ".." in home.split("/"):  # plugins may use the result in paths on the controller
            raise AnsibleError(f"the host expands {user} to {home!r}, which contains '..'")
        return home + slash + rest

    def __shell_output(self, line: str, *, become: bool = True) -> str:
        return self.__host.read("command", {"_raw_params": line, "_uses_shell": True}, become=become)["stdout"]

    def _get_diff_data(
        self, destination: str, source: str, task_vars: Any = None, content: Any = None, source_file: bool = True
    ) -> dict[str, Any]:
        limit = self.__host.plugin_env.config.get_config_value("MAX_FILE_SIZE_FOR_DIFF")
        stat_result = self._execute_remote_stat(destination, follow=True, checksum=False)
        after = Path(source).read_bytes() if source_file else to_bytes(source)
        for side, size in (("dst", stat_result.get("size", 0)), ("src", len(after))):
            if 0 < limit < size:
                return {f"{side}_larger": limit}
        encoded = self.__host.read("slurp", {"src": destination})["content"] if stat_result.get("isreg") else ""
        before = base64.b64decode(encoded)
        if b"\0" in before + after:
            return {"dst_binary" if b"\0" in before else "src_binary": 1}
        return {
            "before_header": destination,
            "before": before.decode("utf-8", "replace"),
            "after_header": source if source_file and not content else destination,
            "after": after.decode("utf-8", "replace"),
        }

    def _make_tmp_path(self, remote_user: Any = None) -> str:
        path = self._connection._shell.tmpdir = self.__host.make_directory()
        return path

    def _remove_tmp_path(self, tmp_path: str | None, force: bool = False) -> None:
        shell = self._connection._shell
        if path := tmp_path or shell.tmpdir:
            self.__host.remove_directory(path)
            shell.tmpdir = None if path == shell.tmpdir else shell.tmpdir

    def _transfer_file(self, local_path: Any, remote_path: str) -> str:
        self.__host.put(os.fsdecode(local_path), remote_path)
        return remote_path

    def _transfer_data(self, remote_path: str, data: str | bytes) -> str:
        self.__host.put(data.encode("utf-8", "surrogateescape") if isinstance(data, str) else bytes(data), remote_path)
        return remote_path

    def _fixup_perms2(self, remote_paths: Sequence[str], remote_user: Any = None, execute: bool = True) -> Any:
        """Make the files executable. Their owner needs no fixing, because the task's user created them."""
        if execute:
            self.__host.make_executable(remote_paths)
        return remote_paths

    def _remote_chmod(self, paths: Sequence[str], mode: str, sudoable: bool = False) -> dict[str, Any]:
        return self._low_level_execute_command(self._connection._shell.chmod(paths, mode), sudoable)

    def _remote_chown(self, paths: Sequence[str], user: str, sudoable: bool = False) -> dict[str, Any]:
        return self._low_level_execute_command(self._connection._shell.chown(paths, user), sudoable)

    def _remote_chgrp(self, paths: Sequence[str], group: str, sudoable: bool = False) -> dict[str, Any]:
        return self._low_level_execute_command(self._connection._shell.chgrp(paths, group), sudoable)

    def _remote_set_user_facl(self, paths: Sequence[str], user: str, mode: str, sudoable: bool = False) -> Any:
        return self._low_level_execute_command(self._connection._shell.set_user_facl(paths, user, mode), sudoable)


def builtin_action(name: str) -> type[ActionBase]:
    """Return a class whose `run` is pyplay's own action `name`, for plugins to call or to derive from."""

    class ActionModule(ActionBase):
        _supports_async = True

        def run(self, tmp: Any = None, task_vars: Any = None) -> dict[str, Any]:
            super().run(tmp, task_vars)
            if name == "normal":
                return self._execute_module(task_vars=task_vars, wrap_async=self._task.async_val)
            return self._connection.pyplay_host.builtin(self._task, name, task_vars)

    return ActionModule


BUILTINS = (*MODULE_ACTIONS, *ACTIONS)


def builtin_members(name: str) -> Mapping[str, object]:
    """Return the members of `ansible.plugins.action.NAME`."""
    return {"ActionModule": builtin_action(name)}


def members_for(run: PluginRun) -> Mapping[str, object]:
    """Return the run's `display`."""
    return {"display": run.display_class()}
