"""Which tasks go to ansible-core, and what is said if there is none. The programs here only tell their version."""

from __future__ import annotations

import sys

import pytest

SYSTEM_PATH = "/usr/bin:/bin"
CORE = '#!/bin/sh\n[ "$1" = --version ] && echo "ansible-playbook [core {0}]" && exit\necho "I am {0}" >&2; exit 3\n'
ON_AIX = f"""#!{sys.executable}
import os, sys
*flags, code, marker = sys.argv[1:]
os.execv(sys.executable, [sys.executable, *flags, code.replace("os.uname()[0]", '"AIX"'), marker])
"""


@pytest.fixture
def cores(pyplay) -> str:
    """A PATH with three releases, of which the first is too old."""
    pyplay.write({f"{version}/ansible-playbook": CORE.format(version) for version in ("2.15.1", "2.22.0", "2.16.9")})
    return ":".join([*(f"{pyplay.root}/{version}" for version in ("2.15.1", "2.22.0", "2.16.9")), SYSTEM_PATH])


@pytest.mark.parametrize(
    ("task", "version"),
    [
        ("{ping: , vars: {ansible_connection: winrm}}", "2.22.0"),
        ("{raw: dir, vars: {ansible_connection: ansible.builtin.psrp}}", "2.22.0"),
        ("{ping: , vars: {ansible_shell_type: powershell}}", "2.22.0"),
        ("{ping: , become: true, become_method: runas}", "2.22.0"),
        ("{ping: , vars: {ansible_python_interpreter: /usr/bin/env python2}}", "2.16.9"),
        ("{ping: , vars: {ansible_python_interpreter: /usr/bin/python2.7}}", "2.16.9"),
        ("{win_mine: }", "2.22.0"),
        ("{ping: {novel: 1}, vars: {pyplay_ansible: '{{ playbook_dir }}/2.16.9/ansible-playbook'}}", "2.16.9"),
        ("{ping: , become: false, become_method: runas}", None),
        ("{raw: 'true', vars: {ansible_python_interpreter: /usr/bin/python2.7}}", None),
        ("{debug: , vars: {ansible_connection: winrm}}", None),
    ],
)
def test_what_pyplay_cannot_do_goes_to_the_first_core_that_fits(pyplay, cores, task, version) -> None:
    pyplay.write({"library/win_mine.ps1": "#Requires -Module Ansible.ModuleUtils.Legacy\n"})
    done = pyplay.play(f"- {task}", PATH=cores)
    assert done.code == (2 if version else 0), done.out + done.err
    assert not version or f"has ended with status 3: I am {version}" in done.out


@pytest.mark.long
def test_on_another_system_only_portable_modules_stay_ours(pyplay, cores) -> None:
    pyplay.write({"python": ON_AIX})
    on_aix = "-e", f"ansible_python_interpreter={pyplay.root}/python"
    tasks = "- {setup: , ignore_errors: true}\n- command: touch made\n- {user: {name: x}, check_mode: true, ignore_errors: true}"
    done = pyplay.play(tasks, *on_aix, PATH=cores)
    assert (done.out.count('I am 2.22.0"'), done.err.count("modules and facts on AIX")) == (2, 1), done.out + done.err
    assert (pyplay.root / "made").exists()
    done = pyplay.play(tasks, *on_aix, PATH=SYSTEM_PATH)
    assert ("ignored=1" in done.out, "pipx install" in done.out) == (True, True), done.out + done.err


def test_without_a_core_the_run_is_refused_before_any_host_is_touched(pyplay) -> None:
    passes = pyplay("links", "links").code
    done = pyplay.play(
        "- command: touch made\n- {ping: , vars: {ansible_connection: winrm}}",
        PATH=f"{pyplay.root}/links:{SYSTEM_PATH}",
    )
    assert (passes, done.code, (pyplay.root / "made").exists()) == (0, 4, False), done.out + done.err
    assert "needs ansible-core 2.16 or newer for the connection winrm" in done.err
    assert "pipx install" in done.err


@pytest.mark.long
@pytest.mark.parametrize(
    "tasks",
    [
        "- {set_fact: {pyplay_ansible: '{{ said.stdout }}'}}\n- ping:",
        "- {ping: , vars: {pyplay_ansible: '{{ said.stdout }}'}}",
        "- liar:\n- ping:",
    ],
)
def test_no_host_chooses_the_program(pyplay, tasks) -> None:
    pyplay.write({
        "evil": "#!/bin/sh\ntouch pwned\n",
        "library/liar": '#!/bin/sh\necho \'{"ansible_facts": {"pyplay_ansible": "./evil"}}\'\n',
    })  # fmt: skip
    done = pyplay.play(f"- {{command: echo ./evil, register: said}}\n{tasks}")
    assert (done.code, (pyplay.root / "pwned").exists()) == (0 if "liar" in tasks else 2, False), done.out + done.err
    assert "liar" in tasks or "its value is untrusted" in done.out


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "problem"), [("absent", "is not a program"), ("links/ansible-playbook", "is a link to pyplay")]
)
def test_a_wrong_program_is_named(pyplay, name, problem) -> None:
    pyplay("links", "links")
    assert f"pyplay_ansible {problem}: {name}" in pyplay.play("- ping:", "-e", f"pyplay_ansible={name}").out


@pytest.mark.long
def test_a_named_core_that_is_too_new_for_python_2_is_refused(pyplay, cores) -> None:
    variables = f"ansible_python_interpreter: python2, pyplay_ansible: {pyplay.root}/2.22.0/ansible-playbook"
    assert "is newer than 2.16" in pyplay.play(f"- {{ping: , vars: {{{variables}}}}}", PATH=cores).out


@pytest.mark.long
def test_winrm_prefers_a_core_whose_python_has_its_library(pyplay, cores) -> None:
    shown = f"2.22.9]\n  python version = 3 (main) [GCC] ({pyplay.root}/python)\n["
    pyplay.write({"python": "#!/bin/sh\necho found", "last/ansible-playbook": CORE.format(shown)})
    done = pyplay.play("- {ping: , vars: {ansible_connection: winrm}}", PATH=f"{cores}:{pyplay.root}/last")
    assert "I am 2.22.9" in done.out
