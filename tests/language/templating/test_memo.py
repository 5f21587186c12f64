"""Work that is done only once, or only on demand, gives the same results. The playbook in `reuse/` asserts that."""

from __future__ import annotations

import json
import os
import shutil
from pathlib import Path

import pytest

from pyplay.base.config.settings import Settings
from pyplay.base.source.text import Trusted
from pyplay.language.templating.scope import MapScope
from pyplay.language.templating.templar import Templar
from pyplay.plugins.api.standard import standard_environment

PROJECT = Path(__file__).with_name("reuse")
WORDS = ("site.yml", "-i", "hosts", "-c", "local")


@pytest.mark.long
def test_the_playbook_passes(pyplay) -> None:
    shutil.copytree(PROJECT, pyplay.root, dirs_exist_ok=True)
    done = pyplay(*WORDS)
    assert done.code == 0, done.out + done.err


@pytest.mark.parity
@pytest.mark.full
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


def test_layers_above_hostvars_are_rendered_once_in_a_template(pyplay) -> None:
    """Rendering them for each path would take 2**30 steps."""
    variables = dict.fromkeys(("a0", "b0"), "{{ hostvars.localhost.inventory_hostname | length }}")
    variables |= {f"{name}{n + 1}": f"{{{{ a{n} + b{n} }}}}" for name in "ab" for n in range(30)}
    tasks = [{"assert": {"that": "a30 == 9 * 2 ** 30"}}]
    pyplay.write(
        {"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, "vars": variables, "tasks": tasks}])}
    )
    done = pyplay("site.yml")
    assert done.code == 0, done.out + done.err


def test_one_template_gets_each_hosts_own_value_of_a_variable_that_reads_hostvars(pyplay) -> None:
    """ansible-core has no `hostvars` within `hostvars`, so this is not in the playbook."""
    hosts = 'a side=left\nb side=right\n[all:vars]\nsides="{{ side }}-{{ hostvars.a.side }}"\n'
    that = "[hostvars.b.sides, hostvars.a.sides, hostvars.b.sides] == ['right-left', 'left-left', 'right-left']"
    play = {"hosts": "all", "gather_facts": False, "tasks": [{"assert": {"that": that}}]}
    pyplay.write({"hosts": hosts, "site.yml": json.dumps([play])})
    done = pyplay(*WORDS)
    assert done.code == 0, done.out + done.err
