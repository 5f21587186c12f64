"""A strategy that executes the tasks which pyplay sends, as any other strategy would. It runs in ansible-core.

`process.py` describes the messages. Texts are data: before ansible-core 2.19 they must be marked as such, and since
then the templates must.
"""

# ruff: noqa: SLF001  # the interface of strategy plugins has such names

from __future__ import annotations

import json
import os
import shutil
import signal
import socket
import sys
from contextlib import suppress
from importlib import import_module
from typing import TYPE_CHECKING, Any, cast

if TYPE_CHECKING:
    from collections.abc import Callable

VERSION: str = import_module("ansible.release").__version__
AnsibleError: Any = import_module("ansible.errors").AnsibleError
Block: Any = import_module("ansible.playbook.block").Block
Task: Any = import_module("ansible.playbook.task").Task
StrategyBase: Any = import_module("ansible.plugins.strategy").StrategyBase
VaultSecret: Any = import_module("ansible.parsing.vault").VaultSecret
LOADERS: Any = import_module("ansible.plugins.loader")

_trust: Callable[[str], Any] | None = getattr(import_module("ansible.template"), "trust_as_template", None)
as_template: Callable[[str], Any] = _trust or str
as_data: Callable[[str], Any] = str if _trust else import_module("ansible.utils.unsafe_proxy").wrap_var

_REGISTER = "pyplay_result"
_DISCOVERED = "discovered_interpreter_"
_PLUGIN_KINDS = ("action", "become", "cliconf", "connection", "httpapi", "module", "module_utils", "netconf")
_MORE_PLUGIN_KINDS = ("ps_module_utils", "shell", "terminal")


class Channel:
    """The socket to pyplay. The lookup imports it as `pyplay_channel`, in the process that is forked for a task."""

    def __init__(self) -> None:
        self._socket = socket.socket(fileno=int(os.environ["PYPLAY_CHANNEL"]))
        self._socket.set_inheritable(False)
        self._socket.setblocking(True)  # noqa: FBT003  # takes no keyword
        self._lines = self._socket.makefile("rb")

    def send(self, kind: str, content: Any = None) -> None:
        """Send a message. If pyplay is gone, the task still runs to its end."""
        with suppress(ConnectionError):
            self._socket.sendall(f"{kind}{json.dumps(content, default=_as_text)}\n".encode())

    def receive(self) -> Any:
        """Return the next message, or None at the end."""
        with suppress(ConnectionError):
            return json.loads(self._lines.readline() or "null")
        return None

    def ask(self, kind: str, content: Any) -> Any:
        """Send a message, and return its answer."""
        self.send(kind, content)
        return self.receive() or {"error": "pyplay has ended"}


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


