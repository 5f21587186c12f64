import subprocess

import pytest
from inventories.world import CLOUDS, CORES, World


@pytest.fixture(scope="session")
def world(tmp_path_factory):
    """The mocks of cloud services, and both programs, in a network namespace."""
    if not (CLOUDS and all(CORES.values())):
        pytest.skip("PYPLAY_CLOUDS, PYPLAY_ORACLE or PYPLAY_OLD_ORACLE is not set")
    if subprocess.run(["unshare", "--map-root-user", "--net", "--mount", "true"], check=False).returncode:
        pytest.skip("needs namespaces")
    world = World(tmp_path_factory.mktemp("home"))
    yield world
    world.close()
