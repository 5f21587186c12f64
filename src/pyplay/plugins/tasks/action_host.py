"""`TaskHost`, which carries out an action plugin's requests, such as running a module or copying a file.

The plugin runs synchronously in a thread. Each method here hands its work to the worker's event loop and waits for the
result. During planning, a request whose effect cannot be predicted ends the plugin (see `stop_plan`).
"""

import asyncio
import base64
import io
import json
from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import closing, nullcontext, suppress
from pathlib import Path
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import HostUnreachable, PyplayError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source import inputs
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import Variables, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.marks import TASK_STATE
from pyplay.language.templating.unknowns.value import Unknown, UnknownUseError
from pyplay.plugins.api.ansible.errors import AnsibleActionFail, AnsibleConnectionFailure, AnsibleError
from pyplay.plugins.api.variables import touched_variables, with_plugin_variables
from pyplay.plugins.isolation.threads import Interrupted
from pyplay.plugins.tasks.action_inputs import CHANGED_VARIABLES
from pyplay.plugins.tasks.action_values import as_data, texts_in, unknown_of
from pyplay.plugins.tasks.host_files import HostFiles, private_file
from pyplay.tasks.actions.base import REQUEST_KEY, ActionCall, ActionFailed
from pyplay.tasks.actions.copy import put_content
from pyplay.tasks.actions.files import Content, read_content
from pyplay.tasks.actions.registry import action_of
from pyplay.tasks.actions.spec import names_in, options_in
from pyplay.tasks.background import Background
from pyplay.tasks.contract import outcome
from pyplay.transport.shipping.archive import make_zip
from pyplay.transport.shipping.parts import empty_package
lazy from pyplay.plugins.loading.environment import PluginEnvironment
lazy from pyplay.plugins.network.device import Device
lazy from pyplay.tasks.remote import TaskRemote
lazy from pyplay.transport.shipping.build import BuiltModule

_DISCOVERED = "discovered_interpreter_python"
_CLEANUP_SECONDS = 10
_STYLES = {"binary": "binary", "key_value": "old", "want_json": "non_native_want_json", "json_args": "new"}
_PROGRAM = """#!{python}
import base64, sys, tempfile
with tempfile.NamedTemporaryFile(suffix=".zip") as parts, tempfile.NamedTemporaryFile("w") as arguments:
    parts.write(base64.b64decode({parts!r}))
    arguments.write({arguments!r})
    parts.flush()
    arguments.flush()
    sys.path[0], sys.argv[1:] = parts.name, [arguments.name]
    exec(compile({source!r}, {name!r}, "exec"), dict(__name__="__main__", __file__={name!r}, __package__={package!r}))
"""


