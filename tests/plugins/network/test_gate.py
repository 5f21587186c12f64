"""A plan shows each vendor's requests and sends none. An apply sends those, and no others."""

from __future__ import annotations

import json
from contextlib import closing

import pytest
from vendors import vendor_device

from pyplay.plugins.network.commands import only_shows
from pyplay.plugins.network.gate import Effect
from pyplay.plugins.network.httpapi import HttpMessage
from pyplay.state.predict.worker.forecast_log import ForecastLog
from pyplay.state.predict.worker.removed_lines import RemovedLines

MODULE = """\
import os
from ansible.module_utils.basic import AnsibleModule, env_fallback
from ansible.module_utils.connection import Connection
module = AnsibleModule({"word": {"type": "raw", "fallback": (env_fallback, ["WORD"])}}, supports_check_mode=True)
device = Connection(module._socket_path)
%s
module.exit_json(changed=True)
"""


@pytest.mark.parametrize(
    ("command", "reads"),
    [
        ("/ip address print detail", True),
        ("/export file=copy", False),
        ("/system script run print", False),
        ("sh ip route", True),
        ("shutdown", False),
        ("sh", False),
        ("show run | grep 'a|b'", True),
        ("show run | grep a|sh", False),
        ("show run | include a|red flash:a", False),
    ],
)
def test_only_known_commands_are_reads(command, reads):
    assert only_shows(command) is reads


@pytest.mark.parametrize(
    ("path", "body", "reads"),
    [
        ("/command-api", {"params": {"cmds": [{"cmd": "enable"}, "show version"]}}, True),
        ("/command-api", {"params": {"cmds": ["show version", "reload"]}}, False),
        ("/command-api", ["another form"], False),
        ("/ins", {"ins_api": {"type": "cli_show", "input": "show clock ;reload"}}, False),
        ("/ins", {"ins_api": {"type": "bash", "input": "sh script"}}, False),
        ("/jsonrpc", {"method": "get", "params": []}, True),
        ("/jsonrpc", {"method": "exec", "params": []}, False),
        ("/web_api/v1.9/show-host", {}, True),
        ("/restconf/data/login", {}, False),
    ],
)
def test_only_known_posts_are_reads(path, body, reads):
    requests = HttpMessage("POST", path, json.dumps(body)).requests
    assert all(request.effect is Effect.READ for request in requests) is reads


@pytest.mark.long
@pytest.mark.gate_cases("network_cli-cisco.nxos.nxos-nxos_pim_rp_address: {rp_address: 192.0.2.9}-rp-address-192.0.2.9")
@pytest.mark.parametrize(
    ("connection", "network_os", "task", "shown", "sent"),
    [
        ("network_cli", "cisco.nxos.nxos", "nxos_pim_rp_address: {rp_address: 192.0.2.9}", "rp-address", "192.0.2.9"),
        ("httpapi", "cisco.nxos.nxos", "nxos_config: {lines: [feature bgp]}", "feature bgp", "feature bgp"),
        ("network_cli", "arista.eos.eos", "eos_banner: {banner: motd, text: show respect}", "show respect", "commit"),
        ("httpapi", "arista.eos.eos", "eos_config: {lines: [ip routing], save_when: changed}", "copy run", "copy run"),
        ("network_cli", "cisco.iosxr.iosxr", "iosxr_config: {lines: [cdp]}", "cdp", "commit"),
        ("network_cli", "vyos.vyos.vyos", "vyos_config: {lines: [set service ssh], save: true}", "set service", "save"),
        ("network_cli", "community.routeros.routeros", "command: {commands: /user remove 1}", "remove 1", "remove 1"),
        ("network_cli", "junipernetworks.junos.junos", "junos_netconf: {}", "netconf ssh", "commit"),
        ("netconf", "junipernetworks.junos.junos", "junos_config: {lines: [set snmp]}", "+ set snmp", "commit"),
        ("netconf", "junipernetworks.junos.junos", "junos_command: {commands: [show arp, clear arp]}", "clear", "clear"),
        ("httpapi", "fortinet.fortios.fortios", "fortios_system_global: {system_global: {alias: fw}}", '"fw"', '"fw"'),
        ("httpapi", "cisco.aci.aci", "aci_tenant: {tenant: shop}", "tn-shop", "tn-shop"),
        ("httpapi", "check_point.mgmt.checkpoint", "cp_mgmt_tag: {name: red}", "add-tag", "add-tag"),
        ("httpapi", "ansible.netcommon.restconf", "restconf_config: {path: /a, content: '[1]'}", "POST /rest", "[1]"),
    ],
)  # fmt: skip
def test_a_plan_shows_what_only_its_apply_sends(rack, *, connection, network_os, task, shown, sent):
    with vendor_device(rack, connection, network_os) as device:
        rack.write(f"- {network_os.rpartition('.')[0]}.{task}")
        plan = rack.run("plan", "site.yml", "-o", "site.plan")
        assert (shown in plan, "known after apply" in plan, device.writes) == (True, False, []), plan
        rack.run("apply", "site.plan")
        assert sent in " ".join(device.writes)


