"""Runs `ansible-inventory` or `pyplay inventory` many times, but imports it and the SDKs only once.

    python warm.py PROGRAM SDKS [cold]

It forks for each line of JSON on stdin, and answers with the exit code. `cold` leaves ansible-core's import, and so the
reading of its settings, to each command. With REACH, the lines of ansible-core that run are appended to that file.
"""

# ruff: noqa: T201  # stdout is the channel to the caller

import contextlib
import gc
import importlib
import importlib.machinery
import json
import os
import sys
import types

SDKS = (
    "boto3 google.auth.transport.requests google.oauth2.service_account openstack azure.identity azure.cli.core.cloud"
)
UNUSED = ("azure.mgmt.", "azure.storage", "kiota", "msgraph")
CORE = "ansible.cli.inventory ansible.plugins.inventory ansible.plugins.filter.core ansible.module_utils.basic ansible.module_utils.urls"
OURS = "pyplay.cli.edge pyplay.cli.commands.inventory pyplay.plugins.adapters.inventory_plugins pyplay.plugins.loading.environment"


class UnusedSdks:
    """Stands in for the forty Azure SDKs that the collection imports, and that its inventory never calls."""

    def find_spec(self, name, *_):
        return importlib.machinery.ModuleSpec(name, self, is_package=True) if name.startswith(UNUSED) else None

    def create_module(self, spec):
        return types.ModuleType(spec.name)

    def exec_module(self, module):
        def member(name):
            if name.startswith("__"):
                raise AttributeError(name)
            return type(name, (), {})

        module.__getattr__ = member


def trace(path):
    descriptor = os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT)

    def on_line(code, line):
        if "/site-packages/ansible/" in code.co_filename:
            os.write(descriptor, f"{code.co_filename.rpartition('/ansible/')[2]} {line}\n".encode())
        return sys.monitoring.DISABLE

    sys.monitoring.use_tool_id(1, "reach")
    sys.monitoring.register_callback(1, sys.monitoring.events.LINE, on_line)
    sys.monitoring.set_events(1, sys.monitoring.events.LINE)


def run(program, request):
    os.chdir(request["directory"])
    os.environ.update(request["environment"])
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    for number, name in (1, "stdout"), (2, "stderr"):
        os.dup2(os.open(f"{request['directory']}.{name}", os.O_WRONLY | os.O_CREAT | os.O_TRUNC), number)
    if program == "pyplay":
        importlib.import_module("pyplay.cli.main").main(["inventory", *request["words"]])
    sys.argv = ["ansible-inventory", *request["words"]]
    importlib.import_module("ansible.cli.inventory").main()


def main(program, sdks, cold=""):
    sys.path[:] = [*sys.path[1:], sdks]
    sys.meta_path.append(UnusedSdks())
    if os.environ.get("REACH") and hasattr(sys, "monitoring"):
        trace(os.environ["REACH"])
    for name in ("jinja2 yaml" if cold else f"{SDKS} {OURS if program == 'pyplay' else CORE}").split():
        importlib.import_module(name)
    gc.freeze()
    for line in sys.stdin:
        if pid := os.fork():
            print(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]), flush=True)
            continue
        code = 250
        try:
            run(program, json.loads(line))
        except SystemExit as error:
            code = error.code or 0
        except BaseException as error:  # noqa: BLE001  # the child must not return to the loop
            sys.excepthook(type(error), error, error.__traceback__)
        for stream in sys.stdout, sys.stderr:
            with contextlib.suppress(OSError, ValueError):
                stream.flush()
        os._exit(code)


if __name__ == "__main__":
    main(*sys.argv[1:])
