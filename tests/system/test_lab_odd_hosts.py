"""One everyday playbook on hosts of many shapes. pyplay and ansible-core must both leave what `RESULTS` and `STATE` say.

This is the table "Shapes of hosts" of `docs/internals/host-matrices.md`. Each run gets a freshly booted host.
"""

import io
import json
import os
import random
import re
import subprocess
import tarfile
from dataclasses import dataclass, field
from pathlib import Path

import pytest

PROJECT = Path(__file__).with_name("odd_hosts")
DOCS = Path(__file__).parents[2] / "docs/internals/host-matrices.md"
HOST = "odd1"


@dataclass(frozen=True)
class Shape:
    """`script` gives a host the shape, with the Debian `packages`. `core` says why ansible-core is not held to it."""

    name: str
    what: str
    script: str = ""
    packages: str = ""
    variables: dict = field(default_factory=dict)
    core: str = ""


def shell(path, packages, **more):
    return Shape(Path(path).name, f"login shell `{path}`", f"usermod -s {path} odd", packages, **more)


def locale(name, charmap, what="", **more):
    script = f"localedef -i de_DE -f {charmap} de_DE.{charmap}; echo 'export LC_ALL=de_DE.{charmap} LANGUAGE=de' > ~odd/.bashrc"
    return Shape(name, f"locale `de_DE.{charmap}`{what}", script, "locales", **more)


HARDENED = """
for d in /tmp /var/tmp; do mount -t tmpfs -o noexec,nosuid,mode=1777 odd $d; done
mount --bind ~odd ~odd; mount -o remount,ro,bind ~odd
"""
NOISY = (
    r"""printf '%s\n' 'echo "Welcome {friend}"; echo "quota: 91%" >&2; printf "\033[1mno newline\377"' > ~odd/.bashrc"""
)
DOAS = "rm /etc/sudoers.d/odd; echo 'permit nopass odd' > /etc/doas.conf; chmod 4755 /usr/bin/doas"
REQUIRETTY = "echo 'Defaults requiretty' > /etc/sudoers.d/tty"
NO_TERMINAL = "echo 'PermitTTY no' > /etc/ssh/sshd_config.d/odd.conf; systemctl restart ssh"
BUSYBOX = """
usermod -s /bin/sh odd
mkdir -p /opt/odd/bin /opt/odd/sbin /opt/odd/empty
cd /usr/bin; cp -a busybox nohup python3 $(readlink python3) sudo crontab systemctl getent /opt/odd/bin
cd /usr/sbin; cp -a useradd usermod userdel groupadd groupmod groupdel unix_chkpwd dropbear /opt/odd/sbin
for a in $(busybox --list); do [ -e /opt/odd/bin/$a ] || ln -s busybox /opt/odd/bin/$a; done
dropbearconvert openssh dropbear /etc/ssh/ssh_host_ed25519_key /etc/odd.key
systemctl stop ssh
systemd-run -q -p Type=forking -p BindPaths='/opt/odd/bin:/usr/bin /opt/odd/sbin:/usr/sbin /opt/odd/empty:/usr/lib/openssh' \\
    /usr/sbin/dropbear -s -r /etc/odd.key
"""
SPACES = "mkdir '/opt/App Support'; ln -s /usr/bin/python3 '/opt/App Support/python'"
OPENSSH, NO_OPENSSH = {"ansible_connection": "openssh"}, "not run: it has no such connection"

