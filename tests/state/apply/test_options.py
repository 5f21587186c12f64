"""The options that narrow a plan, or make an apply more or less strict."""

from __future__ import annotations

import json
from typing import Any

import pytest

COPY = {"name": "Copy", "copy": {"dest": "{{ inventory_hostname }}", "content": "ours"}}
HOSTS = ("-ia,b", "-clocal")


def write(pyplay: Any, *tasks: Any, **play: Any) -> None:
    pyplay.write({"site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks, **play}])})


@pytest.mark.long
@pytest.mark.gate_cases("unsettled", "settled and not refreshed")
@pytest.mark.parametrize(
    ("before", "option", "code", "content"),
    [
        pytest.param([{"command": "true"}], "-f1", 6, "by hand", id="unsettled"),
        pytest.param([{"command": "true"}], "--no-refresh", 6, "by hand", id="unsettled and not refreshed"),
        pytest.param([{"command": "true"}], "--strict", 6, "by hand", id="unsettled and strict"),
        pytest.param([], "-f1", 6, "by hand", id="settled"),
        pytest.param([], "--no-refresh", 0, "by hand", id="settled and not refreshed"),
    ],
)
def test_an_edit_to_a_resource_that_needed_no_change(
    pyplay: Any, before: list[Any], option: str, code: int, content: str
) -> None:
    write(pyplay, *before, COPY, hosts="a")
    pyplay.write({"a": "ours"})
    pyplay("plan", *HOSTS, "site.yml", "-o", "saved")
    pyplay.write({"a": "by hand"})
    assert (pyplay("apply", "saved", option).code, (pyplay.root / "a").read_text()) == (code, content)


@pytest.mark.long
@pytest.mark.parametrize("keywords", [{"any_errors_fatal": True}, {"max_fail_percentage": 10}])
def test_a_contradiction_counts_as_a_failed_host(pyplay: Any, keywords: dict[str, Any]) -> None:
    write(pyplay, COPY, {"command": "touch later"}, **keywords)
    pyplay("plan", *HOSTS, "site.yml", "-o", "saved")
    pyplay.write({"a": "by hand"})
    assert (pyplay("apply", "saved").code, (pyplay.root / "later").exists()) == (6, False)


@pytest.mark.long
def test_a_target_brings_the_tasks_that_it_reads(pyplay: Any) -> None:
    target = {"name": "Target", "copy": {"dest": "target", "content": "{{ word }}"}}
    write(pyplay, COPY, {"set_fact": {"word": "read"}}, target, hosts="a")
    assert pyplay("apply", *HOSTS, "site.yml", "--target=Target", "--auto-approve").code == 0
    assert ((pyplay.root / "target").read_text(), (pyplay.root / "a").exists()) == ("read", False)


@pytest.mark.long
def test_a_vault_password_can_be_the_key_of_the_ledger(pyplay: Any) -> None:
    write(pyplay, COPY, hosts="a")
    pyplay.write({"a": "theirs", "password": "secret"})
    pyplay.environ |= {"PYPLAY_LEDGER_VAULT_ID": "default", "ANSIBLE_VAULT_PASSWORD_FILE": "password"}
    pyplay("site.yml", *HOSTS, PYPLAY_LEDGER="always", PYPLAY_KEY="1" * 64)
    pyplay("destroy", *HOSTS, "site.yml", "--auto-approve", PYPLAY_KEY="2" * 64)
    assert (pyplay.root / "a").read_text() == "theirs"


def test_the_help_lists_the_commands_of_a_group_on_one_line(pyplay: Any) -> None:
    assert "Plan and apply: plan, show, apply, graph" in [
        " ".join(line.split()) for line in pyplay("--help").out.splitlines()
    ]


@pytest.mark.parametrize("command", ["plan", "apply"])
@pytest.mark.parametrize("option", ["--check", "--step"])
def test_a_refused_option_is_not_in_the_help(pyplay: Any, command: str, option: str) -> None:
    assert option not in pyplay(command, "--help").out
    assert f"{option} cannot be used with a plan" in pyplay(command, option, "site.yml").err
