"""Mapping keys, vault values, `_task` and the play's hosts match ansible-core wherever they can be read."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pytest
from projects import differences, needs_oracle, play, run_both

from pyplay.base.source.vault import VaultSecret, encrypt

if TYPE_CHECKING:
    from pathlib import Path

pytestmark = [pytest.mark.parity, needs_oracle, pytest.mark.full]

KEY_LOOPS = [
    ("with_dict", "{}", "item.key"),
    ("loop", "{} | dict2items", "item.key"),
    ("loop", "{} | combine(dict()) | dict2items", "item.key"),
    ("loop", "{} | list", "item"),
    ("loop", "{}.keys() | sort", "item"),
    ("with_items", "{} | dict2items", "item.key"),
]
SECRET = encrypt(b"abc", VaultSecret("default", b"pw")).replace("\n", "\\n")  # too short to be masked
VARIABLES = f"""
n: 1
written: {{"n == 1": x}}
templated: {{"k{{{{ n }}}}": x}}
unsafe: !unsafe {{"k{{{{ n }}}}": x}}
secret: !vault "{SECRET}"
"""


def show(expression: str, **keywords: Any) -> dict[str, Any]:
    return {"debug": {"msg": f"{{{{ {expression} }}}}"}, **keywords}


def key_tasks() -> list[dict[str, Any]]:
    tasks = [show("templated"), show("templated | to_yaml"), show("templated | dict2items | to_json")]
    for keyword, terms, key in KEY_LOOPS:
        for mapping in ("templated", "unsafe", "(lookup('file', 'data.json') | from_json)"):
            tasks += [show(key, **{keyword: f"{{{{ {terms.format(mapping)} }}}}"})]
        tasks += [{"debug": {"var": f"{{{{ {key} }}}}"}, keyword: f"{{{{ {terms.format('written')} }}}}"}]
    return tasks


def test_values_match_core_wherever_they_are_read(tmp_path: Path) -> None:
    tasks = [
        *key_tasks(),
        {"service": {"name": "shop", "use": "own_manager"}},
        {"set_fact": {"kept": "{{ secret }}", "inside": ["{{ secret }}"], "joined": "x{{ secret }}"}},
        *(show(f"{name} is vault_encrypted") for name in ("kept", "inside[0]", "joined", "hostvars.a.kept")),
        show(
            "item is vault_encrypted", loop=["{{ secret }}"], loop_control={"label": "each tool masks it its own way"}
        ),
        show("_task.result.msg | default('') ~ item", loop=[1, 2]),
        show("item", loop=[1, 2, 3], when="_task.loop_result.results | length < 2"),
        show("item", loop=[1, 2, 3], changed_when="_task.loop_result.results | length == 2"),
        show("1", changed_when="is_one", vars={"is_one": "{{ _task.polymorphic_result.msg == 1 }}"}),
    ]
    hosts = {
        "name": "{{ ansible_play_hosts }} {{ ansible_play_batch }}",
        "serial": "{{ ansible_play_hosts_all | length }}",
    }
    files = {
        "site.yml": [play(*tasks, vars_files=["vars.yml"], vars={"twice": True}, roles=["r", "r"], **hosts)],
        "vars.yml": VARIABLES,
        "data.json": {"k{{ n }}": "x"},
        "library/own_manager": "#!/bin/sh\necho '{\"changed\": true}'\n",
        "password": "pw",
        "roles/r/meta/main.yml": {"allow_duplicates": "{{ twice }}"},
        "roles/r/tasks/main.yml": [show("role_name")],
    }
    core, ours = run_both(files, tmp_path, "--vault-password-file", "password")
    assert core.code == 0
    assert not differences(core, ours)
