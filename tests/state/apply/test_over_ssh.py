"""What differs when a plan goes over a network: items are sent ahead, and two names may lead to one machine."""

from __future__ import annotations

import asyncio
import json
from typing import Any

import asyncssh
import pytest
from hosts import drive, embedded

SITE = """
    - hosts: e1
      gather_facts: false
      tasks:
        - name: items
          file: {path: "~/{{ item.path }}", state: "{{ item.state | d('directory') }}", src: "{{ item.src | d(omit) }}"}
          loop: [{path: first}, {path: a}, {path: a/b}, {path: l, state: link, src: a}, {path: l/c}, {path: a/b}]
        - {name: mixed, command: "echo {{ item }}", loop: [1, 2, 3, 4], when: item != 2, changed_when: false}
        - {name: earlier, copy: {dest: ~/earlier, content: e}}
    - hosts: e1:alias
      gather_facts: false
      tasks:
        - {name: own, copy: {dest: "~/a/{{ inventory_hostname }}", content: o}}
        - {name: both, copy: {dest: ~/both, content: b}}
        - {name: again, copy: {dest: ~/earlier, content: e}}
"""


def check(pyplay: Any) -> None:
    words = "plan", "-i", "fleet/inventory.ini", "-i", "alias.ini", "site.yml", "--json"
    ahead, in_turn = pyplay(*words, "-o", "x.plan"), pyplay(*words, "-l", "e1", PYPLAY_SEND_AHEAD="0")
    assert ahead.code == 0, ahead.out + ahead.err
    first, alias = (group["steps"] for group in json.loads(ahead.out)["groups"])
    assert first[:-3] == json.loads(in_turn.out)["groups"][0]["steps"][:-3]
    assert [step["settled"] for step in alias] == [True, False, False]
    applied = pyplay("apply", "x.plan")
    assert applied.code == 0, applied.out + applied.err


@pytest.mark.long
@pytest.mark.full
def test_probes_know_of_earlier_items_and_of_other_names(pyplay: Any) -> None:
    async def with_host() -> None:
        async with embedded(pyplay.root) as (fleet, _):
            alias = f"[demo]\nalias ansible_host=127.0.0.1 ansible_port={fleet.hosts[0].port}\n"
            pyplay.write({"site.yml": SITE, "alias.ini": alias})
            await asyncio.to_thread(check, pyplay)

    drive(with_host(), 120)


@pytest.mark.long
def test_no_destroy_action_is_sent_once_the_host_key_has_changed(pyplay: Any) -> None:
    actions = [
        {"shell": "touch ~/waiting; while [ -e ~/waiting ]; do sleep 0.1; done"},
        {"shell": "touch ~/sent-module"},
        {"raw": "touch ~/sent-raw"},
        {"shell": "touch ~/sent-delegated", "delegate_to": "alias"},
    ]
    rules = {"action_trigger": [{"events": ["before_destroy"], "on_failure": "continue", "actions": actions}]}
    task = {"copy": {"dest": "~/conf", "content": "x"}, "lifecycle": rules}
    unchecked = {
        "ansible_host_key_checking": False,
        "ansible_ssh_common_args": "-F none -o UserKnownHostsFile=/dev/null",
    }
    words = "-ifleet/inventory.ini", "-ialias.ini", "site.yml", "--auto-approve", "-e", json.dumps(unchecked)

    async def with_host() -> None:
        async with embedded(pyplay.root) as (fleet, _):
            (host,) = fleet.hosts
            pyplay.write({
                "site.yml": json.dumps([{"hosts": "e1", "gather_facts": False, "tasks": [task]}]),
                "alias.ini": f"[demo]\nalias ansible_host=127.0.0.1 ansible_port={host.port}\n",
            })  # fmt: skip
            assert (await asyncio.to_thread(pyplay, "apply", *words)).code == 0
            destroy = asyncio.ensure_future(asyncio.to_thread(pyplay, "destroy", *words))
            while not (host.home / "waiting").exists() and not destroy.done():
                await asyncio.wait([destroy], timeout=0.05)
            host.server.update(server_host_keys=[asyncssh.generate_private_key("ssh-ed25519")])
            for connection in host.connections:
                connection.abort()
            (host.home / "waiting").unlink()
            done = await destroy
            assert list(host.home.glob("sent-*")) == []
            assert (done.code, "SSH host key changed" in done.out, (host.home / "conf").exists()) == (2, True, True)

    drive(with_host(), 240)