class TaskHost:
    """Implements `ActionHost` for one call of a plugin. `plans` is true during planning.

    Attributes:
        ending: An error that ends the task even if the plugin catches it, such as a contradiction of the plan.
        extras: The result of an add_host, group_by or set_stats call, which is merged into the task's result.
        facts: Facts that only pyplay may set, such as the discovered interpreter.
        notices: The warnings and deprecations of all modules that were called.
        started_job: Whether a module was started as an async job.
        has_called: Whether the plugin has called a module, a command or an action, and so may hold a host's text.
        checked_facts: The names of the facts that those calls have returned.
    """

    def __init__(
        self, call: ActionCall, remote: TaskRemote, files: HostFiles, plugin_env: PluginEnvironment,
        device: Device | None, *, plans: bool,
    ) -> None:  # fmt: skip
        self._device = device
        self._call, self._remote, self._files, self.plugin_env, self._plans = call, remote, files, plugin_env, plans
        self._loop = asyncio.get_running_loop()
        self._copies: dict[str, Any] = {}
        self._job = remote.request.background or Background(0, 0, call.settings.async_dir)
        self._pending: set[asyncio.Task[Any]] = set()
        # The content of uploaded files, by path. It is cleared by any call that may have changed the files.
        self._sent: dict[str, Content] = {}
        self._changed = self._closed = self.started_job = self.has_called = False
        self.checked_facts: set[str] = set()
        self.ending: Exception | None = None
        self.extras: dict[str, Any] = {}
        self.facts: dict[str, Any] = {}
        self.notices: dict[str, list[Any]] = {"warnings": [], "deprecations": []}

    def module(self, task: Any, name: str, args: Mapping[str, Any], *, background: bool, lenient: bool) -> Any:
        """Run a module and return its result. If `lenient` is set, options that the module lacks are dropped."""
        values = as_data(args)
        return self._run_step(task, name, lambda: self._module(name, values, background=background, lenient=lenient))

    async def _module(self, name: str, args: dict[str, Any], *, background: bool, lenient: bool) -> dict[str, Any]:
        if self._device is not None and self._device.module_file(name):
            return await self._call.remote.module(name, args, main=background)
        module = self._remote.build(name)
        if lenient and module.options:
            args = {key: args[key] for key in args.keys() & names_in(options_in(module.options)).keys()}
        elif lenient:
            args["_ansible_ignore_unknown_opts"] = True
        if module.builtin and module.name == "copy":
            basename = args.pop("_original_basename", None) or Path(args.get("src") or "").name
            content = self._sent.get(args.get("src", ""))
            if content is not None and (isinstance(content.source, bytes) or Path(content.source).exists()):  # noqa: ASYNC240
                # Send the content itself, without the random temporary path. Plans and the ledger need the call to be
                # the same in every run.
                rest = {key: value for key, value in args.items() if key not in ("src", "remote_src", "content")}
                return await put_content(self._call, rest, content, name=basename, source="")
            args["_name"] = basename
        self._sent.clear()
        return await self._call.remote.module(module.name if name == short_name(name) else name, args, main=background)

    def program(self, name: str, args: Mapping[str, Any], python: str) -> tuple[str, bytes, str]:
        """Return a tuple (module style, program that includes the arguments, path of the module's file)."""
        values = as_data(args)

        async def build() -> tuple[str, bytes, str]:
            module = self._remote.build(name)
            return *module_program(module, values, python), module.main.path

        return self._wait(build)

    def builtin(self, task: Any, name: str, variables: Variables | None) -> Any:
        """Run one of pyplay's actions with the arguments of `task`, and return its result."""
        row, outer = traits_of(name), self._call
        if row.name in ("pause", "wait_for_connection"):
            self.stop_plan("it waits")
        call = replace(
            outer,
            task=replace(outer.task, action=row.full_name, resolved_action=row.full_name, args=task.args),
            args=as_data(task.args),
            templar=with_plugin_variables(outer.templar, touched_variables(variables)),
            check_mode=bool(task.check_mode),
        )
        self._sent.clear()
        result = self._run_step(task, name, lambda: _act(call))
        if REQUEST_KEY in result and self.extras:
            raise AnsibleError(
                "an action plugin can call add_host, group_by or set_stats only once; use a loop on the task"
            )
        if REQUEST_KEY in result:
            self.extras = as_data({key: result[key] for key in result.keys() - {"changed", "failed"}})
        if row.layer is not None and row.layer not in ("facts", traits_of(outer.task.resolved_action).layer):
            self.set_variables(row.layer, result.get("ansible_facts") or {})
        return result

    def _run_step(self, task: Any, name: str, run: Callable[[], Awaitable[dict[str, Any]]]) -> dict[str, Any]:
        """Run the module or action `name` by calling `run`, and record the side effects of its result."""
        if not task.check_mode and not (traits_of(name).reads and not traits_of(name).writes_on_controller):
            self.stop_plan(f"it calls {name} outside check mode")
        job = replace(self._job, seconds=int(task.async_val)) if task.async_val else None
        self._remote.adjust(task.merged_environment(), check_mode=bool(task.check_mode), background=job)
        result = outcome.add_standard_keys(self._wait(run))
        # Remove it here, because a plugin may nest this result where it would not be removed later.
        if not self._remote.request.keeps_invocation:
            result.pop("invocation", None)
        if result.get("skipped") and traits_of(name).contacts_host and self._device is None:
            self.stop_plan(f"it calls {name}, which does not support check mode")
        if result["failed"] and self._changed:
            self.stop_plan(f"its call to {name} may depend on earlier changes")
        self._changed |= result["changed"]
        self.started_job |= bool(task.async_val) and "ansible_job_id" in result
        if is_map(facts := result.get("ansible_facts")):
            self.checked_facts.update(facts)
            if _DISCOVERED in facts:
                self.facts[_DISCOVERED] = facts[_DISCOVERED]
        for key, notices in self.notices.items():
            notices.extend(result.get(key) or ())
        return result

    def read(self, name: str, args: Mapping[str, Any], *, become: bool = True) -> Any:
        """Run a built-in module that changes nothing, even in check mode, and return its result."""
        return self._wait(lambda: self._files.call(name, args, become=become))

    def command(self, line: str, stdin: bytes, executable: str | None, *, become: bool) -> dict[str, Any]:
        """Run a shell line, and return `rc`, `stdout` and `stderr`. The host needs no Python for it."""
        self.stop_plan("it runs a command")
        self._sent.clear()

        async def run() -> dict[str, Any]:
            remote = self._files.remote(become=become)
            shell = executable or (await remote.route())[0].shell_executable
            return await remote.raw(line, executable=shell, stdin=stdin)

        return self._wait(run)

    def request(self, method: str, args: Sequence[Any], kwargs: Mapping[str, Any]) -> Any:
        """Call a method of a network device's session, and return the JSON-RPC response."""
        device = self._device
        assert device is not None  # noqa: S101  # only a device has a `socket_path`
        if method == "copy_file" and self._call.check_mode and not self._plans:  # net_put ignores check mode
            return {"result": None}
        answer = self._wait(lambda: device.request(method, args, kwargs))
        if device.has_held_back:
            self.stop_plan("it sends the device something that may change it")
        return answer

    def reset(self) -> None:
        """Close the connection, unless it is the local one that all hosts share."""
        if self._device is not None or not self._wait(self._remote.is_local):
            self._wait(self._remote.reset)

    def make_directory(self) -> str:
        """Return a new temporary directory, with a slash at its end."""
        return self._wait(self._files.make_directory)

    def remove_directory(self, path: str) -> None:
        """Remove a directory that `make_directory` created. Other paths are ignored."""
        self._wait(lambda: self._files.remove([path]))

    def put(self, source: bytes | str, path: str) -> None:
        """Write `source` to `path` on the host. `source` is either the content or the path of a local file."""
        self._check_write(path)
        if isinstance(source, bytes):
            content = Content.of(source)
        else:
            # Read the real file, not a plan's snapshot. The plugin may have just written or decrypted it.
            with inputs.view().live():
                content = read_content(self._call, str(Path(source).absolute()), decrypt=False)
        self._wait(lambda: self._files.put(content, path))
        self._sent[path] = content

    def make_executable(self, paths: Sequence[str]) -> None:
        """Let the owner execute files that `put` wrote."""
        for path in paths:
            self._check_write(path)
            self._wait(lambda path=path: self._files.make_executable(path))

    def fetch(self, path: str, local: str) -> None:
        """Copy a file from the host to the controller."""
        self.stop_plan("it fetches a file")
        args, become = {"src": path, "dest": local, "fail_on_missing": True}, self._files.is_temporary(path)
        with closing(inputs.view().create_on_controller(io.open, local, "wb")) as stream:
            self._wait(lambda: self._files.call("fetch", args, become=become, sink=stream.write))

    def _check_write(self, path: str) -> None:
        if not self._files.is_temporary(path):
            self.stop_plan("it writes a file without a module")

    def set_variables(self, layer: str, variables: Variables) -> None:
        """Set variables of the host. `layer` is the kind of variables, such as `set_facts`."""
        self._call.store.setdefault(layer, {}).setdefault(self._call.host, {}).update(as_data(variables))

    def keep_changed_variables(self, variables: Variables) -> None:
        """Keep the plugin's changes to `task_vars` for the loop's next item, which `update_fact` relies on."""
        if (state := TASK_STATE.get()) is not None:
            state[CHANGED_VARIABLES] = as_data(variables)

    def keep_secret(self, value: Any) -> None:
        """Mask the texts in `value` in all output."""
        for text in texts_in(value):
            self._call.templar.environment.secrets.add(text, derived=True)

    def stop_plan(self, reason: str) -> None:
        """During planning, end the plugin and mark its task as unpredictable because of `reason`.

        Outside planning, do nothing.
        """
        if self._plans and self._call.check_mode:
            raise self._end(UnknownUseError(Unknown(f"what the action plugin does ({reason})")))

    def check_known(self, value: Any) -> None:
        """During planning, end the plugin if `value` is not known until the plan is applied.

        `value` may also be an error that such an unknown value caused.
        """
        if self._plans and (unknown := unknown_of(value)) is not None:
            raise self._end(UnknownUseError(unknown))

    def make_copy(self, data: bytes) -> str:
        """Return the path of a private local file with `data`. It is removed when the task ends."""
        path, self._copies[path] = private_file(data)
        return path

    def remove_copies(self, paths: Sequence[str] | None = None) -> None:
        """Remove the files at `paths` that `make_copy` created. If `paths` is None, remove all such files."""
        for path in self._copies.keys() & (self._copies if paths is None else paths):
            self._copies.pop(path).close()

    def ask(self, text: str, *, private: bool) -> str:
        """Return the line that the user types at the controller's terminal; empty if there is no terminal."""
        self.stop_plan("it asks a question")
        answer = self._wait(lambda: self._call.prompter.pause(text, echo=not private, seconds=None)) or ""
        if private:
            self.keep_secret(answer)
        return answer

    def warn(self, diagnostic: Diagnostic) -> None:
        """Show a warning from a plugin that runs in another process."""
        self.plugin_env.display.warning(diagnostic)

    def learn(self, secrets: Sequence[str], notices: Sequence[Diagnostic], records: Mapping[str, Any] | None) -> None:
        """Merge the secrets, warnings and recorded reads that a plugin's process has collected."""
        for secret in secrets:
            self._call.templar.environment.secrets.add(secret)
        self._call.templar.notices.extend(notices)
        inputs.view().add_records(records or {})

    def _end(self, error: Exception) -> Interrupted:
        self.ending = self.ending or error
        return Interrupted()

    def _wait[T](self, run: Callable[[], Awaitable[T]]) -> T:
        """Run a coroutine on the event loop and wait for it. Errors are converted to Ansible's exception classes."""
        if self._closed or self.ending is not None:
            raise Interrupted
        self.has_called = True
        try:
            return asyncio.run_coroutine_threadsafe(self._run_tracked(run), self._loop).result()
        except HostUnreachable as error:
            raise AnsibleConnectionFailure(str(error)) from error
        except ActionFailed as error:
            self.check_known(error)
            raise AnsibleActionFail(error.msg, result=error.result) from error
        except PyplayError as error:
            self.check_known(error)
            raise AnsibleError(str(error)) from error
        except Exception as error:  # noqa: BLE001  # `ActionRun` raises it again on the event loop
            raise self._end(error) from None

    async def _run_tracked[T](self, run: Callable[[], Awaitable[T]]) -> T:
        task = asyncio.current_task()
        if task is None or self._closed:
            raise asyncio.CancelledError
        self._pending.add(task)
        try:
            return await run()
        finally:
            self._pending.discard(task)

    async def close(self, job_seconds: int) -> None:
        """Cancel the running calls, refuse further ones, and remove the temporary directories.

        If an async job was started, the directories are removed only after `job_seconds`.
        """
        self._closed = True
        self.remove_copies()
        for task in self._pending:
            task.cancel()
        if self._files.directories:
            with suppress(PyplayError, ActionFailed, TimeoutError):  # a cleanup error must not hide the task's result
                async with asyncio.timeout(_CLEANUP_SECONDS):
                    await self._files.remove(self._files.directories, job_seconds if self.started_job else 0)


