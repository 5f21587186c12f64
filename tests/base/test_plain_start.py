"""The standard dataclass decorator refuses some defaults that ours lets pass, so every module must be tried with it."""

import os
import subprocess
import sys

import pytest

IMPORT_EVERYTHING = """
import importlib, pkgutil, pyplay
from pyplay.base.config.settings import Settings
from pyplay.base.dataclass import dataclass
from pyplay.plugins.adapters.user_plugins import UserPlugins
from pyplay.plugins.loading.importer import shim_names

PROGRAMS = ("pyplay.__main__", "pyplay.executor.cluster.app")
HOST_SIDE, SHIMS = "pyplay.remote.", "pyplay.plugins.api.ansible."

assert dataclass.__module__ == "dataclasses"
for module in pkgutil.walk_packages(pyplay.__path__, "pyplay."):
    if not module.name.startswith((*PROGRAMS, HOST_SIDE, SHIMS)):
        print(importlib.import_module(module.name).__name__)
importer = UserPlugins(Settings()).plugin_env().importer
for name in shim_names():
    print(importer.module(name).__name__)
"""


@pytest.mark.long
@pytest.mark.full
def test_every_module_can_be_imported():
    done = subprocess.run(
        [sys.executable, "-c", IMPORT_EVERYTHING],
        env={**os.environ, "PYPLAY_PLAIN_START": "all"},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    assert "pyplay.galaxy.context" in done.stdout.split()
