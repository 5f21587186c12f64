"""The iptables arguments of a rule."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest

from pyplay.remote.module_utils.options import validate


@pytest.mark.parametrize(("options", "extension"), [
    ({"comment": "why"}, "comment"),
    ({"destination_ports": ["80", "443"]}, "multiport"),
    ({"ctstate": ["NEW"]}, "conntrack"),
    ({"limit": "2/s"}, "limit"),
])  # fmt: skip
def test_an_extension_is_loaded_once(load: Any, options: dict[str, Any], extension: str) -> None:
    iptables = load("iptables")
    for match in ([], [extension]):
        args = validate(iptables.OPTIONS, {"chain": "INPUT", "match": match, **options}).args
        words = iptables.rule_arguments(args, "ipv4")
        assert words.count(extension) == 1
        assert words[words.index(extension) - 1] == "-m"


@pytest.mark.parametrize("option", ["source", "destination_port", "in_interface", "src_range", "uid_owner"])
def test_an_empty_condition_does_not_widen_a_rule(module: Any, option: str) -> None:
    result = module("iptables", check=True, chain="INPUT", jump="ACCEPT", **{option: ""})
    assert result["failed"] is True
    assert f"{option} cannot be empty" in result["msg"]


@pytest.mark.parametrize(("options", "refused"), [
    ({"jump": "DROP", "source": None, "comment": None}, ["source"]),
    ({"jump": "DROP", "source": None, "state": "absent"}, []),
    ({"jump": None, "goto": None, "source": "a"}, ["jump", "goto"]),
    ({"jump": None, "goto": "OTHER"}, []),
    ({"jump": None, "reject_with": "tcp-reset"}, []),
    ({"source": "a"}, []),
    ({"jump": None, "chain_management": True}, []),
    ({"jump": None, "chain_management": True, "source": "a"}, ["jump"]),
    ({"jump": None}, ["jump"]),
    ({"policy": "DROP", "source": None, "jump": None}, []),
    ({"flush": True, "source": None, "jump": None}, []),
    ({"flush": True, "chain": None}, ["chain"]),
    ({"flush": True, "chain": None, "state": "absent"}, ["chain"]),
])  # fmt: skip
def test_a_null_is_refused_only_where_it_matters(load, options, refused):
    iptables = load("iptables")
    given = {"chain": "INPUT", **options}
    module = SimpleNamespace(raw_args=given, args=validate(iptables.OPTIONS, given).args)
    assert iptables.refused_nulls(module) == refused
