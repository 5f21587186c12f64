"""The `by_id` table of a declaration."""

from __future__ import annotations

import pytest

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.ledger.resources.cloud import ById, texts_at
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


TABLE = ById(
    scope="cloud", read="info", read_args={"filters": {"id": "{ids}"}, "all": True}, found="found", id="id",
    connection=["region"], inert=["wait"], select={"id": "{id}"}, fields={"size|flavor": "size", "public": "access=open"},
)  # fmt: skip


def test_a_call_is_aimed_at_its_ids():
    args = {"name": "web", "region": "r"}
    assert TABLE.read_arguments(args, ["1", "2"]) == {"region": "r", "filters": {"id": ["1", "2"]}, "all": True}
    assert [TABLE.selecting(args, ids) for ids in ([], ["1"])] == [args, args | {"id": "1"}]


@pytest.mark.parametrize(("args", "wanted", "actual", "is_predictable"), [
    ({"flavor": 2, "wait": True, "other": None}, {"size": "2"}, {"size": None}, True),
    ({"public": "no"}, {"public": False}, {"public": True}, True),
    ({"other": 1}, {}, {}, False),
])  # fmt: skip
def test_options_and_descriptions_become_the_same_attributes(args, wanted, actual, is_predictable):
    assert (TABLE.wanted(args), TABLE.actual({"access": "open"}, args)) == (wanted, actual)
    assert TABLE.is_predictable(args) == is_predictable


@pytest.mark.parametrize(("path", "texts"), [("a.b", ["1", "2", "3"]), ("none|c", ["4"]), ("c.d", []), ("a.none", [])])
def test_a_path_leads_through_lists(path, texts):
    assert texts_at({"a": [{"b": 1}, {"b": [2, 3]}, "text"], "c": 4}, path) == texts