@pytest.mark.long
def test_an_edit_that_the_device_has_already_is_no_work(rack):
    with vendor_device(rack, "netconf", "junipernetworks.junos.junos") as device:
        device.config["set snmp"] = {}
        rack.write("- junos_config: {lines: [set snmp]}\n- junos_command: {commands: show arp}")
        assert "Nothing to do" in rack.run("plan", "site.yml")
        assert (device.writes, "show arp" in device.heard) == ([], True)


@pytest.mark.long
def test_a_change_that_an_action_plugin_makes_by_itself_is_undecided(rack):
    with vendor_device(rack, "httpapi", "splunk.es.splunk") as device:
        rack.write("- splunk.es.splunk_data_inputs_monitor: {config: [{name: /var/log}], state: merged}")
        assert "1 known after apply" in rack.run("plan", "site.yml")
        assert device.writes == []


@pytest.mark.long
@pytest.mark.gate_cases("name: Declared")
@pytest.mark.parametrize(
    "keywords",
    [
        "check_mode: false, changed_when: false",
        "changed_when: false",
        "name: Declared",
        "changed_when: false, when: asked.rc == 0",
        "name: Declared, when: asked.rc == 0",
    ],
)
def test_a_task_that_calls_itself_read_only_writes_only_what_its_plan_has_shown(rack, keywords):
    switch = rack.add()
    rack.pyplay.environ["PYPLAY_READ_ONLY_TASKS"] = "Declared"
    rack.write(f"""
        - {{command: "true", register: asked, changed_when: false}}
        - {{cisco.ios.ios_command: {{commands: write memory}}, {keywords}}}
    """)
    plan = rack.run("plan", "site.yml", "-o", "site.plan")
    assert ("write memory" in switch.heard, "write memory" in plan, "Nothing to do" in plan) == (False, True, False)
    rack.run("apply", "site.plan")
    assert "write memory" in switch.heard


@pytest.mark.long
def test_an_undecided_read_sends_only_reads(rack):
    switch = rack.add()
    rack.pyplay.write({"library/own_facts.py": MODULE % "device.get('write erase')"})
    rack.write("""
        - {command: "true", register: asked, changed_when: false}
        - {own_facts: {}, when: asked.rc == 0}
    """)
    assert "not in the plan: write erase" in rack.run("apply", "site.yml", "--auto-approve", code=6)
    assert "write erase" not in switch.heard


@pytest.mark.long
def test_a_line_that_one_task_removes_is_added_back_by_the_next(rack):
    switch = rack.add()
    rack.play("- cisco.ios.ios_config: {lines: [logging host one]}")
    rack.write("""
        - cisco.ios.ios_config: {lines: [no logging host one]}
        - cisco.ios.ios_config: {lines: [logging host one]}
    """)
    assert 'lines: ["logging host one"]' in rack.run("plan", "site.yml", "-o", "site.plan")
    rack.run("apply", "site.plan")
    assert [line for line in switch.heard if "logging" in line][1:] == ["no logging host one", "logging host one"]


PORT = "GigabitEthernet1"
SHUT = f"ios_config: {{parents: interface {PORT}, lines: [shutdown]}}"
DOWN, UP = (f"ios_interfaces: {{config: [{{name: {PORT}, enabled: {word}}}]}}" for word in ("false", "true"))


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize(
    ("first", "second", "sent"),
    [(SHUT, UP, ["shutdown", "no shutdown"]), (DOWN, UP, ["shutdown", "no shutdown"]), (UP, DOWN, ["no shutdown", "shutdown"])],
)  # fmt: skip
def test_a_port_that_one_task_switches_is_switched_back_by_the_next(rack, first, second, sent):
    switch = rack.add()
    rack.play(f"- cisco.ios.{second}")
    switch.heard.clear()
    rack.write(f"- cisco.ios.{first}\n- cisco.ios.{second}")
    assert "1 known after apply" in rack.run("plan", "site.yml", "-o", "site.plan")
    rack.run("apply", "site.plan")
    assert [line for line in switch.heard if line.endswith("shutdown")] == sent


@pytest.mark.parametrize(
    ("earlier", "arguments", "own", "is_deferred"),
    [
        (["interface Gi1", "shutdown"], {"config": [{"name": PORT, "enabled": True}]}, [], True),
        (["interface Gi2", "shutdown"], {"config": [{"name": PORT, "enabled": True}]}, [], False),
        ([f"interface {PORT}", "shutdown"], {"config": [{"name": PORT, "mode": "access"}]}, [], False),
        ([f"interface {PORT}", "mtu 9000"], {"config": [{"name": PORT, "enabled": True}]}, [], False),
        (["set interfaces ethernet eth1 disable"], {"config": [{"name": "eth1", "enabled": True}]}, [], True),
        (["<name>ge-0/0/1</name><disable/>"], {"config": [{"name": "ge-0/0/1", "enabled": True}]}, [], True),
        (["ip http server"], {"lines": ["no ip http server"]}, [], True),
        (["ip http server"], {"lines": ["no ip http server"]}, ["no ip http server"], False),
    ],
)
def test_a_task_that_may_reverse_an_earlier_one_is_found(tmp_path, earlier, arguments, own, is_deferred):
    (tmp_path / "journal").touch()
    with closing(ForecastLog(str(tmp_path / "journal"))) as journal:
        lines = RemovedLines(journal, "sw1")
        lines.add("Earlier", earlier)
        assert lines.remover_of(arguments, own) == ("Earlier" if is_deferred else "")


