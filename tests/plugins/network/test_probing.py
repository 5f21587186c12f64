"""A plan changes neither a device nor its backups, and an apply sends nothing beyond the plan."""

from __future__ import annotations

import asyncio
import re
from contextlib import suppress

import pytest
from devices import Shell

from pyplay.plugins.network.commands import only_shows


@pytest.mark.parametrize(
    "command", ["show version", "show run | i ntp|logging", "show run|sec bgp", "show conf | display set | match x"]
)
def test_a_filtered_show_only_reads(command):
    assert only_shows(command)


@pytest.mark.parametrize(
    "rest",
    [" | redirect flash:a", "|tee a", " | a flash:a", " | match x | save a", " > bootflash:a", " ; reload", "\rreload"],
)
def test_a_show_that_writes_or_goes_on_does_not_only_read(rest):
    assert not only_shows(f"show run{rest}")


class Datastores(Shell):
    """NETCONF 1.0 with a candidate and a writable running configuration. It notes each operation."""

    async def serve(self):
        base = "urn:ietf:params:netconf:"
        space = 'xmlns="urn:ietf:params:xml:ns:netconf:base:1.0"'
        names = ("base:1.0", "capability:candidate:1.0", "capability:writable-running:1.0")
        offer = "".join(f"<capability>{base}{name}</capability>" for name in names)
        self.write(f"<hello {space}><capabilities>{offer}</capabilities><session-id>1</session-id></hello>]]>]]>")
        with suppress(asyncio.IncompleteReadError, OSError):
            while request := await self.process.stdin.readuntil("]]>]]>"):
                if rpc := re.search(r'(message-id="[^"]*")[^>]*><(?:\w+:)?([\w-]+)', request):
                    self.switch.heard.append(rpc[2])
                    body = "<data><a/></data>" if rpc[2] == "get-config" else "<ok/>"
                    body = self.switch.answers.get(rpc[2], body)
                    self.write(f"<rpc-reply {space} {rpc[1]}>{body}</rpc-reply>]]>]]>")
        self.process.exit(0)


@pytest.mark.long
@pytest.mark.parametrize(
    ("options", "planned"), [("target: running", []), ("commit: false", ["edit-config", "discard-changes"])]
)
def test_a_plan_leaves_no_netconf_edit_and_the_apply_makes_it(rack, options, planned):
    device = rack.add(shell=Datastores, connection="netconf", network_os=None, become=None)
    rack.write(f"- ansible.netcommon.netconf_config: {{content: '<config><b/></config>', {options}}}")
    assert "edit-config of the" in rack.run("plan", "site.yml", "-o", "site.plan")
    assert [name for name in device.heard if name in ("edit-config", "discard-changes", "commit")] == planned
    rack.run("apply", "site.plan")
    assert [name for name in device.heard if name in ("edit-config", "discard-changes")][-1] == "edit-config"


@pytest.mark.long
def test_a_candidate_that_cannot_be_locked_is_not_probed(rack):
    device = rack.add(shell=Datastores, connection="netconf", network_os=None, become=None)
    rack.write("- ansible.netcommon.netconf_config: {content: '<config><b/></config>', lock: never}")
    rack.run("plan", "site.yml", "-o", "site.plan")
    writes = ["lock", "edit-config", "discard-changes", "unlock"]
    assert [name for name in device.heard if name in writes] == writes
    device.heard.clear()
    error = "<error-tag>lock-denied</error-tag><error-severity>error</error-severity><error-message>no</error-message>"
    device.answers["lock"] = f"<rpc-error>{error}</rpc-error>"
    assert "may hold uncommitted edits" in rack.run("plan", "site.yml")
    assert "can no longer be compared" in rack.run("apply", "site.plan", code=6)
    assert [name for name in device.heard if name in writes] == ["lock", "lock"]


@pytest.mark.long
@pytest.mark.gate_cases("command: 'true'")
@pytest.mark.parametrize("first", ["command: 'true'", "cisco.ios.ios_config: {lines: [logging host first]}"])
def test_a_source_that_is_edited_after_the_plan_is_not_sent(rack, first):
    switch = rack.add()
    rack.pyplay.write({"lines.cfg": "logging host one\n"})
    rack.write(f"- {first}\n- cisco.ios.ios_config: {{src: lines.cfg}}")
    assert "Plan for 1 host: 2 actions." in rack.run("plan", "site.yml", "-o", "site.plan")
    rack.pyplay.write({"lines.cfg": "logging host two\n"})
    assert "now: logging host two" in rack.run("apply", "site.plan", code=6)
    assert "logging host two" not in switch.heard


@pytest.mark.long
@pytest.mark.gate_cases("one-0-sent0-lines.cfg-templates/lines.cfg")
@pytest.mark.parametrize(
    ("src", "path"), [("lines.cfg", "templates/lines.cfg"), ("{{ playbook_dir }}/own/lines.cfg", "own/lines.cfg")]
)
@pytest.mark.parametrize(("now", "code", "sent"), [("one", 0, ["logging host one"]), ("two", 6, [])])
def test_an_undecided_task_sends_only_the_source_that_was_planned(rack, src, path, now, code, sent):
    switch = rack.add()
    rack.pyplay.write({path: "logging host one\n"})
    rack.write(f"""
        - {{command: echo, register: said}}
        - {{cisco.ios.ios_config: {{src: "{src}"}}, when: not said.stdout}}
    """)
    assert "1 known after apply" in rack.run("plan", "site.yml", "-o", "site.plan")
    rack.pyplay.write({path: f"logging host {now}\n"})
    assert ("`src` has changed since the plan" in rack.run("apply", "site.plan", code=code)) == bool(code)
    assert [line for line in switch.heard if line.startswith("logging")] == sent


