"""Modules can import each public name of ansible-core's `module_utils`."""

import json
import subprocess
import sys

import pytest
from cores import NEW, needs_new

from pyplay.transport.shipping.parts import REMOTE_DIRECTORY

pytestmark = [pytest.mark.parity, needs_new, pytest.mark.full]

# A file's public names are those that it defines. What it imports counts only if it exists to pass that on.
LIST_NAMES = """
import importlib, json, pathlib, symtable
import ansible.module_utils

PASS_ON = {"basic", "facts", "facts.default_collectors", "_text", "common._collections_compat"}
NEVER_PUBLIC = {"annotations", "t", "TypedDict", "cached_property"}  # of the standard library
root, names = pathlib.Path(ansible.module_utils.__file__).parent, {}
for path in root.rglob("*.py"):
    inner = ".".join(path.relative_to(root).with_suffix("").parts).removesuffix("__init__").rstrip(".")
    if "._" in f".{inner}" and inner not in PASS_ON:
        continue
    full = f"ansible.module_utils.{inner}".rstrip(".")
    module = importlib.import_module(full)
    source = path.with_name("_distro.py") if inner == "distro" else path
    symbols = symtable.symtable(source.read_text(), str(source), "exec").get_symbols()
    own = {each.get_name() for each in symbols if each.is_assigned() or (inner in PASS_ON and each.is_imported())}
    names[full] = sorted(name for name in (own & vars(module).keys()) - NEVER_PUBLIC if name[0] != "_")
print(json.dumps(names))
"""
FIND_MISSING = """
import importlib, json, sys
sys.path.insert(0, sys.argv[1])
for module, names in json.load(sys.stdin).items():
    imported = importlib.import_module(module)
    print(*(f"{module}.{name}" for name in names if not hasattr(imported, name)))
"""


def test_no_public_name_is_missing(tmp_path):
    theirs = subprocess.check_output([f"{NEW}/python", "-c", LIST_NAMES], cwd=tmp_path, text=True)
    assert sum(map(len, json.loads(theirs).values())) > 500
    command = [sys.executable, "-c", FIND_MISSING, REMOTE_DIRECTORY]
    assert subprocess.check_output(command, input=theirs, cwd=tmp_path, text=True).split() == []
