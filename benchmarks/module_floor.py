"""Compare the CPU time of one more call of a collection's module with its floor.

    python benchmarks/module_floor.py PYTHON COLLECTIONS [--calls 200] [--runs 5]

PYTHON has ansible-core and cryptography, and runs the modules on both sides. COLLECTIONS has community.general and
community.crypto. The floor has no code of pyplay. It is a process that has imported the standard library,
cryptography and ansible-core's `module_utils`, and forks for each call. The child executes the collection's bytecode.
"""

from __future__ import annotations

import argparse
import json
import sys
import tempfile
from pathlib import Path
from statistics import median

from contestants import Call
from measure import measure_controller

MODULES = {
    "community.general.ini_file": {"path": "./a.ini", "section": "main", "option": "port", "value": "80"},
    "community.crypto.openssl_privatekey": {"path": "key", "type": "Ed25519"},
}
FEW = 5  # calls that pay for what is done only once
FLOOR = """
import gc, importlib, os, sys
from ansible.module_utils import basic
name, arguments, calls = sys.argv[1:]
code = importlib.import_module(name).__loader__.get_code(name)
for loaded in [loaded for loaded in sys.modules if loaded.startswith("ansible_collections")]:
    del sys.modules[loaded]
basic._ANSIBLE_ARGS, basic._ANSIBLE_PROFILE = arguments.encode(), "legacy"
basic._load_params()
gc.freeze()
for _ in range(int(calls)):
    if not os.fork():
        try:
            exec(code, {"__name__": "__main__"})
        except SystemExit as end:
            sys.stdout.flush()
            os._exit(end.code or 0)
    assert os.wait()[1] == 0
"""


def cpu(side: str, name: str, calls: int, options: argparse.Namespace, directory: Path) -> float:
    """Return the CPU seconds of all processes, for `calls` calls."""
    if side == "floor":
        package, _, short = name.rpartition(".")
        arguments = json.dumps({"ANSIBLE_MODULE_ARGS": MODULES[name]})
        command = [options.python, "-c", FLOOR, f"ansible_collections.{package}.plugins.modules.{short}", arguments]
        call = Call([*command, str(calls)], environment={"PYTHONPATH": options.collections})
    else:
        play = {"hosts": "localhost", "gather_facts": False, "vars": {"ansible_python_interpreter": options.python}}
        (directory / "site.yml").write_text(
            json.dumps([{**play, "tasks": [{name: MODULES[name], "loop": [0] * calls}]}])
        )
        environment = {"ANSIBLE_COLLECTIONS_PATH": options.collections, "HOME": str(directory)}
        call = Call([sys.executable, "-m", "pyplay", "site.yml"], environment=environment)
    return measure_controller(call, directory)[0]["cpu"]


def main() -> None:
    """Print a line for each module."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("python", type=lambda path: str(Path(path).absolute()))
    parser.add_argument("collections", type=lambda path: str(Path(path).absolute()))
    parser.add_argument("--calls", type=int, default=200)
    parser.add_argument("--runs", type=int, default=5)
    options = parser.parse_args()
    for name in MODULES:
        costs: dict[str, list[float]] = {"pyplay": [], "floor": []}
        with tempfile.TemporaryDirectory() as directory:
            for side in [*costs] * options.runs:
                few, many = (cpu(side, name, calls, options, Path(directory)) for calls in (FEW, FEW + options.calls))
                costs[side].append((many - few) / options.calls * 1000)
        ours, floor = map(median, costs.values())
        print(f"{name}: {ours:.1f} ms, floor {floor:.1f} ms, ratio {ours / floor:.2f}")


if __name__ == "__main__":
    main()