@pytest.mark.long
def test_a_device_that_the_first_comparison_missed_gets_only_planned_commands(rack):
    async def hang_up_once(_):
        del switch.answers["show running-config"]
        raise EOFError

    switch = rack.add()
    switch.config["logging host two"] = {}
    rack.write("- {cisco.ios.ios_config: {lines: ['logging host {{ item }}']}, loop: [one, two]}")
    rack.run("plan", "site.yml", "-o", "site.plan")
    del switch.config["logging host two"]
    switch.answers["show running-config"] = hang_up_once
    assert "now: logging host two" in rack.run("apply", "site.plan", code=6)
    assert [line for line in switch.heard if line.startswith("logging")] == ["logging host one"]


@pytest.mark.long
def test_an_apply_does_not_repeat_a_failed_login_for_each_task(rack):
    async def hang_up(_):
        raise EOFError

    switch = rack.add()
    rack.write("- cisco.ios.ios_config: {lines: [logging host one]}\n" * 4)
    rack.run("plan", "site.yml", "-o", "site.plan")
    switch.answers["enable"], switch.logins = hang_up, 0
    assert "closed the session" in rack.run("apply", "site.plan", code=2)
    assert switch.logins == 2


@pytest.mark.long
def test_a_plan_shows_the_commands_of_a_module_whose_diff_is_against_something_else(rack):
    rack.add()
    rack.write("- cisco.ios.ios_config: {lines: [logging host one], diff_against: intended, intended_config: end}")
    assert "logging host one" in rack.run("plan", "site.yml")


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize(
    "task", ["ios_config: {backup: true, backup_options: {filename: a}}", "ansible.netcommon.cli_backup: {filename: a}"]
)
def test_a_named_backup_is_planned_unless_it_is_known_to_be_current(rack, task):
    rack.add()
    rack.write(f"- {{{task}, notify: keep}}", handlers=[{"name": "keep", "command": "cp backup/a kept"}])
    rack.run("apply", "site.yml", "--auto-approve")
    assert "hostname sw1" in (rack.pyplay.root / "kept").read_text()
    assert "Nothing to do" in rack.run("plan", "site.yml")


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("files", [{}, {"made/lines.cfg": "logging host stale\n"}])
def test_a_source_that_an_earlier_task_writes_is_undecided(rack, files):
    switch = rack.add()
    rack.pyplay.write(files)
    rack.write("""
        - file: {path: "{{ playbook_dir }}/made", state: directory}
        - {name: render, copy: {content: logging host new, dest: "{{ playbook_dir }}/made/lines.cfg"}}
        - cisco.ios.ios_config: {src: made/lines.cfg}
    """)
    assert "depends on a controller file that" in rack.run("plan", "site.yml", "-o", "site.plan")
    rack.run("apply", "site.plan")
    assert [line for line in switch.heard if line.startswith("logging")] == ["logging host new"]


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("options", ["{}", "{filename: sw1.cfg}"])
def test_a_plan_writes_no_backup_and_knows_that_the_apply_will(rack, options):
    rack.add()
    rack.write(f"""
        - cisco.ios.ios_config: {{backup: true, backup_options: {options}}}
          register: saved
        - find: {{paths: "{{{{ playbook_dir }}}}/backup"}}
          register: found
        - assert: {{that: found.matched == 1}}
        - copy: {{src: "{{{{ saved.backup_path }}}}", dest: "{{{{ playbook_dir }}}}/latest.cfg"}}
    """)
    rack.run("plan", "site.yml", "-o", "site.plan")
    assert not (rack.pyplay.root / "backup").exists()
    rack.run("apply", "site.plan")
    assert "hostname sw1" in (rack.pyplay.root / "latest.cfg").read_text()


@pytest.mark.long
def test_only_the_apply_replaces_a_named_backup(rack):
    rack.add()
    rack.pyplay.write({"backup/good.cfg": "the last good one"})
    rack.write(
        "- cisco.ios.ios_config: {lines: [logging host one], backup: true, backup_options: {filename: good.cfg}}"
    )
    rack.run("plan", "site.yml", "-o", "site.plan")
    assert (rack.pyplay.root / "backup/good.cfg").read_text() == "the last good one"
    rack.run("apply", "site.plan")
    assert "hostname sw1" in (rack.pyplay.root / "backup/good.cfg").read_text()


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("is_allowed", [False, True])
def test_commands_that_an_earlier_task_makes_necessary_are_sent_only_on_request(rack, is_allowed):
    switch = rack.add()
    rack.write("""
        - cisco.ios.ios_config: {lines: [description spare], parents: interface GigabitEthernet1}
        - cisco.ios.ios_interfaces: {config: [{name: GigabitEthernet1, description: uplink}]}
    """)
    rack.run("plan", "site.yml", "-o", "site.plan")
    options = ["--allow-unplanned-commands"] * is_allowed
    assert "description uplink" in rack.run("apply", "site.plan", *options, code=0 if is_allowed else 6)
    assert ("description uplink" in switch.heard) is is_allowed


@pytest.mark.long
@pytest.mark.parametrize(("command", "code"), [("reload", 0), ("copy tftp: flash:", 2)])
def test_a_hang_up_after_an_answered_question_is_a_success_only_for_a_restart(rack, command, code):
    async def hang_up(shell):
        await shell.ask("Proceed? [confirm]")
        raise EOFError

    rack.add().answers[command] = hang_up
    output = rack.play(
        f"- ansible.netcommon.cli_command: {{command: '{command}', prompt: confirm, answer: y}}", code=code
    )
    assert ("may have run" in output) is bool(code)
