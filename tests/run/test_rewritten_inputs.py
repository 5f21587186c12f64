"""Which content a run uses if its own tasks create, rewrite or delete an input file. ansible-core uses the same."""

from __future__ import annotations

import json
import os
import re
import sys
from typing import TYPE_CHECKING, Any, NamedTuple

import pytest
from starts import PYPLAY, run_command

from pyplay.base.source.vault import VaultSecret, encrypt

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from command_line import CommandLine

ORACLE, OLD_ORACLE = os.environ.get("PYPLAY_ORACLE"), os.environ.get("PYPLAY_OLD_ORACLE")
OLD, NEW = "v: old", "v: new"
REFRESH = {"meta": "refresh_inventory"}


class Case(NamedTuple):
    """A project, and the sorted values that its `show` tasks print. `is_old` selects the behaviour of 2.16."""

    files: Mapping[str, str]
    plays: Sequence[Any]
    shown: str
    is_old: bool = False


def play(*tasks: Any, hosts: str = "h1", **keywords: Any) -> dict[str, Any]:
    return {"hosts": hosts, "gather_facts": False, "tasks": tasks, **keywords}


def shell(command: str) -> dict[str, Any]:
    return {"shell": {"cmd": command, "chdir": "{{ playbook_dir }}"}, "run_once": True}


def write(text: str, *paths: str) -> dict[str, Any]:
    return shell(f"echo '{text}' | tee {' '.join(paths)}")


def show(label: str, value: str = "v | default('none')") -> dict[str, Any]:
    return {"debug": {"msg": f"@{label}={{{{ {value} }}}}@"}}


def vaulted(length: int) -> str:
    """Return an encrypted file. Its value is masked in the output, so tests show its length."""
    return encrypt(b"v: " + b"q" * length, VaultSecret("default", b"password"))


HOST = "{{ inventory_hostname }}"
A = {"vars_files": ["a.yml"]}
VAULT_FILES = {"a.yml": vaulted(6), "b.yml": vaulted(7), "c.yml": vaulted(8)}
VAULT_PLAYS = [
    play(shell("cp b.yml a.yml")),
    play(show("1", "v | length"), shell("cp c.yml a.yml"), show("2", "v | length"), **A),
    play(show("3", "v | length"), {"include_vars": "a.yml"}, show("4", "v | length"), **A),
]
ROLE = {"defaults/main.yml": OLD, "tasks/main.yml": json.dumps([show("{{ role_name }}")])}
INCLUDED = json.dumps([show("{{ label }}", "'old'")])
LOOKUPS = "[lookup('file', 'f'), lookup('ini', 'k section=s file=i'), lookup('csvfile', 'k file=c')] | join(',')"
CALLS = [
    {"script": "s", "register": "s"}, {"sh": {}, "register": "sh"}, {"py": {}, "register": "py"},
    {"copy": {"src": "f", "dest": "{{ playbook_dir }}/copied"}},
]  # fmt: skip
RESULTS = "[s.stdout | trim, sh.v, py.v, lookup('file', 'copied')] | join(',')"

