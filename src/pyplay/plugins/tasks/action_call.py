"""The plugin's side of a call: build the objects that it expects, run it, and convert its result or exception."""

import os
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from jinja2 import TemplateError

from pyplay.base.diagnostics.errors import AuthorError, HostUnreachable, PlaybookError, PyplayError
from pyplay.base.source import inputs
from pyplay.base.source.shapes import is_map
from pyplay.base.source.text import may_be_evaluated
from pyplay.base.source.vault import VaultSecrets
from pyplay.base.source.yaml import load_text
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.lookup_call import lookup_call
from pyplay.language.templating.scope import Stage
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.values import UnstorableError
from pyplay.plugins.adapters import ara
from pyplay.plugins.api.ansible.errors import (
    AnsibleActionFail,
    AnsibleActionNoCheckMode,
    AnsibleActionSkip,
    AnsibleConnectionFailure,
    AnsibleFileNotFound,
)
from pyplay.plugins.api.ansible.parsing.dataloader import DataLoader
from pyplay.plugins.api.ansible.parsing.vault import VaultLib
from pyplay.plugins.api.ansible.plugins.vars import VarsLoader
from pyplay.plugins.api.managers import VariableManager
from pyplay.plugins.api.templar import PluginTemplar
from pyplay.plugins.api.variables import TaskVars, decrypted_copy
from pyplay.plugins.loading.class_plugins import LoadedPlugin, PluginFile, describe_exception
from pyplay.plugins.tasks.action_values import as_data
from pyplay.plugins.tasks.action_views import ConnectionView, TaskView
from pyplay.scheduler.render import flattened
from pyplay.tasks.actions.base import NO_LOG_KEY, ActionFailed, ActionRefused
from pyplay.tasks.actions.files import VAULT_HEADER
from pyplay.transport.shipping.sanitizer import sanitize
lazy from pyplay.plugins.network.probing import write_no_backup
lazy from pyplay.plugins.tasks.action_host import TaskHost
lazy from pyplay.plugins.tasks.action_inputs import ActionInputs
lazy from pyplay.plugins.tasks.warm.replica import Replica

_ALLOWED_INTERNAL_KEYS = (
    NO_LOG_KEY,
    "_ansible_verbose_always",
    "_ansible_verbose_override",
    "_ansible_facts_cacheable",
)
"""The internal keys that a plugin's result may contain. Others are dropped, because they may come from a host."""


