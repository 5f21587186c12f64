"""Execute one task in a fork of the strategy, as one of ansible-core's workers would. It runs in ansible-core.

`call.py` describes the messages. Texts are data: before ansible-core 2.19 they must be marked as such, and since then
the templates must.
"""

# ruff: noqa: SLF001  # the interface of strategy plugins has such names

from __future__ import annotations

import fcntl
import inspect
import io
import json
import os
import sys
import threading
from contextlib import suppress
from importlib import import_module
from typing import TYPE_CHECKING, Any, cast

if TYPE_CHECKING:
    import socket
    from collections.abc import Callable

AnsibleError: Any = import_module("ansible.errors").AnsibleError
Block: Any = import_module("ansible.playbook.block").Block
Task: Any = import_module("ansible.playbook.task").Task
VaultSecret: Any = import_module("ansible.parsing.vault").VaultSecret
WorkerProcess: Any = import_module("ansible.executor.process.worker").WorkerProcess
CLEAN: Any = import_module("ansible.vars.clean")
DISPLAY: Any = import_module("ansible.utils.display").Display()
LOADERS: Any = import_module("ansible.plugins.loader")

_trust: Callable[[str], Any] | None = getattr(import_module("ansible.template"), "trust_as_template", None)
as_template: Callable[[str], Any] = _trust or str
as_data: Callable[[str], Any] = str if _trust else import_module("ansible.utils.unsafe_proxy").wrap_var
as_plain: Callable[[Any], Any] = getattr(import_module("ansible.utils.vars"), "transform_to_native_types", dict)

_WORKER_PARAMETERS = set(inspect.signature(WorkerProcess).parameters)
_RUN_BY_PYPLAY = ("cache_loader", "callback_loader", "inventory_loader", "strategy_loader", "vars_loader")


class Channel:
    """The socket to pyplay. The lookup finds it as the module `pyplay_channel`."""

    def __init__(self, connection: socket.socket) -> None:
        self._socket, self._lines, self._lock = connection, connection.makefile("rb"), threading.RLock()

    def send(self, kind: str, content: Any) -> None:
        """Send a message. If pyplay is gone, the task still runs to its end."""
        with self._lock, suppress(ConnectionError):
            self._socket.sendall(f"{kind}{json.dumps(content, default=_as_text)}\n".encode())

    def ask(self, kind: str, content: Any) -> Any:
        """Send a message, and return its answer."""
        with self._lock, suppress(ConnectionError, ValueError):
            self.send(kind, content)
            return json.loads(self._lines.readline())
        return {"error": "pyplay has ended"}

    def display(self, msg: str, *_: Any, log_only: bool = False, **__: Any) -> None:
        """Stand in for `Display.display`, through which all that ansible-core says passes."""
        if not log_only:
            self.send_secrets()
            self.send("D", msg)

    def send_secrets(self) -> None:
        """Send the texts that plugins and modules have registered as secrets, which they can since 2.22."""
        with suppress(AttributeError, KeyError):
            if texts := sys.modules["ansible._internal._task"].TaskContext.current().flush_new_secrets():
                self.send("S", list(texts))


class _Results:
    """Stands for the queue over which a worker reports to the strategy. Without a `channel`, the result is dropped."""

    def __init__(self, channel: Channel | None, task: Any) -> None:
        self._channel, self._task = channel, task

    def send_callback(self, *_: Any, **__: Any) -> None:
        """Do nothing: pyplay has the loops, retries and polls that callbacks are about."""

    def send_task_result(self, *parts: Any, **_: Any) -> None:
        """Send the result, in the form in which it would be registered."""
        if self._channel is None:
            return
        result = parts[-1]
        if hasattr(result, "as_result_dict"):  # since 2.21
            result = result.as_result_dict()
        result = as_plain(CLEAN.strip_internal_keys(getattr(result, "_return_data", result)))
        self._channel.send_secrets()
        if path := self._task.args.get("_ansible_socket"):
            self._channel.send("C", path)
        self._channel.send("R", result)


class _FileLock:
    """A lock that ends with its holder. Until 2.18, a worker that is killed while it packs a module keeps its lock."""

    def __init__(self, path: str) -> None:
        self._path = path

    def __enter__(self) -> None:
        self._descriptor = os.open(self._path, os.O_CREAT | os.O_RDWR, 0o600)
        fcntl.flock(self._descriptor, fcntl.LOCK_EX)

    def __exit__(self, *_: object) -> None:
        os.close(self._descriptor)


def _ignore(*_: Any, **__: Any) -> None:
    pass


def _as_text(value: object) -> str:
    return value.decode("utf-8", "surrogateescape") if isinstance(value, bytes) else str(value)


def _marked(value: Any, placeholder: str) -> Any:
    """Return `value` with a template for each placeholder, and all other texts as data."""
    if isinstance(value, dict):
        return {as_data(key): _marked(each, placeholder) for key, each in cast("dict[str, Any]", value).items()}
    if isinstance(value, list):
        return [_marked(each, placeholder) for each in cast("list[Any]", value)]
    if isinstance(value, str) and value.startswith(placeholder):
        return as_template(f"{{{{ lookup('pyplay_value', {int(value.removeprefix(placeholder))}) }}}}")
    return as_data(value) if isinstance(value, str) else value


