"""A prune says if the value of a removed `sysctl` line is still in force."""

from pathlib import Path

import pytest
from prunes import apply, write

LIVE = Path("/proc/sys/kernel/ostype")  # it cannot be set


@pytest.mark.full
@pytest.mark.long
@pytest.mark.skipif(not LIVE.exists(), reason="needs Linux")
def test_a_value_that_the_kernel_had_before_is_named_by_a_prune_and_does_not_fail_an_undo(pyplay):
    def setting(name, value):
        return {"sysctl": {"name": name, "value": value, "sysctl_file": f"{pyplay.root}/t/conf", "reload": False}}

    tasks = [setting("kernel.ostype", LIVE.read_text().strip()), setting("kernel.osrelease", "never loaded")]
    write(pyplay, {"hosts": "localhost", "tasks": tasks})
    apply(pyplay)
    undone = pyplay("undo", "last", "--auto-approve")
    assert (undone.code, "in force" in undone.out) == (0, False), undone
    apply(pyplay)
    write(pyplay, {"hosts": "localhost", "tasks": []})
    assert apply(pyplay, "--prune").count("its value is still in force") == 1
