"""Large and many secrets add little to a run."""

from __future__ import annotations

import json
import os
import random
import subprocess
import sys
from pathlib import Path

import pytest
from timing import is_linear

from pyplay.language.templating.secrets import SecretTexts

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


def dump():
    row = "INSERT INTO account VALUES ({0}, '{1}', \"user{0}@example.org\");\n"
    return "".join(row.format(number, DICE.randbytes(13).hex()) for number in range(58_000))


def users():
    row = "  - {{name: user{0}, uid: {0}, password: pw{1}, key: ssh-ed25519 {2}}}\n"
    rows = (row.format(5000 + number, PASSWORDS[number], DICE.randbytes(34).hex()) for number in range(3000))
    return "users:\n" + "".join(rows)


USERS_TEMPLATE = """{% for user in users %}
{{ user.name | upper }}:{{ user.uid }}:{{ user.password | hash('sha256') }}:{{ user.key | quote }}
{% endfor %}"""
BESIDE_CORE = {
    "5 MB copied": (dump, [{"copy": {"src": "secret.yml", "dest": "./out"}}]),
    "5 MB encoded": (dump, [{"copy": {"content": "{{ lookup('file', 'secret.yml') | b64encode }}", "dest": "./out"}}]),
    "3,000 users": (users, [{"include_vars": "secret.yml"}, {"template": {"src": "users.j2", "dest": "./out"}}]),
}
# A child starts with its parent's peak of memory, so a small process must stand between pytest and the command.
MEASURE = """
import resource, subprocess, sys
subprocess.run(sys.argv[1:], check=True, stdin=subprocess.DEVNULL, stdout=sys.stderr)
usage = resource.getrusage(resource.RUSAGE_CHILDREN)
print(usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024)
"""


@pytest.mark.skipif(not os.environ.get("PYPLAY_ORACLE"), reason="PYPLAY_ORACLE is not set")
@pytest.mark.parametrize("name", BESIDE_CORE)
def test_large_secrets_cost_no_more_than_under_ansible_core(name, tmp_path):
    def cost(*words):
        """Return the CPU seconds of all processes, and the megabytes of the largest."""
        command = [sys.executable, "-c", MEASURE, *words, "--vault-password-file", "password"]
        environ = {"HOME": str(tmp_path), "LANG": "C.UTF-8", "PATH": os.defpath, "ANSIBLE_PIPELINING": "1"}
        done = subprocess.run(command, cwd=tmp_path, env=environ, check=True, capture_output=True)
        return map(float, done.stdout.split())

    content, tasks = BESIDE_CORE[name]
    (tmp_path / "secret.yml").write_text(content())
    (tmp_path / "users.j2").write_text(USERS_TEMPLATE)
    (tmp_path / "password").write_text("open-sesame")
    (tmp_path / "site.yml").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    cost(*PYPLAY, "vault", "encrypt", "secret.yml")
    core_seconds, core_megabytes = cost(Path(os.environ["PYPLAY_ORACLE"], "ansible-playbook"), "site.yml")
    expected = (tmp_path / "out").rename(tmp_path / "expected")
    seconds, megabytes = cost(*PYPLAY, "site.yml")
    print(f"{name}: {seconds:.2f} s, {megabytes:.0f} MB; ansible-core {core_seconds:.2f} s, {core_megabytes:.0f} MB")
    assert (tmp_path / "out").read_bytes() == expected.read_bytes()
    assert seconds <= core_seconds
    assert megabytes <= 1.5 * core_megabytes


@pytest.mark.parametrize("spelling", ["{}", 'it\'s "{}" é', "{} and more"])
def test_secrets_that_arrive_between_outputs_take_linear_time(spelling):
    def work(count):
        secrets = SecretTexts()
        for password in map(spelling.format, PASSWORDS[:count]):
            secrets.add(password)
            assert secrets.mask(f"<{password}>") == "<********>"

    assert is_linear(work, 120)
