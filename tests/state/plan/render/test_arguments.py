"""Every entry of a plan says what its task does, and shows no credentials."""

from __future__ import annotations

import json

import pytest

from pyplay.language.playbook.action_table import all_traits
from pyplay.language.templating.secrets import SecretTexts
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.remote.module_utils.secret_names import names_secret
from pyplay.report.diffs import diff_text
from pyplay.report.output import Output
from pyplay.report.secret_files import SecretFiles
from pyplay.state.plan.model.steps import Call, HostPlan, Plan, Step, Verdict
from pyplay.state.plan.model.values import Pending
from pyplay.state.plan.render.document import document_of
from pyplay.state.plan.render.plan_text import PlanText
from pyplay.tasks.actions.tables import builtin_table

CHANGING = [row for row in all_traits() if (row.may_manage or row.runs_command) and builtin_table(row.name).options]
SECRET_FOR_OTHER_REASONS = {
    "uri headers",
    "get_url headers",
    "command stdin",
    "shell stdin",
    "expect responses",
    "debconf value",
}


def shown(action, arguments, verdict=Verdict.ACTION, resources=(), **fields):
    """Return the text of a plan with one step. Nothing in its document may say `hush`."""
    calls = (Call(module=action, args={}, resources=resources),)
    step = Step(address="a", name="Task", action=action, arguments=arguments, verdict=verdict, calls=calls, **fields)
    plan = Plan(hosts={"h": HostPlan(steps=(step,))})
    document = document_of(plan, lambda value: value, diff_text, SecretFiles(SecretTexts()), shows_private=True)
    assert "hush" not in json.dumps(document)
    parts = []
    PlanText(Output(parts.append, parts.append, verbosity=1)).write(document)
    return "".join(parts)


@pytest.mark.parametrize("row", CHANGING, ids=lambda row: row.name)
def test_each_option_of_each_module_is_shown_unless_it_is_secret(row):
    table = builtin_table(row.name)
    arguments, expected = {}, []
    for name, canonical in table.names.items():
        option = table.options[canonical]
        looks_secret = names_secret(canonical) and "choices" not in option
        if option.get("type") == "bool":
            arguments[name] = not option.get("default")
            expected.append(f"{name}: ")
        elif option.get("no_log", looks_secret) or f"{row.name} {canonical}" in SECRET_FOR_OTHER_REASONS:
            arguments[name] = "hush"
        else:
            arguments[name] = f"value{len(arguments)}."
            expected.append(arguments[name])
    silent = Resource(id=ResourceId("path", arguments.get("dest") or arguments.get("path", "")), change=Change.UPDATE)
    for verdict in (Verdict.ACTION, Verdict.UNDECIDED, Verdict.CHANGE):
        text = shown(row.full_name, arguments, verdict, (silent,))
        assert [each for each in expected if each not in text and each.rstrip(": ") not in text.split("\n")[1]] == []
        assert "value" not in shown(row.full_name, arguments, verdict, (silent,), private=True)


@pytest.mark.parametrize(
    "arguments",
    [
        {"url": "https://hush@h/visible"},
        {"url": "https://me:hush@hush@h/visible"},
        {"url": "https://auth:8443/x?api_key=hush&sig=hush&page=visible"},
        {"url": "https://h/visible/T1/hushAbCdEfGhIjKlMnOpQrSt"},
        {"url": Pending("r", "https://h/visible/(known after apply)?token=hush")},
        {"headers": {"Authorization": "hush", "Cookie": "hush", "visible": "hush"}},
        {"body": {"users": [{"password": "hush", "name": "visible"}], "credentials": {"a": "hush"}}},
        {"body": '{"password": "hush \\" hush", "name": "visible"}'},
        {"body": "{'name': 'visible', 'api_key': 'hush'}"},
        {"body": "password=hush&hush&name=visible"},
        {"body": "<name>visible</name><password>hush</password>"},
        {"body": [["name", "visible"], ["password", "hush"]]},
        {"body": {"id": Pending("r", "(known after apply)"), "name": "visible"}, "password": "hush"},
    ],
    ids=str,
)
def test_a_request_is_shown_without_its_credentials(arguments):
    assert "visible" in shown("uri", {"url": "https://h/", **arguments})


def test_the_arguments_of_an_unknown_module_are_shown_unless_they_look_secret():
    text = shown("acme.db.user", {"name": "ann", "role": "reader", "pw": "hush"})
    assert ("acme.db.user ann" in text, "role: reader" in text) == (True, True)


def test_the_known_part_of_an_unknown_attribute_is_shown():
    user = Resource(id=ResourceId("user", "ann"), change=Change.CREATE, after={}, unknown=("uid", "groups"))
    text = shown("user", {"name": "ann", "groups": "sudo", "append": "yes"}, Verdict.CHANGE, (user,))
    assert [line.strip() for line in text.splitlines()[2:6]] == [
        "uid: (known after apply)",
        "groups: sudo (the full value is known after apply)",
        "append: true",
        "",
    ]


@pytest.mark.parametrize(("paths", "is_shown"), [(["/a.sources"], False), (["/a.asc", "/a.sources"], True)])
def test_the_source_of_a_file_without_a_diff_is_shown(paths, is_shown):
    files = tuple(Resource(id=ResourceId("path", path), change=Change.CREATE, after={"content": "1"}) for path in paths)
    diffs = ({"before": "", "after": "Signed-By: /a.asc\n"},)
    text = shown("deb822_repository", {"name": "a", "signed_by": "https://h/a"}, Verdict.CHANGE, files, diffs=diffs)
    assert ("signed_by: https://h/a" in text) is is_shown


@pytest.mark.long
def test_a_real_plan_says_each_thing_once(pyplay):
    site = """
- hosts: all
  gather_facts: false
  tasks:
    - copy: {dest: ./new, content: once, backup: true, force: true}
    - copy: {dest: ./same, content: hush, mode: "0700"}
    - {copy: {dest: ./quiet, content: hush}, diff: false}
    - file: {path: ./tree, mode: 0700, recurse: true}
    - get_url: {url: "file://{{ playbook_dir }}/same", dest: ./fetched}
    - {uri: {url: "http://localhost/x", method: PUT, body: {n: "{{ item }}"}}, loop: [first, second]}
"""
    pyplay.write({"site.yml": site, "same": "hush", "tree/file": ""})
    (pyplay.root / "tree").chmod(0o700)
    text = pyplay("plan", "-i", "a,", "-c", "local", "site.yml", "-o", "x.plan").out.replace(str(pyplay.root), "")
    for expected in ("once", "backup: true", "mode: 0700", "recurse: true", "url: file:///same", '{"n": "second"}'):
        assert text.count(expected) == 1, text
    assert "! uri http://localhost/x" in text
    assert not [word for word in ("hush", "force", "dest") if word in text]
    assert "second" not in pyplay("show", "x.plan", "--no-diff").out
