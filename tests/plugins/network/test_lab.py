"""Real devices: a host of the lab with FRR's command line, and netconfd."""

from __future__ import annotations

import subprocess

import pytest
from devices import COLLECTIONS
from hosts import LAB, LAB_DIR, lab_exec

pytestmark = [
    pytest.mark.lab,
    pytest.mark.skipif(not LAB, reason="no lab"),
    pytest.mark.skipif(not COLLECTIONS, reason="PYPLAY_NETWORK_COLLECTIONS names no collections"),
    pytest.mark.full,
]

HOST = "h3"
SET_UP = """
    mkdir /run/debs && tar x -C /run/debs && DEBIAN_FRONTEND=noninteractive dpkg -i /run/debs/*.deb
    useradd --create-home --shell /usr/bin/vtysh --groups frr,frrvty --password '*' operator1
    cp -r ~deploy/.ssh ~operator1 && chown -R operator1: ~operator1/.ssh
    echo VTYSH_PAGER=cat >>/etc/environment
    echo 'Subsystem netconf /usr/sbin/netconf-subsystem --ncxserver-sockname=22@/run/netconf' >>/etc/ssh/sshd_config
    systemctl restart frr ssh
    systemd-run --setenv HOME=/root --property UMask=0 netconfd --port=22 --ncxserver-sockname=/run/netconf \
        --no-startup --superuser=deploy --module=iana-if-type --module=ietf-interfaces@2014-05-08
    until [ -S /run/netconf ]; do sleep 0.2; done
    chmod a+rw /run/netconf
"""


@pytest.fixture(scope="module")
def address(tmp_path_factory):
    """Install both servers. The host has no network, so this machine's apt downloads what the host lacks."""
    top = tmp_path_factory.mktemp("packages")
    subprocess.run([LAB, "download", top, "frr", "netconfd"], check=True)
    names = [file.name for file in top.glob("*.deb")]
    archive = subprocess.run(["tar", "c", *names], cwd=top, check=True, stdout=subprocess.PIPE).stdout
    try:
        subprocess.run([LAB, "exec", HOST, "--", "sh", "-ec", SET_UP], input=archive, check=True, timeout=200)
        yield lab_exec(HOST, "hostname -I").split()[0]
    finally:
        subprocess.run([LAB, "reset", HOST], check=True)


@pytest.fixture
def login(address):
    arguments = f"-F none -o UserKnownHostsFile={LAB_DIR / 'known_hosts'} -o IdentityAgent=none"
    key = str(LAB_DIR / "id_ed25519")
    return {"host": address, "password": None, "private_key_file": key, "ssh_common_args": arguments}


@pytest.mark.parametrize("client", ["built-in", "system"])
def test_frr(rack, login, client):
    rack.describe("frr", user="operator1", connection="network_cli", network_os="frr.frr.frr", **login)
    network = f"192.0.2.{len(client)}/32"
    rack.write(f"""
        - frr.frr.frr_facts: {{gather_subset: interfaces}}
        - assert: {{that: "'lo' in ansible_net_interfaces"}}
        - ansible.netcommon.cli_config: {{config: ip route {network} blackhole}}
        - ansible.netcommon.cli_command: {{command: show nothing}}
          register: said
          failed_when: "'Unknown command' not in said.msg"
    """)
    words = ("site.yml", *rack.client(client))
    assert f"ip route {network}" in rack.run(*words, "--check", "--diff")
    assert network not in lab_exec(HOST, "vtysh -c 'show running-config'")
    assert "changed=1" in rack.run(*words)
    assert network in lab_exec(HOST, "vtysh -c 'show running-config'")
    assert "changed=0" in rack.run(*words)


def test_netconfd(rack, login):
    rack.describe("netconfd", user="deploy", connection="netconf", port=22, **login)
    rack.write("""
        - ansible.netcommon.netconf_config:
            target: candidate
            content: >-
              <config><interfaces xmlns="urn:ietf:params:xml:ns:yang:ietf-interfaces"><interface><name>uplink</name>
              <type xmlns:i="urn:ietf:params:xml:ns:yang:iana-if-type">i:other</type>
              <enabled>{{ enabled }}</enabled></interface></interfaces></config>
        - ansible.netcommon.netconf_get: {source: running}
          register: got
          failed_when: "'uplink' not in got.stdout"
    """)
    assert "changed=1" in rack.run("site.yml", "-e", "enabled=true")
    assert "changed=0" in rack.run("site.yml", "-e", "enabled=true", *rack.client("system"))
    assert "invalid" in rack.run("site.yml", "-e", "enabled=maybe", code=2)
