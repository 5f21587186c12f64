"""How a session begins, how it keeps answers apart, and what `resume` does about the work that has ended with it."""

from __future__ import annotations

import asyncio

import asyncssh
import pytest
from devices import Shell
from network import switches
from vendors import Netconf, vendor_device

pytestmark = pytest.mark.long

TRANSACTION = """
    - ansible.netcommon.netconf_config: {content: <config><a>early</a></config>}
    - {name: lock, ansible.netcommon.netconf_rpc: {rpc: lock, content: <target><candidate/></target>}}
    - shell: echo once >>{{ playbook_dir }}/count
    - name: edit
      ansible.netcommon.netconf_config: {content: "<config><a>{{ item }}</a></config>", lock: never, commit: false}
      loop: [one, two]
    - command: test -e {{ playbook_dir }}/approved
    - ansible.netcommon.netconf_rpc: {rpc: commit}
"""


@pytest.mark.full
def test_resume_redoes_the_uncommitted_tasks_and_no_others(rack, tmp_path):
    with vendor_device(rack, "netconf", "ansible.netcommon.default") as device:
        rack.play(TRANSACTION, code=2)
        assert "the uncommitted changes of 'edit'" in rack.run("resume", code=1)
        rack.run("resume", "--auto-approve", code=2)
        (tmp_path / "approved").touch()
        rack.run("resume", "--auto-approve")
    assert [line.split()[-1][-3:] for line in device.config][-2:] == ["one", "two"]
    assert (device.heard.count("commit"), (tmp_path / "count").read_text()) == (2, "once\n")


@pytest.mark.full
def test_the_probes_of_an_apply_leave_its_own_transaction_alone(rack, tmp_path):
    (tmp_path / "approved").touch()
    with vendor_device(rack, "netconf", "ansible.netcommon.default") as device:
        rack.write(TRANSACTION)
        rack.run("apply", "site.yml", "--auto-approve")
    assert [line.split()[-1][-3:] for line in device.config][-2:] == ["one", "two"]


def test_resume_enters_the_mode_again_in_which_a_loop_has_stopped(rack):
    async def hang_up_once(_):
        del switch.answers["end"]
        raise EOFError

    switch, lines = rack.add(), ["configure terminal", "logging host one", "end"]
    switch.answers["end"] = hang_up_once
    loop = ["write memory", *lines]
    rack.play(f"- {{ansible.netcommon.cli_command: {{command: '{{{{ item }}}}'}}, loop: {loop}}}", code=2)
    assert "cannot use --done" in rack.run("resume", "--done", "sw1", code=None)
    rack.run("resume", "--auto-approve")
    assert [line for line in switch.heard if line in loop] == loop + lines


def test_a_loop_does_not_go_on_outside_the_mode_that_it_has_lost(rack):
    async def hang_up_once(_):
        del switch.answers["logging host one"]
        raise EOFError

    switch, loop = rack.add(), ["configure terminal", "logging host one", "logging host two", "end"]
    switch.answers["logging host one"] = hang_up_once
    output = rack.play(f"- {{ansible.netcommon.cli_command: {{command: '{{{{ item }}}}'}}, loop: {loop}}}", code=2)
    assert "uncommitted work (configuration mode)" in output
    rack.run("resume", "--auto-approve")
    assert [line for line in switch.heard if line in loop] == loop[:2] + loop


def test_resume_repeats_a_rejected_item_within_its_mode(rack):
    switch, loop = rack.add(), ["configure terminal", "logging host one", "logging host two", "end"]
    switch.answers["logging host one"] = switches.INVALID
    rack.play(f"- {{ansible.netcommon.cli_command: {{command: '{{{{ item }}}}'}}, loop: {loop}}}", code=2)
    del switch.answers["logging host one"]
    rack.run("resume", "--auto-approve")
    assert [line for line in switch.heard if line in loop] == loop + loop


@pytest.mark.full
def test_an_apply_keeps_the_handler_of_a_call_that_broke_off(rack, tmp_path):
    async def hang_up_once(_):
        del switch.answers["end"]
        raise EOFError

    switch = rack.add()
    switch.answers["end"] = hang_up_once
    (tmp_path / "saving.yml").write_text("""
        - hosts: all
          gather_facts: false
          tasks: [{cisco.ios.ios_config: {lines: [logging host one]}, notify: save}]
          handlers: [{name: save, command: "touch {{ playbook_dir }}/saved"}]
    """)
    rack.write("- meta: noop")
    rack.run("apply", "saving.yml", "--auto-approve", code=2)
    rack.run("apply", "saving.yml", "--auto-approve")
    assert (switch.heard.count("logging host one"), (tmp_path / "saved").exists()) == (1, True)


@pytest.mark.full
def test_a_refused_login_does_not_use_up_a_plan(rack):
    class Login(switches.Login):
        refuses = False

        def validate_password(self, *login):
            return not self.refuses and super().validate_password(*login)

    switch = rack.add(server={"login": Login})
    rack.write("- cisco.ios.ios_config: {lines: [logging host one]}")
    rack.run("plan", "site.yml", "-o", "saved")
    Login.refuses = True
    rack.run("apply", "saved", code=2)
    Login.refuses = False
    rack.run("apply", "saved")
    assert switch.heard.count("logging host one") == 1


