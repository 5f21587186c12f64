"""Loops on unreachable hosts: a host that did not answer is not tried again for the remaining items."""

from __future__ import annotations

import contextlib
import socket
import threading
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from collections.abc import Iterator

    from command_line import CommandLine


class Silent:
    """A port that accepts connections and sends nothing."""

    def __init__(self) -> None:
        self.taken: list[socket.socket] = []
        self._server = socket.create_server(("127.0.0.1", 0))
        self.port = self._server.getsockname()[1]
        self._thread = threading.Thread(target=self._take)
        self._thread.start()

    def _take(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                self.taken.append(self._server.accept()[0])

    def close(self) -> None:
        self._server.shutdown(socket.SHUT_RDWR)  # closing alone leaves the thread in accept(), and the port open
        self._thread.join()
        for each in (*self.taken, self._server):
            each.close()


@pytest.fixture
def silent() -> Iterator[Silent]:
    server = Silent()
    yield server
    server.close()


def inventory(silent: Silent) -> str:
    return f"away ansible_host=127.0.0.1 ansible_port={silent.port}\nhere ansible_connection=local\n"


@pytest.mark.long
@pytest.mark.parametrize("task", ["ping:", "raw: 'true'", "copy: {content: x, dest: /nowhere}"])
def test_an_unreachable_host_is_tried_once_per_loop(pyplay: CommandLine, silent: Silent, task: str) -> None:
    play = f"- hosts: away\n  gather_facts: false\n  tasks:\n    - {task}\n      loop: '{{{{ range(30) | list }}}}'\n"
    pyplay.write({"inventory": inventory(silent), "site.yml": play})
    done = pyplay("-i", "inventory", "--timeout", "1", "site.yml")
    assert (done.code, done.out.count("failed: [away] (item=")) == (4, 30)
    assert len(silent.taken) <= 3, "the host was tried again for items behind the first"


@pytest.mark.long
def test_items_that_run_elsewhere_are_not_held_up(pyplay: CommandLine, silent: Silent) -> None:
    play = """
    - hosts: here
      gather_facts: false
      tasks:
        - ping:
          loop: [away, here, away, here, away]
          delegate_to: "{{ item }}"
          ignore_errors: true
          register: r
        - debug: {msg: "{{ r.results | map(attribute='failed') | list }}"}
    """
    pyplay.write({"inventory": inventory(silent), "site.yml": play})
    done = pyplay("-i", "inventory", "--timeout", "1", "site.yml")
    assert done.code == 0, done.out + done.err
    assert "".join(done.out.split()).count('"msg":[true,false,true,false,true]') == 1
    assert len(silent.taken) <= 3


@pytest.mark.long
def test_an_action_that_waits_for_a_host_tries_it_for_each_item(pyplay: CommandLine, silent: Silent) -> None:
    play = """
    - hosts: away
      gather_facts: false
      tasks:
        - ping:
          ignore_unreachable: true
        - wait_for_connection: {timeout: 2, sleep: 1, connect_timeout: 1}
          loop: [1, 2]
          ignore_errors: true
    """
    pyplay.write({"inventory": inventory(silent), "site.yml": play})
    done = pyplay("-i", "inventory", "--timeout", "1", "site.yml")
    assert done.out.count("timed out waiting for ping module test") >= 2, done.out + done.err


JOB = """
    - command: sleep 30.4217
      async: 60
      poll: 0
      register: job
    - replace: {path: "{{ job.results_file }}", regexp: '"_boot": *"[^"]*"', replace: '"_boot": "another"'}
    - async_status: {jid: "{{ job.ansible_job_id }}"}
      register: status
      ignore_errors: true
    - debug: {msg: "{{ status.finished }} {{ status.msg }} {{ '_boot' in status }}"}
    - command: pkill -f 'sleep 30.4217'
      ignore_errors: true
"""


def test_a_job_that_a_reboot_ended_says_so(pyplay: CommandLine) -> None:
    done = pyplay.play(JOB)
    assert "True the job ended without a result: the host rebooted while it was running False" in done.out, done.out
