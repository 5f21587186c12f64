"""What a declaration makes of the arguments of a third-party module."""

import json

import pytest

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.ledger.resources.declarations import Declaration, Declarations, declaration_of
from pyplay.ledger.resources.model import Change, Resource, ResourceId

SERVER = {"identity": ["name"], "endpoint": ["host", "port=5432"]}


@pytest.mark.parametrize(
    ("table", "args", "expected"),
    [
        ({}, {}, {"names": ["system"], "present": True, "link": False}),
        ({"identity": ["db", "name|user"]}, {"db": "d", "name": None, "user": "u"}, {"names": ["d:u"]}),
        ({"identity": ["name"]}, {}, None),
        ({"identity": ["db"], "each": "name"}, {"name": ["a", " b", "a", ""]}, {"names": ["a", "b"]}),
        ({"each": "name"}, {}, None),
        ({"file": "path"}, {}, None),
        ({"file": "path"}, {"path": "/a", "src": "b", "dest": "/c", "keyfile": 1}, {"file": "/a", "paths": ["/a"]}),
        ({"link": ["top=/etc", "name"]}, {"name": "a"}, {"file": "/etc/a", "link": True}),
        ({}, {"state": "absent"}, {"present": False}),
        ({"absent": {"on": [False]}}, {"on": "no"}, {"present": False}),
        ({"actions": {"state": ["dump"]}}, {"state": "dump"}, None),
        ({"by_id": {"scope": "s"}}, {}, None),
        ({"attributes": ["a|b", "c", "d=4"]}, {"b": True}, {"attributes": {"a": "true", "d": "4"}}),
        (SERVER, {"name": "a", "host": "db"}, {"names": ["a"], "endpoint": "db:5432"}),
        (SERVER, {"name": "a", "host": "localhost", "port": 5432}, {"names": ["a"], "endpoint": ""}),
        (SERVER | {"needs": {"role": "owner", "db": "db"}}, {"name": "a", "port": 1, "owner": "b, c"}, {"names": ["a@1"], "needs": [("role", "b@1"), ("role", "c@1")]}),
    ],
)  # fmt: skip
def test_the_resources_of_a_call(table, args, expected):
    found = Declaration(kind="k", **table).desired_resources(args)
    assert (found and {name: getattr(found, name) for name in expected}) == expected


@pytest.mark.parametrize(
    ("table", "changes", "expected"),
    [
        ({}, [], False),
        ({"file": "path"}, ["update"], True),
        ({"link": ["path"]}, ["update"], True),
        ({"file": "path", "actions": {"state": ["dump"]}}, [], False),
        ({"undo": {"remove": {"a": 1}}}, [], True),
        ({"undo": {"remove": {"a": 1}}}, ["create"], True),
        ({"undo": {"remove": {"a": 1}}}, ["create", "update"], False),
        ({"undo": {"restore": ["a"]}}, ["update"], True),
        ({"undo": {"restore": ["b"]}}, ["update"], False),
        ({"undo": {"remove": {"a": 1}, "unless": {"state": ["dump"]}}}, ["create"], False),
    ],
)
def test_whether_a_call_can_be_undone(table, changes, expected):
    made = [Resource(id=ResourceId("k", "n"), change=Change(each), before={"a": 1}, after={"a": 2}) for each in changes]
    assert Declaration(kind="k", **table).can_undo({"state": "dump"}, made) is expected


@pytest.mark.parametrize(("args", "expected"), [({}, True), ({"state": "dump"}, False), ({"count": 2}, False)])
def test_whether_the_ids_of_a_call_are_tracked(args, expected):
    assert (
        Declaration(kind="k", by_id={"untracked": ["count"]}, actions={"state": ["dump"]}).tracks_ids(args) is expected
    )
    assert not Declaration(kind="k").tracks_ids(args)


@pytest.mark.parametrize(
    ("key", "good", "bad"),
    [
        ("identity", ["a|b=c"], ["a", [1], ["a b"]]),
        ("absent", {"state": []}, [["state"], {"state": "absent"}, {"a b": []}]),
        ("needs", {"role": "owner"}, [["role"], {"a b": "owner"}, {"role": 1}]),
        ("created", {"msg": "a+"}, [["msg"], {"msg": 1}, {"msg": "("}]),
    ],
)
def test_the_shape_of_each_key(key, good, bad):
    assert getattr(declaration_of("m", {"kind": "k", key: good}), key) == good
    for value in bad:
        with pytest.raises(PlaybookError, match=f"invalid '{key}'"):
            declaration_of("m", {"kind": "k", key: value})


def test_a_path_needs_a_file_or_a_link():
    assert declaration_of("m", {"kind": "path", "file": "a"}).file
    assert declaration_of("m", {"kind": "path", "link": ["a"]}).link
    with pytest.raises(PlaybookError, match="is not specified"):
        declaration_of("m", {"kind": "path"})


FLOW = "pyplay_resources: {acme.bucket: {kind: bucket, identity: [name]}}"
JSON = json.dumps({"pyplay_resources": {"acme.bucket": {"kind": "bucket", "identity": ["name"]}}})


def declared_in(directory, content: bytes) -> bool:
    (directory / "resources.yml").write_bytes(content)
    return Declarations.load([str(directory)]).get("acme.bucket") is not None


@pytest.mark.parametrize(
    "content",
    [
        JSON.encode(),
        JSON.encode("utf-8-sig"),
        JSON.encode("utf-16"),
        json.dumps(json.loads(JSON), indent="\t").replace("\n", "\r\n").encode(),
        f"--- {{{FLOW}}}".encode(),
        f"# ours\r\n  {FLOW}\r\n".encode(),
        f"# ours\r{FLOW}\r".encode(),
        FLOW.replace("pyplay_resources", "'pyplay_resources' ").encode(),
    ],
    ids=["json", "bom", "utf-16", "tabs and crlf", "flow", "indented", "cr", "quoted"],
)
def test_the_file_is_read_however_it_was_saved(tmp_path, content):
    assert declared_in(tmp_path, content)


@pytest.mark.parametrize(
    "text",
    [
        "kind: A\n---\nkind: {{ b }}\n",
        "# no pyplay_resources: here\nkind: A\n---\nkind: B\n",
        f"- hosts: all\n  vars:\n    {FLOW}\n",
        f"settings:\n  {FLOW}\n",
    ],
)
def test_another_programs_file_is_ignored(tmp_path, text):
    assert not declared_in(tmp_path, text.encode())


@pytest.mark.parametrize("key", ["pyplay-resources", "pyplay_resource", "Pyplay_Resources"])
def test_a_misspelt_top_key_is_an_error(tmp_path, key):
    with pytest.raises(PlaybookError, match=f"unknown key '{key}'"):
        declared_in(tmp_path, FLOW.replace("pyplay_resources", key).encode())
