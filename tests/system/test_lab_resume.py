"""A run on real hosts that loses one of them in a loop, and is resumed."""

from __future__ import annotations

import re
import secrets

import pytest
from waiting import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.full]
SITE = """
- hosts: all
  gather_facts: false
  module_defaults: {shell: {chdir: "{{ place }}"}}
  tasks:
    - {name: Before, shell: echo before >> trace}
    - name: Loop
      shell: >-
        echo {{ item }} >> trace;
        test {{ inventory_hostname }}{{ item }} != h13 || until test -e go; do sleep 0.1; done
      loop: "{{ range(1, 31) | list }}"
      changed_when: item == 3
      notify: Restart
    - {name: After, shell: echo after >> trace}
  handlers:
    - {name: Restart, shell: echo restart >> trace}
"""


@pytest.mark.parametrize("kind", ["ssh", "openssh"])
def test_a_run_that_was_cut_off_in_a_loop_is_resumed(lab, kind):
    place, items = f"/tmp/resume-{secrets.token_hex(4)}", [*map(str, range(1, 31))]
    keepalive = "-o ServerAliveInterval=1 -o ServerAliveCountMax=5"
    inventory = lab.inventory(hosts="h1 h2", extra=f"ansible_connection={kind}\nansible_ssh_extra_args={keepalive}")

    def trace(host):
        return lab.exec(host, f"cat {place}/trace").split()

    for host in "h1", "h2":
        lab.exec(host, f"mkdir -m 777 {place}", check=True)
    try:
        with lab.start("-i", inventory, "-e", f"place={place}", str(lab.write("site.yml", SITE)), quiet=False) as first:
            try:
                assert any(line.startswith("ok: [h1] => (item=2)") for line in first.stdout)
                assert wait_until(lambda: "3" in trace("h1"))
                lab("cut", "h1")
                lab.exec("h1", f"touch {place}/go")
                printed = first.stdout.read()
            finally:
                lab.exec("h1", f"touch {place}/go")
                lab("heal", "h1")
        assert (first.returncode, "h1: unreachable at 'Loop'; pending handlers: Restart" in printed) == (4, True), (
            printed
        )
        before, refused = trace("h1"), lab.pyplay("resume")
        named = re.findall(r"\d+", re.search(r"h1: the outcome of 'Loop' \((.*)\) is unknown", refused.err)[1])
        assert (refused.code, named[0], before[:3], set(before[3:]) <= set(named)) == (
            1,
            "3",
            ["before", "1", "2"],
            True,
        )
        resumed = lab.pyplay("resume", "--auto-approve")
        assert (resumed.code, [*resumed.recap]) == (0, ["h1"]), resumed.out + resumed.err
        assert trace("h1") == [*before, *items[2:], "after", "restart"]
        assert trace("h2") == ["before", *items, "after", "restart"]
    finally:
        for host in "h1", "h2":
            lab.exec(host, f"rm -r {place}")