SHAPES = (
    Shape("plain", "Debian as it comes"),
    shell("/usr/bin/fish", "fish"),
    shell("/usr/bin/tcsh", "tcsh"),
    shell("/usr/bin/bsd-csh", "csh"),
    shell("/usr/bin/zsh", "zsh"),
    shell("/usr/bin/mksh", "mksh"),
    shell("/usr/bin/ksh93", "ksh93u+m"),
    shell("/usr/bin/dash", ""),
    Shape("hardened", "`/tmp` and `/var/tmp` noexec, home read-only", HARDENED, variables={"ansible_async_dir": "/var/tmp/jobs"}, core="fails: it cannot create `remote_tmp`"),
    Shape("small", "`/tmp` and `/var/tmp` smaller than the archive", "for d in /tmp /var/tmp; do mount -t tmpfs -o size=512k,mode=1777 odd $d; done"),
    locale("german", "UTF-8"),
    locale("latin1", "ISO-8859-1", core="fails: a third-party module cannot name the file with `€`"),
    locale("latin1-3.6", "ISO-8859-1", ", Python 3.6", variables={"ansible_python_interpreter": "3.6"}, core="not run: it needs a newer Python"),
    Shape("noisy", "a `.bashrc` that prints, without a final line break", NOISY, core="fails: `fetch` from `~user`"),
    Shape("doas", "`doas` instead of `sudo`", DOAS, "opendoas", {"ansible_become_method": "community.general.doas", "escalate": "doas"}, core="not run: it needs a collection"),
    Shape("requiretty", "`Defaults requiretty`", REQUIRETTY),
    Shape("requiretty-openssh", "`Defaults requiretty`, `connection: openssh`", REQUIRETTY, variables=OPENSSH, core=NO_OPENSSH),
    Shape("no-terminal", "`PermitTTY no`", NO_TERMINAL),
    Shape("no-terminal-openssh", "`PermitTTY no`, `connection: openssh`", NO_TERMINAL, variables=OPENSSH, core=NO_OPENSSH),
    Shape("busybox", "Dropbear and BusyBox, without bash, sftp or scp", BUSYBOX, "busybox dropbear-bin", core="fails: `unarchive`, and an unprivileged `become_user`"),
    Shape("spaces", "Python at a path with a space", SPACES, variables={"ansible_python_interpreter": "/opt/App Support/python"}),
)  # fmt: skip

RESULTS = {  # by task: its status, and then its lines of output, joined by |
    "setup": "ok",
    "group": "changed",
    "user": "changed",
    "directory": "changed",
    "copy": "changed",
    "template": "changed",
    "lineinfile": "changed",
    "link": "changed",
    "unarchive": "changed",
    "unarchive_again": "ok",
    "cron": "changed",
    "cron_again": "ok",
    "service": "changed",
    "failing_command": "failed",
    "shell": "changed it's ü! A  b|x",
    "script_as_root": "changed root:2:a b! ü:",
    "script_as_login": "changed odd:1:plain:set",
    "raw_as_login": "changed one|odd",
    "raw_as_root": "changed root|two!",
    "copy_as_app": "changed",
    "command_as_app": "changed /srv/app/x/mine",
    "script_as_app": "changed app:1:other:",
    "fetch": "changed",
    "async": "changed odd",
    "escalating_command": "changed root",
    "escalating_raw": "changed root",
    "server_as_root": "changed started",
    "server_as_login": "changed started",
    "third_party": "ok True",
    "secret_argument": "changed",
    "no_log": "changed",
}
LOOK = r"""
cd /srv/app; find . -mindepth 1 -printf '%p %u %m\n' | LC_ALL=C sort; cat link; getent passwd app; crontab -l -u app | tail -n 1
systemctl is-active odd; ps -eo user,args | grep -o '^[a-z]* .*sleep 77[12]$' | tr -s ' ' | sort
find /tmp /var/tmp /dev/shm /root /home -name '*pyplay*' -o -name 'ansible-*tmp*'
journalctl --sync; journalctl -q -o cat SYSLOG_FACILITY=21 | grep -o 'path=/srv/app/x\|walnut-4417\|hidden-task' | sort -u
"""
STATE = """\
./app.conf root 644
./größe€.sh root 750
./link root 777
./x app 755
./x/mine app 600
./x/packed root 644
host=odd1
port=8 ü
app:x:1600:1600:Jürgen:/home/app:/bin/sh
5 * * * * echo grün
active
odd sleep 772
root sleep 771
path=/srv/app/x
"""


@pytest.fixture(scope="module")
def booted():
    """Take the host down after the last test."""
    yield
    if os.environ.get("PYPLAY_LAB"):
        subprocess.run([os.environ["PYPLAY_LAB"], "down", HOST], capture_output=True, check=False)


