"""Which attributes can drift, and what the ledger says is the cause of a change."""

import pytest
from plan_steps import resource

from pyplay.ledger.drift import (
    EXISTS,
    cause_of,
    contents_by_stack,
    drifted_attributes,
    is_pinned,
    is_put_back,
    watched_attributes,
)
from pyplay.ledger.model import Claim, Key, LedgerEntry, Unreadable
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import text_digest


def claim(*watched, **more):
    return Claim(**{"stack": "s", "host": "h", "address": "a", "watched": watched} | more)


def entry(attributes, *claims, name="path /a", **more):
    return LedgerEntry(key=Key("h", *name.split()), attributes=attributes, claims=claims, **more)


MOUNT = "src fstype in_fstab content mounted"


@pytest.mark.parametrize(
    ("name", "reported", "module", "args", "watched"),
    [
        ("path /a", "type content mode owner", "copy", {"mode": "1", "owner": None}, "content mode type"),
        ("path /a", "type content", "copy", {"force": False}, "type"),
        ("path /a", "type content", "get_url", {"force": False}, "content type"),
        ("path /a", "type content", "file", {}, "type"),
        ("path /a", "type content", "lineinfile", {}, "type"),
        ("part /a#line:1", "content file_content", "lineinfile", {}, "content"),
        ("part /a#edit:1", "content", "replace", {}, ""),
        ("package a", "version", "apt", {"name": "a"}, ""),
        ("package a", "version", "apt", {"name": "a=1"}, "version"),
        ("package a", "version", "apt", {"state": "latest"}, "version"),
        ("package a", "version", "pip", {"version": "1"}, "version"),
        ("service a", "state enabled", "service", {"enabled": False}, "enabled"),
        ("mount /a", MOUNT, "mount", {"state": "mounted"}, "content fstype in_fstab mounted src"),
        ("mount /a", MOUNT, "mount", {"state": "present"}, "content fstype in_fstab src"),
        ("mount /a", MOUNT, "mount", {"state": "ephemeral"}, "mounted"),
        ("user a", "password shell", "user", {"password": "x"}, "password"),
        ("user a", "password", "user", {"password": "x", "update_password": "on_create"}, ""),
        ("user a", "groups", "user", {"groups": ["a, b", ""], "append": "yes"}, "groups:a groups:b"),
        ("user a", "groups", "user", {"groups": "a,4", "append": True}, "groups"),
        ("user a", "groups", "user", {"append": True}, ""),
    ],
)
def test_a_task_watches_what_it_manages(name, reported, module, args, watched):
    made = resource(None, dict.fromkeys(reported.split(), 1), name)
    found = watched_attributes(made, module, args, edits=module == "lineinfile", pinned=is_pinned(args))
    assert found == tuple(watched.split())


@pytest.mark.parametrize(
    ("reported", "watched"),
    [
        (resource(None, {"type": 1}, implied=True), ()),
        (resource({"type": 1}, None), ()),
        (resource(None, {"version": 1}, unknown=("content",)), ("content",)),
        (resource(None, {"groups": []}, "user a", secret=("groups",)), ("groups",)),
    ],
)
def test_what_a_report_leaves_to_watch(reported, watched):
    assert watched_attributes(reported, "m", {"groups": "a", "append": True}, edits=False) == watched


@pytest.mark.parametrize(
    ("former", "undo_data", "moves"),
    [({"home": "/a"}, {"moved": 1}, True), ({"home": "/a"}, {}, False), ({}, {"moved": 1}, False)],
)
def test_a_home_moves_back_only_if_it_was_moved(former, undo_data, moves):
    assert kind_of("user").restoring(former, former, undo_data) == former | ({"move_home": True} if moves else {})


@pytest.mark.parametrize(
    ("applied", "actual", "drifted"),
    [
        (None, None, []),
        (None, {}, [EXISTS]),
        ({}, None, [EXISTS]),
        ({"a": 1, "b": 1, "unwatched": 1}, {"a": 1, "b": 2, "unwatched": 2}, ["b"]),
        ({"a": Unreadable("x"), "b": 1}, {"a": 2}, []),
    ],
)
def test_only_watched_values_that_both_sides_know_drift(applied, actual, drifted):
    assert drifted_attributes(entry(applied, claim("a", "b")), actual) == drifted


ONE, TWO = {"a": 1}, {"a": 2}


