"""A refusal by the host hints at become, unless root ran it."""

from __future__ import annotations

from typing import Any

import pytest

from pyplay.tasks.contract.hints import HINT, add_become_hint

REFUSALS = (
    {"failed": True, "msg": "cannot write to the directory /etc: Permission denied"},
    {"failed": True, "msg": "[Errno 13] no", "rc": 0},
    {"rc": 100, "stderr": "E: Could not open lock file /var/lib/dpkg/lock-frontend - open (13: Permission denied)"},
    {"rc": 100, "stderr": "E: Unable to acquire the dpkg frontend lock, are you root?"},
    {"failed": True, "msg": "Failed to restart cron.service: Access denied"},
    {"failed": True, "msg": "Failed to stop x.service: Interactive authentication required."},
    {"failed": True, "msg": "cannot change the attributes of /etc/hosts: Operation not permitted"},
    {"failed": True, "msg": "crontab rejected the new table: must be privileged to use -u"},
)
OTHERS = (
    {"failed": True, "msg": "the archive /x.tgz does not exist"},
    {"failed": True, "msg": None, "rc": 1, "stderr": ["Permission denied"]},
    {"rc": 0, "stderr": "find: /root: Permission denied"},
    {"msg": "Permission denied", "changed": True},
)


@pytest.mark.parametrize("result", REFUSALS)
def test_a_refusal_names_become_and_the_user(result: dict[str, Any]) -> None:
    told = dict(result)
    add_become_hint(told, lambda: "plain")
    assert "become: true" in told[HINT]
    assert "'plain'" in told[HINT]
    assert {key: value for key, value in told.items() if key != HINT} == result


@pytest.mark.parametrize("result", OTHERS)
def test_other_results_have_no_hint(result: dict[str, Any]) -> None:
    told = dict(result)
    add_become_hint(told, lambda: "plain")
    assert told == result


def test_root_has_no_hint() -> None:
    told = dict(REFUSALS[0])
    add_become_hint(told, lambda: "root")
    assert told == REFUSALS[0]
