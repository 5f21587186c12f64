"""Large and many secrets add little to a run."""

from __future__ import annotations

import json
import os
import random
import subprocess
import sys

import pytest
from timing import is_linear

from pyplay.templating.secrets import SecretTexts

PYPLAY = (sys.executable, "-m", "pyplay")
DICE = random.Random(1)
PASSWORDS = [DICE.randbytes(10).hex() for _ in range(5000)]
RUNS = {
    "1 MB of binary": (DICE.randbytes(1_000_000), [{"copy": {"src": "secret.yml", "dest": "out"}}]),
    "30 KB of binary": (DICE.randbytes(30_000), [{"copy": {"src": "secret.yml", "dest": "out"}}]),
    "5,000 passwords": (
        json.dumps({"passwords": PASSWORDS}).encode(),
        [{"include_vars": "secret.yml"}, {"copy": {"content": "{{ passwords | join(' ') }}", "dest": "out"}}],
    ),
}


@pytest.mark.parametrize("name", RUNS)
def test_encrypting_a_file_adds_under_a_second_to_a_run(name, tmp_path):
    def seconds(*words):
        before = sum(os.times()[2:4])
        command = [*PYPLAY, *words, "--vault-password-file", "password"]
        subprocess.run(command, cwd=tmp_path, env={"HOME": str(tmp_path)}, check=True, capture_output=True)
        return sum(os.times()[2:4]) - before

    content, tasks = RUNS[name]
    (tmp_path / "secret.yml").write_bytes(content)
    (tmp_path / "password").write_text("open-sesame")
    (tmp_path / "site.yml").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    plain = min(seconds("site.yml") for _ in range(3))
    seconds("vault", "encrypt", "secret.yml")
    added = min(seconds("site.yml") for _ in range(3)) - plain
    print(f"{name}: {added:.2f} s more than {plain:.2f} s")
    assert added < 1


@pytest.mark.parametrize("spelling", ["{}", 'it\'s "{}" é', "{} and more"])
def test_secrets_that_arrive_between_outputs_take_linear_time(spelling):
    def work(count):
        secrets = SecretTexts()
        for password in map(spelling.format, PASSWORDS[:count]):
            secrets.add(password)
            assert secrets.mask(f"<{password}>") == "<********>"

    assert is_linear(work, 120)
