"""`network_cli` with the published collections, against stand-ins."""

from __future__ import annotations

import asyncio

import asyncssh
import pytest
from clusters import EXAMPLES, cluster_with
from network.switches import ENABLE_PASSWORD, INVALID, PASSWORD

pytestmark = pytest.mark.long

NTP = "ntp server 192.0.2.123"
SET_NTP = f"- cisco.ios.ios_config: {{lines: [{NTP}]}}\n"
WORKS_AGAIN = (
    "- cisco.ios.ios_command: {commands: show privilege}\n  register: r\n  failed_when: \"'15' not in r.stdout[0]\"\n"
)


@pytest.mark.full
def test_the_example_predicts_changes_and_then_rests(rack):
    switch = rack.add()
    words = (str(EXAMPLES / "network/site.yml"), "-i", "hosts.json", "-i", "group.ini", "-e", "access_port=printer")
    rack.pyplay.write({"group.ini": "[switches]\nsw1"})
    assert NTP in rack.run(*words, "--check", "--diff")
    assert "configure terminal" not in switch.heard
    assert "sw1 runs IOS 15.9(3)M" in rack.run(*words)
    assert (NTP in switch.config, switch.config["interface GigabitEthernet2"]) == (True, {"description printer": {}})
    assert "changed=0" in rack.run(*words)
    assert switch.logins == 3
    assert "sw1" in rack.run("runs", "changes", "--host", "sw1")


@pytest.mark.full
def test_no_device_gets_what_belongs_to_another(rack):
    """The collections keep capabilities, configurations and parsers in globals and class attributes."""
    devices = [rack.add(f"sw{number}") for number in range(24)]
    for number, switch in enumerate(devices):
        switch.config[f"interface Loopback{number}"] = {f"description of {switch.name}": {}}
        switch.config |= {f"logging host {switch.name}": {}} if number % 2 else {}
    tasks = """
        - cisco.ios.ios_config: {lines: ["logging host {{ inventory_hostname }}"]}
          register: logging
        - cisco.ios.ios_interfaces: {config: [{name: GigabitEthernet1, description: "{{ inventory_hostname }}"}]}
          register: ports
        - assert:
            that:
              - ansible_net_hostname == inventory_hostname
              - logging.changed == (inventory_hostname[2:] | int is even)
              - ports.before | map(attribute='name') | select('match', 'L') == ['Loopback' ~ inventory_hostname[2:]]
    """
    rack.play(tasks, "-f", "50", gather_facts=True, strategy="free")
    for switch in devices:
        own = [f"logging host {switch.name}", f"description {switch.name}"]
        assert {line for line in switch.heard if "sw" in line.split()[-1][:2]} <= set(own)
        assert (own[0] in switch.config, list(switch.config["interface GigabitEthernet1"])) == (True, own[1:])
        assert switch.logins == 1


def test_a_slow_device_delays_no_other(rack):
    slow, quick, has_finished = rack.add("slow"), rack.add("quick"), asyncio.Event()

    async def wait(_):
        await has_finished.wait()

    async def finish(_):
        has_finished.set()

    slow.answers["show first"], quick.answers["show last"] = wait, finish
    tasks = "".join(f"- cisco.ios.ios_command: {{commands: show {word}}}\n" for word in ("first", "next", "last"))
    rack.play(tasks, strategy="free")


def test_prompts_backups_parsers_and_files(rack, tmp_path):
    (flash := tmp_path / "flash").mkdir()
    switch = rack.add(
        server={"sftp_factory": lambda channel: asyncssh.SFTPServer(channel, bytes(flash)), "allow_scp": True}
    )
    rack.pyplay.write({
        "version.textfsm": "Value V (\\S+)\n\nStart\n  ^.*Version ${V} -> Record\n",
        "lines.cfg": f"{NTP}\n",
    })  # fmt: skip
    rack.play("""
        - ansible.netcommon.cli_command: {command: clear counters, prompt: confirm, answer: y}
        - cisco.ios.ios_config: {src: lines.cfg, backup: true, backup_options: {filename: old.cfg}}
        - ansible.utils.cli_parse:
            command: show version
            parser: {name: ansible.utils.textfsm, template_path: version.textfsm}
          register: version
          failed_when: "version.parsed != [{'V': '15.9(3)M'}]"
        - ansible.netcommon.net_put: {src: lines.cfg, dest: "{{ item }}.cfg", protocol: "{{ item }}"}
          loop: [scp, sftp]
        - ansible.netcommon.net_get: {src: "{{ item }}.cfg", dest: "got-{{ item }}.cfg", protocol: "{{ item }}"}
          loop: [scp, sftp]
        - copy: {content: here, dest: local.txt}
    """)
    assert NTP in switch.config
    assert "hostname sw1" in (old := (tmp_path / "backup/old.cfg").read_text())
    assert NTP not in old
    for path in ("flash/scp.cfg", "flash/sftp.cfg", "got-scp.cfg", "got-sftp.cfg"):
        assert (tmp_path / path).read_text() == f"{NTP}\n"
    assert (tmp_path / "local.txt").exists()


