import contextlib

import pytest
from playset_site import Site


@pytest.fixture
def site(tmp_path):
    with contextlib.chdir(tmp_path):
        yield Site(tmp_path)
