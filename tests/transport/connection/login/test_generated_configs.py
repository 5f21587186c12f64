"""Generated ssh_config files resolve as `ssh -G` resolves them."""

from __future__ import annotations

import os
import random
import shutil
import subprocess

import pytest
from seeds import fresh_seeds

from pyplay.transport.connection.base import ConnectionOptions
from pyplay.transport.connection.login.config import SshConfigs
from pyplay.transport.connection.login.target import plan_login

HOSTS = ("web1", "Web2", "db.example.com", "10.0.0.7", "ann@web1")
PATTERNS = ("*", "web*", "web?", "Web*", "WEB1", "!web1", "*.example.com", "!db.*", "10.0.*", "real*", '"web1"')
CRITERIA = (
    "final", "Final", "canonical", "!canonical", "host web*,!web1", "host REAL*", "!host *.example.com", "host 10.*",
    "originalhost web*", "originalhost db.*,10.*", "user ann", "user Ann", "!user bob*", "localuser *",
    'exec "test %h = real.example.com"', 'exec "test %p = 22"', "!exec false",
)  # fmt: skip
PATHS = ("/k/one", '"/k/a b"', "'/k/a b'", r"/k/a\ b", '/k/"c d"/e', "/k/x#y", r"/k/it\'s", r"/k/a\b", r'"/k/q\"r"')
VALUES = {
    "HostName": ("real.example.com", "%h.example.com", "Real.Example.COM", '"10.0.0.9"', "web1"),
    "User": ("ann", "bob", '"Ann Lee"', r"DOM\ann", r"DOM\\ann", "a#b"),
    "Port": ("22", "2200", '"2201"'),
    "IdentityFile": PATHS,
    "CertificateFile": PATHS,
    "UserKnownHostsFile": (*PATHS, '/k/a "/k/b c"', "/k/%h-%p-%r-%n"),
    "GlobalKnownHostsFile": PATHS,
    "IdentityAgent": (*PATHS, "none"),
    "IdentitiesOnly": ("yes", "no", "True"),
    "Compression": ("yes", '"no"'),
    "StrictHostKeyChecking": ("yes", "no", "off", "accept-new", "ask"),
    "HostKeyAlias": ("fleet", '"other"'),
    "ProxyJump": ("none", "bastion", "me@bastion:2022"),
    "ProxyCommand": ("none", "nc bastion 22"),
    "ServerAliveInterval": ("7", "1m30", "1H5s", "2m"),
    "ConnectionAttempts": ("2", "5"),
}


def generate(choose: random.Random, directory, depth=0):
    """Write a configuration, and return its path."""
    lines = []
    for _ in range(choose.randint(3, 14)):
        kind = choose.random()
        if kind < 0.2:
            lines.append("Host " + " ".join(choose.sample(PATTERNS, choose.randint(1, 3))))
        elif kind < 0.35:
            lines.append("Match " + " ".join(choose.sample(CRITERIA, choose.randint(1, 2))))
        elif kind < 0.4:
            lines.append(choose.choice(("Match all", "Match final all", "", "  # a comment")))
        elif kind < 0.48 and depth < 2:
            lines.append(f'Include "{generate(choose, directory, depth + 1)}"')
        else:
            keyword = choose.choice([*VALUES, "HostName", "User"])
            comment = "" if keyword.startswith("Proxy") else choose.choice(("", " # why", "\t"))
            separator, value = choose.choice((" ", "=", " = ", "\t")), choose.choice(VALUES[keyword])
            lines.append(f"  {choose.choice((keyword, keyword.lower()))}{separator}{value}{comment}")
    path = directory / f"config {choose.getrandbits(32)}"
    path.write_text("\n".join(lines) + "\n")
    path.chmod(0o600)
    return path


def resolved_by_ssh(path, host):
    values = {}
    for line in subprocess.check_output(["ssh", "-G", "-T", "-F", path, host], text=True).splitlines():
        keyword, _, value = line.partition(" ")
        if not value.startswith(("~/.ssh/id_", "/etc/ssh/", os.path.expanduser("~/.ssh/"))):  # noqa: PTH111  # defaults
            values.setdefault(keyword, []).append(value)
    return {keyword: values.get(keyword, []) for keyword in map(str.lower, VALUES)}


def resolved_by_us(path, host):
    plan = plan_login(ConnectionOptions(host=host, ssh_args=f"-F '{path}'"), SshConfigs().get)
    target, given = plan.target, plan.settings.values
    user_files = " ".join(name for name in target.known_hosts[: -1 if "globalknownhostsfile" in given else -2])
    jumps = [f"{jump.user}@{jump.address}:{jump.port}" if jump.user else jump.address for jump in target.jumps]
    return {
        "hostname": [target.address],
        "user": [target.user],
        "port": [str(target.port)],
        "identityfile": list(dict.fromkeys(target.identities)),
        "certificatefile": list(dict.fromkeys(target.certificates)),
        "userknownhostsfile": [user_files] if "userknownhostsfile" in given else [],
        "globalknownhostsfile": [target.known_hosts[-1]] if "globalknownhostsfile" in given else [],
        "identityagent": [target.agent or "none"] if "identityagent" in given else [],
        "identitiesonly": ["yes" if target.identities_only else "no"],
        "compression": ["yes" if target.compression else "no"],
        "stricthostkeychecking": [{"yes": "true", "no": "false"}.get(target.checking, target.checking)],
        "hostkeyalias": [target.key_name] if "hostkeyalias" in given else [],
        "proxyjump": jumps,
        "proxycommand": [target.proxy_command] if target.proxy_command else [],
        "serveraliveinterval": [f"{target.keepalive:.0f}" if "serveraliveinterval" in given else "0"],
        "connectionattempts": [str(target.attempts)],
    }


@pytest.mark.long
@pytest.mark.skipif(not shutil.which("ssh"), reason="needs ssh")
@pytest.mark.generated
def test_a_generated_config_resolves_as_in_ssh(tmp_path):
    for seed in (*range(150), *fresh_seeds(850)):
        choose = random.Random(seed)
        path, host = generate(choose, tmp_path), choose.choice(HOSTS)
        assert resolved_by_us(path, host) == resolved_by_ssh(path, host), f"{seed}: {host} in\n{path.read_text()}"
