"""ansible-core, a regular run and an apply leave the same host, also when a second step changes the options."""

import json
import os
import re
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest
from cores import NEW, needs_new
from hosts import IS_DEBIAN_13

pytestmark = [pytest.mark.lab, needs_new, pytest.mark.full]

CORE, REGULAR, APPLY = HOSTS = ("h1", "h2", "h3")
STATUS = re.compile(r"^TASK \[(.*?)\].*\n(?:(?!TASK ).*\n)*?(ok|changed|fatal|skipping): \[", re.MULTILINE)


def run_step(lab, host, tasks):
    """Run `tasks` on `host` with that host's program, and return the status of each by its name."""
    tasks = [{"name": name, **task, "ignore_errors": True} for name, task in tasks.items()]
    play = {"hosts": host, "become": True, "gather_facts": False, "tasks": tasks}
    words = ["-i", str(lab.directory / "inventory"), str(lab.write(f"{host}/site.yml", json.dumps([play])))]
    if host == CORE:
        collections = os.environ["PYPLAY_ORACLE_COLLECTIONS"]
        environment = lab.environment(ANSIBLE_PIPELINING="1", ANSIBLE_COLLECTIONS_PATH=collections)
        command = [f"{NEW}/ansible-playbook", *words]
    else:
        environment = lab.environment()
        command = lab.command_line(*(["apply", "--auto-approve", "-v"] if host == APPLY else []), *words)
    done = subprocess.run(
        command,
        cwd=lab.directory / host,
        env=environment,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    statuses = dict(STATUS.findall(done.stdout))
    return {task["name"]: statuses[task["name"]] for task in tasks}


def three_ways(lab, setup, steps, reading, cleanup):
    """Return, for each step and each host, the tasks' statuses and the lines that the script `reading` prints."""
    same_sudo = "ansible_become_exe=sudo-rs" if IS_DEBIAN_13 else ""  # h3 has no other, and it keeps another umask
    (lab.directory / "inventory").symlink_to(lab.inventory(hosts=" ".join(HOSTS), extra=same_sudo))

    def on(host):
        try:
            lab.exec(host, f"set -e\n{setup}", check=True)
            return [(run_step(lab, host, tasks), sorted(lab.exec(host, reading).splitlines())) for tasks in steps]
        finally:
            lab.exec(host, cleanup)

    with ThreadPoolExecutor() as threads:
        return list(zip(*threads.map(on, HOSTS), strict=True))


def assert_same(steps):
    for core, regular, applied in steps:
        assert regular == core
        assert applied == core


UNIT_FUNCTIONS = r"""
lib=/lib/systemd/system
static() { printf '[Service]\nExecStart=/bin/sleep infinity\n' >$lib/$1.service; }
unit() { static $1; printf '[Install]\n%b\n' "$2" >>$lib/$1.service; }
plain() { unit $1 "WantedBy=multi-user.target\n$2"; }
enable() { systemctl -q --no-reload enable "$@"; }
script() {
    printf '#!/bin/sh\n### BEGIN INIT INFO\n# Provides: %s\n# Default-Start: 2 3 4 5\n# Default-Stop: 0 1 6\n### END INIT INFO\n' $1 >/etc/init.d/$1
    chmod +x /etc/init.d/$1
    for level in 2 3 4 5; do ln -s ../init.d/$1 /etc/rc$level.d/${2}01$1; done
}
mask() { ln -s /dev/null /etc/systemd/system/$1.service; }
"""
# How each kind of unit is made, and what follows $n in the task's name.
UNITS = {
    "disabled": ("plain $n", ""),
    "enabled": ("plain $n; enable $n", ""),
    "enabled until the next boot": ("plain $n; enable --runtime $n", ""),
    "alias from the unit's own file": ("plain $n-real Alias=$n.service; enable $n-real", ""),
    "packaged alias of an enabled unit": ("plain $n-real; enable $n-real; ln -s $n-real.service $lib/$n.service", ""),
    "packaged alias of a disabled unit": ("plain $n-real; ln -s $n-real.service $lib/$n.service", ""),
    "alias of a static unit": ("static $n-real; ln -s $n-real.service $lib/$n.service", ""),
    "static": ("static $n", ""),
    "indirect and disabled": ("plain $n-real; unit $n Also=$n-real.service", ""),
    "indirect and enabled": ("plain $n-real; unit $n Also=$n-real.service; enable $n", ""),
    "template": ("plain $n@ DefaultInstance=one", "@"),
    "template with another instance": ("plain $n@ DefaultInstance=one; enable $n@two", "@"),
    "disabled instance": ("plain $n@; enable $n@two", "@one"),
    "enabled instance": ("plain $n@; enable $n@one", "@one"),
    "masked": ("plain $n; mask $n", ""),
    "enabled and masked": ("plain $n; enable $n; mask $n", ""),
    "disabled init script": ("script $n K", ""),
    "enabled init script": ("script $n S", ""),
    "masked init script": ("script $n S; mask $n", ""),
    "init script beside a unit": ("script $n S; plain $n; enable $n", ""),
    "init script beside a disabled unit": ("script $n S; plain $n", ""),
    "missing": ("true", ""),
}
# The options of the first step, and those of the second.
UNIT_STEPS = [
    ({"enabled": True, "state": "started"}, {"enabled": False, "state": "stopped"}),
    ({"enabled": False}, {"enabled": True}),
    ({"enabled": False, "masked": True}, {"masked": False}),
]
# An apply finds such a failure in its plan, and so makes none of the task's other changes.
INVALID_OPTIONS = {"template": "state", "template with another instance": "state", "missing": "enabled"}
UNIT_FILES = "/etc/systemd/system /run/systemd/system /etc/rc?.d -name '*three*'"
READ_UNITS = f"find {UNIT_FILES} -printf '%p %l\\n'; systemctl list-units --plain --no-legend --state=active 'three*' | cut -d' ' -f1"
REMOVE_UNITS = (
    f"systemctl stop 'three*'; find /lib/systemd/system /etc/init.d {UNIT_FILES} -delete; systemctl daemon-reload"
)


@pytest.mark.parametrize("kind", UNITS)
def test_units(lab, kind):
    script, suffix = UNITS[kind]
    names = [f"three{number}" for number in range(len(UNIT_STEPS))]
    setup = f"{UNIT_FUNCTIONS}for n in {' '.join(names)}; do {script}; done; systemctl daemon-reload"

    def task(name, options):
        valid = {option: value for option, value in options.items() if option != INVALID_OPTIONS.get(kind)}
        return {"systemd": {"name": name + suffix, **(valid or options)}}

    steps = [
        {name: task(name, each) for name, each in zip(names, options, strict=True)}
        for options in zip(*UNIT_STEPS, strict=True)
    ]
    assert_same(three_ways(lab, setup, steps, READ_UNITS, REMOVE_UNITS))


TOP = "/srv/three"
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFkZDVYxJp0Xq6S2S2m1Pz8G0y7yK7Y3S0eQm0m0m0m0"
TTL = "net.ipv4.ip_default_ttl"
COMMIT = "git -c user.name=a -c user.email=a@example.com commit -qm start"
# The modules that tell a plan or an apply from a regular run: the setup, the task, and the options of each step.
BRANCHES = {
    "mount": (
        "true",
        {"ansible.posix.mount": {"path": f"{TOP}/volume", "src": "tmpfs", "fstype": "tmpfs", "state": "ephemeral"}},
        [{"opts": "size=1m,ro"}, {"opts": "size=2m"}],
    ),
    "sysctl": (
        f"printf 'no.such=1\\n{TTL}=63\\n' >sysctl.conf",
        {"ansible.posix.sysctl": {"name": "no.such", "sysctl_file": f"{TOP}/sysctl.conf", "ignoreerrors": True}},
        [{"value": "1"}, {"value": "2"}],
    ),
    "authorized_key": (
        f"echo '{KEY} b' >keys; chmod 644 keys",
        {"ansible.posix.authorized_key": {"user": "plain", "path": f"{TOP}/keys", "manage_dir": False}},
        [{"key": f"{KEY} a\n{KEY} b"}, {"key": f"{KEY} b\n{KEY} c"}],
    ),
    "user": (
        "useradd -M three",
        {"user": {"name": "three", "create_home": False}},
        [{"password_expire_account_disable": 5}, {"password_expire_account_disable": -1}],
    ),
    "file": (
        "touch file",
        {"file": {"state": "directory"}},
        [{"path": f"{TOP}/file/below"}, {"path": f"{TOP}/directory/below"}],
    ),
    "copy": (
        "touch file",
        {"copy": {"src": f"{TOP}/file", "remote_src": True}},
        [{"dest": f"{TOP}/missing/copy"}, {"dest": f"{TOP}/copy"}],
    ),
    "assemble": (
        "mkdir parts; echo a >parts/a; echo b >parts/b",
        {"assemble": {"src": f"{TOP}/parts", "dest": f"{TOP}/whole"}},
        [{"validate": "test -s %s"}, {"validate": "false %s", "delimiter": "-"}],
    ),
    "git": (
        f"git init -q -b main origin; cd origin; touch a; git add a; {COMMIT}; git clone -q . ../checkout",
        {"git": {"repo": f"{TOP}/origin", "dest": f"{TOP}/checkout", "version": "main", "update": False}},
        [{"archive": f"{TOP}/one.tar"}, {"archive": f"{TOP}/two.tar"}],
    ),
    "unarchive": (
        "mkdir out; echo a >a; tar -cf a.tar a",
        {"unarchive": {"src": f"{TOP}/a.tar", "dest": f"{TOP}/out", "remote_src": True}},
        [{"mode": "0600"}, {"mode": "0640", "owner": "plain"}],
    ),
}
READ_BRANCHES = f"""
cd {TOP}; find . -name .git -prune -o -printf '%p %y %m %u\\n'; grep -s . keys sysctl.conf whole
findmnt -no OPTIONS volume; sysctl {TTL}; grep ^three: /etc/shadow
"""
REMOVE_BRANCHES = f"umount {TOP}/volume; rm -rf {TOP}; userdel three; sysctl {TTL}=64"


@pytest.mark.parametrize("module", BRANCHES)
def test_modules_that_know_of_plans(lab, module):
    setup, task, options = BRANCHES[module]
    ((action, common),) = task.items()
    steps = [{module: {action: common | each}} for each in options]
    assert_same(three_ways(lab, f"mkdir {TOP}; cd {TOP}; {setup}", steps, READ_BRANCHES, REMOVE_BRANCHES))
