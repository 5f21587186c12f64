"""`doctor` judges the switch: it is blocked only by what ansible-core would run, and its advice fits both programs."""

from __future__ import annotations

import json
import os
import subprocess

import pytest

from pyplay.base.config.validation import unknown_in_file, unknown_variables
from pyplay.commands.doctor.pins import pinned_minor
from pyplay.language.collections.homes import home_hint, install_hint

HOST = "one ansible_connection=local ansible_python_interpreter=/usr/bin/python3\n"
TOOLS = "collections/ansible_collections/community/general"
VAULT = "$ANSIBLE_VAULT;1.1;AES256\n" + f"{'00' * 32}\n{'00' * 32}\n{'00' * 16}".encode().hex()
CONFIG = "[defaults]\ninventory = hosts\n"
PROJECTS = {  # the play, other files, and the sections that have findings
    "sound": ("", {}, ""),
    "second inventory absent": ("", {"ansible.cfg": "[defaults]\ninventory = hosts, more"}, "warning"),
    "only inventory absent": ("", {"ansible.cfg": "[defaults]\ninventory = more"}, "step"),
    "inventory plugin absent": ("", {"ansible.cfg": "[defaults]\ninventory = a.yml", "a.yml": "plugin: a.b.c"}, "step"),
    "inventory broken at its end": ("", {"hosts": f"{HOST}[x\n"}, "blocker"),
    "inventory broken at its start": ("", {"hosts": f"[x\n{HOST}"}, "error"),
    "password file absent": ("", {"ansible.cfg": f"{CONFIG}vault_password_file = .pass"}, "step"),
    "password not given": ("tasks: [debug: ]", {"group_vars/all.yml": VAULT}, "step"),
    "vars file absent": ("vars_files: [secrets.yml], tasks: [debug: ]", {}, ""),
    "local file absent": ("tasks: [import_tasks: generated.yml]", {}, "step"),
    "role absent": (
        "roles: [dns], tasks: [{command: 'true', notify: reload}, debug: {msg: '{{ 1 | zone }}'}]",
        {"requirements.yml": "[dns]"},
        "step",
    ),
    "files locked": ("", {"group_vars/all.yml": "\0GITCRYPT\0abc"}, "step"),
    "lookup absent": ("tasks: [{debug: , with_a.b.tree: x}, debug: {msg: \"{{ lookup('a.b.tree') }}\"}]", {}, "step"),
    "role without a source": ("roles: [dns]", {}, "step"),
    "collection absent": (
        "tasks: [a.b.c: ]",
        {"ansible.cfg": f"{CONFIG}callbacks_enabled = a.b.log\n[acme]\ntoken = 1"},
        "step",
    ),
    "callback absent": ("", {"ansible.cfg": f"{CONFIG}callbacks_enabled = a.b.log"}, "step_if_reached"),
    "cache absent": ("", {"ansible.cfg": f"{CONFIG}fact_caching = a.b.store"}, "step_if_reached"),
    "collection without the module": ("tasks: [ufw: ]", {f"{TOOLS}/plugins/modules/other.py": ""}, "error"),
    "unknown keyword": ("taks: []", {}, "error"),
    "unknown option": ("tasks: [ping: {dta: 1}]", {}, "error"),
    "unknown filter": ("tasks: [debug: {msg: '{{ 1 | nope }}'}]", {}, "error"),
    "unknown strategy": ("strategy: nope, tasks: [debug: ]", {}, "error"),
    "refused option": ("tasks: [copy: {content: a, dest: ./a, raw: true}]", {}, "blocker"),
    "refused boolean": ("tasks: [fetch: {src: hosts, dest: got, fail_on_missing: maybe}]", {}, "blocker"),
    "internals of ansible-core": (
        "tasks: [debug: {msg: '{{ 1 | own }}'}]",
        {
            "filter_plugins/own.py": "import ansible.executor.play_iterator\n"
            "class FilterModule:\n def filters(self): return {'own': str}"
        },
        "blocker",
    ),
}


def write(pyplay, play: str, files: dict[str, str]) -> None:
    play = f"- {{hosts: all, gather_facts: false, {play or 'tasks: [debug: ]'}}}"
    pyplay.write({"ansible.cfg": CONFIG, "hosts": HOST, "site.yml": play, **files})


def report(pyplay, play: str, files: dict[str, str]) -> dict:
    write(pyplay, play, files)
    done = pyplay("doctor", "--json", "site.yml")
    document = json.loads(done.out)
    assert (done.code, done.err, document["format_version"]) == (int(not document["ready"]), "", 1)
    return document


def sections(document: dict) -> str:
    return " ".join(sorted({each["section"] for each in document["findings"]} - {"not_checked", "found"}))


@pytest.mark.parametrize("name", PROJECTS)
def test_a_cause_has_findings_of_one_kind(pyplay, name: str) -> None:
    play, files, expected = PROJECTS[name]
    document = report(pyplay, play, files)
    assert sections(document) == expected, document
    assert document["verdict"].startswith("Blocked") == (expected == "blocker")
    assert document["ready"] == (expected not in ("blocker", "error", "step"))