def test_a_session_that_ends_between_tasks_fails_the_commit_but_not_the_rescue(rack):
    class Leaving(Shell):
        async def ask(self, prompt, *, echo=True):
            if "(config" in prompt:
                self.write(prompt)
                raise EOFError
            return await super().ask(prompt, echo=echo)

    switch = rack.add(shell=Leaving)
    output = rack.play("""
        - ansible.netcommon.cli_command: {command: configure terminal}
        - block: [{ansible.netcommon.cli_command: {command: commit}, retries: 1, delay: 0}]
          rescue: [{ansible.netcommon.cli_command: {command: show version}}]
    """)
    assert "uncommitted work (configuration mode)" in output
    assert ("commit" in switch.heard, switch.logins) == (False, 2)


def test_each_line_of_a_configuration_has_the_whole_timeout(rack):
    switch = rack.add(command_timeout=3, buffer_read_timeout=0.1)
    lines = [f"logging host h{number}" for number in range(35)]
    rack.play(f"- cisco.ios.ios_config: {{lines: {lines}}}")
    assert [line for line in switch.heard if line in lines] == lines


def test_resume_saves_the_lines_that_had_arrived(rack):
    switch, save = rack.add(), "copy running-config startup-config"
    switch.answers[save] = switches.INVALID
    rack.play("- cisco.ios.ios_config: {lines: [logging host one], save_when: changed}", code=2)
    rack.run("resume", "--auto-approve", code=2)
    del switch.answers[save]
    assert "may not have saved" in rack.run("resume", "--auto-approve", "--done", "all", code=1)
    assert "changed=1" in rack.run("resume", "--auto-approve")
    assert (switch.heard.count("logging host one"), switch.heard.count(save)) == (1, 3)


class Stuttering(Shell):
    """Its second prompt crosses each command on the line."""

    async def ask(self, prompt, *, echo=True):
        if not echo:
            return await super().ask(prompt, echo=False)
        self.write(prompt)
        line = (await self.process.stdin.readuntil("\r")).strip()
        self.write(f"\n*Mar 1 link up\n{prompt}")
        await asyncio.sleep(0.03)  # longer than the silence that ends an answer
        self.write(f"{line}\n")
        return line


class WithoutEcho(Shell):
    async def ask(self, prompt, *, echo=True):
        return await super().ask(prompt, echo=False)


@pytest.mark.parametrize("shell", [Stuttering, WithoutEcho])
def test_each_command_gets_its_own_answer(rack, shell):
    rack.add(shell=shell).answers |= {"show a": "A", "show b": "B"}
    rack.play("""
        - {cisco.ios.ios_command: {commands: [show a, show b]}, register: r, failed_when: "r.stdout != ['A', 'B']"}
        - {cisco.ios.ios_command: {commands: nonsense}, register: r, failed_when: "'Invalid' not in r.msg"}
    """)


def test_a_password_comes_before_the_users_keys(rack, tmp_path):
    class Login(switches.Login):
        def public_key_auth_supported(self):
            return True

        def validate_public_key(self, _username, key):
            offered.append(key)
            return False

    offered = []
    asyncssh.generate_private_key("ssh-ed25519").write_private_key(key := tmp_path / "key")
    key.chmod(0o600)
    switch = rack.add(server={"login": Login}, ssh_extra_args=f"-o IdentityFile={key}")
    rack.play("- cisco.ios.ios_command: {commands: show version}")
    assert (switch.logins, offered) == (1, [])


@pytest.mark.parametrize("client", ["built-in", pytest.param("system", marks=pytest.mark.needs("ssh"))])
def test_junos_without_the_subsystem_is_reached_by_a_command(rack, monkeypatch, client):
    # The server makes its processes by itself, and has no option to refuse a subsystem.
    monkeypatch.setattr(asyncssh.SSHServerProcess, "subsystem_requested", lambda *_: False)
    device = rack.add(shell=Netconf, connection="netconf", network_os="junipernetworks.junos.junos", become=None)
    rack.play("- junos_command: {commands: show arp}", *rack.client(client))
    assert "show arp" in device.heard


def test_netconf_needs_no_platform_but_doctor_names_a_missing_one(rack):
    device = rack.add(shell=Netconf, connection="netconf", network_os="auto", become=None)
    rack.play("- ansible.netcommon.netconf_get:")
    assert "get" in device.heard
    rack.describe("other", connection="netconf", network_os="acme.boxes.box")
    findings = rack.run("doctor", "site.yml", code=None)
    assert ("acme.boxes" in findings, "'auto'" in findings) == (True, False)


@pytest.mark.parametrize("is_included", [False, True])
def test_hosts_of_several_workers_share_the_session_of_their_delegate(rack, pyplay, is_included):
    switch = rack.add()
    for name in "a", "b", "c":
        rack.describe(name, connection="local")
    task = "{cisco.ios.ios_command: {commands: show version}, delegate_to: \"{{ 'sw1' }}\"}"
    pyplay.write({"inner.yml": f"- {task}"})
    rack.play("- include_tasks: inner.yml" if is_included else f"- {task}", "--limit=a,b,c")
    assert switch.logins == 1
