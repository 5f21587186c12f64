"""The `pyplay` that the tests' shell scripts get behaves like the installed one."""

import subprocess

import pytest
from starts import path_with_pyplay
from waiting import shell_wait

pytestmark = pytest.mark.long


def bash(pyplay, script):
    environ = pyplay.environ | {"PATH": path_with_pyplay()}
    return subprocess.run(
        ["bash", "-c", script], cwd=pyplay.root, env=environ, capture_output=True, text=True, check=False
    )


def test_it_has_the_streams_descriptors_and_exit_code(pyplay):
    pyplay.write({"password": "only-for-tests"})
    done = bash(pyplay, """
        echo walnut | pyplay vault encrypt --vault-password-file password | pyplay vault decrypt --vault-password-file <(cat password)
        pyplay adhoc localhost -m fail
    """)  # fmt: skip
    assert done.returncode == 2
    assert done.stdout.startswith("walnut\n")


@pytest.mark.parametrize("signal", ["TERM", "KILL"])
def test_a_signal_ends_the_run(pyplay, signal):
    tasks = [{"shell": f"touch began; {shell_wait('killed')}"}, {"shell": "touch later"}]
    pyplay.write({"site.yml": str([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})
    # The output is captured, so this waits for every process of the run.
    bash(pyplay, f"pyplay site.yml & {shell_wait('began')}; kill -{signal} $!; wait $!; sleep 1; touch killed")
    assert (pyplay.root / "began").exists()
    assert not (pyplay.root / "later").exists()