class StrategyModule(StrategyBase):
    """Serves requests until pyplay closes the socket."""

    def run(self, iterator: Any, play_context: Any) -> Any:
        """Serve, and return the play's exit status."""
        channel = cast("dict[str, Any]", sys.modules)["pyplay_channel"] = Channel()
        setup = channel.ask("H", VERSION)
        if "error" in setup:
            return self._tqm.RUN_ERROR
        for name, value in setup["environment"].items():  # local tasks see the user's own
            os.environ.pop(name, None)
            os.environ.update({} if value is None else {name: value})
        self._loader.set_vault_secrets([(label, VaultSecret(bytes.fromhex(text))) for label, text in setup["vault"]])
        self._iterator, self._context, self._defaults = iterator, play_context, setup["defaults"]
        self._set_hosts_cache(iterator._play)
        self._discovered: dict[str, dict[str, Any]] = {}
        self._directories: set[str] = set()
        self._own: dict[str, Any] | None = None  # the last request that was not delegated
        signal.signal(signal.SIGINT, signal.default_int_handler)  # pyplay's workers ignore it
        signal.signal(signal.SIGALRM, lambda _number, _frame: channel.send("."))
        server = os.getpid()
        os.register_at_fork(after_in_child=lambda: os.getppid() == server and channel.send("P", os.getpid()))
        try:
            while request := channel.receive():
                signal.setitimer(signal.ITIMER_REAL, 1, 1)
                try:
                    result = self._reset() if "reset" in request else self._execute(request)
                finally:
                    signal.setitimer(signal.ITIMER_REAL, 0)
                channel.send("R", result)
        finally:
            shutil.rmtree(setup["directory"], ignore_errors=True)
        return self._tqm.RUN_OK

    def _execute(self, request: dict[str, Any]) -> dict[str, Any]:
        host, target = self._prepare(request), request["delegate"] or request["host"]
        self._own = self._own if request["delegate"] else request
        try:
            task = self._task(request)
        except AnsibleError as error:
            return {"failed": True, "msg": str(error)}
        variables = self._variable_manager.get_vars(play=self._iterator._play, host=host, task=task)
        self.add_tqm_variables(variables, play=self._iterator._play)
        facts = {**host.vars.get("ansible_facts", {}), **variables.get("ansible_facts", {})}
        variables.update(host.vars, ansible_facts=facts)
        self._variable_manager.set_nonpersistent_facts(host.name, {_REGISTER: None})
        self._queue_task(host, task, variables, self._context)
        self.update_active_connections(self._wait_on_pending_results(self._iterator))
        self._queued_task_cache.clear()
        result = self._variable_manager.get_vars(host=host)[_REGISTER]
        found: dict[str, Any] = result["ansible_facts"] if isinstance(result.get("ansible_facts"), dict) else {}
        self._discovered.setdefault(target, {}).update(_discovered_in(found))
        return result

    def _prepare(self, request: dict[str, Any]) -> Any:
        """Give the hosts of `request` their variables and no other facts, and return the task's own host."""
        self._loader.set_basedir(request["basedir"])
        for directory in request["plugin_directories"]:
            if directory not in self._directories:
                self._directories.add(directory)
                for kind in (*_PLUGIN_KINDS, *_MORE_PLUGIN_KINDS):
                    loader = getattr(LOADERS, f"{kind}_loader")
                    if os.path.isdir(folder := f"{directory}/{loader.subdir}"):  # noqa: PTH112  # text
                        loader.add_directory(folder)
        for name, variables in request["variables"].items():
            self._inventory.add_host(name, "all")
            facts = variables.get("ansible_facts", {})
            for stale in _discovered_in(facts):  # pyplay's own choice may be too old or too new for this ansible-core
                del facts[stale]
            self._inventory.get_host(name).vars = _marked(self._defaults | variables, request["placeholder"])
            self._variable_manager.clear_facts(name)
            self._variable_manager.set_host_facts(name, dict(self._discovered.get(name, {})))
        return self._inventory.get_host(request["host"])

    def _task(self, request: dict[str, Any]) -> Any:
        class SentTask(Task):
            def get_search_path(self) -> list[str]:
                return list(request["search_path"])

        data = {"action": request["action"], "args": _marked(request["args"], request["placeholder"])}
        data |= {name: _marked(value, request["placeholder"]) for name, value in request["keywords"].items()}
        data |= {"register": _REGISTER, "ignore_errors": True, "ignore_unreachable": True}
        if request["delegate"]:
            data["delegate_to"] = as_data(request["delegate"])
        task = SentTask(block=Block(play=self._iterator._play))
        return task.load_data(data, variable_manager=self._variable_manager, loader=self._loader)

    def _reset(self) -> dict[str, Any]:
        """End the connection of the host, with the variables and keywords of its last task."""
        if request := self._own:
            with suppress(AnsibleError):
                task = self._task({**request, "action": "meta", "args": {"_raw_params": "reset_connection"}})
                self._execute_meta(task, self._context, self._iterator, self._prepare(request))
        return {}


def _discovered_in(facts: dict[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in facts.items() if name.startswith(_DISCOVERED)}