@pytest.fixture
def arguments(lab, shape, booted):  # only for its teardown
    """Give a fresh host the shape, and return the arguments that run the playbook there."""
    lab("reset", HOST) if HOST in lab("status") else lab("up", "1", "--prefix", HOST[:-1])
    if shape.packages:
        lab.bring(HOST, shape.packages.split())
    lab.exec(HOST, f"set -e\n{(PROJECT / 'prepare.sh').read_text()}{shape.script}", check=True)
    content = random.Random(0).randbytes(1 << 20)  # only has to resist compression
    with tarfile.open(lab.directory / "a.tar.gz", "w:gz") as archive:
        member = tarfile.TarInfo("packed")
        member.size = len(content)
        archive.addfile(member, io.BytesIO(content))
    variables = {
        "ansible_host": re.search(rf"^{HOST} +(\S+)", lab("status"), re.MULTILINE)[1],
        "ansible_user": "odd",
        "ansible_ssh_private_key_file": str(lab.state / "id_ed25519"),
        "ansible_ssh_common_args": f"-F none -o UserKnownHostsFile={lab.state}/known_hosts -o IdentityAgent=none",
        "ansible_syslog_facility": "LOG_LOCAL5",
        "archive": str(lab.directory / "a.tar.gz"),
        "out": str(lab.directory / "out"),
        "escalate": "sudo",
        **shape.variables,
    }
    if variables.get("ansible_python_interpreter") == "3.6":
        found = lab.exec(HOST, "ls /opt/pythons/3.6.*/bin/python3.6").split() or pytest.skip(
            "the lab has no Python 3.6"
        )
        variables["ansible_python_interpreter"] = found[0]
    inventory = lab.write("hosts.json", json.dumps({"all": {"hosts": {HOST: variables}}}))
    return ["-i", str(inventory), str(PROJECT / "everyday.yml")]


def outcome(lab):
    """Return the status and the output of each task, and the state of the host."""
    results = json.loads((lab.directory / "out").read_text())
    summary = {}
    for name, result in results.items():
        status = "failed" if result.get("failed") else "changed" if result["changed"] else "ok"
        summary[name.removeprefix("result_")] = f"{status} {'|'.join(result.get('stdout', '').splitlines())}".strip()
    assert (lab.directory / f"out.d/{HOST}/home/app/.profile").is_file()
    return summary, lab.exec(HOST, LOOK)


@pytest.mark.lab
@pytest.mark.full
@pytest.mark.parametrize("shape", SHAPES, ids=lambda shape: shape.name)
def test_pyplay_on_a_shape(lab, arguments):
    run = lab.pyplay(*arguments, "-v")
    assert run.code == 0, run.out + run.err
    assert outcome(lab) == (RESULTS, STATE), run.out
    assert "walnut-4417" not in run.out


@pytest.mark.lab
@pytest.mark.sweep
@pytest.mark.parametrize("shape", [each for each in SHAPES if not each.core], ids=lambda shape: shape.name)
def test_ansible_core_on_a_shape(lab, shape, arguments):
    if not os.environ.get("PYPLAY_ORACLE"):
        pytest.skip("PYPLAY_ORACLE names no directory with ansible-playbook")
    words = [*arguments, "-v"]
    lab.exec(HOST, "touch /run/slowly")
    environment = lab.environment(ANSIBLE_SSH_ARGS="-o ControlMaster=auto -o ControlPersist=3s")
    done = subprocess.run(
        [f"{os.environ['PYPLAY_ORACLE']}/ansible-playbook", *words], env=environment, stdin=subprocess.DEVNULL,
        capture_output=True, text=True, errors="replace", check=False,
    )  # fmt: skip
    assert done.returncode == 0, done.stdout + done.stderr
    assert outcome(lab) == (RESULTS, STATE), done.stdout


def test_the_manual_has_this_table():
    wanted = [f"| {shape.what} | {shape.core or 'the same'} |" for shape in SHAPES]
    part = DOCS.read_text("utf-8").partition("## Shapes of hosts")[2].partition("\n## ")[0]
    assert re.findall(r"^\| (?!shape|---).*$", part, re.MULTILINE) == wanted, "\n".join(["it should be:", *wanted])
