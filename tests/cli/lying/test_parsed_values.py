"""A playbook parses a host's output, and passes the values on. They stay data, whatever their type or size."""

from __future__ import annotations

import base64
import datetime as dt
import json
from typing import TYPE_CHECKING, Any

import pytest
from markupsafe import Markup

from pyplay.base.config.settings import Settings
from pyplay.base.source.reads import is_data, with_computed_name
from pyplay.base.source.text import Trusted
from pyplay.language.playbook.fields import _text
from pyplay.remote.module_utils.options import ConversionError, to_dict
from pyplay.report.diffs import diff_text
from pyplay.report.display_options import ResultFormat
from pyplay.report.dump import dump
from pyplay.report.masking import mask_value
from pyplay.report.yaml_dump import dump_yaml
from pyplay.run.retry_files import RetryFiles
from pyplay.scheduler.changes import MAX_GROUPS

if TYPE_CHECKING:
    from pathlib import Path

    from command_line import CommandLine

TEMPLATE = '{{ lookup("pipe", "touch pwned") }}'
BINARY = "!!binary " + base64.b64encode(TEMPLATE.encode()).decode()
EACH_PAIR = {"set_fact": {"{{ item.key }}": "{{ item.value }}"}, "loop": "{{ parsed | dict2items }}"}


def run(pyplay: CommandLine, said: str, *tasks: dict[str, Any]) -> str:
    """Run `tasks` with the host's YAML `said` in the variable `parsed`, check that the play goes on, return the output."""
    read = [{"command": "cat said", "register": "said"}, {"set_fact": {"parsed": "{{ said.stdout | from_yaml }}"}}]
    block = {"block": [*read, *tasks], "rescue": [{"debug": {"msg": "RESCUED"}}]}
    plays = [{"hosts": "a", "gather_facts": False, "tasks": [block, {"debug": {"msg": "WENT ON"}}]}]
    pyplay.write({"site.json": json.dumps(plays), "said": said, "included.yml": "- command: id"})
    done = pyplay("site.json", "-i", "a,", "-c", "local", "--skip-tags", "other")
    assert "WENT ON" in done.out, done.out + done.err
    assert not (pyplay.root / "pwned").exists()
    return done.out + done.err


@pytest.mark.parametrize("value", [b"text", bytearray(b"text"), {"text"}, Markup("text"), [b"text"], ("text",)])
def test_text_is_data_in_any_type(value: Any) -> None:
    assert is_data(value)
    assert isinstance(value, list) or not isinstance(_text(value), Trusted)


@pytest.mark.long
def test_bytes_in_an_applied_keyword_are_no_template(pyplay: CommandLine) -> None:
    keywords = {"tags": "{{ [parsed] }}", "remote_user": "{{ parsed }}"}
    run(pyplay, BINARY, {"include_tasks": {"file": "included.yml", "apply": keywords}})


@pytest.mark.parametrize("value", [False, 0, None, "", [], {}, dt.date(2000, 1, 1)])
def test_a_computed_name_cannot_turn_an_option_off(value: Any) -> None:
    assert is_data(with_computed_name("ansible_host_key_checking", value))
    assert with_computed_name("ansible_become", value) is value


@pytest.mark.long
@pytest.mark.parametrize(
    "task",
    [
        EACH_PAIR,
        {"set_fact": "{{ parsed }}"},
        {"add_host": "{{ parsed | combine({'name': 'a'}) }}"},
        {"set_fact": {"{{ parsed | first | lower }}": False}},
        {"set_fact": "{{ item }}", "loop": ["{{ parsed }}"]},
        {"set_fact": "{{ item }}", "with_items": "{{ [hostvars.a.parsed] }}"},
        {"set_fact": "{{ item }}", "loop": "{{ [vars.parsed] }}"},
        {"add_host": "{{ item | combine(parsed) }}", "loop": [{"name": "a", "ansible_host_key_checking": True}]},
    ],
)
def test_an_option_whose_name_a_host_chose_is_refused(pyplay: CommandLine, task: dict[str, Any]) -> None:
    login = {"raw": "true", "vars": {"ansible_connection": "ssh", "ansible_host": "127.0.0.1", "ansible_port": 1}}
    assert "its value is untrusted" in run(pyplay, "ansible_host_key_checking: false", task, login)


@pytest.mark.long
def test_a_user_may_set_an_option_from_a_mapping_of_their_own(pyplay: CommandLine) -> None:
    own = {"vars": {"own": {"ansible_host_key_checking": False}}}
    check = {"assert": {"that": "ansible_host_key_checking is false and hostvars.b.ansible_host_key_checking is false"}}
    added = {"add_host": {"name": "b"}, "args": "{{ own }}", **own}
    tasks = [
        added,
        {**EACH_PAIR, "loop": "{{ own | dict2items }}", **own},
        check,
        {"set_fact": "{{ own }}", **own},
        check,
    ]
    assert "RESCUED" not in run(pyplay, "", *tasks)


