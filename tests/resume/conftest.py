"""The site on which runs are stopped and resumed."""

import pytest
from stopping_site import Site


@pytest.fixture
def site(pyplay):
    return Site(pyplay)
