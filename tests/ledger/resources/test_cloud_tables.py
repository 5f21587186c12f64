"""The `by_id` table of a declaration."""

from __future__ import annotations

import pytest

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.ledger.resources.cloud import ById
from pyplay.ledger.resources.declarations import Declarations, declaration_of

INSTANCE = Declarations.load([]).by_module["amazon.aws.ec2_instance"].by_id
FOUND = {"image_id": "ami-1", "subnet_id": "s-1", "tags": {"Name": "web", "env": "a", "more": "b", "aws:own": "c"}}


@pytest.mark.parametrize(
    ("args", "attributes"),
    [
        ({}, {}),
        ({"tags": {"env": "x"}}, {"tags": ["env=a", "more=b"]}),
        ({"resource_tags": {"env": "x"}, "purge_tags": "no"}, {"tags": ["env=a"]}),
        ({"tags": {"Name": "x"}, "purge_tags": False}, {"name": "web", "tags": []}),
    ],
)
def test_only_what_a_task_manages_is_an_attribute(args, attributes):
    assert ById(**INSTANCE).actual(FOUND, args) == attributes


@pytest.mark.parametrize(
    ("args", "expected"),
    [({"name": "x", "image_id": "ami-1"}, True), ({"image": {"id": "ami-2"}}, False), ({"subnet_id": "s-2"}, False)],
)
def test_a_fixed_value_cannot_be_updated(args, expected):
    assert ById(**INSTANCE).can_become(FOUND, args) is expected


@pytest.mark.parametrize(
    "table", [[], {"scope": "a"}, *({**INSTANCE, **bad} for bad in ({"ignore": "("}, {"fields": ["a"]}, {"what": 1}))]
)
def test_an_invalid_table_is_refused(table):
    with pytest.raises(PlaybookError, match="invalid 'by_id'"):
        declaration_of("acme.cloud.server", {"kind": "server", "by_id": table})