CASES = {
    "vars_files of a later play": Case({"a.yml": OLD}, [play(write(NEW, "a.yml")), play(show("1"), **A)], "1=new"),
    **{
        f"vars_files within a {strategy} play": Case(
            {},
            [play(show("1"), write(OLD, "a.yml"), show("2"), write(NEW, "a.yml"), show("3"), shell("rm a.yml"), show("4"), strategy=strategy, **A)],
            "1=none 2=old 3=new 4=none",
        )
        for strategy in ("linear", "free")
    },
    "vars_files of a later batch": Case(
        {"a.yml": OLD}, [play(show(HOST), write(NEW, "a.yml"), hosts="h1:h2", serial=1, **A)], "h1=old h2=new"
    ),
    "vars_files of each host": Case(
        {"h1.yml": OLD, "h2.yml": OLD},
        [play(write(NEW, "h2.yml"), show(HOST), hosts="h1:h2", vars_files=[f"{HOST}.yml"])],
        "h1=old h2=new",
    ),
    "vars_files that name the hosts": Case(
        {"a.yml": "v: h1"}, [play(write("v: h2", "a.yml")), play(show(HOST), hosts="{{ v }}", **A)], "h2=h2"
    ),
    "encrypted vars_files": Case(VAULT_FILES, VAULT_PLAYS, "1=7 2=7 3=7 4=8"),
    "encrypted vars_files in 2.16": Case(VAULT_FILES, VAULT_PLAYS, "1=7 2=8 3=8 4=8", is_old=True),
    "extra variables": Case({}, [play(write("x: new", "extra.yml")), play(show("1", "x"))], "1=old"),
    "group_vars in use": Case(
        {"group_vars/all.yml": OLD},
        [play(write(NEW, "group_vars/all.yml")), play(show(HOST), hosts="all"), play(REFRESH, show("refreshed"))],
        "h1=old h2=old h3=old refreshed=old",
    ),
    "host_vars before and after the first task of their host": Case(
        {"host_vars/h1.yml": OLD, "host_vars/h2.yml": OLD},
        [play(write(NEW, "host_vars/h1.yml host_vars/h2.yml host_vars/h3.yml")), play(show(HOST), hosts="all")],
        "h1=old h2=new h3=new",
    ),
    "host_vars of a later batch": Case(
        {"host_vars/h2.yml": OLD},
        [play(show(HOST), write(f"v: {HOST}", "host_vars/h2.yml host_vars/h3.yml"), hosts="all", serial=1)],
        "h1=none h2=h1 h3=h2",
    ),
    "files of added hosts and groups": Case(
        {"host_vars/h1.yml": "", "group_vars/all.yml": ""},
        [
            play(
                write(NEW, "host_vars/added.yml group_vars/g.yml"), {"add_host": {"name": "added"}}, {"group_by": {"key": "g"}},
                write("v: later", "group_vars/g.yml"), show(HOST),
            ),
            play(show(HOST), hosts="added"),
        ],
        "added=new h1=new",
    ),
    "files of a host in a refreshed inventory": Case(
        {"host_vars/h1.yml": ""},
        [play(write("h1\nh4", "hosts"), write(NEW, "host_vars/h4.yml"), REFRESH), play(show(HOST), hosts="h4")],
        "h4=new",
    ),
    "a new host_vars directory": Case(
        {}, [play(shell("mkdir host_vars"), write(NEW, "host_vars/h2.yml")), play(show(HOST), hosts="h2")], "h2=none"
    ),
    "hostvars of a host that has not run": Case(
        {"host_vars/h2.yml": OLD},
        [play(show("1", "hostvars.h2.v"), write(NEW, "host_vars/h2.yml host_vars/h3.yml"), show("2", "hostvars.h2.v ~ hostvars.h3.v"))],
        "1=old 2=newnew",
    ),
    "roles": Case(
        {f"roles/{role}/{name}": text for role in ("used", "unused", "static") for name, text in ROLE.items()},
        [
            play({"include_role": {"name": "used"}}, write(NEW, "roles/*/defaults/main.yml")),
            play({"include_role": {"name": "used"}}, {"include_role": {"name": "unused"}}),
            play(roles=["static"]),
        ],
        "static=old unused=new used=old used=old",
    ),
    "task files": Case(
        dict.fromkeys(("used.yml", "unused.yml", "static.yml"), INCLUDED),
        [
            play({"include_tasks": "used.yml", "vars": {"label": "first"}}, shell("sed -i s/old/new/ *used.yml static.yml")),
            play(*({keyword: f"{name}.yml", "vars": {"label": name}} for keyword, name in (("include_tasks", "used"), ("include_tasks", "unused"), ("import_tasks", "static")))),
        ],
        "first=old static=old unused=new used=old",
    ),
    "templates that keep their size and time": Case(
        {"t": "old,{% include 'i' %}", "i": "old"},
        [play(show("1", "lookup('template', 't')"), shell("cp -p i time; sed -i s/old/new/ t i; touch -r time i"), show("2", "lookup('template', 't')"))],
        "1=old,old 2=new,new",
    ),
    "lookups": Case(
        {"f": "old", "i": "[s]\nk=old", "c": "k\told"},
        [play(show("1", "v"), shell("sed -i s/old/new/ f i c"), show("2", "v"), vars={"v": f"{{{{ {LOOKUPS} }}}}"})],
        "1=old,old,old 2=new,new,new",
    ),
    "scripts, modules and sources": Case(
        {
            "f": "old",
            "s": "#!/bin/sh\necho old",
            "library/sh": """#!/bin/sh\n# WANT_JSON\necho '{"v": "old"}'""",
            "library/py.py": "from ansible.module_utils.basic import AnsibleModule\nAnsibleModule({}).exit_json(v='old')",
        },
        [play(*CALLS, show("1", RESULTS), shell("sed -i s/old/new/ f s library/*"), *CALLS, show("2", RESULTS))],
        "1=old,old,old,old 2=new,new,old,new",
    ),
}  # fmt: skip


