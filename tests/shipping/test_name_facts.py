"""The standard facts of which playbooks make file names cannot lead out of a directory."""

from __future__ import annotations

from typing import Any

import pytest

from pyplay.shipping.sanitizer import sanitize

NAMES = ["Debian", "", "n/a", "trixie/sid", "Debian GNU/Linux", "6.1.0-18+rpt~1", "web-1.example.com.", 12, None]
PATHS = ["../a", "/etc/a", " /a", "~/a", "~root", ".", "a/../../b", "$HOME", "1./etc/a", "a/. ./b", ["/a"], {"/a": 1}]


@pytest.mark.parametrize("value", NAMES + PATHS, ids=str)
def test_a_name_stays_and_a_path_is_left_out(value: Any) -> None:
    facts = {"ansible_os_family": value, "hostname": value, "ansible_lsb": {"id": value, "description": "a / b"}}
    result = sanitize({"ansible_facts": {**facts, "other": value}})
    assert result["ansible_facts"] == {**(facts if value in NAMES else {}), "other": value}
    assert len(result.get("warnings", ())) == (0 if value in NAMES else 3)


def test_other_modules_may_use_a_standard_name_for_a_structure() -> None:
    facts = {"system": {"root": "/srv"}, "domain": ["example.com"]}
    assert sanitize({"ansible_facts": {**facts, "kernel": {"a": "/../b"}}})["ansible_facts"] == facts
