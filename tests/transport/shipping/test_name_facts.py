"""The standard facts of which playbooks make file names cannot lead out of a directory."""

from __future__ import annotations

from typing import Any

import pytest

from pyplay.transport.shipping.sanitizer import sanitize

NAMES = [
    *("Debian", "n/a", "trixie/sid", "Debian GNU/Linux", "6.1.0-18+rpt~1", "web-1.example.com.", 12),
    *("Pop!_OS", "Schrödinger's Cat", "PR/SM", "OS/390", "9000/800", "3.0.7(0.338/5/3)", "7 (Core)"),
]
PATHS = ["../a", "/etc/a", " /a", "~/a", "~root", ".", "a/../../b", "$HOME", "1./etc/a", "a/. ./b", ["/a"], {"/a": 1}]
PATHS += ["Host_vars", "fetched/db1", "vars/db/vault", "a vars/sidney", "/sid", "*", "db[12]", "x" * 300]
PATHS += ["a ~", "a .", "a -rf", "'.''.'", '".""."']
PATHS += ["a,.password,b", "a,password,b", "a:.hidden", "a:~"]  # `first_found` splits names at these characters
PATHS += ["a:", "a ", ":a", " a"]
SYNTAX = ["a;b", "a|b", "a&b", "`a`", "a>b", "a<b", "a\nb", "a\\", "a file=b", "-oProxyCommand", "{a,b}", "\ud800"]


@pytest.mark.parametrize("value", NAMES + PATHS + SYNTAX, ids=lambda value: ascii(value)[:30])
def test_a_name_stays_and_other_text_is_left_out(value: Any) -> None:
    facts = {"ansible_os_family": value, "kernel": value, "ansible_lsb": {"id": value, "description": "a / b"}}
    result = sanitize({"ansible_facts": {**facts, "other": value}})
    assert result["ansible_facts"] == {**(facts if value in NAMES else {}), "other": value}
    assert len(result.get("warnings", ())) == (0 if value in NAMES else 3)


@pytest.mark.parametrize(("value", "stays"), [("web_1.example.com", True), ("(none)", True), ("a -f b", False)])
def test_a_host_name_is_one_word(value: str, *, stays: bool) -> None:
    facts = dict.fromkeys(("ansible_fqdn", "ansible_hostname", "nodename", "ansible_domain"), value)
    assert sanitize({"ansible_facts": dict(facts)})["ansible_facts"] == (facts if stays else {})


@pytest.mark.parametrize("value", ["", None])
def test_a_fact_is_empty_only_if_it_can_be_on_a_real_system(value: str | None) -> None:
    facts = dict.fromkeys(("ansible_hostname", "os_family", "ansible_distribution_release"), value)
    assert sanitize({"ansible_facts": facts})["ansible_facts"] == {"ansible_distribution_release": value}


@pytest.mark.parametrize(
    ("name", "key", "honest"),
    [
        ("ansible_date_time", "iso8601", "2026-01-31T12:00:00Z"),
        ("ansible_default_ipv4", "address", "192.0.2.1"),
        ("default_ipv6", "gateway", "fe80::1%eth0"),
        ("default_ipv6", "address", "2001:db8::"),
        ("default_ipv6", "address", "::1"),
    ],
)
def test_dates_and_addresses_are_names(name: str, key: str, honest: str) -> None:
    for value in (honest, "../a", "1;reboot"):
        facts = sanitize({"ansible_facts": {name: {key: value, "tz_offset": "-0500"}}})["ansible_facts"]
        assert (name in facts) == (value == honest)


@pytest.mark.parametrize("value", [{"files": "secrets"}, {"a": "x y z"}, ["a", "b"], {}])
def test_no_module_can_make_a_standard_fact_a_structure(value: Any) -> None:
    """`ansible_facts.hostname` is also the name of a fact called `hostname`, and `first_found` takes mappings."""
    assert sanitize({"ansible_facts": {"hostname": value, "ansible_kernel": value}})["ansible_facts"] == {}


@pytest.mark.parametrize(("value", "stays"), [(8, True), ("8", True), (None, True), ("8" * 300, False), ([8], False)])
def test_a_number_cannot_be_a_long_text(value: Any, *, stays: bool) -> None:
    facts = dict.fromkeys(("ansible_memtotal_mb", "processor_vcpus"), value)
    assert sanitize({"ansible_facts": dict(facts)})["ansible_facts"] == (facts if stays else {})


def test_an_address_is_missing_or_not_empty() -> None:
    facts = {"ansible_default_ipv4": {"address": ""}, "ansible_default_ipv6": {}}
    assert sanitize({"ansible_facts": facts})["ansible_facts"] == {"ansible_default_ipv6": {}}