def shown_by(command: Sequence[str], case: Case, project: CommandLine) -> str:
    common = {"hosts": "h1\nh2\nh3", "password": "password", "extra.yml": "x: old", "site.yml": json.dumps(case.plays)}
    project.write({**common, **case.files})
    options = ["-i", "hosts", "-c", "local", "--vault-password-file", "password", "-e", "@extra.yml"]
    environment = {**project.environ, "ANSIBLE_PYTHON_INTERPRETER": sys.executable}
    if case.is_old:
        environment["PYPLAY_COMPAT"] = "2.16"
    done = run_command([*command, "site.yml", *options], cwd=project.root, env=environment)
    assert done.returncode == 0, done.stdout + done.stderr
    return " ".join(sorted(re.findall(r'"msg": "@(.*)@"', done.stdout)))


@pytest.mark.long
@pytest.mark.gate_cases(
    "vars_files of a later play",
    "vars_files within a free play",
    "vars_files of a later batch",
    "vars_files of each host",
    "host_vars before and after the first task of their host",
    "scripts, modules and sources",
)
@pytest.mark.parametrize("name", CASES)
def test_a_run_uses_this_content(name: str, pyplay: CommandLine) -> None:
    assert shown_by(PYPLAY, CASES[name], pyplay) == CASES[name].shown


@pytest.mark.parity
@pytest.mark.full
@pytest.mark.skipif(not (ORACLE and OLD_ORACLE), reason="PYPLAY_ORACLE and PYPLAY_OLD_ORACLE name no directories")
@pytest.mark.parametrize("name", CASES)
def test_ansible_core_uses_the_same_content(name: str, pyplay: CommandLine) -> None:
    case = CASES[name]
    assert shown_by([f"{OLD_ORACLE if case.is_old else ORACLE}/ansible-playbook"], case, pyplay) == case.shown


@pytest.mark.long
def test_only_a_strict_apply_stops_if_a_rewritten_variable_differs_from_the_plan(pyplay: CommandLine) -> None:
    deploy = {"copy": {"dest": "{{ playbook_dir }}/deployed", "content": "{{ v }}"}}
    pyplay.write({"a.yml": OLD, "site.yml": json.dumps([play(write(NEW, "a.yml"), deploy, hosts="localhost", **A)])})
    done = pyplay("apply", "site.yml", "--auto-approve", "--strict")
    assert (done.code, (pyplay.root / "deployed").exists()) == (6, False), done.out + done.err
    pyplay.write({"a.yml": OLD})
    done = pyplay("apply", "site.yml", "--auto-approve")
    assert (done.code, (pyplay.root / "deployed").read_text()) == (0, "new"), done.out + done.err