@pytest.mark.long
@pytest.mark.parametrize(
    "task",
    [
        {"add_host": "{{ item }}", "loop": "{{ nodes }}"},
        {"add_host": None, "args": "{{ item }}", "with_items": "{{ nodes }}"},
        {"set_fact": {"ansible_{{ option }}": False}},
    ],
)
def test_a_user_may_compute_the_name_of_an_option(pyplay: CommandLine, task: dict[str, Any]) -> None:
    own = {"nodes": [{"name": "a", "ansible_host_key_checking": False}], "option": "host_key_checking"}
    check = {"assert": {"that": "ansible_host_key_checking is false"}}
    assert "RESCUED" not in run(pyplay, "", {**task, "vars": own}, check)


@pytest.mark.long
def test_the_password_of_an_engine_may_begin_with_a_dash(pyplay: CommandLine) -> None:
    login = {"ansible_connection": "kubectl", "ansible_kubectl_password": "-wombat"}
    assert (
        "wombat" not in run(pyplay, "", {"raw": "true", "vars": login, "ignore_unreachable": True}).partition("-->")[0]
    )


@pytest.mark.parametrize("name", ["warnings", "deprecations"])
def test_a_variable_may_have_the_name_of_a_key_that_reporters_read(pyplay: CommandLine, name: str) -> None:
    shown = {"debug": {"var": name}, "vars": {name: "{{ parsed }}"}}
    looped = {"debug": {}, "loop": ["{{ parsed }}"], "loop_control": {"loop_var": name}}
    assert "RESCUED" not in run(pyplay, "5", shown, looped)


@pytest.mark.long
@pytest.mark.parametrize(
    ("said", "task", "message"),
    [
        (f"[&a {'x' * 10_000}, {'*a,' * 10_000}]", {"debug": {}}, "aliases expand to more than"),
        (f"[&a {{? {'x' * 10_000} : 1}}, {'*a,' * 10_000}]", {"debug": {}}, "aliases expand to more than"),
        ("999 format=%0900000d", {"debug": {}, "with_sequence": "count={{ parsed }}"}, "would produce more than"),
        (str([*range(MAX_GROUPS + 1)]), {"add_host": {"name": "b", "groups": "{{ parsed }}"}}, "more than 5000 groups"),
        (str([*range(MAX_GROUPS)]), {"group_by": {"key": "g", "parents": "{{ parsed }}"}}, "more than 5000 groups"),
    ],
    ids=["aliased text", "aliased key", "sequence", "groups", "parents"],
)
def test_little_text_cannot_ask_for_much_work(pyplay: CommandLine, said: str, task: Any, message: str) -> None:
    assert message in run(pyplay, said, task)


def test_a_long_mapping_in_a_string_must_be_json() -> None:
    value = {"key": [0] * 100_000}
    assert to_dict(json.dumps(value)) == value
    with pytest.raises(ConversionError):
        to_dict(repr(value))


def test_depth_does_not_multiply_what_is_shown() -> None:
    text = "[" * 95 + "0, " * 100_000 + "0" + "]" * 95
    value = json.loads(text)
    assert dump(value, indent=4) == dump_yaml(value, ResultFormat(yaml=True)).strip() == text
    assert text in diff_text({"before": "", "after": value})


@pytest.mark.long
@pytest.mark.parametrize(
    ("said", "task", "message"),
    [
        ("5", {"debug": {}, "name": "{{ undef(parsed) }}", "when": "undef(parsed)"}, "RESCUED"),
        ("localhost", {"add_host": {"name": "b", "groups": "x,{{ parsed }}"}}, "is the name of another host"),
        (
            "a b",
            {"raw": "true", "vars": {"ansible_connection": "paramiko", "ansible_paramiko_user": "{{ parsed }}"}},
            "contains a space",
        ),
        (
            "--kubeconfig=/x",
            {"raw": "true", "vars": {"ansible_connection": "kubectl", "ansible_kubectl_pod": "{{ parsed }}"}},
            "cannot start with '-'",
        ),
    ],
    ids=["message", "group", "user", "pod"],
)
def test_a_value_fails_only_the_task_that_it_does_not_fit(
    pyplay: CommandLine, said: str, task: Any, message: str
) -> None:
    assert message in run(pyplay, said, task)


def test_a_key_of_any_type_is_masked() -> None:
    assert mask_value({("wombat", 1): 2}, lambda text: text.replace("wombat", "*")) == {"('*', 1)": 2}


def test_a_retry_file_selects_no_other_hosts(tmp_path: Path) -> None:
    warnings: list[Any] = []
    files = RetryFiles(Settings().changed(retry_files_enabled=True), str, warnings.append)
    files.write(
        f"{tmp_path}/site.yml",
        ["web-1.example", "::1", "vm-a,db", "vm-a:db", "vm db", "d*", "~.", "db#", "!a", "db:22"],
    )
    assert (tmp_path / "site.retry").read_text().split() == ["web-1.example", "::1"]
    assert len(warnings) == 1
    files.write(f"{tmp_path}/site.yml", ["vm-a,db"])
    assert not (tmp_path / "site.retry").exists(), "--limit refuses an empty file"