@pytest.mark.parametrize(
    ("recorded", "change", "with_same_arguments", "with_others"),
    [
        (None, resource(None, ONE), "", ""),
        (None, resource(TWO, ONE), "wanted", "wanted"),
        (entry(ONE | {"b": Unreadable("x")}, claim("a")), resource(TWO, ONE), "", ""),
        (entry(ONE, claim("a")), resource(TWO, ONE), "drift", "both"),
        (entry(ONE, claim("a")), resource(None, ONE), "drift", "both"),
        (entry(ONE, claim("a")), resource(TWO, {}, unknown=("a",)), "drift", "both"),
        (entry(ONE, claim("a")), resource(ONE, TWO), "wanted", "wanted"),
        (entry(ONE, claim("a")), resource(TWO | {"b": 1}, TWO | {"b": 2}), "wanted", "wanted"),
        (entry(ONE, claim("a"), claim(present=False)), resource(ONE, None), "", "wanted"),
        # Nothing can be compared.
        (entry(ONE, claim("a")), resource({}, ONE), "drift", "wanted"),
        (entry(ONE, claim("a"), claim()), resource({}, ONE), "wanted", "wanted"),
        (entry(ONE, claim("a"), accepted=True), resource({}, ONE), "wanted", "wanted"),
        (entry(ONE, claim("a")), resource({}, ONE, moving=("a",)), "wanted", "wanted"),
        (entry(ONE, claim("a")), resource(ONE, ONE, change="update"), "drift", "wanted"),
        (entry(ONE, claim("a")), resource(ONE, ONE, change="update", unknown=("b",)), "wanted", "wanted"),
    ],
)
def test_the_cause_of_a_change(recorded, change, with_same_arguments, with_others):
    assert [cause_of(recorded, change, same_arguments=each) for each in (True, False)] == [
        with_same_arguments,
        with_others,
    ]


ARGUMENTS = {
    "sum": {"checksum": "1"},
    "one": {"line": "a 1"},
    "two": {"block": "a 2\nb"},
    "pattern": {"regexp": "^a"},
    "alias": {"regex": "^b"},
    "text": {"search_string": "a 2"},
}


@pytest.mark.parametrize(
    ("name", "claims", "different"),
    [
        ("path /a", [claim("content", module="copy", arguments="sum")], 1),
        ("path /a", [claim("content", module="copy", arguments="lost")], 0),
        ("path /a", [claim("content", module="get_url", arguments="sum")], 0),
        ("path /a", [claim("mode", module="copy", arguments="sum")], 0),
        ("part /a#x", [claim(arguments="lost")], 0),
        ("part /a#x", [claim(arguments="one"), claim(arguments="one", stack="t")], 1),
        ("part /a#x", [claim(arguments="one"), claim(arguments="two", stack="t")], 2),
        ("part /a#x", [claim(arguments="one"), claim(arguments="one", stack="t", present=False)], 2),
    ],
)
def test_what_the_stacks_ask_a_file_to_hold(name, claims, different):
    assert len(set(contents_by_stack(entry({}, *claims, name=name), ARGUMENTS.get).values())) == different


PARTS = [
    entry({}, claim(arguments="two", order=2), name="part /a#2"),
    entry({}, claim(arguments="two"), claim(arguments="one", order=1), name="part /a#1"),
    entry({}, claim(arguments="lost"), name="part /a#3"),
    entry({}, claim(arguments="one", stack="another"), name="part /a#4"),
    entry(None, claim(arguments="one", present=False), name="part /a#5"),
    entry({}, claim(arguments="one"), name="part /another#1"),
]


def removing(arguments, attributes=None, name="part /a#x"):
    return entry(attributes, claim(arguments=arguments, present=False), name=name)


@pytest.mark.parametrize(
    ("removal", "found", "expected"),
    [
        (removing("pattern"), "a 1\na 2", True),
        (removing("pattern"), "a 1\na 2\na 3", False),
        (removing("alias"), "b", True),
        (removing("text"), "a 2", True),
        (removing("one"), "a 1", True),
        (removing("lost"), "", False),
        (removing("one"), None, False),
        (removing("one", {}), "a 1", False),
        (removing("one", name="cron /a#x"), "a 1", False),
        (entry(None, name="part /a#x"), "a 1", False),
    ],
)
def test_removed_lines_that_other_tasks_put_back_are_no_drift(removal, found, expected):
    actual = None if found is None else {"content": text_digest(found)}
    assert is_put_back(removal, actual, {each.key: each for each in PARTS}, ARGUMENTS.get) is expected