async def _act(call: ActionCall) -> dict[str, Any]:
    """Run a built-in action. If the plugin created its `src` file, that file is not stored in a plan's snapshot."""
    source = str(call.args.get("src"))
    is_generated = source.startswith("/") and not source.startswith((call.templar.basedir, *call.search_path))
    with inputs.view().live() if is_generated else nullcontext():
        return await action_of(call.task.resolved_action)(call)


def module_program(module: BuiltModule, args: Mapping[str, Any], python: str) -> tuple[str, bytes]:
    """Return Ansible's name for the module's style, and the program.

    This is for action plugins that send a module to the host themselves.

    Only a program of the style `new` contains `args`. For other styles, the plugin has to pass them.
    """
    source = module.script(args)
    if module.style in _STYLES:
        return _STYLES[module.style], source
    names = module.package.split(".") if module.package else []
    parent_packages = [empty_package(".".join(names[: count + 1])) for count in range(len(names))]
    files = {part.path: part.source for part in (*parent_packages, *module.parts)}
    return "new", _PROGRAM.format(
        python=python,
        parts=base64.b64encode(make_zip(files.items())),
        arguments=json.dumps({"ANSIBLE_MODULE_ARGS": args}, default=str),
        source=source,
        name=module.main.path,
        package=module.package,
    ).encode()
