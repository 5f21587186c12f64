"""A host chooses the size of what filters parse and write. Large work leaves the event loop; huge work is refused."""

from __future__ import annotations

from functools import partial
from typing import Any

import pytest

from pyplay.base.blocking import BlockingLookup, without_blocking
from pyplay.language.templating.filters.bounds import MAX_JSON_VALUES, MAX_YAML_VALUES
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.serialization import from_json, from_yaml, from_yaml_all, to_yaml

FROM_YAML = partial(from_yaml, None)


@pytest.mark.parametrize(
    ("parse", "piece", "limit"),
    [
        (from_json, "1,", MAX_JSON_VALUES),
        (from_json, b"1,", MAX_JSON_VALUES),
        (FROM_YAML, "- a\n", MAX_YAML_VALUES),
        (FROM_YAML, "a: 1\r", MAX_YAML_VALUES),
        (from_yaml_all, "---\n", MAX_YAML_VALUES),
    ],
)
def test_a_text_with_many_values(parse: Any, piece: str | bytes, limit: int) -> None:
    with pytest.raises(BlockingLookup):
        without_blocking(parse, piece * 20_000)
    with pytest.raises(FilterError, match=f"more than {limit} values"):
        parse(piece * (limit + 1))


def test_only_large_data_is_written_as_yaml_in_a_thread() -> None:
    assert without_blocking(to_yaml, {"a": [1]}) == "a: [1]\n"
    with pytest.raises(BlockingLookup):
        without_blocking(to_yaml, {"a": [[1] * 200] * 200})
