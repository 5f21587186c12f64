"""Hosts that die, hang or fail in mid-run, and what is left on them afterwards."""

from __future__ import annotations

import signal

import pytest
from waiting import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.full]
OURS = "ps -eo pid,args | grep -E 'python.*-I|ANSIBLE_MODULE|sleep 98[0-9]' | grep -v grep || true"


def test_a_killed_host_is_unreachable_and_the_others_finish(lab) -> None:
    site = lab.write(
        "kill.yml",
        """
- hosts: all
  gather_facts: false
  tasks:
    - command: sleep 6
    - command: echo on
""",
    )
    process = lab.start("-i", lab.inventory(), str(site), quiet=False)
    lab.wait_for_process("h3", "sleep 6")
    try:
        lab("kill", "h3")
        out, _ = process.communicate(timeout=90)
    finally:
        lab("up", "3")
    assert process.returncode == 4, out
    assert "fatal: [h3]: UNREACHABLE!" in out
    assert "h1                         : ok=2 " in out
    assert "unreachable=1" in out


def test_exec_returns_after_its_command_was_stopped(lab) -> None:
    script = "(until grep -q '^State:.T' /proc/$$/status; do sleep 0.1; done; kill -CONT $$) & kill -STOP $$; echo back"
    assert lab.exec("h3", script).strip() == "back"


def test_a_host_restarts_while_another_holds_the_barrier(lab) -> None:
    site = lab.write(
        "barrier.yml",
        """
- hosts: h1, h3
  gather_facts: false
  tasks:
    - shell: test {{ inventory_hostname }} = h3 || until test -e /run/barrier; do sleep 0.1; done
      timeout: 120
    - command: echo on
""",
    )
    process = lab.start("-i", lab.inventory(), str(site), quiet=False)
    try:
        assert any("changed: [h3]" in line for line in process.stdout)
        boot = "systemctl -q is-active ssh && test ! -e /run/nologin && cat /proc/sys/kernel/random/boot_id"
        before = lab.exec("h3", boot)
        lab.exec("h3", "reboot")
        assert wait_until(lambda: lab.exec("h3", boot) not in ("", before), 100)
    finally:
        lab.exec("h1", "touch /run/barrier")
        out, _ = process.communicate(timeout=120)
        lab.exec("h1", "rm /run/barrier")
    assert process.returncode == 0, out
    assert out.count(": ok=2 ") == 2


def test_a_failure_is_rescued_on_one_host(lab) -> None:
    run = lab.play("""
- hosts: all
  gather_facts: false
  tasks:
    - block:
        - command: /bin/false
          when: inventory_hostname == 'h2'
      rescue:
        - debug: {msg: "saved {{ ansible_failed_result.rc }}"}
""")
    assert run.code == 0
    assert run.recap["h2"]["rescued"] == 1
    assert run.recap["h1"]["rescued"] == 0


DAEMON = """
- hosts: h1,h2
  gather_facts: false
  tasks:
    - shell: nohup sleep 981 >/dev/null 2>&1 &
    - command: sleep 982
"""


def end_command(lab, host: str) -> None:
    """End the command that still runs on `host`. The Runner must then exit, and leave the daemon alone."""
    assert "sleep 982" in lab.exec(host, OURS)
    lab.exec(host, "pkill -xf 'sleep 982'")
    assert wait_until(lambda: "python" not in lab.exec(host, OURS), 75)
    assert "sleep 981" in lab.exec(host, OURS)


def test_nothing_is_left_after_the_controller_is_killed(lab) -> None:
    process = lab.start("-i", lab.inventory(), str(lab.write("site.yml", DAEMON)))
    assert wait_until(lambda: all("sleep 982" in lab.exec(host, OURS) for host in ("h1", "h2")))
    process.send_signal(signal.SIGKILL)
    process.wait()
    for host in ("h1", "h2"):
        end_command(lab, host)
        lab.exec(host, "pkill -f 'sleep 981'")


def test_nothing_is_left_on_a_host_that_was_cut_off(lab) -> None:
    process = lab.start("-i", lab.inventory(), str(lab.write("site.yml", DAEMON)))
    assert wait_until(lambda: "sleep 982" in lab.exec("h1", OURS))
    try:
        lab("cut", "h1")
        end_command(lab, "h1")
    finally:
        process.kill()
        process.wait()
        lab("heal", "h1")
        for host in ("h1", "h2"):
            lab.exec(host, "pkill -xf 'sleep 98[12]'")


def test_a_connection_lost_between_tasks_is_made_again(lab) -> None:
    run = lab.play("""
- hosts: h1
  gather_facts: false
  tasks:
    - command: echo before
    # Not `pkill -u deploy`: before that command, pyplay closes the user's connection itself.
    # A connection stays open until its privileged parent has exited too. Other tests leave sessions of their own.
    - shell: |
        p=$(pgrep -u deploy -f 'sshd(-session)?: deploy') && parents=$(ps -o ppid= -p $p) && kill $p || exit
        for each in $p $parents; do while kill -0 $each; do sleep 0.05; done; done
      delegate_to: h1root
    - command: echo after
""", inventory=lab.inventory(hosts="h1", extra="[aside]\nh1root ansible_host=198.18.0.11 ansible_user=root"))  # fmt: skip
    assert run.code == 0, run.out
    assert run.recap["h1"]["ok"] == 3


def test_fifty_delegations_to_one_host_run_concurrently(lab) -> None:
    hosts = "\n".join(f"v{n} ansible_host=198.18.0.11" for n in range(50))
    lab.exec("h1", "rm -rf /tmp/fifty; mkdir -m 777 /tmp/fifty", check=True)
    run = lab.play("""
- hosts: many
  gather_facts: false
  tasks:
    - shell: touch /tmp/fifty/{{ inventory_hostname }}; until [ $(ls /tmp/fifty | wc -l) -ge 10 ]; do sleep 0.2; done
      timeout: 60
      delegate_to: h1
""", inventory=lab.inventory(hosts="h1", extra=f"[many]\n{hosts}"))  # fmt: skip
    assert run.code == 0, run.out


def test_a_runner_killed_by_somebody_else_can_be_rescued(lab) -> None:
    run = lab.play("""
- hosts: h1
  gather_facts: false
  tasks:
    - block:
        - shell: kill -9 $(ps -o ppid= -p $PPID)
      rescue:
        - ping:
""")
    assert run.code == 0, run.out + run.err
    assert "rescued=1" in run.out


@pytest.mark.parametrize("processes", [1, 2, 3, 4])
def test_a_user_who_may_start_no_process_gets_a_clear_error(lab, processes: int) -> None:
    limits = "/etc/security/limits.d/few.conf"
    lab.exec("h1", f"echo 'plain hard nproc {processes}' > {limits}", check=True)
    try:
        run = lab.play(
            "- hosts: h1,h2\n  gather_facts: false\n  tasks: [{ping: }]\n", "-T", "10", inventory=lab.inventory("plain")
        )
    finally:
        lab.exec("h1", f"rm {limits}", check=True)
    assert run.recap["h2"]["ok"] == 1
    assert run.recap["h1"]["ok"] == 0
    assert "process" in run.out + run.err or "Resource temporarily unavailable" in run.out + run.err, run.out
    assert "invalid data instead of frames" not in run.out
    assert "import sys" not in run.out, "our own command is shown"