class PluginCall:
    """One call of the action plugin in `file`."""

    def __init__(self, file: PluginFile, action: ActionInputs, templar: Templar, run: Replica, host: TaskHost) -> None:
        self._file, self._action, self._templar = file, action, templar.at(Stage.ACTION, action.delegate)
        self._run, self._host = run, host

    def result(
        self, load: Callable[[], LoadedPlugin], on_error: Callable[[BaseException], None] = lambda _: None
    ) -> dict[str, Any]:
        """Load and run the plugin, and return its result. `on_error` sees its exception before that is converted."""
        try:
            return self._call(load())
        except BaseException as error:  # noqa: BLE001  # the top-level handler for plugin code
            on_error(error)
            try:
                return self._handle_error(error)
            except UnstorableError as unstorable:  # the result attached to the exception cannot be serialized
                return self._handle_error(unstorable)

    def _call(self, loaded: LoadedPlugin) -> dict[str, Any]:
        action, templar, host = self._action, self._templar, self._host
        loader = ActionLoader(templar, self._run.vault, host)
        self._check_class(loaded)
        variables = TaskVars.of(templar, host.check_known)
        variables.update(action.changed_variables)
        task = TaskView(action, templar, loader, self._manager(host))
        if access := self._run.variables.store.play_value(ara.PLAY_VALUE):
            vars(task.play).update(_uuid=access.play_uuid, _ara_client=ara.connect(access))
        connection = ConnectionView(host, action, templar)
        if action.device_options is not None:
            connection.lead_to_device(action.device_options)
        ignored = task.ignored_changes = action.context.ignored_changes = set[str]()
        plugin = loaded.create(
            task=task,
            connection=connection,
            play_context=action.context,
            loader=loader,
            templar=PluginTemplar(loader, variables),
            shared_loader_obj=None,
        )
        if action.device_options is not None and self._run.options.planning:
            write_no_backup(plugin, as_data(action.args))
        if not plugin._supports_check_mode:  # noqa: SLF001
            host.stop_plan("it does not support check mode")
        try:
            result = plugin.run(task_vars=variables)
        except AnsibleActionNoCheckMode:
            host.stop_plan("it does not support check mode")
            raise
        finally:
            plugin.cleanup()
        if action.task.loop is not None and ((changed := variables.changed_containers()) or action.changed_variables):
            with suppress(TemplateError):  # it has put objects of its own there
                host.keep_changed_variables(changed)
        if result is not None and not is_map(result):
            raise TypeError(f"run() must return a dict, not {type(result).__name__}")
        result = _sanitize(result or {})
        if ignored:
            names = ", ".join(f"`{name}`" for name in sorted(ignored))
            warning = f"the action plugin '{self._file.name}' changes {names}, which has no effect in pyplay"
            result["warnings"] = [*flattened(result.get("warnings")), warning]
        return result

    def _manager(self, host: TaskHost) -> VariableManager:
        variables: Any = self._run.variables

        def variables_of(name: str | None, play: Any, task: Any) -> TaskVars:
            return TaskVars.of(variables.templar(name, play or self._action.play, task), host.check_known)

        return VariableManager(variables_of, variables.inventory, self._run.options)

    def _check_class(self, loaded: LoadedPlugin) -> None:
        task = self._action.task
        once = task.run_once or traits_of(task.resolved_action).once_per_batch
        if loaded.cls.BYPASS_HOST_LOOP and not once:
            message = f"the action plugin '{loaded.file.name}' must run once for all hosts (BYPASS_HOST_LOOP)"
            raise PlaybookError.of("unsupported-plugin", message, task.origin, help="add `run_once: true` to the task")

    def _handle_error(self, error: BaseException) -> dict[str, Any]:
        """If `error` ends the task without a failure, return the result. Otherwise raise the matching pyplay error."""
        if isinstance(error, AnsibleActionSkip):
            return {**_sanitize(error.result), "skipped": True, "msg": str(error)}
        if isinstance(error, AnsibleActionNoCheckMode):
            return {**_sanitize(error.result), "changed": False, "msg": str(error)}
        if isinstance(error, AnsibleActionFail):
            raise ActionRefused(**{**_sanitize(error.result), "msg": str(error)})
        cause = error.__cause__
        if isinstance(cause, PyplayError) and str(cause) == str(error):  # our own error, which the plugin did not catch
            raise cause
        if isinstance(error, AnsibleConnectionFailure):
            target = self._action.delegate or self._action.host
            raise HostUnreachable(target, target, str(error))
        if isinstance(error, (AuthorError, ActionFailed)):
            raise error
        message = f"Task failed: {describe_exception(error)} ({self._file.origin_of(error)})"
        if isinstance(error, KeyError) and error.args == ("invocation",):
            message += ". A module's result has that key only with the setting inject_invocation, or with compat"
        raise ActionRefused(message)


def _sanitize(result: Any) -> dict[str, Any]:
    data = {str(key): value for key, value in as_data(result).items()}
    flags = {key: True for key in _ALLOWED_INTERNAL_KEYS if data.get(key)}
    return sanitize(data) | flags


class ActionLoader(DataLoader):
    """A plugin's `_loader`. It reads relative to the playbook, and removes decrypted copies when the task ends."""

    find_vars_files: Any = VarsLoader.find_vars_files

    def __init__(self, templar: Templar, vault: VaultSecrets | None, host: TaskHost) -> None:
        super().__init__(lookup_call(templar))
        self._templar, self._vault_secrets, self.host, self.check_known = templar, vault, host, host.check_known

    @property
    def _vault(self) -> VaultLib:
        return VaultLib.of(self._vault_secrets, self._templar.environment.secrets.add)

    def _parse(self, data: Any) -> Any:
        text = os.fsdecode(data.read() if hasattr(data, "read") else data)
        return decrypted_copy(
            load_text(str.__str__(text), "<plugin>", vault=self._vault_secrets, trusted=may_be_evaluated(data)),
            self._templar,
        )

    def get_real_file(self, file_path: Any, decrypt: bool = True) -> str:  # noqa: FBT001, FBT002
        """Return the path of a file, or of a decrypted copy if it is a vault file. Raises AnsibleFileNotFound."""
        path = self.path_dwim(os.fsdecode(file_path))
        try:
            inputs.refuse_special(path)
            with inputs.open_on_disk(path) as stream:
                if not decrypt or stream.read(len(VAULT_HEADER)) != VAULT_HEADER:
                    return path
        except OSError as error:
            raise AnsibleFileNotFound(f"{path}: {error.strerror}") from error
        return self.host.make_copy(self._read(path))

    def cleanup_tmp_file(self, file_path: Any) -> None:
        """Remove a decrypted copy; other files are left alone."""
        self.host.remove_copies([os.fsdecode(file_path)])

    def cleanup_all_tmp_files(self) -> None:
        """Remove all decrypted copies."""
        self.host.remove_copies()