def test_become_is_decided_by_each_task_in_one_session(rack):
    switch = rack.add(become=None, network_os="ios", connection="network_cli")
    task = "- {ios_command: {commands: show privilege}, become: %s, register: r, failed_when: 'r.stdout[0][-2:] | int != %d'}\n"
    rack.play(
        task % (False, 1) + task % (True, 15) + task % (False, 1) + "- meta: reset_connection\n" + task % (True, 15)
    )
    assert switch.logins == 2


async def _never(_):
    await asyncio.Event().wait()


async def _pager(shell):
    await shell.ask("line\n --More-- ")


async def _drop(shell):
    shell.process.channel.get_connection().abort()
    raise EOFError


async def _flood(shell):
    while True:
        shell.write(("x" * 99 + "\n") * 5000)
        await shell.process.stdout.drain()
        await asyncio.sleep(0)


@pytest.mark.gate_cases("_pager-2-That is a pager-2")
@pytest.mark.parametrize(
    ("answer", "seconds", "message", "logins"),
    [
        (INVALID, 60, "Invalid input", 1),
        (_never, 2, "timeout value is 2 secs", 2),
        (_pager, 2, "That is a pager", 2),
        (_drop, 60, "the command may have run", 2),
        (_flood, 200, "more than 32 MiB", 2),
    ],
)
def test_a_fault_fails_the_task_and_the_next_one_works(rack, answer, seconds, message, logins):
    switch = rack.add()
    switch.answers["show trouble"] = answer
    trouble = "- cisco.ios.ios_command: {commands: show trouble}\n  ignore_errors: true\n"
    output = rack.play(f"{WORKS_AGAIN}{trouble}  vars: {{ansible_command_timeout: {seconds}}}\n{WORKS_AGAIN}")
    assert message in output
    assert (switch.heard.count("show trouble"), switch.logins) == (1, logins)


def test_failures_of_logins_say_what_to_do(rack):
    rack.add("mute", command_timeout=2).answers[""] = _never
    rack.add("password", password="not-the-password")
    rack.add("enable", become_password="not-the-secret")
    rack.add("nameless", network_os=None)
    rack.add("typo", network_os="cisco.iso.ios")
    output = rack.play(SET_NTP, code=2)
    for message in ("timeout value is 2", "ssh connection failed", "elevate privilege", "needs ansible_network_os"):
        assert message in output
    assert "pyplay install cisco.iso" in output
    assert "not-the-" not in output
    findings = rack.run("doctor", "site.yml", code=None)
    assert "needs ansible_network_os" in findings
    assert "'cisco.iso.ios' was not found" in findings


@pytest.mark.parametrize("client", ["built-in", pytest.param("system", marks=pytest.mark.needs("ssh"))])
def test_old_algorithms_are_used_only_on_request(rack, client):
    old = {"kex_algs": ["diffie-hellman-group1-sha1"], "encryption_algs": ["aes128-cbc"]}
    rack.add(server=old)
    assert "-o KexAlgorithms=+" in rack.play(SET_NTP, code=2)
    options = "-o KexAlgorithms=+diffie-hellman-group1-sha1 -o Ciphers=+aes128-cbc"
    rack.play(SET_NTP, "-e", f"ansible_ssh_extra_args='{options}'", *rack.client(client))


def test_what_a_device_says_is_data_and_passwords_are_masked(rack, tmp_path):
    rack.add().answers["show banner"] = f"{{{{ lookup('pipe', 'touch ran') }}}} {ENABLE_PASSWORD} {PASSWORD}"
    tasks = """
        - {cisco.ios.ios_command: {commands: show banner}, register: said}
        - set_fact: {banner: "{{ said.stdout[0] }}"}
        - debug: {msg: "{{ banner }}"}
    """
    output = rack.play(tasks, "-vvvv", "-e", "ansible_persistent_log_messages=true")
    assert "lookup('pipe'" in output
    assert (ENABLE_PASSWORD in output, PASSWORD in output, (tmp_path / "ran").exists()) == (False, False, False)


@pytest.mark.full
def test_a_secret_option_reaches_later_tasks_whole_and_is_masked_in_output_and_records(rack, tmp_path):
    switch, key = rack.add(), "Tick-tock-4711"
    switch.answers[command := f"ntp authentication-key 2 md5 {key} 0"] = ""
    rack.write("""
        - cisco.ios.ios_ntp_global:
            config: {authentication_keys: [{id: 2, algorithm: md5, key: "{{ lookup('env', 'KEY') }}", encryption: 0}]}
            state: rendered
          register: ntp
        - cisco.ios.ios_config: {lines: "{{ ntp.rendered }}"}
    """)
    rack.pyplay.environ["KEY"] = key
    commands = (
        ("plan", "site.yml", "-o", "site.plan"),
        ("show", "site.plan", "--json"),
        ("apply", "site.plan", "-vvv"),
    )
    output = "".join(rack.run(*words) for words in commands)
    assert command in switch.heard
    assert "ntp authentication-key 2 md5 ********" in output
    assert key not in output
    assert [file for file in tmp_path.rglob("*") if file.is_file() and key.encode() in file.read_bytes()] == []


