"""Runs one implementation (`server.py core` or `server.py pyplay`) for many projects: it is loaded once, and forked for each.

Reads lines of JSON (`directory`, `results`, `arguments`), runs the playbook with its output in the files `stdout` and `stderr` of
`results`, and answers each with a line that holds the exit code. For ansible-core it runs on the oracle's own Python.
"""

from __future__ import annotations

import gc
import json
import os
import pkgutil
import signal
import sys
import time
import traceback
import warnings
from importlib import import_module
from pathlib import Path
from typing import TYPE_CHECKING, Any, NoReturn

if TYPE_CHECKING:
    from collections.abc import Callable

SILENCE = 30  # seconds without output after which a run counts as hung, as ansible-core does under host_pinned
CORE_PLUGINS = {
    "action": "add_host assert command copy debug fail group_by include_vars normal set_fact set_stats shell template",
    "cache": "memory",
    "callback": "default",
    "connection": "local ssh",
    "inventory": "auto host_list ini script toml yaml",
    "lookup": "dict env file first_found indexed_items items list nested sequence subelements template together vars",
    "shell": "sh",
    "strategy": "free linear",
}


def _load_core() -> Callable[[list[str]], None]:
    """Load ansible-core, with the plugins that it would load again for each task."""
    command = import_module("ansible.cli.playbook").PlaybookCLI
    loaders = import_module("ansible.plugins.loader")
    loaders.init_plugin_loader()
    warnings.filterwarnings("ignore", "AnsibleCollectionFinder")
    for kind, names in CORE_PLUGINS.items():
        for name in names.split():
            getattr(loaders, f"{kind}_loader").get(name, class_only=True)
    for kind in ("become", "callback", "connection", "shell"):
        list(getattr(loaders, f"{kind}_loader").all(class_only=True))
    loaders.filter_loader.get("bool")
    loaders.test_loader.get("match")
    for kind in ("action", "connection", "filter", "lookup", "modules", "shell", "test"):
        import_module(f"ansible_collections.ansible.builtin.plugins.{kind}")
    for name in ("jinja2.debug", "multiprocessing.popen_fork", "multiprocessing.synchronize"):
        import_module(name)
    import_module("jinja2").Environment(trim_blocks=True).from_string("{{ a }}")
    return lambda arguments: command.cli_executor(["ansible-playbook", *arguments])


def _load_pyplay() -> Callable[[list[str]], None]:
    for name in ("cli", "transport", "scheduler", "language", "report", "tasks", "executor"):
        for module in pkgutil.walk_packages(import_module(f"pyplay.{name}").__path__, f"pyplay.{name}."):
            if ".cluster" not in module.name:  # an extra
                import_module(module.name)
    return import_module("pyplay.cli.main").main


def _child(run: Callable[[list[str]], None], request: dict[str, Any]) -> NoReturn:
    os.chdir(request["directory"])
    os.environ["PWD"] = request["directory"]
    for number, name in ((1, "stdout"), (2, "stderr")):
        os.dup2(os.open(Path(request["results"], name), os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o644), number)
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    code = 0
    try:
        run(request["arguments"])
    except SystemExit as ended:
        code = ended.code if isinstance(ended.code, int) else int(bool(ended.code))
    except BaseException:  # noqa: BLE001  # all of it is the answer
        traceback.print_exc()
        code = 250
    sys.stdout.flush()
    sys.stderr.flush()
    os._exit(code)


def _wait(child: int, output: Path) -> int:
    """Return the exit code of `child`, which is killed if it hangs."""
    start = time.time()
    while not (ended := os.waitpid(child, os.WNOHANG))[0]:
        time.sleep(0.02)  # polls; this file runs under the oracle's Python, without the tests' helpers
        if time.time() - start > SILENCE and time.time() - output.stat().st_mtime > SILENCE:
            os.kill(child, signal.SIGKILL)
    return os.waitstatus_to_exitcode(ended[1])


def main() -> None:
    """Load what a run needs, then serve."""
    answers = os.fdopen(os.dup(1), "w", buffering=1)
    gc.disable()
    warnings.filterwarnings("ignore", "DSA is deprecated")
    run = _load_core() if sys.argv[1] == "core" else _load_pyplay()
    gc.freeze()
    for line in sys.stdin:
        request = json.loads(line)
        child = os.fork()
        if child == 0:
            _child(run, request)
        code = _wait(child, Path(request["results"], "stdout"))
        answers.write(f"{code}\n")


if __name__ == "__main__":
    main()