@pytest.mark.parity
@pytest.mark.full
@pytest.mark.skipif(not os.environ.get("PYPLAY_ORACLE"), reason="PYPLAY_ORACLE names no ansible-core")
@pytest.mark.parametrize("name", PROJECTS)
def test_ansible_core_runs_what_is_blocked_or_ready_and_nothing_else(pyplay, name: str) -> None:
    play, files, expected = PROJECTS[name]
    write(pyplay, play, files)
    command = [f"{os.environ['PYPLAY_ORACLE']}/ansible-playbook", "site.yml"]
    environ = {"HOME": str(pyplay.root), "PATH": "/usr/bin:/bin", "LANG": "C.UTF-8"}
    done = subprocess.run(
        command, cwd=pyplay.root, env=environ, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    assert (done.returncode == 0 and "ok=1" in done.stdout) == (expected not in ("error", "step")), done


@pytest.mark.parametrize(("text", "minor"), [
    ("ansible-core==2.19.3", 19), ("ansible_core ~= 2.16.1  # not 2.19", 16), ("ansible==9.*", 16), ("ansible 12.0.0", 19),
    ("ansible-core>=2.15,<2.19", 18), ("ansible<12.1", 19), ("ansible==2.9.27", 9), ("ansible-core>=2.20,<3", 20),
    ('ansible = "^10.6.0"', 17), ('ansible-core = {version = "==2.18.1"}', 18), ('deps = ["a", "ansible (>=11,<12)"]', 18),
    ('name = "ansible-core"\nversion = "2.17.4"', 17), ("ansible-core>=2.15", None), ('ansible-core = "^2.16"', None),
    ("ansible-lint==6.1", None), ("# ansible==9", None), ("ansible\n2", None), ("ansible-core!=2.19.0", None),
])  # fmt: skip
def test_the_pinned_release(text: str, minor: int | None) -> None:
    assert pinned_minor(text) == minor


@pytest.mark.parametrize(("pin", "task", "expected", "compat"), [
    ("2.19", "{ping: }", "", ""), ("2.17", "{ping: }", "difference", "2.16"),
    ("2.17", "{ping: , vars: [a: 1]}", "step", "2.16"), ("2.19", "{ping: , vars: [a: 1]}", "error", ""),
    ("2.19", "{user: {name: a, append: true}}", "step", "2.18"), ("2.19", "{ping: , when: [a, '{{ b }} > 1']}", "error_if_reached", ""),
    ("2.19", "{yum_repository: {name: a, state: absent, keepcache: '1'}}", "step", "2.18"),
    ("2.16", "{ping: , when: a | length}", "step", "2.16"), ("2.19", "{ping: , when: a | length}", "step", ""),
])  # fmt: skip
def test_the_advice_fits_the_pin(pyplay, pin: str, task: str, expected: str, compat: str) -> None:
    document = report(pyplay, f"tasks: [{task}]", {"requirements.txt": f"ansible-core=={pin}.1"})
    assert (sections(document), document["pinned"]) == (expected, {"version": pin, "file": "requirements.txt"}), (
        document
    )
    assert [value for value in ("2.16", "2.18") if f"compat = {value}" in str(document)] == [compat] * bool(compat)


@pytest.mark.parametrize(("entry", "step"), [
    ("", "'community.docker:<4'"), ("community.docker", "'community.docker:<4'"),
    ("{name: community.docker, version: 3.4.0}", "-r requirements.yml"),
])  # fmt: skip
def test_a_dropped_module_needs_a_version_that_has_it(pyplay, entry: str, step: str) -> None:
    document = report(pyplay, "tasks: [docker_compose: ]", {"requirements.yml": f"collections: [{entry}]"})
    assert [each["message"] for each in document["findings"] if each["section"] == "step"] == [f"pyplay install {step}"]


def test_the_playbook_of_a_collection_comes_with_it(pyplay) -> None:
    files = {"site.yml": "- import_playbook: a.b.setup", "requirements.yml": "collections: [a.b]"}
    steps = [each["message"] for each in report(pyplay, "", files)["findings"] if each["section"] != "not_checked"]
    assert steps == ["pyplay install -r requirements.yml"]


def test_the_hints_of_a_run_name_that_version_too() -> None:
    assert install_hint("community.general.rax").endswith("pyplay install 'community.general:<9'")
    assert home_hint("inventory", "k8s").endswith("(pyplay install 'kubernetes.core:<6')")
    assert install_hint("kubernetes.core.k8s").endswith("pyplay install kubernetes.core")


@pytest.mark.parametrize(("section", "key", "hint"), [
    ("defaults", "become_method", "it belongs under [privilege_escalation]"),
    ("ssh_connection", "forks", "it belongs under [defaults]"),
    ("defaults", "color_ok", "write it as 'ok' under [colors]"),
    ("defaults", "compat", "it belongs under [pyplay]"),
])  # fmt: skip
def test_a_misplaced_setting_is_sent_where_both_programs_read_it(tmp_path, section: str, key: str, hint: str) -> None:
    (path := tmp_path / "ansible.cfg").write_text(f"[{section}]\n{key} = 1\n")
    assert [error.help for error in unknown_in_file(str(path), ())] == [hint]


def test_a_variable_of_ansible_is_not_corrected_to_one_of_pyplay() -> None:
    assert "PYPLAY" not in unknown_variables({"ANSIBLE_COMPATIBLE_VERSION": "1"}, ())[0].help
