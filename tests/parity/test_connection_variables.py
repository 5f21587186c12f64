"""Connection variables have the values of ansible-core, from every source and in every place."""

from __future__ import annotations

import sys
from typing import TYPE_CHECKING, Any

import pytest
from projects import OLD_ORACLE, differences, needs_old_oracle, needs_oracle, play, run, run_both

if TYPE_CHECKING:
    from pathlib import Path

pytestmark = [pytest.mark.parity, needs_oracle]

OPTIONS = ("host", "user", "port", "timeout", "private_key_file", "pipelining")
NAMES = (
    *(f"ansible_{prefix}{option}" for option in OPTIONS for prefix in ("", "ssh_")),
    *(f"ansible_{name}" for name in ("connection", "connection_user", "module_compression", "shell_type")),
)
HOSTS = {
    "bare": {},
    "new": {
        "ansible_host": "127.0.0.2",
        "ansible_user": "ann",
        "ansible_timeout": 31,
        "ansible_private_key_file": "/n",
    },
    "old": {"ansible_ssh_host": "127.0.0.3", "ansible_ssh_user": "bob", "ansible_ssh_port": "2202"},
    "peer": {"ansible_ssh_user": "pat", "ansible_port": 2203, "ansible_ssh_private_key_file": "/p"},
    "either": {"ansible_user": "{{ ansible_ssh_user | default('ubuntu') }}"},
    "a": {"ansible_connection": "local", "role": "own"},
    "helper": {"ansible_connection": "local", "ansible_user": "eve", "role": "delegate"},
}
SETTINGS = """
[defaults]
remote_user = deploy
remote_port = 2220
private_key_file = /s
timeout = 15
[ssh_connection]
pipelining = true
timeout = 16
"""
SOURCES = {
    "keywords": ("", (), {"remote_user": "{{ 'ad' }}min", "port": 2210}),
    "settings": (SETTINGS, (), {"port": 2210}),
    "command line": ("", ("-u", "cli", "-T", "21", "--private-key", "/c"), {"connection": "local"}),
}
SEEN = "{{ seen }}"
HAS_OLD_NAME = "ansible_ssh_timeout is defined"


def project(settings: str, keywords: dict[str, Any]) -> dict[str, Any]:
    """Return a project that shows the variables in each place. Only its local hosts are contacted."""
    places = [
        {"name": "{{ ansible_timeout | default('none') }}", "debug": {"msg": SEEN}},
        {"debug": {"var": "seen"}, "changed_when": HAS_OLD_NAME, "until": f"not {HAS_OLD_NAME}", "delay": 0},
        {"debug": {"msg": "{{ item }}"}, "loop": [SEEN], "loop_control": {"label": SEEN}, "when": HAS_OLD_NAME},
        {"assert": {"that": f"not {HAS_OLD_NAME}", "success_msg": "{{ item }}"}, "with_items": [SEEN]},
        {"debug": {"msg": ["{{ q('varnames', '^ansible_(ssh_)?(user|port)$') | sort }}", "{{ profile }}"]}},
        {"debug": {"msg": SEEN}, "delegate_to": "{{ 'a' if ansible_shell_executable is defined else 'peer' }}"},
        *({"debug": {"var": "seen"}, "delegate_to": name} for name in ("peer", "localhost", "nowhere.invalid")),
    ]
    on_host = [
        {"template": {"src": "outer.j2", "dest": "{{ playbook_dir }}/out"}},
        {"debug": {"msg": "{{ lookup('file', playbook_dir ~ '/out') }}"}},
        {"raw": "true", "vars": {"ansible_become": "{{ ansible_host is defined }}", "ansible_become_exe": "false"}},
        {"raw": "true", "delegate_to": "helper", "become": "{{ role == 'delegate' }}", "become_exe": "false"},
    ]
    variables = {"seen": " ".join(f"{{{{ {name} | default('-') }}}}" for name in NAMES)}
    vars_files = ["{{ 'wrong' if ansible_shell_executable is defined else 'right' }}.yml"]
    return {
        "ansible.cfg": settings,
        "inventory.ini": "\n".join(HOSTS),
        **{f"host_vars/{host}.yml": values for host, values in HOSTS.items()},
        "right.yml": {"profile": "right"},
        "wrong.yml": {"profile": "wrong"},
        "outer.j2": "{{ seen }}\n{% include 'inner.j2' %}",
        "inner.j2": "{{ ansible_host }} {{ vars.ansible_host is defined }}",
        "site.yml": [
            play(*places, hosts="bare,new,old,either", vars=variables, vars_files=vars_files, **keywords),
            play(*on_host, vars=variables, become_user="nobody", **keywords),
        ],
    }


@pytest.mark.gate_cases("keywords")
@pytest.mark.parametrize(("settings", "arguments", "keywords"), SOURCES.values(), ids=SOURCES.keys())
def test_each_place_sees_the_same(
    settings: str, arguments: tuple[str, ...], keywords: dict[str, Any], tmp_path: Path
) -> None:
    core, ours = run_both(project(settings, keywords), tmp_path, *arguments)
    assert core.code == 0
    assert not differences(core, ours)


@pytest.mark.full
@needs_old_oracle
def test_each_place_sees_the_same_as_in_the_old_release(tmp_path: Path) -> None:
    files = project(SETTINGS + "[pyplay]\ncompat = 2.16\n", {"port": 2210})
    core = run([f"{OLD_ORACLE}/ansible-playbook"], files, tmp_path / "core", ())
    assert core.code == 0
    assert not differences(core, run([sys.executable, "-m", "pyplay"], files, tmp_path / "pyplay", ()))
