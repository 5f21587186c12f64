from __future__ import annotations

import sys

import pytest
from clusters import cluster_with, ssh_hosts

# A filter runs in the worker, so it can tell which one that is. `os.environ` would show the controller's environment.
WORKER_FILTER = """
    import posix

    class FilterModule:
        def filters(self):
            return {"worker": lambda _: posix.environ[b"SIDE"].decode()}
"""


@pytest.fixture(scope="session")
def cluster(tmp_path_factory):
    with cluster_with(tmp_path_factory.getbasetemp(), w1="default,east", w2="default,west") as started:
        yield started


@pytest.fixture(scope="session")
def rabbitmq(tmp_path_factory):
    zones = {"w1": "default,east", "w2": "default,west"}
    with cluster_with(tmp_path_factory.getbasetemp(), broker="rabbitmq", **zones) as started:
        yield started


@pytest.fixture(scope="session")
def inventory(tmp_path_factory):
    with ssh_hosts(tmp_path_factory.mktemp("hosts"), 2) as path:
        yield str(path)


@pytest.fixture
def run(pyplay, cluster, inventory):
    """The command line, with the cluster, the SSH hosts and the filter `worker`."""
    pyplay.environ |= {"PYPLAY_EXECUTOR": cluster.url, "ANSIBLE_INVENTORY": inventory}
    pyplay.environ["ANSIBLE_PYTHON_INTERPRETER"] = sys.executable
    pyplay.write({"filter_plugins/own.py": WORKER_FILTER})
    return pyplay
