"""A user id without a passwd entry, as in a container that was started with `--user`."""

import os
import shutil
import subprocess
import sys

import pytest

NAMELESS = ["unshare", "--user", "--map-user=54321", "--map-group=54321"]
LOG_IN = """
import pathlib, sys
from hosts import drive, embedded, local_options, ssh_options
from pyplay.tasks.hosts.connection_options import login_user

async def log_in():
    async with embedded(pathlib.Path(sys.argv[1])) as (fleet, connector):
        connection = await connector.open(ssh_options(fleet, fleet.hosts[0]))
        print(await (await connection.start(["true"])).wait(), login_user(local_options()))

drive(log_in())
"""


@pytest.mark.long
def test_a_user_without_a_name_logs_in(tmp_path):
    if not shutil.which("unshare") or subprocess.run([*NAMELESS, "true"], check=False).returncode:
        pytest.skip("needs unshare and user namespaces")
    environment = {"HOME": str(tmp_path), "PATH": os.environ["PATH"], "PYTHONPATH": os.pathsep.join(sys.path)}
    done = subprocess.run(
        [*NAMELESS, sys.executable, "-c", LOG_IN, tmp_path],
        env=environment,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.stdout == "0 54321\n", done.stderr
