"""`--live`: the lines of commands appear while they run."""

from __future__ import annotations

import json
import subprocess

import pytest
from emulated_terminal import PYPLAY
from playset_site import read_until
from waiting import shell_wait

SECRET = "s3cr3t-value"


def halves(gate):
    """Return a command whose first chunk of output ends inside the secret. The rest follows once `gate` exists."""
    return f"printf 'ready\\nx s3cr3t'; {shell_wait(gate)}; test -e {gate} && echo -value y; printf oops >&2"


@pytest.mark.long
def test_lines_reach_a_pipe_while_the_command_runs_and_secrets_stay_masked(pyplay):
    pyplay.write({
        "password": SECRET,
        "one.sh": halves("command"),
        "two.sh": halves("raw"),
        "three.sh": "#!/bin/sh\n" + halves("script"),
        "site.yml": """
            - hosts: localhost
              gather_facts: false
              tasks:
                - {command: sh one.sh, register: a}
                - {raw: sh two.sh, register: b}
                - {script: three.sh, register: c}
                - {shell: echo private, no_log: true}
                - {raw: echo private, no_log: true}
                - copy: {dest: results, content: "{{ [a, b, c] | map(attribute='stdout') | join('|') }}"}
            """,
    })  # fmt: skip
    argv = [*PYPLAY, "site.yml", "--live", "--become-password-file", "password"]
    environ = pyplay.environ | {"ANSIBLE_DISPLAY_OK_HOSTS": "false"}
    with subprocess.Popen(argv, cwd=pyplay.root, env=environ, stdout=subprocess.PIPE, text=True) as process:
        output = ""
        for name in ("command", "raw", "script"):
            output += read_until(process, "[localhost] ready")
            assert f"TASK [{name}]" in output.splitlines()[-2]
            (pyplay.root / name).touch()
        output += process.stdout.read()
    assert process.returncode == 0
    assert output.count("[localhost] x ******** y\n[localhost stderr] oops\nchanged: [localhost]\n") == 3, output
    assert "s3cr3t" not in output
    assert "private" not in output
    whole = f"ready\nx {SECRET} y"
    assert (pyplay.root / "results").read_text() == f"{whole}|{whole}\n|{whole}\n"


def test_lines_go_to_standard_error_beside_json(pyplay):
    done = pyplay.play("- command: printf 'a\\033]0;title'", "--live", ANSIBLE_STDOUT_CALLBACK="json")
    assert json.loads(done.out)["stats"]["localhost"]["changed"] == 1
    assert "[localhost] a\\x1b]0;title\n" in done.err
