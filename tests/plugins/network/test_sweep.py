"""A plan of the documented examples of the network collections writes nothing, and crashes only as ansible-core does."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import device_sweep
import pytest
from clusters import EXAMPLES
from devices import COLLECTIONS

pytestmark = [
    pytest.mark.parity,
    pytest.mark.needs("unshare"),
    pytest.mark.skipif(not os.environ.get("PYPLAY_ORACLE"), reason="PYPLAY_ORACLE names no ansible-core"),
    pytest.mark.skipif(not COLLECTIONS, reason="PYPLAY_NETWORK_COLLECTIONS names no collections"),
]

PLATFORMS = {
    "network_cli": "arista.eos.eos cisco.ios.ios cisco.iosxr.iosxr cisco.nxos.nxos community.ciscosmb.ciscosmb"
    " community.routeros.routeros vyos.vyos.vyos",
    "netconf": "ansible.netcommon.default cisco.iosxr.iosxr junipernetworks.junos.junos",
    "httpapi": "ansible.netcommon.restconf arista.eos.eos check_point.mgmt.checkpoint cisco.aci.aci cisco.mso.mso"
    " cisco.nxos.nxos community.zabbix.zabbix dellemc.enterprise_sonic.sonic fortinet.fortimanager.fortimanager"
    " fortinet.fortios.fortios splunk.es.splunk",
}
WHOLE = [(connection, name, ["1"]) for connection, names in PLATFORMS.items() for name in names.split()]
WHOLE += [  # the few modules of these collections that need a command line
    ("network_cli", name, ["1", pattern])
    for name, pattern in [
        ("dellemc.enterprise_sonic.sonic", "sonic_co[mn]*"),
        ("junipernetworks.junos.junos", "junos_[np][ei]*"),
        ("frr.frr.frr", "ansible.netcommon.cli_*"),
    ]
]
SAMPLE = [
    ("network_cli", "cisco.nxos.nxos", ["19"]),
    ("netconf", "junipernetworks.junos.junos", ["18"]),
    ("httpapi", "fortinet.fortios.fortios", ["90"]),
]


@pytest.mark.gate_cases("network_cli cisco.nxos.nxos")
@pytest.mark.parametrize(
    "row",
    [
        *(pytest.param(row, id=f"{row[0]} {row[1]}") for row in SAMPLE),
        *(
            pytest.param(row, id=f"whole collection {row[0]} {row[1]}", marks=[pytest.mark.sweep, pytest.mark.heavy])
            for row in WHOLE
        ),
    ],
)
def test_a_plan_of_the_documented_examples_writes_nothing(tmp_path, row):
    connection, network_os, selection = row
    script = [sys.executable, device_sweep.__file__, str(tmp_path), connection, network_os, *selection]
    environ = {**os.environ, "PYTHONPATH": str(EXAMPLES)}
    subprocess.run(["unshare", "--map-root-user", "--net", *script], env=environ, check=True)
    report = json.loads(Path(tmp_path, "report.json").read_text())
    assert (report["writes"], report["differing_crashes"]) == ([], {})
    assert report["requests"] > 0
    assert report["verdicts"]["action"] > 0 if row in SAMPLE else report["examples"] > 0