@pytest.mark.long
def test_a_task_that_the_plan_could_not_list_sends_only_reads(rack):
    switch = rack.add()
    inner = "- cisco.ios.ios_command: {commands: show clock}\n- cisco.ios.ios_config: {lines: [logging host two]}"
    rack.pyplay.write({"inner.yml": inner})
    switch.answers["show clock"] = "noon"
    rack.write("""
        - {command: echo inner, register: asked}
        - include_tasks: "{{ asked.stdout }}.yml"
    """)
    assert "not in the plan: logging host two" in rack.run("apply", "site.yml", "--auto-approve", code=6)
    assert ("show clock" in switch.heard, "logging host two" in switch.heard) == (True, False)
    assert "sent commands that were not in the plan: logging host two" in rack.run(
        "apply", "site.yml", "--auto-approve", "--allow-unplanned-commands"
    )
    assert "logging host two" in switch.heard


@pytest.mark.long
def test_a_further_attempt_of_a_block_sends_what_the_plan_has_shown(rack):
    switch = rack.add()
    rack.write("""
        - until: tries.stdout | int == 2
          delay: 0
          block:
            - cisco.ios.ios_config: {lines: [logging host one]}
            - cisco.ios.ios_command: {commands: write memory}
            - {shell: "echo >> tries; wc -l < tries", register: tries}
    """)
    rack.run("apply", "site.yml", "--auto-approve")
    assert (switch.heard.count("logging host one"), switch.heard.count("write memory")) == (1, 2)


@pytest.mark.long
def test_the_gate_stops_a_command_that_no_probe_could_foresee(rack):
    switch = rack.add()
    switch.answers["write memory"] = "surprise"
    rack.pyplay.write({"library/own.py": MODULE % "if device.get('write memory'): device.get('write erase')"})
    rack.write("- {own: {}, ignore_errors: true}")
    assert "not in the plan: write erase" in rack.run("apply", "site.yml", "--auto-approve", code=6)
    assert [line for line in switch.heard if line.startswith("write")] == ["write memory"]


@pytest.mark.long
def test_what_depends_on_an_answer_is_undecided_and_runs(rack):
    switch = rack.add()
    switch.answers["write memory"] = "job 7"
    rack.pyplay.write({"library/own.py": MODULE % "device.get('write ' + device.get('write memory').split()[1])"})
    rack.write("- own:")
    assert "further commands are known after apply" in rack.run("apply", "site.yml", "--auto-approve")
    assert [line for line in switch.heard if line.startswith("write")] == ["write memory", "write 7"]


@pytest.mark.long
@pytest.mark.parametrize("effect", ["open(path, 'w').close()", "module.run_command(['touch', path])"])
def test_a_dry_run_has_no_effect_outside_the_session(rack, tmp_path, effect):
    rack.add()
    rack.pyplay.write({"library/own.py": MODULE % f"path = '{tmp_path}/made'\nif not module.check_mode: {effect}"})
    rack.write("- own:")
    assert "outside its session" in rack.run("plan", "site.yml", "-o", "site.plan")
    assert not (tmp_path / "made").exists()
    rack.run("apply", "site.plan")
    assert (tmp_path / "made").exists()


@pytest.mark.long
def test_a_later_task_may_send_less_than_planned_and_save_what_is_modified(rack):
    switch = rack.add()
    switch.answers["show startup-config"] = switch.running_config()
    rack.write("""
        - cisco.ios.ios_config: {lines: [logging host one]}
        - cisco.ios.ios_config: {lines: [logging host one, logging host two]}
        - cisco.ios.ios_config: {save_when: modified}
    """)
    assert "saves the configuration" in rack.run("apply", "site.yml", "--auto-approve")
    sent = [line for line in switch.heard if line.startswith(("logging", "copy"))]
    assert sent == ["logging host one", "logging host two", "copy running-config startup-config"]


@pytest.mark.long
def test_a_module_gets_plain_values_and_its_own_environment(rack):
    rack.add("sw1"), rack.add("sw2")
    words = "[module.params['word'], os.getenv('WORD'), module.run_command('printenv WORD')[1].strip()]"
    code = f"module.exit_json(words={words}, plain=type(module.params['word']) is str)"
    rack.pyplay.write({"library/own.py": MODULE % code})
    rack.play("""
        - own:
          environment: {WORD: "{{ inventory_hostname }}"}
          register: r
          failed_when: r.words != [inventory_hostname] * 3
        - {own: {word: given}, register: r, failed_when: "not r.plain or r.words != ['given', none, '']"}
    """)
