"""Each plugin of the `ansible` package that ansible-core can import, pyplay can import too."""

import json
import os
import zipfile

import pytest
from cores import NEW, needs_new
from starts import run_command

pytestmark = [pytest.mark.parity, needs_new, pytest.mark.full]

KINDS = "action become cache callback cliconf connection filter httpapi inventory lookup netconf shell strategy"
KINDS += " terminal test vars"
PARTS = 24
SURVEY = """
import importlib, json
from ansible.plugins.callback import CallbackBase

errors = {}
for name in json.load(open("names.json")):
    try:
        importlib.import_module(name)
    except BaseException as error:
        errors[name] = repr(error)
with open("errors.json", "w") as file:
    json.dump(errors, file)

class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "survey"
"""


@pytest.mark.parametrize("part", range(PARTS))
def test_the_plugins_of_the_package_load(pyplay, part):
    wheel = os.environ.get("PYPLAY_ANSIBLE_WHEEL") or pytest.skip("PYPLAY_ANSIBLE_WHEEL names no wheel of ansible")
    with zipfile.ZipFile(wheel) as archive:
        paths = [name.split("/") for name in archive.namelist()]
        code = [path for path in paths if path[3:4] == ["plugins"] and path[4] != "modules"]
        metadata = [path for path in paths if path[3:] in (["MANIFEST.json"], ["meta", "runtime.yml"])]
        archive.extractall(pyplay.root / "collections", ["/".join(path) for path in code + metadata])
    plugins = [path for path in code if path[4] in KINDS.split() and path[-1].endswith(".py")]
    names = sorted(".".join(path).removesuffix(".py") for path in plugins if path[-1] != "__init__.py")[part::PARTS]
    play = "- {hosts: localhost, gather_facts: false}"
    pyplay.write({"names.json": json.dumps(names), "callback_plugins/survey.py": SURVEY, "site.yml": play})

    run_command([f"{NEW}/ansible-playbook", "site.yml"], cwd=pyplay.root, env=pyplay.environ)
    theirs = json.loads((pyplay.root / "errors.json").read_text())
    (pyplay.root / "errors.json").unlink()
    pyplay("site.yml")
    ours = json.loads((pyplay.root / "errors.json").read_text())
    assert len(theirs) < len(names) / 2, theirs
    assert not {name: error for name, error in ours.items() if name not in theirs}
