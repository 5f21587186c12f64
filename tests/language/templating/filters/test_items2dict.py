"""items2dict of pairs. Observed with ansible-core 2.22."""

import pytest

from pyplay.language.templating.filters.collections import items2dict
from pyplay.language.templating.filters.errors import FilterError


def test_items_may_be_lists_or_tuples_with_numbers_as_names():
    assert items2dict([("a", 1), ["b", 2]], key_name=0, value_name=1) == {"a": 1, "b": 2}
    with pytest.raises(FilterError, match="an item is missing 0 or 1"):
        items2dict([["a"]], key_name=0, value_name=1)