class Tasks:
    """Executes tasks in the play of `strategy`. `directory` is the server's own."""

    def __init__(self, strategy: Any, iterator: Any, play_context: Any, directory: str) -> None:
        self._strategy, self._iterator, self._play, self._context = strategy, iterator, iterator._play, play_context
        self._loader, self._variables = strategy._loader, strategy._variable_manager
        self._directories: set[str] = set()
        strategy._set_hosts_cache(self._play)
        strategy._tqm.send_callback = _ignore
        play_context.password = play_context.become_pass = None  # they are from the stand-in for password files
        if locks := getattr(sys.modules.get("ansible.executor.action_write_locks"), "action_write_locks", None):
            locks.clear()
            locks[None] = _FileLock(f"{directory}/modules.lock")
        DISPLAY.set_queue = _ignore  # so that a fork formats its messages itself
        with suppress(Exception):  # a real task meets the fault again, and reports it
            self._rehearse()

    def _rehearse(self) -> None:
        """Execute a task that needs no host. That fills caches, which each fork would else have to fill."""
        data = {"action": "ansible.builtin.debug", "connection": "ssh"}
        task = Task.load(data, block=Block(play=self._play), variable_manager=self._variables, loader=self._loader)
        worker = self._worker(self._strategy._inventory.get_host("pyplay"), task, _Results(None, task))
        worker._detach = _ignore
        streams = sys.stdout, sys.stderr
        sys.stdout, sys.stderr = io.StringIO(), io.StringIO()  # as `_detach` would leave them
        try:
            worker.run()
        finally:
            sys.stdout, sys.stderr = streams

    def warm_up(self, outline: dict[str, Any]) -> None:
        """Before the fork, find the task's plugins and import those of ansible-core, so that not every fork must."""
        self._loader.set_basedir(outline["basedir"])
        for directory in outline["plugin_directories"]:
            if directory not in self._directories:
                self._directories.add(directory)
                for name, loader in LOADERS.get_all_plugin_loaders():
                    if name not in _RUN_BY_PYPLAY and os.path.isdir(folder := f"{directory}/{loader.subdir}"):  # noqa: PTH112  # text
                        loader.add_directory(folder)
        LOADERS.module_loader.find_plugin_with_context(outline["action"], collection_list=outline["collections"])
        for name in ("normal", "command", outline["action"].rpartition(".")[2]):
            LOADERS.action_loader.has_plugin(name)
            with suppress(ImportError):
                import_module(f"ansible.plugins.action.{name}")

    def execute(self, connection: socket.socket) -> None:
        """In the fork, take a request from `connection`, and answer it."""
        channel = cast("dict[str, Any]", sys.modules)["pyplay_channel"] = Channel(connection)
        if not hasattr(WorkerProcess, "_detach"):  # since 2.19, a worker does this itself
            os.setsid()
        request = channel.ask("P", os.getpid())
        if "error" in request:
            return
        DISPLAY.display, DISPLAY.columns = channel.display, sys.maxsize
        try:
            self._answer(request, channel)
        except AnsibleError as error:
            channel.send("R", {"failed": True, "msg": str(error)})
        except Exception as error:  # noqa: BLE001  # the edge where a task ends
            channel.send("R", {"failed": True, "msg": f"pyplay cannot drive this ansible-core: {error!r}"})

    def _answer(self, request: dict[str, Any], channel: Channel) -> None:
        self._loader.set_vault_secrets([(label, VaultSecret(bytes.fromhex(text))) for label, text in request["vault"]])
        host, task = self._host(request), self._task(request)
        if request["action"] != "meta":
            self._worker(host, task, _Results(channel, task)).run()
            return
        if request["socket"]:
            self._strategy._active_connections[host] = request["socket"]
        self._strategy._execute_meta(task, self._context, self._iterator, host)
        channel.send("R", {})

    def _host(self, request: dict[str, Any]) -> Any:
        """Give the hosts of `request` their variables, and return the task's own host."""
        inventory = self._strategy._inventory
        for name, variables in request["variables"].items():
            inventory.add_host(name, "all")
            facts = variables.get("ansible_facts", {})
            for stale in [fact for fact in facts if fact.startswith("discovered_interpreter_")]:
                del facts[stale]  # pyplay's own choice may be too old or too new for this ansible-core
            inventory.get_host(name).vars = _marked(request["defaults"] | variables, request["placeholder"])
        discovered = _marked(request["discovered"], request["placeholder"])
        self._variables.set_host_facts(request["delegate"] or request["host"], discovered)
        return inventory.get_host(request["host"])

    def _task(self, request: dict[str, Any]) -> Any:
        class SentTask(Task):
            def get_search_path(self) -> list[str]:
                return list(request["search_path"])

        data = {"action": request["action"], "args": _marked(request["args"], request["placeholder"])}
        data |= {name: _marked(value, request["placeholder"]) for name, value in request["keywords"].items()}
        if request["delegate"]:
            data["delegate_to"] = as_data(request["delegate"])
        task = SentTask(block=Block(play=self._play))
        return task.load_data(data, variable_manager=self._variables, loader=self._loader)

    def _worker(self, host: Any, task: Any, results: _Results) -> Any:
        variables = self._variables.get_vars(play=self._play, host=host, task=task)
        self._strategy.add_tqm_variables(variables, play=self._play)
        facts = {**host.vars.get("ansible_facts", {}), **variables.get("ansible_facts", {})}
        variables.update(host.vars, ansible_facts=facts)
        arguments = {
            "final_q": results,
            "task_vars": variables,
            "host": host,
            "task": task,
            "play_context": self._context,
            "loader": self._loader,
            "variable_manager": self._variables,
            "shared_loader_obj": LOADERS,
            "worker_id": 0,
            "cliargs": import_module("ansible.context").CLIARGS,
        }
        worker = WorkerProcess(**{name: value for name, value in arguments.items() if name in _WORKER_PARAMETERS})
        worker._new_stdin = sys.stdin
        return worker
