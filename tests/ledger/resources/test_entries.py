"""What a host may report about its resources."""

import pytest

from pyplay.ledger.resources.entries import BadResourceError, mapping_of, resources_of

ENTRY = {"kind": "path", "id": "/a", "change": "update", "before": {"mode": "1"}, "after": {"mode": "2"}}


def with_value(value):
    return {"after": {"a": value}}


@pytest.mark.parametrize(("longest", "make"), [
    (8192, lambda n: with_value("a" * n)),
    (8192, lambda n: with_value(["a" * n])),
    (8192, lambda n: {"id": "/" * n}),
    (2**64 - 1, with_value),
    (1000, lambda n: with_value([1] * n)),
    (256, lambda n: {"after": {f"a{each}": 1 for each in range(n)}}),
    (64, lambda n: {"kind": "a" * n}),
    (500_000, lambda n: {"members": "a" * n}),
])  # fmt: skip
def test_each_limit_is_reached_but_not_passed(longest, make):
    assert len(resources_of([ENTRY | make(longest)])) == 1
    with pytest.raises(BadResourceError):
        resources_of([ENTRY | make(longest + 1)])


@pytest.mark.parametrize("fields", [
    {"change": "other"}, {"change": []}, {"change": "create"}, {"change": "remove"}, {"after": None},
    {"before": []}, {"after": {"a-b": 1}}, {"after": {1: 1}}, with_value({}), with_value([[]]),
    {"id": "relative"}, {"id": 1}, {"id": "/\0"}, {"kind": "queue", "id": ""}, {"kind": "ä"}, {"kind": None},
    {"endpoint": 1}, {"members": []}, {"unknown": "a"}, {"reads": ["relative"]},
    {"needs": ["ab"]}, {"needs": [["path"]]}, {"needs": [["path", "relative"]]},
], ids=str)  # fmt: skip
def test_a_malformed_entry_is_refused(fields):
    with pytest.raises(BadResourceError):
        resources_of([ENTRY | fields])


@pytest.mark.parametrize("entries", [None, {}, ["text"], [ENTRY] * 25_001])
def test_a_report_is_a_list_of_mappings(entries):
    with pytest.raises(BadResourceError):
        resources_of(entries)


@pytest.mark.parametrize("fields", [
    {},
    {"change": "create", "before": None},
    {"change": "remove", "after": None},
    {"change": "none", "before": None, "after": None},
    {"kind": "queue", "id": "relative", **with_value([None, 1.5, "a"])},
], ids=str)  # fmt: skip
def test_an_entry_goes_back_to_the_host_as_it_came(fields):
    (resource,) = resources_of([ENTRY | fields | {"moving": ["mode"]}])
    assert mapping_of(resource) == ENTRY | fields | {"moving": ("mode",)}


def test_the_optional_fields_arrive():
    fields = {"endpoint": "db", "members": "abc", "implied": 1, "needs": [["user", "app"]], "kept": {"live": "1"}}
    (resource,) = resources_of([ENTRY | fields])
    assert (resource.endpoint, resource.members, resource.implied) == ("db", "abc", True)
    assert (resource.needs, resource.undo_data) == ((("user", "app"),), {"live": "1", "altered": {"mode": "2"}})
