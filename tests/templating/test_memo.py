"""Work that is done only once, or only on demand, gives the same results. The playbook in `reuse/` asserts that."""

from __future__ import annotations

import os
import shutil
from pathlib import Path

import pytest

from pyplay.config.settings import Settings
from pyplay.plugins.api.standard import standard_environment
from pyplay.source.text import Trusted
from pyplay.templating.scope import MapScope
from pyplay.templating.templar import Templar

PROJECT = Path(__file__).with_name("reuse")
WORDS = ("site.yml", "-i", "hosts", "-c", "local")


def test_the_playbook_passes(pyplay) -> None:
    shutil.copytree(PROJECT, pyplay.root, dirs_exist_ok=True)
    done = pyplay(*WORDS)
    assert done.code == 0, done.out + done.err


@pytest.mark.parity
@pytest.mark.skipif("PYPLAY_ORACLE" not in os.environ, reason="needs ansible-core")
def test_the_playbook_passes_under_ansible_core(pyplay) -> None:
    shutil.copytree(PROJECT, pyplay.root, dirs_exist_ok=True)
    done = pyplay._run([f"{os.environ['PYPLAY_ORACLE']}/ansible-playbook", *WORDS], "", {"LC_ALL": "C.UTF-8"})
    assert done.code == 0, done.out + done.err


def test_layers_that_share_their_inputs_are_not_rendered_for_each_path() -> None:
    class Counting(dict):
        reads = 0

        def get(self, *args):
            self.reads += 1
            return super().get(*args)

    variables = Counting(a0=1, b0=1)
    variables.update({f"{name}{n + 1}": Trusted(f"{{{{ a{n} + b{n} }}}}") for name in "ab" for n in range(14)})
    assert Templar(standard_environment(Settings()), MapScope(variables)).evaluate("a14") == 2**14
    assert variables.reads < 500