@pytest.mark.full
def test_apply_sends_the_commands_of_the_plan_or_nothing(rack):
    switch = rack.add()
    rack.write(f"""
        - cisco.ios.ios_command: {{commands: write memory}}
        - cisco.ios.ios_config: {{lines: [{NTP}, logging host one]}}
    """)
    plan = rack.run("plan", "site.yml", "-o", "site.plan")
    assert all(text in plan for text in (NTP, "write memory", "undo and destroy cannot revert"))
    switch.config[NTP] = {}
    assert NTP in rack.run("apply", "site.plan", code=None)
    assert not {"write memory", "configure terminal"} & set(switch.heard)
    rack.run("plan", "site.yml", "-o", "second.plan")
    assert rack.run("apply", "second.plan").count("Not tested with a new login") == 1
    assert ("write memory" in switch.heard, "logging host one" in switch.config) == (True, True)


@pytest.mark.full
def test_the_order_that_a_module_takes_from_a_set_does_not_stop_an_apply(rack):
    switch = rack.add()
    config = [{"name": f"Loopback{n}", "ipv4": [{"address": f"192.0.2.{n}/32"}]} for n in range(1, 7)]
    rack.write(f"- cisco.ios.ios_l3_interfaces: {{config: {config}}}")
    orders = set()
    for seed in ("2", "1"):
        rack.pyplay.environ["PYTHONHASHSEED"] = seed
        orders.add(rack.run("plan", "site.yml", "-o", "site.plan"))
    assert len(orders) == 2
    rack.pyplay.environ["PYTHONHASHSEED"] = "2"
    switch.config["interface Loopback9"] = {"ip address 192.0.2.9 255.255.255.255": {}}
    assert "would send commands that differ" in rack.run("apply", "site.plan", code=6)
    del switch.config["interface Loopback9"]
    rack.run("apply", "site.plan")
    assert {f"interface loopback{n}" for n in range(1, 7)} <= set(switch.heard)


def test_resume_goes_on_at_the_rejected_line(rack):
    switch = rack.add()
    switch.answers[NTP] = INVALID
    output = rack.play(f"- cisco.ios.ios_command: {{commands: write memory}}\n{SET_NTP}", code=2)
    assert f'"msg": "{NTP}\\r\\n{INVALID}' in output
    del switch.answers[NTP]
    rack.run("resume", "--auto-approve")
    assert (NTP in switch.config, switch.heard.count("write memory")) == (True, 1)


@pytest.mark.parametrize(("answer", "seconds"), [(INVALID, 60), (_never, 3), (_drop, 60)])
def test_resume_asks_about_an_edit_that_broke_off_and_runs_its_handler(rack, answer, seconds):
    switch = rack.add(command_timeout=seconds)
    switch.answers[NTP] = answer
    handlers = [{"name": "save", "cisco.ios.ios_command": {"commands": "write memory"}}]
    rack.play(f"{SET_NTP}  notify: save", code=2, handlers=handlers)
    switch.config[NTP] = {}
    assert "is unknown" in rack.run("resume", code=None)
    rack.run("resume", "--auto-approve")
    assert (switch.heard.count(NTP), switch.heard.count("write memory")) == (1, 1)


def test_a_failed_login_leaves_nothing_in_doubt(rack):
    switch = rack.add(become_password="not-the-secret")
    rack.play(SET_NTP, code=2)
    assert "is unknown" not in rack.run("resume", code=2)
    assert switch.logins == 2


def test_an_apply_says_that_a_rejected_edit_may_be_partly_applied(rack):
    switch = rack.add()
    switch.answers[NTP] = INVALID
    rack.write(f"- cisco.ios.ios_config: {{lines: [logging host one, {NTP}]}}")
    assert "Possibly partly applied on sw1" in rack.run("apply", "site.yml", "--auto-approve", code=2)
    assert "logging host one" in switch.config


@pytest.mark.full
def test_a_worker_of_the_zone_holds_the_session(rack, tmp_path):
    switch = rack.add()
    rack.pyplay.write({"host_vars/sw1.yml": "pyplay_zone: east"})
    with cluster_with(tmp_path, w1="east") as cluster:
        rack.pyplay.environ["PYPLAY_EXECUTOR"] = cluster.url
        rack.play(SET_NTP + WORKS_AGAIN, gather_facts=True)
        assert (NTP in switch.config, switch.logins) == (True, 1)
        rack.play("- cisco.ios.ios_config: {backup: true, backup_options: {filename: saved}}")
    assert NTP in (rack.pyplay.root / "backup/saved").read_text()


def test_the_items_of_a_parallel_loop_reach_a_device_in_turn(rack):
    switch = rack.add()
    tasks = (
        "- {cisco.ios.ios_config: {lines: ['logging host {{ item }}']}, loop: [c, a, b], vars: {pyplay_parallel: 3}}"
    )
    rack.play(tasks)
    assert [line[-1] for line in switch.heard if line.startswith("logging host")] == ["c", "a", "b"]
    assert (switch.heard.count("configure terminal"), switch.logins) == (3, 1)
