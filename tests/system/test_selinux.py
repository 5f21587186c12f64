"""pyplay beside ansible-core on the lab's host with SELinux enforcing. The tasks are in `selinux/`."""

import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

ORACLE, COLLECTIONS = os.environ.get("PYPLAY_ORACLE"), os.environ.get("PYPLAY_ORACLE_COLLECTIONS")
pytestmark = [
    pytest.mark.selinux,
    pytest.mark.heavy,
    pytest.mark.skipif(not (ORACLE and COLLECTIONS) or os.geteuid() != 0, reason="needs root and PYPLAY_ORACLE"),
]
LAB, TASKS = Path(__file__).parents[2] / "lab/lab", Path(__file__).with_name("selinux")
INVENTORY = Path(os.environ.get("LAB_DIR") or "/var/tmp/lab", "selinux.ini")
CORE, PYPLAY = [f"{ORACLE}/ansible-playbook"], [sys.executable, "-m", "pyplay"]
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
LABELS = r"find /etc /srv /var/www /home /root/.ssh \( -name .git -o -name .ansible \) -prune -o -printf '%p %Z\n'"
USER, SYSTEM = "unconfined_u:object_r:{}:s0".format, "system_u:object_r:{}:s0".format
# Core's label and pyplay's, where core does not ask the policy. docs/reference/tested-hosts.md lists these.
DOCUMENTED = {
    "/home/keyed/.ssh/id_ed25519": (USER("user_home_t"), USER("ssh_home_t")),
    "/home/keyed/.ssh/id_ed25519.pub": (USER("user_home_t"), USER("ssh_home_t")),
    "/var/www/a.repo": (USER("httpd_sys_content_t"), SYSTEM("httpd_sys_content_t")),
    "/var/www/remote/cgi-bin": (USER("var_t"), USER("httpd_sys_content_t")),
    "/var/www/remote/cgi-bin/a": (USER("var_t"), SYSTEM("httpd_sys_script_exec_t")),
}


@pytest.fixture(scope="module")
def shell():
    """Boot the host unless it is up, and return a function that runs a script on it."""
    was_up = INVENTORY.exists()

    def run(script):
        host = dict(word.split("=", 1) for word in shlex.split(INVENTORY.read_text())[1:])
        ssh = ["ssh", "-F", "none", "-p", host["ansible_port"], "-i", host["ansible_ssh_private_key_file"]]
        ssh += [*host["ansible_ssh_common_args"].split(), "root@127.0.0.1", "sh"]
        return subprocess.run(ssh, input=script, stdout=subprocess.PIPE, text=True, check=True).stdout

    try:
        subprocess.run([LAB, "selinux", "up"], check=True)
        assert run("getenforce") == "Enforcing\n"
        run((TASKS / "cache_bytecode.sh").read_text())
        run("python3 -m http.server -b 127.0.0.1 -d /srv 8000 </dev/null >/dev/null 2>&1 &")
        yield run
    finally:
        if not was_up:
            subprocess.run([LAB, "selinux", "down"], check=True)


@pytest.fixture
def play(tmp_path):
    """Return a function that runs a command on the host's inventory, and returns the statuses and facts it prints."""
    shutil.copytree(TASKS, tmp_path, dirs_exist_ok=True)
    (tmp_path / "tree/cgi-bin").mkdir(parents=True)
    (tmp_path / "tree/cgi-bin/a").write_text("a")
    for tasks in TASKS.glob("*.yml"):
        text = f"- {{hosts: all, gather_facts: false, vars: {{key: {KEY}}}, tasks: [import_tasks: {tasks.name}]}}"
        (tmp_path / f"play-{tasks.name}").write_text(text)

    def run(program, *words):
        env = {"PATH": os.environ["PATH"], "HOME": str(tmp_path), "LC_ALL": "C.UTF-8"}
        if program == CORE:
            env |= {"ANSIBLE_COLLECTIONS_PATH": COLLECTIONS, "ANSIBLE_PIPELINING": "1"}
        argv = [*program, *words, "-i", INVENTORY]
        done = subprocess.run(argv, cwd=tmp_path, env=env, input="", capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        return re.findall(r"^(?:ok|changed|fatal|failed)(?=: )|FACTS .*", done.stdout, re.MULTILINE)

    return run


def labels(shell):
    text = re.sub(r"\.\d+\.[-\d@:]+~", ".BACKUP", shell(LABELS))
    return dict(line.rsplit(" ", 1) for line in text.splitlines())


def differences(one, other):
    return {path: (one.get(path), other.get(path)) for path in one | other if one.get(path) != other.get(path)}


def test_files_get_the_labels_that_ansible_core_gives_them(shell, play):
    outcomes = []
    for program in (CORE, PYPLAY):
        shell((TASKS / "prepare.sh").read_text())
        outcomes.append((play(program, "play-writing.yml"), labels(shell)))
    (their_statuses, theirs), (our_statuses, ours) = outcomes
    assert ours["/etc/krb5.keytab"] == "system_u:object_r:krb5_keytab_t:s0"
    assert differences(theirs, ours) == DOCUMENTED
    assert our_statuses == their_statuses


def test_an_undo_restores_the_labels(shell, play):
    shell((TASKS / "prepare.sh").read_text())
    before = labels(shell)
    play(PYPLAY, "apply", "play-undoable.yml", "--auto-approve")
    assert labels(shell)["/var/www/relabelled"].endswith(":etc_t:s0:c1")
    play(PYPLAY, "undo", "last", "--auto-approve")
    assert differences(before, labels(shell)) == {}


def test_booleans_modes_and_facts_are_those_of_ansible_core(shell, play):
    state = "set -e; getenforce; getsebool -a; cat /etc/selinux/config /var/lib/selinux/default/active/booleans.local"
    assert not shell("command -v semanage || true")
    ours, theirs = [(play(program, "play-settings.yml"), shell(state), labels(shell)) for program in (PYPLAY, CORE)]
    assert ours[:2] == theirs[:2]
    assert differences(theirs[2], ours[2]) == {}
